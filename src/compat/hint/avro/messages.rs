//! The text of Avro hints.

use crate::compat::explain::avro::messages::{former_name, lacks_field};
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::avro::Rule;

/// A change of the new schema that mends the difference. Only those are named that [`crate::compat::hint::avro::fix::mended`] can make, so that
/// whoever shows the hint can try it first.
pub(crate) fn hint(difference: &Finding, direction: Direction) -> Option<String> {
    let Finding { rule, facts, .. } = difference;
    let subject = &difference.facts.subject;
    let (named, reader, writer) = (subject, &facts.reader, &facts.writer);
    Some(match (rule.of_avro()?, direction) {
        (Rule::MissingDefault, Direction::Backward) => match &difference.names {
            Some(names) => format!("give {named} a default, unless it is {} under a new name", names.1),
            None => format!("give {named} a default"),
        },
        (Rule::MissingDefault, Direction::Forward) => format!("keep {named}"),
        (Rule::TypeMismatch, Direction::Backward) if lacks_field(difference) => format!("give {named} a default"),
        (Rule::TypeMismatch, Direction::Forward) if lacks_field(difference) => return None,
        (Rule::TypeMismatch, Direction::Backward) => format!("keep {subject} {writer}"),
        (Rule::TypeMismatch, Direction::Forward) => format!("keep {subject} {reader}"),
        (Rule::NameMismatch, Direction::Backward) => {
            format!("give {subject} the alias {writer}{}", unless_another(facts))
        }
        (Rule::NameMismatch, Direction::Forward) => format!("keep the name {reader}{}", unless_another(facts)),
        (Rule::SizeMismatch, Direction::Backward) => format!("keep the size {writer} of {subject}"),
        (Rule::SizeMismatch, Direction::Forward) => format!("keep the size {reader} of {subject}"),
        (Rule::MissingSymbols, Direction::Backward) => format!("keep {writer} in {subject}"),
        (Rule::MissingSymbols, Direction::Forward) => {
            format!("leave {writer} out of {subject} until its readers have a default")
        }
        (Rule::MissingBranch, Direction::Backward) => format!("keep {writer} in {subject}"),
        (Rule::MissingBranch, Direction::Forward) => format!("leave {writer} out of {subject}"),
        // Which of its aliases, only the texts tell.
        (Rule::Exception, _) => return None,
    })
}

/// Types of two names may be two things, also where one reads the other: what was written as one would be taken for the
/// other.
pub(crate) fn unless_another(Operands { subject, reader, writer }: &Operands) -> String {
    let is_moved = reader.literal().rsplit('.').next() == writer.literal().rsplit('.').next();
    if is_moved { String::new() } else { format!(", unless it is another {}", subject.keyword()) }
}

/// The same where no text is at hand: of a whole what mends its part, and no types, of which words leave out much.
pub(crate) fn remedy(difference: &Finding, direction: Direction) -> Option<String> {
    let part = difference.because.as_deref().unwrap_or(difference);
    hint(part, direction).filter(|_| part.rule != Rule::TypeMismatch.into())
}

/// The same for a field that the other side seems to have under another name.
pub(crate) fn hint_at_name(difference: &Finding, direction: Direction) -> Option<String> {
    let (subject, name) = (&difference.facts.subject, former_name(&difference.facts)?);
    Some(match direction {
        Direction::Backward => format!("give {subject} the alias {name}"),
        Direction::Forward => format!("keep the name {}", subject.field_name()?),
    })
}

/// The same for a new field whose type has no value that says nothing, and whether that may be null already.
pub(crate) fn hint_at_nullable(difference: &Finding, direction: Direction, is_nullable: bool) -> Option<String> {
    let is_new = difference.rule == Rule::MissingDefault.into() && direction == Direction::Backward;
    let named = &difference.facts.subject;
    is_new.then(|| match is_nullable {
        true => format!("put null first in the type of {named} and give {named} the default null"),
        false => format!("make {named} nullable, with the default null"),
    })
}
