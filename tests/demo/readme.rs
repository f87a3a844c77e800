//! The kubectl output in README.md matches the real output, except for numbers and times.

use std::collections::HashSet;
use std::fs;
use std::path::Path;

use super::shell::Failure;

/// Returns the console lines of a README.md section that are missing from `printed`. Skips elisions (`…`) and commands (`$`).
pub fn differs_from(heading: &str, printed: &[&str]) -> Result<Vec<String>, Failure> {
    let readme = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("README.md"));
    let readme = readme.map_err(|error| Failure::new(format!("README.md cannot be read: {error}")))?;
    let section = readme.split("\n## ").find(|it| it.starts_with(heading)).unwrap_or_default();
    let shown: Vec<&str> = section.split("```console\n").skip(1).filter_map(|rest| rest.split("```").next()).collect();
    if shown.len() != printed.len() {
        return Err(Failure::new(format!("README.md has {} blocks of console output under {heading:?}", shown.len())));
    }
    let printed: HashSet<String> = printed.iter().flat_map(|text| text.lines()).map(without_numbers).collect();
    let lines = shown.iter().flat_map(|block| block.lines()).filter(|line| *line != "…" && !line.starts_with('$'));
    let others = lines.filter(|line| !printed.contains(&without_numbers(line)));
    Ok(others.map(str::to_owned).collect())
}

/// Times, ids and ages differ from run to run, and with them the widths of columns.
fn without_numbers(line: &str) -> String {
    line.split_whitespace().map(without_number).collect::<Vec<_>>().join(" ")
}

fn without_number(word: &str) -> String {
    let is_age = word.starts_with(|first: char| first.is_ascii_digit())
        && word.chars().all(|it| it.is_ascii_digit() || "smhd".contains(it));
    if is_age {
        return "#".to_owned();
    }
    word.split(|it: char| it.is_ascii_digit()).filter(|part| !part.is_empty()).collect::<Vec<_>>().join("#")
}
