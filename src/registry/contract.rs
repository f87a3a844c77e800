//! Reads and compares data contracts as Confluent stores them.

use serde_json::{Map, Value, json};

use super::calls::Route;
use super::client::Client;
use super::error::RegistryError;
use super::settings::Settings;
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
            self.get_of(subject, Route::Version, &versions_path(subject, Some(&version.to_string())), "").await?;
        let mut contract: Contract = if reply.is_not_found() { Contract::new() } else { successful(&reply)? };
        contract.retain(|key, value| value.is_object() && (key == "metadata" || key == "ruleSet"));
        if let Some(Value::Object(properties)) = contract.get_mut("metadata").and_then(|it| it.get_mut("properties")) {
            properties.remove(STAMP);
        }
        Ok(contract)
    }
}

/// The contract to send. The registry replaces an object whole, so undeclared parts are copied from `stored`.
pub fn completed(declared: &Contract, stored: &Contract) -> Contract {
    let mut contract = declared.clone();
    for (key, value) in &mut contract {
        if let (Some(parts), Some(Value::Object(stored))) =
            (value.as_object_mut().filter(|it| !it.is_empty()), stored.get(key))
        {
            for (part, value) in stored {
                parts.entry(part).or_insert_with(|| value.clone());
            }
        }
    }
    contract
}

/// Whether `stored` is the declared contract, with or without the subject's default and override settings.
pub fn matches(declared: &Contract, stored: &Contract, settings: &Settings) -> bool {
    completed(declared, stored).iter().all(|(key, own)| {
        let setting =
            |prefix: &str| settings.get(&format!("{prefix}{}", if key == "metadata" { "Metadata" } else { "RuleSet" }));
        let merged =
            [setting("default"), Some(own), setting("override")].into_iter().flatten().fold(Value::Null, merge);
        let stored = stored.get(key).map(normalized).unwrap_or_default();
        stored == normalized(own) || stored == normalized(&merged)
    })
}

/// Objects merge by key, and lists by value or rule name.
fn merge(base: Value, top: &Value) -> Value {
    match (base, top) {
        (Value::Object(mut base), Value::Object(top)) => {
            for (key, value) in top {
                let old = base.remove(key).unwrap_or_default();
                base.insert(key.clone(), merge(old, value));
            }
            base.into()
        }
        (Value::Array(mut base), Value::Array(top)) => {
            base.retain(|old| !top.iter().any(|new| new.get("name").unwrap_or(new) == old.get("name").unwrap_or(old)));
            json!([base, top.clone()].concat())
        }
        _ => top.clone(),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::unset(json!({}), true)]
    #[case::empty(json!({"metadata": {}}), false)]
    #[case::unset_part(json!({"metadata": {"properties": {"a": "1", "team": "x"}}}), true)]
    #[case::default_is_merged(json!({"metadata": {"properties": {"a": "1"}}}), true)]
    #[case::removed_property(json!({"metadata": {"properties": {"team": "x"}}}), false)]
    #[case::empty_part(json!({"metadata": {"tags": {}}}), false)]
    #[case::order_of_tags(json!({"metadata": {"tags": {"id": ["B", "A"]}}}), true)]
    #[case::rules(json!({"ruleSet": {"domainRules": [{"name": "r"}, {"name": "s"}]}}), true)]
    #[case::order_of_rules(json!({"ruleSet": {"domainRules": [{"name": "s"}, {"name": "r"}]}}), false)]
    fn a_declared_contract_matches(#[case] declared: Value, #[case] expected: bool) {
        let stored = json!({
            "metadata": {"properties": {"a": "1", "team": "x"}, "tags": {"id": ["A", "B"]}},
            "ruleSet": {"domainRules": [{"name": "r", "disabled": false}, {"name": "s"}]},
        });
        let settings = Settings::from([("defaultMetadata".into(), json!({"properties": {"team": "x"}}))]);
        assert_eq!(matches(declared.as_object().unwrap(), stored.as_object().unwrap(), &settings), expected);
    }
}
