//! Shows the findings of `compare` with excerpts of both texts.

use annotate_snippets::{AnnotationKind, Level};

use super::comparison::ExplainedFinding;
use crate::cli::output::diagnostic::DisplayedDiagnostic;
use crate::cli::output::excerpt::{Excerpt, SourceFile};
use crate::cli::output::{Terminal, message_line};
use crate::compat::advice::{Advice, Loss};
use crate::compat::explain::locate::{Located, Side};
use crate::findings::render;
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::source::LoadedSchema;

/// Lays out diagnostics about two texts.
pub struct ExcerptRenderer {
    terminal: Terminal,
    old: SourceFile,
    new: SourceFile,
    have_references: bool,
}

impl ExcerptRenderer {
    pub fn new(old: &LoadedSchema, new: &LoadedSchema, terminal: Terminal) -> ExcerptRenderer {
        let shown = |source: &LoadedSchema| SourceFile::new(&source.name, source.file_text());
        let have_references = [old, new].iter().any(|source| !source.references().is_empty());
        ExcerptRenderer { terminal, old: shown(old), new: shown(new), have_references }
    }

    pub fn render_difference(&self, level: Level<'_>, reported: &ExplainedFinding) -> String {
        let mut shown = DisplayedDiagnostic::new(level, reported.difference.rule.name(), &reported.message);
        match &reported.place {
            Some(place) => shown.excerpts = self.excerpts(place),
            None if reported.difference.path.is_empty() => {}
            None => shown.notes.push(self.location_outside_excerpt(reported)),
        }
        if let Some(more @ 1..) = reported.difference.places.checked_sub(1) {
            let places = if more == 1 { "1 more location".to_owned() } else { format!("{more} more locations") };
            shown.notes.push(format!("the same subschema is used in {places}"));
        }
        DisplayedDiagnostic { hint: reported.hint.as_deref(), fix: &reported.fix, ..shown }.render(self.terminal)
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
                .excerpt_around(&place.span, self.terminal.width, AnnotationKind::Primary, "only in the old schema")
                .into_iter()
                .collect(),
            Side::New => {
                let before = place.before.as_ref();
                let before = before.and_then(|span| {
                    self.old.excerpt_around(span, self.terminal.width, AnnotationKind::Context, "before")
                });
                let now = self.new.excerpt_around(&place.span, self.terminal.width, AnnotationKind::Primary, "");
                now.into_iter().chain(before).collect()
            }
        }
    }

    pub fn render_loss(&self, loss: &Loss, location: Option<&Location>) -> String {
        let (message, hint) = (render::for_resource(&loss.message), loss.remedy.as_ref().map(render::for_resource));
        let shown = DisplayedDiagnostic::new(Level::ERROR, loss.code.as_str(), &message);
        let mut notes: Vec<_> = location.iter().map(|location| format!("at {location}")).collect();
        notes.push(format!(
            "a Schema accepts it with this entry of spec.acknowledge: {}",
            render::acknowledgement(&loss.acknowledgement())
        ));
        DisplayedDiagnostic { notes, hint: hint.as_deref(), ..shown }.render(self.terminal)
    }

    pub fn render_advice(&self, level: Level<'_>, advice: &Advice, location: Option<&Location>) -> String {
        let (message, hint) = (render::for_resource(&advice.message), advice.remedy.as_ref().map(render::for_resource));
        let shown = DisplayedDiagnostic::new(level, advice.code.as_str(), &message);
        let notes = location.iter().map(|location| format!("at {location}")).collect();
        DisplayedDiagnostic { notes, hint: hint.as_deref(), ..shown }.render(self.terminal)
    }
}
