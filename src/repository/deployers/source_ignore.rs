//! Finds the files that Flux leaves out of a source's artifact.

use std::path::{Path, PathBuf};

use ignore::gitignore::{Gitignore, GitignoreBuilder};

use super::context::DeployerContext;
use crate::repository::paths;

const FILE_NAME: &str = ".sourceignore";

/// The ignored files below a directory. `spec_ignore` is the source's `spec.ignore`.
pub fn ignored_files(directory: &Path, spec_ignore: &str, context: &DeployerContext<'_>) -> Vec<PathBuf> {
    let top = &context.repository.top;
    let mut files = context.files.files_below(directory);

    let mut folders: Vec<_> = directory.ancestors().skip(1).filter(|folder| folder.starts_with(top)).collect();
    folders.extend(files.iter().filter(|file| file.ends_with(FILE_NAME)).map(|file| paths::parent(file)));
    folders.sort();
    let mut rules = Vec::new();
    for folder in folders {
        rules.extend(rules_in(&context.files.text(&folder.join(FILE_NAME)), folder));
    }
    rules.extend(rules_in(spec_ignore, top));

    files.retain(|file| is_ignored(file, &rules));
    files
}

/// One matcher for each line. An invalid pattern matches nothing.
fn rules_in(text: &str, folder: &Path) -> Vec<Gitignore> {
    text.lines().filter_map(|line| GitignoreBuilder::new(folder).add_line(None, line).ok()?.build().ok()).collect()
}

/// Unlike in git, the last rule that matches the file or any of its folders decides.
fn is_ignored(file: &Path, rules: &[Gitignore]) -> bool {
    let applicable = rules.iter().filter(|rule| file.starts_with(rule.path()));
    let mut results = applicable.map(|rule| rule.matched_path_or_any_parents(file, /* is_dir */ false));
    results.rfind(|result| !result.is_none()).is_some_and(|result| result.is_ignore())
}
