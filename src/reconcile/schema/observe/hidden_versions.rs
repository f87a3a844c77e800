//! Finds the earlier versions that the spec's data contract hides from their producers. Reads only.
//!
//! The registry's lookup compares metadata and rules too. After a version with another contract is registered, a
//! producer that was built from an earlier version may no longer find it. Such a version is called hidden.

use std::hash::{DefaultHasher, Hash, Hasher};

use crate::reconcile::history::references::{self, NamedReference, borrowed};
use crate::reconcile::producer::lookup::{LookupResult, NoAnswerReason};
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::producer::running_builds::{
    ComparedVersion, RECENT_VERSIONS, hidden_versions, is_import_path, is_renumbered, newly_hidden_versions,
};
use crate::reconcile::schema::contract::ContractEntry;
use crate::reconcile::schema::observed::Latest;
use crate::reconcile::schema::state::RecentVersions;
use crate::reconcile::schema::{Observed, SchemaState, Target};
use crate::registry::Stored;
use crate::registry::contract::{Contract, normalized};
use crate::registry::products::Contracts;
use crate::schema::{CanonicalForm, Version};

pub async fn observe(
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> LookupResult<Vec<LookupProblem>> {
    let Some(latest) = observed.latest() else { return Ok(Vec::new()) };
    if target.contract.is_empty() || target.session.connection.contracts() != Contracts::All {
        return Ok(Vec::new());
    }
    if !latest.is_spec() {
        return hidden_by_candidate(observed, latest, target, state).await;
    }
    // The spec is registered. The operator keeps the warning in status, while the command line shows it only for a
    // pending change.
    if latest.version == Version::FIRST || !target.session.env.run.stores_statuses {
        return Ok(Vec::new());
    }
    Ok(as_obstacles(&hidden_versions(&recent_versions(latest, target, state).await?), target))
}

fn as_obstacles(hidden: &[String], target: &Target) -> Vec<LookupProblem> {
    if hidden.is_empty() {
        return Vec::new();
    }
    vec![LookupProblem::HiddenByContract { format: target.candidate.schema_type, versions: hidden.join(" or ") }]
}

/// Predicts the versions that registering the pending change would hide.
async fn hidden_by_candidate(
    observed: &Observed,
    latest: &Latest,
    target: &Target,
    state: &mut SchemaState,
) -> LookupResult<Vec<LookupProblem>> {
    let difference = &observed.contract.difference;
    if difference.is_empty() {
        return Ok(Vec::new());
    }
    let mut contract = target.stored_contract(latest.version).await?;
    // On a registry that drops rules, they differ at every change, but are never stored.
    if difference.entries().all(ContractEntry::is_rule) && !contract.contains_key("ruleSet") {
        let rule_type = difference.entries().find_map(ContractEntry::rule_type).unwrap_or_default();
        if !target.session.connection.is_known_to_store_rules(rule_type).await? {
            return Ok(Vec::new());
        }
    }

    contract.extend(target.contract_to_send(observed).await?);
    let next = lookup_identity(target.as_stored(), contract, target).await?;
    let versions = recent_versions(latest, target, state).await?;
    let mut all = as_obstacles(&newly_hidden_versions(&versions, next.clone()), target);
    // For a Protobuf import, a lookup that returns a new version number changes the references that importers send.
    if is_import_path(target.subject.as_str()) && is_renumbered(&versions, &next) {
        all.push(LookupProblem::ImportRenumbered);
    }
    Ok(all)
}

/// The newest live versions, oldest first. They are read again only if the subject has changed.
async fn recent_versions(
    latest: &Latest,
    target: &Target,
    state: &mut SchemaState,
) -> LookupResult<Vec<ComparedVersion>> {
    let live = target.versions().await?;
    let numbers = live[live.len().saturating_sub(RECENT_VERSIONS)..].to_vec();
    if let Some(known) = &state.caches.recent_versions
        && known.latest_id == latest.id
        && known.numbers == numbers
    {
        return Ok(known.versions.clone());
    }

    let mut versions = Vec::new();
    for &number in &numbers {
        let stored = target.version(number).await?.ok_or(NoAnswerReason::NotAskable)?;
        versions.push(lookup_identity(stored, target.stored_contract(number).await?, target).await?);
    }
    state.caches.recent_versions =
        Some(Box::new(RecentVersions { latest_id: latest.id, numbers, versions: versions.clone() }));
    Ok(versions)
}

/// Reduces a version to the parts that a lookup compares: its content with all references, and its contract.
async fn lookup_identity(stored: Stored, contract: Contract, target: &Target) -> LookupResult<ComparedVersion> {
    let resolved = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    let mut referenced = resolved.map_err(|_| NoAnswerReason::NotAskable)?;
    referenced.sort_by(|one, other| one.name.cmp(&other.name));
    let name = format!("version {} (id {})", stored.version, stored.id.0);
    let content =
        target.session.blocking(move || content_hash(&stored, &referenced)).await.ok_or(NoAnswerReason::NotAskable)?;
    Ok(ComparedVersion { name, content, contract: normalized(&contract.into()) })
}

/// Hashes the canonical forms of a version and its references. A text that does not parse is hashed as it is.
fn content_hash(stored: &Stored, referenced: &[NamedReference]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for part in referenced.iter().map(|named| &named.stored).chain([stored]) {
        match CanonicalForm::read(part.schema_type, &part.text) {
            Ok(form) => form.linked_with(&borrowed(referenced)).canonical().hash(&mut hasher),
            Err(_) => part.text.hash(&mut hasher),
        }
    }
    hasher.finish()
}
