//! Decides how a schema change affects the consumers of its subject, and builds the messages. Pure.

use super::readability::{advice, field_name, parse_reader};
use super::source::Source;
use crate::api::{AdviceStatus, BrokenConsumer, Enforcement, Reason, WaitingChange};
use crate::compat::consumer::{Effect, Problem, breaks};
use crate::compat::formats::Parsed;
use crate::reconcile::{ObjectKey, one_line};

/// The change breaks a consumer.
pub const BREAKS_CONSUMER: &str = "BreaksConsumer";
/// The engine cannot tell whether the change breaks a consumer.
pub const MAY_BREAK_CONSUMER: &str = "MayBreakConsumer";
/// A consumer is invalid or incomplete, so the change was not checked against it.
pub const CONSUMER_NOT_CHECKED: &str = "ConsumerNotChecked";

pub const CODES: [&str; 3] = [BREAKS_CONSUMER, MAY_BREAK_CONSUMER, CONSUMER_NOT_CHECKED];

/// The parts of a SchemaConsumer that the producing Schema needs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Consumer {
    pub key: ObjectKey,
    pub contact: Option<String>,
    /// The effective enforcement, after the access rules are applied.
    pub enforcement: Enforcement,
}

/// A consumer that a change breaks, or may break.
#[derive(Clone, Debug, PartialEq)]
pub struct Affected {
    pub consumer: Consumer,
    pub harm: Harm,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Harm {
    /// The worst problem, and the fields of the others.
    Breaks(Problem, Vec<String>),
    MayBreak(Problem),
    /// The engine cannot parse the latest version or the change.
    Unsupported,
    /// The consumer could not be checked. Only the reason is kept, because the details belong to another team.
    NotChecked(Reason),
}

/// The latest version and its successor, parsed once for all consumers.
pub struct Change<'a> {
    latest: &'a Source,
    parsed: Option<(Parsed, Parsed)>,
}

impl<'a> Change<'a> {
    pub fn new(latest: &'a Source, candidate: &Source) -> Change<'a> {
        Change { latest, parsed: latest.parse().ok().zip(candidate.parse().ok()) }
    }

    /// Whether it would break a consumer that reads with the latest version.
    pub fn is_risky(&self) -> bool {
        let is_break = |problem: &Problem| problem.effect != Effect::Unknown;
        self.parsed.as_ref().is_some_and(|(latest, next)| breaks(latest, Some(latest), next).iter().any(is_break))
    }

    /// Checks the change against one consumer. None if the consumer is not affected.
    pub fn judge(&self, consumer: Consumer, reader: Result<&Source, Reason>) -> Option<Affected> {
        let reader = reader.and_then(|it| parse_reader(it, Some(self.latest)).map_err(|fault| fault.reason()));
        let harm = match (reader, &self.parsed) {
            (Err(reason), _) => Harm::NotChecked(reason),
            (Ok(_), None) => Harm::Unsupported,
            (Ok(reader), Some((latest, next))) => {
                let mut all = breaks(&reader, Some(latest), next).into_iter();
                match all.next()? {
                    first if first.effect == Effect::Unknown => Harm::MayBreak(first),
                    first => {
                        Harm::Breaks(first, all.filter(|it| it.effect != Effect::Unknown).map(|it| it.field).collect())
                    }
                }
            }
        };
        Some(Affected { consumer, harm })
    }
}

/// Orders consumers for a report: blocking ones, other broken ones, then those without a verdict.
pub fn sort(all: &mut [Affected]) {
    all.sort_by_cached_key(|it| (!it.blocks(), !it.is_broken(), it.consumer.key.clone()));
}

impl Consumer {
    /// The consumer's name in messages, such as `consumer "billing/invoicing" (#team-billing)`.
    pub fn name(&self) -> String {
        let contact = self.contact.as_ref().map(|it| format!(" ({})", one_line(it, 128))).unwrap_or_default();
        format!("consumer {:?}{contact}", self.key.qualified())
    }
}

impl Affected {
    pub fn is_broken(&self) -> bool {
        matches!(self.harm, Harm::Breaks(..))
    }

    pub fn blocks(&self) -> bool {
        self.is_broken() && self.consumer.enforcement == Enforcement::Block
    }

    /// The affected field in the consumer's schema. Empty if there is none.
    pub fn field(&self) -> &str {
        match &self.harm {
            Harm::Breaks(problem, _) | Harm::MayBreak(problem) => &problem.field,
            Harm::Unsupported | Harm::NotChecked(_) => "",
        }
    }

    /// What happens to the consumer, as the rest of a sentence that starts with its name. `version` names the new
    /// version.
    pub fn describe(&self, version: &str) -> String {
        match &self.harm {
            Harm::Breaks(problem, others) => {
                format!("{}{}", one_line(&problem.describe(version, true), 400), also_affected(&problem.field, others))
            }
            Harm::MayBreak(problem) => one_line(&problem.describe(version, true), 400),
            Harm::Unsupported => format!("was not checked, because {version} or its predecessor cannot be analysed"),
            Harm::NotChecked(reason) => format!("was not checked, because it is not Ready ({reason})"),
        }
    }

    /// The message for the producer. `is_registered` is true if the change is already in the registry.
    pub fn message(&self, is_registered: bool) -> String {
        let remedy = match &self.harm {
            Harm::Breaks(..) if is_registered => "tell its team, or revert the change".to_owned(),
            Harm::Breaks(problem, _) => format!("{}, or update that consumer first", problem.producer_fix()),
            _ => "ask its team whether it can read this version".to_owned(),
        };
        format!("{} {}; {remedy}", self.consumer.name(), self.describe("this version"))
    }

    pub fn advice(&self, is_registered: bool) -> AdviceStatus {
        let code = match self.harm {
            Harm::Breaks(..) => BREAKS_CONSUMER,
            Harm::MayBreak(_) | Harm::Unsupported => MAY_BREAK_CONSUMER,
            Harm::NotChecked(_) => CONSUMER_NOT_CHECKED,
        };
        advice(code, &self.message(is_registered), self.field())
    }

    /// The entry in a Schema's `status.consumers.broken`.
    pub fn status(&self) -> BrokenConsumer {
        BrokenConsumer {
            consumer: self.consumer.key.qualified(),
            contact: self.consumer.contact.as_deref().map(|it| one_line(it, 128)),
            enforcement: self.consumer.enforcement,
            field: field_name(self.field()),
            message: one_line(&format!("it {}", self.describe("this version")), 400),
        }
    }

    /// The entry in the consumer's own status, for the schema with this fingerprint.
    pub fn waiting_change(&self, fingerprint: &str) -> WaitingChange {
        let message = format!(
            "a change to the subject is waiting, because this consumer {}; update the application and this resource, and \
             the change is registered",
            self.describe("the new version")
        );
        WaitingChange {
            field: field_name(self.field()).unwrap_or_else(|| "(root)".to_owned()),
            fingerprint: fingerprint.to_owned(),
            message: one_line(&message, 700),
        }
    }
}

fn also_affected(first: &str, others: &[String]) -> String {
    const LISTED: usize = 3;
    let mut seen = std::collections::HashSet::from([first, ""]);
    let others: Vec<_> = others.iter().filter(|it| seen.insert(it.as_str())).collect();
    let listed: Vec<_> = others.iter().take(LISTED).map(|it| format!("{:?}", one_line(it, 60))).collect();
    match others.len() {
        0 => String::new(),
        1..=LISTED => format!(" (also affected: {})", listed.join(", ")),
        many => format!(" (also affected: {} and {} more)", listed.join(", "), many - LISTED),
    }
}
