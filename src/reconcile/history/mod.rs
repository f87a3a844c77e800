//! Fetches a subject's live versions, their references and the comparison settings for the engine.
//!
//! A subject's `compatibilityGroup` setting names a metadata property, such as `major`. A candidate is then compared
//! only with the versions that have the same value for it.

pub mod for_policies;
pub mod new_level;
pub mod references;

use std::collections::BTreeMap;

use references::{NamedReference, borrowed, version_of};

use super::connection::version_cache::PLANNED_ID;
use super::{Connection, Result};
use crate::compat::assess::Versions;
use crate::compat::formats::{self, Parsed, Unreadable};
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::verdicts::Past;
use crate::registry::settings::{Settings, next_property};
use crate::registry::{Comparison, Stored};
use crate::schema::{Reading, SchemaId, Subject, Version};

/// Only this many of the newest versions are read. The registry alone checks older ones.
pub const MAX_VERSIONS: usize = 1000;

/// The limit on text read for one subject, newest versions first.
pub const MAX_BYTES: usize = 16 << 20;
/// The limit on text that the operator caches between reconciles.
const CACHED_BYTES: usize = 256 << 10;

/// The limit on the large histories that one plan keeps for its writes. A write reads the rest again.
pub const MAX_BYTES_FOR_WRITES: usize = 64 << 20;

/// The limit on text that is parsed at once. The parsed form is many times larger.
pub(crate) const MAX_PARSED_BYTES: usize = 4 << 20;

/// Fewer versions than this are read by name, because a listing also scans the subjects whose names start with this one.
const MIN_LISTED: usize = 6;

/// The versions of one subject that have been read.
#[derive(Debug, Default)]
pub struct Texts {
    versions: BTreeMap<Version, Stored>,
    /// Whether a listing has lacked a version that it should have had.
    is_unlisted: bool,
}

/// The live versions that a schema is compared with, oldest first.
#[derive(Debug, Default)]
pub struct History {
    /// The subject's `compatibilityPolicy` setting: strict or lenient.
    pub policy: Policy,
    /// Names for versions that have no number in a registry.
    labels: BTreeMap<Version, String>,
    /// Each version, or why it could not be read.
    versions: Vec<(Version, Result<ResolvedVersion, String>)>,
}

/// A version with all its references.
#[derive(Debug)]
struct ResolvedVersion {
    stored: Stored,
    references: Vec<NamedReference>,
}

impl Texts {
    /// Caches the latest version. Clears the cache if it contradicts that version, as after a permanent delete.
    pub fn keep(&mut self, latest: &Stored) {
        let has_other_id = |known: &Stored| known.version == latest.version && known.id != latest.id;
        if self.versions.values().any(|known| known.version > latest.version || has_other_id(known)) {
            self.versions.clear();
        }
        self.versions.insert(latest.version, latest.clone());
    }

    /// Lists the last version in `live` together with the missing ones before it, up to `most` in all. `live` starts with
    /// the subject's first live version.
    pub(crate) async fn list(&mut self, connection: &Connection, subject: &Subject, live: &[Version], most: usize) {
        let is_missing = |version: &Version| !self.versions.contains_key(version);
        let Some(last) = live.last().filter(|last| is_missing(last)) else { return };
        let missing = live.iter().rev().take(most).take_while(|version| is_missing(version)).count();
        let is_assumed = connection.assumed_versions(subject).iter().any(|assumed| assumed.stored.version == *last);
        if missing < MIN_LISTED || self.is_unlisted || is_assumed || self.bytes() >= MAX_BYTES {
            return;
        }
        let listed = connection.list_versions(subject, live, missing).await;
        let wanted = listed.into_iter().filter(|stored| live.binary_search(&stored.version).is_ok());
        self.versions.extend(wanted.map(|stored| (stored.version, stored)));
        self.is_unlisted = !self.versions.contains_key(last);
    }

    /// Leaves out the versions that a dry run has only assumed. The registry may give their numbers to other texts.
    pub fn only_registered(mut self) -> Texts {
        self.versions.retain(|_, stored| stored.id != PLANNED_ID);
        self
    }

    pub fn get(&self, version: Version) -> Option<&Stored> {
        self.versions.get(&version)
    }

    pub fn is_empty(&self) -> bool {
        self.versions.is_empty()
    }

    fn bytes(&self) -> usize {
        self.versions.values().map(|known| known.text.len()).sum()
    }

    /// Drops the oldest versions, until the rest is small enough to keep between reconciles.
    pub fn trim(&mut self) {
        let mut bytes = self.bytes();
        while bytes > CACHED_BYTES
            && let Some((_, oldest)) = self.versions.pop_first()
        {
            bytes -= oldest.text.len();
        }
    }

    /// Takes a large history out of `spare_bytes`, or trims it if those do not suffice.
    pub fn within(mut self, spare_bytes: &mut usize) -> Texts {
        match spare_bytes.checked_sub(self.bytes().saturating_sub(CACHED_BYTES)) {
            Some(rest) => *spare_bytes = rest,
            None => self.trim(),
        }
        self
    }

    pub fn forget(&mut self) {
        *self = Texts::default();
    }
}

/// Reads the given versions, which are listed oldest first, and applies the subject's settings.
pub async fn read_listed(connection: &Connection, subject: &Subject, live: &[Version]) -> Result<History> {
    read_newest(connection, subject, live, live.len()).await
}

/// Like [`read_listed`], for the newest `count` of them.
pub async fn read_newest(
    connection: &Connection,
    subject: &Subject,
    live: &[Version],
    count: usize,
) -> Result<History> {
    let settings = connection.effective_settings(subject).await?;
    let history = read_last(connection, subject, live, count, &mut Texts::default()).await?;
    Ok(history.compared_under(&settings, None, connection.quirks().policy_of_logical()))
}

/// Like [`read_listed`], but reads only the versions that `texts` lacks, and leaves the settings to the caller.
pub(crate) async fn read_versions(
    connection: &Connection,
    subject: &Subject,
    live: &[Version],
    texts: &mut Texts,
) -> Result<History> {
    read_last(connection, subject, live, live.len(), texts).await
}

async fn read_last(
    connection: &Connection,
    subject: &Subject,
    live: &[Version],
    wanted: usize,
    texts: &mut Texts,
) -> Result<History> {
    texts.versions.retain(|version, _| live.contains(version));
    let mut bytes = 0;
    let mut versions = Vec::with_capacity(live.len());
    // Newest first, so that the limits cut off the oldest versions.
    for (count, version) in live.iter().rev().take(wanted).enumerate() {
        let resolved = if count < MAX_VERSIONS && bytes < MAX_BYTES {
            texts.list(connection, subject, &live[..live.len() - count], wanted.min(MAX_VERSIONS) - count).await;
            read_with_references(connection, subject, *version, texts).await?
        } else {
            Err("the version was not read, because the history exceeds the size limit".to_owned())
        };
        bytes += resolved.as_ref().map_or(0, ResolvedVersion::bytes);
        versions.push((*version, resolved));
    }
    versions.reverse();
    Ok(History { versions, ..History::default() })
}

/// One version, from the cache or the registry. None if it is gone or may not be read.
pub async fn stored(
    connection: &Connection,
    subject: &Subject,
    version: Version,
    texts: &mut Texts,
) -> Result<Option<Stored>> {
    if let Some(known) = texts.versions.get(&version) {
        return Ok(Some(known.clone()));
    }
    let stored = match version_of(connection, subject, version).await? {
        Ok(Some(stored)) => stored,
        // A permanent error, such as a denied read, counts like a deleted version.
        Ok(None) | Err(_) => return Ok(None),
    };

    if texts.bytes() < MAX_BYTES {
        texts.versions.insert(version, stored.clone());
    }
    Ok(Some(stored))
}

/// Reads a version and its references. The inner error says why the version cannot be compared.
async fn read_with_references(
    connection: &Connection,
    subject: &Subject,
    version: Version,
    texts: &mut Texts,
) -> Result<Result<ResolvedVersion, String>> {
    let stored = match texts.versions.get(&version) {
        Some(cached) => cached.clone(),
        None => match version_of(connection, subject, version).await? {
            Ok(Some(stored)) => {
                texts.versions.insert(version, stored.clone());
                stored
            }
            Ok(None) => return Ok(Err("the version was deleted while it was being read".to_owned())),
            Err(why) => return Ok(Err(why)),
        },
    };

    match references::resolve(&stored.subject, &stored.references, connection, None).await? {
        Ok(references) => Ok(Ok(ResolvedVersion { stored, references })),
        Err(unresolved) => Ok(Err(unresolved.to_string())),
    }
}

/// Keeps the versions in the next version's compatibility group.
fn keep_group(
    versions: &mut Vec<(Version, Result<ResolvedVersion, String>)>,
    property: &str,
    settings: &Settings,
    metadata: Option<&serde_json::Value>,
) {
    let latest_group = match versions.last() {
        Some((_, Ok(latest))) => latest.group(property),
        // The candidate may inherit any group from an unreadable version.
        Some((_, Err(_))) => return,
        None => None,
    };
    let candidate_group = next_group(settings, property, metadata, latest_group);
    versions.retain(|(_, resolved)| match resolved {
        Ok(resolved) => resolved.group(property) == candidate_group,
        // An unreadable version may be in the group.
        Err(_) => true,
    });
}

/// The compatibility group of a new version with this metadata. Without properties, it inherits the `latest` version's.
pub(crate) fn next_group(
    settings: &Settings,
    property: &str,
    metadata: Option<&serde_json::Value>,
    latest: Option<String>,
) -> Option<String> {
    let own = match metadata {
        Some(metadata) if replaces_properties(metadata) => metadata["properties"][property].as_str().map(str::to_owned),
        _ => latest,
    };
    next_property(settings, property, own)
}

/// Whether metadata replaces the inherited properties. An empty object clears them.
fn replaces_properties(metadata: &serde_json::Value) -> bool {
    metadata.get("properties").is_some() || *metadata == serde_json::json!({})
}

impl ResolvedVersion {
    fn bytes(&self) -> usize {
        self.stored.text.len() + self.references.iter().map(|named| named.stored.text.len()).sum::<usize>()
    }

    fn group(&self, property: &str) -> Option<String> {
        self.stored.properties.get(property).cloned()
    }

    /// Parses the version with its own references. This differs on purpose from Apicurio, which uses the candidate's
    /// references and so misses breaking changes in referenced schemas.
    fn read(&self, profile: &Profile) -> Result<Parsed, Unreadable> {
        formats::read(self.stored.schema_type, &self.stored.text, &borrowed(&self.references), Reading::Stored, profile)
    }
}

impl History {
    /// Builds a history that is not from a registry, from each version's label, schema and references. Numbers them
    /// from 1.
    pub(crate) fn from_versions(versions: impl Iterator<Item = (String, Stored, Vec<NamedReference>)>) -> History {
        let mut history = History::default();
        let numbers = (1..).filter_map(Version::new);
        for (version, (label, stored, references)) in numbers.zip(versions) {
            let resolved = ResolvedVersion { stored: Stored { version, ..stored }, references };
            history.labels.insert(version, label);
            history.versions.push((version, Ok(resolved)));
        }
        history
    }

    /// Applies a subject's policy, and keeps the versions in the compatibility group of a candidate with this metadata.
    /// `of_logical` is the policy that LOGICAL includes.
    pub(crate) fn compared_under(
        mut self,
        settings: &Settings,
        metadata: Option<&serde_json::Value>,
        of_logical: Policy,
    ) -> History {
        let comparison = Comparison::of(settings);
        if let Some(group) = &comparison.group {
            keep_group(&mut self.versions, group, settings, metadata);
        }
        self.policy = match comparison.logical_policy {
            Some(_) => of_logical,
            None if comparison.is_lenient => Policy::Lenient,
            None => Policy::Strict,
        };
        self
    }

    fn find(&self, version: Version) -> Option<&Result<ResolvedVersion, String>> {
        let (_, resolved) = self.versions.iter().find(|(number, _)| *number == version)?;
        Some(resolved)
    }

    /// The direct and indirect references of a version. Empty if it was not read.
    pub(crate) fn references(&self, version: Version) -> &[NamedReference] {
        let Some(Ok(resolved)) = self.find(version) else { return &[] };
        &resolved.references
    }

    /// A history without references.
    #[cfg(test)]
    pub fn of(versions: impl IntoIterator<Item = Stored>) -> History {
        let resolved = |stored: Stored| (stored.version, Ok(ResolvedVersion { stored, references: Vec::new() }));
        History {
            policy: Policy::default(),
            labels: BTreeMap::new(),
            versions: versions.into_iter().map(resolved).collect(),
        }
    }

    /// Keeps the versions before `version`.
    pub fn before(mut self, version: Version) -> History {
        self.versions.retain(|(earlier, _)| *earlier < version);
        self
    }

    /// A cache key: the version numbers and ids.
    pub fn key(&self) -> Vec<(Version, Option<SchemaId>)> {
        let id = |resolved: &Result<ResolvedVersion, String>| resolved.as_ref().ok().map(|resolved| resolved.stored.id);
        self.versions.iter().map(|(version, resolved)| (*version, id(resolved))).collect()
    }

    /// The names among `references` that have another text in the newest version.
    pub fn changed_references<'a>(&self, references: &'a [NamedReference]) -> Vec<&'a str> {
        let Some((_, Ok(newest))) = self.versions.last() else { return Vec::new() };
        let mut changed = Vec::new();
        for new in references {
            if newest.references.iter().any(|old| old.name == new.name && old.stored.text != new.stored.text) {
                changed.push(new.name.as_str());
            }
        }
        changed
    }

    /// A version, if it was read.
    pub fn stored(&self, version: Version) -> Option<&Stored> {
        let Some(Ok(resolved)) = self.find(version) else { return None };
        Some(&resolved.stored)
    }

    /// Parses the versions, and returns them oldest first. The oldest are unreadable if not all fit the memory limit.
    pub fn parse_all(&self, profile: &Profile) -> Vec<Past> {
        let mut bytes = 0;
        let mut parsed = Vec::new();
        for (version, resolved) in self.versions.iter().rev() {
            if let Ok(resolved) = resolved {
                bytes += resolved.stored.text.len();
            }
            if bytes < MAX_PARSED_BYTES {
                parsed.extend(self.parse(*version, profile));
            } else {
                let why = "the versions are too large to be compared with each other".to_owned();
                parsed.push(Past { version: *version, schema: Err(Unreadable::Unsupported(why)) });
            }
        }
        parsed.reverse();
        parsed
    }
}

impl Versions for History {
    fn numbers(&self) -> Vec<Version> {
        self.versions.iter().map(|(version, _)| *version).collect()
    }

    fn text(&self, version: Version) -> Option<&str> {
        self.stored(version).map(|stored| &*stored.text)
    }

    /// Parses one version on demand, which bounds memory.
    fn parse(&self, version: Version, profile: &Profile) -> Option<Past> {
        let schema = match self.find(version)? {
            Ok(resolved) => resolved.read(profile),
            Err(why) => Err(Unreadable::Unsupported(why.clone())),
        };
        Some(Past { version, schema })
    }

    fn name(&self, version: Version) -> String {
        self.labels.get(&version).cloned().unwrap_or_else(|| format!("version {version}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::SchemaType;

    fn stored(version: i64, id: i64) -> Stored {
        Stored {
            subject: "orders-value".into(),
            version: Version::new(version).unwrap(),
            id: SchemaId(id),
            schema_type: SchemaType::Avro,
            text: "\"int\"".into(),
            references: Vec::new(),
            properties: BTreeMap::new(),
        }
    }

    #[test]
    fn version_cache_is_cleared_when_the_latest_version_contradicts_it() {
        let mut texts = Texts::default();
        let mut kept = |latest: Stored| -> Vec<(i64, i64)> {
            texts.keep(&latest);
            texts.versions.values().map(|stored| (stored.version.number(), stored.id.0)).collect()
        };
        assert_eq!(kept(stored(1, 10)), [(1, 10)]);
        assert_eq!(kept(stored(2, 20)), [(1, 10), (2, 20)]);
        assert_eq!(kept(stored(2, 21)), [(2, 21)], "version 2 is another schema now");
        assert_eq!(kept(stored(1, 30)), [(1, 30)], "the subject was made anew");
    }

    #[test]
    fn only_the_newest_versions_of_a_large_history_stay_cached() {
        let mut texts = Texts::default();
        for number in 1..=5 {
            texts.keep(&Stored { text: " ".repeat(CACHED_BYTES / 2).into(), ..stored(number, number) });
        }
        texts.trim();
        assert_eq!(Vec::from_iter(texts.versions.keys().map(|version| version.number())), [4, 5]);
    }

    #[test]
    fn large_histories_are_kept_whole_until_their_shared_limit_is_reached() {
        let large = || {
            let mut texts = Texts::default();
            (1..=3).for_each(|number| {
                texts.keep(&Stored { text: " ".repeat(CACHED_BYTES).into(), ..stored(number, number) })
            });
            texts
        };
        let mut spare_bytes = 3 * CACHED_BYTES;
        assert_eq!([(); 2].map(|()| large().within(&mut spare_bytes).versions.len()), [3, 1]);
    }

    #[test]
    fn only_versions_in_the_latest_compatibility_group_are_compared() {
        let resolved = |version: i64, major: Option<&str>| {
            let properties = major.map(|major| ("major".to_owned(), major.to_owned())).into_iter().collect();
            let stored = Stored { properties, ..stored(version, version) };
            (stored.version, Ok(ResolvedVersion { stored, references: Vec::new() }))
        };
        let numbers = |mut versions: Vec<(Version, Result<ResolvedVersion, String>)>| -> Vec<i64> {
            keep_group(&mut versions, "major", &Settings::new(), None);
            versions.iter().map(|(version, _)| version.number()).collect()
        };
        assert_eq!(numbers(vec![resolved(1, Some("1")), resolved(2, Some("2")), resolved(3, Some("2"))]), [2, 3]);
        assert_eq!(numbers(vec![resolved(1, Some("1")), resolved(2, None)]), [2], "none is a group of its own");
        let unread = (Version::new(1).unwrap(), Err("not read".to_owned()));
        assert_eq!(numbers(vec![unread, resolved(2, Some("2"))]), [1, 2], "what is not known is not passed over");
    }
}
