//! The messages for Avro findings: element, change, consequence.

use crate::compat::explain::sides::Sides;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operands;
use crate::compat::model::rule::avro::Rule;

/// Renders a finding. `old` names the old schema, such as `version 3`.
pub fn render(finding: &Finding, direction: Direction, old: &str) -> String {
    let (finding, sides) = (finding.reported(), Sides::new(direction, old));
    let change = change(finding, sides);
    match finding.rule.of_avro() {
        Some(Rule::Exception) => format!("{change}, so the registry cannot compare this schema with {old}"),
        _ => format!("{change}, {}", sides.unreadable()),
    }
}

fn change(finding: &Finding, sides: Sides<'_>) -> String {
    let Some(rule) = finding.rule.of_avro() else { return finding.rule.to_string() };
    let Operands { subject, reader, writer } = &finding.facts;
    let no_default = sides.pick("was added without a default", "was removed and had no default");
    match (rule, &finding.because) {
        (Rule::MissingDefault, _) => format!("{subject} {no_default}"),
        (Rule::TypeMismatch, _) if lacks_field(finding) => {
            format!("{subject} {no_default} (the default of {reader} does not count)")
        }
        (Rule::MissingBranch, Some(cause))
            if cause.rule == Rule::NameMismatch.into() || !cause.facts.subject.container().is_root() =>
        {
            format!("in {subject}, {}", change(cause, sides))
        }
        (Rule::MissingBranch, Some(cause)) => format!("in branch {writer} of {subject}, {}", change(cause, sides)),
        (Rule::TypeMismatch, _) if !finding.is_one_of_several => {
            format!("{subject} changed {}", sides.change(reader, writer))
        }
        (Rule::TypeMismatch | Rule::MissingBranch, _) => match sides.direction {
            Direction::Backward => format!("{subject} can no longer be {writer} (now {reader})"),
            Direction::Forward => format!("{subject} can now be {writer} (previously {reader})"),
        },
        (Rule::NameMismatch, _) => {
            let (old, new) = sides.pick((writer, reader), (reader, writer));
            format!("{} \"{old}\" was renamed to \"{new}\"{}", subject.keyword(), sides.pick(" without an alias", ""))
        }
        (Rule::SizeMismatch, _) => format!("{subject} changed {} bytes", sides.change(reader, writer)),
        (Rule::MissingSymbols, _) => {
            format!("{subject} {} {writer} and {} no default", sides.pick("lost", "gained"), sides.pick("has", "had"))
        }
        (Rule::Exception, _) => ambiguity(finding),
    }
}

/// Describes a reader's field that matches several fields of the writer.
pub(crate) fn ambiguity(exception: &Finding) -> String {
    format!("{} matches more than one field by name or alias ({})", exception.facts.subject, exception.facts.writer)
}

/// Whether the finding is a field that the writer does not have under this name.
pub fn lacks_field(Finding { rule, facts: operands, .. }: &Finding) -> bool {
    matches!(rule.of_avro(), Some(Rule::MissingDefault | Rule::TypeMismatch))
        && (operands.writer.is_none() || former_name(operands).is_some())
}

/// The writer's name for a field that appears to be renamed.
pub(crate) fn former_name(operands: &Operands) -> Option<&str> {
    operands.writer.element()?.field_name()
}
