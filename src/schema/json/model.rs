//! The registry's object model (everit's classes).
//!
//! Nodes reference each other by index. A `$ref` target is loaded separately, so one subschema may have several nodes.

use super::keys::NULL;
use super::number::Number;
use super::source::Source;
use crate::schema::java_hash_order;

/// A user-supplied string.
pub(crate) type Text = Box<str>;

/// A schema with its references resolved.
#[derive(Clone, Debug)]
pub struct Schema {
    pub(super) nodes: Vec<Node>,
    pub(super) root: NodeId,
    /// Whether loading split a branch of an anyOf or oneOf into several, as the registry does in newer drafts.
    pub(super) has_split: bool,
    pub(super) source: Source,
}

/// Names a node of a [`Schema`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct NodeId(pub(super) u32);

/// One schema object.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    /// The annotations, if any.
    pub annotations: Option<Box<Annotations>>,
    /// Unknown keywords with the comparison keys of their values, sorted. Kept only inside branches.
    pub unprocessed: Box<[(Text, Text)]>,
    /// `connect.type` is `bytes`.
    pub is_connect_bytes: bool,
    /// The address of the JSON object that this node was loaded from, shared by copies of a `$ref` target. `None` for a
    /// node that only the loader created.
    pub written: Option<usize>,
    /// Its constraints.
    pub kind: Kind,
}

/// The annotations of a schema.
#[derive(Clone, Debug, Default)]
pub(crate) struct Annotations {
    pub id: Option<Text>,
    pub title: Option<Text>,
    pub description: Option<Text>,
    pub default: Option<Default_>,
    /// `readOnly` and `writeOnly`, which only affect branch equality.
    pub access: [Option<bool>; 2],
}

/// A default value.
#[derive(Clone, Debug)]
pub(crate) struct Default_ {
    /// The comparison key of the value. `None` for objects and arrays, which the registry never considers equal.
    pub key: Option<Text>,
}

impl Default_ {
    /// Whether it is null.
    pub fn is_null(&self) -> bool {
        self.key.as_deref() == Some(NULL)
    }
}

/// The classes of the registry's object model.
#[derive(Clone, Debug)]
pub(crate) enum Kind {
    Empty,
    True,
    False,
    Null,
    Boolean,
    String(Box<StringNode>),
    Number(Box<NumberNode>),
    Object(Box<ObjectNode>),
    Array(Box<ArrayNode>),
    Combined(Box<CombinedNode>),
    Not(NodeId),
    Enum(EnumNode),
    Const(ConstNode),
    Conditional([Option<NodeId>; 3]),
    Reference(ReferenceNode),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct StringNode {
    pub requires_string: bool,
    pub min_length: Option<i32>,
    pub max_length: Option<i32>,
    pub pattern: Option<Text>,
    /// The `format`, if the registry recognises it.
    pub format: Option<Text>,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct NumberNode {
    pub requires_number: bool,
    pub requires_integer: bool,
    pub minimum: Option<Number>,
    pub maximum: Option<Number>,
    pub exclusive_minimum: Option<Number>,
    pub exclusive_maximum: Option<Number>,
    pub multiple_of: Option<Number>,
    /// Draft 4: whether minimum and maximum are exclusive.
    pub exclusive: [bool; 2],
}

#[derive(Clone, Debug)]
pub(crate) struct ObjectNode {
    pub requires_object: bool,
    /// The properties, in the iteration order of the registry's hash map.
    pub properties: Vec<Property>,
    /// Indexes into `properties`, sorted by hash and name. Empty for small objects.
    pub(super) index: Vec<u32>,
    /// The `required` list as written, including names that are not declared properties.
    pub required: Vec<Text>,
    pub permits_additional: bool,
    pub additional: Option<NodeId>,
    pub unevaluated: Option<NodeId>,
    /// The registry's checker does not see `unevaluated`. See [`Kind::hide_newer_keywords`].
    pub hides_newer_keywords: bool,
    pub patterns: Vec<(Text, NodeId)>,
    pub property_dependencies: Vec<(Text, Vec<Text>)>,
    pub schema_dependencies: Vec<(Text, NodeId)>,
    pub min_properties: Option<i32>,
    pub max_properties: Option<i32>,
    pub property_names: Option<NodeId>,
}

/// A property of an object.
#[derive(Clone, Debug)]
pub(crate) struct Property {
    pub name: Text,
    /// The name's hash, as Java's `HashMap` computes it.
    pub hash: u32,
    pub schema: NodeId,
    pub required: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct ArrayNode {
    pub requires_array: bool,
    pub all_items: Option<NodeId>,
    pub items: Option<Vec<NodeId>>,
    pub permits_additional: bool,
    pub additional: Option<NodeId>,
    pub unevaluated: Option<NodeId>,
    pub min_items: Option<i32>,
    pub max_items: Option<i32>,
    pub unique_items: bool,
    pub contains: Option<NodeId>,
    pub min_contains: Option<Number>,
    pub max_contains: Option<Number>,
    /// The registry's checker sees neither `unevaluated` nor the counts of `contains`. See
    /// [`Kind::hide_newer_keywords`].
    pub hides_newer_keywords: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct CombinedNode {
    pub criterion: Criterion,
    pub branches: Vec<NodeId>,
    /// Whether the loader built this node from sibling keywords or a list of types. Branches built from keywords have
    /// no defined order.
    pub is_synthetic: bool,
    /// If the loader split a branch into several, the index in the source text of each resulting branch.
    pub pieces_of: Option<Box<[u32]>>,
}

/// The combinator: allOf, anyOf or oneOf.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Criterion {
    All,
    Any,
    One,
}

#[derive(Clone, Debug)]
pub(crate) struct EnumNode {
    /// The comparison keys of the values, in source order.
    pub keys: Vec<Text>,
}

#[derive(Clone, Debug)]
pub(crate) struct ConstNode {
    /// The comparison key of the value. `None` for null.
    pub key: Option<Text>,
}

#[derive(Clone, Debug)]
pub(crate) struct ReferenceNode {
    pub target: NodeId,
    /// The `$ref` text as the registry's loader stores it.
    pub reference: Text,
}

impl Schema {
    /// A schema that is only `true` or `false`.
    pub(super) fn boolean(is: bool) -> Schema {
        Schema {
            nodes: vec![if is { Kind::True } else { Kind::False }.into()],
            root: NodeId(0),
            has_split: false,
            source: Source::default(),
        }
    }

    /// The outermost schema object.
    pub(crate) fn root(&self) -> NodeId {
        self.root
    }

    /// How many schema objects there are.
    pub(crate) fn size(&self) -> usize {
        self.nodes.len()
    }

    /// All schema objects.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter()
    }

    /// Returns the node with this id.
    pub(crate) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id.0 as usize]
    }

    /// Whether loading split a branch of an anyOf or oneOf into several, as the registry does in newer drafts.
    pub(crate) fn has_split_branches(&self) -> bool {
        self.has_split
    }

    /// Follows a chain of `$ref`s to its end. For a cycle, returns one of the nodes in it.
    pub(crate) fn end_of_chain(&self, from: NodeId) -> NodeId {
        let mut at = from;
        for _ in 0..MAX_CHAIN {
            match &self.node(at).kind {
                Kind::Reference(reference) => at = reference.target,
                _ => break,
            }
        }
        at
    }

    /// Follows one `$ref`.
    pub(crate) fn followed(&self, id: NodeId) -> NodeId {
        match &self.node(id).kind {
            Kind::Reference(reference) => reference.target,
            _ => id,
        }
    }
}

impl NodeId {
    /// Converts an index to a node id.
    pub fn of(index: u32) -> NodeId {
        NodeId(index)
    }

    /// The node's index; indexes start at 0 and have no gaps.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

impl CombinedNode {
    /// Creates an allOf, anyOf or oneOf that appears in the source text.
    pub(super) fn written(criterion: Criterion, branches: Vec<NodeId>) -> CombinedNode {
        CombinedNode { criterion, branches, is_synthetic: false, pieces_of: None }
    }

    /// Creates a synthetic combination, which the loader builds from sibling keywords or a list of types.
    pub(super) fn made(criterion: Criterion, branches: Vec<NodeId>) -> CombinedNode {
        CombinedNode { criterion, branches, is_synthetic: true, pieces_of: None }
    }

    /// Returns a branch's index in the source text. `None` if the loader created this combination itself.
    pub fn written_at(&self, branch: usize) -> Option<usize> {
        match &self.pieces_of {
            _ if self.is_synthetic => None,
            Some(places) => places.get(branch).map(|place| *place as usize),
            None => Some(branch),
        }
    }
}

impl ConstNode {
    /// The enum of its one value.
    pub fn as_enum(&self) -> EnumNode {
        EnumNode { keys: vec![self.key.as_deref().unwrap_or(NULL).into()] }
    }
}

impl Criterion {
    /// The keyword.
    pub fn keyword(self) -> &'static str {
        match self {
            Criterion::All => "allOf",
            Criterion::Any => "anyOf",
            Criterion::One => "oneOf",
        }
    }
}

impl Node {
    /// Returns the total bytes of names and values in this node.
    pub(super) fn text(&self) -> usize {
        let annotations = self.annotations.as_deref().map_or(0, |annotations| {
            let default = annotations.default.as_ref().and_then(|default| default.key.as_ref());
            [&annotations.id, &annotations.title, &annotations.description]
                .into_iter()
                .flatten()
                .chain(default)
                .map(|text| text.len())
                .sum()
        });
        let own: usize = match &self.kind {
            Kind::Object(object) => {
                let properties = object.properties.iter().map(|property| property.name.len());
                let patterns = object.patterns.iter().map(|(pattern, _)| pattern.len());
                properties.chain(patterns).chain(object.required.iter().map(|name| name.len())).sum()
            }
            Kind::Enum(values) => values.keys.iter().map(|key| key.len()).sum(),
            Kind::Const(value) => value.key.as_ref().map_or(0, |key| key.len()),
            Kind::String(string) => string.pattern.as_ref().map_or(0, |pattern| pattern.len()),
            Kind::Reference(reference) => reference.reference.len(),
            _ => 0,
        };
        own + annotations + self.unprocessed.iter().map(|(name, value)| name.len() + value.len()).sum::<usize>()
    }

    /// Whether the node has a default, even a null one.
    pub fn has_default(&self) -> bool {
        self.annotations.as_ref().is_some_and(|annotations| annotations.default.is_some())
    }
}

impl Kind {
    /// The registry keeps `unevaluatedProperties`, `unevaluatedItems`, `minContains` and `maxContains` among a schema's
    /// unknown keywords, and then replaces those if the schema has `$defs` or unknown keywords of its own. The model keeps
    /// them, so that explanations stay true.
    ///
    /// Source: <https://github.com/confluentinc/schema-registry/blob/v8.4.2/json-schema-provider/src/main/java/io/confluent/kafka/schemaregistry/json/schema/SchemaTranslator.java#L331>
    pub(super) fn hide_newer_keywords(&mut self, is_hidden: bool) {
        match self {
            Kind::Object(object) => object.hides_newer_keywords = is_hidden,
            Kind::Array(array) => array.hides_newer_keywords = is_hidden,
            _ => {}
        }
    }
}

impl From<Kind> for Node {
    fn from(kind: Kind) -> Node {
        Node { annotations: None, unprocessed: Box::default(), is_connect_bytes: false, written: None, kind }
    }
}

/// The longest `$ref` chain that is followed.
const MAX_CHAIN: usize = 64;

/// Objects with more properties than this get an index of them.
const INDEXED_FROM: usize = 8;

impl ObjectNode {
    /// An unconstrained object.
    pub fn open() -> ObjectNode {
        ObjectNode {
            requires_object: true,
            properties: Vec::new(),
            index: Vec::new(),
            required: Vec::new(),
            permits_additional: true,
            additional: None,
            unevaluated: None,
            hides_newer_keywords: false,
            patterns: Vec::new(),
            property_dependencies: Vec::new(),
            schema_dependencies: Vec::new(),
            min_properties: None,
            max_properties: None,
            property_names: None,
        }
    }

    /// The property of that name.
    pub fn property(&self, name: &str, hash: u32) -> Option<&Property> {
        self.place(name, hash).map(|place| &self.properties[place])
    }

    fn place(&self, name: &str, hash: u32) -> Option<usize> {
        if self.index.is_empty() {
            return self.properties.iter().position(|property| property.hash == hash && *property.name == *name);
        }
        let order = |&place: &u32| {
            let property = &self.properties[place as usize];
            property.hash.cmp(&hash).then_with(|| (*property.name).cmp(name))
        };
        self.index.binary_search_by(order).ok().map(|at| self.index[at] as usize)
    }

    /// Builds the index and marks the required properties. Call it after adding all properties and required names.
    pub(super) fn finish(&mut self) {
        if self.properties.len() > INDEXED_FROM {
            let mut index: Vec<u32> = (0..self.properties.len() as u32).collect();
            index.sort_by(|&a, &b| {
                let (a, b) = (&self.properties[a as usize], &self.properties[b as usize]);
                a.hash.cmp(&b.hash).then_with(|| a.name.cmp(&b.name))
            });
            self.index = index;
        }
        for at in 0..self.required.len() {
            let name = &self.required[at];
            if let Some(place) = self.place(name, java_hash_order::hash(name)) {
                self.properties[place].required = true;
            }
        }
    }
}

impl ArrayNode {
    /// An unconstrained array.
    pub fn open() -> ArrayNode {
        ArrayNode {
            requires_array: true,
            all_items: None,
            items: None,
            permits_additional: true,
            additional: None,
            unevaluated: None,
            min_items: None,
            max_items: None,
            unique_items: false,
            contains: None,
            min_contains: None,
            max_contains: None,
            hides_newer_keywords: false,
        }
    }
}

/// The limit on nodes. A schema of up to 500,000 characters exceeds it only if its references expand repeatedly.
pub(super) const MAX_NODES: usize = 1_000_000;
