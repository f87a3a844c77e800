//! Finds environments that are not rendered, or only in part.

use std::collections::BTreeMap;
use std::path::PathBuf;

use crate::compat::diff::listed;
use crate::gate::facts::unchecked::{AffectedSchemas, ConditionalPart, UncheckedPart};
use crate::repository::environments::discovery::FoundEnvironments;
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::environments::unchecked::{
    UncheckedChange, files_with_levels, find_unchecked_change, mentions_registry_settings,
};
use crate::repository::environments::unknown_values::{IRRELEVANT_TO_VERDICTS, first_used};
use crate::repository::error::CommandError;
use crate::repository::formats::level_words::find_levels;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::{Deployer, Environment, Settings};
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::selection::inputs_of;

pub const LISTING_ADVICE: &str = "list it under environments in registrar.yaml, and use --render";

/// Returns the file that defines an environment: its deployer, else its last values file, else its main file.
pub fn defining_file(environment: &Environment, files: &CachedTree<'_>) -> PathBuf {
    if let Some(deployer) = &environment.deployer {
        return deployer.file.clone();
    }
    match environment.values.last() {
        Some(values_file) => values_file.clone(),
        None => inputs_of(environment, files).main_file,
    }
}

/// The inputs that may have a level or a consumer for a Schema elsewhere.
pub fn files_with_settings<'a>(
    inputs: &'a RenderInputs,
    files: &'a CachedTree<'_>,
) -> impl Iterator<Item = &'a PathBuf> {
    inputs.with_our_resources.iter().filter(|file| {
        let text = files.text(file);
        ["SubjectConfig", "SchemaConsumer"].iter().any(|word| text.contains(word)) || mentions_registry_settings(&text)
    })
}

pub fn has_settings(inputs: &RenderInputs, files: &CachedTree<'_>) -> bool {
    files_with_settings(inputs, files).next().is_some()
}

/// Concatenates the input files, so that they can be searched for a subject.
pub fn all_text(inputs: &RenderInputs, files: &CachedTree<'_>) -> String {
    inputs.files.iter().fold(String::new(), |all, file| all + &files.text(file))
}

/// Finds each environment that the change may affect, in a command without `--render`.
pub fn without_rendering(found: &FoundEnvironments, change: &ChangedRevisions<'_>) -> Vec<UncheckedPart> {
    let inputs: Vec<_> = found.selected.iter().map(|environment| inputs_of(environment, change.head)).collect();
    let level_files = files_with_uncertain_levels(&found.selected, &inputs, change.head);

    let mut affected: BTreeMap<UncheckedChange, Vec<&str>> = BTreeMap::new();
    for (environment, inputs) in found.selected.iter().zip(&inputs) {
        // A directory of manifests needs no rendering.
        if environment.directory.is_some() {
            continue;
        }
        let level_file_elsewhere = level_files.iter().find(|file| !inputs.files.contains(*file));
        if let Some(unchecked) = find_unchecked_change(environment, change, level_file_elsewhere) {
            affected.entry(unchecked).or_default().push(&environment.name);
        }
    }

    let mut parts = unlisted_environments(&found.possible, change);
    for (unchecked, names) in affected {
        parts.push(unchecked_environments(&names, unchecked, "add --render"));
    }
    parts
}

/// Lists the files whose levels may not apply to every environment. `inputs` has an entry for each environment.
///
/// Without rendering, the check applies every level to every copy of a Schema.
fn files_with_uncertain_levels(
    environments: &[Environment],
    inputs: &[RenderInputs],
    files: &CachedTree<'_>,
) -> Vec<PathBuf> {
    let has_copies = inputs.iter().filter(|inputs| declares_schemas(inputs, files)).count() > 1;
    let has_deployers = environments.iter().any(|environment| environment.deployer.is_some());

    let mut level_files = Vec::new();
    for (environment, inputs) in environments.iter().zip(inputs) {
        let may_be_undeployed = has_deployers && environment.deployer.is_none();
        if has_copies || may_be_undeployed {
            level_files.extend(files_with_levels(inputs, files));
        }
    }
    level_files
}

fn declares_schemas(inputs: &RenderInputs, files: &CachedTree<'_>) -> bool {
    inputs.with_our_resources.iter().any(|file| files.text(file).lines().any(|line| line.trim() == "kind: Schema"))
}

/// Finds each environment that the change may affect, but that is not known to be deployed.
pub fn unlisted_environments(possible: &[Environment], change: &ChangedRevisions<'_>) -> Vec<UncheckedPart> {
    let mut parts = Vec::new();
    for environment in possible {
        if let Some(unchecked) = find_unchecked_change(environment, change, None) {
            parts.push(unchecked_environments(&[&environment.name], unchecked, LISTING_ADVICE));
        }
    }
    parts
}

/// Finds an environment that may be deployed but does not render, so that the effect of the change is unknown.
pub fn failed_possible_environment(
    environment: &Environment,
    inputs: &RenderInputs,
    change: &ChangedRevisions<'_>,
) -> Option<UncheckedPart> {
    let own_file = environment.values.last().unwrap_or(&inputs.main_file);
    let unchecked = find_unchecked_change(environment, change, Some(own_file))?;
    // An edit of values-dev.yaml does not affect the environment of values-prod.yaml.
    let is_other_values_file = environment.chart.is_some()
        && unchecked.changed != *own_file
        && paths::file_name(&unchecked.changed).starts_with("values-");
    if is_other_values_file {
        return None;
    }

    let unchecked = UncheckedChange { transformation: own_file.clone(), ..unchecked };
    let remedy = "list it under environments in registrar.yaml, or this file under exclude";
    Some(unchecked_environments(&[&environment.name], unchecked, remedy))
}

fn unchecked_environments(names: &[&str], unchecked: UncheckedChange, remedy: &str) -> UncheckedPart {
    let UncheckedChange { changed, transformation } = unchecked;
    let cause = if changed == transformation {
        "this file changed".to_owned()
    } else {
        format!("{} changed, and this file affects what is deployed", paths::display(&changed))
    };
    let environments = if let [name] = names {
        format!("environment {name:?} is")
    } else {
        let quoted: Vec<_> = names.iter().map(|name| format!("{name:?}")).collect();
        format!("the environments {} are", listed(&quoted))
    };
    UncheckedPart::file(&transformation, format!("{cause}, but {environments} not checked; {remedy}"))
}

/// Finds a deployer that sets a level, and whose chart was only rendered with other values.
pub fn unapplied_level(environment: &Environment, error: &CommandError) -> Option<ConditionalPart> {
    let deployer = environment.deployer.as_ref()?;
    let Settings { values, parameters, .. } = &environment.settings;
    let sets_level = values.iter().chain(parameters).any(|text| find_levels(text).next().is_some());
    if !sets_level {
        return None;
    }
    let message = format!("the level in its values is not checked; {error}");
    Some(ConditionalPart { part: UncheckedPart::file(&deployer.file, message), concern: AffectedSchemas::Any })
}

/// A deployer that stays, although the change deletes the directory that it applies.
pub fn missing_directory(former: &Environment, change: &ChangedRevisions<'_>) -> Option<UncheckedPart> {
    // A generator that lists directories no longer has that Application.
    let deployer = former.deployer.as_ref().filter(|deployer| !deployer.is_generated)?;
    let directory_exists = !change.head.list(former.root()).is_empty();
    if directory_exists || deployer.sources.iter().any(|file| change.changes.has(file)) {
        return None;
    }
    let Deployer { kind, name, .. } = deployer.as_ref();
    let root = paths::display(former.root());
    let message = format!("{kind} {name:?} applies {root}, which no longer exists; correct its path, or remove it");
    Some(UncheckedPart::file(&deployer.file, message))
}

/// Finds the deployers that the check could not follow, or could reproduce only in part.
pub fn unfollowed_deployers(found: &FoundEnvironments, files: &CachedTree<'_>) -> Vec<ConditionalPart> {
    let mut parts = Vec::new();
    for (file, why) in &found.deployed.unfollowed {
        let message = format!(
            "what this deployer applies is not checked, because {why}; list that environment in registrar.yaml"
        );
        parts.push(ConditionalPart { part: UncheckedPart::file(file, message), concern: AffectedSchemas::Any });
    }
    for environment in found.selected.iter().chain(&found.outside) {
        for part in unapplied_patches_and_values(environment, found, files) {
            parts.extend(for_affected_schemas(part, environment, files));
        }
    }
    parts
}

/// Shows a finding for an environment's own Schemas, and for those that its levels and consumers may apply to.
pub fn for_affected_schemas(
    part: UncheckedPart,
    environment: &Environment,
    files: &CachedTree<'_>,
) -> Vec<ConditionalPart> {
    let own = AffectedSchemas::InEnvironment(environment.name.clone());
    let concerns = [own].into_iter().chain(concern_of_settings(&inputs_of(environment, files), files));
    concerns.map(|concern| ConditionalPart { part: part.clone(), concern }).collect()
}

/// The Schemas that the levels and consumers among these inputs may apply to.
pub fn concern_of_settings(inputs: &RenderInputs, files: &CachedTree<'_>) -> Option<AffectedSchemas> {
    if files_with_settings(inputs, files).any(|file| mentions_registry_settings(&files.text(file))) {
        return Some(AffectedSchemas::Any);
    }
    has_settings(inputs, files).then(|| AffectedSchemas::NamedIn(all_text(inputs, files)))
}

/// Finds the patches and values that an environment gets in the cluster, but not in the check's rendering.
fn unapplied_patches_and_values(
    environment: &Environment,
    found: &FoundEnvironments,
    files: &CachedTree<'_>,
) -> Vec<UncheckedPart> {
    let Some(deployer) = &environment.deployer else { return Vec::new() };
    let name = &environment.name;

    let mut parts = Vec::new();
    for failure in found.deployed.failures.iter().filter(|failure| failure.leads_to(environment)) {
        let message = format!("its patches of the deployer of environment {name:?} are not checked; {}", failure.why);
        parts.push(UncheckedPart::file(&failure.file, message));
    }
    if deployer.has_unapplied_patches {
        let message = format!(
            "the patches that Flux applies to environment {name:?} after rendering are not checked; use values or spec.patches instead"
        );
        parts.push(UncheckedPart::file(&deployer.file, message));
    }
    if !deployer.unknown_options.is_empty() {
        let options = listed(&deployer.unknown_options);
        let message = format!(
            "environment {name:?} is checked without {options}, which check cannot apply; if that affects schemas, render both revisions, and pass them with --against"
        );
        parts.push(UncheckedPart::file(&deployer.file, message));
    }
    if let Some(value) = first_used(environment, &inputs_of(environment, files), files, IRRELEVANT_TO_VERDICTS) {
        let message = format!(
            "only Argo CD knows {value} in environment {name:?}, so its effect on schemas and levels is not checked; set it in a values file, or in a list or git generator"
        );
        parts.push(UncheckedPart::file(&deployer.file, message));
    }
    if let Some(source) = deployer.missing_values.first()
        && takes_level_from_values(environment, files)
    {
        let message = format!(
            "{source} is not in this repository, and may set the level in environment {name:?}; deploy it from here, or write the level into the template"
        );
        parts.push(UncheckedPart::file(&deployer.file, message));
    }
    parts
}

fn takes_level_from_values(environment: &Environment, files: &CachedTree<'_>) -> bool {
    let is_templated_level = |line: &str| line.contains("compatibility") && line.contains("{{");
    let templates = inputs_of(environment, files).with_our_resources;
    templates.iter().any(|file| files.text(file).lines().any(is_templated_level))
}
