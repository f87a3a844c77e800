//! What was applied before: git history, or the manifests of `--against`.

use std::cell::OnceCell;
use std::path::PathBuf;

use crate::cli::commands::check::units::ReviewUnit;
use crate::cli::error::CliError;
use crate::cli::repository::past::ancestry::Ancestry;
use crate::cli::repository::past::lineage::{HistoryDepth, Version};
use crate::cli::repository::past::revision::{PlacedSchema, RevisionPair};

/// The versions of each of some Schemas along one line of history, newest first.
pub type Lines = Vec<Vec<Version>>;

pub struct Earlier<'a> {
    unit: &'a ReviewUnit,
    /// The first path of the command.
    path: PathBuf,
    source: Source,
    /// Opened on first use, so that a run without changes needs no git.
    ancestry: OnceCell<Result<Option<Ancestry>, String>>,
}

pub enum Source {
    /// With the value of `--against-git`.
    Git(Option<String>),
    /// The unit's base.
    Directory,
}

/// Whether subjects that the registry lacks were declared before. It has no default, because "new" needs proof.
pub enum Novelty {
    AllNew,
    /// The subject, and the revision that had it.
    Declared(String, String),
    Unknown(String),
}

pub const SHALLOW: &str = "this shallow clone lacks the earlier commits";

impl<'a> Earlier<'a> {
    pub fn new(unit: &'a ReviewUnit, path: PathBuf, source: Source) -> Earlier<'a> {
        Earlier { unit, path, source, ancestry: OnceCell::new() }
    }

    fn ancestry(&self) -> Result<Option<&Ancestry>, &str> {
        let open = || Ancestry::open(&self.path, &self.unit.loader).map_err(|error| error.to_string());
        self.ancestry.get_or_init(open).as_ref().map(Option::as_ref).map_err(String::as_str)
    }

    /// Where the earlier versions were looked for, and what to do if that is not enough.
    pub fn why_not_found(&self) -> String {
        match (&self.source, self.ancestry()) {
            (Source::Directory, _) => "--against does not have the latest version; name what was last applied".into(),
            (_, Err(why)) => format!("git history cannot be read ({why}); correct that"),
            (_, Ok(None)) => "these files have no git history; name the last applied ones with --against".into(),
            (_, Ok(Some(ancestry))) if ancestry.is_shallow => format!("{SHALLOW}; run git fetch --unshallow"),
            (_, Ok(Some(_))) => {
                "git history does not lead to that version; if this checkout is behind, update it".into()
            }
        }
    }

    /// The main line of history.
    pub fn main_lines(&self, schemas: &[&PlacedSchema]) -> Result<Option<Lines>, CliError> {
        match (&self.source, self.ancestry()) {
            (Source::Directory, _) => Ok(Some(self.in_base(schemas))),
            (_, Ok(Some(ancestry))) => {
                ancestry.versions(&ancestry.head, &self.unit.head, schemas, HistoryDepth::File).map(Some)
            }
            _ => Ok(None),
        }
    }

    /// The commits that start further lines of history, because they were merged.
    pub fn merged_commits(&self, schemas: &[&PlacedSchema]) -> Result<Vec<String>, CliError> {
        match (&self.source, self.ancestry()) {
            (Source::Git(_), Ok(Some(ancestry))) if !schemas.is_empty() => ancestry.merged_commits(schemas),
            _ => Ok(Vec::new()),
        }
    }

    pub fn lines_from(&self, commit: &str, schemas: &[&PlacedSchema]) -> Result<Lines, CliError> {
        let ancestry = self.ancestry().ok().flatten();
        ancestry
            .map_or(Ok(Vec::new()), |ancestry| ancestry.versions(commit, &self.unit.head, schemas, HistoryDepth::File))
    }

    fn in_base(&self, schemas: &[&PlacedSchema]) -> Lines {
        let Some(base) = &self.unit.base else { return Vec::new() };
        let pair = RevisionPair { earlier: &base.tip, later: &self.unit.head, later_tree: None };
        let found = schemas.iter().zip(pair.relatives(schemas, |_| false));
        let versions = |placed, old: &[PlacedSchema]| {
            old.iter().take(1).filter_map(|old| Version::declared_by(old, placed, "--against")).collect()
        };
        found.map(|(placed, relatives)| versions(placed, &relatives.predecessors)).collect()
    }

    /// Whether an earlier revision has one of these Schemas' subjects.
    pub fn novelty(&self, schemas: &[&PlacedSchema]) -> Result<Novelty, CliError> {
        let lines = match (&self.source, self.ancestry()) {
            (Source::Directory, _) => self.in_base(schemas),
            (_, Err(why)) => return Ok(Novelty::Unknown(format!("git history cannot be read ({why})"))),
            (_, Ok(None)) => Vec::new(),
            (Source::Git(applied), Ok(Some(ancestry))) => {
                let commit = match applied {
                    Some(revision) => Some(ancestry.merge_base(revision)?),
                    None if ancestry.has_uncommitted_schemas(&self.unit.head)? => Some(ancestry.head.clone()),
                    None => ancestry.parent(),
                };
                match commit {
                    Some(commit) => ancestry.versions(&commit, &self.unit.head, schemas, HistoryDepth::Latest)?,
                    None if ancestry.is_shallow => return Ok(Novelty::Unknown(SHALLOW.into())),
                    None => Vec::new(),
                }
            }
        };
        let declared = schemas.iter().zip(&lines).find_map(|(placed, versions)| {
            let version = versions.iter().find(|version| version.placed.subject == placed.subject)?;
            Some(Novelty::Declared(placed.subject.clone(), version.label.clone()))
        });
        Ok(declared.unwrap_or(Novelty::AllNew))
    }

    /// Fails if `--against-git` names no ancestor.
    pub fn require_named_revision(&self) -> Result<(), CliError> {
        let Source::Git(Some(revision)) = &self.source else { return Ok(()) };
        match self.ancestry() {
            Err(why) => Err(CliError::Usage(why.to_owned())),
            Ok(None) => Err(CliError::Usage("these paths have no git history; remove --against-git".into())),
            Ok(Some(ancestry)) => ancestry.merge_base(revision).map(drop),
        }
    }
}
