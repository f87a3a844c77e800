//! Tells a producer and a consumer what a change does to that consumer. Pure.

use super::impact::{AffectedConsumer, Consumer, Harm, Loss, OutdatedPart};
use super::readability::{advice, field_name};
use crate::api::{BrokenConsumer, Reason, WaitingChange};
use crate::codes::Code;
use crate::compat::consumer::Problem;
use crate::findings::Field;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::one_line;

impl Consumer {
    /// The consumer's name in messages, such as `consumer "billing/invoicing" (#team-billing)`.
    pub fn name(&self) -> String {
        let contact = self.contact.as_ref().map(|contact| format!(" ({})", one_line(contact, 128)));
        format!("consumer {:?}{}", self.key.qualified(), contact.unwrap_or_default())
    }
}

impl AffectedConsumer {
    /// What happens to the consumer, as the rest of a sentence that starts with its name. `version` names the new
    /// version.
    pub fn describe(&self, version: &str) -> String {
        let described = |problem: &Problem| one_line(&problem.describe(version, true), 400);
        match &self.harm {
            Harm::Breaks { worst, other_fields, .. } => described(worst) + &also_affected(&worst.field, other_fields),
            Harm::MayBreak(problem) => described(problem),
            Harm::Unevaluated { gap, loss } => match (gap.reason, loss) {
                (None, _) => format!("cannot be evaluated, because {version} cannot be analysed"),
                (Some(reason), Loss::Known(problem)) if self.blocks() => format!(
                    "cannot be evaluated ({reason}), so it counts as a reader of everything, and {}",
                    described(problem)
                ),
                (Some(reason), Loss::Added(_) | Loss::Held) if self.blocks() => {
                    format!("cannot be evaluated ({reason}), and {}", risk(loss, version))
                }
                (Some(reason), _) => format!("cannot be evaluated ({reason})"),
            },
            Harm::NotRolledOut { loss, .. } => format!("is not rolled out, and {}", risk(loss, version)),
            Harm::Missing(_) => "held a change, and is missing although its deletion was not seen".to_owned(),
        }
    }

    /// The message for the producer. `is_registered` is true if the change is already in the registry.
    pub fn message(&self, is_registered: bool) -> Sentence {
        let is_held = self.blocks() && !is_registered;
        let remedy = match &self.harm {
            Harm::Breaks { .. } if is_registered => "tell its team, or revert the change".into(),
            Harm::Breaks { worst, .. } => sentence!("{}, or update that consumer first", worst.producer_fix()),
            Harm::MayBreak(_) if is_held => {
                sentence!("it has whenUnsure: Hold, so update that consumer first, or use {}", Field::Override)
            }
            Harm::NotRolledOut { awaited, .. } => sentence!("for that consumer, {awaited}"),
            Harm::Missing(_) => "the change waits for 10 minutes, in case a restore brings that consumer back".into(),
            Harm::Unevaluated { loss: Loss::Known(problem), .. } if is_held => {
                sentence!("{}, or ask its team to correct that consumer", problem.producer_fix())
            }
            Harm::Unevaluated { gap, .. } if is_held && gap.reason == Some(Reason::SubjectMissing) => {
                "if its team confirms that it can read this version, set it to Warn until that is registered".into()
            }
            Harm::Unevaluated { gap, .. } if is_held && gap.reason.is_some() => {
                "ask its team to correct that consumer".into()
            }
            Harm::Unevaluated { .. } if is_held => {
                sentence!("if its team confirms that it can read this version, use {}", Field::Override)
            }
            _ => "ask its team whether it can read this version".into(),
        };
        sentence!("{} {}; {remedy}", self.consumer.name(), self.describe("this version"), remedy)
    }

    pub fn advice(&self, is_registered: bool) -> Warning {
        let code = match self.harm {
            Harm::Breaks { .. } => Code::BreaksConsumer,
            Harm::Unevaluated { gap, .. } if gap.reason.is_some() => Code::ConsumerNotChecked,
            _ => Code::MayBreakConsumer,
        };
        advice(code, self.message(is_registered), self.field())
    }

    /// The entry in a Schema's `status.consumers.broken`.
    pub fn status(&self) -> BrokenConsumer {
        BrokenConsumer {
            consumer: self.consumer.key.qualified(),
            contact: self.consumer.contact.as_deref().map(|contact| one_line(contact, 128)),
            enforcement: self.consumer.enforcement,
            field: field_name(self.field()),
            message: one_line(&format!("it {}", self.describe("this version")), 500),
        }
    }

    /// The entry in the consumer's own status, for the schema with this fingerprint.
    pub fn waiting_change(&self, fingerprint: &str) -> WaitingChange {
        let (cause, release) = (self.describe("the new version"), self.release());
        let message = format!("a change to the subject is waiting, because this consumer {cause}; {release}");
        WaitingChange {
            field: field_name(self.field()).unwrap_or_else(|| "(root)".to_owned()),
            fingerprint: fingerprint.to_owned(),
            message: one_line(&message, 1000),
        }
    }

    /// What the consumer's team has to do.
    fn release(&self) -> String {
        let action = match &self.harm {
            Harm::NotRolledOut { awaited, .. } => return awaited.to_string(),
            Harm::Missing(_) => "wait for the Schema to see this consumer".to_owned(),
            Harm::Breaks { worst, outdated: OutdatedPart::Text, .. } | Harm::MayBreak(worst) => {
                format!("update the application and this resource: {}", worst.consumer_fix())
            }
            Harm::Breaks { outdated: OutdatedPart::Version, .. } => {
                "update the application, and put the new schema in spec.schema instead of spec.version, because it has \
                 no number yet"
                    .to_owned()
            }
            Harm::Breaks { worst, outdated: OutdatedPart::Reference { name, subject, version }, .. } => format!(
                "update the application and this resource: {}; for the shared type, give reference {name:?} only \
                 the fields subject: {subject:?} and version: {version} besides its name",
                worst.consumer_fix()
            ),
            Harm::Unevaluated { gap, .. } => match gap.reason {
                None => "set enforcement: Warn once you have tested the application with it".to_owned(),
                Some(Reason::VersionMissing) => {
                    "name only versions that exist, and accept the change by its text in spec.schema".to_owned()
                }
                Some(_) => {
                    "correct what the Ready condition reports, with a schema that can read the change".to_owned()
                }
            },
        };
        format!("to release it, {action}")
    }
}

/// What the change may do to a text that is not known. `version` names the new version.
fn risk(loss: &Loss, version: &str) -> String {
    match loss {
        Loss::Known(problem) => format!("may run code that {}", one_line(&problem.describe(version, true), 300)),
        Loss::Added(addition) => format!("{version} adds {}, which its code may reject", addition.describe()),
        Loss::Held => format!("its earlier schema held {version}"),
        Loss::Nothing | Loss::Unknown => format!("{version} cannot be compared with an earlier one"),
    }
}

fn also_affected(first: &str, others: &[String]) -> String {
    const LISTED: usize = 3;
    let mut seen = std::collections::HashSet::from([first, ""]);
    let others: Vec<_> = others.iter().filter(|field| seen.insert(field.as_str())).collect();
    let listed: Vec<_> = others.iter().take(LISTED).map(|field| format!("{:?}", one_line(field, 60))).collect();
    match others.len() {
        0 => String::new(),
        1..=LISTED => format!(" (also affected: {})", listed.join(", ")),
        many => format!(" (also affected: {} and {} more)", listed.join(", "), many - LISTED),
    }
}
