//! A compact notation for Avro schemas in tests.

use crate::compat::model::budget::Budget;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::profile::{AvroRules, CONFLUENT_8_3};
use crate::schema::Reading;
use crate::schema::avro::{Schema, parse};

/// The rules of the newest Confluent release.
pub(crate) fn rules() -> AvroRules {
    CONFLUENT_8_3.avro.unwrap()
}

/// A record of fields such as `id: string`, `currency: string = "EUR"`, `curr: string = "" aka currency`.
pub(crate) fn record(name: &str, fields: &[&str]) -> String {
    let fields: Vec<String> = fields.iter().map(|field| self::field(field)).collect();
    format!(r#"{{"type":"record","name":"{name}","fields":[{}]}}"#, fields.join(","))
}

/// An enum of symbols such as `A B C`.
pub(crate) fn symbols(name: &str, symbols: &str) -> String {
    format!(r#"{{"type":"enum","name":"{name}","symbols":[{}]}}"#, quoted(symbols))
}

/// Like [`symbols`], with a default symbol.
pub(crate) fn symbols_or(name: &str, symbols: &str, default: &str) -> String {
    format!(r#"{{"type":"enum","name":"{name}","symbols":[{}],"default":"{default}"}}"#, quoted(symbols))
}

/// A fixed type.
pub(crate) fn fixed(name: &str, size: u32) -> String {
    format!(r#"{{"type":"fixed","name":"{name}","size":{size}}}"#)
}

/// A definition with aliases such as `A n.B`.
pub(crate) fn aka(definition: &str, aliases: &str) -> String {
    definition.replacen('{', &format!(r#"{{"aliases":[{}],"#, quoted(aliases)), 1)
}

/// A definition in a namespace.
pub(crate) fn within(namespace: &str, definition: &str) -> String {
    definition.replacen('{', &format!(r#"{{"namespace":"{namespace}","#), 1)
}

/// A union of types such as `null string`, or of definitions.
pub(crate) fn union(branches: &[&str]) -> String {
    let branches: Vec<String> = branches.iter().map(|branch| kind(branch)).collect();
    format!("[{}]", branches.join(","))
}

/// An array of a type.
pub(crate) fn array(items: &str) -> String {
    format!(r#"{{"type":"array","items":{}}}"#, kind(items))
}

/// A map of a type.
pub(crate) fn map(values: &str) -> String {
    format!(r#"{{"type":"map","values":{}}}"#, kind(values))
}

/// A primitive with a logical type. `logical` is the JSON text after `"logicalType":`, and may include more attributes.
pub(crate) fn logical(primitive: &str, logical: &str) -> String {
    format!(r#"{{"type":"{primitive}","logicalType":{logical}}}"#)
}

/// Converts a type to JSON text, by quoting it if it is a bare name.
pub(crate) fn kind(written: &str) -> String {
    if written.starts_with(char::is_alphabetic) { format!("\"{written}\"") } else { written.to_owned() }
}

fn field(written: &str) -> String {
    let (name, rest) = written.split_once(": ").unwrap();
    let (rest, aliases) = rest.split_once(" aka ").map_or((rest, None), |(rest, aliases)| (rest, Some(aliases)));
    let (written, default) = rest.split_once(" = ").map_or((rest, None), |(rest, default)| (rest, Some(default)));
    let default = default.map(|default| format!(r#","default":{default}"#)).unwrap_or_default();
    let aliases = aliases.map(|aliases| format!(r#","aliases":[{}]"#, quoted(aliases))).unwrap_or_default();
    format!(r#"{{"name":"{name}","type":{}{default}{aliases}}}"#, kind(written))
}

fn quoted(describe: &str) -> String {
    let describe: Vec<String> = describe.split(' ').map(|word| format!("\"{word}\"")).collect();
    describe.join(",")
}

/// Parses a stored schema.
pub(crate) fn schema(text: &str) -> Schema {
    parse(&kind(text), &[], Reading::Stored, &rules().parsing).unwrap()
}

/// The differences of a reader from a writer.
pub(crate) fn compare(reader: &str, writer: &str) -> Vec<Finding> {
    differences(&schema(reader), &schema(writer), &rules()).unwrap()
}

/// Like [`compare`], for parsed schemas.
pub(crate) fn differences(reader: &Schema, writer: &Schema, rules: &AvroRules) -> Result<Vec<Finding>, Failure> {
    crate::compat::explain::avro::differences(reader, writer, rules, &mut Budget::default())
}

/// Like [`compare`], formatted as rules and paths: `TYPE_MISMATCH /fields/0/type, …`. Empty if the schemas are
/// compatible.
pub(crate) fn reported(reader: &str, writer: &str) -> String {
    let lines: Vec<String> =
        compare(reader, writer).iter().map(|found| format!("{} {}", found.rule, found.path)).collect();
    lines.join(", ")
}
