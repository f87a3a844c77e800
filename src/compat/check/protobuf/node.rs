//! Types of a schema as the checker walks them.

use crate::schema::protobuf::{Body, Definition, Enum, Field, Message, Scalar, Schema, Target, TypeId};

/// A type, and the schema that declares it.
#[derive(Clone, Copy)]
pub(crate) struct Node<'a> {
    pub schema: &'a Schema,
    pub target: Target,
    pub definition: &'a Definition,
}

impl<'a> Node<'a> {
    pub fn new(schema: &'a Schema, target: Target) -> Node<'a> {
        let (declaring, id) = schema.target(target);
        Node { schema: declaring, target, definition: declaring.get(id) }
    }

    fn nested(self, id: TypeId) -> Node<'a> {
        let target = match self.target {
            Target::Declared(_) => Target::Declared(id),
            Target::WellKnown(_) => Target::WellKnown(id),
        };
        Node { target, definition: self.schema.get(id), ..self }
    }

    pub fn origin(self) -> Origin {
        match self.target {
            Target::WellKnown(id) => Origin::WellKnown(id),
            Target::Declared(_) if self.schema.declares(self.definition) => Origin::Own,
            Target::Declared(_) => Origin::Reference,
        }
    }
}

/// Where a type is declared.
#[derive(Clone, Copy)]
pub(crate) enum Origin {
    /// In the schema's own text.
    Own,
    /// In a referenced schema.
    Reference,
    /// In a built-in file.
    WellKnown(TypeId),
}

/// A message, with the node of its type definition.
#[derive(Clone, Copy)]
pub(crate) struct MessageNode<'a> {
    pub node: Node<'a>,
    pub message: &'a Message,
}

impl<'a> MessageNode<'a> {
    /// Returns the types that are declared inside this message.
    pub fn nested(&self) -> Vec<Node<'a>> {
        self.message.nested.iter().map(|id| self.node.nested(*id)).collect()
    }
}

/// An enum, with the node of its type definition.
#[derive(Clone, Copy)]
pub(crate) struct EnumNode<'a> {
    pub node: Node<'a>,
    pub enumeration: &'a Enum,
}

/// The top-level types of a schema.
pub(crate) fn own(schema: &Schema) -> Vec<Node<'_>> {
    schema.main().types.iter().map(|id| Node::new(schema, Target::Declared(*id))).collect()
}

/// Returns all types of a schema and its references.
pub(crate) fn all(schema: &Schema) -> Vec<Node<'_>> {
    schema.ids().map(|id| Node::new(schema, Target::Declared(id))).collect()
}

/// Returns the messages among these types, except the entry messages of maps.
pub(crate) fn messages<'a>(types: &[Node<'a>]) -> Vec<MessageNode<'a>> {
    let message = |node: &Node<'a>| match &node.definition.body {
        Body::Message(message) if !message.map_entry => Some(MessageNode { node: *node, message }),
        _ => None,
    };
    types.iter().filter_map(message).collect()
}

/// The enums among these types.
pub(crate) fn enums<'a>(types: &[Node<'a>]) -> Vec<EnumNode<'a>> {
    let enumeration = |node: &Node<'a>| match &node.definition.body {
        Body::Enum(enumeration) => Some(EnumNode { node: *node, enumeration }),
        Body::Message(_) => None,
    };
    types.iter().filter_map(enumeration).collect()
}

pub(crate) fn names<'a>(messages: &[MessageNode<'a>]) -> impl ExactSizeIterator<Item = &'a str> {
    messages.iter().map(|message| &*message.node.definition.name)
}

pub(crate) fn enum_names<'a>(enums: &[EnumNode<'a>]) -> impl ExactSizeIterator<Item = &'a str> {
    enums.iter().map(|enumeration| &*enumeration.node.definition.name)
}

/// A field, and the message that it is in.
#[derive(Clone, Copy)]
pub(crate) struct FieldNode<'a> {
    pub message: MessageNode<'a>,
    pub field: &'a Field,
}

/// Scalars that can be read as one another.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ScalarKind {
    Varint,
    Zigzag,
    Text,
    Fixed32,
    Fixed64,
    Float,
    Double,
}

/// The registry's compatibility group of a scalar type.
pub(crate) fn scalar_kind(scalar: Scalar) -> ScalarKind {
    match scalar {
        Scalar::Int32 | Scalar::Int64 | Scalar::Uint32 | Scalar::Uint64 | Scalar::Bool => ScalarKind::Varint,
        Scalar::Sint32 | Scalar::Sint64 => ScalarKind::Zigzag,
        Scalar::String | Scalar::Bytes => ScalarKind::Text,
        Scalar::Fixed32 | Scalar::Sfixed32 => ScalarKind::Fixed32,
        Scalar::Fixed64 | Scalar::Sfixed64 => ScalarKind::Fixed64,
        Scalar::Float => ScalarKind::Float,
        Scalar::Double => ScalarKind::Double,
    }
}
