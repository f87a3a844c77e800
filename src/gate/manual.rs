//! Reads the codes of warnings from the manual's tables, which are their one complete list.

use crate::repository::formats::validate::did_you_mean;

pub const WARNINGS: [&str; 2] =
    [include_str!("../../docs/reference/advice.md"), include_str!("../../docs/reference/check.md")];

/// A table row whose first cell names codes, with the table's header.
pub struct Row {
    pub header: Vec<&'static str>,
    pub cells: Vec<&'static str>,
}

impl Row {
    /// Yields the codes, which are the words between backticks in the first cell. Outside the table of policy rules, a
    /// code starts with a capital or `*`.
    pub fn codes(&self) -> impl Iterator<Item = &'static str> {
        self.cells[0].split('`').skip(1).step_by(2).filter(|word| {
            self.header[0] == "Policy rule" || word.starts_with(|c: char| c.is_ascii_uppercase() || c == '*')
        })
    }
}

/// Parses the rows of all Markdown tables in `pages`.
pub fn documentation_rows(pages: &[&'static str]) -> Vec<Row> {
    let cells = |line: &'static str| line.trim_matches('|').split(" |").map(str::trim).collect();
    let tables = pages
        .iter()
        .flat_map(|page| page.split("\n\n"))
        .filter(|paragraph| paragraph.starts_with('|'))
        .filter_map(|table| table.split_once('\n'));
    tables
        .flat_map(|(header, rest)| rest.lines().map(move |line| Row { header: cells(header), cells: cells(line) }))
        .collect()
}

/// Looks up a warning's code in any letter case, and returns the manual's spelling.
pub fn canonical_warning_code(word: &str) -> Result<&'static str, String> {
    let all: Vec<_> = documentation_rows(&WARNINGS).iter().flat_map(Row::codes).collect();
    let found = all.iter().find(|known| known.eq_ignore_ascii_case(word)).copied();
    found.ok_or_else(|| {
        format!(
            "expected error, advice, or the code of a warning{}",
            did_you_mean(word, all.iter().chain(&["error", "advice"]))
        )
    })
}
