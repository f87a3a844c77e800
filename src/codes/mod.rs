//! The advice codes and warnings, with their audience and explanation. No IO.
//!
//! `explain`, `--fail-on`, the CRDs, the quiet output and docs/reference/advice.md all come from the one [`table`].

mod row;
mod table;

pub use self::row::{Audience, Finding, Reporter};
pub use self::table::*;

pub fn all() -> impl Iterator<Item = &'static Finding> {
    ENGINE_ADVICE.iter().chain(OTHER_FINDINGS)
}

pub fn find(code: &str) -> Option<&'static Finding> {
    all().find(|finding| finding.code == code)
}

/// Finds a code as a user may type it.
pub fn find_in_any_case(code: &str) -> Option<&'static Finding> {
    all().find(|finding| finding.code.eq_ignore_ascii_case(code))
}

/// The codes that a policy's `failOn` accepts.
pub fn for_policies() -> Vec<&'static str> {
    all().filter(|row| row.reporter == Reporter::Engine { in_policies: true }).map(|row| row.code).collect()
}

/// Whether the command line applies `acknowledge` to this code itself, so that no manifest needs the entry.
pub fn is_command_line_warning(code: &str) -> bool {
    code != NOT_CHECKED && find(code).is_some_and(|row| matches!(row.reporter, Reporter::CommandLine | Reporter::Both))
}

impl Code {
    pub(crate) fn finding(self) -> &'static Finding {
        &ENGINE_ADVICE[self as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first sentence of the meaning, and the links of the rest, which `explain` cannot show.
    fn summary(row: &Finding) -> String {
        let (first, rest) = row.meaning.split_at(row.meaning.find(". ").map_or(row.meaning.len(), |end| end + 1));
        let link = regex::Regex::new(r"\[[^\[\]]+\]\([^)]+\)").unwrap();
        let links: Vec<_> = link.find_iter(rest).chain(link.find_iter(row.remedy)).map(|link| link.as_str()).collect();
        if links.is_empty() { first.to_owned() } else { format!("{first} See {}.", links.join(" and ")) }
    }

    /// Replaces the table below a heading.
    fn with_table(page: &str, heading: &str, is_listed: impl Fn(Reporter) -> bool) -> String {
        let section = page.find(&format!("\n## {heading}\n")).unwrap();
        let start = section + page[section..].find("\n|").unwrap() + 1;
        let end = page[start..].find("\n\n").map_or(page.len(), |length| start + length + 1);

        let mut table = "| Code | Meaning |\n|---|---|\n".to_owned();
        for row in all().filter(|row| is_listed(row.reporter)) {
            let note = if row.audience == Audience::Informational { " (only in `compare`)" } else { "" };
            table += &format!("| `{}`{note} | {} |\n", row.code, summary(row));
        }
        [&page[..start], &table, &page[end..]].concat()
    }

    #[test]
    fn reference_page_has_every_row() {
        let path = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference/advice.md");
        let page = std::fs::read_to_string(&path).unwrap();

        let wanted = with_table(&page, "Advice about a schema or a change", |by| matches!(by, Reporter::Engine { .. }));
        let wanted =
            with_table(&wanted, "Advice about a resource", |by| matches!(by, Reporter::Operator | Reporter::Both));
        let wanted = with_table(&wanted, "Warnings of the command line", |by| by == Reporter::CommandLine);

        if std::env::var_os("UPDATE_README").is_some() {
            std::fs::write(&path, &wanted).unwrap();
        } else {
            assert!(page == wanted, "docs/reference/advice.md is outdated; run UPDATE_README=1 cargo test --lib codes");
        }
    }

    #[test]
    fn codes_differ_in_more_than_their_case() {
        for row in all() {
            assert_eq!(find_in_any_case(row.code).unwrap().meaning, row.meaning, "{}", row.code);
        }
    }
}
