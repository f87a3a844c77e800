//! The decision table of SubjectConfigs. Each row states its differences from the default: FULL is declared, the
//! registry is writable, and the subject inherits a global BACKWARD.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::Time;
use k8s_openapi::jiff::Timestamp;
use rstest::rstest;

use super::*;
use crate::api::{Mode, Reason};
use crate::registry::LevelSource;

fn observed() -> Observed {
    Observed {
        generation: 1,
        now: Time(Timestamp::UNIX_EPOCH),
        paused_by: None,
        claim: Claim::Owner,
        subject: Subject::parse("orders-value"),
        wanted: Some(Level::Full),
        was_in_sync: false,
        was_held: false,
        put_backs: Vec::new(),
        registry_name: "default".into(),
        registry: read_as(Management::Full, Mode::Readwrite, inherits(Level::Backward)),
        unread: None,
        answer: None,
        failed: None,
        history: None,
        is_empty: false,
        inheritance: None,
        settings: Default::default(),
    }
}

fn read_as(management: Management, mode: Mode, level: LevelInForce) -> RegistryView {
    RegistryView::Read { management, level, mode }
}

fn inherits(level: Level) -> LevelInForce {
    LevelInForce { level, source: LevelSource::Global, own: None }
}

fn own(level: Level) -> LevelInForce {
    LevelInForce { level, source: LevelSource::Subject, own: Some(level) }
}

fn with(change: impl FnOnce(&mut Observed)) -> Observed {
    let mut observed = observed();
    change(&mut observed);
    observed
}

fn in_force(level: LevelInForce) -> Observed {
    with(|observed| observed.registry = read_as(Management::Full, Mode::Readwrite, level))
}

fn in_mode(mode: Mode) -> Observed {
    with(|observed| observed.registry = read_as(Management::Full, mode, inherits(Level::Backward)))
}

fn answered(answer: Answer, level: LevelInForce) -> Observed {
    Observed { answer: Some(answer), ..in_force(level) }
}

fn unread(seconds: u64, observed: Observed) -> Observed {
    Observed { unread: Some(Duration::from_secs(seconds)), ..observed }
}

fn put_back(times: usize, level: LevelInForce) -> Observed {
    Observed { put_backs: vec![Time(Timestamp::UNIX_EPOCH); times], ..in_force(level) }
}

fn failed(times: u32, rests: bool) -> Observed {
    let rest = rests.then_some(Duration::from_secs(1));
    with(|observed| observed.failed = Some(FailedWrite { times, message: "500".into(), rest }))
}

fn failure(passes: bool) -> RegistryFailure {
    RegistryFailure {
        reason: Reason::RegistryUnavailable,
        message: "registry default: connection refused".into(),
        passes,
        is_of_subject: false,
    }
}

fn unavailable(passes: bool, was_in_sync: bool) -> Observed {
    with(|observed| {
        observed.registry = RegistryView::Away(failure(passes));
        observed.was_in_sync = was_in_sync;
    })
}

fn missing(seconds: u64) -> Observed {
    with(|observed| observed.registry = RegistryView::NotFound { missed_for: Duration::from_secs(seconds) })
}

fn blocked(blocked: Blocked) -> Plan {
    Plan::Blocked(blocked)
}

#[rstest]
#[case::level_is_inherited(observed(), Plan::Set(Level::Full))]
#[case::level_differs(in_force(own(Level::None)), Plan::Set(Level::Full))]
#[case::level_matches(in_force(own(Level::Full)), Plan::InSync)]
#[case::matching_inherited_level_is_still_set(in_force(inherits(Level::Full)), Plan::Set(Level::Full))]
#[case::not_managed(with(|seen| seen.wanted = None), Plan::InSync)]
#[case::stored_and_in_force(answered(Answer::Stored, own(Level::Full)), Plan::InSync)]
#[case::stored_and_not_in_force_yet(
    unread(9, answered(Answer::Stored, inherits(Level::Backward))),
    Plan::Wait(Wait::Readback)
)]
#[case::not_in_force_yet_and_not_written_twice(unread(9, observed()), Plan::Wait(Wait::Readback))]
#[case::unconfirmed_write_is_retried_after_10_seconds(unread(10, observed()), Plan::Set(Level::Full))]
#[case::stored_and_not_in_force(
    unread(10, answered(Answer::Stored, inherits(Level::Backward))), blocked(Blocked::NotHeld { in_force: Level::Backward })
)]
#[case::no_level_before_the_first_version(
    answered(Answer::SubjectMissing, inherits(Level::Backward)),
    Plan::Wait(Wait::SubjectMissing)
)]
#[case::level_rejected(
    answered(Answer::Refused("no".into()), inherits(Level::Backward)), blocked(Blocked::Refused("no".into()))
)]
#[case::registry_goes_down_meanwhile(
    answered(Answer::Away(failure(true)), inherits(Level::Backward)),
    Plan::Wait(Wait::RegistryAway(failure(true)))
)]
#[case::readonly(in_mode(Mode::Readonly), blocked(Blocked::ReadOnly("the mode is READONLY".into())))]
#[case::import_mode_accepts_levels(in_mode(Mode::Import), Plan::Set(Level::Full))]
#[case::readonly_found_out_by_the_write(
    answered(Answer::ReadOnly("read-only".into()), inherits(Level::Backward)), blocked(Blocked::ReadOnly("read-only".into()))
)]
#[case::observe(
    with(|seen| seen.registry = read_as(Management::Observe, Mode::Readwrite, inherits(Level::Backward))),
    Plan::Planned(Level::Full)
)]
#[case::write_fails(failed(2, true), Plan::Wait(Wait::RegistryFailed { message: "500".into() }))]
#[case::the_registry_fails_a_third_time(failed(3, true), blocked(Blocked::RegistryFails { message: "500".into() }))]
#[case::retry_after_backoff(failed(3, false), Plan::Set(Level::Full))]
#[case::write_applied_despite_an_error(
    Observed { failed: failed(1, true).failed, ..in_force(own(Level::Full)) }, Plan::InSync
)]
#[case::third_restore(put_back(2, own(Level::None)), Plan::Set(Level::Full))]
#[case::changed_again_after_three_times_in_an_hour(
    put_back(3, own(Level::None)), blocked(Blocked::FoughtOver { in_force: Level::None })
)]
#[case::third_restore_not_yet_read_back(unread(10, put_back(3, own(Level::None))), Plan::Set(Level::Full))]
#[case::third_restore_confirmed(put_back(3, own(Level::Full)), Plan::InSync)]
#[case::registry_down_and_work_pending(unavailable(true, false), Plan::Wait(Wait::RegistryAway(failure(true))))]
#[case::registry_down_and_nothing_pending(unavailable(true, true), Plan::Keep)]
#[case::permanent_error(unavailable(false, false), blocked(Blocked::RegistryTrouble(failure(false))))]
#[case::registry_missing_at_first(missing(29), Plan::Wait(Wait::RegistryNotFound))]
#[case::registry_missing(missing(30), blocked(Blocked::RegistryNotFound))]
#[case::subject_is_owned_by_another(
    with(|seen| seen.claim = Claim::Conflict { owner: "old".into() }), blocked(Blocked::Conflict { owner: "old".into() })
)]
#[case::subject_invalid(
    with(|seen| seen.subject = Err(SubjectError::Empty)), blocked(Blocked::Subject(SubjectError::Empty.to_string()))
)]
#[case::paused(with(|seen| seen.paused_by = Some("this resource".into())), Plan::Paused)]
fn planner_returns_the_expected_plan_for_each_observed_state(#[case] observed: Observed, #[case] expected: Plan) {
    assert_eq!(plan(&observed), expected);
}
