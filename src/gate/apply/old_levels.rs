//! Keeps a checkout that is behind from putting a looser level back.
//!
//! For example, main tightens BACKWARD to FULL, and then the pipeline of an older commit runs again. That commit's own
//! history cannot show the problem, so the later commits are read. `a.implies(b)` means that `a` is at least as strict.

use super::earlier::Earlier;
use super::ownership::Ownership;
use crate::api::{Level, Reason};
use crate::gate::remote::RegistryConnection;
use crate::gate::report::Action;
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::error::CommandError;
use crate::repository::past::levels;
use crate::repository::past::revision::Revision;
use crate::schema::Subject;

/// A commit whose changes this checkout may lack.
struct Missed {
    name: String,
    revision: Revision,
    /// For a hotfix: the commit at which it left this branch.
    fork: Option<Revision>,
}

fn missed_commit(earlier: &Earlier<'_>) -> Result<Option<Missed>, CommandError> {
    if let Some((name, revision)) = earlier.later_revision()? {
        return Ok(Some(Missed { name, revision, fork: None }));
    }
    let (Some(hotfix), Some(ancestry)) = (earlier.applied_side_commit()?, earlier.git_history()) else {
        return Ok(None);
    };
    let fork = ancestry.revision(&ancestry.merge_base(&hotfix)?)?;
    Ok(Some(Missed { name: format!("commit {hotfix:.8}"), revision: ancestry.revision(&hotfix)?, fork: Some(fork) }))
}

/// Rejects each change that would loosen a level which a later commit or an applied hotfix has declared.
pub async fn reject(
    planned: &mut CheckedResources,
    head: &Revision,
    earlier: &Earlier<'_>,
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    if planned.iter().all(|(_, entry)| entry.action != Action::Update) {
        return Ok(());
    }
    let Some(Missed { name: branch, revision: later, fork }) = missed_commit(earlier)? else { return Ok(()) };
    for (resource, entry) in planned.iter_mut().filter(|(_, entry)| entry.action == Action::Update) {
        let Some(subject) = entry.subject.as_deref().and_then(|name| Subject::parse(name).ok()) else { continue };
        let Some(in_checkout) = declared_level(head, subject.as_str()) else { continue };
        let Some(newer) = declared_level(&later, subject.as_str()) else { continue };
        let is_edited_since_fork =
            fork.as_ref().is_some_and(|fork| declared_level(fork, subject.as_str()) != Some(in_checkout));
        if in_checkout.implies(newer) || is_edited_since_fork {
            continue;
        }
        let in_force = remote.session.connection.level(&subject, &remote.session.server.global).await?;
        if in_force.is_some_and(|in_force| in_force.level == newer) {
            let remedy = if fork.is_some() { "merge or cherry-pick that commit" } else { "apply the newest commit" };
            let message = format!(
                "this checkout is behind {branch}, and would loosen the level from {newer}, which {branch} declares, to \
                 {in_checkout}; {remedy}, or add --adopt to loosen it all the same"
            );
            entry.summary.clear();
            entry.reject(Reason::NotLatest, message, resource.document.locate_field("/spec/compatibility"));
        }
    }
    Ok(())
}

/// Rejects a looser level for a subject whose latest version is not in history, unless this change has edited that level.
///
/// `driftPolicy` and `adoption` let such a subject through, but its version and its level may both be from a later commit.
pub async fn reject_beside_foreign_versions(
    planned: &mut CheckedResources,
    head: &Revision,
    ownership: &Ownership,
    earlier: &Earlier<'_>,
    remote: &RegistryConnection,
) -> Result<(), CommandError> {
    for (resource, entry) in planned.iter_mut().filter(|(_, entry)| entry.action == Action::Update) {
        let Some(subject) = entry.subject.as_deref().and_then(|name| Subject::parse(name).ok()) else { continue };
        if !head.schemas_of_subject(subject.as_str()).any(|placed| ownership.foreign.contains(&placed.resource.key)) {
            continue;
        }
        let Some(in_checkout) = declared_level(head, subject.as_str()) else { continue };
        let in_force = remote.session.connection.level(&subject, &remote.session.server.global).await?;
        // `own` is the level that is set on the subject itself, as opposed to an inherited one.
        let Some(current) = in_force.and_then(|in_force| in_force.own) else { continue };
        let applied = earlier.applied_revision()?.and_then(|revision| declared_level(revision, subject.as_str()));
        if !in_checkout.implies(current) && applied != Some(current) {
            let message = format!(
                "the subject's latest version is not in this checkout, which would loosen its level from {current} to \
                 {in_checkout}; apply the newest commit, or add --adopt to loosen it all the same"
            );
            entry.summary.clear();
            entry.reject(Reason::NotLatest, message, resource.document.locate_field("/spec/compatibility"));
        }
    }
    Ok(())
}

/// The level that a revision writes for a subject, which may have only a SubjectConfig.
fn declared_level(revision: &Revision, subject: &str) -> Option<Level> {
    let mut configs = revision.sets.iter().flat_map(|set| set.catalog.of_subject("SubjectConfig", subject));
    let with_schema = revision.schemas_of_subject(subject).find_map(levels::declared_level);
    with_schema.or_else(|| configs.find_map(|config| config.config()?.spec.compatibility))
}
