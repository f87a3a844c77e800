//! The numeric range of a schema.

use crate::schema::json::{Object, Value};

/// 2^53. A double represents every integer up to this value exactly.
pub(crate) const LARGEST_WHOLE: f64 = 9_007_199_254_740_992.0;

/// An inclusive or exclusive bound.
pub(crate) struct Limit {
    pub double: f64,
    /// The exact value, because doubles lose integers beyond 2^53.
    whole: Option<i128>,
    is_in: bool,
}

impl Limit {
    /// Parses a numeric limit. `sign` is -1 for a lower limit.
    pub fn of(text: &str, sign: i128, is_in: bool) -> Option<Limit> {
        let whole = text.parse::<i128>().ok().and_then(|whole| whole.checked_mul(sign));
        Some(Limit { double: text.parse::<f64>().ok()? * sign as f64, whole, is_in })
    }

    /// Rounds the limit to the last integer that it allows.
    pub fn last_whole(self) -> Limit {
        if self.double.abs() >= LARGEST_WHOLE {
            return self;
        }
        let is_out = !self.is_in && self.double.fract() == 0.0;
        let last = self.double.floor() - if is_out { 1.0 } else { 0.0 };
        Limit { double: last, whole: Some(last as i128), is_in: true }
    }
}

pub(crate) fn is_below(one: Option<Limit>, than: Option<Limit>, is_whole: bool) -> bool {
    let Some(than) = than else { return true };
    let (one, than) = if is_whole { (one.map(Limit::last_whole), than.last_whole()) } else { (one, than) };
    one.is_some_and(|one| match one.double == than.double && one.whole == than.whole {
        true => than.is_in || !one.is_in,
        false if one.double == than.double => one.whole.zip(than.whole).is_some_and(|(one, than)| one < than),
        false => one.double < than.double,
    })
}

pub(crate) fn upper(object: &Object<'_>) -> Option<Limit> {
    limit(object, "maximum", "exclusiveMaximum", 1)
}

/// The lower limit. Negated, so that a smaller value is stricter for both bounds.
pub(crate) fn lower(object: &Object<'_>) -> Option<Limit> {
    limit(object, "minimum", "exclusiveMinimum", -1)
}

fn limit(object: &Object<'_>, inclusive: &str, exclusive: &str, sign: i128) -> Option<Limit> {
    // In draft 4 the exclusive keyword is a boolean.
    let is_in = !matches!(object.get(exclusive), Some(Value::Bool(true)));
    let of = |keyword, is_in| Limit::of(number(object, keyword)?, sign, is_in);
    match (of(inclusive, is_in), of(exclusive, false)) {
        (Some(limit), Some(out)) if out.double > limit.double => Some(limit),
        (limit, out) => out.or(limit),
    }
}

/// A numeric keyword's value as written.
pub(crate) fn number<'o>(object: &'o Object<'_>, keyword: &str) -> Option<&'o str> {
    if let Some(Value::Number(text)) = object.get(keyword) { Some(text) } else { None }
}
