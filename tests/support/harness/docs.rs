//! The project's documentation, as input for tests.

use std::fs;
use std::path::Path;

/// The manifests in README.md and the manual. The tutorial has its own test.
pub fn manifests() -> Vec<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let folders = ["docs/guides", "docs/concepts", "docs/reference"].map(|it| fs::read_dir(root.join(it)));
    let pages = folders.into_iter().flatten().flatten().flatten().map(|entry| entry.path());
    let pages = pages.chain([root.join("README.md")]);
    let text: String = pages.map(|page| fs::read_to_string(page).expect("pages are text")).collect();
    let blocks = text.split("```yaml\n").skip(1).filter(|block| block.starts_with("apiVersion:"));
    blocks.map(|rest| rest.split_once("```").expect("a block ends").0.to_owned()).collect()
}
