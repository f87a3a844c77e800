//! Names the environments that registrar.yaml does not list. No IO.

use std::collections::HashSet;
use std::path::Path;

use crate::repository::paths;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::values_files::stage_of;

/// Names each environment after its directory, with as many parents as make the name unique. If several have one
/// directory, a word is added that tells them apart. `listed` are the names that are taken.
pub fn assign_names(all: &mut [Environment], listed: &[Environment]) {
    let names: Vec<_> = all.iter().map(|environment| unique_name(environment, all, listed)).collect();
    let mut taken = HashSet::new();
    for (environment, name) in all.iter_mut().zip(names) {
        let mut numbered = std::iter::once(name.clone()).chain((2..).map(|number| format!("{name}-{number}")));
        environment.name = numbered.find(|name| taken.insert(name.clone())).unwrap_or_default();
    }
}

fn unique_name(environment: &Environment, all: &[Environment], listed: &[Environment]) -> String {
    let root = environment.root();
    let mut endings = root.ancestors().skip(1).filter_map(|parent| root.strip_prefix(parent).ok());
    let is_unique = |ending: &&Path| all.iter().all(|other| other.root() == root || !other.root().ends_with(ending));
    let name = paths::with_slashes(endings.find(is_unique).unwrap_or(root));
    let rivals: Vec<_> =
        all.iter().filter(|other| other.root() == root && !std::ptr::eq(*other, environment)).collect();
    let Some(deployer) = &environment.deployer else {
        let has_kustomization = environment.chart.is_some() && rivals.iter().any(|other| other.kustomize.is_some());
        return if has_kustomization { format!("{name}-chart") } else { name };
    };
    let rivals: Vec<_> = rivals.into_iter().filter(|other| other.deployer.is_some()).collect();
    if rivals.is_empty() && listed.iter().all(|other| other.name != name) {
        return name;
    }
    let own = distinguishing_words(environment);
    let mut rivals: Vec<_> = rivals.into_iter().map(distinguishing_words).collect();
    let mut words = Vec::new();
    // Each further word rules out as many of the other environments as possible.
    while let Some(word) = own.iter().min_by_key(|word| rivals.iter().filter(|other| other.contains(word)).count()) {
        let before = rivals.len();
        rivals.retain(|other| other.contains(word));
        if rivals.len() == before {
            break;
        }
        words.push(word.as_str());
    }
    format!("{name}-{}", if words.is_empty() { deployer.name.clone() } else { words.join("-") })
}

/// The deployer's name, the stage of its last values file, and the folders and files that lead to it.
fn distinguishing_words(environment: &Environment) -> Vec<String> {
    let mut words = Vec::from_iter(environment.deployer.as_ref().map(|deployer| deployer.name.clone()));
    words.extend(environment.values.last().map(|file| stage_of(file, environment.root())));
    for path in environment.deployer.iter().flat_map(|deployer| &deployer.route) {
        let shown = paths::display(&path.with_extension(""));
        words.extend(shown.split('/').map(|word| word.trim_start_matches("values-").to_owned()));
    }
    words.extend(environment.namespace.clone());
    words.retain(|word| word.starts_with(char::is_alphanumeric));
    words
}
