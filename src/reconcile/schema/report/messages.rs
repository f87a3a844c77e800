//! The message of a Schema's Ready condition, and of its events. Pure.
//!
//! The fields of [`MessageNames`] are strings that are empty if unknown: `latest` if the subject has no version, and
//! `declarer` unless a resource requires a level that only the operator enforces.

use super::names::MessageNames;
use super::verdicts::{assumed_level, by_engine, incompatible, is_known_to_pass};
use super::{consumers, earlier_version, external, losses, policies};
use crate::api::{Level, ManagedKind, Mode, Reason, SchemaType};
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::common::messages::{CHECK_ACCESS, paused_message, subject_conflict_message, undefined_name};
use crate::reconcile::common::missing_registry;
use crate::reconcile::one_line;
use crate::reconcile::schema::{Blocked, Change, InSync, Observed, Plan, Refused, Step, Wait};
use crate::reconcile::settings::describe_planned;
use crate::reconcile::unanswered::{Content, MAY_ARRIVE};
use crate::schema::{Subject, Version};

const OBSERVE: &str = "management is Observe, nothing was written";

/// The message of Ready.
pub fn message(observed: &Observed, plan: &Plan) -> Sentence {
    let message = earlier_version::revert_that_stays(observed, plan)
        .unwrap_or_else(|| external::with_command(observed, plan, explanation(observed, plan)));
    match observed.provenance.deleted_in_use {
        // This comes first, because an event shows only the start of a long message.
        Some(version) => {
            let subject = MessageNames::of(observed).subject;
            sentence!(
                "version {version} of subject {subject} was deleted, so its producers no longer find it; {message}",
                message
            )
        }
        None => message,
    }
}

fn explanation(observed: &Observed, plan: &Plan) -> Sentence {
    let names = &MessageNames::of(observed);
    let subject = &names.subject;
    match plan {
        Plan::Paused | Plan::Keep => paused_message(observed.paused_by.as_deref()).into(),
        Plan::InSync(why) if why.is_latest() && observed.awaits_write(None) => {
            sentence!("{}; {MAY_ARRIVE}", in_sync(observed, names, *why))
        }
        Plan::InSync(why) => in_sync(observed, names, *why),
        Plan::Act(Step::Judge(_) | Step::Check(_)) => sentence!("checking the change to subject {subject}"),
        Plan::Act(Step::Register(_)) => sentence!("registering the change to subject {subject}"),
        Plan::Planned(step) => sentence!("{OBSERVE}: {}", planned(observed, *step)),
        Plan::RecordLevel(level) | Plan::SetLevel(level) => {
            sentence!("setting the level of subject {subject} to {level}")
        }
        Plan::PlannedLevel(level) => {
            sentence!("{OBSERVE}: {}", describe_planned(*level, observed.settings.levels.change, ""))
        }
        Plan::RecordOverride | Plan::Override(_) => {
            sentence!("registering an incompatible change to subject {subject} under {}", Field::Override)
        }
        Plan::RecordConsumers => {
            sentence!(
                "registering a change to subject {subject} that loses data or breaks consumers, under {}",
                Field::Override
            )
        }
        Plan::Normalize => sentence!("registering a normalized version of subject {subject}"),
        Plan::Wait(wait) => waiting(observed, names, wait),
        Plan::Refused(why @ (Refused::Incompatible { .. } | Refused::ByEngine)) => {
            let note = external::note_on_rejected_revert(observed, names);
            refused(observed, names, why) + &note.unwrap_or_else(|| earlier_version::note_on_rejection(observed))
        }
        Plan::Refused(why) => refused(observed, names, why),
        Plan::Blocked(why) => blocked(observed, names, why),
    }
}

/// The event message for a registered change.
pub fn done(observed: &Observed, change: Change) -> String {
    let MessageNames { subject, version, .. } = MessageNames::of(observed);
    match change {
        Change::First | Change::Next => format!("registered {version} of subject {subject}"),
        Change::Rollback(old) => format!("rolled back subject {subject}: re-registered version {old} as {version}"),
        Change::Revert(old) => {
            format!("reverted an external change to subject {subject}: re-registered version {old} as {version}")
        }
    }
}

/// The event for a rejected change that a looser level let in.
pub fn loosened(observed: &Observed, before: Level) -> String {
    let MessageNames { version, level, .. } = MessageNames::of(observed);
    let who =
        observed.settings.levels.owner.as_ref().map_or("a change in the registry".to_owned(), ToString::to_string);
    format!("{version} was rejected under {before}, and is now registered because {who} set the level to {level}")
}

/// The text of `status.plan`.
pub fn planned(observed: &Observed, step: Step) -> String {
    let MessageNames { subject, latest, level, .. } = MessageNames::of(observed);
    let (Step::Judge(change) | Step::Check(change) | Step::Register(change)) = step;
    let next = format!("would register the version after {latest} of subject {subject}");
    let plan = match change {
        Change::First => match observed.settings.levels.due {
            Some(level) => format!("would register the first version of subject {subject}, with the level {level}"),
            None => format!("would register the first version of subject {subject}"),
        },
        Change::Next if observed.settings.normalize_due => {
            format!("would register a normalized version of subject {subject}, if this edits the spec")
        }
        Change::Next if observed.has_planned_level() => {
            let condition = if is_known_to_pass(observed) { "" } else { ", if the registry then accepts it" };
            format!("{next}, once the level is {level}{condition}")
        }
        Change::Next if observed.is_unverified() => format!("{next}, if the registry accepts it"),
        Change::Next => next,
        Change::Rollback(old) => format!("would make version {old} of subject {subject} the latest again"),
        Change::Revert(old) => {
            format!("would revert version {latest} and make version {old} of subject {subject} the latest again")
        }
    };
    match observed.settings.caveat {
        Some(why) => format!("{plan}; cannot predict whether it is accepted, because {why}"),
        None if observed.settings.is_check_denied && !observed.is_unverified() => {
            format!("{plan}; this account may not use the registry's check, so our own has decided")
        }
        None => plan,
    }
}

fn in_sync(observed: &Observed, names: &MessageNames, why: InSync) -> Sentence {
    let MessageNames { registry, subject, version, .. } = names;
    let difference = &observed.contract.difference;
    let fields = difference.fields();
    match (why, observed.last_applied.as_ref().map(|applied| applied.version)) {
        (InSync::Superseded, Some(own)) if observed.settings.is_replica => {
            sentence!("replicated as version {own} of subject {subject}; {version} is the latest")
        }
        (InSync::Superseded, Some(own)) => sentence!(
            "another client registered {version} of subject {subject}, which driftPolicy Ignore accepts; this \
             schema is version {own}"
        ),
        (InSync::JavaVariant, Some(own)) => sentence!(
            "registered as version {own} of subject {subject}; another client's {version} differs only by \
             avro.java properties"
        ),
        (InSync::Drifted(revert), _) => external::drifted(observed, names, revert),
        (InSync::EarlierVersion, _) => earlier_version::accepted(observed, names),
        (InSync::LatestToRegistry, _) if !difference.is_empty() => {
            sentence!("registered as {version} of subject {subject}, but without all of {fields}; see status.advice")
        }
        (InSync::LatestToRegistry, _) => sentence!(
            "{registry} treats this schema as identical to {version} of subject {subject} and did not store \
             the edit; see status.advice",
            registry
        ),
        _ => sentence!("registered as {version} of subject {subject}"),
    }
}

/// Whether the spec was sent without an answer, and has not been seen since.
fn is_unanswered(observed: &Observed) -> bool {
    let Ok(spec) = &observed.spec.fingerprint else { return false };
    let mut writes = observed.provenance.unanswered_writes.iter();
    writes.any(|write| !write.seen && write.content() == Content::Version(spec.as_str()))
}

fn unconfirmed(MessageNames { registry, subject, .. }: &MessageNames, error: &str) -> Sentence {
    sentence!(
        "{registry} did not confirm the new version of subject {subject} ({error}); it may still arrive",
        registry
    )
}

fn waiting(observed: &Observed, names: &MessageNames, wait: &Wait) -> Sentence {
    let MessageNames { registry, subject, .. } = names;
    match wait {
        Wait::RegistryNotFound => registry_not_found(observed).into(),
        Wait::Level(failure) if matches!(failure.reason, Reason::AwaitingReadback | Reason::WaitingForConfig) => {
            failure.message.clone()
        }
        Wait::Level(failure) => failure.message.clone() + Term::Retrying,
        Wait::Unanswered => sentence!("waiting up to 90 s to change subject {subject}, because {MAY_ARRIVE}"),
        Wait::RegistryAway(failure) if observed.awaits_write(None) => {
            sentence!("{}; {MAY_ARRIVE}{}", failure.message, Term::Retrying)
        }
        Wait::RegistryAway(failure) => sentence!("{}; nothing was written, retrying", failure.message),
        Wait::Readback if observed.missing.is_some() => {
            sentence!("the registry does not return the last applied version of subject {subject}{}", Term::Retrying)
        }
        // The outer option is the unconfirmed write, and the inner one is the error of its request.
        Wait::Readback => match observed.unread_write.as_ref().map(|unread| &unread.said) {
            None => {
                sentence!("{registry} returned a stale latest version of subject {subject}{}", Term::Retrying, registry)
            }
            Some(None) => {
                sentence!("a new version of subject {subject} was sent; waiting for the registry to return it")
            }
            Some(Some(error)) => unconfirmed(names, error),
        },
        Wait::Input(error) => error.message(),
        Wait::Replication => {
            sentence!("waiting for this schema to be replicated to subject {subject} in {registry}", registry)
        }
        Wait::Confirmation if observed.provenance.regressed_for.is_none() => sentence!(
            "the registry no longer returns a recorded version of subject {subject}; confirming that before any change"
        ),
        Wait::Confirmation => sentence!(
            "the registry no longer returns the latest version of subject {subject}; confirming that before any change"
        ),
        Wait::Config => sentence!("waiting for the SubjectConfig of subject {subject} to be applied"),
        Wait::Consumers => {
            consumers::first_of(observed.consumers.blocking(), /* is_registered */ false).unwrap_or_default()
        }
        Wait::Grace { .. } => sentence!("the registry rejects this schema for subject {subject}; checking once more"),
        Wait::NewText => sentence!("the ConfigMap has a new text; checking the change to subject {subject}"),
        Wait::FollowedEdit { schema } => {
            sentence!("waiting for the edit of Schema {schema:?}, which this one follows with follow: Always")
        }
        Wait::RegistryFailed { message } if is_unanswered(observed) => unconfirmed(names, message),
        Wait::RegistryFailed { message } => {
            let cause = cause_of_failure(observed).unwrap_or_default();
            sentence!("{registry} failed to process this schema ({message}){cause}{}", Term::Retrying, registry, cause)
        }
    }
}

fn refused(observed: &Observed, names: &MessageNames, refused: &Refused) -> Sentence {
    let MessageNames { registry, subject, latest, level, engine_level, declarer, .. } = names;
    let finding = by_engine(observed);
    let format = observed.spec.schema_type;
    match refused {
        Refused::Incompatible { refusal, compared } => {
            sentence!("rejected: {}", incompatible(observed, refusal, compared))
        }
        Refused::ByEngine if let Some(assumed) = assumed_level(observed) => {
            sentence!("rejected: {finding}; {assumed}", finding, assumed)
        }
        Refused::ByEngine if !declarer.is_empty() => {
            sentence!("rejected: {finding}; {declarer} requires {engine_level}", declarer, finding)
        }
        Refused::ByEngine if observed.has_planned_level() => {
            sentence!("would be rejected: {finding}; the level would be set to {level} first ({OBSERVE})", finding)
        }
        Refused::ByEngine if observed.unheld_level().is_some() => sentence!(
            "rejected: {finding}; {registry} checks subject {subject} at {level} instead, see its SubjectConfig",
            registry,
            finding
        ),
        Refused::ByEngine => sentence!(
            "rejected, although {registry} would accept it: {finding}; set verdict: Registry on \
             SchemaRegistry {} to let the registry decide alone",
            format!("{:?}", observed.registry_name),
            registry,
            finding
        ),
        Refused::LosesData => losses::rejection(observed),
        Refused::Subject(why) | Refused::Text(why) => why.to_sentence(),
        Refused::Unusable(why) => why.message(),
        Refused::Undefined(why) => {
            let mut message = undefined_name(why);
            if observed.latest().is_some_and(|latest| latest.refers) {
                message += &sentence!(" (version {latest} in the registry has references)");
            }
            message
        }
        Refused::TypeClash(other) => type_clash(observed, names, *other),
        Refused::Invalid(message) => sentence!("{registry} cannot parse this {format} schema: {message}", registry),
        // This wording shows that the registry failed while comparing, so the text itself may be valid.
        Refused::NotTaken(message) if is_compared(observed) && message.contains("compatibility rule") => sentence!(
            "{registry} cannot compare this schema with version {latest} ({message}); if the text is correct, \
             set NONE for this one change, and then declare the earlier level again",
            registry
        ),
        Refused::NotTaken(message) => sentence!("{registry} rejected this schema: {message}", registry),
    }
}

fn type_clash(
    observed: &Observed,
    MessageNames { registry, latest, .. }: &MessageNames,
    other: SchemaType,
) -> Sentence {
    let addition = match observed.spec.schema_type {
        SchemaType::Json => r#""$schema": "http://json-schema.org/draft-07/schema#""#,
        _ => r#"a "doc" attribute"#,
    };
    let also = format!(
        "; version {latest} is {other}, so also set adoption: Update and compatibility: NONE for that one change"
    );
    let also = if observed.latest().is_some_and(|latest| latest.schema_type == other) { &also } else { "" };
    sentence!(
        "{registry} has the same text as {other}, and Karapace stores a text in only one format; add \
         {addition} to this schema{also}",
        registry
    )
}

fn blocked(observed: &Observed, names: &MessageNames, blocked: &Blocked) -> Sentence {
    let MessageNames { registry, subject, latest, level, declarer, .. } = names;
    match blocked {
        Blocked::Conflict { owner } => subject_conflict_message(
            ManagedKind::Schema,
            observed.spec.subject.as_ref().map_or("", Subject::as_str),
            owner,
        )
        .into(),
        Blocked::RegistryNotFound => registry_not_found(observed).into(),
        Blocked::Input(error) => error.message(),
        Blocked::RegistryTrouble(failure) => failure.message.clone(),
        Blocked::VersionMissing { applied } => version_missing(observed, names, *applied),
        Blocked::Drifted { revert, .. } => external::drifted(observed, names, *revert),
        Blocked::NotLatest { spec_at, can_make_latest, .. } => {
            earlier_version::alternates(observed, names, spec_at.number())
                .unwrap_or_else(|| external::not_latest(observed, names, *spec_at, *can_make_latest))
        }
        Blocked::ChangedSincePlan { .. } => {
            sentence!(
                "another client registered version {latest} of subject {subject} after the plan was made; run this again"
            )
        }
        Blocked::NotAdopted { .. } => external::not_adopted(observed, names),
        Blocked::OverwritesForeign { .. } => external::overwritten(observed, names),
        Blocked::RulesDropped => external::dropped_rules(observed, names),
        Blocked::ByPolicy => policies::rejection(observed),
        Blocked::BreaksConsumers | Blocked::UnevaluatedConsumers => {
            consumers::first_of(observed.consumers.blocking(), /* is_registered */ false).unwrap_or_default()
        }
        Blocked::TimesOut => times_out(observed, names),
        Blocked::LevelNotHeld { .. } if let Some(assumed) = assumed_level(observed) => {
            sentence!("{} cannot check this change itself; {assumed}", Term::Checker, assumed)
        }
        Blocked::LevelNotHeld { demanded } if !declarer.is_empty() => sentence!(
            "{declarer} requires {demanded}, but the registry enforces {level} and {} cannot check this \
             change itself; make the two levels equal",
            Term::Checker,
            declarer
        ),
        Blocked::LevelNotHeld { demanded } => sentence!(
            "{registry} checks subject {subject} at {level}, but its SubjectConfig declares {demanded} and \
             {} cannot check this change itself; see the SubjectConfig",
            Term::Checker,
            registry
        ),
        Blocked::ReadOnly(why) => read_only(observed, names, why),
        Blocked::RegistryFails { message } if is_unanswered(observed) => {
            sentence!(
                "{}; see the registry's log, and wait 90 s before you apply another text",
                unconfirmed(names, message)
            )
        }
        Blocked::RegistryFails { message } if is_compared(observed) => sentence!(
            "{registry} repeatedly fails to compare this schema with version {latest} ({message}){} change the \
             schema, or set NONE for this one change",
            cause_of_failure(observed).map_or("; see the registry's log,".into(), |cause| cause + ";"),
            registry
        ),
        Blocked::RegistryFails { message } => sentence!(
            "{registry} repeatedly fails to process this schema ({message}); see the registry's log, or \
             change the schema",
            registry
        ),
    }
}

fn cause_of_failure(observed: &Observed) -> Option<Sentence> {
    let finding = observed.inputs.cause_of_failure.clone()?;
    Some(sentence!("; {} finds: {}", Term::Checker, finding.shortened(200)))
}

fn registry_not_found(observed: &Observed) -> String {
    let has_used_registry = observed.last_applied.is_some() || observed.inputs.has_used_registry;
    missing_registry::message(&observed.registry_name, &observed.inputs.other_registries, has_used_registry)
}

fn version_missing(
    observed: &Observed,
    MessageNames { registry, subject, latest, .. }: &MessageNames,
    applied: Version,
) -> Sentence {
    let is_earlier_version = observed.missing_earlier().is_some();
    let what =
        if observed.is_pending() && !is_earlier_version { "the earlier text of this resource" } else { "this schema" };
    const IF_ACCIDENT: &str = "if it was deleted by accident, set driftPolicy: Revert until it is registered again";
    let step = if !observed.is_applied_version_soft_deleted() {
        "its id may be lost, so restore it before you revert or edit this schema; if it was deleted on purpose, see \
         kubectl describe of the registry resource"
            .into()
    } else if latest.is_empty() {
        sentence!("{IF_ACCIDENT}; if on purpose, correct this schema in git, or remove it")
    } else if is_earlier_version {
        let adopt = external::how_to_copy(observed, Some(latest));
        let revert = ", or set driftPolicy: Revert to register this schema after it";
        sentence!(
            "{adopt}{}",
            if observed.has_applied_latest() { revert } else { " to adopt it, and then edit it" },
            adopt
        )
    } else if observed.latest().is_some_and(|latest| latest.version > applied) {
        // Registering this schema again would undo that version.
        let difference = external::how_latest_differs(observed);
        let adopt = external::how_to_copy(observed, None);
        sentence!(
            "another client has registered version {latest} since{difference}; {adopt} to adopt it, and then edit it",
            adopt
        )
    } else {
        // In a clause of its own, so that a shortened event keeps both steps.
        let difference = external::difference_of_latest(observed).map(|text| format!("; {text}")).unwrap_or_default();
        sentence!("{IF_ACCIDENT}; if on purpose, revert this schema in git to version {latest}{difference}")
    };
    let access = if observed.settings.may_hide_subjects && latest.is_empty() {
        format!("; {CHECK_ACCESS}")
    } else {
        String::new()
    };
    sentence!(
        "{registry} no longer has {what} as version {applied} of subject {subject}{access}; {step}",
        registry,
        step
    )
}

fn times_out(observed: &Observed, MessageNames { registry, .. }: &MessageNames) -> Sentence {
    let consequence = match observed.inputs.timeout_pause {
        Some(_) => "it is sent again only every 5 minutes; check the registry's log",
        None => "it is not sent again; remove any escaped quote from its options, on which Karapace hangs",
    };
    sentence!(
        "{registry} timed out twice on this schema, so {consequence}, or set the \
         annotation schemaregistrar.dev/reconcile-requested-at to retry now",
        registry
    )
}

fn read_only(
    observed: &Observed,
    MessageNames { registry, subject, latest, .. }: &MessageNames,
    why: &str,
) -> Sentence {
    let why = one_line(why, 300);
    let remedy = if observed.reading().is_some_and(|reading| reading.mode == Mode::Import) {
        "; if a restore was interrupted, run it again; only if nothing is left to restore, and no resource declares \
         this mode, set the mode to READWRITE with PUT /mode"
    } else if latest.is_empty() {
        "; if a SubjectConfig sets this mode, change it to READWRITE until the first version exists"
    } else {
        ""
    };
    sentence!(
        "{registry} is read-only for subject {subject} ({why}); the change is registered once the mode is \
         READWRITE{remedy}",
        registry
    )
}

/// Whether the registry runs a compatibility check on the schema.
fn is_compared(observed: &Observed) -> bool {
    observed.latest().is_some() && observed.known_level() != Some(Level::None)
}
