//! Decides whether a consumer can read the versions in its data. Pure.

use super::fault::Fault;
use super::source::ConsumerSchema;
use crate::api::{Level, ReadProblemStatus, SchemaConsumerSpec};
use crate::codes::Code;
use crate::compat::consumer::{Effect, Problem, breaks, problems};
use crate::compat::formats::{Parsed, Unreadable};
use crate::findings::Phrase;
use crate::findings::Warning;
use crate::reconcile::common::messages::versions;
use crate::reconcile::one_line;
use crate::schema::{Version, is_plainly_another_type};

/// Bounds the work and the output for a long history.
const MAX_FINDINGS: usize = 100;

/// One version of the subject.
pub struct Writer {
    pub version: Version,
    /// Its name in messages.
    pub name: String,
    /// The version's schema, or why it could not be read.
    pub source: Result<ConsumerSchema, String>,
}

#[derive(Clone, Debug, Default)]
pub struct Readability {
    /// Newest version first. A problem that several versions share is listed once.
    pub problems: Vec<ReadProblemStatus>,
    pub advice: Vec<Warning>,
    /// Whether the latest version lacks a field that the consumer declares.
    pub lacks_field: bool,
    /// Those of these fields that an earlier version wrote.
    pub lost: Vec<LostField>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct LostField {
    pub field: String,
    /// The name of the last version that wrote it.
    pub written_by: String,
}

/// The versions in a consumer's data, oldest first. Fails if the subject or a version that the spec names is missing.
pub fn versions_in_data<'a>(
    spec: &SchemaConsumerSpec,
    subject: &str,
    live: &'a [Version],
    level: Option<Level>,
) -> Result<&'a [Version], Fault> {
    let Some(last) = live.len().checked_sub(1) else { return Err(Fault::SubjectMissing(subject.to_owned())) };
    let position = |field, version: i32| {
        live.iter().position(|listed| listed.number() == i64::from(version)).ok_or_else(|| Fault::VersionMissing {
            field,
            version,
            live: describe_versions(live),
        })
    };
    spec.version.map(|version| position("version", version)).transpose()?;
    let first = match spec.oldest_version {
        Some(oldest) => position("oldestVersion", oldest)?,
        None if level.is_some_and(Level::is_transitive) => 0,
        None => last,
    };
    Ok(&live[first..])
}

/// `version 3`, or `versions 1, 2, 3`.
pub fn describe_versions(all: &[Version]) -> String {
    format!("version{} {}", if all.len() == 1 { "" } else { "s" }, versions(all))
}

/// Parses a consumer's schema. Fails if it is invalid, or has another format than the subject's latest version.
pub fn parse_reader(reader: &ConsumerSchema, latest: Option<&ConsumerSchema>) -> Result<Parsed, Fault> {
    let parsed =
        reader.parse().map_err(|error| match (is_plainly_another_type(reader.schema_type, &reader.text), error) {
            (Some(other), _) => Fault::InvalidText(other.to_string()),
            (None, Unreadable::Undefined(why) | Unreadable::Elsewhere(why)) => Fault::Undefined(why),
            (None, error) => Fault::InvalidText(error.to_string()),
        })?;
    match latest.map(|latest| latest.schema_type).filter(|format| *format != reader.schema_type) {
        Some(writer) => Err(Fault::OtherType { reader: reader.schema_type, writer }),
        None => Ok(parsed),
    }
}

/// Checks a consumer against its versions, which are listed oldest first. `earlier` are the versions before
/// the latest, newest first, as far as they are known.
pub fn check(reader: &ConsumerSchema, writers: &[Writer], earlier: &[Writer]) -> Result<Readability, Fault> {
    let reader = parse_reader(reader, writers.last().and_then(|writer| writer.source.as_ref().ok()))?;
    let (mut found, mut seen) = (Readability::default(), Vec::<Problem>::new());
    for (age, writer) in writers.iter().rev().enumerate() {
        if seen.len() >= MAX_FINDINGS && !found.problems.is_empty() {
            break;
        }
        let parsed = writer
            .source
            .as_ref()
            .map_err(Clone::clone)
            .and_then(|source| source.parse().map_err(|why| why.to_string()));
        let parsed = match parsed {
            Ok(parsed) => parsed,
            Err(why) => {
                let message = format!("{} was not checked: {why}", writer.name);
                found.advice.push(advice(Code::MayBeUnreadable, &message, ""));
                continue;
            }
        };
        let all = problems(&reader, &parsed);
        if age == 0 {
            found.lacks_field = all.iter().any(|problem| problem.is_missing() || problem.effect == Effect::Unfilled);
            found.lost = lost_fields(&reader, earlier, &parsed);
        }
        for problem in all {
            let lost = found.lost.iter().find(|lost| age == 0 && lost.field == problem.field);
            let written_by = lost.map(|lost| lost.written_by.clone());
            if !seen.contains(&problem) && found.add(&problem, writer, age == 0, written_by.as_deref()) {
                seen.push(problem);
            }
        }
    }
    Ok(found)
}

/// The reader's fields that one of the `earlier` versions writes, and the latest one does not.
fn lost_fields(reader: &Parsed, earlier: &[Writer], latest: &Parsed) -> Vec<LostField> {
    let mut lost: Vec<LostField> = Vec::new();
    for writer in earlier {
        let Some(parsed) = writer.source.as_ref().ok().and_then(|source| source.parse().ok()) else { continue };
        for problem in breaks(reader, Some(&parsed), latest) {
            let is_absent = problem.is_missing() || problem.effect == Effect::Unfilled;
            if is_absent && lost.iter().all(|known| known.field != problem.field) {
                lost.push(LostField { field: problem.field, written_by: writer.name.clone() });
            }
        }
    }
    lost
}

/// What to do about a field that receives no value. `written_by` is an earlier version that wrote it.
fn unfilled_remedy(problem: &Problem, written_by: Option<&str>) -> String {
    match written_by {
        _ if problem.has_ignored_alias() => problem.consumer_fix(),
        Some(version) => {
            format!("{version} still wrote it, so read its new name if it was renamed, or else stop using it")
        }
        None => "that is expected if the producer is about to add it; otherwise check whether it has another name"
            .to_owned(),
    }
}

impl Readability {
    /// Adds a problem to the result. Returns false if it is ignored.
    fn add(&mut self, problem: &Problem, writer: &Writer, is_latest: bool, written_by: Option<&str>) -> bool {
        let message = format!("this consumer {}", problem.describe(&writer.name, false));
        match problem.effect {
            // Older data normally lacks newer fields.
            Effect::Unfilled if !is_latest => return false,
            Effect::Unfilled => {
                let message = format!("{message}, so it receives no value; {}", unfilled_remedy(problem, written_by));
                self.advice.push(advice(Code::FieldNotWritten, &message, &problem.field));
            }
            Effect::Unknown => self.advice.push(advice(Code::MayBeUnreadable, &message, &problem.field)),
            Effect::Undecodable | Effect::Reinterpreted => {
                let or_skip = if is_latest { "" } else { "; if no such data remains, set a higher spec.oldestVersion" };
                self.problems.push(ReadProblemStatus {
                    field: field_name(&problem.field),
                    fix: one_line(&format!("{}{or_skip}", problem.consumer_fix()), 300),
                    message: one_line(&message, 400),
                    version: writer.version.number(),
                });
            }
        }
        true
    }

    /// The first problem with its fix, and the number of others.
    pub fn first_problem(&self) -> Option<String> {
        let (first, others) = self.problems.split_first()?;
        let more = if others.is_empty() { String::new() } else { format!(" (and {} more)", others.len()) };
        Some(format!("{}; {}{more}", first.message, first.fix))
    }
}

/// A field's path for status. None for the schema as a whole.
pub fn field_name(field: &str) -> Option<String> {
    Some(one_line(field, 200)).filter(|field| !field.is_empty())
}

pub fn advice(code: Code, message: impl Phrase, field: &str) -> Warning {
    Warning::new(code, message).at(field_name(field)).within(500)
}
