//! Loads drafts 2019-09 and 2020-12 as the registry does. Its json-sKema library creates one partial node ("piece") per
//! keyword, and translates them to everit's model. Pieces of the same kind are merged, and the rest become a synthetic
//! `allOf`.

mod values;

use std::collections::HashMap;

use super::anchors::{Place, Resources};
use super::error::{ParseError, wrong};
use super::keys::rest;
use super::keywords::{const_node, enum_node, is_known};
use super::model::{
    ArrayNode, CombinedNode, Criterion, Kind, MAX_NODES, Node, NodeId, NumberNode, ObjectNode, Property, ReferenceNode,
    Schema, StringNode,
};
use super::number::Number;
use super::pattern;
use super::pieces::{Pieces, array, number, object_piece, string, untyped_array, untyped_object};
use super::translation::Translation;
use super::value::{Object, Value};
use crate::schema::java_hash_order;
use values::{annotations, any_number, boolean, dependent_required, int, list, map, names, of_type, text};

/// Whether a `$schema` is read by this loader.
pub fn reads(url: &str) -> bool {
    let rest = url.strip_prefix("https://").or_else(|| url.strip_prefix("http://")).unwrap_or_default();
    ["json-schema.org/draft/2020-12/schema", "json-schema.org/draft/2019-09/schema"]
        .iter()
        .any(|known| rest.starts_with(known))
}

/// Loads the root and everything that it references, up to a depth limit.
pub fn load<'v>(
    resources: &mut Resources<'v>,
    root: &'v Value<'v>,
    max_depth: usize,
    translation: Translation,
    splits_branches: bool,
) -> Result<Schema, ParseError> {
    let place = resources.root(root)?;
    let mut loader = Loader {
        nodes: Vec::new(),
        text: 0,
        resources,
        in_progress: Vec::new(),
        done: HashMap::new(),
        depth: 0,
        max_depth,
        translation,
        root,
        splits_branches,
        has_split: false,
        is_checking: false,
        keeps_rest: false,
    };
    let root = loader.target(place, root)?;
    Ok(Schema { nodes: loader.nodes, root, has_split: loader.has_split, source: Default::default() })
}

struct Loader<'r, 'v> {
    nodes: Vec<Node>,
    /// The bytes of user-supplied text in the nodes.
    text: usize,
    resources: &'r mut Resources<'v>,
    /// The targets in progress, outermost first.
    in_progress: Vec<InProgress<'v>>,
    done: HashMap<*const Value<'v>, NodeId>,
    depth: usize,
    max_depth: usize,
    translation: Translation,
    root: &'v Value<'v>,
    /// Whether to split a branch with several pieces into separate branches, as the registry does. See
    /// [`Loader::combined`].
    splits_branches: bool,
    /// A branch was split.
    has_split: bool,
    /// Nodes are only validated, not kept.
    is_checking: bool,
    /// Whether to keep unknown keywords, which the registry uses to tell duplicate branches apart.
    keeps_rest: bool,
}

/// A `$ref` target or root that is being loaded. The registry builds it twice, which adds one level of recursion to its
/// paths.
struct InProgress<'v> {
    value: *const Value<'v>,
    first: NodeId,
    second: NodeId,
}

/// The kind of parent, which affects recursive `$ref`s.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Holder {
    Property,
    Other,
}

/// Like the registry, we copy a target for each `$ref`, but share it beyond this many nodes.
const SHARED_FROM: usize = 20_000;

/// Targets are also shared beyond this many bytes of names and values.
const SHARED_FROM_TEXT: usize = 4 << 20;

impl<'v> Loader<'_, 'v> {
    fn push(&mut self, node: impl Into<Node>) -> Result<NodeId, ParseError> {
        if self.nodes.len() >= MAX_NODES {
            return Err(ParseError::TooLarge(MAX_NODES));
        }
        let node = node.into();
        self.text += node.text();
        self.nodes.push(node);
        Ok(NodeId(self.nodes.len() as u32 - 1))
    }

    fn schema(&mut self, place: Place, value: &'v Value<'v>) -> Result<NodeId, ParseError> {
        let node = self.built(place, value, Holder::Other)?;
        self.push(node)
    }

    fn child(&mut self, place: Place, key: &str, value: &'v Value<'v>) -> Result<NodeId, ParseError> {
        self.schema(place, value).map_err(|error| error.inside(key))
    }

    fn built(&mut self, place: Place, value: &'v Value<'v>, holder: Holder) -> Result<Node, ParseError> {
        match value {
            Value::Bool(true) => Ok(Kind::True.into()),
            Value::Bool(false) => Ok(Kind::False.into()),
            Value::Object(object) => {
                let place = self.resources.entered(place, object)?;
                let pieces = self.pieces(place, object, holder)?;
                self.joined(object, pieces)
            }
            _ => Err(wrong("a schema must be an object or a boolean")),
        }
    }

    /// Loads the root schema or the target of a `$ref`.
    fn target(&mut self, place: Place, value: &'v Value<'v>) -> Result<NodeId, ParseError> {
        let (first, second) = (self.push(Kind::Empty)?, self.push(Kind::Empty)?);
        self.in_progress.push(InProgress { value, first, second });
        let kept = std::mem::take(&mut self.keeps_rest);
        let built = self.built(place, value, Holder::Other)?;
        self.keeps_rest = kept;
        self.in_progress.pop();
        self.text += 2 * built.text();
        self.nodes[second.index()] = built.clone();
        self.nodes[first.index()] = built;
        Ok(first)
    }

    /// Builds a node from its pieces. A single piece is used directly; several become a synthetic `allOf`.
    fn joined(&mut self, object: &'v Object<'v>, pieces: Pieces) -> Result<Node, ParseError> {
        let mut pieces = pieces.0;
        let mut kind = match pieces.len() {
            0 => Kind::Empty,
            1 => pieces.remove(0),
            _ => {
                let branches = pieces.into_iter().map(|piece| self.push(piece)).collect::<Result<_, _>>()?;
                Kind::Combined(Box::new(CombinedNode::made(Criterion::All, branches)))
            }
        };
        kind.hide_newer_keywords(object.iter().any(|(name, value)| is_unprocessed(name, value)));
        let mut annotations = annotations(object, &kind, self.translation);
        if self.translation.keeps_root_id
            && self.root.as_object().is_some_and(|root| std::ptr::eq(root, object))
            && let Some(id) = object.get("$id").and_then(Value::as_str)
        {
            annotations.get_or_insert_default().id = Some(id.into());
        }
        Ok(Node {
            annotations,
            unprocessed: if self.keeps_rest { rest(object, is_known) } else { Box::default() },
            is_connect_bytes: object.get("connect.type").and_then(Value::as_str) == Some("bytes"),
            written: Some(std::ptr::from_ref(object) as usize),
            kind,
        })
    }

    fn pieces(&mut self, place: Place, object: &'v Object<'v>, holder: Holder) -> Result<Pieces, ParseError> {
        self.depth += 1;
        if self.depth > self.max_depth {
            return Err(ParseError::TooDeep);
        }
        let mut pieces = Pieces::default();
        for (name, value) in object.iter() {
            let piece = match (name, holder) {
                ("$ref", holder) => self.reference(place, value, holder).map(Some),
                _ => self.keyword(place, object, name, value),
            };
            if let Some(piece) = piece.map_err(|error| error.inside(name))? {
                pieces.add(piece);
            }
        }
        if let Some(properties) = object.get("properties") {
            let piece = self.properties(place, properties).map_err(|error| error.inside("properties"))?;
            if let Some(piece) = piece {
                pieces.add(piece);
            }
        }
        if let Some(patterns) = object.get("patternProperties") {
            let piece = self.patterns(place, patterns).map_err(|error| error.inside("patternProperties"))?;
            if let Some(piece) = piece {
                pieces.add(piece);
            }
        }
        if let Some(value) = object.get("unevaluatedItems") {
            let unevaluated = Some(self.child(place, "unevaluatedItems", value)?);
            pieces.add(array(ArrayNode { unevaluated, ..untyped_array() }));
        }
        if let Some(value) = object.get("unevaluatedProperties") {
            let unevaluated = Some(self.child(place, "unevaluatedProperties", value)?);
            pieces.add(object_piece(ObjectNode { unevaluated, ..untyped_object() }));
        }
        pieces.settle(&mut self.nodes, self.translation);
        for piece in &mut pieces.0 {
            finish(piece);
            if let Kind::Combined(types) = piece
                && types.is_synthetic
            {
                // The nodes of a type list were stored before other keywords were merged into them, so finish them now.
                for id in &types.branches {
                    let node = &mut self.nodes[id.index()];
                    finish(&mut node.kind);
                    self.text += node.text();
                }
            }
        }
        self.depth -= 1;
        Ok(pieces)
    }

    /// Translates one keyword. None if the translation drops it.
    fn keyword(
        &mut self,
        place: Place,
        object: &'v Object<'v>,
        name: &str,
        value: &'v Value<'v>,
    ) -> Result<Option<Kind>, ParseError> {
        Ok(Some(match name {
            "type" => self.typed(value)?,
            "enum" => Kind::Enum(enum_node(list(value)?, Number::skema)),
            "const" => Kind::Const(const_node(value, Number::skema)),
            "not" => Kind::Not(self.schema(place, value)?),
            "allOf" => self.combined(place, Criterion::All, value)?,
            "anyOf" => self.combined(place, Criterion::Any, value)?,
            "oneOf" => self.combined(place, Criterion::One, value)?,
            "minLength" => string(StringNode { min_length: Some(int(value)?), ..StringNode::default() }),
            "maxLength" => string(StringNode { max_length: Some(int(value)?), ..StringNode::default() }),
            "pattern" => {
                let text = text(value)?;
                pattern::check(&text)?;
                string(StringNode { pattern: Some(text), ..StringNode::default() })
            }
            "minimum" => number(NumberNode { minimum: Some(any_number(value)?), ..NumberNode::default() }),
            "maximum" => number(NumberNode { maximum: Some(any_number(value)?), ..NumberNode::default() }),
            "exclusiveMinimum" => {
                number(NumberNode { exclusive_minimum: Some(any_number(value)?), ..NumberNode::default() })
            }
            "exclusiveMaximum" => {
                number(NumberNode { exclusive_maximum: Some(any_number(value)?), ..NumberNode::default() })
            }
            "multipleOf" => number(NumberNode { multiple_of: Some(any_number(value)?), ..NumberNode::default() }),
            "minItems" => array(ArrayNode { min_items: Some(int(value)?), ..untyped_array() }),
            "maxItems" => array(ArrayNode { max_items: Some(int(value)?), ..untyped_array() }),
            "uniqueItems" => array(ArrayNode { unique_items: boolean(value)?, ..untyped_array() }),
            "prefixItems" => self.prefix_items(place, value)?,
            "items" => self.items(place, object, value)?,
            "contains" => self.contains(place, object, value)?,
            "required" => object_piece(ObjectNode { required: names(value)?, ..untyped_object() }),
            "minProperties" => object_piece(ObjectNode { min_properties: Some(int(value)?), ..untyped_object() }),
            "maxProperties" => object_piece(ObjectNode { max_properties: Some(int(value)?), ..untyped_object() }),
            "additionalProperties" => self.additional_properties(place, value)?,
            "propertyNames" => {
                let property_names = Some(self.schema(place, value)?);
                object_piece(ObjectNode { property_names, ..untyped_object() })
            }
            "dependentRequired" => dependent_required(value)?,
            "dependentSchemas" => self.dependent_schemas(place, value)?,
            "if" => {
                let mut parts = [Some(self.schema(place, value)?), None, None];
                for (part, keyword) in parts[1..].iter_mut().zip(["then", "else"]) {
                    *part = object.get(keyword).map(|value| self.child(place, keyword, value)).transpose()?;
                }
                Kind::Conditional(parts)
            }
            "$dynamicRef" => return Err(ParseError::NotKnown("$dynamicRef")),
            "format" => {
                text(value)?;
                Kind::Empty
            }
            "readOnly" | "writeOnly" if boolean(value)? => Kind::Empty,
            "deprecated" => {
                boolean(value)?;
                return Ok(None);
            }
            "title" | "description" | "$dynamicAnchor" | "$schema" => {
                text(value)?;
                return Ok(None);
            }
            "$defs" => {
                self.check(place, value)?;
                return Ok(None);
            }
            _ => return Ok(None),
        }))
    }

    /// Validates definitions, even unused ones.
    fn check(&mut self, place: Place, definitions: &'v Value<'v>) -> Result<(), ParseError> {
        let was_checking = std::mem::replace(&mut self.is_checking, true);
        for (name, definition) in map(definitions)?.iter() {
            let kept = self.nodes.len();
            self.child(place, name, definition)?;
            self.nodes.truncate(kept);
        }
        self.is_checking = was_checking;
        Ok(())
    }

    fn typed(&mut self, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        match value {
            // The registry validates type names only while translating, which skips unused definitions.
            Value::String(_) | Value::Array(_) if self.is_checking => Ok(Kind::Empty),
            Value::String(name) => of_type(name),
            Value::Array(names) => {
                let mut branches = Vec::with_capacity(names.len());
                for name in names {
                    let kind = of_type(&text(name)?)?;
                    branches.push(self.push(kind)?);
                }
                Ok(Kind::Combined(Box::new(CombinedNode::made(Criterion::Any, branches))))
            }
            _ => Err(wrong("type is neither a name nor a list of names")),
        }
    }

    /// Loads an allOf, anyOf or oneOf. The registry flattens a branch with several pieces into separate branches.
    fn combined(&mut self, place: Place, criterion: Criterion, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let (mut branches, mut pieces_of) = (Vec::new(), Vec::new());
        let kept = std::mem::replace(&mut self.keeps_rest, true);
        for (at, branch) in list(value)?.iter().enumerate() {
            match branch {
                Value::Object(object) => {
                    let place = self.resources.entered(place, object)?;
                    let pieces = self.pieces(place, object, Holder::Other)?;
                    if pieces.0.len() > 1 && (self.splits_branches || criterion == Criterion::All) {
                        self.has_split |= criterion != Criterion::All;
                        for piece in pieces.0 {
                            branches.push(self.push(piece)?);
                        }
                    } else {
                        let node = self.joined(object, pieces)?;
                        branches.push(self.push(node)?);
                    }
                }
                _ => branches.push(self.schema(place, branch)?),
            }
            pieces_of.resize(branches.len(), at as u32);
        }
        self.keeps_rest = kept;
        let is_whole = pieces_of.iter().enumerate().all(|(at, place)| at == *place as usize);
        let pieces_of = (!is_whole).then(|| pieces_of.into());
        Ok(Kind::Combined(Box::new(CombinedNode { pieces_of, ..CombinedNode::written(criterion, branches) })))
    }

    fn reference(&mut self, place: Place, value: &'v Value<'v>, holder: Holder) -> Result<Kind, ParseError> {
        let (name, place, value) = self.resources.look_up(place, &text(value)?)?;
        if self.is_checking {
            return Ok(Kind::Empty);
        }
        let target = match self.in_progress.iter().rposition(|in_progress| std::ptr::eq(in_progress.value, value)) {
            Some(at) => {
                // Choose the copy that the registry would refer to. Index 0 is the root, and index 1 a direct `$ref`
                // target.
                let is_innermost = at + 1 == self.in_progress.len();
                let is_second = at < 2 || is_innermost && holder == Holder::Property;
                if is_second { self.in_progress[at].second } else { self.in_progress[at].first }
            }
            None => match self.done.get(&std::ptr::from_ref(value)) {
                Some(done) if self.nodes.len() > SHARED_FROM || self.text > SHARED_FROM_TEXT => *done,
                _ => {
                    let target = self.target(place, value)?;
                    self.done.insert(value, target);
                    target
                }
            },
        };
        Ok(Kind::Reference(ReferenceNode { target, reference: name.into() }))
    }

    fn prefix_items(&mut self, place: Place, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let items: Vec<NodeId> = list(value)?.iter().map(|item| self.schema(place, item)).collect::<Result<_, _>>()?;
        Ok(array(ArrayNode { items: (!items.is_empty()).then_some(items), ..untyped_array() }))
    }

    /// Parses `items`, which covers the items after any `prefixItems`.
    fn items(&mut self, place: Place, object: &'v Object<'v>, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let has_prefix = matches!(object.get("prefixItems"), Some(Value::Array(items)) if !items.is_empty());
        let mut node = untyped_array();
        match value {
            Value::Bool(permits) if has_prefix => node.permits_additional = *permits,
            Value::Bool(true) => {}
            // The registry closes the array, which is an empty tuple.
            Value::Bool(false) => (node.items, node.permits_additional) = (Some(Vec::new()), false),
            _ if has_prefix => node.additional = Some(self.schema(place, value)?),
            _ => node.all_items = Some(self.schema(place, value)?),
        }
        Ok(array(node))
    }

    fn contains(&mut self, place: Place, object: &'v Object<'v>, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let count = |keyword: &str| match object.get(keyword) {
            Some(Value::Number(text)) => Some(Number::skema(text)),
            _ => None,
        };
        let min_contains = Some(count("minContains").unwrap_or_else(|| Number::skema("1")));
        let max_contains = count("maxContains");
        let contains = Some(self.schema(place, value)?);
        Ok(array(ArrayNode { contains, min_contains, max_contains, ..untyped_array() }))
    }

    fn additional_properties(&mut self, place: Place, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let mut node = untyped_object();
        match value {
            Value::Bool(permits) => node.permits_additional = *permits,
            _ => node.additional = Some(self.schema(place, value)?),
        }
        Ok(object_piece(node))
    }

    fn dependent_schemas(&mut self, place: Place, value: &'v Value<'v>) -> Result<Kind, ParseError> {
        let mut node = untyped_object();
        for (name, schema) in map(value)?.iter() {
            node.schema_dependencies.push((name.into(), self.child(place, name, schema)?));
        }
        Ok(object_piece(node))
    }

    fn properties(&mut self, place: Place, value: &'v Value<'v>) -> Result<Option<Kind>, ParseError> {
        let mut node = untyped_object();
        for (name, schema) in map(value)?.iter() {
            let schema = self.built(place, schema, Holder::Property).map_err(|error| error.inside(name))?;
            let schema = self.push(schema)?;
            let (hash, required) = (java_hash_order::hash(name), false);
            node.properties.push(Property { name: name.into(), hash, schema, required });
        }
        Ok((!node.properties.is_empty()).then(|| object_piece(node)))
    }

    fn patterns(&mut self, place: Place, value: &'v Value<'v>) -> Result<Option<Kind>, ParseError> {
        let mut node = untyped_object();
        for (pattern, schema) in map(value)?.iter() {
            pattern::check(pattern)?;
            let schema = self.child(place, pattern, schema)?;
            node.patterns.push((pattern.into(), schema));
        }
        Ok((!node.patterns.is_empty()).then(|| object_piece(node)))
    }
}

/// Whether the translation stores a keyword among the unknown ones.
fn is_unprocessed(name: &str, value: &Value) -> bool {
    !is_known(name) || name == "$defs" && value.as_object().is_some_and(|definitions| definitions.len() > 0)
}

/// Sorts an object's properties into Java's hash order, once all its keywords are merged.
fn finish(kind: &mut Kind) {
    if let Kind::Object(node) = kind {
        let capacity = java_hash_order::capacity(16, node.properties.len());
        java_hash_order::iteration_order(&mut node.properties, capacity, |property| property.hash);
        node.finish();
    }
}
