//! Sends the writes of one stage.

use futures::{StreamExt, stream};

use super::plan::Batch;
use super::target::Target;
use crate::reconcile::{RegistryFailure, Writer};
use crate::registry::RegistryError;
use crate::registry::archive::versions::{ReadError, Scan};
use crate::registry::import::write::{Answer, Write};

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
