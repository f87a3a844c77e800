//! Checks the verdicts for Avro consumers against real decoding with apache-avro.

use apache_avro::types::Value;
use fastrand::Rng;
use proptest::prelude::*;
use schema_registrar::api::SchemaType;

use super::{CONFIRMED, Case, Counts, HARMLESS, Outcome, RECORDS};
use crate::generate::avro::{Avro, Body, Field, LOGICAL, PRIMITIVES, Type, changes, schemas};
use crate::generate::for_all;
use crate::soundness::avro::{Side, any_value, decoded, has_endless_default, written};
use crate::soundness::verdict;

/// Records sampled per case.
const SAMPLES: u64 = 12;

#[test]
fn consumer_reads_its_fields_intact_unless_a_break_is_reported() {
    let counts = Counts::default();
    for_all(3_000, (changes(), any::<u64>()), |((latest, candidate), seed)| {
        let (latest, candidate) = (without_aliases(latest), without_aliases(candidate));
        let reader = reader(&latest, &mut Rng::with_seed(*seed));
        case(&reader, &latest, &candidate).check(&counts, || sample([&reader, &latest, &candidate], *seed))
    });
    counts.report("Avro consumers", &[(HARMLESS, 300), (RECORDS, 3_000), (CONFIRMED, 100)]);
}

#[test]
fn adding_or_removing_unread_fields_never_breaks_a_consumer() {
    let counts = Counts::default();
    for_all(500, (schemas(), any::<u64>()), |(latest, seed)| {
        let latest = without_aliases(latest);
        let reader = reader(&latest, &mut Rng::with_seed(*seed));
        let mut candidate = latest.clone();
        for (fields, read) in records(&mut candidate).zip(records(&mut reader.clone())) {
            fields.retain(|field| read.iter().any(|it| it.name == field.name));
            fields.insert(0, Field { name: "added".to_owned(), alias: None, kind: Type::Primitive(7), default: None });
        }
        case(&reader, &latest, &candidate).check_harmless(&counts)
    });
    counts.report("unread Avro fields", &[(HARMLESS, 200)]);
}

fn case(reader: &Avro, latest: &Avro, candidate: &Avro) -> Case {
    Case { format: SchemaType::Avro, reader: reader.text(), latest: latest.text(), candidate: candidate.text() }
}

fn records(schema: &mut Avro) -> impl Iterator<Item = &mut Vec<Field>> {
    schema
        .definitions
        .iter_mut()
        .filter_map(|it| if let Body::Record(fields) = &mut it.body { Some(fields) } else { None })
}

/// Removes all aliases, because apache-avro does not apply them as Java does.
fn without_aliases(schema: &Avro) -> Avro {
    let mut schema = schema.clone();
    schema.definitions.iter_mut().for_each(|definition| definition.alias = None);
    records(&mut schema).flatten().for_each(|field| field.alias = None);
    schema
}

/// Drops some fields, and gives most others a default, which makes a loss silent.
fn reader(latest: &Avro, rng: &mut Rng) -> Avro {
    let mut reader = latest.clone();
    for fields in records(&mut reader) {
        fields.retain(|_| rng.u8(0..3) > 0);
        fields.iter_mut().for_each(|field| field.default = (rng.u8(0..3) > 0).then_some(1));
    }
    reader
}

fn sample([reader, latest, candidate]: [&Avro; 3], seed: u64) -> Outcome {
    let (read, write) = (verdict::text(as_stored(reader).text()), verdict::text(as_stored(candidate).text()));
    if has_endless_default(&read) || has_endless_default(&write) {
        return Outcome::Untested("apache-avro does not finish reading a default");
    }
    if has_similar_branches(&reader.root, reader, 4) {
        return Outcome::Untested("apache-avro selects branches by value, unlike Java");
    }
    let (Some(read), Some(write)) = (Side::read(&read), Side::read(&write)) else {
        return Outcome::Untested("apache-avro does not read the schema");
    };
    for at in 0..SAMPLES {
        let Some(value) = any_value(&write, seed.wrapping_add(at)) else { return Outcome::Untested("endless values") };
        let types = (&candidate.root, Some(&latest.root));
        let result = written(&write, value.clone()).and_then(|bytes| decoded(&read, &write, &bytes));
        if let Err(why) = result.and_then(|read| arrives([latest, candidate], types, &value, &read)) {
            return Outcome::Damaged(format!("{value:?}: {why}"));
        }
    }
    Outcome::Intact(SAMPLES as u32)
}

/// Replaces logical types with their underlying ones, between which apache-avro converts like Java.
fn as_stored(schema: &Avro) -> Avro {
    fn strip(kind: &mut Type) {
        match kind {
            Type::Logical(at) => {
                *kind =
                    Type::Primitive(PRIMITIVES.iter().position(|it| *it == LOGICAL[*at].0).expect("it is a primitive"))
            }
            Type::Array(part) | Type::Map(part) => strip(part),
            Type::Union(branches) => branches.iter_mut().for_each(strip),
            _ => {}
        }
    }
    let mut schema = schema.clone();
    strip(&mut schema.root);
    records(&mut schema).flatten().for_each(|field| strip(&mut field.kind));
    schema
}

/// Whether a union has several records or maps, or several enums.
fn has_similar_branches(kind: &Type, schema: &Avro, depth: usize) -> bool {
    match kind {
        Type::Array(part) | Type::Map(part) => has_similar_branches(part, schema, depth),
        Type::Union(branches) => {
            branches.iter().filter(|it| matches!(it, Type::Named(_) | Type::Map(_))).count() > 1
                || branches.iter().any(|branch| has_similar_branches(branch, schema, depth))
        }
        Type::Named(_) => {
            depth > 0 && fields(schema, kind).iter().any(|it| has_similar_branches(&it.kind, schema, depth - 1))
        }
        _ => false,
    }
}

fn fields<'s>(schema: &'s Avro, kind: &Type) -> &'s [Field] {
    match kind {
        Type::Named(at) => {
            if let Body::Record(fields) = &schema.definitions[*at].body {
                fields
            } else {
                &[]
            }
        }
        _ => &[],
    }
}

fn branches(kind: &Type) -> &[Type] {
    if let Type::Union(branches) = kind { branches } else { std::slice::from_ref(kind) }
}

/// Compares a decoded value with the written one. `before` is the latest version's type; in a new branch it has none.
fn arrives(
    schemas: [&Avro; 2],
    (kind, before): (&Type, Option<&Type>),
    value: &Value,
    read: &Value,
) -> Result<(), String> {
    let [latest, candidate] = schemas;
    let is_like = |other: &&Type| match (kind, other) {
        (Type::Named(one), Type::Named(other)) => one == other,
        _ => std::mem::discriminant(kind) == std::mem::discriminant(*other),
    };
    let branch = before.and_then(|before| branches(before).iter().find(is_like));
    let inner = branch.and_then(|it| if let Type::Array(part) | Type::Map(part) = it { Some(&**part) } else { None });
    match (kind, value, read) {
        (Type::Union(all), Value::Union(at, value), _) => arrives(schemas, (&all[*at as usize], before), value, read),
        (_, _, Value::Union(_, read)) => arrives(schemas, (kind, before), value, read),
        (Type::Array(part), Value::Array(items), Value::Array(read)) if items.len() == read.len() => {
            items.iter().zip(read).try_for_each(|(item, read)| arrives(schemas, (part, inner), item, read))
        }
        (Type::Map(part), Value::Map(entries), Value::Map(read)) if entries.len() == read.len() => {
            entries.iter().try_for_each(|(key, value)| arrives(schemas, (part, inner), value, &read[key]))
        }
        (_, Value::Record(values), Value::Record(read)) => read.iter().try_for_each(|(name, read)| {
            let before = branch.and_then(|it| fields(latest, it).iter().find(|field| field.name == *name));
            match values.iter().zip(fields(candidate, kind)).find(|((other, _), _)| other == name) {
                Some(((_, value), field)) => arrives(schemas, (&field.kind, before.map(|it| &it.kind)), value, read),
                None if before.is_some() => Err(format!("field {name} took its default")),
                None => Ok(()),
            }
        }),
        // A reader with an enum default accepts that it replaces unknown symbols.
        (_, Value::Enum(..), Value::Enum(..)) => Ok(()),
        _ if exact(value) == exact(read) => Ok(()),
        _ => Err(format!("{value:?} is read as {read:?}")),
    }
}

/// A scalar, ignoring numeric width and the difference between string and bytes.
fn exact(value: &Value) -> String {
    match value {
        Value::Int(number) => format!("{number}.{:060}", 0),
        Value::Long(number) => format!("{number}.{:060}", 0),
        Value::Float(number) => format!("{number:.60}"),
        Value::Double(number) => format!("{number:.60}"),
        Value::String(text) => format!("{:?}", text.as_bytes()),
        Value::Bytes(bytes) => format!("{bytes:?}"),
        other => format!("{other:?}"),
    }
}
