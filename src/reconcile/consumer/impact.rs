//! Decides how a schema change affects the consumers of its subject. Pure.

use std::cell::OnceCell;
use std::time::Duration;

use super::fault::Gap;
use super::readability::parse_reader;
use super::rollout::RolloutDelay;
use super::source::ConsumerSchema;
use crate::api::{Enforcement, SchemaConsumerSpec, WhenUnsure};
use crate::compat::consumer::{Addition, Effect, FieldKeys, PartialReader, Problem, breaks, first_addition, problems};
use crate::compat::formats::Parsed;
use crate::reconcile::ObjectKey;
use crate::schema::{Reading, Version};

/// The parts of a SchemaConsumer that the producing Schema needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consumer {
    pub key: ObjectKey,
    pub contact: Option<String>,
    /// The effective enforcement, after the access rules are applied.
    pub enforcement: Enforcement,
    pub when_unsure: WhenUnsure,
    /// Whether the Schema's status records that it holds this very change.
    pub has_held: bool,
    pub pods: Pods,
    /// `spec.pods.minReadySeconds`.
    pub min_ready: Duration,
    /// The fields of the other texts that its pods may read with. None if they are unknown.
    pub earlier_fields: Option<FieldKeys>,
}

/// What is known about the code that a consumer runs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pods {
    /// It reads with the declared text: the consumer names no pods, or they are rolled out.
    AsDeclared,
    Awaited(RolloutDelay),
    /// The consumer names pods, but has no valid text to compare them with.
    Unassessed,
}

impl Consumer {
    /// `spec` is None if the resource is missing or cannot be decoded.
    pub fn new(key: ObjectKey, spec: Option<&SchemaConsumerSpec>, enforcement: Enforcement) -> Consumer {
        let contact = spec.and_then(|spec| spec.contact.clone());
        let when_unsure = spec.and_then(|spec| spec.when_unsure).unwrap_or_default();
        let min_ready = spec.and_then(|spec| u64::try_from(spec.pods.as_ref()?.min_ready_seconds).ok());
        Consumer {
            key,
            contact,
            enforcement,
            when_unsure,
            has_held: false,
            pods: Pods::AsDeclared,
            min_ready: Duration::from_secs(min_ready.unwrap_or(0)),
            earlier_fields: None,
        }
    }

    fn holds_when_unsure(&self) -> bool {
        self.when_unsure == WhenUnsure::Hold
    }
}

/// A consumer that a change breaks, or may break.
#[derive(Clone, Debug, PartialEq)]
pub struct AffectedConsumer {
    pub consumer: Consumer,
    pub harm: Harm,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Harm {
    Breaks {
        worst: Problem,
        other_fields: Vec<String>,
        outdated: OutdatedPart,
    },
    MayBreak(Problem),
    /// The consumer cannot be evaluated, so it counts as a reader of everything.
    Unevaluated {
        gap: Gap,
        loss: Loss,
    },
    /// The declared text can read the change, but pods of another text may still run.
    NotRolledOut {
        awaited: RolloutDelay,
        loss: Loss,
    },
    /// The consumer held a change, and is gone although nobody was seen to delete it.
    Missing(Loss),
}

/// What a change may do to a reader whose text is unknown.
#[derive(Clone, Debug, PartialEq)]
pub enum Loss {
    Nothing,
    /// It harms a reader of everything that the subject writes.
    Known(Problem),
    /// It harms a reader that is stricter than the subject's own text.
    Added(Addition),
    /// An earlier text of the consumer held this change.
    Held,
    /// The change or the latest version cannot be analysed.
    Unknown,
}

/// The part of a broken consumer that its team has to update.
#[derive(Clone, Debug, PartialEq)]
pub enum OutdatedPart {
    Text,
    /// It reads with a registered version.
    Version,
    /// The change uses this newer version of one of its references, so its own text may have nothing to change.
    Reference {
        name: String,
        subject: String,
        version: Version,
    },
}

/// The versions that a change is compared with.
#[derive(Clone, Debug, Default)]
pub struct Predecessors {
    /// None if it is gone, or its references are.
    pub latest: Option<ConsumerSchema>,
    /// What the Schema's producers still write, if it is soft-deleted or another client's version is newer.
    pub applied: Option<ConsumerSchema>,
}

/// A new version and its predecessors, parsed once for all consumers.
pub struct ParsedChange<'a> {
    latest: Option<&'a ConsumerSchema>,
    candidate: &'a ConsumerSchema,
    /// Empty if the latest version cannot be analysed.
    earlier: Vec<Parsed>,
    next: Option<Parsed>,
    /// The problems that the change adds for a reader of everything.
    general_problems: OnceCell<Vec<Problem>>,
    addition: OnceCell<Option<Addition>>,
}

impl<'a> ParsedChange<'a> {
    pub fn new(Predecessors { latest, applied }: &'a Predecessors, candidate: &'a ConsumerSchema) -> ParsedChange<'a> {
        let earlier = [latest, applied].into_iter().map_while(|source| source.as_ref()?.parse().ok()).collect();
        ParsedChange {
            latest: latest.as_ref(),
            candidate,
            earlier,
            next: candidate.parse().ok(),
            general_problems: OnceCell::new(),
            addition: OnceCell::new(),
        }
    }

    /// Whether it could break a reader of everything.
    pub fn is_risky(&self) -> bool {
        self.loss(Problem::may_break_narrower_reader) != Loss::Nothing
    }

    /// The first problem that `counts` for a reader of everything.
    fn loss(&self, counts: impl Fn(&Problem) -> bool) -> Loss {
        let Some(next) = self.next.as_ref().filter(|_| !self.earlier.is_empty()) else { return Loss::Unknown };
        let find_all = || self.earlier.iter().flat_map(|earlier| breaks(earlier, Some(earlier), next)).collect();
        let problem = self.general_problems.get_or_init(find_all).iter().find(|problem| counts(problem));
        problem.cloned().map_or(Loss::Nothing, Loss::Known)
    }

    /// What the change may do to this consumer, if the text that it reads with is unknown.
    fn loss_for(&self, consumer: &Consumer) -> Loss {
        let loss = self.loss(|problem| problem.may_break_narrower_reader() || consumer.holds_when_unsure());
        if loss != Loss::Nothing {
            return loss;
        }
        let find = || self.earlier.iter().find_map(|earlier| first_addition(earlier, self.next.as_ref()?));
        let addition = (consumer.pods != Pods::AsDeclared).then(|| self.addition.get_or_init(find).clone());
        addition.flatten().map(Loss::Added).or(consumer.has_held.then_some(Loss::Held)).unwrap_or(Loss::Nothing)
    }

    /// Like [`Self::loss_for`], if the unknown text declares no other fields than these.
    fn loss_within(&self, fields: &FieldKeys, consumer: &Consumer) -> Loss {
        let Some(next) = &self.next else { return Loss::Unknown };
        let reader = PartialReader(fields);
        let counts = |problem: &Problem| problem.may_break_narrower_reader() || consumer.holds_when_unsure();
        for earlier in &self.earlier {
            if let Some(problem) = reader.breaks(earlier, next).into_iter().find(counts) {
                return Loss::Known(problem);
            }
            if let Some(addition) = reader.first_addition(earlier, next) {
                return Loss::Added(addition);
            }
            // A change to other fields was held only while the pods were unknown.
            if consumer.has_held && !reader.receives_the_same(earlier, next) {
                return Loss::Held;
            }
        }
        Loss::Nothing
    }

    /// Checks the change against one consumer. None if the consumer is not affected.
    pub fn judge(&self, consumer: Consumer, reader: Result<&ConsumerSchema, Gap>) -> Option<AffectedConsumer> {
        let of_text = match reader.and_then(|reader| self.harm_to(reader)) {
            Ok(harm) => harm,
            Err(gap) => Some(Harm::Unevaluated { gap, loss: self.loss_for(&consumer) }),
        };
        let harm = match of_text {
            Some(harm) if harm.is_reason_to_hold(&consumer) => harm,
            of_text => self.harm_to_running_pods(&consumer).or(of_text)?,
        };
        Some(AffectedConsumer { consumer, harm })
    }

    /// Checks the change against a recorded holder that no longer exists. None if it would not hold this change.
    pub fn judge_missing(&self, consumer: Consumer) -> Option<AffectedConsumer> {
        let loss = self.loss_for(&consumer);
        (loss != Loss::Nothing).then_some(AffectedConsumer { consumer, harm: Harm::Missing(loss) })
    }

    fn harm_to(&self, reader: &ConsumerSchema) -> Result<Option<Harm>, Gap> {
        let mut found = self.new_problems(reader)?.into_iter();
        let Some(worst) = found.next() else { return Ok(None) };
        if worst.effect == Effect::Unknown {
            return Ok(Some(Harm::MayBreak(worst)));
        }
        let others = found.filter(|problem| problem.effect != Effect::Unknown);
        let other_fields = others.map(|problem| problem.field).collect();
        Ok(Some(Harm::Breaks { worst, other_fields, outdated: self.outdated_part(reader) }))
    }

    fn harm_to_running_pods(&self, consumer: &Consumer) -> Option<Harm> {
        let Pods::Awaited(awaited) = &consumer.pods else { return None };
        let loss = match (self.loss_for(consumer), &consumer.earlier_fields) {
            (Loss::Known(_) | Loss::Added(_) | Loss::Held, Some(fields)) => self.loss_within(fields, consumer),
            (loss, _) => loss,
        };
        (loss != Loss::Nothing).then(|| Harm::NotRolledOut { awaited: awaited.clone(), loss })
    }

    /// The problems that the change adds, worst first. Without a predecessor to compare with, every problem counts.
    fn new_problems(&self, reader: &ConsumerSchema) -> Result<Vec<Problem>, Gap> {
        let has_new_format = reader.schema_type == self.candidate.schema_type
            && self.latest.is_some_and(|latest| latest.schema_type != reader.schema_type);
        let latest = self.latest.filter(|_| !has_new_format);
        let reader = parse_reader(reader, latest).map_err(|fault| fault.gap(true))?;
        let next = self.next.as_ref().ok_or(Gap::OF_CHANGE)?;
        if has_new_format || self.earlier.is_empty() {
            return Ok(problems(&reader, next));
        }
        let mut all: Vec<_> = self.earlier.iter().flat_map(|earlier| breaks(&reader, Some(earlier), next)).collect();
        all.sort_by_key(|problem| problem.effect);
        Ok(all)
    }

    fn outdated_part(&self, reader: &ConsumerSchema) -> OutdatedPart {
        if reader.reading == Reading::Stored {
            return OutdatedPart::Version;
        }
        // A direct reference comes after the indirect ones that it needs.
        let newer = reader.references.iter().rev().find_map(|own| {
            let version = self.candidate.referenced_version(&own.stored.subject)?;
            let (name, subject) = (own.name.clone(), own.stored.subject.clone());
            (version > own.stored.version).then_some(OutdatedPart::Reference { name, subject, version })
        });
        newer.unwrap_or(OutdatedPart::Text)
    }
}

/// Orders consumers for a report: blocking ones first, and broken ones before those without a verdict.
pub fn sort(all: &mut [AffectedConsumer]) {
    all.sort_by_cached_key(|affected| (!affected.blocks(), !affected.is_broken(), affected.consumer.key.clone()));
}

impl Harm {
    fn is_reason_to_hold(&self, consumer: &Consumer) -> bool {
        match self {
            Harm::Breaks { .. } | Harm::NotRolledOut { .. } | Harm::Missing(_) => true,
            Harm::MayBreak(_) => consumer.holds_when_unsure(),
            Harm::Unevaluated { loss, .. } => *loss != Loss::Nothing,
        }
    }
}

impl AffectedConsumer {
    /// A consumer of a change that cannot be analysed.
    pub fn unanalysed(consumer: Consumer) -> AffectedConsumer {
        AffectedConsumer { consumer, harm: Harm::Unevaluated { gap: Gap::OF_CHANGE, loss: Loss::Unknown } }
    }

    pub fn is_broken(&self) -> bool {
        matches!(self.harm, Harm::Breaks { .. })
    }

    /// Whether the verdict is on the consumer's own text.
    pub fn is_evaluated(&self) -> bool {
        matches!(self.harm, Harm::Breaks { .. } | Harm::MayBreak(_))
    }

    pub fn blocks(&self) -> bool {
        self.harm.is_reason_to_hold(&self.consumer) && self.consumer.enforcement == Enforcement::Block
    }

    /// Whether a user has to act before a hold without a verdict can end.
    pub fn is_stalled(&self) -> bool {
        match &self.harm {
            Harm::Unevaluated { gap, .. } => gap.is_stalled,
            Harm::NotRolledOut { awaited, .. } => awaited.is_stalled(),
            _ => false,
        }
    }

    /// Whether it belongs in a list of broken consumers.
    pub fn is_listed(&self) -> bool {
        self.is_broken() || self.blocks()
    }

    /// Why the consumer cannot be evaluated, if that is so.
    pub fn gap(&self) -> Option<Gap> {
        if let Harm::Unevaluated { gap, .. } = self.harm { Some(gap) } else { None }
    }

    /// The affected field. Empty if there is none.
    pub fn field(&self) -> &str {
        match &self.harm {
            Harm::Breaks { worst: problem, .. } | Harm::MayBreak(problem) => &problem.field,
            Harm::Unevaluated { loss, .. } | Harm::NotRolledOut { loss, .. } | Harm::Missing(loss) => match loss {
                Loss::Known(problem) => &problem.field,
                Loss::Added(Addition::Property { path }) => path,
                _ => "",
            },
        }
    }
}

#[cfg(test)]
#[path = "impact_tests.rs"]
mod tests;
