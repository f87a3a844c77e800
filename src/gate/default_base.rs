//! Chooses what `check` compares with if no flag names a base.

use std::path::{Path, PathBuf};

use crate::gate::check;
use crate::gate::history::pull_request;
use crate::gate::history::trigger::Trigger;
use crate::gate::input::options::Options;
use crate::gate::remote::Connect;
use crate::gate::report::Report;
use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::tree::git;

/// Runs `check`. Without a base, that compares a pull request with its target branch, and other edits with HEAD.
pub fn check(options: &Options, connect: &dyn Connect) -> Result<Report, CommandError> {
    let against = |revision: String| {
        let options = Options { against_git: Some(revision), allow_empty_base: true, ..options.clone() };
        check::run(&options, connect)
    };
    let has_base = options.against.is_some() || options.against_git.is_some() || options.has_one_target();
    if has_base || options.paths.iter().any(|path| is_standard_input(path)) {
        return check::run(options, connect);
    }
    let checked: Vec<_> = options.paths.iter().map(|path| real_path(path)).collect();
    let Some(tracked) = checked.iter().find(|path| is_in_git(path)) else {
        return check::run(options, connect);
    };
    // Whatever keeps git from answering must not let a pull request pass.
    let top = git::repository_root(tracked);
    if Trigger::from_variables(|name| std::env::var(name).ok()).is_pull_request() {
        return against(pull_request::target_revision(&top?).map_err(|branch| missing_target(&branch))?);
    }

    // A comparison passes what was wrong in HEAD already, so every file is validated first.
    let validated = check::run(options, connect)?;
    let top = top.ok().filter(|top| validated.exit_code() == 0 && checked.iter().all(|path| path.starts_with(top)));
    let edited = top.as_deref().map(edited_files).transpose()?.unwrap_or_default();
    if edited.is_empty() {
        return Ok(validated);
    }
    // An edit elsewhere, such as of a shared type or of registrar.yaml, may reach these paths too.
    let compared = against("HEAD".to_owned())?;
    let is_checked = |file: &PathBuf| checked.iter().any(|path| paths::one_contains_the_other(file, path));
    Ok(if compared.exit_code() != 0 || edited.iter().any(is_checked) { compared } else { validated })
}

/// The path as git names it. One that a change deletes has no links to follow.
fn real_path(path: &Path) -> PathBuf {
    dunce::canonicalize(path).unwrap_or_else(|_| paths::absolute(path))
}

fn is_in_git(path: &Path) -> bool {
    path.ancestors().any(|directory| directory.join(".git").exists()) && !git::is_ignored(path)
}

/// The files with uncommitted edits. Before the first commit there is nothing to compare with.
fn edited_files(top: &Path) -> Result<Vec<PathBuf>, CommandError> {
    git::resolve_revision(top, "HEAD")?.map_or(Ok(Vec::new()), |head| git::changed_paths(top, Some(&head)))
}

fn missing_target(branch: &str) -> CommandError {
    CommandError::Git(format!(
        "this job is for a pull request, but its clone lacks the target branch {branch:?}; fetch it with git fetch origin \
         +refs/heads/{branch}:refs/remotes/origin/{branch}, or name another base with --against-git"
    ))
}
