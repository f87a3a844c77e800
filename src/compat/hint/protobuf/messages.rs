//! The text of Protobuf hints.

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::protobuf::Rule;

/// Describes the fix for a finding, if there is one. [`crate::compat::hint::protobuf::fix`] applies it.
pub(crate) fn hint(difference: &Finding, direction: Direction) -> Option<String> {
    use Direction::{Backward, Forward};
    let Operands { subject, reader, writer } = &difference.facts;
    let old = match direction {
        Backward => writer,
        Forward => reader,
    };
    let hint = match (difference.rule.of_protobuf()?, direction) {
        (Rule::PackageChanged, _) if old.is_none() => "remove the package declaration".to_owned(),
        (Rule::PackageChanged, _) => format!("keep package \"{old}\""),
        (Rule::RequiredFieldAdded, Backward) | (Rule::RequiredFieldRemoved, Forward) => {
            format!("make {subject} optional")
        }
        // The `renumber` module handles renumbered fields.
        (Rule::OneofFieldRemoved, _) if matches!(reader, Operand::Renumbered(_)) => return None,
        (Rule::OneofFieldRemoved, Backward) if !reader.is_none() => format!("move {subject} back into the oneof"),
        // The field still exists, inside a oneof.
        (Rule::RequiredFieldAdded, Forward) if !writer.is_none() => return None,
        (Rule::MessageRemoved | Rule::RequiredFieldRemoved | Rule::OneofFieldRemoved, Backward)
        | (Rule::RequiredFieldAdded, Forward) => format!("keep {subject}"),
        (Rule::OneofFieldRemoved, Forward) => format!("move {subject} out of the oneof"),
        // The names differ, so restoring the old type would alter a different field.
        _ if difference.names.is_some() => return None,
        (Rule::FieldNamedTypeChanged, _) if reader == writer => return None,
        (Rule::FieldKindChanged | Rule::FieldScalarKindChanged | Rule::FieldNamedTypeChanged, _) => {
            format!("keep type {old} for {subject}, and add a new field for the new type")
        }
        (Rule::FieldNumericLabelChanged, _) => format!("keep {subject} {old}"),
        (Rule::MultipleFieldsMovedToOneof | Rule::FieldMovedToExistingOneof, Backward) if !reader.is_none() => {
            format!("move {reader} out of {subject}")
        }
        _ => return None,
    };
    Some(hint)
}
