//! Judges a Schema's change against the consumers of its subject.

use crate::api::Enforcement;
use crate::compat::consumer::problems;
use crate::reconcile::interface::{AffectedConsumer, Consumer, ConsumerSchema, ParsedChange, Predecessors, impact};
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::consumers::NoReader;
use crate::repository::resources::deployed;
use crate::repository::resources::resource::Resource;
use crate::schema::Reading;

/// The limit on the consumers that are listed for one Schema.
pub const MAX_LISTED_CONSUMERS: usize = 50;

/// What a change means for the consumers, given its override.
#[derive(Default)]
pub struct ConsumerImpact {
    pub affected: Vec<AffectedConsumer>,
    pub is_overridden: bool,
    pub unchecked: Vec<UncheckedConsumer>,
}

pub struct UncheckedConsumer {
    pub consumer: Consumer,
    pub why: String,
    /// Whether the change could break it, and would then be blocked.
    pub may_block: bool,
}

impl ConsumerImpact {
    pub fn blocks(&self) -> bool {
        !self.is_overridden && self.affected.iter().any(AffectedConsumer::blocks)
    }

    pub fn may_block(&self) -> bool {
        self.unchecked.iter().any(|unchecked| unchecked.may_block)
    }
}

/// The consumer verdicts that can be reached from manifests alone.
#[derive(Default)]
pub struct ConsumerVerdicts {
    pub affected: Vec<AffectedConsumer>,
    /// The consumers whose schema only the operator knows, with the reason.
    unknown: Vec<(Consumer, String)>,
    /// Whether the change could break the consumers in `unknown`.
    is_risky: bool,
}

impl ConsumerVerdicts {
    pub fn impact(self, is_overridden: bool) -> ConsumerImpact {
        let unchecked = self.unknown.into_iter().take(MAX_LISTED_CONSUMERS).map(|(consumer, why)| {
            let may_block = self.is_risky && consumer.enforcement == Enforcement::Block && !is_overridden;
            UncheckedConsumer { consumer, why, may_block }
        });
        ConsumerImpact { affected: self.affected, is_overridden, unchecked: unchecked.collect() }
    }
}

/// Checks a change against the subject's consumers. `predecessor` is the Schema in the base.
pub fn judge_change(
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

/// Puts blocking consumers first, so that [`MAX_LISTED_CONSUMERS`] cannot hide all of them.
fn sort_blocking_first(unknown: &mut [(Consumer, String)]) {
    unknown.sort_by_key(|(consumer, _)| consumer.enforcement != Enforcement::Block);
}
