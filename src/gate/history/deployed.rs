//! Asks git whether HEAD is deployed, and which deployed commits come after it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use wildmatch::WildMatch;

use super::tag_names::is_release;
use crate::repository::error::CommandError;
use crate::repository::tree::git;
use crate::repository::tree::git::remote::{KEEP_CREDENTIALS, Remote, RemoteRefs, USUAL_DEFAULT_BRANCHES};

/// The branches and tags of one repository that a registry follows.
pub struct DeployedRefs<'a> {
    pub top: PathBuf,
    remote: Option<Remote>,
    /// The patterns of `--branch`.
    pub named: &'a [String],
}

/// Why HEAD is not known to be deployed.
#[derive(Debug, thiserror::Error)]
pub enum NotDeployed {
    #[error(
        "commit {head:.8} is not on {branch}, and apply writes only a deployed commit; merge it, or if this registry \
         follows another branch or a tag, push that and name it with --branch"
    )]
    Unmerged { head: String, branch: String },
    #[error(
        "this clone does not show that commit {head:.8} is on a deployed branch, and the remote cannot be asked ({why}); \
         {KEEP_CREDENTIALS}, or fetch the branch and name it with --branch"
    )]
    Unknown { head: String, why: String },
}

/// The tip of a deployed branch.
pub struct Tip {
    /// Such as `origin/main`.
    pub name: String,
    pub hash: String,
    pub is_default: bool,
}

impl<'a> DeployedRefs<'a> {
    pub fn open(top: &Path, named: &'a [String]) -> Result<DeployedRefs<'a>, CommandError> {
        Ok(DeployedRefs { top: top.to_owned(), remote: Remote::find(top)?, named })
    }

    pub fn has_remote(&self) -> bool {
        self.remote.is_some()
    }

    /// Returns why `head` is not deployed, or None if the remote has it on a deployed branch or tag. `releases_at` gives a
    /// commit's patterns of the tags that count besides those of `--branch`.
    pub fn doubt_about(
        &self,
        head: &str,
        releases_at: impl Fn(&str) -> Result<Vec<String>, CommandError>,
    ) -> Result<Option<NotDeployed>, CommandError> {
        let Some(remote) = &self.remote else { return Ok(None) };
        let tracked = remote.tracked_branches()?;
        let recorded = remote.recorded_default_branch()?;
        // A fetch does not update that record, so it is in doubt beside a branch with a usual name.
        let is_rival = |name: &&str| tracked.contains_key(*name) && recorded.as_deref() != Some(name);
        let trusted = recorded.as_deref().filter(|_| !USUAL_DEFAULT_BRANCHES.iter().any(is_rival));
        if self.is_on_any(head, self.deployed(&tracked, trusted))? {
            return Ok(None);
        }

        let unknown = |error: CommandError| NotDeployed::Unknown { head: head.to_owned(), why: error.to_string() };
        let refs = match remote.list() {
            Ok(refs) => refs,
            Err(error) => {
                // A CI checkout records no default branch.
                let usual = USUAL_DEFAULT_BRANCHES.into_iter().find(|name| tracked.contains_key(*name));
                let is_shown = self.is_on_any(head, self.deployed(&tracked, recorded.as_deref().or(usual)))?;
                return Ok(if is_shown { None } else { Some(unknown(error)) });
            }
        };
        let tags: Vec<_> = refs.tags.iter().filter(|(_, hash)| *hash == head).map(|(tag, _)| tag).collect();
        let branches = self.deployed(&refs.branches, refs.default_branch.as_deref());
        if branches.values().any(|tip| *tip == head) || tags.iter().any(|tag| self.is_named(tag)) {
            return Ok(None);
        }
        if let Err(error) = self.fetch(remote, &refs) {
            return Ok(Some(unknown(error)));
        }
        if self.is_on_any(head, branches.clone())? {
            return Ok(None);
        }
        // A draft must not make itself a release, so the pattern comes from a deployed branch, if there is one.
        let mut declaring = Vec::from_iter(branches.is_empty().then(|| head.to_owned()));
        for tip in branches.into_values().filter(|_| !tags.is_empty()) {
            declaring.extend(git::ask(&self.top, &["merge-base", head, tip])?.into_iter().chain([tip.to_owned()]));
        }
        for commit in declaring {
            if releases_at(&commit)?.iter().any(|pattern| tags.iter().any(|tag| is_release(tag, pattern))) {
                return Ok(None);
            }
        }
        let branch = match &refs.default_branch {
            Some(branch) => format!("{}/{branch}", remote.name),
            None => format!("a default branch of {}", remote.name),
        };
        Ok(Some(NotDeployed::Unmerged { head: head.to_owned(), branch }))
    }

    /// Whether a local branch that would be deployed has `head`. Without a remote, nothing else shows a merge.
    pub fn is_merged_locally(&self, head: &str) -> Result<bool, CommandError> {
        let format = "--format=%(refname:lstrip=2)";
        let branches = git::run(&self.top, &["for-each-ref", "--contains", head, format, "refs/heads/"])?;
        Ok(branches.lines().any(|name| USUAL_DEFAULT_BRANCHES.contains(&name) || self.is_named(name)))
    }

    /// Asks the remote for its deployed branches, and fetches their history. Empty without a remote.
    pub fn fetch_tips(&self, head: &str) -> Result<Vec<Tip>, CommandError> {
        let Some(remote) = &self.remote else { return Ok(Vec::new()) };
        let refs = remote.list()?;
        let mut branches = self.deployed(&refs.branches, refs.default_branch.as_deref());
        branches.retain(|_, tip| *tip != head);
        if !branches.is_empty() {
            self.fetch(remote, &refs)?;
        }
        let tip = |(name, hash): (&str, &str)| Tip {
            name: format!("{}/{name}", remote.name),
            hash: hash.to_owned(),
            is_default: refs.default_branch.as_deref() == Some(name),
        };
        Ok(branches.into_iter().map(tip).collect())
    }

    fn fetch(&self, remote: &Remote, refs: &RemoteRefs) -> Result<(), CommandError> {
        let branches = Vec::from_iter(self.deployed(&refs.branches, refs.default_branch.as_deref()).into_keys());
        if branches.is_empty() { Ok(()) } else { remote.fetch(&branches) }
    }

    fn is_named(&self, name: &str) -> bool {
        self.named.iter().any(|pattern| WildMatch::new(pattern).matches(name))
    }

    fn deployed<'b>(
        &self,
        branches: &'b BTreeMap<String, String>,
        default: Option<&str>,
    ) -> BTreeMap<&'b str, &'b str> {
        let all = branches.iter().map(|(name, hash)| (name.as_str(), hash.as_str()));
        all.filter(|(name, _)| default == Some(name) || self.is_named(name)).collect()
    }

    fn is_on_any(&self, head: &str, branches: BTreeMap<&str, &str>) -> Result<bool, CommandError> {
        for tip in branches.into_values() {
            if git::contains(&self.top, tip, head)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
