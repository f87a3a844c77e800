//! Cuts the line that a finding points to out of a file.

use std::ops::Range;

use annotate_snippets::{Annotation, AnnotationKind, Snippet};

use super::{message_line, replace_control_characters};
use crate::repository::formats::position::{LineIndex, Position};

/// The maximum length of an underline.
const MAX_UNDERLINED: usize = 80;

/// A sanitized file for display.
pub struct SourceFile {
    name: String,
    text: String,
}

/// An excerpt of one line. The renderer's cost grows with its input, so it never gets the whole file.
pub struct Excerpt<'t> {
    name: &'t str,
    text: &'t str,
    /// The line number, starting at 1.
    line: usize,
    /// The number of characters in the line before the excerpt.
    skipped: usize,
    /// The bytes to underline, relative to the excerpt.
    span: Range<usize>,
    kind: AnnotationKind,
    label: &'static str,
}

impl SourceFile {
    pub fn new(name: &str, text: &str) -> SourceFile {
        SourceFile { name: message_line(name), text: replace_control_characters(text) }
    }

    /// Marks the element that starts at a position.
    pub fn excerpt_at(&self, position: Position, width: usize) -> Option<Excerpt<'_>> {
        let start = LineIndex::of(&self.text).offset_of(position)?;
        let rest = self.text.get(start..)?.lines().next()?;
        // The start of a YAML block stands for a place that the text no longer has.
        let value = rest.split_once(": ").map_or(rest, |(_, value)| value);
        let starts_block = matches!(value.trim_end_matches(['-', '+', ' ']), "|" | ">");
        // Such a line may hold other resources, including a Secret.
        let is_whole_manifest = [self.text[..start].rsplit('\n').next()?, rest].concat().contains("apiVersion");
        if starts_block || is_whole_manifest {
            return None;
        }
        self.excerpt_around(&(start..start + length_of_element(rest)), width, AnnotationKind::Primary, "")
    }

    /// The span with up to `width` characters of context on each side.
    pub fn excerpt_around(
        &self,
        span: &Range<usize>,
        width: usize,
        kind: AnnotationKind,
        label: &'static str,
    ) -> Option<Excerpt<'_>> {
        let span = clip_span(&self.text, span);
        let (before, after) = (self.text.get(..span.start)?, self.text.get(span.end..)?);
        let line_start = before.rfind('\n').map_or(0, |at| at + 1);
        let start = before[line_start..].char_indices().rev().take(width).last().map_or(0, |(at, _)| at) + line_start;
        let is_end = |(count, (_, character)): &(usize, (usize, char))| *count == width || *character == '\n';
        let length = after.char_indices().enumerate().find(is_end).map_or(after.len(), |(_, (at, _))| at);
        Some(Excerpt {
            name: &self.name,
            text: self.text[start..span.end + length].trim_end_matches('\r'),
            line: 1 + before.matches('\n').count(),
            skipped: self.text[line_start..start].chars().count(),
            span: span.start - start..span.end - start,
            kind,
            label,
        })
    }
}

impl Excerpt<'_> {
    pub fn snippet(&self, has_path: bool) -> Snippet<'_, Annotation<'_>> {
        let mut annotation = self.kind.span(self.span.clone());
        if !self.label.is_empty() {
            annotation = annotation.label(self.label);
        }
        Snippet::source(self.text).line_start(self.line).path(has_path.then_some(self.name)).annotation(annotation)
    }

    /// Corrects the column, which the renderer counts from the start of the excerpt.
    pub fn with_corrected_column(&self, rendered: String) -> String {
        if self.skipped == 0 {
            return rendered;
        }
        let column = 1 + self.text[..self.span.start].chars().count();
        let place = |column: usize| format!("{}:{}:{column}", self.name, self.line);
        let is_first = self.kind == AnnotationKind::Primary;
        let found = if is_first { rendered.find(&place(column)) } else { rendered.rfind(&place(column)) };
        match found {
            Some(at) => {
                let rest = &rendered[at + place(column).len()..];
                [&rendered[..at], &place(self.skipped + column), rest].concat()
            }
            None => rendered,
        }
    }
}

/// Shortens a span to its first line and to `MAX_UNDERLINED` characters.
fn clip_span(text: &str, span: &Range<usize>) -> Range<usize> {
    let part = text.get(span.clone()).unwrap_or_default();
    let line = part.lines().next().unwrap_or_default().trim_end();
    let end = line.char_indices().nth(MAX_UNDERLINED).map_or(line.len(), |(at, _)| at);
    span.start..span.start + end
}

/// The length of the value, member or statement that a text starts with.
fn length_of_element(text: &str) -> usize {
    let mut depth = 0;
    for (at, character) in text.char_indices() {
        match character {
            '{' | '[' => depth += 1,
            '}' | ']' | ',' | ';' if depth == 0 => return at,
            '}' | ']' => depth -= 1,
            _ => {}
        }
    }
    text.len()
}
