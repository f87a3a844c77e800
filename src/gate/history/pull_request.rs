//! Finds the target branch of a pull request's job in its clone. Asks no remote.

use std::path::Path;

use super::trigger::target_branch;
use crate::repository::tree::git;

pub const USUAL_DEFAULT_BRANCHES: [&str; 2] = ["main", "master"];

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok()
}

/// The branch that origin's HEAD names, if the clone knows it.
pub fn default_branch_of_clone(top: &Path) -> Option<String> {
    let name = git::ask(top, &["symbolic-ref", "--quiet", "refs/remotes/origin/HEAD"]).ok()??;
    name.strip_prefix("refs/remotes/origin/").map(str::to_owned)
}

/// The revision of the target branch, or else of the default one. The error is the name of the branch that the clone lacks.
pub fn target_revision(top: &Path) -> Result<String, String> {
    let names = match target_branch(variable).or_else(|| default_branch_of_clone(top)) {
        Some(name) => vec![name],
        None => USUAL_DEFAULT_BRANCHES.map(str::to_owned).to_vec(),
    };
    // A fork's branch may have the target's name, so the checked-out branch never stands for it.
    let own = git::ask(top, &["symbolic-ref", "--quiet", "--short", "HEAD"]).ok().flatten();
    let of_origin = names.iter().map(|name| format!("origin/{name}"));
    let local = names.iter().filter(|name| Some(*name) != own.as_ref()).cloned();
    of_origin.chain(local).find(|name| git::resolve_revision(top, name).is_ok()).ok_or_else(|| names[0].clone())
}

/// Whether the target branch has the checked-out commit, as in a job that runs after the merge.
pub fn is_merged(top: &Path) -> bool {
    let is_on = |target: String| git::affirms(top, &["merge-base", "--is-ancestor", "HEAD", &target]);
    // GitHub then builds the target branch itself, and a checkout by hash has no branch.
    let builds_target =
        target_branch(variable).is_some_and(|name| variable("GITHUB_REF") == Some(format!("refs/heads/{name}")));
    let is_built_commit =
        || git::resolve_revision(top, "HEAD").is_ok_and(|head| head.is_some() && head == variable("GITHUB_SHA"));
    // A job on the target branch may have checked out the pull request's files.
    let has_only_own_files = || git::affirms(top, &["diff", "--cached", "--quiet"]);
    (target_revision(top).is_ok_and(is_on) || (builds_target && is_built_commit())) && has_only_own_files()
}
