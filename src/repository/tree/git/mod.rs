//! Runs git. Each failure is also [recorded](super::unread), so that it cannot pass for an answer.

mod blobs;
pub mod filters;
mod log;

use std::collections::HashMap;
use std::io::{self, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Output, Stdio};

pub use self::blobs::BlobReader;
pub use self::log::{ChangedPath, Log, LogEntry};
use super::unread::{Cause, Unread};
use crate::repository::error::CommandError;
use crate::repository::paths;

/// The first release in which `rev-parse` has `--end-of-options`.
const OLDEST_VERSION: [u32; 2] = [2, 30];

/// The user's settings must not change what git prints, fetches or pushes. Credentials, proxies and filters still apply.
const PINNED_SETTINGS: [&str; 17] = [
    "color.ui=false",
    "color.diff=false",
    "color.grep=false",
    "diff.autoRefreshIndex=true",
    "diff.relative=false",
    "diff.renames=true",
    "fetch.prune=false",
    "fetch.pruneTags=false",
    "fetch.recurseSubmodules=no",
    "i18n.logOutputEncoding=UTF-8",
    "log.diffMerges=separate",
    "log.follow=false",
    "log.showRoot=true",
    "log.showSignature=false",
    "push.followTags=false",
    "push.recurseSubmodules=no",
    "submodule.recurse=false",
];

fn git_command(directory: &Path) -> Command {
    let mut git = Command::new("git");
    // Git sets this in hooks, where it would make any directory look like the top level.
    git.env_remove("GIT_DIR");
    git.arg("-C").arg(directory).args(PINNED_SETTINGS.iter().flat_map(|setting| ["-c", setting]));
    git
}

/// Each command says by itself what it cannot do without git, so that is not recorded.
fn git_error(error: io::Error) -> CommandError {
    let message = format!("{error}; check that git is installed");
    if error.kind() == io::ErrorKind::NotFound { CommandError::Git(message) } else { recorded(message) }
}

fn recorded(message: String) -> CommandError {
    let unread = Unread { file: None, cause: Cause::Command(too_old().unwrap_or(message)) };
    let error = unread.error();
    unread.record();
    error
}

/// Says so if git is too old, which then explains any failure.
fn too_old() -> Option<String> {
    let output = String::from_utf8(Command::new("git").arg("version").output().ok()?.stdout).ok()?;
    let version = output.split_whitespace().nth(2)?;
    let numbers = version.split('.').take(2).map(str::parse).collect::<Result<Vec<u32>, _>>().ok()?;
    let [major, minor] = OLDEST_VERSION;
    (numbers[..] < OLDEST_VERSION[..])
        .then(|| format!("version {version} is too old; install {major}.{minor} or newer"))
}

/// Fails unless the exit code `is_answer`.
fn execute(directory: &Path, arguments: &[&str], is_answer: fn(i32) -> bool) -> Result<Output, CommandError> {
    let output = git_command(directory).args(arguments).output().map_err(git_error)?;
    if output.status.code().is_some_and(is_answer) {
        return Ok(output);
    }
    let message = summary_of(&String::from_utf8_lossy(&output.stderr));
    // Outside a repository, git has nothing to deliver.
    let is_in_repository = dunce::canonicalize(directory)
        .is_ok_and(|real| real.is_dir() && real.ancestors().any(|above| above.join(".git").exists()));
    Err(if is_in_repository { recorded(message) } else { CommandError::Git(message) })
}

fn text_of(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).trim_end_matches('\n').to_owned()
}

/// Runs git in a directory, and returns its output.
pub fn run(directory: &Path, arguments: &[&str]) -> Result<String, CommandError> {
    Ok(text_of(&execute(directory, arguments, |code| code == 0)?))
}

/// Runs a command whose exit code 1 means "no" or "none".
pub fn ask(directory: &Path, arguments: &[&str]) -> Result<Option<String>, CommandError> {
    let output = execute(directory, arguments, |code| code <= 1)?;
    Ok(output.status.success().then(|| text_of(&output)))
}

/// Like [`ask`], for a caller that leaves a failure to the record.
pub fn affirms(directory: &Path, arguments: &[&str]) -> bool {
    matches!(ask(directory, arguments), Ok(Some(_)))
}

/// The first line of git's message or the first lines of a server's, and git's remedy for a repository of another user.
fn summary_of(message: &str) -> String {
    // A failed push starts with the address, and a hook may frame its text.
    let has_text = |line: &&str| line.trim_start_matches("remote:").contains(char::is_alphanumeric);
    let mut lines = message.lines().map(str::trim).filter(|line| !line.starts_with("To ")).filter(has_text);
    let mut first = lines.next().unwrap_or("failed").to_owned();
    first.extend(lines.map_while(|line| line.strip_prefix("remote:")).take(2));
    match message.lines().skip(1).find(|line| line.contains("safe.directory")) {
        Some(command) => format!("{first}; if you trust it, run: {}", command.trim()),
        None => first,
    }
}

/// The top directory of the repository that holds a path. A submodule of the current repository counts as part of it.
pub fn repository_root(path: &Path) -> Result<PathBuf, CommandError> {
    let directory = path.ancestors().find(|directory| directory.is_dir()).unwrap_or(path);
    let top = PathBuf::from(run(directory, &["rev-parse", "--show-toplevel"])?);
    let superproject = run(&top, &["rev-parse", "--show-superproject-working-tree"]).unwrap_or_default();
    if superproject.is_empty() || paths::current_directory().starts_with(&top) {
        return Ok(top);
    }
    repository_root(Path::new(&superproject))
}

/// The hash of a revision. None for HEAD before the first commit.
pub fn resolve_revision(top: &Path, revision: &str) -> Result<Option<String>, CommandError> {
    match ask(top, &["rev-parse", "--verify", "--quiet", "--end-of-options", &format!("{revision}^{{commit}}")])? {
        Some(hash) => Ok(Some(hash)),
        None if let Some(message) = too_old() => Err(CommandError::Git(message)),
        None if revision == "HEAD" && affirms(top, &["symbolic-ref", "--quiet", "HEAD"]) => Ok(None),
        None if is_shallow(top) => Err(CommandError::Git(format!(
            "this shallow clone has no revision {revision:?}; run git fetch --unshallow, or check out with depth 0"
        ))),
        None => Err(CommandError::Git(format!("unknown revision {revision:?}; check its name, or fetch it"))),
    }
}

/// Merges two edits of the text `common`. Where they conflict, the lines are ours.
pub fn merge_text(ours: &str, common: &str, theirs: &str) -> Result<String, CommandError> {
    let cannot_merge = |why: &dyn std::fmt::Display| recorded(format!("cannot merge the two branches: {why}"));
    let directory = tempfile::tempdir().map_err(|error| cannot_merge(&error))?;
    for (name, text) in [("ours", ours), ("common", common), ("theirs", theirs)] {
        std::fs::write(directory.path().join(name), text).map_err(|error| cannot_merge(&error))?;
    }
    let arguments = ["merge-file", "--stdout", "--ours", "ours", "common", "theirs"];
    let output = execute(directory.path(), &arguments, |code| code == 0).map_err(|error| cannot_merge(&error))?;
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// The new path of each file that has moved between two commits, or since one, by its old path.
pub fn renames(top: &Path, hashes: &[&str]) -> Result<HashMap<PathBuf, PathBuf>, CommandError> {
    // Each entry has a status, the old name and the new name.
    let output =
        run(top, &[&["diff", "--name-status", "--find-renames", "--diff-filter=R", "-z"], hashes, &["--"]].concat())?;
    let fields: Vec<_> = output.split('\0').collect();
    Ok(fields.chunks_exact(3).map(|entry| (top.join(entry[1]), top.join(entry[2]))).collect())
}

/// The paths that differ between the working tree and a commit. `hash` is None before the first commit.
pub fn changed_paths(top: &Path, hash: Option<&str>) -> Result<Vec<PathBuf>, CommandError> {
    let edited = match hash {
        Some(hash) => run(top, &["diff", "--name-only", "--no-renames", "--ignore-submodules=none", "-z", hash, "--"])?,
        None => run(top, &["ls-files", "-z"])?,
    };
    let added = run(top, &["ls-files", "--others", "--exclude-standard", "-z"])?;
    Ok(edited.split_terminator('\0').chain(added.split_terminator('\0')).map(|name| top.join(name)).collect())
}

/// Whether a file is again as it was before its last change in the history of a commit.
pub fn is_reverted(top: &Path, hash: &str, file: &Path) -> bool {
    if !file.is_file() || !file.starts_with(top) {
        return false;
    }
    let file = file.to_string_lossy();
    let last_change = run(top, &["log", "-1", "--format=", "--raw", "--no-abbrev", hash, "--", &file]);
    let (Ok(last_change), Ok(current)) = (last_change, run(top, &["hash-object", "--", &file])) else { return false };
    // The line is `:<old mode> <new mode> <old id> <new id> <letter>`.
    last_change.split(' ').nth(2) == Some(&current)
}

pub fn is_ignored(path: &Path) -> bool {
    // A repository has its own history, even inside a directory that another one ignores.
    let is_repository = path.join(".git").exists();
    !is_repository && affirms(paths::parent(path), &["check-ignore", "--", paths::file_name(path)])
}

/// The URLs that the repository is fetched from.
pub fn remote_urls(top: &Path) -> Vec<String> {
    let settings = ask(top, &["config", "--get-regexp", r"^remote\..*\.url$"]).ok().flatten().unwrap_or_default();
    settings.lines().filter_map(|line| Some(line.split_once(' ')?.1.to_owned())).collect()
}

/// Whether the history may be incomplete. That includes a repository for which git cannot tell.
pub fn is_shallow(top: &Path) -> bool {
    !run(top, &["rev-parse", "--is-shallow-repository"]).is_ok_and(|answer| answer == "false")
}

/// Whether the clone fetches objects only when they are read, as after `git clone --filter`.
pub fn is_partial(top: &Path) -> bool {
    affirms(top, &["config", "--get-regexp", r"^remote\..*\.partialclonefilter$"])
}

/// A git process that is ended on drop.
struct GitProcess(Child);

impl GitProcess {
    fn start(command: &mut Command) -> io::Result<(GitProcess, ChildStdin, BufReader<ChildStdout>)> {
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
        let input = child.stdin.take().ok_or(io::ErrorKind::BrokenPipe)?;
        let output = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        Ok((GitProcess(child), input, BufReader::new(output)))
    }
}

impl Drop for GitProcess {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}
