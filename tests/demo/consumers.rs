//! The demo's steps with a consumer: a rename is held, the consumer is updated, and the version registers.

use serde_json::json;

use super::readme;
use super::shell::{Failure, Shell};
use super::steps::{apply, ready, reason, stalled};

const PRODUCER: &str = "examples/consumers/signups-value.yaml";
const CONSUMER: &str = "examples/consumers/invoicing.yaml";

pub async fn tell(shell: &Shell) -> Result<(), Failure> {
    declared(shell).await?;
    held(shell).await?;
    released(shell).await
}

async fn declared(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step("A consumer declares what it reads", "The invoicing team deploys it beside its application.");
    apply(shell, "examples/consumers/").await?;
    shell.run(&ready("rschema/signups-value rconsumer/invoicing")).await?;
    let usage = shell.run("schema-registrar usage signups-value --cluster").await?;
    shell.screen.gap();
    let unread: Vec<_> =
        usage.lines().filter(|it| it.ends_with("unread")).filter_map(|it| it.split(' ').next()).collect();
    shell.check("only campaign has no declared reader", unread, vec!["campaign"])
}

async fn held(shell: &Shell) -> Result<(), Failure> {
    shell.screen.step(
        "The same kind of rename is held",
        "The registry would accept it, and invoicing would read empty user ids.",
    );
    shell.edit(PRODUCER, r#""user_id""#, r#""userId""#)?;
    apply(shell, PRODUCER).await?;
    shell.run(&stalled("rschema/signups-value")).await?;
    let message =
        shell.run("kubectl get rschema signups-value --output=jsonpath={.status.conditions[0].message}").await?;
    shell
        .quietly("kubectl wait --for=jsonpath={.status.waitingChange.field}=user_id --timeout=2m rconsumer/invoicing")
        .await?;
    shell.run("kubectl get rconsumer").await?;
    shell.screen.gap();
    shell.check(
        "Ready is False, BreaksConsumers",
        reason(&shell.object("rschema", "signups-value").await?),
        "BreaksConsumers",
    )?;
    shell.check("signups-value still has one version", shell.versions("signups-value").await?, json!([1]))?;
    shell.check(
        "README.md shows the same",
        readme::differs_from("A change that the level accepts", &[&message])?,
        Vec::new(),
    )
}

async fn released(shell: &Shell) -> Result<(), Failure> {
    shell
        .screen
        .step("The consumer is updated", "It now reads both names, so the waiting version registers by itself.");
    shell.edit(CONSUMER, r#""user_id""#, r#""userId", "aliases": ["user_id"]"#)?;
    apply(shell, CONSUMER).await?;
    shell.run(&ready("rschema/signups-value rconsumer/invoicing")).await?;
    shell.quietly("kubectl wait --for=jsonpath={.status.latestVersion}=2 --timeout=2m rconsumer/invoicing").await?;
    shell.run("kubectl get rschema/signups-value rconsumer/invoicing").await?;
    shell.screen.gap();
    shell.check("signups-value has versions 1 and 2", shell.versions("signups-value").await?, json!([1, 2]))
}
