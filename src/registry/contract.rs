//! Reads data contracts as Confluent stores them.

use serde_json::{Map, Value};

use super::base_url::segment;
use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::subjects::successful;
use super::transport::versions_path;
use crate::schema::{Subject, Version};

/// The keys `metadata` and `ruleSet`, each if it is set.
pub type Contract = Map<String, Value>;

/// Confluent sets this property to the version number.
const STAMP: &str = "confluent:version";

impl Client {
    /// The contract of a version, without the registry's version stamp.
    pub(crate) async fn contract(&self, subject: &Subject, version: Version) -> Result<Contract, RegistryError> {
        let reply =
            self.get_of(subject, Route::VERSION, &versions_path(subject, Some(&version.to_string())), "").await?;
        let mut contract: Contract = if reply.is_not_found() { Contract::new() } else { successful(&reply)? };
        contract.retain(|key, value| value.is_object() && (key == "metadata" || key == "ruleSet"));
        if let Some(Value::Object(properties)) =
            contract.get_mut("metadata").and_then(|metadata| metadata.get_mut("properties"))
        {
            properties.remove(STAMP);
        }
        Ok(contract)
    }

    /// Whether the registry is known to store rules, from its dialect or because it has a rule of this type.
    pub(crate) async fn is_known_to_store_rules(&self, rule_type: &str) -> Result<bool, RegistryError> {
        if self.dialect().quirks.stores_rules {
            return Ok(true);
        }
        let query = format!("ruleType={}&limit=1", segment(rule_type));
        let reply = self.get(Route::SCHEMAS, "/schemas", &query).await?;
        if reply.status != 200 && reply.error().is_unknown_answer() && !self.confirms_missing_route(&reply).await? {
            return Err(reply.error());
        }
        Ok(reply.list::<Value>().is_ok_and(|all| all.iter().any(|version| version["ruleSet"].is_object())))
    }
}

/// Removes the differences that the registry does not keep: empty values, `disabled: false` and the order of sets.
pub fn normalized(value: &Value) -> Value {
    match value {
        Value::Object(all) => {
            let entries = all.iter().map(|(key, value)| (key.clone(), normalized(value)));
            let kept: Map<_, _> =
                entries.filter(|(key, value)| !value.is_null() && value != false && key != STAMP).collect();
            if kept.is_empty() { Value::Null } else { kept.into() }
        }
        Value::Array(all) => {
            let mut items: Vec<_> = all.iter().map(normalized).collect();
            // The sort is stable, so rules keep their order.
            items.sort_by(|a, b| a.as_str().cmp(&b.as_str()));
            items.dedup();
            if items.is_empty() { Value::Null } else { items.into() }
        }
        other => other.clone(),
    }
}
