//! Resolves what was applied before this run, and where that stands in relation to HEAD.

use crate::gate::input::options::Options;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::tree::git;

/// What the flags say was applied.
#[derive(Clone, PartialEq, Eq)]
pub enum Claim {
    /// The commit of `--applied-ref`, or the value of `--against-git`.
    Revision(String),
    /// The files of `--against`.
    Files,
    /// `--catch-up`: the registry's subjects have to show it.
    CatchUp,
    Nothing,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Applied {
    /// The files of `--against`, which are loaded as the unit's base.
    Files,
    /// A commit in HEAD's history.
    Ancestor(String),
    /// A commit that HEAD supersedes without containing it, such as a hotfix or a commit from before a rebase.
    Replaced(String),
    /// A commit that HEAD is behind. `fork` is the newest one that the two have in common.
    Later { commit: String, fork: String },
    /// `--catch-up` searches for it, from this parent of HEAD backwards.
    Searched(Option<String>),
    /// The registry is new or disposable, the ref does not exist yet, or the input has no history.
    Unknown,
}

impl Claim {
    /// What `--against` or `--against-git` says.
    pub fn of_base(options: &Options) -> Claim {
        // CI services pass an empty value or zeros if there is no previous commit.
        let is_empty = |name: &str| name.chars().all(|character| character == '0');
        match (&options.against, &options.against_git) {
            (Some(_), _) => Claim::Files,
            (None, Some(revision)) if !is_empty(revision) => Claim::Revision(revision.clone()),
            _ => Claim::Nothing,
        }
    }
}

impl Applied {
    /// Fails if the claim names no revision that shares history with HEAD. `ancestry` is None without git history.
    pub fn resolve(claim: &Claim, ancestry: Option<&Ancestry>) -> Result<Applied, CommandError> {
        let (revision, ancestry) = match (claim, ancestry) {
            (Claim::Files, _) => return Ok(Applied::Files),
            (Claim::CatchUp, Some(ancestry)) => return Ok(Applied::Searched(ancestry.parent()?)),
            (Claim::CatchUp | Claim::Nothing, _) => return Ok(Applied::Unknown),
            (Claim::Revision(_), None) => {
                return Err(CommandError::Usage("these paths have no git history; remove --against-git".into()));
            }
            (Claim::Revision(revision), Some(ancestry)) => (revision, ancestry),
        };
        let fork = ancestry.merge_base(revision)?;
        Ok(match git::resolve_revision(&ancestry.top, revision)? {
            Some(commit) if commit != fork && ancestry.replaces(&commit)? => Applied::Replaced(commit),
            Some(commit) if commit != fork => Applied::Later { commit, fork },
            _ => Applied::Ancestor(fork),
        })
    }

    /// The commit whose files the working tree is compared with.
    pub fn commit(&self) -> Option<&str> {
        match self {
            Applied::Ancestor(commit) | Applied::Replaced(commit) | Applied::Later { fork: commit, .. } => Some(commit),
            Applied::Searched(start) => start.as_deref(),
            Applied::Files | Applied::Unknown => None,
        }
    }

    /// Whether a flag or the ref names it.
    pub fn is_named(&self) -> bool {
        !matches!(self, Applied::Searched(_) | Applied::Unknown)
    }
}
