//! The project's documentation, as input for tests.

use std::fs;
use std::path::Path;

/// The manifests in README.md and docs/.
pub fn manifests() -> Vec<String> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let docs = fs::read_dir(root.join("docs")).expect("docs/ is readable").flatten().map(|entry| entry.path());
    let pages = docs.filter(|path| path.extension().is_some_and(|it| it == "md")).chain([root.join("README.md")]);
    let text: String = pages.map(|page| fs::read_to_string(page).expect("pages are text")).collect();
    let blocks = text.split("```yaml\n").skip(1).filter(|block| block.starts_with("apiVersion:"));
    blocks.map(|rest| rest.split_once("```").expect("a block ends").0.to_owned()).collect()
}
