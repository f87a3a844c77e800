//! Parses Protobuf files and resolves their type names.
//!
//! Types stay unlinked, because Confluent compares them that way and accepts much that protoc rejects. Messages nest at
//! most [`crate::schema::text::MAX_DEPTH`] deep.

pub(crate) mod annotations;
mod descriptor;
mod elements;
mod error;
mod escapes;
mod imports;
mod java;
mod lexical;
mod options;
mod parser;
mod resolve;
mod root;
pub(in crate::schema) mod scanner;
#[cfg(test)]
mod tests;
mod uses;
mod well_known;

use super::reference::{Reading, Reference};
use parser::{Parser, Use};
use resolve::{Names, TooMuch, Unknown};
use scanner::Scanner;

pub use elements::{
    Body, Constant, Definition, Enum, Field, FieldType, File, Group, Label, Message, Named, Oneof, Reserved, Scalar,
    Target, TypeId,
};
pub use error::ParseError;
pub(crate) use resolve::Linkage;
pub use root::Contents;
pub(crate) use well_known::is_built_in_file;

/// A Protobuf schema and its references.
#[derive(Debug, Default)]
pub struct Schema {
    files: Vec<File>,
    /// The Java options of each file.
    java: Vec<java::JavaOptions>,
    types: Vec<Definition>,
    /// The parameter `logical.root` of the main file, with the offset of its option.
    root: Option<(Box<str>, usize)>,
    /// Whether the main file has a service or an `extend` block.
    has_other_declarations: bool,
}

/// Parses a schema with its references. All type names must resolve in a new schema, but not in a stored one.
pub fn parse(text: &str, references: &[Reference<'_>], reading: Reading) -> Result<Schema, ParseError> {
    if text.trim().is_empty() {
        return Err(ParseError::invalid(&Scanner::new(text), 0, "the schema is blank"));
    }
    let (mut schema, other_uses) = Schema::read(text).map_err(|error| descriptor::or_descriptor(text, error))?;
    for reference in references {
        let in_reference = |error| ParseError::Reference { name: reference.name.to_owned(), error: Box::new(error) };
        schema.append(reference.name, reference.text).map_err(in_reference)?;
    }
    let names = Names::of(&schema, false);
    let scanner = Scanner::new(text);
    match names.resolve(&mut schema, &other_uses) {
        Ok(Some(unknown)) if reading == Reading::New => Err(schema.undefined(&unknown)),
        Ok(_) => Ok(schema),
        Err(TooMuch) => Err(ParseError::unsupported(&scanner, 0, "too many names in too many scopes")),
    }
}

/// Parses one file for its declarations and spans, without resolving names.
pub fn outline(text: &str) -> Result<Schema, ParseError> {
    Ok(Schema::read(text)?.0)
}

/// Whether a full name is that of a built-in type, such as `google.protobuf.Timestamp`.
pub(crate) fn is_well_known(full_name: &str) -> bool {
    well_known::find(full_name).is_some()
}

impl Schema {
    /// The schema itself, without what it refers to.
    pub fn main(&self) -> &File {
        &self.files[0]
    }

    /// The referenced files.
    pub fn references(&self) -> &[File] {
        self.files.get(1..).unwrap_or_default()
    }

    /// The file that declares a type.
    pub fn file(&self, definition: &Definition) -> &File {
        &self.files[definition.file]
    }

    /// A type of this schema.
    pub fn get(&self, id: TypeId) -> &Definition {
        &self.types[id.0 as usize]
    }

    /// All types that the schema and what it refers to declare.
    pub fn definitions(&self) -> impl Iterator<Item = &Definition> {
        self.types.iter()
    }

    /// The ids of all types.
    pub fn ids(&self) -> impl Iterator<Item = TypeId> {
        (0..).map(TypeId).take(self.types.len())
    }

    /// The declaring schema and id of a resolved type. Well-known types have their own schema.
    pub fn target(&self, target: Target) -> (&Schema, TypeId) {
        match target {
            Target::Declared(id) => (self, id),
            Target::WellKnown(id) => (well_known::schema(), id),
        }
    }

    /// Whether a type is declared in the schema's own text.
    pub fn declares(&self, definition: &Definition) -> bool {
        definition.file == 0
    }

    /// Whether both schemas have references with identical texts.
    pub fn refers_to_the_same(&self, other: &Schema) -> bool {
        self.files.len() == other.files.len()
            && self.files.iter().zip(&other.files).skip(1).all(|(file, other)| file.text == other.text)
    }

    /// How many types there are.
    pub fn len(&self) -> usize {
        self.types.len()
    }

    /// Whether there is no type at all.
    pub fn is_empty(&self) -> bool {
        self.types.is_empty()
    }

    fn undefined(&self, unknown: &Unknown) -> ParseError {
        let file = &self.files[unknown.file];
        let scanner = Scanner::new(&file.text);
        let (line, column) = (scanner.line(unknown.at), scanner.column(unknown.at));
        let error = ParseError::Undefined { name: unknown.written.to_string(), line, column };
        match unknown.file {
            0 => error,
            _ => ParseError::Reference { name: file.name.to_string(), error: Box::new(error) },
        }
    }

    fn read(text: &str) -> Result<(Schema, Vec<Use>), ParseError> {
        let mut schema = Schema::default();
        let other_uses = schema.append("", text)?;
        Ok((schema, other_uses))
    }

    fn append(&mut self, name: &str, text: &str) -> Result<Vec<Use>, ParseError> {
        crate::schema::parses::count(text);
        let mut parser = Parser::new(text, self.files.len(), std::mem::take(&mut self.types));
        parser.read()?;
        let with_package = parser.package.len().saturating_mul(parser.types.len());
        if with_package > parser::MAX_NAME_BYTES {
            return Err(parser.unsupported_at(0, "the name of the package is too long to be compared"));
        }
        let file = File {
            name: name.into(),
            imports: parser.imports,
            package: parser.package.into(),
            package_span: parser.package_span,
            types: parser.top,
            proto3: parser.proto3,
            extensions: parser.extensions,
            text: text.into(),
        };
        if self.files.is_empty() {
            (self.root, self.has_other_declarations) = (parser.root, parser.has_other_declarations);
        }
        self.types = parser.types;
        self.files.push(file);
        self.java.push(parser.java);
        Ok(parser.other_uses)
    }

    pub(crate) fn has_java_options(&self, definition: &Definition) -> bool {
        self.java[definition.file] != java::JavaOptions::default()
    }

    pub(crate) fn java_class(&self, definition: &Definition) -> String {
        self.java[definition.file].class(&self.file(definition).package, &definition.local_name)
    }
}
