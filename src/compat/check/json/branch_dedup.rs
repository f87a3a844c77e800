//! Deduplicates branches as the registry does: by their serialized JSON, which can fail.

use std::collections::{HashMap, HashSet};
use std::fmt::Write;

use super::checker::Checker;
use super::node::{At, Side, class};
use crate::compat::model::finding::Failure;
use crate::schema::java_hash_order;
use crate::schema::json::{
    Annotations, ArrayNode, Criterion, EnumNode, Kind, Node, NodeId, Number, NumberNode, ObjectNode, Schema,
    StringNode, shown,
};

/// Interns nodes, so that equal serializations get equal numbers.
pub struct Interner {
    /// The number assigned to each node. Keyed by address, because node ids are unique only within one schema.
    number_of: HashMap<*const Node, u32>,
    known: HashMap<String, u32>,
    /// Whether either schema has a node that the registry's serializer may fail on.
    can_fail: bool,
    /// The serialization error.
    failure: Option<String>,
}

impl Checker<'_> {
    /// Returns the branches without duplicates, in their original order.
    pub fn distinct(&mut self, side: Side, branches: &[NodeId]) -> Result<Vec<At>, Failure> {
        let schema = self.schema(side);
        let alike = &mut self.alike;
        if !alike.can_fail && are_distinct(schema, branches) {
            return Ok(branches.iter().map(|id| side.at(*id)).collect());
        }
        let mut seen = HashSet::new();
        let is_new = |id: &&NodeId| seen.insert(alike.number(schema, **id));
        let distinct = branches.iter().filter(is_new).map(|id| side.at(*id)).collect();
        alike.failure.take().map_or(Ok(distinct), |why| Err(Failure::RegistryError(why)))
    }

    /// Returns, for each old branch, the index of an identical new branch, if there is one.
    pub fn twins(&mut self, old: &[At], new: &[At]) -> Vec<Option<usize>> {
        let mut number = |at: &At| {
            let schema = self.schema(at.side);
            self.alike.number(schema, at.id)
        };
        let of_number: HashMap<u32, usize> = new.iter().map(&mut number).zip(0..).collect();
        old.iter().map(|old| of_number.get(&number(old)).copied()).collect()
    }
}

/// A quick check that no two branches serialize equally.
fn are_distinct(schema: &Schema, branches: &[NodeId]) -> bool {
    let kinds = || branches.iter().map(|id| &schema.node(*id).kind);
    // Synthetic and unconstrained nodes can serialize like a node of another kind.
    let is_open = |kind: &Kind| match kind {
        Kind::Combined(combined) => combined.is_synthetic,
        kind => demands_nothing(kind),
    };
    let mut shapes: Vec<_> = kinds().map(shape).collect();
    shapes.sort_unstable();
    branches.len() < 2 || !kinds().any(is_open) && shapes.windows(2).all(|pair| pair[0] != pair[1])
}

/// Returns a hash key that is equal for nodes of the same kind that serialize identically.
fn shape(kind: &Kind) -> (u8, u32, &str) {
    let (number, text) = match kind {
        Kind::Object(object) => (object.properties.iter().fold(0, |all, property| all ^ property.hash), ""),
        Kind::String(string) => (0, string.pattern.as_deref().or(string.format.as_deref()).unwrap_or_default()),
        Kind::Number(number) => (u32::from(number.requires_integer), ""),
        // Skip numbers, because different keys such as 1 and 1.0 can serialize identically.
        Kind::Const(value) => (0, value.key.as_deref().filter(|key| !key.starts_with(['i', 'd'])).unwrap_or_default()),
        Kind::Enum(values) => (values.keys.len() as u32, ""),
        Kind::Combined(combined) => (combined.branches.len() as u32, combined.criterion.keyword()),
        Kind::Reference(reference) => (0, &*reference.reference),
        _ => (0, ""),
    };
    (class(kind), number, text)
}

/// Returns the error of the registry's serializer, if any. It fails if a keyword occurs twice, which can happen because
/// it hoists the annotations of dependency schemas.
pub fn unwritable(schema: &Schema, node: &Node) -> Option<String> {
    let dependent = |object: &ObjectNode| !object.schema_dependencies.is_empty();
    let objects: Vec<&ObjectNode> = objects(schema, node).filter(|object| dependent(object)).collect();
    if objects.is_empty() {
        return None;
    }
    if objects.iter().any(|object| !object.property_dependencies.is_empty()) {
        return Some("its checker fails on a branch whose dependencies are both names and schemas".to_owned());
    }
    let within = objects.iter().flat_map(|object| &object.schema_dependencies).map(|(_, id)| schema.node(*id));
    let mut seen = HashSet::new();
    let keyword = within.chain([node]).flat_map(described).find(|keyword| !seen.insert(*keyword))?;
    Some(format!("its checker fails on a branch with a second {keyword} in its dependencies"))
}

/// Returns the object nodes whose keywords the registry writes directly into this node's JSON. It inlines the parts of
/// a synthetic allOf, unless two of them use the same combinator.
fn objects<'s>(schema: &'s Schema, node: &'s Node) -> impl Iterator<Item = &'s ObjectNode> {
    let parts: &[NodeId] = match &node.kind {
        Kind::Combined(all) if all.is_synthetic && all.criterion == Criterion::All => &all.branches,
        _ => &[],
    };
    let criterion = |id: &NodeId| match &schema.node(*id).kind {
        Kind::Combined(combined) => Some(combined.criterion),
        _ => None,
    };
    let is_twice = |of: Criterion| parts.iter().filter(|id| criterion(id) == Some(of)).count() > 1;
    let is_apart = [Criterion::All, Criterion::Any, Criterion::One].into_iter().any(is_twice);
    let parts = if is_apart { &[] } else { parts };
    parts.iter().map(|id| schema.node(*id)).chain([node]).filter_map(|node| match &node.kind {
        Kind::Object(object) => Some(&**object),
        _ => None,
    })
}

/// Returns the names of a node's annotations and unknown keywords.
fn described(node: &Node) -> impl Iterator<Item = &str> {
    let unknown = node.unprocessed.iter().map(|(name, _)| &**name);
    node.annotations.as_deref().into_iter().flat_map(keywords).chain(unknown)
}

fn keywords(notes: &Annotations) -> impl Iterator<Item = &str> {
    let Annotations { id, title, description, default, access: [read_only, write_only] } = notes;
    let all = [
        ("$id", id.is_some()),
        ("title", title.is_some()),
        ("description", description.is_some()),
        ("default", default.is_some()),
        ("readOnly", read_only.is_some()),
        ("writeOnly", write_only.is_some()),
    ];
    all.into_iter().filter(|(_, is_there)| *is_there).map(|(keyword, _)| keyword)
}

impl Interner {
    pub fn new(schemas: [&Schema; 2]) -> Interner {
        let can_fail = schemas.iter().any(|schema| schema.nodes().any(|node| unwritable(schema, node).is_some()));
        Interner { number_of: HashMap::new(), known: HashMap::new(), can_fail, failure: None }
    }

    /// Returns the interned number of a node. Recursion terminates because `$ref`s are compared by name.
    fn number(&mut self, schema: &Schema, id: NodeId) -> u32 {
        let node = std::ptr::from_ref(schema.node(id));
        if let Some(number) = self.number_of.get(&node) {
            return *number;
        }
        let written = self.written(schema, id);
        let next = self.known.len() as u32;
        let number = *self.known.entry(written).or_insert(next);
        self.number_of.insert(node, number);
        number
    }

    fn numbers(&mut self, schema: &Schema, ids: &[NodeId]) -> Vec<u32> {
        ids.iter().map(|id| self.number(schema, *id)).collect()
    }

    fn maybe(&mut self, schema: &Schema, id: Option<NodeId>) -> Option<u32> {
        id.map(|id| self.number(schema, id))
    }

    /// Serializes a node for comparison. Its children are written as their interned numbers.
    fn written(&mut self, schema: &Schema, id: NodeId) -> String {
        let node = schema.node(id);
        if self.can_fail && self.failure.is_none() {
            self.failure = unwritable(schema, node);
        }
        let mut text = String::new();
        if let Some(notes) = &node.annotations {
            write_notes(&mut text, notes);
        }
        if !node.unprocessed.is_empty() {
            let _ = write!(text, "rest {:?} ", node.unprocessed);
        }
        let _ = match &node.kind {
            kind if demands_nothing(kind) => write!(text, "anything"),
            Kind::Empty => write!(text, "anything"),
            Kind::True => write!(text, "true"),
            Kind::False => write!(text, "nothing"),
            Kind::Null => write!(text, "null"),
            Kind::Boolean => write!(text, "boolean"),
            Kind::String(string) => write_string(&mut text, string),
            Kind::Number(number) => write_number(&mut text, number),
            Kind::Object(object) => self.write_object(&mut text, schema, object),
            Kind::Array(array) => self.write_array(&mut text, schema, array),
            Kind::Combined(combined) if combined.is_synthetic && combined.criterion == Criterion::All => {
                text.push_str(&self.written_as_one(schema, &combined.branches));
                Ok(())
            }
            Kind::Combined(combined) => {
                let branches = self.numbers(schema, &combined.branches);
                write!(text, "{} {branches:?}", combined.criterion.keyword())
            }
            Kind::Not(negated) => write!(text, "not {}", self.number(schema, *negated)),
            Kind::Enum(values) => write_enum(&mut text, values),
            Kind::Const(value) => write!(text, "const {:?}", value.key.as_deref().map(value_as_written)),
            Kind::Conditional(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.maybe(schema, *part)).collect();
                write!(text, "if {parts:?}")
            }
            Kind::Reference(reference) => write!(text, "$ref {:?}", reference.reference),
        };
        text
    }

    /// Serializes the allOf that the loader built from sibling keywords as one schema, omitting unconstrained parts.
    fn written_as_one(&mut self, schema: &Schema, parts: &[NodeId]) -> String {
        let demanding = parts.iter().filter(|id| !demands_nothing(&schema.node(**id).kind));
        let mut written: Vec<String> = demanding.map(|id| self.written(schema, *id)).collect();
        written.sort_unstable();
        if written.is_empty() { "anything".to_owned() } else { written.join(" ") }
    }

    fn write_object(&mut self, text: &mut String, schema: &Schema, object: &ObjectNode) -> std::fmt::Result {
        let _ = write!(text, "object {} {:?}", object.requires_object, object.required);
        let mut properties: Vec<(&str, u32)> = Vec::with_capacity(object.properties.len());
        for property in &object.properties {
            properties.push((&property.name, self.number(schema, property.schema)));
        }
        properties.sort_unstable();
        let mut patterns: Vec<(&str, u32)> = Vec::new();
        for (pattern, id) in &object.patterns {
            patterns.push((pattern, self.number(schema, *id)));
        }
        patterns.sort_unstable();
        let mut dependencies: Vec<(&str, u32)> = Vec::new();
        for (name, id) in &object.schema_dependencies {
            dependencies.push((name, self.number(schema, *id)));
        }
        dependencies.sort_unstable();
        let additional = self.maybe(schema, object.additional);
        let unevaluated = self.maybe(schema, object.unevaluated);
        let names = self.maybe(schema, object.property_names);
        let (permits, bounds) = (object.permits_additional, (object.min_properties, object.max_properties));
        let _ = write!(text, " {properties:?} {patterns:?} {dependencies:?} {:?}", object.property_dependencies);
        write!(text, " {permits} {additional:?} {unevaluated:?} {names:?} {bounds:?}")
    }

    fn write_array(&mut self, text: &mut String, schema: &Schema, array: &ArrayNode) -> std::fmt::Result {
        let all = self.maybe(schema, array.all_items);
        let items = array.items.as_ref().map(|items| self.numbers(schema, items));
        let additional = self.maybe(schema, array.additional);
        let unevaluated = self.maybe(schema, array.unevaluated);
        let contains = self.maybe(schema, array.contains);
        let bounds = (array.min_items, array.max_items, array.unique_items);
        let counts = [&array.min_contains, &array.max_contains].map(|count| count.as_ref().map(|n| n.key()));
        let (requires, permits) = (array.requires_array, array.permits_additional);
        let _ = write!(text, "array {requires} {all:?} {items:?} {permits} {additional:?} {unevaluated:?}");
        write!(text, " {contains:?} {bounds:?} {counts:?}")
    }
}

/// Whether a node has no required type and no effective constraint, as with an unknown format.
fn demands_nothing(kind: &Kind) -> bool {
    match kind {
        Kind::String(string) => {
            let StringNode { requires_string, min_length, max_length, pattern, format } = &**string;
            !requires_string && min_length.or(*max_length).is_none() && pattern.is_none() && format.is_none()
        }
        Kind::Array(array) => {
            let schemas = [array.all_items, array.additional, array.unevaluated, array.contains];
            let counts = [&array.min_contains, &array.max_contains];
            !array.requires_array
                && array.items.is_none()
                && array.permits_additional
                && !array.unique_items
                && array.min_items.or(array.max_items).is_none()
                && schemas.iter().all(Option::is_none)
                && counts.iter().all(|count| count.is_none())
        }
        _ => false,
    }
}

fn write_notes(text: &mut String, notes: &Annotations) {
    let default = notes.default.as_ref().map(|default| default.key.as_deref().map(value_as_written));
    let (id, title, description, access) = (&notes.id, &notes.title, &notes.description, &notes.access);
    if id.is_some() || title.is_some() || description.is_some() || default.is_some() || access != &[None, None] {
        let _ = write!(text, "notes {id:?} {title:?} {description:?} {default:?} {access:?} ");
    }
}

fn write_string(text: &mut String, string: &StringNode) -> std::fmt::Result {
    let lengths = (string.min_length, string.max_length);
    write!(text, "string {} {lengths:?} {:?} {:?}", string.requires_string, string.pattern, string.format)
}

fn write_number(text: &mut String, number: &NumberNode) -> std::fmt::Result {
    let limits =
        [&number.minimum, &number.maximum, &number.exclusive_minimum, &number.exclusive_maximum, &number.multiple_of]
            .map(|limit| limit.as_ref().map(|limit| Number::plain(limit.text()).key()));
    let constrains = (number.requires_number, number.requires_integer, number.exclusive);
    write!(text, "number {constrains:?} {limits:?}")
}

/// Writes enum values in the iteration order of a Java set.
fn write_enum(text: &mut String, values: &EnumNode) -> std::fmt::Result {
    let written = values.keys.iter().map(|key| value_as_written(key));
    let mut written: Vec<(u32, String)> = written.map(|value| (java_hash_order::hash(&shown(&value)), value)).collect();
    java_hash_order::iteration_order(&mut written, java_hash_order::capacity(16, values.keys.len()), |(hash, _)| *hash);
    write!(text, "enum {written:?}")
}

/// Normalizes a number's comparison key by dropping trailing zeros of the fraction. Other keys are unchanged.
fn value_as_written(key: &str) -> String {
    if key.starts_with(['i', 'd']) { Number::plain(&shown(key)).key() } else { key.to_owned() }
}
