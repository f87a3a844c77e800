//! Detects a subject that keeps returning to its earlier texts, as when two deployers apply one Schema. Reads only.

use serde_json::Value;

use crate::reconcile::Result;
use crate::reconcile::history::{self, MAX_VERSIONS};
use crate::reconcile::schema::observed::Alternation;
use crate::reconcile::schema::references::satisfies;
use crate::reconcile::schema::{Observed, SchemaState, Target, Update, form_in, references_of, with_references};
use crate::registry::contract::normalized;
use crate::schema::{Fingerprint, Version};

/// After this many repeated versions in a row, no further one is registered.
const MAX_REPEATS: usize = 3;
/// Two texts come before the repeats.
const FIRST_STOPPED_AFTER: i64 = MAX_REPEATS as i64 + 2;

/// What tells the versions of one subject apart.
#[derive(Clone, Debug)]
struct Registered {
    version: Version,
    text: Fingerprint,
    /// Covers the text and the referenced versions.
    schema: Fingerprint,
    contract: Value,
    /// Whether the spec could have these references without an edit.
    has_declared_references: bool,
}

impl Registered {
    fn repeats(&self, earlier: &Registered) -> bool {
        self.schema == earlier.schema && self.contract == earlier.contract
    }

    fn only_follows_references_of(&self, previous: &Registered) -> bool {
        self.text == previous.text
            && self.contract == previous.contract
            && self.schema != previous.schema
            && self.has_declared_references
            && previous.has_declared_references
    }
}

/// Whether each of the last versions equals an earlier one. `all` starts with the oldest.
fn alternates(all: &[Registered]) -> bool {
    let counted = (1..all.len()).rev().filter(|&at| !all[at].only_follows_references_of(&all[at - 1]));
    let is_repeat = |at: &usize| all[..*at].iter().any(|earlier| all[*at].repeats(earlier));
    counted.take(MAX_REPEATS).filter(is_repeat).count() == MAX_REPEATS
}

/// Looks at the history if the operator would otherwise make an earlier version the latest again.
pub async fn observe(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Option<Update>> {
    let (Some(reading), Some(latest)) = (observed.reading(), observed.latest()) else { return Ok(None) };
    let is_rollback = observed.is_pending() && reading.spec_at.is_some() && reading.can_make_latest;
    if !is_rollback || latest.version.number() < FIRST_STOPPED_AFTER || !target.session.env.run.watches_resources {
        return Ok(None);
    }

    let connection = &target.session.connection;
    let Some(stored) = history::stored(connection, &target.subject, latest.version, &mut state.caches.texts).await?
    else {
        return Ok(None);
    };
    let only_follows_references = latest.has_same_text
        && observed.contract.difference.is_empty()
        && satisfies(&target.subject, &observed.inputs.declared, &references_of(&stored));
    if only_follows_references {
        return Ok(None);
    }

    let key = (observed.generation, latest.version, latest.id);
    let is_alternating = match state.caches.alternates {
        Some((known, is_alternating)) if known == key => is_alternating,
        _ => alternates(&read_history(observed, target, state).await?),
    };
    state.caches.alternates = Some((key, is_alternating));
    let alternation = if state.has_open_request { Alternation::Permitted } else { Alternation::Stopped };
    Ok(is_alternating.then_some(Update::Alternation(alternation)))
}

async fn read_history(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Vec<Registered>> {
    let connection = &target.session.connection;
    let versions = target.versions().await?;
    let mut all = Vec::new();
    for &version in &versions[versions.len().saturating_sub(MAX_VERSIONS)..] {
        let Some(stored) = history::stored(connection, &target.subject, version, &mut state.caches.texts).await? else {
            continue;
        };
        let Some(form) = form_in(target, &stored).await else { continue };
        all.push(Registered {
            version,
            schema: form.fingerprint(),
            text: with_references(form, &target.subject, &[]).fingerprint(),
            contract: Value::Null,
            has_declared_references: satisfies(&target.subject, &observed.inputs.declared, &references_of(&stored)),
        });
    }

    // A contract costs a request, and matters only between versions with the same text.
    let texts: Vec<_> = all.iter().map(|registered| registered.text.clone()).collect();
    for registered in &mut all {
        if texts.iter().filter(|text| **text == registered.text).count() > 1 {
            registered.contract = normalized(&target.stored_contract(registered.version).await?.into());
        }
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each word is a version: a letter for its text, then the referenced version, `!` if that is not the declared one,
    /// and its metadata after a colon.
    fn history(words: &str) -> Vec<Registered> {
        let registered = |word: &str| {
            let (schema, metadata) = word.split_once(':').unwrap_or((word, ""));
            Registered {
                version: Version::FIRST,
                text: Fingerprint::from_status(&schema[..1]),
                schema: Fingerprint::from_status(schema),
                contract: metadata.into(),
                has_declared_references: !schema.ends_with('!'),
            }
        };
        words.split(' ').map(registered).collect()
    }

    #[rstest::rstest]
    #[case::two_repeats("A B A B", false)]
    #[case::three_repeats("A B A B A", true)]
    #[case::three_deployers("A B C A B C", true)]
    #[case::new_text_after_the_repeats("A B A B A C", false)]
    #[case::new_text_between_the_repeats("A B A B C A B", false)]
    #[case::each_release_is_reverted("A B A C A D A", false)]
    #[case::new_metadata("A:1 B:1 A:2 B:2 A:3", false)]
    #[case::alternating_metadata("A:1 A:2 A:1 A:2 A:1", true)]
    #[case::follows_an_alternating_reference("A1 A2 A1 A2 A1", false)]
    #[case::following_does_not_end_the_repeats("A1 B1 A1 B1 A1 A2", true)]
    #[case::alternating_pinned_reference("A1! A2 A1! A2 A1!", true)]
    fn subject_alternates_if_its_last_three_versions_are_repeats(#[case] versions: &str, #[case] expected: bool) {
        assert_eq!(alternates(&history(versions)), expected);
    }
}
