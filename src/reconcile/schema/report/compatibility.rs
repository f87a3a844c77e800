//! Builds `status.compatibility`. Pure.
//!
//! In the status, `level` is the level in force, and `levels` has the verdict under every level.

use super::verdicts::{by_engine, engine_compared_versions, engine_violations, explained, incompatible};
use crate::api::{CompatibilityStatus, LevelVerdict, LevelVerdicts, ViolationStatus};
use crate::findings::render;
use crate::reconcile::bindings::levels::REGISTRY_LEVELS;
use crate::reconcile::common::messages::versions;
use crate::reconcile::one_line;
use crate::reconcile::schema::plan::earlier_version::{LevelResult, level_result};
use crate::reconcile::schema::{Declarer, Explained, InSync, Observed, Plan, Refused};
use crate::registry::LevelSource;
use crate::schema::Version;

/// How many violations are listed; the summary counts them all.
pub const MAX_VIOLATIONS: usize = 10;
/// The limit on a violation's message, and on its hint.
const MAX_TEXT: usize = 300;

/// Builds the compatibility status.
/// If `is_same_change`, `before` is for the same schema and versions, so its results still apply.
pub fn compatibility(
    observed: &Observed,
    plan: &Plan,
    before: Option<&CompatibilityStatus>,
    is_same_change: bool,
) -> Option<CompatibilityStatus> {
    let level_result = (*plan == Plan::InSync(InSync::EarlierVersion)).then(|| level_result(observed));
    // An earlier version is Ready even if the level rejects it, and keeps that verdict.
    if let Some(LevelResult::Rejects(rejection)) = level_result {
        return compatibility(observed, &Plan::Refused(rejection), before, is_same_change);
    }

    let mut status = level_and_source(observed, plan, before)?;
    if let Some(evaluation) = &observed.judged {
        status.levels = evaluation.levels.map(|levels| with_answer(levels, observed, plan));
        status.upgrade_order = evaluation.order.map(|order| order.as_str().to_owned());
    } else if is_same_change && let Some(before) = before {
        status.levels = before.levels;
        status.upgrade_order = before.upgrade_order.clone();
    }

    match plan {
        Plan::InSync(InSync::EarlierVersion) => {
            status.compatible = matches!(level_result, Some(LevelResult::Passes)).then_some(true);
        }
        // A level that was set later may reject the registered version. Report that only if the engine may decide.
        Plan::InSync(_) => {
            let can_decide = observed.reading().is_some_and(|reading| reading.engine_binds);
            status.compatible = Some(!(can_decide && violates_level(&status)));
        }
        Plan::Refused(Refused::Incompatible { refusal, compared }) => {
            status.compatible = Some(false);
            status.compared_versions = version_list(compared);
            status.summary = Some(render::for_resource(&incompatible(observed, refusal, compared)));
        }
        Plan::Refused(Refused::ByEngine) => {
            status.compatible = Some(false);
            status.compared_versions = version_list(engine_compared_versions(observed));
            status.summary = Some(render::for_resource(&by_engine(observed)));
        }
        Plan::Refused(Refused::LosesData) => status.compatible = Some(false),
        _ => {}
    }
    status.violations = violations(observed, plan).into_iter().map(violation_status).collect();
    Some(status)
}

/// Starts a status with the level and where it comes from. None if there is no reading and no earlier status.
fn level_and_source(
    observed: &Observed,
    plan: &Plan,
    before: Option<&CompatibilityStatus>,
) -> Option<CompatibilityStatus> {
    let mut status = CompatibilityStatus::default();
    if *plan == Plan::Refused(Refused::ByEngine)
        && let Some(declared) = observed.unheld_level()
    {
        // The engine rejected the change at a declared level that the registry does not enforce.
        let declarer = match observed.settings.required_by {
            Some(Declarer::Schema) => "Schema",
            Some(Declarer::Global | Declarer::Assumed | Declarer::Floor(_) | Declarer::Earlier) => "Assumed",
            Some(Declarer::Entry { .. }) => REGISTRY_LEVELS,
            Some(Declarer::Config(_)) | None => "SubjectConfig",
        };
        status.level = Some(declared);
        status.level_source = Some(declarer.to_owned());
        return Some(status);
    }

    match observed.level_read().map(|read| read.in_force) {
        Some(Some(in_force)) => {
            status.level = Some(in_force.level);
            status.level_source = Some(match (in_force.source, &observed.settings.levels.owner) {
                (LevelSource::Subject, Some(Declarer::Entry { .. })) => REGISTRY_LEVELS.to_owned(),
                (source, _) => source.to_string(),
            });
        }
        Some(None) => status.level_source = Some("Unknown".to_owned()),
        None => {
            let before = before?;
            status.level = before.level;
            status.level_source = before.level_source.clone();
        }
    }
    Some(status)
}

fn violates_level(status: &CompatibilityStatus) -> bool {
    match (status.levels, status.level) {
        (Some(verdicts), Some(level)) => verdicts.of(level) == LevelVerdict::Incompatible,
        _ => false,
    }
}

fn version_list(compared: &[Version]) -> Option<String> {
    Some(versions(compared)).filter(|list| !list.is_empty())
}

/// Fills unknown verdicts from the registry's answer at the effective level.
fn with_answer(levels: LevelVerdicts, observed: &Observed, plan: &Plan) -> LevelVerdicts {
    let answer = match plan {
        Plan::InSync(InSync::EarlierVersion) => return levels,
        // The schema was evaluated as a pending change and is now in sync, so the registry has accepted it.
        Plan::InSync(_) if observed.judged.as_ref().is_some_and(|evaluation| evaluation.is_of_candidate) => {
            LevelVerdict::Compatible
        }
        Plan::Refused(Refused::Incompatible { .. }) => LevelVerdict::Incompatible,
        _ => return levels,
    };
    observed.known_level().map_or(levels, |level| levels.or(level, answer))
}

/// The violations that reject the change, as far as they are listed.
pub fn violations(observed: &Observed, plan: &Plan) -> Vec<Explained> {
    let (all, compared) = match plan {
        Plan::Refused(Refused::Incompatible { refusal, compared }) => (explained(observed, refusal), &compared[..]),
        Plan::Refused(Refused::ByEngine) => (engine_violations(observed).to_vec(), &[][..]),
        _ => return Vec::new(),
    };
    // Not every registry names the version of a violation.
    let only = if let [only] = compared { Some(*only) } else { None };
    let listed = |violation: Explained| Explained {
        message: violation.message.shortened(MAX_TEXT),
        path: violation.path.as_deref().map(|path| one_line(path, 200)),
        rule: violation.rule.as_deref().map(|rule| one_line(rule, 100)),
        version: violation.version.or(only),
        ..violation
    };
    all.into_iter().take(MAX_VIOLATIONS).map(listed).collect()
}

fn violation_status(Explained { rule, path, version, message, hint, .. }: Explained) -> ViolationStatus {
    let hint = hint.map(|hint| one_line(&render::for_resource(&hint), MAX_TEXT));
    ViolationStatus { hint, message: render::for_resource(&message), path, rule, version: version.map(Version::number) }
}
