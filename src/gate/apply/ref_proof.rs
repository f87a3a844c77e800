//! Checks the claim of `--applied-ref` that its commit was applied to this registry. Reads only.
//!
//! The claim is false after the registry has lost versions, and if another job has moved the ref.

use std::collections::{HashMap, HashSet};
use std::path::PathBuf;

use futures::{StreamExt, TryStreamExt, stream};

use super::selection::Selection;
use crate::api::Follow;
use crate::compat::diff::listed;
use crate::gate::lookup::input::local_schema;
use crate::gate::lookup::outcome::{Mismatch, Missing};
use crate::gate::lookup::search::{Search, is_soft_deleted};
use crate::gate::progress::progress_bar;
use crate::reconcile::Connection;
use crate::repository::error::CommandError;
use crate::repository::past::revision::{PlacedSchema, Revision};

/// The number of subjects that are searched at once.
const CONCURRENCY: usize = 16;

/// What the registry has of the recorded commit, by subject.
#[derive(Default)]
pub struct RefProof {
    pub found: HashSet<String>,
    pub missing: Vec<String>,
}

/// The Schemas that `apply` would have registered from a revision. `named` is None for a rendered environment.
pub fn claimed_schemas<'a>(revision: &'a Revision, named: Option<&[PathBuf]>) -> Vec<&'a PlacedSchema> {
    let mut schemas = Selection::of(revision, named).schemas(revision);
    schemas.retain(|placed| !placed.resource.source.is_only_inlined);
    schemas
}

/// Fails unless the working tree has each Schema of HEAD, which is the commit that the ref will record.
pub fn require_committed(committed: &[&PlacedSchema], written: &[&PlacedSchema]) -> Result<(), CommandError> {
    let written: HashMap<_, _> = written.iter().map(|placed| (&placed.subject, placed)).collect();
    for old in committed {
        let Some(text) = old.snapshot() else { continue };
        // An invalid text gets a better message later.
        if !written.get(&old.subject).is_some_and(|new| new.snapshot().is_none_or(|new| new.has_same_text(&text))) {
            return Err(CommandError::Usage(format!(
                "subject {:?} has an uncommitted edit, and --applied-ref records a commit; commit or undo the edit; \
                 nothing was written",
                old.subject
            )));
        }
    }
    Ok(())
}

impl RefProof {
    /// Looks up the text of each Schema.
    pub async fn search(
        schemas: &[&PlacedSchema],
        revision: &Revision,
        connection: &Connection,
    ) -> Result<RefProof, CommandError> {
        let bar = progress_bar("verifying the ref", schemas.len());
        let searches = stream::iter(schemas).map(|placed| is_registered(placed, revision, connection));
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

    /// The lines of the error, if a text is missing.
    pub fn refusal(&self, name: &str, commit: &str) -> Vec<String> {
        if self.missing.is_empty() {
            return Vec::new();
        }
        let subjects: Vec<_> = self.missing.iter().map(|subject| format!("{subject:?}")).collect();
        vec![
            format!(
                "{name} says that commit {commit:.8} was applied here, but the registry lacks that commit's text of {}",
                listed(&subjects)
            ),
            "if the registry has lost versions, restore that first, because new versions would get the ids in old messages"
                .to_owned(),
            format!("if a job with other paths or another registry also moves {name}, give each job its own ref"),
            "if these paths were only now added to the job, or no message has a lost id, apply the newest commit once \
             with --new-registry"
                .to_owned(),
        ]
    }
}

/// Whether a live or a soft-deleted version has the Schema's text.
async fn is_registered(
    placed: &PlacedSchema,
    revision: &Revision,
    connection: &Connection,
) -> Result<bool, CommandError> {
    // No run can have applied an invalid Schema.
    let Ok(local) = local_schema(placed, None, &revision.inventory) else { return Ok(false) };
    match Search::default().run(connection, &local).await? {
        Ok(_) => return Ok(true),
        Err(Missing::Version { mismatch, .. }) if is_left_by_apply(&mismatch, placed) => return Ok(true),
        Err(_) => {}
    }
    Ok(is_soft_deleted(connection, &local).await?)
}

/// Whether a version can differ in this way from the commit that registered it.
fn is_left_by_apply(mismatch: &Mismatch, placed: &PlacedSchema) -> bool {
    match mismatch {
        // A reference without `follow: Always` stays at an older text of its target.
        Mismatch::SharedType { .. } => {
            let inputs = placed.catalog.dependency_closure(&placed.resource);
            let mut references =
                inputs.iter().filter_map(|input| input.schema()).flat_map(|schema| &schema.spec.references);
            references.any(|reference| reference.follow != Follow::Always)
        }
        // The registry drops rules, or has added entries of its own.
        Mismatch::Contract { changes, lacks_only_rules } => {
            *lacks_only_rules || (changes.added.is_empty() && changes.changed.is_empty())
        }
        Mismatch::Text(_) | Mismatch::Order | Mismatch::Unresolved => false,
    }
}
