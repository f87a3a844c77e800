//! Avro aliases that collide with existing names, are ambiguous, form chains or cross namespaces, and defaults that
//! contain renamed fields.
//!
//! Java applies the reader's aliases to the writer schema. apache-avro does not, so these tests rewrite the text first.

use std::collections::{HashMap, HashSet};

use apache_avro::types::Value;
use proptest::prelude::*;
use schema_registrar::api::SchemaType;
use schema_registrar::compat::CONFLUENT_8_4;
use schema_registrar::compat::Code;
use serde_json::{Value as Json, json};

use crate::generate::avro::crossed;
use crate::generate::for_all;
use crate::soundness::avro::{Side, any_value, decoded, has_endless_default, known_to_pass_wrongly, written};
use crate::soundness::tally::Tally;
use crate::soundness::verdict::{self, Spot, Texts, text};

const UNREAD: Spot =
    Spot::new("Java's decoder applies aliases differently from its checker", &[Code::AcceptedThoughUnreadable]);
/// Values generated per pair.
const VALUES: u64 = 6;

#[test]
fn fields_matched_by_alias_keep_their_values() {
    let tally = Tally::default();
    for_all(600, (crossed(), any::<u64>()), |((old, new), seed)| {
        let (old, new) = (text(old.text()), text(new.text()));
        proves(&new, &old, *seed, &tally)?;
        proves(&old, &new, *seed, &tally)
    });
    tally.report("Avro with crossed names", 1_000);
}

fn proves(reader: &Texts, writer: &Texts, seed: u64, tally: &Tally) -> Result<(), String> {
    if verdict::reads(SchemaType::Avro, reader, writer, &CONFLUENT_8_4) != Some(true) {
        return tally.skip("the verdict is not compatible");
    }
    if UNREAD.is_advised(SchemaType::Avro, reader, writer, &CONFLUENT_8_4).is_ok() {
        tally.excused(UNREAD);
        return Ok(());
    }
    if [reader, writer].into_iter().any(has_endless_default) {
        return tally.skip("apache-avro loops forever on a map default in a union");
    }
    let seen = seen_by(&reader.text, &writer.text);
    if has_namesakes(&seen, &mut HashSet::new()) {
        return tally.skip("the aliases give two types the same name");
    }
    let seen = text(seen.to_string());
    let [plain, written_with] = [reader, writer].map(|side| text(without_aliases(&side.text).to_string()));
    let (Some(new), Some(old)) = (Side::read(&plain), Side::read(&written_with)) else {
        return tally.skip("apache-avro cannot parse the schema");
    };
    let reported = |why: &str| format!("{why}\n{reader:#?}\n{writer:#?}\nseen as {}", seen.text);
    let Some(under_new_names) = Side::read(&seen) else {
        return Err(reported("no schema is left under the new names"));
    };
    for at in 0..VALUES {
        let Some(value) = any_value(&old, seed.wrapping_add(at)) else {
            return tally.skip("the schema has no finite value");
        };
        let bytes = written(&old, value.clone())?;
        match decoded(&new, &under_new_names, &bytes) {
            Ok(read) => {
                if let Some(field) = lost(&value, &read) {
                    return Err(reported(&format!("{field} of {value:?} is lost in {read:?}")));
                }
            }
            Err(why) => match known_to_pass_wrongly(&plain, &seen, &bytes) {
                Some(spot) => tally.excused(spot),
                None => return Err(reported(&format!("{value:?} is not read: {why}"))),
            },
        }
    }
    tally.readable(VALUES as u32);
    Ok(())
}

/// Finds an integer field whose value changed on reading.
fn lost(written: &Value, read: &Value) -> Option<String> {
    let (Value::Record(written), Value::Record(read)) = (written, read) else { return None };
    let number = |value: &Value| match value {
        Value::Int(number) => Some(i64::from(*number)),
        Value::Long(number) => Some(*number),
        _ => None,
    };
    written.iter().find_map(|(name, value)| {
        let (_, found) = read.iter().find(|(other, _)| other == name)?;
        let is_lost = number(value).zip(number(found)).is_some_and(|(one, other)| one != other);
        if is_lost { Some(name.clone()) } else { lost(value, found) }
    })
}

/// The reader's aliases for types, and for fields by record name.
#[derive(Default)]
struct Aliases {
    types: HashMap<String, String>,
    fields: HashMap<(String, String), String>,
}

/// The writer schema with the reader's aliases applied twice.
fn seen_by(reader: &str, writer: &str) -> Json {
    let mut aliases = Aliases::default();
    aliases.add(&parsed(reader));
    let mut writer = without_aliases(writer);
    for _ in 0..2 {
        if writer != without_aliases(reader) {
            aliases.rename(&mut writer);
        }
    }
    writer
}

/// Whether two types in the schema have the same name.
fn has_namesakes<'n>(node: &'n Json, names: &mut HashSet<&'n str>) -> bool {
    let is_known = is_definition(node) && node["name"].as_str().is_some_and(|name| !names.insert(name));
    is_known || parts(node).any(|part| has_namesakes(part, names))
}

impl Aliases {
    fn add(&mut self, node: &Json) {
        let listed = |node: &Json| -> Vec<String> {
            let all = node["aliases"].as_array().into_iter().flatten();
            all.filter_map(Json::as_str).map(str::to_owned).collect()
        };
        if let (Some(name), true) = (node["name"].as_str(), is_definition(node)) {
            self.types.extend(listed(node).into_iter().map(|alias| (alias, name.to_owned())));
            for field in node["fields"].as_array().into_iter().flatten() {
                let of_field = field["name"].as_str().unwrap_or_default();
                let aliases = listed(field).into_iter().map(|alias| ((name.to_owned(), alias), of_field.to_owned()));
                self.fields.extend(aliases);
            }
        }
        parts(node).for_each(|part| self.add(part));
    }

    fn rename(&self, node: &mut Json) {
        if let Json::String(name) = node {
            *name = self.types.get(name).unwrap_or(name).clone();
            return;
        }
        if is_definition(node) {
            let name = node["name"].as_str().unwrap_or_default();
            let name = self.types.get(name).map_or(name, String::as_str).to_owned();
            for field in node.get_mut("fields").and_then(Json::as_array_mut).into_iter().flatten() {
                let written = field["name"].as_str().unwrap_or_default().to_owned();
                if let Some(renamed) = self.fields.get(&(name.clone(), written)) {
                    field["name"] = json!(renamed);
                }
            }
            node["name"] = json!(name);
        }
        parts_mut(node).into_iter().for_each(|part| self.rename(part));
    }
}

fn without_aliases(text: &str) -> Json {
    fn take_off(node: &mut Json) {
        if let Json::Object(members) = node {
            members.remove("aliases");
            for field in members.get_mut("fields").and_then(Json::as_array_mut).into_iter().flatten() {
                field.as_object_mut().map(|field| field.remove("aliases"));
            }
        }
        parts_mut(node).into_iter().for_each(take_off);
    }
    let mut schema = parsed(text);
    take_off(&mut schema);
    schema
}

fn parsed(text: &str) -> Json {
    serde_json::from_str(text).expect("it was written as JSON")
}

fn is_definition(node: &Json) -> bool {
    ["fields", "symbols", "size"].iter().any(|key| node.get(key).is_some())
}

/// Iterates over a type's direct child types.
fn parts(node: &Json) -> impl Iterator<Item = &Json> {
    let fields = node["fields"].as_array().into_iter().flatten().map(|field| &field["type"]);
    let inner = ["items", "values"].into_iter().filter_map(|key| node.get(key));
    node.as_array().into_iter().flatten().chain(fields).chain(inner)
}

fn parts_mut(node: &mut Json) -> Vec<&mut Json> {
    match node {
        Json::Array(branches) => branches.iter_mut().collect(),
        Json::Object(members) => {
            let mut parts = Vec::new();
            for (key, value) in members {
                match key.as_str() {
                    "items" | "values" => parts.push(value),
                    "fields" => {
                        let fields = value.as_array_mut().into_iter().flatten();
                        parts.extend(fields.filter_map(|field| field.get_mut("type")));
                    }
                    _ => {}
                }
            }
            parts
        }
        _ => Vec::new(),
    }
}
