//! Reads the target, and carries out a plan stage by stage. A write counts only once it has been read back.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, TryStreamExt, stream};

use super::plan::{Batch, Options, Plan, notes_of, plan, scopes_of};
use super::target::{Method, Target};
use crate::backup::ambiguous;
use crate::backup::capture::{raise_highest_ids, read_scopes};
use crate::backup::contents::Contents;
use crate::reconcile::{Connection, RegistryFailure, Writer};
use crate::registry::RegistryError;
use crate::registry::archive::model::Archived;
use crate::registry::archive::versions::{self, Inventory, ReadError, Scan};
use crate::registry::import::write::{Answer, Write};
use crate::registry::products::IdWithoutVersion;

/// How often a stage is sent. A node that lags does not show the first attempt at once.
const ATTEMPTS: usize = 3;
const PAUSE: Duration = Duration::from_secs(1);
/// Ends a restore whose stages another client keeps undoing.
const MAX_STAGES: usize = 15;

#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("cannot {write}: {}", .failure.message)]
    Failed { write: String, failure: RegistryFailure },
    #[error("the registry refuses to {write}: {why}")]
    Refused { write: String, why: String },
    #[error("the registry accepted the request to {write}, but stored the schema under id {id}")]
    OtherId { write: String, id: i64 },
    #[error("the registry accepted the request to {0}, but does not show the result")]
    NotHeld(String),
}

impl From<RegistryError> for RestoreError {
    fn from(error: RegistryError) -> Self {
        RestoreError::Read(error.into())
    }
}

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
        highest_ids: BTreeMap::new(),
        scopes: BTreeMap::new(),
        sent_early: Vec::new(),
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
        let probe = async |version: &Arc<Archived>| match reader.dialect().has_native_api() {
            true => reader.content(Archived::clone(version)).await,
            false => reader.by_id(version).await,
        };
        let found: Vec<_> = stream::iter(unknown.into_values()).map(probe).buffered(scan.lanes).try_collect().await?;
        target.unlisted.extend(found.into_iter().flatten().map(Arc::new));
    }
    Ok(())
}

async fn read_versions(scan: Scan<'_>, target: &mut Target) -> Result<Inventory, ReadError> {
    target.versions.clear();
    let (versions, mut inventory) = versions::read::<Vec<Archived>>(scan).await?;
    raise_highest_ids(scan.reader, &mut inventory).await?;
    target.is_known_to_store_rules |= versions.iter().any(|version| version.rule_set.is_some());
    target.versions = versions.into_iter().map(Arc::new).collect();
    target.highest_ids = inventory.highest_ids.clone();
    Ok(inventory)
}

/// Adds the settings and notes that a plan needs.
pub async fn read_settings(scan: Scan<'_>, wanted: &Contents, target: &mut Target) -> Result<(), ReadError> {
    target.scopes = read_scopes(scan, scopes_of(wanted, target)).await?;
    target.scopes.extend(read_scopes(scan, notes_of(wanted, target)).await?);
    Ok(())
}

/// Returns the last plan. It has no writes left, unless it is blocked by a conflict that arose meanwhile.
pub async fn apply(
    writer: &Writer,
    scan: Scan<'_>,
    wanted: &Contents,
    target: &mut Target,
    options: Options,
) -> Result<Plan, RestoreError> {
    let (mut previous, mut attempts) = (Vec::new(), 0);
    for _ in 0..MAX_STAGES {
        let plan = plan(wanted, target, options);
        let stage = [&plan.protect, &plan.fill, &plan.finish].into_iter().find(|stage| !stage.is_empty());
        let Some(stage) = stage.filter(|_| !plan.is_blocked(options)) else { return Ok(plan) };
        attempts = if *stage == previous { attempts + 1 } else { 1 };
        if attempts > ATTEMPTS {
            break;
        }
        // One rejected version or config does not stop the others. Without its protection, no restore is safe.
        let tolerates_rejections = plan.protect.is_empty() && !plan.fill.is_empty();
        let sent = std::mem::take(&mut target.sent_early);
        let unsent = |batch: &Batch| batch.iter().filter(|write| !sent.contains(write)).cloned().collect();
        send(writer, scan, &stage.iter().map(unsent).collect::<Vec<_>>(), tolerates_rejections, target).await?;
        if attempts > 1 {
            tokio::time::sleep(PAUSE).await;
        }
        read_back(scan, stage, !plan.protect.is_empty(), target).await?;
        previous.clone_from(stage);
    }
    Err(RestoreError::NotHeld(previous.iter().flatten().next().map(Write::to_string).unwrap_or_default()))
}

pub(super) async fn send(
    writer: &Writer,
    scan: Scan<'_>,
    stage: &[Batch],
    tolerates_rejections: bool,
    target: &mut Target,
) -> Result<(), RestoreError> {
    let (total, mut done) = (stage.iter().map(Vec::len).sum(), 0);
    for batch in stage {
        // The first write goes alone: if the registry ignores its id, no other schema has been written.
        let (first, rest) = batch.split_at(batch.len().min(1));
        for writes in [first, rest] {
            let sent = stream::iter(writes).map(async |write| (write, writer.restore(write).await));
            let mut answers = sent.buffer_unordered(scan.lanes);
            while let Some((write, answer)) = answers.next().await {
                // A plan cannot leave out a bundle, so it would only be sent again.
                let is_optional = tolerates_rejections && !matches!(write, Write::Bundle(_));
                let write = write.to_string();
                match answer {
                    Ok(Answer::Accepted) => {}
                    Ok(Answer::Rejected(why)) if is_optional => _ = target.rejections.insert(write, why),
                    Ok(Answer::Rejected(why)) => return Err(RestoreError::Refused { write, why }),
                    Ok(Answer::OtherId(id)) => return Err(RestoreError::OtherId { write, id }),
                    Err(failure) => return Err(RestoreError::Failed { write, failure }),
                }
                done += 1;
                (scan.progress)(done, total);
            }
        }
    }
    Ok(())
}

/// `is_protection` also reads the versions that other clients registered until they were stopped.
async fn read_back(
    scan: Scan<'_>,
    stage: &[Batch],
    is_protection: bool,
    target: &mut Target,
) -> Result<(), RestoreError> {
    let (mut scopes, mut has_versions) = (BTreeSet::new(), is_protection);
    for write in stage.iter().flatten() {
        match write {
            Write::Mode { scope, .. } | Write::Config { scope, .. } => _ = scopes.insert(scope.clone()),
            Write::Import(_) | Write::SoftDelete(_) | Write::Bundle(_) => has_versions = true,
        }
    }
    if has_versions {
        read_versions(scan, target).await?;
    }
    target.scopes.retain(|scope, _| !scopes.contains(scope));
    target.scopes.extend(read_scopes(scan, scopes).await?);
    Ok(())
}
