//! The verdict of a level on the texts of a history.

use crate::stress::histories::registry::{State, Version};
use crate::stress::histories::subjects::Subject;
use crate::stress::histories::texts::FieldType;

/// The live version against which a candidate violates a level, if any.
pub fn violated<'a>(state: &'a State, subject: Subject, candidate: &Version, level: &str) -> Option<&'a Version> {
    first_unread(state, subject, candidate, level, |reader, writer| reader.can_read(writer, subject.format))
}

/// The live version against which a candidate loses data, if any: a narrow reader truncates wide values.
pub fn truncated<'a>(state: &'a State, subject: Subject, candidate: &Version, level: &str) -> Option<&'a Version> {
    first_unread(state, subject, candidate, level, |reader, writer| {
        (reader, writer) != (FieldType::Narrow, FieldType::Wide)
    })
}

fn first_unread<'a>(
    state: &'a State,
    subject: Subject,
    candidate: &Version,
    level: &str,
    reads: impl Fn(FieldType, FieldType) -> bool,
) -> Option<&'a Version> {
    let content = state.of(subject);
    let property = content.setting("compatibilityGroup").as_str().map(|name| format!("/properties/{name}"));
    let group = |version: &Version| version.entries.get(property.as_ref()?).cloned();
    let field_types = |version: &Version| {
        let shared = subject.referent().zip(version.referent).and_then(|(it, number)| state.of(it).version(number));
        [Some(version), shared].into_iter().flatten().map(|it| it.text.field_type).collect::<Vec<_>>()
    };
    let can_read = |reader: &Version, writer: &Version| {
        let mut pairs = field_types(reader).into_iter().zip(field_types(writer));
        pairs.all(|(reader, writer)| reads(reader, writer))
    };
    let passes = |old: &Version| match level.trim_end_matches("_TRANSITIVE") {
        "BACKWARD" => can_read(candidate, old),
        "FORWARD" => can_read(old, candidate),
        "FULL" => can_read(candidate, old) && can_read(old, candidate),
        _ => true,
    };
    let compared = if level.ends_with("_TRANSITIVE") { usize::MAX } else { 1 };
    content.live.iter().rev().filter(|it| group(it) == group(candidate)).take(compared).find(|it| !passes(it))
}
