//! Parses Avro schemas and their references into a resolved graph, as the registries' libraries do.

mod aliased;
mod copies;
mod defaults;
mod error;
mod finite;
mod graph;
mod misnamed;
mod name;
mod parse;
#[cfg(test)]
mod parse_tests;
mod python;
#[cfg(test)]
mod python_tests;
mod repeated;
mod rules;
mod types;

pub use aliased::Clash;
pub use defaults::DefaultFit;
pub use error::ParseError;
pub use graph::{Enum, Field, Fixed, Kind, Primitive, Property, Record, Schema, TypeId};
pub use name::{Name, is_plain};
pub use parse::parse;
pub use rules::{Checks, Letters, Library, ParsingRules};

/// The kind of Avro schema in a text, if it cannot be a JSON Schema.
pub fn looks_like(text: &str) -> Option<&'static str> {
    let json = crate::schema::json_text::Json::read(text).ok()?;
    if json.as_list().is_some() {
        return Some("union");
    }
    ["record", "enum", "fixed"].into_iter().find(|kind| json.get_text("type") == Some(kind))
}
