//! Under every level, the operator's verdict matches the registry's and the expected one for that release.
//!
//! Each case runs twice: through the operator on one subject, and over plain HTTP on another.

use std::fmt;

use futures::future::join_all;
use serde_json::json;
use test_support::harness::{Release, TIMEOUT};
use test_support::tables::{Row, rows};

use crate::fixture::plain::Plain;
use crate::fixture::registries::older_registry;
use crate::fixture::snapshot::Snapshot;
use crate::fixture::stage::Stage;
use crate::fixture::world::shared;

const LEVELS: [&str; 3] = ["BACKWARD", "FORWARD", "FULL"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Verdict {
    Accepted,
    Rejected,
}
use Verdict::{Accepted, Rejected};

pub struct Case {
    /// A name for the change. It becomes part of the subjects' names.
    name: &'static str,
    schema_type: &'static str,
    old: String,
    new: String,
    /// The expected verdicts under BACKWARD, FORWARD and FULL.
    expected: [Verdict; 3],
}

/// A record Order with these fields.
pub fn record(fields: &str) -> String {
    format!(r#"{{"type": "record", "name": "Order", "fields": [{fields}]}}"#)
}

fn avro(name: &'static str, old: &str, new: &str, expected: [Verdict; 3]) -> Case {
    Case { name, schema_type: "AVRO", old: record(old), new: record(new), expected }
}

fn json_schema(name: &'static str, old: &str, new: &str, expected: [Verdict; 3]) -> Case {
    let object = |rest: &str| format!(r#"{{"type": "object", {rest}, "additionalProperties": false}}"#);
    Case { name, schema_type: "JSON", old: object(old), new: object(new), expected }
}

fn protobuf(name: &'static str, old: &str, new: &str, expected: [Verdict; 3]) -> Case {
    let file = |messages: &str| format!("syntax = \"proto3\";\npackage shop;\n{messages}\n");
    Case { name, schema_type: "PROTOBUF", old: file(old), new: file(new), expected }
}

/// Both Apicurio releases and Confluent follow the Avro specification here.
pub fn avro_cases() -> Vec<Case> {
    const ID: &str = r#"{"name": "id", "type": "string"}"#;
    const AMOUNT: &str = r#"{"name": "id", "type": "string"}, {"name": "amount", "type": "double"}"#;
    const COUNT: &str = r#"{"name": "id", "type": "string"}, {"name": "count", "type": "int"}"#;
    const STATUS: &str = r#"{"name": "id", "type": "string"}, {"name": "status", "type": "string"}"#;
    const STATUS_OR_NEW: &str =
        r#"{"name": "id", "type": "string"}, {"name": "status", "type": "string", "default": "new"}"#;
    let with = |field: &str| format!("{ID}, {field}");
    let state = |symbols: &str, default: &str| {
        with(&format!(
            r#"{{"name": "state", "type": {{"type": "enum", "name": "State", "symbols": [{symbols}]{default}}}}}"#
        ))
    };
    let (two, three, or_open) = (r#""OPEN", "PAID""#, r#""OPEN", "PAID", "LOST""#, r#", "default": "OPEN""#);
    vec![
        avro("added-with-default", ID, STATUS_OR_NEW, [Accepted, Accepted, Accepted]),
        avro("added", ID, STATUS, [Rejected, Accepted, Rejected]),
        avro("removed", STATUS, ID, [Accepted, Rejected, Rejected]),
        avro("removed-with-default", STATUS_OR_NEW, ID, [Accepted, Accepted, Accepted]),
        avro("renamed", STATUS, &with(r#"{"name": "state", "type": "string"}"#), [Rejected, Rejected, Rejected]),
        avro(
            "renamed-with-alias",
            STATUS,
            &with(r#"{"name": "state", "type": "string", "aliases": ["status"]}"#),
            [Accepted, Rejected, Rejected],
        ),
        avro("double-to-int", AMOUNT, &AMOUNT.replace("double", "int"), [Rejected, Accepted, Rejected]),
        avro("double-to-string", AMOUNT, &AMOUNT.replace("double", "string"), [Rejected, Rejected, Rejected]),
        avro("int-to-long", COUNT, &COUNT.replace("int", "long"), [Accepted, Rejected, Rejected]),
        avro("symbol-added", &state(two, ""), &state(three, ""), [Accepted, Rejected, Rejected]),
        avro("symbol-removed", &state(three, ""), &state(two, ""), [Rejected, Accepted, Rejected]),
        avro("symbol-added-default", &state(two, or_open), &state(three, or_open), [Accepted, Accepted, Accepted]),
        avro("symbol-removed-default", &state(three, or_open), &state(two, or_open), [Accepted, Accepted, Accepted]),
    ]
}

fn json_cases() -> Vec<Case> {
    const ID: &str = r#""properties": {"id": {"type": "string"}}"#;
    const NOTE: &str = r#""properties": {"id": {"type": "string"}, "note": {"type": "string"}}"#;
    const AMOUNT: &str = r#""properties": {"amount": {"type": "number"}}"#;
    vec![
        json_schema("optional-added-closed", ID, NOTE, [Accepted, Rejected, Rejected]),
        json_schema("optional-removed-closed", NOTE, ID, [Rejected, Accepted, Rejected]),
        json_schema("made-required", ID, &format!(r#"{ID}, "required": ["id"]"#), [Rejected, Accepted, Rejected]),
        json_schema("number-to-integer", AMOUNT, &AMOUNT.replace("number", "integer"), [Rejected, Accepted, Rejected]),
    ]
}

/// Protobuf cases for Apicurio. It is stricter than Confluent under FORWARD and about types, and its releases differ
/// under FULL.
fn protobuf_cases(release: Release) -> Vec<Case> {
    const ORDER: &str = "message Order { string id = 1; }";
    const WITH_NOTE: &str = "message Order { string id = 1; string note = 2; }";
    const WITH_COUNT: &str = "message Order { int32 count = 1; }";
    const TWO: &str = "message Order { string id = 1; } message Bill { string id = 1; }";
    let full = if release == Release::V3_3_3 { Rejected } else { Accepted };
    vec![
        protobuf("field-added", ORDER, WITH_NOTE, [Accepted, Rejected, full]),
        protobuf("int32-to-int64", WITH_COUNT, &WITH_COUNT.replace("int32", "int64"), [Rejected, Rejected, Rejected]),
        protobuf("int32-to-string", WITH_COUNT, &WITH_COUNT.replace("int32", "string"), [Rejected, Rejected, Rejected]),
        protobuf("message-removed", TWO, ORDER, [Rejected, Accepted, full]),
    ]
}

/// Textbook Protobuf cases where Apicurio's verdict differs from Confluent's.
const APICURIO_DIFFERS: &[(&str, [Verdict; 3])] = &[
    ("two-fields-into-a-new-oneof", [Accepted, Accepted, Accepted]),
    ("one-field-into-an-existing-oneof", [Accepted, Accepted, Accepted]),
    ("a-removed-number-is-not-reserved", [Rejected, Accepted, Rejected]),
    ("a-removed-number-is-reserved", [Rejected, Rejected, Rejected]),
    ("a-varint-to-a-wider-one", [Rejected, Rejected, Rejected]),
];

/// The textbook cases of `tests/support/tables`.
pub fn field_tables() -> Vec<Case> {
    let verdict = |passes: bool| if passes { Accepted } else { Rejected };
    let expected = |name: &str, passes: [bool; 3]| {
        let differs = APICURIO_DIFFERS.iter().find(|(row, _)| *row == name);
        differs.map_or_else(|| passes.map(verdict), |(_, verdicts)| *verdicts)
    };
    let case = |row: Row| Case {
        name: row.name,
        schema_type: row.schema_type,
        old: row.old,
        new: row.new,
        expected: expected(row.name, row.passes),
    };
    rows().into_iter().map(case).collect()
}

#[tokio::test]
async fn verdicts_match_apicurio_3_3_3_under_every_level() {
    let stage = Stage::new("levels").await;
    // The Avro cases are part of the behaviour suite.
    follow(&stage, &other_cases(Release::V3_3_3)).await;
    stage.end().await;
}

pub fn other_cases(release: Release) -> Vec<Case> {
    json_cases().into_iter().chain(protobuf_cases(release)).collect()
}

pub async fn follow(stage: &Stage<'_>, cases: &[Case]) {
    let tried: Vec<Tried> = cases.iter().flat_map(Tried::under_each_level).collect();

    join_all(tried.iter().map(async |tried| {
        stage.apply(&stage.config(&tried.name(), tried.level)).await;
        stage.apply(&tried.schema(stage, &tried.case.old)).await;
    }))
    .await;
    for tried in &tried {
        stage.until_config_is(&tried.name(), "True", "InSync").await;
        stage.until_schema_is(&tried.name(), "True", "InSync").await;
    }
    join_all(tried.iter().map(|tried| async { stage.apply(&tried.schema(stage, &tried.case.new)).await })).await;

    let mut wrong = Vec::new();
    for tried in &tried {
        let by_operator = tried.verdict_of_resource(stage).await;
        let by_registry = tried.verdict_of_registry(&stage.registry, &stage.subject(&format!("{tried}.plain"))).await;
        if by_operator != by_registry || by_registry != tried.expected {
            wrong.push(format!(
                "{tried}: the resource says {by_operator:?}, the registry {by_registry:?}, the table {:?}",
                tried.expected
            ));
        }
    }
    assert!(wrong.is_empty(), "{}:\n{}", stage.namespace, wrong.join("\n"));
}

/// A case under one level.
struct Tried<'a> {
    case: &'a Case,
    level: &'static str,
    expected: Verdict,
}

impl<'a> Tried<'a> {
    fn under_each_level(case: &'a Case) -> impl Iterator<Item = Tried<'a>> {
        LEVELS.into_iter().zip(case.expected).map(move |(level, expected)| Tried { case, level, expected })
    }

    fn name(&self) -> String {
        self.to_string()
    }

    fn schema(&self, stage: &Stage<'_>, text: &str) -> serde_json::Value {
        let spec = json!({"subject": stage.subject(&self.name()), "schemaType": self.case.schema_type, "schema": text});
        stage.resource("Schema", &self.name(), spec)
    }

    /// The operator's verdict, checked against the registry's contents.
    async fn verdict_of_resource(&self, stage: &Stage<'_>) -> Verdict {
        let is_judged = |it: &Snapshot| it.is("Ready") || it.reason() == "Incompatible" || it.reason() == "LosesData";
        let judged = stage.until("Schema", &self.name(), "judged", TIMEOUT, is_judged).await;
        let is_ready = judged.is("Ready");
        let versions = stage.registry.versions(&stage.subject(&self.name())).await;
        assert_eq!(versions.len(), if is_ready { 2 } else { 1 }, "{versions:?} in the registry, but {judged}");
        assert_eq!(judged.text("/status/compatibility/level"), self.level);
        assert_eq!(judged.state("Compatible"), if is_ready { "True" } else { "False" });
        // `LosesData` is reported only for a change that the registry would accept.
        if judged.reason() == "Incompatible" { Rejected } else { Accepted }
    }

    /// The registry's verdict on a direct registration.
    async fn verdict_of_registry(&self, registry: &Plain, subject: &str) -> Verdict {
        let Case { schema_type, old, new, .. } = self.case;
        registry.register(subject, schema_type, old).await.ok();
        registry.set_level(subject, self.level).await;
        match registry.register(subject, schema_type, new).await {
            answer if answer.status == 200 => Accepted,
            answer if answer.status == 409 => Rejected,
            answer => panic!("{self}: the registry answered {answer:?}"),
        }
    }
}

impl fmt::Display for Tried<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.case.schema_type.to_lowercase(), self.case.name, self.level.to_lowercase())
    }
}

/// Apicurio 3.0.9 accepts NONE for a subject but keeps enforcing the global level.
#[tokio::test]
async fn level_that_the_registry_accepts_but_does_not_enforce_is_reported() {
    let (world, registry) = tokio::join!(shared(), older_registry("BACKWARD"));
    let stage = Stage::bare(world, "not-held", &registry.url()).await;
    stage.apply(&stage.default_registry()).await;
    stage.apply(&stage.schema("orders", &record(""))).await;
    stage.until_schema_is("orders", "True", "InSync").await;
    stage.apply(&stage.config("orders", "NONE")).await;
    let config = stage.until_config_is("orders", "False", "NotHeld").await;
    assert!(config.is("Stalled") && config.message().contains("BACKWARD"), "{config}");
    stage.end().await;
}
