//! Every page and source file that the docs and comments name exists in the repository.

use std::fs;
use std::path::{Path, PathBuf};

fn files(path: PathBuf) -> Vec<PathBuf> {
    match fs::read_dir(&path) {
        Ok(entries) => entries.flat_map(|entry| files(entry.expect("a readable entry").path())).collect(),
        Err(_) => vec![path],
    }
}

#[test]
fn cited_files_exist() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let all =
        ["src", "tests", "benches", "docs", "README.md", "CONTRIBUTING.md"].map(|it| files(root.join(it))).concat();
    let (mut cited, mut missing) = (0, Vec::new());
    for file in all.iter().filter(|it| it.extension().is_some_and(|it| it == "rs" || it == "md")) {
        let is_page = file.extension().is_some_and(|it| it == "md");
        let text = fs::read_to_string(file).expect("a text file");
        let prose = text.lines().filter(|line| is_page || line.trim_start().starts_with("//"));
        for word in prose.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && !"/._-".contains(c))) {
            let word = word.trim_end_matches('.');
            if word.ends_with(".md") || ["src/", "tests/", "docs/"].iter().any(|it| word.starts_with(it)) {
                cited += 1;
                if !root.join(word).exists() && !file.with_file_name(word).exists() {
                    missing.push(format!("{}: {word}", file.display()));
                }
            }
        }
    }
    assert!(cited > 50, "only {cited} citations were found");
    assert!(missing.is_empty(), "{missing:#?}");
}
