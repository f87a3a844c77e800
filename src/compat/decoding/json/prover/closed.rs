//! Proves that a consumer accepts a producer's data, assuming that the producer writes only the properties that it
//! declares.
//!
//! The old side is the writer and the new side the reader. Both are handled as [`Shape`]s.

use std::collections::HashSet;

use super::assumptions::Assumptions;
use super::{Proof, Prover, SideSchema, demands_of};
use crate::compat::decoding::json::access::key;
use crate::compat::decoding::json::access::{list, members};
use crate::compat::decoding::json::schemas::{Schemas, Side};
use crate::compat::decoding::json::types::{listed, type_of_value, types_in};
use crate::compat::decoding::json::vocabulary::constrains;
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::explain::json::types::{ALL, ARRAY, OBJECT, Types};
use crate::compat::formats::Parsed;
use crate::schema::json::{Object, RawSchema, Value};

/// The work limit, in subschemas visited. It is higher than the limit for advice, because every property is visited.
const MAX_STEPS: usize = 300_000;
/// How many levels of nested allOf, anyOf and oneOf are searched for `enum` and `const` values.
const MAX_ENUMERATION_DEPTH: usize = 3;

/// A set of JSON values, described by subschemas of one schema that the values must all satisfy.
pub(crate) type Shape<'v> = Assumptions<'v>;

pub(crate) struct ClosedProver<'p, 'v>(Prover<'p, 'v>);

/// An `anyOf` or `oneOf` of a shape.
#[derive(Clone, Copy)]
pub(crate) struct Union<'v> {
    pub keyword: &'static str,
    owner: SideSchema<'v>,
    branches: &'v [Value<'v>],
}

/// A value of an `enum` or `const`, with its comparison key.
pub(crate) struct Listed {
    pub key: Box<str>,
    pub types: Types,
}

/// Runs `work` with a prover. None unless both are JSON Schemas.
pub(crate) fn prove<T>(reader: &Parsed, writer: &Parsed, work: impl FnOnce(ClosedProver<'_, '_>) -> T) -> Option<T> {
    let (Parsed::Json(new), Parsed::Json(old)) = (reader, writer) else { return None };
    let (new, old) = (new.texts()?, old.texts()?);
    let mut schemas = Schemas::new(RawSchema::open(&new)?, RawSchema::open(&old)?, MAX_STEPS);
    let mut proof = Proof { is_writer_closed: true, ..Proof::default() };
    Some(work(ClosedProver(Prover::new(&mut schemas, &mut proof))))
}

impl<'v> ClosedProver<'_, 'v> {
    /// The reader's and the writer's root. None for a schema that accepts nothing.
    pub(crate) fn roots(&mut self) -> (Option<Shape<'v>>, Option<Shape<'v>>) {
        let (reader, writer) = (self.0.schemas.new.root(), self.0.schemas.old.root());
        (self.0.known(vec![(Side::New, reader)]), self.0.known(vec![(Side::Old, writer)]))
    }

    /// The shape without constraints.
    pub(crate) fn anything(&mut self) -> Option<Shape<'v>> {
        self.0.known(Vec::new())
    }

    /// Charges steps to the work limit. Returns true once a limit is reached, after which no answer can be trusted.
    pub(crate) fn spend(&mut self, steps: usize) -> bool {
        self.0.schemas.spent(steps) || self.0.proof.is_cut
    }

    /// Splits a shape by its first union, or else by type. None if it is one case.
    pub(crate) fn cases(&mut self, shape: &Shape<'v>) -> Option<Vec<Shape<'v>>> {
        // Charge for copying the shape once per case. Each case of a oneOf also lists the other branches.
        let branches = shape.next_union().map_or(0, |union| union.branches.len());
        let cases = branches.max(shape.types.count_ones() as usize);
        if self.spend(cases * (shape.parts.len() + shape.excluded.len() + branches) / 4) {
            None
        } else {
            self.0.cases(shape)
        }
    }

    /// The shape of each branch of a union, without the keywords around it.
    pub(crate) fn branches(&mut self, union: Union<'v>) -> Vec<Option<Shape<'v>>> {
        let (side, part) = union.owner;
        let parts = self.0.schemas.parts(side, part, union.branches);
        parts.into_iter().map(|part| self.0.known(vec![(side, part)])).collect()
    }

    /// Replaces a union of a shape with some of its branches.
    pub(crate) fn choose(&mut self, shape: &Shape<'v>, union: Union<'v>, chosen: &[&Shape<'v>]) -> Option<Shape<'v>> {
        let mut shape = self.0.with(shape, chosen.iter().flat_map(|branch| &branch.parts).copied().collect())?;
        shape.split.push(union.id());
        Some(shape)
    }

    /// Whether the reader provably accepts all of the writer's values.
    pub(crate) fn accepts(&mut self, reader: &Shape<'v>, writer: &Shape<'v>) -> bool {
        reader.parts.iter().all(|part| self.0.fits(writer, *part))
    }

    /// Whether the reader has exactly the writer's constraints. This is a cheap check, and true for most properties.
    pub(crate) fn is_copy(&mut self, reader: &Shape<'v>, writer: &Shape<'v>) -> bool {
        reader.parts.len() == writer.parts.len()
            && reader.parts.iter().zip(&writer.parts).all(|(read, written)| self.0.schemas.same_in(*written, *read))
    }

    /// Returns the reader's keywords that the writer is not proven to satisfy, among those that `is_asked` selects.
    pub(crate) fn unproven(
        &mut self,
        reader: &Shape<'v>,
        writer: &Shape<'v>,
        is_asked: impl Fn(&str) -> bool,
    ) -> Vec<(&'v str, &'v Value<'v>)> {
        let objects = reader.parts.iter().filter_map(|(side, part)| Some((*side, *part, part.value.as_object()?)));
        let asked = objects.flat_map(|(side, part, object)| demands_of(side, part, object));
        let unproven = asked.filter(|asked| is_asked(asked.keyword) && !self.0.is_met(writer, *asked));
        unproven.map(|constraint| (constraint.keyword, constraint.value)).collect()
    }

    /// The shape of a property. None if it is rejected, or is not written.
    pub(crate) fn property(&mut self, shape: &Shape<'v>, name: &str) -> Option<Shape<'v>> {
        self.0.property(shape, name)
    }

    /// The shape of the properties that match a pattern, or of undeclared ones.
    pub(crate) fn entry(&mut self, shape: &Shape<'v>, pattern: Option<&str>) -> Option<Shape<'v>> {
        let matching = self.0.children(shape, |object| {
            let own = pattern.and_then(|pattern| members(object, "patternProperties")?.get(pattern));
            own.or(object.get("additionalProperties"))
        });
        if matching.is_empty() { self.0.rest(shape) } else { self.0.known(matching) }
    }

    /// The shape of a tuple position, or of the remaining items.
    pub(crate) fn item(&mut self, shape: &Shape<'v>, at: Option<usize>) -> Option<Shape<'v>> {
        self.0.item(shape, at)
    }

    /// The subschemas that apply only under a condition, such as `then`.
    pub(crate) fn conditionals(&mut self, shape: &Shape<'v>) -> Vec<Shape<'v>> {
        let mut parts = Vec::new();
        for &(side, part) in &shape.parts {
            let values = part.value.as_object().into_iter().flat_map(conditionals);
            parts.extend(values.map(|value| (side, self.0.schemas.written(side).child(part, value))));
        }
        parts.into_iter().filter_map(|part| self.0.known(vec![part])).collect()
    }

    pub(crate) fn matches(&mut self, pattern: &'v str, text: &str) -> Option<bool> {
        self.0.schemas.is_found(pattern, text)
    }

    /// The values of a shape that has `enum` or `const`. Other keywords may exclude some of them.
    pub(crate) fn listed(&mut self, shape: &Shape<'v>) -> Option<Vec<Listed>> {
        let lists: Vec<Vec<Listed>> = shape.listed().map(|values| self.keyed(values, shape.types)).collect();
        lists.into_iter().reduce(intersection)
    }

    /// The exact values of a shape that consists only of types, enumerations and unions of those.
    pub(crate) fn enumeration(&mut self, shape: &Shape<'v>) -> Option<Vec<Listed>> {
        self.enumerate(shape, MAX_ENUMERATION_DEPTH)
    }

    fn enumerate(&mut self, shape: &Shape<'v>, depth: usize) -> Option<Vec<Listed>> {
        let is_plain =
            |name: &str| !constrains(name) || matches!(name, "type" | "enum" | "const" | "allOf" | "anyOf" | "oneOf");
        if depth == 0 || !shape.objects().all(|object| object.iter().all(|(name, _)| is_plain(name))) {
            return None;
        }
        let mut lists: Vec<Vec<Listed>> = self.listed(shape).into_iter().collect();
        for union in shape.unions() {
            let mut values = Vec::new();
            for branch in self.branches(union).into_iter().flatten() {
                values.extend(self.enumerate(&branch, depth - 1)?);
            }
            values.retain(|value| value.types & shape.types != 0);
            lists.push(values);
        }
        if lists.is_empty() && shape.types == type_of_value(&Value::Null) {
            return Some(self.keyed(&[Value::Null], ALL));
        }
        lists.into_iter().reduce(intersection)
    }

    /// Returns the declared properties that have `enum` or `const` values. They serve as discriminators between union
    /// branches.
    pub(crate) fn tags(&mut self, shape: &Shape<'v>) -> Vec<(&'v str, HashSet<Box<str>>)> {
        let mut tags = Vec::new();
        for &(side, part) in &shape.parts {
            let properties = part.value.as_object().and_then(|object| members(object, "properties"));
            for (name, value) in properties.into_iter().flat_map(Object::iter) {
                let child = self.0.schemas.written(side).child(part, value);
                let child = self.0.schemas.followed(side, child);
                let Some(object) = child.value.as_object().filter(|_| !self.spend(1)) else { continue };
                let Some(values) = listed(child.dialect(), object) else { continue };
                let values = self.keyed(values, types_in(child.dialect(), object));
                tags.push((name, values.into_iter().map(|value| value.key).collect()));
            }
        }
        tags
    }

    fn keyed(&mut self, values: &[Value<'_>], types: Types) -> Vec<Listed> {
        let values = if self.spend(values.len() / 4) { &[] } else { values };
        let all = values.iter().map(|value| Listed { key: key(value), types: type_of_value(value) & types });
        let all: Vec<Listed> = all.filter(|value| value.types != 0).collect();
        self.spend(all.iter().map(|value| value.key.len()).sum::<usize>() / 256);
        all
    }
}

impl<'v> Prover<'_, 'v> {
    /// Whether the data has only the properties that its schema declares.
    pub(super) fn is_closed(&self, known: &Assumptions<'v>) -> bool {
        self.proof.is_writer_closed && known.parts.first().is_some_and(|(side, _)| *side == Side::Old)
    }

    /// Whether a closed writer may write a property, or, without a name, any undeclared one.
    pub(super) fn may_write(&mut self, known: &Assumptions<'v>, name: Option<&str>) -> bool {
        let is_named = |object: &'v Object<'v>| {
            let mut patterns = members(object, "patternProperties").into_iter().flat_map(Object::iter);
            name.is_some_and(|name| {
                members(object, "properties").is_some_and(|declared| declared.has(name))
                    || list(object, "required").iter().any(|required| required.as_str() == Some(name))
                    || patterns.any(|(pattern, _)| self.schemas.is_found(pattern, name) != Some(false))
            })
        };
        let is_conditional = |object| conditionals(object).any(|value| value.as_object().is_some());
        known.objects().any(is_named)
            || known.is_map()
            || name.is_none() && known.is_free_form()
            || known.objects().any(is_conditional)
            || !known.is_complete()
    }
}

impl<'v> Assumptions<'v> {
    /// Whether the shape is a map: it has a schema for undeclared properties.
    pub(crate) fn is_map(&self) -> bool {
        let rest = |object: &'v Object<'v>| object.get("additionalProperties").or(object.get("unevaluatedProperties"));
        self.objects().filter_map(rest).any(|rest| rest.as_object().is_some() && !is_anything(rest))
    }

    /// Whether the shape declares no property and explicitly allows any.
    pub(crate) fn is_free_form(&self) -> bool {
        self.named("properties").next().is_none()
            && self.objects().any(|object| object.get("additionalProperties").is_some_and(is_anything))
    }

    /// Whether the shape accepts every value.
    pub(crate) fn is_anything(&self) -> bool {
        self.parts.iter().all(|(_, part)| is_anything(part.value))
    }

    /// Whether the shape is exact: no subschema was dropped at a limit, and every union was resolved.
    pub(crate) fn is_complete(&self) -> bool {
        self.is_whole && self.next_union().is_none()
    }

    /// Whether the shape is one branch of a `oneOf`, and so excludes the values of the other branches.
    pub(crate) fn is_exclusive(&self) -> bool {
        !self.excluded.is_empty()
    }

    /// The names under a keyword, such as `properties`, in the order of the text.
    pub(crate) fn named(&self, keyword: &'static str) -> impl Iterator<Item = &'v str> {
        let all = self.objects().filter_map(move |object| members(object, keyword));
        all.flat_map(|named| named.iter().map(|(name, _)| name))
    }

    /// The required names, in the order of the text.
    pub(crate) fn required_names(&self) -> impl Iterator<Item = &'v str> {
        self.objects().flat_map(|object| list(object, "required")).filter_map(Value::as_str)
    }

    pub(crate) fn keyword(&self, keyword: &str) -> Option<&'v Value<'v>> {
        self.objects().find_map(|object| object.get(keyword))
    }

    /// Returns the first anyOf or oneOf that has not been resolved into branches yet.
    pub(crate) fn next_union(&self) -> Option<Union<'v>> {
        self.unions().next()
    }

    fn unions(&self) -> impl Iterator<Item = Union<'v>> {
        let all = self.parts.iter().flat_map(|&owner| {
            let branches = move |keyword| Some(list(owner.1.value.as_object()?, keyword)).filter(|all| !all.is_empty());
            ["oneOf", "anyOf"]
                .into_iter()
                .filter_map(move |keyword| Some(Union { keyword, owner, branches: branches(keyword)? }))
        });
        all.filter(|union| !self.split.contains(&union.id()))
    }

    /// If there is no `type`, infers object from `properties` and array from `items`.
    pub(super) fn infer_type(&mut self) {
        let of = |keyword, types| if self.keyword(keyword).is_some() { types } else { 0 };
        if self.types == ALL {
            self.types = Some(of("properties", OBJECT) | of("items", ARRAY)).filter(|types| *types != 0).unwrap_or(ALL);
        }
    }
}

impl Union<'_> {
    pub(crate) fn id(&self) -> usize {
        self.branches.as_ptr() as usize
    }
}

fn conditionals<'v>(object: &'v Object<'v>) -> impl Iterator<Item = &'v Value<'v>> {
    let dependent = ["dependencies", "dependentSchemas"].into_iter().filter_map(|keyword| members(object, keyword));
    let dependent = dependent.flat_map(|named| named.iter().map(|(_, value)| value));
    ["then", "else"].into_iter().filter_map(|keyword| object.get(keyword)).chain(dependent)
}

fn intersection(mut one: Vec<Listed>, other: Vec<Listed>) -> Vec<Listed> {
    let other: HashSet<Box<str>> = other.into_iter().map(|value| value.key).collect();
    one.retain(|value| other.contains(&value.key));
    one
}
