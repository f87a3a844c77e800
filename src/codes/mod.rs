//! The advice codes and warnings, with their audience and explanation. No IO.
//!
//! `explain`, `--fail-on`, the CRDs, the quiet output and docs/reference/advice.md all come from the one [`table`].

mod row;
mod table;

use std::fmt;
use std::str::FromStr;

pub use self::row::{Audience, Reporter, Weight};
pub use self::table::Code;

pub type Row = row::Row<Code>;

pub fn all() -> impl Iterator<Item = &'static Row> {
    table::ROWS.iter()
}

/// Finds a code as a user may type it.
pub fn find_in_any_case(word: &str) -> Option<&'static Row> {
    all().find(|row| row.name.eq_ignore_ascii_case(word))
}

/// The codes that a policy's `failOn` accepts.
pub fn for_policies() -> Vec<&'static str> {
    all().filter(|row| row.reporter == Reporter::Engine { in_policies: true }).map(|row| row.name).collect()
}

impl Code {
    pub(crate) fn row(self) -> &'static Row {
        &table::ROWS[self as usize]
    }

    /// The code as it appears in status.
    pub fn as_str(self) -> &'static str {
        self.row().name
    }

    /// Whether it is the engine's advice about a schema or a change.
    pub fn is_from_engine(self) -> bool {
        matches!(self.row().reporter, Reporter::Engine { .. })
    }

    /// Whether the advice is informational rather than caused by a change. Only the command line shows it.
    pub fn is_standing(self) -> bool {
        self.row().audience == Audience::Informational
    }

    /// Whether the advice is computed only where a policy or `--fail-on` names it.
    pub(crate) fn is_about_tables(self) -> bool {
        matches!(self, Code::BreaksTable | Code::ColumnWidened)
    }

    /// Whether the command line applies `acknowledge` to it itself, so that no manifest needs the entry.
    pub(crate) fn is_command_line_warning(self) -> bool {
        self != Code::NotChecked && matches!(self.row().reporter, Reporter::CommandLine | Reporter::Both)
    }

    /// Whether it reports a *gap*: the registry differs from the files, although there is nothing to write.
    pub(crate) fn is_about_a_gap(self) -> bool {
        matches!(self, Code::RegistryIgnoredChange | Code::ReferenceBehind | Code::NormalizeIgnored | Code::LevelNotSet)
    }

    /// Whether it says that serializers may not find the latest version.
    pub(crate) fn is_about_lookups(self) -> bool {
        matches!(self, Code::NotNormalized | Code::NotFindable)
    }

    /// Whether it tells a producer what its change does to a consumer.
    pub(crate) fn is_about_consumers(self) -> bool {
        matches!(self, Code::BreaksConsumer | Code::MayBreakConsumer | Code::ConsumerNotChecked)
    }

    /// Whether it stands in for the verdicts on a subject's consumers, and so ends once one is declared.
    pub(crate) fn asks_for_consumers(self) -> bool {
        self == Code::OldReadersLoseField
    }

    /// Whether it is a violation of a policy, or advice on a first version.
    pub(crate) fn is_from_policies(self) -> bool {
        matches!(self, Code::PolicyViolation | Code::EnumWithoutDefault | Code::ModelLeftOpen) || self.is_about_tables()
    }
}

impl fmt::Display for Code {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// An unrecognised advice code.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown advice code {0:?}")]
pub struct UnknownCode(String);

impl FromStr for Code {
    type Err = UnknownCode;

    fn from_str(word: &str) -> Result<Code, UnknownCode> {
        all().find(|row| row.name == word).map(|row| row.code).ok_or_else(|| UnknownCode(word.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first sentence of the meaning, and the links of the rest, which `explain` cannot show.
    fn summary(row: &Row) -> String {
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
    fn each_code_is_found_by_its_name_in_any_case() {
        for row in all() {
            assert_eq!(find_in_any_case(row.name).unwrap().code, row.code);
            assert_eq!(row.code.to_string().parse(), Ok(row.code));
        }
        assert_eq!("Nonsense".parse::<Code>(), Err(UnknownCode("Nonsense".to_owned())));
    }
}
