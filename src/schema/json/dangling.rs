//! Finds unresolved `$ref`s. Loaders differ, so a target that any of them might find counts as present.

use std::collections::HashSet;

use percent_encoding::percent_decode_str;
use serde_json::Value;

use crate::schema::canonical::json::parse_json;
use crate::schema::reference::Reference;

/// A `$ref` that does not resolve within its schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dangling {
    /// The `$ref` as written.
    pub reference: String,
    /// Whether it is a URL, which someone may be able to fetch.
    pub is_url: bool,
}

impl Dangling {
    /// Whether one of the referenced schemas may be the target, by its name or an `$id`.
    pub(crate) fn may_be_in(&self, references: &[Reference<'_>]) -> bool {
        let document = self.reference.split('#').next().unwrap_or_default();
        let provides = |reference: &Reference| {
            let schema = parse_json(reference.text, false).unwrap_or_default();
            let mut named = Named::default();
            named.add(reference.name, false);
            named.collect(&schema, false);
            named.documents.contains(last_segment(document))
        };
        !document.is_empty() && references.iter().any(provides)
    }
}

/// Lists the unresolved `$ref`s. Empty for invalid JSON.
pub fn dangling(text: &str) -> Vec<Dangling> {
    let Ok(schema) = parse_json(text, false) else { return Vec::new() };
    let mut named = Named::default();
    named.collect(&schema, false);
    let mut found: Vec<&str> = Vec::new();
    references(&schema, &mut found);
    let nowhere = found.into_iter().filter(|reference| !named.may_hold(&schema, reference));
    nowhere.map(|reference| Dangling { reference: reference.to_owned(), is_url: named.is_url(reference) }).collect()
}

/// Keywords whose values are data.
const DATA: [&str; 4] = ["enum", "const", "default", "examples"];

pub(super) fn references<'s>(schema: &'s Value, found: &mut Vec<&'s str>) {
    match schema {
        Value::Array(items) => items.iter().for_each(|item| references(item, found)),
        Value::Object(members) => {
            found.extend(members.get("$ref").and_then(Value::as_str));
            let schemas = members.iter().filter(|(key, _)| !DATA.contains(&key.as_str()));
            schemas.for_each(|(_, value)| references(value, found));
        }
        _ => {}
    }
}

/// The `$id`s and anchors of a schema.
#[derive(Default)]
struct Named<'s> {
    /// The last path segment of every `$id`. Loaders resolve the rest differently, so it is ignored.
    documents: HashSet<&'s str>,
    /// The anchors, each with its leading `#`.
    anchors: HashSet<String>,
    /// Whether a subschema has its own `$id`, inside which `#` means that subschema.
    has_inner: bool,
    /// Whether the root `$id` is a URL, which makes relative references URLs too.
    is_at_url: bool,
}

impl<'s> Named<'s> {
    fn collect(&mut self, schema: &'s Value, is_inside: bool) {
        match schema {
            Value::Array(items) => items.iter().for_each(|item| self.collect(item, true)),
            Value::Object(members) => {
                for id in ["$id", "id"].into_iter().filter_map(|key| members.get(key)?.as_str()) {
                    self.add(id, is_inside);
                }
                let anchors = ["$anchor", "$dynamicAnchor"].into_iter().filter_map(|key| members.get(key)?.as_str());
                self.anchors.extend(anchors.map(|anchor| format!("#{anchor}")));
                members.values().for_each(|value| self.collect(value, true));
            }
            _ => {}
        }
    }

    fn add(&mut self, id: &'s str, is_inside: bool) {
        let (document, anchor) = id.split_at(id.find('#').unwrap_or(id.len()));
        self.anchors.insert(anchor.to_owned());
        if !document.is_empty() {
            self.documents.insert(last_segment(document));
            self.has_inner |= is_inside;
            self.is_at_url |= !is_inside && has_scheme(document);
        }
    }

    fn may_hold(&self, schema: &Value, reference: &str) -> bool {
        let (document, fragment) = reference.split_at(reference.find('#').unwrap_or(reference.len()));
        if !document.is_empty() {
            return self.documents.contains(last_segment(document)) || document.contains("//json-schema.org/draft");
        }
        let Some(pointer) = fragment.strip_prefix('#').filter(|pointer| pointer.starts_with('/')) else {
            return fragment.len() <= 1 || self.has_inner || self.anchors.contains(fragment);
        };
        let decoded = percent_decode_str(pointer).decode_utf8_lossy();
        let spellings = [pointer, &*decoded, &*decoded.replace('+', " "), decoded.trim_end_matches('/')];
        self.has_inner || spellings.into_iter().any(|pointer| schema.pointer(pointer).is_some())
    }

    fn is_url(&self, reference: &str) -> bool {
        !reference.starts_with('#') && (self.is_at_url || has_scheme(reference))
    }
}

fn last_segment(document: &str) -> &str {
    document.rsplit(['/', ':']).next().unwrap_or_default()
}

fn has_scheme(name: &str) -> bool {
    name.contains("://")
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::pointer(r##"{"$ref":"#/definitions/x","definitions":{"x":{}}}"##, "")]
    #[case::typo(r##"{"$ref":"#/definitions/X","definitions":{"x":{}}}"##, "#/definitions/X")]
    #[case::escaped(r##"{"$ref":"#/definitions/a%20b~1c","definitions":{"a b/c":{}}}"##, "")]
    #[case::plus(r##"{"$ref":"#/definitions/a+b","definitions":{"a+b":{}}}"##, "")]
    #[case::root_ref(r##"{"items":{"$ref":"#"}}"##, "")]
    #[case::anchor(r##"{"$ref":"#x","$defs":{"x":{"$anchor":"x"}}}"##, "")]
    #[case::anchor_of_draft_7(r##"{"$ref":"#x","definitions":{"x":{"$id":"#x"}}}"##, "")]
    #[case::no_such_anchor(r##"{"$ref":"#definitions/x","definitions":{"x":{}}}"##, "#definitions/x")]
    #[case::own_url(r##"{"$id":"https://a.org/o.json","$ref":"https://a.org/o.json#/definitions/x"}"##, "")]
    #[case::own_name(r##"{"$id":"https://a.org/o.json","$ref":"o.json#/definitions/x"}"##, "")]
    #[case::own_urn(r##"{"$id":"urn:uuid:1","items":{"$ref":"urn:uuid:1#/definitions/x"}}"##, "")]
    #[case::bundled(r##"{"$ref":"b.json","definitions":{"b":{"$id":"b.json","$ref":"#/definitions/y"}}}"##, "")]
    #[case::draft(r##"{"$ref":"http://json-schema.org/draft-07/schema#"}"##, "")]
    #[case::elsewhere(r##"{"$ref":"money.json"}"##, "money.json")]
    #[case::at_a_url(r##"{"$ref":"https://a.org/money.json#/x"}"##, "https://a.org/money.json#/x (URL)")]
    #[case::relative_to_a_url_id(r##"{"$id":"https://a.org/o.json","$ref":"money.json"}"##, "money.json (URL)")]
    #[case::data(r##"{"const":{"$ref":"#/x"},"examples":[{"$ref":"y"}]}"##, "")]
    #[case::second(r##"{"items":[{"$ref":"#"},{"$ref":"#/no"}]}"##, "#/no")]
    fn finds_refs_that_do_not_resolve(#[case] text: &str, #[case] expected: &str) {
        let found = dangling(text);
        let words = found.iter().map(|one| format!("{}{}", one.reference, if one.is_url { " (URL)" } else { "" }));
        assert_eq!(words.collect::<Vec<_>>().join(", "), expected);
    }
}
