//! What the working tree is compared with, and the earlier versions of each Schema in it.

mod checkout;
pub mod lineage;
pub mod loader;
pub mod merge;
pub mod origin;
pub mod revision;

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};

use self::lineage::{HistoryDepth, HistorySearch, Version};
use self::loader::Loader;
use self::origin::{Branch, Origin};
use self::revision::{PlacedSchema, Relatives, Revision, RevisionPair};
use super::cluster::Cluster;
use super::inventory::{FileState, Inventory};
use super::paths;
use super::resources::deployed;
use super::resources::resource::Role;
use super::tree::disk::Disk;
use super::tree::{Omission, Tree, git};
use crate::cli::error::CliError;

pub struct Base {
    /// Its name in messages.
    label: String,
    /// The files that the paths select, or the rendered environment.
    pub tip: Revision,
    /// The same at the merge base, if that is an earlier commit.
    pub fork: Option<Inventory>,
    /// Says that an earlier commit stands in for one that cannot be rendered.
    pub note: Option<String>,
    loader: Loader,
    origin: Origin,
}

/// What the base knows about a Schema.
#[derive(Default)]
pub struct SchemaPast {
    /// The earlier versions, oldest first.
    pub versions: Vec<Version>,
    /// Further candidates for the latest version, if the base declares the subject several times.
    pub rivals: Vec<Version>,
    /// The Schemas in the base that this one continues. They may be invalid, or have another subject.
    pub predecessors: Vec<PlacedSchema>,
    /// The same subject in other files, which still declare it.
    pub others: Vec<Version>,
    /// Why a Schema without earlier versions may still not be new.
    pub doubt: Option<String>,
}

impl Base {
    /// Reads the files that the loader's scope selects.
    pub fn of_files(origin: Origin, mut loader: Loader) -> Result<Base, CliError> {
        loader.environment = None;
        let tip = match &origin {
            Origin::Directory(directory) => {
                loader.scope.paths = directory.corresponding_paths(&loader.scope.paths);
                loader.load(&directory.tree)?
            }
            Origin::Git(branch) => loader.load(&branch.tip)?,
            Origin::Cluster => loader.revision_of_inventory(Inventory::default()),
        };
        Base::new(origin, loader, tip)
    }

    /// Takes an environment's rendering. If that failed, nothing was deployed, so the last state that renders counts.
    pub fn of_environment(
        origin: Origin,
        loader: Loader,
        rendered: Inventory,
        head: &Inventory,
    ) -> Result<Base, CliError> {
        let tip = loader.revision_of_inventory(rendered);
        if let (Origin::Git(branch), Some((environment, _)), [error, ..]) =
            (&origin, &loader.environment, &tip.inventory.errors[..])
        {
            let folders = head.files.keys().chain(&environment.values).map(|file| paths::parent(file));
            let folders: BTreeSet<_> = folders.chain([environment.directory()]).collect();
            for earlier in branch.earlier_states(&Vec::from_iter(folders)) {
                let state = loader.load(&earlier.tip)?;
                if state.inventory.errors.is_empty() {
                    let base = Base::new(Origin::Git(earlier), loader.clone(), state)?;
                    let note = format!("{}: {error}; compared with {} instead", origin.label(), base.label);
                    return Ok(Base { note: Some(note), ..base });
                }
            }
        }
        Base::new(origin, loader, tip)
    }

    fn new(origin: Origin, loader: Loader, tip: Revision) -> Result<Base, CliError> {
        let fork = match &origin {
            Origin::Git(Branch { fork: Some(fork), .. }) => Some(loader.load(fork)?.inventory),
            _ => None,
        };
        let is_rendered = |inventory: &Inventory| loader.environment.is_none() || inventory.errors.is_empty();
        let fork = fork.filter(|fork| is_rendered(fork) && is_rendered(&tip.inventory));
        Ok(Base { label: origin.label(), tip, fork, note: None, loader, origin })
    }

    /// The counterparts of `head` in the cluster.
    pub fn of_cluster(cluster: &Cluster, head: &Inventory, loader: Loader) -> Base {
        let resources = cluster.as_base(&head.resources);
        let tip = Revision::new(Inventory { resources, projects: head.projects.clone(), ..Inventory::default() }, None);
        Base { label: Origin::Cluster.label(), tip, fork: None, note: None, loader, origin: Origin::Cluster }
    }

    /// Fails if a base directory is empty, or has an unreadable file that the change does not have.
    pub fn require_complete(&mut self, head: &Inventory, allows_empty: bool) -> Result<(), CliError> {
        let (Origin::Directory(directory), None) = (&self.origin, &self.loader.environment) else { return Ok(()) };
        self.tip.inventory.excuse_failures(|path, _| head.files.contains_key(path));
        let errors = self.tip.inventory.take_errors();
        if !errors.is_empty() {
            return Err(CliError::Several(errors));
        }
        if allows_empty { Ok(()) } else { directory.require_content(&self.tip.inventory) }
    }

    /// The files as they were before the change. A cluster has none.
    pub fn inventory_before_change(&self) -> Option<&Inventory> {
        (!matches!(self.origin, Origin::Cluster)).then(|| self.fork.as_ref().unwrap_or(&self.tip.inventory))
    }

    /// Why the base's environment cannot be rendered.
    fn render_failure(&self) -> Option<String> {
        let error = self.tip.inventory.errors.first().filter(|_| self.loader.environment.is_some())?;
        Some(format!("{}: {error}; check it with --registry", self.label))
    }

    /// The past of each Schema in `head`. One that the base lacks may be among the Schemas that have `left` an
    /// environment, or anywhere else in the base.
    pub fn schema_pasts(
        &self,
        head: &Revision,
        disk: &Disk,
        left: &[PlacedSchema],
    ) -> Result<Vec<SchemaPast>, CliError> {
        let wanted: Vec<_> = head.schemas.iter().collect();
        if let Some(why) = self.render_failure() {
            return Ok(wanted
                .iter()
                .map(|_| SchemaPast { doubt: Some(why.clone()), ..SchemaPast::default() })
                .collect());
        }
        let mut found = RevisionPair { earlier: &self.tip, later: head, later_tree: None }.relatives(&wanted, |_| true);
        for (placed, relatives) in wanted.iter().zip(&mut found).filter(|(_, found)| found.predecessors.is_empty()) {
            let same_subject = left.iter().filter(|old| old.subject == placed.subject).cloned().collect();
            relatives.predecessors =
                paths::highest_scoring(same_subject, |old| (old.has_same_registry(placed), path_likeness(old, placed)));
        }
        let missing: Vec<_> = (0..found.len()).filter(|at| found[*at].predecessors.is_empty()).collect();
        if let Some((tree, top)) =
            self.origin.tree_and_root().filter(|(_, top)| !missing.is_empty() && !self.loader.loads_everything_at(top))
        {
            let earlier = self.loader.load_all(tree, top)?;
            let wanted: Vec<_> = missing.iter().map(|at| wanted[*at]).collect();
            let pair = RevisionPair { earlier: &earlier, later: head, later_tree: Some(disk) };
            missing.iter().zip(pair.relatives(&wanted, |_| true)).for_each(|(at, relatives)| found[*at] = relatives);
        }
        Ok(wanted.into_iter().zip(found).map(|(placed, relatives)| self.schema_past(placed, relatives)).collect())
    }

    /// Fills in `pasts` from this base for the Schemas that the main base lacks.
    pub fn fill_missing_pasts(&self, head: &Revision, disk: &Disk, pasts: &mut [SchemaPast]) -> Result<(), CliError> {
        let mut own = self.schema_pasts(head, disk, &[])?;
        self.mark_unreliable_bases(head, &mut own, false);
        for (past, own) in pasts.iter_mut().zip(own) {
            if past.versions.is_empty() && !own.predecessors.is_empty() {
                *past = own;
            }
        }
        Ok(())
    }

    fn schema_past(&self, placed: &PlacedSchema, Relatives { mut predecessors, mut others }: Relatives) -> SchemaPast {
        // An uncommitted file may be rendered from a committed source, so treat that source as its predecessor.
        if predecessors.is_empty() && self.is_uncommitted(placed) {
            predecessors = paths::highest_scoring(std::mem::take(&mut others), |other| other.has_same_registry(placed));
        }
        others.retain(|other| {
            other.has_same_registry(placed)
                || other.resource.is_outside_project()
                || placed.resource.is_outside_project()
        });
        let versions = |all: &[PlacedSchema], is_named: bool| -> Vec<_> {
            let label = |old: &PlacedSchema| {
                if is_named {
                    format!("{} of {}", old.resource.document.file_name(), self.label)
                } else {
                    self.label.clone()
                }
            };
            all.iter().filter_map(|old| Version::declared_by(old, placed, &label(old))).collect()
        };
        let mut latest = versions(&predecessors, predecessors.len() > 1);
        let rivals = latest.split_off(latest.len().min(1));
        SchemaPast { versions: latest, rivals, others: versions(&others, true), predecessors, doubt: None }
    }

    fn is_uncommitted(&self, placed: &PlacedSchema) -> bool {
        let Origin::Git(Branch { tip: commit, index, .. }) = &self.origin else { return false };
        placed.resource.source.role == Role::Manifest
            && commit.file(placed.path()).is_none()
            && !commit.resolve_into_repository(placed.path()).is_some_and(|path| index.tracks(&path))
    }

    /// Adds versions from git history: all of them where `is_transitive`, and the last one of a Schema that the base lacks.
    /// Returns a note if the history is incomplete.
    pub fn add_history(
        &self,
        head: &Revision,
        pasts: &mut [SchemaPast],
        is_transitive: impl Fn(&PlacedSchema, &SchemaPast) -> bool,
    ) -> Result<Option<String>, CliError> {
        if matches!(self.origin, Origin::Cluster)
            && head
                .schemas
                .iter()
                .zip(&*pasts)
                .any(|(placed, past)| !past.versions.is_empty() && is_transitive(placed, past))
        {
            return Ok(Some("the cluster has only the latest version of a subject; check a transitive level with --registry or --against-git".to_owned()));
        }
        let (Origin::Git(Branch { tip: commit, hash: Some(hash), .. }), None) = (&self.origin, self.render_failure())
        else {
            return Ok(None);
        };
        let (mut searches, mut owners) = (Vec::new(), Vec::new());
        for (at, (placed, past)) in head.schemas.iter().zip(&*pasts).enumerate() {
            let depth = if is_transitive(placed, past) { HistoryDepth::Subject } else { HistoryDepth::Latest };
            let is_unknown = past.versions.is_empty();
            let is_skipped =
                is_unknown && placed.resource.source.role == Role::Incidental && !past.predecessors.is_empty();
            // An invalid Schema is rejected whatever its history is.
            if (depth == HistoryDepth::Subject || is_unknown)
                && !is_skipped
                && Version::declared_by(placed, placed, "").is_some()
            {
                searches.push(HistorySearch::new(placed, past.predecessors.first(), depth));
                owners.push(at);
            }
        }
        if searches.is_empty() {
            return Ok(None);
        }
        let is_shallow = git::is_shallow(&commit.top);
        let is_known =
            |at: &usize| !pasts[*at].predecessors.is_empty() || self.tip.inventory.has_failed(head.schemas[*at].path());
        if is_shallow && owners.iter().any(is_known) {
            return Err(CliError::Git(SHALLOW_CLONE_ERROR.into()));
        }
        lineage::follow_git_history(&mut searches, commit.clone(), hash, &self.tip, &self.loader)?;
        for (at, search) in owners.into_iter().zip(searches) {
            pasts[at].versions = search.versions.into_iter().rev().collect();
        }
        Ok(is_shallow.then(|| {
            "this shallow clone cannot show whether a new subject existed before; check out with depth 0".to_owned()
        }))
    }

    /// Marks the Schemas that look new only because the base is incomplete or unreliable.
    pub fn mark_unreliable_bases(&self, head: &Revision, pasts: &mut [SchemaPast], allows_empty: bool) {
        for past in pasts.iter_mut() {
            let Some((old, doubt)) = past
                .predecessors
                .first()
                .and_then(|old| Some((old.resource.schema()?, deployed::why_text_may_be_outdated(&old.resource)?)))
            else {
                continue;
            };
            // The operator has read the subject, and found no version.
            let is_new = old
                .status
                .as_ref()
                .is_some_and(|status| status.latest_version.is_none() && status.compatibility.is_some());
            (past.versions, past.rivals, past.doubt) = (Vec::new(), Vec::new(), (!is_new).then_some(doubt));
        }
        let Origin::Git(Branch { tip: commit, hash: Some(hash), .. }) = &self.origin else { return };
        let (has_templates, mut ignored) =
            (std::cell::LazyCell::new(|| checkout::has_templates(commit, hash)), HashMap::new());
        for (placed, past) in
            head.schemas.iter().zip(pasts).filter(|(_, past)| past.versions.is_empty() && past.doubt.is_none())
        {
            let omitted =
                placed.path().ancestors().find_map(|ancestor| match self.tip.inventory.state_of_file(ancestor)? {
                    FileState::Omitted(why @ (Omission::Outside | Omission::Submodule)) => {
                        Some((paths::display(ancestor), *why))
                    }
                    _ => None,
                });
            let mut is_rendered = || {
                !past.predecessors.is_empty()
                    || *has_templates
                    || *ignored.entry(placed.path()).or_insert_with(|| checkout::is_ignored(placed.path()))
            };
            past.doubt = match omitted {
                Some((path, Omission::Submodule)) => Some(format!(
                    "the commit of submodule {path:?} in {} is not available; run git fetch in it",
                    self.label
                )),
                Some((path, _)) => Some(format!(
                    "{path:?} leads outside the repository, so {} does not have it; use --against or --registry",
                    self.label
                )),
                None if !allows_empty
                    && self.is_uncommitted(placed)
                    && self.loader.environment.is_none()
                    && is_rendered() =>
                {
                    Some(format!(
                        "this file is not in git, so {} has no version of it; if it is rendered, render the base too and use --against; if it is new, run git add",
                        self.label
                    ))
                }
                None if self.loader.environment.is_some() && past.predecessors.iter().any(has_no_text) => {
                    Some(format!(
                        "its text is empty in {}, so it may come from a file that is not in git; commit that file, or use --registry",
                        self.label
                    ))
                }
                None => None,
            };
        }
    }
}

pub const SHALLOW_CLONE_ERROR: &str =
    "this shallow clone lacks the earlier versions; run git fetch --unshallow, or check out with depth 0";

/// Tells which of several environments a moved Schema came from: by the end of its path, and then by the spelling.
fn path_likeness(old: &PlacedSchema, new: &PlacedSchema) -> (usize, Reverse<usize>) {
    let common_end = old.path().iter().rev().zip(new.path().iter().rev()).take_while(|(old, new)| old == new).count();
    (common_end, Reverse(strsim::levenshtein(&old.path().to_string_lossy(), &new.path().to_string_lossy())))
}

fn has_no_text(placed: &PlacedSchema) -> bool {
    placed.snapshot().is_some_and(|snapshot| snapshot.stored.text.trim().is_empty())
}
