//! The chart asks only for the rights that its values need, and can leave its account and roles to others.

use rstest::rstest;
use serde_json::{Value, json};
use test_support::fake::{Fake, Flavour};
use test_support::harness::{self, ApiServer, TIMEOUT, TokenVolume, chart as release, until};

use crate::chart::{RELEASED, chart, container, rendered, the};
use crate::fixture::control_planes::turn;
use crate::fixture::orders::V1;
use crate::fixture::stage::Stage;
use crate::fixture::world::World;

const ROOT: &str = env!("CARGO_MANIFEST_DIR");

fn hardened() -> String {
    format!("--values={ROOT}/examples/hardened/values.yaml")
}

async fn until_secrets_are_readable(server: &ApiServer, namespace: &str, expected: &str) {
    let (account, namespace) = (format!("--as={}", release::USER), format!("--namespace={namespace}"));
    until(&format!("can-i to answer {expected} for {namespace}"), TIMEOUT, async || {
        let answer = server.kubectl(&["auth", "can-i", "get", "secrets", &account, &namespace], "").await.stdout;
        (answer.trim() == expected).then_some(()).ok_or(answer)
    })
    .await;
}

#[rstest]
#[case::defaults(&[], "demo-schema-registrar", true)]
#[case::named(&["--set=serviceAccount.name=own"], "own", true)]
#[case::existing(&["--set=serviceAccount.create=false,serviceAccount.name=own"], "own", false)]
#[case::of_the_namespace(&["--set=serviceAccount.create=false"], "default", false)]
#[tokio::test]
async fn pods_and_bindings_use_the_chosen_account(
    #[case] flags: &[&str],
    #[case] name: &str,
    #[case] is_created: bool,
) {
    let documents = rendered(flags).await;

    assert_eq!(the("Deployment", &documents)["spec"]["template"]["spec"]["serviceAccountName"], name);
    for binding in ["RoleBinding", "ClusterRoleBinding"] {
        assert_eq!(the(binding, &documents)["subjects"][0]["name"], name);
    }
    let accounts = documents.iter().filter(|document| document["kind"] == "ServiceAccount");
    let names: Vec<_> = accounts.map(|account| &account["metadata"]["name"]).collect();
    assert_eq!(names, if is_created { vec![name] } else { vec![] });
}

#[tokio::test]
async fn no_role_is_created_on_request() {
    let documents = rendered(&[&hardened(), "--set=rbac.create=false"]).await;
    assert!(documents.iter().all(|document| document["apiVersion"] != "rbac.authorization.k8s.io/v1"));
}

#[tokio::test]
async fn tokens_are_projected_where_the_operator_reads_them() {
    let documents = rendered(&[&hardened()]).await;

    let volume = &the("Deployment", &documents)["spec"]["template"]["spec"]["volumes"][0];
    let token = json!({"path": "registry", "audience": "schema-registry", "expirationSeconds": 3600});
    assert_eq!(volume["projected"]["sources"], json!([{"serviceAccountToken": token}]));
    let mount = &container(&documents)["volumeMounts"][0];
    let flag = json!(format!("--token-dir={}", mount["mountPath"].as_str().unwrap()));
    assert!(mount["name"] == volume["name"] && container(&documents)["args"].as_array().unwrap().contains(&flag));
}

#[tokio::test]
async fn hardened_operator_reads_only_its_own_secrets_and_is_never_forbidden() {
    let (world, fake) = (World::lease_and_discard("hardened").await, Fake::start(Flavour::Confluent).await);
    let upgrade = ["upgrade", release::NAME, &chart(), "--namespace", release::NAME, &hardened()];
    let notes = world.server.helm(&upgrade).await.ok();
    for (namespace, expected) in [("kube-system", "no"), ("default", "no"), (release::NAME, "yes")] {
        until_secrets_are_readable(&world.server, namespace, expected).await;
    }
    let volume = TokenVolume::new("hardened-tokens");
    volume.issue(&world.server, "registry", &["schema-registry"]).await;
    let flags = ["--deny-namespaced-registries", "--leader-elect", &volume.flag()];
    world.restart_operator_with(&flags, &[("POD_NAMESPACE", release::NAME)]).await;
    let stage = Stage::bare(&world, "hardened", &fake.url()).await;

    // The registry that the chart's notes name, with a token and a Secret. They have no other sample.
    let example = "examples/platform/shared-registry.yaml";
    assert!(
        notes.contains(example) && !notes.contains("kind: ClusterSchemaRegistry\n") && !notes.contains("Observe"),
        "{notes}"
    );
    let text = std::fs::read_to_string(format!("{ROOT}/{example}")).unwrap();
    let mut main: Value = serde_saphyr::from_multiple(&text).unwrap().swap_remove(0);
    assert_eq!(main["kind"], "ClusterSchemaRegistry");
    let own = |line: &str| format!("{line} --namespace={}", release::NAME);
    stage.kubectl(&own("create secret generic gateway --from-literal=key=value")).await;
    stage.kubectl(&own("label secret gateway schemaregistrar.dev/credentials=true")).await;
    main["spec"]["urls"] = json!([fake.url()]);
    main["spec"]["auth"] = json!({"bearer": {"serviceAccountToken": "registry"}});
    main["spec"]["headers"] = json!([{"name": "X-Key", "secretKeyRef": {"name": "gateway", "key": "key"}}]);
    stage.apply(&main).await;

    let reference = json!({"kind": "ClusterSchemaRegistry", "name": "main"});
    stage.apply_config_map("schemas", json!({"orders": V1})).await;
    let from_file = json!({"configMapKeyRef": {"name": "schemas", "key": "orders"}});
    let schema = json!({"registryRef": reference, "subject": stage.subject("orders"), "schemaFrom": from_file});
    stage.apply(&stage.resource("Schema", "orders", schema)).await;
    stage.apply_config("orders", json!({"registryRef": reference, "compatibility": "FULL_TRANSITIVE"})).await;
    stage
        .apply(&stage.consumer("reader", json!({"registryRef": reference, "schema": V1, "pods": {"selector": {}}})))
        .await;
    stage.until_version("orders", 1).await;
    stage.until_config_is("orders", "True", "InSync").await;
    stage.until_consumer_is("reader", "True", "Readable").await;
    stage.delete("SubjectConfig", "orders").await;

    // A team's own connection is denied before its Secret is read.
    let backup = json!({"url": "s3://backups", "endpoint": "http://127.0.0.1:1", "secretRef": {"name": "own"}});
    stage.connect(json!({"auth": {"basic": {"secretRef": {"name": "own"}}}, "backup": backup})).await;
    stage.until_registry_is("default", "False", "AccessDenied").await;
    stage.end().await;
}

/// `--reuse-values` keeps the defaults of the chart that was installed first.
#[tokio::test]
async fn values_without_the_keys_of_this_chart_stop_the_upgrade() {
    for unset in ["--set=serviceAccount=null", "--set=rbac=null", "--set=rbac.create=null", "--set=replicaCount=null"] {
        let error = harness::helm_offline(&["template", "demo", &chart(), unset]).await.stderr;
        assert!(error.contains("upgrade with --reset-then-reuse-values"), "{unset}: {error}");
    }
}

#[tokio::test]
async fn upgrade_with_reused_values_keeps_the_account_with_narrow_rights() {
    let _turn = turn().await;
    let server = ApiServer::start("chart-reuse").await;
    let same_image = "--set=image.tag=0.8.0";
    let helm = async |command: &str, chart: &str, flags: &[&str]| {
        server.helm(&[&[command, release::NAME, chart, "--namespace", release::NAME], flags].concat()).await.ok()
    };
    let objects = async || {
        let kinds = "serviceaccount,role,rolebinding,clusterrole,clusterrolebinding,deployment";
        let selector = "--selector=app.kubernetes.io/instance=schema-registrar";
        let pod = "--output=jsonpath={range .items[*]}{.kind}{.metadata.name}{.subjects}{.spec.template}{end}";
        server.kubectl(&["get", kinds, selector, "--all-namespaces", pod], "").await.ok()
    };
    helm("install", RELEASED, &["--create-namespace", "--set=denyNamespacedRegistries=true"]).await;
    until_secrets_are_readable(&server, "kube-system", "no").await;
    let before = objects().await;

    helm("upgrade", &chart(), &["--reuse-values", same_image]).await;

    assert_eq!(objects().await, before);
    until_secrets_are_readable(&server, "kube-system", "no").await;
    until_secrets_are_readable(&server, release::NAME, "yes").await;

    for guide in [include_str!("../../../docs/guides/upgrade.md"), include_str!("../../../docs/guides/production.md")] {
        let command = guide.lines().find(|line| line.starts_with("helm upgrade")).unwrap();
        let about_values = command.split(' ').filter(|word| word.ends_with("-values"));
        helm("upgrade", &chart(), &about_values.chain([same_image]).collect::<Vec<_>>()).await;
        assert_eq!(objects().await, before, "this has dropped the values: {command}");
    }
}
