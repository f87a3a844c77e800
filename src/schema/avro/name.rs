//! Full names and their validation.

use std::fmt;

use icu_properties::CodePointMapData;
use icu_properties::props::{GeneralCategory, GeneralCategoryGroup};

use super::rules::Letters;

/// A name with its namespace.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Name {
    full: Box<str>,
    /// The byte offset of the short name within the full name.
    short: usize,
}

impl Name {
    /// Resolves a name within a namespace. A dot in the name overrides the namespace, and a leading dot means none.
    pub(crate) fn resolve(written: &str, enclosing: &str) -> Name {
        let (namespace, short) = written.rsplit_once('.').unwrap_or((enclosing, written));
        if namespace.is_empty() {
            return Name { full: short.into(), short: 0 };
        }
        Name { full: [namespace, ".", short].concat().into(), short: namespace.len() + 1 }
    }

    /// The name with its namespace.
    pub fn full(&self) -> &str {
        &self.full
    }

    /// The name without its namespace.
    pub fn short(&self) -> &str {
        &self.full[self.short..]
    }

    /// The namespace, or an empty string.
    pub fn namespace(&self) -> &str {
        &self.full[..self.short.saturating_sub(1)]
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.full)
    }
}

/// Whether every Avro client accepts this name or namespace part.
pub fn is_plain(name: &str) -> bool {
    Letters::Ascii.make(name)
}

impl Letters {
    /// Whether a name is a letter or underscore, followed by letters, digits and underscores.
    pub(super) fn make(self, name: &str) -> bool {
        let mut characters = name.chars();
        characters.next().is_some_and(|first| first == '_' || self.letter(first))
            && characters.all(|next| next == '_' || self.letter(next) || self.digit(next))
    }

    fn letter(self, character: char) -> bool {
        match self {
            Letters::Ascii => character.is_ascii_alphabetic(),
            Letters::Any => is_of(character, GeneralCategoryGroup::Letter),
        }
    }

    fn digit(self, character: char) -> bool {
        match self {
            Letters::Ascii => character.is_ascii_digit(),
            Letters::Any => is_of(character, GeneralCategoryGroup::DecimalNumber),
        }
    }
}

/// Whether a character is in a category and fits Java's `char`.
fn is_of(character: char, group: GeneralCategoryGroup) -> bool {
    u32::from(character) <= 0xffff && group.contains(CodePointMapData::<GeneralCategory>::new().get(character))
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::plain("A", "", "A", "")]
    #[case::enclosed("A", "x.y", "x.y.A", "x.y")]
    #[case::dotted("z.A", "x.y", "z.A", "z")]
    #[case::no_namespace_at_all(".A", "x.y", "A", "")]
    fn names_resolve_against_the_enclosing_namespace(
        #[case] written: &str,
        #[case] enclosing: &str,
        #[case] full: &str,
        #[case] space: &str,
    ) {
        let name = Name::resolve(written, enclosing);
        assert_eq!((name.full(), name.short(), name.namespace()), (full, "A", space));
    }

    #[rstest]
    #[case("aB_9", true, true)]
    #[case("_", true, true)]
    #[case("é", false, true)]
    #[case("aé", false, true)]
    #[case::arabic_digit("a٣", false, true)]
    #[case::vowel_sign("aि", false, false)]
    #[case::letter_number("Ⅷ", false, false)]
    #[case::superscript("a²", false, false)]
    #[case("9a", false, false)]
    #[case("a-b", false, false)]
    #[case("a$", false, false)]
    #[case("", false, false)]
    #[case("😀", false, false)]
    #[case("𝒜", false, false)]
    fn names_are_validated_against_ascii_or_unicode_letters(
        #[case] name: &str,
        #[case] ascii: bool,
        #[case] any: bool,
    ) {
        assert_eq!((Letters::Ascii.make(name), Letters::Any.make(name)), (ascii, any));
    }
}
