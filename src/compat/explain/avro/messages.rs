//! What a difference means, for the person who changed the schema, and what would mend it.

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::avro::Rule;

/// What breaks and for whom: who read old data with the new schema (BACKWARD), or who read new data with the old one
/// (FORWARD). `old` is what the old one is called, such as `version 3`.
pub fn sentence(difference: &Finding, direction: Direction, old: &str) -> String {
    let is_part = difference.whole.is_some();
    let difference = difference.as_told();
    let Some(rule) = difference.rule.of_avro() else { return difference.rule.to_string() };
    let what = match direction {
        Direction::Backward if is_part && rule == Rule::MissingBranch => only_one_left(difference, old),
        Direction::Backward => backward(rule, difference, old),
        Direction::Forward => forward(rule, difference, old),
    };
    let so = match direction {
        _ if rule == Rule::Exception => "so the registry cannot compare them".to_owned(),
        Direction::Backward => format!("so data written with {old} cannot be read"),
        Direction::Forward => format!("so readers with {old} cannot read new data"),
    };
    format!("{what}, {so}")
}

/// The reader is the new schema.
fn backward(rule: Rule, difference: &Finding, old: &str) -> String {
    let facts = &difference.facts;
    let (subject, reader, writer) = (&difference.facts.subject, &facts.reader, &facts.writer);
    match rule {
        Rule::MissingDefault => format!("{subject} is new and has no default"),
        Rule::TypeMismatch if lacks_field(difference) => {
            format!("{subject} is new and has no default of its own; that of {reader} does not count")
        }
        Rule::TypeMismatch => format!("{subject} {} now {reader}, which cannot be read from {writer}", subject.verb()),
        Rule::NameMismatch => format!("{subject} is {writer} in {old} and has no alias for that"),
        Rule::SizeMismatch => format!("{subject} has {reader} bytes, and {writer} in {old}"),
        Rule::MissingSymbols => format!("{subject} lacks {writer} and has no default"),
        Rule::MissingBranch => match &difference.because {
            Some(reason) => format!("{subject} cannot read {writer} as {old} has it ({})", fragment(reason)),
            None => format!("{subject} {} {reader}, which lacks {writer}", subject.verb()),
        },
        Rule::Exception => format!("{subject} matches more than one field of {old} by name and alias ({writer})"),
    }
}

/// The reader is the new schema, and no union any more.
fn only_one_left(difference: &Finding, old: &str) -> String {
    let (subject, Operands { reader, writer, .. }) = (&difference.facts.subject, &difference.facts);
    format!("{subject} may be {writer} in {old}, and {} only {reader} now", subject.verb())
}

/// The reader is the schema of the old version.
fn forward(rule: Rule, difference: &Finding, old: &str) -> String {
    let facts = &difference.facts;
    let (subject, reader, writer) = (&difference.facts.subject, &facts.reader, &facts.writer);
    match rule {
        Rule::MissingDefault => format!("{subject} is gone and has no default in {old}"),
        Rule::TypeMismatch if lacks_field(difference) => {
            format!("{subject} is gone and has no default of its own in {old}; that of {reader} does not count")
        }
        Rule::TypeMismatch if difference.is_one_of_several => {
            format!("{subject} may now be {writer}, which cannot be read as {reader}")
        }
        Rule::TypeMismatch => format!("{subject} {} now {writer}, which cannot be read as {reader}", subject.verb()),
        Rule::NameMismatch => format!("{subject} is now {writer}, and {old} has no alias for that"),
        Rule::SizeMismatch => format!("{subject} has now {writer} bytes, and {reader} in {old}"),
        Rule::MissingSymbols => {
            format!("{subject} has now {writer}, which {old} lacks without a default")
        }
        Rule::MissingBranch => match &difference.because {
            Some(reason) => {
                format!("{subject} may hold the new {writer}, which {old} cannot read ({})", fragment(reason))
            }
            None => format!("{subject} may now be {writer}, and {} only {reader} in {old}", subject.verb()),
        },
        Rule::Exception => {
            format!("{subject} of {old} matches more than one field by name and alias ({writer})")
        }
    }
}

/// Where a field that matches more than one makes the registry fail instead of answering.
pub(crate) fn ambiguity(exception: &Finding) -> String {
    let (subject, matched) = (&exception.facts.subject, &exception.facts.writer);
    format!("{subject} matches more than one field by name and alias ({matched})")
}

/// The same in few words, as the reason of another difference. Says neither which schema is old nor what follows.
fn fragment(difference: &Finding) -> String {
    let Some(rule) = difference.rule.of_avro() else { return difference.rule.to_string() };
    let facts = &difference.facts;
    let (subject, reader, writer) = (&difference.facts.subject, &facts.reader, &facts.writer);
    match rule {
        Rule::MissingDefault => format!("{subject} has no default, and the writer lacks it"),
        Rule::TypeMismatch if lacks_field(difference) => format!("{subject} has no default, and the writer lacks it"),
        Rule::TypeMismatch => {
            format!("{subject} {} {reader} for the reader and {writer} for the writer", subject.verb())
        }
        Rule::NameMismatch => format!("{subject} has no alias {writer}"),
        Rule::SizeMismatch => format!("{subject} has {reader} bytes for the reader and {writer} for the writer"),
        Rule::MissingSymbols => format!("{subject} of the reader lacks {writer} and has no default"),
        Rule::Exception => format!("{subject} matches more than one field of the writer ({writer})"),
        Rule::MissingBranch => {
            format!("{subject} {} {reader} for the reader, which lacks {writer}", subject.verb())
        }
    }
}

/// Whether it is about a field that the writer lacks, under this name at least.
pub fn lacks_field(Finding { rule, facts, .. }: &Finding) -> bool {
    let is_told_so = matches!(rule.of_avro(), Some(Rule::MissingDefault | Rule::TypeMismatch));
    is_told_so && (facts.writer.is_none() || former_name(facts).is_some())
}

/// What a field that the writer lacks is called there by all appearances.
pub(crate) fn former_name(facts: &Operands) -> Option<&str> {
    facts.writer.element()?.field_name()
}
