//! Lets history stand in for status: finds the earlier version of a Schema that its subject's latest version is.
//!
//! The operator's own dry run compares the two, so there is one meaning of "the same schema".

use std::collections::{HashMap, HashSet};

use super::earlier::{Earlier, Lines};
use super::returns::{Returns, is_same_version};
use crate::api::{Adoption, DriftPolicy, Follow, ManagedKind, Schema, SchemaReference, SchemaSpec, SchemaStatus};
use crate::gate::remote::RegistryConnection;
use crate::gate::verdict::live::plan_resources;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::prediction::Expected;
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::StoredReference;
use crate::repository::error::CommandError;
use crate::repository::past::lineage::Version;
use crate::repository::past::revision::PlacedSchema;
use crate::schema::Subject;

/// How many earlier versions of a Schema are tried. Each costs a few requests.
const MAX_EARLIER_VERSIONS: usize = 100;

/// What the operator would have recorded after it had applied an earlier revision.
pub struct Record {
    pub status: SchemaStatus,
    /// Whether history has the current text before that revision too, so that registering it again is a revert.
    pub allows_rollback: bool,
}

/// What history says about the latest versions of some Schemas' subjects.
#[derive(Default)]
pub struct Ownership {
    /// The Schemas whose subject's latest version is an earlier version of theirs.
    pub records: HashMap<ObjectKey, Record>,
    /// The Schemas whose subject's latest version is in a commit after HEAD.
    pub outdated: HashSet<ObjectKey>,
}

pub struct OwnershipSearch<'a> {
    pub earlier: &'a Earlier<'a>,
    /// The input of the plan. Its registry resources are used.
    pub manifests: &'a Manifests,
    pub remote: &'a RegistryConnection,
}

/// The version in a line of history that is in sync with the registry.
struct InSync<'a> {
    placed: &'a PlacedSchema,
    line: &'a [Version],
    /// Its position in `line`.
    age: usize,
    status: SchemaStatus,
}

impl OwnershipSearch<'_> {
    pub async fn find(&self, schemas: &[&PlacedSchema]) -> Result<Ownership, CommandError> {
        let Some(lines) = self.earlier.main_lines(schemas)? else { return Ok(Ownership::default()) };
        let mut records = self.records(schemas, &lines).await?;
        let unresolved = |records: &HashMap<_, _>| -> Vec<_> {
            schemas.iter().copied().filter(|placed| !records.contains_key(&placed.resource.key)).collect()
        };
        for commit in self.earlier.merged_commits(&unresolved(&records))? {
            let schemas = unresolved(&records);
            if !schemas.is_empty() {
                records.extend(self.records(&schemas, &self.earlier.lines_from(&commit, &schemas)?).await?);
            }
        }
        let later = self.earlier.later_lines(schemas, &lines)?;
        let outdated =
            self.newest_in_sync(schemas, &later).await?.iter().map(|it| it.placed.resource.key.clone()).collect();
        Ok(Ownership { records, outdated })
    }

    async fn records(
        &self,
        schemas: &[&PlacedSchema],
        lines: &Lines,
    ) -> Result<HashMap<ObjectKey, Record>, CommandError> {
        let mut records = HashMap::new();
        for InSync { placed, line, age, status } in self.newest_in_sync(schemas, lines).await? {
            let in_history = Returns::in_history(line, &line[age].snapshot);
            // If the registry has returned to this version more often than history has, a newer commit did that.
            if Returns::in_registry(placed, line, &self.remote.session.connection).await?.are_within(in_history) {
                let current = placed.snapshot();
                let is_current = |old: &Version| current.as_ref().is_some_and(|it| is_same_version(it, &old.snapshot));
                let allows_rollback = line[age + 1..].iter().any(is_current);
                records.insert(placed.resource.key.clone(), Record { status, allows_rollback });
            }
        }
        Ok(records)
    }

    /// Tries the newest version of every Schema in one dry run, then the one before, and so on.
    async fn newest_in_sync<'a>(
        &self,
        schemas: &[&'a PlacedSchema],
        lines: &'a Lines,
    ) -> Result<Vec<InSync<'a>>, CommandError> {
        let (mut open, mut found) = (Vec::new(), Vec::new());
        for (placed, line) in schemas.iter().zip(lines).filter(|(_, line)| !line.is_empty()) {
            open.push((*placed, line, self.registered_references(placed, line).await?));
        }
        for age in 0..MAX_EARLIER_VERSIONS {
            open.retain(|(_, line, _)| age < line.len());
            let tried =
                open.iter().filter_map(|(placed, line, references)| earlier_schema(placed, &line[age], references));
            let mut statuses = self.statuses_if_in_sync(tried.collect()).await?;
            open.retain(|(placed, line, _)| {
                let Some(status) = statuses.remove(&placed.resource.key) else { return true };
                found.push(InSync { placed, line, age, status });
                false
            });
        }
        Ok(found)
    }

    /// The references of a subject's latest version, if a version in `line` has any.
    async fn registered_references(
        &self,
        placed: &PlacedSchema,
        line: &[Version],
    ) -> Result<Vec<StoredReference>, CommandError> {
        let has_references = line.iter().any(|version| !version.snapshot.references.is_empty());
        let Some(subject) = Subject::parse(&placed.subject).ok().filter(|_| has_references) else {
            return Ok(Vec::new());
        };
        Ok(self.remote.session.connection.latest(&subject).await?.map(|latest| latest.references).unwrap_or_default())
    }

    async fn statuses_if_in_sync(
        &self,
        schemas: Vec<Schema>,
    ) -> Result<HashMap<ObjectKey, SchemaStatus>, CommandError> {
        if schemas.is_empty() {
            return Ok(HashMap::new());
        }
        let manifests = Manifests { registries: self.manifests.registries.clone(), schemas, ..Manifests::default() };
        let planned = plan_resources(manifests, self.remote, false).await?;
        let mut statuses = HashMap::new();
        for schema in planned.schemas {
            let key = key_of(&schema);
            let Some(prediction) = planned.predictions.get(&(ManagedKind::Schema, key.clone())) else { continue };
            match prediction.expected {
                Expected::Unchanged => statuses.extend(schema.status.map(|status| (key, status))),
                Expected::Unknown => return Err(CommandError::Usage(prediction.verdict.message.clone())),
                _ => {}
            }
        }
        Ok(statuses)
    }
}

/// An earlier version as a Schema that needs no other resource. None if it is the current one.
fn earlier_schema(current: &PlacedSchema, earlier: &Version, registered: &[StoredReference]) -> Option<Schema> {
    let (schema, old) = (current.resource.schema()?, &earlier.placed.resource.schema()?.spec);
    let snapshot = current.snapshot()?;
    let declared = |spec: &SchemaSpec| (spec.references.clone(), spec.metadata.clone(), spec.rule_set.clone());
    let is_current = snapshot.has_same_text(&earlier.snapshot) && declared(old) == declared(&schema.spec);
    // A referenced file may have been registered under another subject than it had in that revision.
    let by_subject = |reference: &SchemaReference| {
        let named = registered.iter().find(|stored| stored.name == reference.name);
        let subject = reference.subject.clone().or_else(|| Some(named?.subject.clone()))?;
        Some(SchemaReference {
            schema_ref: None,
            subject: Some(subject),
            follow: Follow::OnOwnChange,
            ..reference.clone()
        })
    };
    let spec = SchemaSpec {
        subject: Some(current.subject.clone()),
        subject_naming: None,
        schema_type: old.schema_type,
        schema: earlier.snapshot.stored.text.to_string(),
        schema_from: None,
        references: old.references.iter().map(by_subject).collect::<Option<_>>()?,
        metadata: old.metadata.clone(),
        rule_set: old.rule_set.clone(),
        compatibility: None,
        breaking_change: None,
        adoption: Adoption::IfLatest,
        drift_policy: DriftPolicy::Report,
        ..schema.spec.clone()
    };
    let mut earlier = Schema::new(&current.resource.key.name, spec);
    earlier.metadata.namespace = Some(current.resource.key.namespace.clone());
    (!is_current).then_some(earlier)
}
