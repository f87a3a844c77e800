//! The prover's assumptions: the constraints that data satisfies under the writer's schema.

use std::collections::HashSet;

use super::{Prover, SideSchema};
use crate::compat::decoding::json::access::{list, members};
use crate::compat::decoding::json::drafts;
use crate::compat::decoding::json::schemas::Side;
use crate::compat::decoding::json::types::{listed, type_of_value};
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::explain::json::types::ALL;
use crate::schema::json::{Dialect, Object, Subschema, Value};

/// The limit on subschemas assumed at once. Further ones are dropped.
const MAX_PARTS: usize = 50;
/// The limit on case splits by branch or type.
const MAX_SPLITS: usize = 4;

/// Data that is valid under all of these subschemas.
#[derive(Clone)]
pub(crate) struct Assumptions<'v> {
    /// The assumed subschemas, with `$ref`s followed and allOf flattened. Boolean schemas are omitted.
    pub parts: Vec<SideSchema<'v>>,
    /// Subschemas that the data does not match: the other branches of a oneOf.
    pub excluded: Vec<SideSchema<'v>>,
    /// The JSON types that the data can have, as a bit set.
    pub types: u8,
    /// The addresses of the anyOf and oneOf lists that were already split into cases.
    pub(super) split: Vec<usize>,
    /// Whether all subschemas are kept. False once [`MAX_PARTS`] caused one to be dropped.
    pub(super) is_whole: bool,
}

impl<'v> Assumptions<'v> {
    pub(crate) fn objects(&self) -> impl Iterator<Item = &'v Object<'v>> {
        self.parts.iter().filter_map(|(_, part)| part.value.as_object())
    }

    pub(crate) fn required(&self) -> HashSet<&'v str> {
        self.objects().flat_map(|object| list(object, "required")).filter_map(Value::as_str).collect()
    }

    /// Iterates over the assumed subschemas in which `keyword` means the same as in the reader's draft.
    pub(crate) fn objects_heeding(&self, keyword: &str, reader: Dialect) -> impl Iterator<Item = &'v Object<'v>> {
        let heeding = move |(_, part): &SideSchema<'v>| {
            let object = part.value.as_object()?;
            let is_met = |value| drafts::is_met_alike(part.dialect(), reader, keyword, value);
            object.get(keyword).is_none_or(is_met).then_some(object)
        };
        self.parts.iter().filter_map(heeding)
    }

    /// Iterates over the `enum` and `const` lists that restrict the data.
    pub(crate) fn listed(&self) -> impl Iterator<Item = &'v [Value<'v>]> {
        self.parts.iter().filter_map(|(_, part)| listed(part.dialect(), part.value.as_object()?))
    }

    /// Whether the data can have the type of this value.
    pub(crate) fn may_be(&self, value: &Value<'_>) -> bool {
        self.types & type_of_value(value) != 0
    }

    /// Whether all declared properties are known, because no remaining branch or conditional could declare more.
    fn declares_all(&self) -> bool {
        let is_open = |object: &Object<'v>| {
            let one_of = list(object, "oneOf");
            let is_split = one_of.is_empty() || self.split.contains(&(one_of.as_ptr() as usize));
            !is_split || ["anyOf", "if", "dependentSchemas"].into_iter().any(|keyword| object.has(keyword))
        };
        self.is_whole && !self.objects().any(is_open)
    }

    /// Returns the length of the longest assumed tuple.
    pub(crate) fn listed_items(&self) -> usize {
        let objects = self.parts.iter().filter_map(|(_, part)| Some((part.dialect(), part.value.as_object()?)));
        objects.map(|(draft, object)| Items::of(draft, object).listed.len()).max().unwrap_or_default()
    }

    pub(crate) fn requires_at_least(&self, count: &Value<'_>) -> bool {
        let required = self.required().len();
        matches!(count, Value::Number(count) if count.parse::<usize>().is_ok_and(|count| count <= required))
    }

    /// Restricts the data to these types.
    pub(crate) fn of_types(&self, types: u8) -> Assumptions<'v> {
        Assumptions { types: self.types & types, ..self.clone() }
    }

    /// Returns a key that identifies these assumptions in a cache.
    pub(crate) fn id(&self) -> Box<[usize]> {
        let address = |(_, part): &SideSchema<'v>| std::ptr::from_ref(part.value) as usize;
        let mut ids: Vec<usize> = self.parts.iter().map(address).collect();
        ids.sort_unstable();
        ids.push(usize::from(self.types));
        ids.extend(self.excluded.iter().map(address));
        ids.into()
    }
}

impl<'v> Prover<'_, 'v> {
    /// Assumes these subschemas. None if they contradict each other.
    pub(crate) fn known(&mut self, fitting: Vec<SideSchema<'v>>) -> Option<Assumptions<'v>> {
        self.with(
            &Assumptions { parts: Vec::new(), excluded: Vec::new(), types: ALL, split: Vec::new(), is_whole: true },
            fitting,
        )
    }

    /// Adds assumptions.
    pub(crate) fn with(&mut self, known: &Assumptions<'v>, fitting: Vec<SideSchema<'v>>) -> Option<Assumptions<'v>> {
        let mut known = known.clone();
        for (side, part) in fitting {
            let mut next = vec![part];
            while let Some(part) = next.pop() {
                let part = self.schemas.followed(side, part);
                let object = match part.value {
                    Value::Bool(false) => return None,
                    Value::Object(object) => object,
                    _ => continue,
                };
                let is_known = known.parts.iter().any(|(_, one)| std::ptr::eq(one.value, part.value));
                if is_known {
                    continue;
                }
                if known.parts.len() == MAX_PARTS || self.schemas.spent(1) {
                    known.is_whole = false;
                    continue;
                }
                known.types &= self.schemas.allowed_types((side, part), 0);
                known.parts.push((side, part));
                next.extend(self.schemas.beside(side, part).map(|(_, target)| target));
                next.extend(self.schemas.parts(side, part, list(object, "allOf")));
            }
        }
        if self.is_closed(&known) {
            known.infer_type();
        }
        (known.types != 0).then_some(known)
    }

    /// Splits the assumptions into cases, by the branches of an anyOf or oneOf, or else by type. Returns `None` if
    /// there is only one case.
    pub(crate) fn cases(&mut self, known: &Assumptions<'v>) -> Option<Vec<Assumptions<'v>>> {
        if known.split.len() == MAX_SPLITS {
            return None;
        }
        for (side, part) in known.parts.clone() {
            let Some(object) = part.value.as_object() else { continue };
            for keyword in ["oneOf", "anyOf"] {
                let branches = list(object, keyword);
                let id = branches.as_ptr() as usize;
                if branches.is_empty() || known.split.contains(&id) {
                    continue;
                }
                let branches = self.schemas.parts(side, part, branches);
                let mut cases = Vec::new();
                for (at, branch) in branches.iter().enumerate() {
                    let mut case = known.clone();
                    case.split.push(id);
                    if keyword == "oneOf" {
                        let others = branches.iter().enumerate().filter(|(other, _)| *other != at);
                        case.excluded.extend(others.map(|(_, other)| (side, *other)));
                    }
                    cases.extend(self.with(&case, vec![(side, *branch)]));
                }
                return Some(cases);
            }
        }
        if known.types.count_ones() < 2 {
            return None;
        }
        let types = (0..u8::BITS).map(|bit| 1 << bit).filter(|bit| known.types & bit != 0);
        Some(types.map(|types| known.of_types(types)).collect())
    }

    /// The assumptions for a property. None if it cannot be present.
    pub(crate) fn property(&mut self, known: &Assumptions<'v>, name: &str) -> Option<Assumptions<'v>> {
        let is_old = known.parts.first().is_some_and(|(side, _)| *side == Side::Old);
        let writes_only_declared = self.is_closed(known) || (self.proof.lacks_new_properties && is_old);
        if writes_only_declared && !self.may_write(known, Some(name)) {
            return None;
        }
        let mut fitting = Vec::new();
        let mut is_spoken_of = !known.declares_all();
        for (side, part) in &known.parts {
            let Some(object) = part.value.as_object() else { continue };
            let mut values: Vec<&'v Value<'v>> = Vec::new();
            values.extend(members(object, "properties").and_then(|listed| listed.get(name)));
            let mut is_whole = true;
            for (pattern, value) in members(object, "patternProperties").into_iter().flat_map(Object::iter) {
                match self.schemas.is_found(pattern, name) {
                    Some(true) => values.push(value),
                    Some(false) => {}
                    None => is_whole = false,
                }
            }
            is_spoken_of |= !values.is_empty() || !is_whole || object.has("additionalProperties");
            if values.is_empty() && is_whole {
                values.extend(object.get("additionalProperties"));
            }
            fitting.extend(values.into_iter().map(|value| (*side, self.schemas.written(*side).child(*part, value))));
        }
        if !is_spoken_of {
            fitting.extend(self.unevaluated(known, "unevaluatedProperties"));
        }
        self.known(fitting)
    }

    /// The assumptions for undeclared properties. None if they are forbidden.
    pub(crate) fn rest(&mut self, known: &Assumptions<'v>) -> Option<Assumptions<'v>> {
        if self.is_closed(known) && !self.may_write(known, None) {
            return None;
        }
        let mut rest = self.children(known, |object| object.get("additionalProperties"));
        if rest.is_empty() && known.declares_all() {
            rest = self.unevaluated(known, "unevaluatedProperties");
        }
        self.known(rest)
    }

    /// The subschemas that apply to unevaluated properties or items.
    fn unevaluated(&mut self, known: &Assumptions<'v>, keyword: &str) -> Vec<SideSchema<'v>> {
        let all = self.children(known, |object| object.get(keyword));
        all.into_iter().filter(|(_, part)| part.dialect() == Dialect::Later).collect()
    }

    /// The assumptions for a tuple position, or for the items after the tuple. None if there can be none.
    pub(crate) fn item(&mut self, known: &Assumptions<'v>, at: Option<usize>) -> Option<Assumptions<'v>> {
        let mut items = self.children_by_draft(known, |draft, object| {
            let items = Items::of(draft, object);
            at.and_then(|at| items.listed.get(at)).or(items.rest)
        });
        let is_spoken_of = known.objects().any(|object| object.has("items") || object.has("contains"));
        if items.is_empty() && !is_spoken_of && known.declares_all() {
            items = self.unevaluated(known, "unevaluatedItems");
        }
        self.known(items)
    }

    /// Applies `get` to each assumed subschema and returns the child subschemas that it finds.
    pub(crate) fn children(
        &mut self,
        known: &Assumptions<'v>,
        get: impl Fn(&'v Object<'v>) -> Option<&'v Value<'v>>,
    ) -> Vec<SideSchema<'v>> {
        self.children_by_draft(known, |_, object| get(object))
    }

    /// Like `children`, but `get` also receives the draft.
    pub(crate) fn children_by_draft(
        &mut self,
        known: &Assumptions<'v>,
        get: impl Fn(Dialect, &'v Object<'v>) -> Option<&'v Value<'v>>,
    ) -> Vec<SideSchema<'v>> {
        let get = |part: &Subschema<'v>| get(part.dialect(), part.value.as_object()?);
        let parts = known.parts.iter().filter_map(|(side, part)| Some((*side, *part, get(part)?)));
        parts.map(|(side, part, value)| (side, self.schemas.written(side).child(part, value))).collect()
    }

    /// The assumptions for every item of an array that is not a tuple.
    pub(crate) fn any_item(&mut self, known: &Assumptions<'v>) -> Option<Assumptions<'v>> {
        if known.listed_items() > 0 { None } else { self.item(known, None) }
    }
}

/// A tuple's items, and the schema for the remaining ones.
pub(crate) struct Items<'v> {
    pub listed: &'v [Value<'v>],
    pub rest: Option<&'v Value<'v>>,
}

impl<'v> Items<'v> {
    pub(crate) fn of(draft: Dialect, object: &'v Object<'v>) -> Items<'v> {
        let first = if draft == Dialect::Later { list(object, "prefixItems") } else { &[] };
        let (listed, rest) = match object.get("items") {
            Some(Value::Array(listed)) => (listed.as_slice(), object.get("additionalItems")),
            items => (first, items),
        };
        Items { listed, rest: rest.filter(|value| !is_anything(value)) }
    }
}
