//! The facts about one resource.

use std::path::PathBuf;
use std::rc::Rc;

use super::pipeline::AppliedHistory;
use super::settings::RegistrySettings;
use super::validation;
use super::validation::Problem;
use crate::api::ManagedKind;
use crate::compat::advice::Loss;
use crate::gate::compare::engine::Break;
use crate::gate::compare::policies::PolicyAnswer;
use crate::gate::compare::text::TextComparison;
use crate::reconcile::ObjectKey;
use crate::reconcile::interface::{ExpectedAction, Explained, LevelChange, Prediction};
use crate::repository::coverage::levels::UnreadLevel;
use crate::repository::coverage::overlays::OverlayLevel;
use crate::repository::formats::validate::Validator;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;

pub struct ResourceFacts<'a> {
    pub resource: Rc<Resource>,
    /// Where its references and settings are looked up.
    pub catalog: Rc<Catalog>,
    pub subject: Option<String>,
    /// The same resource in the base.
    pub in_base: Option<Rc<Resource>>,
    pub problems: Vec<Problem>,
    /// Why the access rules deny the level or the group that it adds or edits.
    pub denied_setting: Option<String>,
    /// What the base says about a Schema's text.
    pub comparison: Option<TextComparison>,
    /// What the policies say about that comparison.
    pub policies: Option<PolicyAnswer>,
    /// What the operator's dry run says.
    pub prediction: Option<Box<Prediction>>,
    /// What `check` asks beside that prediction.
    pub questions: Vec<Loss>,
    /// Set if the base has this Schema, and the registry lacks its subject.
    pub unregistered: Option<Unregistered>,
    /// What the registry says about the settings of a registry resource.
    pub settings: RegistrySettings,
    pub deployment: Deployment<'a>,
    pub history: AppliedHistory,
}

pub struct Unregistered {
    pub comparison: TextComparison,
    /// Whether the account may merely be unable to see the subject.
    pub may_be_hidden: bool,
}

/// What the parts of the repository that were not rendered say about a Schema.
#[derive(Default)]
pub struct Deployment<'a> {
    /// Its manifest, if no kustomization or deployer has it, and one would have to.
    pub unlisted_manifest: Option<PathBuf>,
    /// The levels that may apply to it, and were not read.
    pub unread_levels: Vec<UnreadLevel>,
    /// The levels of overlays that reject its change, each with the first violation.
    pub overlay_breaks: Vec<(&'a OverlayLevel, Break)>,
}

/// A planned change to a looser level, with its subject. None stands for the global scope.
pub type Loosening = (Option<String>, LevelChange);

impl<'a> ResourceFacts<'a> {
    /// Validates resources, and leaves out those of other API groups. `is_for_operator` says that the operator gets the
    /// plain files through generated manifests.
    pub fn of_all(
        validator: &mut Validator,
        catalog: &Rc<Catalog>,
        resources: &[Rc<Resource>],
        is_for_operator: bool,
    ) -> Vec<ResourceFacts<'a>> {
        let of_resource = |resource: &Rc<Resource>| ResourceFacts {
            resource: resource.clone(),
            catalog: catalog.clone(),
            subject: catalog.subject_of(resource).and_then(Result::ok),
            in_base: None,
            problems: validation::problems_of(validator, catalog, resource, is_for_operator),
            denied_setting: None,
            comparison: None,
            policies: None,
            prediction: None,
            questions: Vec::new(),
            unregistered: None,
            settings: RegistrySettings::default(),
            deployment: Deployment::default(),
            history: AppliedHistory::default(),
        };
        resources.iter().filter(|resource| resource.document.is_ours()).map(of_resource).collect()
    }

    /// Whether it can be compared with anything.
    pub fn is_valid(&self) -> bool {
        self.problems.iter().all(Problem::is_harmless)
    }

    /// The key of its prediction, and of its write.
    pub fn key(&self) -> Option<(ManagedKind, ObjectKey)> {
        Some((self.resource.managed_kind()?, self.resource.key.clone()))
    }

    /// What the base, or else the registry, lets one expect.
    pub fn expected(&self) -> Option<ExpectedAction> {
        match &self.comparison {
            Some(comparison) => comparison.expected,
            None => self.prediction.as_ref().map(|prediction| prediction.expected),
        }
    }

    /// The levels that it would loosen in the registry.
    pub fn loosenings(&self) -> Vec<Loosening> {
        let own = self.prediction.as_ref().and_then(|prediction| prediction.loosening);
        own.map(|change| (self.subject.clone(), change)).into_iter().chain(self.settings.loosenings()).collect()
    }
}

/// The violations under the closest known rules, if the registry cannot check a change in advance.
pub fn estimated_violations(prediction: &Prediction) -> Vec<Explained> {
    let work = prediction.compared.as_ref().filter(|_| prediction.is_unverified && !prediction.is_overridden);
    work.map(|work| work.evaluate().violations).unwrap_or_default()
}
