//! Namespaced installations, user roles, and the cost of a restart.

use serde_json::json;
use test_support::harness::workspace::{manifest, record};

use crate::operations::site::{Site, until_metric};

#[tokio::test]
async fn a_namespaced_installation_needs_no_cluster_rights() {
    let site = Site::new("namespaced", &["--set=rbac.namespaced=true"]).await;
    assert!(
        !site.api.helm(&["get", "manifest", "schema-registrar", "-n", site.name]).await.ok().contains("kind: Cluster")
    );
    let _operator = site.start(&["--namespaced", "--leader-elect"]).await;
    site.apply("a", "id:int").await;
    site.until("a", "InSync").await;
    let mut requests = site.api.audit_of("system:serviceaccount:namespaced:schema-registrar");
    // Every account may ask who it is.
    requests.retain(|request| request.resource != "selfsubjectreviews");
    assert!(
        !requests.is_empty() && requests.iter().all(|it| it.namespace == site.name && it.code != 403),
        "{requests:#?}"
    );
}

#[tokio::test]
async fn the_edit_role_covers_schemas_but_not_connections() {
    let site = Site::new("roles", &["--set=rbac.aggregate=true"]).await;
    let roles =
        site.kubectl("get clusterrole -l rbac.authorization.k8s.io/aggregate-to-edit=true -oname", "").await.ok();
    assert!(roles.contains("roles-schema-registrar-edit"));
    site.kubectl("create rolebinding dev --user=dev --clusterrole=roles-schema-registrar-edit", "").await.ok();
    site.kubectl("auth can-i create rregistry --as=dev", "").await.rejected();
    site.kubectl("auth can-i create rschema --as=dev", "").await.ok();
}

#[tokio::test]
async fn a_restart_reads_in_bulk_and_still_finds_drift() {
    let site = Site::new("restart", &[]).await;
    let all: Vec<_> =
        (0..260).map(|at| manifest(&format!("s{at}"), "", &record(&format!("R{at}"), "id:int"))).collect();
    site.kubectl("create -f-", &all.join("---\n")).await.ok();
    until_metric(&site.start(&[]).await, "reason=\"InSync\"", 260.0).await;
    site.fake.behind("POST", "/subjects/s7/versions", json!({"schema": record("R7", "id:long")}));
    site.fake.clear_log();
    let operator = site.start(&["--leader-elect"]).await;
    until_metric(&operator, "reconciles_total{kind=\"Schema\"", 260.0).await;
    site.until("s7", "Drifted").await;
    assert!(site.fake.log().len() < 40, "{:?}", site.fake.routes());
}
