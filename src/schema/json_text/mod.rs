//! JSON with source spans, as Avro libraries parse it: Java allows comments, the last repeated key wins, and numbers
//! keep their spelling.

mod members;
pub(crate) mod reader;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::HashMap;
use std::ops::Range;

use members::Members;
use reader::{JsonError, Node, Syntax, Tree};

/// A value and its span.
#[derive(Clone, Debug)]
pub(crate) struct Json<'t> {
    pub(crate) value: Value<'t>,
    start: u32,
    end: u32,
}

#[derive(Clone, Debug)]
pub(crate) enum Value<'t> {
    Null,
    Bool(bool),
    /// A number, as written.
    Number(&'t str),
    Text(Cow<'t, str>),
    List(Vec<Json<'t>>),
    Object(Members<'t>),
}

#[derive(Clone, Debug)]
pub(crate) struct Member<'t> {
    pub(crate) key: Cow<'t, str>,
    pub(crate) json: Json<'t>,
    start: u32,
}

impl<'t> Json<'t> {
    /// Reads a whole text. White space may follow the value, and nothing else may, not even a comment.
    pub(crate) fn read(text: &'t str) -> Result<Json<'t>, JsonError> {
        reader::read(text, Syntax::JAVA_AVRO)
    }

    /// Parses a whole text as standard JSON, without comments, up to a depth of `levels`.
    pub(crate) fn read_strictly(text: &'t str, levels: usize) -> Result<Json<'t>, JsonError> {
        reader::read(text, Syntax { max_depth: levels, ..Syntax::STRICT })
    }

    /// The byte range in the text.
    pub(crate) fn span(&self) -> Range<usize> {
        self.start as usize..self.end as usize
    }

    /// The value of a key, where this is an object that has it.
    pub(crate) fn get(&self, key: &str) -> Option<&Json<'t>> {
        self.member(key).map(|member| &member.json)
    }

    /// A key with its value, where this is an object that has it.
    pub(crate) fn member(&self, key: &str) -> Option<&Member<'t>> {
        let Value::Object(members) = &self.value else { return None };
        members.get(key)
    }

    /// Returns the value of a key, if it is a string.
    pub(crate) fn get_text(&self, key: &str) -> Option<&str> {
        self.get(key).and_then(Json::as_text)
    }

    /// The values of an object by their keys.
    pub(crate) fn by_key(&self) -> HashMap<&str, &Json<'t>> {
        let members = if let Value::Object(members) = &self.value { &**members } else { &[] };
        members.iter().map(|member| (&*member.key, &member.json)).collect()
    }

    pub(crate) fn as_text(&self) -> Option<&str> {
        match &self.value {
            Value::Text(text) => Some(text),
            _ => None,
        }
    }

    pub(crate) fn as_list(&self) -> Option<&[Json<'t>]> {
        match &self.value {
            Value::List(items) => Some(items),
            _ => None,
        }
    }

    /// Returns the number if it is written as an integer. Values beyond 128 bits saturate.
    pub(crate) fn as_whole_number(&self) -> Option<i128> {
        let Value::Number(spelled) = &self.value else { return None };
        let whole = !spelled.contains(['.', 'e', 'E']);
        let cut = if spelled.starts_with('-') { i128::MIN } else { i128::MAX };
        whole.then(|| spelled.parse().unwrap_or(cut))
    }

    /// Whether this value contains an integer beyond 64 bits, at any depth.
    pub(crate) fn has_huge_number(&self) -> bool {
        match &self.value {
            Value::Number(_) => self.as_whole_number().is_some_and(|number| i64::try_from(number).is_err()),
            Value::List(items) => items.iter().any(Json::has_huge_number),
            Value::Object(_) => self.by_key().into_values().any(Json::has_huge_number),
            _ => false,
        }
    }

    /// Whether two values are equal. Key order is ignored, but 1 differs from 1.0, and 0.0 from -0.0.
    pub(crate) fn is_same(&self, other: &Json) -> bool {
        self.is_same_if(other, true)
    }

    /// Like `is_same`, but if `whole_apart` is false, 1 equals 1.0.
    fn is_same_if(&self, other: &Json, whole_apart: bool) -> bool {
        match (&self.value, &other.value) {
            (Value::Null, Value::Null) => true,
            (Value::Bool(one), Value::Bool(other)) => one == other,
            (Value::Text(one), Value::Text(other)) => one == other,
            (Value::Number(one_text), Value::Number(other_text)) => {
                match (self.as_whole_number(), other.as_whole_number()) {
                    (Some(one), Some(other)) => one == other,
                    (Some(_), None) | (None, Some(_)) if whole_apart => false,
                    _ => one_text.parse().map(f64::to_bits) == other_text.parse().map(f64::to_bits),
                }
            }
            (Value::List(one), Value::List(other)) => {
                let mut both = one.iter().zip(other);
                one.len() == other.len() && both.all(|(one, other)| one.is_same_if(other, whole_apart))
            }
            (Value::Object(_), Value::Object(_)) => {
                let (one, other) = (self.by_key(), other.by_key());
                let is_there = |(key, value): (&&str, &&Json)| {
                    other.get(key).is_some_and(|found| value.is_same_if(found, whole_apart))
                };
                one.len() == other.len() && one.iter().all(is_there)
            }
            _ => false,
        }
    }
}

impl<'t> Tree<'t> for Json<'t> {
    type Member = Member<'t>;

    fn member(key: Cow<'t, str>, start: u32, json: Self) -> Self::Member {
        Member { key, json, start }
    }

    fn build(node: Node<'t, Self>, span: Range<u32>) -> Option<Self> {
        let value = match node {
            Node::Null => Value::Null,
            Node::Bool(value) => Value::Bool(value),
            Node::Number(text) => Value::Number(text),
            Node::Text(text) => Value::Text(text),
            Node::List(items) => Value::List(items),
            Node::Object(members) => Value::Object(Members::of(members)),
        };
        Some(Json { value, start: span.start, end: span.end })
    }
}

impl Member<'_> {
    /// The byte range of key and value.
    pub(crate) fn span(&self) -> Range<usize> {
        self.start as usize..self.json.end as usize
    }
}

/// Removes whitespace and comments.
pub(crate) fn compact(text: &str) -> String {
    reader::compact(text)
}

/// Whether two JSON texts are the same value, see [`Json::is_same`].
pub(crate) fn same_value(one: &str, other: &str) -> bool {
    same_value_if(one, other, true)
}

/// Like [`same_value`], but 0 equals 0.0.
pub(crate) fn equal_value(one: &str, other: &str) -> bool {
    same_value_if(one, other, false)
}

fn same_value_if(one: &str, other: &str, whole_apart: bool) -> bool {
    one == other
        || match (Json::read(one), Json::read(other)) {
            (Ok(one), Ok(other)) => one.is_same_if(&other, whole_apart),
            _ => false,
        }
}
