//! Stops producers before the slow reads of a restore. The settings take two requests for each subject, and all that
//! time an empty registry would give the backup's ids to other schemas.

use std::collections::BTreeSet;

use super::plan::{Batch, Options, early_scopes_of, notes_of, plan, scopes_of};
use super::read::read_unlisted;
use super::send::{RestoreError, send};
use super::target::{Method, Target};
use crate::backup::capture::read_scopes;
use crate::backup::contents::Contents;
use crate::reconcile::Writer;
use crate::registry::archive::versions::{ReadError, Scan};
use crate::registry::import::write::Write;

/// Completes a target of which only the versions were read, and protects it as early as possible.
///
/// `target` keeps the modes that were found, so its plan is the one that a dry run shows. That plan includes the
/// protection. Whatever it does not include, as when it is blocked, is undone here.
pub async fn protect_and_read(
    writer: &Writer,
    scan: Scan<'_>,
    wanted: &Contents,
    target: &mut Target,
    options: Options,
) -> Result<(), RestoreError> {
    // Apicurio's protection is a placeholder, which cannot be undone. It must wait for every possible conflict.
    let is_reversible = target.method == Method::ImportMode;
    if !is_reversible {
        read_unlisted(scan, wanted, target).await?;
    }
    let mut known = BTreeSet::new();
    read_more(scan, early_scopes_of(wanted, target), &mut known, target).await?;
    read_more(scan, notes_of(wanted, target), &mut known, target).await?;
    let early = plan(wanted, target, options);
    let lock = if early.is_blocked(options) { Vec::new() } else { early.lock };
    if let Err(error) = send(writer, scan, &lock, false, target).await {
        // After any other error the write may still land, and the next run then needs the notes.
        if matches!(error, RestoreError::Refused { .. }) {
            send(writer, scan, &reversal(&lock, &[], target), true, target).await?;
        }
        return Err(error);
    }

    let read = async {
        if is_reversible {
            read_unlisted(scan, wanted, target).await?;
        }
        read_more(scan, scopes_of(wanted, target), &mut known, target).await?;
        read_more(scan, notes_of(wanted, target), &mut known, target).await
    };
    let read = read.await;
    let whole = plan(wanted, target, options);
    let needed = if read.is_err() || whole.is_blocked(options) { Vec::new() } else { whole.protect };
    let unlock = reversal(&lock, &needed, target);
    send(writer, scan, &unlock, false, target).await?;
    read?;
    target.sent_early = lock.concat();
    expect_modes(scan, &unlock).await
}

/// Reads those of the scopes that are not `known` yet.
async fn read_more(
    scan: Scan<'_>,
    mut scopes: BTreeSet<String>,
    known: &mut BTreeSet<String>,
    target: &mut Target,
) -> Result<(), ReadError> {
    scopes.retain(|scope| known.insert(scope.clone()));
    target.scopes.extend(read_scopes(scan, scopes).await?);
    Ok(())
}

/// The writes that put back the modes which `lock` changed and `kept` does not set.
fn reversal(lock: &[Batch], kept: &[Batch], found: &Target) -> Vec<Batch> {
    let reverse = |write: &Write| match write {
        Write::Mode { scope, .. } if !kept.iter().flatten().any(|other| other == write) => {
            let mode = found.scopes.get(scope).and_then(|settings| settings.mode.clone());
            Some(Write::Mode { scope: scope.clone(), mode })
        }
        _ => None,
    };
    lock.iter().rev().map(|batch| batch.iter().filter_map(reverse).collect()).collect()
}

async fn expect_modes(scan: Scan<'_>, writes: &[Batch]) -> Result<(), RestoreError> {
    for write in writes.iter().flatten() {
        if let Write::Mode { scope, mode } = write
            && scan.reader.settings(scope).await?.mode != *mode
        {
            return Err(RestoreError::NotHeld(write.to_string()));
        }
    }
    Ok(())
}
