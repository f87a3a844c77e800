//! `export` and `plan` agree with the operator.

use futures::{StreamExt, stream};
use serde_json::json;
use test_support::harness::workspace::{Workspace, manifest, record};

use crate::fixture::features::Feature;
use crate::fixture::stage::Stage;

pub fn flags(stage: &Stage<'_>) -> String {
    format!("--requests-per-second 5000 --timeout 120 --registry {}", stage.registry.url())
}

/// Applies the directory `out`.
async fn apply(stage: &Stage<'_>, workspace: &Workspace) {
    stage.kubectl(&format!("apply --server-side -f {}", workspace.0.join("out").display())).await;
}

#[tokio::test]
async fn an_exported_registry_is_adopted_without_a_write() {
    export_and_adopt(20).await;
}

pub async fn export_and_adopt(count: usize) {
    let (stage, it) = (Stage::new(&format!("export{count}")).await, Workspace::new());
    let (prefix, flags) = (&stage.namespace, flags(&stage));
    let money = format!("{prefix}-money");
    for fields in ["units:long", "units:long scale:int=0"] {
        stage.registry.register(&money, "AVRO", &record("shop.Money", fields)).await.ok();
    }
    let fill = async |at: usize| {
        let subject = format!("{prefix}{}{}", ["-a", "-A", "_a", "/../a"][at % 4], at / 4);
        let references = json!([{"name": "shop.Money", "subject": money, "version": 1 + at % 2}]);
        let json_schema = json!({"$schema": "http://json-schema.org/draft-07/schema#", "maxLength": at});
        let protobuf = format!("syntax = \"proto3\";\r\nmessage R{at} {{\tstring id = 1; }} ");
        let body = match at % 5 {
            0 => json!({"schema": record(&format!("R{at}"), "total:shop.Money"), "references": references}),
            1 => json!({"schemaType": "JSON", "schema": json_schema.to_string()}),
            2 => json!({"schemaType": "PROTOBUF", "schema": protobuf}),
            _ => json!({"schema": record(&format!("R{at}"), "on:string")}),
        };
        stage.registry.post(&subject, body).await.ok();
        if at % 10 == 3 {
            stage.registry.set_level(&subject, "FULL").await;
        }
    };
    stream::iter(1..count).for_each_concurrent(4, fill).await;

    it.expect(&format!("export -d out --subject {prefix}* {flags}"), 0, &format!("out: {count}.")).await;
    it.expect(&format!("plan out {flags}"), 0, &format!("{} unchanged", count + count / 10)).await;
    apply(&stage, &it).await;

    stage.until_all_are_ready(count + count / 10).await;
    assert_eq!(stage.writes().await, 0);
    it.expect(&format!("history {money} {flags}"), 0, "FULL_TRANSITIVE      satisfied").await;
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn export_includes_contexts_and_subject_settings() {
    let Some(stage) = Stage::with("export-settings", Feature::Settings).await else { return };
    let (it, flags, subject) = (Workspace::new(), flags(&stage), stage.subject("a"));
    let metadata = json!({"properties": {"owner": "shop"}});
    stage.registry.post(&subject, json!({"schema": record("A", "id:int"), "metadata": metadata})).await.ok();
    stage.registry.register(&format!(":.exported:{subject}"), "AVRO", &record("A", "id:long")).await.ok();
    stage.registry.put(&format!("/config/{subject}"), json!({"compatibility": "FULL", "validateFields": true})).await;

    it.expect(&format!("export -d out --subject *{subject} {flags}"), 0, "out: 2.").await;

    let exported = it.read(&format!("out/{subject}.yaml"));
    assert!(exported.contains("validateFields: true"), "{exported}");
    it.expect(&format!("plan {flags}"), 0, "3 unchanged").await;
    apply(&stage, &it).await;
    stage.until_all_are_ready(3).await;
    assert_eq!(stage.writes().await, 0);
    stage.end_without_vetting().await;
}

#[tokio::test]
async fn a_base_revision_shows_drift_since_an_export() {
    let (stage, it) = (Stage::new("export-drift").await, Workspace::new());
    let (flags, subject) = (flags(&stage), stage.subject("a"));
    let export = format!("export -d out --subject {subject} {flags}");
    stage.registry.register(&subject, "AVRO", &record("A", "id:int")).await.ok();
    it.expect(&export, 0, "out: 1.").await;
    it.commit();

    stage.registry.register(&subject, "AVRO", &record("A", "id:int n:int=0")).await.ok();

    it.expect(&export, 2, "add --force").await;
    it.expect(&format!("plan --against-git HEAD {flags}"), 1, "Drifted").await;
    assert_eq!(stage.registry.versions(&subject).await, [1, 2]);
    stage.end().await;
}

#[tokio::test]
async fn plan_predicts_what_the_operator_does() {
    let (stage, it) = (Stage::new("plan").await, Workspace::new());
    let (plan, subject) = (format!("plan {}", flags(&stage)), stage.subject("a"));
    for (fields, code, summary, versions) in [
        ("id:int", 3, "1 new", 1),
        ("id:int", 0, "1 unchanged", 1),
        ("id:long", 3, "1 changed", 2),
        ("id:string", 1, "1 rejected", 2),
    ] {
        let before = stage.registry.versions(&subject).await;
        it.write("out/a.yaml", manifest("a", &format!("subject: {subject}"), &record("A", fields)));
        it.expect(&plan, code, summary).await;
        assert_eq!(stage.registry.versions(&subject).await, before, "plan writes nothing");

        stage.apply(&stage.schema("a", &record("A", fields))).await;
        let (ready, reason) = if code == 1 { ("False", "Incompatible") } else { ("True", "InSync") };
        assert_eq!(stage.until_schema_is("a", ready, reason).await.latest(), Some(versions));
    }
    stage.end().await;
}

#[tokio::test]
async fn export_leaves_subjects_out_sets_a_drift_policy_and_names_what_it_discards() {
    let (stage, it) = (Stage::new("export-options").await, Workspace::new());
    for name in ["orders", "app-changelog"] {
        stage.registry.register(&stage.subject(name), "AVRO", &record("Exported", "id:int")).await.ok();
    }
    let export = format!("export -d out --subject {} --exclude *-changelog {}", stage.subject("*"), flags(&stage));

    it.expect(&format!("{export} --drift-policy Ignore"), 0, "out: 1.").await;

    assert!(it.read("out/export-options.orders.yaml").contains("driftPolicy: Ignore"));
    it.expect(&export, 2, "which would discard spec.driftPolicy of the Schema").await;
    it.expect(&format!("{export} --force"), 0, "discarded spec.driftPolicy of the Schema").await;
    stage.end().await;
}
