//! Finds a JSON Schema `$ref` that a registry would fetch. Confluent does that for any text that it is sent.

use std::collections::HashSet;

use serde_json::Value;

use super::canonical::json::parse_json;
use super::json::{ParseError, Translation, parse, uri};
use super::reference::Reference;
use crate::api::SchemaType;

const LINKS: [&str; 3] = ["$ref", "$dynamicRef", "$recursiveRef"];
/// Keywords whose values are data.
const DATA: [&str; 4] = ["enum", "const", "default", "examples"];
/// Keywords whose keys are names of the author's choice.
const MAPS: [&str; 6] = ["properties", "patternProperties", "definitions", "$defs", "dependencies", "dependentSchemas"];

/// The first `$ref` to a URL that no reference provides.
pub fn fetched_url(schema_type: SchemaType, text: &str, references: &[Reference<'_>]) -> Option<String> {
    // A key may be written with escapes.
    if schema_type != SchemaType::Json || !LINKS.iter().chain(&["\\u"]).any(|word| text.contains(word)) {
        return None;
    }
    match parse(text, references, Translation::NEWER) {
        Err(ParseError::Elsewhere(url)) if is_fetched(&url) => Some(url),
        // The parser stops at its first error, and skips the definitions that nothing uses.
        _ => first_unprovided(&parse_json(text, false).ok()?, references),
    }
}

/// Registries have the drafts of JSON Schema built in.
fn is_fetched(url: &str) -> bool {
    let is_built_in = url.split_once("://").is_some_and(|(_, rest)| rest.starts_with("json-schema.org/"));
    let scheme = uri::scheme(url).unwrap_or_default().to_ascii_lowercase();
    !is_built_in && ["http", "https", "ftp", "file", "jar"].contains(&&*scheme)
}

fn first_unprovided(schema: &Value, references: &[Reference<'_>]) -> Option<String> {
    let mut own = Addresses::default();
    own.collect(schema, None);
    own.links.retain(|(written, url)| !written.starts_with('#') && is_fetched(url));
    if own.links.is_empty() {
        return None;
    }
    let mut provided = Addresses { documents: own.documents, links: Vec::new() };
    for reference in references {
        let name = resolved(id_of(schema), reference.name);
        provided.documents.extend([reference.name, &name].map(|name| uri::without_fragment(name).to_owned()));
        provided.collect(&parse_json(reference.text, false).unwrap_or_default(), Some(&name));
    }
    let is_provided = |link: &str| provided.documents.contains(uri::without_fragment(link));
    own.links.into_iter().find(|(written, url)| !is_provided(written) && !is_provided(url)).map(|(_, url)| url)
}

/// What a schema is called, and what it refers to.
#[derive(Default)]
struct Addresses {
    documents: HashSet<String>,
    /// Each link as it is written, and resolved.
    links: Vec<(String, String)>,
}

impl Addresses {
    fn collect(&mut self, schema: &Value, base: Option<&str>) {
        let members = match schema {
            Value::Array(items) => return items.iter().for_each(|item| self.collect(item, base)),
            Value::Object(members) => members,
            _ => return,
        };
        let id = id_of(schema).map(|id| resolved(base, id));
        self.documents.extend(id.as_deref().map(|id| uri::without_fragment(id).to_owned()));
        let base = id.as_deref().or(base);
        for (key, value) in members {
            match value {
                Value::String(link) if LINKS.contains(&&**key) => self.links.push((link.clone(), resolved(base, link))),
                Value::Object(named) if MAPS.contains(&&**key) => {
                    named.values().for_each(|one| self.collect(one, base))
                }
                _ if DATA.contains(&&**key) => {}
                _ => self.collect(value, base),
            }
        }
    }
}

/// Each link repeats its base, so a longer one is ignored.
const MAX_ID: usize = 2048;

fn id_of(schema: &Value) -> Option<&str> {
    schema["$id"].as_str().or(schema["id"].as_str()).filter(|id| id.len() <= MAX_ID)
}

fn resolved(base: Option<&str>, link: &str) -> String {
    uri::resolve(base.filter(|base| base.len() <= MAX_ID), link).unwrap_or_else(|| link.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::absolute(r#"{"$ref": "https://a.test/b.json"}"#, "other.json", Some("https://a.test/b.json"))]
    #[case::relative_to_the_id(
        r#"{"$id": "http://a.test/a.json", "items": {"$ref": "b.json"}}"#,
        "other.json",
        Some("http://a.test/b.json")
    )]
    #[case::provided(r#"{"$ref": "https://a.test/b.json"}"#, "https://a.test/b.json", None)]
    #[case::not_a_url(r#"{"$ref": "b.json"}"#, "other.json", None)]
    #[case::built_in_draft(r#"{"$ref": "http://json-schema.org/draft-07/schema#"}"#, "other.json", None)]
    #[case::data(r#"{"const": {"$ref": "https://a.test/b.json"}}"#, "other.json", None)]
    #[case::draft_in_the_path(
        r#"{"$ref": "http://a.test//json-schema.org/draft"}"#,
        "other.json",
        Some("http://a.test//json-schema.org/draft")
    )]
    #[case::local_file(r#"{"$ref": "file:///b.json"}"#, "other.json", Some("file:///b.json"))]
    #[case::after_a_draft(
        r#"{"allOf": [{"$ref": "http://json-schema.org/draft-07/schema#"}, {"$ref": "http://a.test/b"}]}"#,
        "other.json",
        Some("http://a.test/b")
    )]
    #[case::in_a_property_that_is_named_like_a_keyword(
        r#"{"properties": {"a": {"$ref": "http://json-schema.org/draft-07/schema#"}, "default": {"$ref": "http://a.test/b"}}}"#,
        "other.json",
        Some("http://a.test/b")
    )]
    #[case::with_the_name_of_the_id(
        r#"{"$id": "b.json", "$defs": {"unused": {"$ref": "http://a.test/b.json"}}}"#,
        "b.json",
        Some("http://a.test/b.json")
    )]
    #[case::dynamic(r#"{"$dynamicRef": "http://a.test/b#c"}"#, "other.json", Some("http://a.test/b#c"))]
    #[case::provided_relative_to_the_id(
        r#"{"$id": "http://a.test/a.json", "items": {"$ref": "b.json"}}"#,
        "b.json",
        None
    )]
    fn a_url_is_fetched_unless_a_reference_provides_it(
        #[case] text: &str,
        #[case] name: &str,
        #[case] url: Option<&str>,
    ) {
        assert_eq!(fetched_url(SchemaType::Json, text, &[Reference { name, text: "{}" }]).as_deref(), url);
    }
}
