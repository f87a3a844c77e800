//! The data impact of Protobuf differences. The registry rejects some that lose nothing.

use super::node::scalar_kind;
use super::operands::type_name;
use crate::compat::model::impact::Impact;
use crate::schema::protobuf::{Field, FieldType, Label, Message, Scalar};

/// The data impact of a changed label. Reading singular as repeated, or required as optional, loses nothing.
pub(crate) fn of_labels(reader: &Field, writer: &Field) -> Impact {
    match (reader.label, writer.label) {
        (Some(Label::Repeated), _) | (Some(Label::Optional), Some(Label::Required)) => Impact::None,
        _ => Impact::Certain,
    }
}

/// Returns the data impact of reading a repeated message field as a singular one, which merges the values.
pub(crate) fn of_merging(reader: &Field, writer: &Field) -> Impact {
    let is_repeated = |field: &Field| field.label == Some(Label::Repeated);
    if is_repeated(writer) && !is_repeated(reader) { Impact::Possible } else { Impact::None }
}

/// The data impact for a field that moved out of its oneof, or into another oneof that has no other old field.
pub(crate) fn of_leaving(old: &Field, new: &Field) -> Impact {
    let is_single = matches!(new.label, None | Some(Label::Optional));
    let is_the_same = is_single && type_name(&new.field_type) == type_name(&old.field_type);
    if is_the_same { Impact::None } else { Impact::Possible }
}

/// Wrapper types such as `Int32Value` behave like their scalars. Other well-known types differ even with equal fields.
pub(crate) fn of_well_known(reader: &Message, writer: &Message) -> Impact {
    use Scalar::{Bool, Bytes, Int32, Int64, String, Uint32, Uint64};
    match (single_value(reader), single_value(writer)) {
        (Some(is), Some(was)) if scalar_kind(is) == scalar_kind(was) => match (is, was) {
            (Int64, Int32 | Uint32) | (Uint64, Uint32) | (_, Bool) | (Bytes, String) => Impact::None,
            _ => Impact::Possible,
        },
        _ => Impact::Certain,
    }
}

fn single_value(message: &Message) -> Option<Scalar> {
    match (&message.fields[..], &message.oneofs[..]) {
        ([Field { name, field_type: FieldType::Scalar(scalar), .. }], []) if **name == *"value" => Some(*scalar),
        _ => None,
    }
}

/// The data impact for types of different kinds.
pub(crate) fn of_kinds(reader: &FieldType, writer: &FieldType) -> Impact {
    if may_be_alike(reader, writer) { Impact::Possible } else { Impact::Certain }
}

/// Whether the wire formats may match: a map is a repeated message, and bytes may contain a message.
fn may_be_alike(one: &FieldType, other: &FieldType) -> bool {
    match (one, other) {
        (FieldType::Map(one), FieldType::Map(other)) => may_be_alike(&one.1, &other.1),
        (FieldType::Scalar(scalar), _) | (_, FieldType::Scalar(scalar)) if *scalar != Scalar::Bytes => false,
        _ => true,
    }
}
