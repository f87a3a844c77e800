//! Reads many objects with one git process.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{ChildStdin, ChildStdout};
use std::rc::Rc;

use super::GitProcess;

/// The most requests that wait for an answer. They fit into a pipe's buffer, so sending them never blocks.
const MAX_PENDING_REQUESTS: usize = 128;

/// Reads any number of blobs with one process.
pub struct BlobReader {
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
        let (_process, input, output) = GitProcess::start(top, &["cat-file", "--batch"])?;
        Ok(BlobReader { input, output, expected: VecDeque::new(), requested: VecDeque::new(), _process })
    }

    pub fn set_upcoming_objects(&mut self, ids: VecDeque<Rc<str>>) {
        self.expected = ids;
    }

    /// Returns at most `limit` bytes.
    pub fn read(&mut self, id: &str, limit: u64) -> io::Result<Vec<u8>> {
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
        self.read_next_object(limit)?.ok_or(io::ErrorKind::NotFound.into())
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
        self.output.read_line(&mut header)?;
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
