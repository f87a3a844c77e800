//! Installing, connecting and uninstalling.

use std::process::Command;

use serde_json::{Value, json};
use test_support::harness::{Output, Pki, TIMEOUT, chart, programs, tools, until};

use crate::cluster::Cluster;

fn has_message(part: &str) -> impl Fn(&Value) -> bool {
    move |condition| condition["message"].as_str().is_some_and(|message| message.contains(part))
}

async fn run_script(cluster: &Cluster, commands: &str) -> Output {
    let mut shell = Command::new("sh");
    let script = format!("PATH=${{0%/*}}:$PATH\n{commands}");
    shell.args(["-ec", &script]).arg(programs::kubernetes().kubectl).env("KUBECONFIG", &cluster.kubeconfig);
    tools::run("sh", shell, "").await
}

#[tokio::test]
async fn commands_that_helm_prints_work_as_printed_under_restricted() {
    let cluster = Cluster::get().await;
    let printed = cluster.install(&[]).await;
    let (_, notes) = printed.split_once("NOTES:").expect("Helm prints the notes");
    let is_command = |paragraph: &&str| paragraph.trim_start().starts_with("kubectl ");
    let commands: Vec<&str> = notes.split("\n\n").filter(is_command).collect();
    assert_eq!(commands.len(), 3, "{notes}");

    run_script(cluster, &commands.join("\n")).await.ok();

    cluster.namespace("default").until_ready("rregistry/default").await;
}

#[tokio::test]
async fn following_the_messages_leads_from_a_short_name_to_a_tls_connection() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("tls").await;

    team.connect(json!({"urls": ["https://schema-registry:8443/apis/ccompat/v7"]})).await;
    team.until_condition("rregistry/default", "to suggest a longer name", has_message("NAME.NAMESPACE")).await;

    team.connect(json!({"urls": ["https://misspelt.kafka:8443/apis/ccompat/v7"]})).await;
    team.until_condition("rregistry/default", "to blame the name", has_message("check the host name")).await;

    let urls = ["https://schema-registry.kafka:8443/apis/ccompat/v7"];
    team.connect(json!({"urls": urls})).await;
    team.until_condition("rregistry/default", "to ask for a CA", has_message("set spec.tls.caRef")).await;

    let files = json!({"ca.crt": cluster.pki.ca()});
    team.apply(json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "ca"}, "data": files})).await;
    team.connect(json!({"urls": urls, "tls": {"caRef": {"kind": "ConfigMap", "name": "ca"}}})).await;
    team.register("id:int").await;
    assert_eq!(cluster.read_registry("/subjects/tls/versions").await, json!([1]));
}

#[tokio::test]
async fn uninstall_keeps_the_schemas_and_leaves_no_lease() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("uninstall").await;
    team.register("id:int").await;

    tools::helm(&cluster.kubeconfig, &["uninstall", chart::NAME, "--namespace", chart::NAME]).await.ok();

    until("the namespace to be empty", TIMEOUT, async || {
        let left = cluster.namespace(chart::NAME).kubectl("get pods,leases --output=name").await.ok();
        left.is_empty().then_some(()).ok_or(left)
    })
    .await;
    assert_eq!(cluster.read_registry("/subjects/uninstall/versions").await, json!([1]));
    assert_eq!(team.get("rschema/uninstall", ".status.latestVersion").await, "1");
    cluster.install(&[]).await;
    assert_eq!(team.register("id:int note:int=0").await["latestVersion"], 2);
}

/// OpenShift assigns a user that the image does not know.
#[tokio::test]
async fn operator_works_as_an_arbitrary_user() {
    let cluster = Cluster::get().await;
    cluster.install(&["--set=runAsUser=1000680000"]).await;

    let team = cluster.team("any-user").await;
    team.register("id:int").await;

    let users = cluster.namespace(chart::NAME).get("pods", ".items[*].spec.securityContext.runAsUser").await;
    assert_eq!(users, "1000680000 1000680000");
}

#[tokio::test]
async fn check_in_the_notes_shows_whether_the_webhook_is_reached() {
    let cluster = Cluster::get().await;
    let webhook = "--set=webhook.enabled=true,webhook.secretName=webhook,webhook.port=10250";
    let other_ca = Pki::new();
    for (ca, answer) in
        [(other_ca.ca(), "certificate signed by unknown authority"), (cluster.pki.ca(), "spec.schema is invalid")]
    {
        let printed = cluster.install(&[webhook, &format!("--set-literal=webhook.caBundle={ca}")]).await;
        let check = printed.split("\n\n").find(|paragraph| paragraph.contains("--dry-run=server")).expect("the check");

        until(answer, TIMEOUT, async || {
            let stderr = run_script(cluster, check).await.stderr;
            stderr.contains(answer).then_some(()).ok_or(stderr)
        })
        .await;
    }
}
