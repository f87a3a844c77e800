//! Reads `format` from the raw text, because the registry's loader drops it from draft 2019-09 on.

use super::subsumption::Subsumption;
use super::types::STRING;
use crate::compat::check::json::findings::RawFinding;
use crate::compat::model::json_path::name;
use crate::compat::model::rule::json::Rule;
use crate::schema::json::{Dialect, RawSchema, Subschema, Value};

/// The longest `$ref` chain that is followed.
const MAX_REFERENCES: usize = 100;

/// Whether a difference concerns the whole subschema, including its format.
pub fn is_of_whole(found: &RawFinding) -> bool {
    matches!(found.rule, Rule::TypeChanged | Rule::CombinationChanged | Rule::BranchesChanged)
}

/// Whether the reader has a string `format` at the finding's path that the writer lacks, and so may reject its data.
pub fn may_reject(
    found: &RawFinding,
    (reader, writer): (&mut RawSchema<'_>, &mut RawSchema<'_>),
    subsumption: &mut Subsumption<'_>,
) -> bool {
    let may_be_text =
        |subsumption: &mut Subsumption<'_>| found.old.is_some_and(|old| subsumption.types(old) & STRING != 0);
    let format = format_at(reader, &found.path);
    format.is_some() && format != format_at(writer, &found.path) && may_be_text(subsumption)
}

/// Returns the `format` of the subschema at a path.
fn format_at<'v>(written: &mut RawSchema<'v>, path: &str) -> Option<&'v str> {
    let mut part = written.root();
    for segment in path.split('/').filter(|segment| !segment.is_empty()) {
        let (of, value) = held(written, part, &name(segment))?;
        part = written.child(of, value);
    }
    let (of, format) = held(written, part, "format")?;
    format.as_str().filter(|_| of.dialect() == Dialect::Later)
}

/// A keyword's value and its owner, following `$ref`s.
fn held<'v>(written: &mut RawSchema<'v>, part: Subschema<'v>, key: &str) -> Option<(Subschema<'v>, &'v Value<'v>)> {
    let mut part = part;
    for _ in 0..MAX_REFERENCES {
        let value = match part.value {
            Value::Array(items) => items.get(key.parse::<usize>().ok()?),
            value => value.as_object()?.get(key),
        };
        match value {
            Some(value) => return Some((part, value)),
            None => part = written.behind(part)?,
        }
    }
    None
}
