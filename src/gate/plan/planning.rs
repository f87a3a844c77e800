//! Runs the dry run that decides whether `apply` writes anything.
//!
//! The first dry run has no statuses. If it finds Schemas that may have been edited, their statuses are rebuilt from
//! git history (see `ownership`), and the dry run is repeated for them.

use std::collections::HashSet;

use super::ownership::{Ownership, OwnershipSearch};
use super::permissions::Permissions;
use crate::api::{Adoption, DriftPolicy, ManagedKind, ReadyWhen, Reason, Schema};
use crate::gate::compare::policies;
use crate::gate::gather::dry_run::{plan_resources, plan_unsettled};
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::history::returns::has_contract;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{ExpectedAction, Manifests, Planned, Prediction};
use crate::reconcile::{ObjectKey, key_of};
use crate::repository::error::CommandError;
use crate::repository::past::history::HistoryDepth;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, has_same_declaration};

/// `apply` never assumes that a Schema registered its subject's latest version. History has to show it.
const ASSUMES_OWNERSHIP: bool = false;

pub struct Planner<'a> {
    pub permissions: Permissions,
    /// The Schemas to write.
    pub schemas: &'a [&'a PlacedSchema],
    pub earlier: &'a EarlierRuns<'a>,
    pub remote: &'a RegistryConnection,
}

pub fn prediction_of<'a>(planned: &'a Planned, key: &ObjectKey) -> Option<&'a Prediction> {
    planned.predictions.get(&(ManagedKind::Schema, key.clone()))
}

impl Planner<'_> {
    /// Plans `manifests`, and leaves them with the statuses and settings of the last dry run.
    pub async fn plan(&self, manifests: &mut Manifests) -> Result<(Planned, Ownership), CommandError> {
        self.prepare(manifests);
        let mut planned = plan_resources(manifests.clone(), self.remote, ASSUMES_OWNERSHIP).await?;
        if self.add_policy_baselines(manifests, &planned).await? {
            planned = self.plan_again(manifests, planned, &[]).await?;
        }

        // Any text may follow any other, so history does not matter.
        if self.permissions.is_disposable {
            return Ok((planned, Ownership::default()));
        }

        let edited: Vec<_> = self.schemas.iter().copied().filter(|placed| may_be_edited(placed, &planned)).collect();
        // If the registry gave no answer for a Schema, keep this failing plan. A second dry run might get an answer,
        // and pass that Schema without its history having been checked.
        if edited.is_empty() || self.schemas.iter().any(|placed| has_no_verdict(placed, &planned)) {
            return Ok((planned, Ownership::default()));
        }

        let search = OwnershipSearch { earlier: self.earlier, manifests, remote: self.remote };
        let mut ownership = search.find(&edited).await?;
        let not_latest = planned.schemas.iter().filter(|schema| !is_latest_or_new(schema)).map(key_of);
        ownership.foreign = not_latest.filter(|key| !ownership.records.contains_key(key)).collect();
        self.report_drift_of_reverts(manifests, &edited, &ownership)?;
        let planned = self.plan_with_history(manifests, planned, &edited, &ownership).await?;
        let is_written =
            |key: &ObjectKey| prediction_of(&planned, key).is_some_and(|own| own.expected == ExpectedAction::Update);
        ownership.warnings.retain(|(key, _)| is_written(key));
        Ok((planned, ownership))
    }

    /// Removes the statuses of the Schemas to write, and applies the permissions to them.
    fn prepare(&self, manifests: &mut Manifests) {
        let written: HashSet<_> = self.schemas.iter().map(|placed| &placed.resource.key).collect();
        manifests.is_for_apply = true;
        for schema in manifests.schemas.iter_mut().filter(|schema| written.contains(&key_of(*schema))) {
            // A status may be newer than this checkout, which would then look like an edit.
            schema.status = None;
            if self.permissions.adopt {
                schema.spec.adoption = Adoption::Update;
            }
            if self.permissions.is_disposable {
                schema.spec.drift_policy = DriftPolicy::Ignore;
            }
        }
    }

    /// Turns `driftPolicy: Ignore` off for a Schema that was reverted after another client registered a version.
    /// Otherwise the old text would count as in sync, and the revert would silently not be written.
    fn report_drift_of_reverts(
        &self,
        manifests: &mut Manifests,
        edited: &[&PlacedSchema],
        ownership: &Ownership,
    ) -> Result<(), CommandError> {
        let mut ignoring = edited.to_vec();
        ignoring.retain(|placed| {
            let ignores =
                placed.resource.schema().is_some_and(|schema| schema.spec.drift_policy == DriftPolicy::Ignore);
            ignores && ownership.foreign.contains(&placed.resource.key)
        });
        if ignoring.is_empty() {
            return Ok(());
        }

        let current: Vec<_> = ignoring.iter().map(|placed| placed.snapshot()).collect();
        let age_of_current = |index: usize, versions: &[Version]| {
            let current = current[index].as_ref()?;
            versions.iter().position(|version| has_same_declaration(&version.snapshot, current))
        };
        let is_found = |index, versions: &[Version]| age_of_current(index, versions).is_some();
        let histories = self.earlier.last_applied(&ignoring, HistoryDepth::Subject, is_found)?;

        let mut reverted = HashSet::new();
        for (index, (placed, versions)) in ignoring.iter().zip(histories).enumerate() {
            // The list starts with the last applied version, so a match further back is a revert.
            let age = age_of_current(index, &versions);
            if age.is_some_and(|age| age > 0) {
                reverted.insert(&placed.resource.key);
            }
        }
        for schema in manifests.schemas.iter_mut().filter(|schema| reverted.contains(&key_of(*schema))) {
            schema.spec.drift_policy = DriftPolicy::Report;
        }
        Ok(())
    }

    /// Plans with the statuses that were rebuilt from history.
    async fn plan_with_history(
        &self,
        manifests: &mut Manifests,
        mut planned: Planned,
        edited: &[&PlacedSchema],
        ownership: &Ownership,
    ) -> Result<Planned, CommandError> {
        let mut drifted = HashSet::new();
        for placed in edited {
            if ownership.is_drifted(placed, self.earlier)? {
                drifted.insert(&placed.resource.key);
            }
        }
        for schema in &mut manifests.schemas {
            let key = key_of(schema);
            if drifted.contains(&key) {
                fail_on_drift(schema);
            }
            if let Some(record) = ownership.records.get(&key) {
                schema.status = Some(record.status.clone());
            }
            if ownership.outdated.contains(&key) {
                forbid_new_versions(schema);
            }
        }

        loop {
            planned = self.plan_again(manifests, planned, edited).await?;
            let mut unproven = HashSet::new();
            for placed in edited {
                if self.is_unproven_rollback(placed, ownership, &planned)? {
                    unproven.insert(&placed.resource.key);
                }
            }
            let mut is_final = true;
            for schema in &mut manifests.schemas {
                if schema.status.is_some() && unproven.contains(&key_of(schema)) {
                    // A Schema without a status never rolls its subject back.
                    schema.status = None;
                    is_final = false;
                }
            }
            if is_final {
                return Ok(planned);
            }
        }
    }

    /// Whether the plan rolls a subject back, although history shows no revert or the checkout is behind.
    fn is_unproven_rollback(
        &self,
        placed: &PlacedSchema,
        ownership: &Ownership,
        planned: &Planned,
    ) -> Result<bool, CommandError> {
        let key = &placed.resource.key;
        let Some(record) = ownership.records.get(key) else { return Ok(false) };
        let is_rollback = prediction_of(planned, key).is_some_and(|prediction| prediction.is_rollback);
        Ok(is_rollback && (ownership.outdated.contains(key) || !record.allows_rollback(placed, self.earlier)?))
    }

    /// Gives the policies the last applied text of each subject that the registry lacks, so that they can tell old
    /// violations from new ones. Returns whether there is such a text.
    async fn add_policy_baselines(&self, manifests: &mut Manifests, planned: &Planned) -> Result<bool, CommandError> {
        let is_absent = |schema: &&Schema| schema.status.as_ref().is_some_and(|status| status.latest_version.is_none());
        let absent: HashSet<_> = planned.schemas.iter().filter(is_absent).map(key_of).collect();
        let schemas: Vec<_> = self
            .schemas
            .iter()
            .copied()
            .filter(|placed| absent.contains(&placed.resource.key) && violates_a_policy(placed, planned))
            .collect();
        if schemas.is_empty() {
            return Ok(false);
        }
        // A policy may have rejected the previous commit, whose violations must not then pass as old. Trust it only if
        // `--against` or `--against-git` names it, or if an empty registry is being filled.
        if !self.earlier.applied.is_named() && !self.is_registry_known_to_be_empty().await {
            return Ok(false);
        }

        let lines = self.earlier.previous_versions(&schemas)?;
        for (placed, line) in schemas.iter().zip(&lines) {
            if let Some(given) = manifests.policies.get_mut(&placed.resource.key) {
                given.previous_version_in_git = policies::previous_version_in_git(placed, line.first());
            }
        }
        Ok(lines.iter().any(|line| !line.is_empty()))
    }

    async fn is_registry_known_to_be_empty(&self) -> bool {
        match self.remote.session.connection.subjects().await {
            Ok(Some(subjects)) => subjects.is_empty(),
            // The list is too long, or cannot be read.
            Ok(None) | Err(_) => false,
        }
    }

    /// Repeats a dry run for the `edited` Schemas, those that are not in sync, and all that reference one of these.
    pub async fn plan_again(
        &self,
        manifests: &Manifests,
        mut settled: Planned,
        edited: &[&PlacedSchema],
    ) -> Result<Planned, CommandError> {
        let edited: HashSet<_> = edited.iter().map(|placed| &placed.resource.key).collect();
        // Remove Schemas from the previous result until none of the rest references a removed one.
        let mut replanned_subjects = HashSet::new();
        loop {
            let needs_replanning = |schema: &mut Schema| {
                let key = key_of(schema);
                let Some(status) = &schema.status else { return true };
                edited.contains(&key)
                    || status
                        .references
                        .iter()
                        .any(|reference| replanned_subjects.contains(without_context(&reference.subject)))
                    || settled
                        .predictions
                        .get(&(ManagedKind::Schema, key))
                        .is_none_or(|own| own.expected != ExpectedAction::Unchanged)
            };
            let replanned: Vec<_> = settled.schemas.extract_if(.., needs_replanning).collect();
            if replanned.is_empty() {
                return plan_unsettled(manifests.clone(), settled, self.remote, ASSUMES_OWNERSHIP).await;
            }
            let subjects = replanned.iter().filter_map(|schema| schema.status.as_ref()?.subject.as_deref());
            replanned_subjects.extend(subjects.map(|subject| without_context(subject).to_owned()));
        }
    }
}

/// Whether the plan for a Schema may depend on what it has applied before.
fn may_be_edited(placed: &PlacedSchema, without_status: &Planned) -> bool {
    let Some(prediction) = prediction_of(without_status, &placed.resource.key) else { return false };
    let spec = placed.resource.schema().map(|schema| &schema.spec);
    // Only an earlier version shows that an entry of a data contract was removed.
    let has_contract = spec.is_some_and(has_contract);
    match prediction.expected {
        ExpectedAction::Create => false,
        ExpectedAction::Update if prediction.only_sets_level => has_contract,
        ExpectedAction::Unchanged => {
            has_contract || matches!(prediction.verdict.reason, Reason::Superseded | Reason::EarlierVersion)
        }
        _ => true,
    }
}

fn has_no_verdict(placed: &PlacedSchema, planned: &Planned) -> bool {
    prediction_of(planned, &placed.resource.key)
        .is_some_and(|prediction| prediction.expected == ExpectedAction::Unknown)
}

fn violates_a_policy(placed: &PlacedSchema, planned: &Planned) -> bool {
    prediction_of(planned, &placed.resource.key).is_some_and(|prediction| !prediction.policies.violations.is_empty())
}

/// A reference may spell its subject with or without the context.
fn without_context(subject: &str) -> &str {
    subject.rsplit(':').next().unwrap_or(subject)
}

/// Whether a dry run without statuses has found the Schema's text as the latest version, or no version at all.
fn is_latest_or_new(planned: &Schema) -> bool {
    let Some(status) = &planned.status else { return false };
    status.last_applied.as_ref().map(|applied| applied.version) == status.latest_version
}

/// The planner would take the earlier version for a revert, and pass it. A declared `readyWhen` says what the user wants.
fn fail_on_drift(schema: &mut Schema) {
    schema.spec.ready_when.get_or_insert(ReadyWhen::Latest);
}

/// An outdated checkout must not replace a newer text, even with `--adopt`.
fn forbid_new_versions(schema: &mut Schema) {
    schema.spec.adoption = Adoption::IfLatest;
}
