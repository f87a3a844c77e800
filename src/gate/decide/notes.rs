//! Lists what the verdicts of a unit had to assume or leave out.

use super::case::Case;
use super::verdict::Action;
use crate::api::Level;
use crate::gate::facts::unit::Facts;
use crate::repository::paths;
use crate::repository::project::Project;

/// The note on a rejection that no registry has confirmed.
pub const BASE_IS_ASSUMED: &str = "the base's versions are assumed to be registered; if one was rejected, check with --registry, or against the last applied commit";

const POLICIES_ONLY_WARN: &str =
    "policies only warn here, because a violation blocks only if it is new; add --registry, --against or --against-git";

pub(super) fn of_unit(unit: &Facts<'_>, cases: &[Case<'_>], on_subjects: Option<String>) -> Vec<String> {
    let mut notes = unit.notes.clone();
    notes.extend(unchecked_consumers(cases));
    notes.extend(on_subjects);
    if !unit.is_live {
        notes.extend(assumptions(unit, cases).map(str::to_owned));
        notes.extend(
            (unit.base.is_none() && unit.surroundings.has_blocking_policy).then(|| POLICIES_ONLY_WARN.to_owned()),
        );
        notes.extend(
            unit.head
                .inventory
                .projects
                .all()
                .iter()
                .filter_map(|project| two_levels(project, unit.assumptions.level?)),
        );
    }
    notes.extend(
        unit.pipeline.iter().flat_map(|pipeline| &pipeline.releases).flat_map(|releases| releases.table.notes()),
    );
    notes
}

fn unchecked_consumers(cases: &[Case<'_>]) -> Option<String> {
    let whom = match cases.iter().filter(|case| case.assessed.needs_registry).count() {
        0 => return None,
        1 => "1 consumer".to_owned(),
        count => format!("{count} consumers"),
    };
    Some(format!("the versions that {whom} must read are not all known; add --registry to check them"))
}

fn assumptions(unit: &Facts<'_>, cases: &[Case<'_>]) -> Option<&'static str> {
    let Some(base) = unit.base else {
        return Some("compatibility was not checked; add --registry, --against or --against-git");
    };
    // A cluster shows what is registered.
    base.files?;
    if cases.iter().any(|case| case.assessed.is_incompatible) {
        return Some(match unit.surroundings.is_rejected_revert {
            true => {
                "this is a revert; if the reverted text was never registered, check with --registry, or against the last applied commit"
            }
            false => BASE_IS_ASSUMED,
        });
    }
    let are_all_new = !cases.is_empty() && cases.iter().all(|case| case.action() == Action::Create);
    (are_all_new && base.tip.schemas.is_empty()).then_some(match unit.environment {
        Some(_) => "an environment has no Schemas in the base, so each of its Schemas counts as new",
        None => "the base has no resources at these paths, so every Schema counts as new",
    })
}

/// Says which level applies where `--level` and registrar.yaml differ.
fn two_levels(project: &Project, flag: Level) -> Option<String> {
    let level = project.compatibility.filter(|level| *level != flag)?;
    Some(format!(
        "{} sets {level} for its plain files; --level {flag} applies only to resources that declare no level",
        paths::display(&project.file)
    ))
}
