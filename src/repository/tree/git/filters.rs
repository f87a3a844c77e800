//! Reads the files that git stores through a filter, such as LFS.

use std::collections::HashMap;
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout};

use super::process::{GitProcess, execute, git_command};
use crate::repository::paths;
use crate::repository::tree::unread::{Cause, Unread};

/// Whether these bytes only stand for a text that LFS has.
pub fn is_pointer(bytes: &[u8]) -> bool {
    bytes.starts_with(b"version https://git-lfs.github.com/spec/")
}

/// What a checkout would write for a file of the repository at `top`. Without an `id`, that is the file in the index.
pub fn filtered_text(top: &Path, file: &Path, id: Option<&str>) -> Result<Vec<u8>, Unread> {
    let name = paths::with_slashes(file.strip_prefix(top).unwrap_or(file));
    let (path, in_index) = (format!("--path={name}"), format!(":0:{name}"));
    let arguments = ["cat-file", "--filters", &path, id.unwrap_or(&in_index)];
    let why = match execute(top, &arguments, |code| code == 0) {
        Ok(output) if !is_pointer(&output.stdout) => return Ok(output.stdout),
        Ok(_) => "it is a pointer to LFS".to_owned(),
        Err(error) => error.to_string(),
    };
    Err(Unread::of_file(file, Cause::Filter(why)))
}

/// Says which files of one repository have a filter. Like git, it takes the attributes from the working tree.
#[derive(Default)]
pub struct Filters {
    /// Whether a directory's `.gitattributes` mentions a filter. Most repositories then need no process.
    mentions_filter: HashMap<PathBuf, bool>,
    process: Option<(GitProcess, ChildStdin, BufReader<ChildStdout>)>,
}

impl Filters {
    pub fn apply_to(&mut self, top: &Path, file: &Path) -> bool {
        let mut directories = file.ancestors().skip(1).take_while(|directory| directory.starts_with(top));
        if !directories.any(|directory| self.are_mentioned_in(directory)) {
            return false;
        }
        // The filtered text is right for any file, and reading it reports what is wrong with git.
        self.ask(top, file).unwrap_or(true)
    }

    fn are_mentioned_in(&mut self, directory: &Path) -> bool {
        let read = || std::fs::read(directory.join(".gitattributes")).unwrap_or_default();
        let mentions = || String::from_utf8_lossy(&read()).contains("filter=");
        *self.mentions_filter.entry(directory.to_owned()).or_insert_with(mentions)
    }

    fn ask(&mut self, top: &Path, file: &Path) -> io::Result<bool> {
        let (process, mut input, mut output) = match self.process.take() {
            Some(running) => running,
            None => GitProcess::start(git_command(top).args(["check-attr", "--stdin", "-z", "filter"]))?,
        };
        input.write_all(format!("{}\0", paths::with_slashes(file.strip_prefix(top).unwrap_or(file))).as_bytes())?;
        // The answer has the path, the attribute and its value.
        let value = (&mut output).split(0).nth(2).ok_or(io::ErrorKind::UnexpectedEof)??;
        self.process = Some((process, input, output));
        Ok(!matches!(&value[..], b"unspecified" | b"unset"))
    }
}
