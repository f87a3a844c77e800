//! The table of losses, proven with real decoders: a record is misread exactly where a change is rejected.

use apache_avro::types::Value;
use proptest::prelude::*;
use prost_reflect::prost::Message as _;
use prost_reflect::{DynamicMessage, ReflectMessage};
use rstest::rstest;
use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::{
    APICURIO_3, CONFLUENT_8_3, CONFLUENT_8_4, Engine, KARAPACE_6, Policy, Profile, Report, SchemaText, Verdict,
};
use schema_registrar::findings::render::for_resource;
use schema_registrar::schema::{Reference, Version};

use super::avro::{Side, any_value, decoded, has_alias_of_another, has_endless_default, written};
use super::protobuf::{any_message, compiled, declared, local_name, lost};
use super::verdict::text;
use crate::generate::{self, for_all};

/// The last text is the candidate.
fn check(engine: Engine, schema_type: SchemaType, texts: &[String], level: Level) -> Option<Report> {
    let (candidate, older) = texts.split_last()?;
    let numbered = (1..).filter_map(Version::new).zip(older);
    let versions: Vec<_> = numbered.map(|(version, text)| (version, SchemaText::new(schema_type, text))).collect();
    engine.check(SchemaText::new(schema_type, candidate), &versions, level).ok()
}

fn without_hash(path: &str) -> &str {
    path.split_once('@').map_or(path, |(name, _)| name)
}

/// The code and the field of each loss, for a change that Confluent accepts.
fn losses(schema_type: SchemaType, texts: &[String], level: Level) -> String {
    let with = |profile: &Profile| {
        let engine = Engine::new(profile).with_policy(Policy::Lenient);
        let report = check(engine, schema_type, texts, level).expect("it is valid");
        assert!(!matches!(report.verdict, Verdict::Incompatible(_)), "{:?}", report.verdict);
        Vec::from_iter(report.losses.iter().map(|loss| format!("{} {}", loss.code, without_hash(&loss.path))))
            .join(", ")
    };
    let found = with(&CONFLUENT_8_3);
    // Confluent 8.4 rejects more changes of oneofs, and must not pass a loss in their place.
    let newest = check(Engine::new(&CONFLUENT_8_4).with_policy(Policy::Lenient), schema_type, texts, level);
    if !matches!(newest.expect("it is valid").verdict, Verdict::Incompatible(_)) {
        assert_eq!(with(&CONFLUENT_8_4), found);
    }
    // The operator estimates the rules that the other registries have for JSON Schema.
    for other in [&KARAPACE_6, &APICURIO_3].into_iter().filter(|_| schema_type != SchemaType::Json) {
        assert_eq!(with(other), found, "{}", other.name);
    }
    found
}

fn avro(field: &str) -> String {
    format!(r#"{{"type": "record", "name": "R", "fields": [{field}]}}"#)
}

fn text_field(name: &str, more: &str) -> String {
    format!(r#"{{"name": "{name}", "type": "string", "default": ""{more}}}"#)
}

fn typed(kind: &str) -> String {
    format!(r#"{{"name": "f", "type": {kind}}}"#)
}

fn logical(kind: &str, logical: &str) -> String {
    typed(&format!(r#"{{"type": "{kind}", "logicalType": "{logical}"}}"#))
}

fn decimal(precision: u8, scale: u8) -> String {
    typed(&format!(r#"{{"type": "bytes", "logicalType": "decimal", "precision": {precision}, "scale": {scale}}}"#))
}

fn symbols(symbols: &str) -> String {
    typed(&format!(r#"{{"type": "enum", "name": "E", "symbols": [{symbols}], "default": "A"}}"#))
}

/// What a reader of `new` makes of the only field of a record of `old`.
fn read_avro(old: &str, new: &str, value: Value) -> Result<Value, String> {
    let name =
        serde_json::from_str::<serde_json::Value>(old).expect("JSON")["name"].as_str().expect("a name").to_owned();
    let [old, new] = [old, new].map(|field| Side::read(&text(avro(field))).expect("Avro"));
    match decoded(&new, &old, &written(&old, Value::Record(vec![(name, value)]))?)? {
        Value::Record(mut fields) => Ok(fields.remove(0).1),
        other => Err(format!("{other:?}")),
    }
}

fn ada() -> Value {
    Value::String("ada".to_owned())
}

#[rstest]
#[case::other_style(text_field("user_id", ""), text_field("userId", ""), ada(), "RenameWithoutAlias R.user_id")]
#[case::abbreviation(text_field("temp", ""), text_field("temperature", ""), ada(), "RenameWithoutAlias R.temp")]
#[case::contraction(text_field("amount", ""), text_field("amt", ""), ada(), "RenameWithoutAlias R.amount")]
#[case::contracted_word(
    text_field("base_ccy", ""),
    text_field("baseCurrency", ""),
    ada(),
    "RenameWithoutAlias R.base_ccy"
)]
#[case::typo(text_field("adress", ""), text_field("address", ""), ada(), "RenameWithoutAlias R.adress")]
#[case::unit(
    logical("long", "timestamp-millis"),
    logical("long", "timestamp-micros"),
    Value::TimestampMillis(1000),
    "LogicalTypeChanged R.f"
)]
#[case::symbol(symbols(r#""A", "B", "C""#), symbols(r#""A""#), Value::Enum(1, "B".to_owned()), "EnumDefaultHides E.B,C")]
#[case::bytes_as_text(typed(r#""bytes""#), typed(r#""string""#), Value::Bytes(vec![0xff]), "ValuesMayNotFit R.f")]
fn avro_change_that_misreads_a_record_is_a_loss(
    #[case] old: String,
    #[case] new: String,
    #[case] value: Value,
    #[case] expected: &str,
) {
    let read = read_avro(&old, &new, value.clone());
    assert!(read != Ok(value) && read != Ok(Value::TimestampMicros(1_000_000)), "{read:?}");
    assert_eq!(losses(SchemaType::Avro, &[avro(&old), avro(&new)], Level::Backward), expected);
}

/// A decoder returns a decimal's digits, and the reader's schema says where the point is.
#[rstest]
#[case::scale(decimal(12, 4), "1 is read as 0.01")]
#[case::fewer_digits(decimal(4, 2), "more digits than they expect")]
fn decimal_with_the_same_digits_and_another_meaning_is_a_loss(#[case] new: String, #[case] message: &str) {
    let texts = [avro(&decimal(12, 2)), avro(&new)];
    let report = check(Engine::new(&CONFLUENT_8_4), SchemaType::Avro, &texts, Level::Backward).unwrap();
    assert!(
        matches!(&report.losses[..], [loss] if for_resource(&loss.message).ends_with(message)),
        "{:?}",
        report.losses
    );
}

#[rstest]
#[case::unrelated_names(text_field("note", ""), text_field("coupon", ""))]
#[case::names_with_a_word_of_their_own(text_field("first_name", ""), text_field("last_name", ""))]
#[case::word_within_another(text_field("cost", ""), text_field("comment_list", ""))]
#[case::letters_in_another_order(text_field("atm", ""), text_field("amount", ""))]
#[case::same_doc(text_field("note", r#", "doc": "Why.""#), text_field("coupon", r#", "doc": "Why.""#))]
#[case::alias(text_field("user_id", ""), text_field("userId", r#", "aliases": ["user_id"]"#))]
#[case::gains_a_logical_type(typed(r#""long""#), logical("long", "timestamp-millis"))]
#[case::loses_a_logical_type(logical("string", "uuid"), typed(r#""string""#))]
#[case::unknown_logical_types(logical("string", "char"), logical("string", "varchar"))]
#[case::more_digits(decimal(12, 2), decimal(18, 2))]
#[case::gains_a_symbol(symbols(r#""A""#), symbols(r#""A", "B""#))]
#[case::long_as_double(typed(r#""long""#), typed(r#""double""#))]
fn other_avro_change_is_no_loss(#[case] old: String, #[case] new: String) {
    assert_eq!(losses(SchemaType::Avro, &[avro(&old), avro(&new)], Level::Backward), "");
}

#[rstest]
#[case::none(Level::None, &["user_id", "userId"], "")]
#[case::old_readers(Level::Forward, &["user_id", "userId"], "RenameWithoutAlias R.user_id")]
#[case::alias_helps_only_new_readers(Level::Full, &["user_id", "userId user_id"], "RenameWithoutAlias R.user_id")]
#[case::dropped_alias(Level::Backward, &["user_id", "userId user_id", "userId"], "")]
#[case::dropped_alias_of_a_covered_version(
    Level::BackwardTransitive, &["user_id", "userId user_id", "userId"], "RenameWithoutAlias R.user_id"
)]
#[case::latest_has_the_loss(Level::FullTransitive, &["user_id", "userId", "userId"], "")]
fn only_what_the_level_covers_counts(#[case] level: Level, #[case] names: &[&str], #[case] expected: &str) {
    let field = |names: &&str| match names.split_once(' ') {
        Some((name, alias)) => avro(&text_field(name, &format!(r#", "aliases": ["{alias}"]"#))),
        None => avro(&text_field(names, "")),
    };
    assert_eq!(losses(SchemaType::Avro, &Vec::from_iter(names.iter().map(field)), level), expected);
}

#[rstest]
#[case::beside_a_similar_addition(&["temp", "temp_unit temperature"], "RenameWithoutAlias R.temp")]
#[case::beside_many_additions(&["temp", "a b c d e f g h i temperature"], "RenameWithoutAlias R.temp")]
#[case::in_the_position_of_a_registered_one(&["a_b c_d", "aB", "cD aB"], "RenameWithoutAlias R.c_d")]
fn rename_is_found_among_other_edits(#[case] versions: &[&str], #[case] expected: &str) {
    let record = |names: &&str| avro(&Vec::from_iter(names.split(' ').map(|name| text_field(name, ""))).join(","));
    let texts = Vec::from_iter(versions.iter().map(record));
    assert_eq!(losses(SchemaType::Avro, &texts, Level::BackwardTransitive), expected);
}

#[rstest]
#[case::other_style(r#""user_id": {}"#, r#""userId": {}"#, "RenameWithoutAlias $.user_id")]
#[case::same_description(r#""a": {"description": "x"}"#, r#""b": {"description": "x"}"#, "")]
#[case::in_an_object_whose_title_others_may_have(
    r#""to": {"title": "Address", "properties": {"zip": {}}}"#,
    r#""to": {"title": "Address", "properties": {"zipCode": {}}}"#,
    "RenameWithoutAlias $.to.zip"
)]
#[case::beside_a_similar_addition(
    r#""temp": {}"#,
    r#""temp_unit": {}, "temperature": {}"#,
    "RenameWithoutAlias $.temp"
)]
#[case::unrelated(r#""note": {}"#, r#""coupon": {}"#, "")]
fn renamed_json_property_is_a_loss(#[case] old: &str, #[case] new: &str, #[case] expected: &str) {
    let texts = [old, new].map(|property| format!(r#"{{"type": "object", "properties": {{{property}}}}}"#));
    assert_eq!(losses(SchemaType::Json, &texts, Level::Backward), expected);
}

fn proto(body: &str) -> String {
    let syntax = if body.contains("optional") || body.contains("required") { 2 } else { 3 };
    format!("syntax = \"proto{syntax}\"; message M {{ {body} }}")
}

/// Whether some generated message of `old` has other named values for a reader of `new`.
fn misreads_proto(old: &str, new: &str) -> bool {
    let [old, new] =
        [old, new].map(|text_of| declared(&compiled(&text(text_of.to_owned())).expect("it compiles")).remove(0));
    let named = |message: &DynamicMessage| {
        let name = |field: &prost_reflect::FieldDescriptor, value: &prost_reflect::Value| {
            Some(field.kind().as_enum()?.get_value(value.as_enum_number()?)?.name().to_owned())
        };
        let values = message.fields().map(|(field, value)| {
            format!("{} {}", field.name(), name(&field, value).unwrap_or_else(|| value.to_string()))
        });
        values.collect::<std::collections::BTreeSet<_>>()
    };
    let mut rng = fastrand::Rng::with_seed(1);
    (0..50).map(|_| any_message(&old, &mut rng, 0)).any(|message| {
        DynamicMessage::decode(new.clone(), &message.encode_to_vec()[..]).map_or(true, |read| {
            let lacks = |field: prost_reflect::FieldDescriptor| field.is_required() && !read.has_field(&field);
            named(&read) != named(&message) || read.descriptor().fields().any(lacks)
        })
    })
}

/// A record of the first text is misread by the last.
#[rstest]
#[case::swapped(&["int64 net = 1; int64 tax = 2;", "int64 net = 2; int64 tax = 1;"], "NumberChanged M.net,tax")]
#[case::respelled(&["int64 user_id = 1;", "reserved 1; int64 userId = 2;"], "NumberChanged M.user_id")]
#[case::other_enum(
    &["enum E { A = 0; B = 1; C = 2; } E e = 1;", "enum F { A = 0; C = 1; B = 2; } F e = 1;"], "ValuesMayNotFit M.e"
)]
#[case::enum_value(&["enum E { A = 0; B = 1; } E e = 1;", "enum E { A = 0; B = 2; } E e = 1;"], "NumberChanged M.E.B")]
#[case::reserved(&["string name = 2;", "reserved 2;", "string mail = 2;"], "ReservedReused M.mail")]
#[case::dropped(&["string name = 2;", "", "string mail = 2;"], "NumberReused M.mail")]
#[case::dropped_and_narrower(&["int64 sum = 2;", "", "int32 sum = 2;"], "NumberReused M.sum")]
#[case::dropped_enum_value(
    &["enum E { A = 0; B = 1; } E e = 1;", "enum E { A = 0; } E e = 1;", "enum E { A = 0; C = 1; } E e = 1;"],
    "NumberReused M.E.C"
)]
#[case::name_and_type(&["bool adult = 1;", "int64 total = 1;"], "NumberReused M.total")]
#[case::truncated(&["int64 sum = 1;", "int32 sum = 1;"], "ValuesMayNotFit M.sum")]
#[case::bytes_as_text(&["bytes b = 1;", "string b = 1;"], "ValuesMayNotFit M.b")]
#[case::packed_as_singular(&["repeated int32 n = 1;", "int32 n = 1;"], "CardinalityChanged M.n")]
#[case::required(&["optional string s = 1;", "required string s = 1;"], "RequiredChanged M.s")]
fn protobuf_change_that_misreads_a_record_is_a_loss(#[case] bodies: &[&str], #[case] expected: &str) {
    let texts = Vec::from_iter(bodies.iter().map(|body| proto(body)));
    assert!(misreads_proto(&texts[0], &texts[texts.len() - 1]));
    assert_eq!(losses(SchemaType::Protobuf, &texts, Level::Backward), expected);
}

#[rstest]
#[case::renamed(&["string note = 1;", "string remark = 1;"], "")]
#[case::renamed_value(&["enum E { A = 0; B = 1; }", "enum E { A = 0; C = 1; }"], "")]
#[case::not_reserved(&["string note = 1;", ""], "")]
#[case::same_bytes(&["string s = 1;", "bytes s = 1;"], "")]
#[case::correction_of_a_number_that_two_fields_had(&["string mail = 2; string name = 2;", "string mail = 3; string name = 2;"], "")]
#[case::wider(&["int32 n = 1;", "int64 n = 1;"], "")]
#[case::field_returns_to_its_reserved_number(&["string note = 1;", "reserved 1;", "string note = 1;"], "")]
#[case::reservation_was_dropped_first(&["reserved 1;", "", "string note = 1;"], "ReservedReused M.note")]
fn other_protobuf_change_depends_on_its_history(#[case] bodies: &[&str], #[case] expected: &str) {
    let texts = Vec::from_iter(bodies.iter().map(|body| proto(body)));
    assert_eq!(losses(SchemaType::Protobuf, &texts, Level::Backward), expected);
}

#[test]
fn each_text_of_a_key_has_a_path_of_its_own() {
    let path = |doc: &str| {
        let texts = [avro(&text_field("id", "")), avro(&text_field("id", &format!(r#", "doc": "{doc}""#)))];
        let report = check(Engine::new(&CONFLUENT_8_4).for_keys(), SchemaType::Avro, &texts, Level::Backward).unwrap();
        report.losses[0].path.clone()
    };
    assert_ne!(path("The id."), path("An id."));
}

/// Confluent 8.4 accepts a file that moves its messages into the one that it re-exports.
#[test]
fn field_that_changes_its_number_while_it_moves_into_a_reexported_file_is_a_loss() {
    let file = |body: &str| format!("syntax = \"proto3\"; {body}");
    let (old, new) = (file("message M { int32 a = 1; }"), file("import public \"m.proto\";"));
    let moved = file("message M { int32 a = 2; }");
    let references = [Reference { name: "m.proto", text: &moved }];
    let candidate = SchemaText::new(SchemaType::Protobuf, &new).with_references(&references);
    let versions = [(Version::FIRST, SchemaText::new(SchemaType::Protobuf, &old))];

    let report = Engine::new(&CONFLUENT_8_4).check(candidate, &versions, Level::Backward).unwrap();

    assert_eq!(report.verdict, Verdict::Compatible);
    assert_eq!(Vec::from_iter(report.losses.iter().map(|loss| without_hash(&loss.path))), ["M.a"]);
}

/// Confluent does not see `unevaluatedProperties` beside `$defs`.
#[test]
fn object_that_is_closed_unseen_by_the_registry_is_reported() {
    let schema = |more: &str| {
        let draft = "https://json-schema.org/draft/2020-12/schema";
        format!(r#"{{"$schema": "{draft}", "type": "object", "$defs": {{"A": {{}}}}{more}}}"#)
    };
    let texts = [schema(""), schema(r#", "unevaluatedProperties": false"#)];

    let report = check(Engine::new(&CONFLUENT_8_4), SchemaType::Json, &texts, Level::Backward).unwrap();

    assert_eq!(report.verdict, Verdict::Compatible);
    assert_eq!(
        Vec::from_iter(report.advice.iter().map(|advice| advice.code.as_str())),
        ["AcceptedThoughUnreadable", "LatestClients"]
    );
}

fn passes_silently(schema_type: SchemaType, texts: &[String]) -> bool {
    let report = check(Engine::new(&CONFLUENT_8_4), schema_type, texts, Level::Backward);
    report.is_some_and(|report| report.verdict == Verdict::Compatible && report.advice.is_empty())
}

/// Whether each field that both values have is equal. A promotion may round a number, and let a text become bytes.
fn keeps_values(old: &Value, new: &Value) -> bool {
    let number = |value: &Value| match *value {
        Value::Int(number) => Some(f64::from(number)),
        Value::Long(number) => Some(number as f64),
        Value::Float(number) => Some(f64::from(number)),
        Value::Double(number) => Some(number),
        _ => None,
    };
    match (old, new) {
        (Value::Union(_, old), new) => keeps_values(old, new),
        (old, Value::Union(_, new)) => keeps_values(old, new),
        (Value::Record(old), Value::Record(new)) => {
            old.iter().all(|(name, old)| new.iter().all(|(other, new)| name != other || keeps_values(old, new)))
        }
        (Value::Array(old), Value::Array(new)) => {
            old.len() == new.len() && old.iter().zip(new).all(|(old, new)| keeps_values(old, new))
        }
        (Value::Map(old), Value::Map(new)) => {
            old.iter().all(|(key, old)| new.get(key).is_some_and(|new| keeps_values(old, new)))
        }
        (Value::Enum(_, old), Value::Enum(_, new)) => old == new,
        (Value::String(old), Value::Bytes(new)) => old.as_bytes() == new,
        _ => old == new || number(old).zip(number(new)).is_some_and(|(old, new)| old as f32 == new as f32),
    }
}

#[test]
fn avro_change_without_a_warning_keeps_every_value() {
    let proven = std::cell::Cell::new(0);
    for_all(800, (generate::avro::changes(), any::<u64>()), |((old, new), seed)| {
        let texts = [old.text(), new.text()];
        let sides = texts.clone().map(text);
        let confuses_decoder = sides.iter().any(|side| has_endless_default(side) || has_alias_of_another(side));
        if confuses_decoder || !passes_silently(SchemaType::Avro, &texts) {
            return Ok(());
        }
        let [Some(old), Some(new)] = sides.each_ref().map(Side::read) else { return Ok(()) };
        for value in (0..6).filter_map(|at| any_value(&old, seed.wrapping_add(at))) {
            let bytes = written(&old, value)?;
            // The property of the verdict covers the records that apache-avro fails on.
            let (Ok(before), Ok(after)) = (decoded(&old, &old, &bytes), decoded(&new, &old, &bytes)) else { continue };
            if !keeps_values(&before, &after) {
                return Err(format!("{before:?} is read as {after:?}\n{texts:#?}"));
            }
            proven.set(proven.get() + 1);
        }
        Ok(())
    });
    assert!(proven.get() > 300, "only {} records", proven.get());
}

#[test]
fn protobuf_change_without_a_warning_keeps_every_value() {
    let proven = std::cell::Cell::new(0);
    for_all(500, (generate::protobuf::changes(), any::<u64>()), |((old, new), seed)| {
        let texts = [old.text(), new.text()];
        if !passes_silently(SchemaType::Protobuf, &texts) {
            return Ok(());
        }
        let [Some(old), Some(new)] = texts.clone().map(|file| compiled(&text(file))) else { return Ok(()) };
        let mut rng = fastrand::Rng::with_seed(*seed);
        for before in declared(&old) {
            let Some(after) = declared(&new).into_iter().find(|after| local_name(after) == local_name(&before)) else {
                continue;
            };
            let keeps_number = |was: prost_reflect::FieldDescriptor| {
                after.get_field_by_name(was.name()).is_none_or(|is| is.number() == was.number())
            };
            let why = (0..6).find_map(|_| lost(&any_message(&before, &mut rng, 0), &after)).map(|lost| lost.why);
            if why.is_some() || !before.fields().all(keeps_number) {
                return Err(format!("{} loses a value: {why:?}\n{texts:#?}", before.full_name()));
            }
            proven.set(proven.get() + 6);
        }
        Ok(())
    });
    assert!(proven.get() > 300, "only {} records", proven.get());
}
