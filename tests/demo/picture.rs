//! Draws the recorded part of the demo as the README's picture.

use std::fs;

use super::documented::{self, HOW_TO_UPDATE};
use super::screen::{Line, Style};
use super::shell::Failure;

const FILE: &str = "docs/images/demo.svg";

/// Longer lines are wrapped, so that GitHub shows the picture at about its own size.
const COLUMNS: usize = 106;

// In pixels. Common monospace fonts are at most 0.61 times as wide as their size.
const FONT_SIZE: usize = 13;
const COLUMN_WIDTH: usize = 8;
const LINE_HEIGHT: usize = 17;
const BLANK_LINE_HEIGHT: usize = 8;
const MARGIN: usize = 14;

/// Fails unless the committed picture shows these lines. With UPDATE_README set, it rewrites the picture instead.
pub fn check(lines: &[Line]) -> Result<(), Failure> {
    let (path, actual) = (documented::path(FILE), draw(lines));
    if fs::read_to_string(&path).is_ok_and(|committed| documented::matches(&committed, &actual)) {
        Ok(())
    } else if documented::should_update() {
        Ok(fs::write(path, actual)?)
    } else {
        Err(Failure::new(format!("{FILE} does not show this output; {HOW_TO_UPDATE}")))
    }
}

/// The picture has its own dark background, so it is readable on both light and dark pages.
fn draw(lines: &[Line]) -> String {
    let (mut elements, mut y) = (String::new(), 0);
    for Line { style, text } in lines {
        if text.is_empty() {
            y += BLANK_LINE_HEIGHT;
            continue;
        }
        if matches!(style, Style::Bold) && !elements.is_empty() {
            y += LINE_HEIGHT;
        }
        for row in wrap(text) {
            y += LINE_HEIGHT;
            let (attributes, row) = (attributes(*style), escape(&row));
            elements += &format!("<text x=\"{MARGIN}\" y=\"{y}\" {attributes} xml:space=\"preserve\">{row}</text>\n");
        }
    }
    let (width, height) = (COLUMNS * COLUMN_WIDTH + 2 * MARGIN, y + MARGIN);
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}">
<rect width="{width}" height="{height}" rx="8" fill="#1c2128"/>
<g font-family="ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="{FONT_SIZE}">
{elements}</g>
</svg>
"##
    )
}

fn attributes(style: Style) -> &'static str {
    match style {
        Style::Plain => r##"fill="#e6edf3""##,
        Style::Bold => r##"fill="#ffffff" font-weight="bold""##,
        Style::Dim => r##"fill="#9da7b3""##,
        Style::Green => r##"fill="#7ee787""##,
        Style::Red => r##"fill="#ff8f88""##,
        Style::Cyan => r##"fill="#79c0ff""##,
    }
}

/// Breaks a line at spaces, and indents each further row like the demo's output.
fn wrap(text: &str) -> Vec<String> {
    let (mut rows, mut row) = (Vec::new(), String::new());
    for word in text.split_inclusive(' ') {
        if row.chars().count() + word.trim_end().chars().count() > COLUMNS {
            rows.push(std::mem::replace(&mut row, "  ".to_owned()));
        }
        row += word;
    }
    rows.push(row);
    rows
}

fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}
