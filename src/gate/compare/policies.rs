//! Collects the input of the policies for each Schema, and checks them without a registry.

use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;

use super::engine::Assumptions;
use super::text::TextComparison;
use crate::api::{Enforcement, Level, Reason, SchemaPolicy, SchemaType, ViolatedRule, recorded};
use crate::codes::Code;
use crate::policy;
use crate::policy::{Import, PolicyReview, PolicyScope, PolicySet, Precedent, PriorVersions, next_tags};
use crate::reconcile::has_reason;
use crate::reconcile::interface::{ExpectedAction, contract, is_key, policy_version};
use crate::registry::Comparison;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::policies::DeclaredPolicies;
use crate::repository::past::revision::{PlacedSchema, is_same_version};
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::past::{levels, schema_past};
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::resource::{Resource, Role};
use crate::schema::Subject;

/// The policies of a change and of its base.
pub struct Policies<'a> {
    head: DeclaredPolicies<'a>,
    base: Option<DeclaredPolicies<'a>>,
    /// Whether two lists of policies are equal, by their addresses. Thousands of Schemas share one pair.
    equal: RefCell<HashMap<[*const SchemaPolicy; 2], bool>>,
}

impl<'a> Policies<'a> {
    pub fn new(head: DeclaredPolicies<'a>, base: Option<DeclaredPolicies<'a>>) -> Policies<'a> {
        Policies { head, base, equal: RefCell::default() }
    }

    /// The policies that may apply to a Schema. A plain file beside its resource is not deployed, and has none.
    /// `extra_set` has policies that no file declares.
    pub fn scope_with(
        &self,
        placed: &PlacedSchema,
        past: Option<&SchemaPast>,
        extra_set: Option<PolicySet>,
    ) -> Result<PolicyScope, CommandError> {
        let PlacedSchema { resource, catalog, subject, .. } = placed;
        let Some(schema) = resource.schema() else { return Ok(PolicyScope::default()) };
        if resource.source.role == Role::Incidental {
            return Ok(PolicyScope::default());
        }

        let sets: Vec<_> = self.head.of_schema(resource, catalog)?.into_iter().chain(extra_set.clone()).collect();
        let predecessor = past.and_then(|past| past.predecessors.first());
        let former_sets = self.former_sets(placed, predecessor);
        let mut scope = PolicyScope { sets, former_sets, is_key: is_key(schema, subject), ..PolicyScope::default() };
        if !scope.has_policies() {
            return Ok(scope);
        }

        scope.subjects = vec![subject.clone()];
        scope.namespace = catalog.namespace_of(resource);
        let former = self.base_catalog(predecessor).map(|base| base.namespace_of(resource));
        scope.former_namespace =
            former.filter(|namespace| namespace.labels.is_some() && namespace.labels != scope.namespace.labels);
        // Unless the namespace's labels changed, an unchanged set would give the same result twice.
        if scope.former_namespace.is_none() {
            scope.former_sets.retain(|former| !scope.sets.iter().any(|set| self.is_same(set, former)));
        }
        if !schema.spec.references.is_empty() {
            scope.sets_of_imports = self.sets_of_imports(placed, extra_set)?;
        }
        let settings = levels::subject_settings(placed, predecessor);
        if let Ok(subject) = Subject::parse(subject) {
            scope.follow_alias(&subject, &settings);
        }
        Ok(scope)
    }

    /// The policies of the Schemas that a Schema imports.
    fn sets_of_imports(
        &self,
        importer: &PlacedSchema,
        extra_set: Option<PolicySet>,
    ) -> Result<HashMap<String, Vec<PolicySet>>, CommandError> {
        let catalog = &importer.catalog;
        let mut all = HashMap::new();
        // The first element is the importer itself.
        for resource in catalog.dependency_closure(&importer.resource).iter().skip(1) {
            let Some(Ok(subject)) = catalog.subject_of(resource) else { continue };
            let sets = self.head.of_schema(resource, catalog)?;
            all.insert(subject, sets.into_iter().chain(extra_set.clone()).collect());
        }
        Ok(all)
    }

    /// The base's resources around the Schema's earlier revision. For a new Schema, the base's main set, which is
    /// first.
    fn base_catalog<'c>(&'c self, predecessor: Option<&'c PlacedSchema>) -> Option<&'c Catalog> {
        let main = self.base.as_ref()?.revision.sets.first();
        predecessor.map(|old| &*old.catalog).or(main.map(|main| &*main.catalog))
    }

    /// Returns the base's policies for the Schema's path, and for its earlier path if it has moved.
    fn former_sets(&self, placed: &PlacedSchema, predecessor: Option<&PlacedSchema>) -> Vec<PolicySet> {
        let Some(base) = &self.base else { return Vec::new() };
        let Some(catalog) = self.base_catalog(predecessor) else { return Vec::new() };
        let moved = predecessor.filter(|old| old.path() != placed.path() && old.subject == placed.subject);

        let mut sets = Vec::new();
        for schema in [placed].into_iter().chain(moved) {
            match base.of_schema(&schema.resource, catalog) {
                Ok(declared) => sets.extend(declared),
                // The policies of an invalid project file never applied, but those of the registry did.
                Err(_) => {
                    sets.extend(catalog.registries_of(&schema.resource).flat_map(|own| base.of_registry(own, catalog)))
                }
            }
        }
        sets
    }

    fn is_same(&self, one: &PolicySet, other: &PolicySet) -> bool {
        let addresses = [one, other].map(|set| Arc::as_ptr(&set.policies).cast());
        (one.origin, &one.context) == (other.origin, &other.context)
            && *self.equal.borrow_mut().entry(addresses).or_insert_with(|| one.policies == other.policies)
    }
}

/// The rules with which the operator rejects a Schema of the cluster.
pub fn rejections(deployed: &Resource) -> Vec<ViolatedRule> {
    let Some(status) = deployed.schema().and_then(|schema| schema.status.as_ref()) else { return Vec::new() };
    if !has_reason(&status.conditions, Reason::PolicyViolation) {
        return Vec::new();
    }
    if !status.violated_rules.is_empty() {
        return status.violated_rules.clone();
    }
    // Without `violatedRules`, recover the rules from the advice messages.
    let violations = status.advice.iter().filter(|advice| advice.code() == Some(Code::PolicyViolation));
    violations.filter_map(|advice| recorded::violated_rule(&advice.message, advice.path.as_deref())).collect()
}

/// Returns the base's `latest` version, for policies to compare with if the registry lacks the subject.
pub fn previous_version_in_git(placed: &PlacedSchema, latest: Option<&Version>) -> Option<policy::Version> {
    latest.filter(|old| placed.has_subject_of(&old.snapshot)).map(|old| earlier_version(old, None))
}

/// Converts a Schema's text to the form that policies check. It inherits the tags of `previous`.
pub fn as_version(placed: &PlacedSchema, snapshot: &Snapshot, previous: Option<&policy::Version>) -> policy::Version {
    let mut version = policy_version(&snapshot.stored, &snapshot.references);
    // Only the registry has the text of these references, so list each as an import without one.
    for reference in placed.catalog.external_references(snapshot) {
        let known = version.imports.iter().position(|import| import.name == reference.name);
        let subject = known
            .map(|at| version.imports.remove(at).subject)
            .or_else(|| Some(Subject::parse(&placed.subject).ok()?.qualify(reference.subject.as_ref()?)));
        version.imports.push(Import { name: reference.name.clone(), subject: subject.unwrap_or_default(), text: None });
    }
    let declared = snapshot.resource.schema().map(|schema| contract::declared(&schema.spec)).unwrap_or_default();
    let settings = levels::subject_settings(placed, None);
    policy::Version {
        is_from_idl: snapshot.resource.document.is_from_idl(),
        tags: next_tags(declared.get("metadata"), previous.map(|previous| &previous.tags), &settings),
        ..version
    }
}

fn earlier_version(old: &Version, before: Option<&policy::Version>) -> policy::Version {
    policy::Version { name: format!("the version in {}", old.label), ..as_version(&old.placed, &old.snapshot, before) }
}

/// The past of a Schema's subject, from its versions in a base, oldest first.
pub fn past_of(placed: &PlacedSchema, versions: &[Version], other_latest_versions: &[Version]) -> PriorVersions {
    let own = |old: &&Version| placed.has_subject_of(&old.snapshot);
    let mut all = Vec::new();
    for old in versions.iter().filter(own) {
        all.push(earlier_version(old, all.last()));
    }
    // If the base declares the subject several times, any of those texts may be the latest.
    let rivals = other_latest_versions.iter().filter(own).map(|rival| earlier_version(rival, None)).collect();
    PriorVersions { previous: all.pop(), rivals, older: all.into_iter().rev().collect(), ..PriorVersions::default() }
}

/// Like [`past_of`], and also finds the older versions to which `candidate` returns.
fn past_with_precedents(placed: &PlacedSchema, candidate: &Snapshot, history: &SchemaPast) -> PriorVersions {
    let mut past = past_of(placed, history.versions(), &history.other_latest_versions);
    let oldest_first = history.versions().iter().filter(|old| placed.has_subject_of(&old.snapshot));
    for (old, version) in oldest_first.zip(past.older.iter().rev()) {
        if is_same_version(&old.snapshot, candidate) {
            past.precedents.push(Precedent { tags: version.tags.clone(), elsewhere: None });
        }
    }
    past
}

/// Whether the policies need all versions of a Schema. A rule on tags does if the Schema declares metadata, because
/// that replaces the tags that it would inherit from any earlier version.
pub fn needs_history(placed: &PlacedSchema, scope: &PolicyScope) -> bool {
    let has_metadata = placed.resource.schema().is_some_and(|schema| schema.spec.metadata.is_some());
    (has_metadata && scope.has_tags_rule()) || scope.needs_all_versions()
}

/// What the policies say without a registry.
pub struct PolicyAnswer {
    pub review: PolicyReview,
    /// Whether some reference's text is only in the registry.
    pub needs_registry: bool,
}

/// Everything that judging one Schema without a registry needs. It can be sent to another thread.
pub struct OfflineReview<'a> {
    scope: &'a PolicyScope,
    candidate: policy::Version,
    /// None without a base. Any violation may then be an old one, and so is only a warning.
    past: Option<PriorVersions>,
    /// The levels under which a first version gets advice.
    levels_for_advice: Vec<Level>,
}

impl<'a> OfflineReview<'a> {
    /// Prepares the review, or returns None if there is nothing to check.
    pub fn new(
        placed: &PlacedSchema,
        past: Option<&SchemaPast>,
        scope: &'a PolicyScope,
        assumptions: Assumptions,
        comparison: &TextComparison,
    ) -> Option<OfflineReview<'a>> {
        let is_first_version = past.is_some_and(|history| {
            matches!(history.past, schema_past::EarlierSubject::Absent) && history.predecessors.is_empty()
        });
        let is_valid = matches!(
            comparison.expected,
            None | Some(ExpectedAction::Create | ExpectedAction::Update | ExpectedAction::Incompatible)
        );
        let needs_review = is_valid && (is_first_version || scope.has_policies());
        if !needs_review {
            return None;
        }

        let snapshot = placed.snapshot()?;
        let past = past.map(|past| past_with_precedents(placed, &snapshot, past));
        let candidate = as_version(placed, &snapshot, past.as_ref().and_then(|past| past.previous.as_ref()));
        let mut levels_for_advice = Vec::new();
        if is_first_version && gets_advice(placed, candidate.schema_type, scope, assumptions) {
            levels_for_advice.extend(levels::levels_to_pass(placed, None, assumptions.level));
            levels_for_advice.extend(scope.levels());
        }
        Some(OfflineReview { scope, candidate, past, levels_for_advice })
    }

    /// Adds the other subjects that have the same text, if this is a first version that needs them.
    pub fn add_precedents(&mut self, find: impl FnOnce() -> Vec<Precedent>) {
        if let Some(past) = &mut self.past
            && past.previous.is_none()
            && policy::breaks_rule_on_text(self.scope, &self.candidate, past)
        {
            past.precedents.extend(find());
        }
    }

    pub fn run(self) -> PolicyAnswer {
        let has_base = self.past.is_some();
        let past = self.past.unwrap_or_default();
        let mut violations = policy::judge(self.scope, &self.candidate, &past);
        if !has_base {
            violations.iter_mut().for_each(|violation| violation.enforcement = Enforcement::Warn);
        }
        let first_version_advice = policy::first_version_advice(&self.candidate, &self.levels_for_advice);
        let mut versions = past.previous.iter().chain(&past.rivals).chain(&past.older).chain([&self.candidate]);
        let needs_registry = versions.any(policy::Version::has_unread_import);
        PolicyAnswer { review: PolicyReview::new(violations, first_version_advice), needs_registry }
    }
}

/// Whether a first version is searched for choices that later versions cannot repair.
fn gets_advice(placed: &PlacedSchema, schema_type: SchemaType, scope: &PolicyScope, assumptions: Assumptions) -> bool {
    let is_strict = || {
        assumptions.profile.judges(schema_type) && !Comparison::of(&levels::subject_settings(placed, None)).is_lenient
    };
    !scope.is_key && placed.resource.source.role != Role::Incidental && (schema_type != SchemaType::Json || is_strict())
}
