//! `plan` and `apply` agree, and `apply` reports what it has written or left.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fault};
use test_support::harness::workspace::manifest;

use super::*;

const REGISTER: &str = "POST /subjects/{}/versions";

fn denial() -> Fault {
    Fault::Reply(Answer::error(403, 40301, "denied"))
}

impl Setting {
    fn commit_manifest(&self, settings: &str, fields: &str) {
        self.workspace.write("orders.yaml", manifest("orders", settings, &record("Order", fields)));
        self.workspace.commit();
    }

    async fn with_manifest(settings: &str) -> Setting {
        let setting = Setting::new().await;
        setting.commit_manifest(settings, A);
        setting.apply("--new-registry", 0, "1 new").await;
        setting
    }

    fn declare_loosening_entry(&self) {
        let spec = "urls: ['http://a'], levels: [{subjects: ['*'], compatibility: NONE, loosen: true}]";
        self.workspace.write("registry.yaml", resource("SchemaRegistry", "default", spec));
        self.workspace.commit();
    }
}

#[tokio::test]
async fn loosened_level_is_reported_although_the_registration_fails() {
    let setting = Setting::with_manifest("compatibility: FULL").await;
    setting.commit_manifest("compatibility: NONE", "id:int");
    setting.fake.fail(REGISTER, usize::MAX, denial());

    let output = setting.apply("", 2, "warning[LevelLoosened]").await;

    assert!(output.contains("changed the level from FULL to NONE"), "{output}");
}

#[tokio::test]
async fn levels_of_an_entry_are_reported_although_one_fails() {
    let setting = Setting::new().await;
    ["one", "two"].into_iter().for_each(|subject| setting.register(subject, "Order", A));
    setting.declare_loosening_entry();
    setting.fake.fail("PUT /config/{}", 1, denial());

    let output = setting.apply("--global", 2, "warning[LevelLoosened]").await;

    for subject in ["one", "two"] {
        assert_eq!(output.contains(&format!("~ {subject}: ")), setting.level(subject).is_some(), "{output}");
    }
}

#[tokio::test]
async fn emptied_metadata_is_a_revert() {
    let setting = Setting::with_manifest("schemaType: AVRO").await;
    setting.commit_manifest("metadata: {properties: {owner: x}}", A);
    setting.apply("", 0, "version 2").await;
    setting.commit_manifest("metadata: {properties: {}}", A);

    setting.plan("--against-git HEAD~1", 3, "1 changed").await;
    setting.apply("", 0, "version 3").await;
    setting.apply_without_writes("", 0, "").await;
}

#[rstest]
#[tokio::test]
async fn edit_on_top_of_another_clients_version_is_announced(#[values("", " --against-git HEAD~1")] base: &str) {
    let setting = Setting::with_history(&[A]).await;
    setting.register("orders-value", "Order", B);
    setting.commit_orders(C);

    setting.dry_run(base.trim(), 1, "NotAdopted").await;
    setting.apply_without_writes("", 1, "NotAdopted").await;
}

#[tokio::test]
async fn pull_request_that_is_behind_gets_no_refusal() {
    let setting = Setting::with_history(&[A, B]).await;
    setting.workspace.git("checkout --quiet -b topic HEAD~1");
    setting.commit_orders(C);
    assert!(!setting.plan("--against-git master", 3, "1 changed").await.contains("would refuse"));
}

#[tokio::test]
async fn dry_run_writes_nothing_and_moves_no_ref_in_any_job() {
    let setting = Setting::with_history(&[A]).await;
    setting.commit_orders(B);
    let mut command = setting.workspace.command(&as_dry_run(&setting.workspace, &setting.line("")));
    command.envs([("GITHUB_ACTIONS", "true"), ("GITHUB_EVENT_NAME", "pull_request")]);
    setting.fake.clear_log();

    let ran = test_support::harness::tools::run("schema-registrar", command, "").await;

    assert_eq!((ran.code, writes(&setting.fake)), (3, Vec::new()), "{}{}", ran.stdout, ran.stderr);
    assert!(!setting.workspace.0.join(".git/refs/applied").exists());
    setting.plan("--adopt", 2, "--applied-ref").await;
}

#[tokio::test]
async fn dry_run_of_a_hotfix_does_not_claim_to_loosen_the_level() {
    let setting = Setting::with_manifest("compatibility: BACKWARD").await;
    setting.commit_manifest("compatibility: FULL", A);
    setting.apply("", 0, "").await;
    setting.workspace.git("checkout --quiet -b hotfix HEAD~1");
    setting.commit_manifest("compatibility: BACKWARD", B);

    let planned = setting.dry_run("--against-git master", 3, "stays FULL").await;

    assert!(!planned.contains("LevelLoosened"), "{planned}");
    setting.apply("--against-git master", 0, "stays FULL").await;
    assert_eq!(setting.level("orders").as_deref(), Some("FULL"));
}

#[tokio::test]
async fn loosened_global_level_is_planned() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nglobalCompatibility: NONE");
    setting.workspace.commit();

    setting.dry_run("--global", 3, "loosens the global level from BACKWARD to NONE").await;
    assert_eq!(setting.level(""), None);
    setting.apply("--global", 0, "loosens the global level from BACKWARD to NONE").await;
    setting.dry_run("--global", 0, "0 warnings").await;
}

#[tokio::test]
async fn removal_that_hands_a_subject_to_a_loosening_entry_is_announced() {
    let setting = Setting::with_manifest("compatibility: FULL").await;
    setting.declare_loosening_entry();
    setting.workspace.remove("orders.yaml");

    setting.workspace.expect("check --against-git HEAD", 0, "from FULL to NONE").await;
    setting.workspace.commit();
    setting.apply("--global", 0, "FULL -> NONE").await;
}

#[tokio::test]
async fn refusal_says_that_a_colleagues_none_stays() {
    let setting = Setting::with_manifest("compatibility: FULL").await;
    setting.fake.behind("PUT", "/config/orders", json!({"compatibility": "NONE"}));
    setting.register("orders", "Order", "id:int");
    setting.apply_without_writes("", 1, r#"keeps "orders" at NONE instead of FULL"#).await;
}

#[tokio::test]
async fn reset_that_cannot_be_planned_is_an_error() {
    let setting = Setting::new().await;
    setting.register("orders", "Order", A);
    setting.workspace.write("orders.yaml", resource("SubjectConfig", "orders", "compatibility: NONE"));
    setting.workspace.write("registrar.yaml", "resetRemovedSettings: true");
    setting.workspace.write(
        "registry.yaml",
        resource("SchemaRegistry", "default", "urls: ['http://a'], resetRemovedSettings: true"),
    );
    setting.workspace.commit();
    setting.apply("", 0, "applied").await;
    setting.workspace.remove("orders.yaml");
    setting.workspace.commit();
    setting.plan("", 3, "would reset").await;

    setting.fake.fail("GET /config/{}", usize::MAX, Fault::Reply(Answer::error(500, 50001, "store")));

    setting.plan("", 2, "500").await;
}

#[tokio::test]
async fn reverted_text_with_other_metadata_is_another_clients_version() {
    let settings = "readyWhen: Registered\n  metadata: {properties: {owner: shop}}";
    let setting = Setting::with_manifest(settings).await;
    setting.commit_manifest(settings, B);
    setting.commit_manifest(settings, A);
    let body = json!({"schema": record("Order", B), "metadata": {"properties": {"owner": "other"}}});
    setting.fake.behind("POST", "/subjects/orders/versions", body);
    setting.commit_manifest(settings, "id:string c:int=0");

    setting.plan("--against-git HEAD~1", 1, "OverwritesForeign").await;
}

#[tokio::test]
async fn forbidden_revert_fails_the_run() {
    let setting = Setting::with_history(&[A, B]).await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\nreadyWhen: Registered");
    setting.commit_orders(A);
    setting.fake.fail(REGISTER, usize::MAX, denial());
    setting.apply("", 2, "RegistryUnauthorized").await;
}
