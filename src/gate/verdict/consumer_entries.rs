//! The entries of SchemaConsumers: whether each can read its subject once the change is applied. No IO.

use std::collections::HashSet;
use std::rc::Rc;

use super::change::{Action, Change};
use super::preflight::CheckedResources;
use crate::api::{AdviceStatus, Enforcement, Reason};
use crate::codes;
use crate::gate::compare::locations::{location_in_text, location_of_reason};
use crate::gate::diagnostic::Severity;
use crate::reconcile::consumer::advice;
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::readability::{self, Writer, parse_reader};
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::consumer::status::block_not_allowed;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::resource::Resource;
use crate::schema::Version;

/// The subject's latest version after the change.
pub struct LatestVersion {
    pub snapshot: Snapshot,
    /// Its name in messages.
    pub name: String,
}

/// Checks a consumer without a registry. Returns false if a registry is needed to complete the check.
pub fn review_consumer(
    catalog: &Catalog,
    earlier: Option<&Catalog>,
    resource: &Rc<Resource>,
    latest: Option<LatestVersion>,
    entry: &mut Change,
) -> bool {
    if let Some(consumer) = resource.consumer() {
        add_advice(catalog, resource, advice::of_spec(&consumer.spec), entry);
    }

    // A version cannot be parsed if only the registry has one of its references.
    let latest = latest.filter(|latest| catalog.external_reference(&latest.snapshot).is_none());
    let result = match (catalog.reader_schema(resource, earlier, None), latest) {
        (Err(NoReader::Elsewhere(_)), _) => return false,
        (Err(NoReader::Invalid(fault)), _) => Err(fault),
        (Ok(reader), Some(LatestVersion { snapshot, name })) => {
            let source = Ok(ConsumerSchema::stored(&snapshot.stored, snapshot.references));
            // The real version number is unknown offline, so `FIRST` is a placeholder.
            readability::check(&reader, &[Writer { version: Version::FIRST, name, source }], &[])
        }
        (Ok(reader), None) => match parse_reader(&reader, None) {
            // The reader is valid, but there is nothing to compare it with.
            Ok(_) => return false,
            Err(fault) => Err(fault),
        },
    };

    match result {
        Ok(found) => {
            for problem in &found.problems {
                let message = format!("{}; {}", problem.message, problem.fix);
                report_not_ready(catalog, resource, (Reason::Unreadable, &message), entry);
            }
            add_advice(catalog, resource, found.advice, entry);
        }
        Err(fault) => report_not_ready(catalog, resource, (Fault::reason(&fault), &fault.to_string()), entry),
    }
    // Only the latest version was compared, which is not enough for a consumer that also reads older ones.
    resource.consumer().is_some_and(|consumer| consumer.spec.oldest_version.is_none())
}

/// Reports that the operator would not make the consumer Ready.
pub fn report_not_ready(
    catalog: &Catalog,
    resource: &Rc<Resource>,
    (reason, message): (Reason, &str),
    entry: &mut Change,
) {
    let location = match reason {
        Reason::SubjectMissing => resource.document.locate_field("/spec/subject"),
        Reason::VersionMissing => resource.document.locate_field("/spec"),
        _ => location_of_reason(catalog, resource, reason.as_str()),
    };
    entry.reject(reason, message, location);
    entry.is_unready = true;
}

pub fn add_advice(catalog: &Catalog, resource: &Resource, all: Vec<AdviceStatus>, entry: &mut Change) {
    for advice in all {
        entry.warn(&advice.code, advice.message, location_in_text(catalog, resource, None));
    }
}

/// Warns if `enforcement: Block` would act as Warn, because the consumer may not block this subject's Schema.
pub fn check_enforcement(catalog: &Catalog, resource: &Resource, subject_schema: &Resource, entry: &mut Change) {
    let Some(subject) = &entry.subject else { return };
    let Some(declared) = resource.consumer() else { return };
    let Some(effective) = catalog.with_effective_enforcement(resource, Some(subject_schema), subject) else { return };
    if declared.spec.enforcement == Some(Enforcement::Block) && effective.enforcement != Enforcement::Block {
        let AdviceStatus { code, message, .. } = block_not_allowed();
        entry.warn(&code, message, resource.document.locate_field("/spec/enforcement"));
    }
}

/// Whether a consumer reads the same versions with the same schema as in the `earlier` catalog.
pub fn is_unchanged(catalog: &Catalog, earlier: Option<&Catalog>, consumer: &Resource) -> bool {
    let Some(earlier) = earlier else { return false };
    let Some(old) = earlier.resources_named(consumer.kind.clone(), consumer.key.clone()).next() else { return false };
    reads_same_versions(old, consumer) && catalog.has_same_reader(consumer, (earlier, old))
}

fn reads_same_versions(old: &Resource, new: &Resource) -> bool {
    match (old.consumer(), new.consumer()) {
        (Some(old), Some(new)) => {
            old.spec.registry_ref == new.spec.registry_ref
                && old.spec.subject == new.spec.subject
                && old.spec.version == new.spec.version
                && old.spec.oldest_version == new.spec.oldest_version
        }
        (None, None) => true,
        _ => false,
    }
}

/// Drops the advice on the spec of a consumer that the change does not edit.
pub fn drop_known_advice(all: &mut CheckedResources, is_unchanged: impl Fn(&Resource) -> bool) {
    for (resource, entry) in all.iter_mut().filter(|(resource, _)| resource.consumer().is_some()) {
        entry.findings.retain(|finding| !(advice::OF_SPEC.contains(&finding.code.as_str()) && is_unchanged(resource)));
    }
}

/// Downgrades a consumer's errors to warnings if the change does not edit it, or if its Schema reports the break. The
/// consumer's enforcement then decides whether the check fails.
pub fn downgrade_expected_errors(all: &mut CheckedResources, is_unchanged: impl Fn(&Resource) -> bool) {
    let broken: HashSet<_> =
        all.iter().flat_map(|(_, entry)| &entry.broken_consumers).map(|broken| broken.consumer.clone()).collect();
    for (resource, entry) in all.iter_mut().filter(|(_, entry)| entry.is_unready && entry.action == Action::Rejected) {
        if broken.contains(&resource.key.qualified()) || is_unchanged(resource) {
            entry.action = Action::Valid;
            for finding in entry.findings.iter_mut().filter(|finding| finding.severity == Severity::Error) {
                finding.message = format!("{}: {}", finding.code, finding.message);
                finding.severity = Severity::Warning;
                finding.code = codes::CONSUMER_NOT_READY.to_owned();
            }
        }
    }
}
