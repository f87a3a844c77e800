//! Determines the values that are lost or altered between wire-compatible types.

use std::collections::HashMap;

use crate::compat::check::protobuf::node::{ScalarKind, scalar_kind};
use crate::schema::protobuf::{Body, Enum, FieldType, Named, Scalar, Schema};

/// A field type with its name resolved to an enum or message.
#[derive(Clone, Copy)]
pub(crate) enum ResolvedType<'a> {
    Scalar(Scalar),
    Enum(&'a str, &'a Enum),
    Message(&'a str),
    Map(&'a FieldType, &'a FieldType),
}

impl<'a> ResolvedType<'a> {
    pub(crate) fn of(field_type: &'a FieldType, schema: &'a Schema) -> ResolvedType<'a> {
        match field_type {
            FieldType::Scalar(scalar) => ResolvedType::Scalar(*scalar),
            FieldType::Map(entry) => ResolvedType::Map(&entry.0, &entry.1),
            FieldType::Named(named) => ResolvedType::named(named, schema),
        }
    }

    fn named(named: &'a Named, schema: &'a Schema) -> ResolvedType<'a> {
        let Some(target) = named.target else { return ResolvedType::Message(&named.written) };
        let (declaring, id) = schema.target(target);
        let definition = declaring.get(id);
        match &definition.body {
            Body::Enum(constants) => ResolvedType::Enum(&definition.local_name, constants),
            Body::Message(_) => ResolvedType::Message(&definition.local_name),
        }
    }

    /// Describes the type for use in a message.
    pub(crate) fn describe(&self) -> String {
        match self {
            ResolvedType::Scalar(scalar) => scalar.keyword().to_owned(),
            ResolvedType::Enum(name, _) => format!("enum \"{name}\""),
            ResolvedType::Message(name) => (*name).to_owned(),
            ResolvedType::Map(key, value) => format!("map<{}, {}>", type_name(key), type_name(value)),
        }
    }

    /// Whether both types have the same keyword or name.
    pub(crate) fn is_same(&self, other: &ResolvedType<'_>) -> bool {
        self.describe() == other.describe()
    }

    /// Whether the registry considers the types wire-compatible.
    pub(crate) fn is_wire_compatible(&self, other: &ResolvedType<'_>) -> bool {
        match (self.kind(), other.kind()) {
            (Some(one), Some(other)) => one == other,
            (None, None) => std::mem::discriminant(self) == std::mem::discriminant(other),
            _ => false,
        }
    }

    /// Whether one type can be read as the other. Messages and maps must also have the same name.
    pub(crate) fn is_readable_as(&self, other: &ResolvedType<'_>) -> bool {
        self.is_same(other)
            || self.is_wire_compatible(other) && !matches!(self, ResolvedType::Message(_) | ResolvedType::Map(..))
    }

    fn kind(&self) -> Option<ScalarKind> {
        match self {
            ResolvedType::Scalar(scalar) => Some(scalar_kind(*scalar)),
            ResolvedType::Enum(..) => Some(ScalarKind::Varint),
            ResolvedType::Message(..) | ResolvedType::Map(..) => None,
        }
    }

    /// Whether the type is encoded as a number, and so can be packed. Includes enums and bools.
    pub(crate) fn is_number(&self) -> bool {
        self.kind().is_some_and(|kind| kind != ScalarKind::Text)
    }
}

fn type_name(field_type: &FieldType) -> &str {
    match field_type {
        FieldType::Scalar(scalar) => scalar.keyword(),
        FieldType::Named(named) => &named.written,
        FieldType::Map(_) => "map",
    }
}

/// Describes the data loss, if any, when `from` is read as the wire-compatible type `to`.
pub(crate) fn data_loss(from: &ResolvedType<'_>, to: &ResolvedType<'_>) -> Option<String> {
    use Scalar::{Bool, Bytes, Fixed32, Fixed64, Int32, Int64, Sfixed32, Sfixed64, Sint32, Sint64, Uint32, Uint64};
    const TRUNCATED: &str = "values wider than 32 bits are truncated";
    const NEGATIVE: &str = "negative values become large positive ones";
    let large = |bits: u32| format!("values of 2^{} or more become negative", bits - 1);
    if !from.is_wire_compatible(to) {
        return None;
    }
    Some(match (from, to) {
        (ResolvedType::Enum(_, from), ResolvedType::Enum(_, to)) => return enum_data_loss(from, to),
        (ResolvedType::Enum(_, from), ResolvedType::Scalar(Bool)) => {
            return has_value_outside(from, |number| (0..2).contains(&number)).then(|| BECOMES_TRUE.to_owned());
        }
        (ResolvedType::Enum(_, from), ResolvedType::Scalar(Uint32 | Uint64)) => {
            return has_value_outside(from, |number| number >= 0).then(|| NEGATIVE.to_owned());
        }
        (ResolvedType::Scalar(Bool), ResolvedType::Enum(_, to)) => {
            let has = |number| to.constants.iter().any(|constant| constant.number == number);
            return (!has(0) || !has(1)).then(|| NO_CONSTANT.to_owned());
        }
        (ResolvedType::Scalar(_), ResolvedType::Enum(..)) => NO_CONSTANT.to_owned(),
        (ResolvedType::Scalar(from), ResolvedType::Scalar(to)) => match (from, to) {
            (Int32 | Int64 | Uint32 | Uint64, Bool) => BECOMES_TRUE.to_owned(),
            (Int64 | Uint64, Int32 | Uint32) | (Sint64, Sint32) => TRUNCATED.to_owned(),
            (Int32, Uint32 | Uint64) | (Int64, Uint64) => NEGATIVE.to_owned(),
            (Uint32, Int32) | (Fixed32, Sfixed32) => large(32),
            (Uint64, Int64) | (Fixed64, Sfixed64) => large(64),
            (Sfixed32, Fixed32) | (Sfixed64, Fixed64) => NEGATIVE.to_owned(),
            (Bytes, Scalar::String) => "non-UTF-8 bytes are rejected or corrupted".to_owned(),
            _ => return None,
        },
        _ => return None,
    })
}

const BECOMES_TRUE: &str = "all non-zero values become true";
const NO_CONSTANT: &str = "numbers without an enum value are unrecognized";

fn has_value_outside(constants: &Enum, fits: impl Fn(i32) -> bool) -> bool {
    constants.constants.iter().any(|constant| !fits(constant.number))
}

/// Describes the first value of `from` that `to` lacks or names differently.
fn enum_data_loss(from: &Enum, to: &Enum) -> Option<String> {
    let names: HashMap<i32, &str> = to.constants.iter().map(|constant| (constant.number, &*constant.name)).collect();
    let differs = |constant: &&crate::schema::protobuf::Constant| {
        names.get(&constant.number).is_none_or(|name| **name != *constant.name)
    };
    let first = from.constants.iter().find(differs)?;
    Some(match names.get(&first.number) {
        Some(name) => format!("\"{}\" is read as \"{name}\"", first.name),
        None => format!("\"{}\" is unrecognized", first.name),
    })
}
