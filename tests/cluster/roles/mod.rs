//! Each task works with the role that the manual's table of rights names. With a smaller role, the missing right is named.
//!
//! Apicurio is real. Karapace is a fake that is verified against a recording of these scenarios, and the rights of
//! Confluent and Redpanda are emulated.

pub mod accounts;
mod commands;
mod operator;

use test_support::fake::Flavour;

use self::accounts::SecuredRegistry;

#[rstest::rstest]
#[case::confluent(Flavour::Confluent)]
#[case::redpanda(Flavour::Redpanda)]
#[case::karapace(Flavour::Karapace)]
#[case::apicurio(Flavour::Apicurio)]
#[tokio::test]
async fn each_task_needs_only_its_documented_role(#[case] product: Flavour) {
    let registry = SecuredRegistry::start(product).await;
    commands::play(&registry).await;
    operator::play(&registry).await;
    registry.save_recording().await;
}
