//! Finds the versions that `normalize: true` hides from their producers. Reads only.

use super::plan::Observed;
use super::state::ConfigState;
use crate::reconcile::Session;
use crate::reconcile::producer::lookup::{LookupResult, NoAnswerReason, finds_with_own_contract};
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::producer::running_builds::{NORMALIZE, RECENT_VERSIONS, normalizes};
use crate::schema::Subject;

/// The answer is the same before the setting is written, so a dry run gets it too.
pub async fn observe(
    observed: &Observed,
    subject: &Subject,
    session: &Session,
    state: &mut ConfigState,
) -> LookupResult<Vec<LookupProblem>> {
    if normalizes(&observed.declared) != Some(true) || !session.quirks().normalizes_like_confluent {
        return Ok(Vec::new());
    }
    let connection = &session.connection;
    let live = connection.versions(subject).await?;
    let recent = &live[live.len().saturating_sub(RECENT_VERSIONS)..];
    if let Some((known, obstacles)) = &state.hidden_versions
        && known == recent
    {
        return Ok(obstacles.clone());
    }
    let mut hidden = Vec::new();
    for &version in recent {
        let stored = connection.version(subject, version).await?.ok_or(NoAnswerReason::NotAskable)?;
        if !finds_with_own_contract(connection, &stored, true).await? {
            hidden.push(format!("version {version}"));
        }
    }
    let mut obstacles = Vec::new();
    if !hidden.is_empty() {
        obstacles.push(LookupProblem::HiddenBySetting { setting: NORMALIZE, versions: hidden.join(" or ") });
    }
    state.hidden_versions = Some((recent.to_vec(), obstacles.clone()));
    Ok(obstacles)
}
