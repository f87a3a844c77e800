//! Checks advice against recordings of Java's Avro library decoding random data. Every decode failure must be reported,
//! and readable data must not be reported as unreadable.

use schema_registrar::api::SchemaType;
use schema_registrar::compat::Code;
use schema_registrar::compat::{CONFLUENT_7_9, CONFLUENT_8_3, Profile};
use serde_json::Value;

use crate::soundness::verdict::{self, Spot};

const RECORDED: &str = include_str!("java.jsonl");
const UNREAD: Spot = Spot::new("Java cannot decode the data", &[Code::AcceptedThoughUnreadable]);
/// Each release of Java's Avro library, and a registry release that uses it.
const RELEASES: [(&str, &Profile); 2] = [("1.11", &CONFLUENT_7_9), ("1.12", &CONFLUENT_8_3)];

#[test]
fn advice_warns_exactly_when_java_fails_to_decode_an_accepted_change() {
    // An optional file of additional recordings.
    let more = std::env::var("JAVA_DECODED").ok().map(|path| std::fs::read_to_string(path).expect("the file is there"));
    let (mut rows, mut wrong) = (0, Vec::new());
    for line in more.as_deref().unwrap_or(RECORDED).lines() {
        let row: Value = serde_json::from_str(line).expect("each line is JSON");
        let [reader, writer] = ["reader", "writer"].map(|side| verdict::text(row[side].to_string()));
        for (release, profile) in RELEASES {
            let Some(came) = row[release].as_str() else { continue };
            if verdict::reads(SchemaType::Avro, &reader, &writer, profile) != Some(true) {
                continue;
            }
            rows += 1;
            let is_told = UNREAD.is_advised(SchemaType::Avro, &reader, &writer, profile).is_ok();
            if is_told != (came != "reads") {
                wrong.push(format!("{release} {came}, told: {is_told}, {line}"));
            }
        }
    }
    wrong.sort_by_key(String::len);
    assert!(wrong.is_empty(), "{} of {rows}:\n{}", wrong.len(), wrong[..wrong.len().min(20)].join("\n"));
    assert!(rows >= 100, "only {rows} rows");
}
