//! Reads many objects with one git process.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::{Path, PathBuf};
use std::process::{ChildStdin, ChildStdout};
use std::rc::Rc;

use super::process::{GitProcess, git_command};

/// The most requests that wait for an answer. They fit into a pipe's buffer, so sending them never blocks.
const MAX_PENDING_REQUESTS: usize = 128;

/// Reads any number of blobs with one process.
pub struct BlobReader {
    top: PathBuf,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
    /// The ids that will probably be read next, in that order. Git unpacks them while earlier ones are parsed.
    expected: VecDeque<Rc<str>>,
    /// The ids whose answers have not been read yet.
    requested: VecDeque<Rc<str>>,
    _process: GitProcess,
}

impl BlobReader {
    pub fn open(top: &Path) -> io::Result<BlobReader> {
        BlobReader::start(top, /* may_fetch */ true)
    }

    fn start(top: &Path, may_fetch: bool) -> io::Result<BlobReader> {
        let mut git = git_command(top);
        git.args(["cat-file", "--batch"]).envs((!may_fetch).then_some(("GIT_ALLOW_PROTOCOL", "none")));
        let (_process, input, output) = GitProcess::start(&mut git)?;
        let (expected, requested) = Default::default();
        Ok(BlobReader { top: top.to_owned(), input, output, expected, requested, _process })
    }

    pub fn set_upcoming_objects(&mut self, ids: VecDeque<Rc<str>>) {
        self.expected = ids;
    }

    /// Returns at most `limit` bytes.
    pub fn read(&mut self, id: &str, limit: u64) -> io::Result<Vec<u8>> {
        let object = match self.request(id, limit) {
            Ok(object) => object,
            // Git exits at an object that it cannot fetch, which may be another one. Each further try would wait as long.
            Err(_) => {
                *self = BlobReader::start(&self.top, /* may_fetch */ false)?;
                self.request(id, limit)?
            }
        };
        object.ok_or(io::ErrorKind::NotFound.into())
    }

    fn request(&mut self, id: &str, limit: u64) -> io::Result<Option<Vec<u8>>> {
        if self.requested.len() < MAX_PENDING_REQUESTS / 2 {
            let batch: Vec<_> = self.expected.drain(..self.expected.len().min(MAX_PENDING_REQUESTS / 2)).collect();
            self.send_requests(batch)?;
        }
        if !self.requested.iter().any(|requested| **requested == *id) {
            self.send_requests(vec![id.into()])?;
        }

        // Git answers in order, so discard the blobs that were requested before this one.
        while self.requested.pop_front().is_some_and(|next| *next != *id) {
            self.read_next_object(0)?;
        }
        self.read_next_object(limit)
    }

    fn send_requests(&mut self, ids: Vec<Rc<str>>) -> io::Result<()> {
        let lines: String = ids.iter().flat_map(|id| [id, "\n"]).collect();
        self.requested.extend(ids);
        self.input.write_all(lines.as_bytes())
    }

    /// The next answer. None if git does not have the object.
    fn read_next_object(&mut self, limit: u64) -> io::Result<Option<Vec<u8>>> {
        // The header is `<id> <type> <size>`, or `<id> missing`.
        let mut header = String::new();
        if self.output.read_line(&mut header)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let Some(size) = header.split_whitespace().nth(2).and_then(|size| size.parse::<u64>().ok()) else {
            return Ok(None);
        };
        let mut bytes = vec![0; size.min(limit) as usize];
        self.output.read_exact(&mut bytes)?;

        // Skip the rest of the object, and the newline after it.
        io::copy(&mut (&mut self.output).take(size.saturating_sub(limit) + 1), &mut io::sink())?;
        Ok(Some(bytes))
    }
}
