//! Warns of producers that would not find their schema in the registry. No IO.
//!
//! A producer with `auto.register.schemas=false` looks up the text that it was built with. That can fail although the
//! schema is registered, for example if a Protobuf import is under an unexpected subject. Only the Schemas that a
//! change touches get warnings, and each cause is reported once.

mod change;
mod files;
mod remedies;

use std::collections::HashMap;

use self::change::SchemaChange;
pub use self::files::is_referenced;
use crate::api::{AdviceStatus, ImplementationChoice};
use crate::codes::{LEVEL_NOT_SET, REFERENCE_BEHIND};
use crate::compat::advice::{Code, UNION_REMEDY};
use crate::compat::diff::listed;
use crate::compat::model::profile::Profile;
use crate::gate::compare::locations::location_in_text;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::change::{Action, Change};
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::producer::obstacle::LookupProblem;
use crate::reconcile::schema::report::advice::{acknowledges, is_about_a_gap};
use crate::repository::past::levels;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::past::schema_past::SchemaPast;
use crate::repository::resources::catalog::Snapshot;
use crate::repository::resources::resource::{Resource, ResourceId, Role};

/// Collects the warnings: call `review` for each Schema, and then `report`.
pub struct ProducerAdvice {
    /// The registry release to assume, unless a registry resource names its implementation.
    profile: &'static Profile,
    /// The warnings of the first Schema that has each cause.
    warnings: HashMap<ResourceId, Vec<Diagnostic>>,
    /// The subjects that share each message. The flag is true if the cause is older than the change.
    subjects: HashMap<(String, bool), Vec<String>>,
    /// The obstacles that each SubjectConfig causes, as far as the files show.
    obstacles_by_config: HashMap<ResourceId, Vec<LookupProblem>>,
}

impl ProducerAdvice {
    pub fn new(profile: &'static Profile) -> ProducerAdvice {
        ProducerAdvice {
            profile,
            warnings: HashMap::new(),
            subjects: HashMap::new(),
            obstacles_by_config: HashMap::new(),
        }
    }

    /// Collects the warnings for one Schema, and removes the advice that does not apply to it from `entry`.
    pub fn review(&mut self, placed: &PlacedSchema, past: Option<&SchemaPast>, entry: &mut Change) {
        let resource = &placed.resource;
        if matches!(entry.action, Action::Rejected | Action::Unknown) || resource.source.role == Role::Generated {
            return;
        }
        let Some(schema) = resource.schema() else { return };
        let Some(snapshot) = placed.snapshot() else { return };

        // The plain files of one commit always move together, so a reference's new version needs no confirmation.
        if resource.source.plain.is_some() {
            entry.findings.retain(|finding| finding.code != Code::ReferenceBump.as_str());
        }
        // Files outside a project may be meant for gRPC, or for another tool.
        let is_for_a_registry = !resource.is_outside_project() || entry.obstacles.is_some();
        if !is_for_a_registry {
            entry.findings.retain(|finding| finding.code != Code::SharedTypeChanged.as_str());
        }
        // A union keeps its references, so the usual advice to inline does not apply.
        if remedies::keeps_references_despite_inlining(placed) {
            for finding in entry.findings.iter_mut().filter(|finding| finding.code == Code::SharedTypeChanged.as_str())
            {
                finding.message = finding.message.replace(Code::SharedTypeChanged.finding().remedy, UNION_REMEDY);
            }
        }
        let change = past.and_then(|past| SchemaChange::since(past, placed, &snapshot));
        if entry.action == Action::Unchanged && change.as_ref().is_some_and(SchemaChange::is_empty) {
            // This change did not make the registry differ from the files. A level that cannot be set still matters.
            entry.findings.retain(|finding| !is_about_a_gap(&finding.code) || finding.code == LEVEL_NOT_SET);
            return;
        }

        let obstacles = self.find_obstacles(placed, &snapshot, change.as_ref(), is_for_a_registry, entry);
        self.record_for_configs(placed, &obstacles);

        let is_old =
            |obstacle: &LookupProblem| matches!(obstacle, LookupProblem::MissedByRegistry { is_new: false, .. });
        let mut all_advice: Vec<_> =
            obstacles.iter().map(|obstacle| (remedies::advice(obstacle, placed), is_old(obstacle))).collect();
        if let Some(change) = &change
            && entry.action == Action::Unchanged
            && entry.findings.iter().all(|finding| finding.code != REFERENCE_BEHIND)
        {
            all_advice.extend(change.references_left_behind().into_iter().map(|advice| (advice, false)));
        }
        for (advice, is_old) in all_advice {
            if !schema.spec.acknowledge.iter().any(|known| acknowledges(known, &advice)) {
                self.record_warning(placed, advice, is_old);
            }
        }
    }

    /// Takes the obstacles that a registry has shown out of `entry`, or else predicts them from the files.
    fn find_obstacles(
        &self,
        placed: &PlacedSchema,
        snapshot: &Snapshot,
        change: Option<&SchemaChange<'_>>,
        is_for_a_registry: bool,
        entry: &mut Change,
    ) -> Vec<LookupProblem> {
        let is_on_confluent = self.is_on_confluent(placed);

        let mut obstacles = Vec::new();
        if let Some(observed) = entry.obstacles.take() {
            obstacles = observed;
        } else {
            if is_for_a_registry {
                obstacles.extend(files::predicted_obstacles(placed, snapshot, is_on_confluent));
            }
            if is_on_confluent && let Some(change) = change {
                obstacles.extend(change.obstacles());
            }
        }

        if is_for_a_registry {
            let is_new_on_confluent =
                is_on_confluent && matches!(entry.action, Action::Create | Action::Update | Action::Valid);
            files::adjust_for_plain_file(placed, &mut obstacles, is_new_on_confluent);
        }
        if entry.action == Action::Create {
            obstacles.extend(files::unnamed_subject(placed));
        }
        obstacles
    }

    /// Records a warning for the first Schema with this message, and only the subject of each later one.
    fn record_warning(&mut self, placed: &PlacedSchema, advice: AdviceStatus, is_old: bool) {
        let subjects = self.subjects.entry((advice.message.clone(), is_old)).or_default();
        if subjects.is_empty() {
            let location = location_in_text(&placed.catalog, &placed.resource, None);
            let warning = Diagnostic { is_old, ..Diagnostic::warning(advice.code, advice.message, location) };
            self.warnings.entry(placed.resource.id).or_default().push(warning);
        }
        subjects.push(format!("{:?}", placed.subject));
    }

    fn is_on_confluent(&self, placed: &PlacedSchema) -> bool {
        match placed.catalog.registry_of(&placed.resource).map(|registry| registry.spec.implementation) {
            None | Some(ImplementationChoice::Auto) => self.profile.name.starts_with("confluent"),
            Some(declared) => declared == ImplementationChoice::Confluent,
        }
    }

    /// Attributes each obstacle that a setting causes to the SubjectConfigs that declare the setting.
    fn record_for_configs(&mut self, placed: &PlacedSchema, obstacles: &[LookupProblem]) {
        for obstacle in obstacles {
            let LookupProblem::HiddenBySetting { setting, .. } = obstacle else { continue };
            for config in levels::config_resources(placed) {
                if !config.document.value["spec"][setting].is_null() {
                    self.obstacles_by_config.entry(config.id).or_default().push(obstacle.clone());
                }
            }
        }
    }

    /// Adds the warnings to the entries of the Schemas, and of the SubjectConfigs that cause them.
    pub fn report(mut self, all: &mut CheckedResources) {
        for (resource, entry) in all {
            self.report_on_schema(resource, entry);
            if resource.config().is_some() && entry.action != Action::Unchanged {
                self.report_on_config(resource, entry);
            }
        }
    }

    fn report_on_schema(&mut self, schema: &Resource, entry: &mut Change) {
        for mut warning in self.warnings.remove(&schema.id).unwrap_or_default() {
            if let Some([_own, others @ ..]) =
                self.subjects.get(&(warning.message.clone(), warning.is_old)).map(Vec::as_slice)
                && !others.is_empty()
            {
                warning.message += &format!(" (also for {})", listed(others));
            }
            entry.findings.push(warning);
        }
    }

    fn report_on_config(&mut self, config: &Resource, entry: &mut Change) {
        let obstacles = match entry.obstacles.take() {
            Some(observed) => observed,
            None => self.obstacles_by_config.remove(&config.id).unwrap_or_default(),
        };
        for obstacle in obstacles {
            let field = format!("/spec/{}", obstacle.path().unwrap_or_default());
            entry.warn(obstacle.code(), obstacle.advice().message, config.document.locate_field(&field));
        }
    }
}
