//! `init --registry` takes each file's subjects and levels from a registry that another tool has filled.

use serde_json::json;
use test_support::fake::{Answer, Fake, Fault, Flavour};
use test_support::harness::workspace::{Workspace, record};

use super::apply::{registry, writes};
use crate::backup::support::{add, add_referrer, flags};
use crate::fixture::plain::Plain;

const PROTO: &str = "syntax = \"proto3\";\n// A comment.\nmessage Click { string url = 1; }\n";
const JSON: &str = r#"{"$schema": "http://json-schema.org/draft-07/schema#", "title": "Page", "type": "object"}"#;
const IDL: &str = "protocol P { record Refund { string id; } }";

/// Each subject with its number of references and its own level, and the global level.
fn subjects_and_levels(fake: &Fake) -> serde_json::Value {
    let store = fake.backup();
    let references = store.subjects.keys().map(|name| (name, store.latest(name).map(|entry| entry.references.len())));
    let levels = store.configs.iter().map(|(name, config)| (name, config.get("compatibility")));
    json!([references.collect::<Vec<_>>(), levels.collect::<Vec<_>>()])
}

async fn started() -> (Workspace, Fake, Plain) {
    let fake = registry(Flavour::Confluent).await;
    let plain = Plain::new(&fake.url());
    (Workspace::new(), fake, plain)
}

#[tokio::test]
async fn apply_then_changes_nothing_there_and_fills_a_new_registry_alike() {
    let (workspace, fake, plain) = started().await;
    for (file, text) in [
        ("src/Money.avsc", record("Money", "cents:long")),
        ("src/Order.avsc", record("WithMoney", "part:Money")),
        ("src/v1/User.avsc", record("User", "id:int")),
        ("src/v2/User.avsc", record("User", "id:int age:int=0")),
        ("src/unused-value.avsc", record("Unused", "id:int")),
        ("src/refunds.avdl", IDL.to_owned()),
        ("examples/click.proto", PROTO.to_owned()),
        ("src/page.json", JSON.to_owned()),
    ] {
        workspace.write(file, text);
    }
    add(&plain, "common.money", "Money", "cents:long").await;
    add_referrer(&plain, "orders-value", "Money", "common.money").await;
    add(&plain, "users-value", "User", "id:int").await;
    add(&plain, "users-value", "User", "id:int age:int=0").await;
    add(&plain, "users-retry-value", "User", "id:int age:int=0").await;
    add(&plain, "refunds-value", "Refund", "id:string").await;
    plain.register("clicks-value", "PROTOBUF", PROTO).await.ok();
    plain.register("pages-value", "JSON", JSON).await.ok();
    plain.set_level("users-retry-value", "NONE").await;
    plain.put("/config", json!({"compatibility": "FULL"})).await;
    fake.clear_log();

    let output = workspace.expect(&format!("init {}", flags(&fake.url())), 0, "Files with their subjects (7)").await;

    for line in ["src/v1/User.avsc: left out; it is version 1 of users-value", "src/unused-value.avsc: left out"] {
        assert!(output.contains(line), "{output}");
    }
    workspace.commit();
    workspace.expect(&format!("apply --catch-up {}", flags(&fake.url())), 0, "7 unchanged").await;
    assert_eq!(writes(&fake), [""; 0]);
    let empty = registry(Flavour::Confluent).await;
    workspace.expect(&format!("apply --new-registry --global {}", flags(&empty.url())), 0, "7 new").await;
    assert_eq!(subjects_and_levels(&empty), subjects_and_levels(&fake));
}

#[tokio::test]
async fn file_that_differs_gets_no_guessed_subject() {
    let (workspace, fake, plain) = started().await;
    workspace.write("Order.avsc", record("Order", "id:int note:int=0"));
    workspace.write("User.avsc", record("User", "id:int"));
    add(&plain, "orders-value", "Order", "id:int").await;
    add(&plain, "users-value", "User", "id:int").await;
    add(&plain, "users-value", "User", "id:int age:int=0").await;

    let output = workspace.expect(&format!("init {}", flags(&fake.url())), 0, "it resembles orders-value").await;

    for line in ["users-value, version 1; version 2 is newer", "Subjects without a file (1):\n  orders-value"] {
        assert!(output.contains(line), "{output}");
    }
    assert!(!workspace.read("registrar.yaml").contains("\"Order.avsc\""));
}

#[tokio::test]
async fn equal_keys_go_to_the_subjects_of_their_names() {
    let (workspace, fake, plain) = started().await;
    for subject in ["orders-key", "users-key", "another-team-key"] {
        plain.register(subject, "AVRO", r#""string""#).await.ok();
    }
    workspace.write("orders-key.avsc", r#"{"type": "string"}"#);
    workspace.write("users-key.avsc", r#""string""#);

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "without a file (1):\n  another-team-key").await;

    workspace.commit();
    workspace.expect(&format!("apply --catch-up {}", flags(&fake.url())), 0, "2 unchanged").await;
}

#[tokio::test]
async fn registry_without_any_of_the_files_writes_no_project() {
    let (workspace, fake, plain) = started().await;
    workspace.write("Order.avsc", record("Order", "id:int"));
    add(&plain, "orders-value", "Order", "id:int").await;

    workspace
        .expect(&format!("init --subject users-* {}", flags(&fake.url())), 2, "check --registry and --subject")
        .await;

    assert!(!workspace.0.join("registrar.yaml").exists());
}

#[tokio::test]
async fn references_that_the_texts_do_not_show_are_kept() {
    let (workspace, fake, plain) = started().await;
    let (order, click) =
        (record("Order", "total:Money"), PROTO.replace("// A comment.", "import \"buf/rules.proto\";"));
    for (file, text) in
        [("Money.avsc", &record("Money", "cents:long")), ("Order.avsc", &order), ("click.proto", &click)]
    {
        workspace.write(file, text);
    }
    add(&plain, "money", "Money", "cents:long").await;
    plain.register("rules", "PROTOBUF", "syntax = \"proto3\";\nmessage Rules {}\n").await.ok();
    let reference = |name, subject| json!([{"name": name, "subject": subject, "version": 1}]);
    plain.register_referring("orders-value", "AVRO", &order, reference("money.avsc", "money")).await.ok();
    plain.register_referring("clicks-value", "PROTOBUF", &click, reference("buf/rules.proto", "rules")).await.ok();

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "it references rules, which needs a file").await;

    workspace.commit();
    workspace.expect(&format!("apply --catch-up {}", flags(&fake.url())), 0, "3 unchanged").await;
    let empty = registry(Flavour::Confluent).await;
    workspace.expect(&format!("apply --new-registry {}", flags(&empty.url())), 1, "ReferenceNotFound").await;
}

#[tokio::test]
async fn reference_to_an_older_version_is_reported() {
    let (workspace, fake, plain) = started().await;
    workspace.write("Money.avsc", record("Money", "cents:long unit:int=0"));
    workspace.write("Order.avsc", record("WithMoney", "part:Money"));
    add(&plain, "money", "Money", "cents:long").await;
    add_referrer(&plain, "orders-value", "Money", "money").await;
    add(&plain, "money", "Money", "cents:long unit:int=0").await;

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "apply will register it again with version 2").await;
}

#[rstest::rstest]
#[case::fixture_of_an_edited_file(&[("src/main/Order.avsc", "id:int b:int=0"), ("src/test/Order.avsc", "id:int")], "src/main/Order.avsc: it resembles")]
#[case::deeper_copy(&[("agents/a/Order.avsc", "id:int"), ("schemas/Order.avsc", "id:int")], "schemas/Order.avsc: prod.orders-value")]
#[case::name_of_another_subject(&[("orders-value.avsc", "id:int b:int=0")], "orders-value.avsc: left out; it resembles")]
#[tokio::test]
async fn only_the_real_source_is_included(#[case] files: &[(&str, &str)], #[case] line: &str) {
    let (workspace, fake, plain) = started().await;
    files.iter().for_each(|(file, fields)| workspace.write(file, record("Order", fields)));
    add(&plain, "prod.orders-value", "Order", "id:int").await;

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, line).await;
}

#[tokio::test]
async fn of_two_equal_files_the_imported_one_is_the_source() {
    let (workspace, fake, plain) = started().await;
    let user = "syntax = \"proto3\";\nimport \"b/shared.proto\";\nmessage Visit { Click click = 1; }\n";
    for (file, text) in [("a/common.proto", PROTO), ("b/shared.proto", PROTO), ("b/visit.proto", user)] {
        workspace.write(file, text);
    }
    plain.register("common", "PROTOBUF", PROTO).await.ok();
    let references = json!([{"name": "b/shared.proto", "subject": "common", "version": 1}]);
    plain.register_referring("visits-value", "PROTOBUF", user, references).await.ok();

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "b/shared.proto: common").await;

    workspace.commit();
    workspace.expect(&format!("apply --catch-up {}", flags(&fake.url())), 0, "2 unchanged").await;
}

#[tokio::test]
async fn level_of_a_context_is_declared_for_its_subjects() {
    let (workspace, fake, plain) = started().await;
    workspace.write("Order.avsc", record("Order", "id:int"));
    add(&plain, ":.eu:orders-value", "Order", "id:int").await;
    plain.set_level(":.eu:", "FULL").await;

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "FULL; it inherits that level").await;

    assert!(workspace.read("registrar.yaml").contains(r#"subject: ":.eu:orders-value", compatibility: FULL"#));
}

#[tokio::test]
async fn references_keep_the_order_that_the_registry_has() {
    let (workspace, fake, plain) = started().await;
    let user =
        "syntax = \"proto3\";\nimport \"rules.proto\";\nimport \"click.proto\";\nmessage Visit { Click click = 1; }\n";
    workspace.write("click.proto", PROTO);
    workspace.write("visit.proto", user);
    plain.register("click", "PROTOBUF", PROTO).await.ok();
    plain.register("rules", "PROTOBUF", "syntax = \"proto3\";\nmessage Rules {}\n").await.ok();
    let references =
        ["rules", "click"].map(|name| json!({"name": format!("{name}.proto"), "subject": name, "version": 1}));
    plain.register_referring("visits-value", "PROTOBUF", user, json!(references)).await.ok();
    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "").await;

    workspace.expect("generate", 0, "").await;

    let generated = workspace.read("manifests/visits-value.yaml");
    let positions = ["name: rules.proto", "name: click.proto"].map(|line| generated.find(line).expect(line));
    assert!(positions.is_sorted(), "{generated}");
}

#[tokio::test]
async fn level_that_may_not_be_read_is_reported() {
    let (workspace, fake, plain) = started().await;
    workspace.write("orders-value.avsc", record("Order", "id:int"));
    add(&plain, "orders-value", "Order", "id:int").await;
    fake.fail("GET /config", usize::MAX, Fault::Reply(Answer::error(403, 40301, "User is denied")));
    fake.fail("GET /config/{}", usize::MAX, Fault::Reply(Answer::error(404, 40408, "not configured")));

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "this account may not read its level").await;
}

#[tokio::test]
async fn references_of_other_teams_do_not_end_inlining() {
    let (workspace, fake, plain) = started().await;
    workspace.write("users-value.avsc", record("User", "id:int"));
    add(&plain, "users-value", "User", "id:int").await;
    add(&plain, "common.money", "Money", "cents:long").await;
    add_referrer(&plain, "orders-value", "Money", "common.money").await;

    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "Files with their subjects (1)").await;

    assert!(!workspace.read("registrar.yaml").contains("avroTypes"));
}

#[tokio::test]
async fn level_that_nobody_has_set_on_apicurio_is_not_declared() {
    let (workspace, fake) = (Workspace::new(), registry(Flavour::Apicurio).await);
    workspace.write("schemas/users-value.avsc", record("User", "id:int"));
    add(&Plain::new(&fake.url()), "users-value", "User", "id:int").await;
    workspace.expect(&format!("init {}", flags(&fake.url())), 0, "Files with their subjects (1)").await;
    workspace.commit();

    workspace.write("schemas/users-value.avsc", record("User", "id:string"));

    workspace.expect("check", 1, "not BACKWARD compatible").await;
    workspace.commit();
    workspace.expect(&format!("apply --catch-up {}", flags(&fake.url())), 1, "not BACKWARD compatible").await;
}
