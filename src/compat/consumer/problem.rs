//! A problem that a reader has with a writer's data.

use super::cause::{Cause, Effect};
use super::graph::Part;
use super::messages;
use crate::compat::model::direction::Direction;

/// A problem that a reader has with a writer's data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The effect on the consumer.
    pub effect: Effect,
    /// The dotted path in the reader's names, such as `customer.address.zip`. Empty for the root.
    pub field: String,
    pub(super) part: Part,
    pub(super) cause: Cause,
    /// Whether the latest version writes this field. A default would then only hide the loss.
    pub(super) is_filled: bool,
}

impl Problem {
    /// Describes the problem, to follow the consumer's name:
    /// `reads field "user_id", which this version no longer writes`.
    ///
    /// `writer` names the writer's schema, such as `version 3`. `is_change` means that an earlier version did not have
    /// the problem.
    pub fn describe(&self, writer: &str, is_change: bool) -> String {
        messages::describe(&self.cause, &messages::place(&self.field, self.part), writer, is_change)
    }

    /// Whether the writer lacks the field.
    pub(crate) fn is_missing(&self) -> bool {
        matches!(self.cause, Cause::Missing { .. })
    }

    /// Whether the field is missing only because its Avro record lacks an alias.
    pub(crate) fn has_ignored_alias(&self) -> bool {
        matches!(self.cause, Cause::Missing { record_alias: Some(_), .. })
    }

    /// Whether this is a break, or could be one for a reader that declares less, such as an enum without its default.
    pub(crate) fn may_break_narrower_reader(&self) -> bool {
        self.effect != Effect::Unknown
            || matches!(
                self.cause,
                Cause::OtherMessageRemoved { .. } | Cause::SymbolReplaced { .. } | Cause::TooComplex
            )
    }

    /// Whether the reader may fail on the data, or misread it. A promotion such as long to double does not count, nor
    /// does another logical type: that is the loss which a revert undoes.
    pub(crate) fn may_prevent_reading(&self) -> bool {
        match self.cause {
            Cause::Lossy { .. } | Cause::Meaning { .. } => false,
            Cause::TooComplex | Cause::Opaque { .. } | Cause::Keyword { .. } => true,
            _ => matches!(self.effect, Effect::Undecodable | Effect::Reinterpreted),
        }
    }

    /// Whether some record certainly fails, or is misread.
    pub(crate) fn loses_data(&self) -> bool {
        matches!(self.effect, Effect::Undecodable | Effect::Reinterpreted)
    }

    /// What the newer schema has at this place. It is the reader if the direction is backward.
    pub(crate) fn state(&self, direction: Direction) -> String {
        let newer =
            |reader: &str, writer: &str| if direction == Direction::Backward { reader } else { writer }.to_owned();
        let state = match &self.cause {
            Cause::Type { reader, writer, .. } => newer(reader, &writer.join(",")),
            Cause::Meaning { reader, writer }
            | Cause::Lossy { reader, writer, .. }
            | Cause::ValueName { reader, writer, .. }
            | Cause::AliasCapture { reader, writer }
            | Cause::RecordName { reader, writer, .. } => newer(reader, writer),
            Cause::Values { values, .. } => format!("without {}", values.join(",")),
            Cause::Keyword { keyword, value, .. } => format!("{keyword} {}", value.as_deref().unwrap_or_default()),
            Cause::Missing { .. } | Cause::MayBeOmitted => "required".to_owned(),
            Cause::Forbidden | Cause::KeysForbidden => "forbidden".to_owned(),
            Cause::NoBranch { writer } | Cause::FieldName { writer, .. } => format!("without {writer}"),
            Cause::Repeated { .. } => "singular".to_owned(),
            Cause::Oneof { other } => format!("oneof {other}"),
            Cause::ZeroOmitted { default } => format!("default {default}"),
            _ => String::new(),
        };
        format!("={state}")
    }

    pub(crate) fn is_too_complex(&self) -> bool {
        self.cause == Cause::TooComplex
    }

    /// What the producer can do, such as `keep the field`.
    pub fn producer_fix(&self) -> String {
        messages::producer_fix(&self.cause)
    }

    /// What the consumer can do, such as `give the field a default, or remove it`.
    pub fn consumer_fix(&self) -> String {
        messages::consumer_fix(&self.cause, self.is_filled)
    }
}
