//! Finds the kept fields whose bytes get another meaning: by their unit, their name or their JSON default.

use std::collections::HashSet;

use super::outline::{Field, NUMBER};
use super::pairing::{Pairing, Placed};
use crate::api::SchemaType;
use crate::codes::Code;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change, Misread};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::model::names::are_opposite;
use crate::compat::model::units::changed_unit;
use crate::schema::json_text::equal_value;

/// What a field's values meant, and what they mean now.
pub(super) struct Meanings {
    pub was: String,
    pub is: String,
    noun: &'static str,
}

pub(super) fn changed<'a>(
    change: &'a Change<'_>,
    pairing: &'a Pairing<'_>,
    lost: &'a HashSet<&str>,
) -> impl Iterator<Item = Advice> {
    let kept = pairing.nodes.iter().enumerate().flat_map(|(at, node)| node.kept.iter().map(move |pair| (at, *pair)));
    kept.filter_map(move |(node, (field, before))| {
        let meanings = of_types(field, before).or_else(|| of_names(field, before));
        let (code, Meanings { was, is, noun }) = match meanings {
            Some(meanings) => (Code::LogicalTypeChanged, meanings),
            None if pairing.format == SchemaType::Json => (Code::DefaultChanged, of_defaults(field, before)?),
            None => return None,
        };
        let placed = Placed { node, field };
        let name = Some(pairing.name_of(placed)).filter(|name| !lost.contains(&**name))?;
        let (subject, old) = (pairing.describe(placed), change.old_name);
        let keep = format!("keep \"{}\" as in {old}, and add an optional field", before.name);
        let (effect, remedy) = match code {
            Code::DefaultChanged => ("records without it", format!("keep the default {was}")),
            _ if field.aliases.is_empty() => ("values", format!("{keep} for {is}")),
            _ => ("values", format!("{keep} without an alias for {is}")),
        };
        let message =
            format!("{subject} changed its {noun} from {was} to {is}; {effect} written with {old} change meaning");
        let misread = Misread::of(name, is + &pairing.branch_of(placed), Breaks::BOTH).only_for_new_changes();
        Some(advice(code, pairing.position_of(placed), message, remedy).misreading(misread))
    })
}

/// A unit that the type has lost, if it has gained another.
pub(super) fn of_types(field: &Field, before: &Field) -> Option<Meanings> {
    let (new, old) = (&field.content.units, &before.content.units);
    let (was, is) = old.difference(new).next().zip(new.difference(old).next())?;
    let noun = if field.content.kinds & NUMBER == 0 { "format" } else { "unit" };
    Some(Meanings { was: was.clone(), is: is.clone(), noun })
}

pub(super) fn of_names(field: &Field, before: &Field) -> Option<Meanings> {
    let (was, is) = (&*before.name, &*field.name);
    if was == is {
        return None;
    }
    let are_numbers = field.content.kinds & before.content.kinds & NUMBER != 0;
    match changed_unit(was, is).filter(|_| are_numbers) {
        Some((was, is)) => Some(Meanings { was, is, noun: "unit" }),
        None => are_opposite(was, is).then(|| Meanings { was: was.into(), is: is.into(), noun: "meaning" }),
    }
}

/// A default that is or becomes null only says that there is no value.
fn of_defaults(field: &Field, before: &Field) -> Option<Meanings> {
    let (was, is) = before.default.as_deref().zip(field.default.as_deref())?;
    (!equal_value(was, is) && was != "null" && is != "null").then(|| Meanings {
        was: was.into(),
        is: is.into(),
        noun: "default",
    })
}
