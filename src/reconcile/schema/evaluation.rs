//! The engine's result for one schema: its verdict, violations, advice and losses.

use sha2::{Digest, Sha256};

use crate::api::{Acknowledgement, LevelVerdicts};
use crate::codes::Code;
use crate::compat::advice::{Advice, Loss};
use crate::compat::model::direction::UpgradeOrder;
use crate::compat::model::finding_id::FindingId;
use crate::compat::verdicts::Answer as EngineAnswer;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::registry::contract::Contract;
use crate::schema::Version;

/// The engine's result for a schema.
#[derive(Clone, Debug)]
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
    /// The findings about which only `check` asks.
    pub questions: Vec<Loss>,
    /// The URL of a JSON `$ref` that no reference provides.
    pub remote_reference: Option<String>,
    /// False if the evaluated schema is already the latest version.
    pub is_of_candidate: bool,
    /// Whether the registry does not compare what has changed, so that this verdict binds on any release.
    pub is_only_check: bool,
}

impl Evaluation {
    /// The losses that none of these entries passes. The replay of an earlier text is not judged as a new change.
    pub fn open_losses<'a>(
        &'a self,
        acknowledged: &'a [Acknowledgement],
        is_replay: bool,
    ) -> impl Iterator<Item = &'a Loss> + Clone {
        let is_passed =
            |loss: &Loss| acknowledged.iter().any(|entry| loss.is_passed_by(entry.code(), entry.path.as_deref()));
        self.losses.iter().filter(move |loss| !(is_replay && loss.is_only_for_new_changes || is_passed(loss)))
    }

    /// Adds a key's data contract to the path that names its text, because another contract gets another id too.
    pub fn name_contract_of_key(&mut self, contract: &Contract) {
        if contract.is_empty() {
            return;
        }
        let digest = hex::encode(&Sha256::digest(serde_json::Value::from(contract.clone()).to_string())[..4]);
        let of_key = self.losses.iter_mut().filter(|loss| loss.code == Code::KeySchemaChanged);
        let of_losses = of_key.flat_map(|loss| [&mut loss.path, &mut loss.name]);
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

/// A violation, with its fix.
#[derive(Clone, Debug, Default)]
pub struct Explained {
    /// None if it comes from a registry.
    pub id: Option<FindingId>,
    /// The registry's name of the rule, where there is one.
    pub rule: Option<String>,
    pub path: Option<String>,
    pub version: Option<Version>,
    /// The change and its consequence.
    pub message: Sentence,
    /// A verified fix.
    pub hint: Option<Remedy>,
    /// A digest of the text to which the fix leads. None if it edits nothing.
    pub fixed_text: Option<FindingId>,
}

impl Explained {
    /// Replaces the verified fix.
    pub fn advise(&mut self, hint: Option<Remedy>) {
        (self.hint, self.fixed_text) = (hint, None);
    }
}
