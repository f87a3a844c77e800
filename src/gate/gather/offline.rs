//! Validates resources, and compares them with the base.
//!
//! Resources are examined by *deployment set*. A set has its own resources, and a *catalog* in which their references
//! and settings are looked up. Further sets hold what cannot join the first, such as a second overlay's copy of a Schema.

use std::cell::OnceCell;
use std::collections::HashMap;
use std::rc::Rc;
use std::sync::mpsc;
use std::thread;

use crate::api::Level;
use crate::compat::model::profile::DEFAULT_PROFILE;
use crate::gate::compare::engine::{Assumptions, Occasion};
use crate::gate::compare::policies::OfflineReview;
use crate::gate::compare::precedents::UnchangedSchemas;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::unit::Facts;
use crate::gate::facts::validation::{denied_setting, problem_of_edit};
use crate::gate::progress::progress_bar;
use crate::policy::PolicyScope;
use crate::repository::formats::validate::Validator;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::Revision;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::repository::resources::sets::DeploymentSet;

pub struct Examiner<'f> {
    /// It has the base and the pasts, and no resources yet.
    pub unit: &'f Facts<'f>,
    /// The policies of each Schema. Empty if they are not judged.
    scopes: &'f [PolicyScope],
    /// The base's resources, and the catalog of each.
    before: Option<(ResourceMatcher<'f>, HashMap<ResourceId, &'f Catalog>)>,
    is_for_operator: bool,
    /// Built once a first version violates a policy.
    unchanged: OnceCell<UnchangedSchemas<'f>>,
    validator: Validator,
}

/// The facts of a revision that is only validated.
pub fn validated(revision: &Revision) -> Facts<'_> {
    let mut facts = Facts::new(
        revision,
        Assumptions {
            level: Some(Level::None),
            profile: DEFAULT_PROFILE,
            may_be_registered: true,
            occasion: Occasion::Replay,
        },
    );
    facts.resources = {
        let mut examiner = Examiner::new(&facts, &[]);
        revision.sets.iter().flat_map(|set| examiner.compare(set)).collect()
    };
    facts
}

impl<'f> Examiner<'f> {
    pub fn new(unit: &'f Facts<'f>, scopes: &'f [PolicyScope]) -> Examiner<'f> {
        let before = unit
            .base
            .map(|base| (ResourceMatcher::new(&base.tip.inventory.resources), base.tip.catalogs_by_resource()));
        let is_for_operator = unit.head.has_generated_files();
        Examiner { unit, scopes, before, is_for_operator, unchanged: OnceCell::new(), validator: Validator::new() }
    }

    pub fn scope_of(&self, resource: &Resource) -> Option<&'f PolicyScope> {
        self.scopes.get(self.unit.position_of(resource)?)
    }

    /// Validates the resources of another revision.
    pub fn validate_earlier<'a>(&mut self, catalog: &Rc<Catalog>) -> Vec<ResourceFacts<'a>> {
        ResourceFacts::of_all(&mut self.validator, catalog, &catalog.resources, /* is_for_operator */ false)
    }

    /// Validates resources, and their edits since the base.
    pub fn validate<'a>(&mut self, catalog: &Rc<Catalog>, resources: &[Rc<Resource>]) -> Vec<ResourceFacts<'a>> {
        let mut all = ResourceFacts::of_all(&mut self.validator, catalog, resources, self.is_for_operator);
        let Some((counterparts, catalogs)) = &self.before else { return all };
        for facts in &mut all {
            facts.in_base = counterparts.counterpart_of(&facts.resource).cloned();
            if let Some(old) = facts.in_base.as_ref().filter(|_| facts.resource.source.role != Role::Incidental) {
                let past = self.unit.past_of(&facts.resource);
                facts.problems.extend(problem_of_edit((catalog, &facts.resource), (catalogs[&old.id], old), past));
            }
        }
        all
    }

    /// The resource that an edit of a setting starts from. Without a base, nothing counts as edited.
    pub fn before_edit<'r>(&self, facts: &'r ResourceFacts<'_>) -> Option<&'r Resource> {
        if self.before.is_some() { facts.in_base.as_deref() } else { Some(&facts.resource) }
    }

    /// Examines a set without a registry. Policies run on a second thread, because they compare each change once more.
    pub fn compare<'a>(&mut self, set: &DeploymentSet) -> Vec<ResourceFacts<'a>> {
        let mut all = self.validate(&set.catalog, &set.own);
        let (sender, receiver) = mpsc::channel::<(usize, OfflineReview<'_>)>();
        let answers = thread::scope(|threads| {
            let worker =
                threads.spawn(|| receiver.into_iter().map(|(index, job)| (index, job.run())).collect::<Vec<_>>());
            for (index, facts) in progress_bar("checking", all.len()).wrap_iter(all.iter_mut().enumerate()) {
                let old = self.before_edit(facts);
                facts.denied_setting =
                    denied_setting(&set.catalog, &facts.resource, old, old.and_then(Resource::level));
                facts.comparison = self.unit.comparison_of(facts);
                if let Some(job) = self.work_of_policies(facts) {
                    // This fails only if the worker has panicked, which the join passes on.
                    let _ = sender.send((index, job));
                }
            }
            drop(sender);
            worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        for (index, answer) in answers {
            all[index].policies = Some(answer);
        }
        all
    }

    fn work_of_policies(&self, facts: &ResourceFacts<'_>) -> Option<OfflineReview<'f>> {
        let unit = self.unit;
        let (placed, scope) = unit.placed(&facts.resource).zip(self.scope_of(&facts.resource))?;
        let mut review = OfflineReview::new(
            placed,
            unit.past_of(&facts.resource),
            scope,
            unit.assumptions,
            facts.comparison.as_ref()?,
        )?;
        let unchanged =
            || self.unchanged.get_or_init(|| UnchangedSchemas::new(&unit.head.schemas, &unit.pasts, self.scopes));
        review.add_precedents(|| unchanged().precedents_of(placed, scope));
        Some(review)
    }
}
