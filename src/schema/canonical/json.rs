//! Reads JSON into the value that the canonical form is written from.

use std::borrow::Cow;
use std::ops::Range;

use serde_json::Value;

use super::numbers;
use crate::schema::json_text::reader::{self, JsonError, Node, Syntax, Tree};
use crate::schema::text::TextError;

/// Reads JSON, with comments if the format allows them, as Avro does.
pub(crate) fn parse_json(text: &str, comments: bool) -> Result<Value, TextError> {
    reader::read(text, Syntax { comments, ..Syntax::STRICT }).map_err(|error| {
        let (what, at) = match error {
            JsonError::TooDeep { at, .. } => return TextError::TooDeep { line: reader::line_and_column(text, at).0 },
            JsonError::Malformed { what, at } if at < text.len() => (what, at),
            JsonError::Malformed { .. } | JsonError::Nothing => ("the text ends too early", text.len()),
        };
        let (line, column) = reader::line_and_column(text, at);
        TextError::NotJson { what: what.to_owned(), line, column }
    })
}

impl<'t> Tree<'t> for Value {
    type Member = (String, Value);

    fn member(key: Cow<'t, str>, _: u32, value: Self) -> Self::Member {
        (key.into_owned(), value)
    }

    fn build(node: Node<'t, Self>, _: Range<u32>) -> Option<Self> {
        Some(match node {
            Node::Null => Value::Null,
            Node::Bool(value) => Value::Bool(value),
            Node::Number(text) => numbers::as_string(text).map(Value::String).or_else(|| text.parse().ok())?,
            Node::Text(text) => Value::String(text.into_owned()),
            Node::List(items) => Value::Array(items),
            Node::Object(members) => Value::Object(members.into_iter().collect()),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::text::MAX_DEPTH;

    fn parse_json(text: &str) -> Result<Value, TextError> {
        crate::schema::canonical::json::parse_json(text, true)
    }

    #[test]
    fn syntax_error_gives_its_position_once() {
        let error = parse_json("{\n \"type\": record}").unwrap_err();
        assert_eq!(error.to_string(), "the schema is not JSON: expected a value at line 2, column 10");
        let error = parse_json("{\n").unwrap_err();
        assert_eq!(error.to_string(), "the schema is not JSON: the text ends too early at line 2, column 1");
    }

    #[test]
    fn text_after_the_schema_is_an_error() {
        assert!(matches!(parse_json("\"string\" \"int\""), Err(TextError::NotJson { line: 1, .. })));
    }

    #[test]
    fn nesting_is_bounded_before_it_is_parsed() {
        let nested = |levels: usize| format!("{}{}", "[".repeat(levels), "]".repeat(levels));
        assert!(parse_json(&nested(MAX_DEPTH)).is_ok());
        assert_eq!(parse_json(&nested(MAX_DEPTH + 1)), Err(TextError::TooDeep { line: 1 }));
        assert_eq!(parse_json(&"[".repeat(100_000)), Err(TextError::TooDeep { line: 1 }));
    }

    #[test]
    fn comments_are_ignored_except_inside_strings() {
        let text = "{ // one\n \"url\": \"http://x/*\\\"*/\", /* two\n lines */ \"a\": 1 }";
        let bare = "{       \n \"url\": \"http://x/*\\\"*/\",       \n          \"a\": 1 }";
        assert_eq!(parse_json(text).unwrap(), crate::schema::canonical::json::parse_json(bare, false).unwrap());
    }

    #[test]
    fn brackets_in_strings_do_not_count_towards_the_nesting_limit() {
        assert!(parse_json(&format!("\"{}\\\"{}\"", "[".repeat(600), "[".repeat(600))).is_ok());
    }
}
