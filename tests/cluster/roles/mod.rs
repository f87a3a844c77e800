//! Each task works with the role that the manual's table of rights names. With a smaller role, the missing right is named.
//!
//! Apicurio is real. Karapace is a fake that is verified against a recording of these scenarios, and the rights of
//! Confluent and Redpanda are emulated.
//!
//! After changing the requests of these scenarios, record them on a newly started Karapace. Its auth file needs four
//! users with the password `secret`: `reader` with Read on `Subject:team-.*`, `writer` and `owner` with Write on it,
//! and `administrator` with Write on `.*`.
//!
//! ```text
//! ROLES_KARAPACE_URL=http://localhost:8082 cargo test --test cluster roles::
//! ```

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
