//! The engine's result for one schema: its verdict, violations, advice and losses.

use sha2::{Digest, Sha256};

use crate::api::{Acknowledgement, LevelVerdicts};
use crate::compat::advice::{Advice, Code, Loss};
use crate::compat::model::direction::UpgradeOrder;
use crate::compat::model::finding_id::FindingId;
use crate::compat::verdicts::Answer as EngineAnswer;
use crate::registry::contract::Contract;
use crate::schema::Version;

/// The engine's result for a schema.
#[derive(Clone, Debug, PartialEq)]
pub struct Evaluation {
    /// The verdict under the effective level.
    pub answer: EngineAnswer,
    /// The violations of the effective level.
    pub violations: Vec<Explained>,
    /// The verdict under each level. None for a first version.
    pub levels: Option<LevelVerdicts>,
    /// The rollout order, if it is known.
    pub order: Option<UpgradeOrder>,
    /// The versions that the effective level compares with.
    pub compared: Vec<Version>,
    /// Warnings about the change from the latest version.
    pub advice: Vec<Advice>,
    /// The findings that reject the candidate, unless they are acknowledged.
    pub losses: Vec<Loss>,
    /// The URL of a JSON `$ref` that no reference provides.
    pub remote_reference: Option<String>,
    /// False if the evaluated schema is already the latest version.
    pub is_of_candidate: bool,
    /// Whether the registry does not compare what has changed, so that this verdict binds on any release.
    pub is_only_check: bool,
}

impl Evaluation {
    /// The losses that none of these entries passes.
    pub fn open_losses<'a>(&'a self, acknowledged: &'a [Acknowledgement]) -> impl Iterator<Item = &'a Loss> + Clone {
        let is_passed =
            |loss: &Loss| acknowledged.iter().any(|entry| loss.is_passed_by(&entry.code, entry.path.as_deref()));
        self.losses.iter().filter(move |loss| !is_passed(loss))
    }

    /// Adds a key's data contract to the path that names its text, because another contract gets another id too.
    pub fn name_contract_of_key(&mut self, contract: &Contract) {
        if contract.is_empty() {
            return;
        }
        let digest = hex::encode(&Sha256::digest(serde_json::Value::from(contract.clone()).to_string())[..4]);
        let of_losses =
            self.losses.iter_mut().filter(|loss| loss.code == Code::KeySchemaChanged).map(|loss| &mut loss.path);
        let about_key = self.advice.iter_mut().filter(|advice| advice.code == Code::KeySchemaChanged);
        let of_advice = about_key.flat_map(|advice| &mut advice.misread).flat_map(|misread| &mut misread.fields);
        of_losses.chain(of_advice).for_each(|path| *path += &format!("+{digest}"));
    }

    /// Adds the losses of the same change at another level.
    pub fn add_losses(&mut self, others: Vec<Loss>) {
        for other in others {
            if !self.losses.iter().any(|known| (known.code, &known.path) == (other.code, &other.path)) {
                self.losses.push(other);
            }
        }
    }
}

/// A rendered violation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Explained {
    /// None if it comes from a registry or a status.
    pub id: Option<FindingId>,
    /// The registry's name of the rule, where there is one.
    pub rule: Option<String>,
    pub path: Option<String>,
    pub version: Option<Version>,
    /// The change and its consequence.
    pub message: String,
    /// A verified fix.
    pub hint: Option<String>,
}
