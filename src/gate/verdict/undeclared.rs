//! Removes the report entries for files that are not deployed. No IO.
//!
//! A schema file that lies beside manifests, and that nothing declares, may be anything, such as a gRPC definition with
//! external imports. Only a breaking change, or an edit that makes it invalid, is an error.

use std::collections::HashMap;
use std::path::PathBuf;
use std::rc::Rc;

use super::change::{Action, Change};
use super::judge::Judge;
use super::preflight::CheckedResources;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::gate::diagnostic::Severity;
use crate::gate::input::options::Command;
use crate::repository::inventory::Inventory;
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::Reading;

/// Removes redundant entries, and those of files that were not usable schemas in the base either. Returns the reason
/// for each of the latter.
pub fn drop_invalid_undeclared_files(
    head: &Revision,
    before: Option<&Inventory>,
    judge: &Judge<'_>,
    checked: &mut CheckedResources,
    command: Command,
) -> HashMap<PathBuf, String> {
    let declared = DeclaredTexts::new(head, judge);
    let mut skipped = HashMap::new();
    checked.retain_mut(|(resource, entry)| {
        let is_incidental = resource.source.role == Role::Incidental;
        let in_base = version_in_base(judge, resource);
        // For a copy of a resource's text, the resource gets the verdict, under its own level and override.
        if is_redundant(head, resource, entry) || (is_incidental && declared.is_copy(resource, entry, in_base)) {
            return false;
        }

        let is_invalid = matches!(entry.action, Action::Rejected | Action::Unknown) && !entry.is_incompatible;
        let may_be_skipped = is_invalid && (is_incidental || is_unchanged_translation(resource, head, before));
        if may_be_skipped && !in_base.is_some_and(is_valid) {
            if let Some(error) = entry.findings.iter().find(|finding| finding.severity == Severity::Error) {
                let reason = format!("it cannot be used as a schema: {}", error.message_with_hint());
                skipped.insert(resource.source.path.clone(), reason);
            }
            return false;
        }

        // `plan` shows what the operator would do, and the operator never sees this file.
        if is_incidental && command != Command::Check && matches!(entry.action, Action::Create | Action::Update) {
            entry.action = Action::Valid;
            entry.summary = "no resource declares it".to_owned();
        }
        true
    });
    skipped
}

/// The texts of the Schemas that are not incidental.
struct DeclaredTexts<'a> {
    /// For each current text, the versions that its Schemas have in the base.
    base_versions: HashMap<&'a str, Vec<&'a Snapshot>>,
}

impl<'a> DeclaredTexts<'a> {
    fn new(head: &'a Revision, judge: &Judge<'a>) -> DeclaredTexts<'a> {
        let mut base_versions: HashMap<&str, Vec<_>> = HashMap::new();
        for placed in head.schemas.iter().filter(|placed| placed.resource.source.role != Role::Incidental) {
            let versions = base_versions.entry(schema_text(&placed.resource)).or_default();
            versions.extend(version_in_base(judge, &placed.resource));
        }
        DeclaredTexts { base_versions }
    }

    /// Whether a file has the text of a Schema that exists in the base. It must also share its subject, be new,
    /// or have had the same text in the base.
    fn is_copy(&self, file: &Resource, entry: &Change, in_base: Option<&Snapshot>) -> bool {
        let Some(originals) = self.base_versions.get(schema_text(file)) else { return false };
        originals.iter().any(|original| {
            entry.subject.as_ref() == Some(&original.stored.subject)
                || in_base.is_none_or(|old| old.stored.text.trim() == original.stored.text.trim())
        })
    }
}

fn version_in_base<'a>(judge: &Judge<'a>, resource: &Rc<Resource>) -> Option<&'a Snapshot> {
    let latest = judge.past_of(resource)?.versions().last()?;
    Some(&latest.snapshot)
}

fn is_valid(snapshot: &Snapshot) -> bool {
    snapshot.parse(Reading::New, &CONFLUENT_8_3).is_ok()
}

/// Whether a schema was converted from another syntax, such as Avro IDL, and its file did not change.
fn is_unchanged_translation(resource: &Resource, head: &Revision, before: Option<&Inventory>) -> bool {
    let Some(before) = before else { return false };
    let is_translated = resource.source.plain.as_ref().is_some_and(|plain| plain.body.is_translated());
    let digest_in = |inventory: &Inventory| inventory.files.get(&resource.source.path).map(|file| file.digest);
    is_translated && digest_in(before) == digest_in(&head.inventory)
}

fn schema_text(resource: &Resource) -> &str {
    resource.document.text("/spec/schema").trim()
}

/// Whether an entry has nothing to report, and is for outdated generated output or for a resource that only the base
/// has.
fn is_redundant(head: &Revision, resource: &Resource, entry: &Change) -> bool {
    // A second Schema of the subject is the file that this manifest was generated from, and has its own entry.
    let has_source = resource.source.role == Role::Generated
        && entry.subject.as_ref().is_some_and(|subject| head.schemas_of_subject(subject).count() > 1);
    let has_nothing_to_report = matches!(entry.action, Action::Unchanged | Action::Valid) && entry.findings.is_empty();
    has_nothing_to_report && (has_source || !head.inventory.files.contains_key(&resource.source.path))
}
