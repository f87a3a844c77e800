//! Parses Protobuf as Confluent does (Square Wire's `ProtoParser`), which accepts duplicate numbers and unknown names.

use std::collections::HashSet;
use std::ops::Range;

use super::annotations;
use super::elements::{
    Body, Constant, Definition, Enum, Extension, Field, FieldType, Group, Label, Message, Named, Oneof, Reserved,
    Scalar, TypeId,
};
use super::error::ParseError;
use super::escapes::unquoted;
use super::imports::Import;
use super::java::JavaOptions;
use super::scanner::Scanner;
use crate::schema::text::MAX_DEPTH;

/// The limit on the total length of type names. Nested names repeat their parents, but real schemas stay far below it.
pub(super) const MAX_NAME_BYTES: usize = 4 << 20;

/// Reads one file. Types are appended to those of the files before it.
pub(super) struct Parser<'a> {
    pub(super) scanner: Scanner<'a>,
    pub proto3: bool,
    declarations: usize,
    /// The parser is inside a group.
    pub(super) is_in_group: bool,
    /// The total length of this file's type names, in bytes.
    name_bytes: usize,
    file: usize,
    /// All types so far.
    pub types: Vec<Definition>,
    /// The package of this file; empty for none.
    pub package: &'a str,
    /// The span of the package declaration, or the position for inserting one.
    pub package_span: Range<usize>,
    /// Names of the top-level types and of the services of this file, each with "type" or "service".
    taken_names: HashSet<(&'static str, &'a str)>,
    pub imports: Vec<Import>,
    pub java: JavaOptions,
    /// The parameter `logical.root`, with the offset of its option.
    pub root: Option<(Box<str>, usize)>,
    /// Whether the file has a service or an `extend` block.
    pub has_other_declarations: bool,
    /// The top-level types of this file.
    pub top: Vec<TypeId>,
    /// The fields that this file adds to messages declared elsewhere.
    pub extensions: Vec<Extension>,
    /// The type names used in groups, extensions and services. They must resolve, although they are not compared.
    pub other_uses: Vec<Use>,
}

/// A type's name where it is used.
pub(super) struct Use {
    pub written: Box<str>,
    pub at: usize,
    /// The message around it.
    pub inside: Option<TypeId>,
}

fn is_no_key(scalar: Scalar) -> bool {
    matches!(scalar, Scalar::Bytes | Scalar::Double | Scalar::Float)
}

/// A message whose closing brace has not been reached yet.
pub(super) struct Open {
    pub id: TypeId,
    pub message: Message,
}

pub(super) enum Declared {
    Field(Field),
    Group(Group),
}

impl<'a> Parser<'a> {
    pub fn new(text: &'a str, file: usize, types: Vec<Definition>) -> Parser<'a> {
        Parser {
            scanner: Scanner::new(text),
            proto3: false,
            declarations: 0,
            is_in_group: false,
            name_bytes: 0,
            file,
            types,
            package: "",
            package_span: 0..0,
            taken_names: HashSet::new(),
            imports: Vec::new(),
            java: JavaOptions::default(),
            root: None,
            has_other_declarations: false,
            top: Vec::new(),
            extensions: Vec::new(),
            other_uses: Vec::new(),
        }
    }

    /// Parses the whole file. Uses an explicit stack for nested messages, so that deep nesting cannot overflow.
    pub fn read(&mut self) -> Result<(), ParseError> {
        let mut open: Vec<Open> = Vec::new();
        loop {
            self.skip_layout()?;
            if open.is_empty() && self.scanner.byte().is_none() {
                return Ok(());
            }
            if !open.is_empty() && self.consume(b'}')? {
                self.close(&mut open);
            } else {
                self.declaration(&mut open)?;
            }
        }
    }

    fn declaration(&mut self, open: &mut Vec<Open>) -> Result<(), ParseError> {
        let index = self.declarations;
        self.declarations += 1;
        if self.consume(b';')? {
            return Ok(());
        }
        let at = self.scanner.at();
        let word = self.word()?;
        self.has_other_declarations |= matches!(word, "extend" | "service") && open.is_empty();
        match (word, open.last_mut()) {
            ("message", _) => self.open_message(at, open),
            ("enum", _) => self.enumeration(at, open),
            ("extend", _) => self.extend(open),
            ("option", None) => {
                let (name, value) = self.option_statement()?;
                self.java.set(name, unquoted(value));
                if let Some(root) = annotations::root_parameter(name, value) {
                    self.root = Some((root.into(), at));
                }
                Ok(())
            }
            ("option", Some(inside)) => {
                let option = self.option_statement()?;
                inside.message.map_entry |= option == ("map_entry", "true");
                Ok(())
            }
            ("oneof", Some(inside)) => {
                let oneof = self.oneof(at, inside)?;
                inside.message.oneofs.push(oneof);
                Ok(())
            }
            ("reserved", None) => self.reserved(&mut Reserved::default()),
            ("reserved", Some(inside)) => self.reserved(&mut inside.message.reserved),
            ("extensions", Some(inside)) => self.extensions(&mut inside.message.extensions),
            (_, Some(inside)) => {
                match self.field(at, word, Some(inside.id))? {
                    Declared::Field(field) => inside.message.fields.push(field),
                    Declared::Group(group) => inside.message.groups.push(group),
                }
                Ok(())
            }
            ("package", None) => self.package(at),
            ("import", None) => self.import(),
            ("syntax", None) => self.syntax(at, index),
            ("edition", None) => Err(self.invalid_at(
                at,
                "editions are not supported by the registry, so write syntax = \"proto3\" in place of the edition",
            )),
            ("service", None) => self.service(at),
            (_, None) => Err(self.invalid_at(at, format!("unexpected {word:?}"))),
        }
    }

    fn package(&mut self, at: usize) -> Result<(), ParseError> {
        self.package = self.name()?;
        self.require(b';')?;
        self.package_span = at..self.scanner.at();
        Ok(())
    }

    fn import(&mut self) -> Result<(), ParseError> {
        let mut is_public = false;
        if !self.starts_string()? {
            let (at, word) = self.word_at()?;
            if !matches!(word, "public" | "weak") {
                return Err(self.invalid_at(at, format!("expected a string, not {word:?}")));
            }
            is_public = word == "public";
        }
        let path = self.strings()?.into();
        self.imports.push(Import { path, is_public });
        self.require(b';')
    }

    fn syntax(&mut self, at: usize, index: usize) -> Result<(), ParseError> {
        self.require(b'=')?;
        if index != 0 {
            return Err(self.invalid_at(at, "syntax must be declared first"));
        }
        match &*self.strings()? {
            "proto3" => self.proto3 = true,
            "proto2" => {}
            other => return Err(self.invalid_at(at, format!("unexpected syntax {other:?}"))),
        }
        self.require(b';')?;
        self.package_span = self.scanner.at()..self.scanner.at();
        Ok(())
    }

    fn open_message(&mut self, at: usize, open: &mut Vec<Open>) -> Result<(), ParseError> {
        if open.len() == MAX_DEPTH {
            return Err(self.unsupported_at(at, format!("messages nest deeper than {MAX_DEPTH} levels")));
        }
        let id = self.define(at, open.last(), Body::Message(Message::default()))?;
        self.require(b'{')?;
        open.push(Open { id, message: Message::default() });
        Ok(())
    }

    fn close(&mut self, open: &mut Vec<Open>) {
        let Some(closed) = open.pop() else { return };
        self.finish(closed.id, Body::Message(closed.message), open);
    }

    fn enumeration(&mut self, at: usize, open: &mut [Open]) -> Result<(), ParseError> {
        let id = self.define(at, open.last(), Body::Enum(Enum::default()))?;
        self.require(b'{')?;
        let mut read = Enum::default();
        while !self.consume(b'}')? {
            if self.consume(b';')? {
                continue;
            }
            match self.word_at()? {
                (_, "option") => read.allow_alias |= self.option_statement()? == ("allow_alias", "true"),
                (_, "reserved") => self.reserved(&mut read.reserved)?,
                (at, name) => read.constants.push(self.rest_of_constant(at, name)?),
            }
        }
        self.finish(id, Body::Enum(read), open);
        Ok(())
    }

    fn rest_of_constant(&mut self, at: usize, name: &str) -> Result<Constant, ParseError> {
        self.reject_digit(at, name)?;
        self.require(b'=')?;
        let number = self.integer()?;
        self.option_list()?;
        self.require(b';')?;
        let span = at..self.scanner.at();
        self.trailing_comment()?;
        Ok(Constant { name: name.into(), number, span })
    }

    /// Parses a type's name and assigns its id, so that ids follow declaration order.
    fn define(&mut self, at: usize, around: Option<&Open>, body: Body) -> Result<TypeId, ParseError> {
        let name = self.name()?;
        let local_name: Box<str> = match around {
            Some(around) => format!("{}.{name}", self.types[around.id.0 as usize].local_name).into(),
            None => {
                self.take_name("type", name, at)?;
                name.into()
            }
        };
        self.name_bytes += local_name.len();
        if self.name_bytes > MAX_NAME_BYTES {
            return Err(self.unsupported_at(at, "the names of types are too long to be compared"));
        }
        let id = TypeId(u32::try_from(self.types.len()).map_err(|_| self.unsupported_at(at, "too many types"))?);
        self.types.push(Definition { name: name.into(), local_name, file: self.file, span: at..at, body });
        Ok(id)
    }

    /// Rejects a duplicate top-level type or service. A type may share its name with a service or a nested type.
    pub(super) fn take_name(&mut self, kind: &'static str, name: &'a str, at: usize) -> Result<(), ParseError> {
        let is_new = self.taken_names.insert((kind, name));
        if is_new { Ok(()) } else { Err(self.invalid_at(at, format!("{name} is already defined"))) }
    }

    fn finish(&mut self, id: TypeId, body: Body, open: &mut [Open]) {
        let definition = &mut self.types[id.0 as usize];
        definition.body = body;
        definition.span.end = self.scanner.at();
        match open.last_mut() {
            Some(around) => around.message.nested.push(id),
            None => self.top.push(id),
        }
    }

    fn oneof(&mut self, at: usize, inside: &mut Open) -> Result<Oneof, ParseError> {
        let name = self.name()?;
        self.require(b'{')?;
        let mut fields = Vec::new();
        while !self.consume(b'}')? {
            let at = self.scanner.at();
            match self.word()? {
                "option" => drop(self.option_statement()?),
                "group" => {
                    let group = self.group(None, Some(inside.id))?;
                    inside.message.groups.push(group);
                }
                word => {
                    let typed = self.typed(at, word)?;
                    fields.push(self.rest_of_field(at, None, typed)?);
                }
            }
        }
        Ok(Oneof { name: name.into(), fields, span: at..self.scanner.at() })
    }

    /// A field or a group that starts with this word.
    pub(super) fn field(&mut self, at: usize, word: &'a str, inside: Option<TypeId>) -> Result<Declared, ParseError> {
        let label = match word {
            "required" if self.proto3 => return Err(self.invalid_at(at, "required is not allowed in proto3")),
            "required" => Some(Label::Required),
            "optional" => Some(Label::Optional),
            "repeated" => Some(Label::Repeated),
            _ => None,
        };
        let of_map = word == "map" && self.peek()? == b'<';
        if label.is_none() && !self.proto3 && !of_map {
            return Err(self.invalid_at(at, format!("{word} is not a label; proto2 needs one before the type")));
        }
        let (type_at, word) = if label.is_some() { self.word_at()? } else { (at, word) };
        if word == "group" {
            if self.is_in_group {
                return Err(self.invalid_at(at, "the registry does not accept nested groups"));
            }
            return Ok(Declared::Group(self.group(label, inside)?));
        }
        let typed = self.typed(type_at, word)?;
        if label.is_some() && matches!(typed.0, FieldType::Map(_)) {
            return Err(self.invalid_at(at, "a map cannot have a label"));
        }
        Ok(Declared::Field(self.rest_of_field(at, label, typed)?))
    }

    /// Parses the type that starts with this word, and its span.
    fn typed(&mut self, at: usize, word: &'a str) -> Result<(FieldType, Range<usize>), ParseError> {
        let field_type = self.field_type(word, 0)?;
        let end = if matches!(field_type, FieldType::Map(_)) { self.scanner.at() } else { at + word.len() };
        Ok((field_type, at..end))
    }

    fn rest_of_field(
        &mut self,
        at: usize,
        label: Option<Label>,
        (field_type, type_span): (FieldType, Range<usize>),
    ) -> Result<Field, ParseError> {
        let name = self.name()?;
        self.reject_digit(at, name)?;
        let is_split =
            name.starts_with('.') || matches!(&field_type, FieldType::Named(named) if named.written.ends_with('.'));
        self.require(b'=').map_err(|error| match is_split {
            true => self.invalid_at(at, "the registry does not accept white space in a type name; join the name"),
            false => error,
        })?;
        let number = self.integer()?;
        let options = self.option_list()?;
        self.require(b';')?;
        let span = at..self.scanner.at();
        self.trailing_comment()?;
        let is_packed = options.as_ref().and_then(|options| options.packed).unwrap_or(self.proto3);
        Ok(Field { name: name.into(), number, label, field_type, options, is_packed, type_span, span })
    }

    /// The type that starts with this word.
    fn field_type(&mut self, word: &'a str, depth: usize) -> Result<FieldType, ParseError> {
        if let Some(scalar) = Scalar::named(word) {
            return Ok(FieldType::Scalar(scalar));
        }
        if word != "map" {
            return Ok(FieldType::Named(Named { written: word.into(), target: None }));
        }
        if depth > 0 {
            return Err(self.unsupported_here("schema-registrar cannot check nested maps"));
        }
        let at = self.scanner.at();
        self.require(b'<')?;
        let key = self.word()?;
        let key = self.field_type(key, depth + 1)?;
        if !matches!(&key, FieldType::Scalar(scalar) if !is_no_key(*scalar)) {
            return Err(self.invalid_at(at, "the key of a map must be a whole number, a bool or a string"));
        }
        self.require(b',')?;
        let value = self.word()?;
        let value = self.field_type(value, depth + 1)?;
        self.require(b'>')?;
        Ok(FieldType::Map(Box::new((key, value))))
    }
}
