//! Whether two names are likely to mean the same thing.

use std::collections::HashSet;

/// Counts the words that two names share, including abbreviations. Zero if they share only a prefix, because the last
/// word names the thing.
pub(crate) fn likeness(one: &[String], other: &[String]) -> usize {
    let is_cut = |(one, other): (&String, &String)| {
        one == other
            || one.len().min(other.len()) >= SHORTEST && (one.starts_with(&**other) || other.starts_with(&**one))
    };
    if one.len() == other.len() && one.iter().zip(other).all(is_cut) {
        return one.len();
    }
    let (describe, others): (HashSet<&String>, HashSet<&String>) = (one.iter().collect(), other.iter().collect());
    let is_the_same_thing = one.last().is_some_and(|last| others.contains(last))
        || other.last().is_some_and(|last| describe.contains(last));
    if is_the_same_thing { describe.intersection(&others).count() } else { 0 }
}

/// The shortest abbreviation.
const SHORTEST: usize = 3;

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
