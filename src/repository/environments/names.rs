//! Names the environments that registrar.yaml does not list. No IO.
//!
//! A chart `orders` that is deployed twice may give `orders-dev` and `orders-prod`.

use std::collections::HashSet;
use std::path::Path;

use crate::repository::paths;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::values_files::stage_of;

/// Names each environment after its directory, with as many parents as make the name unique. If several have one
/// directory, a word is added that tells them apart. `listed` are the names that are taken.
pub fn assign_names(all: &mut [Environment], listed: &[Environment]) {
    let names: Vec<_> = all.iter().map(|environment| preferred_name(environment, all, listed)).collect();
    let mut taken = HashSet::new();
    for (environment, preferred) in all.iter_mut().zip(names) {
        let mut name = preferred.clone();
        let mut number = 1;
        while !taken.insert(name.clone()) {
            number += 1;
            name = format!("{preferred}-{number}");
        }
        environment.name = name;
    }
}

fn preferred_name(environment: &Environment, all: &[Environment], listed: &[Environment]) -> String {
    let root = environment.root();
    let name = paths::with_slashes(shortest_unique_suffix(root, all));
    let mut same_root: Vec<_> =
        all.iter().filter(|other| other.root() == root && !std::ptr::eq(*other, environment)).collect();

    let Some(deployer) = &environment.deployer else {
        let has_kustomization = environment.chart.is_some() && same_root.iter().any(|other| other.kustomize.is_some());
        return if has_kustomization { format!("{name}-chart") } else { name };
    };
    same_root.retain(|other| other.deployer.is_some());
    if same_root.is_empty() && listed.iter().all(|other| other.name != name) {
        return name;
    }

    let words = distinguishing_words(environment, &same_root);
    let suffix = if words.is_empty() { deployer.name.clone() } else { words.join("-") };
    format!("{name}-{suffix}")
}

/// Shortens `envs/eu/prod` to `prod`, or to `eu/prod` if there is also `envs/us/prod`.
fn shortest_unique_suffix<'a>(root: &'a Path, all: &[Environment]) -> &'a Path {
    let mut suffixes = root.ancestors().skip(1).filter_map(|parent| root.strip_prefix(parent).ok());
    let is_unique = |suffix: &&Path| all.iter().all(|other| other.root() == root || !other.root().ends_with(suffix));
    suffixes.find(is_unique).unwrap_or(root)
}

/// Picks words that tell an environment from `others`. Each one rules out as many of the remaining ones as possible.
fn distinguishing_words(environment: &Environment, others: &[&Environment]) -> Vec<String> {
    let own_words = descriptive_words(environment);
    let mut remaining: Vec<_> = others.iter().copied().map(descriptive_words).collect();
    let mut chosen = Vec::new();
    loop {
        let occurrences = |word: &String| remaining.iter().filter(|words| words.contains(word)).count();
        let Some(rarest) = own_words.iter().min_by_key(|word| occurrences(word)) else { break };
        // No environment remains, or no word rules out another one.
        if occurrences(rarest) == remaining.len() {
            break;
        }
        remaining.retain(|words| words.contains(rarest));
        chosen.push(rarest.clone());
    }
    chosen
}

/// The deployer's name, the stage of its last values file, and the folders and files that lead to it.
fn descriptive_words(environment: &Environment) -> Vec<String> {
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
