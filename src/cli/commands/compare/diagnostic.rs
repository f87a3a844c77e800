//! Renders a finding like a compiler diagnostic: title, location, underlined source and hint.

use std::ops::Range;

use annotate_snippets::{Annotation, AnnotationKind, Group, Level, Renderer, Snippet};

use super::comparison::ExplainedFinding;
use crate::cli::output::{Terminal, message_line, replace_control_characters};
use crate::compat::advice::Advice;
use crate::compat::explain::locate::{Located, Side};
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::source::Source;

/// The maximum length of an underline.
const MAX_UNDERLINED: usize = 80;

/// Lays out diagnostics about two texts.
pub struct ExcerptRenderer {
    renderer: Renderer,
    /// The terminal width, in characters.
    width: usize,
    old: SourceFile,
    new: SourceFile,
    have_references: bool,
}

/// A sanitized file for display.
struct SourceFile {
    name: String,
    text: String,
}

impl ExcerptRenderer {
    pub fn new(old: &Source, new: &Source, terminal: Terminal) -> ExcerptRenderer {
        let renderer = if terminal.is_coloured { Renderer::styled().hyperlink(false) } else { Renderer::plain() };
        let shown = |source: &Source| SourceFile {
            name: message_line(&source.name),
            text: replace_control_characters(source.file_text()),
        };
        let have_references = [old, new].iter().any(|source| !source.references().is_empty());
        let (renderer, width) = (renderer.term_width(terminal.width), terminal.width);
        ExcerptRenderer { renderer, width, old: shown(old), new: shown(new), have_references }
    }

    pub fn render_difference(&self, level: Level<'_>, reported: &ExplainedFinding) -> String {
        let mut group =
            Group::with_title(level.primary_title(message_line(&reported.message)).id(reported.difference.rule.name()));
        let parts = reported.place.as_ref().map(|place| self.excerpts(place)).unwrap_or_default();
        group = match &reported.place {
            Some(_) => group.elements(parts.iter().map(Excerpt::snippet)),
            None if reported.difference.path.is_empty() => group,
            None => group.element(Level::NOTE.message(self.location_outside_excerpt(reported))),
        };
        if let Some(more @ 1..) = reported.difference.places.checked_sub(1) {
            let places = if more == 1 { "1 more location".to_owned() } else { format!("{more} more locations") };
            group = group.element(Level::NOTE.message(format!("the same subschema is used in {places}")));
        }
        if let Some(hint) = &reported.hint {
            group = group.element(Level::HELP.message(message_line(hint)));
        }
        parts.iter().fold(self.renderer.render(&[group]), |rendered, part| part.with_corrected_column(rendered))
    }

    fn location_outside_excerpt(&self, reported: &ExplainedFinding) -> String {
        if let Some(location) = &reported.in_reference {
            return format!("at {location}");
        }
        let where_else = if self.have_references { ", in a referenced schema" } else { "" };
        format!("at {}{where_else}", message_line(&reported.difference.path))
    }

    fn excerpts(&self, place: &Located) -> Vec<Excerpt<'_>> {
        match place.side {
            Side::Old => self
                .old
                .excerpt_around(&place.span, self.width, AnnotationKind::Primary, "only in the old schema")
                .into_iter()
                .collect(),
            Side::New => {
                let before = place.before.as_ref();
                let before = before
                    .and_then(|span| self.old.excerpt_around(span, self.width, AnnotationKind::Context, "before"));
                let now = self.new.excerpt_around(&place.span, self.width, AnnotationKind::Primary, "");
                now.into_iter().chain(before).collect()
            }
        }
    }

    pub fn render_advice(&self, level: Level<'_>, advice: &Advice, location: Option<&Location>) -> String {
        let mut group = Group::with_title(level.primary_title(message_line(&advice.message)).id(advice.code.as_str()));
        group = group.elements(location.map(|location| Level::NOTE.message(format!("at {location}"))));
        if let Some(remedy) = &advice.remedy {
            group = group.element(Level::HELP.message(message_line(remedy)));
        }
        self.renderer.render(&[group])
    }
}

/// An excerpt of one line. The renderer's cost grows with its input, so it never gets the whole file.
struct Excerpt<'t> {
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
    /// The span with up to `width` characters of context on each side.
    fn excerpt_around(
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
    fn snippet(&self) -> Snippet<'_, Annotation<'_>> {
        let mut annotation = self.kind.span(self.span.clone());
        if !self.label.is_empty() {
            annotation = annotation.label(self.label);
        }
        Snippet::source(self.text).line_start(self.line).path(self.name).annotation(annotation)
    }

    /// Corrects the column, which the renderer counts from the start of the excerpt.
    fn with_corrected_column(&self, rendered: String) -> String {
        let column = 1 + self.text[..self.span.start].chars().count();
        let place = |column: usize| format!("{}:{}:{column}", self.name, self.line);
        let is_first = self.kind == AnnotationKind::Primary;
        let found = if is_first { rendered.find(&place(column)) } else { rendered.rfind(&place(column)) };
        match found.filter(|_| self.skipped > 0) {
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
