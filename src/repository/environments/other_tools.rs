//! The directories that tools which are not read may deploy: ApplicationSets, helmfile, Terraform and scripts.
//!
//! This is a guess, so it only ever adds a possible environment.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;
use wildmatch::WildMatch;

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
    pub fn read<'a>(listing: impl Iterator<Item = &'a PathBuf>, files: &CachedTree<'_>) -> OtherTools {
        static VARIABLE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\$?\{\{.*?\}\}|\$\{.*?\}|\$\w+").ok());
        let mut words = BTreeMap::new();
        for file in listing.filter(|file| may_deploy_something(file, files)) {
            let text = files.text(file);
            let text = VARIABLE.as_ref().map_or((*text).into(), |pattern| pattern.replace_all(&text, "*"));
            let all = text.split(|character: char| character.is_whitespace() || "\"',=[]{}".contains(character));
            words.insert(
                file.clone(),
                all.map(|word| word.trim_start_matches(['.', '/']).trim_end_matches('/').to_owned()).collect(),
            );
        }
        OtherTools { words }
    }

    pub fn deploys_anything(&self) -> bool {
        !self.words.is_empty()
    }

    /// The files that name a directory, or a pattern that matches it.
    pub fn files_naming(&self, directory: &Path, top: &Path) -> Vec<&PathBuf> {
        let relative = directory.strip_prefix(top).unwrap_or(directory);
        let is_pattern = |word: &str| word.contains('*') && word.contains('/') && word.contains(char::is_alphanumeric);
        let matches = |word: &String| match is_pattern(word) {
            true => WildMatch::new(word).matches(&paths::with_slashes(relative)),
            false => !word.is_empty() && relative.ends_with(word),
        };
        self.words.iter().filter(|(_, words)| words.iter().any(matches)).map(|(file, _)| file).collect()
    }
}

fn may_deploy_something(file: &Path, files: &CachedTree<'_>) -> bool {
    let is_readable = matches!(&*extension(file), "yaml" | "yml" | "gotmpl" | "sh" | "mk" | "tf")
        || matches!(paths::file_name(file), "Makefile" | "Jenkinsfile");
    if !is_readable {
        return false;
    }
    let text = files.text(file);
    let runs_a_command =
        |line: &str| !line.trim_start().starts_with('#') && COMMANDS.iter().any(|command| line.contains(command));
    file.iter().any(|part| part.to_string_lossy().starts_with("helmfile"))
        || text.contains("kind: ApplicationSet")
        || (COMMANDS.iter().any(|command| text.contains(command)) && text.lines().any(runs_a_command))
}
