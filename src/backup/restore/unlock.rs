//! Puts back the modes that a restore has changed, if it stops before its first import.

use super::modes::is_note;
use super::plan::Batch;
use super::send::{RestoreError, send};
use super::target::Target;
use crate::backup::contents::Scopes;
use crate::reconcile::Writer;
use crate::registry::archive::model::{IMPORT, READWRITE};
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
            let Write::Mode { scope, mode } = write else { continue };
            // A note that stays has no effect outside a lock.
            if is_note(scope) {
                continue;
            }
            let found = scan.reader.settings(scope).await?.mode;
            if found.as_deref() == Some(IMPORT) && mode.is_none() {
                set_inherited_mode(writer, scan, scope, target).await?;
            } else if found != *mode {
                return Err(RestoreError::NotHeld(write.to_string()));
            }
        }
    }
    Ok(())
}

/// For an account that may set a mode, but not remove one.
async fn set_inherited_mode(
    writer: &Writer,
    scan: Scan<'_>,
    scope: &str,
    target: &mut Target,
) -> Result<(), RestoreError> {
    let mut mode = None;
    for parent in target.lineage(scope).into_iter().filter(|parent| *parent != scope) {
        // A parent that is still locked has no mode to return to either.
        mode = mode.or(scan.reader.settings(parent).await?.mode.filter(|mode| mode != IMPORT));
    }
    let mode = mode.or_else(|| Some(READWRITE.to_owned()));
    let write = Write::Mode { scope: scope.to_owned(), mode: mode.clone() };
    send(writer, scan, &[vec![write.clone()]], false, target).await?;
    if scan.reader.settings(scope).await?.mode == mode { Ok(()) } else { Err(RestoreError::NotHeld(write.to_string())) }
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
