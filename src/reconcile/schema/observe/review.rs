//! Describes how the spec differs from a latest version that it did not register. Reads only.
//!
//! As in a git merge, `ours` is the schema in the spec, `theirs` is the latest version, and `base` is the version that
//! this resource last applied.

use super::equality::{self, Baseline};
use crate::compat::diff::{Changes, Content};
use crate::reconcile::Result;
use crate::reconcile::common::messages::shell_quote;
use crate::reconcile::connection::id_messages::restore_from_statuses;
use crate::reconcile::schema::contract::Difference;
use crate::reconcile::schema::observed::OtherVersion;
use crate::reconcile::schema::{Observed, Target, form_in};
use crate::registry::Stored;
use crate::registry::segment;
use crate::schema::{CanonicalForm, Version};

#[derive(Default)]
pub struct Review {
    /// The changes from the latest version to the spec, if they are known.
    pub from_latest: Option<Changes>,
    /// The external changes to the schema that the spec would undo, if they are known.
    pub lost: Option<Changes>,
    /// The external changes to the data contract that the spec would undo.
    pub lost_contract: Difference,
}

/// Lists the differences between the spec and the latest version, and the external changes that would be lost.
/// `is_ignored` means that the registry treats the two as one schema despite their differences.
pub async fn review(
    baseline: &Baseline<'_>,
    latest: &Stored,
    contract: &Difference,
    is_ignored: bool,
) -> Result<Review> {
    let target = baseline.target;
    let mut review = Review::default();

    // The last applied version is the common ancestor of the edited spec and the external version.
    let mut base = None;
    if !is_ignored && let Some(applied) = &baseline.applied {
        let have_both_changed = latest.version > applied.version && baseline.is_pending();
        if !have_both_changed {
            return Ok(review);
        }
        let Some(stored) = target.version(applied.version).await? else { return Ok(review) };
        if !contract.is_empty() {
            review.lost_contract = contract.since(&target.stored_contract(stored.version).await?);
        }
        base = linked_form(target, &stored).await?;
    } else if !is_ignored && let Some(previous) = version_before(latest.version, target).await? {
        // A new resource has applied nothing, so the external change is that of the latest version.
        base = linked_form(target, &previous).await?;
    }

    let Some(theirs) = linked_form(target, latest).await? else { return Ok(review) };
    let ours = equality::linked(target, (*target.form).clone(), &target.as_stored()).await?;
    match target.session.blocking(move || diff_schemas(base, theirs, ours)).await.flatten() {
        Some(diff) => Ok(Review { lost_contract: review.lost_contract, ..diff }),
        None => Ok(review),
    }
}

/// Collects what the message about another version says. Without an answer of the registry, it lacks the differences.
pub async fn describe_other_version(observed: &Observed, target: &Target) -> OtherVersion {
    let latest = observed.latest().map(|latest| latest.version);
    let changes_to_spec = match (observed.reading().and_then(|reading| reading.from_latest.clone()), latest) {
        (None, Some(latest)) => changes_from(latest, target).await.ok().flatten(),
        (known, _) => known,
    };

    let resource = &target.session.connection.resource;
    let base = resource.spec.urls.first().map_or("", |url| url.trim_end_matches('/'));
    let url =
        format!("{base}/subjects/{}/versions/{}", segment(target.subject.as_str()), latest.unwrap_or(Version::FIRST));
    OtherVersion {
        changes_to_spec,
        fetch_command: fetch_command(&url, resource.spec.tls.as_ref().is_some_and(|tls| tls.ca_ref.is_some())),
        restore_command: restore_from_statuses(resource),
        needs_credentials: resource.spec.auth.is_some(),
    }
}

/// Without `-f`, a denied request would print `null`. Karapace fails at the route for the bare text if that is Protobuf.
fn fetch_command(url: &str, has_private_ca: bool) -> String {
    let ca = if has_private_ca { "--cacert CA_FILE " } else { "" };
    format!("curl -fsS {ca}{} | jq -r .schema", shell_quote(url))
}

async fn changes_from(version: Version, target: &Target) -> Result<Option<Changes>> {
    let Some(stored) = target.version(version).await? else { return Ok(None) };
    let Some(theirs) = linked_form(target, &stored).await? else { return Ok(None) };
    let ours = equality::linked(target, (*target.form).clone(), &target.as_stored()).await?;
    let review = target.session.blocking(move || diff_schemas(None, theirs, ours)).await.flatten();
    Ok(review.and_then(|review| review.from_latest))
}

async fn version_before(latest: Version, target: &Target) -> Result<Option<Stored>> {
    if latest == Version::FIRST {
        return Ok(None);
    }
    match target.versions().await?.into_iter().rfind(|version| *version < latest) {
        Some(previous) => target.version(previous).await,
        None => Ok(None),
    }
}

/// Makes a three-way comparison of the schemas, without their contracts. None if they cannot be compared.
fn diff_schemas(base: Option<CanonicalForm>, theirs: CanonicalForm, ours: CanonicalForm) -> Option<Review> {
    // Java producers register their own variant of each text, and nothing is lost with it.
    let significant = |form: CanonicalForm| form.without_java_properties().without_dropped_attributes();
    let (base, theirs, ours) = (base.map(significant), &significant(theirs), &significant(ours));

    let their_content = Content::of(theirs)?;
    let our_content = Content::of(ours)?;
    let lost = match base {
        None => None,
        // The other client changed only the contract.
        Some(base) if base == *theirs => Some(Changes::default()),
        Some(base) => Content::of(&base).and_then(|base| their_content.changes_that_are_not_in(&base, &our_content)),
    };
    let from_latest = diff_references(their_content.changes_to(&our_content), theirs, ours);
    Some(Review { from_latest: Some(from_latest), lost, ..Review::default() })
}

/// The canonical form of a version, with imported type names resolved. None if it does not parse.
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

#[cfg(test)]
mod tests {
    #[test]
    fn command_for_a_private_ca_asks_for_its_file() {
        assert_eq!(super::fetch_command("https://a/b", true), "curl -fsS --cacert CA_FILE https://a/b | jq -r .schema");
    }
}
