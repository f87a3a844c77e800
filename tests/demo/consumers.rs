//! The demo's steps with a rename: it is rejected without an alias, and with one it waits for the consumer.

use serde_json::json;

use super::shell::{Failure, Shell};
use super::steps::{apply, ready, reason, stalled};

const PRODUCER: &str = "examples/consumers/signups-value.yaml";
const CONSUMER: &str = "examples/consumers/invoicing.yaml";

pub async fn run(shell: &Shell) -> Result<(), Failure> {
    declare_consumer(shell).await?;
    lossy_rename(shell).await?;
    held_rename(shell).await?;
    update_consumer(shell).await
}

async fn declare_consumer(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step("A consumer declares what it reads", "The invoicing team deploys it beside its application.");
    apply(shell, "examples/consumers/").await?;
    shell.run(&ready("rschema/signups-value rconsumer/invoicing")).await?;
    let usage = shell.run("schema-registrar usage signups-value --cluster").await?;
    shell.screen.blank_line();
    let unread: Vec<_> =
        usage.lines().filter(|it| it.ends_with("unread")).filter_map(|it| it.split(' ').next()).collect();
    shell.check("only campaign has no declared reader", unread, vec!["campaign"])
}

async fn lossy_rename(shell: &Shell) -> Result<(), Failure> {
    shell.screen.start_recording();
    shell.screen.step(
        "A rename that loses data is rejected",
        "The registry would accept it, and readers would get an empty user id for every old record.",
    );
    shell.edit(PRODUCER, r#""user_id""#, r#""userId""#)?;
    apply(shell, PRODUCER).await?;
    shell.run(&stalled("rschema/signups-value")).await?;
    shell.run("kubectl get rschema signups-value --output=jsonpath={.status.conditions[0].message}").await?;
    shell.screen.stop_recording();
    shell.screen.blank_line();
    shell.check("Ready is False, LosesData", reason(&shell.object("rschema", "signups-value").await?), "LosesData")?;
    shell.check("signups-value still has one version", shell.versions("signups-value").await?, json!([1]))
}

async fn held_rename(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step(
        "The alias keeps the old values",
        "But the invoicing application knows only the old name, so the version waits for it.",
    );
    shell.edit(PRODUCER, r#""userId""#, r#""userId", "aliases": ["user_id"]"#)?;
    apply(shell, PRODUCER).await?;
    shell
        .run_silently(
            "kubectl wait --for=jsonpath={.status.conditions[0].reason}=BreaksConsumers --timeout=2m rschema/signups-value",
        )
        .await?;
    shell.run("kubectl get rschema signups-value --output=jsonpath={.status.conditions[0].message}").await?;
    shell
        .run_silently(
            "kubectl wait --for=jsonpath={.status.waitingChange.field}=user_id --timeout=2m rconsumer/invoicing",
        )
        .await?;
    shell.run("kubectl get rconsumer").await?;
    shell.screen.blank_line();
    shell.check(
        "Ready is False, BreaksConsumers",
        reason(&shell.object("rschema", "signups-value").await?),
        "BreaksConsumers",
    )?;
    shell.check("signups-value still has one version", shell.versions("signups-value").await?, json!([1]))
}

async fn update_consumer(shell: &Shell) -> Result<(), Failure> {
    shell
        .screen
        .step("The consumer is updated", "It now reads both names, so the waiting version registers by itself.");
    shell.edit(CONSUMER, r#""user_id""#, r#""userId", "aliases": ["user_id"]"#)?;
    apply(shell, CONSUMER).await?;
    shell.run(&ready("rschema/signups-value rconsumer/invoicing")).await?;
    shell
        .run_silently("kubectl wait --for=jsonpath={.status.latestVersion}=2 --timeout=2m rconsumer/invoicing")
        .await?;
    shell.run("kubectl get rschema/signups-value rconsumer/invoicing").await?;
    shell.screen.blank_line();
    shell.check("signups-value has versions 1 and 2", shell.versions("signups-value").await?, json!([1, 2]))
}
