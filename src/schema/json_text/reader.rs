//! The one JSON reader. [`Syntax`] selects the dialect, and [`Tree`] the value that is built.

use std::borrow::Cow;
use std::ops::Range;

use crate::schema::text::MAX_DEPTH;

/// Jackson's limit on digits in a number.
const MAX_DIGITS: usize = 1000;
/// Jackson's limit on key length, in UTF-16 units.
const MAX_KEY: usize = 50_000;

/// How a dialect differs from RFC 8259.
#[derive(Clone, Copy)]
pub(crate) struct Syntax {
    pub comments: bool,
    /// Apply Jackson's limits on keys, numbers and the content of comments.
    pub java_limits: bool,
    /// Read an unpaired surrogate as U+FFFD instead of rejecting it.
    pub lone_surrogates: bool,
    pub trailing: Trailing,
    pub max_depth: usize,
}

/// What may follow the value.
#[derive(Clone, Copy)]
pub(crate) enum Trailing {
    /// White space, and comments if they are allowed.
    Layout,
    /// The characters that Java's `String.trim` removes.
    Blanks,
    Anything,
}

impl Syntax {
    pub const STRICT: Syntax = Syntax {
        comments: false,
        java_limits: false,
        lone_surrogates: false,
        trailing: Trailing::Layout,
        max_depth: MAX_DEPTH,
    };
    /// The dialect of Java's Avro library.
    pub const JAVA_AVRO: Syntax = Syntax {
        comments: true,
        java_limits: true,
        lone_surrogates: true,
        trailing: Trailing::Blanks,
        ..Syntax::STRICT
    };
    /// The dialect in which Confluent parses a JSON Schema.
    pub const JSON_SCHEMA: Syntax = Syntax { lone_surrogates: true, trailing: Trailing::Anything, ..Syntax::STRICT };
}

/// One value whose children are already built.
pub(crate) enum Node<'t, T: Tree<'t>> {
    Null,
    Bool(bool),
    /// A number, as written.
    Number(&'t str),
    Text(Cow<'t, str>),
    List(Vec<T>),
    /// The members in source order, including duplicate keys.
    Object(Vec<T::Member>),
}

/// A representation of JSON. Positions are byte offsets.
pub(crate) trait Tree<'t>: Sized {
    type Member;
    fn member(key: Cow<'t, str>, start: u32, value: Self) -> Self::Member;
    /// Builds a value from a parsed node. Returns `None` if a number cannot be represented.
    fn build(node: Node<'t, Self>, span: Range<u32>) -> Option<Self>;
}

/// The line and column of a byte offset, both from 1. Columns count characters.
pub(crate) fn line_and_column(text: &str, at: usize) -> (usize, usize) {
    let before = String::from_utf8_lossy(&text.as_bytes()[..at.min(text.len())]);
    (1 + before.matches('\n').count(), 1 + before.chars().rev().take_while(|it| *it != '\n').count())
}

/// The text after its leading white space and comments.
pub(crate) fn skip_layout(text: &str) -> &str {
    let mut reader = Reader { text, at: 0, syntax: Syntax::JAVA_AVRO };
    reader.skip_layout().map_or(text, |()| reader.rest())
}

/// Reads a whole text.
pub(crate) fn read<'t, T: Tree<'t>>(text: &'t str, syntax: Syntax) -> Result<T, JsonError> {
    crate::schema::parses::count(text);
    let mut reader = Reader { text, at: 0, syntax };
    // Offsets are stored in 32 bits.
    if u32::try_from(text.len()).is_err() {
        return Err(JsonError::Malformed { what: "more than 4 GiB", at: 0 });
    }
    if text.starts_with('\u{feff}') {
        return Err(JsonError::Malformed { what: "a byte order mark; save it without one", at: 0 });
    }
    reader.skip_layout()?;
    if reader.at == text.len() {
        return Err(JsonError::Nothing);
    }
    let json = reader.value(0)?;
    match syntax.trailing {
        Trailing::Layout => reader.skip_layout()?,
        Trailing::Blanks => reader.at = text.len() - reader.rest().trim_start_matches(|it| it <= ' ').len(),
        Trailing::Anything => return Ok(json),
    }
    if reader.at == text.len() { Ok(json) } else { reader.malformed("text after the schema") }
}

/// Removes whitespace and comments from valid JSON.
pub(super) fn compact(text: &str) -> String {
    let mut reader = Reader { text, at: 0, syntax: Syntax::JAVA_AVRO };
    let mut compact = String::with_capacity(text.len());
    while reader.skip_layout().is_ok() && reader.at < text.len() {
        let (start, is_text) = (reader.at, reader.peek() == Some(b'"'));
        if is_text && reader.string().is_err() {
            break;
        }
        // Outside strings, valid JSON is ASCII, so advance by one byte.
        reader.at += usize::from(!is_text);
        compact.push_str(&text[start..reader.at]);
    }
    compact
}

struct Reader<'t> {
    text: &'t str,
    at: usize,
    syntax: Syntax,
}

impl<'t> Reader<'t> {
    fn rest(&self) -> &'t str {
        &self.text[self.at..]
    }

    fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.at).copied()
    }

    fn malformed<T>(&self, what: &'static str) -> Result<T, JsonError> {
        Err(JsonError::Malformed { what, at: self.at })
    }

    fn skip_layout(&mut self) -> Result<(), JsonError> {
        loop {
            match self.peek() {
                Some(b' ' | b'\t' | b'\n' | b'\r') => self.at += 1,
                Some(b'/') if self.syntax.comments => self.skip_comment()?,
                _ => return Ok(()),
            }
        }
    }

    fn skip_comment(&mut self) -> Result<(), JsonError> {
        let rest = self.rest();
        let length = if rest.starts_with("//") {
            rest.find(['\n', '\r']).unwrap_or(rest.len())
        } else if let Some(comment) = rest.strip_prefix("/*") {
            match comment.find("*/") {
                Some(end) => end + 4,
                None => return self.malformed("an unterminated comment"),
            }
        } else {
            return self.malformed("expected a value");
        };
        let is_odd = |byte: &u8| self.syntax.java_limits && *byte < b' ' && !matches!(byte, b'\t' | b'\n' | b'\r');
        if let Some(odd) = rest.as_bytes()[..length].iter().position(is_odd) {
            return Err(JsonError::Malformed { what: "a control character in a comment", at: self.at + odd });
        }
        self.at += length;
        Ok(())
    }

    fn value<T: Tree<'t>>(&mut self, depth: usize) -> Result<T, JsonError> {
        let start = self.at;
        let value = match self.peek() {
            Some(b'{') => self.object(depth)?,
            Some(b'[') => self.list(depth)?,
            Some(b'"') => Node::Text(self.string()?),
            Some(b'-' | b'0'..=b'9') => Node::Number(self.number()?),
            Some(b't') => self.word("true", Node::Bool(true))?,
            Some(b'f') => self.word("false", Node::Bool(false))?,
            Some(b'n') => self.word("null", Node::Null)?,
            _ => return self.malformed("expected a value"),
        };
        // `read` has checked the text's length.
        T::build(value, start as u32..self.at as u32)
            .ok_or(JsonError::Malformed { what: "a number out of range", at: start })
    }

    fn word<T: Tree<'t>>(&mut self, word: &str, value: Node<'t, T>) -> Result<Node<'t, T>, JsonError> {
        let found = self.rest().split(|c: char| !c.is_alphanumeric() && c != '_' && c != '$').next();
        if found != Some(word) {
            return self.malformed("an unknown word; names need quotes");
        }
        self.at += word.len();
        Ok(value)
    }

    fn open(&mut self, depth: usize) -> Result<(), JsonError> {
        if depth >= self.syntax.max_depth {
            return Err(JsonError::TooDeep { at: self.at, levels: self.syntax.max_depth });
        }
        self.at += 1;
        self.skip_layout()
    }

    fn list<T: Tree<'t>>(&mut self, depth: usize) -> Result<Node<'t, T>, JsonError> {
        self.open(depth)?;
        let mut items = Vec::new();
        if self.closes(b']') {
            return Ok(Node::List(items));
        }
        loop {
            items.push(self.value(depth + 1)?);
            if self.ends_after_item(b']')? {
                return Ok(Node::List(items));
            }
        }
    }

    fn object<T: Tree<'t>>(&mut self, depth: usize) -> Result<Node<'t, T>, JsonError> {
        self.open(depth)?;
        let mut members = Vec::new();
        if self.closes(b'}') {
            return Ok(Node::Object(members));
        }
        loop {
            if self.peek() != Some(b'"') {
                return self.malformed("expected a key in quotes");
            }
            let start = self.at as u32;
            let key = self.string()?;
            if self.syntax.java_limits && key.len() > MAX_KEY && key.encode_utf16().count() > MAX_KEY {
                return self.malformed("a key of more than 50,000 characters");
            }
            self.skip_layout()?;
            if self.peek() != Some(b':') {
                return self.malformed("expected a colon");
            }
            self.at += 1;
            self.skip_layout()?;
            members.push(T::member(key, start, self.value(depth + 1)?));
            if self.ends_after_item(b'}')? {
                return Ok(Node::Object(members));
            }
        }
    }

    fn closes(&mut self, close: u8) -> bool {
        let closes = self.peek() == Some(close);
        self.at += usize::from(closes);
        closes
    }

    /// Takes the comma or the closing bracket after an item.
    fn ends_after_item(&mut self, close: u8) -> Result<bool, JsonError> {
        self.skip_layout()?;
        if self.closes(close) {
            return Ok(true);
        }
        if self.peek() != Some(b',') {
            return self.malformed(if close == b']' { "expected a comma or ]" } else { "expected a comma or }" });
        }
        self.at += 1;
        self.skip_layout()?;
        Ok(false)
    }

    fn number(&mut self) -> Result<&'t str, JsonError> {
        let start = self.at;
        self.at += usize::from(self.peek() == Some(b'-'));
        match self.peek() {
            Some(b'0') => self.at += 1,
            Some(b'1'..=b'9') => self.digits(),
            _ => return self.malformed("expected a digit"),
        }
        if self.peek() == Some(b'.') {
            self.at += 1;
            self.some_digits()?;
        }
        if let Some(b'e' | b'E') = self.peek() {
            self.at += 1;
            self.at += usize::from(matches!(self.peek(), Some(b'+' | b'-')));
            self.some_digits()?;
        }
        if self.peek().is_some_and(|next| next.is_ascii_alphanumeric() || next == b'.') {
            return self.malformed("a malformed number");
        }
        let number = &self.text[start..self.at];
        if self.syntax.java_limits && counted_digits(number) > MAX_DIGITS {
            return self.malformed("a number of more than 1,000 digits");
        }
        Ok(number)
    }

    fn digits(&mut self) {
        while self.peek().is_some_and(|byte| byte.is_ascii_digit()) {
            self.at += 1;
        }
    }

    fn some_digits(&mut self) -> Result<(), JsonError> {
        let start = self.at;
        self.digits();
        if self.at == start { self.malformed("expected a digit") } else { Ok(()) }
    }

    /// Parses a string. It is borrowed from the text unless it has escapes.
    fn string(&mut self) -> Result<Cow<'t, str>, JsonError> {
        self.at += 1;
        let start = self.at;
        let plain = self.plain_length()?;
        self.at += plain;
        if self.closes(b'"') {
            return Ok(Cow::Borrowed(&self.text[start..start + plain]));
        }
        let mut unescaped = self.text[start..self.at].to_owned();
        loop {
            self.at += 1;
            unescaped.push(self.escape()?);
            let plain = self.plain_length()?;
            unescaped.push_str(&self.text[self.at..self.at + plain]);
            self.at += plain;
            if self.closes(b'"') {
                return Ok(Cow::Owned(unescaped));
            }
        }
    }

    /// Returns the number of bytes before the next quote or backslash.
    fn plain_length(&self) -> Result<usize, JsonError> {
        let rest = &self.text.as_bytes()[self.at..];
        match rest.iter().position(|&byte| byte == b'"' || byte == b'\\' || byte < b' ') {
            Some(plain) if rest[plain] >= b' ' => Ok(plain),
            Some(plain) => {
                Err(JsonError::Malformed { what: "a line break or control character in a string", at: self.at + plain })
            }
            None => self.malformed("an unterminated string"),
        }
    }

    /// Parses an escape. An unpaired surrogate, which Java keeps, becomes U+FFFD; neither is valid in a name.
    fn escape(&mut self) -> Result<char, JsonError> {
        let Some(escaped) = self.peek() else { return self.malformed("an unterminated string") };
        self.at += 1;
        Ok(match escaped {
            b'"' | b'\\' | b'/' => char::from(escaped),
            b'b' => '\u{8}',
            b'f' => '\u{c}',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => self.unicode()?,
            _ => return self.malformed("an unknown escape"),
        })
    }

    fn unicode(&mut self) -> Result<char, JsonError> {
        let high = self.four_digits()?;
        if !(0xd800..0xdc00).contains(&high) || !self.rest().starts_with("\\u") {
            return char::from_u32(high).map_or_else(|| self.half(), Ok);
        }
        let back = self.at;
        self.at += 2;
        let low = self.four_digits()?;
        if (0xdc00..0xe000).contains(&low) {
            let joined = 0x1_0000 + ((high - 0xd800) << 10) + (low - 0xdc00);
            return Ok(char::from_u32(joined).unwrap_or(char::REPLACEMENT_CHARACTER));
        }
        self.at = back;
        self.half()
    }

    fn half(&self) -> Result<char, JsonError> {
        if !self.syntax.lone_surrogates {
            self.malformed("half a surrogate pair")
        } else {
            Ok(char::REPLACEMENT_CHARACTER)
        }
    }

    fn four_digits(&mut self) -> Result<u32, JsonError> {
        let digits = self.text.as_bytes().get(self.at..self.at + 4);
        let digits = digits.filter(|digits| digits.iter().all(u8::is_ascii_hexdigit));
        let Some(digits) = digits.and_then(|digits| std::str::from_utf8(digits).ok()) else {
            return self.malformed("an escape without four hexadecimal digits");
        };
        self.at += 4;
        Ok(u32::from_str_radix(digits, 16).unwrap_or_default())
    }
}

/// Counts a number's digits as Jackson does. A leading 0 is not counted, unless the number has both a fraction and an
/// exponent.
fn counted_digits(number: &str) -> usize {
    let digits = number.bytes().filter(u8::is_ascii_digit).count();
    let begins_with_zero = number.trim_start_matches('-').starts_with('0');
    let has_both = number.contains('.') && number.contains(['e', 'E']);
    digits - usize::from(begins_with_zero && !has_both)
}

/// Why a text is not JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum JsonError {
    /// Nothing but white space and comments.
    Nothing,
    /// Nested beyond the depth limit.
    TooDeep { at: usize, levels: usize },
    /// A syntax error at a byte offset.
    Malformed { what: &'static str, at: usize },
}
