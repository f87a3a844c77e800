//! Reads and moves the git ref in which a pipeline records the commit that it last applied.

use std::path::{Path, PathBuf};

use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::tree::git;
use crate::repository::tree::git::remote::{KEEP_CREDENTIALS, USUAL_DEFAULT_BRANCHES};

/// The value of `--applied-ref`, as the remote `origin` has it.
pub struct AppliedRef {
    pub name: String,
    /// The commit that it records. None before the first run.
    pub commit: Option<String>,
    /// The object that it points to, which may be a tag. Empty before the first run.
    value: String,
    /// The name of origin's default branch.
    default_branch: Option<String>,
    /// The root directory of the repository.
    top: PathBuf,
    /// The hash of HEAD.
    head: String,
}

impl AppliedRef {
    /// Fetches the ref, the branches and the whole history of the repository that holds `path`.
    pub fn fetch(name: &str, path: &Path) -> Result<AppliedRef, CommandError> {
        let invalid = |why: String| CommandError::Usage(format!("--applied-ref {name:?}: {why}"));
        if is_standard_input(path) {
            return Err(invalid("standard input has no commit to record; name the files".into()));
        }
        let top = git::repository_root(&paths::absolute(path))?;
        if !name.starts_with("refs/") || git::ask(&top, &["check-ref-format", name])?.is_none() {
            return Err(invalid("expected the full name of a ref, such as refs/applied/production".into()));
        }
        let Some(head) = git::resolve_revision(&top, "HEAD")? else {
            return Err(invalid("this repository has no commit to record; commit the files".into()));
        };

        let ask_origin = |arguments: &[&str]| {
            git::run(&top, arguments).map_err(|error| {
                invalid(format!("cannot read the remote \"origin\" ({error}); {KEEP_CREDENTIALS}; nothing was written"))
            })
        };
        let listing = ask_origin(&["ls-remote", "--symref", "origin", "HEAD", name])?;
        // In a reused workspace, the deleted branch `fix` would block a new `fix/a`.
        let mut fetch_branches =
            vec!["fetch", "--quiet", "--prune", "--no-prune-tags", "origin", "+refs/heads/*:refs/remotes/origin/*"];
        fetch_branches.extend(git::is_shallow(&top)?.then_some("--unshallow"));
        ask_origin(&fetch_branches)?;

        let default_branch = default_branch(&top, &listing)?;
        let mut applied = AppliedRef {
            name: name.to_owned(),
            commit: None,
            value: String::new(),
            default_branch,
            top: top.clone(),
            head,
        };
        if applied.default_branch.is_some() && applied.default_branch.as_deref() == name.strip_prefix("refs/heads/") {
            return Err(invalid("that is the default branch; use a ref such as refs/applied/production".into()));
        }
        // `ls-remote` also lists the refs whose names only end with this one.
        if listing.lines().any(|line| line.split('\t').nth(1) == Some(name)) {
            ask_origin(&["fetch", "--quiet", "origin", name])?;
            applied.value = git::run(&top, &["rev-parse", "--verify", "FETCH_HEAD"])?;
            applied.commit = git::resolve_revision(&top, &applied.value)?;
        }
        if let Some(commit) = &applied.commit
            && git::ask(&top, &["merge-base", "HEAD", commit])?.is_none()
        {
            return Err(invalid(format!(
                "its commit {commit:.8} shares no history with HEAD; if the history was rewritten, delete the ref with \
                 git push origin :{name}"
            )));
        }
        Ok(applied)
    }

    /// The tip of origin's default branch, as a revision.
    fn default_revision(&self) -> Option<String> {
        self.default_branch.as_ref().map(|branch| format!("origin/{branch}"))
    }

    /// Whether `commit` is `tip` or one of its ancestors.
    fn contains(&self, tip: &str, commit: &str) -> Result<bool, CommandError> {
        git::contains(&self.top, tip, commit)
    }

    fn is_on_default_branch(&self, commit: &str) -> Result<bool, CommandError> {
        self.default_revision().map_or(Ok(false), |default| self.contains(&default, commit))
    }

    /// Whether it records a commit that continues HEAD.
    pub fn is_ahead(&self) -> Result<bool, CommandError> {
        match &self.commit {
            Some(commit) if *commit != self.head => self.contains(commit, &self.head),
            _ => Ok(false),
        }
    }

    /// Moves the ref to HEAD, unless that would move it backwards. Returns a note if it stays at another commit.
    pub fn advance(&self) -> Result<Option<String>, CommandError> {
        let AppliedRef { name, head, value, .. } = self;
        if let Some(commit) = &self.commit {
            if commit == head {
                return Ok(None);
            }
            if self.is_ahead()? || (!self.contains(head, commit)? && !self.may_replace(commit)?) {
                return Ok(Some(format!(
                    "{name} is not moved back from commit {commit:.8}, which has changes that this one lacks"
                )));
            }
        }

        let lease = format!("--force-with-lease={name}:{value}");
        // A local pre-push hook is meant for code, which this push does not add.
        match git::run(&self.top, &["push", "--quiet", "--no-verify", &lease, "origin", &format!("{head}:{name}")]) {
            Ok(_) => Ok(None),
            // A push of a branch and its tag starts two jobs.
            Err(_) if self.has_reached_head().unwrap_or(false) => Ok(None),
            Err(error) => Err(CommandError::Usage(format!(
                "the schemas were applied, but {name} could not be moved ({error}); {}; the next run continues",
                advice_on_failed_push(name, &error.to_string())
            ))),
        }
    }

    /// Whether another job has moved the ref to HEAD, or beyond.
    fn has_reached_head(&self) -> Result<bool, CommandError> {
        git::run(&self.top, &["fetch", "--quiet", "origin", &self.name])?;
        self.contains("FETCH_HEAD", &self.head)
    }

    /// Across branches, the ref never drops a commit of the default branch, and never returns to an older hotfix.
    fn may_replace(&self, commit: &str) -> Result<bool, CommandError> {
        if let Some(default) = self.default_revision() {
            let on_default_branch = git::run(&self.top, &["merge-base", commit, &default])?;
            if !self.contains(&self.head, &on_default_branch)? {
                return Ok(false);
            }
        }
        let newer = git::run(&self.top, &["rev-list", "--date-order", "--max-count=1", &self.head, commit])?;
        Ok(newer != commit || self.is_on_default_branch(&self.head)?)
    }
}

/// `answer` is what git and the host have said.
fn advice_on_failed_push(name: &str, answer: &str) -> String {
    // GitHub asks for this if the commit's workflow files differ from those of every branch.
    if answer.contains("`workflows` permission") || answer.contains("`workflow` scope") {
        return "GITHUB_TOKEN cannot get that right, so check out with a token that may write workflows".to_owned();
    }
    let mut advice = if answer.contains(git::REFUSED_BY_HOST) {
        "the job reached the host, so change the host's rule for this ref".to_owned()
    } else {
        "let the job push, as with \"permissions: {contents: write}\" on GitHub, and run one job at a time".to_owned()
    };
    if let Some(rest) = name.strip_prefix("refs/").filter(|rest| !rest.starts_with("heads/")) {
        advice += &format!("; if the host accepts only branches, use --applied-ref refs/heads/{rest}");
    }
    advice
}

/// The branch that origin's HEAD names in the output of `git ls-remote --symref`, or else one with a usual name.
fn default_branch(top: &Path, listing: &str) -> Result<Option<String>, CommandError> {
    let named = listing.lines().find_map(|line| line.strip_prefix("ref: refs/heads/")?.strip_suffix("\tHEAD"));
    for branch in named.into_iter().chain(USUAL_DEFAULT_BRANCHES) {
        if git::affirms(top, &["show-ref", "--verify", "--quiet", &format!("refs/remotes/origin/{branch}")])? {
            return Ok(Some(branch.to_owned()));
        }
    }
    Ok(None)
}
