//! The entries of SchemaConsumers: whether each can read its subject once the change is applied. No IO.

use std::collections::HashSet;
use std::rc::Rc;

use super::details::{location_in_text, location_of_reason};
use super::preflight::CheckedResources;
use crate::api::{AdviceStatus, Enforcement, Reason};
use crate::gate::report::{Action, Entry, Severity};
use crate::reconcile::consumer::advice;
use crate::reconcile::consumer::fault::Fault;
use crate::reconcile::consumer::readability::{self, Writer, parse_reader};
use crate::reconcile::consumer::source::Source;
use crate::reconcile::consumer::status::block_not_allowed;
use crate::repository::codes;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::resource::Resource;
use crate::schema::Version;

/// The subject's latest version after the change, and its name in messages.
pub type LatestVersion = (Snapshot, String);

/// Checks a consumer without a registry. Returns whether it was compared with all its versions.
pub fn review_consumer(
    catalog: &Catalog,
    earlier: Option<&Catalog>,
    resource: &Rc<Resource>,
    latest: Option<LatestVersion>,
    entry: &mut Entry,
) -> bool {
    add_advice(catalog, resource, resource.consumer().map(|own| advice::of_spec(&own.spec)).unwrap_or_default(), entry);
    let latest = latest.filter(|(snapshot, _)| catalog.external_reference(snapshot).is_none());
    let checked = match catalog.reader_schema(resource, earlier, None) {
        Err(NoReader::Elsewhere(_)) => return false,
        Err(NoReader::Invalid(fault)) => Err(fault),
        Ok(reader) => match latest {
            Some((snapshot, name)) => {
                let source = Ok(Source::stored(&snapshot.stored, snapshot.references));
                readability::check(&reader, &[Writer { version: Version::FIRST, name, source }], &[]).map(Some)
            }
            None => parse_reader(&reader, None).map(|_| None),
        },
    };
    match checked {
        Ok(None) => return false,
        Ok(Some(found)) => {
            found.problems.iter().for_each(|problem| {
                report_not_ready(
                    catalog,
                    resource,
                    (Reason::Unreadable, &format!("{}; {}", problem.message, problem.fix)),
                    entry,
                )
            });
            add_advice(catalog, resource, found.advice, entry);
        }
        Err(fault) => report_not_ready(catalog, resource, (Fault::reason(&fault), &fault.to_string()), entry),
    }
    resource.consumer().is_some_and(|consumer| consumer.spec.oldest_version.is_none())
}

/// Reports that the operator would not make the consumer Ready.
pub fn report_not_ready(
    catalog: &Catalog,
    resource: &Rc<Resource>,
    (reason, message): (Reason, &str),
    entry: &mut Entry,
) {
    let location = match reason {
        Reason::SubjectMissing => resource.document.locate_field("/spec/subject"),
        Reason::VersionMissing => resource.document.locate_field("/spec"),
        _ => location_of_reason(catalog, resource, reason.as_str()),
    };
    entry.reject(reason, message, location);
    entry.is_unready = true;
}

pub fn add_advice(catalog: &Catalog, resource: &Resource, all: Vec<AdviceStatus>, entry: &mut Entry) {
    all.into_iter()
        .for_each(|advice| entry.warn(&advice.code, advice.message, location_in_text(catalog, resource, None)));
}

/// Warns if `enforcement: Block` would act as Warn.
pub fn check_enforcement(catalog: &Catalog, resource: &Resource, producer: &Resource, entry: &mut Entry) {
    let effective = entry
        .subject
        .as_ref()
        .and_then(|subject| catalog.with_effective_enforcement(resource, Some(producer), subject));
    let declared = resource.consumer().map(|consumer| consumer.spec.enforcement);
    if declared == Some(Enforcement::Block)
        && effective.is_some_and(|consumer| consumer.enforcement != Enforcement::Block)
    {
        let AdviceStatus { code, message, .. } = block_not_allowed();
        entry.warn(&code, message, resource.document.locate_field("/spec/enforcement"));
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
                (finding.severity, finding.code) = (Severity::Warning, codes::CONSUMER_NOT_READY.to_owned());
            }
        }
    }
}
