//! Compares an enumeration on one side with bounds on the other.

use std::collections::HashSet;

use super::assumptions::Assumptions;
use super::range::{LARGEST_WHOLE, Limit, is_below, lower, upper};
use super::{Constraint, Prover};
use crate::compat::decoding::json::access::key;
use crate::compat::explain::json::types::{BOOLEAN, INTEGER, NULL};
use crate::schema::json::{Number, Object, Value};

impl<'v> Prover<'_, 'v> {
    /// Whether the writer enumerates its values, and each satisfies a constraint.
    pub(crate) fn listed_meet(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let listed: Vec<&'v [Value<'v>]> = known.listed().collect();
        listed.into_iter().any(|values| {
            !self.schemas.spent(values.len())
                && values.iter().all(|value| !known.may_be(value) || self.value_meets(value, constraint))
        })
    }

    fn value_meets(
        &mut self,
        value: &Value<'v>,
        Constraint { object, keyword, value: limit, .. }: Constraint<'v>,
    ) -> bool {
        let length = |text: &str| text.chars().count() as f64;
        match (keyword, value, limit) {
            ("minimum" | "exclusiveMinimum", Value::Number(text), _) => {
                is_below(Limit::of(text, -1, true), lower(object), false)
            }
            ("maximum" | "exclusiveMaximum", Value::Number(text), _) => {
                is_below(Limit::of(text, 1, true), upper(object), false)
            }
            ("multipleOf", Value::Number(text), Value::Number(of)) => {
                Number::plain(text).is_multiple_of(&Number::plain(of)) == Some(true)
            }
            ("minLength", Value::String(text), Value::Number(least)) => {
                least.parse::<f64>().is_ok_and(|least| length(text) >= least)
            }
            ("maxLength", Value::String(text), Value::Number(most)) => {
                most.parse::<f64>().is_ok_and(|most| length(text) <= most)
            }
            ("pattern", Value::String(text), Value::String(pattern)) => {
                self.schemas.is_found(pattern, text) == Some(true)
            }
            _ => false,
        }
    }
}

/// Whether the values include everything in the writer's range, such as all integers from 1 to 3.
pub(crate) fn are_all(taken: &HashSet<Box<str>>, known: &Assumptions<'_>) -> bool {
    let has = |value: Value<'_>| taken.contains(&key(&value));
    match known.types {
        NULL => has(Value::Null),
        BOOLEAN => has(Value::Bool(true)) && has(Value::Bool(false)),
        INTEGER => {
            let last = |limit: for<'o> fn(&'o Object<'_>) -> Option<Limit>| {
                let all = known.objects().filter_map(limit).map(|limit| limit.last_whole().double);
                all.reduce(f64::min).filter(|last| last.abs() < LARGEST_WHOLE)
            };
            let Some((least, greatest)) = last(lower).zip(last(upper)).map(|(lower, upper)| (-lower, upper)) else {
                return false;
            };
            greatest - least < taken.len() as f64
                && (least as i64..=greatest as i64).all(|whole| has(Value::Number(&whole.to_string())))
        }
        _ => false,
    }
}
