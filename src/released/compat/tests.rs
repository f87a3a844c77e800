use rstest::rstest;

use super::{avro, json, locate, protobuf};
use crate::api::SchemaType;
use crate::compat::model::budget::Budget;
use crate::compat::{CONFLUENT_8_3, Direction, Engine, Parsed, Policy, SchemaText, locate_findings};
use crate::schema::Reading;

#[rstest]
#[case(SchemaType::Avro, r#""int""#, r#""string""#)]
#[case(SchemaType::Json, r#"{"type":"integer"}"#, r#"{"type":"string"}"#)]
#[case(SchemaType::Protobuf, "message M { optional int32 a = 1; }", "message M { optional string a = 1; }")]
fn adapters_agree_with_the_entry_point(#[case] schema_type: SchemaType, #[case] old: &str, #[case] new: &str) {
    let engine = Engine::new(&CONFLUENT_8_3);
    let [old_text, new_text] = [old, new].map(|text| SchemaText::new(schema_type, text));
    let [writer, reader] = [old_text, new_text].map(|text| engine.parse(text, Reading::New).unwrap());
    let budget = &mut Budget::default();
    let released = match (&reader, &writer) {
        (Parsed::Avro(reader), Parsed::Avro(writer)) => {
            avro::differences(reader, writer, &CONFLUENT_8_3.avro.unwrap(), budget)
        }
        (Parsed::Json(reader), Parsed::Json(writer)) => {
            json::compare(reader, writer, &CONFLUENT_8_3.json.unwrap(), Policy::Strict, budget)
                .map(|compared| compared.differences)
        }
        (Parsed::Protobuf(reader), Parsed::Protobuf(writer)) => {
            protobuf::differences(reader, writer, &CONFLUENT_8_3.protobuf.unwrap(), budget)
        }
        _ => unreachable!("both schemas have one format"),
    };
    let released = released.unwrap();
    let findings = engine.diff(&writer, &reader, Direction::Backward).unwrap().findings;
    let ([difference], [finding]) = (&released[..], &findings[..]) else { panic!("{released:?}, {findings:?}") };
    assert_eq!((difference.rule, &*difference.path, difference.breaks), (finding.rule(), finding.path(), true));
    assert_eq!(
        locate::locate_all(schema_type, old, new, &[(Direction::Backward, difference)]),
        locate_findings([finding], old_text, new_text)
    );
}
