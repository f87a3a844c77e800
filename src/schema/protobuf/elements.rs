//! The declarations of a Protobuf file, unlinked and with labels as written.

use std::ops::Range;

use super::imports::Import;

/// A type of one [`crate::schema::protobuf::Schema`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct TypeId(pub(super) u32);

/// One file: the schema itself, or one that it refers to.
#[derive(Debug, Default)]
pub struct File {
    /// Its import path; empty for the main file.
    pub name: Box<str>,
    /// Its imports, in order.
    pub imports: Vec<Import>,
    /// Its package; empty for none.
    pub package: Box<str>,
    /// The span of the package declaration, or the position for inserting one.
    pub package_span: Range<usize>,
    /// Its top-level types, in order.
    pub types: Vec<TypeId>,
    /// Whether the syntax is proto3.
    pub proto3: bool,
    /// The fields that it adds to messages declared elsewhere. They are not compared.
    pub extensions: Vec<Extension>,
    /// Its text.
    pub text: Box<str>,
}

/// A message or an enum.
#[derive(Debug)]
pub struct Definition {
    /// Its name.
    pub name: Box<str>,
    /// The dotted name including enclosing messages, without the package.
    pub local_name: Box<str>,
    /// Which file declares it: 0 is the schema itself.
    pub file: usize,
    /// The byte range of the declaration.
    pub span: Range<usize>,
    /// The message or enum.
    pub body: Body,
}

/// The content of a definition.
#[derive(Debug)]
pub enum Body {
    /// A message.
    Message(Message),
    /// An enum.
    Enum(Enum),
}

/// A field that a file adds to a message declared elsewhere.
#[derive(Debug)]
pub struct Extension {
    /// The name of the extended message, as written.
    pub extended: Box<str>,
    /// The field.
    pub field: Field,
}

/// Numbers and names that are not to be used again.
#[derive(Debug, Default)]
pub struct Reserved {
    /// The first and last number of each range, in source order.
    pub numbers: Vec<(i32, i32)>,
    /// The names.
    pub names: Vec<Box<str>>,
}

impl Reserved {
    /// Whether a number is among them.
    pub fn has_number(&self, number: i32) -> bool {
        self.numbers.iter().any(|(first, last)| (*first..=*last).contains(&number))
    }

    /// Whether a name is among them.
    pub fn has_name(&self, name: &str) -> bool {
        self.names.iter().any(|reserved| **reserved == *name)
    }
}

/// A group of proto2: a field and the message that it holds. Groups are not compared.
#[derive(Debug)]
pub struct Group {
    /// The name of the message.
    pub name: Box<str>,
    /// The field's name, which is the message's name in lower case.
    pub field_name: Box<str>,
    /// Its number.
    pub number: i32,
    /// Its label, where one is written.
    pub label: Option<Label>,
    /// Its fields, in order.
    pub fields: Vec<Field>,
}

/// A message.
#[derive(Debug, Default)]
pub struct Message {
    /// The fields outside oneofs, in order.
    pub fields: Vec<Field>,
    /// Its oneofs, in order.
    pub oneofs: Vec<Oneof>,
    /// The types declared in it, in order.
    pub nested: Vec<TypeId>,
    /// Whether it has the option `map_entry`.
    pub map_entry: bool,
    /// Its groups, also those in oneofs.
    pub groups: Vec<Group>,
    /// Its reserved numbers and names.
    pub reserved: Reserved,
    /// Its inclusive extension ranges.
    pub extensions: Vec<(i32, i32)>,
}

impl Message {
    /// Its fields outside oneofs, then those in them.
    pub fn all_fields(&self) -> impl Iterator<Item = &Field> {
        self.placed_fields().map(|(field, _)| field)
    }

    /// All fields, each with its oneof.
    pub fn placed_fields(&self) -> impl Iterator<Item = (&Field, Option<&Oneof>)> {
        let inside = self.oneofs.iter().flat_map(|oneof| oneof.fields.iter().map(move |field| (field, Some(oneof))));
        self.fields.iter().map(|field| (field, None)).chain(inside)
    }

    /// How many fields it has, inside and outside oneofs.
    pub fn size(&self) -> usize {
        self.fields.len() + self.oneofs.iter().map(|oneof| oneof.fields.len()).sum::<usize>()
    }
}

/// An enum.
#[derive(Debug, Default)]
pub struct Enum {
    /// Its constants may share numbers.
    pub allow_alias: bool,
    /// Its constants, in order.
    pub constants: Vec<Constant>,
    /// Its reserved numbers and names.
    pub reserved: Reserved,
}

/// A constant of an enum.
#[derive(Debug)]
pub struct Constant {
    /// Its name.
    pub name: Box<str>,
    /// Its number.
    pub number: i32,
    /// The byte range of the declaration.
    pub span: Range<usize>,
}

/// A oneof.
#[derive(Debug)]
pub struct Oneof {
    /// Its name.
    pub name: Box<str>,
    /// Its members, in order; groups are left out.
    pub fields: Vec<Field>,
    /// The byte range of the declaration.
    pub span: Range<usize>,
}

/// A field.
#[derive(Debug)]
pub struct Field {
    /// Its name.
    pub name: Box<str>,
    /// Its number, which identifies it in data.
    pub number: i32,
    /// Its label, where one is written.
    pub label: Option<Label>,
    /// Its type.
    pub field_type: FieldType,
    /// The options that affect readers. `None` if there are none.
    pub options: Option<Box<FieldOptions>>,
    /// Whether repeated values are packed, by option or by the proto3 default.
    pub is_packed: bool,
    /// The byte range of the type, without the label.
    pub type_span: Range<usize>,
    /// The byte range of the declaration.
    pub span: Range<usize>,
}

/// The field options that affect readers, with values as written but without quotes.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct FieldOptions {
    /// Its name in JSON.
    pub json_name: Option<Box<str>>,
    /// The proto2 default.
    pub default: Option<Box<str>>,
    /// Whether its numbers are packed, where it is repeated.
    pub packed: Option<bool>,
}

impl Field {
    /// Its name in JSON, where one is set.
    pub fn json_name(&self) -> Option<&str> {
        self.options.as_ref()?.json_name.as_deref()
    }

    /// The declared proto2 default.
    pub fn default(&self) -> Option<&str> {
        self.options.as_ref()?.default.as_deref()
    }
}

/// A label, as written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Label {
    /// `required`
    Required,
    /// `optional`
    Optional,
    /// `repeated`
    Repeated,
}

impl Label {
    /// The keyword in Protobuf source.
    pub fn spelling(self) -> &'static str {
        match self {
            Label::Required => "required",
            Label::Optional => "optional",
            Label::Repeated => "repeated",
        }
    }
}

/// The type of a field.
#[derive(Debug)]
pub enum FieldType {
    /// A number, text or bytes.
    Scalar(Scalar),
    /// `map<key, value>`
    Map(Box<(FieldType, FieldType)>),
    /// A message or an enum.
    Named(Named),
}

impl FieldType {
    /// The resolved named type, or that of a map's values.
    pub fn target(&self) -> Option<Target> {
        match self {
            FieldType::Named(named) => named.target,
            FieldType::Map(entry) => entry.1.target(),
            FieldType::Scalar(_) => None,
        }
    }
}

/// A type by name.
#[derive(Debug)]
pub struct Named {
    /// The name as written.
    pub written: Box<str>,
    /// The resolved type, if known.
    pub target: Option<Target>,
}

/// A resolved type name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Target {
    /// A type of the same [`crate::schema::protobuf::Schema`].
    Declared(TypeId),
    /// A built-in well-known type.
    WellKnown(TypeId),
}

/// The types that have a keyword.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scalar {
    /// `bool`
    Bool,
    /// `bytes`
    Bytes,
    /// `double`
    Double,
    /// `fixed32`
    Fixed32,
    /// `fixed64`
    Fixed64,
    /// `float`
    Float,
    /// `int32`
    Int32,
    /// `int64`
    Int64,
    /// `sfixed32`
    Sfixed32,
    /// `sfixed64`
    Sfixed64,
    /// `sint32`
    Sint32,
    /// `sint64`
    Sint64,
    /// `string`
    String,
    /// `uint32`
    Uint32,
    /// `uint64`
    Uint64,
}

impl Scalar {
    /// The type with this keyword.
    pub fn named(keyword: &str) -> Option<Scalar> {
        Some(match keyword {
            "bool" => Scalar::Bool,
            "bytes" => Scalar::Bytes,
            "double" => Scalar::Double,
            "fixed32" => Scalar::Fixed32,
            "fixed64" => Scalar::Fixed64,
            "float" => Scalar::Float,
            "int32" => Scalar::Int32,
            "int64" => Scalar::Int64,
            "sfixed32" => Scalar::Sfixed32,
            "sfixed64" => Scalar::Sfixed64,
            "sint32" => Scalar::Sint32,
            "sint64" => Scalar::Sint64,
            "string" => Scalar::String,
            "uint32" => Scalar::Uint32,
            "uint64" => Scalar::Uint64,
            _ => return None,
        })
    }

    /// The keyword in Protobuf source.
    pub fn keyword(self) -> &'static str {
        match self {
            Scalar::Bool => "bool",
            Scalar::Bytes => "bytes",
            Scalar::Double => "double",
            Scalar::Fixed32 => "fixed32",
            Scalar::Fixed64 => "fixed64",
            Scalar::Float => "float",
            Scalar::Int32 => "int32",
            Scalar::Int64 => "int64",
            Scalar::Sfixed32 => "sfixed32",
            Scalar::Sfixed64 => "sfixed64",
            Scalar::Sint32 => "sint32",
            Scalar::Sint64 => "sint64",
            Scalar::String => "string",
            Scalar::Uint32 => "uint32",
            Scalar::Uint64 => "uint64",
        }
    }
}
