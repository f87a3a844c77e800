//! The schemas of a parcel service. Each function takes the names of its optional text fields.

use serde_json::{Value, json};

pub const AVRO_FEE: &str =
    r#"{"type": "record", "name": "Fee", "namespace": "post", "fields": [{"name": "currency", "type": "string"}]}"#;

pub const IMPORT_FEE: &str = r#"import "post/fee.proto";"#;

pub const LABELS: &str = r#"syntax = "proto3";
package post;
import "google/protobuf/descriptor.proto";
extend google.protobuf.FieldOptions { bool personal = 50001; }
"#;

pub const IMPORT_RULES: &str = r#"import "rules/rules.proto";"#;

/// Options like those of protovalidate.
pub fn rules(further_field: &str) -> String {
    format!(
        "syntax = \"proto3\";\npackage rules;\nimport \"google/protobuf/descriptor.proto\";
message Rule {{ Text text = 1; }}\nmessage Text {{ int32 min = 1; int32 max = 2; {further_field} }}
extend google.protobuf.FieldOptions {{ Rule rule = 50001; }}\n"
    )
}

pub fn avro(first_field: Value, optional: &[&str]) -> String {
    let optional = optional.iter().map(|name| json!({"name": name, "type": ["null", "string"], "default": null}));
    let fields: Vec<_> = [first_field].into_iter().chain(optional).collect();
    json!({"type": "record", "name": "Parcel", "namespace": "post", "fields": fields}).to_string()
}

pub fn avro_with_id(optional: &[&str]) -> String {
    avro(json!({"name": "id", "type": "string"}), optional)
}

pub fn avro_with_fee(optional: &[&str]) -> String {
    avro(json!({"name": "fee", "type": "post.Fee"}), optional)
}

/// Normalization rewrites its default.
pub fn avro_with_weight(optional: &[&str]) -> String {
    avro(json!({"name": "weight", "type": "double", "default": 0}), optional)
}

pub fn idl(optional: &[&str]) -> String {
    let fields: String = optional.iter().map(|name| format!(" string? {name} = null;")).collect();
    format!(
        "@namespace(\"post\")\nprotocol Post {{\n  record Fee {{ long cents; }}\n  \
         /**\n   * A parcel,\n   * once it is paid.\n   */\n  record Parcel {{ Fee fee;{fields} }}\n}}\n"
    )
}

pub fn protobuf(header: &str, message: &str, first_fields: &str, optional: &[&str]) -> String {
    let fields: String = (10..).zip(optional).map(|(number, name)| format!(" string {name} = {number};")).collect();
    format!("syntax = \"proto3\";\npackage post;\n{header}\nmessage {message} {{ {first_fields}{fields} }}\n")
}

pub fn protobuf_fee(optional: &[&str]) -> String {
    protobuf("", "Fee", "int64 cents = 1;", optional)
}

pub fn protobuf_with_fee(optional: &[&str]) -> String {
    protobuf(IMPORT_FEE, "Parcel", "Fee fee = 1;", optional)
}

pub fn protobuf_with_imports(optional: &[&str]) -> String {
    let header = format!(r#"import "post/labels.proto"; {IMPORT_FEE} import "google/protobuf/timestamp.proto";"#);
    protobuf(&header, "Parcel", "Fee fee = 1 [(personal) = true]; google.protobuf.Timestamp sent = 2;", optional)
}

pub fn protobuf_with_options(optional: &[&str]) -> String {
    let header = r#"option java_multiple_files = true; option java_package = "com.example.post";"#;
    protobuf(header, "Parcel", "string id = 1;", optional)
}

pub fn protobuf_with_map(optional: &[&str]) -> String {
    protobuf("", "Parcel", "map<string, string> labels = 1;", optional)
}

/// It has no comment and no map.
pub fn ordinary_protobuf(optional: &[&str]) -> String {
    let header = r#"import "google/protobuf/timestamp.proto";
enum State { STATE_UNSPECIFIED = 0; STATE_SENT = 1; }
message Stop { string city = 1; }"#;
    let fields = r#"string parcel_id = 1; reserved 2, 6 to 8; reserved "old_name";
google.protobuf.Timestamp sent_at = 3; State state = 4; Stop last_stop = 5;"#;
    protobuf(header, "Parcel", fields, optional)
}

/// Its keys are not sorted, so normalization changes it.
pub fn json_schema(optional: &[&str]) -> String {
    let more: String = optional.iter().map(|name| format!(r#", "{name}": {{"type": "string"}}"#)).collect();
    format!(
        r#"{{"type": "object", "additionalProperties": false, "properties": {{"id": {{"type": "string"}}{more}}}}}"#
    )
}

/// One of our resources. JSON is valid YAML.
pub fn resource(kind: &str, name: &str, spec: Value) -> String {
    json!({"apiVersion": "schemaregistrar.dev/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec})
        .to_string()
}
