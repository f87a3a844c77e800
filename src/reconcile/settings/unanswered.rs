//! The writes of settings as entries of `status.unansweredWrites`. Pure.

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::goal::{Changes, own_settings};
use super::record::is_read_only;
use super::{FoundSettings, Step};
use crate::api::{AppliedSettings, Mode, UnansweredWrite, condition, find_condition};
use crate::reconcile::unanswered::{Content, UNSET, UnansweredWrites};
use crate::registry::admin::{LEVEL, MODE, Section, level_of};
use crate::registry::contract::normalized;

/// A longer value is replaced by its hash.
const MAX_VALUE: usize = 64;

impl Step {
    pub(crate) fn as_entry(&self, now: &Time) -> UnansweredWrite {
        match self {
            Step::Set(_, settings) if settings.contains_key(LEVEL) => {
                UnansweredWrite::of_level(level_of(settings), now)
            }
            Step::Set(_, settings) => {
                let summaries = settings.iter().map(|(name, value)| (name.clone(), summary(value)));
                UnansweredWrite::of_settings(summaries.collect(), now)
            }
            Step::Remove(Section::Config) => UnansweredWrite::of_level(None, now),
            Step::Remove(Section::Mode) => UnansweredWrite::of_settings([(MODE.into(), UNSET.into())].into(), now),
        }
    }
}

impl Changes {
    /// The entries for `next` and for the other pending step, in that order.
    pub(crate) fn entries(&self, next: &Step, now: &Time) -> Vec<UnansweredWrite> {
        let later = self.config.iter().chain(&self.mode).filter(|step| *step != next);
        [next].into_iter().chain(later).map(|step| step.as_entry(now)).collect()
    }
}

/// Metadata and rules can be large, and can hold sensitive properties.
fn summary(value: &Value) -> String {
    match normalized(value) {
        Value::Null => UNSET.to_owned(),
        Value::Bool(flag) => flag.to_string(),
        Value::String(text) if text.len() <= MAX_VALUE => text,
        mut other => {
            other.sort_all_objects();
            let hash = Sha256::digest(other.to_string());
            format!("sha256:{}", hex::encode(&hash[..16]))
        }
    }
}

/// Marks the modes and other settings that a scope has. Its mode must have been read, if one was sent.
pub fn mark_seen(unanswered: &mut UnansweredWrites, found: &FoundSettings) {
    let own = own_settings(found);
    let has = |name: &str, sent: &str| summary(own.get(name).unwrap_or(&Value::Null)) == sent;
    let arrived = unanswered.settings().filter(|sent| sent.iter().all(|(name, value)| has(name, value)));
    for settings in arrived.cloned().collect::<Vec<_>>() {
        unanswered.mark_seen(Content::Settings(&settings));
    }
}

pub fn has_sent_a_mode(unanswered: &UnansweredWrites) -> bool {
    unanswered.settings().any(|sent| sent.contains_key(MODE))
}

/// The scope's read-only mode, if one of these writes has set it.
pub fn late_mode(unanswered: &UnansweredWrites, found: &FoundSettings) -> Option<Mode> {
    let mode = found.own_mode.filter(|mode| is_read_only(*mode))?;
    unanswered.settings().any(|sent| sent.get(MODE) == Some(&mode.to_string())).then_some(mode)
}

/// Whether a write only puts a setting back, or tries one again, so that status knows of it already. A record of each
/// such write would make a converged resource write its status at every drift check.
pub fn is_known_to_status(
    conditions: &[Condition],
    generation: Option<i64>,
    stored: Option<AppliedSettings>,
    next: AppliedSettings,
) -> bool {
    find_condition(conditions, condition::READY).is_some_and(|ready| ready.observed_generation == generation)
        && find_condition(conditions, condition::RECONCILING).is_none()
        && stored == next.for_status()
}

#[cfg(test)]
mod tests {
    use k8s_openapi::jiff::Timestamp;
    use serde_json::{from_value, json};

    use super::*;

    fn set(section: Section, settings: Value) -> Step {
        Step::Set(section, from_value(settings).unwrap())
    }

    #[rstest::rstest]
    #[case::mode(set(Section::Mode, json!({"mode": "READONLY"})), true)]
    #[case::another_mode(set(Section::Mode, json!({"mode": "READWRITE"})), false)]
    #[case::removed_mode(Step::Remove(Section::Mode), false)]
    #[case::flag(set(Section::Config, json!({"normalize": true})), true)]
    #[case::one_of_two_differs(set(Section::Config, json!({"normalize": true, "alias": "a"})), false)]
    #[case::removed_setting(set(Section::Config, json!({"alias": null})), true)]
    #[case::metadata(set(Section::Config, json!({"defaultMetadata": {"tags": {}, "properties": {"key": "canary"}}})), true)]
    #[case::other_metadata(set(Section::Config, json!({"defaultMetadata": {"properties": {"key": "canary 2"}}})), false)]
    fn write_is_seen_if_the_scope_has_all_of_it(#[case] step: Step, #[case] is_seen: bool) {
        let own = json!({"normalize": true, "defaultMetadata": {"properties": {"key": "canary"}}});
        let found =
            FoundSettings { own: from_value(own).unwrap(), own_mode: Some(Mode::Readonly), ..Default::default() };
        let mut unanswered = UnansweredWrites::default();
        unanswered.add(step.as_entry(&Time(Timestamp::UNIX_EPOCH)));

        mark_seen(&mut unanswered, &found);

        assert_eq!(unanswered.all()[0].seen, is_seen);
        assert!(!json!(unanswered.all()).to_string().contains("canary"));
    }
}
