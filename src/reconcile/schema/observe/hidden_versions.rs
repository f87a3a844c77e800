//! Finds the earlier versions that the spec's data contract hides from their producers. Reads only.

use std::hash::{DefaultHasher, Hash, Hasher};

use crate::reconcile::RunMode;
use crate::reconcile::history::references::{self, borrowed};
use crate::reconcile::producer::lookup::{Asked, Unanswered};
use crate::reconcile::producer::obstacle::Obstacle;
use crate::reconcile::producer::running_builds::{RECENT_VERSIONS, Registered, hidden_versions, newly_hidden_versions};
use crate::reconcile::schema::contract::Entry;
use crate::reconcile::schema::observed::Latest;
use crate::reconcile::schema::{Observed, SchemaState, Target};
use crate::registry::Stored;
use crate::registry::contract::{Contract, normalized};
use crate::registry::features::Contracts;
use crate::schema::{CanonicalForm, Version};

pub async fn observe(observed: &Observed, target: &Target, state: &mut SchemaState) -> Asked<Option<Obstacle>> {
    let Some(latest) = observed.latest() else { return Ok(None) };
    if target.contract.is_empty() || target.session.connection.contracts() != Contracts::All {
        return Ok(None);
    }
    let hidden = if !latest.is_spec() {
        hidden_by_candidate(observed, latest, target, state).await?
    } else if latest.version > Version::FIRST && target.session.env.mode == RunMode::Continuous {
        // Only a status keeps the advice. A command reports it once, with the change.
        hidden_versions(&recent_versions(latest, target, state).await?)
    } else {
        Vec::new()
    };
    let format = target.candidate.schema_type;
    Ok((!hidden.is_empty()).then(|| Obstacle::HiddenByContract { format, versions: hidden.join(" or ") }))
}

async fn hidden_by_candidate(
    observed: &Observed,
    latest: &Latest,
    target: &Target,
    state: &mut SchemaState,
) -> Asked<Vec<String>> {
    let difference = &observed.contract.difference;
    if difference.is_empty() {
        return Ok(Vec::new());
    }
    let mut contract = target.stored_contract(latest.version).await?;
    // On a registry that drops rules, they differ at every change, but are never stored.
    if difference.entries().all(Entry::is_rule) && !contract.contains_key("ruleSet") {
        let rule_type = difference.entries().find_map(Entry::rule_type).unwrap_or_default();
        if !target.session.connection.is_known_to_store_rules(rule_type).await? {
            return Ok(Vec::new());
        }
    }
    contract.extend(target.contract_to_send(observed).await?);
    let next = as_compared(target.as_stored(), contract, target).await?;
    Ok(newly_hidden_versions(&recent_versions(latest, target, state).await?, next))
}

/// The newest live versions, oldest first. They are read again only if the subject has changed.
async fn recent_versions(latest: &Latest, target: &Target, state: &mut SchemaState) -> Asked<Vec<Registered>> {
    let live = target.versions().await?;
    let numbers = live[live.len().saturating_sub(RECENT_VERSIONS)..].to_vec();
    if let Some((id, known, versions)) = state.recent_versions.as_deref()
        && (*id, known) == (latest.id, &numbers)
    {
        return Ok(versions.clone());
    }
    let mut versions = Vec::new();
    for &number in &numbers {
        let stored = target.version(number).await?.ok_or(Unanswered::NotAskable)?;
        versions.push(as_compared(stored, target.stored_contract(number).await?, target).await?);
    }
    state.recent_versions = Some(Box::new((latest.id, numbers, versions.clone())));
    Ok(versions)
}

async fn as_compared(stored: Stored, contract: Contract, target: &Target) -> Asked<Registered> {
    let resolved = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    let mut referenced = resolved.map_err(|_| Unanswered::NotAskable)?;
    referenced.sort_by(|one, other| one.name.cmp(&other.name));
    let name = format!("version {} (id {})", stored.version, stored.id.0);
    let hash_texts = move || {
        let mut hasher = DefaultHasher::new();
        for part in referenced.iter().map(|named| &named.stored).chain([&stored]) {
            match CanonicalForm::read(part.schema_type, &part.text) {
                Ok(form) => form.linked_with(&borrowed(&referenced)).canonical().hash(&mut hasher),
                Err(_) => part.text.hash(&mut hasher),
            }
        }
        hasher.finish()
    };
    let content = target.session.blocking(hash_texts).await.ok_or(Unanswered::NotAskable)?;
    Ok(Registered { name, content, contract: normalized(&contract.into()) })
}
