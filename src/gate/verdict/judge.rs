//! Gives each resource its entry: validates it, and compares it with the registry or the base.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;
use std::sync::mpsc;
use std::thread;

use super::details::EntryDetails;
use super::offline::{self, Assumptions};
use super::policies::OfflineReview;
use super::preflight::{self, CheckedResources};
use super::producers::ProducerAdvice;
use super::{consumer_entries, live, policies, warnings};
use crate::api::Reason;
use crate::gate::counterexample::SearchBudget;
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::gate::report::{Action, Entry};
use crate::policy::Scope;
use crate::reconcile::ObjectKey;
use crate::reconcile::env::GivenPolicies;
use crate::repository::codes;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::Validator;
use crate::repository::past::merge::Counterparts;
use crate::repository::past::revision::Revision;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::deployed;
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::repository::resources::sets::DeploymentSet;

pub struct Judge<'a> {
    head: &'a Revision,
    /// The base revision, and the past of each Schema in `head`.
    base: Option<(&'a Revision, &'a [SchemaPast])>,
    assumptions: Assumptions,
    /// The index of each Schema in `head`.
    positions: HashMap<ResourceId, usize>,
    /// The policies of each Schema in `head`. Empty if they are not judged.
    scopes: &'a [Scope],
    validator: Validator,
    searches: SearchBudget,
}

impl<'a> Judge<'a> {
    pub fn new(
        head: &'a Revision,
        base: Option<(&'a Revision, &'a [SchemaPast])>,
        assumptions: Assumptions,
    ) -> Judge<'a> {
        let positions = head.schemas.iter().enumerate().map(|(at, placed)| (placed.resource.id, at)).collect();
        let (validator, searches) = (Validator::new(), SearchBudget::default());
        Judge { head, base, assumptions, positions, scopes: &[], validator, searches }
    }

    /// `scopes` has an entry for each Schema.
    pub fn with_policies(self, scopes: &'a [Scope]) -> Judge<'a> {
        Judge { scopes, ..self }
    }

    pub fn past_of(&self, resource: &Rc<Resource>) -> Option<&'a SchemaPast> {
        self.base?.1.get(*self.positions.get(&resource.id)?)
    }

    /// Checks all resources without a registry. Also returns the notes for the report.
    pub fn check_offline(&mut self) -> (CheckedResources, Vec<String>) {
        let mut all: CheckedResources = self.head.sets.iter().flat_map(|set| self.check_set_offline(set)).collect();
        let unchecked = self.review_consumers(&mut all);
        let whom = if unchecked == 1 { "1 consumer".to_owned() } else { format!("{unchecked} consumers") };
        let note = (unchecked > 0)
            .then(|| format!("the versions that {whom} must read are not all known; add --registry to check them"));
        (self.add_warnings_and_drop_unreported(all), Vec::from_iter(note))
    }

    /// Checks only these resources, and each for itself.
    pub fn validate_only(&mut self, wanted: &HashSet<ResourceId>) -> CheckedResources {
        let mut all = CheckedResources::new();
        for DeploymentSet { catalog, own } in &self.head.sets {
            let own = own.iter().filter(|resource| wanted.contains(&resource.id)).cloned().collect();
            all.extend(self.check_set_offline(&DeploymentSet { catalog: catalog.clone(), own }));
        }
        all
    }

    /// Checks each consumer against the Schema of its subject. Returns the number for which that was not possible.
    fn review_consumers(&self, all: &mut CheckedResources) -> usize {
        let Some(main) = self.head.sets.first() else { return 0 };
        let rejected: HashSet<_> =
            all.iter().filter(|(_, entry)| entry.action == Action::Rejected).map(|(resource, _)| resource.id).collect();
        let latest = |(catalog, schema): (&Catalog, &Rc<Resource>)| match rejected.contains(&schema.id) {
            true => self
                .past_of(schema)?
                .versions()
                .last()
                .map(|latest| (latest.snapshot.clone(), format!("the version in {}", latest.label))),
            false => {
                let snapshot = catalog
                    .snapshot(schema, schema.schema()?)
                    .ok()
                    .filter(|_| deployed::why_text_may_be_outdated(schema).is_none())?;
                Some((snapshot, schema.document.file_name().to_owned()))
            }
        };
        let mut unchecked = 0;
        for (resource, entry) in all.iter_mut().filter(|(resource, entry)| {
            resource.consumer().is_some() && resource.is_reported() && entry.action == Action::Valid
        }) {
            let latest = self.producer_schema(resource, entry).and_then(latest);
            unchecked += usize::from(!consumer_entries::review_consumer(
                &main.catalog,
                self.earlier_catalog(),
                resource,
                latest,
                entry,
            ));
        }
        unchecked
    }

    /// The Schema of a consumer's subject, with its catalog. A resource takes precedence over a plain file beside it.
    fn producer_schema(&self, consumer: &Resource, entry: &Entry) -> Option<(&'a Catalog, &'a Rc<Resource>)> {
        let (subject, main) = (entry.subject.as_ref()?, &*self.head.sets.first()?.catalog);
        let own =
            self.head.schemas_of_subject(subject).filter(|placed| placed.resource.source.role != Role::Incidental);
        let mut all = own
            .map(|placed| (&*placed.catalog, &placed.resource))
            .chain(main.of_subject("Schema", subject).map(|schema| (main, schema)));
        all.find(|(catalog, schema)| catalog.is_consumer_of(consumer, schema, subject))
    }

    fn earlier_catalog(&self) -> Option<&'a Catalog> {
        Some(&self.base?.0.sets.first()?.catalog)
    }

    /// The policies are judged on a second thread, because they compare each change once more.
    fn check_set_offline(&mut self, set: &DeploymentSet) -> CheckedResources {
        let mut checked = self.preflight(set, &set.own);
        let (sender, receiver) = mpsc::channel::<(usize, OfflineReview<'_>)>();
        let reviews = thread::scope(|threads| {
            let worker = threads.spawn(|| receiver.into_iter().map(|(at, job)| (at, job.run())).collect::<Vec<_>>());
            for (at, (resource, entry)) in progress_bar(checked.len()).wrap_iter(checked.iter_mut().enumerate()) {
                if let Some(job) = self.review_schema(resource, entry) {
                    // This fails only if the worker has panicked, which the join passes on.
                    let _ = sender.send((at, job));
                }
            }
            drop(sender);
            worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        for (at, (review, needs_registry)) in reviews {
            let ((resource, entry), searches) = (&mut checked[at], &mut self.searches);
            EntryDetails { catalog: &set.catalog, resource, work: None, entry, searches }
                .add_policy_review(&review, needs_registry);
        }
        checked
    }

    /// Judges a valid Schema by its level, and returns the work that its policies need.
    fn review_schema(&mut self, resource: &Rc<Resource>, entry: &mut Entry) -> Option<OfflineReview<'a>> {
        let at = *self.positions.get(&resource.id).filter(|_| entry.action == Action::Valid)?;
        let (placed, past) = (&self.head.schemas[at], self.past_of(resource));
        offline::review_schema(placed, past, self.assumptions, entry, &mut self.searches);
        OfflineReview::new(placed, past, self.scopes.get(at)?, self.assumptions, entry)
    }

    /// Checks all resources against a registry. Also returns the notes for the report.
    pub async fn check_against_registry(
        &mut self,
        remote: &RegistryConnection,
        is_plan: bool,
    ) -> Result<(CheckedResources, Vec<String>), CommandError> {
        let (mut all, mut notes) = (CheckedResources::new(), Vec::new());
        for set in self.head.sets.iter().filter(|set| set.own.iter().any(|resource| resource.is_reported())) {
            // These files are not deployed, so compare them with the base. The registry can only add rejections.
            if self.base.is_some() && set.own.iter().all(|resource| resource.source.role == Role::Incidental) {
                let mut checked = self.check_set_offline(set);
                if checked.iter().any(|(_, entry)| matches!(entry.action, Action::Create | Action::Update)) {
                    let mut asked = self.preflight(set, &set.catalog.resources);
                    live::review_against_registry(&set.catalog, &mut asked, None, HashMap::new(), remote).await?;
                    let answers = checked
                        .iter_mut()
                        .zip(asked)
                        .filter(|(own, asked)| asked.1.is_incompatible && own.1.action != Action::Unchanged);
                    answers.for_each(|(own, asked)| *own = asked);
                }
                all.extend(checked);
                continue;
            }
            let mut checked = self.preflight(set, &set.catalog.resources);
            let earlier = self.base_catalog(set).map(|catalog| {
                (preflight::check_resources(&mut self.validator, &catalog, &catalog.resources), catalog)
            });
            notes.extend(
                live::review_against_registry(
                    &set.catalog,
                    &mut checked,
                    earlier.as_ref().map(|(checked, catalog)| (catalog, checked)),
                    self.given_policies(&set.catalog),
                    remote,
                )
                .await?,
            );
            checked
                .iter_mut()
                .for_each(|(resource, entry)| self.compare_unregistered_with_base(resource, entry, is_plan));
            for (resource, entry) in &mut checked {
                if entry.action == Action::Create
                    && resource.source.is_only_inlined
                    && !self.has_generated_file(resource)
                {
                    *entry = Entry { action: Action::Unchanged, ..preflight::empty_entry(&set.catalog, resource) };
                }
            }
            let own: HashSet<_> = set.own.iter().map(|resource| resource.id).collect();
            all.extend(checked.into_iter().filter(|(resource, _)| own.contains(&resource.id)));
        }
        notes.dedup();
        Ok((self.add_warnings_and_drop_unreported(all), notes))
    }

    /// The operator registers every generated Schema, whereas `apply` leaves out a record that is only inlined.
    fn has_generated_file(&self, resource: &Resource) -> bool {
        let output = resource.source.project.as_ref().and_then(|project| project.output.as_ref());
        output.is_some_and(|output| {
            self.head.inventory.state_of_file(&output.join(resource.generated_file_name())).is_some()
        })
    }

    fn given_policies(&self, catalog: &Catalog) -> HashMap<ObjectKey, GivenPolicies> {
        let given = |resource: &Rc<Resource>| {
            let (at, latest) =
                (*self.positions.get(&resource.id)?, self.past_of(resource).and_then(|it| it.versions().last()));
            let (scope, stand_in) = (self.scopes.get(at)?.clone(), policies::stand_in(&self.head.schemas[at], latest));
            Some((resource.key.clone(), GivenPolicies { scope, stand_in }))
        };
        // A plain copy of a resource may have the same name.
        let schemas = catalog.of_kind("Schema").filter(|resource| resource.source.role != Role::Incidental);
        schemas.filter_map(given).collect()
    }

    /// A registry that lacks a subject accepts any text, but the subject's name may only be wrong. So the base's
    /// version counts too. `plan` shows what the operator would do, and only warns.
    fn compare_unregistered_with_base(&mut self, resource: &Rc<Resource>, entry: &mut Entry, is_plan: bool) {
        let past = self.past_of(resource).filter(|past| entry.action == Action::Create && !past.versions().is_empty());
        let Some((at, past)) = self.positions.get(&resource.id).zip(past) else { return };
        let placed = &self.head.schemas[*at];
        let mut compared = preflight::empty_entry(&placed.catalog, resource);
        offline::review_schema(placed, Some(past), self.assumptions, &mut compared, &mut self.searches);
        if !compared.is_incompatible {
            return;
        }
        let message = format!(
            "the registry has no subject {:?}, and the change is {} with the base; if the registry has this schema under another subject, use that one",
            placed.subject, compared.summary
        );
        if !is_plan {
            *entry = compared;
        }
        entry.warn(codes::SUBJECT_NOT_REGISTERED, message, resource.document.locate_field("/spec/subject"));
    }

    /// A catalog of the base: the predecessors of a set's Schemas, and the base's resources of other kinds.
    fn base_catalog(&self, set: &DeploymentSet) -> Option<Catalog> {
        let predecessors =
            set.catalog.resources.iter().filter_map(|resource| self.past_of(resource)?.predecessors.first());
        let main = self.base?.0.sets.first()?.own.iter().filter(|resource| {
            resource.kind != "Schema" || matches!(resource.source.role, Role::Shadowed | Role::Cluster | Role::Context)
        });
        let (all, mut seen) =
            (predecessors.flat_map(|old| old.catalog.dependency_closure(&old.resource)), HashSet::new());
        Some(Catalog::new(
            all.chain(main.cloned())
                .filter(|resource| seen.insert((resource.kind.clone(), resource.key.clone())))
                .collect(),
        ))
    }

    fn preflight(&mut self, set: &DeploymentSet, resources: &[Rc<Resource>]) -> CheckedResources {
        let mut checked = preflight::check_resources(&mut self.validator, &set.catalog, resources);
        let Some((base, _)) = self.base else { return checked };
        let before = Counterparts::new(&base.inventory.resources);
        let catalogs = base.catalogs_by_resource();
        for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.source.role != Role::Incidental) {
            let Some(old) = before.counterpart_of(resource).cloned() else { continue };
            if let Some(why) = preflight::immutable_change((&set.catalog, resource), (catalogs[&old.id], &old)) {
                entry.reject(Reason::InvalidSubject, why, resource.document.locate_field("/spec/subject"));
            }
            warnings::add_setting_warnings(resource, &old, entry);
        }
        checked
    }

    pub fn add_warnings_and_drop_unreported(&self, mut all: CheckedResources) -> CheckedResources {
        all.retain(|(resource, _)| resource.is_reported());
        for (resource, entry) in &mut all {
            if let Some((at, past)) = self.positions.get(&resource.id).zip(self.past_of(resource)) {
                warnings::add_schema_warnings(&self.head.schemas[*at], past, self.assumptions, entry);
            }
        }
        if let Some(main) = self.head.sets.first().map(|set| &*set.catalog) {
            for (resource, entry) in all.iter_mut().filter(|(resource, _)| resource.consumer().is_some()) {
                if let Some((catalog, schema)) = self.producer_schema(resource, entry) {
                    consumer_entries::check_enforcement(catalog, resource, schema, entry);
                }
            }
            let spec = |resource: &Resource| {
                resource.consumer().map(|consumer| {
                    (
                        consumer.spec.registry_ref.clone(),
                        consumer.spec.subject.clone(),
                        consumer.spec.version,
                        consumer.spec.oldest_version,
                    )
                })
            };
            let is_unchanged = |new: &Resource| {
                let old = self
                    .earlier_catalog()
                    .and_then(|base| Some((base, &**base.resources_named(&new.kind, new.key.clone()).next()?)));
                old.is_some_and(|old| spec(new) == spec(old.1) && main.has_same_reader(new, old))
            };
            consumer_entries::drop_known_advice(&mut all, is_unchanged);
            consumer_entries::downgrade_expected_errors(&mut all, is_unchanged);
        }
        all.sort_by(|a, b| a.0.source.path.cmp(&b.0.source.path));
        let mut producers = ProducerAdvice::new(self.assumptions.profile);
        // A shared cause is reported on the first Schema that has it, which should be a changed one.
        let (unchanged, changed): (Vec<_>, Vec<_>) =
            all.iter_mut().partition(|(_, entry)| entry.action == Action::Unchanged);
        for (resource, entry) in changed.into_iter().chain(unchanged) {
            if let Some(at) = self.positions.get(&resource.id) {
                producers.review(&self.head.schemas[*at], self.past_of(resource), entry);
            }
        }
        producers.report(&mut all);
        all
    }
}
