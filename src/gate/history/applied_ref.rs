//! Reads and moves the git ref in which a pipeline records the commit that it last applied.
//!
//! A run for a branch other than the default one also moves a second ref that is named after that branch. That tells the
//! branch which the registry follows from the feature branches that are cut from it.

use std::path::{Path, PathBuf};

use wildmatch::WildMatch;

use super::pull_request::{USUAL_DEFAULT_BRANCHES, default_branch_of_clone};
use super::tag_names::is_release;
use super::trigger::{Protection, Trigger};
use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::tree::git;

const IF_DEPLOYED: &str =
    "if the registry should follow that branch, name it with --branch, or in the Action's input \"branches\"";

/// Each text is a warning.
pub enum WriteRight {
    Granted,
    Doubtful(String),
    Denied(String),
}

impl WriteRight {
    /// None unless the run is for a change that is not merged yet. `is_named` says whether a branch may write.
    fn of_pull_request(trigger: &Trigger, is_named: impl Fn(&str) -> bool) -> Option<WriteRight> {
        const ONLY_CHECKS: &str = "this run is for a pull request, so it only checks";
        match trigger {
            Trigger::PullRequest => Some(WriteRight::Denied(ONLY_CHECKS.to_owned())),
            Trigger::PullRequestFrom(branch) if !is_named(branch) => Some(WriteRight::Denied(format!(
                "{ONLY_CHECKS}; if the registry should follow {branch:?}, name it with --branch"
            ))),
            _ => None,
        }
    }

    /// For a run without `--applied-ref`, which asks no remote for its default branch.
    pub fn without_ref(trigger: &Trigger, allowed: &[String]) -> WriteRight {
        let is_named = |branch: &str| {
            default_branch_of_clone(paths::current_directory()).as_deref() == Some(branch)
                || USUAL_DEFAULT_BRANCHES.contains(&branch)
                || is_allowed(branch, allowed)
        };
        WriteRight::of_pull_request(trigger, is_named).unwrap_or(WriteRight::Granted)
    }
}

fn is_allowed(branch: &str, patterns: &[String]) -> bool {
    patterns.iter().any(|pattern| WildMatch::new(pattern).matches(branch))
}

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
    pub head: String,
    /// The branch refs that point to `commit`.
    branch_refs: Vec<String>,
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
                invalid(format!(
                    "cannot read the remote \"origin\" ({error}); give the job access to it; nothing was written"
                ))
            })
        };
        let listing = ask_origin(&["ls-remote", "--symref", "origin", "HEAD", name, &branch_ref(name, "*")])?;
        // In a reused workspace, the deleted branch `fix` would block a new `fix/a`.
        let mut fetch_branches =
            vec!["fetch", "--quiet", "--prune", "--no-prune-tags", "origin", "+refs/heads/*:refs/remotes/origin/*"];
        fetch_branches.extend(git::is_shallow(&top).then_some("--unshallow"));
        ask_origin(&fetch_branches)?;

        let default_branch = default_branch(&top, &listing);
        let mut applied = AppliedRef {
            name: name.to_owned(),
            commit: None,
            value: String::new(),
            default_branch,
            branch_refs: Vec::new(),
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
            let at_commit = listing.lines().filter_map(|line| line.strip_prefix(&applied.value)?.strip_prefix('\t'));
            applied.branch_refs =
                at_commit.filter(|other| other.starts_with(&branch_ref(name, ""))).map(str::to_owned).collect();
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
    pub fn default_revision(&self) -> Option<String> {
        self.default_branch.as_ref().map(|branch| format!("origin/{branch}"))
    }

    /// Whether `commit` is `tip` or one of its ancestors.
    fn contains(&self, tip: &str, commit: &str) -> Result<bool, CommandError> {
        Ok(git::run(&self.top, &["rev-list", "--max-count=1", commit, "--not", tip, "--"])?.is_empty())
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

    /// Decides whether this run may write. `allowed` has the patterns of `--branch`, and `releases` returns those of
    /// the releases.
    pub fn right_to_write(
        &self,
        trigger: &Trigger,
        allowed: &[String],
        releases: impl FnOnce() -> Vec<String>,
    ) -> Result<WriteRight, CommandError> {
        let is_named = |branch: &str| self.default_branch.as_deref() == Some(branch) || is_allowed(branch, allowed);
        if let Some(denied) = WriteRight::of_pull_request(trigger, is_named) {
            return Ok(denied);
        }
        let (branch, protection) = match trigger {
            Trigger::Branch { name, protection } => (name, *protection),
            Trigger::Tag(tag) if !self.is_released(Some(tag), is_named, releases)? => {
                return Ok(WriteRight::Denied(format!(
                    "this run only checks, because the tag {tag} is not merged, and is no release on origin; merge it, or name its \
                     branch with --branch"
                )));
            }
            _ => return Ok(WriteRight::Granted),
        };
        let is_deployed = is_named(branch) || protection == Protection::Protected || self.follows(branch)?;
        if !is_deployed && protection == Protection::None {
            return Ok(WriteRight::Denied(format!(
                "this run only checks, because {branch:?} is not the default branch, a protected branch or a tag; \
                 {IF_DEPLOYED}"
            )));
        }

        // The job may have checked out another commit than its event names, as after `workflow_run`.
        let is_released = self.is_released(None, is_named, releases)?;
        let is_on_own_branch = self.containing_head("refs/remotes/origin/")?.contains(branch);
        Ok(if is_released || (is_on_own_branch && is_deployed) {
            WriteRight::Granted
        } else if is_on_own_branch {
            WriteRight::Doubtful(format!(
                "the unmerged branch {branch:?} may write only because GitHub calls it protected, as it does under any \
                 ruleset; {IF_DEPLOYED}; otherwise limit the workflow with \"on: push: branches\""
            ))
        } else {
            WriteRight::Denied(format!(
                "this run only checks, because commit {:.8} is on no tag, and on no branch of origin that may write; \
                 merge it, or push it and name its branch with --branch",
                self.head
            ))
        })
    }

    /// The names of the refs with this prefix that contain HEAD.
    fn containing_head(&self, prefix: &str) -> Result<Vec<String>, CommandError> {
        let refs = git::run(&self.top, &["for-each-ref", "--contains", "HEAD", "--format=%(refname)", prefix])?;
        Ok(refs.lines().filter_map(|name| name.strip_prefix(prefix)).map(str::to_owned).collect())
    }

    /// Whether HEAD is on a branch that may write, or on a tag. With `releases`, that tag must be a release that origin has.
    fn is_released(
        &self,
        built_tag: Option<&String>,
        is_named: impl Fn(&str) -> bool,
        releases: impl FnOnce() -> Vec<String>,
    ) -> Result<bool, CommandError> {
        let may_write = |branch: &String| is_named(branch) || self.branch_refs.contains(&self.ref_of_branch(branch));
        if self.containing_head("refs/remotes/origin/")?.iter().any(may_write) {
            return Ok(true);
        }
        let patterns = releases();
        let mut tags = self.containing_head("refs/tags/")?;
        tags.extend(built_tag.cloned());
        if patterns.is_empty() {
            return Ok(!tags.is_empty());
        }
        // A job may run after its tag was deleted.
        let pushed = git::run(&self.top, &["ls-remote", "--tags", "origin"])?;
        let is_pushed =
            |tag: &str| pushed.lines().any(|line| line.split_once("refs/tags/").is_some_and(|(_, name)| name == tag));
        Ok(tags.iter().any(|tag| is_pushed(tag) && patterns.iter().any(|pattern| is_release(tag, pattern))))
    }

    /// Whether the registry already follows this branch. Earlier releases did not record which branch that is.
    fn follows(&self, branch: &str) -> Result<bool, CommandError> {
        let Some(commit) = &self.commit else { return Ok(false) };
        Ok((self.branch_refs.is_empty() || self.branch_refs.contains(&self.ref_of_branch(branch)))
            && self.contains(&self.head, commit)?
            && !self.is_on_default_branch(commit)?)
    }

    fn ref_of_branch(&self, branch: &str) -> String {
        // Git cannot have the refs `a` and `a/b` together.
        branch_ref(&self.name, &branch.replace('%', "%25").replace('/', "%2F"))
    }

    /// Moves the ref to HEAD, unless that would move it backwards. Returns a note if it stays at another commit.
    pub fn advance(&self, trigger: &Trigger) -> Result<Option<String>, CommandError> {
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
        let mut updates = vec![format!("{head}:{name}")];
        if let Trigger::Branch { name: branch, .. } = trigger
            && self.default_branch.as_ref() != Some(branch)
        {
            updates.push(format!("+{head}:{}", self.ref_of_branch(branch)));
        }
        // A local pre-push hook is meant for code, which this push does not add.
        let mut push = vec!["push", "--quiet", "--no-verify", &lease, "origin"];
        push.extend(updates.iter().map(String::as_str));
        match git::run(&self.top, &push) {
            Ok(_) => Ok(None),
            // Such a host refuses only the second ref, which is not needed to continue.
            Err(_) if updates.len() > 1 && git::run(&self.top, &push[..push.len() - 1]).is_ok() => Ok(None),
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

/// Such as `refs/applied-from/applied/production/develop`.
fn branch_ref(applied_ref: &str, last_part: &str) -> String {
    format!("refs/applied-from/{}/{last_part}", applied_ref.trim_start_matches("refs/"))
}

/// The branch that origin's HEAD names in the output of `git ls-remote --symref`, or else one with a usual name.
fn default_branch(top: &Path, listing: &str) -> Option<String> {
    let named = listing.lines().find_map(|line| line.strip_prefix("ref: refs/heads/")?.strip_suffix("\tHEAD"));
    let exists = |branch: &&str| {
        git::affirms(top, &["show-ref", "--verify", "--quiet", &format!("refs/remotes/origin/{branch}")])
    };
    named.into_iter().chain(USUAL_DEFAULT_BRANCHES).find(exists).map(str::to_owned)
}
