//! Lists, reads, adds and prunes the backups of a prefix.

use std::sync::Arc;

use futures::TryStreamExt;
use k8s_openapi::jiff::civil::DateTime;
use k8s_openapi::jiff::tz::TimeZone;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use object_store::path::Path;
use object_store::{ObjectStoreExt, PutResult};

use super::connect::OpenedStore;
use super::error::{MAX_OBJECTS, StoreError, is_about_checksums, is_bad_request};
use crate::backup::capture::Backup;
use crate::backup::contents::Contents;
use crate::backup::file::{self, FileError, MAX_FILE_BYTES, Outline};
use crate::ids::meaning::DigestCache;
use crate::ids::snapshot::Snapshot;

pub const SUFFIX: &str = ".jsonl.gz";
/// The writer in the names of the command line's backups. No operator prunes them.
pub const MANUAL_WRITER: &str = "manual";
const TIME_FORMAT: &str = "%Y%m%dT%H%M%S%.3fZ";
/// How far the clocks of two writers may differ.
const MAX_SKEW: SignedDuration = SignedDuration::from_mins(10);
/// The name of a backup in a series: its time, its content's digest and its writer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Name {
    pub taken_at: Timestamp,
    digest: String,
    writer: String,
}

impl Name {
    fn of(backup: &Backup, writer: &str) -> Name {
        let taken_at = Timestamp::from_millisecond(backup.taken_at.as_millisecond()).unwrap_or(backup.taken_at);
        Name { taken_at, digest: format!("{:016x}", backup.digest >> 64), writer: writer.to_owned() }
    }

    fn parse(file: &str) -> Option<Name> {
        let (time, rest) = file.strip_suffix(SUFFIX)?.split_once('-')?;
        let (digest, writer) = rest.split_once('-')?;
        let taken_at = TimeZone::UTC.to_timestamp(DateTime::strptime(TIME_FORMAT, time).ok()?).ok()?;
        Some(Name { taken_at, digest: digest.to_owned(), writer: writer.to_owned() }).filter(|name| name.file() == file)
    }

    /// Identifies the registry resource that wrote it. None for the command line.
    pub fn resource(&self) -> Option<&str> {
        Some(self.writer.as_str()).filter(|writer| *writer != MANUAL_WRITER)
    }

    fn file(&self) -> String {
        format!("{}-{}-{}{SUFFIX}", self.taken_at.strftime(TIME_FORMAT), self.digest, self.writer)
    }
}

pub struct Series(pub OpenedStore);

impl Series {
    fn path(&self, name: &Name) -> Path {
        self.0.path.clone().join(name.file())
    }

    pub fn location(&self, name: &Name) -> String {
        self.location_of(&self.path(name))
    }

    pub fn prefix(&self) -> String {
        self.location_of(&self.0.path)
    }

    fn location_of(&self, path: &Path) -> String {
        format!("{}/{path}", self.0.root).trim_end_matches('/').to_owned()
    }

    fn failed(&self, action: &'static str, path: &Path) -> impl FnOnce(object_store::Error) -> StoreError + use<> {
        // The first request is for the URL's own path. Once that has succeeded, the credentials are not missing.
        let (location, advice) = (self.location_of(path), self.0.advice.filter(|_| *path == self.0.path));
        move |source| StoreError::Request { action, location, source: Box::new(source), advice }
    }

    /// The backups directly under the prefix, oldest first.
    pub async fn names(&self) -> Result<Vec<Name>, StoreError> {
        let (prefix, mut names, mut count) = (&self.0.path, Vec::new(), 0);
        let mut objects = self.0.store.list(Some(prefix));
        while let Some(object) = objects.try_next().await.map_err(self.failed("list", prefix))? {
            let name = object.location.filename().and_then(Name::parse);
            names.extend(name.filter(|name| self.path(name) == object.location));
            count += 1;
            if count > MAX_OBJECTS {
                return Err(StoreError::Crowded(self.prefix()));
            }
        }
        names.sort();
        Ok(names)
    }

    pub async fn read(&self, path: &Path) -> Result<Vec<u8>, StoreError> {
        let object = self.0.store.get(path).await.map_err(self.failed("read", path))?;
        if object.meta.size > MAX_FILE_BYTES as u64 {
            return Err(StoreError::File { location: self.location_of(path), source: FileError::TooLarge });
        }
        Ok(object.bytes().await.map_err(self.failed("read", path))?.into())
    }

    /// Compares an object piece by piece, so that no second copy of it is in memory.
    async fn has_bytes(&self, path: &Path, mut expected: &[u8]) -> Result<bool, StoreError> {
        let mut pieces = self.0.store.get(path).await.map_err(self.failed("read", path))?.into_stream();
        while let Some(piece) = pieces.try_next().await.map_err(self.failed("read", path))? {
            let Some(rest) = expected.strip_prefix(&piece[..]) else { return Ok(false) };
            expected = rest;
        }
        Ok(expected.is_empty())
    }

    pub async fn contents(&self, name: &Name) -> Result<Contents, StoreError> {
        let bytes = self.read(&self.path(name)).await?;
        file::decode(&bytes).map_err(|source| StoreError::File { location: self.location(name), source })
    }

    /// The inner error is that of a damaged file.
    pub async fn outline(
        &self,
        name: &Name,
        digests: &Arc<DigestCache>,
    ) -> Result<Result<Outline, FileError>, StoreError> {
        let bytes = match self.read(&self.path(name)).await {
            Err(StoreError::File { source, .. }) => return Ok(Err(source)),
            bytes => bytes?,
        };
        let digests = digests.clone();
        let scanned = tokio::task::spawn_blocking(move || file::outline(&bytes, &digests)).await;
        Ok(scanned.unwrap_or_else(|error| Err(FileError::Damaged(error.to_string()))))
    }

    /// Adds a backup and reads it back, unless the newest one of this writer is intact and has the same content.
    /// Returns the name, and whether it is new.
    pub async fn add(
        &self,
        backup: &Backup,
        writer: &str,
        digests: &Arc<DigestCache>,
    ) -> Result<(Name, bool), StoreError> {
        let mut name = Name::of(backup, writer);
        let names = self.names().await?;
        if let Some(own) = names.iter().rfind(|name| name.writer == writer)
            && own.digest == name.digest
            && matches!(self.outline(own, digests).await, Ok(Ok(_)))
        {
            return Ok((own.clone(), false));
        }
        // The order must hold even if a clock was set back, or differs a little from that of another writer.
        let precedes =
            |other: &&Name| other.writer == writer || other.taken_at.duration_since(name.taken_at) < MAX_SKEW;
        if let Some(previous) = names.iter().rfind(precedes) {
            let next = Timestamp::from_millisecond(previous.taken_at.as_millisecond() + 1);
            name.taken_at = name.taken_at.max(next.unwrap_or(name.taken_at));
        }
        let path = self.path(&name);
        self.upload(&path, backup).await.map_err(self.failed("write", &path))?;
        if !self.has_bytes(&path, &backup.bytes).await? {
            return Err(StoreError::NotHeld(self.location(&name)));
        }
        Ok((name, true))
    }

    async fn upload(&self, path: &Path, backup: &Backup) -> object_store::Result<PutResult> {
        let first = match self.0.store.put(path, backup.bytes.clone().into()).await {
            Err(error) if is_bad_request(&error) => error,
            result => return result,
        };
        let Some(store) = &self.0.with_checksums else { return Err(first) };
        // Stores word their demand for a checksum differently, so every bad request is tried again.
        let second = store.put(path, backup.bytes.clone().into()).await;
        second.map_err(|second| if is_about_checksums(&first) { second } else { first })
    }

    /// The ids of a backup. None if it is damaged, of a newer format or archived.
    async fn ids(&self, name: &Name, digests: &Arc<DigestCache>) -> Result<Option<Snapshot>, StoreError> {
        match self.outline(name, digests).await {
            Err(error) if error.is_archived() => Ok(None),
            outline => Ok(outline?.ok().map(|outline| outline.snapshot)),
        }
    }

    /// Deletes this writer's backups beyond the newest `keep`, except each that is the newest to hold some id.
    pub async fn prune(&self, writer: &str, keep: usize, digests: &Arc<DigestCache>) -> Result<(), StoreError> {
        let mut names = self.names().await?;
        names.retain(|name| name.writer == writer);
        let (old, kept) = names.split_at(names.len().saturating_sub(keep.max(1)));
        // Usually the newest backup holds every id, so the others are read only on demand.
        let mut unread = kept.to_vec();
        let mut newer = Snapshot::default();
        for name in old.iter().rev() {
            let Some(candidate) = self.ids(name, digests).await? else { continue };
            while newer.lacks_of(&candidate).next().is_some()
                && let Some(next) = unread.pop()
            {
                newer.merge(self.ids(&next, digests).await?.unwrap_or_default());
            }
            if newer.lacks_of(&candidate).next().is_some() {
                newer.merge(candidate);
            } else {
                let path = self.path(name);
                self.0.store.delete(&path).await.map_err(self.failed("delete", &path))?;
            }
        }
        Ok(())
    }
}
