//! Compares a Schema's data contract with stored versions. Makes no request if the Schema declares none.

use serde_json::json;

use super::target::Target;
use crate::api::SchemaSpec;
use crate::reconcile::error::RegistryFailure;
use crate::registry::contract::{Contract, completed, matches};
use crate::schema::Version;

pub fn declared(spec: &SchemaSpec) -> Contract {
    let all = [("metadata", json!(spec.metadata)), ("ruleSet", json!(spec.rule_set))];
    all.into_iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| (key.to_owned(), value)).collect()
}

/// The contract of a version, relative to the declared one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Match {
    Equal,
    /// The registry has no data contracts.
    Unsupported,
    /// Equal except that it has no rules. Confluent's community edition drops them.
    WithoutRules,
    Different,
}

pub async fn compare(target: &Target, version: Version) -> Result<Match, RegistryFailure> {
    let (connection, mut declared) = (&target.session.connection, target.contract.clone());
    if declared.is_empty() || !connection.client.has_settings() {
        return Ok(if matches(&declared, &Contract::new(), &Default::default()) {
            Match::Equal
        } else {
            Match::Unsupported
        });
    }
    let stored = connection.track(connection.client.contract(&target.subject, version).await)?;
    let settings = connection.track(connection.client.effective_settings(&target.subject).await)?;
    if matches(&declared, &stored, &settings) {
        return Ok(Match::Equal);
    }
    declared.retain(|key, _| key != "ruleSet" || stored.contains_key(key));
    Ok(if matches(&declared, &stored, &settings) { Match::WithoutRules } else { Match::Different })
}

/// The contract for a register request. Empty for registries without contracts, some of which reject the keys.
pub async fn to_send(target: &Target, latest: Option<Version>) -> Result<Contract, RegistryFailure> {
    let connection = &target.session.connection;
    Ok(match latest {
        _ if target.contract.is_empty() || !connection.client.has_settings() => Contract::new(),
        Some(latest) => {
            completed(&target.contract, &connection.track(connection.client.contract(&target.subject, latest).await)?)
        }
        None => target.contract.clone(),
    })
}
