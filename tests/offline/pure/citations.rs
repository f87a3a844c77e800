//! Every page and source file that the docs and comments name exists in the repository.

use std::path::Path;

use super::repository::{ROOT, texts};

#[test]
fn cited_files_exist() {
    let root = Path::new(ROOT);
    let all = ["src", "tests", "benches", "docs", "README.md", "CONTRIBUTING.md"].map(texts).concat();
    let (mut cited, mut missing) = (0, Vec::new());
    for (file, text) in all.iter().filter(|(file, _)| file.extension().is_some_and(|it| it == "rs" || it == "md")) {
        let is_page = file.extension().is_some_and(|it| it == "md");
        let prose = text.lines().filter(|line| is_page || line.trim_start().starts_with("//"));
        for word in prose.flat_map(|line| line.split(|c: char| !c.is_alphanumeric() && !"/._-".contains(c))) {
            let word = word.trim_end_matches('.');
            if word.ends_with(".md") || ["src/", "tests/", "docs/"].iter().any(|it| word.starts_with(it)) {
                cited += 1;
                // The table's comments become the advice page.
                let shown_in =
                    if file.ends_with("codes/table.rs") { Path::new("docs/reference/advice.md") } else { file };
                if !root.join(word).exists() && !root.join(shown_in).with_file_name(word).exists() {
                    missing.push(format!("{}: {word}", file.display()));
                }
            }
        }
    }
    assert!(cited > 50, "only {cited} citations were found");
    assert!(missing.is_empty(), "{missing:#?}");
}
