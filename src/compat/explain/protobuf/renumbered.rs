//! Recognises oneof members that were renumbered rather than removed.

use std::collections::HashMap;

use crate::compat::model::finding::Difference;
use crate::compat::model::rule::protobuf::Rule;

/// Says of members that are gone from a oneof which numbers they have, where their message has them under others.
pub(crate) fn note(told: &mut [Difference]) {
    let is_of = |one: &Difference, rule| one.rule.of_protobuf() == Some(rule);
    let came = told.iter().filter(|one| is_of(one, Rule::OneofFieldAdded) || is_of(one, Rule::FieldAdded));
    let came: HashMap<String, String> =
        came.map(|one| (without_oneof(&one.facts.subject), format!("number {}", last_step(&one.path)))).collect();
    let gone = told.iter_mut().filter(|one| is_of(one, Rule::OneofFieldRemoved) && one.facts.reader.is_empty());
    for difference in gone {
        difference.facts.reader = came.get(&without_oneof(&difference.facts.subject)).cloned().unwrap_or_default();
    }
}

/// `field a of M` of `field a of oneof o of M`.
pub(crate) fn without_oneof(subject: &str) -> String {
    let parts = subject.split_once(" of oneof ").and_then(|(field, rest)| Some((field, rest.split_once(" of ")?.1)));
    parts.map_or_else(|| subject.to_owned(), |(field, message)| format!("{field} of {message}"))
}

pub(crate) fn last_step(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}
