//! Finds an environment in an earlier revision.

use super::discovery::{FoundEnvironments, read_project};
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::resources::place::Place;
use crate::repository::tree::git;

/// The state of an environment in an earlier revision.
pub enum EarlierEnvironment {
    Exists(Box<Environment>),
    DidNotExist,
    /// The environment that would contain its deployer cannot be rendered, for this reason.
    Unknown(String),
}

/// Looks up an environment in an earlier revision. `files` and `found` belong to that revision.
pub fn counterpart_of(
    environment: &Environment,
    files: &CachedTree<'_>,
    found: &FoundEnvironments,
) -> EarlierEnvironment {
    if environment.deployer.is_none() {
        return counterpart_without_deployer(environment, files);
    }
    if let Some(old) = found.deployed.environments.iter().find(|old| is_same_environment(old, environment)) {
        return EarlierEnvironment::Exists(Box::new(Environment { name: environment.name.clone(), ..old.clone() }));
    }
    match found.deployed.failures.iter().find(|failure| failure.leads_to(environment)) {
        Some(failure) => EarlierEnvironment::Unknown(failure.why.clone()),
        None => EarlierEnvironment::DidNotExist,
    }
}

/// Guesses which earlier environment a renamed one was. Only those that render the same directory qualify.
pub fn most_similar<'a>(environment: &Environment, earlier: &'a [Environment]) -> Option<&'a Environment> {
    let place = Place::of_paths(environment.places());
    earlier.iter().filter(|old| old.root() == environment.root()).max_by_key(|old| {
        let has_same_description = old.description() == environment.description();
        let similar_words = Place::of_paths(old.places()).similar_words(&place);
        (has_same_description, similar_words)
    })
}

/// Whether two environments of different revisions are the same one.
pub fn is_same_environment(one: &Environment, other: &Environment) -> bool {
    match (&one.deployer, &other.deployer) {
        (Some(one), Some(other)) => one.id == other.id,
        (None, None) => one.has_same_sources(other),
        _ => false,
    }
}

/// Takes the definition from the earlier registrar.yaml, or else the current one, and checks that its files existed.
fn counterpart_without_deployer(environment: &Environment, files: &CachedTree<'_>) -> EarlierEnvironment {
    let project = environment.project_file.as_ref().and_then(|file| read_project(files.tree, file));
    let listed = project.and_then(|project| project.environments.into_iter().find(|old| old.name == environment.name));
    let mut earlier = listed.unwrap_or_else(|| environment.clone());

    let needs_values = !earlier.values.is_empty();
    // A file that git ignores is in no commit, although it was used.
    earlier
        .values
        .retain(|file| files.has_file(file) || files.tree.unread().answer(git::is_ignored(file)) == Some(true));
    // With some of its values files, it existed before the others were added.
    let lacks_all_values = needs_values && earlier.values.is_empty();

    if !has_files(&earlier, files) || lacks_all_values {
        return EarlierEnvironment::DidNotExist;
    }
    EarlierEnvironment::Exists(Box::new(earlier))
}

fn has_files(environment: &Environment, files: &CachedTree<'_>) -> bool {
    let inputs = inputs_of(environment, files);
    if environment.directory.is_some() { !inputs.files.is_empty() } else { files.has_file(&inputs.main_file) }
}

/// Whether an earlier environment no longer deploys any of this operator's resources. `head` and `found` describe the
/// working tree.
pub fn is_removed(former: &Environment, head: &CachedTree<'_>, found: &FoundEnvironments) -> bool {
    if former.deployer.is_some() {
        // Search all deployed environments: `found.selected` omits those that registrar.yaml also lists.
        return !found.deployed.environments.iter().any(|current| is_same_environment(current, former));
    }
    // Helm fails on a missing values file, so a single one ends the deployment as it was defined.
    let can_be_rendered = has_files(former, head) && former.values.iter().all(|file| head.has_file(file));
    !can_be_rendered || !inputs_of(former, head).has_our_resources()
}
