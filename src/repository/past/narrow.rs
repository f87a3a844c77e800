//! Loads an earlier commit without the plain files that cannot matter to the Schemas which are followed through history.
//!
//! Otherwise each version of one file would cost as much as the whole repository.

use std::collections::HashSet;
use std::path::Path;

use super::loader::{LoadMode, Loader};
use super::revision::{PlacedSchema, Revision};
use crate::repository::error::CommandError;
use crate::repository::resources::kind::Kind;
use crate::repository::tree::commit::Commit;

/// The files that are plain schemas today.
pub struct PlainFiles<'a>(HashSet<&'a Path>);

impl<'a> PlainFiles<'a> {
    pub fn new(tip: &'a Revision) -> PlainFiles<'a> {
        if !uses_plain_files_only_as_schemas(tip) {
            return PlainFiles(HashSet::new());
        }
        PlainFiles(tip.schemas.iter().map(PlacedSchema::path).collect())
    }

    /// The resources of `commit`, as far as the `followed` Schemas depend on them. None if that needs all files.
    pub fn load_for(
        &self,
        followed: &[&PlacedSchema],
        commit: &Commit,
        loader: &Loader,
    ) -> Result<Option<Revision>, CommandError> {
        let reads_files = matches!(loader.reading, LoadMode::Files);
        if !reads_files || self.0.len() <= followed.len() || !followed.iter().copied().all(stands_alone) {
            return Ok(None);
        }
        let own: HashSet<_> = followed.iter().map(|placed| placed.path()).collect();
        let kept = commit.paths().filter(|path| !self.0.contains(path.as_path()) || own.contains(path.as_path()));
        let revision = loader.load(&commit.copy_of(kept))?;
        let is_found = |placed: &&PlacedSchema| revision.counterpart_in_same_file(placed).is_some_and(stands_alone);
        let is_enough = uses_plain_files_only_as_schemas(&revision) && followed.iter().all(is_found);
        Ok(is_enough.then_some(revision))
    }
}

/// A manifest, a consumer or a generated file may take its text from any of them.
fn uses_plain_files_only_as_schemas(revision: &Revision) -> bool {
    let inventory = &revision.inventory;
    revision.schemas.iter().all(|placed| placed.resource.source.plain.is_some())
        && inventory.resources.iter().all(|resource| resource.kind != Kind::SchemaConsumer)
        && inventory.projects.all().iter().all(|project| project.consumers.is_empty() && project.output.is_none())
}

/// Whether it is a plain file whose text needs no other.
fn stands_alone(placed: &PlacedSchema) -> bool {
    let source = &placed.resource.source;
    let Some(body) = source.plain.as_ref().map(|plain| &plain.body) else { return false };
    body.original.is_none()
        && body.uses.is_subset(&body.defines)
        && body.links.all.is_empty()
        && source.problem.is_none()
        && placed.resource.schema().is_some_and(|schema| schema.spec.references.is_empty())
}
