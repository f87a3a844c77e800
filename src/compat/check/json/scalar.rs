//! Compares strings, numbers, enums, constants and `not`.

use std::collections::BTreeSet;

use super::checker::{BYTES_AT_ONCE, Checker};
use super::node::{At, Stop};
use crate::compat::model::finding::Failure;
use crate::compat::model::rule::json::{Bound, Change, Rule};
use crate::schema::json::{ConstNode, EnumNode, Number, NumberNode, StringNode, Text};

/// The cost of sorting one enum value into a set, in units of the work budget.
const WORK_OF_VALUE: usize = 2;

impl Checker<'_> {
    /// Reproduces Confluent's StringSchemaDiff. Ignores formats.
    pub fn strings(&mut self, old: &StringNode, new: &StringNode) {
        self.bound(Bound::MaxLength, old.max_length, new.max_length);
        self.bound(Bound::MinLength, old.min_length, new.min_length);
        let length = |string: &StringNode| string.pattern.as_ref().map_or(0, |pattern| pattern.len());
        self.budget.work((length(old) + length(new)) / BYTES_AT_ONCE);
        match (&old.pattern, &new.pattern) {
            (None, Some(_)) => self.add_at("pattern", Rule::PatternAdded),
            (Some(_), None) => self.add_at("pattern", Rule::PatternRemoved),
            (old, new) if old != new => self.add_at("pattern", Rule::PatternChanged),
            _ => {}
        }
    }

    /// Compares an integer limit, such as `maxLength`.
    pub fn bound(&mut self, bound: Bound, old: Option<i32>, new: Option<i32>) {
        self.limited(bound, old, new);
    }

    /// Records the change of a limit.
    fn limited<T: PartialOrd>(&mut self, bound: Bound, old: Option<T>, new: Option<T>) {
        let change = match (old, new) {
            (None, Some(_)) => Change::Added,
            (Some(_), None) => Change::Removed,
            (Some(old), Some(new)) if old < new => bound.moved(true),
            (Some(old), Some(new)) if old > new => bound.moved(false),
            _ => return,
        };
        self.add_at(bound.keyword(), Rule::Bound(bound, change));
    }

    /// Reproduces Confluent's NumberSchemaDiff. Ignores draft 4's exclusive limits.
    pub fn numbers(&mut self, old: &NumberNode, new: &NumberNode) -> Result<(), Stop> {
        self.limit(Bound::Maximum, old.maximum.as_ref(), new.maximum.as_ref());
        self.limit(Bound::Minimum, old.minimum.as_ref(), new.minimum.as_ref());
        self.exclusive_maximum(old, new)?;
        self.limit(Bound::ExclusiveMinimum, old.exclusive_minimum.as_ref(), new.exclusive_minimum.as_ref());
        self.multiple_of(old.multiple_of.as_ref(), new.multiple_of.as_ref())?;
        if old.requires_integer != new.requires_integer {
            self.add(if old.requires_integer { Rule::TypeExtended } else { Rule::TypeNarrowed });
        }
        Ok(())
    }

    /// Compares a numeric limit, such as `minimum`, as a double.
    pub fn limit(&mut self, bound: Bound, old: Option<&Number>, new: Option<&Number>) {
        self.limited(bound, old.map(Number::double), new.map(Number::double));
    }

    /// Older releases read the new `maximum` instead of `exclusiveMaximum` here. They fail if that is absent, and
    /// miss the change if it is larger.
    fn exclusive_maximum(&mut self, old: &NumberNode, new: &NumberNode) -> Result<(), Stop> {
        let (Some(old_limit), Some(new_limit)) = (&old.exclusive_maximum, &new.exclusive_maximum) else {
            self.limit(Bound::ExclusiveMaximum, old.exclusive_maximum.as_ref(), new.exclusive_maximum.as_ref());
            return Ok(());
        };
        self.digits(Some(old_limit), Some(new_limit));
        if old_limit.java_equals(new_limit) {
            return Ok(());
        }
        if old_limit.double() < new_limit.double() || !self.rules.confuses_maximums {
            self.limited(Bound::ExclusiveMaximum, Some(old_limit.double()), Some(new_limit.double()));
            return Ok(());
        }
        let Some(maximum) = &new.maximum else {
            let why = "its checker fails if exclusiveMaximum changes and there is no maximum";
            return Err(Failure::RegistryError(why.to_owned()).into());
        };
        if old_limit.double() > maximum.double() {
            self.add_at(Bound::ExclusiveMaximum.keyword(), Rule::Bound(Bound::ExclusiveMaximum, Change::Tightened));
        }
        Ok(())
    }

    /// Compares `multipleOf`. Confluent up to 8.3.1 truncates both to integers, and divides by zero below 1.
    fn multiple_of(&mut self, old: Option<&Number>, new: Option<&Number>) -> Result<(), Stop> {
        self.digits(old, new);
        let rule = match (old, new) {
            (None, None) => return Ok(()),
            (None, Some(_)) => Rule::Bound(Bound::MultipleOf, Change::Added),
            (Some(_), None) => Rule::Bound(Bound::MultipleOf, Change::Removed),
            (Some(old), Some(new)) if self.is_same_factor(old, new) => return Ok(()),
            (Some(old), Some(new)) => {
                if self.is_multiple(new, old)? {
                    Rule::Bound(Bound::MultipleOf, Change::Tightened)
                } else if self.is_multiple(old, new)? {
                    Rule::Bound(Bound::MultipleOf, Change::Loosened)
                } else {
                    Rule::MultipleOfChanged
                }
            }
        };
        self.add_at("multipleOf", rule);
        Ok(())
    }

    /// Older releases tell 0.5 from 0.50, and 2 from 2.0.
    fn is_same_factor(&self, old: &Number, new: &Number) -> bool {
        old.java_equals(new) || !self.rules.multiple_of_as_integers && old.has_value_of(new)
    }

    /// Charges the work budget for parsing both numbers.
    fn digits(&mut self, old: Option<&Number>, new: Option<&Number>) {
        self.budget.work(old.into_iter().chain(new).map(|number| number.text().len()).sum());
    }

    fn is_multiple(&mut self, a: &Number, b: &Number) -> Result<bool, Failure> {
        if !self.rules.multiple_of_as_integers {
            if b.double() == 0.0 {
                return Ok(false);
            }
            let why = "multipleOf has too many digits to be compared; round it";
            return a.is_multiple_of(b).ok_or_else(|| Failure::Unsupported(why.to_owned()));
        }
        self.took_shortcut = true;
        if b.int() == 0 {
            let why = format!("its checker truncates multipleOf {} to an integer and divides by it", b.text());
            return Err(Failure::RegistryError(why));
        }
        Ok(a.int().wrapping_rem(b.int()) == 0)
    }

    /// Compares two enums as sets of values.
    pub fn enums(&mut self, old: &EnumNode, new: &EnumNode) {
        self.budget.work((old.keys.len() + new.keys.len()) / 4);
        if old.keys == new.keys {
            return;
        }
        self.budget.work((old.keys.len() + new.keys.len()) * WORK_OF_VALUE);
        let (old, new) = (set(old), set(new));
        let rule = match (new.is_superset(&old), old.is_superset(&new)) {
            (true, true) => return,
            (true, false) => Rule::EnumExtended,
            (false, true) => Rule::EnumNarrowed,
            (false, false) => Rule::EnumChanged,
        };
        self.add_at("enum", rule);
    }

    /// Compares two `const` values, which must be equal. Older releases fail if the old one is null.
    pub fn constants(&mut self, old: &ConstNode, new: &ConstNode) -> Result<(), Stop> {
        if old.key.is_none() && self.rules.fails_on_null_constant {
            return Err(Failure::RegistryError("its checker fails on const: null".to_owned()).into());
        }
        if old.key != new.key {
            self.add_at("const", Rule::EnumChanged);
        }
        Ok(())
    }

    /// Compares two `not` schemas with reader and writer swapped, because the forbidden set may only shrink.
    pub fn negations(&mut self, old: At, new: At) -> Result<(), Stop> {
        self.within("not", |checker| {
            let (before, was_unsettled) = (checker.findings.mark(), checker.is_nondeterministic);
            checker.compare(new, old)?;
            let is_compatible = checker.is_compatible_since(before);
            checker.findings.discard_since(before);
            checker.is_nondeterministic = was_unsettled;
            checker.add(if is_compatible { Rule::NotNarrowed } else { Rule::NotExtended });
            Ok(())
        })
    }
}

fn set(values: &EnumNode) -> BTreeSet<&Text> {
    values.keys.iter().collect()
}
