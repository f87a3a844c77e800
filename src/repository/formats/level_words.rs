//! Finds compatibility levels in a file of any tool, without knowing what the file is for. No IO.

use std::sync::LazyLock;

use regex::{Captures, Regex};

use crate::api::Level;

/// The groups are the key and the level.
const PATTERN: &str = r#"(?m)(\w*)\\?["']?[ \t]*[:=][ \t]*\\?["']?((?:BACKWARD|FORWARD|FULL)(?:_TRANSITIVE)?)\\?["']?[ \t]*(?:[,}\];#\r]| -|$)"#;

/// Each level that is the whole value of a key, a variable or a flag, with its byte offset. NONE rejects nothing.
pub fn find_levels(text: &str) -> impl Iterator<Item = (Level, usize)> {
    static LEVEL: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(PATTERN).ok());
    let pattern = LEVEL.iter().filter(|_| ["WARD", "FULL"].iter().any(|word| text.contains(word)));
    let found =
        pattern.flat_map(move |pattern| pattern.captures_iter(text)).filter(|found| !is_of_another_program(found));
    found.filter_map(|found| Some((found[2].parse().ok()?, found.get(2)?.start())))
}

/// Many programs have a setting that can be FULL, and take it from a variable such as BINLOG_ROW_IMAGE.
fn is_of_another_program(found: &Captures<'_>) -> bool {
    let key = &found[1];
    let is_variable = key.contains('_') && !key.contains(char::is_lowercase);
    is_variable && !["COMPAT", "LEVEL", "SCHEMA"].iter().any(|word| key.contains(word))
}

/// Like [`find_levels`], but each level once, and with NONE if a line about compatibility has it.
pub fn possible_levels(text: &str) -> impl Iterator<Item = Level> {
    let mut lines = text.lines().filter(|line| line.contains("NONE")).map(str::to_lowercase);
    let has_none = lines.any(|line| line.contains("compat") || line.contains("level"));
    let named: Vec<_> = find_levels(text).map(|(level, _)| level).collect();
    Level::ALL.into_iter().filter(move |level| named.contains(level) || (has_none && *level == Level::None))
}

pub fn has_level(text: &str) -> bool {
    text.contains("NONE") || find_levels(text).next().is_some()
}

/// The lines that may decide whether a registry accepts a break.
pub fn lines_with_settings(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| {
        has_level(line) || ["LENIENT", "LOGICAL", "replacesFingerprint"].iter().any(|word| line.contains(word))
    })
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::yaml("level: FULL\n", Some(Level::Full))]
    #[case::quoted(r#"{"a": "FORWARD_TRANSITIVE"}"#, Some(Level::ForwardTransitive))]
    #[case::flag("helm upgrade --set level=FULL --wait", Some(Level::Full))]
    #[case::variable("SCHEMA_LEVEL=FULL", Some(Level::Full))]
    #[case::variable_of_a_database("BINLOG_ROW_IMAGE: FULL", None)]
    #[case::firewall("iptables -A FORWARD", None)]
    #[case::longer_word("mode: FULL_SCAN", None)]
    fn a_level_is_a_whole_value(#[case] text: &str, #[case] level: Option<Level>) {
        assert_eq!(find_levels(text).next().map(|(level, _)| level), level);
    }
}
