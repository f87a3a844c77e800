//! Keeps `status.rollout.schemas`: the fields of the rolled-out text, and of those declared since. Pure.
//!
//! The list proves something only while it has a rolled-out entry. Otherwise every field counts as read.

use crate::api::{DeclaredSchema, RolloutStatus};
use crate::compat::consumer::FieldKeys;

/// The CRD's limit for the list.
const MAX_SCHEMAS: usize = 10;
/// The CRD's limit for the fields of one entry.
const MAX_FIELDS: usize = 1000;
/// The CRD's limit for one name.
const MAX_NAME: usize = 128;
/// The limit for all names together, which keeps the status small.
const MAX_BYTES: usize = 12 << 10;

/// Notes that pods may read with this text from now on. Its fields follow once it has been checked.
pub fn declare(schemas: &mut Vec<DeclaredSchema>, fingerprint: &str) {
    let is_new = !contains(schemas, fingerprint);
    if !has_rolled_out(schemas) || (is_new && schemas.len() >= MAX_SCHEMAS) {
        restart(schemas, fingerprint, /* is_rolled_out */ false);
    } else if is_new {
        schemas.push(DeclaredSchema { fingerprint: fingerprint.to_owned(), ..DeclaredSchema::default() });
    }
}

/// Forgets every text but this one.
pub fn restart(schemas: &mut Vec<DeclaredSchema>, fingerprint: &str, is_rolled_out: bool) {
    schemas.retain(|schema| schema.fingerprint == fingerprint);
    for schema in schemas {
        schema.rolled_out = is_rolled_out;
    }
}

/// Records the fields of the text that was declared last. `fields` is None if they are unknown.
pub fn set(record: &mut RolloutStatus, fields: Option<&FieldKeys>, is_rolled_out: bool) {
    let Some(fingerprint) = record.declarations.last().map(|newest| newest.fingerprint.clone()) else { return };
    let schemas = &mut record.schemas;
    let mut entry = match schemas.iter().position(|schema| schema.fingerprint == fingerprint) {
        Some(position) => schemas.remove(position),
        None => DeclaredSchema { fingerprint, rolled_out: is_rolled_out, fields: None },
    };
    // A reference can move without a new fingerprint, while the pods keep the fields that they were built with.
    let known: FieldKeys = entry.fields.take().into_iter().flatten().collect();
    let all = fields.map(|fields| fields.union(&known).cloned().collect::<Vec<_>>());
    entry.fields = all.filter(|all| fits(all, schemas));
    schemas.push(entry);
}

fn fits(fields: &[String], others: &[DeclaredSchema]) -> bool {
    let of_others = others.iter().filter_map(|schema| schema.fields.as_ref()).flatten();
    let bytes: usize = of_others.chain(fields).map(String::len).sum();
    fields.len() <= MAX_FIELDS && bytes <= MAX_BYTES && fields.iter().all(|name| name.len() <= MAX_NAME)
}

/// The fields of all texts but the declared one, which is judged by itself. None if some are unknown.
pub fn of_other_texts(schemas: &[DeclaredSchema], declared: &str) -> Option<FieldKeys> {
    if !has_rolled_out(schemas) {
        return None;
    }
    let mut all = FieldKeys::new();
    for schema in schemas.iter().filter(|schema| schema.fingerprint != declared) {
        all.extend(schema.fields.clone()?);
    }
    Some(all)
}

pub fn contains(schemas: &[DeclaredSchema], fingerprint: &str) -> bool {
    schemas.iter().any(|schema| schema.fingerprint == fingerprint)
}

fn has_rolled_out(schemas: &[DeclaredSchema]) -> bool {
    schemas.iter().any(|schema| schema.rolled_out)
}
