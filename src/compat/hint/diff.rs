//! Shows a verified fix as a few lines of a diff.

use std::collections::HashSet;

use serde_json::Value;

use crate::api::SchemaType;

const MAX_LINES: usize = 8;

/// The limit on the characters of a line, after its unchanged ends were shortened.
const MAX_LENGTH: usize = 160;

/// How many unchanged characters stay on each side of an edit in a long line.
const CONTEXT: usize = 24;

/// The lines that turn `text` into `fixed`, each starting with -, + or a space. `old` is the earlier version.
///
/// Empty if the edit is large, or has a default that only the schema's author can choose.
pub fn of_fix(schema_type: SchemaType, old: &str, text: &str, fixed: &str) -> Vec<String> {
    if schema_type == SchemaType::Protobuf {
        return changed_lines(text, fixed);
    }
    let [Ok(old_value), Ok(value), Ok(fixed_value)] = [old, text, fixed].map(serde_json::from_str::<Value>) else {
        return Vec::new();
    };
    let known: HashSet<_> = defaults(&old_value, "").into_iter().chain(defaults(&value, "")).collect();
    if !defaults(&fixed_value, "").iter().all(|default| known.contains(default)) {
        return Vec::new();
    }
    // A fixed JSON Schema has lost its formatting.
    if schema_type == SchemaType::Json {
        // Without the commas, a new or removed last member changes no other line.
        let [text, fixed] = [&value, &fixed_value].map(|value| format!("{value:#}").replace(",\n", "\n"));
        changed_lines(&text, &fixed)
    } else {
        changed_lines(text, fixed)
    }
}

/// Each default other than null, with the name of its field or property.
fn defaults<'a>(value: &'a Value, key: &'a str) -> Vec<(&'a str, &'a Value)> {
    match value {
        Value::Array(items) => items.iter().flat_map(|item| defaults(item, key)).collect(),
        Value::Object(members) => {
            let own = members.get("default").filter(|default| !default.is_null());
            let name = value["name"].as_str().unwrap_or(key);
            members
                .iter()
                .flat_map(|(key, member)| defaults(member, key))
                .chain(own.map(|default| (name, default)))
                .collect()
        }
        _ => Vec::new(),
    }
}

fn changed_lines(text: &str, fixed: &str) -> Vec<String> {
    let [text, fixed] = [text, fixed].map(|text| text.replace('\t', "    "));
    let [before, after] = [&text, &fixed].map(|text| text.lines().collect::<Vec<_>>());
    let (start, end) = common_ends(&before, &after);
    let [removed, added] = [&before, &after].map(|lines| &lines[start..lines.len() - end]);
    if removed.len() + added.len() > MAX_LINES {
        return Vec::new();
    }

    let lines = if let ([removed], [added]) = (removed, added) {
        edit_within_line(removed.trim(), added.trim())
    } else {
        // The line before an insertion shows where it belongs.
        let context = if removed.is_empty() { &before[start.saturating_sub(1)..start] } else { &[] };
        let all = [(' ', context), ('-', removed), ('+', added)];
        let signed: Vec<_> =
            all.into_iter().flat_map(|(sign, lines)| lines.iter().map(move |line| (sign, *line))).collect();
        let indent = signed.iter().filter_map(|(_, line)| line.find(|letter| letter != ' ')).min().unwrap_or_default();
        signed.iter().map(|(sign, line)| format!("{sign} {}", line.get(indent..).unwrap_or_default())).collect()
    };
    if lines.iter().all(|line| line.chars().count() <= MAX_LENGTH) { lines } else { Vec::new() }
}

fn edit_within_line(removed: &str, added: &str) -> Vec<String> {
    let [before, after] = [removed, added].map(|line| line.chars().collect::<Vec<_>>());
    let is_long = before.len().max(after.len()) > MAX_LENGTH / 2;
    let (start, end) = if is_long { common_ends(&before, &after) } else { (0, 0) };
    let [start, end] = [start, end].map(|common| common.saturating_sub(CONTEXT));
    let ellipsis = |omitted: usize| if omitted > 0 { "…" } else { "" };
    let shown = |(sign, line): (char, Vec<char>)| {
        format!("{sign} {}{}{}", ellipsis(start), String::from_iter(&line[start..line.len() - end]), ellipsis(end))
    };
    [('-', before), ('+', after)].map(shown).into()
}

/// The lengths of the common start, and of the common end after it.
fn common_ends<T: PartialEq>(one: &[T], other: &[T]) -> (usize, usize) {
    let start = one.iter().zip(other).take_while(|(one, other)| one == other).count();
    let end =
        one[start..].iter().rev().zip(other[start..].iter().rev()).take_while(|(one, other)| one == other).count();
    (start, end)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::null_is_not_invented("{}", r#"{"default":null}"#, r#"- {}|+ {"default":null}"#)]
    #[case::invented_default("{}", r#"{"default":0}"#, "")]
    #[case::default_of_the_old_version("{}", r#"{"default":7}"#, r#"- {}|+ {"default":7}"#)]
    #[case::insertion("[\r\n  1,\r\n  3]", "[\r\n  1,\n  2,\r\n  3]", "  1,|+ 2,")]
    #[case::too_many_lines("[]", "[\n1,\n2,\n3,\n4,\n5,\n6,\n7]", "")]
    fn diff(#[case] text: &str, #[case] fixed: &str, #[case] expected: &str) {
        assert_eq!(of_fix(SchemaType::Avro, r#"{"default":7}"#, text, fixed).join("|"), expected);
    }

    #[test]
    fn removed_last_item_is_one_line() {
        let (old, text) = (r#"{"required":["a"]}"#, r#"{"required":["a","b"]}"#);
        assert_eq!(of_fix(SchemaType::Json, old, text, old), [r#"- "b""#]);
    }

    #[test]
    fn long_line_is_shortened_around_the_edit() {
        let line = |middle: &str, length| format!("{0}{middle}{0}", "é".repeat(length));
        assert_eq!(changed_lines(&line("a", 500), &line("b", 500))[1], format!("+ …{}…", line("b", CONTEXT)));
    }
}
