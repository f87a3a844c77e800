//! Real Apicurio keeps its ids through a wipe and through a migration, and old messages decode to the same values.

use reqwest::Method;
use serde_json::{Value, json};
use test_support::fake::Flavour;
use test_support::harness::workspace::{Workspace, record};
use test_support::harness::{Registry, Scratch, programs, python, tools};

use super::support::*;
use crate::fixture::plain::Plain;
use crate::serializers::{REQUIREMENTS, script};

/// Runs the Python serializers. None without Python.
pub async fn messages(action: &str, url: &str, input: &str) -> Option<String> {
    if programs::on_path("python3").is_none() {
        programs::skip("python3 is not installed");
        return None;
    }
    let (script, scratch, mut python) =
        (script("old_messages.py").await, Scratch::new("old-messages"), python::with(REQUIREMENTS));
    python.current_dir(scratch.path()).args([script.as_str(), action, url]);
    Some(tools::run("python3", python, input).await.ok())
}

#[tokio::test]
async fn ids_and_messages_survive_a_wipe_and_a_migration_to_confluent_and_back() {
    let server = Registry::start_with("backup-apicurio", &[]).await;
    let apicurio = Plain::new(&server.url());
    fill_portable(&apicurio).await;
    let Some(written) = messages("write", apicurio.url(), "").await else { return };
    let values = messages("read", apicurio.url(), &written).await;
    assert_eq!(values.as_ref().unwrap().matches("a@b").count(), 3);
    let native = Plain::new(&apicurio.url().replace("ccompat/v7", "registry/v3"));
    let global_ids = async || {
        let all = native.get("/search/versions?limit=100&orderby=globalId&order=asc").await["versions"].take();
        // "a/b c" is registered again below, and so gets a global id above the reserved ones.
        let is_imported = |version: &&Value| version["artifactId"] != RESERVED && version["artifactId"] != "a/b c";
        let versions = all.as_array().into_iter().flatten().filter(is_imported);
        versions.map(|version| json!([version["globalId"], version["contentId"]])).collect::<Vec<_>>()
    };
    let original_global_ids = global_ids().await;
    let (mut original, workspace) = (dump(&apicurio).await, back_up(apicurio.url()).await);
    let highest = workspace.report(&format!("verify {FILE}")).await["backup"]["highestIds"][""].as_i64().unwrap();

    server.restart().await;
    workspace.expect(&restore(apicurio.url(), "--subject orders --apply"), 0, "Restored 2 versions").await;
    let refusal = workspace.expect(&restore(apicurio.url(), ""), 1, r#"cannot import "a/b c" version 1"#).await;
    assert!(refusal.contains("Register the texts that Apicurio has already"), "{refusal}");
    assert!(refusal.contains("If messages carry global ids, restore the whole backup into an empty"), "{refusal}");
    assert_eq!(add(&apicurio, "a/b c", "Money", "cents:long").await, 1, "the advice of that conflict");
    let outcome = workspace.expect(&restore(apicurio.url(), "--apply"), 0, "Restored 10 versions").await;
    assert!(outcome.contains(r#""a/b c" version 1 has another global id"#), "{outcome}");

    // These came back before the global level, so they got it as their own.
    for subject in ["orders", "money"] {
        original.insert(format!("/config/{subject}"), json!({"compatibilityLevel": "FORWARD"}));
    }
    assert_same(&dump(&apicurio).await, &original, "after a wipe");
    assert_eq!(global_ids().await, original_global_ids);
    assert_eq!(messages("read", apicurio.url(), &written).await, values);
    // Apicurio has used up one id above the margin when "a/b c" was registered again.
    assert_eq!(add(&apicurio, "new", "New", "id:int").await, highest + 1002);
    workspace.expect(&restore(apicurio.url(), ""), 0, "Nothing to restore").await;

    let (_fake, confluent) = started(Flavour::Confluent).await;
    workspace.expect(&restore(confluent.url(), "--apply --accept-loss"), 0, "Restored 13 versions").await;
    // Its text has another id already.
    confluent
        .post("contracts", json!({"schema": original_text(&confluent).await, "metadata": {"properties": {"a": "b"}}}))
        .await
        .ok();
    let back = back_up(confluent.url()).await;
    server.restart().await;
    back.expect(&restore(apicurio.url(), "--apply"), 1, "metadata is dropped").await;
    back.expect(&restore(apicurio.url(), "--apply --accept-loss"), 0, "Restored 15 versions").await;

    back.expect(&verify(apicurio.url()), 0, "Every id").await;
    // Confluent has no global ids, so only the content ids have survived the way through it.
    let report = workspace.expect(&verify(apicurio.url()), 1, "Lost global ids (13)").await;
    assert!(report.contains("If they carry only content ids, take a new backup"), "{report}");
    assert_eq!(messages("read", apicurio.url(), &written).await, values);
    other_groups_and_named_versions_fail_only_the_backups_that_need_them(&native, apicurio.url()).await;
}

#[tokio::test]
async fn refused_import_gives_apicurios_reason_and_works_once_its_advice_is_followed() {
    let scratch = Scratch::new("import-folder");
    let folder = scratch.join("missing");
    let property = format!("apicurio.import.work-dir={}", folder.display());
    let server = Registry::start_with("refused-import", &[&property]).await;
    let (_fake, confluent) = started(Flavour::Confluent).await;
    add(&confluent, "users", "User", "mail:string").await;
    let workspace = back_up(confluent.url()).await;

    // A whole restore begins with the placeholder that reserves ids, and a partial one with the version.
    for options in ["--apply --accept-loss", "--apply --accept-loss --subject users"] {
        let refusal = "the registry refuses to import 1 version through the native API: NoSuchFileException";
        let output = workspace.expect(&restore(&server.url(), options), 2, refusal).await;
        assert!(output.contains("give Apicurio a writable apicurio.import.work-dir"), "{output}");
    }

    std::fs::create_dir(folder).unwrap();
    workspace.expect(&restore(&server.url(), "--apply --accept-loss"), 0, "Restored 1 version").await;
}

const MONEY: &str = r#"{"type": "record", "name": "Money", "namespace": "shop.common", "doc": "An amount", "fields": [
  {"name": "amount", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 2}},
  {"name": "unit", "type": {"type": "enum", "name": "Unit", "symbols": ["EUR", "USD"], "default": "EUR"}}]}"#;
const PRICE: &str =
    r#"{"type": "record", "name": "shop.Price", "fields": [{"name": "net", "type": "shop.common.Money"}]}"#;
const ORDER: &str = r#"{"type": "record", "name": "Order", "namespace": "shop", "owner": {"team": "é"}, "fields": [
  {"name": "price", "type": "Price", "doc": "Without tax", "aliases": ["cost"]},
  {"name": "tip", "type": ["null", "shop.common.Money"]},
  {"name": "next", "type": ["null", "Order"], "default": null},
  {"name": "rate", "type": "double", "default": 1, "order": "descending"},
  {"name": "share", "type": "float", "default": 0.1, "pii": true},
  {"name": "weights", "type": {"type": "map", "values": {"type": "array", "items": "double"}}, "default": {"a": [2]}},
  {"name": "hash", "type": {"type": "fixed", "name": "Hash", "namespace": "", "size": 4}},
  {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}, "default": 0}]}"#;
const OFFER: &str =
    r#"{"type": "object", "properties": {"z": {"$ref": "net.json"}, "a": {"maximum": 1.50, "minimum": 0}}}"#;
#[tokio::test]
async fn verify_fails_for_a_text_that_was_registered_again_under_another_global_id() {
    let server = Registry::start_with("lost-global-id", &[]).await;
    let apicurio = Plain::new(&server.url());
    let id = add(&apicurio, "orders", "Order", "id:int").await;
    let workspace = back_up(apicurio.url()).await;
    let verify = format!("verify {FILE} {}", flags(apicurio.url()));
    workspace.expect(&verify, 0, "Every id and version means the same schema").await;

    for path in ["/subjects/orders", "/subjects/orders?permanent=true"] {
        apicurio.send(Method::DELETE, path, None).await.ok();
    }
    assert_eq!(add(&apicurio, "orders", "Order", "id:int").await, id, "the content id returns");

    let report = workspace.expect(&verify, 1, "so messages that carry 1 cannot be read").await;
    assert!(report.contains("take a new backup") && !report.contains("Every id"), "{report}");
    back_up(apicurio.url()).await.expect(&verify, 0, "Every id and version means the same schema").await;
}

const UNIT_PROTO: &str = "syntax = \"proto3\";\npackage shop;\n\nmessage Unit {\n  string name = 1;\n}\n";
/// As Confluent stores it.
const ITEM_PROTO: &str = r#"syntax = "proto3";
package shop;

import "unit.proto";

option java_package = "shop";
option java_multiple_files = true;

message Item {
  reserved 9;

  Unit unit = 1;
  repeated string tags = 2 [deprecated = true];
  map<string, int32> stock = 3;

  oneof code {
    string ean = 4;
    int64 sku = 5;
  }

  message Part {
    int32 count = 1;
  }
  enum Kind {
    NEW = 0;
    USED = 1;
  }
}
message Other {}
"#;

#[tokio::test]
async fn producers_find_migrated_schemas_with_references_in_their_own_spelling() {
    let (fake, _) = started(Flavour::Confluent).await;
    let reference = |name: &str, subject: &str| json!([{"name": name, "subject": subject, "version": 1}]);
    let schemas = [
        ("money", "AVRO", MONEY, json!([])),
        ("price", "AVRO", PRICE, reference("shop.common.Money", "money")),
        ("order", "AVRO", ORDER, reference("shop.Price", "price")),
        ("net", "JSON", r#"{"type": "number"}"#, json!([])),
        ("offer", "JSON", OFFER, reference("net.json", "net")),
        ("unit", "PROTOBUF", UNIT_PROTO, json!([])),
        ("item", "PROTOBUF", ITEM_PROTO, reference("unit.proto", "unit")),
    ];
    for (subject, schema_type, text, references) in &schemas {
        fake.store_verbatim(subject, schema_type, text);
        let mut store = fake.backup();
        let entry = store.subjects.get_mut(*subject).unwrap().get_mut(&1).unwrap();
        entry.references.clone_from(references.as_array().unwrap());
        fake.restore(store);
    }
    let workspace = back_up(&fake.url()).await;
    let server = Registry::start_with("canonical-hash", &[]).await;
    let apicurio = Plain::new(&server.url());

    workspace.expect(&restore(apicurio.url(), "--apply --accept-loss"), 0, "Restored 7 versions").await;

    let mut found = Vec::new();
    for (subject, schema_type, text, references) in &schemas {
        found.push(apicurio.lookup(subject, schema_type, &text.replace(' ', "  "), references).await);
    }
    assert_eq!(found, [Some(1); 7], "the version that each lookup finds");
}

async fn other_groups_and_named_versions_fail_only_the_backups_that_need_them(native: &Plain, url: &str) {
    let create = async |group: &str, name: &str, version: &str, text: String, references: Value| {
        let content = json!({"content": text, "contentType": "application/json", "references": references});
        let artifact = json!({"artifactId": name, "artifactType": "AVRO", "firstVersion": {"version": version, "content": content}});
        native.send(Method::POST, &format!("/groups/{group}/artifacts"), Some(artifact)).await.ok();
    };
    create("shared", "money", "1", record("Money", "amount:double"), json!([])).await;
    let reference = json!([{"groupId": "shared", "artifactId": "money", "version": "1", "name": "Money"}]);
    create("default", "invoices", "1", record("Invoice", "total:Money"), reference).await;
    create("default", "named", "1.0.0", record("Named", "id:int"), json!([])).await;

    for (subject, code, part) in [("invoices", 2, "shared/money"), ("named", 2, "1.0.0"), ("users", 0, "Backed up")] {
        Workspace::new().expect(&format!("backup --to {FILE} --subject {subject} {}", flags(url)), code, part).await;
    }
}

async fn original_text(registry: &Plain) -> Value {
    registry.version("money", 1).await.expect("it was restored")["schema"].clone()
}
