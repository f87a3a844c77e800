//! Compares output that the docs show with the real output.

use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use regex::Regex;

/// The end of each message about outdated docs.
pub const HOW_TO_UPDATE: &str = "if the change is intended, run `UPDATE_README=1 cargo test --test demo`";

/// An age in the last column of a kubectl table, such as `9s` or `2m5s`. In the picture, a closing tag follows it.
static AGE: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"(?m)  (\d+[smh])+(</text>)?$").expect("a valid pattern"));

/// The absolute path of a file in the repository.
pub fn path(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(file)
}

/// Whether outdated docs are rewritten instead of reported.
pub fn should_update() -> bool {
    std::env::var_os("UPDATE_README").is_some()
}

/// Whether the texts are equal, except for ages.
pub fn matches(documented: &str, actual: &str) -> bool {
    AGE.replace_all(documented, "  AGE") == AGE.replace_all(actual, "  AGE")
}
