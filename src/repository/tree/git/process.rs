//! Starts git, and turns its failures into errors.

use std::io::{self, BufReader};
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Output, Stdio};

use crate::repository::error::CommandError;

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

/// Where a repository keeps those of its submodules.
pub const MODULES: &str = ".git/modules";

pub fn is_kept_submodule(directory: &Path) -> bool {
    directory.ancestors().any(|above| above.ends_with(MODULES)) && directory.join("HEAD").is_file()
}

pub fn git_command(directory: &Path) -> Command {
    let mut git = Command::new("git");
    // Git sets this in hooks, where it would make any directory look like the top level.
    git.env_remove("GIT_DIR");
    // That is meant for the checkout. Only the few files that a verdict needs are read through LFS here.
    git.env_remove("GIT_LFS_SKIP_SMUDGE");
    git.arg("-C").arg(directory).args(PINNED_SETTINGS.iter().flat_map(|setting| ["-c", setting]));
    if is_kept_submodule(directory) {
        // Its configuration names a working tree that is gone.
        git.args(["--git-dir=.", "--work-tree=."]);
    }
    git
}

/// Each command says by itself what it cannot do without git, so that is no failure of git.
pub fn git_error(error: io::Error) -> CommandError {
    let message = format!("{error}; check that git is installed");
    if error.kind() == io::ErrorKind::NotFound { CommandError::Git(message) } else { failure(message) }
}

pub fn failure(message: String) -> CommandError {
    CommandError::GitFailed(too_old().unwrap_or(message))
}

/// Says so if git is too old, which then explains any failure.
pub fn too_old() -> Option<String> {
    let output = String::from_utf8(Command::new("git").arg("version").output().ok()?.stdout).ok()?;
    let version = output.split_whitespace().nth(2)?;
    let numbers = version.split('.').take(2).map(str::parse).collect::<Result<Vec<u32>, _>>().ok()?;
    let [major, minor] = OLDEST_VERSION;
    (numbers[..] < OLDEST_VERSION[..])
        .then(|| format!("version {version} is too old; install {major}.{minor} or newer"))
}

/// Fails unless the exit code `is_answer`.
pub fn execute(directory: &Path, arguments: &[&str], is_answer: fn(i32) -> bool) -> Result<Output, CommandError> {
    let output = git_command(directory).args(arguments).output().map_err(git_error)?;
    if output.status.code().is_some_and(is_answer) {
        return Ok(output);
    }
    let message = summary_of(&String::from_utf8_lossy(&output.stderr));
    // Outside a repository, git has nothing to deliver.
    let is_in_repository = dunce::canonicalize(directory)
        .is_ok_and(|real| real.is_dir() && real.ancestors().any(|above| above.join(".git").exists()));
    Err(if is_in_repository { failure(message) } else { CommandError::Git(message) })
}

/// Marks a ref that the host has refused in a push, before the host's reason.
pub const REFUSED_BY_HOST: &str = "[remote rejected]";

/// The first line of git's message or the first lines of a server's, and the remedy if it is known.
fn summary_of(message: &str) -> String {
    // A failed push starts with the address, LFS with its progress, and a hook may frame its text.
    let is_preamble = |line: &&str| line.starts_with("To ") || line.starts_with("Downloading ");
    let has_text = |line: &&str| line.trim_start_matches("remote:").contains(char::is_alphanumeric);
    let mut lines = message.lines().map(str::trim).filter(|line| !is_preamble(line)).filter(has_text);
    let mut first = lines.next().unwrap_or("failed").to_owned();
    first.extend(lines.map_while(|line| line.strip_prefix("remote:")).take(2));
    // A host may greet before it refuses.
    if !first.contains(REFUSED_BY_HOST)
        && let Some(refusal) = message.lines().find(|line| line.contains(REFUSED_BY_HOST))
    {
        first = format!("{first} {}", refusal.trim());
    }
    match message.lines().skip(1).find(|line| line.contains("safe.directory")) {
        Some(command) => format!("{first}; if you trust it, run: {}", command.trim()),
        None if message.contains("promisor") => format!("{first}; give this partial clone access to its remote"),
        None => first,
    }
}

/// A git process that is ended on drop.
pub struct GitProcess(pub Child);

impl GitProcess {
    pub fn start(command: &mut Command) -> io::Result<(GitProcess, ChildStdin, BufReader<ChildStdout>)> {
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
