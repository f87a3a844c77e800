//! Decides whether a base that has no version of a Schema proves that the Schema is new.
//!
//! A new Schema has nothing to be incompatible with. So if the base may only seem to lack it, for example because a
//! submodule was not fetched, its past is unknown instead.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::path::{Path, PathBuf};

use super::base::Base;
use super::checkout;
use super::loader::LoadMode;
use super::origin::{BaseOrigin, Branch};
use super::revision::PlacedSchema;
use super::schema_past::EarlierSubject;
use crate::repository::inventory::FileState;
use crate::repository::paths;
use crate::repository::resources::resource::Role;
use crate::repository::tree::{Omission, Tree, git};

pub struct AbsenceCheck<'a> {
    base: &'a Base,
    /// The value of `--allow-empty-base`.
    allows_empty: bool,
    /// Why an environment that the change removes cannot be rendered. The Schema may have come from it.
    unread_environment: Option<&'a str>,
    /// Caches whether the base commit has templates from which manifests may be rendered.
    has_templates: OnceCell<bool>,
    /// Caches whether git ignores each file.
    ignored_files: RefCell<HashMap<PathBuf, bool>>,
}

impl<'a> AbsenceCheck<'a> {
    pub fn new(base: &'a Base, allows_empty: bool, unread_environment: Option<&'a str>) -> AbsenceCheck<'a> {
        AbsenceCheck {
            base,
            allows_empty,
            unread_environment,
            has_templates: OnceCell::new(),
            ignored_files: RefCell::default(),
        }
    }

    /// The past of a Schema whose predecessors, if it has any, declare no valid version.
    pub fn past_without_versions(&self, placed: &PlacedSchema, predecessors: &[PlacedSchema]) -> EarlierSubject {
        let why_unknown = self
            .unread_part()
            .or_else(|| self.omitted_path(placed))
            .or_else(|| self.changed_submodule())
            .or_else(|| self.rendered_file(placed, predecessors))
            .or_else(|| self.missing_text(predecessors));
        why_unknown.map_or(EarlierSubject::Absent, EarlierSubject::Unknown)
    }

    /// Explains that a part of the base could not be rendered, if so.
    fn unread_part(&self) -> Option<String> {
        if self.allows_empty {
            return None;
        }
        let gap = self.base.tip.inventory.gaps.first().map(String::as_str).or(self.unread_environment)?;
        Some(format!("{}: {gap}; check it with --registry, or add --allow-empty-base if it is new", self.base.label))
    }

    /// Explains that the Schema's file is behind a submodule or a link that the base commit cannot follow, if so.
    fn omitted_path(&self, placed: &PlacedSchema) -> Option<String> {
        let Base { label, tip, origin: BaseOrigin::Git(branch), .. } = self.base else { return None };
        placed.path().ancestors().find_map(|ancestor| match tip.inventory.state_of_file(ancestor)? {
            FileState::Omitted(Omission::Submodule) => {
                Some(format!("{label}: {}", branch.tip.unread_submodule(ancestor)?.error()))
            }
            FileState::Omitted(Omission::Outside) => Some(format!(
                "{:?} leads outside the repository, so {label} does not have it; use --against or --registry",
                paths::display(ancestor)
            )),
            _ => None,
        })
    }

    /// Explains that the Schema may have come out of a submodule whose earlier commit is not available, if so.
    fn changed_submodule(&self) -> Option<String> {
        let Base { label, tip, origin: BaseOrigin::Git(branch), .. } = self.base else { return None };
        let start = branch.fork.as_ref().unwrap_or(&branch.tip);
        let unread = checkout::unread_former_state(&branch.index, start, &tip.inventory.projects)?;
        (!self.allows_empty).then(|| format!("{label}: {}; or check it with --registry", unread.error()))
    }

    /// Explains that the Schema's file is not in git and may be rendered from files that are, if so.
    fn rendered_file(&self, placed: &PlacedSchema, predecessors: &[PlacedSchema]) -> Option<String> {
        let Base { label, origin, loader, .. } = self.base;
        let BaseOrigin::Git(Branch { tip, hash: Some(hash), .. }) = origin else { return None };
        if self.allows_empty || !matches!(loader.reading, LoadMode::Files) || !is_uncommitted(self.base, placed) {
            return None;
        }

        let may_be_rendered = !predecessors.is_empty()
            || *self.has_templates.get_or_init(|| checkout::has_templates(tip, hash))
            || self.is_ignored(placed.path());
        if !may_be_rendered {
            return None;
        }
        Some(format!(
            "this file is not in git, so {label} has no version of it; if it is rendered, render the base too and use --against; if it is new, run git add"
        ))
    }

    fn is_ignored(&self, file: &Path) -> bool {
        let ask = || self.base.loader.unread.answer(git::is_ignored(file)) == Some(true);
        *self.ignored_files.borrow_mut().entry(file.to_owned()).or_insert_with(ask)
    }

    /// Explains that a predecessor was rendered with an empty text, if so. Helm does that for a missing file.
    fn missing_text(&self, predecessors: &[PlacedSchema]) -> Option<String> {
        let is_rendered = matches!(self.base.loader.reading, LoadMode::Environment(..));
        let mut snapshots = predecessors.iter().filter_map(PlacedSchema::snapshot);
        if !is_rendered || !snapshots.any(|snapshot| snapshot.stored.text.trim().is_empty()) {
            return None;
        }
        Some(format!(
            "its text is empty in {}, so it may come from a file that is not in git; commit that file, or use --registry",
            self.base.label
        ))
    }
}

/// Whether a Schema's manifest is neither in the base commit nor in git's index.
pub fn is_uncommitted(base: &Base, placed: &PlacedSchema) -> bool {
    let BaseOrigin::Git(Branch { tip: commit, index, .. }) = &base.origin else { return false };
    placed.resource.source.role == Role::Manifest
        && commit.file(placed.path()).is_none()
        && !commit.resolve_into_repository(placed.path()).is_some_and(|path| index.tracks(&path))
}
