//! The decision table, one row per case, in rule order.
//!
//! Each row states its differences from the default: a new Schema for orders-value, and a writable registry without
//! that subject. A, B and C are three schemas; a history lists the subject's versions from 1.

use std::time::Duration;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use k8s_openapi::jiff::Timestamp;
use rstest::rstest;

use super::*;
use crate::api::{
    EarlierVersion, Enforcement, Level, LevelVerdict, Mode, ReadyWhen, Reason, SchemaStatus, SchemaType, condition,
    find_condition,
};
use crate::compat::consumer::{Problem, breaks, parse};
use crate::reconcile::consumer::fault::Gap;
use crate::reconcile::consumer::impact::{AffectedConsumer, Consumer, Harm, Loss, OutdatedPart};
use crate::reconcile::schema::ConfigView;
use crate::reconcile::schema::Evaluation;
use crate::reconcile::schema::observed::{
    Applied, EarlierMatch, EngineAnswer, OverrideDenial, RecordedIds, Spec, Takeover, Unread,
};
use crate::reconcile::schema::report::status::status;
use crate::reconcile::{FailedWrite, ObjectKey, RegistryFailure, Timings};
use crate::registry::{LevelInForce, LevelSource, Rejection};
use crate::schema::{
    CanonicalForm, Fingerprint, MAX_SUBJECT_BYTES, Reading, SchemaId, Subject, SubjectError, TextError,
};
use Text::{A, B, C};

#[path = "release_tests.rs"]
mod releases;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Text {
    A,
    B,
    C,
}

impl Text {
    fn fingerprint(self) -> Fingerprint {
        CanonicalForm::read(SchemaType::Avro, &format!("{{\"type\":\"fixed\",\"name\":\"{self:?}\",\"size\":1}}"))
            .unwrap()
            .fingerprint()
    }
}

/// A builder for `Observed`.
#[derive(Clone)]
struct Scenario {
    spec: Text,
    history: Vec<Text>,
    applied: Option<(Text, i64)>,
    observed: Observed,
    unavailable: bool,
}

fn given() -> Scenario {
    let reading = SubjectSnapshot {
        management: Management::Full,
        latest: None,
        spec_at: None,
        earlier_match: None,
        earlier_schema: None,
        missing_earlier: None,
        lags: false,
        applied_is_there: true,
        level: LevelInForce { level: Level::Backward, source: LevelSource::Global, own: None },
        mode: Mode::Readwrite,
        can_make_latest: true,
        one_type_a_subject: false,
        engine_binds: true,
        level_is_known: true,
        can_check: true,
        from_latest: None,
        lost: None,
    };
    let spec = Spec {
        subject: Subject::parse("orders-value"),
        schema_type: SchemaType::Avro,
        fingerprint: Ok(A.fingerprint()),
        adoption: Adoption::IfLatest,
        drift_policy: DriftPolicy::Report,
        ready_when: Some(ReadyWhen::Latest),
        is_key: false,
    };
    let observed = Observed {
        generation: 1,
        now: now(),
        paused_by: None,
        claim: Claim::Owner,
        spec,
        last_applied: None,
        unsettled_before: false,
        reverts: Vec::new(),
        registry_name: "default".into(),
        registry: RegistryView::Read(Box::new(reading)),
        timings: Timings::REAL,
        may_be_tightened: None,
        config: ConfigView::Settled,
        undefined: None,
        inputs: Default::default(),
        settings: Default::default(),
        contract: Default::default(),
        provenance: Default::default(),
        unread_write: None,
        missing: None,
        grace_left: None,
        answer: None,
        failed: None,
        judged: Some(evaluation(EngineAnswer::Compatible)),
        acknowledged: Vec::new(),
        consumers: Default::default(),
        policies: None,
        deadline: None,
    };
    Scenario { spec: A, history: Vec::new(), applied: None, observed, unavailable: false }
}

/// An engine result without violation details.
fn evaluation(answer: EngineAnswer) -> Evaluation {
    Evaluation {
        remote_reference: None,
        losses: Vec::new(),
        questions: Vec::new(),
        answer,
        violations: Vec::new(),
        levels: Some([LevelVerdict::Compatible; 7].into()),
        order: None,
        compared: Vec::new(),
        advice: Vec::new(),
        is_of_candidate: true,
        is_only_check: false,
    }
}

fn dropped() -> Changes {
    Changes { added: vec!["field coupon".to_owned()], ..Changes::default() }
}

/// A new resource with `adoption: IfAdditive`, whose text adds a field to version 2.
fn addition() -> Scenario {
    let harmless =
        Takeover { may_break_readers: false, deleted_as: None, violated_level: None, may_be_rolled_back: false };
    given()
        .history([A, B])
        .spec(C)
        .adoption(Adoption::IfAdditive)
        .diff(|diff| diff.added.push("field coupon".into()))
        .with(|observed| observed.provenance.takeover = Some(harmless))
}

fn unadopted() -> Plan {
    blocked(Blocked::NotAdopted { latest: v(2) })
}

fn now() -> Time {
    Time(Timestamp::UNIX_EPOCH)
}

fn v(number: i64) -> Version {
    Version::new(number).unwrap()
}

impl Scenario {
    fn spec(mut self, text: Text) -> Self {
        self.spec = text;
        self
    }

    /// The versions of the subject.
    fn history(mut self, versions: impl IntoIterator<Item = Text>) -> Self {
        self.history = versions.into_iter().collect();
        self
    }

    /// Sets `lastApplied`.
    fn applied(mut self, text: Text, version: i64) -> Self {
        self.applied = Some((text, version));
        self
    }

    fn adoption(mut self, adoption: Adoption) -> Self {
        self.observed.spec.adoption = adoption;
        self
    }

    fn takeover(self, change: impl FnOnce(&mut Takeover)) -> Self {
        self.with(|observed| change(observed.provenance.takeover.as_mut().unwrap()))
    }

    /// Edits the differences from the latest version to the spec.
    fn diff(self, change: impl FnOnce(&mut Changes)) -> Self {
        self.reading(|reading| change(reading.from_latest.get_or_insert_default()))
    }

    fn drift(mut self, policy: DriftPolicy) -> Self {
        self.observed.spec.drift_policy = policy;
        self
    }

    fn answer(mut self, answer: Answer) -> Self {
        self.observed.answer = Some(answer);
        self
    }

    fn with(mut self, change: impl FnOnce(&mut Observed)) -> Self {
        change(&mut self.observed);
        self
    }

    fn reading(self, change: impl FnOnce(&mut SubjectSnapshot)) -> Self {
        self.with(|observed| match &mut observed.registry {
            RegistryView::Read(reading) => change(reading),
            _ => panic!("the registry was not read"),
        })
    }

    fn registry(mut self, registry: RegistryView) -> Self {
        self.observed.registry = registry;
        self.unavailable = true;
        self
    }

    fn mode(self, mode: Mode) -> Self {
        self.reading(|reading| reading.mode = mode)
    }

    fn level(self, level: Level) -> Self {
        self.reading(|reading| reading.level.level = level)
    }

    fn planned_level(self, level: Level) -> Self {
        self.reading(|reading| reading.level = LevelInForce { level, source: LevelSource::Planned, own: None })
    }

    fn observe_only(self) -> Self {
        self.reading(|reading| reading.management = Management::Observe)
    }

    /// Sets the engine's verdict; None if it has not run.
    fn engine(self, says: Option<EngineAnswer>) -> Self {
        self.with(|observed| observed.judged = says.map(evaluation))
    }

    fn cannot_make_latest(self) -> Self {
        self.reading(|reading| reading.can_make_latest = false)
    }

    fn plan(self) -> Plan {
        plan(&self.observed())
    }

    /// Derives the subject snapshot from the history.
    fn observed(self) -> Observed {
        let Scenario { spec, history, applied, mut observed, unavailable } = self;
        if observed.spec.fingerprint.is_ok() {
            observed.spec.fingerprint = Ok(spec.fingerprint());
        }
        let id = |text: Text| SchemaId(text as i64 + 100);
        observed.last_applied = applied.map(|(text, version)| Applied {
            fingerprint: text.fingerprint(),
            version: v(version),
            id: id(text),
            stored: None,
        });
        if unavailable {
            return observed;
        }
        let RegistryView::Read(reading) = &mut observed.registry else { panic!("the registry was not read") };
        let at = |text: Text| history.iter().rposition(|known| *known == text).map(|index| v(index as i64 + 1));
        let latest = history.last().copied();
        reading.latest = latest.map(|text| Latest {
            version: v(history.len() as i64),
            id: id(text),
            schema_type: reading.latest.as_ref().map_or(SchemaType::Avro, |latest| latest.schema_type),
            sameness: match &reading.latest {
                Some(set) => set.sameness,
                None if text == spec => Sameness::Same,
                None => Sameness::Other,
            },
            refers: false,
            has_same_text: false,
            is_respelled: false,
            has_java_strings: false,
            is_java_variant: false,
            stored: None,
        });
        reading.spec_at = at(spec).filter(|_| latest != Some(spec));
        if applied.is_none_or(|(text, _)| text != spec) {
            reading.earlier_match = reading.spec_at.map(|version| EarlierMatch {
                version: EarlierVersion { version: version.number(), id: id(spec).0 },
                is_readable_by_latest: true,
            });
        }
        reading.applied_is_there =
            applied.is_none_or(|(text, version)| history.get(version as usize - 1).is_some_and(|known| *known == text));
        observed
    }

    /// Overrides the latest version.
    fn latest(self, schema_type: SchemaType, sameness: Sameness) -> Self {
        self.reading(|reading| {
            reading.latest = Some(Latest {
                version: v(1),
                id: SchemaId(1),
                schema_type,
                sameness,
                refers: false,
                has_same_text: false,
                is_respelled: false,
                has_java_strings: false,
                is_java_variant: false,
                stored: None,
            })
        })
    }
}

fn incompatible() -> Answer {
    Answer::Incompatible { refusal: rejection(), compared: vec![v(1)] }
}

fn rejection() -> Rejection {
    Rejection { message: "c has no default".into(), violations: Vec::new() }
}

fn refused() -> Plan {
    Plan::Refused(Refused::Incompatible { refusal: rejection(), compared: vec![v(1)] })
}

fn failure(passes: bool) -> RegistryFailure {
    let reason = if passes { Reason::RegistryUnavailable } else { Reason::RegistryUnauthorized };
    RegistryFailure {
        reason,
        message: "registry default: connection refused at registry:8081".into(),
        passes,
        is_of_subject: false,
    }
}

fn of_subject() -> RegistryFailure {
    RegistryFailure { is_of_subject: true, ..failure(false) }
}

fn unavailable(passes: bool) -> RegistryView {
    RegistryView::Away(failure(passes))
}

fn missing(seconds: u64) -> RegistryView {
    RegistryView::NotFound { missed_for: Duration::from_secs(seconds) }
}

fn register(change: Change) -> Plan {
    Plan::Act(Step::Register(change))
}

fn blocked(blocked: Blocked) -> Plan {
    Plan::Blocked(blocked)
}

fn drifted(latest: i64, revert: RevertHindrance) -> Plan {
    blocked(Blocked::Drifted { latest: v(latest), revert })
}

fn not_latest(spec_at: i64, latest: i64, can_make_latest: bool) -> Plan {
    blocked(Blocked::NotLatest { spec_at: v(spec_at), latest: v(latest), can_make_latest })
}

fn unread(seconds: u64) -> impl FnOnce(&mut Observed) {
    move |observed| observed.unread_write = Some(Unread { lasted: Duration::from_secs(seconds), said: None })
}

fn planned_on(version: i64) -> impl FnOnce(&mut Observed) {
    move |observed| observed.provenance.planned_on = Some(version)
}

fn missing_for(seconds: u64) -> impl FnOnce(&mut Observed) {
    move |observed| observed.missing = Some(Duration::from_secs(seconds))
}

fn failed(times: u32) -> Option<FailedWrite> {
    Some(FailedWrite { times, message: "500".into(), rest: Some(Duration::from_secs(2)) })
}

fn failed_before(times: u32) -> impl FnOnce(&mut Observed) {
    move |observed| observed.failed = failed(times)
}

/// Expires the backoff.
fn due_again(observed: &mut Observed) {
    observed.failed = Some(FailedWrite { rest: None, ..failed(3).unwrap() });
}

fn not_held(observed: &mut Observed) {
    observed.config = ConfigView::NotHeld { demanded: Level::Full };
}

/// The level is managed, and the change fails some levels.
fn passes_some_levels(observed: &mut Observed) {
    let levels = observed.judged.as_mut().and_then(|evaluation| evaluation.levels.as_mut()).unwrap();
    levels.full = LevelVerdict::Incompatible;
    observed.may_be_tightened = Some(Duration::from_secs(3));
}

fn just_changed(observed: &mut Observed) {
    observed.grace_left = Some(Duration::from_secs(3));
}

fn reverted_thrice(observed: &mut Observed) {
    observed.reverts = vec![now(); 3];
}

/// B is a pending change to A.
fn changed() -> Scenario {
    given().history([A]).spec(B).applied(A, 1)
}

fn in_sync() -> Scenario {
    given().history([A]).applied(A, 1)
}

/// A rejected change to B, with an override that names `text`.
fn overriding(text: Text) -> Scenario {
    let request = serde_json::json!({"fingerprint": text.fingerprint().as_str(), "replacesFingerprint": A.fingerprint().as_str(), "reason": "agreed"});
    changed()
        .answer(incompatible())
        .with(|observed| observed.settings.requested_override = serde_json::from_value(request).ok())
}

fn recorded(observed: &mut Observed) {
    observed.settings.override_record = observed.override_journal();
}

fn level_due(level: Level) -> impl FnOnce(&mut Observed) {
    move |observed| observed.settings.levels.due = Some(level)
}

fn normalize_due(observed: &mut Observed) {
    observed.settings.normalize_due = true;
}

fn replica(observed: &mut Observed) {
    observed.settings.is_replica = true;
}

fn input_error(seconds: u64) -> impl FnOnce(&mut Observed) {
    move |observed| {
        (observed.inputs.error, observed.inputs.error_age) = (Some(no_config_map()), Duration::from_secs(seconds))
    }
}

fn no_config_map() -> crate::reconcile::common::input_error::InputError {
    crate::reconcile::common::input_error::InputError::ConfigMapNotFound("schemas".into())
}

fn regressed(seconds: u64) -> impl FnOnce(&mut Observed) {
    move |observed| observed.provenance.regressed_for = Some(Duration::from_secs(seconds))
}

#[rstest]
#[case::override_is_recorded_first(overriding(B), Plan::RecordOverride)]
#[case::recorded_override(overriding(B).with(recorded), Plan::Override(Change::Next))]
#[case::level_changed_since_the_record(overriding(B).with(recorded).level(Level::Full), Plan::RecordOverride)]
#[case::override_of_another_text(overriding(C), refused())]
#[case::override_that_failed(overriding(B).with(|observed| observed.settings.override_failed = true), refused())]
#[case::override_of_an_unknown_level(overriding(B).reading(|reading| reading.level_is_known = false), refused())]
#[case::planned_override(overriding(B).observe_only(), Plan::Planned(Step::Register(Change::Next)))]
#[case::denied_override_also_in_a_dry_run(
    overriding(B).observe_only().with(|observed| observed.settings.override_denied = Some(OverrideDenial::Always(of_subject()))), blocked(Blocked::RegistryTrouble(of_subject()))
)]
#[case::restoring_precedes_everything(
    changed().with(input_error(99)).with(|observed| observed.settings.restoring = Some(failure(true))), Plan::Wait(Wait::Level(failure(true)))
)]
#[case::replica_has_the_version(given().history([A, B]).with(replica), Plan::InSync(InSync::Superseded))]
#[case::replica_lacks_the_version(given().history([B]).with(replica), Plan::Wait(Wait::Replication))]
#[case::level_of_an_adopted_subject(in_sync().with(level_due(Level::Full)), Plan::SetLevel(Level::Full))]
#[case::no_level_for_a_subject_that_is_not_adopted(given().history([B]).with(level_due(Level::Full)), blocked(Blocked::NotAdopted { latest: v(1) }))]
#[case::level_before_a_change(changed().with(level_due(Level::Full)), Plan::SetLevel(Level::Full))]
#[case::level_after_a_first_version(given().with(level_due(Level::Full)), register(Change::First))]
#[case::looser_level_waits(in_sync().with(level_due(Level::None)).with(passes_some_levels), GRACE)]
#[case::planned_level(in_sync().with(level_due(Level::Full)).observe_only(), Plan::PlannedLevel(Level::Full))]
#[case::level_write_is_retried(
    changed().with(level_due(Level::Full)).with(|observed| observed.settings.levels.error = Some(failure(true))), Plan::Wait(Wait::Level(failure(true)))
)]
#[case::level_cannot_be_written(
    in_sync().with(level_due(Level::Full)).observe_only().with(|observed| observed.settings.levels.error = Some(of_subject())),
    blocked(Blocked::RegistryTrouble(of_subject()))
)]
#[case::normalize(in_sync().with(normalize_due), Plan::Normalize)]
#[case::planned_normalize(in_sync().with(normalize_due).observe_only(), Plan::Planned(Step::Register(Change::Next)))]
#[case::normalize_waits_for_the_config(in_sync().with(normalize_due).with(|observed| observed.config = ConfigView::Unsettled), Plan::Wait(Wait::Config))]
#[case::normalize_while_read_only(in_sync().with(normalize_due).mode(Mode::Readonly), blocked(Blocked::ReadOnly("the mode is READONLY".into())))]
#[case::normalize_in_an_outage(in_sync().with(normalize_due).answer(Answer::Away(failure(true))), Plan::Wait(Wait::RegistryAway(failure(true))))]
#[case::input_missing_at_first(given().with(input_error(29)), Plan::Wait(Wait::Input(no_config_map())))]
#[case::input_missing(given().with(input_error(30)), blocked(Blocked::Input(no_config_map())))]
#[case::references_may_still_change(given().with(|observed| observed.inputs.settling = Some(Duration::from_secs(3))), GRACE)]
#[case::older_latest_version_awaits_confirmation(in_sync().with(regressed(9)), Plan::Wait(Wait::Confirmation))]
#[case::older_latest_version_is_confirmed(in_sync().with(regressed(10)), Plan::InSync(InSync::Latest))]
#[case::undefined_name(changed().with(|observed| observed.undefined = Some("Money".into())), Plan::Refused(Refused::Undefined("Money".into())))]
#[case::text_exists_in_another_format(given().with(|observed| observed.inputs.type_clash = Some(SchemaType::Json)), Plan::Refused(Refused::TypeClash(SchemaType::Json)))]
#[case::text_keeps_timing_out(changed().with(|observed| observed.inputs.times_out = true), blocked(Blocked::TimesOut))]
fn planner_handles_overrides_levels_and_inputs(#[case] given: Scenario, #[case] expected: Plan) {
    assert_eq!(given.plan(), expected);
}

const GRACE: Plan = Plan::Wait(Wait::Grace { left: Duration::from_secs(3) });

#[rstest]
#[case::subject_unknown(given(), register(Change::First))]
#[case::spec_is_the_latest_version(given().history([A, B]).spec(B).applied(B, 2), Plan::InSync(InSync::Latest))]
#[case::a_new_resource_adopts_without_writing(given().history([A, B]).spec(B), Plan::InSync(InSync::Latest))]
#[case::the_registry_ignores_the_change(
    given().history([A]).spec(B).applied(A, 1).latest(SchemaType::Avro, Sameness::SameToRegistry),
    Plan::InSync(InSync::LatestToRegistry)
)]
#[case::compatible_change(given().history([A]).spec(B).applied(A, 1), register(Change::Next))]
#[case::incompatible_change(given().history([A]).spec(B).applied(A, 1).answer(incompatible()), refused())]
#[case::another_type_where_a_subject_keeps_its_type(
    given().applied(B, 1).level(Level::None).history([B]).latest(SchemaType::Json, Sameness::Other)
        .reading(|reading| reading.one_type_a_subject = true),
    Plan::Refused(Refused::NotTaken(
        "the schema type changes from JSON to AVRO, and this registry keeps one type for a subject, whatever the level; register it as another subject".into()
    ))
)]
#[case::change_waits_for_a_possible_stricter_level(given().history([A]).spec(B).applied(A, 1).with(passes_some_levels), GRACE)]
#[case::engine_evaluates_a_change_first(
    given().history([A]).spec(B).applied(A, 1).engine(None), Plan::Act(Step::Judge(Change::Next))
)]
#[case::engine_rejection_triggers_a_registry_check(
    given().history([A]).spec(B).applied(A, 1).engine(Some(EngineAnswer::Incompatible)), Plan::Act(Step::Check(Change::Next))
)]
#[case::rejected_by_the_engine_and_the_registry(
    given().history([A]).spec(B).applied(A, 1).engine(Some(EngineAnswer::Incompatible)).answer(incompatible()), refused()
)]
#[case::rejected_by_the_engine_only(
    given().history([A]).spec(B).applied(A, 1).engine(Some(EngineAnswer::Incompatible)).answer(Answer::WouldTake),
    Plan::Refused(Refused::ByEngine)
)]
#[case::engine_may_not_reject(
    given().history([A]).spec(B).applied(A, 1).engine(Some(EngineAnswer::Incompatible)).reading(|r| r.engine_binds = false),
    register(Change::Next)
)]
#[case::registry_of_any_release_does_not_compare_the_change(
    given().history([A]).spec(B).applied(A, 1).reading(|r| r.engine_binds = false).with(|observed| {
        observed.judged = Some(Evaluation { is_only_check: true, ..evaluation(EngineAnswer::Incompatible) });
    }),
    Plan::Act(Step::Check(Change::Next))
)]
#[case::engine_verdict_is_unknown(
    given().history([A]).spec(B).applied(A, 1).engine(Some(EngineAnswer::Unknown)), register(Change::Next)
)]
#[case::text_invalid(
    given().with(|observed| observed.spec.fingerprint = Err(TextError::Blank)),
    Plan::Refused(Refused::Text(TextError::Blank.to_string()))
)]
#[case::subject_invalid(
    given().with(|observed| observed.spec.subject = Err(SubjectError::Empty)),
    Plan::Refused(Refused::Subject(SubjectError::Empty.to_string()))
)]
#[case::registry_cannot_parse_the_text(
    given().answer(Answer::Invalid { message: "unknown type".into() }),
    Plan::Refused(Refused::Invalid("unknown type".into()))
)]
#[case::registry_rejects_the_text_at_any_level(
    given().answer(Answer::Refused { message: "too large".into() }),
    Plan::Refused(Refused::NotTaken("too large".into()))
)]
#[case::registry_error_for_the_candidate_is_retried(
    given().with(failed_before(2)),
    Plan::Wait(Wait::RegistryFailed { message: "500".into() })
)]
#[case::third_registry_error_for_the_candidate_stalls(
    given().with(failed_before(3)),
    blocked(Blocked::RegistryFails { message: "500".into() })
)]
#[case::candidate_is_retried_after_the_backoff(given().with(due_again), register(Change::First))]
#[case::earlier_failure_is_reported_until_the_retry_is_read_back(
    given().with(unread(1)).with(due_again), blocked(Blocked::RegistryFails { message: "500".into() })
)]
#[case::registry_error_for_a_changed_schema_type(
    given().history([A]).spec(B).applied(A, 1).latest(SchemaType::Json, Sameness::Other).with(failed_before(1)),
    Plan::Refused(Refused::Incompatible {
        refusal: Rejection { message: "the schema type changes from JSON to AVRO".into(), violations: Vec::new() },
        compared: vec![v(1)],
    })
)]
#[case::registry_cannot_read_another_schema_type(
    given()
        .history([A])
        .spec(B)
        .applied(A, 1)
        .latest(SchemaType::Json, Sameness::Other)
        .answer(Answer::Invalid { message: "no type".into() }),
    Plan::Refused(Refused::Incompatible {
        refusal: Rejection { message: "the schema type changes from JSON to AVRO".into(), violations: Vec::new() },
        compared: vec![v(1)],
    })
)]
#[case::another_schema_type_under_none_is_no_violation(
    given().history([A]).spec(B).applied(A, 1).latest(SchemaType::Json, Sameness::Other).level(Level::None).with(failed_before(1)),
    Plan::Wait(Wait::RegistryFailed { message: "500".into() })
)]
#[case::rollback_is_checked_and_made_latest(
    given().history([A, B]).spec(A).applied(B, 2), register(Change::Rollback(v(1)))
)]
#[case::rollback_that_breaks_the_level(given().history([A, B]).spec(A).applied(B, 2).answer(incompatible()), refused())]
#[case::rollback_of_a_spec_that_alternates(
    given().history([A, B]).applied(B, 2).with(|observed| observed.provenance.alternation = Some(Alternation::Stopped)),
    not_latest(1, 2, true)
)]
#[case::requested_rollback_of_a_spec_that_alternates(
    given().history([A, B]).applied(B, 2).with(|observed| observed.provenance.alternation = Some(Alternation::Permitted)),
    register(Change::Rollback(v(1)))
)]
#[case::rollback_where_unsupported(
    given().history([A, B]).spec(A).applied(B, 2).cannot_make_latest(), not_latest(1, 2, false)
)]
#[case::drift_is_reported(given().history([A, B]).applied(A, 1), drifted(2, RevertHindrance::NotAsked))]
#[case::drift_is_reverted(
    given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert), register(Change::Revert(v(1)))
)]
#[case::a_revert_is_checked_like_any_change(
    given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert).answer(incompatible()), refused()
)]
#[case::fourth_revert_within_an_hour_stalls(
    given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert).with(reverted_thrice),
    drifted(2, RevertHindrance::TooOften)
)]
#[case::a_revert_where_unsupported(
    given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert).cannot_make_latest(),
    drifted(2, RevertHindrance::CannotMakeLatest)
)]
#[case::drift_is_accepted(
    given().history([A, B]).applied(A, 1).drift(DriftPolicy::Ignore), Plan::InSync(InSync::Superseded)
)]
#[case::apply_writes_on_the_version_of_its_plan(
    given().history([A]).spec(B).applied(A, 1).with(planned_on(1)), register(Change::Next)
)]
#[case::apply_writes_on_its_own_new_version(
    given().history([A, B]).spec(C).applied(B, 2).with(planned_on(1)), register(Change::Next)
)]
#[case::apply_accepts_that_another_client_registered_its_spec(
    given().history([A, B]).spec(B).applied(A, 1).with(planned_on(1)), Plan::InSync(InSync::Latest)
)]
#[case::apply_adopts_no_version_that_came_after_its_plan(
    given().history([A]).spec(B).adoption(Adoption::Update).with(planned_on(0)),
    blocked(Blocked::ChangedSincePlan { latest: v(1) })
)]
#[case::subject_gone(given().applied(A, 1), blocked(Blocked::VersionMissing { applied: v(1) }))]
#[case::lagging_node_lacks_the_version(
    given().history([B]).spec(C).applied(A, 2).with(missing_for(9)), Plan::Wait(Wait::Readback)
)]
#[case::version_missing_for_ten_seconds(
    given().history([B]).spec(C).applied(A, 2).with(missing_for(10)), blocked(Blocked::VersionMissing { applied: v(2) })
)]
#[case::version_gone(given().history([B]).applied(A, 2), blocked(Blocked::VersionMissing { applied: v(2) }))]
#[case::version_is_another_schema_now(given().history([B]).applied(A, 1), blocked(Blocked::VersionMissing { applied: v(1) }))]
#[case::version_gone_and_a_change_pending(
    given().history([B]).spec(C).applied(A, 1), blocked(Blocked::VersionMissing { applied: v(1) })
)]
#[case::spec_changes_while_the_latest_is_foreign(
    given().history([A, B]).spec(C).applied(A, 1), blocked(Blocked::OverwritesForeign { latest: v(2) })
)]
#[case::spec_changes_and_drops_what_the_foreign_version_added(
    given().history([A, B]).spec(C).applied(A, 1).reading(|reading| reading.lost = Some(dropped())),
    blocked(Blocked::OverwritesForeign { latest: v(2) })
)]
#[case::spec_becomes_a_foreign_version_that_is_not_the_latest(
    given().history([A, B, C]).spec(B).applied(A, 1), not_latest(2, 3, true)
)]
#[case::rollback_while_the_latest_is_foreign(
    given().history([A, B, C]).spec(A).applied(B, 2), blocked(Blocked::OverwritesForeign { latest: v(3) })
)]
#[case::unsupported_rollback_while_the_latest_is_foreign(
    given().history([A, B, C]).spec(A).applied(B, 2).cannot_make_latest(), not_latest(1, 3, false)
)]
#[case::spec_changes_and_keeps_what_the_foreign_version_changed(
    given().history([A, B]).spec(C).applied(A, 1).reading(|reading| reading.lost = Some(Changes::default())),
    register(Change::Next)
)]
#[case::spec_changes_while_the_latest_is_foreign_until_adoption_update(
    given().history([A, B]).spec(C).applied(A, 1).adoption(Adoption::Update), register(Change::Next)
)]
#[case::spec_becomes_the_foreign_version(given().history([A, B]).spec(B).applied(A, 1), Plan::InSync(InSync::Latest))]
#[case::new_resource_with_an_older_version(given().history([A, B]), not_latest(1, 2, true))]
#[case::new_resource_with_an_older_version_even_under_adoption_update(
    given().history([A, B]).adoption(Adoption::Update), not_latest(1, 2, true)
)]
#[case::a_type_that_the_spec_does_not_define(
    given().history([A]).spec(B).with(|observed| observed.undefined = Some("unknown type Money".into())),
    Plan::Refused(Refused::Undefined("unknown type Money".into()))
)]
#[case::new_resource_not_in_the_history(given().history([A, B]).spec(C), blocked(Blocked::NotAdopted { latest: v(2) }))]
#[case::new_resource_not_in_the_history_under_adoption_update(
    given().history([A, B]).spec(C).adoption(Adoption::Update), register(Change::Next)
)]
#[case::addition_is_taken_over(addition(), register(Change::Next))]
#[case::addition_is_not_taken_over_by_default(addition().adoption(Adoption::IfLatest), unadopted())]
#[case::addition_that_is_an_older_version(addition().spec(A), not_latest(1, 2, true))]
#[case::addition_that_is_a_deleted_version(addition().takeover(|takeover| takeover.deleted_as = Some(3)), unadopted())]
#[case::addition_with_a_removal(addition().diff(|diff| diff.removed.push("field a".into())), unadopted())]
#[case::addition_with_a_change(addition().diff(|diff| diff.changed.push("field a".into())), unadopted())]
#[case::addition_of_nothing(addition().diff(|diff| diff.added.clear()), unadopted())]
#[case::addition_that_the_latest_version_removed(
    addition().reading(|reading| reading.lost.get_or_insert_default().removed.push("field coupon".into())), unadopted()
)]
#[case::addition_that_may_break_a_reader(addition().takeover(|takeover| takeover.may_break_readers = true), unadopted())]
#[case::addition_without_a_diff(addition().reading(|reading| reading.from_latest = None), unadopted())]
#[case::addition_that_was_not_examined(addition().with(|observed| observed.provenance.takeover = None), unadopted())]
#[case::addition_must_pass_the_level(addition().answer(incompatible()), refused())]
#[case::addition_that_is_rejected_sets_no_level(
    addition().with(level_due(Level::Full)).takeover(|takeover| takeover.violated_level = Some(Level::Full)), unadopted()
)]
#[case::if_additive_overwrites_no_foreign_version(
    addition().applied(A, 1), blocked(Blocked::OverwritesForeign { latest: v(2) })
)]
#[case::subject_config_unsettled(
    given().with(|observed| observed.config = ConfigView::Unsettled), Plan::Wait(Wait::Config)
)]
#[case::subject_config_level_was_changed_externally(
    given().history([A]).spec(B).applied(A, 1).level(Level::None).with(|observed| observed.config = ConfigView::Overruled),
    Plan::Wait(Wait::Config)
)]
#[case::engine_applies_a_level_that_the_registry_does_not_enforce(
    given().history([A]).spec(B).applied(A, 1).level(Level::None).with(not_held), register(Change::Next)
)]
#[case::change_violates_an_unenforced_level(
    given().history([A]).spec(B).applied(A, 1).level(Level::None).with(not_held).engine(Some(EngineAnswer::Incompatible)),
    Plan::Refused(Refused::ByEngine)
)]
#[case::engine_verdict_is_unknown_at_an_unenforced_level(
    given().history([A]).spec(B).applied(A, 1).level(Level::None).with(not_held).engine(Some(EngineAnswer::Unknown)),
    blocked(Blocked::LevelNotHeld { demanded: Level::Full })
)]
#[case::engine_may_not_decide_at_an_unenforced_level(
    given().history([A]).spec(B).applied(A, 1).level(Level::None).with(not_held).reading(|r| r.engine_binds = false),
    blocked(Blocked::LevelNotHeld { demanded: Level::Full })
)]
#[case::a_first_version_breaks_no_level(given().with(not_held), register(Change::First))]
#[case::rejection_right_after_an_edit_waits(
    given().history([A]).spec(B).applied(A, 1).with(just_changed).answer(incompatible()), GRACE
)]
#[case::engine_rejection_right_after_an_edit_waits(
    given().history([A]).spec(B).applied(A, 1).with(just_changed).engine(Some(EngineAnswer::Incompatible)).answer(Answer::WouldTake),
    GRACE
)]
#[case::grace_period_applies_only_to_rejections(
    given().with(just_changed).answer(Answer::Invalid { message: "no".into() }), Plan::Refused(Refused::Invalid("no".into()))
)]
#[case::registry_missing_at_first(given().registry(missing(29)), Plan::Wait(Wait::RegistryNotFound))]
#[case::registry_missing(given().registry(missing(30)), blocked(Blocked::RegistryNotFound))]
#[case::subject_is_owned_by_another(
    given().with(|observed| observed.claim = Claim::Conflict { owner: "old".into() }),
    blocked(Blocked::Conflict { owner: "old".into() })
)]
#[case::readonly(given().mode(Mode::Readonly), blocked(Blocked::ReadOnly("the mode is READONLY".into())))]
#[case::readonly_override(given().mode(Mode::ReadonlyOverride), blocked(Blocked::ReadOnly("the mode is READONLY_OVERRIDE".into())))]
#[case::import(given().mode(Mode::Import), blocked(Blocked::ReadOnly("the mode is IMPORT".into())))]
#[case::forward(given().mode(Mode::Forward), blocked(Blocked::ReadOnly("the mode is FORWARD".into())))]
#[case::readonly_with_nothing_pending(given().history([A]).mode(Mode::Readonly), Plan::InSync(InSync::Latest))]
#[case::readonly_reported_by_the_write(
    given().answer(Answer::ReadOnly { message: "in read-only mode".into() }),
    blocked(Blocked::ReadOnly("in read-only mode".into()))
)]
#[case::registry_down_and_work_pending(given().registry(unavailable(true)), Plan::Wait(Wait::RegistryAway(failure(true))))]
#[case::registry_down_and_nothing_pending(given().applied(A, 1).registry(unavailable(true)), Plan::Keep)]
#[case::registry_down_before_a_write_is_read_back(
    given().applied(A, 1).registry(unavailable(true)).with(unread(0)), Plan::Wait(Wait::RegistryAway(failure(true)))
)]
#[case::registry_down_after_unpausing(
    given().applied(A, 1).registry(unavailable(true)).with(|observed| observed.unsettled_before = true),
    Plan::Wait(Wait::RegistryAway(failure(true)))
)]
#[case::registry_goes_down_meanwhile(
    given().answer(Answer::Away(failure(true))), Plan::Wait(Wait::RegistryAway(failure(true)))
)]
#[case::registry_refuses_the_credentials(given().registry(unavailable(false)), blocked(Blocked::RegistryTrouble(failure(false))))]
#[case::outcome_of_a_write_unknown(given().with(unread(0)), Plan::Wait(Wait::Readback))]
#[case::read_back_older_than_our_write(
    given().history([A]).spec(B).applied(A, 1).with(unread(9)), Plan::Wait(Wait::Readback)
)]
#[case::lookup_knows_a_newer_version_than_the_latest_that_was_read(
    given().history([A]).spec(B).applied(A, 1).reading(|reading| reading.lags = true), Plan::Wait(Wait::Readback)
)]
#[case::write_is_absent_for_ten_seconds(
    given().history([A]).spec(B).applied(A, 1).with(unread(10)), register(Change::Next)
)]
#[case::write_is_read_back(given().history([A, B]).spec(B).applied(A, 1).with(unread(1)), Plan::InSync(InSync::Latest))]
#[case::recorded_id_has_only_just_gone(
    in_sync().with(|o| o.provenance.recorded_ids = Some(RecordedIds { is_unconfirmed: true, ..RecordedIds::default() })),
    Plan::Wait(Wait::Confirmation)
)]
#[case::reverted_before_the_read_back(given().history([A]).spec(A).applied(A, 1).with(unread(1)), Plan::Wait(Wait::Readback))]
#[case::observe_reads_a_first_version(given().observe_only(), Plan::Act(Step::Check(Change::First)))]
#[case::observe_with_a_first_version(
    given().observe_only().answer(Answer::WouldTake), Plan::Planned(Step::Register(Change::First))
)]
#[case::observe_calls_the_registry_check(
    given().history([A]).spec(B).applied(A, 1).observe_only(), Plan::Act(Step::Check(Change::Next))
)]
#[case::observe_with_a_compatible_change(
    given().history([A]).spec(B).applied(A, 1).observe_only().answer(Answer::WouldTake),
    Plan::Planned(Step::Register(Change::Next))
)]
#[case::observe_with_an_incompatible_change(
    given().history([A]).spec(B).applied(A, 1).observe_only().answer(incompatible()), refused()
)]
#[case::observe_with_a_change_that_only_the_engine_rejects(
    given().history([A]).spec(B).applied(A, 1).observe_only().engine(Some(EngineAnswer::Incompatible)).answer(Answer::WouldTake),
    Plan::Refused(Refused::ByEngine)
)]
#[case::observe_skips_an_unreliable_registry_check(
    given().history([A]).spec(B).applied(A, 1).observe_only().level(Level::None),
    Plan::Planned(Step::Register(Change::Next))
)]
#[case::observe_judges_by_the_level_that_would_be_set(
    given().history([A]).spec(B).applied(A, 1).observe_only().planned_level(Level::None), Plan::Planned(Step::Register(Change::Next))
)]
#[case::observe_with_a_change_that_breaks_the_level_that_would_be_set(
    given().history([A]).spec(B).applied(A, 1).observe_only().planned_level(Level::Full).engine(Some(EngineAnswer::Incompatible)),
    Plan::Refused(Refused::ByEngine)
)]
#[case::observe_waits_for_a_level_from_the_same_commit(
    given().history([A]).spec(B).applied(A, 1).observe_only().planned_level(Level::Full).engine(Some(EngineAnswer::Incompatible)).with(just_changed),
    GRACE
)]
#[case::foreign_version_is_not_made_the_latest_again(
    given().history([A, B, C]).spec(B).applied(A, 1).adoption(Adoption::Update), not_latest(2, 3, true)
)]
#[case::subject_error_is_reported_with_nothing_pending(
    given().applied(A, 1).registry(RegistryView::Away(of_subject())), blocked(Blocked::RegistryTrouble(of_subject()))
)]
#[case::observe_with_nothing_pending(given().history([A]).observe_only(), Plan::InSync(InSync::Latest))]
#[case::paused(given().with(|observed| observed.paused_by = Some("this resource".into())), Plan::Paused)]
fn planner_follows_the_decision_table(#[case] given: Scenario, #[case] expected: Plan) {
    let observed = given.observed();
    let plan = plan(&observed);
    assert_eq!(plan, expected);
    if let Some(status) = status(&observed, &plan, &SchemaStatus::default()) {
        assert_conditions_follow_flux_rules(&plan, &status);
    }
}

#[rstest]
#[case::harmless(|_: &mut Takeover| {}, "set adoption: IfAdditive")]
#[case::rolled_back(|takeover: &mut Takeover| takeover.may_be_rolled_back = true, "restore those first")]
#[case::rejected(|takeover: &mut Takeover| takeover.violated_level = Some(Level::Full), "rejected anyway by the level FULL")]
#[case::risky(|takeover: &mut Takeover| takeover.may_break_readers = true, "put version 2 in spec.schema")]
fn not_adopted_gives_one_safe_step(#[case] change: fn(&mut Takeover), #[case] step: &str) {
    let observed = addition().adoption(Adoption::IfLatest).takeover(change).observed();
    let message = crate::reconcile::schema::report::messages::message(&observed, &plan(&observed)).words();
    assert!(message.contains(step) && !message.contains("Update"), "{message}");
    assert_eq!(message.contains("IfAdditive"), step.contains("IfAdditive"), "{message}");
}

#[test]
fn rejected_revert_of_drift_names_the_other_client() {
    let observed = given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert).answer(incompatible()).observed();
    let message = crate::reconcile::schema::report::messages::message(&observed, &plan(&observed)).words();
    assert!(message.contains("another client registered version 2, and driftPolicy: Revert cannot"), "{message}");
}

/// The change would break a consumer that reads with the latest version.
fn risky(observed: &mut Observed) {
    observed.consumers.verdicts.get_or_insert_default().is_risky = true;
}

/// Starts both waits, as an edit does.
fn just_edited(observed: &mut Observed) {
    just_changed(observed);
    observed.may_be_tightened = observed.grace_left;
}

fn removed_field() -> Problem {
    let record = |fields: &str| {
        let text = format!(r#"{{"type": "record", "name": "Order", "fields": [{fields}]}}"#);
        parse(SchemaType::Avro, &text, &[], Reading::New).unwrap()
    };
    let latest = record(r#"{"name": "coupon", "type": "int", "default": 0}"#);
    breaks(&latest, Some(&latest), &record("")).remove(0)
}

impl Scenario {
    fn consumer(self, enforcement: Enforcement, harm: Harm) -> Self {
        self.with(|observed| {
            let affected = &mut observed.consumers.verdicts.get_or_insert_default().affected;
            let key = ObjectKey { namespace: "billing".into(), name: format!("reader-{}", affected.len()) };
            affected.push(AffectedConsumer { consumer: Consumer::new(key, None, enforcement), harm });
            observed.consumers.count = Some(affected.len());
        })
    }

    fn breaking(self, enforcement: Enforcement) -> Self {
        self.with(risky).consumer(
            enforcement,
            Harm::Breaks { worst: removed_field(), other_fields: Vec::new(), outdated: OutdatedPart::Text },
        )
    }

    /// A blocking consumer cannot be evaluated, and the change removes a field.
    fn unevaluated(self, is_stalled: bool) -> Self {
        self.with(risky).consumer(Enforcement::Block, missing_input(is_stalled, Loss::Known(removed_field())))
    }
}

fn missing_input(is_stalled: bool, loss: Loss) -> Harm {
    Harm::Unevaluated { gap: Gap { reason: Some(Reason::ConfigMapNotFound), is_stalled }, loss }
}

const UNANALYSED: Harm = Harm::Unevaluated { gap: Gap::OF_CHANGE, loss: Loss::Unknown };

fn consumer_just_deleted(observed: &mut Observed) {
    let Plan::Wait(Wait::Grace { left }) = GRACE else { unreachable!() };
    observed.consumers.verdicts.get_or_insert_default().replacement_wait = Some(left);
}

/// B passes the level, but breaks a blocking consumer.
fn held() -> Scenario {
    changed().breaking(Enforcement::Block)
}

/// Like `held`, with an override that names `text`.
fn held_with_override(text: Text) -> Scenario {
    overriding(text).with(|observed| observed.answer = None).breaking(Enforcement::Block)
}

/// Stores the record that the current plan writes to status.
fn consumers_recorded(scenario: Scenario) -> Scenario {
    let observed = scenario.clone().observed();
    let record = status(&observed, &plan(&observed), &SchemaStatus::default()).unwrap().last_override;
    scenario.with(|observed| observed.settings.override_record = record)
}

impl Scenario {
    fn violating(self, enforcement: Enforcement) -> Self {
        let violation = crate::policy::Violation {
            policy: "p".into(),
            contact: None,
            enforcement,
            rule: crate::policy::Rule::FieldNames,
            problem: crate::policy::Problem::new(crate::compat::model::finding_id::FindingId::of(&[]), "why", "fix"),
            is_of_former_policy: false,
            is_assumed: false,
            is_advice: false,
        };
        self.with(|observed| observed.policies.get_or_insert_default().violations.push(violation))
    }
}

const BY_POLICY: Plan = Plan::Blocked(Blocked::ByPolicy);

#[rstest]
#[case::block_rejects(changed().violating(Enforcement::Block), BY_POLICY)]
#[case::warn_registers(changed().violating(Enforcement::Warn), register(Change::Next))]
#[case::first_version(given().violating(Enforcement::Block), BY_POLICY)]
#[case::rollback(given().history([A, B]).applied(B, 2).violating(Enforcement::Block), BY_POLICY)]
#[case::no_override_passes(overriding(B).violating(Enforcement::Block), BY_POLICY)]
#[case::observed_only(changed().observe_only().violating(Enforcement::Block), BY_POLICY)]
fn blocking_policy_rejects_every_change(#[case] scenario: Scenario, #[case] expected: Plan) {
    assert_eq!(scenario.plan(), expected);
}

const HELD: Plan = Plan::Blocked(Blocked::BreaksConsumers);

#[rstest]
#[case::block_holds(held(), HELD)]
#[case::warn_registers(changed().breaking(Enforcement::Warn), register(Change::Next))]
#[case::one_blocking_consumer_is_enough(changed().breaking(Enforcement::Warn).breaking(Enforcement::Block), HELD)]
#[case::block_holds_under_none(held().level(Level::None), HELD)]
#[case::block_holds_a_rollback(given().history([A, B]).applied(B, 2).breaking(Enforcement::Block), HELD)]
#[case::block_holds_a_revert(given().history([A, B]).applied(A, 1).drift(DriftPolicy::Revert).breaking(Enforcement::Block), HELD)]
#[case::block_holds_in_a_dry_run(held().observe_only(), HELD)]
#[case::block_holds_a_change_that_the_registry_would_accept(held().answer(Answer::WouldTake), HELD)]
#[case::registered_version_is_in_sync(in_sync().breaking(Enforcement::Block), Plan::InSync(InSync::Latest))]
#[case::possible_break_registers(changed().consumer(Enforcement::Block, Harm::MayBreak(removed_field())), register(Change::Next))]
#[case::late_input_holds(changed().unevaluated(false), Plan::Wait(Wait::Consumers))]
#[case::lasting_gap_stalls(changed().unevaluated(false).unevaluated(true), Plan::Blocked(Blocked::UnevaluatedConsumers))]
#[case::known_break_outranks_a_gap(held().unevaluated(true), HELD)]
#[case::gap_passes_a_harmless_change(changed().consumer(Enforcement::Block, missing_input(true, Loss::Nothing)), register(Change::Next))]
#[case::gap_of_a_warn_consumer_registers(changed().consumer(Enforcement::Warn, UNANALYSED), register(Change::Next))]
#[case::unanalysed_change_is_checked_first(changed().consumer(Enforcement::Block, UNANALYSED), Plan::Act(Step::Check(Change::Next)))]
#[case::unanalysed_change_is_held(
    changed().consumer(Enforcement::Block, UNANALYSED).answer(Answer::WouldTake), Plan::Blocked(Blocked::UnevaluatedConsumers)
)]
#[case::override_passes_a_gap(overriding(B).with(|observed| observed.answer = None).unevaluated(true), Plan::RecordConsumers)]
#[case::any_change_waits_for_a_recreated_consumer(changed().with(consumer_just_deleted), GRACE)]
#[case::override_records_the_consumers_first(held_with_override(B), Plan::RecordConsumers)]
#[case::override_registers_without_lowering_the_level(
    consumers_recorded(held_with_override(B)),
    register(Change::Next)
)]
#[case::record_of_a_finished_override_is_replaced(
    consumers_recorded(held_with_override(B)).with(|observed| observed.settings.override_record.as_mut().unwrap().version = Some(1)),
    Plan::RecordConsumers
)]
#[case::override_of_another_text_holds(held_with_override(C), HELD)]
#[case::override_in_a_dry_run_records_nothing(
    held_with_override(B).observe_only().answer(Answer::WouldTake), Plan::Planned(Step::Register(Change::Next))
)]
#[case::override_of_the_level_is_recorded(overriding(B).breaking(Enforcement::Block), Plan::RecordOverride)]
#[case::override_of_the_level_also_passes_consumers(
    consumers_recorded(overriding(B).breaking(Enforcement::Block)), Plan::Override(Change::Next)
)]
#[case::hold_is_reported_after_the_grace_period(held().with(just_edited), GRACE)]
#[case::risky_change_waits_for_a_new_consumer(changed().with(risky).with(just_edited), GRACE)]
#[case::risky_change_registers_after_the_grace_period(changed().with(risky), register(Change::Next))]
#[case::harmless_change_does_not_wait(changed().with(just_edited), register(Change::Next))]
#[case::registry_rejection_outranks_consumers(held().answer(incompatible()), refused())]
#[case::engine_rejection_is_checked_first(held().engine(Some(EngineAnswer::Incompatible)), Plan::Act(Step::Check(Change::Next)))]
#[case::unknown_verdict_is_checked_first(held().engine(Some(EngineAnswer::Unknown)), Plan::Act(Step::Check(Change::Next)))]
#[case::checked_change_is_held(held().engine(Some(EngineAnswer::Unknown)).answer(Answer::WouldTake), HELD)]
#[case::engine_rejection_outranks_consumers(
    held().engine(Some(EngineAnswer::Incompatible)).answer(Answer::WouldTake), Plan::Refused(Refused::ByEngine)
)]
#[case::read_only_outranks_consumers(held().mode(Mode::Readonly), blocked(Blocked::ReadOnly("the mode is READONLY".into())))]
fn planner_handles_affected_consumers(#[case] given: Scenario, #[case] expected: Plan) {
    let observed = given.observed();
    let plan = plan(&observed);
    assert_eq!(plan, expected);
    let is_override = plan.is_record() || matches!(plan, Plan::Override(_));
    if let Some(status) = status(&observed, &plan, &SchemaStatus::default()).filter(|_| !is_override) {
        assert_conditions_follow_flux_rules(&plan, &status);
    }
}

/// Asserts Flux's rules for conditions (FAIL0001 to FAIL0007), and the result that kstatus derives from them.
fn assert_conditions_follow_flux_rules(plan: &Plan, status: &SchemaStatus) {
    let is_true =
        |condition_type| find_condition(&status.conditions, condition_type).is_some_and(|c| c.status == "True");
    let ready = find_condition(&status.conditions, condition::READY).expect("Ready is always there");
    let stalled = is_true(condition::STALLED);
    let reconciling = is_true(condition::RECONCILING);
    assert!(!(stalled && reconciling), "never both");
    assert!(!stalled || ready.status == "False", "stalled is not ready");
    assert!(!reconciling || ready.status != "True", "under way is not ready");
    let accepts_drift = matches!(plan, Plan::InSync(InSync::Drifted(_) | InSync::EarlierVersion));
    assert!(!is_true(condition::DRIFTED) || ready.status != "True" || accepts_drift, "drifted is not ready");
    let absent_unless_true = [condition::STALLED, condition::RECONCILING, condition::DRIFTED];
    assert!(status.conditions.iter().all(|c| !absent_unless_true.contains(&c.type_.as_str()) || c.status == "True"));
    let is_of_observed = |c: &Condition| c.observed_generation == status.observed_generation;
    assert!(status.conditions.iter().all(is_of_observed), "all of one generation");
    assert!(status.conditions.iter().all(|c| !c.message.is_empty() && !c.message.contains('\n')), "one line each");
    for Condition { message, .. } in &status.conditions {
        let lines_to_paste =
            ["; to register it anyway", "; to print version", "; to see the plan", "; spec.override is for"];
        let end = lines_to_paste.iter().filter_map(|start| message.find(start)).min().unwrap_or(message.len());
        assert!(end <= 300, "{end} characters: {message}");
    }
    assert_eq!(ready.status == "True", matches!(plan, Plan::InSync(_)), "ready only in sync");
    let needs_a_person = matches!(plan, Plan::Refused(_) | Plan::Blocked(_));
    assert_eq!(stalled, needs_a_person, "stalled whenever only a person can help");
    assert_eq!(reconciling, matches!(plan, Plan::Wait(_) | Plan::Act(_)), "reconciling while work is under way");
    let json = serde_json::to_string(status).unwrap();
    assert!(json.len() < 16 * 1024 && !json.contains("fixed"), "small, and without schema text");
}

#[test]
fn status_plan_for_the_longest_subject_fits_the_crd_limit() {
    let observed = given()
        .observe_only()
        .answer(Answer::WouldTake)
        .with(|o| o.spec.subject = Subject::parse(&"s".repeat(MAX_SUBJECT_BYTES)))
        .observed();
    let status = status(&observed, &plan(&observed), &SchemaStatus::default()).unwrap();
    assert!(status.plan.is_some_and(|plan| plan.len() <= 1024));
}

#[test]
fn only_a_transient_status_counts_as_unsettled() {
    use crate::reconcile::schema::report::status::is_unsettled;
    let previous = |given: Scenario| {
        let observed = given.observed();
        status(&observed, &plan(&observed), &SchemaStatus::default()).unwrap()
    };
    assert!(is_unsettled(&previous(given().with(|observed| observed.paused_by = Some("this resource".into())))));
    assert!(is_unsettled(&previous(given().registry(unavailable(true)))), "work is under way");
    let of_this_url = given().applied(A, 1).registry(RegistryView::Away(of_subject()));
    assert!(is_unsettled(&previous(of_this_url)), "the URL may be another one by now");
    assert!(!is_unsettled(&previous(given().history([A]))), "in sync");
    assert!(!is_unsettled(&previous(given().history([A, B]).applied(A, 1))), "drifted");
}

/// The level was tightened after a version that violates it.
#[rstest]
#[case::violates_the_level(LevelVerdict::Incompatible, true, "False")]
#[case::passes_the_level(LevelVerdict::Compatible, true, "True")]
#[case::engine_verdict_is_unknown(LevelVerdict::Unknown, true, "True")]
#[case::the_registry_decides_alone(LevelVerdict::Incompatible, false, "True")]
fn compatible_condition_follows_the_verdict_at_the_effective_level(
    #[case] verdict: LevelVerdict,
    #[case] engine_binds: bool,
    #[case] expected: &str,
) {
    let mut observed = given().history([A, B]).spec(B).applied(B, 2).level(Level::Full).observed();
    let evaluation = observed.judged.as_mut().unwrap();
    (evaluation.levels.as_mut().unwrap().full, evaluation.is_of_candidate) = (verdict, false);
    let RegistryView::Read(reading) = &mut observed.registry else { panic!("the registry was not read") };
    reading.engine_binds = engine_binds;
    let previous = status(&observed, &plan(&observed), &SchemaStatus::default()).unwrap();
    assert_eq!(find_condition(&previous.conditions, condition::COMPATIBLE).unwrap().status, expected);
    assert_eq!(previous.compatibility.unwrap().compatible, Some(expected == "True"), "both say the same");
    assert_eq!(find_condition(&previous.conditions, condition::READY).unwrap().status, "True", "nothing is to be done");
}

#[test]
fn registry_answer_replaces_an_unknown_engine_verdict() {
    let levels = |given: Scenario| {
        let mut observed = given.observed();
        observed.judged.as_mut().unwrap().levels.as_mut().unwrap().backward = LevelVerdict::Unknown;
        let previous = status(&observed, &plan(&observed), &SchemaStatus::default()).unwrap();
        previous.compatibility.unwrap().levels.unwrap().backward
    };
    let changed = || given().history([A]).spec(B).applied(A, 1);
    assert_eq!(levels(changed().answer(incompatible())), LevelVerdict::Incompatible);
    assert_eq!(levels(changed().history([A, B])), LevelVerdict::Compatible, "it was just taken");
    assert_eq!(levels(changed().mode(Mode::Readonly)), LevelVerdict::Unknown, "not asked");
}

#[test]
fn paused_status_keeps_its_observed_generation() {
    let refused = given().history([A]).spec(B).applied(A, 1).answer(incompatible()).observed();
    let before = status(&refused, &plan(&refused), &SchemaStatus::default()).unwrap();
    let paused = |generation: i64| {
        let pause = |o: &mut Observed| (o.paused_by, o.generation) = (Some("this resource".into()), generation);
        let edited = given().spec(C).applied(A, 1).with(pause).observed();
        move |before: &SchemaStatus| status(&edited, &Plan::Paused, before).unwrap()
    };
    let previous = paused(2)(&before);
    let frozen = &previous.conditions;
    let ready = find_condition(&previous.conditions, condition::READY).unwrap();
    assert_eq!((ready.status.as_str(), ready.reason.as_str()), ("Unknown", "Paused"));
    assert!(frozen.iter().all(|condition| condition.observed_generation == Some(1)), "{frozen:?}");
    assert_eq!(
        SchemaStatus { conditions: before.conditions.clone(), ..previous.clone() },
        before,
        "all else is as it was"
    );
    assert_eq!(paused(3)(&previous), previous, "an edit changes nothing, so nothing is written");
}

/// When a namespace is deleted, the registry resource may be deleted before its Schemas.
#[rstest]
#[case(0, false)]
#[case(4, false)]
#[case(5, true)]
#[case(30, true)]
fn missing_registry_resource_is_reported_after_five_seconds(#[case] missed_for: u64, #[case] previous: bool) {
    let observed = given().history([A]).applied(A, 1).registry(missing(missed_for)).observed();
    assert_eq!(status(&observed, &plan(&observed), &SchemaStatus::default()).is_some(), previous);
    let next = Duration::from_secs(missed_for) + Timings::REAL.until_next_report(Duration::from_secs(missed_for));
    assert!(missed_for >= 30 || next == Duration::from_secs(if previous { 30 } else { 5 }), "looked at again in time");
}

/// The registry no longer treats the last applied version as the spec.
#[test]
fn last_applied_version_is_not_reported_as_drift() {
    let mut observed = given().history([A]).spec(B).applied(B, 1).observed();
    let RegistryView::Read(reading) = &mut observed.registry else { panic!("the registry was not read") };
    reading.applied_is_there = true;
    assert_eq!(plan(&observed), register(Change::Next));
}

/// If two rules apply, the earlier one wins.
#[rstest]
#[case::paused_before_conflict(
    given().with(|o| { o.paused_by = Some("this resource".into()); o.claim = Claim::Conflict { owner: "old".into() } }), Plan::Paused
)]
#[case::conflict_before_a_missing_registry(
    given().registry(missing(99)).with(|o| o.claim = Claim::Conflict { owner: "old".into() }),
    blocked(Blocked::Conflict { owner: "old".into() })
)]
#[case::a_missing_registry_before_invalid_text(
    given().registry(missing(99)).with(|o| o.spec.fingerprint = Err(TextError::Blank)),
    blocked(Blocked::RegistryNotFound)
)]
#[case::invalid_text_before_a_registry_that_is_down(
    given().registry(unavailable(true)).with(|o| o.spec.fingerprint = Err(TextError::Blank)),
    Plan::Refused(Refused::Text(TextError::Blank.to_string()))
)]
#[case::awaiting_readback_before_a_version_that_is_missing(given().applied(B, 1).with(unread(1)), Plan::Wait(Wait::Readback))]
#[case::in_sync_before_a_version_that_is_missing(given().history([A]).applied(B, 1), Plan::InSync(InSync::Latest))]
#[case::a_missing_version_before_drift(given().history([B, C]).applied(A, 1), blocked(Blocked::VersionMissing { applied: v(1) }))]
#[case::drift_before_waiting_for_a_config(
    given().history([A, B]).applied(A, 1).with(|o| o.config = ConfigView::Unsettled), drifted(2, RevertHindrance::NotAsked)
)]
#[case::a_foreign_latest_before_a_rollback(
    given().history([A, B, C]).spec(A).applied(B, 2), blocked(Blocked::OverwritesForeign { latest: v(3) })
)]
#[case::not_adopted_before_readonly(
    given().history([A]).spec(B).mode(Mode::Readonly), blocked(Blocked::NotAdopted { latest: v(1) })
)]
#[case::waiting_for_a_config_before_readonly(
    given().mode(Mode::Readonly).with(|o| o.config = ConfigView::Unsettled), Plan::Wait(Wait::Config)
)]
#[case::readonly_before_observe(
    given().observe_only().mode(Mode::Readonly), blocked(Blocked::ReadOnly("the mode is READONLY".into()))
)]
#[case::grace_period_before_a_rejection_under_observe(
    given().history([A]).spec(B).applied(A, 1).observe_only().with(just_changed).answer(incompatible()), GRACE
)]
fn earlier_rule_takes_precedence(#[case] given: Scenario, #[case] expected: Plan) {
    assert_eq!(given.plan(), expected);
}

/// Observations whose plan depends on a timer.
pub mod timed {
    use super::*;

    pub fn new_subject() -> Observed {
        given().observed()
    }

    pub fn lost_subject() -> Observed {
        given().applied(A, 1).observed()
    }

    pub fn older_latest() -> Observed {
        in_sync().with(|observed| observed.provenance.last_read = Some(v(2))).observed()
    }
}
