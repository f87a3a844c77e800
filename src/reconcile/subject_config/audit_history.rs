//! Checks a subject's existing versions against its level, and whether any new version could pass. Reads only.

use super::plan::{Observed, Plan};
use crate::api::{AdviceStatus, HistoryStatus, HistoryViolation, Level, SubjectConfigStatus};
use crate::compat::assess::Versions;
use crate::compat::model::impact::Coverage;
use crate::compat::model::levels::{Verdict, Violation};
use crate::compat::model::profile::Profile;
use crate::compat::verdicts::evaluate_history;
use crate::compat::{advice, formats};
use crate::findings::render;
use crate::reconcile::common::messages::versions;
use crate::reconcile::history::{self, History};
use crate::reconcile::{Session, one_line};
use crate::schema::Version;

const MAX_LISTED: usize = 10;

/// The result of checking a subject's versions.
#[derive(Clone, Debug, Default)]
pub enum Audit {
    #[default]
    NotRead,
    NoVersions,
    Done(HistoryStatus),
}

/// Audits the history once the level is in effect. After an error, the next reconcile retries.
pub async fn audit(observed: &Observed, plan: &Plan, before: &SubjectConfigStatus, session: &Session) -> Audit {
    let (Some(level), Ok(subject), Plan::InSync) = (observed.wanted(), &observed.subject, plan) else {
        return Audit::NotRead;
    };
    let live = match session.connection.versions(subject).await {
        Ok(live) if live.is_empty() => return Audit::NoVersions,
        Ok(live) => live,
        Err(_) => return Audit::NotRead,
    };
    let is_reported = |previous: &HistoryStatus| {
        previous.level == level && previous.compared_versions.as_ref() == Some(&versions(&live))
    };
    if let Some(previous) = before.history.as_ref().filter(|previous| is_reported(previous))
        && before.observed_generation == Some(observed.generation)
    {
        return Audit::Done(previous.clone());
    }
    let Ok(history) = history::read_listed(&session.connection, subject, &live).await else {
        return Audit::NotRead;
    };
    let profile = session.profile().profile;
    session.blocking(move || evaluate(&history, level, profile)).await.map_or(Audit::NotRead, Audit::Done)
}

fn evaluate(history: &History, level: Level, profile: &Profile) -> HistoryStatus {
    let (numbers, past) = (history.numbers(), history.parse_all(profile));
    let broken = evaluate_history(&past, level, profile, history.policy);
    let mut warnings = advice::of_history(level, &past, profile, history.policy);
    let frozen = advice::frozen(level, &past, profile, history.policy);
    // A subject that can accept no new version matters more than past violations.
    let summary = match &frozen {
        Some(advice) => render::advice(&advice.warning()).message,
        None => summary(level, &numbers, &broken),
    };
    warnings.extend(frozen);
    let violations = broken.iter().filter_map(|(version, verdict)| match verdict {
        Verdict::Incompatible(all) => {
            let previous = all.iter().filter(|one| !one.difference.is_duplicate());
            Some(previous.map(|one| violation(*version, one)))
        }
        _ => None,
    });
    HistoryStatus {
        summary: one_line(&summary, 700),
        level,
        compared_versions: Some(versions(&numbers)).filter(|all| !all.is_empty()),
        advice: warnings
            .iter()
            .take(MAX_LISTED)
            .map(|advice| render::advice(&advice.warning()))
            .collect::<Vec<AdviceStatus>>(),
        violations: violations.flatten().take(MAX_LISTED).collect(),
    }
}

/// Leaves the data impact unknown, which is too expensive to compute for a whole history.
fn violation(version: Version, violation: &Violation) -> HistoryViolation {
    let Violation { version: against, direction, difference } = violation;
    let difference = difference.clone().with_coverage(Coverage::Unknown);
    HistoryViolation {
        against: against.number(),
        message: one_line(&formats::render(&difference, *direction, *against), 300),
        path: Some(one_line(&difference.path, 200)).filter(|path| !path.is_empty()),
        rule: difference.rule.to_string(),
        version: version.number(),
    }
}

fn summary(level: Level, all: &[Version], broken: &[(Version, Verdict)]) -> String {
    let refused: Vec<Version> = broken
        .iter()
        .filter(|(_, verdict)| matches!(verdict, Verdict::Incompatible(_)))
        .map(|(version, _)| *version)
        .collect();
    let unknown = broken.len() - refused.len();
    let unread = if unknown == 0 { String::new() } else { format!("; {unknown} could not be checked") };
    match (all.len(), refused.len()) {
        (0, _) => "the subject has no versions yet".to_owned(),
        (1, _) => "the subject has only one version".to_owned(),
        (many, 0) if unknown == 0 => format!("all {many} versions pass {level}"),
        (many, 0) => format!("none of {many} versions is known to violate {level}{unread}"),
        (many, some) => format!(
            "{some} of {many} versions would not pass {level}: {}{unread}; the level applies to the next version",
            versions(&refused)
        ),
    }
}
