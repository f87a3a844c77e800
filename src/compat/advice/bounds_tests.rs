//! Advice is near-linear on large schemas and bounded on pathological ones. The tests count work, not time.

use std::collections::HashSet;

use rstest::rstest;

use super::collector::Measured;
use super::frozen;
use super::history::of_history;
use super::notation::Case;
use crate::api::{Level, SchemaType};
use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
use crate::compat::model::work;
use crate::compat::verdicts::Past;
use crate::schema::Version;

/// Runs every advice function and counts the results.
fn all_advice(case: &Case) -> usize {
    let collected = case.collected();
    let said = collected.len() + case.standing().len();
    assert!(collected.len() < 10_000, "{} pieces of advice", collected.len());
    said
}

#[track_caller]
fn assert_work_is_below(limit: usize, case: &Case) {
    let (_, work) = work::of(|| all_advice(case));
    assert!((1..limit).contains(&work), "{work} units of work");
}

fn joined(count: usize, one: impl Fn(usize) -> String, between: &str) -> String {
    (0..count).map(one).collect::<Vec<_>>().join(between)
}

fn avro(count: usize, default: usize) -> String {
    let field = |at| {
        format!(
            r#"{{"name":"f{at}","type":["null",{{"type":"record","name":"R{at}","fields":[]}}],"default":null}},{{"name":"g{at}","type":"int","default":{default}}}"#
        )
    };
    format!(r#"{{"type":"record","name":"Order","fields":[{}]}}"#, joined(count, field, ","))
}

fn protobuf(count: usize, kind: &str) -> String {
    let field = |at| format!("{kind} f{at} = {}; enum E{at} {{ X{at} = 0; }}", at + 1);
    format!("syntax = \"proto3\"; message Order {{ {} }}", joined(count, field, "\n"))
}

fn json(count: usize, format: &str) -> String {
    let property =
        |at| format!(r##""p{at}":{{"type":"string","format":"{format}","allOf":[{{"$ref":"#/definitions/d"}}]}}"##);
    format!(
        r##"{{"type":"object","properties":{{{}}},"definitions":{{"d":{{"properties":{{"n":{{"$ref":"#/definitions/d"}}}}}}}}}}"##,
        joined(count, property, ",")
    )
}

#[rstest]
#[case::avro(|fields| Case::of(SchemaType::Avro, &avro(fields / 2, 0), &avro(fields / 2, 1)))]
#[case::protobuf(|fields| Case::of(SchemaType::Protobuf, &protobuf(fields, "int64"), &protobuf(fields, "int32")))]
#[case::protobuf_renamed(|fields| {
    Case::of(SchemaType::Protobuf, &protobuf(fields, "int64"), &protobuf(fields, "int64").replace("f", "g"))
})]
#[case::json(|fields| Case::of(SchemaType::Json, &json(fields, "date"), &json(fields, "email")))]
fn work_of_advice_is_near_linear_in_the_number_of_fields(#[case] with_fields: fn(usize) -> Case) {
    let (_, small) = work::of(|| all_advice(&with_fields(1_000)));
    let (said, large) = work::of(|| all_advice(&with_fields(10_000)));

    assert!(said > 100);
    // Quadratic work would grow a hundredfold.
    assert!((small..20 * small).contains(&large), "{small} units for 1,000 fields, and {large} for 10,000");
}

#[rstest]
#[case::avro(
    SchemaType::Avro,
    r#"{"type":"record","name":"N","fields":[{"name":"a","type":"int","default":1},{"name":"n","type":["null","N"]}]}"#,
    r#"{"type":"record","name":"N","fields":[{"name":"a","type":"int","default":2},{"name":"n","type":["null","N"]}]}"#
)]
#[case::protobuf(
    SchemaType::Protobuf,
    "syntax = \"proto3\"; message N { int64 a = 1; N n = 2; }",
    "syntax = \"proto3\"; message N { int32 a = 1; N n = 2; }"
)]
#[case::json(
    SchemaType::Json,
    r##"{"properties":{"a":{"type":"string"},"n":{"$ref":"#"}}}"##,
    r##"{"properties":{"a":{"type":"string","format":"date"},"n":{"$ref":"#"}}}"##
)]
fn recursive_type_gets_no_duplicate_advice(#[case] schema_type: SchemaType, #[case] old: &str, #[case] new: &str) {
    let collected = Case::of(schema_type, old, new).collected();
    let said: HashSet<_> = collected.iter().map(|advice| advice.message.words()).collect();
    assert!(!collected.is_empty() && collected.len() == said.len() && said.len() <= 2, "{collected:#?}");
}

/// Unions whose branches all reference each other.
fn mutual(types: usize, format: &str) -> String {
    let one_of = |_| {
        let object = |at| {
            let reference = |to| format!(r##""p{to}":{{"$ref":"#/definitions/t{to}"}}"##);
            let properties = joined(types, reference, ",");
            format!(r#"{{"type":"object","properties":{{"k":{{"format":"{format}"}},"x{at}":{{}},{properties}}}}}"#)
        };
        format!(r#"{{"oneOf":[{}]}}"#, joined(types, object, ","))
    };
    let definitions = joined(types, |at| format!(r#""t{at}":{}"#, one_of(at)), ",");
    format!(r##"{{"$ref":"#/definitions/t0","definitions":{{{definitions}}}}}"##)
}

fn deep(keyword: &str, format: &str) -> String {
    let depth = 400;
    format!(
        "{}{{\"type\":\"string\",\"format\":\"{format}\"}}{}",
        format!("{{\"{keyword}\":").repeat(depth),
        "}".repeat(depth)
    )
}

fn branches(count: usize, rest: &str) -> String {
    let branch = |at| format!(r#"{{"type":"object","required":["k"],"properties":{{"k":{{"minimum":{at}}}{rest}}}}}"#);
    format!(r#"{{"oneOf":[{}]}}"#, joined(count, branch, ","))
}

#[rstest]
#[case::mutual_recursion(mutual(12, "date"), mutual(12, "email"))]
#[case::many_branches(branches(150, ""), branches(151, ""))]
#[case::many_branches_changed(branches(150, ""), branches(150, r#","x":{"format":"date"}"#))]
#[case::depth(deep("items", "date"), deep("items", "email"))]
#[case::negations(deep("not", "date"), deep("not", "email"))]
#[case::conditions(deep("then", "date"), deep("then", "email"))]
#[case::references_in_a_circle(
    r##"{"$ref":"#/definitions/a","definitions":{"a":{"$ref":"#/definitions/b"},"b":{"$ref":"#/definitions/a"}}}"##.into(),
    r##"{"$ref":"#/definitions/a","definitions":{"a":{"$ref":"#/definitions/b"},"b":{"$ref":"#/definitions/a"}}}"##.into()
)]
fn work_of_advice_on_pathological_json_schemas_is_bounded(#[case] old: String, #[case] new: String) {
    assert_work_is_below(10_000_000, &Case::of(SchemaType::Json, &old, &new));
}

fn union_of_records(count: usize, space: &str) -> String {
    let record = |at| {
        format!(r#"{{"type":"record","name":"{space}R{at}","fields":[{{"name":"a","type":["null","int","long"]}}]}}"#)
    };
    format!("[{}]", joined(count, record, ","))
}

#[test]
fn work_of_advice_on_a_union_of_500_avro_records_is_bounded() {
    let case = Case::of(SchemaType::Avro, &union_of_records(500, "a."), &union_of_records(500, "b."));
    assert_work_is_below(500_000, &case);
}

fn nested_messages(depth: usize, kind: &str) -> String {
    let open = |at| format!("message M{at} {{ {kind} a = 1; oneof o{at} {{ int32 b = 2; M{at} c = 3; }} ");
    format!("syntax = \"proto3\"; {}{}", joined(depth, open, ""), "}".repeat(depth))
}

fn oneofs(count: usize, name: &str) -> String {
    let oneof = |at| format!("oneof {name}{at} {{ int32 a{at} = {}; }}", at + 1);
    format!("syntax = \"proto3\"; message M {{ {} }}", joined(count, oneof, " "))
}

#[rstest]
#[case::nesting(nested_messages(300, "int64"), nested_messages(300, "int32"))]
#[case::oneofs_renamed(oneofs(5_000, "o"), oneofs(5_000, "p"))]
#[case::ranges(
    format!("message M {{ reserved {}; }}", joined(5_000, |at| format!("{}", at * 2 + 1), ",")),
    format!("message M {{ reserved {}; }}", joined(5_000, |at| format!("{}", at * 2 + 2), ","))
)]
fn work_of_advice_on_pathological_protobuf_schemas_is_bounded(#[case] old: String, #[case] new: String) {
    assert_work_is_below(2_000_000, &Case::of(SchemaType::Protobuf, &old, &new));
}

#[test]
fn work_of_advice_on_a_history_is_linear_in_its_length() {
    let fields = |count: usize| {
        let field = |at| format!(r#"{{"name":"f{at}","type":"int","default":0}}"#);
        format!(r#"{{"type":"record","name":"Order","fields":[{}]}}"#, joined(count % 20, field, ","))
    };
    let past = |at: usize| Past {
        version: Version::new(at as i64).unwrap(),
        schema: Ok(crate::compat::advice::notation::read(SchemaType::Avro, &fields(at))),
    };
    let history: Vec<Past> = (1..=1_000).map(past).collect();
    let advise = |history: &[Past]| {
        assert!(of_history(Level::Backward, history, &CONFLUENT_8_3, Policy::Strict).is_empty());
        assert!(frozen(Level::FullTransitive, history, &CONFLUENT_8_3, Policy::Strict).is_none());
    };

    let ((), short) = work::of(|| advise(&history[..100]));
    let ((), long) = work::of(|| advise(&history));

    assert!((short..12 * short).contains(&long), "{short} units for 100 versions, and {long} for 1,000");
}

/// A nested record with a long name, which every field's message repeats.
fn avro_of_long_name(fields: usize, field: impl Fn(usize) -> String) -> String {
    let inner =
        format!(r#"{{"type":"record","name":"{}","fields":[{}]}}"#, "N".repeat(200_000), joined(fields, field, ","));
    format!(r#"{{"type":"record","name":"Order","fields":[{{"name":"n","type":{inner}}}]}}"#)
}

fn avro_defaults(default: usize) -> String {
    avro_of_long_name(2_000, |at| format!(r#"{{"name":"f{at}","type":"int","default":{default}}}"#))
}

/// Fields whose defaults other clients reject.
fn avro_misfits(default: &str) -> String {
    avro_of_long_name(2_000, |at| format!(r#"{{"name":"f{at}","type":["null","int"],"default":{default}}}"#))
}

fn protobuf_of_long_name(field: impl Fn(usize) -> String) -> String {
    format!("syntax = \"proto3\"; message {} {{ {} }}", "M".repeat(200_000), joined(2_000, field, " "))
}

fn protobuf_fields(kind: &str) -> String {
    protobuf_of_long_name(|at| format!("{kind} f{at} = {};", at + 1))
}

fn json_of_long_name(format: &str) -> String {
    let property = |at| format!(r#""q{at}":{{"type":"string","format":"{format}"}}"#);
    format!(r#"{{"properties":{{"{}":{{"properties":{{{}}}}}}}}}"#, "p".repeat(200_000), joined(2_000, property, ","))
}

#[rstest]
#[case::avro(SchemaType::Avro, avro_defaults(0), avro_defaults(1))]
#[case::avro_lint(SchemaType::Avro, avro_misfits("null"), avro_misfits("1"))]
#[case::protobuf_types(SchemaType::Protobuf, protobuf_fields("int64"), protobuf_fields("int32"))]
#[case::protobuf_presence(SchemaType::Protobuf, protobuf_fields("optional int32"), protobuf_fields("int32"))]
#[case::protobuf_fields_removed(SchemaType::Protobuf, protobuf_fields("int32"), protobuf_of_long_name(|_| String::new()))]
#[case::protobuf_lint(SchemaType::Protobuf, protobuf_fields("int32"), protobuf_of_long_name(|at| format!("int32 f{at} = 19000;")))]
#[case::json(SchemaType::Json, json_of_long_name("date"), json_of_long_name("email"))]
fn total_advice_size_is_bounded_for_very_long_names(
    #[case] schema_type: SchemaType,
    #[case] old: String,
    #[case] new: String,
) {
    let case = Case::of(schema_type, &old, &new);
    for reported in [case.collected(), case.standing(), crate::compat::advice::of_schema(&case.new)] {
        let bytes: usize = reported.iter().map(Measured::bytes).sum();
        assert!(bytes < 8 << 20, "{} pieces of {bytes} bytes", reported.len());
    }
    assert!(!case.collected().is_empty() || !case.standing().is_empty());
}
