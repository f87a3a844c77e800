//! Validates defaults as Java's Avro library does: any string for bytes, enums and fixed types, a range for int and
//! long, and all fields for records.

use super::copies::Copies;
use super::error::ParseError;
use super::graph::{Field, Kind, Primitive, Record, Schema, Type, TypeId};
use crate::schema::json_text::{Json, Value};

/// The limit on value checks for all defaults of a schema. Unions of similar records make validation exponential in the
/// library.
pub(super) const MAX_STEPS: u32 = 1_000_000;

/// Checks one default.
pub(super) struct Defaults<'s> {
    types: &'s [Type],
    /// Whether a union's default may match any branch (Avro 1.12), rather than only the first (1.11).
    any_branch: bool,
    /// The state of Avro 1.12's copy pass, if the default is validated during that pass.
    copies: Option<&'s Copies<'s>>,
    pub(super) steps_left: u32,
    /// Whether an object was checked against a record or an unresolved type.
    pub(super) met_record: bool,
}

/// Why a default could not be checked.
pub(super) enum Failure {
    /// Validation exceeded [`MAX_STEPS`].
    TooCostly,
    /// The default contains a value of a record whose fields are not parsed yet.
    WithinItself,
}

impl Failure {
    pub(super) fn of(self, field: &str) -> ParseError {
        match self {
            Failure::TooCostly => ParseError::TooCostly,
            Failure::WithinItself => ParseError::DefaultWithinItself { field: field.to_owned() },
        }
    }
}

impl<'s> Defaults<'s> {
    /// Creates a validator for use during parsing, while some types are still incomplete.
    pub(super) fn partial(types: &'s [Type], any_branch: bool, steps_left: u32) -> Defaults<'s> {
        Defaults { types, any_branch, copies: None, steps_left, met_record: false }
    }

    /// Creates a validator for use during Avro 1.12's copy pass.
    pub(super) fn of_copies(copies: &'s Copies<'s>) -> Defaults<'s> {
        let (types, steps_left) = (&copies.parser.types, copies.steps_left);
        Defaults { types, any_branch: true, copies: Some(copies), steps_left, met_record: false }
    }

    /// Whether a value is valid for a type. Recursion is bounded by the value's depth.
    pub(super) fn fit(&mut self, id: TypeId, json: &Json) -> Result<bool, Failure> {
        self.spend(1)?;
        let id = self.copies.map_or(id, |copies| copies.target_of(id));
        let types = self.types;
        match (&types[id.index()].kind, &json.value) {
            (Kind::Primitive(primitive), _) => Ok(primitive_fits(*primitive, json)),
            (Kind::Enum(_) | Kind::Fixed(_), value) => Ok(matches!(value, Value::Text(_))),
            (Kind::Array(part), Value::List(items)) => self.all_fit(*part, items.iter()),
            (Kind::Map(part), Value::Object(_)) => self.all_fit(*part, json.by_key().into_values()),
            (Kind::Union(branches), _) => self.branch_fits(branches, json),
            (Kind::Record(record), Value::Object(_)) => self.record_fits(id, record, json),
            // Avro 1.11 has no forward references, so this is an enclosing record that is still being parsed.
            (Kind::Unresolved(_), Value::Object(_)) if !self.any_branch => Err(Failure::WithinItself),
            (Kind::Unresolved(_), Value::Object(_)) => {
                self.met_record = true;
                Ok(true)
            }
            _ => Ok(false),
        }
    }

    /// Whether a string such as `"null"` or `"0"` would be valid without its quotes.
    pub(super) fn fits_without_quotes(&mut self, id: TypeId, text: &str) -> bool {
        Json::read(text).is_ok_and(|value| matches!(self.fit(id, &value), Ok(true)))
    }

    fn all_fit<'j, 't: 'j>(&mut self, id: TypeId, values: impl Iterator<Item = &'j Json<'t>>) -> Result<bool, Failure> {
        for value in values {
            if !self.fit(id, value)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn branch_fits(&mut self, branches: &[TypeId], json: &Json) -> Result<bool, Failure> {
        let looked_at = if self.any_branch { branches.len() } else { 1 };
        for &branch in branches.iter().take(looked_at) {
            if self.fit(branch, json)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// A missing field uses its own default, which was validated separately.
    fn record_fits(&mut self, id: TypeId, record: &Record, json: &Json) -> Result<bool, Failure> {
        self.met_record = true;
        if self.copies.is_some_and(|copies| !copies.has_fields(id)) {
            return Err(Failure::WithinItself);
        }
        self.spend(record.fields.len() as u32)?;
        let values = json.by_key();
        for field in &record.fields {
            let fits = match values.get(&*field.name) {
                Some(value) => self.fit(field.kind, value)?,
                None => field.default.is_some(),
            };
            if !fits {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn spend(&mut self, steps: u32) -> Result<(), Failure> {
        self.steps_left = self.steps_left.checked_sub(steps).ok_or(Failure::TooCostly)?;
        Ok(())
    }
}

/// The validity of a default for its field's type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultFit {
    /// It is a value of the type, or of a union's first branch.
    Fits,
    /// It is a value of another branch of a union.
    OtherBranch,
    /// It is a string, but not a symbol of the enum.
    NoSymbol,
    /// It is invalid for the type.
    Misfit,
    /// It would be valid without its quotes.
    Quoted,
}

impl Schema {
    /// Validates a field's default by the specification. None without a default, or if `steps_left` runs out.
    pub fn default_fit(&self, field: &Field, steps_left: &mut u32) -> Option<DefaultFit> {
        let json = Json::read(field.default.as_deref()?).ok()?;
        Some(match (self.kind(field.kind), &json.value) {
            (Kind::Primitive(Primitive::Float | Primitive::Double), Value::Text(_)) => DefaultFit::Fits,
            (Kind::Enum(symbols), Value::Text(text)) if !symbols.has(text) => DefaultFit::NoSymbol,
            _ if self.fits(field, &json, false, steps_left)? => DefaultFit::Fits,
            (_, Value::Text(text)) if self.fits_without_quotes(field, text, steps_left)? => DefaultFit::Quoted,
            _ if self.fits(field, &json, true, steps_left)? => DefaultFit::OtherBranch,
            _ => DefaultFit::Misfit,
        })
    }

    fn fits_without_quotes(&self, field: &Field, text: &str, steps_left: &mut u32) -> Option<bool> {
        Json::read(text).map_or(Some(false), |value| self.fits(field, &value, false, steps_left))
    }

    fn fits(&self, field: &Field, json: &Json, any_branch: bool, steps_left: &mut u32) -> Option<bool> {
        let mut defaults = Defaults::partial(&self.types, any_branch, *steps_left);
        let fits = defaults.fit(field.kind, json).ok()?;
        *steps_left = defaults.steps_left;
        Some(fits)
    }
}

fn primitive_fits(primitive: Primitive, json: &Json) -> bool {
    match (primitive, &json.value) {
        (Primitive::Null, Value::Null)
        | (Primitive::Boolean, Value::Bool(_))
        | (Primitive::Float | Primitive::Double, Value::Number(_))
        | (Primitive::Bytes | Primitive::String, Value::Text(_)) => true,
        (Primitive::Int, Value::Number(_)) => {
            json.as_whole_number().is_some_and(|number| i32::try_from(number).is_ok())
        }
        (Primitive::Long, Value::Number(_)) => {
            json.as_whole_number().is_some_and(|number| i64::try_from(number).is_ok())
        }
        _ => false,
    }
}

/// Whether Java reads a text as a floating point number: `1`, `-1.5e3f`, ` NaN `, `0x1.8p1`.
pub(super) fn is_java_double(text: &str) -> bool {
    let text = text.trim_matches(|character| character <= ' ');
    let text = text.strip_prefix(['+', '-']).unwrap_or(text);
    if text == "NaN" || text == "Infinity" {
        return true;
    }
    let text = text.strip_suffix(['f', 'F', 'd', 'D']).unwrap_or(text);
    match text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
        Some(hexadecimal) => split_number(hexadecimal, ['p', 'P'], |byte| byte.is_ascii_hexdigit(), true),
        None => split_number(text, ['e', 'E'], |byte| byte.is_ascii_digit(), false),
    }
}

fn split_number(text: &str, exponents: [char; 2], digit: fn(&u8) -> bool, needs_exponent: bool) -> bool {
    let (mantissa, exponent) = match text.split_once(exponents) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (text, None),
    };
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let all_digits = |part: &str| part.bytes().all(|byte| digit(&byte));
    let exponent_reads = match exponent {
        Some(exponent) => {
            let exponent = exponent.strip_prefix(['+', '-']).unwrap_or(exponent);
            !exponent.is_empty() && exponent.bytes().all(|byte| byte.is_ascii_digit())
        }
        None => !needs_exponent,
    };
    exponent_reads && !(whole.is_empty() && fraction.is_empty()) && all_digits(whole) && all_digits(fraction)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case("1", true)]
    #[case(" -1.5e3f ", true)]
    #[case("NaN", true)]
    #[case("-Infinity", true)]
    #[case(".5", true)]
    #[case("5.", true)]
    #[case("0x1.8p1", true)]
    #[case("oops", false)]
    #[case("", false)]
    #[case(".", false)]
    #[case("1e", false)]
    #[case("0x1", false)]
    #[case("nan", false)]
    #[case("1_0", false)]
    fn recognises_the_strings_that_java_parses_as_doubles(#[case] text: &str, #[case] reads: bool) {
        assert_eq!(is_java_double(text), reads);
    }
}
