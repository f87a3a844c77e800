//! Warns of producers that would not find their schema: for what a change touches, and once for each cause. No IO.

mod change;
mod files;
mod remedies;

use std::collections::HashMap;

use self::change::Change;
pub use self::files::is_referenced;
use super::details::location_in_text;
use super::levels;
use super::preflight::CheckedResources;
use crate::api::{AdviceStatus, ImplementationChoice};
use crate::compat::advice::Code;
use crate::compat::diff::listed;
use crate::compat::model::profile::Profile;
use crate::gate::report::{Action, Diagnostic, Entry};
use crate::reconcile::producer::obstacle::Obstacle;
use crate::reconcile::schema::report::advice::{REFERENCE_BEHIND, acknowledges, is_about_a_gap};
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::resource::{ResourceId, Role};

pub struct ProducerAdvice {
    profile: &'static Profile,
    /// The warnings of the first Schema that has each cause.
    warnings: HashMap<ResourceId, Vec<Diagnostic>>,
    /// The subjects that share each message.
    subjects: HashMap<String, Vec<String>>,
    /// What each SubjectConfig's settings hide, as far as the files show.
    of_configs: HashMap<ResourceId, Vec<Obstacle>>,
}

impl ProducerAdvice {
    pub fn new(profile: &'static Profile) -> ProducerAdvice {
        ProducerAdvice { profile, warnings: HashMap::new(), subjects: HashMap::new(), of_configs: HashMap::new() }
    }

    pub fn review(&mut self, placed: &PlacedSchema, past: Option<&SchemaPast>, entry: &mut Entry) {
        let PlacedSchema { catalog, resource, .. } = placed;
        // Files outside a project may be meant for gRPC, or for another tool.
        let is_for_a_registry = !resource.is_outside_project() || entry.obstacles.is_some();
        if matches!(entry.action, Action::Rejected | Action::Unknown) || resource.source.role == Role::Generated {
            return;
        }
        let (Some(schema), Some(snapshot)) = (resource.schema(), placed.snapshot()) else { return };
        // The files of one commit always move together, so nobody has to confirm that.
        if resource.source.plain.is_some() {
            entry.findings.retain(|finding| finding.code != Code::ReferenceBump.as_str());
        }
        let change = past.and_then(|past| Change::since(past, placed, &snapshot));
        if entry.action == Action::Unchanged && change.as_ref().is_some_and(Change::is_empty) {
            entry.findings.retain(|finding| !is_about_a_gap(&finding.code));
            return;
        }
        let is_on_confluent = self.is_on_confluent(placed);
        let mut obstacles = entry.obstacles.take().unwrap_or_else(|| {
            let mut predicted = Vec::new();
            if is_for_a_registry {
                predicted.extend(files::predicted_obstacles(placed, &snapshot, is_on_confluent));
            }
            if let Some(change) = change.as_ref().filter(|_| is_on_confluent) {
                predicted.extend(change.obstacles());
            }
            predicted
        });
        if is_for_a_registry {
            let is_new_on_confluent =
                is_on_confluent && matches!(entry.action, Action::Create | Action::Update | Action::Valid);
            files::adjust_for_plain_file(placed, &mut obstacles, is_new_on_confluent);
        }
        if entry.action == Action::Create {
            obstacles.extend(files::unnamed_subject(placed));
        }
        self.record_for_configs(placed, &obstacles);

        let mut all: Vec<AdviceStatus> = obstacles.iter().map(|obstacle| remedies::advice(obstacle, placed)).collect();
        if entry.action == Action::Unchanged && entry.findings.iter().all(|finding| finding.code != REFERENCE_BEHIND) {
            all.extend(change.iter().flat_map(Change::references_left_behind));
        }
        all.retain(|advice| !schema.spec.acknowledge.iter().any(|known| acknowledges(known, advice)));
        for AdviceStatus { code, message, .. } in all {
            let subjects = self.subjects.entry(message.clone()).or_default();
            if subjects.is_empty() {
                let warning = Diagnostic::warning(code, message, location_in_text(catalog, resource, None));
                self.warnings.entry(resource.id).or_default().push(warning);
            }
            subjects.push(format!("{:?}", placed.subject));
        }
    }

    fn is_on_confluent(&self, placed: &PlacedSchema) -> bool {
        match placed.catalog.registry_of(&placed.resource).map(|registry| registry.spec.implementation) {
            None | Some(ImplementationChoice::Auto) => self.profile.name.starts_with("confluent"),
            Some(declared) => declared == ImplementationChoice::Confluent,
        }
    }

    fn record_for_configs(&mut self, placed: &PlacedSchema, obstacles: &[Obstacle]) {
        for obstacle in obstacles {
            let Obstacle::HiddenBySetting { setting, .. } = obstacle else { continue };
            for config in levels::config_resources(placed) {
                if !config.document.value["spec"][setting].is_null() {
                    self.of_configs.entry(config.id).or_default().push(obstacle.clone());
                }
            }
        }
    }

    /// Adds the warnings to the entries of the Schemas, and of the SubjectConfigs that cause them.
    pub fn report(mut self, all: &mut CheckedResources) {
        for (resource, entry) in all {
            for mut warning in self.warnings.remove(&resource.id).unwrap_or_default() {
                if let Some([_, others @ ..]) = self.subjects.get(&warning.message).map(Vec::as_slice)
                    && !others.is_empty()
                {
                    warning.message += &format!(" (also for {})", listed(others));
                }
                entry.findings.push(warning);
            }
            if resource.config().is_none() || entry.action == Action::Unchanged {
                continue;
            }
            for obstacle in entry.obstacles.take().or_else(|| self.of_configs.remove(&resource.id)).unwrap_or_default()
            {
                let field = format!("/spec/{}", obstacle.path().unwrap_or_default());
                entry.warn(obstacle.code(), obstacle.advice().message, resource.document.locate_field(&field));
            }
        }
    }
}
