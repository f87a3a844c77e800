//! The text of Avro hints.

use crate::compat::explain::avro::messages::{former_name, lacks_field};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::avro::Rule;

/// Describes the fix for a finding. Covers only edits that [`crate::compat::hint::avro::fix`] can apply, so that hints can be verified.
pub(crate) fn hint(difference: &Finding, direction: Direction) -> Option<String> {
    let Finding { rule, facts: operands, .. } = difference;
    let subject = &difference.facts.subject;
    let (named, reader, writer) = (subject, &operands.reader, &operands.writer);
    Some(match (rule.of_avro()?, direction) {
        (Rule::MissingDefault, Direction::Backward) => match &difference.names {
            Some(names) => format!("add a default to {named}, unless it was renamed from {}", names.1),
            None => format!("add a default to {named}"),
        },
        (Rule::MissingDefault, Direction::Forward) => format!("keep {named}"),
        (Rule::TypeMismatch, Direction::Backward) if lacks_field(difference) => format!("add a default to {named}"),
        (Rule::TypeMismatch, Direction::Forward) if lacks_field(difference) => return None,
        (Rule::TypeMismatch, Direction::Backward) => format!("keep type {writer} for {subject}"),
        (Rule::TypeMismatch, Direction::Forward) => format!("keep type {reader} for {subject}"),
        (Rule::NameMismatch, Direction::Backward) => {
            format!("add alias \"{writer}\" to {subject}{}", different_type_caveat(operands))
        }
        (Rule::NameMismatch, Direction::Forward) => {
            format!("keep the name \"{reader}\"{}", different_type_caveat(operands))
        }
        (Rule::SizeMismatch, Direction::Backward) => format!("keep size {writer} for {subject}"),
        (Rule::SizeMismatch, Direction::Forward) => format!("keep size {reader} for {subject}"),
        (Rule::MissingSymbols, Direction::Backward) => format!("keep {writer} in {subject}"),
        (Rule::MissingSymbols, Direction::Forward) => {
            format!("remove {writer} from {subject} until its readers have a default")
        }
        (Rule::MissingBranch, Direction::Backward) => format!("keep {writer} in {subject}"),
        (Rule::MissingBranch, Direction::Forward) => format!("remove {writer} from {subject}"),
        // Choosing the alias to remove requires the schema text.
        (Rule::Exception, _) => return None,
    })
}

/// Returns a caveat if the short names differ. The types may be compatible but unrelated, and the fix would then cause
/// data to be misread.
pub(crate) fn different_type_caveat(Operands { subject, reader, writer }: &Operands) -> String {
    let is_moved = reader.literal().rsplit('.').next() == writer.literal().rsplit('.').next();
    if is_moved { String::new() } else { format!(", unless it is a different {}", subject.keyword()) }
}

/// Describes a fix for the underlying cause without using the schema text. Skips type mismatches, whose operands
/// describe types incompletely.
pub(crate) fn remedy(difference: &Finding, direction: Direction) -> Option<String> {
    let part = difference.because.as_deref().unwrap_or(difference);
    hint(part, direction).filter(|_| part.rule != Rule::TypeMismatch.into())
}

/// Describes the fix for a field that appears to have been renamed.
pub(crate) fn rename_hint(difference: &Finding, direction: Direction) -> Option<String> {
    let (subject, name) = (&difference.facts.subject, former_name(&difference.facts)?);
    Some(match direction {
        Direction::Backward => format!("add alias \"{name}\" to {subject}"),
        Direction::Forward => format!("keep the name \"{}\"", subject.field_name()?),
    })
}

/// Describes the fix for a new field whose type has no natural empty value.
pub(crate) fn nullable_hint(difference: &Finding, direction: Direction, is_nullable: bool) -> Option<String> {
    let is_new = difference.rule == Rule::MissingDefault.into() && direction == Direction::Backward;
    let named = &difference.facts.subject;
    is_new.then(|| match is_nullable {
        true => format!("put null first in the type of {named} and set its default to null"),
        false => format!("make {named} nullable, with the default null"),
    })
}
