//! The directories that tools which are not read may deploy: ApplicationSets, helmfile, Terraform and scripts.
//!
//! This is a guess, so it only ever adds a possible environment.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;
use wildmatch::WildMatch;

use crate::cli::repository::formats::source::extension;
use crate::cli::repository::paths;
use crate::cli::repository::renderers::cached_tree::CachedTree;

/// The commands that deploy, as opposed to those that only render or lint.
const COMMANDS: [&str; 6] =
    ["helm upgrade", "helm install", "kubectl apply", "kubectl create", "helm_release", "argocd app create"];

pub struct OtherTools {
    /// The words of their files, with `*` for each variable.
    words: BTreeSet<String>,
}

impl OtherTools {
    pub fn read<'a>(listing: impl Iterator<Item = &'a PathBuf>, files: &CachedTree<'_>) -> OtherTools {
        static VARIABLE: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\$?\{\{.*?\}\}|\$\{.*?\}|\$\w+").ok());
        let mut words = BTreeSet::new();
        for file in listing.filter(|file| may_deploy_something(file, files)) {
            let text = files.text(file);
            let text = VARIABLE.as_ref().map_or((*text).into(), |pattern| pattern.replace_all(&text, "*"));
            let all = text.split(|character: char| character.is_whitespace() || "\"',=[]{}".contains(character));
            words.extend(all.map(|word| word.trim_start_matches(['.', '/']).trim_end_matches('/').to_owned()));
        }
        OtherTools { words }
    }

    pub fn deploys_anything(&self) -> bool {
        !self.words.is_empty()
    }

    /// Whether one of them names a directory, or a pattern that matches it.
    pub fn may_deploy(&self, directory: &Path, top: &Path) -> bool {
        let relative = directory.strip_prefix(top).unwrap_or(directory);
        let is_pattern = |word: &str| word.contains('*') && word.contains('/') && word.contains(char::is_alphanumeric);
        self.words.iter().filter(|word| !word.is_empty()).any(|word| match is_pattern(word) {
            true => WildMatch::new(word).matches(&relative.to_string_lossy()),
            false => relative.ends_with(word),
        })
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
