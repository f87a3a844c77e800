//! Finds breaks that the registry's checker misses, by running the same rules without the registry's known bugs.

use std::collections::HashSet;

use super::avro;
use super::collector::Collector;
use super::comparison::{BOTH, Compared};
use super::messages::advice;
use super::model::{Advice, Change, Found, Misread};
use crate::codes::Code;
use crate::compat::explain::{json, protobuf};
use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::Operand;
use crate::compat::model::profile::PROTOBUF_8_4;
use crate::compat::model::rule::protobuf::Rule;

/// The maximum number of breaks per direction that are reported without being losses.
const MAX_WARNINGS: usize = 5;

/// Returns advice for changes that the registry accepts, although they break a direction that the level guarantees.
pub(super) fn accepted(change: &Change<'_>, compared: &mut Compared) -> Found {
    if compared.is_exhausted {
        return Found::cut();
    }
    let mut collected = Found::default();
    for direction in BOTH {
        if compared.reads(direction) != Some(true) || !compared.took_shortcut(direction) {
            continue;
        }
        let is_reported = change.promises(direction) && compared.holds(direction) == Some(true);
        let found = unreadable(change, direction);
        if !found.advice.is_empty() {
            compared.deny(direction.into());
        }
        if is_reported {
            collected.add(found);
        }
    }
    collected
}

fn unreadable(change: &Change<'_>, direction: Direction) -> Found {
    let broken = match change.sides(direction) {
        (Parsed::Avro(reader), Parsed::Avro(writer)) => {
            return avro::find_missed_breaks(change, direction, (reader, writer));
        }
        (Parsed::Json(reader), Parsed::Json(writer)) => {
            let Some(rules) = change.profile.json else { return Found::default() };
            json::without_shortcuts(reader, writer, &rules, change.policy)
        }
        (Parsed::Protobuf(reader), Parsed::Protobuf(writer)) => {
            protobuf::differences(reader, writer, &PROTOBUF_8_4, &mut Budget::default())
        }
        _ => return Found::default(),
    };
    let is_cut = matches!(broken, Err(Failure::Unsupported(_)));
    let mut broken: Vec<Finding> = broken.unwrap_or_default();
    broken.retain(|difference| difference.breaks && difference.harm != Impact::None);
    // A recursive type repeats the finding at each depth. Keep the one with the shortest path.
    broken.sort_by_key(|difference| difference.path.len());
    let mut reported = HashSet::new();
    broken.retain(|difference| reported.insert(what_differs(difference)));
    let all = broken.into_iter().map(|difference| of_difference(change, direction, difference));
    let mut warnings = 0..MAX_WARNINGS;
    Collector::of(all.filter(|advice| advice.misreads() || warnings.next().is_some())).into_found(is_cut)
}

/// Returns a key that identifies a finding regardless of the path by which it was reached.
fn what_differs(difference: &Finding) -> (crate::compat::model::rule::Rule, String, Operand, Operand) {
    let last = difference.path.rsplit('/').next().unwrap_or_default().to_owned();
    (difference.rule, last, difference.facts.reader.clone(), difference.facts.writer.clone())
}

fn of_difference(change: &Change<'_>, direction: Direction, difference: Finding) -> Advice {
    let reported = formats::render_against(&difference, direction, change.old_name);
    let message = format!("the registry accepts this schema because its check misses this case, but {reported}");
    // The only remedy that is known to work is to revert the change.
    let keep = match difference.rule.of_protobuf().is_some_and(Rule::is_about_oneofs) {
        true => format!("keep the fields in or out of oneofs as they are in {}", change.old_name),
        false => format!("keep {} as it is in {}", difference.facts.subject, change.old_name),
    };
    // Any field may be removed, also from a oneof.
    let is_certain =
        difference.harm == Impact::Certain && difference.rule.of_protobuf() != Some(Rule::OneofFieldRemoved);
    let misread = is_certain.then(|| Misread::of_finding(&difference, direction));
    advice(Code::AcceptedThoughUnreadable, difference.path, message, keep).misreading(misread)
}
