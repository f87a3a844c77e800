//! Finds an environment in an earlier revision.

use super::discovery::{Found, read_project};
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::resources::place::Place;
use crate::repository::tree::git;

pub enum Counterpart {
    Exists(Box<Environment>),
    DidNotExist,
    /// What would have its deployer cannot be rendered, for this reason.
    Unknown(String),
}

/// An environment as an earlier revision defines it. `found` are the environments of that revision.
pub fn counterpart_of(environment: &Environment, files: &CachedTree<'_>, found: &Found) -> Counterpart {
    let Some(deployer) = &environment.deployer else {
        return without_deployer(environment, files)
            .map_or(Counterpart::DidNotExist, |old| Counterpart::Exists(Box::new(old)));
    };
    let is_same = |old: &&Environment| old.deployer.as_ref().is_some_and(|old| old.id == deployer.id);
    let failure = found.deployed.failures.iter().find(|failure| failure.leads_to(environment));
    match (found.deployed.environments.iter().find(is_same), failure) {
        (Some(old), _) => Counterpart::Exists(Box::new(Environment { name: environment.name.clone(), ..old.clone() })),
        (None, Some(failure)) => Counterpart::Unknown(failure.why.clone()),
        (None, None) => Counterpart::DidNotExist,
    }
}

/// The environment of an earlier revision that renders the same directory, and that a renamed one probably was.
pub fn most_similar<'a>(environment: &Environment, earlier: &'a [Environment]) -> Option<&'a Environment> {
    let place = Place::of_paths(environment.places());
    let likeness = |old: &&Environment| {
        (old.description() == environment.description(), Place::of_paths(old.places()).similar_words(&place))
    };
    earlier.iter().filter(|old| old.root() == environment.root()).max_by_key(likeness)
}

/// Whether two environments of different revisions are the same one.
pub fn is_same_environment(one: &Environment, other: &Environment) -> bool {
    match (&one.deployer, &other.deployer) {
        (Some(one), Some(other)) => one.id == other.id,
        (None, None) => one.has_same_sources(other),
        _ => false,
    }
}

fn without_deployer(environment: &Environment, files: &CachedTree<'_>) -> Option<Environment> {
    let project = environment.project_file.as_ref().and_then(|file| read_project(files.tree, file));
    let listed = project.into_iter().flat_map(|project| project.environments).find(|old| old.name == environment.name);
    let mut earlier = listed.unwrap_or_else(|| environment.clone());
    let has_values = !earlier.values.is_empty();
    // A file that git ignores is in no commit, although it was used.
    earlier.values.retain(|file| files.has_file(file) || git::is_ignored(file));
    (has_files(&earlier, files) && has_values != earlier.values.is_empty()).then_some(earlier)
}

fn has_files(environment: &Environment, files: &CachedTree<'_>) -> bool {
    let inputs = inputs_of(environment, files);
    if environment.directory.is_some() { !inputs.files.is_empty() } else { files.has_file(&inputs.main_file) }
}

/// Whether an environment of the base no longer deploys anything of ours, as opposed to being found in another way.
pub fn is_removed(former: &Environment, head: &CachedTree<'_>, found: &Found) -> bool {
    if former.deployer.is_some() {
        // registrar.yaml may list what its deployer still applies.
        return !found.deployed.environments.iter().any(|current| is_same_environment(current, former));
    }
    !has_files(former, head)
        || former.values.iter().any(|file| !head.has_file(file))
        || !inputs_of(former, head).has_our_resources()
}
