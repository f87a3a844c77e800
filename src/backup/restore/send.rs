//! Sends the writes of one stage.

use std::cell::OnceCell;
use std::future::ready;

use futures::{StreamExt, stream};

use super::plan::Batch;
use super::target::Target;
use crate::reconcile::{RegistryFailure, Writer};
use crate::registry::RegistryError;
use crate::registry::archive::model::IMPORT;
use crate::registry::archive::versions::{ReadError, Scan};
use crate::registry::import::write::{Answer, Write};

#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error("cannot {write}: {}", .failure)]
    Failed { write: String, failure: RegistryFailure },
    #[error("the registry refuses to {write}: {why}")]
    Refused { write: String, why: String },
    #[error("the registry accepted the request to {write}, but stored the schema under id {id}")]
    OtherId { write: String, id: i64 },
    #[error("the registry accepted the request to {0}, but does not show the result")]
    NotHeld(String),
    /// A refusal before the first import, after which the modes were put back.
    #[error(transparent)]
    Undone(Box<RestoreError>),
}

impl From<RegistryError> for RestoreError {
    fn from(error: RegistryError) -> Self {
        RestoreError::Read(error.into())
    }
}

impl RestoreError {
    /// Whether the registry has decided against a write. After any other error, the write may still land.
    pub(super) fn is_refusal(&self) -> bool {
        matches!(self, RestoreError::Refused { .. } | RestoreError::OtherId { .. } | RestoreError::NotHeld(_))
    }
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
            // The writes in flight are awaited after a refusal, so that none lands after the undo.
            let refusal = OnceCell::new();
            let unsent = stream::iter(writes).take_while(|_| ready(refusal.get().is_none()));
            let sent = unsent.map(async |write| (write, writer.restore(write).await));
            let mut answers = sent.buffer_unordered(scan.lanes);
            while let Some((write, answer)) = answers.next().await {
                match record(write, answer, tolerates_rejections, target) {
                    Err(error) if error.is_refusal() => _ = refusal.set(error),
                    result => result?,
                }
                done += 1;
                (scan.progress)(done, total);
            }
            drop(answers);
            refusal.into_inner().map_or(Ok(()), Err)?;
        }
    }
    Ok(())
}

fn record(
    write: &Write,
    answer: Result<Answer, RegistryFailure>,
    tolerates_rejections: bool,
    target: &mut Target,
) -> Result<(), RestoreError> {
    // A plan cannot leave out a bundle, so it would only be sent again. The version after an appended one would take its number.
    let is_optional = tolerates_rejections && !matches!(write, Write::Bundle(_) | Write::Append(_));
    let needs_lock = corrects_an_import(write, target);
    if let (Write::Import(version), Ok(Answer::Accepted)) = (write, &answer) {
        target.imported.insert(version.key());
    }
    let enters_import = matches!(write, Write::Mode { mode: Some(mode), .. } if mode == IMPORT);
    let advice = target.dialect.import.advice_if_mode_is_refused.filter(|_| enters_import);
    let write = write.to_string();
    match answer {
        Ok(Answer::Accepted) => Ok(()),
        Ok(Answer::Rejected(why) | Answer::Forbidden(why)) if is_optional && !needs_lock => {
            target.rejections.insert(write, why);
            Ok(())
        }
        Ok(Answer::Rejected(why)) => {
            let why = advice.map(|advice| format!("{why}; {advice}")).unwrap_or(why);
            Err(RestoreError::Refused { write, why })
        }
        Ok(Answer::Forbidden(why)) => Err(RestoreError::Refused { write, why }),
        Ok(Answer::OtherId(id)) => Err(RestoreError::OtherId { write, id }),
        Err(failure) => Err(RestoreError::Failed { write, failure }),
    }
}

/// Whether producers get a wrong answer until this write is made. Only the lock tells the next run that it is still due.
fn corrects_an_import(write: &Write, target: &Target) -> bool {
    match write {
        Write::SoftDelete(_) => true,
        Write::Import(twin) => target.versions.contains(twin),
        _ => false,
    }
}
