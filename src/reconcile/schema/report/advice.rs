//! Builds `status.advice`, without the acknowledged entries. Pure.
//!
//! A user hides a piece of advice by listing its code in `spec.acknowledge`.

use std::collections::HashSet;

use super::external::ignored_change;
use super::verdicts::disagreement;
use super::{consumers, earlier_version, policies};
use crate::api::{Acknowledgement, Follow, Level, ReferenceStatus, SchemaStatus, SchemaType};
use crate::codes::Code;
use crate::codes::{Audience, Reporter};
use crate::compat::advice::{Advice, Loss, pinned_reference};
use crate::findings::Field;
use crate::findings::LevelToSet;
use crate::findings::Remedy;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::one_line;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::references::DeclaredReference;
use crate::reconcile::schema::{Declarer, InSync, Observed, Plan, Refused};
use crate::reconcile::settings::record::is_about_retained;
use crate::registry::LevelSource;
use crate::schema::Version;

const MAX_CHANGE_ADVICE: usize = 12;
const MAX_REFERENCE_ADVICE: usize = 4;
const MAX_LOOKUP_ADVICE: usize = 3;
const MAX_UNKNOWN_CODES: usize = 8;

/// The advice to report. `before` is the status from before this reconcile. `still_valid` is the same status, but None if
/// the schema or the subject's versions have changed since.
pub fn advice(
    observed: &Observed,
    plan: &Plan,
    before: &SchemaStatus,
    still_valid: Option<&SchemaStatus>,
) -> Vec<Warning> {
    let is_unacknowledged = |advice: &Warning| !advice.is_acknowledged_by(&observed.acknowledged);
    let mut all = consumers::advice(observed, plan, still_valid, is_unacknowledged);

    let is_lossy = *plan == Plan::Refused(Refused::LosesData);
    let mut on_change: Vec<_> = observed.losses().filter(|_| is_lossy).map(Loss::warning).collect();
    on_change.extend(policies::advice(observed, before, is_unacknowledged));
    on_change.extend(change_advice(observed, plan, still_valid).into_iter().filter(is_unacknowledged));
    let has_consumers = consumers::summary(observed, plan, before, still_valid).is_some_and(|all| all.count > 0);
    on_change.retain(|advice| !(has_consumers && advice.code.asks_for_consumers()));
    let at = if is_lossy { 0 } else { all.len() };
    all.splice(at..at, truncated(on_change));

    all.extend(settings_advice(observed).into_iter().filter(is_unacknowledged));
    all.extend(lookup_advice(observed, still_valid).into_iter().filter(is_unacknowledged).take(MAX_LOOKUP_ADVICE));
    all.extend(unsupported_draft(observed).filter(is_unacknowledged));
    all.extend(retained_level(observed, before).or_else(|| undeclared_level(observed)).filter(is_unacknowledged));
    all.extend(level_not_set(observed).filter(is_unacknowledged));
    all.extend(not_replicated(observed).filter(is_unacknowledged));
    all.extend(reference_advice(observed).filter(is_unacknowledged).take(MAX_REFERENCE_ADVICE));

    let mut seen_codes = HashSet::new();
    let acknowledged = observed.acknowledged.iter().filter(|acknowledgement| seen_codes.insert(&acknowledgement.code));
    all.extend(acknowledged.filter_map(unknown).take(MAX_UNKNOWN_CODES));
    // `kubectl get` shows only the first.
    all.sort_by_key(|advice| advice.code.row().audience);
    all
}

/// Returns the advice that comes from comparing the spec with the registered versions.
fn change_advice(observed: &Observed, plan: &Plan, still_valid: Option<&SchemaStatus>) -> Vec<Warning> {
    let mut all = Vec::new();
    // No version is registered. But readers that return to this one may misread the data of the latest.
    if *plan == Plan::InSync(InSync::EarlierVersion) {
        let misreads = |advice: &&Advice| {
            advice.code != Code::KeySchemaChanged
                && Loss::of(advice, Level::Backward).is_some()
                && !is_accepted(advice, &observed.acknowledged)
        };
        let advice = observed.judged.iter().flat_map(|evaluation| &evaluation.advice);
        let of_producers = earlier_version::producers(observed).map(|cause| Warning::new(Code::EarlierVersion, cause));
        return advice.filter(misreads).map(Advice::warning).chain(of_producers).collect();
    }
    // The registry takes the spec for its latest version, although the two differ.
    if *plan == Plan::InSync(InSync::LatestToRegistry) {
        all.push(Warning::new(Code::RegistryIgnoredChange, ignored_change(observed)).within(500));
    }
    if let Some(evaluation) = &observed.judged {
        all.extend(observed.inputs.deleted_version_advice.clone());
        all.extend(disagreement(observed, plan).map(|message| Warning::new(Code::VerdictsDiffer, message)));
        all.extend(evaluation.remote_reference.as_deref().map(remote_reference));
        let is_listed = |advice: &Advice| {
            *plan == Plan::Refused(Refused::LosesData) && observed.losses().any(|loss| loss.is_from(advice))
        };
        let warnings = evaluation.advice.iter().filter(|advice| !is_listed(advice));
        all.extend(warnings.filter(|advice| !is_accepted(advice, &observed.acknowledged)).map(Advice::warning));
    } else if let Some(still_valid) = still_valid {
        // No new comparison ran, so the previous advice still applies.
        all.extend(Warning::recorded(&still_valid.advice).filter(|advice| is_of_change(advice.code)));
    }
    all
}

/// Replaces the entries beyond [`MAX_CHANGE_ADVICE`] with one that counts them.
fn truncated(mut all: Vec<Warning>) -> Vec<Warning> {
    let more = all.len().saturating_sub(MAX_CHANGE_ADVICE);
    if more > 0 {
        all.truncate(MAX_CHANGE_ADVICE);
        let pieces = if more == 1 { "piece" } else { "pieces" };
        all.push(Warning::new(
            Code::MoreAdvice,
            format!("and {more} {pieces} of advice more; schema-registrar compare lists all"),
        ));
    }
    all
}

fn settings_advice(observed: &Observed) -> Vec<Warning> {
    let settings = &observed.settings;
    let mut all = Vec::new();
    all.extend(settings.advice.iter().cloned());
    if let Some(inheritance) = &settings.levels.inheritance {
        all.extend(inheritance.advice());
    }
    all.extend(settings.normalize_advice.iter().cloned());
    all.extend(settings.new_level_advice.clone());
    all
}

/// Without a new read of the level, the previous advice stays.
fn retained_level(observed: &Observed, before: &SchemaStatus) -> Option<Warning> {
    let levels = &observed.settings.levels;
    if levels.applied.is_none() {
        return Warning::recorded(&before.advice).find(|advice| is_about_retained(advice.code));
    }
    levels.retained.iter().find(|retained| retained.is_warning).map(|retained| retained.advice.clone())
}

/// Returns why producers may not find the version. Without a new answer from the registry, the previous advice stays.
fn lookup_advice(observed: &Observed, still_valid: Option<&SchemaStatus>) -> Vec<Warning> {
    match (&observed.settings.findability, still_valid) {
        (Some(found), _) => found.obstacles.iter().map(LookupProblem::advice).collect(),
        (None, Some(still_valid)) => {
            Warning::recorded(&still_valid.advice).filter(|advice| advice.code.is_about_lookups()).collect()
        }
        (None, None) => Vec::new(),
    }
}

/// Whether the advice code describes a change, and so stays in status until the next change.
fn is_of_change(code: Code) -> bool {
    matches!(code, Code::VerdictsDiffer | Code::MoreAdvice | Code::BreaksDeletedVersion | Code::RemoteReference)
        // `reference_advice` derives that one in every reconcile.
        || (code.is_from_engine() && code != Code::PinnedReferenceNotPortable)
}

/// Advice on outdated references, followed by advice on references that are pinned to a number.
fn reference_advice(observed: &Observed) -> impl Iterator<Item = Warning> {
    let pairs = observed.inputs.declared.iter().zip(observed.inputs.resolved.iter().flatten());
    let behind =
        pairs.clone().filter_map(|(declared, used)| reference_behind(declared, used, observed.spec.schema_type));
    let pinned = pairs.filter(|(declared, _)| declared.is_pinned()).filter_map(|(_, used)| {
        Some(pinned_reference(&used.name, &used.subject, Version::new(used.version)?).warning())
    });
    behind.chain(pinned)
}

/// The end of each message of [`Code::ReferenceBehind`].
pub fn behind_effect(schema_type: SchemaType) -> String {
    let remedy = match schema_type {
        // Following gives two ids the same text, which those clients confuse.
        SchemaType::Avro => {
            "; if Go or Node clients read it, write the type into this text; otherwise set follow: Always"
        }
        _ => " or now with follow: Always",
    };
    format!(
        "producers that use the newer one may not find this schema (40403) until the reference moves, with the next \
         change of this schema{remedy}"
    )
}

/// The advice for a reference that does not use the newest version.
fn reference_behind(declared: &DeclaredReference, used: &ReferenceStatus, schema_type: SchemaType) -> Option<Warning> {
    if declared.follow != Follow::OnOwnChange {
        return None;
    }
    let ReferenceStatus { name, subject, version, .. } = used;
    let newer = declared.newer_than(*version)?;
    let message = format!(
        "reference {name:?} uses version {version} of subject {subject:?}, but version {newer} exists; {}",
        behind_effect(schema_type)
    );
    Some(Warning::new(Code::ReferenceBehind, message).within(500))
}

/// Whether an entry accepts the finding as a loss, which also silences it as a warning.
pub(crate) fn is_accepted(advice: &Advice, acknowledged: &[Acknowledgement]) -> bool {
    acknowledged.iter().any(|entry| advice.is_named_by(entry.code(), entry.path.as_deref()))
}

/// Whether advice is about data, a producer's lookup or an undeclared NONE, so that it deserves an event.
pub(crate) fn deserves_event(code: Code) -> bool {
    let is_about_data =
        code.is_from_engine() && code.row().audience == Audience::Author && code != Code::PinnedReferenceNotPortable;
    is_about_data || code.is_about_lookups() || code == Code::UndeclaredLevelNone
}

/// Reports a misspelt code, which would otherwise silently have no effect.
fn unknown(acknowledgement: &Acknowledgement) -> Option<Warning> {
    if acknowledgement.code().is_some_and(|code| code.row().reporter != Reporter::CommandLine) {
        return None;
    }
    let code = &acknowledgement.code;
    let message = sentence!("{} has the unknown advice code {code:?}; correct or remove it", Field::Acknowledge);
    Some(Warning::new(Code::UnknownCode, message))
}

/// The advice on a registered text. A new one with such a `$ref` is invalid.
fn remote_reference(url: &str) -> Warning {
    let url = one_line(url, 200);
    let message = sentence!(
        "no reference provides the $ref {url:?}, so Confluent fetches that URL and its content can change without a new \
         version; register it as a schema, and {}",
        Remedy::AddReference
    );
    Warning::new(Code::RemoteReference, message)
}

fn undeclared_level(observed: &Observed) -> Option<Warning> {
    let levels = &observed.settings.levels;
    let is_declared = |(_, by): &(Level, Declarer)| !matches!(by, Declarer::Global | Declarer::Assumed);
    let is_own = observed.reading()?.level.source == LevelSource::Subject;
    if !is_own || levels.owner.is_some() || levels.required.iter().any(is_declared) {
        return None;
    }
    let (cause, wanted) = match (observed.known_level()?, levels.bypassed_global) {
        (Level::None, _) if levels.global != Some(Level::None) => (
            "the level is NONE and no resource declares it, so other clients' breaking changes are accepted".to_owned(),
            levels.global.unwrap_or(Level::Backward),
        ),
        (level, Some(global)) => (
            format!(
                "the level is {level} and no resource declares it, so changes that the global level {global} rejects \
                 are accepted"
            ),
            global,
        ),
        _ => return None,
    };
    Some(Warning::new(Code::UndeclaredLevelNone, cause).with_remedy(Remedy::SetLevel(LevelToSet::Named(wanted))))
}

fn unsupported_draft(observed: &Observed) -> Option<Warning> {
    if !observed.inputs.has_unsupported_draft {
        return None;
    }
    let message = "Apicurio compares JSON Schema only up to draft 7, so any change fails unless the level is NONE; use \
                   draft-07 in $schema";
    Some(Warning::new(Code::UnsupportedDraft, message.to_owned()))
}

/// There is no advice if the subject inherits the same level.
fn level_not_set(observed: &Observed) -> Option<Warning> {
    let level = observed.settings.levels.denied?;
    let denied = |effect: String| {
        format!(
            "the level {level} was not set, because this account may not change the subject's settings, so {effect}; use \
             an account that may, or have the registry's owner set that level"
        )
    };
    let message = match observed.known_level() {
        Some(in_force) if in_force == level => return None,
        Some(in_force) if in_force.implies(level) => denied(format!("the registry keeps checking {in_force}")),
        Some(in_force) => denied(format!("changes of this schema must pass it, but other clients only {in_force}")),
        None => format!(
            "the level {level} was not set or confirmed, because this account may not read the subject's settings, so \
             changes of this schema must pass it, but other clients may not be bound; give the account the right to read \
             and change them, or acknowledge this advice"
        ),
    };
    Some(Warning::new(Code::LevelNotSet, message))
}

fn not_replicated(observed: &Observed) -> Option<Warning> {
    if !observed.settings.is_replica {
        return None;
    }
    let level = observed.known_level()?;
    let required = &observed.settings.levels.required;
    let (declared, _) = required.iter().find(|(declared, by)| *by == Declarer::Schema && *declared != level)?;
    let message = sentence!(
        "the replica has the level {level}, and {} is not written to it; set {declared} on the primary, and replicate \
         its config",
        Field::Compatibility
    );
    Some(Warning::new(Code::LevelNotReplicated, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn acknowledgement(code: &str, path: Option<&str>) -> Acknowledgement {
        Acknowledgement { code: code.into(), path: path.map(Into::into), reason: "read".into() }
    }

    #[test]
    fn acknowledgement_silences_advice_at_one_path_or_at_all_paths() {
        let (code, first) = (Code::EnumGrew, Some("/fields/1"));
        let everywhere = acknowledgement("EnumGrew", None);
        assert!(everywhere.covers(code, first) && everywhere.covers(code, None));
        let one = acknowledgement("EnumGrew", first);
        assert!(one.covers(code, first));
        assert!(!one.covers(code, Some("/fields/2")), "another path");
        assert!(!acknowledgement("DefaultChanged", None).covers(code, None), "another code");
    }

    #[test]
    fn unknown_acknowledged_code_is_reported() {
        let message =
            unknown(&acknowledgement("EnumGrow", None)).map(|advice| crate::findings::render::advice(&advice).message);
        let words = r#"spec.acknowledge has the unknown advice code "EnumGrow"; correct or remove it"#;
        assert_eq!(message.as_deref(), Some(words));
        for row in crate::codes::all().filter(|row| row.reporter != Reporter::CommandLine) {
            assert!(unknown(&acknowledgement(row.name, None)).is_none());
        }
    }
}
