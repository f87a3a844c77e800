//! Decides whether the latest version of a subject came from this repository.
//!
//! The operator knows that from `status.lastApplied`. `apply` keeps no status, so it searches git history for the
//! version of the Schema that the registry has, and rebuilds the status from it. The operator's own dry run compares
//! the two, so there is one meaning of "the same schema".

use std::collections::{HashMap, HashSet};

use crate::api::{Adoption, DriftPolicy, Follow, ManagedKind, Schema, SchemaReference, SchemaSpec, SchemaStatus};
use crate::compat::diff::{Changes, Content, listed};
use crate::gate::gather::dry_run::plan_resources;
use crate::gate::history::applied::Applied;
use crate::gate::history::earlier_runs::{EarlierRuns, Line, VersionHistories};
use crate::gate::history::returns::TimesLatest;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{ExpectedAction, Manifests};
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::StoredReference;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::{PlacedSchema, has_same_declaration};
use crate::repository::resources::catalog::Snapshot;
use crate::schema::Subject;

/// How many earlier versions of a Schema are tried. Each costs a few requests.
const MAX_EARLIER_VERSIONS: usize = 100;

/// What the operator would have recorded after it had applied an earlier revision.
pub struct Record {
    pub status: SchemaStatus,
    /// The version in git that is the latest one in the registry.
    pub registered: Snapshot,
    /// Where git has that version: its line, and the number of newer versions there.
    line: Line,
    age: usize,
    /// Whether that line is no part of HEAD's history, as for a hotfix.
    is_on_side_branch: bool,
}

impl Record {
    /// Whether the registered version is from a hotfix, which the current text would undo without being a revert.
    fn is_unmerged(&self, placed: &PlacedSchema, earlier: &EarlierRuns<'_>) -> Result<bool, CommandError> {
        Ok(self.is_on_side_branch && !self.allows_rollback(placed, earlier)?)
    }

    /// Whether history has the current text before the registered one too, so that registering it again is a revert.
    pub fn allows_rollback(&self, placed: &PlacedSchema, earlier: &EarlierRuns<'_>) -> Result<bool, CommandError> {
        let Some(current) = placed.snapshot() else { return Ok(false) };
        let had_current = |versions: &[Version]| {
            versions.iter().skip(self.age + 1).any(|old| has_same_declaration(&current, &old.snapshot))
        };
        if !had_current(&earlier.versions_of(&self.line, placed, had_current)?) {
            return Ok(false);
        }
        let Some(main_line) = earlier.main_line()?.filter(|_| self.is_on_side_branch) else { return Ok(true) };

        // A branch that merely lacks the hotfix must not undo it. It is a revert only if this branch has gone back to
        // the current text more often than the side branch has.
        let times_in = |line| {
            let versions = earlier.versions_of(line, placed, |_| false);
            versions.map(|versions| TimesLatest::in_history(&versions, &current))
        };
        Ok(!times_in(&main_line)?.are_within(times_in(&self.line)?))
    }
}

/// What history says about the latest versions of some Schemas' subjects.
#[derive(Default)]
pub struct Ownership {
    /// The Schemas whose subject's latest version is an earlier version of theirs.
    pub records: HashMap<ObjectKey, Record>,
    /// The Schemas whose subject's latest version is in a commit after HEAD.
    pub outdated: HashSet<ObjectKey>,
    /// The Schemas whose subject's latest version is neither their current version nor an earlier one.
    pub foreign: HashSet<ObjectKey>,
    /// One for each Schema that drops a part of a version from another branch.
    pub warnings: Vec<(ObjectKey, String)>,
}

impl Ownership {
    /// Whether git history does not lead to the latest version of a Schema's subject.
    pub fn is_drifted(&self, placed: &PlacedSchema, earlier: &EarlierRuns<'_>) -> Result<bool, CommandError> {
        let key = &placed.resource.key;
        match self.records.get(key) {
            Some(record) => record.is_unmerged(placed, earlier),
            None => Ok(self.foreign.contains(key) && !self.outdated.contains(key)),
        }
    }
}

pub struct OwnershipSearch<'a> {
    pub earlier: &'a EarlierRuns<'a>,
    /// The input of the plan. Its registry resources are used.
    pub manifests: &'a Manifests,
    pub remote: &'a RegistryConnection,
}

/// The version in git history that is in sync with the registry.
struct InSync<'a> {
    placed: &'a PlacedSchema,
    /// That version, after the newer ones.
    versions: Vec<Version>,
    status: SchemaStatus,
}

impl OwnershipSearch<'_> {
    /// Searches the main line of history, the merged branches, an applied side branch, and the commits after HEAD.
    pub async fn find(&self, schemas: &[&PlacedSchema]) -> Result<Ownership, CommandError> {
        let Some(main_line) = self.earlier.main_line()? else { return Ok(Ownership::default()) };
        let mut records = self.records(schemas, &main_line).await?;

        for commit in self.earlier.merged_commits(&without_record(schemas, &records))? {
            records.extend(self.records(&without_record(schemas, &records), &Line::From(commit)).await?);
        }

        let mut warnings = Vec::new();
        if let Applied::Replaced(commit) = &self.earlier.applied {
            let mut found = self.records(&without_record(schemas, &records), &Line::From(commit.clone())).await?;
            found.values_mut().for_each(|record| record.is_on_side_branch = true);
            for placed in schemas {
                let Some(record) = found.get(&placed.resource.key) else { continue };
                let Some(dropped) = dropped_elements(&record.registered, placed) else { continue };
                let warning = format!(
                    "subject {:?} had a version from commit {commit:.8} of another branch, and the new one lacks or \
                     changes {dropped}; unless that is intended, merge or cherry-pick that commit",
                    placed.subject
                );
                warnings.push((placed.resource.key.clone(), warning));
            }
            records.extend(found);
        }

        let later: HashMap<_, _> =
            schemas.iter().map(|placed| placed.resource.id).zip(self.earlier.later_versions(schemas)?).collect();
        let later_of = |placed: &&PlacedSchema| later.get(&placed.resource.id).cloned().unwrap_or_default();
        let applied_later = self.newest_in_sync(schemas, |open, _| Ok(open.iter().map(later_of).collect())).await?;
        let outdated = applied_later.iter().map(|found| found.placed.resource.key.clone()).collect();
        // The caller fills in `foreign`, which needs the result of its dry run.
        Ok(Ownership { records, outdated, foreign: HashSet::new(), warnings })
    }

    /// Rebuilds the status of each Schema whose subject's latest version is on a line of history.
    async fn records(
        &self,
        schemas: &[&PlacedSchema],
        line: &Line,
    ) -> Result<HashMap<ObjectKey, Record>, CommandError> {
        let read =
            |open: &[&PlacedSchema], count| self.earlier.versions(line, open, |_, versions| versions.len() >= count);
        let mut records = HashMap::new();
        for InSync { placed, versions, status } in self.newest_in_sync(schemas, read).await? {
            let age = versions.len() - 1;
            let registered = versions[age].snapshot.clone();
            let whole_line = || self.earlier.versions_of(line, placed, |_| false);
            let in_registry = TimesLatest::in_registry(placed, whole_line, &self.remote.session.connection).await?;
            let explains_registry =
                |versions: &[Version]| in_registry.are_within(TimesLatest::in_history(versions, &registered));
            // For example, history has A, B and the registry has A, B, A. A commit that we lack has then reverted B.
            if explains_registry(&self.earlier.versions_of(line, placed, explains_registry)?) {
                let record = Record { status, registered, line: line.clone(), age, is_on_side_branch: false };
                records.insert(placed.resource.key.clone(), record);
            }
        }
        Ok(records)
    }

    /// Tries the newest version of every Schema in one dry run, then the one before, and so on. `read` returns at least
    /// the given number of each Schema's versions, if it has that many.
    async fn newest_in_sync<'a>(
        &self,
        schemas: &[&'a PlacedSchema],
        read: impl Fn(&[&PlacedSchema], usize) -> Result<VersionHistories, CommandError>,
    ) -> Result<Vec<InSync<'a>>, CommandError> {
        let mut open = schemas.to_vec();
        let mut references = HashMap::new();
        // The status at the newest of the newer texts that is an earlier version in the registry.
        let mut reverts: HashMap<_, SchemaStatus> = HashMap::new();
        let mut found = Vec::new();
        for age in 0..MAX_EARLIER_VERSIONS {
            if open.is_empty() {
                break;
            }
            let histories = read(&open, age + 1)?;
            let mut unmatched: Vec<_> = open.drain(..).zip(histories).collect();
            unmatched.retain(|(_, versions)| age < versions.len());

            let mut tried = Vec::new();
            for (placed, versions) in &unmatched {
                let id = placed.resource.id;
                if !versions[age].snapshot.references.is_empty() && !references.contains_key(&id) {
                    references.insert(id, self.registered_references(placed).await?);
                }
                tried.extend(earlier_schema(placed, &versions[age], references.get(&id).map_or(&[], Vec::as_slice)));
            }
            let mut statuses = self.statuses_if_in_sync(tried).await?;
            for (placed, mut versions) in unmatched {
                versions.truncate(age + 1);
                match statuses.remove(&placed.resource.key) {
                    Some(status) if status.earlier_version.is_some() => {
                        reverts.entry(placed.resource.id).or_insert(status);
                        open.push(placed);
                    }
                    Some(mut status) => {
                        if let Some(revert) = reverts.remove(&placed.resource.id) {
                            status.earlier_version = revert.earlier_version;
                            status.earlier_schema = revert.earlier_schema;
                        }
                        found.push(InSync { placed, versions, status });
                    }
                    None => open.push(placed),
                }
            }
        }
        Ok(found)
    }

    /// The references of a subject's latest version.
    async fn registered_references(&self, placed: &PlacedSchema) -> Result<Vec<StoredReference>, CommandError> {
        let Ok(subject) = Subject::parse(&placed.subject) else { return Ok(Vec::new()) };
        let latest = self.remote.session.connection.latest(&subject).await?;
        Ok(latest.map(|latest| latest.references).unwrap_or_default())
    }

    /// Plans `schemas`, and returns the statuses of those that need no change.
    async fn statuses_if_in_sync(
        &self,
        schemas: Vec<Schema>,
    ) -> Result<HashMap<ObjectKey, SchemaStatus>, CommandError> {
        if schemas.is_empty() {
            return Ok(HashMap::new());
        }
        let manifests = Manifests { registries: self.manifests.registries.clone(), schemas, ..Manifests::default() };
        let assumes_ownership = false;
        let planned = plan_resources(manifests, self.remote, assumes_ownership).await?;
        let mut statuses = HashMap::new();
        for schema in planned.schemas {
            let key = key_of(&schema);
            let Some(prediction) = planned.predictions.get(&(ManagedKind::Schema, key.clone())) else { continue };
            match prediction.expected {
                ExpectedAction::Unchanged => statuses.extend(schema.status.map(|status| (key, status))),
                ExpectedAction::Unknown => return Err(CommandError::Stopped(prediction.verdict.message.clone())),
                _ => {}
            }
        }
        Ok(statuses)
    }
}

/// Lists the elements of an earlier text that a Schema removes or changes. None if it only adds to that text.
fn dropped_elements(earlier: &Snapshot, placed: &PlacedSchema) -> Option<String> {
    let content = |snapshot: &Snapshot| Content::of(&*snapshot.canonical_form()?);
    let Some((old, new)) = content(earlier).zip(placed.snapshot().as_ref().and_then(content)) else {
        return Some("parts that cannot be compared".to_owned());
    };
    let Changes { removed, changed, .. } = old.changes_to(&new);
    let dropped = [removed, changed].concat();
    (!dropped.is_empty()).then(|| listed(&dropped))
}

fn without_record<'a>(schemas: &[&'a PlacedSchema], records: &HashMap<ObjectKey, Record>) -> Vec<&'a PlacedSchema> {
    schemas.iter().copied().filter(|placed| !records.contains_key(&placed.resource.key)).collect()
}

/// Builds a Schema for an earlier version that can be planned without any other resource.
/// Returns None if that version equals the current one, or the subject of a reference is unknown.
fn earlier_schema(current: &PlacedSchema, earlier: &Version, registered: &[StoredReference]) -> Option<Schema> {
    let schema = current.resource.schema()?;
    let old = &earlier.placed.resource.schema()?.spec;
    let is_current = current.snapshot()?.has_same_text(&earlier.snapshot)
        && old.references == schema.spec.references
        && old.metadata == schema.spec.metadata
        && old.rule_set == schema.spec.rule_set;
    if is_current {
        return None;
    }

    let references = old.references.iter().map(|reference| reference_by_subject(reference, registered));
    let spec = SchemaSpec {
        subject: Some(current.subject.clone()),
        subject_naming: None,
        schema_type: old.schema_type,
        schema: earlier.snapshot.stored.text.to_string(),
        schema_from: None,
        references: references.collect::<Option<_>>()?,
        metadata: old.metadata.clone(),
        rule_set: old.rule_set.clone(),
        // With these settings, the plan is "unchanged" only if this version is the subject's latest, or an earlier one.
        compatibility: None,
        breaking_change: None,
        adoption: Adoption::IfLatest,
        drift_policy: DriftPolicy::Report,
        ready_when: None,
        ..schema.spec.clone()
    };
    let mut earlier = Schema::new(&current.resource.key.name, spec);
    earlier.metadata.namespace = Some(current.resource.key.namespace.clone());
    Some(earlier)
}

/// Makes a reference name a subject instead of another Schema resource.
fn reference_by_subject(reference: &SchemaReference, registered: &[StoredReference]) -> Option<SchemaReference> {
    let subject = match &reference.subject {
        Some(subject) => subject,
        // A referenced file may have been registered under another subject than it had in that revision.
        None => &registered.iter().find(|stored| stored.name == reference.name)?.subject,
    };
    Some(SchemaReference {
        schema_ref: None,
        subject: Some(subject.clone()),
        follow: Follow::OnOwnChange,
        ..reference.clone()
    })
}
