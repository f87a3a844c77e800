//! Recognises the same finding in two comparisons.
//!
//! A path does not: `/fields/2` shifts when an unrelated field is added. A message does not either, since it is reworded.

use std::fmt::{self, Display};

use sha2::{Digest, Sha256};

use super::direction::Direction;
use super::finding::Finding;
use super::operands::Operands;
use super::rule::{Rule, avro};

/// A digest of the names and values that a finding is about. Users copy it into acknowledgements, so it must not change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct FindingId([u8; 8]);

impl FindingId {
    pub(crate) fn of(parts: &[&dyn Display]) -> FindingId {
        let mut digest = Sha256::new();
        for part in parts {
            digest.update(format!("{part}\0"));
        }
        let digest = digest.finalize();
        FindingId(std::array::from_fn(|index| digest[index]))
    }

    pub(crate) fn of_all(parts: impl Iterator<Item = impl Display>) -> FindingId {
        FindingId::of(&[&Vec::from_iter(parts.map(|part| part.to_string())).join(",")])
    }

    pub(crate) fn of_operands(kind: &dyn Display, Operands { subject, reader, writer }: &Operands) -> FindingId {
        FindingId::of(&[kind, subject, reader, writer])
    }

    pub(crate) fn of_violation(finding: &Finding, direction: Direction) -> FindingId {
        let is_backward = direction == Direction::Backward;
        FindingId::of(&[&finding.rule, &is_backward, &FindingId::of_cause(finding)])
    }

    /// Leaves out the other branches of a union, which may change while the break stays.
    fn of_cause(finding: &Finding) -> FindingId {
        let finding = finding.reported();
        let Finding { rule, facts, .. } = finding;
        match (finding.reason(), &finding.names) {
            (Some(cause), _) => FindingId::of(&[&facts.subject, &FindingId::of_cause(cause)]),
            // The default is missing whatever the field's type is.
            _ if *rule == Rule::Avro(avro::Rule::MissingDefault) => FindingId::of(&[rule, &facts.subject]),
            (None, Some(names)) => FindingId::of(&[&FindingId::of_operands(rule, facts), &names.0, &names.1]),
            (None, None) => FindingId::of_operands(rule, facts),
        }
    }
}

impl Display for FindingId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&hex::encode(self.0))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compat::model::element::Element;

    fn changed_type(path: &str, field: &str, new: &str) -> FindingId {
        let operands = Operands::new(Element::field(field, None), new, "int");
        let finding = Finding::new(avro::Rule::TypeMismatch, path.to_owned(), true, operands);
        FindingId::of_violation(&finding, Direction::Backward)
    }

    #[test]
    fn violation_is_recognised_by_its_field_and_types_at_any_position() {
        let id = changed_type("/fields/0/type", "id", "string");
        assert_eq!(changed_type("/fields/1/type", "id", "string"), id);
        assert_ne!(changed_type("/fields/0/type", "other", "string"), id);
        assert_ne!(changed_type("/fields/0/type", "id", "bytes"), id);
    }

    #[test]
    fn id_in_an_acknowledgement_stays_valid() {
        assert_eq!(changed_type("/fields/0/type", "id", "string").to_string(), "6eb8733c7064024b");
    }
}
