//! Validates a resource against its CRD, as the API server does with strict field validation.

use std::collections::{HashMap, HashSet};

use kube_cel::CompiledSchema;
use regex::Regex;
use serde_json::Value;

use super::document::Document;
use crate::api::{kind_names, spec_schema};
use crate::repository::error::CommandError;

pub const API_VERSION: &str = "schemaregistrar.dev/v1alpha1";

/// Only the fields that hold a schema's text have a `maxLength` of this size.
const MIN_LIMIT_OF_A_SCHEMA: f64 = 500_000.0;

/// The JSON pointer of a field, and what is wrong with it.
pub type Problem = (String, String);

pub struct Validator {
    /// The schema of each kind's spec, and its compiled CEL rules. Filled on demand, because compiling is slow.
    kinds: HashMap<String, (Value, CompiledSchema)>,
    rules: kube_cel::Validator,
    patterns: HashMap<String, Option<Regex>>,
}

/// Whether Kubernetes accepts this as an object name.
pub fn is_object_name(name: &str) -> bool {
    let is_label = |label: &str| {
        !label.is_empty()
            && label.trim_matches('-') == label
            && label.bytes().all(|c| matches!(c, b'a'..=b'z' | b'0'..=b'9' | b'-'))
    };
    name.len() <= 253 && name.split('.').all(is_label)
}

/// Removes null fields, which the API server treats as unset.
pub fn remove_null_fields(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_null_fields);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_null_fields),
        _ => {}
    }
}

impl Validator {
    pub fn new() -> Validator {
        Validator { kinds: HashMap::new(), rules: kube_cel::Validator::new(), patterns: HashMap::new() }
    }

    /// Fails with the first problem of a resource.
    pub fn require_valid(&mut self, document: &Document) -> Result<(), CommandError> {
        let Some((pointer, why)) = self.validate(&document.value).into_iter().next() else { return Ok(()) };
        let field = pointer[1..].replace('/', ".");
        Err(CommandError::for_file(document.locate_field(&pointer).to_string(), format!("{field}: {why}")))
    }

    /// The JSON pointers of the unknown fields in a resource's spec, if nothing else is wrong with it.
    pub fn only_unknown_fields(&mut self, resource: &Value) -> Option<Vec<String>> {
        let problems = self.validate(resource);
        let (schema, _) = self.kinds.get(resource["kind"].as_str()?)?;
        let mut walk = SchemaWalk::new(&mut self.patterns);
        walk.visit(schema, &resource["spec"], "/spec");
        problems.iter().all(|(pointer, _)| walk.unknown_fields.contains(pointer)).then_some(walk.unknown_fields)
    }

    pub fn validate(&mut self, resource: &Value) -> Vec<Problem> {
        let one = |pointer: &str, why: String| vec![(pointer.to_owned(), why)];
        let kind = resource["kind"].as_str().unwrap_or_default();
        if !self.kinds.contains_key(kind) {
            self.kinds.extend(compile_spec(kind).map(|compiled| (kind.to_owned(), compiled)));
        }
        let Some((schema, rules)) = self.kinds.get(kind) else {
            return one("/kind", format!("unknown kind {kind:?}{}", did_you_mean(kind, kind_names())));
        };
        if resource["apiVersion"] != API_VERSION {
            let mut keys = resource.as_object().into_iter().flat_map(|object| object.keys());
            return match (resource["apiVersion"].as_str(), keys.find(|key| resource[*key] == API_VERSION)) {
                (Some(version), _) => {
                    one("/apiVersion", format!("{version:?} is unknown; did you mean {API_VERSION}?"))
                }
                (_, Some(key)) => one(&format!("/{key}"), "unknown field; did you mean apiVersion?".into()),
                _ => one("/apiVersion", format!("is required; set it to {API_VERSION}")),
            };
        }
        if !resource["metadata"]["name"].as_str().is_some_and(is_object_name) {
            return one(
                "/metadata/name",
                "must be a string of 1 to 253 lower-case letters, digits, hyphens and dots; spec.subject may have others".into(),
            );
        }
        let mut keys = resource.as_object().into_iter().flat_map(|object| object.keys());
        if let Some(key) =
            keys.find(|key| !["apiVersion", "kind", "metadata", "spec", "status"].contains(&key.as_str()))
        {
            return one(&format!("/{key}"), "unknown field; check its indentation".into());
        }
        let spec = kube_cel::apply_defaults(schema, &resource["spec"]);
        let mut walk = SchemaWalk::new(&mut self.patterns);
        walk.visit(schema, &spec, "/spec");
        if !walk.problems.is_empty() {
            return walk.problems;
        }
        let failed =
            self.rules.validate_compiled(rules, &spec, None).err().into_iter().flat_map(|errors| errors.into_vec());
        let pointer = |path: &str| {
            format!("/spec/{}", path.replace(['.', '['], "/").replace(']', "")).trim_end_matches('/').to_owned()
        };
        failed.map(|failure| (pointer(&failure.field_path), failure.message)).collect()
    }
}

fn compile_spec(kind: &str) -> Option<(Value, CompiledSchema)> {
    let schema = spec_schema(kind)?;
    let rules = kube_cel::compile_schema(&schema);
    Some((schema, rules))
}

/// `; did you mean …?` for the closest known word, if one is close.
pub fn did_you_mean(word: &str, known: impl Iterator<Item = impl AsRef<str>>) -> String {
    let word: String = word.to_lowercase().chars().take(100).collect();
    let closest = known
        .map(|candidate| {
            (strsim::damerau_levenshtein(&word, &candidate.as_ref().to_lowercase()), candidate.as_ref().to_owned())
        })
        .min();
    closest
        .filter(|closest| closest.0 <= 3)
        .map(|(_, closest)| format!("; did you mean {}?", closest))
        .unwrap_or_default()
}

/// Walks a value along its CRD schema. Supports only the keywords that the CRDs use, which tests/offline/pure/crd_rules.rs
/// lists.
struct SchemaWalk<'a> {
    patterns: &'a mut HashMap<String, Option<Regex>>,
    problems: Vec<Problem>,
    /// The pointers of those problems that are unknown fields.
    unknown_fields: Vec<String>,
}

impl<'a> SchemaWalk<'a> {
    fn new(patterns: &'a mut HashMap<String, Option<Regex>>) -> SchemaWalk<'a> {
        SchemaWalk { patterns, problems: Vec::new(), unknown_fields: Vec::new() }
    }

    fn visit(&mut self, schema: &Value, value: &Value, pointer: &str) {
        if let Some(why) = type_mismatch(schema, value)
            .or_else(|| out_of_bounds(schema, value))
            .or_else(|| self.pattern_violation(schema, value))
        {
            return self.problems.push((pointer.to_owned(), why));
        }
        let missing = string_items(&schema["required"]).filter(|name| value.get(name).is_none());
        self.problems.extend(missing.map(|name| (format!("{pointer}/{name}"), "is required".to_owned())));
        for (name, field) in value.as_object().into_iter().flatten() {
            let (pointer, known) = (
                format!("{pointer}/{name}"),
                schema["properties"].as_object().into_iter().flat_map(|properties| properties.keys()),
            );
            match schema["properties"].get(name).or(schema.get("additionalProperties")) {
                Some(schema) => self.visit(schema, field, &pointer),
                None => {
                    self.unknown_fields.push(pointer.clone());
                    self.problems.push((pointer, format!("unknown field{}", did_you_mean(name, known))));
                }
            }
        }
        let mut seen = HashSet::new();
        for (at, item) in value.as_array().into_iter().flatten().enumerate() {
            self.visit(&schema["items"], item, &format!("{pointer}/{at}"));
            let key = match schema["x-kubernetes-list-type"].as_str() {
                Some("map") => {
                    string_items(&schema["x-kubernetes-list-map-keys"]).map(|key| item[key].to_string()).collect()
                }
                Some("set") => item.to_string(),
                _ => continue,
            };
            self.problems
                .extend(seen.replace(key).map(|key| (format!("{pointer}/{at}"), format!("{key} is listed twice"))));
        }
    }

    fn pattern_violation(&mut self, schema: &Value, value: &Value) -> Option<String> {
        let pattern = schema["pattern"].as_str()?;
        let regex = self.patterns.entry(pattern.to_owned()).or_insert_with(|| Regex::new(pattern).ok()).as_ref()?;
        (!regex.is_match(value.as_str()?)).then(|| format!("must match {pattern}"))
    }
}

fn string_items(list: &Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(Value::as_str)
}

fn type_mismatch(schema: &Value, value: &Value) -> Option<String> {
    if let Some(words) = schema["enum"].as_array() {
        return (!words.contains(value)).then(|| not_one_of(value, &Vec::from_iter(string_items(&schema["enum"]))));
    }
    let (fits, expected) = match schema["type"].as_str() {
        Some("object") => (value.is_object(), "an object"),
        Some("array") => (value.is_array(), "a list"),
        Some("string") => (value.is_string(), "a string; quote it, or write it as a block after |"),
        Some("integer") => (value.is_i64(), "an integer"),
        Some("boolean") => (value.is_boolean(), "true or false"),
        _ => (value.is_i64() || value.is_string(), "an integer or a string"),
    };
    (!fits).then(|| format!("must be {expected}"))
}

/// The list is replaced by the closest word, if the list is long or only the letter case differs.
pub fn not_one_of(value: &Value, words: &[&str]) -> String {
    const MAX_LISTED: usize = 10;
    let word = value.as_str().unwrap_or_default();
    let has_other_case = words.iter().any(|known| known.eq_ignore_ascii_case(word));
    match did_you_mean(word, words.iter()) {
        closest if has_other_case || (words.len() > MAX_LISTED && !closest.is_empty()) => {
            format!("{value} is unknown{closest}")
        }
        _ => format!("must be one of {}", words.join(", ")),
    }
}

fn out_of_bounds(schema: &Value, value: &Value) -> Option<String> {
    let (size, [min, max], what) = match value {
        Value::String(text) => (text.chars().count() as f64, ["minLength", "maxLength"], "length"),
        Value::Array(items) => (items.len() as f64, ["minItems", "maxItems"], "number of items"),
        Value::Object(members) => (members.len() as f64, ["minProperties", "maxProperties"], "number of keys"),
        other => (other.as_f64()?, ["minimum", "maximum"], "value"),
    };
    if let Some(limit) = schema["maxLength"].as_f64().filter(|limit| *limit >= MIN_LIMIT_OF_A_SCHEMA && size > *limit) {
        return Some(format!(
            "the schema has {size} characters, and may have {limit}; remove its indentation, or move some of its types \
             to schemas that it references"
        ));
    }
    let below =
        schema[min].as_f64().filter(|limit| size < *limit).map(|limit| format!("the {what} must be at least {limit}"));
    below.or_else(|| {
        schema[max].as_f64().filter(|limit| size > *limit).map(|limit| format!("the {what} must be at most {limit}"))
    })
}
