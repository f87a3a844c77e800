//! The project's documentation, as input for tests.

use std::fs;
use std::path::Path;

/// The YAML blocks of README.md and the guides that start with `apiVersion:`. Tests apply them to real servers.
///
/// A block that starts with a comment is only validated, by `tests/offline/pure/docs.rs`. The tutorial has its own test.
pub fn manifests() -> Vec<String> {
    let root = Path::new(crate::ROOT);
    let guides = fs::read_dir(root.join("docs/guides")).expect("the guides are readable").flatten();
    let pages = guides.map(|entry| entry.path()).chain([root.join("README.md")]);
    let text: String = pages.map(|page| fs::read_to_string(page).expect("pages are text")).collect();
    let blocks = text.split("```yaml\n").skip(1).filter(|block| block.starts_with("apiVersion:"));
    blocks.map(|rest| rest.split_once("```").expect("a block ends").0.to_owned()).collect()
}
