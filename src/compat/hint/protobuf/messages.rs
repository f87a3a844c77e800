//! The text of Protobuf hints.

use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::protobuf::Rule;

/// What would mend it in the schema at hand, where there is such a change; [`crate::compat::hint::protobuf::fix::mended`] makes it.
pub(crate) fn hint(difference: &Finding, direction: Direction) -> Option<String> {
    use Direction::{Backward, Forward};
    let Operands { subject, reader, writer } = &difference.facts;
    let old = match direction {
        Backward => writer,
        Forward => reader,
    };
    let hint = match (difference.rule.of_protobuf()?, direction) {
        (Rule::PackageChanged, _) if old.is_none() => "leave the package out".to_owned(),
        (Rule::PackageChanged, _) => format!("keep package {old}"),
        (Rule::RequiredFieldAdded, Backward) | (Rule::RequiredFieldRemoved, Forward) => {
            format!("make {subject} optional")
        }
        // It has another number: see `renumbered`.
        (Rule::OneofFieldRemoved, _) if matches!(reader, Operand::Renumbered(_)) => return None,
        (Rule::OneofFieldRemoved, Backward) if !reader.is_none() => format!("keep {subject} in it"),
        // It is there, in a oneof.
        (Rule::RequiredFieldAdded, Forward) if !writer.is_none() => return None,
        (Rule::MessageRemoved | Rule::RequiredFieldRemoved | Rule::OneofFieldRemoved, Backward)
        | (Rule::RequiredFieldAdded, Forward) => format!("keep {subject}"),
        (Rule::OneofFieldRemoved, Forward) => format!("declare {subject} outside of the oneof"),
        // What keeps one field would change another one.
        _ if difference.names.is_some() => return None,
        (Rule::FieldNamedTypeChanged, _) if reader == writer => return None,
        (Rule::FieldKindChanged | Rule::FieldScalarKindChanged | Rule::FieldNamedTypeChanged, _) => {
            format!("keep type {old} of {subject}, and give a field of another type its own number")
        }
        (Rule::FieldNumericLabelChanged, _) => format!("keep {subject} {old}"),
        (Rule::MultipleFieldsMovedToOneof | Rule::FieldMovedToExistingOneof, Backward) if !reader.is_none() => {
            format!("leave {reader} outside of {subject}")
        }
        _ => return None,
    };
    Some(hint)
}
