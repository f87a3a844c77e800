//! The messages about compatibility: the Compatible condition, and the violations of the registry and the engine. Pure.
//!
//! The engine's violations are `ours`, and the registry's are `theirs`.

use super::names::MessageNames;
use crate::api::Level;
use crate::codes::Code;
use crate::compat::advice::Advice;
use crate::findings::Field;
use crate::findings::LevelToSet;
use crate::findings::Phrase;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::common::conditions::{MAX_CAUSE_AND_REMEDY, brief};
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::schema::plan::earlier_version::{LevelResult, level_result};
use crate::reconcile::schema::{Blocked, Declarer, EngineAnswer, Explained, InSync, Observed, Plan, Refused};
use crate::registry::{Rejection, Violation};
use crate::schema::Version;

/// The message of Compatible: only the verdict, because Ready has the details.
pub fn compatible(observed: &Observed, plan: &Plan) -> Sentence {
    compatible_with_offer(observed, plan, how_to_override(observed))
}

/// Like [`compatible`]. `offer` is appended to a rejection that an override can bypass.
pub fn compatible_with_offer(observed: &Observed, plan: &Plan, offer: Sentence) -> Sentence {
    let MessageNames { level, engine_level, .. } = MessageNames::of(observed);
    // Mention the consumers, because the offered override would bypass them too.
    let breaks_consumers = observed.consumers.blocking().any(AffectedConsumer::is_broken);
    let also = if breaks_consumers {
        ", and it breaks consumers"
    } else if observed.consumers.holds_change() {
        ", and it may break consumers"
    } else {
        ""
    };
    let registry_cannot_check =
        observed.reading().is_some_and(|reading| reading.latest.is_some() && !reading.can_check);
    let is_unchecked = registry_cannot_check && !is_known_to_pass(observed);

    match plan {
        Plan::InSync(InSync::EarlierVersion) => match level_result(observed) {
            LevelResult::Passes => sentence!("{engine_level} compatible with the latest version"),
            LevelResult::Rejects(_) => {
                sentence!("not {engine_level} compatible, so it does not become the latest version")
            }
            LevelResult::Unknown => "not checked: the registry checks this schema only when it is registered".into(),
        },
        Plan::InSync(why) if why.is_latest() => "this schema is the latest version".into(),
        Plan::InSync(_) => "this schema is registered, but is not the latest version".into(),
        Plan::Refused(Refused::Incompatible { refusal, .. }) if refusal.is_about_reserved_fields() => {
            "rejected by validateFields, which applies at every level; rename the field, or keep its name reserved"
                .into()
        }
        Plan::Refused(Refused::Incompatible { refusal, .. })
            if let Some(verdict) = by_logical_policy(observed, refusal) =>
        {
            sentence!("{verdict}; change the schema, or that setting")
        }
        Plan::Refused(Refused::Incompatible { compared, .. }) => {
            sentence!("not {level} compatible{}{also}{offer}", against(compared), offer)
        }
        Plan::Refused(Refused::ByEngine) if let Some(assumed) = assumed_level(observed) => {
            sentence!("not {engine_level} compatible{also}; {assumed}{offer}", offer, assumed)
        }
        Plan::Refused(Refused::ByEngine) => {
            sentence!("not {engine_level} compatible, according to {}{also}{offer}", Term::OwnCheck, offer)
        }
        Plan::Refused(Refused::LosesData) => sentence!("the change loses data{also}"),
        Plan::Blocked(Blocked::RulesDropped) => "this schema is the latest version".into(),
        Plan::Blocked(Blocked::BreaksConsumers) if breaks_consumers => {
            sentence!("no known violation of {level}, but the change breaks consumers{offer}", offer)
        }
        _ if plan.is_held() => {
            sentence!("no known violation of {level}, but the change may break consumers{offer}", offer)
        }
        Plan::Planned(_) if observed.has_planned_level() => {
            sentence!("no known violation of {level}, which would be set first; nothing was written")
        }
        Plan::Planned(_) if is_unchecked => {
            "not checked: the registry checks this schema only when it is registered".into()
        }
        Plan::Planned(_) => "compatible with the effective level; nothing was written".into(),
        _ => sentence!("not checked{}", Term::SeeReady),
    }
}

/// Why the change was checked at a level that nothing declares for its subject, and what to do.
pub fn assumed_level(observed: &Observed) -> Option<Sentence> {
    let level = observed.unheld_level()?;
    let is_none = observed.reported_level() == Some(Level::None);
    let cause = match observed.settings.required_by.as_ref()? {
        Declarer::Global => "it is the declared global level",
        Declarer::Assumed if is_none => "the registry has NONE, which nothing declares",
        Declarer::Assumed => "this account cannot read the registry's level",
        _ => return None,
    };
    let may_be_none = is_none && !observed.settings.levels.is_none_denied;
    let alternative = if may_be_none { ", or NONE to accept any change" } else { "" };
    Some(sentence!("{level} is assumed, because {cause}; {}{alternative}", Remedy::SetLevel(LevelToSet::Own)))
}

/// Whether the plan is a rejection that lowering the level, or bypassing the consumers, would lift.
pub fn can_be_overridden(plan: &Plan) -> bool {
    match plan {
        Plan::Refused(Refused::Incompatible { refusal, .. }) => {
            !refusal.is_about_reserved_fields() && refusal.logical_policy().is_none()
        }
        Plan::Refused(Refused::ByEngine | Refused::LosesData) => true,
        _ => plan.is_held(),
    }
}

/// Returns the end of the Compatible message: the `spec.override` block for this change, or why none would help.
pub fn how_to_override(observed: &Observed) -> Sentence {
    if observed.changes_fixed_type() {
        return "; this registry keeps one type for a subject at every level, so register it as another subject".into();
    }
    let Some((new, old)) = observed.override_pair() else { return Sentence::default() };
    if !observed.is_pending() {
        return Sentence::default();
    }
    if let Some(why) = &observed.settings.override_unavailable {
        return sentence!("; {why}", why);
    }
    if let Some(affected) = observed.consumer_beyond_override() {
        let name = affected.consumer.key.qualified();
        return sentence!(
            "; {} was used before, and did not pass consumer {name:?} then; to pass it now, give the \
             override a new reason",
            Field::Override
        );
    }
    let replaces_other = observed.settings.requested_override.is_some();
    if replaces_other && observed.is_overridden() {
        return sentence!("; this registry does not allow {} for this change", Field::Override);
    }
    sentence!("; {}", Remedy::Override { new: new.to_owned(), old: old.to_owned(), replaces_other })
}

/// The verdict in one line: the level, the versions, and the first violation with its hint.
pub fn incompatible(observed: &Observed, rejection: &Rejection, compared: &[Version]) -> Sentence {
    if let Some(verdict) = by_logical_policy(observed, rejection) {
        return with_first_violation(&verdict, &explained(observed, rejection));
    }
    let level = MessageNames::of(observed).level;
    let against = against(compared);
    let violations = explained(observed, rejection);
    let verdict = format!("not {level} compatible{against}");
    match violations.as_slice() {
        // In this case, `explained` puts the registry's first violation before the engine's.
        [theirs, ours, ..] if has_estimate(observed) => {
            let hint = ours.hint.as_ref().map(|hint| sentence!("; {hint}", hint)).unwrap_or_default();
            let ours = ours.message.clone().shortened(MAX_CAUSE_AND_REMEDY / 2);
            brief(sentence!("{verdict}: {}", theirs.message), sentence!("; {ours}{hint}", hint, ours))
        }
        [] if rejection.message.is_empty() => sentence!("{verdict}; the registry gives no reason"),
        [] => brief(sentence!("{verdict}: {}", rejection.message), Sentence::default()),
        all => with_first_violation(&verdict, all),
    }
}

/// The verdict, if a rule of a logical policy has rejected the schema.
fn by_logical_policy(observed: &Observed, rejection: &Rejection) -> Option<String> {
    let violation = rejection.violations.iter().find(|violation| violation.logical_policy.is_some())?;
    let policy = observed.logical_policy().or(violation.logical_policy)?;
    let rule = violation.rule.as_ref().map_or("a rule".to_owned(), |rule| format!("the rule {rule}"));
    Some(format!("rejected by {rule} of compatibilityPolicy: {policy}"))
}

/// Whether the operator has findings, but by rules that may not be this registry's.
fn has_estimate(observed: &Observed) -> bool {
    let Some(evaluation) = &observed.judged else { return false };
    evaluation.answer == EngineAnswer::Unknown && !evaluation.violations.is_empty()
}

pub fn is_known_to_pass(observed: &Observed) -> bool {
    observed.judged.as_ref().is_some_and(|evaluation| evaluation.answer == EngineAnswer::Compatible)
}

/// The violations to report: the engine's if it knows this registry's rules. Otherwise the registry's, with the
/// engine's inserted after the first.
pub fn explained(observed: &Observed, rejection: &Rejection) -> Vec<Explained> {
    let ours = engine_violations(observed);
    if ours.is_empty() {
        let is_silent = rejection.violations.is_empty() && rejection.message.is_empty();
        return if is_silent { likely_causes(observed) } else { registry_violations(observed, rejection) };
    }
    // The engine does not know the rules of a logical policy.
    if rejection.logical_policy().is_some() {
        let mut logical = rejection.clone();
        logical.violations.retain(|violation| violation.logical_policy.is_some());
        return [registry_violations(observed, &logical), ours.to_vec()].concat();
    }
    if !has_estimate(observed) {
        return ours.to_vec();
    }

    let mut theirs = registry_violations(observed, rejection).into_iter();
    let mut all = vec![theirs.next().unwrap_or_else(|| rejection_as_violation(observed, rejection))];
    for violation in ours {
        all.push(Explained {
            message: sentence!("{} finds: {}", Term::Checker, violation.message),
            ..violation.clone()
        });
    }
    all.extend(theirs);
    all
}

/// Apicurio rejects a new name for a Protobuf field without a reason. The engine only has advice about that.
fn likely_causes(observed: &Observed) -> Vec<Explained> {
    let advice = observed.judged.iter().flat_map(|evaluation| &evaluation.advice);
    let renames = advice.filter(|advice| matches!(advice.code, Code::Renamed | Code::NumberReused));
    let cause = |advice: &Advice| Explained {
        path: Some(advice.path.clone()),
        message: sentence!("{} finds: {}", Term::Checker, advice.message),
        hint: Some("if the new name is the cause, keep the old name".into()),
        ..Explained::default()
    };
    renames.map(cause).collect()
}

fn registry_violations(observed: &Observed, rejection: &Rejection) -> Vec<Explained> {
    let registry = Term::registry(&observed.registry_name);
    // In a forward check, the registry calls the older schema the new one.
    let is_swapped = matches!(observed.known_level(), Some(Level::Forward | Level::ForwardTransitive));
    let direction = if is_swapped { " (with the old schema as the reader)" } else { "" };

    let mut all = Vec::new();
    for Violation { rule, path, version, message, .. } in rejection.violations.iter().cloned() {
        let message = sentence!("{registry} reports{direction}: {message}", registry);
        all.push(Explained { rule, path, version, message, ..Explained::default() });
    }
    all
}

/// Describes a rejection that lists no violations.
fn rejection_as_violation(observed: &Observed, rejection: &Rejection) -> Explained {
    let registry = Term::registry(&observed.registry_name);
    let message = if rejection.message.is_empty() {
        sentence!("{registry} gives no reason", registry)
    } else {
        sentence!("{registry} reports: {}", rejection.message, registry)
    };
    Explained { message, ..Explained::default() }
}

/// The violations that the engine found. Empty if it did not run.
pub fn engine_violations(observed: &Observed) -> &[Explained] {
    observed.judged.as_ref().map_or(&[], |evaluation| &evaluation.violations)
}

/// The engine's first violation or loss, or else its explanation of an error of the registry.
pub fn first_finding(observed: &Observed) -> Option<Sentence> {
    let evaluation = observed.judged.as_ref()?;
    let violations = evaluation.violations.iter().map(|violation| &violation.message);
    let losses = evaluation.losses.iter().map(|loss| &loss.message);
    let errors = evaluation.advice.iter().filter(|advice| advice.code == Code::RegistryFails);
    violations.chain(losses).chain(errors.map(|advice| &advice.message)).next().cloned()
}

/// The versions that the engine compared with. Empty if it did not run.
pub fn engine_compared_versions(observed: &Observed) -> &[Version] {
    observed.judged.as_ref().map_or(&[], |evaluation| &evaluation.compared)
}

/// The engine's verdict in one line.
pub fn by_engine(observed: &Observed) -> Sentence {
    let level = MessageNames::of(observed).engine_level;
    let against = against(engine_compared_versions(observed));
    with_first_violation(format!("not {level} compatible{against}"), engine_violations(observed))
}

/// Reports that the registry decided alone, and the engine disagrees.
pub fn disagreement(observed: &Observed, plan: &Plan) -> Option<Sentence> {
    let MessageNames { registry, level, .. } = MessageNames::of(observed);
    let against = against(engine_compared_versions(observed));
    match (plan, observed.judged_like_registry()?.answer) {
        (Plan::InSync(_), EngineAnswer::Incompatible) => Some(sentence!(
            "{registry} accepted this schema, but {} finds it {}; set verdict: Both on \
             SchemaRegistry {} to reject such changes",
            Term::Checker,
            by_engine(observed),
            format!("{:?}", observed.registry_name),
            registry
        )),
        (Plan::Refused(Refused::Incompatible { refusal, .. }), EngineAnswer::Compatible)
            if refusal.logical_policy().is_none() =>
        {
            Some(sentence!(
                "{} finds this schema {level} compatible{against}; only {registry} rejects it",
                Term::Checker,
                registry
            ))
        }
        _ => None,
    }
}

/// Adds the first violation with its hint, and the number of others. `status.compatibility` has them in full.
fn with_first_violation(verdict: impl Phrase, all: &[Explained]) -> Sentence {
    let Some(first) = all.first() else { return verdict.to_sentence() };
    let hint = first.hint.as_ref().map(|hint| sentence!("; {hint}", hint)).unwrap_or_default();
    let more = if all.len() > 1 { format!(" (and {} more)", all.len() - 1) } else { String::new() };
    brief(sentence!("{verdict}: {}", first.message, verdict), sentence!("{hint}{more}", hint))
}

/// Several versions are not named, because the schema may be compatible with some. Each violation names its own.
fn against(compared: &[Version]) -> String {
    match compared {
        [one] => format!(" with version {one}"),
        _ => String::new(),
    }
}
