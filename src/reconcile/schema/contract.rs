//! Compares a Schema's data contract with that of a stored version, entry by entry. Pure.
//!
//! An entry is one property, the tags of one field, one sensitive name or one rule. Only the parts that the spec
//! declares are compared, and the subject's default and override settings add entries to every version.
//!
//! The contract is a version's `metadata` and `ruleSet`. `Contracts` says which parts a registry product can store.

use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use crate::api::SchemaSpec;
use crate::compat::diff::Changes;
use crate::registry::contract::{Contract, normalized};
use crate::registry::products::Contracts;
use crate::registry::settings::Settings;

/// Confluent derives these rule parameters from `encrypt.kms.key.id`, unless they are given.
const DERIVED_PARAMS: [&str; 2] = ["encrypt.kek.name", "encrypt.kms.type"];

/// Returns the contract in a spec: its `metadata` and `ruleSet`, where they are set.
pub fn declared(spec: &SchemaSpec) -> Contract {
    spec.contract()
}

/// Whether two specs declare the same entries. An empty `properties` has none, like an absent one.
pub(crate) fn has_same_entries(one: &SchemaSpec, other: &SchemaSpec) -> bool {
    entries(&declared(one)) == entries(&declared(other))
}

#[derive(Clone, Debug, PartialEq)]
pub struct ContractEntry {
    /// The top-level field: `metadata` or `ruleSet`.
    field: String,
    /// A key of that field, such as `tags` or `domainRules`.
    part: String,
    name: String,
    value: Value,
}

impl ContractEntry {
    /// A short hash that identifies the entry in `status.declaredEntries`.
    fn digest(&self) -> String {
        let path = format!("{}.{}.{}", self.field, self.part, self.name);
        hex::encode(&Sha256::digest(path)[..4])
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
        if self.is_rule() { self.value["type"].as_str() } else { None }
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

    /// Whether both are the same property, tag or rule, whatever their values.
    fn has_same_key(&self, other: &ContractEntry) -> bool {
        self.name == other.name && self.part == other.part
    }

    fn find_in<'a>(&self, all: &'a [ContractEntry]) -> Option<&'a ContractEntry> {
        all.iter().find(|other| self.has_same_key(other))
    }

    /// Whether the registry stores `self` as `stored`.
    fn is_stored_as(&self, stored: &ContractEntry) -> bool {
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
            Value::Object(members) => {
                members.insert(self.name.clone(), self.value.clone());
            }
            Value::Array(items) => items.push(self.value.clone()),
            _ => {}
        }
    }
}

/// Splits a contract into its entries. Omits empty ones, and `confluent:version`, which only numbers versions.
fn entries(contract: &Contract) -> Vec<ContractEntry> {
    let mut all = Vec::new();
    for (field, parts) in contract {
        let Some(parts) = parts.as_object() else { continue };
        for (part, content) in parts {
            for (name, value) in named_values(content) {
                let value = normalized(value);
                if name != "confluent:version" && !value.is_null() {
                    all.push(ContractEntry { field: field.clone(), part: part.clone(), name: name.to_owned(), value });
                }
            }
        }
    }
    all
}

/// Lists the values in one part of a contract, each with its name.
fn named_values(part: &Value) -> Vec<(&str, &Value)> {
    match part {
        Value::Object(members) => members.iter().map(|(name, value)| (name.as_str(), value)).collect(),
        // A rule has a `name` field, and an item of `sensitive` is a name itself.
        Value::Array(items) => {
            items.iter().filter_map(|item| Some((item.get("name").unwrap_or(item).as_str()?, item))).collect()
        }
        _ => Vec::new(),
    }
}

/// Whether the spec declares the part that contains this entry. An empty field (`metadata: {}`) declares all parts.
fn declares_part(declared: &Contract, entry: &ContractEntry) -> bool {
    declared.get(&entry.field).is_some_and(|field| field.get(&entry.part).is_some() || *field == json!({}))
}

/// The entries of the `default…` or `override…` settings.
fn configured(settings: &Settings, prefix: &str) -> Vec<ContractEntry> {
    let mut contract = Contract::new();
    for (field, suffix) in [("metadata", "Metadata"), ("ruleSet", "RuleSet")] {
        if let Some(value) = settings.get(&format!("{prefix}{suffix}")) {
            contract.insert(field.to_owned(), value.clone());
        }
    }
    entries(&contract)
}

/// How a stored contract differs from the declared one.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Difference {
    /// Declared, and not stored.
    pub missing: Vec<ContractEntry>,
    /// Stored with another value, or a rule in another position. Each has the stored value.
    pub changed: Vec<ContractEntry>,
    /// Stored in a part that the spec declares, but set by neither the spec nor the current settings.
    pub extra: Vec<ContractEntry>,
}

impl Difference {
    pub fn of(declared: &Contract, stored: &Contract, settings: &Settings) -> Difference {
        let defaults = configured(settings, "default");
        let overrides = configured(settings, "override");
        let declared_entries = entries(declared);
        let mut stored_entries = entries(stored);
        stored_entries.retain(|entry| declares_part(declared, entry));

        // Skip entries that an `override…` setting replaces: their declared value never reaches a version.
        let compared: Vec<_> = declared_entries.iter().filter(|entry| entry.find_in(&overrides).is_none()).collect();
        let mut difference = Difference::default();
        // The part and stored position of the previous entry. Rules run in order, so a moved rule is a change.
        let mut previous: Option<(&str, usize)> = None;
        for entry in compared {
            let Some(position) = stored_entries.iter().position(|stored| entry.has_same_key(stored)) else {
                difference.missing.push(entry.clone());
                continue;
            };
            let is_moved =
                entry.is_rule() && previous.is_some_and(|(part, before)| part == entry.part && before > position);
            if is_moved || !entry.is_stored_as(&stored_entries[position]) {
                difference.changed.push(stored_entries[position].clone());
            }
            previous = Some((&entry.part, position));
        }

        for entry in stored_entries {
            let setting = entry.find_in(&overrides).or(entry.find_in(&defaults));
            let is_configured = setting.is_some_and(|setting| setting.is_stored_as(&entry));
            if entry.find_in(&declared_entries).is_none() && !is_configured {
                difference.extra.push(entry);
            }
        }
        difference
    }

    pub fn is_empty(&self) -> bool {
        self.entries().next().is_none()
    }

    pub fn entries(&self) -> impl Iterator<Item = &ContractEntry> {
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
        let new = |all: &[ContractEntry]| all.iter().filter(|entry| !base.contains(entry)).cloned().collect();
        let missing = self.missing.iter().filter(|entry| entry.find_in(&base).is_some()).cloned().collect();
        Difference { missing, changed: new(&self.changed), extra: new(&self.extra) }
    }

    /// The changes that turn the declared contract into the stored one.
    pub fn changes(&self) -> Changes {
        let described = |all: &[ContractEntry]| all.iter().map(ContractEntry::describe).collect();
        Changes { added: described(&self.extra), removed: described(&self.missing), changed: described(&self.changed) }
    }

    /// Whether a declared rule is not stored.
    pub fn lacks_rules(&self) -> bool {
        self.missing.iter().any(ContractEntry::is_rule)
    }

    /// The spec fields that differ, for messages.
    pub fn fields(&self) -> &'static str {
        if !self.entries().any(ContractEntry::is_rule) {
            "spec.metadata"
        } else if self.entries().all(ContractEntry::is_rule) {
            "spec.ruleSet"
        } else {
            "spec.metadata and spec.ruleSet"
        }
    }
}

/// The value of `status.declaredEntries` for a declared contract.
pub fn record(declared: &Contract) -> Option<String> {
    if declared.is_empty() {
        return None;
    }
    let digests: Vec<_> = entries(declared).iter().map(ContractEntry::digest).collect();
    Some(digests.join(" "))
}

/// Keeps the `undeclared` entries that came from elsewhere, as opposed to those that an edit has just removed from the
/// spec. They are in the last `applied` version, but not in `record`, its `status.declaredEntries`.
pub fn inherited(mut undeclared: Vec<ContractEntry>, applied: &Contract, record: &str) -> Vec<ContractEntry> {
    let applied = entries(applied);
    undeclared.retain(|entry| entry.find_in(&applied).is_some() && !record.contains(&entry.digest()));
    undeclared
}

/// The entries of `stored` that the spec neither declares nor clears. Omits properties and rules that a setting
/// supplies.
pub fn undeclared(declared: &Contract, stored: &Contract, settings: &Settings) -> Vec<ContractEntry> {
    let mut difference = Difference::of(declared, stored, settings);
    // Set the tags aside, so that they stay even if a setting tags the same field.
    let tags: Vec<_> = difference.extra.extract_if(.., |entry| entry.part == "tags").collect();
    difference.ignore_outdated_settings(settings);
    let mut all = [tags, difference.extra].concat();
    all.retain(|entry| !is_cleared(declared, entry));
    all
}

/// Whether the spec explicitly empties the part that contains this entry.
pub fn is_cleared(declared: &Contract, entry: &ContractEntry) -> bool {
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
pub fn completed(declared: &Contract, stored: &Contract, kept: &[ContractEntry]) -> Contract {
    let mut contract = declared.clone();
    for entry in kept {
        entry.add_to(&mut contract);
    }
    for (field, value) in &mut contract {
        // An empty field clears the stored one, so nothing is copied into it.
        if let Value::Object(parts) = value
            && !parts.is_empty()
            && let Some(Value::Object(stored)) = stored.get(field)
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
