//! Renders a finding like a compiler diagnostic: title, location, underlined source, hint and fix.

use annotate_snippets::renderer::{AnsiColor, Style};
use annotate_snippets::{Group, Level, Origin, Renderer};

use super::excerpt::Excerpt;
use super::{Terminal, message_line, wrap};
use crate::repository::formats::pinpoint::Location;

/// The columns that the line numbers and `= help: ` take.
const HELP_INDENT: usize = 13;

pub struct DisplayedDiagnostic<'a> {
    pub level: Level<'a>,
    pub code: &'a str,
    pub message: &'a str,
    /// Shown if there is no excerpt.
    pub location: Option<&'a Location>,
    pub excerpts: Vec<Excerpt<'a>>,
    pub notes: Vec<String>,
    pub hint: Option<&'a str>,
    /// The hint as lines of a diff.
    pub fix: &'a [String],
}

impl<'a> DisplayedDiagnostic<'a> {
    pub fn new(level: Level<'a>, code: &'a str, message: &'a str) -> DisplayedDiagnostic<'a> {
        DisplayedDiagnostic {
            level,
            code,
            message,
            location: None,
            excerpts: Vec::new(),
            notes: Vec::new(),
            hint: None,
            fix: &[],
        }
    }

    pub fn render(&self, terminal: Terminal) -> String {
        let title =
            Group::with_title(self.level.clone().primary_title(message_line(self.message)).id(message_line(self.code)));
        let title = terminal.paragraph(&renderer(terminal).render(&[title]), "");
        [title].into_iter().chain(self.details(terminal, /* has_location */ true)).collect::<Vec<_>>().join("\n")
    }

    /// The lines below the title.
    pub fn details(&self, terminal: Terminal, has_location: bool) -> Vec<String> {
        let fitted = |text: &str| match terminal.is_interactive {
            true => wrap(&message_line(text), terminal.width - HELP_INDENT, "", ""),
            false => message_line(text),
        };
        let origin = match self.location {
            Some(Location { file, position }) if has_location && self.excerpts.is_empty() => {
                Some(Origin::path(message_line(file)).line(position.line).char_column(position.column))
            }
            _ => None,
        };
        let help = self
            .hint
            .map(|hint| self.fix.iter().fold(fitted(hint), |text, line| text + "\n" + &diff_line(line, terminal)));
        // The title only makes the renderer lay out the rest below one.
        let group = Group::with_title(self.level.clone().primary_title(""))
            .elements(origin)
            .elements(self.excerpts.iter().map(|excerpt| excerpt.snippet(has_location)))
            .elements(self.notes.iter().map(|note| Level::NOTE.message(fitted(note))))
            .elements(help.map(|help| Level::HELP.message(help)));
        let rendered = renderer(terminal).render(&[group]);
        let corrected = self.excerpts.iter().fold(rendered, |text, excerpt| excerpt.with_corrected_column(text));
        corrected.lines().skip(1).map(str::to_owned).collect()
    }
}

fn renderer(terminal: Terminal) -> Renderer {
    let renderer = if terminal.is_coloured { Renderer::styled().hyperlink(false) } else { Renderer::plain() };
    renderer.term_width(terminal.width)
}

/// Colours a line by its first character.
pub fn diff_line(line: &str, terminal: Terminal) -> String {
    let style = match line.chars().next() {
        Some('+') => AnsiColor::Green.on_default(),
        Some('-') => AnsiColor::Red.on_default(),
        Some('~') => AnsiColor::Yellow.on_default(),
        _ => Style::new(),
    };
    terminal.paint(style, &message_line(line))
}
