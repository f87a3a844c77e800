//! Finds an element in the text of an Avro schema.

use crate::compat::model::element::{Element, Segment};
use crate::compat::model::finding::Finding;
use crate::compat::model::rule::avro::Rule;
use crate::schema::json_text::{Json, Value};

/// A schema's text, parsed with source spans.
pub(crate) struct Source<'t> {
    pub(crate) json: Json<'t>,
}

impl<'t> Source<'t> {
    pub(crate) fn read(text: &'t str) -> Option<Source<'t>> {
        Json::read(text).ok().map(|json| Source { json })
    }

    pub(crate) fn field(&self, subject: &Element) -> Option<&Json<'t>> {
        field_of(self.record_of(subject)?, subject.field_name()?)
    }

    /// The record that a field belongs to, even if it lacks the field.
    pub(crate) fn record_of(&self, subject: &Element) -> Option<&Json<'t>> {
        subject.field_name()?;
        subject.parent().map_or(Some(&self.json), |record| self.definition(record))
    }

    /// The type that an element names or has.
    pub(crate) fn type_of(&self, subject: &Element) -> Option<&Json<'t>> {
        let container = subject.container();
        let outer = match container.as_type() {
            Some((_, name)) => self.definition(name)?,
            None if container.is_root() => &self.json,
            None => self.field(&container)?.get("type")?,
        };
        subject.0.iter().rev().try_fold(outer, |json, segment| match segment {
            Segment::Items => json.get("items"),
            Segment::Values => json.get("values"),
            _ => Some(json),
        })
    }

    /// The node of a finding, by name: a field, an enum's symbols, a branch or a type.
    pub(crate) fn part(&self, Finding { rule, facts: operands, path, .. }: &Finding) -> Option<&Json<'t>> {
        let subject = &operands.subject;
        match rule.of_avro()? {
            Rule::MissingDefault => self.field(subject),
            Rule::MissingSymbols => self.type_of(subject)?.get("symbols"),
            Rule::MissingBranch => {
                self.type_of(subject)?.as_list()?.get(path.rsplit('/').next()?.parse::<usize>().ok()?)
            }
            _ => self.type_of(subject),
        }
    }

    /// Finds the definition with this full or short name. Returns `None` if the name is ambiguous.
    pub(crate) fn definition(&self, name: &str) -> Option<&Json<'t>> {
        let (namespace, short) = split(name);
        let is_it = |&(json, enclosing): &(&Json, &str)| {
            let (within, own) = named(json, enclosing);
            own == Some(short) && namespace.is_none_or(|namespace| namespace == within)
        };
        let mut found = self.types().into_iter().filter(is_it).map(|(json, _)| json);
        found.next().filter(|_| found.next().is_none())
    }

    /// All references to a type by name.
    pub(crate) fn uses(&self, name: &str) -> Vec<&Json<'t>> {
        let (namespace, short) = split(name);
        let is_it = |json: &Json, enclosing: &str| {
            let written = json.as_text();
            written == Some(name) || written == Some(short) && namespace.unwrap_or_default() == enclosing
        };
        self.types().into_iter().filter(|(json, enclosing)| is_it(json, enclosing)).map(|(json, _)| json).collect()
    }

    /// All types, with their enclosing namespaces.
    fn types(&self) -> Vec<(&Json<'t>, &str)> {
        let mut types = vec![(&self.json, "")];
        let mut at = 0;
        while let Some(&(json, enclosing)) = types.get(at) {
            at += 1;
            if let Value::List(branches) = &json.value {
                types.extend(branches.iter().map(|branch| (branch, enclosing)));
                continue;
            }
            let (within, _) = named(json, enclosing);
            types.extend(["items", "values"].iter().filter_map(|key| Some((json.get(key)?, enclosing))));
            let fields = json.get("fields").and_then(Json::as_list).unwrap_or_default();
            types.extend(fields.iter().filter_map(|field| Some((field.get("type")?, within))));
        }
        types
    }
}

/// Splits a name into its namespace, if any, and its short name.
fn split(name: &str) -> (Option<&str>, &str) {
    name.rsplit_once('.').map_or((None, name), |(namespace, short)| (Some(namespace), short))
}

/// The namespace and short name of a definition.
fn named<'j>(json: &'j Json, enclosing: &'j str) -> (&'j str, Option<&'j str>) {
    match json.get_text("name") {
        Some(name) => match name.rsplit_once('.') {
            Some((namespace, short)) => (namespace, Some(short)),
            None => (json.get_text("namespace").unwrap_or(enclosing), Some(name)),
        },
        None => (enclosing, None),
    }
}

/// The field of a record with this name.
pub(crate) fn field_of<'s, 't>(record: &'s Json<'t>, name: &str) -> Option<&'s Json<'t>> {
    record.get("fields")?.as_list()?.iter().find(|field| field.get_text("name") == Some(name))
}
