//! Numbers with their Java class, which decides equality in the registry.

use std::borrow::Cow;
use std::fmt;

use num_bigint::BigUint;

/// A number of a schema: its decimal text, a double view, and the class that the registry's parser gives it.
#[derive(Clone, Debug)]
pub(crate) struct Number {
    text: Box<str>,
    double: f64,
    class: Class,
}

/// The Java class of a number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    Integer,
    Long,
    BigInteger,
    BigDecimal,
    /// A Java `Double`. The registry converts it to a `BigDecimal` through its shortest decimal text.
    Double,
}

impl Number {
    /// Parses a number as Jackson does for drafts 4 to 7: into the smallest integer class, or an exact decimal.
    pub fn jackson(text: &str) -> Number {
        let class = match text.parse::<i64>() {
            _ if !is_whole(text) => Class::BigDecimal,
            Ok(value) if i32::try_from(value).is_ok() => Class::Integer,
            Ok(_) => Class::Long,
            Err(_) => Class::BigInteger,
        };
        Number::of(text, class)
    }

    /// Parses a number as json-sKema does: into an int, a BigInteger or a finite double.
    pub fn skema(text: &str) -> Number {
        let class = match text.parse::<i32>() {
            _ if !is_whole(text) => Class::Double,
            Ok(_) => Class::Integer,
            Err(_) => Class::BigInteger,
        };
        let number = Number::of(text, class);
        if number.double.is_infinite() && class == Class::Double {
            return Number { class: Class::BigDecimal, ..number };
        }
        number
    }

    /// Parses a number by value, so that 1, 1.0 and 10e-1 are equal.
    pub fn plain(text: &str) -> Number {
        let mut decimal = Decimal::of(text);
        let digits = decimal.digits.trim_end_matches('0').len();
        decimal.exponent = if digits == 0 { 0 } else { decimal.exponent + (decimal.digits.len() - digits) as i64 };
        decimal.digits.truncate(digits.max(1));
        Number::of(&decimal.to_string(), Class::BigDecimal)
    }

    fn of(text: &str, class: Class) -> Number {
        // A BigDecimal and a BigInteger become infinite where a double cannot hold them, as in Java.
        Number { text: text.into(), double: text.parse().unwrap_or(f64::NAN), class }
    }

    /// The text as written.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Reproduces Java's `Number.doubleValue()`.
    pub fn double(&self) -> f64 {
        self.double
    }

    /// Reproduces Java's `Number.intValue()`: integers keep their low 32 bits, and doubles saturate.
    pub fn int(&self) -> i32 {
        match self.class {
            Class::Double => self.double as i32,
            _ => low_bits(&self.text),
        }
    }

    /// Returns the value if its Java class is `Integer`, which some keywords require.
    pub fn integer(&self) -> Option<i32> {
        (self.class == Class::Integer).then(|| self.int())
    }

    /// Java's `Objects.equals`: numbers of different classes differ, and so do 1.0 and 1.00.
    pub fn java_equals(&self, other: &Number) -> bool {
        self.class == other.class && self.text == other.text || self.key() == other.key()
    }

    /// Java's `BigDecimal.compareTo`: the class and trailing zeros do not matter.
    pub fn has_value_of(&self, other: &Number) -> bool {
        Number::plain(&self.java_text()).key() == Number::plain(&other.java_text()).key()
    }

    /// A key that is equal exactly when Java considers the numbers equal.
    pub fn key(&self) -> String {
        match self.class {
            Class::Integer | Class::Long | Class::BigInteger => {
                let text = if &*self.text == "-0" { "0" } else { &self.text };
                format!("i{}{text}", self.class as u8)
            }
            Class::BigDecimal | Class::Double => format!("d{}", Decimal::of(&self.java_text())),
        }
    }

    /// An exact divisibility test by a non-zero number. None if aligning the two needs too many digits.
    pub fn is_multiple_of(&self, other: &Number) -> Option<bool> {
        let (a, b) = (Decimal::of(&self.java_text()), Decimal::of(&other.java_text()));
        if b.digits == "0" {
            return None;
        }
        if a.digits == "0" {
            return Some(true);
        }
        let exponent = a.exponent.min(b.exponent);
        let shift = |decimal: &Decimal| usize::try_from(decimal.exponent - exponent).ok().filter(|by| *by <= 4_000);
        let zeros = |decimal: &Decimal| Some(format!("{}{}", decimal.digits, "0".repeat(shift(decimal)?)));
        remainder_is_zero(&zeros(&a)?, &zeros(&b)?)
    }

    /// The text that Java passes to BigDecimal: the shortest form, with at least one decimal.
    fn java_text(&self) -> Cow<'_, str> {
        if self.class != Class::Double {
            return Cow::Borrowed(&self.text);
        }
        if self.double == 0.0 || (1e-3..1e7).contains(&self.double.abs()) {
            return Cow::Owned(format!("{:?}", self.double));
        }
        let text = format!("{:e}", self.double);
        Cow::Owned(if text.contains('.') { text } else { text.replace('e', ".0e") })
    }
}

fn is_whole(text: &str) -> bool {
    !text.bytes().any(|byte| matches!(byte, b'.' | b'e' | b'E'))
}

/// Reproduces Java's `BigDecimal.intValue()`: the whole part's low 32 bits.
fn low_bits(text: &str) -> i32 {
    let decimal = Decimal::of(text);
    let mut bits: u32 = 0;
    let whole = i64::try_from(decimal.digits.len()).unwrap_or(i64::MAX).saturating_add(decimal.exponent);
    for digit in decimal.digits.bytes().take(usize::try_from(whole.max(0)).unwrap_or(usize::MAX)) {
        bits = bits.wrapping_mul(10).wrapping_add(u32::from(digit - b'0'));
    }
    for _ in 0..decimal.exponent.clamp(0, 64) {
        bits = bits.wrapping_mul(10); // 32 factors of ten clear all low bits
    }
    let bits = if decimal.negative { bits.wrapping_neg() } else { bits };
    bits as i32
}

/// A decimal number: `digits`, without leading zeros, times ten to the power of `exponent`.
struct Decimal {
    negative: bool,
    digits: String,
    exponent: i64,
}

impl Decimal {
    fn of(text: &str) -> Decimal {
        let (mantissa, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
        // Java rejects an exponent beyond its range; we clamp it.
        let exponent = exponent.parse::<i64>().unwrap_or(0).clamp(-i64::from(i32::MAX), i64::from(i32::MAX));
        let unsigned = mantissa.trim_start_matches(['-', '+']);
        let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
        let all = format!("{whole}{fraction}");
        let digits = all.trim_start_matches('0');
        let digits = if digits.is_empty() { "0" } else { digits }.to_owned();
        let negative = mantissa.starts_with('-') && digits != "0";
        Decimal { negative, digits, exponent: exponent - fraction.len() as i64 }
    }
}

/// `BigDecimal.toString()`, which differs for all unequal values.
impl fmt::Display for Decimal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Decimal { negative, digits, exponent } = self;
        let first = digits.len() as i64 + exponent - 1; // the exponent of the first digit
        f.write_str(if *negative { "-" } else { "" })?;
        match usize::try_from(-exponent) {
            Ok(0) => f.write_str(digits),
            Ok(places) if first >= -6 => {
                let digits = format!("{digits:0>width$}", width = places + 1);
                let (whole, fraction) = digits.split_at(digits.len() - places);
                write!(f, "{whole}.{fraction}")
            }
            _ => {
                let (first_digit, rest) = digits.split_at(1);
                write!(f, "{first_digit}{}{rest}E{first:+}", if rest.is_empty() { "" } else { "." })
            }
        }
    }
}

/// Whether decimal integer `a` is divisible by `b`. `None` if they are too long to divide quickly.
fn remainder_is_zero(a: &str, b: &str) -> Option<bool> {
    if a.len().saturating_mul(b.len()) > 4_000_000 || a.len().max(b.len()) > 20_000 {
        return None;
    }
    Some(a.parse::<BigUint>().ok()? % b.parse::<BigUint>().ok()? == BigUint::ZERO)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_get_the_java_class_that_each_parser_assigns() {
        let class = |text| Number::jackson(text).class;
        assert_eq!(class("2147483647"), Class::Integer);
        assert_eq!(class("2147483648"), Class::Long);
        assert_eq!(class("9223372036854775808"), Class::BigInteger);
        assert_eq!(class("1.0"), Class::BigDecimal);
        assert_eq!(Number::skema("2147483648").class, Class::BigInteger);
        assert_eq!(Number::skema("1e3").class, Class::Double);
        assert_eq!(Number::skema("1e400").class, Class::BigDecimal);
    }

    #[test]
    fn number_equality_matches_java() {
        let equal = |a, b| Number::jackson(a).java_equals(&Number::jackson(b));
        assert!(equal("1", "1") && equal("-0", "0") && equal("1.5", "15e-1") && equal("-0.0", "0.0"));
        assert!(!equal("1", "1.0") && !equal("1.5", "1.50") && !equal("1", "2"));
        let across = |a, b| Number::skema(a).java_equals(&Number::jackson(b));
        assert!(
            across("0.01", "0.01") && across("0.010", "0.01") && across("1e400", "1e400") && across("1e7", "1.0e7")
        );
        assert!(!across("0.010", "0.010") && !across("1e7", "1e7"));
    }

    #[test]
    fn decimals_are_formatted_like_java_big_decimal() {
        for (text, expected) in [
            ("1.50", "1.50"),
            ("-0.05", "-0.05"),
            ("1e2", "1E+2"),
            ("12e-9", "1.2E-8"),
            ("12e-2", "0.12"),
            ("0e0", "0"),
        ] {
            assert_eq!(Decimal::of(text).to_string(), expected);
        }
    }

    #[test]
    fn equal_numbers_have_the_same_key_in_any_notation() {
        for (a, b) in [("1", "1.0"), ("100", "1e2"), ("0.0", "-0"), ("-1.50", "-15e-1")] {
            assert_eq!(Number::plain(a).key(), Number::plain(b).key(), "{a} {b}");
        }
        assert_ne!(Number::plain("9007199254740993").key(), Number::plain("9007199254740992").key());
    }

    #[test]
    fn conversion_to_int_truncates_as_in_java() {
        let int = |text| Number::jackson(text).int();
        assert_eq!([int("0.5"), int("-1.9"), int("1e1"), int("12.5e1"), int("4294967297")], [0, -1, 10, 125, 1]);
        assert_eq!(Number::skema("1e300").int(), i32::MAX);
    }

    #[test]
    fn multiple_of_uses_exact_decimal_arithmetic() {
        let multiple = |a: &str, b: &str| Number::jackson(a).is_multiple_of(&Number::jackson(b));
        assert_eq!(multiple("1", "0.5"), Some(true));
        assert_eq!(multiple("0.3", "0.1"), Some(true));
        assert_eq!(multiple("0.35", "0.1"), Some(false));
        assert_eq!(multiple("1e50", "7"), Some(false));
        assert_eq!(multiple(&format!("21{}", "0".repeat(60)), "7"), Some(true));
        assert_eq!(multiple(&format!("21{}1", "0".repeat(60)), "7"), Some(false));
        assert_eq!(multiple("1e1000000000", "3"), None);
        assert_eq!(multiple("1", "0"), None);
        assert_eq!(Number::skema("0.3").is_multiple_of(&Number::skema("0.1")), Some(true));
    }
}
