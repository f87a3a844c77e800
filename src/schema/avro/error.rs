//! Avro parse errors.

use crate::schema::json_text::reader::JsonError;

/// An Avro parse error.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseError {
    /// Not JSON with comments.
    #[error("the schema is not JSON: {what} at line {line}, column {column}")]
    NotJson {
        /// The syntax error.
        what: &'static str,
        /// The line, counting from 1.
        line: usize,
        /// The column, in characters and counting from 1.
        column: usize,
    },
    /// Nothing but white space and comments.
    #[error("the schema is blank; write its text")]
    Blank,
    /// Nested deeper than this parser supports. A registry may accept it.
    #[error("the schema nests deeper than {levels} levels; flatten it or name its parts")]
    TooDeep {
        /// The depth limit.
        levels: usize,
    },
    /// The registry accepts it by accident, in a way that is not reproduced.
    #[error("{what}; write it as Avro's specification says")]
    Accident {
        /// The construct.
        what: String,
    },
    /// Validating the defaults exceeds the work limit. A registry may accept them.
    #[error("the defaults of the schema take too long to check")]
    TooCostly,
    /// The full names exceed the size limit. A registry may accept them.
    #[error("the names of the schema's types are too long to be compared; shorten their namespace")]
    NamesTooLong,
    /// A JSON value that is not a type name, a definition or a union.
    #[error("expected a type, found {found}")]
    NotAType {
        /// The text found.
        found: String,
    },
    /// A definition whose `type` is missing or not a string.
    #[error("a type without \"type\": {found}")]
    NoType {
        /// The text found.
        found: String,
    },
    /// A name that nothing defines.
    #[error("unknown type \"{name}\"")]
    Undefined {
        /// The full name that was looked for.
        name: String,
    },
    /// A common mistake for a type name, such as `enum` or `String`.
    #[error("\"{word}\" is not a type name; write {write} instead")]
    Misnamed {
        /// The word.
        word: String,
        /// The suggested replacement.
        write: String,
    },
    /// `{"type": "Name"}`, on a registry that does not resolve it.
    #[error("a definition cannot have type {name}: write {name} alone, without \"type\"")]
    WrappedName {
        /// The name.
        name: String,
    },
    /// Two definitions of one name that differ.
    #[error("\"{name}\" is defined twice")]
    Redefined {
        /// The full name.
        name: String,
    },
    /// A record, enum or fixed without a name.
    #[error("{kind} without a name")]
    NoName {
        /// The kind of element, such as "a record" or "a field".
        kind: &'static str,
    },
    /// A name with an invalid character.
    #[error("invalid {what} {name:?}; use letters, digits and underscores, and do not start with a digit")]
    BadName {
        /// The kind of name, such as "symbol" or "namespace".
        what: &'static str,
        /// The name.
        name: String,
    },
    /// A type with the name of a primitive.
    #[error("\"{name}\" is a primitive and cannot name a type")]
    NamedAsPrimitive {
        /// The name.
        name: String,
    },
    /// A definition without a required key.
    #[error("{kind} {name} without \"{key}\"")]
    Missing {
        /// "record", "array" and so on.
        kind: &'static str,
        /// The full name, or empty for an unnamed type.
        name: String,
        /// The key that is missing or has the wrong type.
        key: &'static str,
    },
    /// A field without a type.
    #[error("field \"{field}\" has no type")]
    NoFieldType {
        /// The field.
        field: String,
    },
    /// Two fields of one name.
    #[error("record \"{record}\" has two fields named \"{field}\"")]
    DuplicateField {
        /// The record's full name.
        record: String,
        /// The field.
        field: String,
    },
    /// An enum has the same symbol twice.
    #[error("enum \"{name}\" has symbol \"{symbol}\" twice")]
    DuplicateSymbol {
        /// The enum's full name.
        name: String,
        /// The symbol.
        symbol: String,
    },
    /// An enum whose default is none of its symbols.
    #[error("the default \"{default}\" of enum \"{name}\" is not one of its symbols")]
    BadEnumDefault {
        /// The enum's full name.
        name: String,
        /// The default.
        default: String,
    },
    /// A fixed type's size is negative, or larger than Java can allocate.
    #[error("fixed \"{name}\" cannot have size {size}")]
    BadSize {
        /// The full name.
        name: String,
        /// The size.
        size: i128,
    },
    /// A union directly in a union.
    #[error("a union cannot directly contain a union")]
    NestedUnion,
    /// Two union branches of the same kind or name.
    #[error("a union contains {name} twice")]
    DuplicateBranch {
        /// The kind or full name.
        name: String,
    },
    /// Aliases that are not a list of strings.
    #[error("aliases must be a list of names, found {found}")]
    BadAliases {
        /// The text found.
        found: String,
    },
    /// A field's `order` is not `ascending`, `descending` or `ignore`.
    #[error("the order of field \"{field}\" must be ascending, descending or ignore")]
    BadOrder {
        /// The field.
        field: String,
    },
    /// An attribute with an integer that the registry cannot parse.
    #[error(
        "attribute \"{attribute}\" has an integer beyond 64 bits, which the registry cannot read; write it in \
         quotes"
    )]
    HugeNumber {
        /// The attribute's key.
        attribute: String,
    },
    /// A default that is invalid for the field's type.
    #[error("the default {default} of field \"{field}\" is not a valid {kind}")]
    BadDefault {
        /// The field.
        field: String,
        /// The default as JSON text.
        default: String,
        /// The expected type.
        kind: String,
    },
    /// A default that would be valid without its quotes.
    #[error("the default of field \"{field}\" is the string \"{value}\"; write {value} without quotes")]
    QuotedDefault {
        /// The field.
        field: String,
        /// The content of the string.
        value: String,
    },
    /// A default that contains a record whose fields the registry has not parsed yet.
    #[error("the default of field \"{field}\" contains its own enclosing record; remove that default")]
    DefaultWithinItself {
        /// The field.
        field: String,
    },
    /// A record that every value of the schema has, and that contains itself in each of its values.
    #[error(
        "the schema has no finite value, because record \"{record}\" always contains itself through field \
         \"{field}\"; make that field a union with null"
    )]
    Endless {
        /// The record's full name.
        record: String,
        /// The field that leads back to the record.
        field: String,
    },
    /// An enum without symbols, or a union without branches, that every value of the schema needs.
    #[error("the schema has no value, because {kind} is empty; add a {member}")]
    NoValue {
        /// The enum with its name, or "a union".
        kind: String,
        /// "symbol" or "branch".
        member: &'static str,
    },
    /// An error in the type of a field.
    #[error("in field \"{field}\", {error}")]
    InField {
        /// The name of the innermost field that contains the error.
        field: String,
        /// The nested error.
        error: Box<ParseError>,
    },
    /// An error in a referenced schema.
    #[error("in the referenced schema \"{reference}\": {error}")]
    InReference {
        /// The reference's name.
        reference: String,
        /// The nested error.
        error: Box<ParseError>,
    },
}

impl ParseError {
    /// Whether a registry rejects the text too (42201).
    pub fn is_refusal(&self) -> bool {
        match self {
            ParseError::TooDeep { .. }
            | ParseError::Accident { .. }
            | ParseError::TooCostly
            | ParseError::NamesTooLong => false,
            ParseError::InReference { error, .. } | ParseError::InField { error, .. } => error.is_refusal(),
            _ => true,
        }
    }

    /// Whether a reference could define the missing name.
    pub fn is_undefined(&self) -> bool {
        match self {
            ParseError::Undefined { .. } => true,
            ParseError::InReference { error, .. } | ParseError::InField { error, .. } => error.is_undefined(),
            _ => false,
        }
    }

    /// Adds the enclosing field, unless the error already names its element.
    pub(super) fn in_field(self, field: &str) -> ParseError {
        let is_anywhere = match &self {
            ParseError::NotAType { .. }
            | ParseError::NoType { .. }
            | ParseError::Undefined { .. }
            | ParseError::Misnamed { .. }
            | ParseError::WrappedName { .. }
            | ParseError::NoName { .. }
            | ParseError::BadName { .. }
            | ParseError::NestedUnion
            | ParseError::NoValue { .. }
            | ParseError::DuplicateBranch { .. }
            | ParseError::BadAliases { .. } => true,
            ParseError::Missing { name, .. } => name.is_empty(),
            _ => false,
        };
        if is_anywhere { ParseError::InField { field: field.to_owned(), error: Box::new(self) } } else { self }
    }

    pub(super) fn of_json(error: JsonError, text: &str) -> ParseError {
        match error {
            JsonError::Nothing => ParseError::Blank,
            JsonError::TooDeep { levels, .. } => ParseError::TooDeep { levels },
            JsonError::Malformed { what, at } => {
                let before = text.get(..at).unwrap_or(text);
                let line_start = before.rfind('\n').map_or(0, |end| end + 1);
                let line = before.matches('\n').count() + 1;
                ParseError::NotJson { what, line, column: before[line_start..].chars().count() + 1 }
            }
        }
    }
}
