//! Runs git.

mod blobs;
mod log;

use std::io::{self, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

pub use self::blobs::BlobReader;
pub use self::log::{ChangedPath, Log, LogEntry};
use crate::repository::error::CommandError;
use crate::repository::paths;

fn git_command(directory: &Path) -> Command {
    let mut git = Command::new("git");
    // Git sets this in hooks, where it would make any directory look like the top level.
    git.env_remove("GIT_DIR");
    git.arg("-C").arg(directory).args(["-c", "log.showSignature=false", "-c", "log.follow=false"]);
    git
}

fn git_error(error: io::Error) -> CommandError {
    CommandError::Git(format!("{error}; check that git is installed"))
}

/// Runs git in a directory, and returns its output.
pub fn run(directory: &Path, arguments: &[&str]) -> Result<String, CommandError> {
    let output = git_command(directory).args(arguments).output().map_err(git_error)?;
    if !output.status.success() {
        let message = String::from_utf8_lossy(&output.stderr);
        return Err(CommandError::Git(summary_of(&message)));
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim_end_matches('\n').to_owned())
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
    match run(top, &["rev-parse", "--verify", "--end-of-options", &format!("{revision}^{{commit}}")]) {
        Ok(hash) => Ok(Some(hash)),
        Err(_) if revision == "HEAD" && run(top, &["symbolic-ref", "HEAD"]).is_ok() => Ok(None),
        Err(_) if is_shallow(top) => Err(CommandError::Git(format!(
            "this shallow clone has no revision {revision:?}; run git fetch --unshallow, or check out with depth 0"
        ))),
        Err(_) => Err(CommandError::Git(format!("unknown revision {revision:?}; check its name, or fetch it"))),
    }
}

/// Merges two edits of the text `common`. None if they conflict, or if git cannot be run.
pub fn merge_text(ours: &str, common: &str, theirs: &str) -> Option<String> {
    let directory = tempfile::tempdir().ok()?;
    let mut command = git_command(directory.path());
    command.args(["merge-file", "--stdout"]);
    for (name, text) in [("ours", ours), ("common", common), ("theirs", theirs)] {
        std::fs::write(directory.path().join(name), text).ok()?;
        command.arg(name);
    }

    let output = command.output().ok()?;
    if !output.status.success() {
        return None;
    }
    String::from_utf8(output.stdout).ok()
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
    let file = file.to_string_lossy();
    let last_change = run(top, &["log", "-1", "--format=", "--raw", "--no-abbrev", hash, "--", &file]);
    let (Ok(last_change), Ok(current)) = (last_change, run(top, &["hash-object", "--", &file])) else { return false };
    // The line is `:<old mode> <new mode> <old id> <new id> <letter>`.
    last_change.split(' ').nth(2) == Some(&current)
}

pub fn is_ignored(path: &Path) -> bool {
    // A repository has its own history, even inside a directory that another one ignores.
    let is_repository = path.join(".git").exists();
    !is_repository && run(paths::parent(path), &["check-ignore", "--", paths::file_name(path)]).is_ok()
}

/// The URLs that the repository is fetched from.
pub fn remote_urls(top: &Path) -> Vec<String> {
    let settings = run(top, &["config", "--get-regexp", r"^remote\..*\.url$"]).unwrap_or_default();
    settings.lines().filter_map(|line| Some(line.split_once(' ')?.1.to_owned())).collect()
}

/// Whether the history may be incomplete. That includes a repository for which git cannot tell.
pub fn is_shallow(top: &Path) -> bool {
    !run(top, &["rev-parse", "--is-shallow-repository"]).is_ok_and(|answer| answer == "false")
}

/// Whether the clone fetches objects only when they are read, as after `git clone --filter`.
pub fn is_partial(top: &Path) -> bool {
    run(top, &["config", "--get-regexp", r"^remote\..*\.partialclonefilter$"]).is_ok()
}

/// A git process that is ended on drop.
struct GitProcess(Child);

impl GitProcess {
    fn start(directory: &Path, arguments: &[&str]) -> io::Result<(GitProcess, ChildStdin, BufReader<ChildStdout>)> {
        let mut command = git_command(directory);
        let mut child =
            command.args(arguments).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn()?;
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
