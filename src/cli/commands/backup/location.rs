//! Reads and writes a backup in a file, a directory or an object store.

use std::fs::File;
use std::io::{ErrorKind, Read, Write};
use std::path::Path;
use std::sync::Arc;

use object_store::local::LocalFileSystem;

use super::missing::{Decision, Selection, UndecidedIds};
use crate::backup::capture::Backup;
use crate::backup::contents::Contents;
use crate::backup::file::{self, MAX_FILE_BYTES};
use crate::backup::store::assemble::assemble;
use crate::backup::store::connect::{Address, OpenedStore, connect};
use crate::backup::store::error::StoreError;
use crate::backup::store::followed::SeriesSoFar;
use crate::backup::store::keys::Identity;
use crate::backup::store::series::{MANUAL_WRITER, SUFFIX, Series};
use crate::cli::output::message_line;
use crate::cli::output::print_diagnostic;
use crate::ids::set::IdSet;
use crate::ids::timeline::Record;
use crate::repository::error::CommandError;

#[derive(clap::Args, Debug)]
#[command(next_help_heading = "Object store")]
pub struct StoreFlags {
    /// The URL of an S3-compatible server. Keys come from the usual variables, such as $AWS_ACCESS_KEY_ID, and a
    /// private CA from the file that $AWS_CA_BUNDLE names.
    #[arg(long, value_name = "URL")]
    endpoint: Option<String>,
    /// The bucket's region. Default: $AWS_REGION, or us-east-1.
    #[arg(long, value_name = "NAME")]
    region: Option<String>,
}

pub enum Location {
    File(String),
    /// One object of a store.
    Object(Series),
    Prefix(Series),
}

impl From<StoreError> for CommandError {
    fn from(error: StoreError) -> Self {
        CommandError::Usage(error.to_string())
    }
}

impl StoreFlags {
    pub fn resolve_location(&self, name: &str) -> Result<Location, CommandError> {
        if name.contains("://") {
            let address = Address { url: name, endpoint: self.endpoint.as_deref(), region: self.region.as_deref() };
            // The URL is not repeated, because it may be refused for holding a password.
            let opened = connect(&address, &Identity::Own, false);
            let series = Series(opened.map_err(|error| CommandError::Usage(format!("cannot use the store: {error}")))?);
            return Ok(if name.ends_with(SUFFIX) { Location::Object(series) } else { Location::Prefix(series) });
        }
        if !Path::new(name).is_dir() {
            return match name.ends_with('/') {
                true => Err(CommandError::for_file(name, "no such directory; create it, or name a file")),
                false => Ok(Location::File(name.to_owned())),
            };
        }
        let store = LocalFileSystem::new_with_prefix(name).map_err(|error| CommandError::for_file(name, error))?;
        let root = name.trim_end_matches('/').to_owned();
        Ok(Location::Prefix(Series(OpenedStore::new(Arc::new(store.with_fsync(true)), root, Default::default()))))
    }
}

/// What a file, an object or a prefix stands for.
pub struct LoadedBackup {
    pub contents: Contents,
    /// The file, or the backup to return to.
    pub location: String,
    pub undecided: UndecidedIds,
    pub is_newest_damaged: bool,
    /// The deleted ids that the registry must not issue again.
    pub unlisted: Vec<Record>,
}

impl Location {
    /// Prints what the user should know about the other backups of a prefix.
    pub async fn load(&self, selection: Selection<'_>) -> Result<LoadedBackup, CommandError> {
        let (bytes, location) = match self {
            Location::File(name) => {
                let bytes =
                    read_backup_file(name)?.ok_or_else(|| CommandError::for_file(name, "no such file or directory"))?;
                (bytes, name.clone())
            }
            Location::Object(series) => (series.read(&series.0.path).await?, series.prefix()),
            Location::Prefix(series) => {
                let followed = SeriesSoFar::read(series).await?;
                let skips = selection.decision == Some(Decision::Skip);
                let assembled = assemble(series, &followed, |record| selection.includes(record), skips).await?;
                assembled
                    .notes
                    .iter()
                    .for_each(|note| print_diagnostic(&format!("schema-registrar: {}", message_line(note))));
                let undecided = UndecidedIds::of(series, &followed, selection);
                return Ok(LoadedBackup {
                    contents: assembled.contents.with_unrecorded_gaps(),
                    location: assembled.location,
                    undecided,
                    is_newest_damaged: followed.newest_error().is_some(),
                    unlisted: followed.timeline.records().filter(|record| record.is_unlisted()).cloned().collect(),
                });
            }
        };
        let contents = file::decode(&bytes).map_err(|error| CommandError::Usage(format!("{location} {error}")))?;
        Ok(LoadedBackup {
            contents: contents.with_unrecorded_gaps(),
            location,
            undecided: UndecidedIds::default(),
            is_newest_damaged: false,
            unlisted: Vec::new(),
        })
    }

    /// The backups that a new one would follow. Fails early if it could not be stored here.
    pub async fn earlier_backups(&self) -> Result<SeriesSoFar, CommandError> {
        match self {
            Location::File(_) => Ok(SeriesSoFar::new(None, Arc::default())),
            Location::Object(series) => Err(CommandError::Usage(format!(
                "--to {} names one object; name a prefix, under which each backup gets its own name",
                series.prefix()
            ))),
            Location::Prefix(series) => Ok(SeriesSoFar::read(series).await?),
        }
    }

    /// Stores a backup whole or not at all. Returns its location, and false if a prefix had the same content already.
    pub async fn store_backup(&self, backup: &Backup, earlier: &SeriesSoFar) -> Result<(String, bool), CommandError> {
        match self {
            Location::File(name) => replace_backup_file(name, &backup.bytes, earlier).map(|()| (name.clone(), true)),
            Location::Object(series) | Location::Prefix(series) => {
                let (name, is_new) = series.add(backup, MANUAL_WRITER, &earlier.digests).await?;
                Ok((series.location(&name), is_new))
            }
        }
    }
}

/// At most one byte more than a backup may have. None if the file does not exist.
fn read_backup_file(name: &str) -> Result<Option<Vec<u8>>, CommandError> {
    let mut bytes = Vec::new();
    match File::open(name).and_then(|file| file.take(MAX_FILE_BYTES as u64 + 1).read_to_end(&mut bytes)) {
        Ok(_) => Ok(Some(bytes)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        Err(error) => Err(CommandError::for_file(name, format!("cannot read it: {error}"))),
    }
}

/// Replaces a file only if it is a backup whose ids the new one also has, or declares as deleted.
fn replace_backup_file(name: &str, bytes: &[u8], followed: &SeriesSoFar) -> Result<(), CommandError> {
    let refuse = |why: String| {
        CommandError::for_file(name, format!("{why}, so it is not replaced; name another file, or a directory"))
    };
    // A link is followed, so that its target is replaced.
    let path = &dunce::canonicalize(name).unwrap_or_else(|_| name.into());
    if path.exists() && !path.is_file() {
        return Err(refuse("is not a regular file".to_owned()));
    }
    if let Some(existing) = read_backup_file(name)?.filter(|existing| !existing.is_empty()) {
        let outline =
            |bytes| file::outline(bytes, &followed.digests).map_err(|_| refuse("is not a readable backup".to_owned()));
        let (earlier, new) = (outline(&existing)?, outline(bytes)?);
        let deleted = new.summary.ledger.unwrap_or_default().deleted_ids;
        let lost: IdSet = new.snapshot.lacks_of(&earlier.snapshot).filter(|id| !deleted.contains(*id)).collect();
        if !lost.is_empty() {
            return Err(refuse(format!("has {} ids that the new backup lacks", lost.count())));
        }
    }
    let write = || -> std::io::Result<()> {
        let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
        std::fs::create_dir_all(directory)?;
        let mut temporary = tempfile::NamedTempFile::new_in(directory)?;
        temporary.write_all(bytes)?;
        temporary.as_file().sync_all()?;
        temporary.persist(path)?;
        File::open(directory)?.sync_all()
    };
    write().map_err(|error| CommandError::for_file(name, format!("cannot write it: {error}")))
}
