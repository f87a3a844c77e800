//! Finds the place of a value in the text of registrar.yaml.

use std::collections::HashMap;

use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::LineIndex;

pub struct ValueIndex<'a> {
    file: String,
    text: &'a str,
    lines: LineIndex<'a>,
    /// The offsets of each word, so that locating thousands of values does not read the text for each.
    words: HashMap<&'a str, Vec<usize>>,
}

/// Whether a character can be part of a path or a subject.
fn continues_word(character: char) -> bool {
    character.is_alphanumeric() || "_-./*".contains(character)
}

/// The words of a text, with their offsets.
fn words(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let words = text.split(|character| !continues_word(character)).filter(|word| !word.is_empty());
    words.map(|word| (word.as_ptr().addr() - text.as_ptr().addr(), word))
}

impl<'a> ValueIndex<'a> {
    pub fn new(file: String, text: &'a str) -> ValueIndex<'a> {
        let mut index = ValueIndex { file, text, lines: LineIndex::of(text), words: HashMap::new() };
        for (offset, word) in words(text) {
            index.words.entry(word).or_default().push(offset);
        }
        index
    }

    /// The first occurrence that is not only a part of another value, as `b.avsc` is of `a/b.avsc`.
    pub fn locate(&self, value: &str) -> Location {
        let start = self.find(value).unwrap_or_default();
        Location { file: self.file.clone(), position: self.lines.position_of(start) }
    }

    fn find(&self, value: &str) -> Option<usize> {
        let known_words = words(value).filter_map(|(within, word)| Some((within, self.words.get(word)?)));
        let (within, offsets) = known_words.min_by_key(|(_, offsets)| offsets.len())?;
        offsets.iter().filter_map(|offset| offset.checked_sub(within)).find(|start| {
            let Some((before, from)) = self.text.split_at_checked(*start) else { return false };
            !before.ends_with(continues_word)
                && from.strip_prefix(value).is_some_and(|after| !after.starts_with(continues_word))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::whole_word("b.avsc", 2, 3)]
    #[case::several_words("é b.avsc#A", 3, 4)]
    #[case::absent("c.avsc", 1, 1)]
    fn value_is_found_where_it_stands_alone(#[case] value: &str, #[case] line: usize, #[case] column: usize) {
        let index = ValueIndex::new(String::new(), "- a/b.avsc\n- b.avsc\n- \"é b.avsc#A\"\n");
        let position = index.locate(value).position;
        assert_eq!((position.line, position.column), (line, column));
    }
}
