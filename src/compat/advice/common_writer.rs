//! Avro: determines whether any writer schema is readable by two given readers.

use std::collections::HashSet;

use super::conflict::Conflict;
use crate::compat::model::element::Element;
use crate::compat::model::lists;
use crate::schema::avro::{Field, Kind, Primitive, Schema, TypeId};

/// Beyond this many type pairs, a common writer is assumed to exist.
const MAX_PAIRS: usize = 100_000;

/// The reason why no writer is readable by both schemas, if that is certain.
pub(super) fn conflict(old: &Schema, new: &Schema) -> Option<Conflict> {
    let mut search = Search { old, new, seen: HashSet::new(), why: None };
    let shares = search.may_share(old.root(), new.root(), 0);
    let why = search.why.filter(|_| !shares && search.seen.len() < MAX_PAIRS)?;
    let subject = why.field.map_or_else(|| "the schema".to_owned(), |field| Element::field(field, None).to_string());
    Some(Conflict { subject, old: describe(old, why.old), new: describe(new, why.new) })
}

/// Two types without a common writer.
#[derive(Clone, Copy)]
struct Why<'s> {
    /// The name of the field that has the conflicting types, if known.
    field: Option<&'s str>,
    old: TypeId,
    new: TypeId,
}

struct Search<'s> {
    old: &'s Schema,
    new: &'s Schema,
    /// Visited pairs. A recursive pair is assumed to be readable.
    seen: HashSet<(TypeId, TypeId)>,
    why: Option<Why<'s>>,
}

/// The number of union branches named in a message.
const MAX_LISTED: usize = 20;

const MAX_DEPTH: usize = 100;

impl<'s> Search<'s> {
    fn may_share(&mut self, old: TypeId, new: TypeId, depth: usize) -> bool {
        if depth == MAX_DEPTH || self.seen.len() == MAX_PAIRS || !self.seen.insert((old, new)) {
            return true;
        }
        let (kind, new_kind) = (self.old.kind(old), self.new.kind(new));
        match (kind, new_kind) {
            (Kind::Union(branches), _) => {
                self.branch_shares(branches.iter().map(|&branch| (branch, new)), (old, new), depth)
            }
            (_, Kind::Union(branches)) => {
                self.branch_shares(branches.iter().map(|&branch| (old, branch)), (old, new), depth)
            }
            (Kind::Primitive(old), Kind::Primitive(new)) if share_a_writer(*old, *new) => true,
            // An empty array or map is readable whatever its item type.
            (Kind::Array(_), Kind::Array(_)) | (Kind::Map(_), Kind::Map(_)) => true,
            (Kind::Enum(_), Kind::Enum(_)) if names_share(kind, new_kind) => true,
            (Kind::Fixed(old), Kind::Fixed(new)) if old.size == new.size && names_share(kind, new_kind) => true,
            (Kind::Record(old), Kind::Record(new)) if names_share(kind, new_kind) => {
                old.fields.iter().filter(|field| is_needed(field)).all(|field| {
                    let found = new.field(&field.name).filter(|found| is_needed(found));
                    found.is_none_or(|found| self.field_shares(field, found, depth))
                })
            }
            _ => {
                self.why = Some(Why { field: None, old, new });
                false
            }
        }
    }

    /// Succeeds if any branch has a common writer. Otherwise prefers a reason that names a field.
    fn branch_shares(
        &mut self,
        branches: impl Iterator<Item = (TypeId, TypeId)>,
        (old, new): (TypeId, TypeId),
        depth: usize,
    ) -> bool {
        let mut of_field = None;
        for (old, new) in branches {
            if self.may_share(old, new, depth + 1) {
                return true;
            }
            of_field = of_field.or(self.why.filter(|why| why.field.is_some()));
        }
        self.why = of_field.or(Some(Why { field: None, old, new }));
        false
    }

    fn field_shares(&mut self, old: &'s Field, new: &Field, depth: usize) -> bool {
        let shares = self.may_share(old.kind, new.kind, depth + 1);
        if let Some(why) = self.why.as_mut().filter(|_| !shares) {
            why.field = why.field.or(Some(&old.name));
        }
        shares
    }
}

/// Names a type for a message, such as `int`, `record shop.Order`, `fixed Id of 16 bytes`, `null or string`.
fn describe(schema: &Schema, id: TypeId) -> String {
    let kind = schema.kind(id);
    match (kind, kind.names()) {
        (Kind::Union(branches), _) => {
            lists::first(MAX_LISTED, branches.iter().map(|&branch| describe(schema, branch)), " or ")
        }
        (Kind::Fixed(fixed), _) => format!("fixed {} of {} bytes", fixed.name, fixed.size),
        (_, Some((name, _))) => format!("{} {name}", kind.word()),
        _ => kind.word().to_owned(),
    }
}

/// Types with more aliases are not searched for a shared name, which would be quadratic.
const MAX_ALIASES: usize = 16;

/// Whether two types share a name or alias.
fn names_share(old: &Kind, new: &Kind) -> bool {
    let (Some((name, aliases)), Some((new_name, new_aliases))) = (old.names(), new.names()) else { return true };
    if aliases.iter().len().max(new_aliases.iter().len()) > MAX_ALIASES {
        return true;
    }
    let ends_in = |full: &str, name: &str| full.rsplit('.').next() == Some(name);
    name.short() == new_name.short()
        || aliases.iter().any(|alias| ends_in(alias, new_name.short()) || new_aliases.hold(alias))
        || new_aliases.iter().any(|alias| ends_in(alias, name.short()))
}

/// Whether every writer must have this field under this exact name, because it has no default and no alias.
fn is_needed(field: &Field) -> bool {
    field.default.is_none() && field.aliases.is_empty()
}

/// Whether some primitive type can be read both as `one` and as `other`.
fn share_a_writer(one: Primitive, other: Primitive) -> bool {
    use Primitive::{Bytes, Double, Float, Int, Long, String};
    let is_number = |kind| matches!(kind, Int | Long | Float | Double);
    let is_text = |kind| matches!(kind, String | Bytes);
    one == other || is_number(one) && is_number(other) || is_text(one) && is_text(other)
}
