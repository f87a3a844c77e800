//! Gives each resource its entry in the report: validates it, and compares it with the registry or the base.
//!
//! Resources are checked by *deployment set*. A set has its own resources, and a *catalog* in which their references
//! and settings are looked up.
//!
//! The first set is the *main* one. Further sets hold what cannot join it, such as a second overlay's copy of a Schema.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;
use std::sync::mpsc;
use std::thread;

use super::change::{Action, Change};
use super::consumer_entries::{self, LatestVersion};
use super::details::EntryDetails;
use super::immutable::{self, Edit};
use super::live::{self, BaseResources};
use super::numbered_files::NumberedFiles;
use super::offline::{self, Assumptions, SchemaReview};
use super::policies::{self, OfflineReview};
use super::precedents::{UnchangedSchemas, content_of};
use super::preflight::{self, CheckedResources};
use super::producers::ProducerAdvice;
use super::{corrections, moved_files, offer, old_warnings, parts, warnings};
use crate::api::{Level, Reason};
use crate::codes;
use crate::compat::model::profile::CONFLUENT_8_3;
use crate::gate::counterexample::SearchBudget;
use crate::gate::history::pasts::whole_past;
use crate::gate::input::options::Command;
use crate::gate::progress::progress_bar;
use crate::gate::remote::RegistryConnection;
use crate::policy::PolicyScope;
use crate::reconcile::ObjectKey;
use crate::reconcile::connection::CHECK_ACCESS;
use crate::reconcile::env::GivenPolicies;
use crate::repository::error::CommandError;
use crate::repository::formats::validate::Validator;
use crate::repository::past::base::Base;
use crate::repository::past::matcher::ResourceMatcher;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::deployed;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceId, Role};
use crate::repository::resources::sets::DeploymentSet;

pub struct Judge<'a> {
    head: &'a Revision,
    /// The base, and the past of each Schema in `head`.
    base: Option<(&'a Base, &'a [SchemaPast])>,
    assumptions: Assumptions,
    /// Whether generated manifests show that the operator deploys `head`.
    is_for_operator: bool,
    /// The index of each Schema in `head`.
    positions: HashMap<ResourceId, usize>,
    /// The policies of each Schema in `head`. Empty if they are not judged.
    scopes: &'a [PolicyScope],
    /// Built once a first version violates a policy.
    unchanged: Option<UnchangedSchemas<'a>>,
    validator: Validator,
    /// Limits the number of searches for counterexamples.
    searches: SearchBudget,
}

/// Validates the resources of a revision, and compares them with nothing.
pub fn validate(revision: &Revision) -> CheckedResources {
    let assumptions = Assumptions { level: Some(Level::None), profile: &CONFLUENT_8_3, may_be_registered: true };
    let (checked, _notes) = Judge::new(revision, None, assumptions).check_offline();
    checked
}

impl<'a> Judge<'a> {
    pub fn new(head: &'a Revision, base: Option<(&'a Base, &'a [SchemaPast])>, assumptions: Assumptions) -> Judge<'a> {
        let positions = head.schemas.iter().enumerate().map(|(index, placed)| (placed.resource.id, index)).collect();
        let validator = Validator::new();
        let searches = SearchBudget::default();
        let is_for_operator = head.has_generated_files();
        Judge { head, base, assumptions, is_for_operator, positions, scopes: &[], unchanged: None, validator, searches }
    }

    /// Enables the policy checks. `scopes` has an entry for each Schema in `head`.
    pub fn with_policies(self, scopes: &'a [PolicyScope]) -> Judge<'a> {
        Judge { scopes, ..self }
    }

    /// Returns what the base knows about a Schema. None without a base, and for other kinds.
    pub fn past_of(&self, resource: &Rc<Resource>) -> Option<&'a SchemaPast> {
        let (_, pasts) = self.base?;
        pasts.get(*self.positions.get(&resource.id)?)
    }

    fn placed_schema(&self, resource: &Resource) -> Option<&'a PlacedSchema> {
        self.head.schemas.get(*self.positions.get(&resource.id)?)
    }

    fn policy_scope(&self, resource: &Resource) -> Option<&'a PolicyScope> {
        self.scopes.get(*self.positions.get(&resource.id)?)
    }

    /// Checks all resources without a registry. Also returns the notes for the report.
    pub fn check_offline(&mut self) -> (CheckedResources, Vec<String>) {
        let mut all: CheckedResources = self.head.sets.iter().flat_map(|set| self.check_set_offline(set)).collect();
        all.retain(|(resource, entry)| self.needs_own_verdict(resource, entry));
        let unchecked = self.review_consumers(&mut all);

        let mut notes = Vec::new();
        if unchecked > 0 {
            let whom = if unchecked == 1 { "1 consumer".to_owned() } else { format!("{unchecked} consumers") };
            notes.push(format!("the versions that {whom} must read are not all known; add --registry to check them"));
        }
        (self.add_warnings_and_drop_unreported(all), notes)
    }

    fn needs_own_verdict(&self, resource: &Rc<Resource>, entry: &Change) -> bool {
        !parts::is_judged_in_its_users(resource, self.past_of(resource)) || parts::breaks_own_level(resource, entry)
    }

    /// Checks only the `wanted` resources, without the later passes over consumers and warnings.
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

        let mut unchecked = 0;
        for (resource, entry) in all {
            if resource.consumer().is_none() || !resource.is_reported() || entry.action != Action::Valid {
                continue;
            }
            let latest = self.latest_version_for(resource, entry, &rejected);
            let is_checked =
                consumer_entries::review_consumer(&main.catalog, self.earlier_catalog(), resource, latest, entry);
            if !is_checked {
                unchecked += 1;
            }
        }
        unchecked
    }

    /// Returns the latest version that a consumer's subject will have after the change, if the files show it.
    fn latest_version_for(
        &self,
        consumer: &Resource,
        entry: &Change,
        rejected: &HashSet<ResourceId>,
    ) -> Option<LatestVersion> {
        let (catalog, schema) = self.schema_read_by(consumer, entry)?;
        // A rejected change is not registered, so the base's version stays the latest.
        if rejected.contains(&schema.id) {
            let latest = self.past_of(schema)?.versions().last()?;
            return Some(LatestVersion {
                snapshot: latest.snapshot.clone(),
                name: format!("the version in {}", latest.label),
            });
        }
        // If the text cannot be resolved, the consumer counts as unchecked.
        let snapshot = catalog.snapshot(schema, schema.schema()?).ok()?;
        if deployed::why_text_may_be_outdated(schema).is_some() {
            return None;
        }
        Some(LatestVersion { snapshot, name: schema.document.file_name().to_owned() })
    }

    /// Finds the Schema of a consumer's subject, with its catalog. A resource takes precedence over an incidental file.
    fn schema_read_by(&self, consumer: &Resource, entry: &Change) -> Option<(&'a Catalog, &'a Rc<Resource>)> {
        let subject = entry.subject.as_ref()?;
        let main = &*self.head.sets.first()?.catalog;
        let reported = self
            .head
            .schemas_of_subject(subject)
            .filter(|placed| placed.resource.source.role != Role::Incidental)
            .map(|placed| (&*placed.catalog, &placed.resource));
        let in_main_catalog = main.of_subject(Kind::Schema, subject).map(|schema| (main, schema));
        reported.chain(in_main_catalog).find(|(catalog, schema)| catalog.is_consumer_of(consumer, schema, subject))
    }

    fn earlier_catalog(&self) -> Option<&'a Catalog> {
        let (base, _) = self.base?;
        Some(&base.tip.sets.first()?.catalog)
    }

    /// Checks a set without a registry. Policies run on a second thread, because they compare each change once more.
    fn check_set_offline(&mut self, set: &DeploymentSet) -> CheckedResources {
        let mut checked = self.preflight(set, &set.own);
        self.reject_denied_loosenings(set, &mut checked, /* is_live */ false);
        let (sender, receiver) = mpsc::channel::<(usize, OfflineReview<'_>)>();
        let reviews = thread::scope(|threads| {
            let worker =
                threads.spawn(|| receiver.into_iter().map(|(index, job)| (index, job.run())).collect::<Vec<_>>());
            for (index, (resource, entry)) in
                progress_bar("checking", checked.len()).wrap_iter(checked.iter_mut().enumerate())
            {
                if let Some(job) = self.review_schema(resource, entry) {
                    // This fails only if the worker has panicked, which the join passes on.
                    let _ = sender.send((index, job));
                }
            }
            drop(sender);
            worker.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });

        for (index, (review, needs_registry)) in reviews {
            let (resource, entry) = &mut checked[index];
            let searches = &mut self.searches;
            EntryDetails { catalog: &set.catalog, resource, work: None, entry, searches }
                .add_policy_review(&review, needs_registry);
        }
        checked
    }

    /// Judges a valid Schema by its level, and returns the work that its policies need.
    fn review_schema(&mut self, resource: &Rc<Resource>, entry: &mut Change) -> Option<OfflineReview<'a>> {
        if entry.action != Action::Valid {
            return None;
        }
        let placed = self.placed_schema(resource)?;
        let past = self.past_of(resource);
        offline::review_schema(placed, past, self.assumptions, entry, &mut self.searches);
        let scope = self.policy_scope(resource)?;
        let mut review = OfflineReview::new(placed, past, scope, self.assumptions, entry)?;
        review.add_precedents(|| self.unchanged_schemas().precedents_of(placed, scope));
        Some(review)
    }

    fn unchanged_schemas(&mut self) -> &UnchangedSchemas<'a> {
        let pasts = self.base.map_or(&[][..], |(_, pasts)| pasts);
        self.unchanged.get_or_insert_with(|| UnchangedSchemas::new(&self.head.schemas, pasts, self.scopes))
    }

    /// Checks all resources against a registry. Also returns the notes for the report.
    pub async fn check_against_registry(
        &mut self,
        remote: &RegistryConnection,
        command: Command,
    ) -> Result<(CheckedResources, Vec<String>), CommandError> {
        let mut all = CheckedResources::new();
        let mut notes = Vec::new();
        for set in &self.head.sets {
            if !set.own.iter().any(|resource| resource.is_reported()) {
                continue;
            }
            if self.base.is_some() && set.own.iter().all(|resource| resource.source.role == Role::Incidental) {
                all.extend(self.check_incidental_files(set, remote).await?);
            } else {
                all.extend(self.check_set_against_registry(set, remote, command, &mut notes).await?);
            }
        }
        notes.dedup();
        Ok((self.add_warnings_and_drop_unreported(all), notes))
    }

    /// Compares files that are not deployed with the base. The registry can only add rejections.
    async fn check_incidental_files(
        &mut self,
        set: &DeploymentSet,
        remote: &RegistryConnection,
    ) -> Result<CheckedResources, CommandError> {
        let mut checked = self.check_set_offline(set);
        if !checked.iter().any(|(_, entry)| matches!(entry.action, Action::Create | Action::Update)) {
            return Ok(checked);
        }

        let mut live_results = self.preflight(set, &set.catalog.resources);
        live::review_against_registry(&set.catalog, &mut live_results, None, HashMap::new(), remote).await?;
        for ((resource, entry), (live_resource, live_entry)) in checked.iter_mut().zip(live_results) {
            if live_entry.is_incompatible && entry.action != Action::Unchanged {
                *resource = live_resource;
                *entry = live_entry;
            }
        }
        Ok(checked)
    }

    /// Checks a set's whole catalog against the registry, and returns the results of the set's own resources.
    async fn check_set_against_registry(
        &mut self,
        set: &DeploymentSet,
        remote: &RegistryConnection,
        command: Command,
        notes: &mut Vec<String>,
    ) -> Result<CheckedResources, CommandError> {
        let mut checked = self.preflight(set, &set.catalog.resources);
        let base_catalog = self.base_catalog(set);
        let checked_base = match &base_catalog {
            Some(catalog) => preflight::check_resources(&mut self.validator, catalog, &catalog.resources),
            None => CheckedResources::new(),
        };
        let base = self.base.zip(base_catalog.as_ref()).map(|((base, _), catalog)| BaseResources {
            base,
            catalog,
            checked: &checked_base,
            possible_reverts: self.possible_reverts(&set.catalog),
        });
        let policies = self.given_policies(&set.catalog);
        notes.extend(live::review_against_registry(&set.catalog, &mut checked, base, policies, remote).await?);
        self.reject_denied_loosenings(set, &mut checked, /* is_live */ true);

        checked.retain(|(resource, entry)| self.needs_own_verdict(resource, entry));
        for (resource, entry) in &mut checked {
            self.compare_unregistered_with_base(
                resource,
                entry,
                command,
                remote.session.connection.absence_may_be_a_denial(),
            )?;
        }

        let own_ids: HashSet<_> = set.own.iter().map(|resource| resource.id).collect();
        checked.retain(|(resource, _)| own_ids.contains(&resource.id));
        Ok(checked)
    }

    fn possible_reverts(&self, catalog: &Catalog) -> HashMap<ObjectKey, (&'a PlacedSchema, &'a SchemaPast)> {
        let of_schema = |resource: &Rc<Resource>| {
            let placed = self.placed_schema(resource)?;
            let past = self.past_of(resource)?;
            let review = SchemaReview::new(placed, past, self.assumptions).filter(|_| !past.versions().is_empty())?;
            review.accepts_earlier_versions().then(|| (resource.key.clone(), (placed, past)))
        };
        catalog.of_kind(Kind::Schema).filter_map(of_schema).collect()
    }

    /// Whether only git history can show that a change of the base's text is a revert, or follows one.
    fn may_involve_revert(&self, placed: &PlacedSchema, past: &SchemaPast) -> bool {
        let review = || SchemaReview::new(placed, past, self.assumptions);
        !past.versions().is_empty() && review().is_some_and(|review| review.may_involve_revert())
    }

    /// Collects the policies of each Schema, in the form that the reconciler takes.
    fn given_policies(&self, catalog: &Catalog) -> HashMap<ObjectKey, GivenPolicies> {
        let mut by_schema = HashMap::new();
        // Skip incidental files: one that copies a Schema resource may have its name, and would replace its policies.
        for resource in catalog.of_kind(Kind::Schema).filter(|resource| resource.source.role != Role::Incidental) {
            let Some(placed) = self.placed_schema(resource) else { continue };
            let Some(scope) = self.policy_scope(resource) else { continue };
            let latest = self.past_of(resource).and_then(|past| past.versions().last());
            // If the registry lacks the subject, policies compare with the base's version instead.
            let previous_version_in_git = policies::previous_version_in_git(placed, latest);
            by_schema.insert(
                resource.key.clone(),
                GivenPolicies { scope: scope.clone(), previous_version_in_git, content: content_of(placed, scope) },
            );
        }
        by_schema
    }

    /// Compares a Schema with the base if the registry lacks its subject.
    ///
    /// The registry would accept any text, but the subject's name may simply be wrong. `check` rejects an incompatible
    /// change. `plan` shows what the operator would do, and only warns.
    fn compare_unregistered_with_base(
        &mut self,
        resource: &Rc<Resource>,
        entry: &mut Change,
        command: Command,
        may_be_hidden: bool,
    ) -> Result<(), CommandError> {
        let (Some(placed), Some(past), Some((base, _))) =
            (self.placed_schema(resource), self.past_of(resource), self.base)
        else {
            return Ok(());
        };
        if entry.action != Action::Create || past.versions().is_empty() {
            return Ok(());
        }

        let may_involve_revert = self.may_involve_revert(placed, past);
        let mut compare_with = |past: &SchemaPast| {
            let mut compared = preflight::empty_entry(&placed.catalog, resource);
            offline::review_schema(placed, Some(past), self.assumptions, &mut compared, &mut self.searches);
            compared
        };
        let mut compared = compare_with(past);
        if (compared.is_incompatible && may_involve_revert) || compared.loses_data() {
            compared = compare_with(&whole_past(base, placed, past)?);
        }
        if !compared.is_incompatible && !may_be_hidden {
            return Ok(());
        }
        let mut message = if compared.is_incompatible {
            let problem = match compared.loses_data() {
                true => "loses data of the base".to_owned(),
                false => {
                    format!("is not {} compatible with the base", compared.broken_level.unwrap_or(Level::Backward))
                }
            };
            format!(
                "the registry has no subject {:?}, and the change {problem}; if the registry has this schema under another subject, use that one",
                placed.subject
            )
        } else {
            format!("the registry has no subject {:?}, although the base has this schema", placed.subject)
        };
        if may_be_hidden {
            message += &format!("; {CHECK_ACCESS}");
        }
        if compared.is_incompatible && command == Command::Check {
            *entry = compared;
        }
        entry.warn(codes::SUBJECT_NOT_REGISTERED, message, resource.document.locate_field("/spec/subject"));
        Ok(())
    }

    /// Builds a catalog of the base: the predecessors of a set's Schemas, the context, and all other kinds.
    fn base_catalog(&self, set: &DeploymentSet) -> Option<Catalog> {
        let (base, _) = self.base?;
        let main = base.tip.sets.first()?;

        let mut resources = Vec::new();
        for resource in &set.catalog.resources {
            if let Some(old) = self.past_of(resource).and_then(|past| past.predecessors.first()) {
                resources.extend(old.catalog.dependency_closure(&old.resource));
            }
        }
        for resource in &main.own {
            let is_context = matches!(resource.source.role, Role::Shadowed | Role::Cluster | Role::Context);
            if resource.kind != Kind::Schema || is_context {
                resources.push(resource.clone());
            }
        }

        let mut seen = HashSet::new();
        resources.retain(|resource| seen.insert((resource.kind.clone(), resource.key.clone())));
        Some(Catalog::new(resources))
    }

    /// Validates resources. With a base, also rejects edits of immutable fields, and warns of loosened levels.
    fn preflight(&mut self, set: &DeploymentSet, resources: &[Rc<Resource>]) -> CheckedResources {
        let mut checked = preflight::check_resources(&mut self.validator, &set.catalog, resources);
        if self.is_for_operator {
            for (resource, entry) in checked.iter_mut().filter(|(resource, _)| resource.source.role == Role::Manifest) {
                parts::reject_reference_to_part(&set.catalog, resource, entry);
            }
        }
        self.judge_edits(set, checked.iter_mut());
        checked
    }

    fn judge_edits<'c>(&self, set: &DeploymentSet, checked: impl Iterator<Item = &'c mut (Rc<Resource>, Change)>) {
        let Some((base, _)) = self.base else { return };
        let before = ResourceMatcher::new(&base.tip.inventory.resources);
        let catalogs = base.tip.catalogs_by_resource();
        for (resource, entry) in checked.filter(|(resource, _)| resource.source.role != Role::Incidental) {
            let Some(old) = before.counterpart_of(resource).cloned() else { continue };
            match immutable::judge((&set.catalog, resource), (catalogs[&old.id], &old)) {
                Edit::Accepted => {}
                _ if self.restores_subject(&set.catalog, resource) => {}
                Edit::Rejected(why) => {
                    entry.reject(Reason::InvalidSubject, why, resource.document.locate_field("/spec/subject"));
                }
                Edit::Uncertain(why) => {
                    let location = resource.document.locate_field("/spec/registryRef");
                    entry.warn_tentatively(codes::REGISTRY_REF_CHANGED, why, location);
                }
            }
            warnings::add_setting_warnings(resource, &old, entry);
        }
    }

    fn reject_denied_loosenings(&self, set: &DeploymentSet, checked: &mut CheckedResources, is_live: bool) {
        let before = LazyCell::new(|| self.base.map(|(base, _)| ResourceMatcher::new(&base.tip.inventory.resources)));
        let has_setting = |resource: &Resource| resource.level().is_some() || resource.config().is_some();
        for (resource, entry) in checked.iter_mut().filter(|(resource, _)| has_setting(resource)) {
            // Without a base nothing counts as edited, but a registry still shows that a level is loosened.
            let old =
                before.as_ref().map_or(Some(&*resource), |before| before.counterpart_of(resource)).map(|old| &**old);
            preflight::reject_denied_loosening(&set.catalog, resource, old, is_live, entry);
        }
    }

    /// Whether git history shows that the Schema had its subject before the base's edit, which the API server refused.
    fn restores_subject(&self, catalog: &Catalog, resource: &Rc<Resource>) -> bool {
        let Some(past) = self.past_of(resource).filter(|past| past.predecessors.is_empty()) else { return false };
        past.versions().last().map(|version| &version.placed).is_some_and(|earlier| {
            earlier.resource.key == resource.key
                && matches!(
                    immutable::judge((catalog, resource), (&earlier.catalog, &earlier.resource)),
                    Edit::Accepted
                )
        })
    }

    /// Finishes the results: drops the resources that were only context, adds the warnings, and sorts by file.
    pub fn add_warnings_and_drop_unreported(&self, mut all: CheckedResources) -> CheckedResources {
        all.retain(|(resource, _)| resource.is_reported());
        let numbered_files = LazyCell::new(|| NumberedFiles::new(&self.head.schemas));
        for (resource, entry) in &mut all {
            if let Some(placed) = self.placed_schema(resource) {
                if let Some(past) = self.past_of(resource) {
                    corrections::explain(placed, past, self.head, self.assumptions, entry);
                    if entry.action == Action::Create && past.predecessors.is_empty() && past.versions().is_empty() {
                        numbered_files.compare_with_lower(placed, self.assumptions, entry);
                    }
                }
                offer::mark_if_denied(placed, entry);
                offer::name_key_for_policy(placed, entry);
                if let Some(past) = self.past_of(resource) {
                    warnings::add_schema_warnings(placed, past, self.assumptions, entry);
                    if let Some(old) = past.predecessors.first() {
                        moved_files::reject_if_it_left_its_rule(old, placed, self.head, entry);
                    }
                }
            }
            warnings::warn_of_loosenings(resource, entry);
        }
        self.finish_consumer_entries(&mut all);
        all.sort_by(|(left, _), (right, _)| left.source.path.cmp(&right.source.path));
        self.add_producer_advice(&mut all);
        for (resource, entry) in all.iter_mut().filter(|(_, entry)| !entry.findings.is_empty()) {
            let Some(placed) = self.placed_schema(resource) else { continue };
            entry.referenced_subjects = placed.referenced_subjects();
            if let Some(old) = self.past_of(resource).and_then(|past| past.predecessors.first()) {
                old_warnings::mark_advice_on_untouched_schema(old, placed, entry);
            }
        }
        all
    }

    fn finish_consumer_entries(&self, all: &mut CheckedResources) {
        let Some(main) = self.head.sets.first() else { return };
        for (resource, entry) in all.iter_mut().filter(|(resource, _)| resource.consumer().is_some()) {
            if let Some((catalog, schema)) = self.schema_read_by(resource, entry) {
                consumer_entries::check_enforcement(catalog, resource, schema, entry);
            }
        }

        let earlier = self.earlier_catalog();
        let is_unchanged = |consumer: &Resource| consumer_entries::is_unchanged(&main.catalog, earlier, consumer);
        consumer_entries::drop_known_advice(all, is_unchanged);
        consumer_entries::downgrade_expected_errors(all, is_unchanged);
    }

    /// Warns where a Kafka producer's serializer would not find its schema in the registry.
    fn add_producer_advice(&self, all: &mut CheckedResources) {
        let mut producers = ProducerAdvice::new(self.assumptions.profile);
        // A shared cause is reported on the first Schema that has it, which should be a changed one.
        let (unchanged, changed): (Vec<_>, Vec<_>) =
            all.iter_mut().partition(|(_, entry)| entry.action == Action::Unchanged);
        for (resource, entry) in changed.into_iter().chain(unchanged) {
            if let Some(placed) = self.placed_schema(resource) {
                producers.review(placed, self.past_of(resource), entry);
            }
        }
        producers.report(all);
    }
}
