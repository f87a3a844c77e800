//! Checks the claim of `--applied-ref` that its commit was applied to this registry. Reads only.
//!
//! The claim is false after the registry has lost versions, and if another job has moved the ref.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use futures::{StreamExt, TryStreamExt, stream};

use super::errors::refuse;
use crate::compat::diff::listed;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::history::applied_ref::AppliedRef;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::matching::local::local_schema;
use crate::gate::matching::outcome::Missing;
use crate::gate::matching::registered::is_left_by_apply;
use crate::gate::matching::search::{VersionSearch, is_soft_deleted};
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::Connection;
use crate::reconcile::interface::{CHECK_ACCESS, ExpectedAction};
use crate::repository::error::CommandError;
use crate::repository::past::revision::{PlacedSchema, Revision, is_same_version};

/// The number of subjects that are searched at once.
const CONCURRENCY: usize = 16;

pub struct RefCheck<'a> {
    pub applied_ref: &'a AppliedRef,
    /// Whether `--new-registry` lets the run go on without the proof.
    pub is_waived: bool,
    /// The working tree.
    pub head: &'a Revision,
    /// None for a rendered environment, which is applied whole.
    pub named_paths: Option<&'a [PathBuf]>,
    pub selection: &'a Selection,
    pub earlier: &'a EarlierRuns<'a>,
}

/// What the registry has of the recorded commit, by subject.
#[derive(Default)]
pub struct RefProof {
    pub found: HashSet<String>,
    missing: Vec<String>,
}

impl<'a> RefCheck<'a> {
    /// The Schemas that this command would have registered from a revision.
    fn claimed_schemas<'r>(&self, revision: &'r Revision) -> Vec<&'r PlacedSchema> {
        let mut schemas = Selection::of(revision, self.named_paths).schemas(revision);
        schemas.retain(|placed| !placed.resource.source.is_only_inlined());
        schemas
    }

    fn written_by_subject(&self) -> HashMap<&'a String, &'a PlacedSchema> {
        self.selection.schemas(self.head).into_iter().map(|placed| (&placed.subject, placed)).collect()
    }

    /// The recorded commit, if it continues HEAD and the registry has its texts. Fails if the registry lacks one.
    pub async fn later_applied_commit(
        &self,
        connect: impl AsyncFn() -> Result<RegistryConnection, CommandError>,
    ) -> Result<Option<&'a str>, CommandError> {
        let Some(commit) = self.applied_ref.commit.as_deref() else { return Ok(None) };
        if !self.applied_ref.is_ahead()? {
            return Ok(None);
        }
        let later = match self.earlier.recorded_revision(commit) {
            Err(_) if self.is_waived => return Ok(None),
            later => later?,
        };
        // If the later commit has nothing below these paths, only this checkout's texts can show that it ran.
        let revision = if self.claimed_schemas(&later).is_empty() { self.head } else { &later };
        let connection = &connect().await?.session.connection;
        let proof = search(&self.claimed_schemas(revision), revision, connection).await?;
        if !self.is_waived {
            self.require_complete(&proof, commit, connection.may_hide_subjects())?;
        }
        Ok(proof.missing.is_empty().then_some(commit))
    }

    /// Fails unless the registry has the recorded commit's text of each subject that this run still writes.
    pub async fn prove(
        &self,
        planned: &[ResourceFacts<'_>],
        connection: &Connection,
    ) -> Result<RefProof, CommandError> {
        let Some(commit) = self.applied_ref.commit.as_deref().filter(|_| !self.is_waived) else {
            return Ok(RefProof::default());
        };
        let in_sync_now = planned.iter().filter(|facts| facts.expected() == Some(ExpectedAction::Unchanged));
        let unchanged: HashSet<_> = in_sync_now.map(|facts| facts.resource.id).collect();
        let written = self.written_by_subject();

        let recorded = self.earlier.recorded_revision(commit)?;
        let (mut in_sync, mut to_search) = (Vec::new(), Vec::new());
        for old in self.claimed_schemas(&recorded) {
            let Some(new) = written.get(&old.subject) else { continue };
            let is_unedited =
                || old.snapshot().zip(new.snapshot()).is_some_and(|(old, new)| is_same_version(&old, &new));
            // The plan has found this text already.
            if unchanged.contains(&new.resource.id) && is_unedited() {
                in_sync.push(old.subject.clone());
            } else {
                to_search.push(old);
            }
        }
        let mut proof = search(&to_search, &recorded, connection).await?;
        self.require_complete(&proof, commit, connection.may_hide_subjects())?;
        proof.found.extend(in_sync);
        Ok(proof)
    }

    fn require_complete(&self, proof: &RefProof, commit: &str, may_be_hidden: bool) -> Result<(), CommandError> {
        if proof.missing.is_empty() {
            return Ok(());
        }
        let name = &self.applied_ref.name;
        let subjects: Vec<_> = proof.missing.iter().map(|subject| format!("{subject:?}")).collect();
        let access = if may_be_hidden { format!("; {CHECK_ACCESS}") } else { String::new() };
        refuse([
            format!(
                "{name} says that commit {commit:.8} was applied here, but the registry lacks that commit's text of {}{access}",
                listed(&subjects)
            ),
            "if the registry has lost versions, restore that first, because new versions would get the ids in old messages"
                .to_owned(),
            format!("if a job with other paths or another registry also moves {name}, give each job its own ref"),
            "if these paths were only now added to the job, or no message has a lost id, apply the newest commit once \
             with --new-registry"
                .to_owned(),
        ])
    }
}

/// Looks up the text of each Schema.
async fn search(
    schemas: &[&PlacedSchema],
    revision: &Revision,
    connection: &Connection,
) -> Result<RefProof, CommandError> {
    let bar = progress_bar("verifying the ref", schemas.len());
    let searches = stream::iter(schemas).map(|placed| has_text(placed, revision, connection));
    let results: Vec<bool> = searches.buffered(CONCURRENCY).inspect(|_| bar.inc(1)).try_collect().await?;

    let mut proof = RefProof::default();
    for (placed, is_found) in schemas.iter().zip(results) {
        if is_found {
            proof.found.insert(placed.subject.clone());
        } else {
            proof.missing.push(placed.subject.clone());
        }
    }
    Ok(proof)
}

/// A soft-deleted version counts, because the registry keeps its id.
async fn has_text(placed: &PlacedSchema, revision: &Revision, connection: &Connection) -> Result<bool, CommandError> {
    // No run can have applied an invalid Schema.
    let Ok(local) = local_schema(placed, None, &revision.inventory) else { return Ok(false) };
    Ok(match VersionSearch::default().run(connection, &local).await? {
        Ok(_) => true,
        Err(Missing::Version { mismatch, .. }) if is_left_by_apply(&mismatch, placed) => true,
        Err(_) => is_soft_deleted(connection, &local).await?,
    })
}
