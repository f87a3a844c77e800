//! Assesses a SchemaConsumer: whether it can read its subject once the change is applied.

use std::collections::HashSet;
use std::rc::Rc;

use super::details::Details;
use crate::api::Reason;
use crate::codes::Code;
use crate::findings::Phrase;
use crate::findings::Warning;
use crate::gate::compare::locations::location_in_text;
use crate::gate::decide::assessment::Assessment;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::{
    ConsumerSchema, ExpectedAction, Prediction, Writer, advice, parse_reader, readability,
};
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::deployed;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::schema::Version;

/// The subject's latest version after the change.
struct LatestVersion {
    snapshot: Snapshot,
    /// Its name in messages.
    name: String,
}

pub(super) fn live(unit: &Facts<'_>, facts: &ResourceFacts<'_>, prediction: &Prediction) -> Assessment {
    let is_unready = prediction.expected != ExpectedAction::Unchanged;
    let action = match prediction.expected {
        ExpectedAction::Unchanged => Action::Valid,
        ExpectedAction::Unknown => Action::Unknown,
        _ => Action::Rejected,
    };
    let error = is_unready.then(|| not_ready(facts, prediction.verdict.reason, &prediction.verdict.message));
    // The subject's Schema may be in another repository.
    let advice = prediction.advice.iter().flatten().filter(|advice| advice.code != Code::SubjectNotManaged);
    let findings = error.into_iter().chain(warnings(unit, facts, advice)).collect();
    Assessment { action, findings, is_unready, ..Assessment::default() }
}

/// `rejected` has the Schemas whose change is not registered.
pub(super) fn offline(unit: &Facts<'_>, facts: &ResourceFacts<'_>, rejected: &HashSet<ResourceId>) -> Assessment {
    let Some(consumer) = facts.resource.consumer() else { return Assessment::default() };
    let catalog = &unit.head.sets[0].catalog;
    // A version cannot be parsed if only the registry has one of its references.
    let latest =
        latest_version(unit, facts, rejected).filter(|latest| catalog.external_reference(&latest.snapshot).is_none());
    let result = match (catalog.reader_schema(&facts.resource, earlier_catalog(unit), None), latest) {
        (Err(NoReader::Elsewhere(_)), _) => None,
        (Err(NoReader::Invalid(fault)), _) => Some(Err(fault)),
        (Ok(reader), Some(LatestVersion { snapshot, name })) => {
            let source = Ok(ConsumerSchema::stored(&snapshot.stored, snapshot.references));
            // The real version number is unknown offline, so `FIRST` is a placeholder.
            Some(readability::check(&reader, &[Writer { version: Version::FIRST, name, source }], &[]))
        }
        // There is nothing to compare a valid reader with.
        (Ok(reader), None) => parse_reader(&reader, None).err().map(Err),
    };

    let mut findings = warnings(unit, facts, advice::of_spec(&consumer.spec).iter());
    match &result {
        None => {}
        Some(Err(fault)) => findings.push(not_ready(facts, fault.reason(), fault.message())),
        Some(Ok(found)) => {
            let messages = found.problems.iter().map(|problem| format!("{}; {}", problem.message, problem.fix));
            findings.extend(messages.map(|message| not_ready(facts, Reason::Unreadable, &message)));
            findings.extend(warnings(unit, facts, found.advice.iter()));
        }
    }
    let is_unready = findings.iter().any(Diagnostic::is_error);
    Assessment {
        action: if is_unready { Action::Rejected } else { Action::Valid },
        findings,
        is_unready,
        // Only the latest version was compared, which is not enough for a consumer that also reads older ones.
        needs_registry: result.is_none() || consumer.spec.oldest_version.is_some(),
        ..Assessment::default()
    }
}

/// None if the files do not show it.
fn latest_version(
    unit: &Facts<'_>,
    consumer: &ResourceFacts<'_>,
    rejected: &HashSet<ResourceId>,
) -> Option<LatestVersion> {
    let (catalog, schema) = schema_read_by(unit.head, consumer)?;
    if rejected.contains(&schema.id) {
        let latest = unit.past_of(schema)?.latest()?;
        return Some(LatestVersion {
            snapshot: latest.snapshot.clone(),
            name: format!("the version in {}", latest.label),
        });
    }
    let snapshot = catalog.snapshot(schema, schema.schema()?).ok()?;
    let name = schema.document.file_name().to_owned();
    deployed::why_text_may_be_outdated(schema).is_none().then_some(LatestVersion { snapshot, name })
}

/// Finds the Schema of a consumer's subject, with its catalog. A resource takes precedence over an incidental file.
pub fn schema_read_by<'a>(head: &'a Revision, consumer: &ResourceFacts<'_>) -> Option<(&'a Catalog, &'a Rc<Resource>)> {
    let subject = consumer.subject.as_ref()?;
    let main = &*head.sets.first()?.catalog;
    let declared = head.schemas_of_subject(subject).filter(|placed| placed.resource.source.role != Role::Incidental);
    let in_main_catalog = main.of_subject(Kind::Schema, subject).map(|schema| (main, schema));
    let mut all = declared.map(|placed| (&*placed.catalog, &placed.resource)).chain(in_main_catalog);
    all.find(|(catalog, schema)| catalog.is_consumer_of(&consumer.resource, schema, subject))
}

fn earlier_catalog<'a>(unit: &Facts<'a>) -> Option<&'a Catalog> {
    Some(&unit.base?.tip.sets.first()?.catalog)
}

fn not_ready(facts: &ResourceFacts<'_>, reason: Reason, message: impl Phrase) -> Diagnostic {
    match reason {
        Reason::SubjectMissing => {
            Diagnostic::error(reason, message, facts.resource.document.locate_field("/spec/subject"))
        }
        Reason::VersionMissing => Diagnostic::error(reason, message, facts.resource.document.locate_field("/spec")),
        _ => Details { facts, work: None }.error(reason, message),
    }
}

/// The advice on a consumer's spec is only for the change that edits it.
fn warnings<'a>(
    unit: &Facts<'_>,
    facts: &ResourceFacts<'_>,
    all: impl Iterator<Item = &'a Warning>,
) -> Vec<Diagnostic> {
    let is_known = |code: Code| advice::OF_SPEC.contains(&code) && is_unchanged(unit, &facts.resource);
    let location = || location_in_text(&facts.catalog, &facts.resource, None);
    all.filter(|entry| !is_known(entry.code)).map(|entry| Diagnostic::from_warning(entry, location())).collect()
}

/// Whether a consumer reads the same versions with the same schema as in the base.
pub fn is_unchanged(unit: &Facts<'_>, consumer: &Resource) -> bool {
    let Some(earlier) = earlier_catalog(unit) else { return false };
    let Some(old) = earlier.resources_named(consumer.kind.clone(), consumer.key.clone()).next() else { return false };
    reads_same_versions(old, consumer) && unit.head.sets[0].catalog.has_same_reader(consumer, (earlier, old))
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
