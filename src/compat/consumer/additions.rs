//! Finds additions that a reader of everything accepts, but that a stricter reader of the same version rejects.

use std::collections::HashSet;

use super::text::{quoted, quoted_path};
use super::{Fields, Parsed, fields};
use crate::schema::{avro, protobuf};

/// Something that only the newer of two schemas writes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Addition {
    /// A reader's enum may lack the default, or be closed.
    Symbol { of: String, name: String },
    /// A reader may have `additionalProperties: false`.
    Property { path: String },
    /// The schemas have more properties than can be compared.
    Unlisted,
}

impl Addition {
    /// Describes it, to follow "adds".
    pub fn describe(&self) -> String {
        match self {
            Addition::Symbol { of, name } => format!("the value {} to enum {}", quoted(name), quoted(of)),
            Addition::Property { path } => format!("property {}", quoted_path(path)),
            Addition::Unlisted => "properties, perhaps, which are too many to compare".to_owned(),
        }
    }
}

/// The first such addition of `candidate`.
pub(crate) fn first_addition(latest: &Parsed, candidate: &Parsed) -> Option<Addition> {
    match (latest, candidate) {
        (Parsed::Avro(latest), Parsed::Avro(candidate)) => new_symbol(&avro_symbols(latest), avro_symbols(candidate)),
        (Parsed::Protobuf(latest), Parsed::Protobuf(candidate)) => {
            new_symbol(&protobuf_values(latest), protobuf_values(candidate))
        }
        (Parsed::Json(_), Parsed::Json(_)) => new_property(&fields(latest), &fields(candidate)),
        _ => None,
    }
}

/// The name of an enum, and that of one of its values.
pub(super) type Symbol<'a> = (&'a str, &'a str);

/// A new enum breaks nobody, because no reader has it. A renamed one is recognised by a value that it kept.
pub(super) fn new_symbol(latest: &[Symbol<'_>], candidate: Vec<Symbol<'_>>) -> Option<Addition> {
    let (known_enums, known_values): (HashSet<_>, HashSet<_>) = latest.iter().copied().unzip();
    let known: HashSet<_> = latest.iter().collect();
    let renamed = candidate.iter().filter(|(of, name)| !known_enums.contains(of) && known_values.contains(name));
    let renamed: HashSet<_> = renamed.map(|(of, _)| *of).collect();
    let remaining: HashSet<_> = candidate.iter().map(|(of, _)| *of).collect();
    let was_one_removed = !known_enums.is_subset(&remaining);
    let is_new = |symbol @ (of, name): &&Symbol<'_>| match known_enums.contains(of) {
        true => !known.contains(symbol),
        false => was_one_removed && renamed.contains(of) && !known_values.contains(name),
    };
    let (of, name) = candidate.iter().find(is_new)?;
    Some(Addition::Symbol { of: (*of).to_owned(), name: (*name).to_owned() })
}

pub(super) fn avro_symbols(schema: &avro::Schema) -> Vec<Symbol<'_>> {
    schema.enums().flat_map(|of| of.symbols.iter().map(|symbol| (of.name.full(), &**symbol))).collect()
}

pub(super) fn protobuf_values(schema: &protobuf::Schema) -> Vec<Symbol<'_>> {
    let mut values = Vec::new();
    for definition in schema.definitions() {
        if let protobuf::Body::Enum(of) = &definition.body {
            values.extend(of.constants.iter().map(|constant| (&*definition.local_name, &*constant.name)));
        }
    }
    values
}

pub(super) fn new_property(before: &Fields, after: &Fields) -> Option<Addition> {
    let known: HashSet<_> = before.all.iter().map(|field| &field.path).collect();
    match after.all.iter().find(|field| !known.contains(&field.path)) {
        Some(field) => Some(Addition::Property { path: field.path.clone() }),
        None => after.is_truncated.then_some(Addition::Unlisted),
    }
}
