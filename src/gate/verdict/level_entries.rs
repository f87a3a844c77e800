//! Plans or writes the `spec.levels` of a registry resource, with the operator's sweep.

use std::collections::HashSet;

use crate::api::{Reason, SchemaRegistry};
use crate::gate::remote::RegistryConnection;
use crate::gate::report::{Action, Entry};
use crate::reconcile::dry_run::loaded::load;
use crate::reconcile::dry_run::manifests::Manifests;
use crate::reconcile::levels::plan::Outcome;
use crate::reconcile::levels::summary::Summary;
use crate::reconcile::levels::sweep::Sweep;
use crate::reconcile::{Env, ObjectKey, RegistryFailure, RunSettings, key_of};
use crate::repository::codes;
use crate::repository::error::CommandError;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;
use crate::schema::Subject;

/// The inputs of a sweep on the command line.
pub struct LevelEntries<'a> {
    pub catalog: &'a Catalog,
    /// The registry resources, connected by the command's flags.
    pub registries: &'a [SchemaRegistry],
    pub remote: &'a RegistryConnection,
}

impl LevelEntries<'_> {
    /// Lists in a registry resource's `entry` the levels that would change, and warns of those that would not.
    pub async fn plan(&self, resource: &Resource, entry: &mut Entry) -> Result<(), CommandError> {
        let location = || resource.document.locate_field("/spec/levels");
        let (summary, changes) = match self.sweep(&resource.key, RunSettings::DRY_RUN).await {
            Ok(swept) => swept,
            Err(failure) if matches!(failure.reason, Reason::AccessDenied | Reason::SubjectConflict) => {
                entry.reject(failure.reason, failure.message, location());
                return Ok(());
            }
            Err(failure) => return Err(failure.into()),
        };
        for (_, message) in summary.problems().into_iter().filter(|(reason, _)| *reason != Reason::Planned) {
            entry.warn(codes::LEVELS_NOT_APPLIED, message, location());
        }
        if changes.is_empty() {
            return Ok(());
        }
        match entry.action {
            Action::Rejected | Action::Unknown => return Ok(()),
            Action::Update => entry.summary.push_str(" and spec.levels"),
            _ => entry.summary = "would apply spec.levels".to_owned(),
        }
        entry.action = Action::Update;
        entry.changes.extend(changes);
        Ok(())
    }

    /// Writes the levels of a registry resource. Fails if one of them could not be written.
    pub async fn write(&self, key: &ObjectKey) -> Result<(), RegistryFailure> {
        let (summary, _) = self.sweep(key, RunSettings::APPLY).await?;
        match summary.into_failure() {
            Some(failure) => Err(failure),
            None => Ok(()),
        }
    }

    /// Returns the counts, and a diff line for each planned write.
    async fn sweep(&self, key: &ObjectKey, run: RunSettings) -> Result<(Summary, Vec<String>), RegistryFailure> {
        let nothing = (Summary::new(&[]), Vec::new());
        if !self.registries.iter().any(|registry| key_of(registry) == *key && !registry.spec.levels.is_empty()) {
            return Ok(nothing);
        }
        let manifests = Manifests { registries: self.registries.to_vec(), ..Manifests::default() };
        let env = match load(manifests, self.remote.secrets.clone(), |env, _| Env { run, ..env }).await {
            Ok(loaded) => loaded.env,
            Err(duplicate) => return Err(RegistryFailure::permanent(Reason::SubjectConflict, duplicate.to_string())),
        };
        let Some(connection) = env.with_registry(key, |registry| env.connect(registry)) else { return Ok(nothing) };

        let mut sweep = Sweep::new(connection?, env);
        sweep.configured = self.configured_subjects();
        let mut changes = Vec::new();
        let swept = sweep.run(Vec::new(), |subject, new, outcome| match outcome {
            Outcome::Planned { old } if *old == new => changes.push(format!("~ {subject}: inherited -> {new}")),
            Outcome::Planned { old } => changes.push(format!("~ {subject}: {old} -> {new}")),
            _ => {}
        });
        let summary = swept.await?;
        Ok((summary, changes))
    }

    /// The subjects whose level a SubjectConfig sets, or may set.
    fn configured_subjects(&self) -> HashSet<String> {
        let mut subjects = HashSet::new();
        for resource in &self.catalog.resources {
            let Some(config) = resource.config() else { continue };
            let Some(Ok(name)) = self.catalog.subject_of(resource) else { continue };
            let Ok(subject) = Subject::parse(&name) else { continue };
            let has_level = config.spec.compatibility.is_some() || resource.source.has_unknown_level;
            let is_denied = self.catalog.access_of(resource, &subject).is_some_and(|access| access.is_denied());
            if has_level && !is_denied {
                subjects.insert(subject.without_default_context().to_owned());
            }
        }
        subjects
    }
}
