//! Maps a place in parsed content back to the YAML or IDL text that it was written in.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::Spanned;

use super::position::{LineIndex, Position};
use crate::schema::json_text::{self, Json};

/// The plain file that a Schema's text comes from.
pub struct SchemaFile {
    pub name: String,
    pub text: Rc<str>,
    pub original: Option<OriginalText>,
}

/// The text of a file that differs from the schema's.
#[derive(Clone)]
pub enum OriginalText {
    Yaml(Rc<str>),
    /// The file, and then those that it imports.
    Idl(Rc<[IdlText]>),
    /// It contains the schema, apart from whitespace.
    Rendered(Rc<str>),
    /// The schema is joined from these parts, in order.
    Inlined(Rc<[CopiedPart]>),
}

pub struct IdlText {
    /// The file's name in messages.
    pub name: String,
    pub text: Rc<str>,
}

/// A part of a schema's text that comes from one file.
pub struct CopiedPart {
    /// The offset in the joined text.
    pub start: usize,
    pub file: Rc<SchemaFile>,
    pub offset_in_file: usize,
}

impl SchemaFile {
    /// The position of a finding about the whole schema.
    pub fn start_position(&self) -> Position {
        match self.original {
            Some(OriginalText::Rendered(_)) => Locator::new(self).position_in_file(0),
            _ => Position { line: 1, column: 1 },
        }
    }
}

/// Finds any number of places in one file, and reads it only once.
pub struct Locator<'a> {
    file: &'a SchemaFile,
    json: OnceCell<Option<Json<'a>>>,
    lines: OnceCell<LineIndex<'a>>,
    outline: OnceCell<Outline>,
    /// For the files that an inlined text is joined from.
    of_parts: RefCell<HashMap<*const SchemaFile, Locator<'a>>>,
}

impl<'a> Locator<'a> {
    pub fn new(file: &'a SchemaFile) -> Locator<'a> {
        let (json, lines, outline, of_parts) = Default::default();
        Locator { file, json, lines, outline, of_parts }
    }

    fn json(&self) -> Option<&Json<'a>> {
        self.json.get_or_init(|| Json::read(&self.file.text).ok()).as_ref()
    }

    /// The file that a byte of the text was written in, with its position there.
    pub fn file_and_position(&self, offset: usize) -> (&'a str, Position) {
        if let Some(OriginalText::Inlined(parts)) = &self.file.original
            && let Some(part) = parts[..parts.partition_point(|part| part.start <= offset)].last()
        {
            let mut of_parts = self.of_parts.borrow_mut();
            let locator = of_parts.entry(Rc::as_ptr(&part.file)).or_insert_with(|| Locator::new(&part.file));
            return locator.file_and_position(part.offset_in_file + offset - part.start);
        }
        if let Some(OriginalText::Idl(files)) = &self.file.original
            && let Some(json) = self.json()
        {
            let nodes = nodes_from_root(json, offset);
            let texts: Vec<_> = files.iter().map(|file| &*file.text).collect();
            let (number, offset) = super::idl::place_of_node(&texts, &nodes);
            let name = if number == 0 { &self.file.name } else { &files[number].name };
            return (name, LineIndex::of(texts[number]).position_of(offset));
        }
        (&self.file.name, self.position_in_file(offset))
    }

    fn position_in_file(&self, offset: usize) -> Position {
        let text = &self.file.text;
        match &self.file.original {
            Some(OriginalText::Rendered(file)) => {
                LineIndex::of(file).position_of(offset_in_copy(text, offset, file).unwrap_or_default())
            }
            Some(OriginalText::Yaml(file)) if let Some(json) = self.json() => {
                let outline = self.outline.get_or_init(|| serde_saphyr::from_str(file).unwrap_or_default());
                outline.position_of_path(nodes_down_to_offset(json, offset).iter().map(|(step, _)| &**step))
            }
            _ => self.lines.get_or_init(|| LineIndex::of(text)).position_of(offset),
        }
    }
}

/// The nodes from the root down to a byte.
pub fn nodes_from_root<'a, 't>(root: &'a Json<'t>, offset: usize) -> Vec<&'a Json<'t>> {
    [root].into_iter().chain(nodes_down_to_offset(root, offset).into_iter().map(|(_, node)| node)).collect()
}

/// The members and items from the root down to a byte, each with its key or index.
fn nodes_down_to_offset<'a, 't>(root: &'a Json<'t>, offset: usize) -> Vec<(String, &'a Json<'t>)> {
    std::iter::successors(child_at(root, offset), |(_, node)| child_at(node, offset)).collect()
}

pub fn without_whitespace(text: &str) -> String {
    text.chars().filter(|character| !is_layout(*character)).collect()
}

fn is_layout(character: char) -> bool {
    character.is_whitespace() || character == '\u{feff}'
}

/// Maps a byte of a text to a file that contains that text with other whitespace.
fn offset_in_copy(text: &str, offset: usize, file: &str) -> Option<usize> {
    let compact = without_whitespace(file);
    let start = compact.find(&without_whitespace(text))?;
    let before = compact[..start].chars().count() + without_whitespace(text.get(..offset)?).chars().count();
    file.char_indices().filter(|(_, character)| !is_layout(*character)).nth(before).map(|(at, _)| at)
}

/// The member or item that contains a byte, with its key or index.
fn child_at<'a, 't>(json: &'a Json<'t>, offset: usize) -> Option<(String, &'a Json<'t>)> {
    let contains = |node: &Json| node.span().contains(&offset);
    match &json.value {
        json_text::Value::Object(members) => members
            .iter()
            .find(|member| offset < member.json.span().end && offset > json.span().start)
            .map(|member| (member.key.to_string(), &member.json)),
        json_text::Value::List(items) => {
            items.iter().enumerate().find(|(_, item)| contains(item)).map(|(at, item)| (at.to_string(), item))
        }
        _ => None,
    }
}

impl Outline {
    /// The position of the node at a path, or of its deepest existing ancestor.
    pub fn position_of_path<'a>(&self, steps: impl Iterator<Item = &'a str>) -> Position {
        let (mut outline, mut position) = (self, Position { line: 1, column: 1 });
        for step in steps {
            let Some((at, inner)) = outline.0.get(step) else { break };
            (position, outline) =
                (Position { line: (at.line() as usize).max(1), column: (at.column() as usize).max(1) }, inner);
        }
        position
    }
}

/// The positions of a YAML node's keys or items.
#[derive(Default)]
pub struct Outline(HashMap<String, (serde_saphyr::Location, Outline)>);

impl<'de> Deserialize<'de> for Outline {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Outline::default())
    }
}

macro_rules! accept_scalars {
    ($($visit:ident($($scalar:ty)?)),*) => {$(
        fn $visit<E>(self $(, _: $scalar)?) -> Result<Outline, E> {
            Ok(self)
        }
    )*};
}

impl<'de> Visitor<'de> for Outline {
    type Value = Outline;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("any value")
    }

    accept_scalars!(
        visit_unit(),
        visit_none(),
        visit_bool(bool),
        visit_i64(i64),
        visit_u64(u64),
        visit_f64(f64),
        visit_str(&str)
    );

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<Outline, A::Error> {
        while let Some((key, value)) = map.next_entry::<Spanned<String>, Outline>()? {
            self.0.insert(key.value, (key.referenced, value));
        }
        Ok(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut items: A) -> Result<Outline, A::Error> {
        while let Some(item) = items.next_element::<Spanned<Outline>>()? {
            self.0.insert(self.0.len().to_string(), (item.referenced, item.value));
        }
        Ok(self)
    }
}
