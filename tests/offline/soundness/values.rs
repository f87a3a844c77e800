//! If `check` passes a change without a line, each old value arrives, or its field was removed with nothing in its place
//! that could hold it. The generator says where a value should arrive, and a real decoder says where it does.

use std::collections::HashSet;

use prost_reflect::prost::Message as _;
use prost_reflect::{DynamicMessage, MessageDescriptor, ReflectMessage};
use rstest::rstest;
use schema_registrar::api::SchemaType;
use serde_json::{Map, Value, json};
use test_support::harness::workspace::Workspace;

use super::avro::{Side, decoded, written};
use super::protobuf::compiled;
use super::verdict::text;
use test_support::generated_changes::{self as values, Change, Edit, Field, Kind, leaves};

const CHANGES: u64 = 200;

fn schema(format: SchemaType, fields: &[Field]) -> String {
    match format {
        SchemaType::Avro => values::avro("Order", fields).to_string(),
        SchemaType::Json => values::json_schema(fields).to_string(),
        SchemaType::Protobuf => format!("syntax = \"proto3\";\nmessage Order {{\n{}}}\n", values::protobuf(fields)),
    }
}

/// A value that no other field has, unless it is a flag or a symbol.
fn value_of(field: &Field) -> Value {
    match &field.kind {
        Kind::Text => json!(format!("text {}", field.id)),
        Kind::Int | Kind::Long | Kind::Time(_) => json!(1_000 + field.id),
        Kind::Flag => json!(true),
        Kind::Choice(symbols, _) => json!(symbols.last()),
        Kind::Record(inner) => record_of(inner),
    }
}

fn record_of(fields: &[Field]) -> Value {
    Map::from_iter(fields.iter().map(|field| (field.name.clone(), value_of(field)))).into()
}

/// What a reader of `new` gets from a full record of `old`, by its own names. Null if it fails.
fn read(format: SchemaType, old: &[Field], new: &[Field]) -> Value {
    let texts = [old, new].map(|fields| schema(format, fields));
    match format {
        SchemaType::Avro => {
            let parsed = apache_avro::Schema::parse_str(&texts[0]).expect("Avro");
            let record = apache_avro::types::Value::try_from(record_of(old)).expect("a record").resolve(&parsed);
            let [writer, reader] = texts.map(|schema| Side::read(&text(schema)).expect("Avro"));
            let bytes = written(&writer, record.expect("it fits")).expect("it is written");
            decoded(&reader, &writer, &bytes).ok().and_then(|read| read.try_into().ok()).unwrap_or_default()
        }
        SchemaType::Json => {
            let is_valid = jsonschema::is_valid(&values::json_schema(new), &record_of(old));
            if is_valid { record_of(old) } else { Value::Null }
        }
        SchemaType::Protobuf => {
            let order =
                |schema| compiled(&text(schema)).expect("it compiles").get_message_by_name("Order").expect("Order");
            let [writer, reader] = texts.map(order);
            let read = DynamicMessage::decode(reader, &message_of(writer, old).encode_to_vec()[..]);
            read.map_or(Value::Null, |message| fields_of(&message, new))
        }
    }
}

fn message_of(descriptor: MessageDescriptor, fields: &[Field]) -> DynamicMessage {
    use prost_reflect::Value::{Bool, EnumNumber, I32, I64, Message, String};
    let mut message = DynamicMessage::new(descriptor);
    for field in fields {
        let slot = message.descriptor().get_field(field.number as u32).expect("the field");
        let value = match &field.kind {
            Kind::Text => String(format!("text {}", field.id)),
            Kind::Int => I32(1_000 + field.id as i32),
            Kind::Long | Kind::Time(_) => I64(1_000 + field.id as i64),
            Kind::Flag => Bool(true),
            Kind::Choice(symbols, _) => EnumNumber(symbols.len() as i32 - 1),
            Kind::Record(inner) => Message(message_of(slot.kind().as_message().expect("a message").clone(), inner)),
        };
        message.set_field(&slot, value);
    }
    message
}

/// An open enum keeps a number that it has no name for, and so its old meaning.
fn fields_of(message: &DynamicMessage, fields: &[Field]) -> Value {
    let value = |field: &Field| {
        let value = message.get_field_by_number(field.number as u32)?;
        Some(match &field.kind {
            Kind::Text => json!(value.as_str()?),
            Kind::Int => json!(value.as_i32()?),
            Kind::Long | Kind::Time(_) => json!(value.as_i64()?),
            Kind::Flag => json!(value.as_bool()?),
            Kind::Choice(symbols, _) => json!(symbols.get(value.as_enum_number()? as usize).unwrap_or(&"PAID")),
            Kind::Record(inner) => fields_of(value.as_message()?, inner),
        })
    };
    Map::from_iter(fields.iter().map(|field| (field.name.clone(), value(field).into()))).into()
}

fn could_hold(field: &Field, old: &Field) -> bool {
    let class = |field: &Field| match field.kind {
        Kind::Text | Kind::Choice(..) => "text",
        Kind::Flag => "flag",
        _ => "number",
    };
    class(field) == class(old)
}

/// The name of the first value that neither arrives nor was plainly removed.
fn unaccounted(format: SchemaType, Change { versions: [first, base, new], .. }: &Change) -> Option<String> {
    let new_leaves = leaves(new);
    let (read, of_first) = (read(format, base, new), read(format, first, new));
    let places: HashSet<_> = leaves(base).iter().map(|(way, field)| names(way, field)).collect();
    let is_accounted_for = |(way, old): &(Vec<&Field>, &Field)| {
        let now = new_leaves.iter().find(|(_, field)| field.id == old.id);
        let is_in_base = places.contains(&names(way, old));
        let arrived = now.and_then(|(way, field)| {
            let record = if is_in_base { &read } else { &of_first };
            Some((names(way, field).iter().try_fold(record, |value, name| value.get(name))?, *field))
        });
        if let Some((_, field)) = arrived.filter(|(value, _)| **value == value_of(old)) {
            return !matches!((&old.kind, &field.kind), (Kind::Time(was), Kind::Time(is)) if was != is);
        }
        let is_within =
            |inner: &[&Field]| way.iter().zip(inner).all(|(one, other)| one.id == other.id) && way.len() <= inner.len();
        let has_moved = now.is_some_and(|(_, field)| field.name == old.name);
        // The author of a Protobuf change has chosen another number, so `check` asks nothing.
        let may_be_replaced = format != SchemaType::Protobuf
            && new_leaves
                .iter()
                .any(|(way, field)| is_within(way) && !places.contains(&names(way, field)) && could_hold(field, old));
        !is_in_base || !(has_moved || may_be_replaced)
    };
    leaves(first).iter().find(|leaf| !is_accounted_for(leaf)).map(|(_, field)| field.name.clone())
}

fn names<'f>(way: &[&'f Field], field: &'f Field) -> Vec<&'f str> {
    way.iter().chain([&field]).map(|field| &*field.name).collect()
}

/// Whether `check` passes each change, all in one repository.
async fn passes(format: SchemaType, changes: &[Change]) -> Vec<bool> {
    let (extension, policy) = match format {
        SchemaType::Avro => ("avsc", ""),
        SchemaType::Json => ("jsonschema", "compatibilityPolicy: LENIENT\n"),
        SchemaType::Protobuf => ("proto", ""),
    };
    let it = Workspace::new();
    it.write("registrar.yaml", format!("include: [.]\n{policy}"));
    for version in 0..3 {
        for (at, change) in changes.iter().enumerate() {
            let text = schema(format, &change.versions[version]).replace("Order", &format!("Order{at}"));
            it.write(&format!("c{at}-value.{extension}"), text);
        }
        if version < 2 {
            it.commit();
        }
    }
    let report = it.report("check --against-git HEAD").await;
    let resources = report["resources"].as_array().expect("resources");
    let passes = |at| {
        let is_own = |resource: &&Value| resource["kind"] == "Schema" && resource["subject"] == format!("c{at}-value");
        let findings = resources.iter().find(is_own).expect("a verdict")["findings"].as_array().cloned();
        findings.unwrap_or_default().iter().all(|finding| finding["severity"] != "error")
    };
    (0..changes.len()).map(passes).collect()
}

#[rstest]
#[tokio::test]
async fn every_value_of_a_passing_change_is_accounted_for(
    #[values(SchemaType::Avro, SchemaType::Json, SchemaType::Protobuf)] format: SchemaType,
) {
    let seed: u64 = std::env::var("PROPERTY_SEED").map_or(1, |seed| seed.parse().expect("a number"));
    let changes = Vec::from_iter((0..CHANGES).map(|at| values::change(seed * CHANGES + at)));

    let passed = passes(format, &changes).await;

    for (change, has_passed) in changes.iter().zip(&passed) {
        let shown = || {
            format!(
                "{:?}\n{}\n{}",
                change.edits,
                schema(format, &change.versions[1]),
                schema(format, &change.versions[2])
            )
        };
        let has_only = |edits: &[Edit]| change.edits.iter().all(|edit| edits.contains(edit));
        let is_harmless = has_only(&[Edit::Add, Edit::Widen, Edit::AddSymbol])
            || (has_only(&[Edit::Drop, Edit::Widen, Edit::AddSymbol]) && format != SchemaType::Protobuf);
        assert!(*has_passed || !is_harmless, "a needless stop: {}", shown());
        assert_eq!(unaccounted(format, change).filter(|_| *has_passed), None, "{}", shown());
    }
    let lossy = changes.iter().filter(|change| unaccounted(format, change).is_some()).count();
    let passing = passed.iter().filter(|has_passed| **has_passed).count();
    assert!(lossy > 25 && passing > 50, "{lossy} changes lose a value, and {passing} pass");
}
