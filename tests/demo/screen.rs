//! Prints the demo's headings, commands, output and checks, and records some of them for the README's picture.

use std::cell::{Cell, RefCell};
use std::fmt::Display;
use std::io::IsTerminal;

/// Writes to stdout and counts steps and checks.
#[derive(Debug)]
pub struct Screen {
    colour: bool,
    steps: Cell<usize>,
    checks: Cell<usize>,
    is_recording: Cell<bool>,
    recording: RefCell<Vec<Line>>,
}

/// A printed line, with its indentation.
#[derive(Debug, Clone)]
pub struct Line {
    pub style: Style,
    pub text: String,
}

#[derive(Debug, Clone, Copy)]
pub enum Style {
    Plain,
    Bold,
    Dim,
    Green,
    Red,
    Cyan,
}

impl Screen {
    /// Uses colour if stdout is a colour terminal and NO_COLOR is unset.
    pub fn new() -> Self {
        let unset = |name: &str| std::env::var_os(name).is_none_or(|value| value.is_empty());
        let dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
        Self {
            colour: std::io::stdout().is_terminal() && unset("NO_COLOR") && !dumb,
            steps: Cell::new(0),
            checks: Cell::new(0),
            is_recording: Cell::new(false),
            recording: RefCell::default(),
        }
    }

    pub fn title(&self, text: &str) {
        self.blank_line();
        self.print(Style::Bold, text);
    }

    /// Prints a step's number and name, and a line that describes it.
    pub fn step(&self, name: &str, description: &str) {
        self.steps.set(self.steps.get() + 1);
        self.title(&format!("{}. {name}", self.steps.get()));
        self.note(description);
    }

    pub fn note(&self, text: &str) {
        self.print(Style::Dim, &format!("  {text}"));
    }

    pub fn command(&self, line: &str) {
        self.blank_line();
        self.print(Style::Cyan, &format!("  $ {line}"));
    }

    pub fn output(&self, text: &str) {
        text.trim_end().lines().for_each(|line| self.line(line));
    }

    pub fn line(&self, text: &str) {
        self.print(Style::Plain, format!("  {text}").trim_end());
    }

    /// Prints the lines that an edit removed from a file and added to it.
    pub fn diff(&self, file: &str, removed: &[String], added: &[String]) {
        self.blank_line();
        self.note(file);
        removed.iter().for_each(|line| self.print(Style::Red, &format!("  -{line}")));
        added.iter().for_each(|line| self.print(Style::Green, &format!("  +{line}")));
    }

    /// Prints a check that passed.
    pub fn checked(&self, claim: &str) {
        self.checks.set(self.checks.get() + 1);
        self.line(&format!("{} {claim}", self.styled(Style::Green, "✓")));
    }

    pub fn blank_line(&self) {
        self.print(Style::Plain, "");
    }

    /// Prints a failure of the current step.
    pub fn failed(&self, failure: impl Display) {
        self.blank_line();
        self.line(&format!("{} step {}: {failure}", self.styled(Style::Red, "✗"), self.steps.get()));
    }

    pub fn steps(&self) -> usize {
        self.steps.get()
    }

    pub fn checks(&self) -> usize {
        self.checks.get()
    }

    /// Adds the following lines to the README's picture.
    pub fn start_recording(&self) {
        self.is_recording.set(true);
    }

    pub fn stop_recording(&self) {
        self.is_recording.set(false);
    }

    /// All recorded lines.
    pub fn recording(&self) -> Vec<Line> {
        self.recording.borrow().clone()
    }

    fn print(&self, style: Style, text: &str) {
        println!("{}", self.styled(style, text));
        if self.is_recording.get() {
            self.recording.borrow_mut().push(Line { style, text: text.to_owned() });
        }
    }

    fn styled(&self, style: Style, text: &str) -> String {
        let code = match style {
            Style::Plain => return text.to_owned(),
            Style::Bold => 1,
            Style::Dim => 2,
            Style::Red => 31,
            Style::Green => 32,
            Style::Cyan => 36,
        };
        if self.colour { format!("\x1b[{code}m{text}\x1b[0m") } else { text.to_owned() }
    }
}
