//! Removes the report entries for files that are not deployed. No IO.
//!
//! A plain file next to resources may be anything, such as a gRPC definition with external imports. Only a breaking
//! change, or an edit that makes it invalid, is an error.

use std::collections::HashMap;
use std::path::PathBuf;
use std::rc::Rc;

use super::judge::Judge;
use super::preflight::CheckedResources;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::gate::report::{Action, Entry, Severity};
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::Reading;

/// Returns the reason for each file whose entry was removed because it is invalid.
pub fn drop_invalid_undeclared_files(
    head: &Revision,
    before: Option<&Inventory>,
    judge: &Judge<'_>,
    checked: &mut CheckedResources,
    is_plan: bool,
) -> HashMap<PathBuf, String> {
    let latest = |resource: &Rc<Resource>| judge.past_of(resource)?.versions().last().map(|version| &version.snapshot);
    let mut declared: HashMap<&str, Vec<_>> = HashMap::new();
    for placed in head.schemas.iter().filter(|placed| placed.resource.source.role != Role::Incidental) {
        declared.entry(schema_text(&placed.resource)).or_default().extend(latest(&placed.resource));
    }
    // Drop a plain copy of a resource's text: the resource gets the verdict, under its own level and override.
    let is_copy = |resource: &Rc<Resource>, entry: &Entry| {
        let mut others = declared.get(schema_text(resource)).into_iter().flatten();
        others.any(|other| {
            entry.subject.as_ref() == Some(&other.stored.subject)
                || latest(resource).is_none_or(|own| own.stored.text.trim() == other.stored.text.trim())
        })
    };
    let is_unchanged_translation = |resource: &Resource| {
        let digest = |inventory: &Inventory| inventory.files.get(&resource.source.path).map(|file| file.digest);
        resource.source.plain.as_ref().is_some_and(|plain| plain.body.original.is_some())
            && before.is_some_and(|before| digest(before) == digest(&head.inventory))
    };
    let mut skipped = HashMap::new();
    checked.retain_mut(|(resource, entry)| {
        let is_incidental = resource.source.role == Role::Incidental;
        if is_redundant(head, resource, entry) || (is_incidental && is_copy(resource, entry)) {
            return false;
        }
        let was_valid =
            || latest(resource).is_some_and(|snapshot| snapshot.parse(Reading::New, &CONFLUENT_8_3).is_ok());
        match entry.action {
            Action::Rejected | Action::Unknown
                if (is_incidental || is_unchanged_translation(resource)) && !entry.is_incompatible && !was_valid() =>
            {
                let first = entry.findings.iter().find(|finding| finding.severity == Severity::Error);
                skipped.extend(first.map(|error| {
                    (
                        resource.source.path.clone(),
                        format!("it cannot be used as a schema: {}", error.message_with_hint()),
                    )
                }));
                return false;
            }
            Action::Create | Action::Update if is_incidental && is_plan => {
                (entry.action, entry.summary) = (Action::Valid, "no resource declares it".to_owned());
            }
            _ => {}
        }
        true
    });
    skipped
}

fn schema_text(resource: &Resource) -> &str {
    resource.document.text("/spec/schema").trim()
}

/// Whether an entry has nothing to report, and is for outdated generated output or for a resource that only the base
/// has.
fn is_redundant(head: &Revision, resource: &Resource, entry: &Entry) -> bool {
    let has_source = resource.source.role == Role::Generated
        && entry.subject.as_ref().is_some_and(|subject| head.schemas_of_subject(subject).count() > 1);
    let is_uneventful = matches!(entry.action, Action::Unchanged | Action::Valid) && entry.findings.is_empty();
    is_uneventful && (has_source || !head.inventory.files.contains_key(&resource.source.path))
}
