//! Finds the earlier versions and the policies of each Schema of a unit.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};

use super::corrections;
use super::sources::Sources;
use crate::gate::compare::engine::SchemaReview;
use crate::gate::compare::policies::Policies;
use crate::gate::compare::{policies, precedents};
use crate::gate::facts::fail_on::Selector;
use crate::gate::history;
use crate::gate::history::pasts::Need;
use crate::gate::input::units::ReviewUnit;
use crate::policy::{PolicyScope, PolicySet};
use crate::repository::error::CommandError;
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::ResourceId;

const SHALLOW_CLONE_NOTE: &str = "this shallow clone cannot show whether a new number or name was used before, or whether a \
                                  loss is a revert; check out with depth 0";

impl Sources<'_> {
    /// Reads the past and the policies of each Schema, in the order of `unit.head.schemas`. Without a base there are no
    /// pasts. The `losing` Schemas have a loss against the base, which their history may excuse.
    pub(super) fn pasts_and_policies(
        &self,
        unit: &ReviewUnit,
        losing: &HashSet<ResourceId>,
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

        // A registry has the earlier versions itself.
        if !self.options.asks_a_registry() {
            // With `--cluster`, the statuses show which texts a policy has rejected.
            let deployed = unit.deployed.as_ref().unwrap_or(base);
            notes.extend(add_rejections(head, &deployed.tip, &mut policy_scopes));

            let has_full_history = LazyCell::new(|| base.has_full_history());
            let mut needs = Vec::new();
            let mut is_too_shallow = false;
            let mut with_additions = Vec::new();
            for ((placed, past), scope) in head.schemas.iter().zip(&pasts).zip(&policy_scopes) {
                let review = SchemaReview::new(placed, past, self.assumptions());
                let mut need = self.need_of(review.as_ref(), (placed, past), scope, || *has_full_history);
                let is_losing = losing.contains(&placed.resource.id);
                if need != Need::All && base.history().is_some() {
                    let added = review.and_then(|review| review.additions());
                    is_too_shallow |= (added.is_some() || is_losing) && !*has_full_history;
                    with_additions.extend(added.filter(|_| *has_full_history).map(|added| (needs.len(), added)));
                    if is_losing && *has_full_history {
                        need = Need::Reverts;
                    }
                }
                needs.push(need);
            }
            notes.extend(is_too_shallow.then(|| SHALLOW_CLONE_NOTE.to_owned()));
            notes.extend(history::pasts::extend(base, &head.schemas, &mut pasts, needs, self.disk)?);
            with_additions.retain(|(index, _)| history::pasts::may_lack_versions(&pasts[*index]));
            notes.extend(corrections::prepare(base, head, &mut pasts, losing, self.assumptions()));
            // Last, because the search for suspects compares each version with those before it.
            history::pasts::add_versions_with_additions(base, &head.schemas, &mut pasts, with_additions, self.disk)?;
            history::pasts::restore_former_subjects(base, &head.schemas, &mut pasts);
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
        let mut policy_scopes = Vec::new();
        for (index, placed) in unit.head.schemas.iter().enumerate() {
            let of_flag = PolicySet::of_flag(
                self.options.fail_on(&self.input.projects).values_for(placed.path()).iter().filter_map(Selector::code),
            );
            policy_scopes.push(declared.scope_with(placed, pasts.get(index), of_flag)?);
        }
        Ok(policy_scopes)
    }

    /// The versions that a Schema's level, its policies and its `readyWhen` need.
    fn need_of(
        &self,
        review: Option<&SchemaReview<'_>>,
        (placed, past): (&PlacedSchema, &SchemaPast),
        scope: &PolicyScope,
        has_full_history: impl Fn() -> bool,
    ) -> Need {
        let Some(review) = review else { return Need::Latest };
        // History could only excuse a revert, so a shallow clone still gets a verdict.
        let may_have_precedent =
            || !review.is_unchanged() && precedents::is_needed(placed, past, scope) && has_full_history();
        let for_policies = || scope.has_policies() && (policies::needs_history(placed, scope) || may_have_precedent());
        if review.needs_history(for_policies) {
            Need::All
        } else if review.may_involve_revert() && has_full_history() {
            Need::Reverts
        } else {
            Need::Latest
        }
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
