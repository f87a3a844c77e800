//! Reports the releases that `apply` registers first, and those that it skips.

use std::collections::HashMap;

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::verdict::Action;
use crate::codes::Code;
use crate::codes::Weight;
use crate::gate::facts::fail_on::Selector;
use crate::gate::facts::pipeline::{IgnoredTag, Stage};
use crate::gate::facts::unit::Facts;
use crate::repository::project::Place;
use crate::repository::resources::resource::ResourceId;

/// The releases before a Schema's change. A rejection lists them too, because its violations may name their versions.
pub fn steps(case: &Case<'_>) -> Vec<String> {
    let is_listed = match case.unit.pipeline.as_ref().map(|pipeline| &pipeline.stage) {
        None | Some(Stage::Written(_)) => false,
        Some(Stage::DryRun) => case.action() == Action::Rejected || case.writes_a_version(),
        Some(Stage::Planned | Stage::Stopped) => case.action() == Action::Rejected,
    };
    let steps = case.facts.history.release_steps.iter().filter(|_| is_listed);
    steps.map(|(name, version)| format!("+ {name}: apply would register it first, as version {version}")).collect()
}

/// The warnings on Schemas, and those on project files.
pub fn warnings(unit: &Facts<'_>, cases: &[Case<'_>]) -> (HashMap<ResourceId, Vec<Diagnostic>>, Vec<Diagnostic>) {
    let (mut on_schemas, mut on_files) = (HashMap::<_, Vec<_>>::new(), Vec::new());
    let Some(releases) = unit.pipeline.as_ref().and_then(|pipeline| pipeline.releases.as_ref()) else {
        return Default::default();
    };
    let inventory = &unit.head.inventory;
    let stops_run = unit.fail_on.flags.contains(&Selector::Code(Code::ReleaseSkipped));
    for skipped in releases.table.skipped() {
        let text = skipped.text;
        let Some(project) = inventory.projects.all().iter().find(|project| project.file == text.project) else {
            continue;
        };
        // The warning for a removed file stands on another Schema of its project.
        let schemas = cases.iter().filter(|case| {
            case.resource().schema().is_some() && inventory.project_of(case.resource()).file == project.file
        });
        let shown_on = schemas.min_by_key(|case| case.subject() != text.subject.as_deref());
        let shown_subject = shown_on.and_then(Case::subject);
        let subjects = text.subject.as_deref().into_iter().chain(shown_subject);
        if subjects
            .flat_map(|subject| project.acknowledgements_of(subject))
            .any(|known| known.code() == Some(Code::ReleaseSkipped))
        {
            continue;
        }

        let which = match (&text.subject, shown_subject) {
            (Some(subject), None) => format!("the {subject:?} text"),
            (Some(subject), Some(shown)) if subject == shown => "the text".to_owned(),
            _ => "another schema".to_owned(),
        };
        let warning = |location| {
            let warning = Diagnostic::warning(Code::ReleaseSkipped, skipped.message(&which, stops_run), location);
            if text.is_undone { Diagnostic { weight: Weight::NeverFails, ..warning } } else { warning }
        };
        match shown_on {
            Some(case) => on_schemas.entry(case.resource().id).or_default().push(warning(case.at("/spec"))),
            None => on_files.push(warning(project.places().of(Place::Releases))),
        }
    }
    on_files.extend(releases.ignored_tags.iter().map(ignored_tag));
    (on_schemas, on_files)
}

fn ignored_tag(IgnoredTag { name, pattern, matching_pattern, location }: &IgnoredTag) -> Diagnostic {
    let remedy = match matching_pattern {
        Some(matching) => format!("if that is wrong, set releases: {matching:?}"),
        None => "a dash after the version marks a pre-release, so use + in the tag of a release".to_owned(),
    };
    let message = format!("the tag {name} does not count as a release under {pattern:?}; {remedy}");
    Diagnostic::warning(Code::UnusedRule, message, location.clone())
}
