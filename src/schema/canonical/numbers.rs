//! Keeps different JSON numbers distinct, even beyond 64 bits, and makes spellings of one number equal.

use serde_json::Value;

/// The significant digits that a double preserves.
const EXACT_DIGITS: usize = 15;
/// Integers with up to this many digits fit into 64 bits.
const SHORT_INTEGER: usize = 18;
/// Exponents below this are well within the range of 64-bit floating-point numbers.
const SHORT_EXPONENT: u64 = 200;

/// Returns a marked string that replaces a number which would lose precision, and is equal for all its notations.
/// `None` if the number needs no replacement.
pub(super) fn as_string(token: &str) -> Option<String> {
    let number = Number::read(token)?;
    (!number.fits()).then(|| {
        let kind = if number.is_integer { "integer" } else { "number" };
        let sign = if number.is_negative { "-" } else { "" };
        format!("\0{kind} {sign}{}e{}", number.digits, number.exponent)
    })
}

/// Writes `1.0` as `1`. JSON Schema does not tell them apart, and registries store `1e0` as either.
pub(super) fn drop_zero_fractions(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(drop_zero_fractions),
        Value::Object(members) => members.values_mut().for_each(drop_zero_fractions),
        Value::Number(number) if number.is_f64() => {
            if let Some(whole) = number.as_f64().and_then(|float| float.to_string().parse::<i64>().ok()) {
                *number = whole.into();
            }
        }
        _ => {}
    }
}

/// `digits` times ten to the power of `exponent`.
struct Number {
    is_negative: bool,
    /// Whether it is written without a point or an exponent. Schemas distinguish 1 from 1.0.
    is_integer: bool,
    /// The significant digits, without leading or trailing zeros.
    digits: String,
    exponent: i64,
}

impl Number {
    fn read(token: &str) -> Option<Number> {
        let (is_negative, unsigned) = token.strip_prefix('-').map_or((false, token), |rest| (true, rest));
        let (mantissa, exponent) = match unsigned.split_once(['e', 'E']) {
            Some((mantissa, exponent)) => (mantissa, exponent.parse::<i64>().ok()?),
            None => (unsigned, 0),
        };
        let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
        let all = format!("{whole}{fraction}");
        if whole.is_empty() || !all.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let significant = all.trim_start_matches('0');
        let digits = significant.trim_end_matches('0');
        let trailing = i64::try_from(significant.len() - digits.len()).ok()?;
        let exponent = exponent.checked_sub(i64::try_from(fraction.len()).ok()?)?.checked_add(trailing)?;
        let is_integer = unsigned.bytes().all(|byte| byte.is_ascii_digit());
        Some(Number { is_negative, is_integer, digits: digits.to_owned(), exponent })
    }

    fn fits(&self) -> bool {
        let length = i64::try_from(self.digits.len()).unwrap_or(i64::MAX);
        if self.is_integer {
            return length.saturating_add(self.exponent) <= SHORT_INTEGER as i64;
        }
        self.digits.len() <= EXACT_DIGITS && self.exponent.saturating_add(length).unsigned_abs() < SHORT_EXPONENT
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::short("123456789012345678", None)]
    #[case::decimal("1.50", None)]
    #[case::long("12345678901234567890123", Some("\0integer 12345678901234567890123e0"))]
    #[case::zeros("-100000000000000000000", Some("\0integer -1e20"))]
    #[case::fraction("0.12345678901234567890", Some("\0number 1234567890123456789e-19"))]
    #[case::out_of_range("1e400", Some("\0number 1e400"))]
    #[case::other_spelling("10.0E+399", Some("\0number 1e400"))]
    fn only_numbers_that_would_lose_precision_become_strings(#[case] text: &str, #[case] expected: Option<&str>) {
        assert_eq!(as_string(text).as_deref(), expected);
    }
}
