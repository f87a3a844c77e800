//! Asks a repository's remote about its branches and tags, and fetches from it.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::{ask, is_shallow, run};
use crate::repository::error::CommandError;

pub const USUAL_DEFAULT_BRANCHES: [&str; 2] = ["main", "master"];

/// What to do about a remote that refuses a job.
pub const KEEP_CREDENTIALS: &str = "keep the checkout's credentials, as with persist-credentials: true on GitHub";

/// The remote `origin`, or else the first one.
pub struct Remote {
    top: PathBuf,
    pub name: String,
}

/// The commits that the remote's branches and tags have now, by name.
pub struct RemoteRefs {
    pub default_branch: Option<String>,
    pub branches: BTreeMap<String, String>,
    pub tags: BTreeMap<String, String>,
}

impl Remote {
    /// None if the repository at `top` has no remote.
    pub fn find(top: &Path) -> Result<Option<Remote>, CommandError> {
        let names = run(top, &["remote"])?;
        let name = names.lines().min_by_key(|name| *name != "origin");
        Ok(name.map(|name| Remote { top: top.to_owned(), name: name.to_owned() }))
    }

    /// The default branch, if the clone has recorded it. Most CI checkouts have not.
    pub fn recorded_default_branch(&self) -> Result<Option<String>, CommandError> {
        let prefix = self.tracking_prefix();
        let target = ask(&self.top, &["symbolic-ref", "--quiet", &format!("{prefix}HEAD")])?;
        Ok(target.and_then(|target| target.strip_prefix(&prefix).map(str::to_owned)))
    }

    /// False after `git clone --single-branch`.
    pub fn tracks_all_branches(&self) -> Result<bool, CommandError> {
        let refspecs = ask(&self.top, &["config", "--get-all", &format!("remote.{}.fetch", self.name)])?;
        Ok(refspecs.is_none_or(|refspecs| refspecs.contains("refs/heads/*")))
    }

    /// The commits of the clone's remote-tracking branches, by the name that the remote has for each.
    pub fn tracked_branches(&self) -> Result<BTreeMap<String, String>, CommandError> {
        let prefix = self.tracking_prefix();
        let listing = run(&self.top, &["for-each-ref", "--format=%(objectname)\t%(refname)", &prefix])?;
        let mut branches = refs_below(&listing, &prefix);
        branches.remove("HEAD");
        Ok(branches)
    }

    pub fn list(&self) -> Result<RemoteRefs, CommandError> {
        let listing =
            run(&self.top, &["ls-remote", "--symref", "--", &self.name, "HEAD", "refs/heads/*", "refs/tags/*"])?;
        let branches = refs_below(&listing, "refs/heads/");
        let named = listing.lines().find_map(|line| line.strip_prefix("ref: refs/heads/")?.strip_suffix("\tHEAD"));
        let default_branch = named.into_iter().chain(USUAL_DEFAULT_BRANCHES).find(|name| branches.contains_key(*name));
        Ok(RemoteRefs {
            default_branch: default_branch.map(str::to_owned),
            branches,
            tags: refs_below(&listing, "refs/tags/"),
        })
    }

    /// Updates the remote-tracking refs of these branches, and completes a shallow clone.
    pub fn fetch(&self, branches: &[&str]) -> Result<(), CommandError> {
        let prefix = self.tracking_prefix();
        let refspecs: Vec<_> = branches.iter().map(|name| format!("+refs/heads/{name}:{prefix}{name}")).collect();
        // FETCH_HEAD may be the value of `--against-git`.
        let mut arguments = vec!["fetch", "--quiet", "--no-tags", "--no-write-fetch-head"];
        arguments.extend(is_shallow(&self.top)?.then_some("--unshallow"));
        arguments.extend(["--", &self.name]);
        arguments.extend(refspecs.iter().map(String::as_str));
        run(&self.top, &arguments).map(drop)
    }

    fn tracking_prefix(&self) -> String {
        format!("refs/remotes/{}/", self.name)
    }
}

/// Each line has a hash and a ref. An annotated tag is followed by a line with its commit.
fn refs_below(listing: &str, prefix: &str) -> BTreeMap<String, String> {
    let mut refs = BTreeMap::new();
    for (hash, name) in listing.lines().filter_map(|line| line.split_once('\t')) {
        if let Some(name) = name.strip_prefix(prefix) {
            refs.insert(name.trim_end_matches("^{}").to_owned(), hash.to_owned());
        }
    }
    refs
}
