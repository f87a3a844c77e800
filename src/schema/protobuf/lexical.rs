//! The tokens of Protobuf text, as Confluent's parser reads them.

use super::elements::Reserved;
use super::error::ParseError;
use super::escapes::unescaped;
use super::parser::Parser;

impl<'a> Parser<'a> {
    pub(super) fn skip_layout(&mut self) -> Result<(), ParseError> {
        self.scanner.skip_layout().map_err(|open| ParseError::not_closed(&self.scanner, open))
    }

    /// Skips whitespace and comments, and returns the next byte without consuming it.
    pub(super) fn peek(&mut self) -> Result<u8, ParseError> {
        self.skip_layout()?;
        self.scanner.byte().ok_or_else(|| self.invalid_here("the text ends too early"))
    }

    /// Consumes this character if it is next.
    pub(super) fn consume(&mut self, sign: u8) -> Result<bool, ParseError> {
        let comes = self.peek()? == sign;
        if comes {
            self.scanner.take(1);
        }
        Ok(comes)
    }

    pub(super) fn require(&mut self, sign: u8) -> Result<(), ParseError> {
        if self.consume(sign)? {
            Ok(())
        } else {
            Err(self.invalid_here(format!("the registry's parser expected {}", char::from(sign))))
        }
    }

    pub(super) fn word(&mut self) -> Result<&'a str, ParseError> {
        self.skip_layout()?;
        let rest = self.scanner.rest().as_bytes();
        match rest.iter().position(|byte| !is_of_word(*byte)).unwrap_or(rest.len()) {
            0 if self.scanner.rest().starts_with('\u{feff}') => {
                Err(self.invalid_here("a byte order mark; save it without one"))
            }
            0 => Err(self.invalid_here("expected a word")),
            length => Ok(self.scanner.take(length)),
        }
    }

    /// A word and its offset.
    pub(super) fn word_at(&mut self) -> Result<(usize, &'a str), ParseError> {
        self.skip_layout()?;
        let at = self.scanner.at();
        Ok((at, self.word()?))
    }

    /// Parses a word, which may be enclosed in parentheses or brackets.
    pub(super) fn name(&mut self) -> Result<&'a str, ParseError> {
        let closing = match self.peek()? {
            b'(' => b')',
            b'[' => b']',
            _ => return self.word(),
        };
        self.scanner.take(1);
        let name = self.word()?;
        self.require(closing)?;
        Ok(name)
    }

    /// A decimal or, with `0x`, a hexadecimal number.
    pub(super) fn integer(&mut self) -> Result<i32, ParseError> {
        self.skip_layout()?;
        let at = self.scanner.at();
        let word = self.word()?;
        let number = match word.strip_prefix("0x").or_else(|| word.strip_prefix("0X")) {
            Some(digits) => i32::from_str_radix(digits, 16),
            None => word.parse(),
        };
        number.map_err(|_| self.invalid_at(at, format!("expected a whole number, not {word:?}")))
    }

    pub(super) fn starts_string(&mut self) -> Result<bool, ParseError> {
        Ok(matches!(self.peek()?, b'"' | b'\''))
    }

    /// Parses and concatenates adjacent string literals.
    pub(super) fn strings(&mut self) -> Result<String, ParseError> {
        let mut said = String::new();
        loop {
            if !self.starts_string()? {
                return Err(self.invalid_here("expected a string"));
            }
            let at = self.scanner.at();
            let written = self.scanner.string().map_err(|open| ParseError::not_closed(&self.scanner, open))?;
            let part = unescaped(&written[1..written.len() - 1]);
            said += &part.ok_or_else(|| self.invalid_at(at, "a string with \\x and no hexadecimal digit after it"))?;
            if !self.starts_string()? {
                return Ok(said);
            }
        }
    }

    /// Parses the rest of `reserved 1, 3 to 5, "name";` and adds it to `reserved`.
    pub(super) fn reserved(&mut self, reserved: &mut Reserved) -> Result<(), ParseError> {
        loop {
            if self.starts_string()? {
                reserved.names.push(self.strings()?.into());
            } else {
                reserved.numbers.push(self.range()?);
            }
            if self.consume(b';')? {
                return self.trailing_comment();
            }
            self.require(b',')?;
        }
    }

    /// Parses the rest of `extensions 100 to 199, 500 [OPTIONS];`.
    pub(super) fn extensions(&mut self, ranges: &mut Vec<(i32, i32)>) -> Result<(), ParseError> {
        ranges.push(self.range()?);
        while self.consume(b',')? {
            ranges.push(self.range()?);
        }
        self.option_list()?;
        self.require(b';')
    }

    /// Parses a number range into its first and last value.
    fn range(&mut self) -> Result<(i32, i32), ParseError> {
        let first = self.integer()?;
        if matches!(self.peek()?, b',' | b';' | b'[') {
            return Ok((first, first));
        }
        let at = self.scanner.at();
        if self.word()? != "to" {
            return Err(self.invalid_at(at, "expected to"));
        }
        let at = self.scanner.at();
        match self.word()? {
            "max" => Ok((first, i32::MAX)),
            end => {
                let last = end.parse();
                last.map(|last| (first, last))
                    .map_err(|_| self.invalid_at(at, format!("expected a number or max, not {end:?}")))
            }
        }
    }

    /// Skips a trailing comment. Confluent allows only spaces and tabs after its `*/`, not even a carriage return.
    pub(super) fn trailing_comment(&mut self) -> Result<(), ParseError> {
        let rest = self.scanner.rest().trim_start_matches([' ', '\t']);
        if rest.is_empty() {
            return Err(self.invalid_here("the text ends too early"));
        }
        let Some((_, after)) = rest.strip_prefix("/*").and_then(|comment| comment.split_once("*/")) else {
            return Ok(());
        };
        let after = after.trim_start_matches([' ', '\t']);
        if after.is_empty() || after.starts_with('\n') {
            return Ok(());
        }
        let at = self.scanner.at() + self.scanner.rest().len() - after.len();
        Err(self.invalid_at(at, "expected a line feed after the comment"))
    }

    /// Rejects a field or enum value name that starts with a digit. Confluent allows that in all other names.
    pub(super) fn reject_digit(&self, at: usize, name: &str) -> Result<(), ParseError> {
        match name.as_bytes() {
            [b'0'..=b'9', ..] => Err(self.invalid_at(at, format!("the name {name} cannot start with a digit"))),
            _ => Ok(()),
        }
    }

    pub(super) fn invalid_at(&self, at: usize, what: impl Into<String>) -> ParseError {
        ParseError::invalid(&self.scanner, at, what)
    }

    pub(super) fn invalid_here(&self, what: impl Into<String>) -> ParseError {
        ParseError::invalid(&self.scanner, self.scanner.at(), what)
    }

    pub(super) fn unsupported_at(&self, at: usize, what: impl Into<String>) -> ParseError {
        ParseError::unsupported(&self.scanner, at, what)
    }

    pub(super) fn unsupported_here(&self, what: impl Into<String>) -> ParseError {
        ParseError::unsupported(&self.scanner, self.scanner.at(), what)
    }
}

fn is_of_word(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.')
}
