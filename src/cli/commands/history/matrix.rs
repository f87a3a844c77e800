//! Compares every pair of versions. No IO.

use serde::Serialize;
use serde_json::{Value, json};

use crate::api::Level;
use crate::cli::output::message_line;
use crate::compat::assess::Versions;
use crate::compat::formats;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::Finding;
use crate::compat::model::impact::Coverage;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::Profile;
use crate::compat::verdicts::Past;
use crate::gate::compare::diff;
use crate::reconcile::history::History;

/// The limit on differences in one cell.
const MAX_DIFFERENCES: usize = 20;

/// The limit on the characters of a date and commit subject.
const MAX_DESCRIPTION: usize = 72;

#[derive(Serialize)]
pub struct Matrix {
    title: String,
    scope: String,
    /// The number of versions, including those that were not compared.
    total: usize,
    rows: Vec<Row>,
    levels: Vec<(Level, String)>,
}

/// One reader, with a cell for each writer.
#[derive(Serialize)]
struct Row {
    number: i64,
    label: String,
    /// The date and subject line of the version's commit.
    description: String,
    cells: Vec<Cell>,
}

#[derive(Serialize)]
struct Cell {
    /// Whether the row's version reads the column's. None if the pair cannot be compared.
    reads: Option<bool>,
    violations: Vec<String>,
    changes: Vec<String>,
}

impl Matrix {
    pub fn new(title: &str, history: &History, descriptions: &[String], total: usize, profile: &Profile) -> Matrix {
        let all = history.parse_all(profile);
        let row = |(at, reader): (usize, &Past)| Row {
            description: descriptions
                .get(at)
                .map(|description| message_line(&description.chars().take(MAX_DESCRIPTION).collect::<String>()))
                .unwrap_or_default(),
            number: reader.version.number(),
            label: history.name(reader.version),
            cells: all.iter().map(|writer| compare_versions(history, reader, writer, profile)).collect(),
        };
        let rows: Vec<_> = all.iter().enumerate().map(row).collect();
        let scope = format!("{} of {total} versions, by the rules of {}", rows.len(), profile.name);
        Matrix {
            title: message_line(title),
            scope,
            total,
            levels: Level::ALL.map(|level| (level, level_result(&rows, total, level).1)).into(),
            rows,
        }
    }

    pub fn to_json(&self) -> Value {
        let version = |row: &Row| {
            let writer = |(cell, writer): (&Cell, &Row)| json!({"version": writer.number, "readable": cell.reads, "violations": cell.violations});
            let writers: Value = row.cells.iter().zip(&self.rows).map(writer).collect();
            json!({"version": row.number, "label": row.label, "description": row.description, "writers": writers})
        };
        let levels = Level::ALL.map(|level| (level.to_string(), level_result(&self.rows, self.total, level).0));
        let versions: Value = self.rows.iter().map(version).collect();
        json!({"total": self.total, "versions": versions, "levels": Value::from_iter(levels)})
    }

    pub fn render_text(&self) -> String {
        let header: String = self.rows.iter().map(|row| format!("{:>4}", row.number)).collect();
        let mut text = format!(
            "{}: {}\n\nCan the reader (row) read data from the writer (column)?\n\n    {header}\n",
            self.title, self.scope
        );
        for row in &self.rows {
            let cells: String = row
                .cells
                .iter()
                .map(|cell| cell.reads.map_or("   ?", |reads| if reads { " yes" } else { "  NO" }))
                .collect();
            text += format!("{:>4}{cells}  {}  {}", row.number, row.label, row.description).trim_end();
            text.push('\n');
        }
        self.levels
            .iter()
            .fold(text + "\n", |text, (level, result)| text + &format!("{:<19}  {result}\n", level.to_string()))
    }
}

fn compare_versions(history: &History, reader: &Past, writer: &Past, profile: &Profile) -> Cell {
    let (old, new) = (reader.version.min(writer.version), reader.version.max(writer.version));
    let direction = if reader.version == new { Direction::Backward } else { Direction::Forward };
    let found = match (&reader.schema, &writer.schema) {
        (Ok(reader), Ok(writer)) => {
            formats::differences(reader, writer, profile, history.policy).map_err(|error| error.to_string())
        }
        (Err(why), _) | (_, Err(why)) => Err(why.to_string()),
    };
    let render = |all: Vec<Finding>| {
        let causes = all.into_iter().filter(|finding| finding.breaks && !finding.is_duplicate()).take(MAX_DIFFERENCES);
        causes
            .map(|cause| {
                message_line(&formats::render_against(
                    &cause.with_coverage(Coverage::Unknown),
                    direction,
                    &history.name(old),
                ))
            })
            .collect()
    };
    let changes = history.stored(new).and_then(|later| {
        diff::diff_since_version(history, old, later.schema_type, &later.text, history.references(new))
    });
    Cell {
        reads: found.as_ref().ok().map(|all| all.iter().all(|finding| !finding.breaks)),
        violations: found.map_or_else(|why| vec![why], render),
        changes: changes.unwrap_or_default(),
    }
}

/// Whether every version would have passed a level, if that is known, and a description.
fn level_result(rows: &[Row], total: usize, level: Level) -> (Option<bool>, String) {
    let pairs = (1..rows.len())
        .flat_map(|new| (if level.is_transitive() { 0 } else { new - 1 }..new).map(move |old| (new, old)));
    let checks = pairs.flat_map(|(new, old)| {
        directions(level)
            .iter()
            .map(move |direction| if *direction == Direction::Backward { (new, old) } else { (old, new) })
    });
    let first = |reads| {
        checks
            .clone()
            .find(|(reader, writer)| rows[*reader].cells[*writer].reads == reads)
            .map(|pair| (rows[pair.0].number, rows[pair.1].number))
    };
    match (first(Some(false)), first(None)) {
        (Some((reader, writer)), _) => (Some(false), format!("violated: {reader} cannot read {writer}")),
        (_, Some((reader, writer))) => (None, format!("unknown: {reader} cannot be compared with {writer}")),
        _ if rows.len() < total && level != Level::None => (
            None,
            format!(
                "unknown: only the last {} of {total} versions were compared (see --last), and they pass",
                rows.len()
            ),
        ),
        _ => (Some(true), "satisfied".to_owned()),
    }
}
