//! `apply` binds a tenant's Schema to a shared registry, as `check` does.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use super::*;

#[rstest]
#[case::access_rules("allow: {levels: [FULL]}}]", "compatibility: NONE", "", "AccessDenied")]
#[case::level_outside_the_path("}], global: {compatibility: FULL}", "schemaType: AVRO", "app", "not FULL")]
#[tokio::test]
async fn shared_registry_rejects(#[case] rules: &str, #[case] field: &str, #[case] more: &str, #[case] part: &str) {
    let setting = tenant().await;
    share(&setting, rules);
    setting.workspace.write("app/orders.yaml", manifest("orders", field, &record("Order", "id:long")));
    setting.workspace.commit();

    setting.apply_without_writes(more, 1, part).await;
}

#[tokio::test]
async fn global_level_of_an_undeployed_resource_is_not_written() {
    let setting = tenant().await;
    share(&setting, "}], global: {compatibility: NONE}");
    setting.workspace.write("app/kustomization.yaml", "resources: [orders.yaml, registry.yaml]\n");
    setting.workspace.write("app/orders.yaml", manifest("orders", "schemaType: AVRO", &record("Order", "id:string")));
    setting.workspace.commit();

    setting.apply_without_writes("--global", 1, "not BACKWARD").await;
}

async fn tenant() -> Setting {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [app]\n");
    setting.workspace.write("app/registry.yaml", resource("SchemaRegistry", "default", "urls: ['http://a']"));
    setting.workspace.write("app/orders.yaml", manifest("orders", "schemaType: AVRO", &record("Order", "id:int")));
    setting.workspace.commit();
    setting.apply("--new-registry", 0, "registered").await;
    setting
}

/// `rest` continues the spec within its only access rule.
fn share(setting: &Setting, rest: &str) {
    let spec = format!("urls: ['http://a'], access: [{{namespaceSelector: {{}}, {rest}");
    setting.workspace.write("platform/main.yaml", resource("ClusterSchemaRegistry", "main", &spec));
}
