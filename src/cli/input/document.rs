//! Splits a file into resources, and maps their fields back to lines and columns.

use std::cell::OnceCell;
use std::collections::HashMap;
use std::rc::Rc;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::Value;
use serde_saphyr::Spanned;

use super::manifest;
use super::pinpoint::Location;
use super::position::{Lines, Position};
use crate::cli::error::CliError;

/// One resource and its origin.
pub struct Document {
    pub value: Value,
    origin: Rc<Origin>,
    /// Its JSON pointer within a List.
    prefix: String,
}

/// One YAML document, or a plain schema file.
struct Origin {
    file: String,
    text: Rc<str>,
    lines_before: usize,
    is_plain: bool,
    /// Built only if something is reported.
    outline: OnceCell<Outline>,
}

/// Parses each document separately, so that the parser's limits apply per document and not per stream.
pub fn parse(file: &str, text: &str) -> Result<Vec<Document>, CliError> {
    let markers =
        text.match_indices("\n---").map(|(at, _)| at + 1).filter(|at| text[at + 3..].starts_with(char::is_whitespace));
    let (mut all, mut start, mut lines_before) = (Vec::new(), 0, 0);
    for end in markers.chain([text.len()]) {
        let part = &text[std::mem::replace(&mut start, end)..end];
        // The second attempt only corrects the line number in the error.
        let values = values(part)
            .or_else(|_| values(&("\n".repeat(lines_before) + part)))
            .map_err(|why| CliError::file(file, why))?;
        let origin = Rc::new(Origin {
            file: file.to_owned(),
            text: part.into(),
            lines_before,
            is_plain: false,
            outline: OnceCell::new(),
        });
        let document = |value, prefix| Document { value, prefix, origin: origin.clone() };
        for value in values {
            match value["items"].as_array().filter(|_| value["kind"].as_str().is_some_and(|it| it.ends_with("List"))) {
                Some(items) => {
                    all.extend(items.iter().enumerate().map(|(at, it)| document(it.clone(), format!("/items/{at}"))))
                }
                None => all.push(document(value, String::new())),
            }
        }
        lines_before += part.matches('\n').count();
    }
    Ok(all)
}

fn values(text: &str) -> Result<Vec<Value>, String> {
    let parsed = serde_json::from_str(text).map(|it| vec![it]).or_else(|_| serde_saphyr::from_multiple(text));
    parsed.map_err(|error| {
        format!("invalid YAML: {}", error.to_string().lines().next().unwrap_or_default().trim_start_matches("error: "))
    })
}

impl Document {
    /// The resource that stands for a plain schema file.
    pub fn generated(value: Value, file: String, text: Rc<str>) -> Document {
        let origin = Origin { file, text, lines_before: 0, is_plain: true, outline: Outline::default().into() };
        Document { value, origin: Rc::new(origin), prefix: String::new() }
    }

    pub fn text(&self, pointer: &str) -> &str {
        self.value.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    pub fn is_ours(&self) -> bool {
        self.text("/apiVersion").starts_with("schemaregistrar.dev")
    }

    pub fn is_plain(&self) -> bool {
        self.origin.is_plain
    }

    pub fn file(&self) -> &str {
        &self.origin.file
    }

    /// The location of a field, or of its nearest existing parent.
    pub fn locate(&self, pointer: &str) -> Location {
        let mut outline =
            self.origin.outline.get_or_init(|| serde_saphyr::from_str(&self.origin.text).unwrap_or_default());
        let mut position = (1, 1);
        for step in format!("{}{pointer}", self.prefix).split('/').skip(1) {
            let Some((at, inner)) = outline.0.get(step) else { break };
            (position, outline) = ((at.line() as usize, at.column() as usize), inner);
        }
        self.location(position.0, position.1)
    }

    /// The location of a byte of a string field. Exact in a literal block; otherwise that of the field.
    pub fn locate_within(&self, pointer: &str, offset: usize) -> Location {
        let (field, Origin { text, lines_before, is_plain, .. }) = (self.locate(pointer), &*self.origin);
        let start: usize = text.split_inclusive('\n').take(field.position.line - lines_before - 1).map(str::len).sum();
        let in_block = || {
            Some(start + manifest::Lines::find(&text[start..], self.text(pointer))?.in_file(&(offset..offset)).start)
        };
        let position = is_plain.then_some(offset).or_else(in_block).map(|at| Lines::of(text).position(at));
        position.map_or(field, |it| self.location(it.line, it.column))
    }

    fn location(&self, line: usize, column: usize) -> Location {
        Location {
            file: self.origin.file.clone(),
            position: Position { line: self.origin.lines_before + line.max(1), column: column.max(1) },
        }
    }
}

/// The positions of a YAML node's keys or items.
#[derive(Default)]
struct Outline(HashMap<String, (serde_saphyr::Location, Outline)>);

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
