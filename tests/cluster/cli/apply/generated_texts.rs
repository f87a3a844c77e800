//! The messages for schemas that a tool has written, or that import a stranger's options.

use rstest::rstest;
use test_support::fake::{Answer, Fault};
use test_support::harness::workspace::consumer;

use super::*;

const JSON: &str = "schemas/orders-value.json";
const PROTO: &str = "schemas/orders-value.proto";
const CHECK: &str = "check --against-git HEAD";
const OPEN: &str = r#"{"type": "object", "properties": {"via": {"const": "web"}, "id": {"type": "integer"}}}"#;
const HEADER: &str = "syntax = \"proto3\";\npackage shop;\n";

fn with_typed_constant() -> String {
    OPEN.replace(r#""web""#, r#""web", "type": "string""#)
}

async fn committed(settings: &str, file: &str, text: &str) -> Setting {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{settings}\n"));
    setting.workspace.write(file, text);
    setting.workspace.commit();
    setting
}

#[tokio::test]
async fn open_model_is_named_before_and_with_its_first_version() {
    let setting = Setting::new().await;
    setting.workspace.write(JSON, OPEN);
    setting.workspace.expect("init", 0, "Open models: ").await;
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "warning[ModelLeftOpen]").await;

    let project = setting.workspace.read("registrar.yaml");
    setting.workspace.write("registrar.yaml", project.replace("# compatibilityPolicy", "compatibilityPolicy"));
    setting.workspace.write(JSON, OPEN.replace(r#""id":"#, r#""note": {"type": "string"}, "id":"#));

    setting.workspace.expect(CHECK, 0, "0 warnings").await;
}

#[tokio::test]
async fn override_under_a_transitive_level_names_the_ways_out() {
    const LEVEL: &str = "compatibility: BACKWARD_TRANSITIVE";
    let setting = committed(LEVEL, JSON, OPEN).await;
    setting.apply("--new-registry", 0, "").await;
    setting.workspace.write(JSON, with_typed_constant());
    let output = setting.workspace.expect(CHECK, 1, "to register it anyway").await;
    let entry = output
        .split_once("- {subject")
        .and_then(|(_, rest)| rest.split_once('}'))
        .expect(&output)
        .0
        .replace("WHY THIS", "it");

    setting.workspace.write("registrar.yaml", format!("include: [schemas]\n{LEVEL}\noverrides: [{{subject{entry}}}]"));

    setting.workspace.expect(CHECK, 0, "declare BACKWARD for that subject").await;
    setting.workspace.git("checkout --quiet -b draft");
    setting.workspace.commit();
    let pull_request = format!("GITHUB_EVENT_NAME=pull_request schema-registrar {}", setting.line("--catch-up"));
    let checked = crate::fixture::shell::bash(&setting.workspace, &pull_request, &[]).await.stdout;
    assert!(checked.contains("only checks") && checked.contains("declare BACKWARD for that subject"), "{checked}");
    setting.apply("", 0, "declare BACKWARD for that subject").await;
}

#[rstest]
#[case::lenient(&OPEN.replace(r#""id":"#, r#""note": {"type": "string"}, "id":"#), "compatibilityPolicies: [LENIENT]")]
#[case::override_(&with_typed_constant(), "override: true")]
#[tokio::test]
async fn way_that_the_access_rules_forbid_names_the_platforms_line(#[case] text: &str, #[case] line: &str) {
    let setting = committed("registryRef: {kind: ClusterSchemaRegistry, name: main}", JSON, OPEN).await;
    let rule = "urls: ['http://localhost:1'], access: [{namespaceSelector: {}, allow: {levels: [BACKWARD]}}]";
    setting.workspace.write("platform.yaml", resource("ClusterSchemaRegistry", "main", rule));
    setting.workspace.commit();
    setting.workspace.write(JSON, text);
    let output = setting.workspace.expect(CHECK, 1, &format!("allow: {{{line}}}")).await;

    let permitting = rule.replace("levels:", &format!("{line}, levels:"));
    setting.workspace.write("platform.yaml", resource("ClusterSchemaRegistry", "main", &permitting));
    let key = match output.split_once("- {subject").and_then(|(_, rest)| rest.split_once('}')) {
        Some((entry, _)) if line.starts_with("override") => {
            format!("overrides: [{{subject{entry}}}]").replace("WHY THIS", "it")
        }
        _ => "compatibilityPolicy: LENIENT".to_owned(),
    };
    setting.workspace.write("registrar.yaml", setting.workspace.read("registrar.yaml") + &key);

    setting.workspace.expect(CHECK, 0, "").await;
}

#[tokio::test]
async fn apply_warns_of_reordered_keys_once() {
    let setting = committed("", JSON, OPEN).await;
    setting.apply("--new-registry", 0, "").await;
    setting
        .workspace
        .write(JSON, r#"{"properties": {"id": {"type": "integer"}, "via": {"const": "web"}}, "type": "object"}"#);
    setting.workspace.commit();
    setting.apply("", 0, "warning[NotFindable]").await;

    setting.workspace.commit();
    setting.apply("", 0, "0 warnings").await;
}

#[tokio::test]
async fn message_that_moves_to_an_import_is_not_declared_twice() {
    const ORDER: &str = "message Order { Line line = 1; }\n";
    const LINE: &str = "message Line { int32 a = 1; }\n";
    let setting = committed("", PROTO, &format!("{HEADER}{ORDER}{LINE}")).await;
    setting.workspace.write(PROTO, format!("{HEADER}import \"line.proto\";\n{ORDER}"));
    setting.workspace.write("schemas/line.proto", format!("{HEADER}{LINE}"));
    assert!(!setting.workspace.expect(CHECK, 1, "moved to an imported file").await.contains("keep message"));
}

#[tokio::test]
async fn init_gives_the_rule_to_the_events_and_not_to_their_service() {
    let workspace = Workspace::new();
    workspace.write("proto/shop/events.proto", format!("{HEADER}message Order {{ int32 a = 1; }}"));
    let service = "import \"shop/events.proto\";\nservice Shop { rpc Get(Order) returns (Order); }";
    workspace.write("proto/shop/service.proto", format!("{HEADER}{service}"));

    workspace.expect("init", 0, "service.proto: left out, because it belongs to a gRPC service").await;

    assert!(workspace.read("registrar.yaml").contains("files: \"proto/shop/events.proto\""));
}

#[tokio::test]
async fn karapaces_error_for_a_comment_outside_ascii_names_the_line() {
    let setting = Setting::on(Flavour::Karapace).await;
    setting.workspace.write(PROTO, format!("{HEADER}// Café\nmessage Order {{ int32 a = 1; }}"));
    setting.workspace.commit();
    setting.fake.fail("POST /subjects/{}/versions", usize::MAX, Fault::Reply(Answer::error(500, 500, "Internal")));
    setting.apply("--new-registry", 2, "only ASCII in Protobuf, even in a comment, so edit line 3").await;
}

#[tokio::test]
async fn consumer_with_a_closed_export_is_told_to_open_it() {
    let closed = OPEN.replacen('{', r#"{"additionalProperties": false, "#, 1);
    let setting = committed("", JSON, &closed.replace(r#""id":"#, r#""note": {"type": "string"}, "id":"#)).await;
    let reader = consumer("web", "orders-value", "schemaType: JSON", &closed);
    setting.workspace.write("consumer.yaml", reader);
    setting.workspace.expect(CHECK, 1, "remove additionalProperties: false").await;
}

#[tokio::test]
async fn init_keeps_a_teams_own_options_and_a_file_whose_comment_mentions_a_service() {
    let workspace = Workspace::new();
    let options =
        "import \"google/protobuf/descriptor.proto\"; extend google.protobuf.FieldOptions { bool own = 50001; }";
    workspace.write("proto/acme/options.proto", format!("syntax = \"proto3\"; package acme; {options}"));
    let log = "import \"acme/options.proto\";\n/* The\nservice that wrote it */\nmessage Log { int32 a = 1; }";
    workspace.write("proto/shop/log.proto", format!("{HEADER}{log}"));
    assert!(!workspace.expect("init", 0, "2 schema files").await.contains("left out"));
}

#[tokio::test]
async fn file_that_extends_protovalidate_is_not_sent_to_the_stub() {
    let text =
        format!("{HEADER}import \"buf/validate/validate.proto\";\nmessage Order {{ buf.validate.Violation why = 1; }}");
    let setting = committed("", PROTO, &text).await;
    assert!(!setting.workspace.expect("check", 1, "a subject of your own").await.contains("references"));
}
