//! Reads the registry that is restored into, or verified.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::{StreamExt, TryStreamExt, stream};

use super::plan::{notes_of, scopes_of};
use super::target::{Method, Target};
use crate::backup::ambiguous;
use crate::backup::capture::{raise_highest_ids, read_scopes};
use crate::backup::contents::Contents;
use crate::reconcile::Connection;
use crate::registry::archive::model::ArchivedVersion;
use crate::registry::archive::versions::{self, Inventory, ReadError, Scan};
use crate::registry::products::IdWithoutVersion;

/// Reads the versions of a registry, and the schemas that it keeps under other wanted ids.
pub async fn read_target(
    connection: &Connection,
    scan: Scan<'_>,
    wanted: &Contents,
    method: Method,
) -> Result<Target, ReadError> {
    let mut target = read_listed(connection, scan, method).await?;
    read_unlisted(scan, wanted, &mut target).await?;
    Ok(target)
}

/// Reads the versions of a registry.
pub async fn read_listed(connection: &Connection, scan: Scan<'_>, method: Method) -> Result<Target, ReadError> {
    let reader = scan.reader;
    let mut target = Target {
        dialect: reader.dialect(),
        method,
        has_contexts: reader.has_contexts(),
        contracts: connection.contracts(),
        is_known_to_store_rules: false,
        versions: Vec::new(),
        unlisted: Vec::new(),
        awaiting_deletion: Default::default(),
        highest_ids: BTreeMap::new(),
        scopes: BTreeMap::new(),
        sent_early: Vec::new(),
        imported: Default::default(),
        rejections: BTreeMap::new(),
    };
    let inventory = read_versions(scan, &mut target).await?;
    let ambiguous_ids = ambiguous::read(reader, &inventory).await?;
    target.unlisted = ambiguous_ids.into_iter().map(|ambiguous| Arc::new(ambiguous.served)).collect();
    Ok(target)
}

/// Adds the schemas that the registry keeps under wanted ids although no version has them.
pub async fn read_unlisted(scan: Scan<'_>, wanted: &Contents, target: &mut Target) -> Result<(), ReadError> {
    let reader = scan.reader;
    // A registry that keeps an id without a version would link an import to it.
    if target.dialect.listing.id_without_version != IdWithoutVersion::Forgotten {
        let index = target.index();
        let unknown = wanted.versions.iter().filter(|version| index.with_id_of(version).is_none());
        let unknown: BTreeMap<_, _> = unknown.map(|version| (version.id, version)).collect();
        let probe = async |version: &Arc<ArchivedVersion>| match reader.dialect().has_native_api() {
            true => reader.content(ArchivedVersion::clone(version)).await,
            false => reader.by_id(version).await,
        };
        let found: Vec<_> = stream::iter(unknown.into_values()).map(probe).buffered(scan.lanes).try_collect().await?;
        target.unlisted.extend(found.into_iter().flatten().map(Arc::new));
    }
    Ok(())
}

pub(super) async fn read_versions(scan: Scan<'_>, target: &mut Target) -> Result<Inventory, ReadError> {
    target.versions.clear();
    let (versions, mut inventory) = versions::read::<Vec<ArchivedVersion>>(scan).await?;
    raise_highest_ids(scan.reader, &mut inventory).await?;
    target.is_known_to_store_rules |= versions.iter().any(|version| version.rule_set.is_some());
    target.versions = versions.into_iter().map(Arc::new).collect();
    target.highest_ids = inventory.highest_ids.clone();
    target.awaiting_deletion = inventory.awaiting_deletion.clone();
    Ok(inventory)
}

/// Adds the settings and notes that a plan needs.
pub async fn read_settings(scan: Scan<'_>, wanted: &Contents, target: &mut Target) -> Result<(), ReadError> {
    target.scopes = read_scopes(scan, scopes_of(wanted, target)).await?;
    target.scopes.extend(read_scopes(scan, notes_of(wanted, target)).await?);
    Ok(())
}
