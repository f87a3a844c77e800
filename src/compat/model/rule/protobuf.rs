//! Confluent's Protobuf difference types.

use crate::compat::model::impact::Impact;
use Verdict::{Breaks, Harmless, Refused};

/// A difference type of Confluent's Protobuf checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Rule {
    PackageChanged,
    MessageAdded,
    MessageRemoved,
    MessageMoved,
    EnumAdded,
    EnumRemoved,
    EnumConstAdded,
    EnumConstChanged,
    EnumConstRemoved,
    FieldAdded,
    FieldRemoved,
    RequiredFieldAdded,
    RequiredFieldRemoved,
    FieldNameChanged,
    FieldKindChanged,
    FieldScalarKindChanged,
    FieldNamedTypeChanged,
    FieldNumericLabelChanged,
    FieldStringOrBytesLabelChanged,
    OneofAdded,
    OneofRemoved,
    OneofFieldAdded,
    OneofFieldRemoved,
    OneofFieldMovedToTopLevel,
    MultipleFieldsMovedToOneof,
    FieldMovedToExistingOneof,
}

/// The registry's verdict on a rule, and whether data is affected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Breaks,
    /// Rejected, although no data is lost.
    Refused,
    Harmless,
}

impl Rule {
    /// The rule's name as the registry writes it.
    pub fn name(self) -> &'static str {
        self.row().0
    }

    /// Whether the registry rejects it.
    pub fn breaks(self) -> bool {
        self.row().1 != Harmless
    }

    /// The default data impact, if it is breaking.
    pub fn impact(self) -> Impact {
        if self.row().1 == Refused { Impact::None } else { Impact::Certain }
    }

    /// Whether it is about which oneof a field is in.
    pub fn is_about_oneofs(self) -> bool {
        matches!(
            self,
            Rule::OneofAdded
                | Rule::OneofRemoved
                | Rule::OneofFieldAdded
                | Rule::OneofFieldRemoved
                | Rule::OneofFieldMovedToTopLevel
                | Rule::MultipleFieldsMovedToOneof
                | Rule::FieldMovedToExistingOneof
        )
    }

    fn row(self) -> (&'static str, Verdict) {
        match self {
            Rule::PackageChanged => ("PACKAGE_CHANGED", Refused),
            Rule::MessageAdded => ("MESSAGE_ADDED", Harmless),
            Rule::MessageRemoved => ("MESSAGE_REMOVED", Breaks),
            Rule::MessageMoved => ("MESSAGE_MOVED", Harmless),
            Rule::EnumAdded => ("ENUM_ADDED", Harmless),
            Rule::EnumRemoved => ("ENUM_REMOVED", Harmless),
            Rule::EnumConstAdded => ("ENUM_CONST_ADDED", Harmless),
            Rule::EnumConstChanged => ("ENUM_CONST_CHANGED", Harmless),
            Rule::EnumConstRemoved => ("ENUM_CONST_REMOVED", Harmless),
            Rule::FieldAdded => ("FIELD_ADDED", Harmless),
            Rule::FieldRemoved => ("FIELD_REMOVED", Harmless),
            Rule::RequiredFieldAdded => ("REQUIRED_FIELD_ADDED", Breaks),
            Rule::RequiredFieldRemoved => ("REQUIRED_FIELD_REMOVED", Refused),
            Rule::FieldNameChanged => ("FIELD_NAME_CHANGED", Harmless),
            Rule::FieldKindChanged => ("FIELD_KIND_CHANGED", Breaks),
            Rule::FieldScalarKindChanged => ("FIELD_SCALAR_KIND_CHANGED", Breaks),
            Rule::FieldNamedTypeChanged => ("FIELD_NAMED_TYPE_CHANGED", Breaks),
            Rule::FieldNumericLabelChanged => ("FIELD_NUMERIC_LABEL_CHANGED", Breaks),
            Rule::FieldStringOrBytesLabelChanged => ("FIELD_STRING_OR_BYTES_LABEL_CHANGED", Harmless),
            Rule::OneofAdded => ("ONEOF_ADDED", Harmless),
            Rule::OneofRemoved => ("ONEOF_REMOVED", Harmless),
            Rule::OneofFieldAdded => ("ONEOF_FIELD_ADDED", Harmless),
            Rule::OneofFieldRemoved => ("ONEOF_FIELD_REMOVED", Breaks),
            Rule::OneofFieldMovedToTopLevel => ("ONEOF_FIELD_MOVED_TO_TOP_LEVEL", Harmless),
            Rule::MultipleFieldsMovedToOneof => ("MULTIPLE_FIELDS_MOVED_TO_ONEOF", Breaks),
            Rule::FieldMovedToExistingOneof => ("FIELD_MOVED_TO_EXISTING_ONEOF", Breaks),
        }
    }
}
