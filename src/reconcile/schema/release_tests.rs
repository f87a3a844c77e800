//! The rows of the decision table for releasing a producer and going back, with the status that each one reports.

use super::*;
use crate::reconcile::common::deadline::Deadline;
use crate::reconcile::consumer::impact::Pods;
use crate::reconcile::consumer::rollout::{PodNames, RolloutDelay};
use crate::reconcile::schema::report::status::verdict;
use crate::reconcile::{ConditionStatus, Progress};

const EARLIER: Plan = Plan::InSync(InSync::EarlierVersion);
const VERSION_1: EarlierVersion = EarlierVersion { version: 1, id: 100 };

impl Scenario {
    fn ready_when_registered(self) -> Self {
        self.with(|observed| observed.spec.ready_when = Some(ReadyWhen::Registered))
    }

    fn without_ready_when(self) -> Self {
        self.with(|observed| observed.spec.ready_when = None)
    }

    fn rejected(self) -> Self {
        self.engine(Some(EngineAnswer::Incompatible)).answer(incompatible())
    }

    /// Status has accepted version 1 before.
    fn accepted(self) -> Self {
        self.with(|observed| {
            observed.provenance.accepted_earlier = Some(VERSION_1);
            observed.provenance.is_ready_at_earlier = true;
        })
    }

    /// The latest version cannot read the data of the earlier one.
    fn unreadable(self) -> Observed {
        self.edited(|reading| reading.earlier_match.as_mut().unwrap().is_readable_by_latest = false)
    }

    fn java_variant(self) -> Observed {
        self.edited(|reading| reading.latest.as_mut().unwrap().is_java_variant = true)
    }

    fn edited(self, change: impl FnOnce(&mut SubjectSnapshot)) -> Observed {
        let mut observed = self.observed();
        let RegistryView::Read(reading) = &mut observed.registry else { panic!("the registry was not read") };
        change(reading);
        observed
    }
}

/// B was released, and its commit is reverted.
fn reverted() -> Scenario {
    given().history([A, B]).applied(B, 2).without_ready_when()
}

/// The same on a registry that cannot promote a version. Its check has passed.
fn reverted_in_place() -> Scenario {
    reverted().cannot_make_latest().answer(Answer::WouldTake)
}

/// Another client has registered B.
fn drift() -> Scenario {
    given().history([A, B]).applied(A, 1).ready_when_registered()
}

fn ready_and_drifted(revert: RevertHindrance) -> Plan {
    Plan::InSync(InSync::Drifted(revert))
}

fn drifted_at_3() -> Plan {
    blocked(Blocked::Drifted { latest: v(3), revert: RevertHindrance::NotAsked })
}

/// The spec has not been edited since it was accepted.
fn settled(observed: &mut Observed) {
    observed.provenance.settled_as = vec![A.fingerprint()];
}

fn overridden(observed: &mut Observed) {
    let request = serde_json::json!({"fingerprint": A.fingerprint().as_str(), "replacesFingerprint": B.fingerprint().as_str(), "reason": "agreed"});
    observed.settings.requested_override = serde_json::from_value(request).ok();
}

#[rstest]
#[case::drift_is_ready(drift(), ready_and_drifted(RevertHindrance::NotAsked))]
#[case::drift_is_still_reverted(drift().drift(DriftPolicy::Revert), register(Change::Revert(v(1))))]
#[case::drift_that_cannot_be_reverted(drift().drift(DriftPolicy::Revert).rejected(), ready_and_drifted(RevertHindrance::Rejected))]
#[case::drift_is_still_ignored(drift().drift(DriftPolicy::Ignore), Plan::InSync(InSync::Superseded))]
#[case::revert_is_promoted(reverted(), register(Change::Rollback(v(1))))]
#[case::rejected_revert(reverted().rejected(), EARLIER)]
#[case::read_only_registry(reverted().mode(Mode::Readonly).answer(Answer::WouldTake), EARLIER)]
#[case::no_promotion(reverted_in_place(), EARLIER)]
#[case::engine_runs_first(reverted().cannot_make_latest().engine(None), Plan::Act(Step::Judge(Change::Rollback(v(1)))))]
#[case::registry_is_asked(reverted().cannot_make_latest(), Plan::Act(Step::Check(Change::Rollback(v(1)))))]
#[case::consumers_were_not_read(reverted_in_place().engine(None).answer(Answer::Away(failure(true))), Plan::Wait(Wait::RegistryAway(failure(true))))]
#[case::blocking_consumer(reverted_in_place().breaking(Enforcement::Block), blocked(Blocked::BreaksConsumers))]
#[case::blocking_consumer_of_a_rejected_revert(reverted().rejected().breaking(Enforcement::Block), blocked(Blocked::BreaksConsumers))]
#[case::overridden_consumer(reverted_in_place().breaking(Enforcement::Block).with(overridden), EARLIER)]
#[case::warned_consumer(reverted_in_place().breaking(Enforcement::Warn), EARLIER)]
#[case::consumer_may_be_in_the_same_apply(reverted_in_place().with(passes_some_levels), GRACE)]
#[case::blocking_policy(reverted_in_place().violating(Enforcement::Block), BY_POLICY)]
#[case::level_is_reverted_too(reverted_in_place().with(level_due(Level::Full)), Plan::SetLevel(Level::Full))]
#[case::another_client_came_after(reverted_in_place().history([A, B, C]).ready_when_registered(), EARLIER)]
#[case::revert_does_not_hide_drift(reverted_in_place().history([A, B, C]), not_latest(1, 3, false))]
#[case::drift_after_a_revert(reverted_in_place().history([A, B, C]).accepted().with(settled), drifted_at_3())]
#[case::ignored_drift_after_a_revert(reverted_in_place().history([A, B, C]).drift(DriftPolicy::Ignore), EARLIER)]
#[case::drift_is_not_ready_by_default(given().history([A, B, C]).applied(A, 1).without_ready_when(), drifted_at_3())]
#[case::new_resource(given().history([A, B]).without_ready_when().answer(Answer::WouldTake), EARLIER)]
#[case::new_resource_writes_no_level(given().history([A, B]).without_ready_when().answer(Answer::WouldTake).with(level_due(Level::None)), EARLIER)]
#[case::new_text_of_a_new_resource(given().history([B, C]).without_ready_when(), unadopted())]
#[case::later_consumer_stalls_nothing(reverted_in_place().accepted().breaking(Enforcement::Block), EARLIER)]
#[case::later_policy_stalls_nothing(reverted().rejected().accepted().violating(Enforcement::Block), EARLIER)]
#[case::outage_changes_nothing(reverted().accepted().registry(unavailable(true)), Plan::Keep)]
#[case::next_edit_is_judged(reverted().accepted().spec(C).rejected(), refused())]
#[case::new_text_is_reported_first(changed().with(|observed| observed.inputs.has_unreported_text = true), Plan::Wait(Wait::NewText))]
#[case::followed_edit(in_sync().with(|observed| observed.inputs.followed_edit = Some("money".into())), Plan::Wait(Wait::FollowedEdit { schema: "money".into() }))]
fn planner_handles_releases_and_reverts(#[case] given: Scenario, #[case] expected: Plan) {
    let observed = given.observed();
    let plan = plan(&observed);
    assert_eq!(plan, expected);
    let before = SchemaStatus { observed_generation: Some(1), ..SchemaStatus::default() };
    if let Some(status) = status(&observed, &plan, &before).filter(|_| !plan.is_step()) {
        assert_conditions_follow_flux_rules(&plan, &status);
    }
}

#[rstest]
#[case::rejected(reverted().rejected(), refused())]
#[case::rejected_without_promotion(reverted_in_place().rejected(), refused())]
#[case::level_passes_it(reverted_in_place(), EARLIER)]
#[case::overridden(reverted_in_place().rejected().with(overridden), EARLIER)]
#[case::verdict_is_unknown(
    reverted_in_place().engine(Some(EngineAnswer::Unknown)).reading(|reading| reading.can_check = false), not_latest(1, 2, false)
)]
fn revert_whose_data_the_latest_version_cannot_read_must_pass_the_level(
    #[case] given: Scenario,
    #[case] expected: Plan,
) {
    assert_eq!(plan(&given.unreadable()), expected);
}

#[test]
fn java_variant_is_no_drift_and_may_be_taken_over() {
    let drifted = given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert);
    assert_eq!(plan(&drifted.java_variant()), Plan::InSync(InSync::JavaVariant));

    let unadopted = addition().diff(|diff| diff.added.clear());
    assert_eq!(plan(&unadopted.clone().java_variant()), register(Change::Next));
    let observed = unadopted.adoption(Adoption::IfLatest).java_variant();
    let message = verdict(&observed, &plan(&observed)).message.words();
    assert!(message.contains("avro.java properties") && message.contains("set adoption: IfAdditive"), "{message}");
}

#[test]
fn earlier_version_keeps_the_verdict_and_the_record_of_the_higher_version() {
    let observed = reverted().rejected().observed();
    let status = status(&observed, &EARLIER, &SchemaStatus::default()).unwrap();

    assert_eq!(status.earlier_version, Some(VERSION_1));
    assert_eq!(status.last_applied.map(|applied| applied.version), Some(2));
    assert_eq!(status.compatibility.unwrap().compatible, Some(false));
    assert!(matches!(verdict(&observed, &EARLIER).compatible, Some((ConditionStatus::False, Reason::Incompatible, _))));
}

#[rstest]
#[case::not_latest(given().history([A, B]).applied(B, 2).cannot_make_latest().observed(), "set spec.readyWhen: Registered", true)]
#[case::rejected_revert(given().history([A, B]).applied(B, 2).rejected().observed(), "set spec.readyWhen: Registered", true)]
#[case::it_would_not_help(given().history([A, B]).applied(B, 2).rejected().unreadable(), "readyWhen", false)]
#[case::new_text(changed().rejected().observed(), "readyWhen", false)]
#[case::edit_after_a_revert(reverted().accepted().spec(C).rejected().observed(), "version 2 was reverted in git", true)]
fn message_names_the_revert_or_the_way_out(#[case] observed: Observed, #[case] part: &str, #[case] is_named: bool) {
    let message = verdict(&observed, &plan(&observed)).message.words();
    assert_eq!(message.contains(part), is_named, "{message}");
}

/// The change waits for a consumer with `minReadySeconds: 300`.
fn awaiting(awaited: RolloutDelay) -> Scenario {
    let harm = Harm::NotRolledOut { awaited: awaited.clone(), loss: Loss::Held };
    changed().consumer(Enforcement::Block, harm).with(|observed| {
        let consumer = &mut observed.consumers.verdicts.as_mut().unwrap().affected[0].consumer;
        consumer.pods = Pods::Awaited(awaited);
        consumer.min_ready = Duration::from_secs(300);
    })
}

fn old_pod() -> RolloutDelay {
    RolloutDelay::EarlierPods { pods: PodNames { first: vec!["old".into()], count: 1 }, match_current: false }
}

#[rstest]
#[case::rollout_in_time(awaiting(old_pod()), 599, Progress::Reconciling)]
#[case::stuck_rollout(awaiting(old_pod()), 600, Progress::Overdue)]
#[case::min_ready_does_not_count(awaiting(RolloutDelay::MinReady { until: Timestamp::MAX }), 899, Progress::Reconciling)]
#[case::min_ready_starts_again_and_again(awaiting(RolloutDelay::MinReady { until: Timestamp::MAX }), 900, Progress::Overdue)]
#[case::outage(changed().registry(unavailable(true)), 600, Progress::Overdue)]
#[case::config(changed().with(|observed| observed.config = ConfigView::Unsettled), 600, Progress::Overdue)]
#[case::write_after_a_long_wait(changed().with(unread(1)), 6000, Progress::Reconciling)]
fn wait_is_stalled_after_the_deadline(#[case] given: Scenario, #[case] seconds: i64, #[case] expected: Progress) {
    let mut observed = given.observed();
    observed.deadline = Some(Deadline { since: Timestamp::UNIX_EPOCH, limit: Timings::REAL.wait_deadline });
    observed.now = Time(Timestamp::from_second(seconds).unwrap());
    assert_eq!(verdict(&observed, &plan(&observed)).progress, expected);
}
