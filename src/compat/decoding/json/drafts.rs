//! The keywords that apply in each draft. The registry ignores `$schema`, although it changes validation.

use super::vocabulary;
use crate::schema::json::{Dialect, Object, Value};

/// Whether a draft has a keyword. Some validators also apply `dependencies` in later drafts and formats in earlier
/// ones.
pub(crate) fn has(draft: Dialect, keyword: &str) -> bool {
    vocabulary::keyword(keyword).is_none_or(|keyword| draft >= keyword.since)
}

/// Whether all validators of a draft apply this keyword and value. Unknown formats count in every draft.
pub(crate) fn counts(draft: Dialect, keyword: &str, value: &Value<'_>) -> bool {
    let format_since = |format: &str| match format {
        "json-pointer" | "uri-reference" | "uri-template" => Dialect::Six,
        "date"
        | "time"
        | "regex"
        | "idn-email"
        | "idn-hostname"
        | "iri"
        | "iri-reference"
        | "relative-json-pointer" => Dialect::Seven,
        "duration" | "uuid" => Dialect::Later,
        _ => Dialect::Four,
    };
    match (keyword, value) {
        ("dependencies", _) => draft < Dialect::Later,
        ("exclusiveMinimum" | "exclusiveMaximum", _) => matches!(value, Value::Bool(_)) == (draft == Dialect::Four),
        ("format", Value::String(format)) => draft >= format_since(format),
        _ => has(draft, keyword),
    }
}

/// Whether data valid under the writer's draft satisfies the keyword under the reader's.
pub(crate) fn is_met_alike(writer: Dialect, reader: Dialect, keyword: &str, value: &Value<'_>) -> bool {
    if writer == reader { has(writer, keyword) } else { counts(writer, keyword, value) }
}

/// Whether each keyword of an object applies in both drafts or in neither.
pub(crate) fn mean_the_same(one: Dialect, other: Dialect, object: &Object<'_>) -> bool {
    one == other || object.iter().all(|(keyword, value)| counts(one, keyword, value) == counts(other, keyword, value))
}
