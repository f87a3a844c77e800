//! Checks the verdicts for Protobuf consumers against real decoding with prost-reflect.

use std::collections::HashSet;

use fastrand::Rng;
use proptest::prelude::*;
use prost_reflect::{Cardinality, DescriptorPool, MessageDescriptor};
use schema_registrar::api::SchemaType;

use super::{CONFIRMED, Case, Counts, HARMLESS, Outcome, RECORDS};
use crate::generate::for_all;
use crate::generate::protobuf::{Field, Kind, Label, Message, Proto, changes, schemas};
use crate::soundness::protobuf::{any_message, compiled, declared, local_name, lost, value_kind};
use crate::soundness::verdict;

/// Records sampled per message.
const SAMPLES: u32 = 8;

#[test]
fn consumer_reads_its_fields_intact_unless_a_break_is_reported() {
    let counts = Counts::default();
    for_all(1_500, (changes(), any::<u64>()), |((latest, candidate), seed)| {
        let mut rng = Rng::with_seed(*seed);
        let case = case(&reader(latest, &mut rng), latest, candidate);
        case.check(&counts, || sample(&case, &mut rng))
    });
    counts.report("Protobuf consumers", &[(HARMLESS, 400), (RECORDS, 3_000), (CONFIRMED, 100)]);
}

#[test]
fn adding_or_removing_unread_fields_never_breaks_a_consumer() {
    let counts = Counts::default();
    for_all(500, (schemas(), any::<u64>()), |(latest, seed)| {
        let reader = reader(latest, &mut Rng::with_seed(*seed));
        let mut candidate = latest.clone();
        for (message, read) in candidate.messages.iter_mut().zip(&reader.messages) {
            let read = read.fields.iter().chain(read.oneofs.iter().flat_map(|oneof| &oneof.fields));
            let read: HashSet<i32> = read.map(|field| field.number).collect();
            retain(message, |field| read.contains(&field.number));
            let (name, kind) = ("added".to_owned(), Kind::Scalar("string"));
            message.fields.push(Field { name, number: 99, label: Label::Optional, kind });
        }
        case(&reader, latest, &candidate).check_harmless(&counts)
    });
    counts.report("unread Protobuf fields", &[(HARMLESS, 400)]);
}

fn case(reader: &Proto, latest: &Proto, candidate: &Proto) -> Case {
    Case { format: SchemaType::Protobuf, reader: reader.text(), latest: latest.text(), candidate: candidate.text() }
}

fn retain(message: &mut Message, mut is_kept: impl FnMut(&Field) -> bool) {
    message.fields.retain(&mut is_kept);
    message.oneofs.iter_mut().for_each(|oneof| oneof.fields.retain(&mut is_kept));
    message.oneofs.retain(|oneof| !oneof.fields.is_empty());
}

fn reader(latest: &Proto, rng: &mut Rng) -> Proto {
    let mut reader = latest.clone();
    reader.messages.iter_mut().for_each(|message| retain(message, |_| rng.u8(0..3) > 0));
    reader
}

fn sample(case: &Case, rng: &mut Rng) -> Outcome {
    let compile = |text: &String| compiled(&verdict::text(text.clone()));
    let (Some(reader), Some(candidate)) = (compile(&case.reader), compile(&case.candidate)) else {
        return Outcome::Untested("the compiler does not read the file");
    };
    let mut records = 0;
    for read in declared(&reader).into_iter().filter(|it| is_root(&reader, it)) {
        let Some(written) = declared(&candidate).into_iter().find(|it| local_name(it) == local_name(&read)) else {
            return Outcome::Untested("a message was renamed or removed");
        };
        if let Some(why) = unfilled(&read, &written, &mut HashSet::new()) {
            return Outcome::Damaged(why);
        }
        for _ in 0..SAMPLES {
            let message = any_message(&written, rng, 0);
            if let Some(loss) = lost(&message, &read) {
                return Outcome::Damaged(format!("{message}: {}", loss.why));
            }
            records += 1;
        }
    }
    Outcome::Intact(records)
}

/// Whether a message is top-level, and no other uses it.
fn is_root(pool: &DescriptorPool, message: &MessageDescriptor) -> bool {
    let uses = |of: &MessageDescriptor| of.fields().any(|field| value_kind(&field).as_message() == Some(message));
    message.parent_message().is_none() && !declared(pool).iter().any(|of| of != message && uses(of))
}

/// Finds a field that no record can fill, or a required one that a record can omit, which prost does not check.
fn unfilled(read: &MessageDescriptor, written: &MessageDescriptor, seen: &mut HashSet<[String; 2]>) -> Option<String> {
    if !seen.insert([read, written].map(|it| it.full_name().to_owned())) {
        return None;
    }
    read.fields().find_map(|field| {
        let is_required = |field: &prost_reflect::FieldDescriptor| field.cardinality() == Cardinality::Required;
        match written.get_field(field.number()).filter(|source| is_required(source) || !is_required(&field)) {
            Some(source) => unfilled(field.kind().as_message()?, source.kind().as_message()?, seen),
            None => Some(format!("{} is not filled", field.full_name())),
        }
    })
}
