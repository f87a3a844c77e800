//! Advice on histories, one row per history.

use rstest::rstest;

use super::history::of_history;
use super::notation::{Case, read};
use super::{frozen, names_a_key};
use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::model::profile::{CONFLUENT_8_3, Policy};
use crate::compat::verdicts::Past;
use crate::schema::Version;
use Level::{Backward, BackwardTransitive, Forward, ForwardTransitive, Full, FullTransitive};

fn history(schema_type: SchemaType, versions: &[&str]) -> Vec<Past> {
    let past = |(index, text): (usize, &&str)| Past {
        version: Version::new(index as i64 + 1).unwrap(),
        schema: Ok(read(schema_type, text)),
    };
    versions.iter().enumerate().map(past).collect()
}

const A: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}"#;
const A_DEFAULT: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int","default":0}]}"#;
const A_TEXT: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}"#;
const A_TEXT_DEFAULT: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"string","default":""}]}"#;
const UNION_A: &str = r#"["int",{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}]"#;
const UNION_A_TEXT: &str = r#"["string",{"type":"record","name":"R","fields":[{"name":"a","type":"string"}]}]"#;
const NOTHING: &str = r#"{"type":"record","name":"R","fields":[]}"#;
const OTHER: &str = r#"{"type":"record","name":"S","fields":[]}"#;

#[rstest]
#[case::compatible_history(Backward, &[NOTHING, A_DEFAULT, NOTHING], &[])]
#[case::one_version(Full, &[A], &[])]
#[case::a_default_that_was_dropped(Backward, &[NOTHING, A_DEFAULT, A], &[Code::NotTransitive])]
#[case::deleted_and_added_again_as_another_type(Backward, &[A, NOTHING, A_TEXT_DEFAULT], &[Code::NotTransitive])]
#[case::for_old_readers(Forward, &[A, A_DEFAULT, NOTHING], &[Code::NotTransitive])]
#[case::dropped_default_under_a_transitive_level(BackwardTransitive, &[NOTHING, A_DEFAULT, A], &[])]
#[case::incompatible_consecutive_versions(Backward, &[A, A_TEXT], &[Code::UncheckedHistory])]
#[case::incompatible_step_is_reported_once(Backward, &[A, A_TEXT, A_TEXT], &[Code::UncheckedHistory])]
#[case::incompatible_step_and_non_transitive_break(
    Backward, &[OTHER, NOTHING, A_DEFAULT, A], &[Code::UncheckedHistory, Code::NotTransitive]
)]
#[case::under_a_transitive_level(FullTransitive, &[A, A_TEXT], &[Code::UncheckedHistory])]
#[case::under_none(Level::None, &[A, A_TEXT], &[Code::UncheckedHistory])]
#[case::compatible_history_under_none(Level::None, &[A, A], &[])]
fn warns_about_incompatible_versions_in_a_history(
    #[case] level: Level,
    #[case] versions: &[&str],
    #[case] expected: &[Code],
) {
    let past = history(SchemaType::Avro, versions);
    let collected = of_history(level, &past, &CONFLUENT_8_3, Policy::Strict);
    assert_eq!(collected.iter().map(|advice| advice.code).collect::<Vec<_>>(), expected, "{collected:#?}");
}

#[test]
fn history_with_two_schema_types_is_reported_as_unchecked() {
    let mut past = history(SchemaType::Avro, &[A]);
    past.push(Past { version: Version::new(2).unwrap(), schema: Ok(read(SchemaType::Json, "{}")) });
    let collected = of_history(Backward, &past, &CONFLUENT_8_3, Policy::Strict);
    assert_eq!(collected[0].code, Code::UncheckedHistory);
    assert!(
        collected[0].message.words().ends_with("they have different schema types"),
        "{}",
        collected[0].message.words()
    );
    let reported = frozen(BackwardTransitive, &past, &CONFLUENT_8_3, Policy::Strict).unwrap().message.words();
    assert!(reported.ends_with("the schema type is AVRO in version 1 and JSON in version 2"), "{reported}");
}

const P: &str = "syntax = \"proto3\"; package p; message M {}";
const Q: &str = "syntax = \"proto3\"; package q; message M {}";
const P_N: &str = "syntax = \"proto3\"; package p; message M {} message N {}";

#[rstest]
#[case::avro_needs_two_types_of_one_field(SchemaType::Avro, &[A, A_TEXT], FullTransitive,
    r#"field "a" is int in version 1 and string in version 2"#)]
#[case::avro_for_old_readers(SchemaType::Avro, &[A, A_TEXT], ForwardTransitive,
    r#"field "a" is int in version 1 and string in version 2"#)]
#[case::avro_for_new_readers_a_union_reads_both(SchemaType::Avro, &[A, A_TEXT], BackwardTransitive, "")]
#[case::avro_a_field_with_a_default_may_be_left_out(SchemaType::Avro, &[A, A_TEXT_DEFAULT], FullTransitive, "")]
#[case::avro_names(SchemaType::Avro, &[NOTHING, OTHER], FullTransitive,
    "the schema is record R in version 1 and record S in version 2")]
#[case::avro_disjoint_root_unions(SchemaType::Avro, &[r#"["null","int"]"#, r#"["string","boolean"]"#], FullTransitive,
    "the schema is null or int in version 1 and string or boolean in version 2")]
#[case::avro_a_field_within_a_union(SchemaType::Avro, &[UNION_A, UNION_A_TEXT], FullTransitive,
    r#"field "a" is int in version 1 and string in version 2"#)]
#[case::avro_int_and_long_share_int(SchemaType::Avro, &[r#""int""#, r#""long""#], ForwardTransitive, "")]
#[case::protobuf_packages(SchemaType::Protobuf, &[P, Q], BackwardTransitive, "the package is p in version 1 and q in version 2")]
#[case::protobuf_messages(SchemaType::Protobuf, &[P, P_N], FullTransitive, r#"only version 2 has message "N""#)]
#[case::protobuf_message_removed(SchemaType::Protobuf, &[P_N, P], FullTransitive, r#"only version 1 has message "N""#)]
#[case::protobuf_messages_for_new_readers(SchemaType::Protobuf, &[P, P_N], BackwardTransitive, "")]
#[case::json_types(SchemaType::Json, &[r#"{"type":"string"}"#, r#"{"type":"object"}"#], FullTransitive,
    "the schema is string in version 1 and object in version 2")]
#[case::json_types_for_new_readers(SchemaType::Json, &[r#"{"type":"string"}"#, r#"{"type":"object"}"#], BackwardTransitive, "")]
#[case::non_transitive_level_never_freezes(SchemaType::Avro, &[A, A_TEXT], Full, "")]
#[case::compatible_history(SchemaType::Avro, &[A, A], FullTransitive, "")]
fn explains_why_no_new_version_can_satisfy_a_transitive_level(
    #[case] schema_type: SchemaType,
    #[case] versions: &[&str],
    #[case] level: Level,
    #[case] why: &str,
) {
    let reported = frozen(level, &history(schema_type, versions), &CONFLUENT_8_3, Policy::Strict);
    let message = reported.map(|advice| advice.message.words()).unwrap_or_default();
    assert_eq!(message.split_once(": ").map(|(_, why)| why).unwrap_or_default(), why, "{message}");
}

#[test]
fn subject_reported_as_frozen_rejects_even_its_existing_versions() {
    for (schema_type, texts) in [
        (SchemaType::Avro, [A, A_TEXT]),
        (SchemaType::Protobuf, [P, Q]),
        (SchemaType::Protobuf, [P, P_N]),
        (SchemaType::Json, [r#"{"type":"string"}"#, r#"{"type":"object"}"#]),
    ] {
        let past = history(schema_type, &texts);
        assert!(frozen(FullTransitive, &past, &CONFLUENT_8_3, Policy::Strict).is_some(), "{texts:?}");
        for text in texts {
            let candidate = Ok(read(schema_type, text));
            let evaluation = crate::compat::verdicts::evaluate_candidate(
                &candidate,
                &past,
                FullTransitive,
                &CONFLUENT_8_3,
                Policy::Strict,
            );
            assert!(matches!(evaluation.verdict, crate::compat::model::levels::Verdict::Incompatible(_)), "{text}");
        }
    }
}

#[rstest]
#[case::compatible_both_ways(A, A_DEFAULT, Backward, false)]
#[case::new_readers_only(A, NOTHING, Backward, true)]
#[case::old_readers_only(NOTHING, A, Forward, true)]
#[case::compatible_neither_way(A, A_TEXT, Backward, false)]
#[case::rejected_by_the_level(A, NOTHING, Full, false)]
#[case::level_none(A, NOTHING, Level::None, true)]
fn warns_about_use_latest_version_if_a_change_is_compatible_one_way_only(
    #[case] old: &str,
    #[case] new: &str,
    #[case] level: Level,
    #[case] is_reported: bool,
) {
    let collected = Case::of(SchemaType::Avro, old, new).at(level).collected();
    assert_eq!(collected.iter().any(|advice| advice.code == Code::LatestClients), is_reported);
}

#[rstest]
#[case("orders-key", true)]
#[case("orders-value", false)]
#[case(":.ctx:orders-key", true)]
#[case("keys", false)]
fn key_subjects_are_recognised_by_name(#[case] subject: &str, #[case] is_key: bool) {
    assert_eq!(names_a_key(subject), is_key);
}

#[test]
fn even_a_doc_change_to_a_key_schema_gets_a_warning() {
    let case = Case { is_key: true, ..Case::of(SchemaType::Avro, A, &A.replacen('{', r#"{"doc":"d","#, 1)) };
    assert_eq!(case.collected().iter().map(|advice| advice.code).collect::<Vec<_>>(), [Code::KeySchemaChanged]);
}

#[test]
fn change_of_schema_type_gets_no_advice() {
    let case = Case { new: read(SchemaType::Json, "{}"), ..Case::of(SchemaType::Avro, A, A) };
    assert!(case.at(Level::None).collected().is_empty());
}
