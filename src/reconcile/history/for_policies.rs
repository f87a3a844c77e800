//! Reads the versions that policies compare with. Unlike a level, they count soft-deleted versions and every
//! compatibility group.
//!
//! `Version` is a text with its imports and field tags, while `schema::Version` is only a number. `PriorVersions::gap`
//! says why some versions are unknown.

use std::collections::BTreeSet;

use super::references::{self, NamedReference};
use super::{MAX_BYTES, MAX_VERSIONS, Texts, stored};
use crate::policy::{FieldTags, Import, PolicyScope, PriorVersions, Version, tags_of};
use crate::reconcile::{Connection, Result};
use crate::registry::{Stored, StoredReference};
use crate::schema::{self, Subject};

/// Reads as many versions of one subject as the policies in `scope` need.
pub struct PastReader<'a> {
    pub connection: &'a Connection,
    pub subject: &'a Subject,
    pub scope: &'a PolicyScope,
    pub texts: &'a mut Texts,
}

/// The version numbers of a subject.
struct VersionNumbers {
    live: BTreeSet<i64>,
    /// Includes the soft-deleted versions.
    all: BTreeSet<i64>,
}

impl VersionNumbers {
    fn only_live(live: BTreeSet<i64>) -> VersionNumbers {
        VersionNumbers { all: live.clone(), live }
    }
}

impl PastReader<'_> {
    /// Reads the versions that a new version would follow. `latest` is the latest live version.
    pub async fn before_next(&mut self, latest: Option<schema::Version>) -> Result<PriorVersions> {
        let latest = latest.map(schema::Version::number);
        let mut numbers = match latest {
            Some(latest) if !self.scope.compares_versions() => VersionNumbers::only_live(BTreeSet::from([latest])),
            _ => self.list_versions().await?,
        };
        numbers.all.extend(latest);

        // Without a live version, the new one follows the newest soft-deleted one.
        let previous = latest.or(numbers.all.last().copied());
        self.read(previous, &numbers).await
    }

    /// The live versions before `version`.
    pub async fn before(&mut self, version: schema::Version) -> Result<PriorVersions> {
        if !self.scope.compares_versions() {
            return Ok(PriorVersions::default());
        }
        let live = self.connection.versions(self.subject).await?.into_iter().filter(|other| *other < version);
        let live: BTreeSet<_> = live.map(schema::Version::number).collect();
        let previous = live.last().copied();
        self.read(previous, &VersionNumbers::only_live(live)).await
    }

    async fn list_versions(&self) -> Result<VersionNumbers> {
        let live = self.connection.versions(self.subject).await?;
        let mut numbers = VersionNumbers::only_live(live.into_iter().map(schema::Version::number).collect());
        numbers.all.extend(self.connection.versions_with_deleted(self.subject).await?);
        Ok(numbers)
    }

    /// Reads `previous` and any later versions, newest first. Reads older ones only if a policy needs all versions.
    async fn read(&mut self, previous: Option<i64>, numbers: &VersionNumbers) -> Result<PriorVersions> {
        let needs_all = self.scope.needs_all_versions();
        let needed = numbers.all.iter().rev().copied().filter(|number| needs_all || Some(*number) >= previous);

        let mut past = PriorVersions::default();
        let mut bytes = 0;
        for (count, number) in needed.enumerate() {
            if count >= MAX_VERSIONS || bytes >= MAX_BYTES {
                past.gap = Some(format!("version {number} is beyond the size limit of a history"));
                break;
            }

            let version = if numbers.live.contains(&number) {
                let with_tags = Some(number) == previous;
                self.read_live(number, with_tags).await?
            } else {
                self.read_soft_deleted(number).await?
            };
            let Some(version) = version else {
                past.gap = Some(format!("version {number} cannot be read"));
                continue;
            };

            bytes += text_bytes(&version);
            match previous {
                Some(previous) if number < previous => past.older.push(version),
                Some(previous) if number == previous => past.previous = Some(version),
                // Newer than `previous`, such as a soft-deleted version that producers may still write.
                _ => past.rivals.push(version),
            }
        }
        Ok(past)
    }

    async fn read_live(&mut self, number: i64, with_tags: bool) -> Result<Option<Version>> {
        let Some(version) = schema::Version::new(number) else { return Ok(None) };
        let Some(stored) = stored(self.connection, self.subject, version, self.texts).await? else { return Ok(None) };
        self.live(&stored, with_tags).await.map(Some)
    }

    async fn read_soft_deleted(&self, number: i64) -> Result<Option<Version>> {
        if schema::Version::new(number).is_none() {
            return Ok(None);
        }
        let Some(archived) = self.connection.archived(self.subject, number).await? else { return Ok(None) };
        let tags = tags_of(archived.metadata.as_ref());
        let Some(stored) = archived.into_stored() else { return Ok(None) };
        let name = format!("the soft-deleted version {number}");
        Ok(Some(Version { name, tags, ..with_imports(&stored, self.connection).await? }))
    }

    /// Adds the imports to a live version. Its tags take another request, so they are read only if `with_tags` is set
    /// and a rule needs them.
    pub async fn live(&self, stored: &Stored, with_tags: bool) -> Result<Version> {
        let tags = if with_tags && self.scope.has_tags_rule() {
            let contract = self.connection.contract(self.subject, stored.version).await?;
            tags_of(contract.get("metadata"))
        } else {
            FieldTags::new()
        };
        Ok(Version { tags, ..with_imports(stored, self.connection).await? })
    }
}

/// The size of a version's text and the texts of its imports.
fn text_bytes(version: &Version) -> usize {
    let imported = version.imports.iter().filter_map(|import| import.text.as_ref());
    version.text.len() + imported.map(|text| text.len()).sum::<usize>()
}

/// Fetches the references of a version, and converts it for policies, without tags.
pub async fn with_imports(stored: &Stored, connection: &Connection) -> Result<Version> {
    match references::resolve(&stored.subject, &stored.references, connection, None).await? {
        Ok(references) => Ok(policy_version(stored, &references)),
        // Policies see the failure as imports without a text.
        Err(_) => {
            let imports = stored.references.iter().map(unread_import).collect();
            Ok(Version { imports, ..policy_version(stored, &[]) })
        }
    }
}

/// Converts a version and its fetched references for policies, without tags.
pub fn policy_version(stored: &Stored, references: &[NamedReference]) -> Version {
    Version {
        name: format!("version {}", stored.version),
        schema_type: stored.schema_type,
        text: stored.text.clone(),
        is_from_idl: false,
        imports: references.iter().map(fetched_import).collect(),
        tags: FieldTags::new(),
    }
}

fn fetched_import(NamedReference { name, stored }: &NamedReference) -> Import {
    let subject = Subject::strip_default_context(&stored.subject);
    Import { name: name.clone(), subject: subject.to_owned(), text: Some(stored.text.clone()) }
}

fn unread_import(reference: &StoredReference) -> Import {
    Import { name: reference.name.clone(), subject: reference.subject.clone(), text: None }
}
