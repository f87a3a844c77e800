//! Reads a SubjectConfig's progress from its status, for the Schema and the monitor.

use kube::ResourceExt;

use crate::api::{Level, Management, Reason, SubjectConfig, SubjectConfigStatus, condition, find_condition};
use crate::reconcile::common::deadline::is_waiting;
use crate::reconcile::{Env, has_reason};

/// Whether the SubjectConfig is Ready at its current generation.
pub fn is_converged(config: &SubjectConfig) -> bool {
    config.status.as_ref().is_some_and(|status| is_in_sync(config, status))
}

/// Whether the subject's Schema must wait for this SubjectConfig. Never true if it is paused, being deleted, or itself
/// waits for the first version.
pub fn is_unsettled(config: &SubjectConfig, env: &Env) -> bool {
    let reference = &config.spec.registry_ref;
    let registry = env.registry(&config.namespace().unwrap_or_default(), reference);
    let management = registry.and_then(|registry| registry.0.as_ref().ok().map(|registry| registry.spec.management));
    is_unsettled_where(config, env.paused_by(config, reference).is_some(), management)
}

pub(crate) fn is_unsettled_where(config: &SubjectConfig, is_paused: bool, management: Option<Management>) -> bool {
    if is_paused || config.metadata.deletion_timestamp.is_some() {
        return false;
    }
    let Some(status) = &config.status else { return true };
    let says = |reason| has_reason(&status.conditions, reason);
    // It was just resumed or switched to Full, so a reconcile is queued.
    if says(Reason::Paused) || (says(Reason::Planned) && management == Some(Management::Full)) {
        return true;
    }
    let is_reconciling = is_waiting(&status.conditions);
    status.observed_generation != config.metadata.generation || (is_reconciling && !says(Reason::SubjectMissing))
}

/// Whether a SubjectConfig's spec is in force: it is not paused, denied or being deleted.
pub(crate) fn is_active(config: &SubjectConfig, env: &Env) -> bool {
    let is_paused = env.paused_by(config, &config.spec.registry_ref).is_some();
    !(is_paused || is_denied(config) || config.metadata.deletion_timestamp.is_some())
}

pub(crate) fn is_denied(config: &SubjectConfig) -> bool {
    config.status.as_ref().is_some_and(|status| has_reason(&status.conditions, Reason::AccessDenied))
}

/// The declared level, if the SubjectConfig is active.
pub fn declared_level(config: &SubjectConfig, env: &Env) -> Option<Level> {
    config.spec.compatibility.filter(|_| is_active(config, env))
}

/// Whether its next reconcile would restore its level.
pub fn sets_its_level(config: &SubjectConfig) -> bool {
    is_converged(config) || waits_for_schema(config)
}

/// Whether it waits for the first version of the subject.
pub fn waits_for_schema(config: &SubjectConfig) -> bool {
    config.status.as_ref().is_some_and(|status| has_reason(&status.conditions, Reason::SubjectMissing))
}

/// Whether its level is set, but there was no version to audit.
pub fn waits_for_history(config: &SubjectConfig) -> bool {
    let status = config.status.as_ref().filter(|status| is_in_sync(config, status));
    config.spec.compatibility.is_some() && status.is_some_and(|status| status.history.is_none())
}

/// Whether its status reports problems in the history, which deleting a version could fix.
pub fn has_history_findings(config: &SubjectConfig) -> bool {
    let history = config.status.as_ref().and_then(|status| status.history.as_ref());
    history.is_some_and(|history| !(history.advice.is_empty() && history.violations.is_empty()))
}

pub(crate) fn is_in_sync(config: &SubjectConfig, status: &SubjectConfigStatus) -> bool {
    let ready = find_condition(&status.conditions, condition::READY).is_some_and(|ready| ready.status == "True");
    ready && status.observed_generation == config.metadata.generation
}

#[cfg(test)]
mod tests {
    use k8s_openapi::jiff::Timestamp;

    use super::*;
    use crate::api::SubjectConfigSpec;
    use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;

    /// Both kinds are enqueued together, and the level must be applied first.
    #[test]
    fn schema_waits_for_a_config_that_was_just_unpaused_or_switched_to_full() {
        let with_reason = |reason: &str| -> SubjectConfig {
            let ready = serde_json::json!({
                "type": "Ready", "status": "False", "reason": reason, "message": "",
                "lastTransitionTime": "2026-01-01T00:00:00Z",
            });
            serde_json::from_value(serde_json::json!({
                "metadata": {"name": "orders-value", "generation": 1},
                "spec": {"compatibility": "FULL"},
                "status": {"observedGeneration": 1, "conditions": [ready]},
            }))
            .unwrap()
        };
        let waits =
            |reason, is_paused, management| is_unsettled_where(&with_reason(reason), is_paused, Some(management));
        assert!(!waits("Planned", false, Management::Observe));
        assert!(waits("Planned", false, Management::Full), "it will be set now");
        assert!(!waits("Paused", true, Management::Full));
        assert!(waits("Paused", false, Management::Full), "not paused any more");
        assert!(!waits("InSync", false, Management::Full));
    }

    #[test]
    fn schema_does_not_wait_for_a_config_that_is_being_deleted() {
        let spec: SubjectConfigSpec = serde_json::from_str("{}").unwrap();
        let mut config = SubjectConfig::new("orders-value", spec);
        assert!(is_unsettled_where(&config, false, None), "not looked at yet");
        // Deletion increments the generation, and a finalizer may keep the object for a long time.
        config.metadata.deletion_timestamp = Some(Time(Timestamp::UNIX_EPOCH));
        assert!(!is_unsettled_where(&config, false, None));
    }
}
