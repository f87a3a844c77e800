//! Takes a backup: the versions, the settings of every scope, and the highest ids.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use k8s_openapi::jiff::Timestamp;

use super::ambiguous;
use super::contents::{Scopes, Summary, inherited_configs};
use super::file::Encoder;
use super::gaps;
use crate::ids::meaning::DigestCache;
use crate::ids::snapshot::{Snapshot, SnapshotBuilder};
use crate::ids::timeline::Declarations;
use crate::registry::RegistryError;
use crate::registry::admin::{LEVEL, Section};
use crate::registry::archive::model::{
    ALL_CONTEXTS, ArchivedVersion, GLOBAL, OwnSettings, READONLY_OVERRIDE, READWRITE, digest, id_space, is_subject,
};
use crate::registry::archive::reader::Reader;
use crate::registry::archive::versions::{self, Inventory, ReadError, Scan};
use crate::registry::settings::Settings;

pub struct Backup {
    /// The file.
    pub bytes: Bytes,
    pub summary: Summary,
    pub taken_at: Timestamp,
    /// Equal for two backups of an unchanged registry.
    pub digest: u128,
}

/// A registry that has been read. It becomes a backup once its ids have been compared with the known ones.
pub struct RegistryCapture {
    pub snapshot: Snapshot,
    pub summary: Summary,
    pub taken_at: Timestamp,
    encoder: Encoder,
    scopes: Scopes,
    digest: u128,
}

impl RegistryCapture {
    pub fn into_backup(self, declarations: Declarations) -> Result<Backup, ReadError> {
        let RegistryCapture { mut summary, taken_at, encoder, scopes, digest: content, .. } = self;
        let digest = if declarations == Declarations::default() { content } else { digest(&(content, &declarations)) };
        summary.ledger = Some(declarations);
        let bytes = encoder.finish(&scopes, &summary).ok_or(ReadError::TooLarge)?;
        Ok(Backup { bytes: bytes.into(), summary, taken_at, digest })
    }
}

struct Sink<'a> {
    encoder: Encoder,
    ids: SnapshotBuilder<'a>,
    has_encryption: bool,
}

impl Extend<ArchivedVersion> for Sink<'_> {
    fn extend<I: IntoIterator<Item = ArchivedVersion>>(&mut self, versions: I) {
        self.encoder.extend(versions.into_iter().inspect(|version| {
            self.ids.add(version);
            self.has_encryption |= version.rule_set.as_ref().is_some_and(gaps::encrypts);
        }));
    }
}

/// `release` is that of the registry.
pub async fn capture(
    scan: Scan<'_>,
    release: Option<String>,
    digests: &DigestCache,
) -> Result<RegistryCapture, ReadError> {
    let (reader, taken_at) = (scan.reader, Timestamp::now());
    let sink = || Sink { encoder: Encoder::default(), ids: SnapshotBuilder::new(digests), has_encryption: false };
    let (Sink { encoder, ids, has_encryption }, mut inventory) = versions::read_into(scan, sink).await?;
    let snapshot = ids.finish(reader.has_contexts());
    if let Some(group) = inventory.other_group.take().filter(|_| scan.only.is_none()) {
        return Err(ReadError::OtherGroup(group));
    }
    if let Some((missing, referrer)) = inventory.dangling.iter().find(|(_, referrer)| !referrer.is_deleted) {
        return Err(ReadError::MissingReference { referrer: referrer.key.clone(), missing: missing.clone() });
    }
    let knows_highest_ids = raise_highest_ids(reader, &mut inventory).await?;
    let lacks_other_ids =
        scan.only.is_some() && !knows_highest_ids && !raise_to_other_subjects(scan, &mut inventory).await?;
    let ambiguous_ids = ambiguous::read(reader, &inventory).await?;

    let mut names: BTreeSet<_> = inventory.subjects.keys().cloned().collect();
    if scan.only.is_none() {
        names.insert(GLOBAL.to_owned());
        if reader.has_contexts() {
            names.extend(inventory.highest_ids.keys().cloned().chain(reader.contexts().await?));
            names.insert(ALL_CONTEXTS.to_owned());
        }
        if reader.dialect().listing.lists_subjects_without_versions {
            names.extend(reader.subjects().await?);
        }
    }
    let mut scopes = read_scopes(scan, names).await?;
    let inherited = if scan.only.is_some() { read_inherited(scan, &inventory).await? } else { None };
    let findings = gaps::Findings {
        knows_highest_ids,
        lacks_other_ids,
        has_encryption,
        are_modes_hidden: drop_hidden_modes(reader, &mut scopes).await?,
        lacks_config_route: !reader.dialect().has_native_api() && reader.lacks_route(Section::Config).await?,
        lacks_mode_route: reader.dialect().listing.has_modes && reader.lacks_route(Section::Mode).await?,
        has_versions_without_guids: inventory.count > 0 && !inventory.has_guids,
        has_dangling_references: !inventory.dangling.is_empty(),
    };

    let summary = Summary {
        created_at: format!("{taken_at:.0}"),
        product: reader.dialect().name.to_owned(),
        release,
        has_contexts: reader.has_contexts(),
        only: scan.only.map(<[String]>::to_vec),
        inherited,
        highest_global_id: inventory.highest_global_id,
        subjects: inventory.subjects.len(),
        versions: inventory.count,
        unknown: gaps::of(&reader.dialect(), &findings),
        highest_ids: inventory.highest_ids,
        ambiguous_ids,
        ledger: None,
        accounts_for_earlier: false,
    };
    let content = (&inventory.subjects, &scopes, &summary.highest_ids);
    // The names of stored backups contain this digest, so it must not change for other registries.
    let of_content =
        if summary.ambiguous_ids.is_empty() { digest(&content) } else { digest(&(content, &summary.ambiguous_ids)) };
    let digest = summary.inherited.as_ref().map_or(of_content, |inherited| digest(&(of_content, inherited)));
    Ok(RegistryCapture { snapshot, summary, taken_at, encoder, scopes, digest })
}

/// What the subjects of a part inherit. An account that may read only those subjects gets None.
async fn read_inherited(
    scan: Scan<'_>,
    inventory: &Inventory,
) -> Result<Option<BTreeMap<String, Settings>>, RegistryError> {
    let has_contexts = scan.reader.has_contexts();
    let contexts: BTreeSet<_> = inventory.subjects.keys().map(|subject| id_space(subject, has_contexts)).collect();
    let parents = contexts.iter().copied().chain(has_contexts.then_some(ALL_CONTEXTS)).map(str::to_owned);
    match read_scopes(scan, parents.collect()).await {
        Ok(scopes) => {
            let merging = scan.reader.dialect().quirks.merging;
            Ok(Some(inherited_configs(contexts.into_iter(), &scopes, has_contexts, merging)))
        }
        Err(RegistryError::Forbidden { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

/// Raises the highest ids of a part to those of all subjects, where the registry reports them in no other way. Returns
/// false if the other subjects cannot be read, which may be why only a part is backed up.
async fn raise_to_other_subjects(scan: Scan<'_>, inventory: &mut Inventory) -> Result<bool, ReadError> {
    // Its list of versions has shown them already.
    if scan.reader.dialect().has_native_api() {
        return Ok(true);
    }
    let whole = match versions::read::<Discard>(Scan { only: None, ..scan }).await {
        Ok((_, whole)) => whole,
        Err(
            ReadError::Registry(RegistryError::Forbidden { .. } | RegistryError::SubjectRefused { .. })
            | ReadError::TooLarge,
        ) => {
            return Ok(false);
        }
        Err(error) => return Err(error),
    };
    for (context, highest) in &mut inventory.highest_ids {
        *highest = whole.highest_ids.get(context).copied().unwrap_or_default().max(*highest);
    }
    Ok(true)
}

#[derive(Default)]
struct Discard;

impl Extend<ArchivedVersion> for Discard {
    fn extend<I: IntoIterator<Item = ArchivedVersion>>(&mut self, _: I) {}
}

/// Removes the modes that only repeat a global READONLY_OVERRIDE. Returns whether the registry reported such modes.
async fn drop_hidden_modes(reader: &Reader, scopes: &mut Scopes) -> Result<bool, RegistryError> {
    let mut narrower: Vec<_> = scopes.iter_mut().filter(|(name, _)| *name != GLOBAL).map(|(_, own)| own).collect();
    let has_override = narrower.iter().any(|own| own.mode.as_deref() == Some(READONLY_OVERRIDE));
    if !has_override || !reader.hides_modes().await? {
        return Ok(false);
    }
    narrower.iter_mut().for_each(|own| own.mode = None);
    scopes.retain(|_, own| *own != OwnSettings::default());
    Ok(true)
}

/// Adds the ids that were permanently deleted. Returns whether the registry reports them.
pub async fn raise_highest_ids(reader: &Reader, inventory: &mut Inventory) -> Result<bool, RegistryError> {
    let mut is_reported = !inventory.highest_ids.is_empty();
    for (context, highest) in &mut inventory.highest_ids {
        match reader.highest_id(context, *highest).await? {
            Some(reported) => *highest = reported.max(*highest),
            None => is_reported = false,
        }
    }
    Ok(is_reported)
}

/// The own settings of those of these scopes that have any.
pub async fn read_scopes(scan: Scan<'_>, names: BTreeSet<String>) -> Result<Scopes, RegistryError> {
    let (total, mut done, mut scopes) = (names.len(), 0, Scopes::new());
    let mut all = stream::iter(names).map(|name| read_scope(scan.reader, name)).buffer_unordered(scan.lanes);
    while let Some((name, settings)) = all.try_next().await? {
        if settings != OwnSettings::default() {
            scopes.insert(name, settings);
        }
        done += 1;
        (scan.progress)(done, total);
    }
    Ok(scopes)
}

async fn read_scope(reader: &Reader, name: String) -> Result<(String, OwnSettings), RegistryError> {
    let mut settings = match reader.dialect().has_native_api() && is_subject(&name) {
        true => reader.artifact_settings(&name).await?,
        false => reader.settings(&name).await?,
    };
    // This scope reads as the defaults while nothing is set.
    if name == ALL_CONTEXTS {
        settings.mode.take_if(|mode| mode == READWRITE);
        if settings.config.len() == 1 {
            settings.config.retain(|key, value| key != LEVEL || value != "BACKWARD");
        }
    }
    Ok((name, settings))
}
