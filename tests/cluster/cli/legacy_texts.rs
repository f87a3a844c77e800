//! With and without a registry, the commands treat texts that are already registered as the operator does.

use rstest::rstest;
use test_support::fake::{Fake, Flavour};
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::plain::Plain;

const PROJECT: &str = "include: [.]\nsubject: '{stem}'\n";
const POLICY: &str = "policies: [{name: house, enforcement: Block, fieldNames: snake_case, \
    exceptions: [{subjects: [excepted], rule: fieldNames, reason: old}]}]";

/// Commits and registers each version in turn.
async fn deployed(keys: &str, versions: &[(&str, &str)]) -> (Workspace, Fake) {
    let fake = Fake::start(Flavour::Confluent).await;
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", format!("{PROJECT}{keys}"));
    for (subject, fields) in versions {
        let text = record("Order", fields);
        Plain::new(&fake.url()).register(subject, "AVRO", &text).await.ok();
        workspace.write(&format!("{subject}.avsc"), text);
        workspace.commit();
    }
    (workspace, fake)
}

#[rstest]
#[case::revert("orders", "id:int userId:int=0", true)]
#[case::revert_with_an_edit("orders", "id:int userId:int=0 a:int=0", false)]
#[case::retry_topic("retry", "id:int lastName:int=0", true)]
#[case::copy_of_a_replaced_version("retry", "id:int userId:int=0", false)]
#[case::copy_of_an_exception("retry", "zipCode:int", false)]
#[case::copy_as_a_later_version("orders", "id:int lastName:int=0", false)]
#[tokio::test]
async fn commands_agree_on_the_excuses_of_a_policy(#[case] subject: &str, #[case] fields: &str, #[case] passes: bool) {
    let versions = [
        ("orders", "id:int userId:int=0"),
        ("orders", "id:int"),
        ("users", "id:int lastName:int=0"),
        ("excepted", "zipCode:int"),
    ];
    let (workspace, fake) = deployed(POLICY, &versions).await;
    workspace.write(&format!("{subject}.avsc"), record("Order", fields));
    workspace.commit();

    let (code, part) = if passes { (0, "") } else { (1, "PolicyViolation") };
    workspace.expect("check --against-git HEAD~1", code, part).await;
    for command in ["check", "apply"] {
        workspace.expect(&format!("{command} --against-git HEAD~1 --registry {}", fake.url()), code, part).await;
    }
}

#[rstest]
#[case::addition("id:int a:int=0 b:int=0", 0, "version 3")]
#[case::drops_their_field("id:int b:int=0", 1, "not only an addition")]
#[tokio::test]
async fn if_additive_works_in_a_project_file(#[case] fields: &str, #[case] code: i32, #[case] part: &str) {
    let (workspace, fake) = deployed("adoption: IfAdditive", &[("orders", "id:int")]).await;
    Plain::new(&fake.url()).register("orders", "AVRO", &record("Order", "id:int a:int=0")).await.ok();
    workspace.write("orders.avsc", record("Order", fields));
    workspace.commit();

    workspace.expect(&format!("apply --catch-up --registry {}", fake.url()), code, part).await;
}
