//! Describes how the spec differs from a latest version that it did not register. Reads only.

use super::equality::{self, Baseline};
use crate::compat::diff::{Changes, Content};
use crate::reconcile::Result;
use crate::reconcile::schema::contract::Difference;
use crate::reconcile::schema::{Applied, Target, form_in};
use crate::registry::Stored;
use crate::schema::CanonicalForm;

#[derive(Default)]
pub struct Review {
    pub from_latest: Option<Changes>,
    /// The external changes to the schema that the spec would undo, if they are known.
    pub lost: Option<Changes>,
    pub lost_contract: Difference,
}

/// The differences between the spec and an external latest version, and the external changes that would be lost.
pub async fn review(
    baseline: &Baseline<'_>,
    latest: &Stored,
    contract: &Difference,
    is_ignored: bool,
) -> Result<Review> {
    let target = baseline.target;
    let mut review = Review::default();
    let is_foreign = |applied: &Applied| latest.version > applied.version && baseline.is_pending();
    let base = match &baseline.applied {
        _ if is_ignored => None,
        Some(applied) if is_foreign(applied) => {
            let Some(stored) = target.version(applied.version).await? else { return Ok(review) };
            if !contract.is_empty() {
                review.lost_contract = contract.since(&target.stored_contract(stored.version).await?);
            }
            linked_form(target, &stored).await?
        }
        Some(_) => return Ok(review),
        None => None,
    };
    let Some(theirs) = linked_form(target, latest).await? else { return Ok(review) };
    let ours = equality::linked(target, (*target.form).clone(), &target.as_stored()).await?;
    let diff = target.session.blocking(move || {
        let (their_content, our_content) = (Content::of(&theirs)?, Content::of(&ours)?);
        let lost = base.and_then(|base| match base == theirs {
            // The other client changed only the contract.
            true => Some(Changes::default()),
            false => their_content.changes_that_are_not_in(&Content::of(&base)?, &our_content),
        });
        Some((diff_references(their_content.changes_to(&our_content), &theirs, &ours), lost))
    });
    (review.from_latest, review.lost) =
        diff.await.flatten().map_or((None, None), |(from_latest, lost)| (Some(from_latest), lost));
    Ok(review)
}

async fn linked_form(target: &Target, stored: &Stored) -> Result<Option<CanonicalForm>> {
    match form_in(target, stored).await {
        Some(form) => equality::linked(target, form, stored).await.map(Some),
        None => Ok(None),
    }
}

/// Adds the references that differ to a list of changes.
fn diff_references(mut changes: Changes, from: &CanonicalForm, to: &CanonicalForm) -> Changes {
    let describe = |(name, subject, version): &(String, String, i64)| {
        format!("reference {name:?} to version {version} of {subject:?}")
    };
    changes.added.extend(to.references().difference(from.references()).map(describe));
    changes.removed.extend(from.references().difference(to.references()).map(describe));
    changes
}
