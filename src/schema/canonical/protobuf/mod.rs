//! The canonical form of a Protobuf text: its tokens, and its statements in a fixed order and spelling.

mod dotted_options;
mod names;
mod normalize;
mod options;
mod statements;

use crate::schema::protobuf::Scalar;
use crate::schema::protobuf::scanner::{NotClosed, Scanner};
use crate::schema::text::{MAX_DEPTH, TextError};

pub(crate) use dotted_options::merged_spelling_of_dotted_options;
pub(crate) use names::DeclaredNames;
pub(crate) use normalize::canonical;

/// Returns the tokens separated by single spaces. Strings are written with double quotes.
pub(crate) fn tokens(text: &str) -> Result<String, TextError> {
    crate::schema::parses::count(text);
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

/// Whether a text has more than messages of scalar fields. Each serializer spells the rest in its own way.
pub(crate) fn needs_normalize(text: &str) -> bool {
    tokens(text).is_ok_and(|code| !code.split([';', '{', '}']).all(is_plain_statement))
}

fn is_plain_statement(statement: &str) -> bool {
    let words: Vec<_> = statement.split_whitespace().collect();
    match words[..] {
        [] | ["syntax", "=", _] | ["package" | "message" | "reserved", _] => true,
        [field_type, _, "=", _] | ["repeated" | "optional" | "required", field_type, _, "=", _] => {
            Scalar::named(field_type).is_some()
        }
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
    #[case::option("option java_multiple_files = true; message M {}", true)]
    #[case::field_option("message M { string a = 1 [deprecated = true]; }", true)]
    #[case::oneof("message M { oneof a { string b = 1; } }", true)]
    #[case::service("message M {} service S { rpc Get(M) returns (M); }", true)]
    fn text_that_serializers_rewrite_needs_normalization(#[case] text: &str, #[case] expected: bool) {
        assert_eq!(super::needs_normalize(&format!("syntax = \"proto3\"; {text}")), expected);
    }
}
