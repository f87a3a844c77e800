//! What the three commands share: their output, their progress bar and their errors.

use std::fmt::Display;

use indicatif::{ProgressBar, ProgressStyle};
use serde_json::Value;

use crate::backup::contents::Summary;
use crate::cli::output::{self, Format, escape_controls_in_json, message_line};
use crate::gate::progress::progress_bar;
use crate::reconcile::Connection;
use crate::registry::RegistryError;
use crate::registry::archive::versions::ReadError;
use crate::repository::error::CommandError;

/// The number of concurrent requests.
pub const CONCURRENT_REQUESTS: usize = 8;

/// The items of a list that the text output shows. The JSON output has all.
const MAX_ITEMS: usize = 20;

/// Lines of text output. Names and schemas come from a file or a registry, so each line is sanitized.
#[derive(Default)]
pub struct TextReport(String);

impl TextReport {
    pub fn add_line(&mut self, line: impl Display) {
        self.0 += &message_line(&line.to_string());
        self.0.push('\n');
    }

    /// A heading with the number of items, and the first items. Nothing if there are none.
    pub fn add_list<T>(&mut self, heading: &str, items: &[T], show: impl Fn(&mut TextReport, &T)) {
        if items.is_empty() {
            return;
        }
        self.add_line(format_args!("{heading} ({}):", items.len()));
        items.iter().take(MAX_ITEMS).for_each(|item| show(self, item));
        if items.len() > MAX_ITEMS {
            self.add_line(format_args!("  and {} more, which -o json lists", items.len() - MAX_ITEMS));
        }
    }

    pub fn add_items(&mut self, heading: &str, items: &[impl Display]) {
        self.add_list(heading, items, |text, item| text.add_line(format_args!("  {item}")));
    }

    pub fn as_str(&self) -> &str {
        &self.0
    }
}

pub fn print(format: Format, text: &TextReport, json: &Value) -> Result<(), CommandError> {
    match format {
        Format::Human => Ok(output::print(text.as_str())?),
        Format::Json => Ok(output::print(&escape_controls_in_json(&format!("{json:#}\n")))?),
    }
}

pub fn count_with_noun(count: usize, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Such as `3 versions of 2 subjects`.
pub fn count_versions_and_subjects(summary: &Summary) -> String {
    let part = match &summary.only {
        Some(patterns) if !patterns.is_empty() => format!(", only {} and their references", patterns.join(", ")),
        _ => String::new(),
    };
    format!(
        "{} of {}{part}",
        count_with_noun(summary.versions, "version"),
        count_with_noun(summary.subjects, "subject")
    )
}

/// A counter on standard error, if that is a terminal.
pub struct ProgressCounter(ProgressBar);

impl ProgressCounter {
    pub fn new() -> ProgressCounter {
        let style = ProgressStyle::with_template("{spinner} {prefix}: {msg}");
        ProgressCounter(progress_bar("", 0).with_style(style.unwrap_or_else(|_| ProgressStyle::default_spinner())))
    }

    pub fn begin(&self, activity: &'static str) {
        self.0.set_prefix(activity);
    }

    pub fn show(&self, done: usize, total: usize) {
        self.0.set_message(if total == 0 { count_with_noun(done, "version") } else { format!("{done} of {total}") });
    }

    pub fn clear(&self) {
        self.0.finish_and_clear();
    }
}

pub fn read_error(connection: &Connection, error: ReadError) -> CommandError {
    match error {
        ReadError::Registry(RegistryError::SubjectRefused { host, subject, why }) => CommandError::Usage(format!(
            "{host} rejects the subject name {subject} ({why}); --subject selects the other subjects"
        )),
        ReadError::Registry(RegistryError::Forbidden { host, status, message }) => CommandError::Usage(format!(
            "{host} denied access ({status}): {message}; the account must be able to list subjects and contexts, and to \
             read every version, config and mode; --subject selects a part"
        )),
        ReadError::Registry(error) => connection.describe(&error).into(),
        error => CommandError::Usage(error.to_string()),
    }
}
