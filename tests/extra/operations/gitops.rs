//! Flux's library on the example repository, and Argo CD's actions. The cluster suite checks health on every status.

use serde_json::{Value, json};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{Output, argocd, go, programs, tools, until};

use crate::operations::site::{ROOT, Site, TIMEOUT};

async fn flux(site: &Site, verb: &str, manifests: &str) -> Output {
    let mut command = std::process::Command::new(go::flux());
    command.arg(site.api.admin()).arg(verb);
    tools::run("flux", command, manifests).await
}

#[rstest::rstest]
#[case("staging", "BACKWARD")]
#[case("production", "FULL_TRANSITIVE")]
#[tokio::test]
async fn flux_applies_and_awaits_an_overlay(#[case] name: &'static str, #[case] level: &str) {
    let site = Site::new(name, &[]).await;
    site.kubectl("delete rregistry default", "").await.ok();
    let _operator = site.start(&[]).await;
    let built = site.api.kubectl(&["kustomize", &format!("{ROOT}/examples/gitops/{name}")], "").await.ok();
    let built = built.replace(&format!("http://registry.{name}:8081"), &site.fake.url());
    flux(&site, "apply", &built).await.ok();
    assert_eq!(site.fake.backup().setting("orders-value", "compatibility"), level);
    assert_eq!(flux(&site, "apply", &built).await.ok().matches("unchanged").count(), 3);
    assert!(flux(&site, "apply", &built.replace("string", "int")).await.rejected().contains("Failed"));
    assert!(
        flux(&site, "prune", include_str!("../../../crds/schemas.schemaregistrar.dev.yaml"))
            .await
            .ok()
            .contains("skipped")
    );
}

/// A Schema with its namespace, which Flux's library does not default.
fn schema(site: &Site, name: &str, field: &str, fields: &str) -> String {
    manifest(&format!("{name}, namespace: {}", site.name), field, &record("R", fields))
}

/// This is the behaviour that `check` and the description of `deletionPolicy` warn of.
#[tokio::test]
async fn a_typo_runs_the_deletion_policy_only_under_flux_force() {
    let site = Site::new("flux-force", &[]).await;
    let _operator = site.start(&[]).await;
    flux(&site, "apply", &schema(&site, "a", "deletionPolicy: HardDelete", "id:int")).await.ok();
    let misspelt = schema(&site, "a", "deletionPolicy: HardDelete\n  compatibility: FUL", "id:int");

    flux(&site, "apply", &misspelt).await.rejected();
    assert_eq!(site.kubectl("get rschema a -ojsonpath={.metadata.deletionTimestamp}", "").await.ok(), "");

    flux(&site, "force", &misspelt).await.rejected();
    let is_deleted = async || site.fake.backup().subjects.is_empty().then_some(()).ok_or("it exists");
    until("the subject to be deleted", TIMEOUT, is_deleted).await;
}

#[tokio::test]
async fn flux_keeps_the_annotation_of_the_printed_command_and_removes_a_plain_one() {
    let site = Site::new("flux-annotations", &[]).await;
    site.kubectl("delete rregistry default", "").await.ok();
    let _operator = site.start(&[]).await;
    let registry = json!({
        "apiVersion": "schemaregistrar.dev/v1alpha1", "kind": "SchemaRegistry",
        "metadata": {"name": "default", "namespace": site.name}, "spec": {"urls": [site.fake.url()]},
    });
    flux(&site, "apply", &registry.to_string()).await.ok();
    let empty = site.fake.backup();
    site.apply("old", "id:int").await;
    site.until("old", "InSync").await;
    site.fake.restore(empty);
    site.apply("new", "id:long").await;
    site.until("new", "RegistryIdentityChanged").await;
    let advice = test_support::harness::until("the registry's advice", test_support::harness::TIMEOUT, async || {
        let line = r#"get rregistry default -ojsonpath={.status.conditions[?(@.type=="IdsIntact")].message}"#;
        let message = site.kubectl(line, "").await.ok();
        if message.contains("deleted-ids") { Ok(message) } else { Err(message) }
    })
    .await;
    let (_, printed) = advice.rsplit_once("kubectl ").unwrap();

    site.kubectl(printed, "").await.ok();
    site.kubectl("annotate rregistry default plain=1", "").await.ok();
    site.until("new", "InSync").await;
    flux(&site, "apply", &registry.to_string()).await.ok();

    let annotations = site.kubectl("get rregistry default -ojsonpath={.metadata.annotations}", "").await.ok();
    assert_eq!(annotations, r#"{"schemaregistrar.dev/deleted-ids":"1"}"#);
}

#[tokio::test]
async fn argo_actions_pause_resume_and_reconcile() {
    let site = Site::new("argo", &[]).await;
    let _operator = site.start(&[]).await;
    site.apply("a", "id:int").await;
    let mut object = [site.until("a", "InSync").await];
    let actions: Value = serde_saphyr::from_str(&argocd::customization("actions", "ClusterSchemaRegistry")).unwrap();
    for (name, reason, health) in
        [("pause", "Paused", "Suspended"), ("resume", "InSync", "Healthy"), ("reconcile", "Drifted", "Degraded")]
    {
        if name == "reconcile" {
            site.fake.behind("POST", "/subjects/a/versions", json!({"schema": record("R", "id:long")}));
        }
        assert_eq!(argocd::run(actions["discovery.lua"].as_str().unwrap(), &object).await[0][name]["disabled"], false);
        let action = actions["definitions"].as_array().unwrap().iter().find(|it| it["name"] == name).unwrap();
        let annotations =
            argocd::run(action["action.lua"].as_str().unwrap(), &object).await[0]["metadata"]["annotations"].take();
        site.kubectl(
            "patch rschema a --type=merge --patch-file=/dev/stdin",
            &json!({"metadata": {"annotations": annotations}}).to_string(),
        )
        .await
        .ok();
        object = [site.until("a", reason).await];
        assert_eq!(argocd::run(&argocd::customization("health", "Schema"), &object).await[0]["status"], health);
    }
}

#[tokio::test]
async fn argo_cd_scripts_pass_luacheck() {
    let Some(luacheck) = programs::on_path("luacheck") else { return programs::skip("luacheck is not installed") };
    let actions: Value = serde_saphyr::from_str(&argocd::customization("actions", "Schema")).unwrap();
    let health = json!(argocd::customization("health", "Schema"));
    for script in actions["definitions"]
        .as_array()
        .unwrap()
        .iter()
        .map(|it| &it["action.lua"])
        .chain([&actions["discovery.lua"], &health])
    {
        let mut command = std::process::Command::new(&luacheck);
        command.args(["-", "--std", "lua51", "--globals", "obj"]);
        tools::run("luacheck", command, script.as_str().unwrap()).await.ok();
    }
}
