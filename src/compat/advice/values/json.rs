//! The outline of a JSON Schema.
//!
//! A record has all properties that apply together: those of an object, its `$ref`, its `allOf` and its conditions, and
//! of one branch of its `anyOf` or `oneOf`. So a property that moves between those keywords stays where it is.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::outline::{ANY, BOOLEAN, Content, Field, Link, NUMBER, OBJECT, Outline, Record, TEXT};
use crate::api::SchemaType;
use crate::compat::decoding::json::access::{key, list, members};
use crate::compat::decoding::json::types::{listed, types_in};
use crate::compat::decoding::json::vocabulary::is_anything;
use crate::compat::explain::json::types as json;
use crate::compat::model::budget::Budget;
use crate::compat::model::units;
use crate::schema::json::{Number, Object, RawSchema, Schema, Subschema, Value, canonical, json_text};

/// The limit on nested lists, maps and unions between one object and the next.
const MAX_DEPTH: usize = 100;
/// The cost of a subschema, a property or a link, besides its path. It bounds memory too.
const UNITS_OF_PART: usize = 50;

pub(super) fn outline(schema: &Schema) -> Outline {
    let mut outline = Outline { format: SchemaType::Json, records: Vec::new(), roots: Vec::new(), is_cut: true };
    let Some(texts) = schema.texts() else { return outline };
    let Some(raw) = RawSchema::open(&texts) else { return outline };
    let root = Part { is_type: true, ..Part::of(raw.root()) };
    let (found, positions, contents, budget) = Default::default();
    let mut builder = Builder { raw, found, positions, contents, budget };
    outline.roots = builder.content(vec![root], 0).links;
    while let Some(parts) = builder.found.get_mut(outline.records.len()).map(std::mem::take) {
        outline.records.push(builder.record(&parts));
    }
    Outline { is_cut: builder.budget.is_spent(), ..outline }
}

/// One of the subschemas that apply to a value.
#[derive(Clone)]
struct Part<'v> {
    schema: Subschema<'v>,
    /// Its path from the value's own subschema.
    step: Rc<str>,
    /// Whether it is a whole schema, or the target of a `$ref`.
    is_type: bool,
    /// Whether it applies only to some values, and so says nothing about the type of the others.
    is_conditional: bool,
}

impl<'v> Part<'v> {
    fn of(schema: Subschema<'v>) -> Part<'v> {
        Part { schema, step: "".into(), is_type: false, is_conditional: false }
    }

    fn object(&self) -> Option<&'v Object<'v>> {
        self.schema.value.as_object()
    }

    fn get(&self, keyword: &str) -> Option<&'v Value<'v>> {
        self.object()?.get(keyword)
    }

    fn text(&self, keyword: &str) -> Option<&'v str> {
        self.get(keyword)?.as_str().map(str::trim).filter(|text| !text.is_empty())
    }

    fn members(&self, keyword: &str) -> impl Iterator<Item = (&'v str, &'v Value<'v>)> + use<'v> {
        self.object().and_then(|object| members(object, keyword)).into_iter().flat_map(Object::iter)
    }

    /// The subschemas in a keyword's list, each with its step.
    fn branches(&self, keyword: &'static str) -> impl Iterator<Item = (String, &'v Value<'v>)> + use<'v> {
        let all = self.object().map_or(&[][..], |object| list(object, keyword));
        all.iter().enumerate().map(move |(at, value)| (format!("/{keyword}/{at}"), value))
    }

    fn single(&self, keyword: &str) -> Option<(String, &'v Value<'v>)> {
        self.get(keyword).filter(|value| value.as_object().is_some()).map(|value| (format!("/{keyword}"), value))
    }

    fn address(&self) -> usize {
        std::ptr::from_ref(self.schema.value) as usize
    }

    fn unit(&self) -> Option<String> {
        let scale =
            self.get("connect.parameters").and_then(|parameters| parameters.as_object()?.get("scale")?.as_str());
        let connect_type = self.text("connect.name").or(self.text("title"));
        let of_text = || units::of_json_string(self.text("format"), self.text("contentEncoding"));
        connect_type.and_then(|name| units::of_connect_type(name, scale)).or_else(of_text)
    }
}

struct Builder<'v> {
    raw: RawSchema<'v>,
    /// The parts that declare the properties of each record.
    found: Vec<Vec<Part<'v>>>,
    /// Both by the addresses of their parts.
    positions: HashMap<Vec<usize>, usize>,
    contents: HashMap<Vec<usize>, Content>,
    budget: Budget,
}

impl<'v> Builder<'v> {
    fn record(&mut self, parts: &[Part<'v>]) -> Record {
        let mut declared: Vec<(Field, Vec<Part<'v>>)> = Vec::new();
        let mut positions = HashMap::new();
        for part in parts {
            let owner: Option<Rc<str>> =
                part.text("$id").or(part.text("title")).filter(|_| part.is_type).map(Into::into);
            for (name, value) in part.members("properties") {
                if self.charge(part.step.len() + name.len()) {
                    return Record::default();
                }
                let position = *positions.entry(name).or_insert_with(|| {
                    let step = format!("{}/properties/{name}", part.step);
                    let (name, owner, declaration) = (name.into(), owner.clone(), std::ptr::from_ref(value) as usize);
                    declared
                        .push((Field { name, owner, step, declaration, ..Field::default() }, Vec::with_capacity(1)));
                    declared.len() - 1
                });
                let is_conditional = part.is_conditional && !declared[position].1.is_empty();
                declared[position].1.push(Part { is_conditional, ..Part::of(self.raw.child(part.schema, value)) });
            }
        }
        let certain = parts.iter().filter(|part| !part.is_conditional);
        let required =
            Vec::from_iter(certain.flat_map(|part| part.object()).flat_map(|object| list(object, "required")));
        self.charge(required.len());
        let required: HashSet<_> = required.into_iter().filter_map(Value::as_str).collect();
        let fields = declared.into_iter().map(|(field, parts)| {
            let default =
                parts.iter().find_map(|part| part.get("default")).filter(|_| !required.contains(&*field.name));
            let default = default
                .map(|value| json_text(&canonical(value, Number::jackson)).into_boxed_str())
                .filter(|text| !self.charge(text.len() / 8));
            Field { default, content: self.content(parts, 0), ..field }
        });
        Record { fields: fields.collect(), ..Record::default() }
    }

    fn content(&mut self, parts: Vec<Part<'v>>, depth: usize) -> Content {
        let parts = Vec::from_iter(parts.into_iter().map(|part| self.without_reference(part)));
        let addresses = Vec::from_iter(parts.iter().map(Part::address));
        if let Some(known) = self.contents.get(&addresses) {
            self.budget.spend(known.links.iter().map(|link| UNITS_OF_PART + link.step.len()).sum());
            return if self.budget.is_spent() { Content::default() } else { known.clone() };
        }
        // A list may contain itself.
        self.contents.insert(addresses.clone(), Content::default());
        let mut content = Content::default();
        self.add_cases(&mut content, Vec::new(), parts, depth);
        let mut records = HashSet::new();
        content.links.retain(|link| records.insert(link.record));
        self.contents.insert(addresses, content.clone());
        content
    }

    /// The target of a part that only refers to it, so that all its users share one result.
    fn without_reference(&mut self, part: Part<'v>) -> Part<'v> {
        let mut keywords = part.object().into_iter().flat_map(Object::iter);
        let only_refers = keywords.all(|(keyword, _)| matches!(keyword, "$ref" | "description"));
        match self.raw.behind(part.schema).filter(|_| only_refers) {
            Some(schema) => Part { schema, is_type: true, ..part },
            None => part,
        }
    }

    /// Adds what `parts` and `more` allow together, for each branch of the unions in `more`.
    fn add_cases(&mut self, content: &mut Content, mut parts: Vec<Part<'v>>, more: Vec<Part<'v>>, depth: usize) {
        if depth > MAX_DEPTH {
            self.budget.exhaust();
        }
        let outer = parts.len();
        if self.charge(outer) {
            return;
        }
        self.add_parts(&mut parts, more);
        let mut branches = Vec::new();
        for part in &parts[outer..] {
            let all = part.branches("anyOf").chain(part.branches("oneOf"));
            branches.extend(all.map(|(step, value)| self.child(part, &step, value)));
        }
        if branches.is_empty() {
            return self.add_case(content, &parts, depth, outer > 0);
        }
        for branch in branches {
            self.add_cases(content, parts.clone(), vec![branch], depth + 1);
            if self.budget.is_spent() {
                return;
            }
        }
    }

    /// Adds `more`, and all that applies with them.
    fn add_parts(&mut self, parts: &mut Vec<Part<'v>>, more: Vec<Part<'v>>) {
        let mut known: HashSet<_> = parts.iter().map(Part::address).collect();
        let mut next = std::collections::VecDeque::from(more);
        while let Some(part) = next.pop_front() {
            if !known.insert(part.address()) || self.charge(part.step.len()) {
                continue;
            }
            next.extend(self.raw.behind(part.schema).map(|schema| Part { schema, is_type: true, ..part.clone() }));
            next.extend(part.branches("allOf").map(|(step, value)| self.child(&part, &step, value)));
            let dependent = ["dependencies", "dependentSchemas"].into_iter().flat_map(|keyword| {
                let schemas = part.members(keyword).filter(|(_, value)| value.as_object().is_some());
                schemas.map(move |(name, value)| (format!("/{keyword}/{name}"), value))
            });
            let conditional = part.single("then").into_iter().chain(part.single("else")).chain(dependent);
            next.extend(
                conditional.map(|(step, value)| Part { is_conditional: true, ..self.child(&part, &step, value) }),
            );
            parts.push(part);
        }
    }

    fn add_case(&mut self, content: &mut Content, parts: &[Part<'v>], depth: usize, is_branch: bool) {
        let types = types_of(parts);
        let kinds = [(json::NUMBER, NUMBER), (json::STRING, TEXT), (json::BOOLEAN, BOOLEAN), (json::OBJECT, OBJECT)];
        content.kinds |= kinds.iter().filter(|(of, _)| types & of != 0).fold(0, |all, (_, kind)| all | kind);
        content.units.extend(parts.iter().filter_map(Part::unit));
        let only_value = |part: &Part<'v>| match listed(part.schema.dialect(), part.object()?)? {
            [only] => Some(key(only)),
            _ => None,
        };
        content.constant = parts.iter().find_map(only_value).filter(|_| !is_branch);

        if types & json::OBJECT != 0 {
            content.links.extend(self.record_of(parts).map(|record| Link { is_branch, ..Link::to(record) }));
            for part in parts {
                let patterns = part.members("patternProperties");
                let patterns = patterns.map(|(pattern, value)| (format!("/patternProperties/{pattern}"), value));
                let values =
                    part.single("additionalProperties").into_iter().chain(part.single("unevaluatedProperties"));
                let values = values.chain(patterns).filter(|(_, value)| !is_anything(value));
                self.add_nested(content, part, values.collect(), depth, false);
            }
        }
        if types & json::ARRAY != 0 {
            let mut has_items = false;
            for part in parts {
                let tuple = part.branches("items").chain(part.branches("prefixItems"));
                let items =
                    Vec::from_iter(part.single("items").into_iter().chain(tuple).chain(part.single("additionalItems")));
                has_items |= !items.is_empty();
                self.add_nested(content, part, items, depth, true);
            }
            content.kinds |= if has_items { 0 } else { ANY };
        }
    }

    fn add_nested(
        &mut self,
        content: &mut Content,
        of: &Part<'v>,
        nested: Vec<(String, &'v Value<'v>)>,
        depth: usize,
        is_list: bool,
    ) {
        for (step, value) in nested {
            let part = Part::of(self.raw.child(of.schema, value));
            let inner = self.content(vec![part], depth + 1);
            if !self.charge(inner.links.len() * (UNITS_OF_PART + of.step.len() + step.len())) {
                content.add(inner, &format!("{}{step}", of.step), is_list);
            }
        }
    }

    /// None if the parts declare no property.
    fn record_of(&mut self, parts: &[Part<'v>]) -> Option<usize> {
        let declaring =
            Vec::from_iter(parts.iter().filter(|part| part.members("properties").next().is_some()).cloned());
        if declaring.is_empty() || self.charge(declaring.len() * UNITS_OF_PART) {
            return None;
        }
        let position = self.positions.entry(declaring.iter().map(Part::address).collect()).or_insert_with(|| {
            self.found.push(declaring);
            self.found.len() - 1
        });
        Some(*position)
    }

    fn child(&mut self, of: &Part<'v>, step: &str, value: &'v Value<'v>) -> Part<'v> {
        // Beyond the limit, nothing reads the path.
        let step =
            if self.charge(of.step.len() + step.len()) { "".into() } else { format!("{}{step}", of.step).into() };
        Part { schema: self.raw.child(of.schema, value), step, is_type: false, is_conditional: of.is_conditional }
    }

    /// Returns whether the budget is spent.
    fn charge(&mut self, units: usize) -> bool {
        self.budget.spend(UNITS_OF_PART / 4 + units);
        self.budget.is_spent()
    }
}

/// The types that all parts allow. Without `type`, properties mean an object, and items a list.
fn types_of(parts: &[Part<'_>]) -> json::Types {
    let of_part = |part: &Part<'_>| match part.schema.value {
        Value::Object(object) => types_in(part.schema.dialect(), object),
        Value::Bool(false) => 0,
        _ => json::ALL,
    };
    let types = parts.iter().filter(|part| !part.is_conditional).fold(json::ALL, |all, part| all & of_part(part));
    let implied = |keyword, types| if parts.iter().any(|part| part.get(keyword).is_some()) { types } else { 0 };
    match implied("properties", json::OBJECT) | implied("items", json::ARRAY) {
        implied if implied != 0 && types == json::ALL => implied,
        _ => types,
    }
}
