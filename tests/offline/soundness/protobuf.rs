//! Protobuf data written with the old file decodes with the new one, and every set field is read or kept as an unknown
//! field.

use std::path::Path;

use proptest::prelude::*;
use prost_reflect::prost::Message as _;
use prost_reflect::{
    Cardinality, DescriptorPool, DynamicMessage, EnumDescriptor, FieldDescriptor, Kind, MapKey, MessageDescriptor,
    ReflectMessage, Syntax, Value,
};
use protox::file::{ChainFileResolver, File, FileResolver, GoogleFileResolver};
use schema_registrar::api::SchemaType;
use schema_registrar::compat::Code;
use schema_registrar::compat::{CONFLUENT_8_3, CONFLUENT_8_4, Policy, Profile};

use crate::generate::for_all;
use crate::generate::protobuf::{Proto, changes};
use crate::soundness::tally::Tally;
use crate::soundness::verdict::{self, Spot, Texts};

/// Values generated per message.
const VALUES: u64 = 6;
const MAIN: &str = "main.proto";

#[test]
fn data_decodes_without_loss_if_generated_schemas_are_judged_compatible() {
    let tally = Tally::default();
    for_all(500, (changes(), any::<u64>()), |((old, new), seed)| {
        let texts = |file: &Proto| verdict::text(file.text());
        for profile in [&CONFLUENT_8_3, &CONFLUENT_8_4] {
            proves(&texts(new), &texts(old), *seed, profile, &tally)?;
            proves(&texts(old), &texts(new), *seed, profile, &tally)?;
        }
        Ok(())
    });
    tally.report("generated Protobuf", 5_000);
}

#[test]
fn data_decodes_without_loss_if_recorded_schemas_are_judged_compatible() {
    let tally = Tally::default();
    for (seed, (id, reader, writer)) in (0..).zip(verdict::judged_pairs("PROTOBUF")) {
        let proof = proves(&reader, &writer, seed, &CONFLUENT_8_4, &tally);
        assert!(proof.is_ok(), "{id}: {}", proof.err().unwrap_or_default());
    }
    tally.report("Protobuf that registries judged", 300);
}

/// Checks that every writer message decodes without loss, if the verdict or the upgrade order says so.
fn proves(reader: &Texts, writer: &Texts, seed: u64, profile: &Profile, tally: &Tally) -> Result<(), String> {
    let reads_by_order = verdict::reads_by_order(SchemaType::Protobuf, reader, writer, (profile, Policy::Strict));
    match verdict::reads(SchemaType::Protobuf, reader, writer, profile) {
        Some(false) if !reads_by_order => return tally.skip("the verdict is not compatible"),
        Some(_) => {}
        None => return tally.skip("there is no verdict"),
    }
    let (Some(new), Some(old)) = (compiled(reader), compiled(writer)) else {
        return tally.skip("protox cannot compile the file");
    };
    let mut rng = fastrand::Rng::with_seed(seed);
    let mut values = 0;
    for before in declared(&old) {
        let named = declared(&new).into_iter().find(|after| local_name(after) == local_name(&before));
        let Some(after) = named.or_else(|| under_another_name(&new, &before, &mut rng)) else {
            // Embedded messages are tested through their parents.
            if reads_by_order && is_part(&old, &before) {
                continue;
            }
            return Err(format!("{} is gone\n{reader:#?}\n{writer:#?}", before.full_name()));
        };
        for _ in 0..VALUES {
            values += 1;
            let message = any_message(&before, &mut rng, 0);
            let Some(lost) = lost(&message, &after) else { continue };
            let reported =
                || format!("{message} loses {}: {}\n{reader:#?}\n{writer:#?}", lost.was.full_name(), lost.why);
            if reads_by_order {
                return Err(format!("though readers may be upgraded first: {}", reported()));
            }
            match lost.known_to_pass_wrongly(reader, writer) {
                Some(spot) => {
                    let advised = spot.is_advised(SchemaType::Protobuf, reader, writer, profile);
                    advised.map_err(|why| format!("{why}: {}", reported()))?;
                    tally.excused(spot);
                }
                None => return Err(reported()),
            }
        }
    }
    tally.readable(values);
    Ok(())
}

pub fn compiled(texts: &Texts) -> Option<DescriptorPool> {
    let mut resolver = ChainFileResolver::new();
    resolver.add(Given(texts.clone()));
    resolver.add(GoogleFileResolver::new());
    let mut compiler = protox::Compiler::with_file_resolver(resolver);
    compiler.include_imports(true).open_file(Path::new(MAIN)).ok()?;
    Some(compiler.descriptor_pool())
}

struct Given(Texts);

impl FileResolver for Given {
    fn open_file(&self, name: &str) -> Result<File, protox::Error> {
        let reference = self.0.references.iter().find(|(given, _)| given == name);
        match reference.map(|(_, text)| text) {
            _ if name == MAIN => File::from_source(name, &self.0.text),
            Some(text) => File::from_source(name, text),
            None => Err(protox::Error::file_not_found(name)),
        }
    }
}

pub fn declared(pool: &DescriptorPool) -> Vec<MessageDescriptor> {
    let all = pool.all_messages();
    all.filter(|message| message.parent_file().name() == MAIN && !message.is_map_entry()).collect()
}

/// Whether the message is used as a field type and is not the file's first.
fn is_part(pool: &DescriptorPool, message: &MessageDescriptor) -> bool {
    let held = |of: &MessageDescriptor| of.fields().any(|field| value_kind(&field).as_message() == Some(message));
    declared(pool).first() != Some(message) && pool.all_messages().any(|of| of != *message && held(&of))
}

const CARDINALITY: Spot =
    Spot::new("changed between singular and repeated", &[Code::CardinalityChanged, Code::AcceptedThoughUnreadable]);
const SCALAR: Spot = Spot::new("a different wire-compatible scalar", &[Code::ValuesMayNotFit]);
const GROUP: Spot = Spot::new("groups are not compared", &[Code::NotCompared]);
const CLOSED_ENUM: Spot = Spot::new("a value that a closed enum lacks", &[Code::EnumDefaultHides, Code::NumberChanged]);
const ONEOFS: Spot = Spot::new("oneofs by name, up to 8.3.1", &[Code::AcceptedThoughUnreadable]);

/// The name without the package, which is not encoded.
pub fn local_name(message: &MessageDescriptor) -> &str {
    message.full_name().trim_start_matches(message.package_name()).trim_start_matches('.')
}

/// Finds a renamed message with the same fields, because the upgrade order ignores names.
fn under_another_name(
    new: &DescriptorPool,
    before: &MessageDescriptor,
    rng: &mut fastrand::Rng,
) -> Option<MessageDescriptor> {
    let written: Vec<DynamicMessage> = (0..VALUES).map(|_| any_message(before, rng, 0)).collect();
    let has = |after: &MessageDescriptor, was: FieldDescriptor| {
        after.get_field(was.number()).is_some_and(|is| is.name() == was.name())
    };
    let reads = |after: &MessageDescriptor| {
        before.fields().all(|was| has(after, was)) && written.iter().all(|message| lost(message, after).is_none())
    };
    new.all_messages().find(reads)
}

/// A field value lost in decoding.
pub struct Loss {
    was: FieldDescriptor,
    /// The reader's field; None if the value was neither read nor preserved.
    is: Option<FieldDescriptor>,
    pub why: String,
    /// Whether a later field of the same oneof overwrote the value.
    is_replaced: bool,
}

impl Loss {
    /// The known gap that explains this loss, if any.
    fn known_to_pass_wrongly(&self, reader: &Texts, writer: &Texts) -> Option<Spot> {
        let (was, is) = (&self.was, self.is.as_ref()?);
        if let (true, true, Kind::Message(was), Kind::Message(is)) = (was.is_map(), is.is_map(), was.kind(), is.kind())
        {
            let keys = is_another_scalar(&was.map_entry_key_field(), &is.map_entry_key_field());
            let values = is_another_scalar(&was.map_entry_value_field(), &is.map_entry_value_field());
            if keys || values {
                return Some(SCALAR);
            }
        }
        if self.is_replaced {
            return self.is_seen_later(reader, writer);
        }
        let is_scalar = is_another_scalar(was, is);
        let (old_kind, kind) = (value_kind(was), value_kind(is));
        let is_same_enum =
            |one: &EnumDescriptor| old_kind.as_enum().is_some_and(|other| other.full_name() == one.full_name());
        let is_closed = was.is_map() == is.is_map() && closed_enum(&kind).is_some_and(is_same_enum);
        let (was, is) = (side(was), side(is));
        if was.group == is.group && was.is_group == is.is_group && was.is_many != is.is_many {
            return Some(CARDINALITY);
        }
        if is_scalar {
            return Some(SCALAR);
        }
        if was.is_group || is.is_group {
            return Some(GROUP);
        }
        if is_closed {
            return Some(CLOSED_ENUM);
        }
        self.is_seen_later(reader, writer)
    }

    fn is_seen_later(&self, reader: &Texts, writer: &Texts) -> Option<Spot> {
        let newer = verdict::reads(SchemaType::Protobuf, reader, writer, &CONFLUENT_8_4);
        (newer == Some(false)).then_some(ONEOFS)
    }
}

/// The properties of a field that affect decoding.
struct Side {
    is_many: bool,
    kind: String,
    /// The scalar's wire compatibility group. `None` for messages.
    group: Option<u8>,
    is_group: bool,
}

/// Whether the fields have different but wire-compatible scalar types.
fn is_another_scalar(was: &FieldDescriptor, is: &FieldDescriptor) -> bool {
    let (was, is) = (side(was), side(is));
    was.group.is_some() && was.group == is.group && was.kind != is.kind
}

fn side(field: &FieldDescriptor) -> Side {
    let group = match field.kind() {
        Kind::Int32 | Kind::Int64 | Kind::Uint32 | Kind::Uint64 | Kind::Bool | Kind::Enum(_) => Some(0),
        Kind::Sint32 | Kind::Sint64 => Some(1),
        Kind::String | Kind::Bytes => Some(2),
        Kind::Fixed32 | Kind::Sfixed32 => Some(3),
        Kind::Fixed64 | Kind::Sfixed64 => Some(4),
        Kind::Float => Some(5),
        Kind::Double => Some(6),
        Kind::Message(_) => None,
    };
    let is_many = field.cardinality() == Cardinality::Repeated;
    Side { is_many, kind: format!("{:?}", field.kind()), group, is_group: field.is_group() }
}

/// The first field lost when decoding with another descriptor.
pub fn lost(message: &DynamicMessage, after: &MessageDescriptor) -> Option<Loss> {
    match DynamicMessage::decode(after.clone(), message.encode_to_vec().as_slice()) {
        Ok(read) => lost_fields(message, &read),
        Err(error) => Some(undecodable(message, after, &error.to_string())),
    }
}

/// Finds a field that fails to decode on its own.
fn undecodable(message: &DynamicMessage, after: &MessageDescriptor, why: &str) -> Loss {
    for (field, value) in message.fields() {
        let mut alone = DynamicMessage::new(message.descriptor());
        alone.set_field(&field, value.clone());
        if DynamicMessage::decode(after.clone(), alone.encode_to_vec().as_slice()).is_ok() {
            continue;
        }
        let is = after.get_field(field.number());
        let inner = is.as_ref().and_then(message_within);
        let messages: Vec<&DynamicMessage> = match value {
            Value::Message(inner) => vec![inner],
            Value::List(items) => items.iter().filter_map(Value::as_message).collect(),
            Value::Map(entries) => entries.values().filter_map(Value::as_message).collect(),
            _ => Vec::new(),
        };
        let deeper = inner.and_then(|inner| messages.into_iter().find_map(|message| lost(message, &inner)));
        return deeper.unwrap_or_else(|| Loss { was: field.clone(), is, why: why.to_owned(), is_replaced: false });
    }
    unreachable!("{message} cannot be decoded, though each of its fields can: {why}")
}

/// A field's message type, or its map value's.
fn message_within(field: &FieldDescriptor) -> Option<MessageDescriptor> {
    let kind = field.kind();
    let message = kind.as_message()?;
    let value = field.is_map().then(|| message.map_entry_value_field().kind());
    value.map_or_else(|| Some(message.clone()), |value| value.as_message().cloned())
}

fn lost_fields(message: &DynamicMessage, read: &DynamicMessage) -> Option<Loss> {
    message.fields().find_map(|(was, value)| {
        let Some(is) = read.descriptor().get_field(was.number()) else {
            let is_kept = read.unknown_fields().any(|field| field.number() == was.number());
            return (!is_kept).then(|| Loss { was, is: None, why: "it is not kept".to_owned(), is_replaced: false });
        };
        let found = read.get_field(&is);
        if is.supports_presence() && !read.has_field(&is) {
            return Some(Loss { was, is: Some(is), why: format!("{value} is not there"), is_replaced: true });
        }
        match lost_value(value, &found, &value_kind(&is)) {
            Difference::None => None,
            Difference::Inside(loss) => Some(*loss),
            Difference::Here => {
                Some(Loss { was, is: Some(is), why: format!("{value} is {found}"), is_replaced: false })
            }
        }
    })
}

enum Difference {
    None,
    Here,
    Inside(Box<Loss>),
}

/// A field's type, or its map value's.
pub fn value_kind(field: &FieldDescriptor) -> Kind {
    match field.kind() {
        Kind::Message(entry) if field.is_map() => entry.map_entry_value_field().kind(),
        kind => kind,
    }
}

/// A proto2 enum. Conforming parsers treat unknown numbers as unset; this decoder does not.
fn closed_enum(kind: &Kind) -> Option<&EnumDescriptor> {
    kind.as_enum().filter(|one| one.parent_file().syntax() == Syntax::Proto2)
}

/// `kind` is the reader's type: the item type of a list, or the value type of a map.
fn lost_value(value: &Value, found: &Value, kind: &Kind) -> Difference {
    let of = |same: bool| if same { Difference::None } else { Difference::Here };
    match (value, found) {
        (_, Value::EnumNumber(number)) if closed_enum(kind).is_some_and(|one| one.get_value(*number).is_none()) => {
            Difference::Here
        }
        (Value::Message(message), Value::Message(read)) => match lost_fields(message, read) {
            Some(loss) => Difference::Inside(Box::new(loss)),
            None => Difference::None,
        },
        (Value::List(items), Value::List(read)) if items.len() == read.len() => {
            let different = items.iter().zip(read).map(|(item, read)| lost_value(item, read, kind));
            different.into_iter().find(|one| !matches!(one, Difference::None)).unwrap_or(Difference::None)
        }
        (Value::Map(entries), Value::Map(read)) => {
            let read: Vec<(Value, &Value)> = read.iter().map(|(key, value)| (key_value(key), value)).collect();
            for (key, value) in entries {
                let key = key_value(key);
                let Some((_, found)) = read.iter().find(|(other, _)| plain(other) == plain(&key)) else {
                    return Difference::Here;
                };
                match lost_value(value, found, kind) {
                    Difference::None => {}
                    different => return different,
                }
            }
            Difference::None
        }
        (Value::List(_) | Value::Map(_), _) => Difference::Here,
        (value, Value::List(read)) if read.len() == 1 => lost_value(value, &read[0], kind),
        (value, found) => of(plain(value).is_some() && plain(value) == plain(found)),
    }
}

fn key_value(key: &MapKey) -> Value {
    key.clone().into()
}

/// Normalises a scalar, ignoring numeric width and the difference between string and bytes.
fn plain(value: &Value) -> Option<String> {
    Some(match value {
        Value::Bool(value) => i128::from(*value).to_string(),
        Value::I32(value) | Value::EnumNumber(value) => i128::from(*value).to_string(),
        Value::I64(value) => i128::from(*value).to_string(),
        Value::U32(value) => i128::from(*value).to_string(),
        Value::U64(value) => i128::from(*value).to_string(),
        Value::F32(value) => format!("f32 {:x}", value.to_bits()),
        Value::F64(value) => format!("f64 {:x}", value.to_bits()),
        Value::String(value) => format!("bytes {:?}", value.as_bytes()),
        Value::Bytes(value) => format!("bytes {:?}", value.as_ref()),
        Value::Message(_) | Value::List(_) | Value::Map(_) => return None,
    })
}

pub fn any_message(descriptor: &MessageDescriptor, rng: &mut fastrand::Rng, depth: usize) -> DynamicMessage {
    let mut message = DynamicMessage::new(descriptor.clone());
    for field in descriptor.fields() {
        let is_message = field.kind().as_message().is_some();
        if (depth > 3 && is_message) || rng.u8(0..4) == 0 {
            continue;
        }
        let value = if field.is_map() {
            let Kind::Message(entry) = field.kind() else { continue };
            let entries = (0..rng.usize(1..3)).filter_map(|_| {
                let key = any_scalar(&entry.map_entry_key_field().kind(), rng)?.into_map_key()?;
                Some((key, any_value(&entry.map_entry_value_field().kind(), rng, depth)))
            });
            Value::Map(entries.collect())
        } else if field.is_list() {
            Value::List((0..rng.usize(1..3)).map(|_| any_value(&field.kind(), rng, depth)).collect())
        } else {
            any_value(&field.kind(), rng, depth)
        };
        message.set_field(&field, value);
    }
    message
}

fn any_value(kind: &Kind, rng: &mut fastrand::Rng, depth: usize) -> Value {
    match kind {
        Kind::Message(descriptor) => Value::Message(any_message(descriptor, rng, depth + 1)),
        kind => any_scalar(kind, rng).unwrap_or(Value::Bool(true)),
    }
}

fn any_scalar(kind: &Kind, rng: &mut fastrand::Rng) -> Option<Value> {
    Some(match kind {
        Kind::Double => Value::F64(rng.f64()),
        Kind::Float => Value::F32(rng.f32()),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => Value::I32(rng.i32(..)),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => Value::I64(rng.i64(..)),
        Kind::Uint32 | Kind::Fixed32 => Value::U32(rng.u32(..)),
        Kind::Uint64 | Kind::Fixed64 => Value::U64(rng.u64(..)),
        Kind::Bool => Value::Bool(rng.bool()),
        Kind::String => Value::String((0..rng.usize(0..4)).map(|_| rng.alphabetic()).collect()),
        Kind::Bytes => Value::Bytes((0..rng.usize(0..4)).map(|_| rng.u8(..)).collect::<Vec<u8>>().into()),
        Kind::Enum(one) => {
            let constants: Vec<i32> = one.values().map(|value| value.number()).collect();
            Value::EnumNumber(rng.choice(constants)?)
        }
        Kind::Message(_) => return None,
    })
}
