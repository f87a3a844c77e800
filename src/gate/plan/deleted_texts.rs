//! Finds the files whose text was soft-deleted in the registry, unless a new commit asks for it again. Reads only.

use std::collections::HashMap;

use futures::{StreamExt, TryStreamExt, stream};

use crate::gate::facts::resource::ResourceFacts;
use crate::gate::history::applied::Applied;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::matching::local::local_schema;
use crate::gate::matching::search::deleted_successor;
use crate::reconcile::Connection;
use crate::reconcile::interface::ExpectedAction;
use crate::repository::error::CommandError;
use crate::repository::past::history::{HistoryDepth, never_enough};
use crate::repository::past::revision::{PlacedSchema, Revision, is_same_version};
use crate::repository::resources::resource::ResourceId;

/// The number of subjects that are searched at once.
const CONCURRENCY: usize = 16;

/// Returns the deleted version of each such file among `schemas`. `is_in_order` says that the ref records an ancestor of HEAD.
pub async fn find(
    schemas: &[&PlacedSchema],
    head: &Revision,
    planned: &[ResourceFacts<'_>],
    earlier: &EarlierRuns<'_>,
    is_in_order: bool,
    connection: &Connection,
) -> Result<HashMap<ResourceId, i64>, CommandError> {
    let mut differing = HashMap::new();
    for facts in planned {
        use ExpectedAction::{Blocked, Create, Incompatible, Update};
        if let Some(prediction) = facts.prediction.as_ref().filter(|prediction| !prediction.only_sets_level)
            && matches!(prediction.expected, Create | Update | Incompatible | Blocked)
        {
            differing.insert(facts.resource.id, prediction.expected);
        }
    }
    let mut candidates = Vec::new();
    for placed in schemas {
        let Some(expected) = differing.get(&placed.resource.id) else { continue };
        // Without a last applied commit, the user has said that the missing subjects are new.
        if earlier.applied != Applied::Unknown || *expected != ExpectedAction::Create {
            candidates.push(*placed);
        }
    }

    let search = async |placed: &PlacedSchema| {
        let Ok(local) = local_schema(placed, None, &head.inventory) else { return Ok(None) };
        let version = deleted_successor(connection, &local).await?;
        let version = match version {
            Some(_) if is_in_order && is_brought_back(placed, earlier)? => None,
            version => version,
        };
        Ok::<_, CommandError>(version.map(|version| (placed.resource.id, version)))
    };
    let found: Vec<_> = stream::iter(candidates).map(search).buffered(CONCURRENCY).try_collect().await?;
    Ok(found.into_iter().flatten().collect())
}

/// Whether the applied history had this text and gave it up. Any other commit may be the one that first registered it, as
/// in a repeated job or the merge of a hotfix.
fn is_brought_back(placed: &PlacedSchema, earlier: &EarlierRuns<'_>) -> Result<bool, CommandError> {
    let Some(text) = placed.snapshot() else { return Ok(false) };
    let versions = earlier.last_applied(&[placed], HistoryDepth::Subject, never_enough)?.pop().unwrap_or_default();
    let position = versions.iter().position(|old| is_same_version(&old.snapshot, &text));
    let was_removed =
        earlier.applied_revision()?.is_some_and(|applied| applied.schemas_of_subject(&placed.subject).next().is_none());
    Ok(position.is_some_and(|position| position > 0 || was_removed))
}
