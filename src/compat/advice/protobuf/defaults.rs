//! Detects changes to proto2 field defaults (`Code::DefaultChanged`).

use super::Adviser;
use super::fields::FieldPair;
use crate::codes::Code;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::schema::protobuf::{Field, Label, Scalar, Schema};

/// The value that readers use for an unset field.
struct EffectiveDefault<'a> {
    /// The default as spelled in the schema. An enum field without one uses the first value.
    written: Option<&'a str>,
    /// The normalized value, or `None` for zero, false and empty.
    value: Option<String>,
}

impl Adviser<'_> {
    /// Reports a changed default. Defaults are not serialized, so the change affects existing data.
    pub(super) fn compare_defaults(&mut self, pair: &FieldPair<'_>) {
        let FieldPair { path, element: subject, new, old, .. } = pair;
        let is_ever_unset = |field: &Field| !matches!(field.label, Some(Label::Repeated | Label::Required));
        if !is_ever_unset(new) || !is_ever_unset(old) {
            return;
        }
        let (is, was) = (EffectiveDefault::of(new, self.new), EffectiveDefault::of(old, self.old));
        // Renamed and renumbered enum values are reported separately.
        if is.value == was.value || is.written == was.written {
            return;
        }
        let describe = |default: Option<&str>| {
            default.map_or_else(|| "no default".to_owned(), |default| format!("the default {default}"))
        };
        let message = format!(
            "{subject} had {} in {} and now has {}; data without the field is read differently",
            describe(was.written),
            self.version,
            describe(is.written)
        );
        let keep = match was.written {
            Some(_) if kind_of_default(new, self.new) != kind_of_default(old, self.old) => "keep the type".to_owned(),
            Some(_) if self.new.main().proto3 => "stay on proto2, which supports defaults".to_owned(),
            Some(_) => format!("keep {}", describe(was.written)),
            None => "remove the default".to_owned(),
        };
        let remedy = format!("{keep}, unless data without the field should change");
        let state = format!("default {}", is.value.unwrap_or_default());
        let misread = Misread { state, ..pair.misread(Breaks::BOTH) }.only_for_new_changes();
        self.report_misread(Code::DefaultChanged, path.clone(), message, remedy, Some(misread));
    }
}

impl<'a> EffectiveDefault<'a> {
    fn of(field: &'a Field, schema: &'a Schema) -> EffectiveDefault<'a> {
        let written = field.default();
        let constants = match ResolvedType::of(&field.field_type, schema) {
            ResolvedType::Enum(_, of) => &of.constants,
            ResolvedType::Scalar(Scalar::String | Scalar::Bytes) => {
                return EffectiveDefault { written, value: written.filter(|text| !text.is_empty()).map(str::to_owned) };
            }
            _ => return EffectiveDefault { written, value: written.and_then(number) },
        };
        let constant = match written {
            Some(name) => constants.iter().find(|constant| *constant.name == *name),
            None => constants.first(),
        };
        let number = constant.map(|constant| constant.number).filter(|number| *number != 0);
        EffectiveDefault {
            written: written.or(constant.map(|constant| &*constant.name)),
            value: number.map(|number| number.to_string()),
        }
    }
}

/// Fields of the same kind spell their defaults alike.
#[derive(PartialEq)]
enum DefaultKind {
    Name,
    Text,
    Boolean,
    Number,
}

fn kind_of_default(field: &Field, schema: &Schema) -> DefaultKind {
    match ResolvedType::of(&field.field_type, schema) {
        ResolvedType::Enum(..) => DefaultKind::Name,
        ResolvedType::Scalar(Scalar::String | Scalar::Bytes) => DefaultKind::Text,
        ResolvedType::Scalar(Scalar::Bool) => DefaultKind::Boolean,
        _ => DefaultKind::Number,
    }
}

/// Normalizes a number: protoc reads `0x10` and `020` as 16, and `1.0` as 1. Returns `None` for zero and false.
fn number(written: &str) -> Option<String> {
    let (sign, digits) = written.strip_prefix('-').map_or(("", written), |digits| ("-", digits.trim_start()));
    let whole = if let Some(digits) = digits.strip_prefix("0x").or_else(|| digits.strip_prefix("0X")) {
        u64::from_str_radix(digits, 16)
    } else if digits.starts_with('0') {
        u64::from_str_radix(digits, 8)
    } else {
        digits.parse()
    };
    let number = match (whole, digits.parse::<f64>()) {
        (Ok(whole), _) => whole.to_string(),
        (_, Ok(number)) => number.to_string(),
        _ => digits.to_owned(),
    };
    (number != "0" && number != "false").then(|| format!("{sign}{number}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::hexadecimal("0x10", Some("16"))]
    #[case::octal("-020", Some("-16"))]
    #[case::beyond_double_precision("9007199254740993", Some("9007199254740993"))]
    #[case::a_whole_double("1.0", Some("1"))]
    #[case::an_exponent("1e3", Some("1000"))]
    #[case::a_fraction("0.50", Some("0.5"))]
    #[case::zero("0", None)]
    #[case::zero_as_double("-0.0", None)]
    #[case::boolean_false("false", None)]
    #[case::boolean_true("true", Some("true"))]
    fn numeric_defaults_are_normalized(#[case] written: &str, #[case] expected: Option<&str>) {
        assert_eq!(number(written).as_deref(), expected);
    }
}
