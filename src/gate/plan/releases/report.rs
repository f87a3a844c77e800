//! Names the releases that are registered first. No IO.

use std::collections::HashMap;

use super::search::Attempt;
use crate::codes::RELEASE_SKIPPED;
use crate::gate::release_table::name_of;
use crate::gate::verdict::change::Change;
use crate::reconcile::ObjectKey;
use crate::repository::resources::resource::Resource;

#[derive(Default)]
pub struct ReleaseReport(HashMap<ObjectKey, OfSchema>);

#[derive(Default)]
struct OfSchema {
    /// The name of each step, and the version that it would become.
    steps: Vec<(String, i64)>,
    registered_tags: Vec<String>,
}

impl ReleaseReport {
    pub(super) fn of(attempt: &Attempt<'_>) -> ReleaseReport {
        let mut report = ReleaseReport::default();
        for (step, passed) in attempt.passed.values().flatten().filter(|(step, _)| !step.is_head()) {
            let Some(version) = passed.new_version() else { continue };
            let own = report.0.entry(step.key()).or_default();
            own.steps.push((step.name.clone(), version));
            own.registered_tags.extend_from_slice(&step.tags);
        }
        report
    }

    fn of_resource(&self, resource: &Resource) -> Option<&OfSchema> {
        resource.schema().and(self.0.get(&resource.key))
    }

    pub fn has_steps(&self, resource: &Resource) -> bool {
        self.of_resource(resource).is_some_and(|own| !own.steps.is_empty())
    }

    pub fn list_steps(&self, resource: &Resource, entry: &mut Change) {
        // The files do not show whether a manifest goes to `apply` or to a cluster.
        let of_operator = if resource.source.plain.is_none() { "; the operator would skip it" } else { "" };
        for (name, version) in self.of_resource(resource).iter().flat_map(|own| &own.steps) {
            entry.add_write(format!("+ {name}: apply would register it first, as version {version}{of_operator}"));
        }
    }

    pub fn warn_for_operator(&self, resource: &Resource, entry: &mut Change) {
        let Some(own) = self.of_resource(resource).filter(|own| !own.registered_tags.is_empty()) else { return };
        let message = format!(
            "the operator registers only the present text, so producers of {} would not find theirs; deploy each release in turn",
            name_of(&own.registered_tags)
        );
        entry.warn_tentatively(RELEASE_SKIPPED, message, resource.document.locate_field("/spec"));
    }
}
