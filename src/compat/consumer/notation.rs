//! A compact notation for consumer tests.

use super::{Parsed, Problem, breaks, fields, parse, problems};
use crate::api::SchemaType;
use crate::schema::Reading;

pub(super) fn parsed(schema_type: SchemaType, text: &str) -> Parsed {
    parse(schema_type, text, &[], Reading::Stored).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Effects and fields: `Unfilled a.b, Unknown c`.
pub(super) fn summary(problems: &[Problem]) -> String {
    let lines: Vec<String> = problems.iter().map(|it| format!("{:?} {}", it.effect, it.field)).collect();
    lines.iter().map(|line| line.trim_end()).collect::<Vec<_>>().join(", ")
}

/// The summary of a change's breaks.
pub(super) fn broken(read: fn(&str) -> Parsed, [reader, latest, candidate]: [&str; 3]) -> String {
    summary(&breaks(&read(reader), Some(&read(latest)), &read(candidate)))
}

/// Returns the description and both fixes of the reader's only problem with the writer. Asserts that the `fixed` reader
/// does not have it.
pub(super) fn explained(read: fn(&str) -> Parsed, [reader, writer, fixed]: [&str; 3]) -> [String; 3] {
    let found = problems(&read(reader), &read(writer));
    let [problem] = found.as_slice() else { panic!("{found:#?}") };
    let left = problems(&read(fixed), &read(writer));
    assert!(left.iter().all(|it| it.effect == super::Effect::Unfilled && it.effect != problem.effect), "{left:#?}");
    [problem.describe("this version", true), problem.producer_fix(), problem.consumer_fix()]
}

/// Paths and types: `a: string, b: int`.
pub(super) fn listing(writer: &Parsed) -> String {
    let lines: Vec<String> = fields(writer).all.iter().map(|it| format!("{}: {}", it.path, it.type_name)).collect();
    lines.join(", ")
}
