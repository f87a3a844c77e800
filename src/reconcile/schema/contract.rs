//! Compares a Schema's data contract with that of a stored version, entry by entry. Pure.
//!
//! An entry is one property, the tags of one field, one sensitive name or one rule. Only the parts that the spec
//! declares are compared, and the subject's default and override settings add entries to every version.

use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::api::SchemaSpec;
use crate::compat::diff::Changes;
use crate::registry::contract::{Contract, normalized};
use crate::registry::features::Contracts;
use crate::registry::settings::Settings;

/// Confluent derives these rule parameters from `encrypt.kms.key.id`, unless they are given.
const DERIVED_PARAMS: [&str; 2] = ["encrypt.kek.name", "encrypt.kms.type"];

pub fn declared(spec: &SchemaSpec) -> Contract {
    let all = [("metadata", json!(spec.metadata)), ("ruleSet", json!(spec.rule_set))];
    all.into_iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| (key.to_owned(), value)).collect()
}

/// One entry of a contract.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    /// The top-level field: `metadata` or `ruleSet`.
    field: String,
    /// A key of that field, such as `tags` or `domainRules`.
    part: String,
    name: String,
    value: Value,
}

impl Entry {
    /// A short hash that identifies the entry in `status.declaredEntries`.
    fn digest(&self) -> String {
        let path = format!("{}.{}.{}", self.field, self.part, self.name);
        Sha256::digest(path).iter().take(4).map(|byte| format!("{byte:02x}")).collect()
    }

    pub fn is_rule(&self) -> bool {
        self.field == "ruleSet"
    }

    fn is_accepted_by(&self, contracts: Contracts) -> bool {
        match contracts {
            Contracts::All => true,
            Contracts::Properties => self.part == "properties",
            Contracts::None => false,
        }
    }

    /// A rule's executor, such as CEL.
    pub fn rule_type(&self) -> Option<&str> {
        self.value["type"].as_str().filter(|_| self.is_rule())
    }

    /// The entry's name in messages. Omits the value of a property, which may be sensitive.
    pub fn describe(&self) -> String {
        let name = &self.name;
        match self.part.as_str() {
            "properties" => format!("property {name:?}"),
            "sensitive" => format!("sensitive name {name:?}"),
            "tags" => format!("tags {} of {name:?}", self.value),
            _ => format!("rule {name:?}"),
        }
    }

    fn find_in<'a>(&self, all: &'a [Entry]) -> Option<&'a Entry> {
        all.iter().find(|other| (&other.name, &other.part) == (&self.name, &self.part))
    }

    /// Whether the registry stores `self` as `stored`.
    fn is_stored_as(&self, stored: &Entry) -> bool {
        let mut value = stored.value.clone();
        if let Some(Value::Object(params)) = value.get_mut("params") {
            params
                .retain(|name, _| !DERIVED_PARAMS.contains(&name.as_str()) || self.value["params"].get(name).is_some());
        }
        normalized(&value) == self.value
    }

    fn add_to(&self, contract: &mut Contract) {
        let Some(part) = contract.get_mut(&self.field).and_then(|field| field.get_mut(&self.part)) else { return };
        match part {
            Value::Object(members) => drop(members.insert(self.name.clone(), self.value.clone())),
            Value::Array(items) => items.push(self.value.clone()),
            _ => {}
        }
    }
}

fn entries(contract: &Contract) -> Vec<Entry> {
    let mut all = Vec::new();
    for (field, parts) in contract {
        for (part, content) in parts.as_object().into_iter().flatten() {
            let named: Vec<(&str, &Value)> = match content {
                Value::Object(members) => members.iter().map(|(name, value)| (name.as_str(), value)).collect(),
                Value::Array(items) => {
                    items.iter().filter_map(|item| Some((item.get("name").unwrap_or(item).as_str()?, item))).collect()
                }
                _ => Vec::new(),
            };
            let entry = |(name, value): (&str, &Value)| Entry {
                field: field.clone(),
                part: part.clone(),
                name: name.to_owned(),
                value: normalized(value),
            };
            all.extend(named.into_iter().filter(|(name, _)| *name != "confluent:version").map(entry));
        }
    }
    all.retain(|entry| !entry.value.is_null());
    all
}

/// The entries of the `default…` or `override…` settings.
fn configured(settings: &Settings, prefix: &str) -> Vec<Entry> {
    let setting =
        |(field, suffix): (&str, &str)| Some((field.to_owned(), settings.get(&format!("{prefix}{suffix}"))?.clone()));
    entries(&[("metadata", "Metadata"), ("ruleSet", "RuleSet")].into_iter().filter_map(setting).collect())
}

/// How a stored contract differs from the declared one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Difference {
    /// Declared, and not stored.
    pub missing: Vec<Entry>,
    /// Stored with another value, or a rule in another position. Each has the stored value.
    pub changed: Vec<Entry>,
    /// Stored in a part that the spec declares, but set by neither the spec nor the current settings.
    pub extra: Vec<Entry>,
}

impl Difference {
    pub fn of(declared: &Contract, stored: &Contract, settings: &Settings) -> Difference {
        let (defaults, overrides) = (configured(settings, "default"), configured(settings, "override"));
        let (ours, mut theirs) = (entries(declared), entries(stored));
        let is_declared = |field: &Value, part| field.get(part).is_some() || *field == json!({});
        theirs.retain(|entry| declared.get(&entry.field).is_some_and(|field| is_declared(field, entry.part.clone())));
        // Skip entries that an `override…` setting replaces: their declared value never reaches a version.
        let compared: Vec<_> = ours.iter().filter(|entry| entry.find_in(&overrides).is_none()).collect();
        let mut difference = Difference::default();
        let mut previous: Option<(&str, usize)> = None;
        for entry in compared {
            let Some(at) = theirs.iter().position(|it| (&it.name, &it.part) == (&entry.name, &entry.part)) else {
                difference.missing.push(entry.clone());
                continue;
            };
            let is_moved = entry.is_rule() && previous.is_some_and(|(part, before)| part == entry.part && before > at);
            if is_moved || !entry.is_stored_as(&theirs[at]) {
                difference.changed.push(theirs[at].clone());
            }
            previous = Some((&entry.part, at));
        }
        let is_configured = |entry: &Entry| {
            entry.find_in(&overrides).or(entry.find_in(&defaults)).is_some_and(|setting| setting.is_stored_as(entry))
        };
        theirs.retain(|entry| entry.find_in(&ours).is_none() && !is_configured(entry));
        Difference { extra: theirs, ..difference }
    }

    pub fn is_empty(&self) -> bool {
        self.entries().next().is_none()
    }

    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.extra.iter().chain(&self.changed).chain(&self.missing)
    }

    /// Whether nothing differs but the absence of entries that the registry does not accept.
    pub(crate) fn is_unavoidable(&self, contracts: Contracts) -> bool {
        self.entries().all(|entry| !entry.is_accepted_by(contracts))
    }

    /// Drops the extra entries whose name is in a setting, because an earlier value of that setting may have added
    /// them.
    pub fn ignore_outdated_settings(&mut self, settings: &Settings) {
        let named = [configured(settings, "default"), configured(settings, "override")].concat();
        self.extra.retain(|entry| entry.find_in(&named).is_none());
    }

    /// Drops the extra entries that `earlier` has too.
    pub fn ignore_extras_of(&mut self, earlier: &Contract) {
        let earlier = entries(earlier);
        self.extra.retain(|entry| !earlier.contains(entry));
    }

    /// The part that another client caused after the version `base`, which registering the spec would undo.
    pub fn since(&self, base: &Contract) -> Difference {
        let base = entries(base);
        let new = |all: &[Entry]| all.iter().filter(|entry| !base.contains(entry)).cloned().collect();
        let missing = self.missing.iter().filter(|entry| entry.find_in(&base).is_some()).cloned().collect();
        Difference { missing, changed: new(&self.changed), extra: new(&self.extra) }
    }

    /// The changes that turn the declared contract into the stored one.
    pub fn changes(&self) -> Changes {
        let described = |all: &[Entry]| all.iter().map(Entry::describe).collect();
        Changes { added: described(&self.extra), removed: described(&self.missing), changed: described(&self.changed) }
    }

    /// The spec fields that differ, for messages.
    pub fn fields(&self) -> &'static str {
        match (self.entries().any(|entry| !entry.is_rule()), self.entries().any(Entry::is_rule)) {
            (true, true) => "spec.metadata and spec.ruleSet",
            (false, true) => "spec.ruleSet",
            _ => "spec.metadata",
        }
    }
}

/// The value of `status.declaredEntries` for a declared contract.
pub fn record(declared: &Contract) -> Option<String> {
    (!declared.is_empty()).then(|| entries(declared).iter().map(Entry::digest).collect::<Vec<_>>().join(" "))
}

/// Keeps the `undeclared` entries that the applied version also had without its spec declaring them. `record` is that
/// spec's `status.declaredEntries`.
pub fn inherited(mut undeclared: Vec<Entry>, applied: &Contract, record: &str) -> Vec<Entry> {
    let applied = entries(applied);
    undeclared.retain(|entry| entry.find_in(&applied).is_some() && !record.contains(&entry.digest()));
    undeclared
}

/// The entries of `stored` that the spec neither declares nor clears. Omits properties and rules that a setting
/// supplies.
pub fn undeclared(declared: &Contract, stored: &Contract, settings: &Settings) -> Vec<Entry> {
    let mut difference = Difference::of(declared, stored, settings);
    let tags: Vec<_> = difference.extra.extract_if(.., |entry| entry.part == "tags").collect();
    difference.ignore_outdated_settings(settings);
    let mut all = [tags, difference.extra].concat();
    all.retain(|entry| !is_cleared(declared, entry));
    all
}

/// Whether the spec explicitly empties the part that contains this entry.
pub fn is_cleared(declared: &Contract, entry: &Entry) -> bool {
    declared.get(&entry.field).is_some_and(|field| normalized(&field[&entry.part]).is_null())
}

/// The parts of a contract that the registry accepts. The others would fail the request, or be ignored.
pub(crate) fn accepted(declared: &Contract, contracts: Contracts) -> Contract {
    let only = |metadata: Value| Contract::from_iter([("metadata".to_owned(), metadata)]);
    match (contracts, declared.get("metadata")) {
        (Contracts::All, _) => declared.clone(),
        (Contracts::Properties, Some(metadata)) if *metadata == json!({}) => only(json!({})),
        (Contracts::Properties, Some(metadata)) if metadata["properties"].is_object() => {
            only(json!({"properties": metadata["properties"]}))
        }
        _ => Contract::new(),
    }
}

/// The contract to send. The registry replaces an object whole, so undeclared parts and `kept` entries are copied
/// from `stored`.
pub fn completed(declared: &Contract, stored: &Contract, kept: &[Entry]) -> Contract {
    let mut contract = declared.clone();
    kept.iter().for_each(|entry| entry.add_to(&mut contract));
    for (field, value) in &mut contract {
        if let (Some(parts), Some(Value::Object(stored))) =
            (value.as_object_mut().filter(|parts| !parts.is_empty()), stored.get(field))
        {
            for (part, value) in stored {
                parts.entry(part).or_insert_with(|| value.clone());
            }
        }
    }
    contract
}

#[cfg(test)]
#[path = "contract_tests.rs"]
mod tests;
