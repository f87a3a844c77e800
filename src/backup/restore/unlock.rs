//! Puts back the modes that a restore has changed, if it stops before its first import.

use super::plan::Batch;
use super::send::{RestoreError, send};
use super::target::Target;
use crate::backup::contents::Scopes;
use crate::reconcile::Writer;
use crate::registry::archive::versions::Scan;
use crate::registry::import::write::Write;

/// The writes that put back the modes which `lock` changed and `kept` does not set.
pub(super) fn reversal(lock: &[Batch], kept: &[Batch], found: &Scopes) -> Vec<Batch> {
    let reverse = |write: &Write| match write {
        Write::Mode { scope, .. } if !kept.iter().flatten().any(|other| other == write) => {
            let mode = found.get(scope).and_then(|settings| settings.mode.clone());
            Some(Write::Mode { scope: scope.clone(), mode })
        }
        _ => None,
    };
    lock.iter().rev().map(|batch| batch.iter().filter_map(reverse).collect()).collect()
}

/// Sends a reversal. Each batch is read back before the next, so that a note outlives the lock that needs it.
pub(super) async fn unlock(
    writer: &Writer,
    scan: Scan<'_>,
    reversal: Vec<Batch>,
    target: &mut Target,
) -> Result<(), RestoreError> {
    for batch in reversal.chunks(1) {
        // A scope that refused the lock refuses its reversal too, and still has its mode.
        send(writer, scan, batch, true, target).await?;
        for write in batch.iter().flatten() {
            if let Write::Mode { scope, mode } = write
                && scan.reader.settings(scope).await?.mode != *mode
            {
                return Err(RestoreError::NotHeld(write.to_string()));
            }
        }
    }
    Ok(())
}

/// Undoes a lock after a refusal. After any other error a write may still land, and the next run then needs the notes.
pub(super) async fn unlock_after(
    error: RestoreError,
    writer: &Writer,
    scan: Scan<'_>,
    reversal: Vec<Batch>,
    target: &mut Target,
) -> RestoreError {
    match error.is_refusal() && unlock(writer, scan, reversal, target).await.is_ok() {
        true => RestoreError::Undone(Box::new(error)),
        false => error,
    }
}
