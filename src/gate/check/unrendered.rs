//! The warnings about environments that are not rendered, or only in part.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use super::doubt::{Concern, Doubt};
use crate::compat::diff::listed;
use crate::gate::report::Diagnostic;
use crate::repository::codes;
use crate::repository::environments::discovery::Found;
use crate::repository::environments::relevance::Change;
use crate::repository::environments::unchecked::{UncheckedChange, files_with_levels, find_unchecked_change};
use crate::repository::error::CommandError;
use crate::repository::formats::level_words::find_levels;
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::{Environment, Settings};
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::selection::inputs_of;

pub const LISTING_ADVICE: &str = "list it under environments in registrar.yaml, and use --render";

pub fn file_skipped(file: &Path, message: String) -> Diagnostic {
    Diagnostic::warning(codes::FILE_SKIPPED, message, Location::start_of(&paths::display(file)))
}

/// The file that makes something an environment.
pub fn defining_file(environment: &Environment, files: &CachedTree<'_>) -> PathBuf {
    let deployer = environment.deployer.as_ref().map(|deployer| &deployer.file);
    deployer.or(environment.values.last()).cloned().unwrap_or_else(|| inputs_of(environment, files).main_file)
}

/// The inputs that may have a level or a consumer for a Schema elsewhere.
pub fn files_with_settings<'a>(inputs: &'a Inputs, files: &'a CachedTree<'_>) -> impl Iterator<Item = &'a PathBuf> {
    inputs.with_our_resources.iter().filter(|file| {
        let text = files.text(file);
        ["SubjectConfig", "SchemaConsumer", "global:"].iter().any(|word| text.contains(word))
    })
}

pub fn has_settings(inputs: &Inputs, files: &CachedTree<'_>) -> bool {
    files_with_settings(inputs, files).next().is_some()
}

pub fn all_text(inputs: &Inputs, files: &CachedTree<'_>) -> String {
    inputs.files.iter().fold(String::new(), |all, file| all + &files.text(file))
}

/// A warning for each environment that the change may affect, in a command without `--render`.
pub fn warnings_without_rendering(found: &Found, change: &Change<'_>) -> Vec<Diagnostic> {
    let inputs: Vec<_> = found.selected.iter().map(|environment| inputs_of(environment, change.head)).collect();
    let has_schemas = |inputs: &&Inputs| {
        inputs
            .with_our_resources
            .iter()
            .any(|file| change.head.text(file).lines().any(|line| line.trim() == "kind: Schema"))
    };
    // Unrendered, every level applies to every copy of a Schema.
    let has_copies = inputs.iter().filter(has_schemas).count() > 1;
    let has_deployers = found.selected.iter().any(|environment| environment.deployer.is_some());
    let may_not_apply = |environment: &Environment| has_copies || (has_deployers && environment.deployer.is_none());
    let doubtful = found.selected.iter().zip(&inputs).filter(|(environment, _)| may_not_apply(environment));
    let levels: Vec<_> = doubtful.flat_map(|(_, inputs)| files_with_levels(inputs, change.head)).collect();
    let mut affected: BTreeMap<UncheckedChange, Vec<&str>> = BTreeMap::new();
    for (environment, inputs) in
        found.selected.iter().zip(&inputs).filter(|(environment, _)| environment.directory.is_none())
    {
        let foreign_level = levels.iter().find(|file| !inputs.files.contains(*file));
        if let Some(unchecked) = find_unchecked_change(environment, change, foreign_level) {
            affected.entry(unchecked).or_default().push(&environment.name);
        }
    }
    let mut warnings = unlisted_warnings(&found.possible, change);
    warnings.extend(affected.into_iter().map(|(unchecked, names)| warning(&names, unchecked, "add --render")));
    warnings
}

pub fn unlisted_warnings(possible: &[Environment], change: &Change<'_>) -> Vec<Diagnostic> {
    let of = |environment: &Environment| {
        Some(warning(&[&environment.name], find_unchecked_change(environment, change, None)?, LISTING_ADVICE))
    };
    possible.iter().filter_map(of).collect()
}

/// The warning about a possible environment that does not render, so that nothing shows whether it differs.
pub fn failed_possible_warning(environment: &Environment, inputs: &Inputs, change: &Change<'_>) -> Option<Diagnostic> {
    let own_file = environment.values.last().unwrap_or(&inputs.main_file);
    let unchecked = find_unchecked_change(environment, change, Some(own_file))?;
    let is_of_another = environment.chart.is_some()
        && unchecked.changed != *own_file
        && paths::file_name(&unchecked.changed).starts_with("values-");
    let unchecked = UncheckedChange { transformation: own_file.clone(), ..unchecked };
    (!is_of_another).then(|| {
        warning(
            &[&environment.name],
            unchecked,
            "list it under environments in registrar.yaml, or this file under exclude",
        )
    })
}

fn warning(names: &[&str], UncheckedChange { changed, transformation }: UncheckedChange, remedy: &str) -> Diagnostic {
    let cause = match changed == transformation {
        true => "this file changed".to_owned(),
        false => format!("{} changed, and this file affects what is deployed", paths::display(&changed)),
    };
    let environments = match names {
        [name] => format!("environment {name:?} is"),
        _ => format!("the environments {} are", listed(&Vec::from_iter(names.iter().map(|name| format!("{name:?}"))))),
    };
    file_skipped(&transformation, format!("{cause}, but {environments} not checked; {remedy}"))
}

/// The warning about a deployer that sets a level, and whose chart was only rendered with other values.
pub fn unapplied_level(environment: &Environment, error: &CommandError) -> Option<Doubt> {
    let deployer = environment.deployer.as_ref()?;
    let Settings { values, parameters, .. } = &environment.settings;
    let message = format!("the level in its values is not checked; {error}");
    let has_own_level = values.iter().chain(parameters).any(|text| find_levels(text).next().is_some());
    has_own_level.then(|| Doubt { finding: file_skipped(&deployer.file, message), concern: Concern::Any })
}

/// The warning about a deployer of the base that is still there, while the directory that it applies is gone.
pub fn missing_directory(former: &Environment, change: &Change<'_>) -> Option<Diagnostic> {
    let deployer = former.deployer.as_ref()?;
    let is_left_behind =
        change.head.list(former.root()).is_empty() && !deployer.sources.iter().any(|file| change.changes.has(file));
    let (kind, name, root) = (&deployer.kind, &deployer.name, paths::display(former.root()));
    is_left_behind.then(|| {
        file_skipped(
            &deployer.file,
            format!("{kind} {name:?} applies {root}, which no longer exists; correct its path, or remove it"),
        )
    })
}

/// The parts of deployers that could not be applied.
pub fn deployer_doubts(found: &Found, files: &CachedTree<'_>) -> Vec<Doubt> {
    let unfollowed = found.deployed.unfollowed.iter().map(|(file, why)| {
        let message = format!(
            "what this deployer applies is not checked, because {why}; list that environment in registrar.yaml"
        );
        Doubt { finding: file_skipped(file, message), concern: Concern::Any }
    });
    let mut doubts: Vec<_> = unfollowed.collect();
    for (environment, deployer) in found.selected.iter().filter_map(|one| Some((one, one.deployer.as_ref()?))) {
        let name = &environment.name;
        let mut add = |file: &Path, message| {
            doubts.push(Doubt { finding: file_skipped(file, message), concern: Concern::InEnvironment(name.clone()) });
        };
        for failure in found.deployed.failures.iter().filter(|failure| failure.leads_to(environment)) {
            add(
                &failure.file,
                format!("its patches of the deployer of environment {name:?} are not checked; {}", failure.why),
            );
        }
        if deployer.has_unapplied_patches {
            add(
                &deployer.file,
                format!(
                    "the patches that Flux applies to environment {name:?} after rendering are not checked; use values or spec.patches instead"
                ),
            );
        }
        let takes_level_from_values = || {
            let templates = inputs_of(environment, files).with_our_resources;
            templates
                .iter()
                .any(|file| files.text(file).lines().any(|line| line.contains("compatibility") && line.contains("{{")))
        };
        if let Some(source) = deployer.missing_values.first().filter(|_| takes_level_from_values()) {
            add(
                &deployer.file,
                format!(
                    "{source} is not in this repository, and may set the level in environment {name:?}; deploy it from here, or write the level into the template"
                ),
            );
        }
    }
    doubts
}
