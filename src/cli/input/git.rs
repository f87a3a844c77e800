//! Replays the selected files through git history, with one `git log` and one `git cat-file` process.

use std::io::{BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use super::imports::{absolute, normalize};
use super::project::Project;
use super::source::is_standard_input;
use super::tree::{MAX_MIB, Selection, Tree, on_disk};
use crate::cli::error::CliError;
use crate::schema::encoding::decode;

/// The file mode of a symbolic link.
const LINK: &str = "120000";

pub struct Repository<'a> {
    selection: &'a Selection,
    top: PathBuf,
    commit: String,
    /// Paths in the repository, including former names, each with the selected path that it stands for.
    paths: Vec<(String, PathBuf)>,
}

fn command(directory: &Path) -> Command {
    let mut git = Command::new("git");
    // Set in hooks, where it would make any directory look like the top level.
    git.env_remove("GIT_DIR");
    git.arg("-C").arg(directory).args([
        "--literal-pathspecs",
        "-c",
        "log.showSignature=false",
        "-c",
        "log.follow=false",
    ]);
    git
}

fn failed(error: std::io::Error) -> CliError {
    CliError::Git(format!("{error}; check that git is installed"))
}

fn git(directory: &Path, arguments: &[&str]) -> Result<String, CliError> {
    let output = command(directory).args(arguments).output().map_err(failed)?;
    if !output.status.success() {
        return Err(CliError::Git(
            String::from_utf8_lossy(&output.stderr).lines().next().unwrap_or("failed").to_owned(),
        ));
    }
    Ok(String::from_utf8_lossy(&output.stdout).trim_end_matches('\n').to_owned())
}

/// A project file as it was at a revision.
pub fn project_at(file: &Path, revision: &str) -> Option<Project> {
    let name = format!("{revision}:./{}", file.file_name()?.display());
    Project::parse(file, &git(on_disk(file.parent()?), &["cat-file", "blob", "--end-of-options", &name]).ok()?).ok()
}

impl<'a> Repository<'a> {
    pub fn open(selection: &'a Selection, revision: &str) -> Result<Repository<'a>, CliError> {
        if selection.paths.iter().any(|it| is_standard_input(it)) {
            return Err(CliError::Usage(
                "standard input has no git history; render the base revision too, and use --against".into(),
            ));
        }
        let directory = selection.paths.iter().flat_map(|it| it.ancestors()).map(on_disk).find(|it| it.is_dir());
        let top = PathBuf::from(git(directory.unwrap_or(Path::new(".")), &["rev-parse", "--show-toplevel"])?);
        let commit = git(&top, &["rev-parse", "--verify", "--end-of-options", &format!("{revision}^{{commit}}")]);
        let commit =
            commit.map_err(|_| CliError::Git(format!("unknown revision {revision:?}; check its name, or fetch it")))?;
        let mut paths = Vec::new();
        // A link stands for its target's history.
        let links: Vec<_> = selection.files()?.into_iter().filter(|it| it.is_symlink()).collect();
        for path in links.iter().chain(&selection.paths) {
            let inside = on_disk(path)
                .canonicalize()
                .unwrap_or_else(|_| absolute(path))
                .strip_prefix(&top)
                .ok()
                .map(|it| it.display().to_string());
            paths.push((
                inside.ok_or_else(|| CliError::file(path, format!("is outside the repository {top:?}")))?,
                path.clone(),
            ));
        }
        let mut repository = Repository { selection, top, commit, paths };
        repository.add_former_names("diff")?;
        Ok(repository)
    }

    /// Selects the former names of renamed files, which would otherwise look new.
    fn add_former_names(&mut self, subcommand: &str) -> Result<(), CliError> {
        let renames = git(
            &self.top,
            &[subcommand, "-M", "--diff-filter=R", "--name-status", "--format=", "-z", &self.commit, "--"],
        )?;
        for rename in renames.split('\0').filter(|it| !it.trim().is_empty()).collect::<Vec<_>>().chunks_exact(3) {
            if let (None, Some(path)) = (self.selected(rename[1]), self.selected(rename[2])) {
                self.paths.push((rename[1].to_owned(), path));
            }
        }
        Ok(())
    }

    fn selected(&self, name: &str) -> Option<PathBuf> {
        let mut all = self
            .paths
            .iter()
            .filter_map(|(inside, path)| Some(normalize(&path.join(Path::new(name).strip_prefix(inside).ok()?))));
        all.find(|it| self.selection.includes(it))
    }

    fn list(&self, arguments: &str) -> Result<String, CliError> {
        let paths = self.paths.iter().map(|it| if it.0.is_empty() { "." } else { &it.0 });
        git(&self.top, &arguments.split(' ').chain([&*self.commit, "--"]).chain(paths).collect::<Vec<_>>())
    }

    /// The files at the revision, or None if one of them does not parse.
    pub fn tree(&self) -> Result<Option<Tree>, CliError> {
        let (mut tree, mut blobs) = (Tree::new(), Blobs::open(&self.top).map_err(failed)?);
        for (entry, name) in self.list("ls-tree -r -z")?.split('\0').filter_map(|it| it.split_once('\t')) {
            if !entry.starts_with(LINK)
                && !self.load(&mut tree, &mut blobs, name, entry.rsplit(' ').next().unwrap_or_default())?
            {
                return Ok(None);
            }
        }
        Ok(Some(tree))
    }

    /// Calls `visit` with each first-parent commit that changed a selected file, oldest first.
    pub fn replay(&mut self, mut visit: impl FnMut(&str, &Tree)) -> Result<(), CliError> {
        if git(&self.top, &["rev-parse", "--is-shallow-repository"])? == "true" {
            return Err(CliError::Git(
                "this shallow clone lacks the earlier versions; run git fetch --unshallow, or check out with depth 0"
                    .into(),
            ));
        }
        self.add_former_names("log")?;
        let (mut tree, mut blobs) = (Tree::new(), Blobs::open(&self.top).map_err(failed)?);
        let log =
            self.list("log --first-parent -m --root --reverse --raw --no-abbrev --no-renames -z --format=%x00%x01%H")?;
        for (hash, changes) in log.split("\0\u{1}").filter_map(|it| it.split_once('\0')) {
            let fields: Vec<_> = changes.split('\0').collect();
            let (deleted, written): (Vec<_>, Vec<_>) = fields.chunks_exact(2).partition(|it| it[0].ends_with('D'));
            deleted.iter().filter_map(|it| self.selected(it[1])).for_each(|path| drop(tree.remove(&path)));
            for change in written.iter().filter(|it| it[0].split(' ').nth(1) != Some(LINK)) {
                self.load(&mut tree, &mut blobs, change[1], change[0].split(' ').nth(3).unwrap_or_default())?;
            }
            visit(hash.get(..8).unwrap_or(hash), &tree);
        }
        Ok(())
    }

    /// Returns false if the file does not parse. It was never applied, so its previous content stays.
    fn load(&self, tree: &mut Tree, blobs: &mut Blobs, name: &str, hash: &str) -> Result<bool, CliError> {
        let Some(path) = self.selected(name) else { return Ok(true) };
        let text = blobs.read(hash).map_err(|error| CliError::Git(format!("cannot read {name:?}: {error}")))?;
        let Some(Ok(content)) = text.map(|it| self.selection.parse(&path, &it)) else { return Ok(false) };
        tree.remove(&path);
        tree.extend(content.map(|it| (path, it)));
        Ok(true)
    }
}

struct Blobs(Child, ChildStdin, BufReader<ChildStdout>);

impl Blobs {
    fn open(top: &Path) -> std::io::Result<Blobs> {
        let mut child =
            command(top).args(["cat-file", "--batch"]).stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let (input, output) = child.stdin.take().zip(child.stdout.take()).ok_or(std::io::ErrorKind::BrokenPipe)?;
        Ok(Blobs(child, input, BufReader::new(output)))
    }

    fn read(&mut self, hash: &str) -> std::io::Result<Option<String>> {
        self.1.write_all(format!("{hash}\n").as_bytes())?;
        let mut header = String::new();
        self.2.read_line(&mut header)?;
        let size: u64 =
            header.split_whitespace().nth(2).and_then(|it| it.parse().ok()).ok_or(std::io::ErrorKind::NotFound)?;
        if size > MAX_MIB << 20 {
            return Err(std::io::ErrorKind::FileTooLarge.into());
        }
        let mut bytes = vec![0; size as usize + 1];
        self.2.read_exact(&mut bytes)?;
        Ok(decode(&bytes[..size as usize]))
    }
}

impl Drop for Blobs {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}
