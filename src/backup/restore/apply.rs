//! Carries out a plan stage by stage. A write counts only once it has been read back.

use std::collections::BTreeSet;
use std::time::Duration;

use super::plan::{Batch, Options, Plan, plan};
use super::read::read_versions;
use super::send::{RestoreError, send};
use super::target::Target;
use super::unlock::{reversal, unlock, unlock_after};
use crate::backup::capture::read_scopes;
use crate::backup::contents::Contents;
use crate::reconcile::Writer;
use crate::registry::archive::versions::Scan;
use crate::registry::import::write::Write;

/// How often a stage is sent. A node that lags does not show the first attempt at once.
const ATTEMPTS: usize = 3;
const PAUSE: Duration = Duration::from_secs(1);
/// Ends a restore whose stages another client keeps undoing.
const MAX_STAGES: usize = 15;

pub enum RestoreOutcome {
    /// The last plan. It has no writes left, unless it is blocked by a conflict that arose meanwhile.
    Applied(Plan),
    /// The plan that was blocked before the first import. The modes were put back.
    Undone(Plan),
}

pub async fn apply(
    writer: &Writer,
    scan: Scan<'_>,
    wanted: &Contents,
    target: &mut Target,
    options: Options,
) -> Result<RestoreOutcome, RestoreError> {
    let (found, mut lock) = (target.scopes.clone(), Some(Vec::new()));
    let result = send_stages(writer, scan, wanted, target, options, &mut lock).await;
    match (result, lock.map(|lock| reversal(&lock, &[], &found))) {
        (Ok(plan), Some(reversal)) if plan.is_blocked(options) => {
            unlock(writer, scan, reversal, target).await?;
            Ok(RestoreOutcome::Undone(plan))
        }
        (Err(error), Some(reversal)) => Err(unlock_after(error, writer, scan, reversal, target).await),
        (result, _) => result.map(RestoreOutcome::Applied),
    }
}

/// `lock` collects the writes of the protection. It becomes None with the next stage, from which there is no way back.
async fn send_stages(
    writer: &Writer,
    scan: Scan<'_>,
    wanted: &Contents,
    target: &mut Target,
    options: Options,
    lock: &mut Option<Vec<Batch>>,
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
        lock.take_if(|_| plan.protect.is_empty());
        lock.iter_mut().for_each(|lock| lock.extend_from_slice(stage));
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
            Write::Import(_) | Write::SoftDelete(_) | Write::Bundle(_) | Write::Append(_) => has_versions = true,
        }
    }
    if has_versions {
        read_versions(scan, target).await?;
    }
    target.scopes.retain(|scope, _| !scopes.contains(scope));
    target.scopes.extend(read_scopes(scan, scopes).await?);
    Ok(())
}
