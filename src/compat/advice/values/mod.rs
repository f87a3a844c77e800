//! Follows each old value to the field that holds it in the new schema, alike for all formats.
//!
//! `outline` reduces a schema to its records and fields, and `pairing` matches two outlines. `removals` says what
//! became of the fields that are left over, `units` compares the kept ones, and `earlier` searches older versions.

mod avro;
mod earlier;
mod formats;
mod json;
mod outline;
mod pairing;
mod protobuf;
mod removals;
mod units;

use std::collections::HashSet;

use super::collector::Collector;
use super::model::{Advice, Change, Found};
use crate::compat::formats::Parsed;
use formats::outline_of;
use pairing::Pairing;

pub(crate) use earlier::review_earlier_versions;

#[derive(Default)]
pub(super) struct Account {
    pub found: Found,
    /// `Code::FieldReplaced` for each removed field that has no loss, and that an added one could hold.
    pub questions: Vec<Advice>,
}

/// `reported` is the advice of the format's own rules. A field that has a loss there gets no second one.
pub(super) fn of_change(change: &Change<'_>, reported: &[Advice]) -> Account {
    if change.new.schema_type() != change.old.schema_type() {
        return Account::default();
    }
    let (new, old) = (outline_of(change.new), outline_of(change.old));
    let pairing = Pairing::of(&new, &old);
    let misreads = reported.iter().filter_map(|advice| advice.misread.as_ref());
    let losses = misreads.filter(|misread| misread.is_loss_at(change.level_for_advice()));
    let lost: HashSet<&str> = losses.flat_map(|misread| &misread.fields).map(String::as_str).collect();

    let mut collector = Collector::of(units::changed(change, &pairing, &lost));
    let (questions, is_cut) = removals::explain(change, &pairing, &lost, &mut collector);
    Account { found: collector.into_found(is_cut || pairing.is_cut), questions }
}

/// The names and aliases of the fields with a unit that `previous` lacks, and of the added fields that may lead to them.
pub(super) fn added_fields_with_units(new: &Parsed, previous: &Parsed) -> Vec<String> {
    let (new, old) = (outline_of(new), outline_of(previous));
    let pairing = Pairing::of(&new, &old);
    let added = pairing.nodes.iter().flat_map(|node| &node.added);
    if !added.clone().any(|field| field.content.has_scaled_numbers()) {
        return Vec::new();
    }
    let relevant = added.filter(|field| field.content.has_scaled_numbers() || !field.content.links.is_empty());
    relevant.flat_map(|field| field.aliases.iter().chain([&field.name])).map(ToString::to_string).collect()
}
