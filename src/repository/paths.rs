//! Path arithmetic that does not read the file system.

use std::path::{Component, Path, PathBuf};
use std::sync::LazyLock;

static CURRENT: LazyLock<PathBuf> = LazyLock::new(|| std::env::current_dir().unwrap_or_default());

pub fn current_directory() -> &'static Path {
    &CURRENT
}

/// Removes `.` and `..`.
pub fn normalize(path: &Path) -> PathBuf {
    path_clean::clean(path)
}

pub fn absolute(path: &Path) -> PathBuf {
    normalize(&current_directory().join(path))
}

pub fn parent(path: &Path) -> &Path {
    path.parent().unwrap_or(path)
}

pub fn file_name(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

/// A path as subjects, globs and reports have it: with `/` on every system.
pub fn with_slashes(path: &Path) -> String {
    path.to_string_lossy().replace(std::path::MAIN_SEPARATOR, "/")
}

pub fn one_contains_the_other(one: &Path, other: &Path) -> bool {
    one.starts_with(other) || other.starts_with(one)
}

/// The number of leading components that two paths share.
pub fn common_prefix_length(one: &Path, other: &Path) -> usize {
    one.components().zip(other.components()).take_while(|(a, b)| a == b).count()
}

/// An absolute path for messages: relative to the current directory, unless that takes more than three `..`.
pub fn display(path: &Path) -> String {
    // Most paths lie below the current directory, and comparing text is much quicker than comparing components.
    let below = path.to_str().zip(current_directory().to_str()).and_then(|(path, current)| path.strip_prefix(current));
    if let Some(rest) =
        below.and_then(|rest| rest.strip_prefix(std::path::MAIN_SEPARATOR)).filter(|rest| !rest.is_empty())
    {
        return rest.trim_end_matches(std::path::MAIN_SEPARATOR).to_owned();
    }
    let common = common_prefix_length(path, current_directory());
    let steps_up = current_directory().components().count() - common;
    if path.is_relative() || steps_up > 3 || (steps_up > 0 && common <= 1) {
        return path.display().to_string();
    }
    let relative: PathBuf =
        std::iter::repeat_n(Component::ParentDir, steps_up).chain(path.components().skip(common)).collect();
    if relative.as_os_str().is_empty() { ".".to_owned() } else { relative.display().to_string() }
}

pub fn highest_scoring<T, S: Ord>(mut items: Vec<T>, score: impl Fn(&T) -> S) -> Vec<T> {
    if items.len() > 1 {
        let highest = items.iter().map(&score).max();
        items.retain(|item| Some(score(item)) == highest);
    }
    items
}

/// The path as git names it. One that does not exist has no links to follow.
pub fn real(path: &Path) -> PathBuf {
    dunce::canonicalize(path).unwrap_or_else(|_| absolute(path))
}
