//! Chooses what `check` and `plan` compare with if no flag names a base: the place where the work began.

use std::path::{Path, PathBuf};

use crate::codes::Code;
use crate::gate::check;
use crate::gate::history::job::{Job, PullRequest};
use crate::gate::input::options::Options;
use crate::gate::remote::Connect;
use crate::gate::report::Report;
use crate::repository::error::CommandError;
use crate::repository::formats::file_names::is_candidate;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::tree::git;
use crate::repository::tree::git::remote::{KEEP_CREDENTIALS, Remote, USUAL_DEFAULT_BRANCHES};

struct Base {
    revision: String,
    /// Says which commit it is.
    description: String,
}

/// The tip of the branch that a change goes into.
struct Branch {
    /// Such as `origin/main`.
    name: String,
    hash: String,
    /// Why it may be outdated.
    failed_fetch: Option<String>,
}

/// Runs `check` or `plan`.
pub fn run(options: &Options, connect: &dyn Connect) -> Result<Report, CommandError> {
    let has_base = options.against.is_some() || options.against_git.is_some() || options.cluster.is_some();
    let checked: Vec<_> = options.paths.iter().map(|path| paths::real(path)).collect();
    let tracked = checked.iter().find(|path| git::has_history(path));
    let has_standard_input = options.paths.iter().any(|path| is_standard_input(path));
    let Some(tracked) = tracked.filter(|_| !has_base && !has_standard_input) else {
        return check::run(options, connect);
    };
    let job = Job::current();
    let top = match git::repository_root(tracked) {
        Ok(top) => top,
        // A person may have no git, and a registry gives verdicts without it.
        Err(CommandError::Git(_)) if job == Job::Terminal => return check::run(options, connect),
        Err(_) if options.asks_a_registry() => return check::run(options, connect),
        Err(error) => return Err(error),
    };
    let Some(head) = git::resolve_revision(&top, "HEAD")? else { return check::run(options, connect) };
    let checkout = Checkout {
        remote: Remote::find(&top)?,
        top,
        head,
        checked: checked.clone(),
        is_live: options.asks_a_registry(),
    };
    let Some(base) = checkout.base_for(&job)? else { return check::run(options, connect) };

    let against = |base: &Base| {
        let options = Options { against_git: Some(base.revision.clone()), allow_empty_base: true, ..options.clone() };
        let mut report = check::run(&options, connect)?;
        report.notes.insert(0, format!("compared with {}; --against-git names another base", base.description));
        Ok::<_, CommandError>(report)
    };
    if checkout.is_live {
        let compared = against(&base)?;
        let is_excused = compared.findings().any(|(_, finding)| finding.code == Code::AlreadyInvalid);
        // A comparison leaves out the advice on untouched files, which is all that there is to say then.
        let is_idle = options.verbose && !compared.has_changes() && base.revision == "HEAD";
        let is_enough = compared.exit_code() != 0 || !(is_excused || is_idle);
        return if is_enough { Ok(compared) } else { check::run(options, connect) };
    }
    if job.is_pull_request() {
        return against(&base);
    }

    // A comparison passes what was wrong in its base already, so every file is validated first.
    let validated = check::run(options, connect)?;
    let changed = git::changed_paths(&checkout.top, Some(&base.revision))?;
    if validated.exit_code() != 0 {
        return Ok(validated);
    }
    // An edit elsewhere, such as of a shared type or of registrar.yaml, may reach these paths too.
    let compared = if changed.is_empty() { None } else { Some(against(&base)?) };
    let has_failed = compared.as_ref().is_some_and(|compared| compared.exit_code() != 0);
    // HEAD may be registered, as on a branch that is deployed.
    if !has_failed && base.revision != "HEAD" && !git::changed_paths(&checkout.top, Some("HEAD"))?.is_empty() {
        let of_edits = against(&Base { revision: "HEAD".to_owned(), description: "HEAD".to_owned() })?;
        if of_edits.exit_code() != 0 {
            return Ok(of_edits);
        }
    }
    let is_checked = |file: &PathBuf| checked.iter().any(|path| paths::one_contains_the_other(file, path));
    Ok(compared.filter(|_| has_failed || changed.iter().any(is_checked)).unwrap_or(validated))
}

struct Checkout {
    top: PathBuf,
    head: String,
    remote: Option<Remote>,
    /// The paths of the command.
    checked: Vec<PathBuf>,
    /// Whether a registry gives the verdicts, so that the command can do without a base.
    is_live: bool,
}

impl Checkout {
    /// None if there is nothing to compare with.
    fn base_for(&self, job: &Job) -> Result<Option<Base>, CommandError> {
        let (branch, request) = match job {
            Job::Terminal => return self.base_at_terminal(),
            Job::Push { default_branch, .. } => (self.fetch_branch(default_branch.as_deref())?, None),
            Job::PullRequest(request) => (self.fetch_branch(request.target.as_deref())?, Some(request)),
        };
        let branch = match branch {
            Ok(branch) => branch,
            Err(_) if request.is_none() && self.remote.is_none() => return self.before_push(job),
            Err(missing) => return self.without_base(missing),
        };
        let is_merged = git::contains(&self.top, &branch.hash, &self.head)?;
        if let Some(request) = request {
            if self.has_staged_edits()? {
                return Ok(Some(branch.as_base()));
            }
            self.require_own_commit(request, is_merged)?;
        }
        match self.merge_base(&branch)? {
            _ if is_merged => self.before_push(job),
            Some(fork) if request.is_none() => Ok(Some(self.base_at_fork(&branch, fork))),
            None if request.is_none() || self.is_live => {
                let advice = format!("check out the whole history, or {KEEP_CREDENTIALS}");
                self.without_base(format!("this clone does not show where HEAD has left {}; {advice}", branch.name))
            }
            _ => Ok(Some(branch.as_base())),
        }
    }

    /// Nothing is fetched.
    fn base_at_terminal(&self) -> Result<Option<Base>, CommandError> {
        let recorded = self.remote.as_ref().map(Remote::recorded_default_branch).transpose()?.flatten();
        let names: Vec<_> = recorded.as_deref().into_iter().chain(USUAL_DEFAULT_BRANCHES).collect();
        if let Some(branch) = self.find_branch(&names, None)?
            && let Some(fork) = self.merge_base(&branch)?
        {
            if fork != self.head {
                return Ok(Some(self.base_at_fork(&branch, fork)));
            }
        } else if let Some(remote) = &self.remote
            && (git::is_shallow(&self.top)? || !remote.tracks_all_branches()?)
        {
            let why = "this clone does not show where HEAD has left the default branch; clone it with all branches and \
                       their history";
            return self.without_base(why.to_owned());
        }
        Ok(Some(Base { revision: "HEAD".to_owned(), description: "HEAD".to_owned() }))
    }

    /// The base of a commit on the target branch. A push may have several commits.
    fn before_push(&self, job: &Job) -> Result<Option<Base>, CommandError> {
        if let Job::Push { previous: Some(commit), .. } = job
            && *commit != self.head
            && has_commit(&self.top, &self.head, Some(commit))?
        {
            return Ok(Some(Base {
                revision: commit.clone(),
                description: format!("commit {commit:.8}, the previous push"),
            }));
        }
        self.parent()
    }

    /// A registry has what the branch has gained since the fork, so its verdicts need the tip.
    fn base_at_fork(&self, branch: &Branch, fork: String) -> Base {
        if self.is_live || fork == branch.hash {
            return branch.as_base();
        }
        Base { description: format!("commit {fork:.8}, where this branch left {}", branch.name), revision: fork }
    }

    fn parent(&self) -> Result<Option<Base>, CommandError> {
        if let Some(parent) = git::ask(&self.top, &["rev-parse", "--verify", "--quiet", "HEAD^"])? {
            return Ok(Some(Base { description: format!("commit {parent:.8}, the parent of HEAD"), revision: parent }));
        }
        if git::is_shallow(&self.top)? && git::run(&self.top, &["cat-file", "commit", "HEAD"])?.contains("\nparent ") {
            let advice = format!("check out the whole history, or {KEEP_CREDENTIALS}");
            return self.without_base(format!("this shallow clone lacks the parent of HEAD; {advice}"));
        }
        Ok(Some(Base { revision: "HEAD".to_owned(), description: "HEAD".to_owned() }))
    }

    fn without_base(&self, why: String) -> Result<Option<Base>, CommandError> {
        if self.is_live {
            Ok(None)
        } else {
            Err(CommandError::Git(format!("{why}, or name a base with --against-git")))
        }
    }

    /// Fetches a branch, or else the default one, because runners reuse checkouts. The inner error says what is missing.
    fn fetch_branch(&self, name: Option<&str>) -> Result<Result<Branch, String>, CommandError> {
        let mut name = name.map(str::to_owned);
        let mut failed_fetch = None;
        if let Some(remote) = &self.remote {
            let mut fetch = || {
                if name.is_none() {
                    name = remote.list()?.default_branch;
                }
                name.as_deref().map_or(Ok(()), |name| remote.fetch(&[name]))
            };
            failed_fetch = fetch().err().map(|error| error.to_string());
            if name.is_none() {
                name = remote.recorded_default_branch()?;
            }
        }
        let names = name.as_deref().map_or(USUAL_DEFAULT_BRANCHES.to_vec(), |name| vec![name]);
        let cause = failed_fetch.as_ref().map(|why| format!(", and cannot fetch it ({why})")).unwrap_or_default();
        let wanted = names[0];
        let missing = format!(
            "this job's clone lacks the branch {wanted:?} to compare with{cause}; run git fetch origin \
             +refs/heads/{wanted}:refs/remotes/origin/{wanted}"
        );
        Ok(self.find_branch(&names, failed_fetch)?.ok_or(missing))
    }

    /// The first remote-tracking branch with one of these names, or else the first local one.
    fn find_branch(&self, names: &[&str], failed_fetch: Option<String>) -> Result<Option<Branch>, CommandError> {
        let tracked = self.remote.iter().flat_map(|remote| names.iter().map(|name| format!("{}/{name}", remote.name)));
        let local = names.iter().map(|name| ("heads", (*name).to_owned()));
        for (kind, name) in tracked.map(|name| ("remotes", name)).chain(local) {
            if let Some(hash) =
                git::ask(&self.top, &["rev-parse", "--verify", "--quiet", &format!("refs/{kind}/{name}")])?
            {
                return Ok(Some(Branch { name, hash, failed_fetch }));
            }
        }
        Ok(None)
    }

    fn merge_base(&self, branch: &Branch) -> Result<Option<String>, CommandError> {
        git::ask(&self.top, &["merge-base", &self.head, &branch.hash])
    }

    /// A job on the target branch may have checked out only the pull request's files.
    fn has_staged_edits(&self) -> Result<bool, CommandError> {
        let staged = git::run(&self.top, &["diff", "--cached", "--name-only", "-z"])?;
        let is_checked = |file: &PathBuf| is_candidate(file) && self.checked.iter().any(|path| file.starts_with(path));
        Ok(staged.split_terminator('\0').any(|name| is_checked(&self.top.join(name))))
    }

    /// Fails if the checkout is of another branch than the pull request's, as by default under `pull_request_target`.
    fn require_own_commit(&self, request: &PullRequest, is_merged: bool) -> Result<(), CommandError> {
        let is_foreign = is_merged || request.foreign_commit.as_ref() == Some(&self.head);
        if !is_foreign || has_commit(&self.top, &self.head, request.own_commit.as_deref())? {
            return Ok(());
        }
        Err(CommandError::Git(format!(
            "this job is for a pull request, but its checkout, commit {:.8}, lacks that change; check out the pull \
             request's commit, as with ref: ${{{{ github.event.pull_request.head.sha }}}} on GitHub; if this is \
             another repository, name a base with --against-git",
            self.head
        )))
    }
}

/// Whether `head` is or continues `commit`, which comes from a variable.
fn has_commit(top: &Path, head: &str, commit: Option<&str>) -> Result<bool, CommandError> {
    let Some(commit) = commit.filter(|name| name.chars().all(|digit| digit.is_ascii_hexdigit())) else {
        return Ok(false);
    };
    match git::ask(top, &["rev-parse", "--verify", "--quiet", &format!("{commit}^{{commit}}")])? {
        Some(hash) => git::contains(top, head, &hash),
        None => Ok(false),
    }
}

impl Branch {
    fn as_base(&self) -> Base {
        let Branch { name, hash, failed_fetch } = self;
        let doubt =
            failed_fetch.as_ref().map(|why| format!(", which may be outdated, because the fetch failed ({why})"));
        Base { revision: name.clone(), description: format!("{name} at commit {hash:.8}{}", doubt.unwrap_or_default()) }
    }
}
