//! Proves one constraint of the reader from the assumptions, with a rule per keyword.

use std::collections::HashSet;

use super::assumptions::{Assumptions, Items};
use super::range::{is_below, lower, number, upper};
use super::values::are_all;
use super::{Constraint, Prover, SideSchema};
use crate::compat::decoding::json::access::key;
use crate::compat::decoding::json::access::{list, members};
use crate::compat::decoding::json::drafts;
use crate::compat::decoding::json::types::limits;
use crate::compat::decoding::json::types::{is_about, listed, types_in};
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::explain::json::types::{FRACTION, STRING};
use crate::schema::json::{Dialect, Number, Object, Value};

impl<'v> Prover<'_, 'v> {
    pub(crate) fn meets(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let Constraint { part, object, keyword, value, .. } = constraint;
        if !limits(keyword, value) || !is_about(keyword, known.types) {
            return true;
        }
        let mut named = members(object, keyword).into_iter().flat_map(Object::iter);
        match keyword {
            "type" => known.types & !types_in(part.dialect(), object) == 0,
            "enum" | "const" => lists_no_other(known, constraint),
            "required" => {
                let there = known.required();
                list(object, keyword).iter().filter_map(Value::as_str).all(|name| there.contains(name))
            }
            "properties" => named.all(|(name, value)| {
                is_anything(value)
                    || self.property(known, name).is_none_or(|known| self.fits_value(&known, constraint, value))
            }),
            "patternProperties" => {
                named.all(|(pattern, value)| is_anything(value) || self.matching_fit(known, constraint, pattern, value))
            }
            "additionalProperties" => is_anything(value) || self.others_fit(known, constraint),
            "propertyNames" => {
                let names = self.children_by_draft(known, |draft, object| {
                    object.get(keyword).filter(|_| drafts::has(draft, keyword))
                });
                let names = self.known(names).map(|names| names.of_types(STRING));
                names.is_none_or(|names| self.fits_value(&names, constraint, value))
            }
            "dependencies" | "dependentRequired" | "dependentSchemas" => {
                named.all(|(name, value)| self.depends(known, constraint, name, value))
            }
            "items" | "prefixItems" | "additionalItems" => self.items_fit(known, constraint),
            "unevaluatedItems" => is_anything(value) || self.other_items_fit(known, constraint),
            "contains" => self.contains_as_many(known, constraint),
            "allOf" => branches(value).iter().all(|branch| self.fits_value(known, constraint, branch)),
            "anyOf" => branches(value).iter().any(|branch| self.fits_value(known, constraint, branch)),
            "oneOf" => self.fits_only_one(known, constraint),
            "not" => {
                let rejected = self.child(constraint, value);
                self.is_excluded(known, rejected)
            }
            "if" => {
                let branches = [object.get("then"), object.get("else")];
                self.is_assumed_equal(known, constraint, &["if", "then", "else"])
                    || branches.into_iter().flatten().all(|branch| self.fits_value(known, constraint, branch))
            }
            "unevaluatedProperties" => is_anything(value) || self.left_unevaluated(known, constraint).is_none(),
            // These keywords are checked together with `if` or `contains`.
            "then" | "else" | "minContains" | "maxContains" => true,
            "minProperties" if known.requires_at_least(value) => true,
            "maxProperties" if self.lists_at_most(known, value) => true,
            "maxItems" if whole(value).is_some_and(|count| self.item(known, Some(count)).is_none()) => true,
            "multipleOf" if known.types & FRACTION == 0 && divides_one(value) => true,
            _ => {
                let is_whole = known.types & FRACTION == 0;
                let mut heeding = known.objects_heeding(keyword, part.dialect());
                heeding.any(|one| is_as_tight(keyword, one, object, is_whole)) || self.listed_meet(known, constraint)
            }
        }
    }

    fn child(&mut self, of: Constraint<'v>, value: &'v Value<'v>) -> SideSchema<'v> {
        (of.side, self.schemas.written(of.side).child(of.part, value))
    }

    pub(crate) fn fits_value(&mut self, known: &Assumptions<'v>, of: Constraint<'v>, value: &'v Value<'v>) -> bool {
        let reader = self.child(of, value);
        self.fits(known, reader)
    }

    /// Whether the object is closed and declares at most `count` properties.
    fn lists_at_most(&mut self, known: &Assumptions<'v>, count: &Value<'_>) -> bool {
        let is_named = known.objects().any(|object| members(object, "patternProperties").is_some());
        if is_named || self.rest(known).is_some() {
            return false;
        }
        let listed = known.objects().filter_map(|object| members(object, "properties")).flat_map(Object::iter);
        let names: HashSet<&str> = listed.map(|(name, _)| name).collect();
        let possible = names.into_iter().filter(|name| self.property(known, name).is_some()).count();
        whole(count).is_some_and(|count| possible <= count)
    }

    /// Whether every property whose name matches `pattern` satisfies the subschema `value`.
    fn matching_fit(
        &mut self,
        known: &Assumptions<'v>,
        constraint: Constraint<'v>,
        pattern: &'v str,
        value: &'v Value<'v>,
    ) -> bool {
        let alike = self.children(known, |object| members(object, "patternProperties")?.get(pattern));
        if !alike.is_empty() && self.known(alike).is_none_or(|known| self.fits_value(&known, constraint, value)) {
            return true;
        }
        let is_spoken_of = |prover: &mut Self, name: &str| prover.schemas.is_found(pattern, name) != Some(false);
        self.all_properties_fit(known, constraint, value, is_spoken_of, |_| true)
    }

    /// Whether all properties satisfy the reader's `additionalProperties`, except those that it declares or matches by
    /// pattern.
    fn others_fit(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let (listed, patterns) =
            (members(constraint.object, "properties"), members(constraint.object, "patternProperties"));
        let is_spoken_of = |prover: &mut Self, name: &str| {
            let mut patterns = patterns.into_iter().flat_map(Object::iter);
            let is_listed = listed.is_some_and(|listed| listed.has(name));
            !is_listed && !patterns.any(|(pattern, _)| prover.schemas.is_found(pattern, name) == Some(true))
        };
        let has_not = |pattern: &str| !patterns.is_some_and(|patterns| patterns.has(pattern));
        self.all_properties_fit(known, constraint, constraint.value, is_spoken_of, has_not)
    }

    /// Whether the declared, pattern and remaining properties all satisfy a subschema.
    fn all_properties_fit(
        &mut self,
        known: &Assumptions<'v>,
        constraint: Constraint<'v>,
        value: &'v Value<'v>,
        is_listed_one: impl Fn(&mut Self, &str) -> bool,
        is_pattern: impl Fn(&str) -> bool,
    ) -> bool {
        let named = |keyword| {
            let all = known.objects().filter_map(move |object| members(object, keyword));
            all.flat_map(|named| named.iter().map(|(name, _)| name))
        };
        named("properties").all(|name| {
            !is_listed_one(self, name)
                || self.property(known, name).is_none_or(|known| self.fits_value(&known, constraint, value))
        }) && named("patternProperties").filter(|pattern| is_pattern(pattern)).all(|pattern| {
            let matching = self.children(known, |object| members(object, "patternProperties")?.get(pattern));
            self.known(matching).is_none_or(|known| self.fits_value(&known, constraint, value))
        }) && self.rest(known).is_none_or(|known| self.fits_value(&known, constraint, value))
    }

    /// Whether the data satisfies the dependency `value`, which applies if property `name` is present.
    fn depends(
        &mut self,
        known: &Assumptions<'v>,
        constraint: Constraint<'v>,
        name: &str,
        value: &'v Value<'v>,
    ) -> bool {
        if self.property(known, name).is_none() {
            return true;
        }
        let reader = constraint.part.dialect();
        let of_name = |draft: Dialect, object: &'v Object<'v>| {
            let keywords = ["dependencies", "dependentRequired", "dependentSchemas"];
            let mut heeded = keywords.into_iter().filter(|keyword| {
                object.get(keyword).is_some_and(|value| drafts::is_met_alike(draft, reader, keyword, value))
            });
            heeded.find_map(|keyword| members(object, keyword)?.get(name))
        };
        if let Value::Array(names) = value {
            let mut there = known.required();
            let needed = self.children_by_draft(known, of_name);
            there.extend(needed.iter().flat_map(|(_, by)| branches(by.value)).filter_map(Value::as_str));
            return names.iter().filter_map(Value::as_str).all(|name| there.contains(name));
        }
        let fitting = self.children_by_draft(known, of_name);
        self.with(known, fitting).is_none_or(|known| self.fits_value(&known, constraint, value))
    }

    fn items_fit(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let reader = Items::of(constraint.part.dialect(), constraint.object);
        let listed = known.listed_items();
        for at in 0..listed.max(reader.listed.len()) {
            let Some(value) = reader.listed.get(at).or(reader.rest) else { continue };
            match self.item(known, Some(at)) {
                Some(known) if !self.fits_value(&known, constraint, value) => return false,
                Some(_) => {}
                None => return true,
            }
        }
        reader
            .rest
            .is_none_or(|value| self.item(known, None).is_none_or(|known| self.fits_value(&known, constraint, value)))
    }

    /// Whether all items that the reader leaves unevaluated satisfy its `unevaluatedItems`.
    fn other_items_fit(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let Some(reader) = self.known(vec![(constraint.side, constraint.part)]) else { return false };
        let first = reader.listed_items();
        reader.objects().any(|object| object.has("items"))
            || (first..=known.listed_items().max(first)).all(|at| {
                self.item(known, Some(at)).is_none_or(|known| self.fits_value(&known, constraint, constraint.value))
            })
    }

    /// Whether exactly one branch accepts the data.
    fn fits_only_one(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let parts = self.schemas.parts(constraint.side, constraint.part, branches(constraint.value));
        let side = constraint.side;
        (0..parts.len()).any(|at| {
            self.fits(known, (side, parts[at]))
                && (0..parts.len()).filter(|other| *other != at).all(|other| {
                    self.is_excluded(known, (side, parts[other]))
                        || self.schemas.are_disjoint(side, parts[at], parts[other])
                })
        })
    }

    /// Whether the data cannot match a subschema, by type or by an excluded branch.
    fn is_excluded(&mut self, known: &Assumptions<'v>, part: SideSchema<'v>) -> bool {
        if self.schemas.allowed_types(part, 0) & known.types == 0 {
            return true;
        }
        let mut rejected = self.children(known, |object| object.get("not"));
        rejected.extend(&known.excluded);
        let Some(fitting) = self.known(vec![part]) else { return true };
        rejected.into_iter().any(|rejected| self.fits(&fitting, rejected))
    }

    /// Whether one assumed subschema has equal values for all these keywords.
    fn is_assumed_equal(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>, keywords: &[&str]) -> bool {
        known.parts.iter().any(|of| keywords.iter().all(|keyword| self.is_alike(*of, constraint, keyword)))
    }

    /// Whether an assumed `contains` implies the reader's, including its counts.
    fn contains_as_many(&mut self, known: &Assumptions<'v>, constraint: Constraint<'v>) -> bool {
        let (least, most) = contained(constraint.part.dialect(), constraint.object);
        let is_within = |(_, part): &SideSchema<'v>| {
            let counts = part.value.as_object().map(|object| contained(part.dialect(), object));
            counts.is_some_and(|(is_least, is_most)| least <= is_least && is_most <= most)
        };
        least == 0.0 && most == f64::INFINITY
            || known.parts.iter().any(|of| is_within(of) && self.is_alike(*of, constraint, "contains"))
            || most == f64::INFINITY
                && known.parts.iter().any(|of| is_within(of) && self.contains_such(*of, constraint))
    }

    /// Whether the items that match an assumed `contains` also match the reader's.
    fn contains_such(&mut self, (side, part): SideSchema<'v>, constraint: Constraint<'v>) -> bool {
        let item = part.value.as_object().and_then(|object| object.get("contains"));
        let Some(item) = item.filter(|_| drafts::has(part.dialect(), "contains")) else { return false };
        let item = (side, self.schemas.written(side).child(part, item));
        self.known(vec![item]).is_none_or(|known| self.fits_value(&known, constraint, constraint.value))
    }

    fn is_alike(&mut self, (side, part): SideSchema<'v>, constraint: Constraint<'v>, keyword: &str) -> bool {
        let Some(object) = part.value.as_object() else { return false };
        match (object.get(keyword).filter(|_| drafts::has(part.dialect(), keyword)), constraint.object.get(keyword)) {
            (None, None) => true,
            (Some(one), Some(other)) => {
                let one = (side, self.schemas.written(side).child(part, one));
                let other = self.child(constraint, other);
                self.schemas.same_in(one, other)
            }
            _ => false,
        }
    }
}

/// Whether every integer satisfies this `multipleOf`.
fn divides_one(value: &Value<'_>) -> bool {
    matches!(value, Value::Number(of) if Number::plain("1").is_multiple_of(&Number::plain(of)) == Some(true))
}

/// The minimum and maximum count for `contains`.
fn contained(dialect: Dialect, object: &Object<'_>) -> (f64, f64) {
    let count = |keyword, otherwise: f64| match number(object, keyword) {
        Some(count) if dialect == Dialect::Later => count.parse().unwrap_or(otherwise),
        _ => otherwise,
    };
    (count("minContains", 1.0), count("maxContains", f64::INFINITY))
}

fn whole(value: &Value<'_>) -> Option<usize> {
    if let Value::Number(text) = value { text.parse().ok() } else { None }
}

fn branches<'v>(value: &'v Value<'v>) -> &'v [Value<'v>] {
    if let Value::Array(branches) = value { branches } else { &[] }
}

/// Whether the reader's `enum` or `const` contains every value that the writer allows.
fn lists_no_other<'v>(known: &Assumptions<'v>, reader: Constraint<'v>) -> bool {
    let Some(taken) = listed(reader.part.dialect(), reader.object) else { return false };
    let taken: HashSet<Box<str>> = taken.iter().map(key).collect();
    let is_accepted = |value: &Value<'_>| taken.contains(&key(value)) || !known.may_be(value);
    known.listed().any(|values| values.iter().all(is_accepted)) || are_all(&taken, known)
}

/// Whether `keyword` is at least as strict in `one` as in `than`. `is_whole` means that the data consists of integers.
fn is_as_tight(keyword: &str, one: &Object<'_>, than: &Object<'_>, is_whole: bool) -> bool {
    let double = |object: &Object<'_>| number(object, keyword)?.parse::<f64>().ok();
    match (keyword, double(one), double(than)) {
        ("maximum" | "exclusiveMaximum", ..) => is_below(upper(one), upper(than), is_whole),
        ("minimum" | "exclusiveMinimum", ..) => is_below(lower(one), lower(than), is_whole),
        ("maxLength" | "maxItems" | "maxProperties", Some(one), Some(than)) => one <= than,
        ("minLength" | "minItems" | "minProperties", Some(one), Some(than)) => one >= than,
        ("multipleOf", ..) => number(one, keyword)
            .zip(number(than, keyword))
            .is_some_and(|(one, than)| Number::plain(one).is_multiple_of(&Number::plain(than)) == Some(true)),
        _ => matches!((one.get(keyword), than.get(keyword)), (Some(one), Some(than)) if key(one) == key(than)),
    }
}
