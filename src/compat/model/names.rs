//! Whether two names are likely to mean the same thing.

use std::collections::HashSet;

/// Counts the words that two names share, including abbreviations. Zero if they share only a prefix, because the last
/// word names the thing.
pub(crate) fn likeness(one: &[String], other: &[String]) -> usize {
    if one.len() == other.len() && one.iter().zip(other).all(|(one, other)| is_same_word(one, other)) {
        return one.len();
    }
    let (describe, others): (HashSet<&String>, HashSet<&String>) = (one.iter().collect(), other.iter().collect());
    let is_the_same_thing = one.last().is_some_and(|last| others.contains(last))
        || other.last().is_some_and(|last| describe.contains(last));
    if is_the_same_thing { describe.intersection(&others).count() } else { 0 }
}

/// Whether one name is the other in another style, abbreviated, with more words, or without a typo.
///
/// Names that each have a word of their own, such as `first_name` and `last_name`, mean different things.
pub(crate) fn are_alike(one: &str, other: &str) -> bool {
    let (one, other) = (describe(one), describe(other));
    let (short, long) = if one.len() <= other.len() { (&one, &other) } else { (&other, &one) };
    let is_part = || short.iter().all(|word| long.iter().any(|other| is_same_word(word, other)));
    let is_typo =
        |one: &str, other: &str| may_have_typo(one) && may_have_typo(other) && strsim::osa_distance(one, other) == 1;
    let (spelled, other_spelled) = (one.concat(), other.concat());
    spelled == other_spelled
        || (!short.is_empty() && long.len() <= MAX_WORDS && is_part())
        // A last letter of its own numbers things, as in `option_a` and `option_b`.
        || (is_typo(&spelled, &other_spelled) && spelled.chars().last() == other_spelled.chars().last())
}

/// Pairs of words, separated by commas.
const OPPOSITES: &str = "enabled disabled, enable disable, include exclude, included excluded, allow deny, allowed \
    denied, allowed blocked, show hide, visible hidden, open closed, public private, success failure, succeeded failed, \
    min max, minimum maximum, net gross, start end, debit credit, lat lon, lat lng, latitude longitude";

/// Whether one name negates the other, or has the opposite of one of its words.
pub(crate) fn are_opposite(one: &str, other: &str) -> bool {
    let (one, other) = (describe(one), describe(other));
    let same_start = one.iter().zip(&other).take_while(|(one, other)| one == other).count();
    let (one, other) = (&one[same_start..], &other[same_start..]);
    let same_end = one.iter().rev().zip(other.iter().rev()).take_while(|(one, other)| one == other).count();
    let negates = |negative: &str, word: &str| {
        ["un", "in", "dis", "non"].iter().any(|prefix| negative.strip_prefix(prefix) == Some(word))
            || OPPOSITES.split(", ").any(|row| row.split_once(' ') == Some((word, negative)))
    };
    match (&one[..one.len() - same_end], &other[..other.len() - same_end]) {
        ([one], [other]) => negates(one, other) || negates(other, one),
        // As a last word, `no` stands for "number".
        ([word], []) | ([], [word]) => same_end > 0 && ["not", "no", "non"].contains(&&**word),
        _ => false,
    }
}

/// In a short name, or one with a digit, one character changes the meaning.
pub(super) fn may_have_typo(spelled: &str) -> bool {
    (6..=64).contains(&spelled.len()) && spelled.chars().all(char::is_alphabetic)
}

/// Longer names are not compared word by word.
pub(super) const MAX_WORDS: usize = 16;

/// Whether two words are equal, or one abbreviates the other.
pub(super) fn is_same_word(one: &str, other: &str) -> bool {
    let (short, long) = if one.len() <= other.len() { (one, other) } else { (other, one) };
    short == long || (short.len() >= SHORTEST && (long.starts_with(short) || is_contraction(short, long)))
}

/// Whether `short` keeps the first letter of `long` and some of its consonants, as `amt`, `qty` and `msg` do.
fn is_contraction(short: &str, long: &str) -> bool {
    let (mut kept, mut all) = (short.chars(), long.chars());
    // One more letter makes another word, as in `east` and `est`.
    long.len() > short.len() + 1
        && kept.next() == all.next()
        && kept.all(|letter| is_consonant(letter) && all.any(|other| other == letter))
}

pub(super) fn is_consonant(letter: char) -> bool {
    letter.is_ascii_alphabetic() && !"aeiou".contains(letter)
}

/// The shortest abbreviation.
pub(super) const SHORTEST: usize = 3;

/// Splits a name into words: `order_id`, `orderId` and `OrderID` all give `order` and `id`.
pub(crate) fn describe(name: &str) -> Vec<String> {
    let (mut describe, mut before) = (Vec::<String>::new(), '_');
    for letter in name.chars() {
        if letter.is_alphanumeric() {
            if !before.is_alphanumeric() || letter.is_uppercase() && before.is_lowercase() {
                describe.push(String::new());
            }
            if let Some(word) = describe.last_mut() {
                word.extend(letter.to_lowercase());
            }
        }
        before = letter;
    }
    describe
}
