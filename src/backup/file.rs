//! The backup file: JSON lines in one gzip stream. docs/guides/backup.md specifies it. Pure.

use std::borrow::Cow;
use std::collections::HashSet;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::sync::Arc;

use encoding_rs_io::DecodeReaderBytesBuilder;
use flate2::Compression;
use flate2::bufread::MultiGzDecoder;
use flate2::write::GzEncoder;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use sha2::{Digest, Sha256};

use super::contents::{Contents, Scopes, Summary};
use crate::ids::meaning::DigestCache;
use crate::ids::snapshot::{Snapshot, SnapshotBuilder};
use crate::registry::archive::model::{ArchivedVersion, OwnSettings, digest};
use crate::registry::archive::reader::MAX_VERSIONS;

const FORMAT: &str = "schema-registrar-backup";
const FORMAT_VERSION: u64 = 1;

pub const MAX_FILE_BYTES: usize = 128 << 20;
const MAX_UNPACKED_BYTES: usize = 512 << 20;
/// Twice the limit of a registry's response.
const MAX_LINE_BYTES: usize = 8 << 20;

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

#[derive(Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "camelCase", rename_all_fields = "camelCase")]
enum BackupLine<'a> {
    Header {
        format: Cow<'a, str>,
        format_version: u64,
    },
    Version(ArchivedVersion),
    Settings {
        scope: Cow<'a, str>,
        #[serde(flatten)]
        settings: Cow<'a, OwnSettings>,
    },
    Summary(Cow<'a, Summary>),
    Checksum {
        sha256: String,
    },
}

/// Why a file is refused. Each message follows the file's name.
#[derive(Debug, PartialEq, thiserror::Error)]
pub enum FileError {
    #[error("is empty; use another copy or an older backup")]
    Empty,
    #[error("is not a backup of schema-registrar; name a file that \"schema-registrar backup\" wrote")]
    NotABackup,
    #[error("has format version {0}, and this release reads version {FORMAT_VERSION}; use a newer schema-registrar")]
    Newer(u64),
    #[error("is truncated; use another copy or an older backup")]
    Truncated,
    #[error("is damaged ({0}); use another copy or an older backup")]
    Damaged(String),
    #[error(
        "does not match its checksum, so it was edited or damaged; use the original, with --id or --subject for a part"
    )]
    Edited,
    #[error("is too large: a backup has at most {} MiB, or {} MiB unpacked, and {MAX_VERSIONS} versions", MAX_FILE_BYTES >> 20, MAX_UNPACKED_BYTES >> 20)]
    TooLarge,
    #[error("is too large: line {0} has more than {limit} MiB", limit = MAX_LINE_BYTES >> 20)]
    LineTooLong(usize),
}

/// Compresses each version as it arrives, so that a backup never holds all texts.
pub struct Encoder {
    gzip: GzEncoder<Vec<u8>>,
    hash: Sha256,
    unpacked: usize,
    is_readable: bool,
}

impl Default for Encoder {
    fn default() -> Self {
        let gzip = GzEncoder::new(Vec::new(), Compression::new(2));
        let mut encoder = Encoder { gzip, hash: Sha256::new(), unpacked: 0, is_readable: true };
        encoder.write(&BackupLine::Header { format: FORMAT.into(), format_version: FORMAT_VERSION });
        encoder
    }
}

impl Extend<ArchivedVersion> for Encoder {
    fn extend<I: IntoIterator<Item = ArchivedVersion>>(&mut self, versions: I) {
        versions.into_iter().for_each(|version| self.write(&BackupLine::Version(version)));
    }
}

impl Encoder {
    fn write(&mut self, line: &BackupLine<'_>) {
        let mut bytes = serde_json::to_vec(line).unwrap_or_default();
        bytes.push(b'\n');
        self.hash.update(&bytes);
        self.unpacked += bytes.len();
        self.is_readable = self.is_readable
            && bytes.len() <= MAX_LINE_BYTES
            && self.unpacked <= MAX_UNPACKED_BYTES
            && self.gzip.get_ref().len() <= MAX_FILE_BYTES
            && self.gzip.write_all(&bytes).is_ok();
    }

    /// The file. None if it would exceed a limit of the reader.
    pub fn finish(mut self, scopes: &Scopes, summary: &Summary) -> Option<Vec<u8>> {
        for (scope, settings) in scopes {
            self.write(&BackupLine::Settings { scope: scope.into(), settings: Cow::Borrowed(settings) });
        }
        self.write(&BackupLine::Summary(Cow::Borrowed(summary)));
        self.write(&BackupLine::Checksum { sha256: hexadecimal(&self.hash) });
        self.gzip.finish().ok().filter(|bytes| self.is_readable && bytes.len() <= MAX_FILE_BYTES)
    }
}

fn hexadecimal(hash: &Sha256) -> String {
    hex::encode(hash.clone().finalize())
}

pub fn decode(bytes: &[u8]) -> Result<Contents, FileError> {
    let mut versions = Vec::new();
    let (summary, scopes) = scan(bytes, |version| versions.push(Arc::new(version)))?;
    Ok(Contents { summary, versions, scopes })
}

/// A backup without its texts.
pub struct Outline {
    pub summary: Summary,
    pub scopes: Scopes,
    pub snapshot: Snapshot,
}

pub fn outline(bytes: &[u8], digests: &DigestCache) -> Result<Outline, FileError> {
    let mut builder = SnapshotBuilder::new(digests);
    let (summary, scopes) = scan(bytes, |version| builder.add(&version))?;
    builder.leave_out(summary.ambiguous_ids.iter().flat_map(|ambiguous| &ambiguous.shadowed));
    // Release 0.3.0 did not record which of an id's schemas was served.
    let snapshot = builder.finish(summary.has_contexts).without_ambiguous_ids();
    Ok(Outline { summary, scopes, snapshot })
}

/// Checks a file, and passes on each version. They can be trusted only if the whole file was accepted.
fn scan(bytes: &[u8], mut take: impl FnMut(ArchivedVersion)) -> Result<(Summary, Scopes), FileError> {
    let mut lines = NonBlankLines::new(bytes)?;
    let mut hash = Sha256::new();
    let header = lines.next()?.ok_or(FileError::Empty)?;
    check_header(header)?;
    hash.update(header);

    let (mut summary, mut scopes, mut keys) = (None, Scopes::new(), HashSet::new());
    loop {
        let number = lines.number + 1;
        let invalid = |what: &str| FileError::Damaged(format!("line {number} {what}"));
        let text = lines.next()?.ok_or(FileError::Truncated)?;
        let line = match serde_json::from_slice(text) {
            Ok(line) => line,
            Err(_) => return Err(if lines.next()?.is_none() { FileError::Truncated } else { invalid("is not valid") }),
        };
        if let BackupLine::Checksum { sha256 } = &line {
            if *sha256 != hexadecimal(&hash) || lines.next()?.is_some() {
                return Err(FileError::Edited);
            }
            return Ok((summary.ok_or_else(|| invalid("is not preceded by a summary"))?, scopes));
        }
        hash.update(text);
        match line {
            BackupLine::Version(version) => {
                let range = |lowest| lowest..=i64::from(i32::MAX);
                if !range(1).contains(&version.version) || !range(0).contains(&version.id) {
                    return Err(invalid("has an id or version number that is out of range"));
                }
                if !keys.insert(digest(&(&version.subject, version.version))) {
                    return Err(invalid("repeats a version"));
                }
                take(version);
            }
            BackupLine::Settings { scope, settings } => _ = scopes.insert(scope.into_owned(), settings.into_owned()),
            BackupLine::Summary(found) => summary = Some(found.into_owned()),
            BackupLine::Header { .. } | BackupLine::Checksum { .. } => return Err(invalid("starts a second backup")),
        }
        if keys.len().max(scopes.len()) > MAX_VERSIONS {
            return Err(FileError::TooLarge);
        }
    }
}

/// The header is read leniently, so that a later format is recognised whatever else it changes.
fn check_header(line: &[u8]) -> Result<(), FileError> {
    let header: Value = serde_json::from_slice(line).unwrap_or_default();
    match header["formatVersion"].as_u64().filter(|_| header["format"] == FORMAT) {
        Some(FORMAT_VERSION) => Ok(()),
        Some(newer) if newer > FORMAT_VERSION => Err(FileError::Newer(newer)),
        _ => Err(FileError::NotABackup),
    }
}

/// The lines that are not blank, each ending in one line feed. A browser may have unpacked the file, and git or an
/// editor may have changed its line ends.
struct NonBlankLines<'a> {
    input: Box<dyn BufRead + 'a>,
    line: Vec<u8>,
    number: usize,
    unpacked: usize,
}

impl<'a> NonBlankLines<'a> {
    fn new(bytes: &'a [u8]) -> Result<Self, FileError> {
        if bytes.len() > MAX_FILE_BYTES {
            return Err(FileError::TooLarge);
        }
        let input: Box<dyn BufRead> = if bytes.starts_with(&GZIP_MAGIC) {
            Box::new(BufReader::new(MultiGzDecoder::new(bytes)))
        } else {
            Box::new(BufReader::new(DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(bytes)))
        };
        Ok(NonBlankLines { input, line: Vec::new(), number: 0, unpacked: 0 })
    }

    fn next(&mut self) -> Result<Option<&[u8]>, FileError> {
        loop {
            self.line.clear();
            self.number += 1;
            let read = self.input.by_ref().take(MAX_LINE_BYTES as u64 + 1).read_until(b'\n', &mut self.line);
            let length = read.map_err(|error| match error.kind() {
                io::ErrorKind::UnexpectedEof => FileError::Truncated,
                _ => FileError::Damaged(error.to_string()),
            })?;
            self.unpacked += length;
            if length == 0 {
                return Ok(None);
            }
            if length > MAX_LINE_BYTES {
                return Err(FileError::LineTooLong(self.number));
            }
            // A version and a scope take one line each, and an editor may add a blank one to each.
            if self.unpacked > MAX_UNPACKED_BYTES || self.number > 5 * MAX_VERSIONS {
                return Err(FileError::TooLarge);
            }
            self.line.truncate(self.line.trim_ascii_end().len());
            if !self.line.is_empty() {
                self.line.push(b'\n');
                return Ok(Some(&self.line));
            }
        }
    }
}
