//! Selects the environments that the flags ask for. No IO.

use std::path::Path;

use super::options::Options;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;

/// Returns the environments to judge. With a registry or a cluster, fails if several remain.
pub fn select_environments<'a>(
    options: &Options,
    all: &'a [Environment],
) -> Result<Vec<&'a Environment>, CommandError> {
    if let Some(name) = &options.environment {
        return select_by_name(name, options, all);
    }
    let selected: Vec<_> = all.iter().collect();
    if selected.len() < 2 || !options.has_one_target() {
        return Ok(selected);
    }
    match single_environment(&selected) {
        Some(environment) => Ok(vec![environment]),
        None => Err(CommandError::Usage(format!(
            "a registry or cluster belongs to one environment; add --environment with one of {}",
            quoted_names(all)
        ))),
    }
}

fn select_by_name<'a>(
    name: &str,
    options: &Options,
    all: &'a [Environment],
) -> Result<Vec<&'a Environment>, CommandError> {
    if all.is_empty() {
        let why = format!("found no environment at these paths; list {name:?} under environments in registrar.yaml");
        return Err(CommandError::Usage(why));
    }
    let matching = matching_environments(name, all);
    let Some(first) = matching.first() else {
        let why = format!("there is no environment {name:?} at these paths; use one of {}", quoted_names(all));
        return Err(CommandError::Usage(why));
    };

    let deploy_same_directory =
        matching.iter().all(|environment| environment.deployer.is_some() && environment.root() == first.root());
    if deploy_same_directory && !options.has_one_target() {
        return Ok(matching);
    }
    match single_environment(&matching) {
        Some(environment) => Ok(vec![environment]),
        None => Err(CommandError::Usage(format!(
            "several environments match {name:?}; name the path of its project, or use one of {}",
            quoted_names(all)
        ))),
    }
}

/// Tries `name` as an environment's name, then as its directory, then as the end of a deployer's path.
fn matching_environments<'a>(name: &str, all: &'a [Environment]) -> Vec<&'a Environment> {
    let by_name: Vec<_> = all.iter().filter(|environment| environment.name == name).collect();
    if !by_name.is_empty() {
        return by_name;
    }
    let directory = paths::absolute(Path::new(name));
    let by_directory: Vec<_> = all.iter().filter(|environment| environment.root() == directory).collect();
    if !by_directory.is_empty() {
        return by_directory;
    }
    // Several deployers may apply the directory that this name stands for.
    all.iter().filter(|environment| environment.deployer.is_some() && environment.root().ends_with(name)).collect()
}

/// Returns the environment if there is only one.
///
/// An entry in registrar.yaml and a deployer that applies the same files count as one. The deployer's is returned,
/// because it knows more about the deployment.
fn single_environment<'a>(environments: &[&'a Environment]) -> Option<&'a Environment> {
    match *environments {
        [environment] => Some(environment),
        [listed, deployed]
            if listed.deployer.is_none() && deployed.deployer.is_some() && listed.has_same_sources(deployed) =>
        {
            Some(deployed)
        }
        _ => None,
    }
}

fn quoted_names(environments: &[Environment]) -> String {
    let names: Vec<_> = environments.iter().map(|environment| format!("{:?}", environment.name)).collect();
    names.join(", ")
}
