//! The operator backs up to S3, and the manual's Job restores a wiped registry from there.

use serde_json::json;
use test_support::harness::{TIMEOUT, chart, until};

use crate::cluster::{Cluster, Namespace, REGISTRY_URL};

const STORE_URL: &str = "http://store.kafka:9000";

/// The Job of the recovery guide, with this cluster's addresses.
fn restore_job(image: &str) -> String {
    let guide = include_str!("../../docs/guides/recovery.md");
    let job = guide.split("```").find_map(|block| block.strip_prefix("yaml").filter(|yaml| yaml.contains("kind: Job")));
    let job = job.expect("the guide has a Job");
    let published = job.lines().find_map(|line| line.trim().strip_prefix("image: ")).expect("the Job has an image");
    assert!(published.ends_with(concat!("/schema-registrar:", env!("CARGO_PKG_VERSION"))), "{published}");
    job.replace(published, image)
        .replace("https://minio.example.com", STORE_URL)
        .replace("https://registry.example.com", REGISTRY_URL)
}

/// Runs the Job, which must end with this condition, and deletes it. Returns its log.
async fn run_job(team: &Namespace<'_>, manifest: &str, expected: &str) -> String {
    team.apply(manifest).await;
    let conditions = until("the Job to end", TIMEOUT, async || {
        let conditions = team.get("job/restore", ".status.conditions[*].type").await;
        if conditions.is_empty() { Err("it is running") } else { Ok(conditions) }
    })
    .await;
    let log = team.kubectl("logs job/restore").await.ok();
    assert!(conditions.contains(expected), "{log}");
    team.kubectl("delete job/restore").await.ok();
    log
}

#[tokio::test]
async fn restore_job_brings_back_the_ids_of_a_wiped_registry() {
    let cluster = Cluster::get().await;
    cluster.install(&[]).await;
    let team = cluster.team("backup").await;
    team.register("id:int").await;
    let id = team.register("id:int note:int=0").await["id"].clone();
    let keys = "--from-literal=AWS_ACCESS_KEY_ID=test-key --from-literal=AWS_SECRET_ACCESS_KEY=test-secret";
    team.kubectl(&format!("create secret generic backup-store {keys}")).await.ok();
    team.kubectl("label secret backup-store schemaregistrar.dev/credentials=true").await.ok();
    team.kubectl("create secret generic registry --from-literal=username=a --from-literal=password=b").await.ok();
    let backup =
        json!({"url": "s3://backups/registry-prod", "endpoint": STORE_URL, "secretRef": {"name": "backup-store"}});
    team.connect(json!({"urls": [REGISTRY_URL], "backup": backup})).await;
    team.until_condition("rregistry/default", "to be backed up", |condition| {
        condition["type"] == "BackedUp" && condition["status"] == "True"
    })
    .await;

    let servers = cluster.namespace("kafka");
    servers.kubectl("delete pod --selector=app=schema-registry").await.ok();
    servers.kubectl("rollout status deployment/schema-registry --timeout=150s").await.ok();
    assert_eq!(cluster.read_registry("/subjects").await, json!([]));

    let operator = cluster.namespace(chart::NAME);
    let image = operator.get("deployment/schema-registrar", ".spec.template.spec.containers[0].image").await;
    let job = restore_job(&image);
    let plan = run_job(&team, &job, "Fail").await;
    assert!(plan.contains("Nothing was written"), "{plan}");
    run_job(&team, &job.replace("args: [restore,", "args: [restore, --apply,"), "Success").await;

    assert_eq!(cluster.read_registry("/subjects/backup/versions/2").await["id"], id);
    assert_eq!(team.register("id:int note:int=0 more:int=0").await["latestVersion"], 3);
}
