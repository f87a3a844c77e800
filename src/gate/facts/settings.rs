//! What a registry says about the settings that affect many subjects, and about those that are no longer declared.

use crate::findings::Warning;
use crate::reconcile::RegistryFailure;
use crate::reconcile::interface::{ExpectedAction, LevelChange, Prediction};
use crate::registry::settings::Settings;
use crate::repository::past::removed_settings::RemovedSetting;

/// The plans for `spec.global` and `spec.levels` of a registry resource.
#[derive(Default)]
pub struct RegistrySettings {
    pub global: Option<GlobalPlan>,
    /// An error is a denial or a conflict.
    pub levels: Option<Result<LevelsPlan, RegistryFailure>>,
}

pub enum GlobalPlan {
    /// A ClusterSchemaRegistry manages the global settings, so this resource may not.
    Denied(RegistryFailure),
    Compared {
        /// The settings that differ, each as `name: value`.
        changes: Vec<String>,
        loosening: Option<LevelChange>,
        /// None if there is nothing to write.
        prediction: Option<Box<Prediction>>,
        /// About the subjects that would inherit the level.
        warnings: Vec<Warning>,
    },
}

pub struct LevelsPlan {
    /// By subject.
    pub changes: Vec<(String, LevelChange)>,
    /// Why entries would not be in effect.
    pub problems: Vec<String>,
    pub warnings: Vec<Warning>,
    /// The digests of the settings that the subjects have inherited so far.
    pub inherited: Vec<String>,
}

impl RegistrySettings {
    /// What would become of `spec.global`. None if there is nothing to write.
    pub fn expected_of_global(&self) -> Option<ExpectedAction> {
        match self.global.as_ref()? {
            GlobalPlan::Denied(_) => Some(ExpectedAction::Blocked),
            GlobalPlan::Compared { prediction, .. } => prediction.as_ref().map(|prediction| prediction.expected),
        }
    }

    /// The levels that the entries would write. There are none if the global settings fail.
    pub fn level_changes(&self) -> &[(String, LevelChange)] {
        match (&self.levels, self.expected_of_global()) {
            (Some(Ok(plan)), None | Some(ExpectedAction::Unchanged | ExpectedAction::Update)) => &plan.changes,
            _ => &[],
        }
    }

    pub(super) fn loosenings(&self) -> impl Iterator<Item = (Option<String>, LevelChange)> {
        let global = match &self.global {
            Some(GlobalPlan::Compared { loosening, .. }) => loosening.map(|change| (None, change)),
            _ => None,
        };
        let of_entries = self.level_changes().iter().filter(|(_, change)| change.is_loosening());
        global.into_iter().chain(of_entries.map(|(subject, change)| (Some(subject.clone()), *change)))
    }
}

/// A setting that the change no longer declares, and what becomes of it.
pub struct Reset {
    pub setting: RemovedSetting,
    pub effect: ResetEffect,
}

#[derive(Default)]
pub struct ResetEffect {
    /// The new values, by subject. None stands for the global scope.
    pub writes: Vec<(Option<String>, Settings)>,
    /// The same as lines of a diff.
    pub changes: Vec<String>,
    /// The operator's advice on what stays in force.
    pub advice: Vec<Warning>,
    /// Why the level that is written may not be the earlier one.
    pub doubt_about_level: Option<String>,
    /// Whether the registry was read.
    pub is_certain: bool,
}

impl Reset {
    /// As far as the files show it.
    pub fn predicted(setting: RemovedSetting) -> Reset {
        let (changes, advice) = (setting.predicted_changes(), setting.predicted_warnings());
        Reset { setting, effect: ResetEffect { changes, advice, ..ResetEffect::default() } }
    }

    /// The subjects that are written to. None stands for the global scope.
    pub fn scopes(&self) -> impl Iterator<Item = Option<&str>> {
        self.effect.writes.iter().map(|(subject, _)| subject.as_deref())
    }
}
