//! Parses escape sequences.

use icu_properties::PropertyParser;
use icu_properties::props::GeneralCategoryGroup;

use super::parser::Failure::{Syntax, Unknown};
use super::parser::{Parsed, Parser};
use super::{End, Set, Tree};

impl Parser<'_> {
    pub(crate) fn escape(&mut self) -> Parsed<Tree> {
        let Some(c) = self.peek() else { return Err(Syntax("a backslash at its end")) };
        match c {
            'A' | 'G' | 'b' | 'B' | 'z' | 'Z' | 'k' | 'R' | 'X' | '1'..='9' => self.at += 1,
            _ => {
                let set = self.escaped_set()?;
                return Ok(self.one(set));
            }
        }
        Ok(match c {
            'A' => Tree::Start { of_line: false },
            'b' if self.peek() == Some('{') => return Err(Unknown),
            'b' | 'B' => Tree::WordEdge { is: c == 'b' },
            'z' => Tree::End(End::Very),
            'Z' => Tree::End(End::OfText),
            'k' => {
                if !self.take('<') {
                    return Err(Syntax("a \\k without a name"));
                }
                let name = self.group_name()?;
                let group = *self.names.get(&name).ok_or(Syntax("a \\k that names no group"))?;
                Tree::Again { group, any_case: self.flags.any_case }
            }
            '1'..='9' => {
                let mut group = c.to_digit(10).unwrap_or_default() as usize;
                while let Some(digit) = self.peek().and_then(|c| c.to_digit(10)) {
                    let more = group * 10 + digit as usize;
                    if more > self.groups {
                        break;
                    }
                    group = more;
                    self.at += 1;
                }
                Tree::Again { group, any_case: self.flags.any_case }
            }
            _ => return Err(Unknown),
        })
    }

    /// Parses an escaped character or class, after the backslash.
    pub(crate) fn escaped_set(&mut self) -> Parsed<Set> {
        let Some(c) = self.next() else { return Err(Syntax("a backslash at its end")) };
        let negated = |set: Set| Set::Not(Box::new(set));
        Ok(match c {
            'd' => Set::Is(is_digit),
            'D' => negated(Set::Is(is_digit)),
            's' => Set::Is(is_space),
            'S' => negated(Set::Is(is_space)),
            'w' => Set::Is(is_word),
            'W' => negated(Set::Is(is_word)),
            'h' => Set::Is(is_horizontal),
            'H' => negated(Set::Is(is_horizontal)),
            'v' => Set::Is(is_vertical),
            'V' => negated(Set::Is(is_vertical)),
            'p' => self.property()?,
            'P' => negated(self.property()?),
            _ => {
                let c = self.escaped_char(c)?;
                Set::Range(c, c)
            }
        })
    }

    fn escaped_char(&mut self, c: char) -> Parsed<char> {
        Ok(match c {
            't' => '\t',
            'n' => '\n',
            'r' => '\r',
            'f' => '\u{c}',
            'a' => '\u{7}',
            'e' => '\u{1b}',
            'x' if self.take('{') => {
                let mut code: u32 = 0;
                loop {
                    match self.next() {
                        Some('}') => break,
                        Some(digit) => {
                            let digit = digit.to_digit(16).ok_or(Syntax("an invalid numeric escape"))?;
                            code = code.saturating_mul(16).saturating_add(digit);
                        }
                        None => return Err(Syntax("an escape that is not closed")),
                    }
                }
                char::from_u32(code).ok_or(Syntax("an escape beyond Unicode"))?
            }
            'x' => self.hex(2)?,
            'u' => self.hex(4)?,
            '0' => self.octal()?,
            'c' => match self.next() {
                Some(control) => char::from_u32(u32::from(control) ^ 64).ok_or(Unknown)?,
                None => return Err(Syntax("a \\c without a letter")),
            },
            'N' => return Err(Unknown),
            c if c.is_ascii_alphanumeric() => return Err(Syntax("an unknown escape")),
            c => c,
        })
    }

    fn hex(&mut self, digits: usize) -> Parsed<char> {
        let mut code = 0;
        for _ in 0..digits {
            let digit = self.next().and_then(|c| c.to_digit(16)).ok_or(Syntax("an invalid numeric escape"))?;
            code = code * 16 + digit;
        }
        char::from_u32(code).ok_or(Unknown)
    }

    fn octal(&mut self) -> Parsed<char> {
        let mut code = 0;
        let mut digits = 0;
        while let Some(digit) = self.peek().and_then(|c| c.to_digit(8)).filter(|d| digits < 3 && code * 8 + d < 256) {
            code = code * 8 + digit;
            digits += 1;
            self.at += 1;
        }
        if digits == 0 { Err(Syntax("an invalid numeric escape")) } else { char::from_u32(code).ok_or(Unknown) }
    }

    fn property(&mut self) -> Parsed<Set> {
        let name: String = if self.take('{') {
            let rest = &self.chars[self.at..];
            let length = rest.iter().position(|c| *c == '}').ok_or(Syntax("a property that is not closed"))?;
            self.at += length + 1;
            rest[..length].iter().collect()
        } else {
            self.next().ok_or(Syntax("a property without a name"))?.to_string()
        };
        named_set(&name)
    }
}

/// Returns the character set for a `\p{…}` property, under Java's names.
fn named_set(name: &str) -> Parsed<Set> {
    let category = |short| PropertyParser::<GeneralCategoryGroup>::new().get_strict(short).map(Set::Of);
    let by_unicode = name.strip_prefix("Is");
    let short = by_unicode.unwrap_or(name);
    if short.len() <= 2 {
        return category(short).ok_or(Unknown);
    }
    Ok(match name {
        "javaLetter" | "IsLetter" => Set::Of(GeneralCategoryGroup::Letter),
        "javaDigit" | "IsDigit" => Set::Of(GeneralCategoryGroup::DecimalNumber),
        "javaAlphabetic" | "IsAlphabetic" => Set::Is(char::is_alphabetic),
        "javaUpperCase" | "IsUppercase" => Set::Is(char::is_uppercase),
        "javaLowerCase" | "IsLowercase" => Set::Is(char::is_lowercase),
        "IsWhite_Space" => Set::Is(char::is_whitespace),
        _ if by_unicode.is_some() || name.contains('=') || name.starts_with("In") || name.starts_with("java") => {
            return Err(Unknown);
        }
        _ => Set::Is(ascii(name).ok_or(Syntax("an unknown property"))?),
    })
}

/// Returns the predicate for a POSIX class, such as `Alpha`. These match only ASCII.
fn ascii(name: &str) -> Option<fn(char) -> bool> {
    Some(match name {
        "ASCII" => |c| c.is_ascii(),
        "Alpha" => |c| c.is_ascii_alphabetic(),
        "Digit" => is_digit,
        "Alnum" => |c| c.is_ascii_alphanumeric(),
        "Upper" => |c| c.is_ascii_uppercase(),
        "Lower" => |c| c.is_ascii_lowercase(),
        "Punct" => |c| c.is_ascii_punctuation(),
        "Space" => is_space,
        "XDigit" => |c| c.is_ascii_hexdigit(),
        "Cntrl" => |c| c.is_ascii_control(),
        "Graph" => |c| c.is_ascii_graphic(),
        "Print" => |c| c.is_ascii_graphic() || c == ' ',
        "Blank" => |c| c == ' ' || c == '\t',
        _ => return None,
    })
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

fn is_space(c: char) -> bool {
    matches!(c, ' ' | '\t' | '\n' | '\u{b}' | '\u{c}' | '\r')
}

fn is_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

fn is_horizontal(c: char) -> bool {
    matches!(
        c,
        ' ' | '\t' | '\u{a0}' | '\u{1680}' | '\u{180e}' | '\u{2000}'
            ..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}'
    )
}

fn is_vertical(c: char) -> bool {
    matches!(c, '\n' | '\u{b}' | '\u{c}' | '\r' | '\u{85}' | '\u{2028}' | '\u{2029}')
}
