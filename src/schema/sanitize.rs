//! Sanitizes text for messages: one line, without invisible, control or bidirectional characters.

use std::borrow::Cow;

use icu_properties::props::{
    BinaryProperty, DefaultIgnorableCodePoint, EnumeratedProperty, GeneralCategory, GeneralCategoryGroup,
};

/// The length at which a name is truncated.
const MAX_NAME: usize = 200;

/// A length limit, including the `…` of truncated text.
#[derive(Clone, Copy, Debug)]
pub enum Limit {
    /// In characters.
    Characters(usize),
    /// In bytes of UTF-8.
    Bytes(usize),
}

impl Limit {
    fn cost(self, text: &str) -> usize {
        match self {
            Limit::Characters(_) => text.chars().count(),
            Limit::Bytes(_) => text.len(),
        }
    }

    fn most(self) -> usize {
        let (Limit::Characters(most) | Limit::Bytes(most)) = self;
        most
    }
}

/// A line that grows up to its limit.
struct Line {
    text: String,
    limit: Limit,
    used: usize,
    /// The byte offset at which to truncate the line to make room for `…`.
    cut: usize,
}

impl Line {
    fn new(limit: Limit) -> Line {
        Line { text: String::new(), limit, used: 0, cut: 0 }
    }

    /// Appends a piece without splitting it. If it does not fit, ends the line with `…` and returns false.
    fn push(&mut self, piece: &str) -> bool {
        self.used += self.limit.cost(piece);
        if self.used > self.limit.most() {
            self.text.truncate(self.cut);
            self.text.push('…');
            return false;
        }
        self.text.push_str(piece);
        if self.used + self.limit.cost("…") <= self.limit.most() {
            self.cut = self.text.len();
        }
        true
    }
}

/// Replaces whitespace and controls with spaces, escapes invisible characters, and truncates.
pub fn one_line(text: &str, limit: Limit) -> String {
    let mut line = Line::new(limit);
    let mut space = "";
    for character in text.chars() {
        if character.is_whitespace() || character.is_control() {
            space = if line.text.is_empty() { "" } else { " " };
        } else if line.push(&format!("{space}{}", seen(character))) {
            space = "";
        } else {
            break;
        }
    }
    line.text
}

/// Formats a name for a message, quoted if it contains whitespace.
pub fn name(name: &str) -> Cow<'_, str> {
    let plain = |character: char| !character.is_whitespace() && !character.is_control() && !is_hidden(character);
    if name.len() <= MAX_NAME && name.chars().all(plain) {
        return Cow::Borrowed(name);
    }
    let mut line = Line::new(Limit::Characters(MAX_NAME));
    let mut before = None;
    for character in name.chars() {
        let is_one_space = character == ' ' && before != Some(' ');
        let piece = if plain(character) || is_one_space { character.to_string() } else { number(character) };
        before = Some(character);
        if !line.push(&piece) {
            break;
        }
    }
    let has_blanks = name.contains(|character: char| character.is_whitespace() || character.is_control());
    Cow::Owned(if has_blanks { format!("\"{}\"", line.text) } else { line.text })
}

fn seen(character: char) -> String {
    if is_hidden(character) { number(character) } else { character.to_string() }
}

fn number(character: char) -> String {
    character.escape_unicode().to_string()
}

/// Whether a character is invisible or changes the text direction.
fn is_hidden(character: char) -> bool {
    if character.is_ascii() {
        return false;
    }
    const BRAILLE_BLANK: char = '\u{2800}';
    let category = GeneralCategory::for_char(character);
    GeneralCategoryGroup::Other.union(GeneralCategoryGroup::Separator).contains(category)
        || DefaultIgnorableCodePoint::for_char(character)
        || character == BRAILLE_BLANK
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::lines("a\r\n\tb\u{0}c\u{85}d\u{2028}e\u{7}\u{a0}f", "a b c d e f")]
    #[case::only_whitespace(" \n ", "")]
    #[case::zero_width("pass\u{200b}word", r"pass\u{200b}word")]
    #[case::right_to_left_override("see \u{202e}gpj.exe\u{200f}", r"see \u{202e}gpj.exe\u{200f}")]
    #[case::isolates("\u{2066}a\u{2069}", r"\u{2066}a\u{2069}")]
    #[case::byte_order_mark("\u{feff}a", r"\u{feff}a")]
    #[case::soft_hyphen_and_tags("a\u{ad}b\u{e0041}", r"a\u{ad}b\u{e0041}")]
    #[case::fillers("a\u{3164}\u{2800}\u{fe0f}", r"a\u{3164}\u{2800}\u{fe0f}")]
    #[case::letters_of_all_scripts("größe 値 схема \u{5d0} e\u{301} 🦀", "größe 値 схема \u{5d0} e\u{301} 🦀")]
    #[case::already_escaped(r"a \u{202e}", r"a \u{202e}")]
    fn one_line_replaces_control_and_invisible_characters(#[case] text: &str, #[case] line: &str) {
        assert_eq!(one_line(text, Limit::Bytes(200)), line);
        assert_eq!(one_line(line, Limit::Bytes(200)), line, "twice is once");
    }

    #[rstest]
    #[case::at_the_bound("äää", Limit::Bytes(6), "äää")]
    #[case::by_bytes("ääää", Limit::Bytes(7), "ää…")]
    #[case::by_characters("ääää", Limit::Characters(3), "ää…")]
    #[case::not_within_a_number("ab\u{202e}c", Limit::Characters(8), "ab…")]
    #[case::space_before_the_cut("abc def", Limit::Characters(5), "abc…")]
    #[case::trailing_whitespace_does_not_count("abc  \n ", Limit::Characters(3), "abc")]
    fn one_line_truncates_at_the_limit(#[case] text: &str, #[case] limit: Limit, #[case] line: &str) {
        assert_eq!(one_line(text, limit), line);
    }

    #[rstest]
    #[case::plain("orders-value", "orders-value")]
    #[case::any_script(":.ctx:größe/値", ":.ctx:größe/値")]
    #[case::trailing_space("abc ", r#""abc ""#)]
    #[case::inner_space("my orders", r#""my orders""#)]
    #[case::two_spaces("a  b", r#""a \u{20}b""#)]
    #[case::unicode_spaces("\u{a0}x\u{2028}", r#""\u{a0}x\u{2028}""#)]
    #[case::line_break("a\nb", r#""a\u{a}b""#)]
    #[case::right_to_left_override("a\u{202e}b", r"a\u{202e}b")]
    fn name_escapes_invisible_characters_and_ambiguous_spaces(#[case] text: &str, #[case] shown: &str) {
        assert_eq!(name(text), shown);
        assert_eq!(one_line(shown, Limit::Bytes(200)), shown, "a line keeps it");
    }

    #[test]
    fn long_name_is_truncated() {
        assert_eq!(name(&"x".repeat(200)), "x".repeat(200));
        assert_eq!(name(&"x".repeat(1024)), format!("{}…", "x".repeat(199)));
        assert_eq!(name(&"ü".repeat(150)), "ü".repeat(150));
    }
}
