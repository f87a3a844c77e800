//! Short notations for schemas, and one history for each kind of loss that release 0.9.0 has registered.

use serde_json::{Value, json};

/// The versions of one subject, oldest first.
pub struct History {
    /// Also the subject's name.
    pub name: &'static str,
    pub level: &'static str,
    pub texts: Vec<String>,
    /// The code for which the last text is rejected.
    pub code: &'static str,
}

impl History {
    pub fn last(&self) -> &str {
        self.texts.last().expect("a text")
    }

    /// The path of its plain file, below `schemas`.
    pub fn file(&self) -> String {
        format!("schemas/{}-value.{}", self.name, extension_of(self.last()))
    }

    /// The last text with one more optional field.
    pub fn harmless_edit(&self) -> String {
        let (start, extra) = match extension_of(self.last()) {
            "avsc" => (r#""fields":["#, r#"{"name":"extra","type":"boolean","default":false},"#),
            "proto" => ("message M {", " optional bool extra = 99;"),
            _ => (r#""properties":{"#, r#""extra":{"type":"boolean"},"#),
        };
        self.last().replacen(start, &format!("{start}{extra}"), 1)
    }
}

pub fn extension_of(text: &str) -> &'static str {
    match text {
        _ if text.starts_with("syntax") => "proto",
        _ if text.contains(r#""fields""#) => "avsc",
        _ => "jsonschema",
    }
}

pub fn format_of(text: &str) -> &'static str {
    match extension_of(text) {
        "avsc" => "AVRO",
        "proto" => "PROTOBUF",
        _ => "JSON",
    }
}

/// An Avro field that may be null.
pub fn optional(name: &str, kind: impl Into<Value>) -> Value {
    json!({"name": name, "type": ["null", kind.into()], "default": null})
}

pub fn text(name: &str) -> Value {
    optional(name, "string")
}

pub fn aliased(mut field: Value, alias: &str) -> Value {
    field["aliases"] = json!([alias]);
    field
}

pub fn timestamp(name: &str, unit: &str) -> Value {
    optional(name, json!({"type": "long", "logicalType": format!("timestamp-{unit}")}))
}

pub fn record(name: &str, fields: &[Value]) -> Value {
    json!({"type": "record", "name": name, "fields": fields})
}

/// The record `Order`, with an id and these fields.
pub fn avro(fields: &[Value]) -> String {
    record("Order", &[&[json!({"name": "id", "type": "string"})], fields].concat()).to_string()
}

/// A JSON object with an id, and these properties and further keywords.
pub fn object(mut properties: Value, more: Value) -> String {
    properties["id"] = json!({"type": "string"});
    let mut schema = json!({"type": "object", "properties": properties});
    schema.as_object_mut().expect("an object").extend(more.as_object().cloned().unwrap_or_default());
    schema.to_string()
}

pub fn proto(syntax: u8, body: &str) -> String {
    format!("syntax = \"proto{syntax}\";\nmessage M {{ {body} }}\n")
}

/// The changes that only new versions are rejected for. JSON subjects need the policy LENIENT.
pub fn new_kinds_of_loss() -> Vec<History> {
    [in_avro(), in_json(), in_protobuf()].into_iter().flatten().collect()
}

const BACKWARD: &str = "BACKWARD";
const TRANSITIVE: &str = "BACKWARD_TRANSITIVE";

fn in_avro() -> Vec<History> {
    let of = |name, level, code, versions: &[&[Value]]| History {
        name,
        level,
        code,
        texts: versions.iter().map(|fields| avro(fields)).collect(),
    };
    let address = || optional("address", record("Address", &[text("street")]));
    let debezium =
        |name: &str| optional("at", json!({"type": "long", "connect.name": format!("io.debezium.time.{name}")}));
    let currency = |default: &str| json!({"name": "currency", "type": "string", "default": default});
    let tags = optional("tags", json!({"type": "array", "items": "string"}));
    let in_seconds = aliased(optional("wait_s", "long"), "wait_ms");
    let (rename, unit) = ("RenameWithoutAlias", "LogicalTypeChanged");
    vec![
        of("nested", BACKWARD, rename, &[&[text("street")], &[address()]]),
        of("flattened", BACKWARD, rename, &[&[address()], &[text("street")]]),
        of("listed", BACKWARD, rename, &[&[text("tag")], &[tags]]),
        of(
            "unaliased",
            TRANSITIVE,
            rename,
            &[&[text("note")], &[aliased(text("comment"), "note")], &[text("comment")]],
        ),
        of("returned", BACKWARD, unit, &[&[timestamp("at", "millis")], &[], &[timestamp("at", "micros")]]),
        of("debezium", BACKWARD, unit, &[&[debezium("Timestamp")], &[debezium("MicroTimestamp")]]),
        of("seconds", BACKWARD, unit, &[&[optional("wait_ms", "long")], &[in_seconds]]),
        of("currency", TRANSITIVE, "DefaultChanged", &[&[], &[currency("EUR")], &[currency("USD")]]),
    ]
}

fn in_json() -> Vec<History> {
    let of = |name, code, old: Value, new: Value| History {
        name,
        level: BACKWARD,
        code,
        texts: vec![object(old, json!({})), object(new, json!({}))],
    };
    let string = json!({"type": "string"});
    let with = |name: &str| json!({"type": "object", "properties": {name: string}});
    let nullable = json!({"c": {"anyOf": [with("cardNo"), {"type": "null"}]}});
    let rename = "RenameWithoutAlias";
    vec![
        of("json-nested", rename, json!({"street": string}), json!({"address": with("street")})),
        of("json-retyped", rename, json!({"user_id": {"type": "integer"}}), json!({"userId": string})),
        of("json-branch", rename, json!({"c": with("card_no")}), nullable),
    ]
}

fn in_protobuf() -> Vec<History> {
    let of = |name, (syntax, level), code, bodies: [&str; 2]| History {
        name,
        level,
        code,
        texts: bodies.map(|body| proto(syntax, body)).into(),
    };
    let (proto3, proto2) = ((3, BACKWARD), (2, BACKWARD));
    let (status, misfit) = ("enum S { NEW = 0; PAID = 1; }", "ValuesMayNotFit");
    let shifted = "enum S { ST_UNSPECIFIED = 0; ST_NEW = 1; ST_PAID = 2; } S s = 1;";
    let with_status = |field: &str| format!("{status} {field}");
    let both = |field: &str| with_status(&format!("enum P {{ LOW = 0; HIGH = 1; }} {field}"));
    let grown = "enum S { NEW = 0; PAID = 1; SENT = 2; } required S s = 1;";
    let moved = "message A { string street = 1; } reserved 1; A address = 2;";
    vec![
        of("proto-nested", proto3, "NumberChanged", ["string street = 1;", moved]),
        of("proto-shifted", proto3, "NumberChanged", [&with_status("S s = 1;"), shifted]),
        of("proto-other-enum", proto3, misfit, [&both("S s = 1;"), &both("P s = 1;")]),
        of("proto-seconds", proto3, "LogicalTypeChanged", ["int64 paid_at_ms = 1;", "int64 paid_at_s = 1;"]),
        of(
            "proto-default",
            proto2,
            "DefaultChanged",
            ["optional int32 n = 1 [default = 1];", "optional int32 n = 1 [default = 2];"],
        ),
        of("proto-int64-enum", proto3, misfit, [&with_status("int64 s = 1;"), &with_status("S s = 1;")]),
        of(
            "proto-closed-enum",
            proto2,
            misfit,
            [&with_status("optional int32 s = 1;"), &with_status("optional S s = 1;")],
        ),
        of("proto-required-enum", (2, "FULL"), "EnumGrew", [&with_status("required S s = 1;"), grown]),
    ]
}

/// A registrar.yaml that gives each history its level.
pub fn project_of(histories: &[History]) -> String {
    let rule = |history: &History| {
        let policy = if format_of(history.last()) == "JSON" { ", compatibilityPolicy: LENIENT" } else { "" };
        format!("  - {{files: {}, compatibility: {}{policy}}}\n", history.file(), history.level)
    };
    format!("include: [schemas]\nrules:\n{}", histories.iter().map(rule).collect::<String>())
}
