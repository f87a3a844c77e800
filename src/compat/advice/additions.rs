//! What a change adds that an earlier version may have used for something else. Only that makes history matter.

use super::protobuf::AddedNumbers;
use super::values::added_fields_with_units;
use crate::api::SchemaType;
use crate::compat::consumer::parse;
use crate::compat::model::units;
use crate::schema::{Reading, Reference};

pub(crate) enum Additions {
    ProtobufNumbers(AddedNumbers),
    /// Fields with a unit or scale, and the fields that lead to them.
    Names(Vec<String>),
}

/// A schema's text and its references.
type Text<'a> = (&'a str, &'a [Reference<'a>]);

impl Additions {
    /// None if there are none.
    pub(crate) fn of(schema_type: SchemaType, new: Text<'_>, previous: Text<'_>) -> Option<Additions> {
        if schema_type == SchemaType::Protobuf {
            return AddedNumbers::of(new.0, previous.0).map(Additions::ProtobufNumbers);
        }
        let mut texts = new.1.iter().map(|reference| reference.text).chain([new.0]);
        if !texts.any(units::may_be_declared_in) {
            return None;
        }
        let read = |(text, references): Text<'_>| parse(schema_type, text, references, Reading::Stored).ok();
        let names = added_fields_with_units(&read(new)?, &read(previous)?);
        (!names.is_empty()).then_some(Additions::Names(names))
    }

    pub(crate) fn may_be_in(&self, text: &str) -> bool {
        match self {
            Additions::ProtobufNumbers(numbers) => numbers.may_be_in(text),
            Additions::Names(names) => names.iter().any(|name| text.contains(name)),
        }
    }
}
