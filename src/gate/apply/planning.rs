//! The dry run that decides whether `apply` writes anything.

use std::collections::HashSet;

use super::earlier::Earlier;
use super::ownership::{Ownership, OwnershipSearch};
use super::permissions::Permissions;
use super::returns::has_contract;
use crate::api::{Adoption, ManagedKind, Reason, Schema};
use crate::gate::remote::RegistryConnection;
use crate::gate::verdict::live::plan_resources;
use crate::gate::verdict::policies;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::one_shot::Planned;
use crate::reconcile::dry_run::prediction::{Expected, Prediction};
use crate::reconcile::{ObjectKey, key_of};
use crate::repository::error::CommandError;
use crate::repository::past::revision::PlacedSchema;

pub struct Planner<'a> {
    pub permissions: Permissions,
    /// The Schemas to write.
    pub schemas: &'a [&'a PlacedSchema],
    pub earlier: &'a Earlier<'a>,
    pub remote: &'a RegistryConnection,
}

fn prediction_of<'a>(planned: &'a Planned, key: &ObjectKey) -> Option<&'a Prediction> {
    planned.predictions.get(&(ManagedKind::Schema, key.clone()))
}

impl Planner<'_> {
    /// Plans `manifests`, and leaves them as they were planned.
    pub async fn plan(&self, manifests: &mut Manifests) -> Result<Planned, CommandError> {
        let written: HashSet<_> = self.schemas.iter().map(|placed| &placed.resource.key).collect();
        manifests.is_for_apply = true;
        for schema in manifests.schemas.iter_mut().filter(|schema| written.contains(&key_of(*schema))) {
            // A status may be newer than this checkout, which would then look like an edit.
            schema.status = None;
            if self.permissions.adopt {
                schema.spec.adoption = Adoption::Update;
            }
        }
        let mut planned = self.dry_run(manifests).await?;
        if self.add_stand_ins(manifests, &planned).await? {
            planned = self.dry_run(manifests).await?;
        }
        let edited: Vec<_> = self.schemas.iter().copied().filter(|placed| may_be_edited(placed, &planned)).collect();
        // History was not consulted for a Schema without a verdict, so a later plan must not pass it.
        let has_no_verdict = |placed: &&PlacedSchema| {
            prediction_of(&planned, &placed.resource.key)
                .is_some_and(|prediction| prediction.expected == Expected::Unknown)
        };
        if edited.is_empty() || self.schemas.iter().any(has_no_verdict) {
            return Ok(planned);
        }
        let search = OwnershipSearch { earlier: self.earlier, manifests, remote: self.remote };
        let Ownership { records, outdated } = search.find(&edited).await?;
        for schema in &mut manifests.schemas {
            let key = key_of(schema);
            schema.status = records.get(&key).map(|record| record.status.clone()).or(schema.status.take());
            if outdated.contains(&key) {
                schema.spec.adoption = Adoption::IfLatest;
            }
        }
        loop {
            let planned = self.dry_run(manifests).await?;
            let is_unproven_rollback = |schema: &&mut Schema| {
                let key = key_of(&**schema);
                schema.status.is_some()
                    && records.get(&key).is_some_and(|record| !record.allows_rollback || outdated.contains(&key))
                    && prediction_of(&planned, &key).is_some_and(|prediction| prediction.is_rollback)
            };
            let stale: Vec<_> = manifests.schemas.iter_mut().filter(is_unproven_rollback).collect();
            if stale.is_empty() {
                return Ok(planned);
            }
            stale.into_iter().for_each(|schema| schema.status = None);
        }
    }

    /// Where the registry lacks a subject, the text that was last applied shows which violations of a policy are old.
    /// Returns whether there is such a text.
    async fn add_stand_ins(&self, manifests: &mut Manifests, planned: &Planned) -> Result<bool, CommandError> {
        let is_absent = |schema: &&Schema| schema.status.as_ref().is_some_and(|status| status.latest_version.is_none());
        let absent: HashSet<_> = planned.schemas.iter().filter(is_absent).map(key_of).collect();
        let needs_one = |placed: &&PlacedSchema| {
            let key = &placed.resource.key;
            absent.contains(key) && prediction_of(planned, key).is_some_and(|it| !it.policies.violations.is_empty())
        };
        let schemas: Vec<_> = self.schemas.iter().copied().filter(needs_one).collect();
        // An earlier commit may have been rejected, so it counts unasked only where nothing has been applied yet.
        let is_empty = async || {
            self.remote.session.connection.subjects().await.is_ok_and(|all| all.is_some_and(|it| it.is_empty()))
        };
        if schemas.is_empty() || !(self.earlier.is_named() || is_empty().await) {
            return Ok(false);
        }
        let lines = self.earlier.last_applied(&schemas)?;
        for (placed, line) in schemas.iter().zip(&lines) {
            if let Some(given) = manifests.policies.get_mut(&placed.resource.key) {
                given.stand_in = policies::stand_in(placed, line.first());
            }
        }
        Ok(lines.iter().any(|line| !line.is_empty()))
    }

    async fn dry_run(&self, manifests: &Manifests) -> Result<Planned, CommandError> {
        plan_resources(manifests.clone(), self.remote, false).await
    }
}

/// Whether the plan for a Schema may depend on what it has applied before.
fn may_be_edited(placed: &PlacedSchema, without_status: &Planned) -> bool {
    let Some(prediction) = prediction_of(without_status, &placed.resource.key) else { return false };
    let spec = placed.resource.schema().map(|schema| &schema.spec);
    // Only an earlier version shows that an entry of a data contract was removed.
    let has_contract = spec.is_some_and(has_contract);
    match prediction.expected {
        Expected::Create => false,
        Expected::Unchanged => has_contract || prediction.verdict.reason == Reason::Superseded,
        _ => true,
    }
}
