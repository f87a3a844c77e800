//! Flux's library on the example repository, and Argo CD's actions. The cluster suite checks health on every status.

use serde_json::{Value, json};

use crate::harness::{Output, argocd, go, programs, tools};
use crate::site::{ROOT, Site};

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
        flux(&site, "prune", include_str!("../../crds/schemas.schemaregistrar.dev.yaml"))
            .await
            .ok()
            .contains("skipped")
    );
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
            site.fake.behind(
                "POST",
                "/subjects/a/versions",
                json!({"schema": crate::harness::workspace::record("R", "id:long")}),
            );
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
async fn the_scripts_pass_luacheck() {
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
