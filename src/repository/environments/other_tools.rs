//! Guesses which directories are deployed by helmfile, Terraform, scripts, and ApplicationSets that were not followed.
//!
//! This is a guess, so a directory that is found in this way can cause a warning, but never an error.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;
use wildmatch::WildMatch;

use crate::repository::deployers::object::is_unfollowed_deployer;
use crate::repository::formats::document::split_documents;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;

/// The commands that deploy, as opposed to those that only render or lint.
const COMMANDS: [&str; 6] =
    ["helm upgrade", "helm install", "kubectl apply", "kubectl create", "helm_release", "argocd app create"];

#[derive(Default)]
pub struct OtherTools {
    /// The words of each of their files, with `*` for each variable.
    words: BTreeMap<PathBuf, BTreeSet<String>>,
}

impl OtherTools {
    /// `followed` has the names of the deployers whose environments are known.
    pub fn read<'a>(
        listing: impl Iterator<Item = &'a PathBuf>,
        files: &CachedTree<'_>,
        followed: &HashSet<String>,
    ) -> OtherTools {
        let mut words = BTreeMap::new();
        for file in listing.filter(|file| may_deploy_something(file, files, followed)) {
            words.insert(file.clone(), words_of(&files.text(file)));
        }
        OtherTools { words }
    }

    pub fn deploys_anything(&self) -> bool {
        !self.words.is_empty()
    }

    /// The files that name a directory, or a pattern that matches it.
    pub fn files_naming(&self, directory: &Path, top: &Path) -> Vec<&PathBuf> {
        let relative = directory.strip_prefix(top).unwrap_or(directory);
        self.words
            .iter()
            .filter(|(_, words)| words.iter().any(|word| names_directory(word, relative)))
            .map(|(file, _)| file)
            .collect()
    }
}

fn may_deploy_something(file: &Path, files: &CachedTree<'_>, followed: &HashSet<String>) -> bool {
    let is_readable = matches!(&*extension(file), "yaml" | "yml" | "gotmpl" | "sh" | "mk" | "tf")
        || matches!(paths::file_name(file), "Makefile" | "Jenkinsfile");
    if !is_readable {
        return false;
    }
    let text = files.text(file);
    let runs_a_command =
        |line: &str| !line.trim_start().starts_with('#') && COMMANDS.iter().any(|command| line.contains(command));
    file.iter().any(|part| part.to_string_lossy().starts_with("helmfile"))
        || split_documents(&text)
            .any(|yaml| yaml.contains("kind: ApplicationSet") && is_unfollowed_deployer(yaml, followed))
        || (COMMANDS.iter().any(|command| text.contains(command)) && text.lines().any(runs_a_command))
}

/// Splits a text into words that can be compared with paths: `./envs/${STAGE}/` becomes `envs/*`.
fn words_of(text: &str) -> BTreeSet<String> {
    // Matches `{{ x }}`, `${{ x }}`, `${x}` and `$x`.
    static VARIABLE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\$?\{\{.*?\}\}|\$\{.*?\}|\$\w+").ok());
    let text = VARIABLE.as_ref().map_or(text.into(), |pattern| pattern.replace_all(text, "*"));
    let words = text.split(|character: char| character.is_whitespace() || "\"',=[]{}".contains(character));
    words.map(|word| word.trim_start_matches(['.', '/']).trim_end_matches('/').to_owned()).collect()
}

fn names_directory(word: &str, directory: &Path) -> bool {
    // A bare `*` or `*/*` would match almost any directory.
    let is_pattern = word.contains('*') && word.contains('/') && word.contains(char::is_alphanumeric);
    if is_pattern {
        WildMatch::new(word).matches(&paths::with_slashes(directory))
    } else {
        !word.is_empty() && directory.ends_with(word)
    }
}
