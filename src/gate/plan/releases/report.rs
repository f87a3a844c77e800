//! Names the releases that are registered first. No IO.

use std::collections::HashMap;

use super::search::Attempt;
use crate::gate::verdict::change::Change;
use crate::reconcile::ObjectKey;
use crate::repository::resources::resource::Resource;

/// For each Schema, the name of each step and the version that it would become.
#[derive(Default)]
pub struct ReleaseReport(HashMap<ObjectKey, Vec<(String, i64)>>);

impl ReleaseReport {
    pub(super) fn of(attempt: &Attempt<'_>) -> ReleaseReport {
        let mut report = ReleaseReport::default();
        for (step, passed) in attempt.passed.values().flatten().filter(|(step, _)| !step.is_head()) {
            let Some(version) = passed.new_version() else { continue };
            report.0.entry(step.key()).or_default().push((step.name.clone(), version));
        }
        report
    }

    pub fn list_steps(&self, resource: &Resource, entry: &mut Change) {
        for (name, version) in resource.schema().and(self.0.get(&resource.key)).into_iter().flatten() {
            entry.add_write(format!("+ {name}: apply would register it first, as version {version}"));
        }
    }
}
