//! Judges a Schema's change against the consumers of its subject, and reports each affected one. No IO.

use super::details::{EntryDetails, location_in_text};
use crate::api::{Enforcement, Reason};
use crate::compat::consumer::problems;
use crate::gate::report::Action;
use crate::reconcile::consumer::impact::{self, Affected, Change, Consumer, Predecessors};
use crate::reconcile::consumer::impact_messages::CONSUMER_NOT_CHECKED;
use crate::reconcile::consumer::source::Source;
use crate::reconcile::schema::report::advice::acknowledges;
use crate::repository::codes;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::deployed;
use crate::schema::Reading;

/// The limit on the findings about consumers of one Schema.
const MAX_LISTED: usize = 50;

/// The consumer verdicts that can be reached from manifests alone.
#[derive(Default)]
pub struct ConsumerVerdicts {
    pub affected: Vec<Affected>,
    /// The consumers whose schema only the operator knows, with the reason.
    unknown: Vec<(Consumer, String)>,
    /// Whether the change could break the consumers in `unknown`.
    is_risky: bool,
}

/// Checks a change against the subject's consumers. `predecessor` is the Schema in the base.
pub fn judge_change_for_consumers(
    placed: &PlacedSchema,
    predecessor: Option<&PlacedSchema>,
    (old, new): (&Snapshot, &Snapshot),
) -> ConsumerVerdicts {
    let (PlacedSchema { catalog, resource, subject, .. }, mut verdicts) = (placed, ConsumerVerdicts::default());
    let all: Vec<_> = catalog.consumers_of(resource, subject).collect();
    if all.is_empty() {
        return verdicts;
    }
    let predecessors =
        Predecessors { latest: Some(Source::stored(&old.stored, old.references.clone())), applied: None };
    let candidate = Source { reading: Reading::New, ..Source::stored(&new.stored, new.references.clone()) };
    let (change, external) = (Change::new(&predecessors, &candidate), catalog.external_reference(new));
    for declared in all {
        let Some(consumer) = catalog.with_effective_enforcement(declared, Some(resource), subject) else { continue };
        match (catalog.reader_schema(declared, predecessor.map(|old| &*old.catalog), Some(old)), &external) {
            (Err(NoReader::Elsewhere(why)), _) => verdicts.unknown.push((consumer, why)),
            (_, Some(name)) => verdicts
                .unknown
                .push((consumer, format!("only the registry has the text of reference {name:?}; add --registry"))),
            (Err(NoReader::Invalid(fault)), None) => {
                verdicts.affected.extend(change.judge(consumer, Err(fault.gap(true))))
            }
            (Ok(reader), None) => verdicts.affected.extend(change.judge(consumer, Ok(&reader))),
        }
    }
    impact::sort(&mut verdicts.affected);
    verdicts.unknown.sort_by_key(|(consumer, _)| consumer.enforcement != Enforcement::Block);
    verdicts.is_risky = !verdicts.unknown.is_empty() && (external.is_some() || change.is_risky());
    verdicts
}

/// The verdicts if the cluster shows that the base lacks the subject's latest version. A consumer is then known to be
/// safe only if it has no problem with the new text at all.
pub fn judge_without_latest(placed: &PlacedSchema, has_base: bool, new: &Snapshot) -> Option<ConsumerVerdicts> {
    let PlacedSchema { catalog, resource, subject, .. } = placed;
    let all: Vec<_> = catalog.consumers_of(resource, subject).collect();
    let is_unknown = match resource.schema()?.status.as_ref().filter(|status| status.latest_version.is_some()) {
        Some(status) => !has_base || !deployed::is_latest(status),
        None => {
            !has_base
                && all
                    .iter()
                    .filter_map(|consumer| consumer.consumer()?.status.as_ref())
                    .any(|status| status.latest_version.is_some())
        }
    };
    let writer = is_unknown.then(|| Source::stored(&new.stored, new.references.clone()).parse().ok())?;
    let is_safe = |declared| {
        let reader = catalog.reader_schema(declared, None, None).ok().and_then(|source| source.parse().ok());
        reader.zip(writer.as_ref()).is_some_and(|(reader, writer)| problems(&reader, writer).is_empty())
    };
    let why = "it does not fully match this text, and the base lacks the subject's latest version; add --registry";
    let doubtful = all
        .into_iter()
        .filter(|declared| !is_safe(declared))
        .filter_map(|declared| catalog.with_effective_enforcement(declared, Some(resource), subject));
    let mut unknown: Vec<_> = doubtful.map(|consumer| (consumer, why.to_owned())).collect();
    unknown.sort_by_key(|(consumer, _)| consumer.enforcement != Enforcement::Block);
    Some(ConsumerVerdicts { affected: Vec::new(), unknown, is_risky: true })
}

impl EntryDetails<'_> {
    /// Adds a finding for each affected consumer. Returns whether one of them blocks the change.
    pub fn add_consumers(&mut self, all: &[Affected], is_overridden: bool) -> bool {
        let location = || location_in_text(self.catalog, self.resource, None);
        let known = self.resource.schema().map_or(&[][..], |schema| &schema.spec.acknowledge);
        let blocking = all.iter().filter(|affected| affected.blocks()).count();
        let is_held = blocking > 0 && !is_overridden;
        if blocking > 0 && self.entry.action != Action::Rejected {
            let whom =
                if blocking == 1 { "a blocking consumer".to_owned() } else { format!("{blocking} blocking consumers") };
            let permitted = if is_overridden { ", which spec.override permits" } else { "" };
            let is_certain = all.iter().filter(|one| one.blocks()).all(Affected::is_broken);
            let effect = if is_certain { "breaks" } else { "may break" };
            self.entry.summary += &format!("; it {effect} {whom}{permitted}");
        }
        for one in all.iter().take(MAX_LISTED) {
            let advice = one.advice(false);
            if one.blocks() && is_held {
                let reason = if one.is_evaluated() { Reason::BreaksConsumers } else { Reason::WaitingForConsumers };
                self.entry.reject(reason, advice.message, location());
            } else if !known.iter().any(|entry| acknowledges(entry, &advice)) {
                self.entry.warn(&advice.code, advice.message, location());
            }
        }
        if all.len() > MAX_LISTED {
            self.entry.summary += &format!(" (the first {MAX_LISTED} of {} consumers)", all.len());
        }
        self.entry.is_incompatible |= is_held;
        self.entry.broken_consumers = all.iter().filter(|one| one.is_listed()).map(Affected::status).collect();
        is_held
    }

    /// A change must not pass if it could break a blocking consumer that was not checked.
    pub fn add_unknown_consumers(&mut self, verdicts: &ConsumerVerdicts, is_overridden: bool) {
        for (consumer, why) in verdicts.unknown.iter().take(MAX_LISTED) {
            let (message, action) = (format!("{} was not checked: {why}", consumer.name()), self.entry.action);
            let location = location_in_text(self.catalog, self.resource, None);
            if verdicts.is_risky && consumer.enforcement == Enforcement::Block && !is_overridden {
                self.entry.reject(codes::NOT_CHECKED, message, location);
                self.entry.action = if action == Action::Rejected { action } else { Action::Unknown };
            } else {
                self.entry.warn(CONSUMER_NOT_CHECKED, message, location);
            }
        }
    }
}
