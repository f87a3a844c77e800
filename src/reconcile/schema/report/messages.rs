//! The condition and event messages of a `Schema`. Pure.

use crate::api::{Level, Reason, SchemaType};
use crate::compat::diff::listed;
use crate::reconcile::common::conditions::one_line;
use crate::reconcile::common::messages::{
    paused_message, registry_not_found, subject_conflict_message, waiting_for_registry,
};
use crate::reconcile::schema::contract::{Difference, Entry};
use crate::reconcile::schema::decision::{Blocked, Change, InSync, Plan, Refused, RevertHindrance, Step, Wait};
use crate::reconcile::schema::observed::{EngineAnswer, Explained, Latest, Observed};
use crate::registry::Rejection;
use crate::schema::Version;

pub use crate::reconcile::common::messages::versions;

/// The message of Ready.
pub fn message(observed: &Observed, plan: &Plan) -> String {
    match plan {
        Plan::Paused | Plan::Keep => paused_message(observed.paused_by.as_deref()),
        Plan::InSync(why) => in_sync(observed, *why),
        Plan::Act(step) => doing(observed, *step),
        Plan::Planned(step) => format!("management is Observe, nothing was written: {}", planned(observed, *step)),
        Plan::SetLevel(level) => format!("setting the level of subject {} to {level}", subject(observed)),
        Plan::PlannedLevel(level) => {
            format!("management is Observe, nothing was written: would set the level to {level}")
        }
        Plan::RecordOverride | Plan::Override(_) => {
            format!("registering an incompatible change to subject {} under spec.override", subject(observed))
        }
        Plan::Normalize => format!("registering a normalized version of subject {}", subject(observed)),
        Plan::Wait(wait) => waiting(observed, wait),
        Plan::Refused(refused) => self::refused(observed, refused),
        Plan::Blocked(blocked) => self::blocked(observed, blocked),
    }
}

/// The message of Compatible: only the verdict, because Ready has the details.
pub fn compatible(observed: &Observed, plan: &Plan) -> String {
    let level = level(observed);
    match plan {
        Plan::InSync(InSync::Superseded) => "this schema is registered, but is not the latest version".to_owned(),
        Plan::InSync(_) => "this schema is the latest version".to_owned(),
        Plan::Refused(Refused::Incompatible { refusal, .. }) if is_about_reserved_fields(refusal) => {
            "rejected by validateFields, which applies at every level, so spec.override cannot help".to_owned()
        }
        Plan::Refused(Refused::Incompatible { compared, .. }) => {
            format!("not {level} compatible{}{}", against(compared), how_to_override(observed))
        }
        Plan::Refused(Refused::ByEngine) => {
            format!(
                "not {} compatible, according to the operator's check{}",
                judged_level(observed),
                how_to_override(observed)
            )
        }
        Plan::Planned(_) if observed.has_planned_level() => {
            format!("no known violation of {level}, which would be set first; nothing was written")
        }
        Plan::Planned(_)
            if has_versions(observed)
                && !is_known_to_pass(observed)
                && observed.reading().is_some_and(|it| !it.can_check) =>
        {
            "not checked: the registry checks this schema only when it is registered".to_owned()
        }
        Plan::Planned(_) => "compatible with the effective level; nothing was written".to_owned(),
        _ => "not checked; see Ready".to_owned(),
    }
}

fn is_about_reserved_fields(rejection: &Rejection) -> bool {
    let mut messages = rejection.violations.iter().map(|it| &it.message).chain([&rejection.message]);
    messages.any(|message| message.contains("reserved field"))
}

fn how_to_override(observed: &Observed) -> String {
    let Some((new, old)) = observed.override_pair().filter(|_| observed.is_pending()) else { return String::new() };
    let lead = match &observed.settings.requested_override {
        None => "to register it anyway, add to spec:",
        Some(_) if observed.is_overridden() => {
            return "; this registry does not allow spec.override for this change".to_owned();
        }
        Some(_) => "spec.override is for another change; this one needs:",
    };
    format!("; {lead} override: {{fingerprint: {new:?}, replacesFingerprint: {old:?}, reason: \"WHY THIS IS SAFE\"}}")
}

/// The message of Compatible for a registered schema that violates the current level.
pub fn breaks_its_level(observed: &Observed) -> String {
    format!("this schema is registered, but violates {}, which applies to the next version", level(observed))
}

/// The event message for a registered change.
pub fn done(observed: &Observed, change: Change) -> String {
    let (subject, latest) = (subject(observed), latest(observed));
    match change {
        Change::First | Change::Next => format!("registered {latest} of subject {subject}"),
        Change::Rollback(version) => {
            format!("rolled back subject {subject}: re-registered version {version} as {latest}")
        }
        Change::Revert(version) => {
            format!("reverted an external change to subject {subject}: re-registered version {version} as {latest}")
        }
    }
}

fn in_sync(observed: &Observed, why: InSync) -> String {
    let (subject, latest) = (subject(observed), latest(observed));
    match (why, observed.last_applied.as_ref()) {
        (InSync::Superseded, Some(applied)) if observed.settings.is_replica => {
            format!("replicated as version {} of subject {subject}; {latest} is the latest", applied.version)
        }
        (InSync::Superseded, Some(applied)) => format!(
            "another client registered {latest} of subject {subject}, which driftPolicy Ignore accepts; this \
             schema is version {}",
            applied.version
        ),
        (InSync::LatestToRegistry, _) if !observed.contract.difference.is_empty() => format!(
            "registered as {latest} of subject {subject}, but without all of {}; see status.advice",
            observed.contract.difference.fields()
        ),
        (InSync::LatestToRegistry, _) => format!(
            "registry {:?} treats this schema as identical to {latest} of subject {subject} and did not store the \
             edit; see status.advice",
            observed.registry_name
        ),
        _ => format!("registered as {latest} of subject {subject}"),
    }
}

fn waiting(observed: &Observed, wait: &Wait) -> String {
    let subject = subject(observed);
    match wait {
        Wait::RegistryNotFound => waiting_for_registry(&observed.registry_name),
        Wait::Level(failure) if failure.reason == Reason::AwaitingReadback => failure.message.clone(),
        Wait::Level(failure) => format!("{}; retrying", failure.message),
        Wait::RegistryAway(failure) => format!("{}; nothing was written, retrying", failure.message),
        Wait::Readback if observed.missing.is_some() => {
            format!("the registry does not return the last applied version of subject {subject}; retrying")
        }
        Wait::Readback if observed.unread_write.is_none() => format!(
            "registry {:?} returned a stale latest version of subject {subject}; retrying",
            observed.registry_name
        ),
        Wait::Readback => match observed.unread_write.as_ref().and_then(|unread| unread.said.as_ref()) {
            Some(said) => format!(
                "registry {:?} did not confirm the new version of subject {subject} ({said}); checking whether it \
                 was stored",
                observed.registry_name
            ),
            None => {
                format!("a new version of subject {subject} was sent; waiting for the registry to return it")
            }
        },
        Wait::Input(error) => error.to_string(),
        Wait::Replication => format!(
            "waiting for this schema to be replicated to subject {subject} in registry {:?}",
            observed.registry_name
        ),
        Wait::Confirmation => format!(
            "the registry no longer returns the latest version of subject {subject}; confirming that before any change"
        ),
        Wait::Config => {
            format!("waiting for the SubjectConfig of subject {subject} to be applied")
        }
        Wait::Grace { .. } => format!("the registry rejects this schema for subject {subject}; checking once more"),
        Wait::RegistryFailed { message } => {
            format!("registry {:?} failed to process this schema ({message}); retrying", observed.registry_name)
        }
    }
}

fn refused(observed: &Observed, refused: &Refused) -> String {
    match refused {
        Refused::Incompatible { refusal: rejection, compared } => {
            format!("rejected: {}", incompatible(observed, rejection, compared))
        }
        Refused::ByEngine if observed.settings.required_by.is_some() => {
            format!("rejected: {}; {} requires {}", by_engine(observed), declarer(observed), judged_level(observed))
        }
        Refused::ByEngine if observed.has_planned_level() => format!(
            "would be rejected: {}; the level would be set to {} first (management is Observe, nothing was \
             written)",
            by_engine(observed),
            level(observed)
        ),
        Refused::ByEngine if observed.unheld_level().is_some() => format!(
            "rejected: {}; registry {:?} checks subject {} at {} instead, see its SubjectConfig",
            by_engine(observed),
            observed.registry_name,
            subject(observed),
            level(observed)
        ),
        Refused::ByEngine => format!(
            "rejected, although registry {:?} would accept it: {}; set verdict: Registry on SchemaRegistry {:?} \
             to let the registry decide alone",
            observed.registry_name,
            by_engine(observed),
            observed.registry_name
        ),
        Refused::Subject(why) | Refused::Text(why) => why.clone(),
        Refused::Undefined(why) => undefined(observed, why),
        Refused::TypeClash(other) => type_clash(observed, *other),
        Refused::Invalid(message) => {
            format!(
                "registry {:?} cannot parse this {} schema: {message}",
                observed.registry_name, observed.spec.schema_type
            )
        }
        Refused::NotTaken(message) if is_compared(observed) && message.contains("compatibility rule") => format!(
            "registry {:?} cannot compare this schema with version {} ({message}); if the text is correct, set \
             NONE for this one change",
            observed.registry_name,
            latest_number(observed)
        ),
        Refused::NotTaken(message) => format!("registry {:?} rejected this schema: {message}", observed.registry_name),
    }
}

fn type_clash(observed: &Observed, other: SchemaType) -> String {
    let addition = match observed.spec.schema_type {
        SchemaType::Json => r#""$schema": "http://json-schema.org/draft-07/schema#""#,
        _ => r#"a "doc" attribute"#,
    };
    let latest = observed.latest();
    let type_change = match latest.filter(|latest| latest.schema_type == other) {
        Some(latest) => format!(
            "; version {} is {other}, so also set adoption: Update and compatibility: NONE for that one change",
            latest.version
        ),
        None => String::new(),
    };
    format!(
        "registry {:?} has the same text as {other}, and Karapace stores a text in only one format; add {addition} to \
         this schema{type_change}",
        observed.registry_name
    )
}

fn undefined(observed: &Observed, why: &str) -> String {
    let example = match latest_refers(observed) {
        true => format!(" (version {} in the registry has references)", latest_number(observed)),
        false => String::new(),
    };
    format!("{}; define it in the schema, or add it to spec.references{example}", one_line(why, 400))
}

/// The verdict in one line: the level, the versions, and the first violation with its hint.
pub fn incompatible(observed: &Observed, rejection: &Rejection, compared: &[Version]) -> String {
    let level = level(observed);
    let against = against(compared);
    let all = explained(observed, rejection);
    let line = match all.as_slice() {
        [theirs, ours, ..] if has_estimate(observed) => {
            let hint = ours.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            format!("not {level} compatible{against}: {}; {}{hint}", one_line(&theirs.message, 250), ours.message)
        }
        [] if rejection.message.is_empty() => format!("not {level} compatible{against}; the registry gives no reason"),
        [] => format!("not {level} compatible{against}: {}", rejection.message),
        all => format!("not {level} compatible{against}{}", first_violation(all)),
    };
    one_line(&line, 700)
}

/// Whether the operator has findings, but by rules that may not be this registry's.
fn has_estimate(observed: &Observed) -> bool {
    observed
        .judged
        .as_ref()
        .is_some_and(|evaluation| evaluation.answer == EngineAnswer::Unknown && !evaluation.violations.is_empty())
}

/// The operator's violations if it knows the registry's rules. Otherwise the registry's, with the operator's after the first.
pub fn explained(observed: &Observed, rejection: &Rejection) -> Vec<Explained> {
    let ours = by_engine_violations(observed);
    if !ours.is_empty() && !has_estimate(observed) {
        return ours;
    }
    // In a forward check, the registry calls the older schema the new one.
    let level = observed.reading().map(|reading| reading.level.level);
    let is_swapped = matches!(level, Some(Level::Forward | Level::ForwardTransitive));
    let from = if is_swapped { " (with the old schema as the reader)" } else { "" };
    let mut all: Vec<Explained> = rejection
        .violations
        .iter()
        .map(|violation| Explained {
            rule: violation.rule.clone(),
            path: violation.path.clone(),
            version: violation.version,
            message: format!("registry {:?} reports{from}: {}", observed.registry_name, violation.message),
            hint: None,
        })
        .collect();
    if !ours.is_empty() {
        if all.is_empty() {
            all.push(Explained {
                message: match rejection.message.as_str() {
                    "" => format!("registry {:?} gives no reason", observed.registry_name),
                    message => format!("registry {:?} reports: {message}", observed.registry_name),
                },
                ..Explained::default()
            });
        }
        let marked = |one: Explained| Explained { message: format!("the operator finds: {}", one.message), ..one };
        all.splice(1..1, ours.into_iter().map(marked));
    }
    all
}

/// The violations that the engine found.
pub fn by_engine_violations(observed: &Observed) -> Vec<Explained> {
    observed.judged.as_ref().map(|evaluation| evaluation.violations.clone()).unwrap_or_default()
}

/// The versions that the engine compared with.
pub fn compared(observed: &Observed) -> &[Version] {
    observed.judged.as_ref().map(|evaluation| evaluation.compared.as_slice()).unwrap_or_default()
}

/// The engine's verdict in one line.
pub fn by_engine(observed: &Observed) -> String {
    let all = by_engine_violations(observed);
    let against = against(compared(observed));
    one_line(&format!("not {} compatible{against}{}", judged_level(observed), first_violation(&all)), 700)
}

/// Advice for a change that only the registry accepts.
pub fn only_registry_accepts(observed: &Observed) -> String {
    format!(
        "registry {0:?} accepted this schema, but the operator finds it {1}; set verdict: Both on SchemaRegistry \
         {0:?} to reject such changes",
        observed.registry_name,
        by_engine(observed)
    )
}

/// Advice for a change that only the registry rejects.
pub fn only_registry_rejects(observed: &Observed) -> String {
    format!(
        "the operator finds this schema {} compatible{}; only registry {:?} rejects it",
        level(observed),
        against(compared(observed)),
        observed.registry_name
    )
}

fn declarer(observed: &Observed) -> String {
    observed.settings.required_by.as_ref().map(ToString::to_string).unwrap_or_default()
}

/// The event for a rejected change that a looser level let in.
pub fn loosened(observed: &Observed, before: Level) -> String {
    let who = observed.settings.owner.as_ref().map_or("a change in the registry".to_owned(), ToString::to_string);
    format!(
        "{} was rejected under {before}, and is now registered because {who} set the level to {}",
        latest(observed),
        level(observed)
    )
}

fn level(observed: &Observed) -> String {
    observed.known_level().map_or_else(|| "the subject's level".to_owned(), |level| level.to_string())
}

/// The level that the engine checks.
fn judged_level(observed: &Observed) -> String {
    observed.judged_level().map(|level| level.to_string()).unwrap_or_default()
}

/// The first violation with its hint, and the number of others.
fn first_violation(all: &[Explained]) -> String {
    let Some(first) = all.first() else { return String::new() };
    let hint = first.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
    let more = if all.len() > 1 { format!(" (and {} more)", all.len() - 1) } else { String::new() };
    format!(": {}{hint}{more}", first.message)
}

fn against(compared: &[Version]) -> String {
    match compared {
        [] => String::new(),
        [one] => format!(" with version {one}"),
        many => format!(" with versions {}", versions(many)),
    }
}

fn blocked(observed: &Observed, blocked: &Blocked) -> String {
    let subject = subject(observed);
    match blocked {
        Blocked::Conflict { owner } => subject_conflict_message(&format!("subject {subject}"), owner),
        Blocked::RegistryNotFound => registry_not_found(&observed.registry_name),
        Blocked::Input(error) => error.to_string(),
        Blocked::RegistryTrouble(failure) => failure.message.clone(),
        Blocked::VersionMissing { applied } => format!(
            "registry {:?} no longer has this schema as version {applied} of subject {subject}: it was deleted, \
             or the registry was wiped{}; to register it again, set driftPolicy: Revert or recreate this resource{}",
            observed.registry_name,
            if has_versions(observed) { " and refilled" } else { "" },
            if has_versions(observed) { " with adoption: Update" } else { "" }
        ),
        Blocked::Drifted { latest, revert } => drifted(observed, *latest, *revert),
        Blocked::NotLatest { spec_at, latest, can_make_latest } => {
            not_latest(observed, *spec_at, *latest, *can_make_latest)
        }
        Blocked::NotAdopted { latest } => format!(
            "subject {subject} already has version {latest}, and this schema is not among its versions{}; {}, or \
             set adoption: Update to register this schema as the next version",
            from_latest(observed),
            how_to_adopt(observed, *latest)
        ),
        Blocked::OverwritesForeign { latest } => format!(
            "another client registered version {latest} of subject {subject}{}{}; merge its changes into {}, or set \
             adoption: Update to overwrite them",
            may_be_own(observed, *latest),
            lost(observed),
            to_merge(observed)
        ),
        Blocked::TimesOut => format!(
            "registry {:?} timed out twice on this schema and stored nothing, so {}, or set the annotation \
             schemaregistrar.dev/reconcile-requested-at to retry now",
            observed.registry_name,
            match observed.inputs.timeout_pause {
                Some(_) => "it is sent again only every 5 minutes; check the registry's log",
                None => "it is not sent again; remove any escaped quote from its options, on which Karapace hangs",
            }
        ),
        Blocked::LevelNotHeld { demanded: declared } if observed.settings.required_by.is_some() => format!(
            "{} requires {declared}, but the registry enforces {} and the operator cannot check this change itself; make the two levels equal",
            declarer(observed),
            level(observed)
        ),
        Blocked::LevelNotHeld { demanded: declared } => format!(
            "registry {:?} checks subject {subject} at {}, but its SubjectConfig declares {declared} and the \
             operator cannot check this change itself; see the SubjectConfig",
            observed.registry_name,
            level(observed)
        ),
        Blocked::ReadOnly(why) => format!(
            "registry {:?} is read-only for subject {subject} ({}); the change is registered once the mode is \
             READWRITE",
            observed.registry_name,
            one_line(why, 300)
        ),
        Blocked::RegistryFails { message } if is_compared(observed) => format!(
            "registry {:?} repeatedly fails to compare this schema with version {} ({message}); see the \
             registry's log, change the schema, or set NONE for this one change",
            observed.registry_name,
            latest_number(observed)
        ),
        Blocked::RegistryFails { message } => format!(
            "registry {:?} repeatedly fails to process this schema ({message}); see the registry's log, or change \
             the schema",
            observed.registry_name
        ),
    }
}

/// How the spec differs from the latest version.
fn from_latest(observed: &Observed) -> String {
    let schema = observed.reading().and_then(|reading| reading.from_latest.clone()).unwrap_or_default();
    let contract = observed.contract.difference.changes();
    let phrases = phrases([
        ("adds", [schema.added, contract.removed]),
        ("removes", [schema.removed, contract.added]),
        ("changes", [schema.changed, contract.changed]),
    ]);
    if phrases.is_empty() { String::new() } else { format!(" (it {})", phrases.join("; ")) }
}

/// The external changes that the spec would undo.
fn lost(observed: &Observed) -> String {
    let schema = observed.reading().and_then(|reading| reading.lost.clone()).unwrap_or_default();
    let contract = observed.contract.lost.changes();
    let phrases = phrases([
        ("would drop", [contract.added, schema.added]),
        ("would restore", [contract.removed, schema.removed]),
        ("would undo the change to", [contract.changed, schema.changed]),
    ]);
    if phrases.is_empty() { String::new() } else { format!(", and this schema {}", phrases.join(" and ")) }
}

/// A verb with its objects, for each verb that has any.
fn phrases(all: [(&str, [Vec<String>; 2]); 3]) -> Vec<String> {
    let joined = all.into_iter().map(|(verb, objects)| (verb, objects.concat()));
    joined
        .filter(|(_, objects)| !objects.is_empty())
        .map(|(verb, objects)| format!("{verb} {}", listed(&objects)))
        .collect()
}

/// The spec fields that lack external changes.
fn to_merge(observed: &Observed) -> String {
    let has_schema = observed.reading().is_some_and(|reading| reading.lost.as_ref().is_some_and(|it| it.is_empty()));
    match &observed.contract.lost {
        lost if lost.is_empty() => "spec.schema".to_owned(),
        lost if has_schema => lost.fields().to_owned(),
        lost => format!("spec.schema and {}", lost.fields()),
    }
}

/// A write that was interrupted before it reached status looks external, once the spec has been edited again.
fn may_be_own(observed: &Observed, latest: Version) -> &'static str {
    let is_next = observed.last_applied.as_ref().is_some_and(|applied| latest.number() == applied.version.number() + 1);
    let had_two_edits = observed.generation > 2 || observed.inputs.config_map_version.is_some();
    if is_next && had_two_edits {
        " (or it is this resource's own earlier edit, if the operator restarted then)"
    } else {
        ""
    }
}

fn drifted(observed: &Observed, latest: Version, revert: RevertHindrance) -> String {
    let subject = subject(observed);
    let ours =
        observed.last_applied.as_ref().map(|applied| format!(" after version {}", applied.version)).unwrap_or_default();
    let what = format!(
        "another client registered version {latest} of subject {subject}{ours}{}",
        may_be_own(observed, latest)
    );
    match revert {
        RevertHindrance::NotAsked => {
            let can_revert = observed.reading().is_some_and(|reading| reading.can_make_latest);
            let aside = if can_revert { "Revert to undo it or " } else { "" };
            format!(
                "{what}; put it in spec.schema{} to adopt it, or set driftPolicy to {aside}Ignore to accept it",
                with_referred(observed)
            )
        }
        RevertHindrance::CannotMakeLatest => format!(
            "{what}, and registry {:?} cannot make an older version the latest again; put version {latest} in \
             spec.schema{} to adopt it",
            observed.registry_name,
            with_referred(observed)
        ),
        RevertHindrance::TooOften => format!(
            "{what}, and it was already reverted 3 times within an hour; stop that client, or set driftPolicy to \
             Ignore to accept it"
        ),
    }
}

fn not_latest(observed: &Observed, spec_at: Version, latest: Version, can_make_latest: bool) -> String {
    let subject = subject(observed);
    let what = format!("this schema is version {spec_at} of subject {subject}, and version {latest} is the latest");
    let put_latest = format!("put version {latest} in spec.schema{}", with_referred(observed));
    if observed.last_applied.is_none() {
        format!("{what}; a new resource never rolls a subject back, so {put_latest}")
    } else if can_make_latest {
        format!("{what}; another client registered both, so {put_latest}")
    } else {
        format!(
            "{what}; registry {:?} cannot make an older version the latest again, so {put_latest}, or a schema \
             that differs from version {spec_at} in more than docs, aliases and enum defaults",
            observed.registry_name
        )
    }
}

/// The text of `status.plan`.
pub fn planned(observed: &Observed, step: Step) -> String {
    let caveat = observed.settings.caveat.map(|why| format!("; cannot predict whether it is accepted, because {why}"));
    planned_change(observed, step) + &caveat.unwrap_or_default()
}

fn planned_change(observed: &Observed, step: Step) -> String {
    let subject = subject(observed);
    let (Step::Judge(change) | Step::Check(change) | Step::Register(change)) = step;
    match change {
        Change::First => format!("would register the first version of subject {subject}"),
        Change::Next if observed.settings.normalize_due => {
            format!(
                "would register a normalized version of subject {subject} with the next edit of the spec, such as this one"
            )
        }
        Change::Next if observed.has_planned_level() => format!(
            "would register the version after {} of subject {subject}, once the level is {}{}",
            latest_number(observed),
            level(observed),
            if is_known_to_pass(observed) { "" } else { ", if the registry then accepts it" }
        ),
        Change::Next if observed.is_unverified() => format!(
            "would register the version after {} of subject {subject}, if the registry accepts it",
            latest_number(observed)
        ),
        Change::Next => format!("would register the version after {} of subject {subject}", latest_number(observed)),
        Change::Rollback(version) => format!("would make version {version} of subject {subject} the latest again"),
        Change::Revert(version) => {
            format!(
                "would revert version {} and make version {version} of subject {subject} the latest again",
                latest_number(observed)
            )
        }
    }
}

fn doing(observed: &Observed, step: Step) -> String {
    let subject = subject(observed);
    match step {
        Step::Judge(_) | Step::Check(_) => format!("checking the change to subject {subject}"),
        Step::Register(_) => format!("registering the change to subject {subject}"),
    }
}

/// Advice for an edit that the registry did not store.
pub fn registry_ignored_change(observed: &Observed) -> Option<String> {
    let (difference, registry) = (&observed.contract.difference, &observed.registry_name);
    if !difference.is_empty() {
        let entries: Vec<_> = difference.entries().map(Entry::describe).collect();
        return Some(format!(
            "the latest version lacks {} of {}, because registry {registry:?} dropped that or the version was adopted \
             without it; it is sent with the next version; metadata needs Confluent 7.4, and rules need Confluent \
             Enterprise or Cloud",
            listed(&entries),
            difference.fields()
        ));
    }
    let latest = observed.reading()?.latest.as_ref()?;
    Some(format!(
        "registry {:?} treats this schema as version {} and did not store the difference{}; it is stored only \
         together with a change that the registry recognises",
        observed.registry_name,
        latest.version,
        from_latest(observed)
    ))
}

fn is_known_to_pass(observed: &Observed) -> bool {
    observed.judged.as_ref().is_some_and(|evaluation| evaluation.answer == EngineAnswer::Compatible)
}

fn has_versions(observed: &Observed) -> bool {
    observed.reading().is_some_and(|reading| reading.latest.is_some())
}

fn subject(observed: &Observed) -> String {
    observed.spec.subject.as_ref().map(|subject| format!("{:?}", subject.as_str())).unwrap_or_default()
}

fn latest(observed: &Observed) -> String {
    let latest = observed.latest();
    latest.map(|Latest { version, id, .. }| format!("version {version} (id {id})")).unwrap_or_default()
}

/// Whether the registry runs a compatibility check on the schema.
fn is_compared(observed: &Observed) -> bool {
    has_versions(observed) && observed.reading().is_some_and(|reading| reading.level.level != Level::None)
}

fn latest_refers(observed: &Observed) -> bool {
    observed.latest().is_some_and(|latest| latest.refers)
}

fn how_to_adopt(observed: &Observed, latest: Version) -> String {
    format!("put version {latest} in spec.schema{} to adopt it", with_referred(observed))
}

/// The addition to `put version 3 in spec.schema` for a version with references or another contract.
fn with_referred(observed: &Observed) -> String {
    let references = if latest_refers(observed) { " and its references in spec.references" } else { "" };
    let Difference { changed, extra, .. } = &observed.contract.difference;
    let theirs = Difference { changed: changed.clone(), extra: extra.clone(), missing: Vec::new() };
    if theirs.is_empty() {
        return references.to_owned();
    }
    let entries: Vec<_> = theirs.entries().map(Entry::describe).collect();
    format!("{references} and its {} in {}", listed(&entries), theirs.fields())
}

fn latest_number(observed: &Observed) -> String {
    let latest = observed.latest();
    latest.map(|latest| latest.version.to_string()).unwrap_or_default()
}
