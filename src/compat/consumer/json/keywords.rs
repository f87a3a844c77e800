//! Reports the reader's keywords that are not proven to hold: as a break if the writer clearly allows a violation, and
//! otherwise as a warning.

use std::collections::HashSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use super::types::describe_value;
use crate::compat::consumer::cause::Cause;
use crate::compat::consumer::text::{plain, quoted};
use crate::compat::decoding::json::prover::closed::{ClosedProver, Shape};
use crate::compat::explain::json::types::STRING;
use crate::schema::json::{Number, Value, canonical};

/// Keywords that are handled while building the graph, and so are skipped here.
const FOLLOWED: [&str; 12] = [
    "type",
    "allOf",
    "anyOf",
    "oneOf",
    "properties",
    "required",
    "additionalProperties",
    "patternProperties",
    "unevaluatedProperties",
    "items",
    "prefixItems",
    "additionalItems",
];

/// Sample strings. A pattern that rejects one of them is known not to match every string.
const PROBES: [&str; 4] = ["", "a", "0", " ~\u{e9}Z"];

/// Formats whose values are all valid in a wider one.
const NARROWER_FORMATS: [(&str, &str); 7] = [
    ("uri", "uri-reference"),
    ("uri", "iri"),
    ("uri", "iri-reference"),
    ("uri-reference", "iri-reference"),
    ("iri", "iri-reference"),
    ("email", "idn-email"),
    ("hostname", "idn-hostname"),
];

pub(super) fn violations<'v>(prover: &mut ClosedProver<'_, 'v>, reader: &Shape<'v>, writer: &Shape<'v>) -> Vec<Cause> {
    let failed = prover.unproven(reader, writer, |keyword| !FOLLOWED.contains(&keyword));
    failed.into_iter().filter_map(|(keyword, value)| classify(prover, (keyword, value), reader, writer)).collect()
}

fn classify<'v>(
    prover: &mut ClosedProver<'_, 'v>,
    (keyword, value): (&str, &'v Value<'v>),
    reader: &Shape<'v>,
    writer: &Shape<'v>,
) -> Option<Cause> {
    let has = |keywords: &[&str]| keywords.iter().any(|keyword| writer.keyword(keyword).is_some());
    // These keywords may exclude the offending values in ways that the prover does not see.
    let is_opaque =
        has(&["not", "if"]) || writer.types == STRING && has(&["pattern", "format"]) && !has(&["enum", "const"]);
    let is_certain = match (keyword, value) {
        ("enum" | "const", _) => match prover.listed(writer) {
            Some(written) => {
                let accepted: HashSet<Box<str>> = prover.listed(reader)?.into_iter().map(|value| value.key).collect();
                let unknown = written.iter().filter(|value| !accepted.contains(&value.key));
                let values: Vec<String> = unknown.map(|value| describe_value(&value.key)).collect();
                return (!values.is_empty()).then_some(Cause::Values { values, is_rejected: true });
            }
            None => !is_opaque,
        },
        ("format", Value::String(read)) => match writer.keyword(keyword).and_then(Value::as_str) {
            Some(written) if written == read || NARROWER_FORMATS.contains(&(written, read)) => return None,
            Some(written) => {
                let describe = |format| format!("string with format {}", quoted(format));
                return Some(Cause::Meaning { reader: describe(read), writer: describe(written) });
            }
            // A format that only the reader has is just a warning, because many validators ignore formats.
            None => false,
        },
        ("pattern", Value::String(pattern)) => {
            !is_opaque
                && (has(&["enum", "const"]) || PROBES.iter().any(|it| prover.matches(pattern, it) == Some(false)))
        }
        ("dependencies" | "dependentRequired", Value::Object(named)) => {
            !is_opaque && named.iter().all(|(_, value)| matches!(value, Value::Array(_)))
        }
        // Numeric and length limits, and `uniqueItems`.
        (_, Value::Number(_)) | ("uniqueItems" | "exclusiveMinimum" | "exclusiveMaximum", _) => !is_opaque,
        _ => false,
    };
    let shown = match value {
        _ if keyword == "const" => Some(describe_value(&canonical(value, Number::plain))),
        Value::Number(number) => Some(plain(number)),
        Value::String(text) => Some(quoted(text)),
        _ => None,
    };
    Some(match is_certain {
        true => Cause::Keyword { keyword: keyword.to_owned(), value: shown, unproven: None },
        false => unproven(prover, keyword, shown, writer),
    })
}

/// A warning about a keyword that is neither proven nor violated.
pub(super) fn unproven<'v>(
    prover: &mut ClosedProver<'_, 'v>,
    keyword: &str,
    value: Option<String>,
    writer: &Shape<'v>,
) -> Cause {
    let mut hasher = DefaultHasher::new();
    let is_annotation = |name: &str| matches!(name, "title" | "description" | "$comment" | "examples" | "default");
    for (name, value) in writer.objects().flat_map(|object| object.iter()).filter(|(name, _)| !is_annotation(name)) {
        let key = canonical(value, Number::plain);
        (name, &key).hash(&mut hasher);
        if prover.spend(key.len() / 32) {
            break;
        }
    }
    Cause::Keyword { keyword: keyword.to_owned(), value, unproven: Some(hasher.finish()) }
}
