//! Parses JSON Schema into the object model that the registry's checker compares.

mod anchors;
mod bases;
mod dangling;
mod error;
mod everit;
mod keys;
mod keywords;
mod lookup;
mod model;
mod number;
mod pattern;
mod pieces;
mod raw;
pub(crate) mod recursion;
mod skema;
mod source;
#[cfg(test)]
mod tests;
mod translation;
pub(crate) mod uri;
mod value;

use super::reference::Reference;
use super::stack::on_large_stack;
use super::text::MAX_DEPTH;
use error::wrong;
use source::Source;

pub use dangling::dangling;
pub use error::ParseError;
pub(crate) use keys::{by_value, json_text, key as canonical, shown};
pub use model::Schema;
pub(crate) use model::{
    Annotations, ArrayNode, CombinedNode, ConstNode, Criterion, EnumNode, Kind, Node, NodeId, NumberNode, ObjectNode,
    Property, StringNode, Text,
};
pub(crate) use number::Number;
pub(crate) use pattern::Patterns;
pub(crate) use raw::{Dialect, RawSchema, Subschema};
pub use translation::Translation;
pub(crate) use value::{Object, Value};

/// Schemas up to this depth are loaded on the caller's stack. Deeper ones are loaded again on a larger stack.
const SHALLOW: usize = 50;

/// Parses a schema with its references. The registry parses new and stored schemas in the same way.
pub fn parse(text: &str, references: &[Reference], translation: Translation) -> Result<Schema, ParseError> {
    let schema = read(text, references, translation, true)?;
    Ok(Schema { source: Source::of(text, references, translation), ..schema })
}

/// Parses a schema. With `splits_branches`, a branch with keywords of several types is split into several branches, as
/// the registry does (see [`skema`]).
fn read(
    text: &str,
    references: &[Reference],
    translation: Translation,
    splits_branches: bool,
) -> Result<Schema, ParseError> {
    let root = Value::parse(text)?;
    let values = lookup::parse_references(references)?;
    match load(&root, references, &values, SHALLOW, translation, splits_branches) {
        Err(ParseError::TooDeep) => {
            on_large_stack(|| load(&root, references, &values, MAX_DEPTH, translation, splits_branches))
                .unwrap_or(Err(ParseError::TooDeep))
        }
        loaded => loaded,
    }
}

fn load<'v>(
    root: &'v Value<'v>,
    references: &[Reference<'v>],
    values: &'v [Value<'v>],
    max_depth: usize,
    translation: Translation,
    splits_branches: bool,
) -> Result<Schema, ParseError> {
    match root {
        Value::Bool(is) => Ok(Schema::boolean(*is)),
        Value::Object(object) if object.get("$schema").and_then(Value::as_str).is_some_and(skema::reads) => {
            let id = object.get("$id").and_then(Value::as_str);
            let mut resources = anchors::Resources::new(id, references, values)?;
            skema::load(&mut resources, root, max_depth, translation, splits_branches)
        }
        Value::Object(object) => {
            let draft = object.get("$schema").and_then(Value::as_str).and_then(everit::Draft::of_url);
            let keyword = draft.unwrap_or(everit::Draft::Seven).id_keyword();
            let id = object.get(keyword).and_then(Value::as_str);
            let mut documents = lookup::Documents::new(id, references, values)?;
            everit::load(&mut documents, root, max_depth)
        }
        _ => Err(wrong("a schema must be an object or a boolean")),
    }
}

impl Schema {
    /// Reloads the schema without three quirks of the registry: it splits some branches, hides some keywords, and may
    /// follow `$ref` chains for only one step.
    pub(crate) fn without_shortcuts(&self) -> Schema {
        let Source { text, translation, .. } = &self.source;
        let whole = if self.has_split { read(text, &self.source.references(), *translation, false).ok() } else { None };
        let mut schema = whole.unwrap_or_else(|| self.clone());
        for at in 0..schema.nodes.len() {
            let end = schema.end_of_chain(NodeId(at as u32));
            match &mut schema.nodes[at].kind {
                Kind::Reference(reference) => reference.target = end,
                kind => kind.hide_newer_keywords(false),
            }
        }
        schema
    }
}
