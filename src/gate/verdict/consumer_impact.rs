//! Judges a Schema's change against the consumers of its subject, and reports each affected one. No IO.

use super::change::Action;
use super::details::EntryDetails;
use crate::api::{Enforcement, Reason};
use crate::codes::{self, CONSUMER_NOT_CHECKED};
use crate::compat::consumer::problems;
use crate::gate::compare::locations::location_in_text;
use crate::gate::diagnostic::Diagnostic;
use crate::reconcile::consumer::impact::{self, AffectedConsumer, Consumer, ParsedChange, Predecessors};
use crate::reconcile::consumer::source::ConsumerSchema;
use crate::reconcile::schema::report::advice::acknowledges;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::deployed;
use crate::repository::resources::resource::Resource;
use crate::schema::Reading;

/// The limit on the findings about consumers of one Schema.
const MAX_LISTED: usize = 50;

/// The consumer verdicts that can be reached from manifests alone.
#[derive(Default)]
pub struct ConsumerVerdicts {
    pub affected: Vec<AffectedConsumer>,
    /// The consumers whose schema only the operator knows, with the reason.
    unknown: Vec<(Consumer, String)>,
    /// Whether the change could break the consumers in `unknown`.
    is_risky: bool,
}

/// Checks a change against the subject's consumers. `predecessor` is the Schema in the base.
pub fn judge_change_for_consumers(
    placed: &PlacedSchema,
    predecessor: Option<&PlacedSchema>,
    old: &Snapshot,
    new: &Snapshot,
) -> ConsumerVerdicts {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let mut verdicts = ConsumerVerdicts::default();
    let consumers: Vec<_> = catalog.consumers_of(resource, subject).collect();
    if consumers.is_empty() {
        return verdicts;
    }

    let predecessors =
        Predecessors { latest: Some(ConsumerSchema::stored(&old.stored, old.references.clone())), applied: None };
    let candidate =
        ConsumerSchema { reading: Reading::New, ..ConsumerSchema::stored(&new.stored, new.references.clone()) };
    let change = ParsedChange::new(&predecessors, &candidate);
    let external_reference = catalog.external_reference(new);
    let earlier_catalog = predecessor.map(|old| &*old.catalog);

    for declared in consumers {
        let Some(consumer) = catalog.with_effective_enforcement(declared, Some(resource), subject) else { continue };
        let reader = catalog.reader_schema(declared, earlier_catalog, Some(old));
        match (reader, &external_reference) {
            (Err(NoReader::Elsewhere(why)), _) => verdicts.unknown.push((consumer, why)),
            (_, Some(name)) => {
                let why = format!("only the registry has the text of reference {name:?}; add --registry");
                verdicts.unknown.push((consumer, why));
            }
            (Err(NoReader::Invalid(fault)), None) => {
                // Unlike the operator, a check does not wait for missing resources to appear.
                let timed_out = true;
                verdicts.affected.extend(change.judge(consumer, Err(fault.gap(timed_out))));
            }
            (Ok(reader), None) => verdicts.affected.extend(change.judge(consumer, Ok(&reader))),
        }
    }

    impact::sort(&mut verdicts.affected);
    sort_blocking_first(&mut verdicts.unknown);
    verdicts.is_risky = !verdicts.unknown.is_empty() && (external_reference.is_some() || change.is_risky());
    verdicts
}

/// Judges the consumers if the cluster shows that the base lacks the subject's latest version. Otherwise returns None.
///
/// It is then unknown which problems are new, so a consumer is safe only if it has none with the new text.
pub fn judge_without_latest(
    placed: &PlacedSchema,
    has_version_in_base: bool,
    new: &Snapshot,
) -> Option<ConsumerVerdicts> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let consumers: Vec<_> = catalog.consumers_of(resource, subject).collect();
    // The statuses come from `--cluster`. For example, another client has registered a newer version.
    let base_lacks_latest = match &resource.schema()?.status {
        Some(status) if status.latest_version.is_some() => !has_version_in_base || !deployed::is_latest(status),
        _ => !has_version_in_base && consumers.iter().any(|consumer| has_seen_a_version(consumer)),
    };
    if !base_lacks_latest {
        return None;
    }

    let writer = ConsumerSchema::stored(&new.stored, new.references.clone()).parse();
    let why = "it does not fully match this text, and the base lacks the subject's latest version; add --registry";
    let mut unknown = Vec::new();
    for declared in consumers {
        // If either schema cannot be read, the consumer is not known to be safe.
        if let Ok(source) = catalog.reader_schema(declared, None, None)
            && let Ok(reader) = source.parse()
            && let Ok(writer) = &writer
            && problems(&reader, writer).is_empty()
        {
            continue;
        }
        if let Some(consumer) = catalog.with_effective_enforcement(declared, Some(resource), subject) {
            unknown.push((consumer, why.to_owned()));
        }
    }
    sort_blocking_first(&mut unknown);
    Some(ConsumerVerdicts { affected: Vec::new(), unknown, is_risky: true })
}

/// Whether a consumer's status shows that its subject has a version.
fn has_seen_a_version(resource: &Resource) -> bool {
    let status = resource.consumer().and_then(|consumer| consumer.status.as_ref());
    status.is_some_and(|status| status.latest_version.is_some())
}

/// Puts blocking consumers first, so that [`MAX_LISTED`] cannot hide all of them.
fn sort_blocking_first(unknown: &mut [(Consumer, String)]) {
    unknown.sort_by_key(|(consumer, _)| consumer.enforcement != Enforcement::Block);
}

/// Describes the effect on the blocking consumers, as a suffix for a Schema's summary.
fn summary_of_blocking(blocking: &[&AffectedConsumer], is_overridden: bool) -> String {
    let effect = if blocking.iter().all(|affected| affected.is_broken()) { "breaks" } else { "may break" };
    let whom = match blocking.len() {
        1 => "a blocking consumer".to_owned(),
        count => format!("{count} blocking consumers"),
    };
    let permitted = if is_overridden { ", which spec.override permits" } else { "" };
    format!("; it {effect} {whom}{permitted}")
}

impl EntryDetails<'_> {
    /// Adds a finding for each affected consumer. Returns whether one of them blocks the change.
    pub fn add_consumers(&mut self, all: &[AffectedConsumer], is_overridden: bool) -> bool {
        let blocking: Vec<_> = all.iter().filter(|affected| affected.blocks()).collect();
        let is_blocked = !blocking.is_empty() && !is_overridden;
        if !blocking.is_empty() && self.entry.action != Action::Rejected {
            self.entry.summary += &summary_of_blocking(&blocking, is_overridden);
        }

        let location = || location_in_text(self.catalog, self.resource, None);
        let acknowledged = self.resource.schema().map_or(&[][..], |schema| &schema.spec.acknowledge);
        for affected in all.iter().take(MAX_LISTED) {
            let is_registered = false;
            let advice = affected.advice(is_registered);
            if affected.blocks() && is_blocked {
                let reason =
                    if affected.is_evaluated() { Reason::BreaksConsumers } else { Reason::WaitingForConsumers };
                self.entry.reject(reason, advice.message, location());
            } else if !acknowledged.iter().any(|entry| acknowledges(entry, &advice)) {
                self.entry.warn(&advice.code, advice.message, location());
            }
        }
        if all.len() > MAX_LISTED {
            self.entry.summary += &format!(" (the first {MAX_LISTED} of {} consumers)", all.len());
        }

        self.entry.is_incompatible |= is_blocked;
        self.entry.broken_consumers =
            all.iter().filter(|affected| affected.is_listed()).map(AffectedConsumer::status).collect();
        is_blocked
    }

    /// Reports the consumers that were not checked. A change does not pass if it could break a blocking one.
    pub fn add_unknown_consumers(&mut self, verdicts: &ConsumerVerdicts, is_overridden: bool) {
        for (consumer, why) in verdicts.unknown.iter().take(MAX_LISTED) {
            let message = format!("{} was not checked: {why}", consumer.name());
            let location = location_in_text(self.catalog, self.resource, None);
            if verdicts.is_risky && consumer.enforcement == Enforcement::Block && !is_overridden {
                self.entry.findings.push(Diagnostic::error(codes::NOT_CHECKED, message, location));
                if self.entry.action != Action::Rejected {
                    self.entry.action = Action::Unknown;
                }
            } else {
                self.entry.warn(CONSUMER_NOT_CHECKED, message, location);
            }
        }
    }
}
