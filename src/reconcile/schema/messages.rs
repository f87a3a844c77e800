//! The condition and event messages of a `Schema`. Pure.

use super::decision::{Blocked, Change, InSync, Plan, Refused, RevertHindrance, Step, Wait};
use super::observed::{EngineAnswer, Explained, Latest, Observed};
use crate::api::Level;
use crate::compat::diff::listed;
use crate::reconcile::conditions::one_line;
use crate::registry::Refusal;
use crate::schema::Version;

pub use crate::reconcile::messages::versions;

/// The message of Ready.
pub fn message(seen: &Observed, plan: &Plan) -> String {
    match plan {
        Plan::Paused | Plan::Keep => {
            let by = seen.paused_by.as_deref().unwrap_or("this resource");
            format!(
                "paused: nothing is reconciled until the annotation schemaregistrar.dev/paused is removed from \
                 {by}"
            )
        }
        Plan::InSync(why) => in_sync(seen, *why),
        Plan::Act(step) => doing(seen, *step),
        Plan::Planned(step) => format!("management is Observe, nothing was written: {}", planned(seen, *step)),
        Plan::SetLevel(level) => format!("setting the level of subject {} to {level}", subject(seen)),
        Plan::PlannedLevel(level) => {
            format!("management is Observe, nothing was written: would set the level to {level}")
        }
        Plan::Normalize => format!("registering a normalized version of subject {}", subject(seen)),
        Plan::Wait(wait) => waiting(seen, wait),
        Plan::Refused(refused) => self::refused(seen, refused),
        Plan::Blocked(blocked) => self::blocked(seen, blocked),
    }
}

/// The message of Compatible: only the verdict, because Ready has the details.
pub fn compatible(seen: &Observed, plan: &Plan) -> String {
    let level = level(seen);
    match plan {
        Plan::InSync(InSync::Superseded) => "this schema is registered, but is not the latest version".to_owned(),
        Plan::InSync(_) => "this schema is the latest version".to_owned(),
        Plan::Refused(Refused::Incompatible { compared, .. }) => format!("not {level} compatible{}", against(compared)),
        Plan::Refused(Refused::ByEngine) => {
            format!("not {} compatible, according to the operator's check", judged_level(seen))
        }
        Plan::Planned(_) if seen.has_planned_level() => {
            format!("no known violation of {level}, which would be set first; nothing was written")
        }
        Plan::Planned(_)
            if has_versions(seen) && !is_known_to_pass(seen) && seen.reading().is_some_and(|it| !it.can_check) =>
        {
            "not checked: the registry checks this schema only when it is registered".to_owned()
        }
        Plan::Planned(_) => "compatible with the effective level; nothing was written".to_owned(),
        _ => "not checked; see Ready".to_owned(),
    }
}

/// The message of Compatible for a registered schema that violates the current level.
pub fn breaks_its_level(seen: &Observed) -> String {
    format!("this schema is registered, but violates {}, which applies to the next version", level(seen))
}

/// The event message for a registered change.
pub fn done(seen: &Observed, change: Change) -> String {
    let (subject, latest) = (subject(seen), latest(seen));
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

fn in_sync(seen: &Observed, why: InSync) -> String {
    let (subject, latest) = (subject(seen), latest(seen));
    match (why, seen.last_applied.as_ref()) {
        (InSync::Superseded, Some(applied)) => format!(
            "another client registered {latest} of subject {subject}, which driftPolicy Ignore accepts; this \
             schema is version {}",
            applied.version
        ),
        (InSync::LatestToRegistry, _) => format!(
            "registry {:?} treats this schema as identical to {latest} of subject {subject} and did not store the \
             edit; see status.advice",
            seen.registry_name
        ),
        _ => format!("registered as {latest} of subject {subject}"),
    }
}

fn waiting(seen: &Observed, wait: &Wait) -> String {
    let subject = subject(seen);
    match wait {
        Wait::RegistryNotFound => format!("waiting for SchemaRegistry {:?} to be created", seen.registry_name),
        Wait::RegistryAway(trouble) => format!("{}; nothing was written, retrying", trouble.message),
        Wait::Readback if seen.missing.is_some() => {
            format!("the registry does not return the last applied version of subject {subject}; retrying")
        }
        Wait::Readback if seen.unread_write.is_none() => format!(
            "registry {:?} has this schema as a newer version of subject {subject} than it reports as the latest; \
             retrying",
            seen.registry_name
        ),
        Wait::Readback => match seen.unread_write.as_ref().and_then(|unread| unread.said.as_ref()) {
            Some(said) => format!(
                "registry {:?} did not confirm the new version of subject {subject} ({said}); checking whether it \
                 was stored",
                seen.registry_name
            ),
            None => {
                format!("a new version of subject {subject} was sent; waiting for the registry to return it")
            }
        },
        Wait::Input(error) => error.to_string(),
        Wait::Confirmation => format!(
            "the registry no longer returns the latest version of subject {subject}; confirming that before any change"
        ),
        Wait::Config => {
            format!("waiting for the SubjectConfig of subject {subject} to be applied")
        }
        Wait::Grace { .. } => format!("the registry rejects this schema for subject {subject}; checking once more"),
        Wait::RegistryFailed { message } => {
            format!("registry {:?} failed to process this schema ({message}); retrying", seen.registry_name)
        }
    }
}

fn refused(seen: &Observed, refused: &Refused) -> String {
    match refused {
        Refused::Incompatible { refusal, compared } => format!("rejected: {}", incompatible(seen, refusal, compared)),
        Refused::ByEngine if seen.settings.required_by.is_some() => {
            format!("rejected: {}; {} requires {}", by_engine(seen), declarer(seen), judged_level(seen))
        }
        Refused::ByEngine if seen.has_planned_level() => format!(
            "would be rejected: {}; the level would be set to {} first (management is Observe, nothing was \
             written)",
            by_engine(seen),
            level(seen)
        ),
        Refused::ByEngine if seen.unheld_level().is_some() => format!(
            "rejected: {}; registry {:?} checks subject {} at {} instead, see its SubjectConfig",
            by_engine(seen),
            seen.registry_name,
            subject(seen),
            level(seen)
        ),
        Refused::ByEngine => format!(
            "rejected, although registry {:?} would accept it: {}; set verdict: Registry on SchemaRegistry {:?} \
             to let the registry decide alone",
            seen.registry_name,
            by_engine(seen),
            seen.registry_name
        ),
        Refused::Subject(why) | Refused::Text(why) => why.clone(),
        Refused::Undefined(why) => undefined(seen, why),
        Refused::Invalid(message) => {
            format!("registry {:?} cannot parse this {} schema: {message}", seen.registry_name, seen.spec.schema_type)
        }
        Refused::NotTaken(message) if is_compared(seen) && message.contains("compatibility rule") => format!(
            "registry {:?} cannot compare this schema with version {} ({message}); if the text is correct, set \
             NONE for this one change",
            seen.registry_name,
            latest_number(seen)
        ),
        Refused::NotTaken(message) => format!("registry {:?} rejected this schema: {message}", seen.registry_name),
    }
}

fn undefined(seen: &Observed, why: &str) -> String {
    let example = match latest_refers(seen) {
        true => format!(" (version {} in the registry has references)", latest_number(seen)),
        false => String::new(),
    };
    format!("{}; define it in the schema, or add it to spec.references{example}", one_line(why, 400))
}

/// The verdict in one line: the level, the versions, and the first violation with its hint.
pub fn incompatible(seen: &Observed, refusal: &Refusal, compared: &[Version]) -> String {
    let level = level(seen);
    let against = against(compared);
    let all = explained(seen, refusal);
    let line = match all.as_slice() {
        [theirs, ours, ..] if has_estimate(seen) => {
            let hint = ours.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            format!("not {level} compatible{against}: {}; {}{hint}", one_line(&theirs.message, 250), ours.message)
        }
        [] => format!("not {level} compatible{against}: {}", refusal.message),
        all => format!("not {level} compatible{against}{}", first_told(all)),
    };
    one_line(&line, 700)
}

/// Whether the operator has findings, but by rules that may not be this registry's.
fn has_estimate(seen: &Observed) -> bool {
    seen.judged.as_ref().is_some_and(|judged| judged.answer == EngineAnswer::Unknown && !judged.violations.is_empty())
}

/// The operator's violations if it knows the registry's rules. Otherwise the registry's, with the operator's after the first.
pub fn explained(seen: &Observed, refusal: &Refusal) -> Vec<Explained> {
    let ours = by_engine_violations(seen);
    if !ours.is_empty() && !has_estimate(seen) {
        return ours;
    }
    // In a forward check, the registry calls the older schema the new one.
    let level = seen.reading().map(|reading| reading.level.level);
    let is_swapped = matches!(level, Some(Level::Forward | Level::ForwardTransitive));
    let from = if is_swapped { " (with the old schema as the reader)" } else { "" };
    let mut all: Vec<Explained> = refusal
        .violations
        .iter()
        .map(|violation| Explained {
            rule: violation.rule.clone(),
            path: violation.path.clone(),
            version: violation.version,
            message: format!("registry {:?} reports{from}: {}", seen.registry_name, violation.message),
            hint: None,
        })
        .collect();
    if !ours.is_empty() {
        if all.is_empty() {
            all.push(Explained {
                message: format!("registry {:?} reports: {}", seen.registry_name, refusal.message),
                ..Explained::default()
            });
        }
        let marked = |one: Explained| Explained { message: format!("the operator finds: {}", one.message), ..one };
        all.splice(1..1, ours.into_iter().map(marked));
    }
    all
}

/// The violations that the engine found.
pub fn by_engine_violations(seen: &Observed) -> Vec<Explained> {
    seen.judged.as_ref().map(|judged| judged.violations.clone()).unwrap_or_default()
}

/// The versions that the engine compared with.
pub fn compared(seen: &Observed) -> &[Version] {
    seen.judged.as_ref().map(|judged| judged.compared.as_slice()).unwrap_or_default()
}

/// The engine's verdict in one line.
pub fn by_engine(seen: &Observed) -> String {
    let all = by_engine_violations(seen);
    let against = against(compared(seen));
    one_line(&format!("not {} compatible{against}{}", judged_level(seen), first_told(&all)), 700)
}

/// Advice for a change that only the registry accepts.
pub fn only_registry_takes(seen: &Observed) -> String {
    format!(
        "registry {0:?} accepted this schema, but the operator finds it {1}; set verdict: Both on SchemaRegistry \
         {0:?} to reject such changes",
        seen.registry_name,
        by_engine(seen)
    )
}

/// Advice for a change that only the registry rejects.
pub fn only_registry_refuses(seen: &Observed) -> String {
    format!(
        "the operator finds this schema {} compatible{}; only registry {:?} rejects it",
        level(seen),
        against(compared(seen)),
        seen.registry_name
    )
}

fn declarer(seen: &Observed) -> String {
    seen.settings.required_by.as_ref().map(ToString::to_string).unwrap_or_default()
}

/// The event for a rejected change that a looser level let in.
pub fn loosened(seen: &Observed, before: Level) -> String {
    let who = seen.settings.owner.as_ref().map_or("a change in the registry".to_owned(), ToString::to_string);
    format!(
        "{} was rejected under {before}, and is now registered because {who} set the level to {}",
        latest(seen),
        level(seen)
    )
}

fn level(seen: &Observed) -> String {
    seen.known_level().map_or_else(|| "the subject's level".to_owned(), |level| level.to_string())
}

/// The level that the engine checks.
fn judged_level(seen: &Observed) -> String {
    seen.judged_level().map(|level| level.to_string()).unwrap_or_default()
}

/// The first violation with its hint, and the number of others.
fn first_told(all: &[Explained]) -> String {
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

fn blocked(seen: &Observed, blocked: &Blocked) -> String {
    let subject = subject(seen);
    match blocked {
        Blocked::Conflict { owner } => {
            format!(
                "subject {subject} is owned by {owner}, which is older; delete one of the two; if they use different registries, set spec.identity on the SchemaRegistry"
            )
        }
        Blocked::RegistryNotFound => format!(
            "SchemaRegistry {:?} does not exist in this namespace; create it, or recreate this resource with the \
             correct registryRef",
            seen.registry_name
        ),
        Blocked::Input(error) => error.to_string(),
        Blocked::RegistryTrouble(trouble) => trouble.message.clone(),
        Blocked::VersionMissing { applied } => format!(
            "registry {:?} no longer has this schema as version {applied} of subject {subject}: it was deleted, \
             or the registry was wiped{}; to register it again, recreate this resource{}",
            seen.registry_name,
            if has_versions(seen) { " and refilled" } else { "" },
            if has_versions(seen) { " with adoption: Update" } else { "" }
        ),
        Blocked::Drifted { latest, revert } => drifted(seen, *latest, *revert),
        Blocked::NotLatest { spec_at, latest, can_make_latest } => {
            not_latest(seen, *spec_at, *latest, *can_make_latest)
        }
        Blocked::NotAdopted { latest } => format!(
            "subject {subject} already has version {latest}, and this schema is not among its versions{}; {}, or \
             set adoption: Update to register this schema as the next version",
            from_latest(seen),
            take_over(seen, *latest)
        ),
        Blocked::OverwritesForeign { latest } => format!(
            "another client registered version {latest} of subject {subject}{}; merge its changes into \
             spec.schema, or set adoption: Update to overwrite them",
            lost(seen)
        ),
        Blocked::LevelNotHeld { demanded } if seen.settings.required_by.is_some() => format!(
            "{} requires {demanded}, but the registry enforces {} and the operator cannot check this change itself; make the two levels equal",
            declarer(seen),
            level(seen)
        ),
        Blocked::LevelNotHeld { demanded } => format!(
            "registry {:?} checks subject {subject} at {}, but its SubjectConfig declares {demanded} and the \
             operator cannot check this change itself; see the SubjectConfig",
            seen.registry_name,
            level(seen)
        ),
        Blocked::ReadOnly(why) => format!(
            "registry {:?} is read-only for subject {subject} ({}); the change is registered once the mode is \
             READWRITE",
            seen.registry_name,
            one_line(why, 300)
        ),
        Blocked::RegistryFails { message } if is_compared(seen) => format!(
            "registry {:?} repeatedly fails to compare this schema with version {} ({message}); see the \
             registry's log, change the schema, or set NONE for this one change",
            seen.registry_name,
            latest_number(seen)
        ),
        Blocked::RegistryFails { message } => format!(
            "registry {:?} repeatedly fails to process this schema ({message}); see the registry's log, or change \
             the schema",
            seen.registry_name
        ),
    }
}

/// How the spec differs from the latest version.
fn from_latest(seen: &Observed) -> String {
    let Some(changes) = seen.reading().and_then(|reading| reading.from_latest.as_ref()) else { return String::new() };
    let part = |verb: &str, parts: &[String]| (!parts.is_empty()).then(|| format!("{verb} {}", listed(parts)));
    let parts = [part("adds", &changes.added), part("removes", &changes.removed), part("changes", &changes.changed)];
    let told: Vec<String> = parts.into_iter().flatten().collect();
    if told.is_empty() { String::new() } else { format!(" (it {})", told.join("; ")) }
}

/// The external changes that the spec would undo.
fn lost(seen: &Observed) -> String {
    let Some(changes) = seen.reading().and_then(|reading| reading.lost.as_ref()) else { return String::new() };
    let part = |words: &str, parts: &[String]| (!parts.is_empty()).then(|| format!("{words} {}", listed(parts)));
    let parts = [
        part("would drop", &changes.added),
        part("would restore", &changes.removed),
        part("would undo the change to", &changes.changed),
    ];
    let told: Vec<String> = parts.into_iter().flatten().collect();
    if told.is_empty() { String::new() } else { format!(", and this schema {}", told.join(" and ")) }
}

fn drifted(seen: &Observed, latest: Version, revert: RevertHindrance) -> String {
    let subject = subject(seen);
    let ours =
        seen.last_applied.as_ref().map(|applied| format!(" after version {}", applied.version)).unwrap_or_default();
    let what = format!("another client registered version {latest} of subject {subject}{ours}");
    match revert {
        RevertHindrance::NotAsked => {
            let can_revert = seen.reading().is_some_and(|reading| reading.can_make_latest);
            let aside = if can_revert { "Revert to undo it or " } else { "" };
            format!(
                "{what}; put it in spec.schema{} to adopt it, or set driftPolicy to {aside}Ignore to accept it",
                with_referred(seen)
            )
        }
        RevertHindrance::CannotMakeLatest => format!(
            "{what}, and registry {:?} cannot make an older version the latest again; put version {latest} in \
             spec.schema{} to adopt it",
            seen.registry_name,
            with_referred(seen)
        ),
        RevertHindrance::TooOften => format!(
            "{what}, and it was already reverted 3 times within an hour; stop that client, or set driftPolicy to \
             Ignore to accept it"
        ),
    }
}

fn not_latest(seen: &Observed, spec_at: Version, latest: Version, can_make_latest: bool) -> String {
    let subject = subject(seen);
    let what = format!("this schema is version {spec_at} of subject {subject}, and version {latest} is the latest");
    let put_latest = format!("put version {latest} in spec.schema{}", with_referred(seen));
    if seen.last_applied.is_none() {
        format!("{what}; a new resource never rolls a subject back, so {put_latest}")
    } else if can_make_latest {
        format!("{what}; another client registered both, so {put_latest}")
    } else {
        format!(
            "{what}; registry {:?} cannot make an older version the latest again, so {put_latest}, or a schema \
             that differs from version {spec_at} in more than docs, aliases and enum defaults",
            seen.registry_name
        )
    }
}

/// The text of `status.plan`.
pub fn planned(seen: &Observed, step: Step) -> String {
    let subject = subject(seen);
    let (Step::Judge(change) | Step::Check(change) | Step::Register(change)) = step;
    match change {
        Change::First => format!("would register the first version of subject {subject}"),
        Change::Next if seen.has_planned_level() => format!(
            "would register the version after {} of subject {subject}, once the level is {}{}",
            latest_number(seen),
            level(seen),
            if is_known_to_pass(seen) { "" } else { ", if the registry then accepts it" }
        ),
        Change::Next => format!("would register the version after {} of subject {subject}", latest_number(seen)),
        Change::Rollback(version) => format!("would make version {version} of subject {subject} the latest again"),
        Change::Revert(version) => {
            format!(
                "would revert version {} and make version {version} of subject {subject} the latest again",
                latest_number(seen)
            )
        }
    }
}

fn doing(seen: &Observed, step: Step) -> String {
    let subject = subject(seen);
    match step {
        Step::Judge(_) | Step::Check(_) => format!("checking the change to subject {subject}"),
        Step::Register(_) => format!("registering the change to subject {subject}"),
    }
}

/// Advice for an edit that the registry did not store.
pub fn registry_ignored_change(seen: &Observed) -> Option<String> {
    let latest = seen.reading()?.latest.as_ref()?;
    Some(format!(
        "registry {:?} treats this schema as version {} and did not store the difference{}; it is stored only \
         together with a change that the registry recognises",
        seen.registry_name,
        latest.version,
        from_latest(seen)
    ))
}

fn is_known_to_pass(seen: &Observed) -> bool {
    seen.judged.as_ref().is_some_and(|judged| judged.answer == EngineAnswer::Compatible)
}

fn has_versions(seen: &Observed) -> bool {
    seen.reading().is_some_and(|reading| reading.latest.is_some())
}

fn subject(seen: &Observed) -> String {
    seen.spec.subject.as_ref().map(|subject| format!("{:?}", subject.as_str())).unwrap_or_default()
}

fn latest(seen: &Observed) -> String {
    let latest = seen.reading().and_then(|reading| reading.latest.as_ref());
    latest.map(|Latest { version, id, .. }| format!("version {version} (id {id})")).unwrap_or_default()
}

/// Whether the registry runs a compatibility check on the schema.
fn is_compared(seen: &Observed) -> bool {
    has_versions(seen) && seen.reading().is_some_and(|reading| reading.level.level != Level::None)
}

fn latest_refers(seen: &Observed) -> bool {
    seen.reading().and_then(|reading| reading.latest.as_ref()).is_some_and(|latest| latest.refers)
}

fn take_over(seen: &Observed, latest: Version) -> String {
    format!("put version {latest} in spec.schema{} to adopt it", with_referred(seen))
}

/// The addition to `put version 3 in spec.schema` for a version with references.
fn with_referred(seen: &Observed) -> &'static str {
    if latest_refers(seen) { " and its references in spec.references" } else { "" }
}

fn latest_number(seen: &Observed) -> String {
    let latest = seen.reading().and_then(|reading| reading.latest.as_ref());
    latest.map(|latest| latest.version.to_string()).unwrap_or_default()
}
