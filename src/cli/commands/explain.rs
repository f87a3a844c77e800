//! `explain`: prints the manual's entry for a rule, advice code or reason, or its guide to levels.

use std::collections::BTreeSet;

use wildmatch::WildMatch;

use crate::api::Level;
use crate::cli::output::{Terminal, message_line, wrap};
use crate::codes::{self, Reporter};
use crate::repository::error::CommandError;
use crate::repository::formats::validate::did_you_mean;

const REASONS: &str = include_str!("../../../docs/reference/reasons.md");
const RULES: &str = include_str!("../../../docs/reference/compatibility-rules.md");
const POLICIES: &str = include_str!("../../../docs/reference/policies.md");
const PAGES: [&str; 3] = [REASONS, RULES, POLICIES];

/// Lists everything that can be explained.
pub fn list_codes() -> String {
    let mut text = "Usage: schema-registrar explain CODE\n\nTopics:\n  levels, policies\n".to_owned();
    for (title, codes) in codes_by_section() {
        let lines = wrap(&Vec::from_iter(codes).join(", "), Terminal::of_standard_output().width, "  ", "  ");
        text += &format!("\n{title}:\n{lines}\n");
    }
    text
}

fn codes_by_section() -> [(&'static str, BTreeSet<&'static str>); 5] {
    let (warnings, advice) = codes::all().partition::<Vec<_>, _>(|row| row.reporter == Reporter::CommandLine);
    let on_page = |page| table_rows(page).iter().flat_map(Row::codes).collect();
    [
        ("Advice", advice.iter().map(|row| row.name).collect()),
        ("Warnings of the command line", warnings.iter().map(|row| row.name).collect()),
        ("Reasons", on_page(REASONS)),
        ("Compatibility rules", on_page(RULES)),
        ("Policies", on_page(POLICIES)),
    ]
}

pub fn explain_code(code: &str) -> Result<String, CommandError> {
    if code.eq_ignore_ascii_case("levels") || code.parse::<Level>().is_ok() {
        let section = RULES.split("\n## ").find_map(|part| part.strip_prefix("Levels\n\n"));
        return Ok(plain_text(section.unwrap_or_default()).replace('*', ""));
    }
    if ["policies", "policy", "require", "exceptions"].iter().any(|word| word.eq_ignore_ascii_case(code)) {
        return Ok(POLICIES.split("```").nth(1).unwrap_or_default().trim_start_matches("yaml\n").to_owned()
            + "\nEach rule has its own entry, such as: schema-registrar explain fieldNames\n");
    }
    let Some(explanation) = Explanation::for_code(code) else {
        return Err(CommandError::Usage(format!(
            "{code:?} is not a rule, an advice code, a reason, \"levels\" or \"policies\"{}",
            did_you_mean(code, codes_by_section().into_iter().flat_map(|(_, codes)| codes))
        )));
    };
    let terminal = Terminal::of_standard_output();
    let lines: Vec<_> = explanation.lines().map(|line| terminal.paragraph(&line, "  ")).collect();
    Ok(format!("{}\n{}\n", message_line(code), lines.join("\n")))
}

/// The manual's entry for a code: the title of each column in lower case, and its text.
pub struct Explanation(Vec<(String, String)>);

impl Explanation {
    pub fn for_code(code: &str) -> Option<Explanation> {
        if let Some(row) = codes::find_in_any_case(code) {
            let mut parts = vec![("meaning".to_owned(), plain_text(row.meaning))];
            parts.extend(row.example.map(|example| ("for example".to_owned(), example.to_owned())));
            parts.push(("what to do".to_owned(), plain_text(row.remedy)));
            return Some(Explanation(parts));
        }
        let row = PAGES
            .into_iter()
            .flat_map(table_rows)
            .find(|row| row.codes().any(|pattern| WildMatch::new_case_insensitive(pattern).matches(code)))?;
        let parts = row.header.iter().zip(&row.cells).skip(1).filter(|(_, cell)| !cell.is_empty());
        Some(Explanation(parts.map(|(title, cell)| (title.to_lowercase(), plain_text(cell))).collect()))
    }

    /// What the code means.
    pub fn meaning(&self) -> Option<&str> {
        self.0.first().map(|(_, text)| text.as_str())
    }

    /// One line for each column. The first says what the code means, and a later one what to do.
    pub fn lines(&self) -> impl Iterator<Item = String> {
        self.0.iter().map(|(title, cell)| format!("{title}: {cell}"))
    }
}

/// A row of a table in the manual, with the table's header.
struct Row {
    header: Vec<&'static str>,
    cells: Vec<&'static str>,
}

impl Row {
    /// The words between backticks in the first cell. Outside the table of policy rules, a code starts with a capital
    /// or `*`.
    fn codes(&self) -> impl Iterator<Item = &'static str> {
        self.cells[0].split('`').skip(1).step_by(2).filter(|word| {
            self.header[0] == "Policy rule" || word.starts_with(|c: char| c.is_ascii_uppercase() || c == '*')
        })
    }
}

fn table_rows(page: &'static str) -> Vec<Row> {
    let cells = |line: &'static str| line.trim_matches('|').split(" |").map(str::trim).collect();
    let tables =
        page.split("\n\n").filter(|paragraph| paragraph.starts_with('|')).filter_map(|table| table.split_once('\n'));
    tables
        .flat_map(|(header, rest)| rest.lines().map(move |line| Row { header: cells(header), cells: cells(line) }))
        .collect()
}

/// Removes code marks and the targets of links.
fn plain_text(markdown: &str) -> String {
    let (mut text, mut rest) = (String::new(), markdown);
    while let Some((before, after)) = rest.split_once("](")
        && let Some(((lead, label), (_, next))) = before.rsplit_once('[').zip(after.split_once(')'))
    {
        text.extend([lead, label]);
        rest = next;
    }
    (text + rest).replace('`', "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_advice_code_and_policy_rule_is_explained() {
        for code in codes::all()
            .map(|row| row.name)
            .chain(crate::api::RULE_FIELDS.into_iter().filter(|field| *field != "require"))
            .chain(crate::api::Requirement::ALL.map(crate::api::Requirement::as_str))
        {
            assert!(explain_code(code).unwrap().contains("what to do: "), "{code}");
        }
    }

    #[rstest::rstest]
    #[case::links("see [levels](../a.md#b) and [`x`](c.md).", "see levels and x.")]
    #[case::brackets("use `[\"null\", \"int\"]` (a [union](a.md))", "use [\"null\", \"int\"] (a union)")]
    fn only_the_text_of_a_link_is_printed(#[case] markdown: &str, #[case] expected: &str) {
        assert_eq!(plain_text(markdown), expected);
    }
}
