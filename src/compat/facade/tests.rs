use super::*;
use crate::api::SchemaType;
use crate::codes::Code;
use crate::compat::model::profile::{CONFLUENT_8_3, KARAPACE_6};

const EMPTY: &str = r#"{"type":"record","name":"R","fields":[]}"#;
const OPTIONAL: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int","default":0}]}"#;
const REQUIRED: &str = r#"{"type":"record","name":"R","fields":[{"name":"a","type":"int"}]}"#;

fn avro(text: &str) -> SchemaText<'_> {
    SchemaText::new(SchemaType::Avro, text)
}

#[test]
fn versions_may_be_given_in_any_order() {
    let engine = Engine::new(&CONFLUENT_8_3);
    let mut versions = [(Version::FIRST, avro(EMPTY)), (Version::new(2).unwrap(), avro(OPTIONAL))];
    let ascending = engine.check(avro(REQUIRED), &versions, Level::Backward).unwrap();
    versions.reverse();
    let descending = engine.check(avro(REQUIRED), &versions, Level::Backward).unwrap();
    assert_eq!(format!("{descending:?}"), format!("{ascending:?}"));
    assert_eq!(ascending.verdict, Verdict::Compatible);
}

#[test]
fn violation_has_a_message_and_a_hint() {
    let versions = [(Version::FIRST, avro(EMPTY))];
    let report = Engine::new(&CONFLUENT_8_3).check(avro(REQUIRED), &versions, Level::Backward).unwrap();
    let Verdict::Incompatible(violations) = report.verdict else { panic!("{report:?}") };
    assert!(violations[0].finding.message().contains("version 1"), "{violations:?}");
    assert!(violations[0].hint.as_ref().is_some_and(|hint| hint.contains("default")), "{violations:?}");
}

#[test]
fn invalid_candidate_is_an_error_and_invalid_version_is_a_verdict() {
    let engine = Engine::new(&CONFLUENT_8_3);
    assert!(matches!(engine.check(avro("{"), &[], Level::None), Err(Unreadable::Invalid(_))));
    let report = engine.check(avro(EMPTY), &[(Version::FIRST, avro("{"))], Level::Backward).unwrap();
    assert!(matches!(report.verdict, Verdict::RegistryError(_)), "{report:?}");
}

#[test]
fn format_without_rules_gets_an_unsupported_verdict() {
    let schema = SchemaText::new(SchemaType::Json, "{}");
    let report = Engine::new(&KARAPACE_6).check(schema, &[(Version::FIRST, schema)], Level::Backward).unwrap();
    assert!(matches!(report.verdict, Verdict::Unsupported(_)), "{report:?}");
}

#[test]
fn only_key_schemas_get_advice_about_keys() {
    let warns = |engine: Engine| {
        let report = engine.check(avro(OPTIONAL), &[(Version::FIRST, avro(EMPTY))], Level::Backward).unwrap();
        report.advice.iter().any(|advice| advice.code == Code::KeySchemaChanged)
    };
    assert!(warns(Engine::new(&CONFLUENT_8_3).for_keys()));
    assert!(!warns(Engine::new(&CONFLUENT_8_3)));
}

#[test]
fn consumer_error_names_the_schema_that_does_not_parse() {
    let valid = avro(EMPTY);
    let invalid = avro("{");
    assert!(matches!(check_consumer(invalid, Some(valid), valid), Err(ConsumerError::Reader(_))));
    assert!(matches!(check_consumer(valid, Some(invalid), valid), Err(ConsumerError::Latest(_))));
    assert!(matches!(check_consumer(valid, None, invalid), Err(ConsumerError::Candidate(_))));
}
