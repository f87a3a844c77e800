//! Builds `status.compatibility`. Pure.

use super::verdicts::{by_engine, explained, findings, incompatible};
use crate::api::{CompatibilityStatus, LevelVerdict, LevelVerdicts, ViolationStatus};
use crate::reconcile::common::messages::versions;
use crate::reconcile::one_line;
use crate::reconcile::schema::{Declarer, Explained, Observed, Plan, Refused};
use crate::schema::Version;

/// How many violations are listed; the summary counts them all.
pub const MAX_VIOLATIONS: usize = 10;

/// Builds the compatibility status. If `is_same`, `before` is for the same schema and versions, so its results still
/// apply.
pub fn compatibility(
    observed: &Observed,
    plan: &Plan,
    before: Option<&CompatibilityStatus>,
    is_same: bool,
) -> Option<CompatibilityStatus> {
    let declared = observed.unheld_level().filter(|_| *plan == Plan::Refused(Refused::ByEngine));
    let declarer = if observed.settings.required_by == Some(Declarer::Schema) { "Schema" } else { "SubjectConfig" };
    let (level, level_source) = match observed.reading() {
        _ if declared.is_some() => (declared, Some(declarer.to_owned())),
        Some(reading) if reading.level_is_known => (Some(reading.level.level), Some(reading.level.source.to_string())),
        Some(_) => (None, Some("Unknown".to_owned())),
        None => (before?.level, before?.level_source.clone()),
    };
    let (levels, upgrade_order) = match &observed.judged {
        Some(it) => (it.levels.map(|all| with_answer(all, observed, plan)), it.order.map(|it| it.as_str().to_owned())),
        None => before.filter(|_| is_same).map(|it| (it.levels, it.upgrade_order.clone())).unwrap_or_default(),
    };
    let status = CompatibilityStatus { level, level_source, levels, upgrade_order, ..CompatibilityStatus::default() };
    let (compared, summary, violations) = match plan {
        // A level that was set later may reject the registered version. Report that only if the engine may decide.
        Plan::InSync(_) => {
            let is_rejected = levels.zip(level).is_some_and(|(all, level)| all.of(level) == LevelVerdict::Incompatible);
            let can_decide = observed.reading().is_some_and(|reading| reading.engine_binds);
            return Some(CompatibilityStatus { compatible: Some(!(is_rejected && can_decide)), ..status });
        }
        Plan::Refused(Refused::Incompatible { refusal, compared }) => (
            &compared[..],
            incompatible(observed, refusal, compared),
            violations(&explained(observed, refusal), compared),
        ),
        Plan::Refused(Refused::ByEngine) => {
            (findings(observed).1, by_engine(observed), violations(findings(observed).0, &[]))
        }
        _ => return Some(status),
    };
    let compared_versions = Some(versions(compared)).filter(|all| !all.is_empty());
    Some(CompatibilityStatus {
        compatible: Some(false),
        compared_versions,
        summary: Some(summary),
        violations,
        ..status
    })
}

/// Fills unknown verdicts from the registry's answer at the effective level.
fn with_answer(levels: LevelVerdicts, observed: &Observed, plan: &Plan) -> LevelVerdicts {
    let answer = match plan {
        Plan::InSync(_) if observed.judged.as_ref().is_some_and(|it| it.is_of_candidate) => LevelVerdict::Compatible,
        Plan::Refused(Refused::Incompatible { .. }) => LevelVerdict::Incompatible,
        _ => return levels,
    };
    observed.known_level().map_or(levels, |level| levels.or(level, answer))
}

fn violations(all: &[Explained], compared: &[Version]) -> Vec<ViolationStatus> {
    // Not every registry names the version of a violation.
    let only = compared.first().filter(|_| compared.len() == 1);
    let listed = all.iter().take(MAX_VIOLATIONS);
    listed
        .map(|violation| ViolationStatus {
            hint: violation.hint.as_deref().map(|hint| one_line(hint, 300)),
            message: one_line(&violation.message, 300),
            path: violation.path.as_deref().map(|path| one_line(path, 200)),
            rule: violation.rule.as_deref().map(|rule| one_line(rule, 100)),
            version: violation.version.or(only.copied()).map(Version::number),
        })
        .collect()
}
