//! Stops producers before the slow reads of a restore. The settings take two requests for each subject, and all that
//! time an empty registry would give the backup's ids to other schemas.

use std::collections::BTreeSet;

use super::plan::{Options, early_scopes_of, notes_of, plan, scopes_of};
use super::read::read_unlisted;
use super::send::{RestoreError, send};
use super::target::{Method, Target};
use super::unlock::{reversal, unlock, unlock_after};
use crate::backup::capture::read_scopes;
use crate::backup::contents::Contents;
use crate::reconcile::Writer;
use crate::registry::archive::versions::{ReadError, Scan};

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
        return Err(unlock_after(error, writer, scan, reversal(&lock, &[], &target.scopes), target).await);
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
    unlock(writer, scan, reversal(&lock, &needed, &target.scopes), target).await?;
    read?;
    target.sent_early = lock.concat();
    Ok(())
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
