//! Finds the places of values in registrar.yaml, for the findings about them.

use std::collections::HashMap;

use serde::Deserialize;
use serde_saphyr::Spanned;

use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::Position;
use crate::repository::formats::yaml;

/// A value that a finding can point to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Place {
    Releases,
    FailOn(String),
    /// The `files` of a rule.
    Rule(String),
    /// The subject of an override or an acknowledgement.
    Subject(String),
    AcknowledgedCode(String),
}

#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct Keys {
    releases: Option<Spanned<String>>,
    #[serde(deserialize_with = "yaml::list")]
    fail_on: Vec<Spanned<String>>,
    #[serde(deserialize_with = "yaml::list")]
    rules: Vec<Entry>,
    #[serde(deserialize_with = "yaml::list")]
    overrides: Vec<Entry>,
    #[serde(deserialize_with = "yaml::list")]
    acknowledge: Vec<Entry>,
}

#[derive(Deserialize)]
struct Entry {
    files: Option<Spanned<String>>,
    subject: Option<Spanned<String>>,
    code: Option<Spanned<String>>,
}

pub struct Places {
    file: String,
    /// The first occurrence of each value.
    positions: HashMap<Place, Position>,
}

impl Places {
    pub fn read(file: String, text: &str) -> Places {
        let keys: Keys = yaml::read(text).unwrap_or_default();
        let mut positions = HashMap::new();
        let mut add = |value: fn(String) -> Place, found: Option<Spanned<String>>| {
            if let Some(found) = found {
                positions.entry(value(found.value)).or_insert_with(|| position_in_quotes(found.defined, text));
            }
        };
        add(|_| Place::Releases, keys.releases);
        keys.fail_on.into_iter().for_each(|word| add(Place::FailOn, Some(word)));
        keys.rules.into_iter().for_each(|rule| add(Place::Rule, rule.files));
        for entry in keys.overrides.into_iter().chain(keys.acknowledge) {
            add(Place::Subject, entry.subject);
            add(Place::AcknowledgedCode, entry.code);
        }
        Places { file, positions }
    }

    /// The start of the file if it lacks the value.
    pub fn of(&self, value: Place) -> Location {
        let position = self.positions.get(&value).copied().unwrap_or(Position { line: 1, column: 1 });
        Location { file: self.file.clone(), position }
    }
}

/// The position of a value's first character, which follows any opening quote.
fn position_in_quotes(at: serde_saphyr::Location, text: &str) -> Position {
    let rest = at.span().byte_offset().and_then(|offset| text.get(offset as usize..));
    let is_quoted = rest.is_some_and(|rest| rest.starts_with(['"', '\'']));
    Position { line: at.line() as usize, column: at.column() as usize + usize::from(is_quoted) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "# b.avsc is old
exclude: [b.avsc]
rules:
  - {files: a/b.avsc, subject: orders}
  - files: b.avsc
  - {subject: é, files: \"c.avsc\"}
acknowledge:
  - {subject: orders, code: Renamed, reason: why}
";

    #[rstest::rstest]
    #[case::not_in_a_comment_or_another_key(Place::Rule("b.avsc".into()), 5, 12)]
    #[case::quoted(Place::Rule("c.avsc".into()), 6, 26)]
    #[case::not_in_a_rule(Place::Subject("orders".into()), 8, 15)]
    #[case::absent(Place::Releases, 1, 1)]
    fn value_is_found_under_its_key(#[case] value: Place, #[case] line: usize, #[case] column: usize) {
        let position = Places::read(String::new(), TEXT).of(value).position;
        assert_eq!((position.line, position.column), (line, column));
    }
}
