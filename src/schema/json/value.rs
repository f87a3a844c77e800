//! A borrowed JSON value that keeps key order and number spelling.
//!
//! As in the registry, a repeated key keeps its first position and last value, and trailing text is ignored.

use std::borrow::Cow;
use std::ops::Range;

use super::error::ParseError;
use crate::schema::json_text::reader::{self, JsonError, Node, Syntax, Tree};

/// Objects with more members than this get an index of their keys.
const INDEXED_FROM: usize = 12;

/// A JSON value.
#[derive(Clone, Debug)]
pub enum Value<'a> {
    Null,
    Bool(bool),
    /// A number, as written.
    Number(&'a str),
    String(Cow<'a, str>),
    Array(Vec<Value<'a>>),
    Object(Object<'a>),
}

/// A JSON object.
#[derive(Clone, Debug, Default)]
pub struct Object<'a> {
    members: Vec<(Cow<'a, str>, Value<'a>)>,
    /// Indexes into `members`, sorted by key. Empty for small objects.
    index: Vec<u32>,
}

impl<'a> Value<'a> {
    /// Reads the first value of a text, no deeper than [`MAX_DEPTH`].
    pub fn parse(text: &'a str) -> Result<Value<'a>, ParseError> {
        // Jackson skips a byte order mark.
        let text = text.strip_prefix('\u{feff}').unwrap_or(text);
        reader::read(text, Syntax::JSON_SCHEMA).map_err(|error| match error {
            JsonError::Nothing => ParseError::Blank,
            JsonError::TooDeep { .. } => ParseError::TooDeep,
            JsonError::Malformed { what, at } => {
                let (line, column) = reader::line_and_column(text, at);
                ParseError::NotJson { expected: what.to_owned(), line, column }
            }
        })
    }

    pub fn as_str(&self) -> Option<&str> {
        match self {
            Value::String(text) => Some(text),
            _ => None,
        }
    }

    pub fn as_object(&self) -> Option<&Object<'a>> {
        match self {
            Value::Object(object) => Some(object),
            _ => None,
        }
    }
}

impl<'t> Tree<'t> for Value<'t> {
    type Member = (Cow<'t, str>, Self);

    fn member(key: Cow<'t, str>, _: u32, value: Self) -> Self::Member {
        (key, value)
    }

    fn build(node: Node<'t, Self>, _: Range<u32>) -> Option<Self> {
        Some(match node {
            Node::Null => Value::Null,
            Node::Bool(value) => Value::Bool(value),
            Node::Number(text) => Value::Number(text),
            Node::Text(text) => Value::String(text),
            Node::List(items) => Value::Array(items),
            Node::Object(members) => Value::Object(Object::of(members)),
        })
    }
}

impl<'a> Object<'a> {
    pub fn get(&self, key: &str) -> Option<&Value<'a>> {
        if self.index.is_empty() {
            return self.members.iter().find(|(name, _)| name == key).map(|(_, value)| value);
        }
        let place = self.index.binary_search_by(|&place| self.members[place as usize].0.as_ref().cmp(key)).ok()?;
        Some(&self.members[self.index[place] as usize].1)
    }

    /// Whether it has a key.
    pub fn has(&self, key: &str) -> bool {
        self.get(key).is_some()
    }

    /// The members in the order of the text.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&str, &Value<'a>)> {
        self.members.iter().map(|(name, value)| (name.as_ref(), value))
    }

    pub fn len(&self) -> usize {
        self.members.len()
    }

    fn of(mut members: Vec<(Cow<'a, str>, Value<'a>)>) -> Object<'a> {
        if members.len() <= INDEXED_FROM {
            let mut at = 1;
            while at < members.len() {
                match members[..at].iter().position(|(name, _)| *name == members[at].0) {
                    Some(first) => members[first].1 = members.remove(at).1,
                    None => at += 1,
                }
            }
            return Object { members, index: Vec::new() };
        }
        let mut index: Vec<u32> = (0..members.len() as u32).collect();
        index.sort_by(|&a, &b| members[a as usize].0.cmp(&members[b as usize].0)); // stable, so duplicates keep their order
        if index.windows(2).any(|pair| members[pair[0] as usize].0 == members[pair[1] as usize].0) {
            return Object::of(without_repeats(members, &index));
        }
        Object { members, index }
    }
}

/// Removes duplicate keys. Each key keeps its first position and its last value.
fn without_repeats<'a>(members: Vec<(Cow<'a, str>, Value<'a>)>, index: &[u32]) -> Vec<(Cow<'a, str>, Value<'a>)> {
    let mut place_of_value: Vec<Option<u32>> = (0..members.len() as u32).map(Some).collect();
    for run in index.chunk_by(|&a, &b| members[a as usize].0 == members[b as usize].0) {
        for &repeated in &run[1..] {
            place_of_value[repeated as usize] = None;
        }
        place_of_value[run[0] as usize] = run.last().copied();
    }
    let (names, values): (Vec<_>, Vec<_>) = members.into_iter().unzip();
    let mut values: Vec<Option<Value>> = values.into_iter().map(Some).collect();
    let mut kept = Vec::new();
    for (name, place) in names.into_iter().zip(place_of_value) {
        if let Some(value) = place.and_then(|place| values[place as usize].take()) {
            kept.push((name, value));
        }
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::text::MAX_DEPTH;

    fn keys(text: &str) -> Vec<String> {
        let value = Value::parse(text).unwrap();
        value.as_object().unwrap().iter().map(|(key, value)| format!("{key}={value:?}")).collect()
    }

    #[test]
    fn duplicate_key_keeps_its_first_position_and_last_value() {
        assert_eq!(keys(r#"{"b": 1, "a": 2, "b": 3}"#), ["b=Number(\"3\")", "a=Number(\"2\")"]);
        let many: Vec<String> = (0..40).map(|n| format!("\"k{}\": {n}", n % 20)).collect();
        let read = keys(&format!("{{{}}}", many.join(",")));
        assert_eq!(read.len(), 20);
        assert_eq!(read[3], "k3=Number(\"23\")");
    }

    #[test]
    fn key_lookup_works_in_a_large_object() {
        let many: Vec<String> = (0..100).map(|n| format!("\"k{n}\": {n}")).collect();
        let text = format!("{{{}}}", many.join(","));
        let value = Value::parse(&text).unwrap();
        assert!(matches!(value.as_object().unwrap().get("k77"), Some(Value::Number("77"))));
        assert!(value.as_object().unwrap().get("k100").is_none());
    }

    #[test]
    fn string_escapes_are_decoded() {
        let value = Value::parse(r#""a\u00e9\n\uD83D\uDE00\/""#).unwrap();
        assert_eq!(value.as_str(), Some("aé\n😀/"));
    }

    #[test]
    fn invalid_json_is_rejected_with_its_position() {
        for text in ["{", "{\"a\" 1}", "[1,]", "{a: 1}", "01", "1.", "tru", "\"a", "nulls", "{'a': 1}", "\"\\x\""] {
            assert!(matches!(Value::parse(text), Err(ParseError::NotJson { .. })), "{text}");
        }
        assert!(matches!(Value::parse("{\n\n 1}"), Err(ParseError::NotJson { line: 3, column: 2, .. })));
        assert!(matches!(Value::parse(" \n"), Err(ParseError::Blank)));
    }

    #[test]
    fn nesting_is_bounded() {
        let nested = |levels: usize| format!("{}{}", "[".repeat(levels), "]".repeat(levels));
        assert!(Value::parse(&nested(MAX_DEPTH)).is_ok());
        assert!(matches!(Value::parse(&nested(MAX_DEPTH + 1)), Err(ParseError::TooDeep)));
        assert!(matches!(Value::parse(&"[".repeat(1_000_000)), Err(ParseError::TooDeep)));
    }

    #[test]
    fn text_after_the_first_value_is_ignored() {
        assert!(Value::parse("{} x").is_ok());
    }
}
