//! Reads the comments and the Confluent options that the parser skips.

use std::ops::Range;

use super::scanner::Scanner;

/// The comments of a file that have any text.
pub struct Comments<'a> {
    text: &'a str,
    /// In order. Adjacent lines form one comment.
    spans: Vec<Range<usize>>,
}

impl<'a> Comments<'a> {
    pub fn of(text: &'a str) -> Comments<'a> {
        let (mut scanner, mut comments) = (Scanner::new(text), Comments { text, spans: Vec::new() });
        while let Some(next) = scanner.rest().chars().next() {
            let (start, rest) = (scanner.at(), scanner.rest());
            if rest.starts_with("//") {
                scanner.take(rest.find('\n').unwrap_or(rest.len()));
                comments.add(start..scanner.at());
            } else if let Some(inside) = rest.strip_prefix("/*") {
                scanner.take(inside.find("*/").map_or(rest.len(), |end| end + 4));
                comments.add(start..scanner.at());
            } else if !(matches!(next, '"' | '\'') && scanner.string().is_ok()) {
                scanner.take(next.len_utf8());
            }
        }
        comments.spans.retain(|span| text[span.clone()].lines().any(is_prose));
        comments
    }

    fn add(&mut self, span: Range<usize>) {
        let last = self.spans.last().filter(|last| self.starts_its_line(last) && self.touch(last.end, span.start, 1));
        let start = last.map(|last| last.start);
        self.spans.truncate(self.spans.len() - usize::from(start.is_some()));
        self.spans.push(start.unwrap_or(span.start)..span.end);
    }

    /// Whether a comment stands directly before a declaration, or behind its end or its opening brace.
    pub fn describe(&self, declaration: &Range<usize>) -> bool {
        let before = self.spans.partition_point(|span| span.end <= declaration.start).checked_sub(1);
        let leads = before.map(|at| &self.spans[at]).is_some_and(|span| {
            // A comment behind the previous declaration belongs to that one.
            self.touch(span.end, declaration.start, usize::from(self.starts_its_line(span)))
        });
        let follows = |end: usize| {
            let after = self.spans.get(self.spans.partition_point(|span| span.start < end));
            after.is_some_and(|span| self.touch(end, span.start, 0))
        };
        let brace = self.text[declaration.clone()].find('{').map(|at| declaration.start + at + 1);
        leads || follows(declaration.end) || brace.is_some_and(follows)
    }

    /// Whether only white space with at most `line_breaks` lies between two offsets.
    fn touch(&self, from: usize, to: usize, line_breaks: usize) -> bool {
        let gap = &self.text[from..to];
        gap.trim_start().is_empty() && gap.matches('\n').count() <= line_breaks
    }

    fn starts_its_line(&self, span: &Range<usize>) -> bool {
        let before = self.text[..span.start].trim_end_matches([' ', '\t']);
        before.is_empty() || before.ends_with('\n')
    }
}

/// Whether a line of a comment has words that are not meant for a linter.
fn is_prose(line: &str) -> bool {
    let words = line.trim_start_matches(|first: char| !first.is_alphanumeric());
    !words.is_empty() && !["buf:lint:", "protolint:"].iter().any(|directive| words.starts_with(directive))
}

/// The content of a field's option `(confluent.field_meta)`.
#[derive(Debug, Default, PartialEq)]
pub struct FieldMeta {
    pub has_doc: bool,
    pub tags: Vec<String>,
}

impl FieldMeta {
    /// Reads the option from a field's declaration, in each of its spellings.
    pub fn of(declaration: &str) -> FieldMeta {
        let (mut meta, mut scanner) = (FieldMeta::default(), Scanner::new(declaration));
        let (mut depth, mut is_inside, mut key) = (0, false, "");
        while let Some(token) = next_token(&mut scanner) {
            match token {
                "[" | "{" => depth += 1,
                "]" | "}" => depth -= 1,
                "," if depth == 1 => is_inside = false,
                "confluent.field_meta" | ".confluent.field_meta" if depth == 1 => (is_inside, key) = (true, ""),
                _ if token.starts_with(is_of_word) => key = token.trim_start_matches('.'),
                _ if is_inside && token.len() > 2 && token.starts_with(['"', '\'']) => {
                    let value = &token[1..token.len() - 1];
                    meta.has_doc |= key == "doc" && !value.trim().is_empty();
                    meta.tags.extend((key == "tags").then(|| value.to_owned()));
                }
                _ => {}
            }
        }
        meta
    }
}

/// The value of the parameter `logical.root`, if a file's option is `(confluent.file_meta)` and has it.
pub(super) fn root_parameter<'a>(option: &str, value: &'a str) -> Option<&'a str> {
    if option.trim_start_matches('.') != "confluent.file_meta" {
        return None;
    }
    let mut scanner = Scanner::new(value);
    let (mut word, mut key, mut text) = ("", None, None);
    while let Some(token) = next_token(&mut scanner) {
        match (token, word) {
            ("}", _) if key == Some("logical.root") => return text,
            ("{" | "}", _) => (key, text) = (None, None),
            _ if token.starts_with(is_of_word) => word = token,
            (_, "key") if token.starts_with(['"', '\'']) => key = token.get(1..token.len() - 1),
            (_, "value") if token.starts_with(['"', '\'']) => text = token.get(1..token.len() - 1),
            _ => {}
        }
    }
    None
}

fn is_of_word(character: char) -> bool {
    character.is_ascii_alphanumeric() || matches!(character, '_' | '.')
}

/// A word, a string with its quotes, or one other character.
fn next_token<'a>(scanner: &mut Scanner<'a>) -> Option<&'a str> {
    scanner.skip_layout().ok()?;
    let rest = scanner.rest();
    match rest.chars().next()? {
        '"' | '\'' => scanner.string().ok(),
        first if is_of_word(first) => Some(scanner.take(rest.find(|next| !is_of_word(next)).unwrap_or(rest.len()))),
        other => Some(scanner.take(other.len_utf8())),
    }
}
