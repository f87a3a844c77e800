//! The decision table of SubjectConfigs, in rule order. Each row states its differences from a subject that has the
//! declared level FULL.

use k8s_openapi::jiff::Timestamp;
use rstest::rstest;

use super::*;
use crate::api::Management;
use crate::reconcile::settings::found::{FoundSettings, only_level};
use crate::reconcile::settings::goal::SettingsGoal;
use crate::reconcile::settings::plan::{self, Attempt};
use crate::registry::LevelSource;

pub fn in_sync() -> Observed {
    given(only_level(Level::Full), only_level(Level::Full))
}

fn given(declared: Settings, own: Settings) -> Observed {
    let found = FoundSettings { own: Some(own), has_settings: true, ..FoundSettings::default() };
    let changes = SettingsGoal::Declared(declared.clone(), None).changes(&found);
    let (level, decision) = (found.level(), plan::plan(&changes, &found, Management::Full, |_| Attempt::Due));
    let applied = Default::default();
    let settings = Assessment {
        found,
        changes,
        decision,
        level_change: None,
        applied,
        needs_record: false,
        is_own_level: false,
        retained: Vec::new(),
    };
    Observed {
        timings: Default::default(),
        generation: 1,
        now: Time(Timestamp::UNIX_EPOCH),
        paused_by: None,
        claim: Claim::Owner,
        subject: Ok(Subject::parse("orders-value").unwrap()),
        registry_name: "default".into(),
        other_registries: Default::default(),
        declared,
        was_in_sync: true,
        was_held: false,
        put_backs: Vec::new(),
        registry: Ok(Snapshot { settings, obstacle: None, level, has_versions: None, has_unread: false }),
    }
}

fn with(mut observed: Observed, change: impl FnOnce(&mut Snapshot)) -> Observed {
    change(observed.registry.as_mut().unwrap());
    observed
}

fn unread(why: NoSession, was_in_sync: bool) -> Observed {
    Observed { registry: Err(why), was_in_sync, ..in_sync() }
}

fn outage() -> RegistryFailure {
    RegistryFailure {
        reason: Reason::RegistryUnavailable,
        message: Sentence::default(),
        passes: true,
        is_of_subject: false,
    }
}

fn changed(put_backs: usize) -> Observed {
    Observed {
        put_backs: vec![Time(Timestamp::UNIX_EPOCH); put_backs],
        ..given(only_level(Level::Full), only_level(Level::None))
    }
}

fn alias() -> Settings {
    only_level(Level::Full).into_iter().chain([("alias".to_owned(), "target".into())]).collect()
}

fn conflict() -> Claim {
    Claim::Conflict { owner: "older".into() }
}

#[rstest]
#[case::paused(Observed { paused_by: Some("this resource".into()), claim: conflict(), ..in_sync() }, "Paused")]
#[case::conflict(Observed { claim: conflict(), ..in_sync() }, "SubjectConflict")]
#[case::conflict_found_by_the_probe(unread(NoSession::Conflict(conflict()), true), "SubjectConflict")]
#[case::invalid_subject(Observed { subject: Err("empty".into()), ..unread(NoSession::Outdated, false) }, "InvalidSubject")]
#[case::edited_meanwhile(unread(NoSession::Outdated, false), "Keep")]
#[case::registry_missing(unread(NoSession::NotFound { missed_for: Duration::ZERO }, true), "RegistryNotFound(0ns)")]
#[case::outage_while_converged(unread(NoSession::Unavailable(outage()), true), "Keep")]
#[case::outage_with_pending_work(unread(NoSession::Unavailable(outage()), false), "RegistryUnavailable")]
#[case::undeclared_alias(given(only_level(Level::Full), alias()), "InvalidSubject")]
#[case::alias_hides_versions(with(given(alias(), only_level(Level::Full)), |it| it.has_versions = Some(true)), "InvalidSubject")]
#[case::third_restore(changed(2), "Write")]
#[case::fourth_restore(changed(3), "NotHeld")]
#[case::third_restore_is_not_read_back(with(changed(3), |it| it.has_unread = true), "Write")]
#[case::config_was_deleted_with_its_subject(with(changed(3), |it| it.has_versions = Some(false)), "Write")]
#[case::obstacle(with(in_sync(), |it| it.obstacle = Some(outage())), "RegistryUnavailable")]
#[case::alias_whose_target_has_the_level(given(alias(), alias()), "InSync")]
#[case::alias_whose_target_has_another_level(
    with(given(alias(), alias()), |it| it.level = Some(LevelInForce { level: Level::None, source: LevelSource::Global, own: None })),
    "NotHeld"
)]
#[case::in_sync(in_sync(), "InSync")]
fn subject_config_is_planned_by_the_first_matching_rule(#[case] observed: Observed, #[case] expected: &str) {
    let outcome = match plan(&observed).1 {
        Plan::Report(failure) => failure.reason.to_string(),
        Plan::Write(_) => "Write".to_owned(),
        other => format!("{other:?}"),
    };
    assert_eq!(outcome, expected);
}
