//! The messages about a spec that stays an earlier version. Pure.

use super::names::MessageNames;
use crate::api::{EarlierVersion, Level, RECONCILE_ANNOTATION, SchemaStatus};
use crate::findings::Field;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::reconcile::schema::plan::earlier_version::{LevelResult, level_result};
use crate::reconcile::schema::{Blocked, Observed, Plan};
use crate::reconcile::settings::LevelChange;

/// The message of Ready for an earlier version.
pub fn accepted(observed: &Observed, names: &MessageNames) -> Sentence {
    let MessageNames { registry, subject, latest, engine_level, .. } = names;
    let Some(found) = observed.earlier_match() else { return Sentence::default() };
    let EarlierVersion { version, id } = found.version;

    let is_rejected = matches!(level_result(observed), LevelResult::Rejects(_));
    if !is_rejected && let Some(message) = alternates(observed, names, version) {
        return message;
    }

    let can_make_latest = observed.reading().is_some_and(|reading| reading.can_make_latest);
    let cause = if observed.last_applied.is_none() {
        "a new resource never rolls a subject back".into()
    } else if observed.has_external_version() {
        "another client registered it".into()
    } else if observed.spec.is_key {
        "a key would get another id as a new version".into()
    } else if is_rejected {
        sentence!("going back is not {engine_level} compatible")
    } else if observed.only_follows_earlier_version() {
        "a schema that it references is at an earlier version too".into()
    } else if can_make_latest {
        "this schema could not be registered again when it was applied".into()
    } else {
        sentence!("{registry} cannot make an older version the latest", registry)
    };
    let mut message = sentence!(
        "this schema is version {version} (id {id}) of subject {subject}; version {latest} stays the latest, because \
         {cause}, and the next edit must be compatible with it",
        cause
    );
    if observed.last_applied.is_none() && observed.settings.levels.change.is_some_and(LevelChange::is_loosening) {
        message += sentence!("; {} would loosen the level, so it is not written until then", Field::Compatibility);
    }
    message
}

/// The message for a spec that would become the latest version again, had that not happened too often.
pub fn alternates(observed: &Observed, names: &MessageNames, version: i64) -> Option<Sentence> {
    if !observed.is_alternation_stopped() || !observed.has_applied_latest() {
        return None;
    }
    let MessageNames { subject, latest, .. } = names;
    Some(sentence!(
        "this schema is version {version} of subject {subject}; version {latest} stays the latest, because the last \
         three versions only repeat earlier ones; give each deployer the same text, or set the annotation \
         {RECONCILE_ANNOTATION} for one more version"
    ))
}

/// The whole message for the revert of an own version that the registry cannot make the latest, if `readyWhen` is all that
/// it needs.
pub fn revert_that_stays(observed: &Observed, plan: &Plan) -> Option<Sentence> {
    let Plan::Blocked(Blocked::NotLatest { spec_at, can_make_latest: false, .. }) = plan else { return None };
    let MessageNames { registry, subject, latest, .. } = MessageNames::of(observed);
    let offer = Some(offer(observed)).filter(|offer| !offer.is_empty() && observed.has_applied_latest())?;
    Some(sentence!(
        "this schema is version {spec_at} of subject {subject}, and version {latest} is the latest; {registry} \
         cannot make an older version the latest again{offer}",
        registry,
        offer
    ))
}

/// Names `readyWhen` at the end of a message, if that would accept the spec.
fn offer(observed: &Observed) -> Sentence {
    let Some(found) = observed.earlier_match() else { return Sentence::default() };
    let passes = found.is_readable_by_latest || observed.judged_level() == Some(Level::None);
    if passes && !observed.accepts_earlier_versions() && !observed.consumers.holds_change() {
        sentence!("; if this is a revert, {}", Remedy::AcceptEarlierVersion)
    } else {
        Sentence::default()
    }
}

/// The end of the message about a change that the level rejects.
pub fn note_on_rejection(observed: &Observed) -> Sentence {
    let latest = MessageNames::of(observed).latest;
    let is_own_latest =
        observed.last_applied.is_some() && !observed.has_only_earlier_version() && !observed.has_external_version();
    if observed.provenance.accepted_earlier.is_some() && is_own_latest {
        return sentence!("; version {latest} was reverted in git, but is still the latest, and its data may exist");
    }
    offer(observed)
}

/// The warning of a dry run, which may not know who registered the latest version.
pub fn warning(observed: &Observed, status: &SchemaStatus) -> Option<Sentence> {
    let MessageNames { subject, latest, .. } = MessageNames::of(observed);
    let (version, id) = status.version_in_use()?;
    let warning = sentence!(
        "this schema is version {version} (id {id}) of subject {subject}; version {latest} stays the latest, and the \
         next edit must be compatible with it"
    );
    Some(Sentence::join([warning].into_iter().chain(producers(observed)), "; "))
}

/// Who goes on writing the reverted version. None if the latest version is another client's, and so no mistake.
pub fn producers(observed: &Observed) -> Option<Sentence> {
    let is_revert = observed.last_applied.is_some() && !observed.has_external_version();
    let found = observed.earlier_match().filter(|_| is_revert)?;
    Some(latest_producers(Some(found.version.id)))
}

/// What a revert that does not become the latest version leaves undone. `id` is that of the earlier version.
pub fn latest_producers(id: Option<i64>) -> Sentence {
    sentence!("producers with use.latest.version keep writing the reverted version; {}", Remedy::PinProducers(id))
}
