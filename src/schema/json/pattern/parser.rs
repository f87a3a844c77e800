//! Reads the syntax of `java.util.regex`.

use std::collections::HashMap;
use std::sync::Arc;

use super::{End, Greed, Set, Tree};
use Failure::{Syntax, Unknown};

/// The limit on nested groups and character classes.
const MAX_DEPTH: usize = 60;

/// The largest supported count in `{n,m}`, because repetitions are expanded when compiling.
const MAX_COUNT: usize = 5_000;

pub(crate) enum Failure {
    /// Java rejects it.
    Syntax(&'static str),
    /// Java may accept it, but this parser does not support it.
    Unknown,
}

pub(super) type Parsed<T> = Result<T, Failure>;

/// Parses a pattern into its syntax tree and its number of capture groups.
pub(super) fn parse(pattern: &str) -> Parsed<(Tree, usize)> {
    let chars = unquoted(pattern);
    let mut parser =
        Parser { chars: &chars, at: 0, groups: 0, names: HashMap::new(), depth: 0, flags: Flags::default() };
    let tree = parser.either()?;
    if parser.at < chars.len() {
        return Err(Syntax("a `)` that closes nothing"));
    }
    Ok((tree, parser.groups))
}

/// Escapes the characters between `\Q` and `\E` first, as Java does.
fn unquoted(pattern: &str) -> Vec<char> {
    let mut chars = Vec::with_capacity(pattern.len());
    let mut signs = pattern.chars();
    let mut is_quoted = false;
    while let Some(sign) = signs.next() {
        let is_switch = signs.as_str().starts_with(if is_quoted { 'E' } else { 'Q' });
        match sign {
            '\\' if is_switch => {
                signs.next();
                is_quoted = !is_quoted;
            }
            '\\' if !is_quoted => chars.extend([sign].into_iter().chain(signs.next())),
            '0'..='9' if is_quoted => chars.extend(['\\', 'x', '3', sign]),
            _ if is_quoted && sign.is_ascii() && !sign.is_ascii_alphabetic() => chars.extend(['\\', sign]),
            _ => chars.push(sign),
        }
    }
    chars
}

#[derive(Clone, Copy, Default)]
pub(super) struct Flags {
    pub(super) any_case: bool,
    dot_all: bool,
    lines: bool,
    comments: bool,
}

pub(super) struct Parser<'p> {
    pub(super) chars: &'p [char],
    pub(super) at: usize,
    pub(super) groups: usize,
    pub(super) names: HashMap<String, usize>,
    pub(super) depth: usize,
    pub(super) flags: Flags,
}

impl Parser<'_> {
    pub(super) fn peek(&self) -> Option<char> {
        self.chars.get(self.at).copied()
    }

    pub(super) fn next(&mut self) -> Option<char> {
        let c = self.peek();
        self.at += usize::from(c.is_some());
        c
    }

    pub(super) fn take(&mut self, c: char) -> bool {
        let is = self.peek() == Some(c);
        self.at += usize::from(is);
        is
    }

    pub(super) fn take_all(&mut self, text: &str) -> bool {
        let is = text.chars().enumerate().all(|(n, c)| self.chars.get(self.at + n) == Some(&c));
        self.at += if is { text.chars().count() } else { 0 };
        is
    }

    pub(super) fn either(&mut self) -> Parsed<Tree> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(Syntax("too many groups within groups"));
        }
        let mut branches = vec![self.sequence()?];
        while self.take('|') {
            branches.push(self.sequence()?);
        }
        self.depth -= 1;
        Ok(if branches.len() == 1 { branches.remove(0) } else { Tree::Either(branches) })
    }

    pub(super) fn sequence(&mut self) -> Parsed<Tree> {
        let mut parts = Vec::new();
        while let Some(c) = self.peek() {
            if c == '|' || c == ')' {
                break;
            }
            if self.flags.comments && (c.is_ascii_whitespace() || c == '#') {
                self.skip_comment();
                continue;
            }
            if let Some(part) = self.part()? {
                parts.push(self.repeated(part)?);
            }
        }
        Ok(if parts.len() == 1 { parts.remove(0) } else { Tree::Sequence(parts) })
    }

    pub(super) fn skip_comment(&mut self) {
        if self.next() == Some('#') {
            while self.peek().is_some_and(|c| c != '\n') {
                self.at += 1;
            }
        }
    }

    pub(super) fn one(&self, set: Set) -> Tree {
        Tree::One(Arc::new(if self.flags.any_case { Set::AnyCase(Box::new(set)) } else { set }))
    }

    pub(super) fn part(&mut self) -> Parsed<Option<Tree>> {
        let Some(c) = self.next() else { return Ok(None) };
        Ok(Some(match c {
            '.' => Tree::One(Arc::new(Set::Any { also_line_ends: self.flags.dot_all })),
            '^' => Tree::Start { of_line: self.flags.lines },
            '$' => Tree::End(if self.flags.lines { End::OfLine } else { End::OfText }),
            '[' => {
                let set = self.class()?;
                self.one(set)
            }
            '(' => return self.group(),
            '\\' => self.escape()?,
            '*' | '+' | '?' => return Err(Syntax("a quantifier after nothing")),
            '{' => {
                self.at -= 1; // Java accepts `{n}` without an operand, and repeats the empty pattern
                Tree::Empty
            }
            c => self.one(Set::Range(c, c)),
        }))
    }

    pub(super) fn repeated(&mut self, what: Tree) -> Parsed<Tree> {
        let (least, most) = match self.peek() {
            Some('*') => (0, None),
            Some('+') => (1, None),
            Some('?') => (0, Some(1)),
            Some('{') => return self.counted(what),
            _ => return Ok(what),
        };
        self.at += 1;
        self.with_greed(what, least, most)
    }

    pub(super) fn counted(&mut self, what: Tree) -> Parsed<Tree> {
        self.at += 1;
        let least = self.count()?;
        let most = if self.take(',') {
            if self.peek() == Some('}') { None } else { Some(self.count()?) }
        } else {
            Some(least)
        };
        if !self.take('}') {
            return Err(Syntax("a repetition that is not closed"));
        }
        if most.is_some_and(|most| most < least) {
            return Err(Syntax("a repetition whose minimum exceeds its maximum"));
        }
        if least > MAX_COUNT || most.is_some_and(|most| most > MAX_COUNT) {
            return Err(Unknown);
        }
        self.with_greed(what, least, most)
    }

    pub(super) fn count(&mut self) -> Parsed<usize> {
        let start = self.at;
        let mut count: usize = 0;
        while let Some(digit) = self.peek().and_then(|c| c.to_digit(10)) {
            count = count.saturating_mul(10).saturating_add(digit as usize);
            self.at += 1;
        }
        if self.at == start || count > i32::MAX as usize {
            return Err(Syntax("a repetition without a number"));
        }
        Ok(count)
    }

    pub(super) fn with_greed(&mut self, what: Tree, least: usize, most: Option<usize>) -> Parsed<Tree> {
        let how = if self.take('?') {
            Greed::Lazy
        } else if self.take('+') {
            Greed::Possessive
        } else {
            Greed::Greedy
        };
        if matches!(self.peek(), Some('*' | '?' | '+')) {
            return Err(Syntax("a quantifier of a quantifier"));
        }
        Ok(Tree::Repeat { what: Box::new(what), least, most, how })
    }

    pub(super) fn group(&mut self) -> Parsed<Option<Tree>> {
        let before = self.flags;
        let tree = if !self.take('?') {
            self.groups += 1;
            let number = self.groups;
            Tree::Group(number, Box::new(self.either()?))
        } else if self.take(':') {
            self.either()?
        } else if self.take('>') {
            Tree::Atomic(Box::new(self.either()?))
        } else if self.take('=') {
            Tree::Look { what: Box::new(self.either()?), ahead: true, is: true }
        } else if self.take('!') {
            Tree::Look { what: Box::new(self.either()?), ahead: true, is: false }
        } else if self.take_all("<=") {
            Tree::Look { what: Box::new(self.either()?), ahead: false, is: true }
        } else if self.take_all("<!") {
            Tree::Look { what: Box::new(self.either()?), ahead: false, is: false }
        } else if self.take('<') {
            let name = self.group_name()?;
            self.groups += 1;
            let number = self.groups;
            if self.names.insert(name, number).is_some() {
                return Err(Syntax("two groups of one name"));
            }
            Tree::Group(number, Box::new(self.either()?))
        } else {
            self.read_flags()?;
            if self.take(')') {
                return Ok(None); // the flags apply to the rest of the enclosing group
            }
            if !self.take(':') {
                return Err(Syntax("a group of an unknown kind"));
            }
            self.either()?
        };
        self.flags = before;
        if self.take(')') { Ok(Some(tree)) } else { Err(Syntax("a `(` that is not closed")) }
    }

    pub(super) fn group_name(&mut self) -> Parsed<String> {
        let mut name = String::new();
        while let Some(c) = self.next() {
            match c {
                '>' if !name.is_empty() => return Ok(name),
                c if c.is_ascii_alphabetic() || !name.is_empty() && c.is_ascii_digit() => name.push(c),
                _ => break,
            }
        }
        Err(Syntax("an invalid group name"))
    }

    pub(super) fn read_flags(&mut self) -> Parsed<()> {
        let mut on = true;
        while let Some(c) = self.peek() {
            match c {
                'i' => self.flags.any_case = on,
                's' => self.flags.dot_all = on,
                'm' => self.flags.lines = on,
                'x' => self.flags.comments = on,
                'u' | 'd' | 'U' => {}
                '-' if on => on = false,
                ')' | ':' => return Ok(()),
                _ => break,
            }
            self.at += 1;
        }
        Err(Syntax("a group of an unknown kind"))
    }

    /// Parses a character class, after its `[`.
    pub(super) fn class(&mut self) -> Parsed<Set> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(Syntax("too many classes within classes"));
        }
        let negated = self.take('^');
        let mut all_of = Vec::new();
        let mut any_of = Vec::new();
        loop {
            let is_first = all_of.is_empty() && any_of.is_empty();
            if self.take_all("&&") {
                let is_last = matches!(self.peek(), Some('&' | ']'));
                if is_first && is_last {
                    return Err(Syntax("an `&&` between nothing"));
                }
                if !is_first && !is_last {
                    all_of.push(Set::AnyOf(std::mem::take(&mut any_of)));
                }
                continue;
            }
            match self.next() {
                None => return Err(Syntax("a `[` that is not closed")),
                Some(']') if !is_first => break,
                Some('[') => any_of.push(self.class()?),
                Some(c) => {
                    let set = self.class_member(c)?;
                    any_of.push(set);
                }
            }
        }
        self.depth -= 1;
        if !any_of.is_empty() {
            all_of.push(Set::AnyOf(any_of));
        }
        let set = if all_of.len() == 1 { all_of.remove(0) } else { Set::AllOf(all_of) };
        Ok(if negated { Set::Not(Box::new(set)) } else { set })
    }

    pub(super) fn class_member(&mut self, c: char) -> Parsed<Set> {
        let from = if c == '\\' { self.escaped_set()? } else { Set::Range(c, c) };
        let Set::Range(low, _) = from else { return Ok(from) };
        let goes_on = self.peek() == Some('-') && !matches!(self.chars.get(self.at + 1), Some(']' | '[') | None);
        if !goes_on {
            return Ok(from);
        }
        self.at += 1;
        let to = match self.next() {
            Some('\\') => self.escaped_set()?,
            Some(c) => Set::Range(c, c),
            None => return Err(Syntax("a `[` that is not closed")),
        };
        match to {
            Set::Range(high, _) if high >= low => Ok(Set::Range(low, high)),
            Set::Range(..) => Err(Syntax("a reversed range")),
            _ => Err(Syntax("a range that ends in a class")),
        }
    }
}
