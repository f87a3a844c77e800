//! Lets history stand in for status: finds the earlier version of a Schema that its subject's latest version is.
//!
//! The operator's own dry run compares the two, so there is one meaning of "the same schema".

use std::collections::HashMap;

use super::earlier::{Earlier, Lines};
use crate::api::{Adoption, DriftPolicy, Follow, ManagedKind, Schema, SchemaReference, SchemaSpec, SchemaStatus};
use crate::cli::connect::RegistryConnection;
use crate::cli::error::CliError;
use crate::cli::repository::past::lineage::Version;
use crate::cli::repository::past::revision::PlacedSchema;
use crate::cli::verdict::live::plan_resources;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::dry_run::prediction::Expected;
use crate::reconcile::history::MAX_VERSIONS;
use crate::reconcile::{ObjectKey, key_of};
use crate::schema::{CanonicalForm, Subject};

/// How many earlier versions of a Schema are tried. Each costs a few requests.
const MAX_EARLIER_VERSIONS: usize = 100;

/// What the operator would have recorded after it had applied an earlier revision.
pub struct Record {
    pub status: SchemaStatus,
    /// Whether history has the current text before that revision too, so that registering it again is a revert.
    pub allows_rollback: bool,
}

pub struct OwnershipSearch<'a> {
    pub earlier: &'a Earlier<'a>,
    /// The input of the plan. Its registry resources are used.
    pub manifests: &'a Manifests,
    pub remote: &'a RegistryConnection,
}

impl OwnershipSearch<'_> {
    /// The records of those Schemas whose subject's latest version is an earlier version of theirs.
    pub async fn find(&self, schemas: &[&PlacedSchema]) -> Result<HashMap<ObjectKey, Record>, CliError> {
        let mut records = HashMap::new();
        if let Some(lines) = self.earlier.main_lines(schemas)? {
            self.search(schemas, lines, &mut records).await?;
        }
        let unresolved = |records: &HashMap<_, _>| -> Vec<_> {
            schemas.iter().copied().filter(|placed| !records.contains_key(&placed.resource.key)).collect()
        };
        for commit in self.earlier.merged_commits(&unresolved(&records))? {
            let schemas = unresolved(&records);
            if !schemas.is_empty() {
                self.search(&schemas, self.earlier.lines_from(&commit, &schemas)?, &mut records).await?;
            }
        }
        Ok(records)
    }

    /// Tries the newest version of every Schema in one dry run, then the one before, and so on.
    async fn search(
        &self,
        schemas: &[&PlacedSchema],
        lines: Lines,
        records: &mut HashMap<ObjectKey, Record>,
    ) -> Result<(), CliError> {
        let mut open: Vec<_> = schemas.iter().zip(&lines).collect();
        for age in 0..MAX_EARLIER_VERSIONS {
            open.retain(|(_, line)| age < line.len());
            let tried = open.iter().filter_map(|(placed, line)| earlier_schema(placed, &line[age]));
            let mut in_sync = self.statuses_if_in_sync(tried.collect()).await?;
            let mut rest = Vec::new();
            for (placed, line) in open {
                let Some(status) = in_sync.remove(&placed.resource.key) else {
                    rest.push((placed, line));
                    continue;
                };
                let is_latest: Vec<_> = line.iter().map(|it| it.snapshot.has_same_text(&line[age].snapshot)).collect();
                // If the registry has returned to this text more often than history has, a newer commit did that.
                if self.registrations_of_latest_text(&placed.subject).await? <= count_runs(&is_latest) {
                    let current = placed.snapshot();
                    let is_current = |old: &Version| current.as_ref().is_some_and(|it| it.has_same_text(&old.snapshot));
                    let allows_rollback = line[age + 1..].iter().any(is_current);
                    records.insert(placed.resource.key.clone(), Record { status, allows_rollback });
                }
            }
            open = rest;
        }
        Ok(())
    }

    async fn statuses_if_in_sync(&self, schemas: Vec<Schema>) -> Result<HashMap<ObjectKey, SchemaStatus>, CliError> {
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
                Expected::Unknown => return Err(CliError::Usage(prediction.verdict.message.clone())),
                _ => {}
            }
        }
        Ok(statuses)
    }

    /// How often the text of a subject's latest version has followed another text, or been the first.
    async fn registrations_of_latest_text(&self, subject: &str) -> Result<usize, CliError> {
        let connection = &self.remote.session.connection;
        let subject = Subject::parse(subject).map_err(|error| CliError::Usage(error.to_string()))?;
        let mut forms = Vec::new();
        for version in connection.versions(&subject).await?.into_iter().rev().take(MAX_VERSIONS) {
            let stored = connection.version(&subject, version).await?;
            forms.push(stored.and_then(|stored| CanonicalForm::read(stored.schema_type, &stored.text).ok()));
        }
        let Some(Some(latest)) = forms.first() else { return Ok(1) };
        let is_latest = forms.iter().map(|form| form.as_ref().is_some_and(|form| form.has_same_text(latest)));
        Ok(count_runs(&is_latest.collect::<Vec<_>>()))
    }
}

/// The number of unbroken sequences of `true`.
fn count_runs(flags: &[bool]) -> usize {
    flags.chunk_by(|one, next| one == next).filter(|run| run[0]).count()
}

/// An earlier version as a Schema that needs no other resource. None if it is the current one.
fn earlier_schema(current: &PlacedSchema, earlier: &Version) -> Option<Schema> {
    let (schema, old) = (current.resource.schema()?, &earlier.placed.resource.schema()?.spec);
    let snapshot = current.snapshot()?;
    let declared = |spec: &SchemaSpec| (spec.references.clone(), spec.metadata.clone(), spec.rule_set.clone());
    let is_current = snapshot.has_same_text(&earlier.snapshot) && declared(old) == declared(&schema.spec);
    // A referenced file may have had another subject before the project named one.
    let by_subject = |reference: &SchemaReference| {
        let named = snapshot.references.iter().chain(&earlier.snapshot.references).find(|it| it.name == reference.name);
        let subject = reference.subject.clone().or_else(|| Some(named?.stored.subject.clone()))?;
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
