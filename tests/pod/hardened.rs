//! The hardened values, from the installation to a new team's first schema.

use serde_json::{Value, json};
use test_support::harness::workspace::{manifest, record};
use test_support::harness::{TIMEOUT, chart, tools, until};

use crate::cluster::{Cluster, REGISTRY_URL};
use crate::source;

#[tokio::test]
async fn new_team_registers_a_schema_through_an_operator_that_reads_no_other_secret() {
    let cluster = Cluster::get().await;
    cluster.delete_earlier_resources().await;
    let values = format!("--values={}", source("examples/hardened/values.yaml").display());
    let operator = cluster.namespace(chart::NAME);
    // An API server's audience is its issuer by default, which differs between clusters.
    let discovery = operator.kubectl("get --raw=/.well-known/openid-configuration").await.ok();
    let issuer = discovery.parse::<Value>().unwrap()["issuer"].take();
    let second_token = format!("--set-json=serviceAccount.tokens[1]={}", json!({"name": "api", "audience": issuer}));
    cluster.install(&[&values, &second_token]).await;
    for namespace in ["kube-system", "kafka", "default"] {
        let question = format!("auth can-i get secrets --as={}", chart::USER);
        assert_eq!(cluster.namespace(namespace).kubectl(&question).await.stdout.trim(), "no", "{namespace}");
    }

    let [mut main, carts] = ["shared-registry", "team-schema"].map(|name| {
        let example = std::fs::read_to_string(source(&format!("examples/platform/{name}.yaml"))).unwrap();
        serde_saphyr::from_multiple::<Value>(&example).unwrap().swap_remove(0)
    });
    main["spec"]["urls"] = json!([REGISTRY_URL]);
    main["spec"]["auth"] = json!({"bearer": {"serviceAccountToken": "api"}});
    operator.apply(&main).await;
    let is_refused = |condition: &Value| condition["message"].to_string().contains("has the API server's audience");
    operator.until_condition("rcregistry/main", "to refuse the token", is_refused).await;
    main["spec"]["auth"] = json!({"bearer": {"serviceAccountToken": "registry"}});
    operator.apply(&main).await;
    operator.until_ready("rcregistry/main").await;

    // From here on, only a member of the team acts, with the built-in role edit.
    let shop = cluster.new_namespace("shop", "restricted").await;
    shop.kubectl("create rolebinding team --clusterrole=edit --user=developer").await.ok();
    let as_team = async |manifest: &str| {
        tools::kubectl(&cluster.kubeconfig, &["apply", "--namespace=shop", "--as=developer", "-f-"], manifest).await
    };
    let mut forgotten = carts.clone();
    forgotten["spec"].as_object_mut().unwrap().remove("registryRef");
    until("the team's role to take effect", TIMEOUT, async || {
        let applied = as_team(&forgotten.to_string()).await;
        (applied.code == 0).then_some(()).ok_or(applied.stderr)
    })
    .await;
    let has_reason = |reason: &'static str| move |condition: &Value| condition["reason"] == reason;
    shop.until_condition("rschema/shop.carts-value", "to miss its registry", has_reason("RegistryNotFound")).await;
    as_team(&carts.to_string()).await.ok();
    shop.until_ready("rschema/shop.carts-value").await;
    assert_eq!(cluster.read_registry("/subjects/shop.carts-value/versions").await, json!([1]));

    let shared = "registryRef: {kind: ClusterSchemaRegistry, name: main}";
    for (name, reason) in [("shop.carts-value", "Incompatible"), ("billing.invoices-value", "AccessDenied")] {
        as_team(&manifest(name, shared, &record("shop.Cart", "id:string owner:int"))).await.ok();
        shop.until_condition(&format!("rschema/{name}"), "to be refused", has_reason(reason)).await;
    }
    assert!(as_team(&main.to_string()).await.rejected().contains("forbidden"));

    let log = operator.kubectl("logs --selector=app.kubernetes.io/name=schema-registrar --tail=-1").await.ok();
    let mut warnings = log.lines().filter(|line| line.contains(r#""level":"WARN""#));
    assert!(log.contains(r#""resource":"shop.carts-value""#) && warnings.all(|it| it.contains("audience")), "{log}");
}
