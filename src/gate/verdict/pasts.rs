//! Finds the earlier versions and the policies of each Schema of a unit.

use std::cell::LazyCell;
use std::collections::HashMap;

use super::offline::SchemaReview;
use super::policies::{self, Policies};
use super::precedents;
use super::review::Review;
use crate::api::ReadyWhen;
use crate::gate::history::reverts::possible_reverts;
use crate::gate::input::units::ReviewUnit;
use crate::policy::{PolicyScope, PolicySet};
use crate::repository::error::CommandError;
use crate::repository::past::history::HistoryDepth;
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;

impl Review<'_> {
    /// Reads the past and the policies of each Schema, in the order of `unit.head.schemas`. Without a base there are no
    /// pasts.
    pub(super) fn pasts_and_policies(
        &self,
        unit: &ReviewUnit,
        notes: &mut Vec<String>,
    ) -> Result<(Vec<SchemaPast>, Vec<PolicyScope>), CommandError> {
        let head = &unit.head;
        let Some(base) = &unit.base else {
            return Ok((Vec::new(), self.policy_scopes(unit, &[])?));
        };
        let mut pasts =
            base.schema_pasts(head, self.disk, &self.input.removed_schemas, self.options.allow_empty_base)?;
        let mut policy_scopes = self.policy_scopes(unit, &pasts)?;
        notes.extend(base.note.clone());

        let has_full_history = LazyCell::new(|| base.has_full_history());
        if !self.asks_a_registry() {
            // With `--cluster`, the statuses show which texts a policy has rejected.
            let deployed = unit.deployed.as_ref().unwrap_or(base);
            notes.extend(add_rejections(head, &deployed.tip, &mut policy_scopes));

            let scope_by_id: HashMap<_, _> =
                head.schemas.iter().map(|placed| placed.resource.id).zip(&policy_scopes).collect();
            let may_involve_revert = |(placed, past): &(&PlacedSchema, &SchemaPast)| {
                placed.resource.schema().is_some_and(|schema| schema.spec.ready_when == Some(ReadyWhen::Registered))
                    && SchemaReview::new(placed, past, self.assumptions()).is_some_and(|review| !review.is_unchanged())
            };
            let mut changed: Vec<_> =
                head.schemas.iter().zip(&pasts).filter(may_involve_revert).map(|(placed, _)| placed).collect();
            // History could only excuse a revert, so a shallow clone still gets a verdict.
            changed.retain(|_| *has_full_history);
            let reverts = possible_reverts(&changed, base, self.disk)?;
            let history_notes = base.add_history(head, &mut pasts, |placed, past| {
                let scope = scope_by_id.get(&placed.resource.id).copied();
                let needs_all = reverts.contains(&placed.resource.id)
                    || self.needs_history(placed, past, scope, || *has_full_history);
                Some(if needs_all { HistoryDepth::Subject } else { HistoryDepth::Latest })
            })?;
            notes.extend(history_notes);
        } else {
            // Only git knows that the registry's latest version is a reverted one of ours, and not another client's.
            base.add_history(head, &mut pasts, |placed, past| {
                let review = SchemaReview::new(placed, past, self.assumptions())?;
                let is_wanted = !past.versions().is_empty() && review.may_involve_revert() && *has_full_history;
                is_wanted.then_some(HistoryDepth::Subject)
            })?;
        }
        if let Some(deployed) = &unit.deployed {
            deployed.fill_missing_pasts(head, self.disk, &mut pasts)?;
        }
        Ok((pasts, policy_scopes))
    }

    /// Finds the policies that apply to each Schema of a unit.
    fn policy_scopes(&self, unit: &ReviewUnit, pasts: &[SchemaPast]) -> Result<Vec<PolicyScope>, CommandError> {
        let in_base = unit.base.as_ref().map(|base| DeclaredPolicies::new(&base.tip, base.tree()));
        let declared = Policies::new(DeclaredPolicies::new(&unit.head, Some(self.disk)), in_base);
        let of_flag = PolicySet::of_flag(&self.options.fail_on);
        let mut policy_scopes = Vec::new();
        for (index, placed) in unit.head.schemas.iter().enumerate() {
            policy_scopes.push(declared.scope_with(placed, pasts.get(index), of_flag.clone())?);
        }
        Ok(policy_scopes)
    }

    /// Whether a level or a policy compares a Schema with versions that are older than the base.
    fn needs_history(
        &self,
        placed: &PlacedSchema,
        past: &SchemaPast,
        scope: Option<&PolicyScope>,
        has_full_history: impl Fn() -> bool,
    ) -> bool {
        let Some(review) = SchemaReview::new(placed, past, self.assumptions()) else { return false };
        let Some(scope) = scope.filter(|scope| scope.has_policies()) else { return review.needs_history(|| false) };
        let may_be_revert =
            || !review.is_unchanged() && precedents::is_needed(placed, past, scope) && has_full_history();
        review.needs_history(|| policies::needs_history(placed, scope) || may_be_revert())
    }
}

/// Copies the policy rejections of each deployed Schema into its scope. Returns a note for each rejected Schema.
fn add_rejections(head: &Revision, deployed: &Revision, policy_scopes: &mut [PolicyScope]) -> Vec<String> {
    let rejected = deployed.schemas.iter().map(|old| (&old.resource.key, policies::rejections(&old.resource)));
    let rejected: HashMap<_, _> = rejected.filter(|(_, rules)| !rules.is_empty()).collect();
    let mut notes = Vec::new();
    for (placed, scope) in head.schemas.iter().zip(policy_scopes) {
        let Some(rules) = rejected.get(&placed.resource.key) else { continue };
        scope.rejections = rules.clone();
        notes.push(format!(
            "a policy rejects the cluster's text of {:?}; to compare with the registered version, check with --registry",
            placed.subject
        ));
    }
    notes
}
