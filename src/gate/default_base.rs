//! Chooses what `check` compares with if no flag names a base.

use std::path::{Path, PathBuf};

use super::check;
use super::history::pull_request;
use super::history::trigger::Trigger;
use super::input::options::Options;
use super::remote::Connect;
use super::report::Report;
use crate::repository::error::CommandError;
use crate::repository::formats::source::is_standard_input;
use crate::repository::paths;
use crate::repository::tree::git;

/// Runs `check`. Without a base, that compares a pull request with its target branch, and other edits with HEAD.
pub fn check(options: &Options, connect: &dyn Connect) -> Result<Report, CommandError> {
    let is_plan = false;
    let against = |revision: String| {
        let options = Options { against_git: Some(revision), allow_empty_base: true, ..options.clone() };
        check::run(&options, is_plan, connect)
    };
    let has_base = options.against.is_some() || options.against_git.is_some() || options.has_one_target();
    let checked: Vec<_> = options.paths.iter().map(|path| paths::absolute(path)).collect();
    let is_piped = options.paths.iter().any(|path| is_standard_input(path));
    let Some(top) = (!has_base && !is_piped).then(|| repository_of(&checked)).flatten() else {
        return check::run(options, is_plan, connect);
    };
    if Trigger::from_variables(|name| std::env::var(name).ok()).is_pull_request() {
        return against(pull_request::target_revision(&top).map_err(|branch| missing_target(&branch))?);
    }

    // A comparison passes what was wrong in HEAD already, so every file is validated first.
    let validated = check::run(options, is_plan, connect)?;
    if validated.exit_code(is_plan) == 0 && has_edits(&top, &checked)? {
        against("HEAD".to_owned())
    } else {
        Ok(validated)
    }
}

/// The top directory of the git repository that tracks all of these paths.
fn repository_of(checked: &[PathBuf]) -> Option<PathBuf> {
    let top = git::repository_root(checked.first()?).ok()?;
    checked.iter().all(|path| path.starts_with(&top) && !git::is_ignored(path)).then_some(top)
}

fn has_edits(top: &Path, checked: &[PathBuf]) -> Result<bool, CommandError> {
    let Some(head) = git::resolve_revision(top, "HEAD")? else { return Ok(false) };
    let changed = git::changed_paths(top, Some(&head))?;
    Ok(changed.iter().any(|file| checked.iter().any(|path| file.starts_with(path) || path.starts_with(file))))
}

fn missing_target(branch: &str) -> CommandError {
    CommandError::Git(format!(
        "this job is for a pull request, but its clone lacks the target branch {branch:?}; fetch it with git fetch origin \
         +refs/heads/{branch}:refs/remotes/origin/{branch}, or name another base with --against-git"
    ))
}
