//! The canonical form of a Protobuf text: its tokens, and its statements in a fixed order and spelling.

mod names;
mod normalize;
mod options;
mod statements;

use crate::schema::protobuf::scanner::{NotClosed, Scanner};
use crate::schema::protobuf::{Body, Field, FieldType, outline};
use crate::schema::text::{MAX_DEPTH, TextError};

pub(crate) use normalize::canonical;

/// Returns the tokens separated by single spaces. Strings are written with double quotes.
pub(crate) fn tokens(text: &str) -> Result<String, TextError> {
    let mut out = String::with_capacity(text.len());
    let mut scanner = Scanner::new(text);
    let mut depth = 0_usize;
    while let Some(token) = next_token(&mut scanner).map_err(|open| not_closed(&scanner, open))? {
        match token {
            "{" => depth += 1,
            "}" => depth = depth.saturating_sub(1),
            _ => {}
        }
        if depth > MAX_DEPTH {
            return Err(TextError::TooDeep { line: scanner.line(scanner.at()) });
        }
        push(&mut out, token);
    }
    Ok(out)
}

/// Whether a file has no definitions because a `//` comment swallowed them, as happens when YAML folds lines.
pub(crate) fn comment_hides_definitions(text: &str) -> bool {
    let defines = |code: &str| {
        let spaced = code.replace('{', " { ");
        let words: Vec<&str> = spaced.split_whitespace().collect();
        words.windows(3).any(|it| ["message", "enum", "service"].contains(&it[0]) && it[2] == "{")
    };
    // A comment on its own line in a longer file is deliberate.
    let is_folded = |before: &str| !before.trim().is_empty() || !text.trim().contains('\n');
    let hides = |(before, comment): (&str, &str)| {
        defines(comment) && (is_folded(before) || !comment.trim_start().starts_with("message"))
    };
    text.lines().filter_map(|line| line.split_once("//")).any(hides) && tokens(text).is_ok_and(|code| !defines(&code))
}

/// Whether serializers would send a different text for this schema, because they write maps as messages, type names
/// in full, and one statement for each reserved number or name.
pub(crate) fn needs_normalize(text: &str) -> bool {
    let is_rewritten = |field: &Field| match &field.field_type {
        FieldType::Scalar(_) => false,
        FieldType::Map(_) => true,
        FieldType::Named(named) => !named.written.starts_with('.'),
    };
    let has_rewritten_field = outline(text).is_ok_and(|schema| {
        schema
            .definitions()
            .any(|it| matches!(&it.body, Body::Message(message) if message.all_fields().any(is_rewritten)))
    });
    has_rewritten_field || tokens(text).is_ok_and(|code| code.split([';', '{', '}']).any(is_rewritten_statement))
}

fn is_rewritten_statement(statement: &str) -> bool {
    let words: Vec<_> = statement.split_whitespace().collect();
    match words[..] {
        ["reserved", ..] => words.contains(&","),
        ["rpc", _, "(", ..] => true,
        _ => false,
    }
}

fn push(out: &mut String, token: &str) {
    if !out.is_empty() {
        out.push(' ');
    }
    match token.strip_prefix('\'').and_then(|inner| inner.strip_suffix('\'')) {
        Some(inner) if !inner.contains(['"', '\\']) => {
            out.push('"');
            out.push_str(inner);
            out.push('"');
        }
        _ => out.push_str(token),
    }
}

fn next_token<'a>(scanner: &mut Scanner<'a>) -> Result<Option<&'a str>, NotClosed> {
    scanner.skip_layout()?;
    let rest = scanner.rest();
    let Some(first) = rest.chars().next() else { return Ok(None) };
    let token = match first {
        '"' | '\'' => scanner.string()?,
        word if is_word(word) => scanner.take(rest.find(|c| !is_word(c)).unwrap_or(rest.len())),
        symbol => scanner.take(symbol.len_utf8()),
    };
    Ok(Some(token))
}

fn not_closed(scanner: &Scanner<'_>, open: NotClosed) -> TextError {
    TextError::NotClosed { what: open.what, line: scanner.line(open.at) }
}

fn is_word(character: char) -> bool {
    character.is_alphanumeric() || matches!(character, '_' | '.')
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    #[rstest]
    #[case::scalars("message M { string rpc = 1; reserved 2; reserved \"a\"; }", false)]
    #[case::reserved_numbers("message M { reserved 2, 3; }", true)]
    #[case::reserved_names("message M { reserved \"a\",\"b\"; }", true)]
    #[case::service("message M {} service S { rpc Get(M) returns (M); }", true)]
    fn text_that_serializers_rewrite_needs_normalization(#[case] text: &str, #[case] expected: bool) {
        assert_eq!(super::needs_normalize(&format!("syntax = \"proto3\"; {text}")), expected);
    }
}
