//! Adds locations, the structural diff and counterexamples to the engine's result.

use std::rc::Rc;

use super::diff;
use crate::api::{AdviceStatus, Level, Reason, SchemaType};
use crate::compat::advice::Code;
use crate::compat::assess::Versions;
use crate::compat::explain::locate::{Side, locate_all};
use crate::compat::formats;
use crate::compat::model::direction::Direction;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{CONFLUENT_7_9, CONFLUENT_8_3};
use crate::compat::source::path::offset_of_path;
use crate::gate::counterexample::{DecodingSide, SearchBudget};
use crate::gate::report::{Action, Diagnostic, Entry, Severity};
use crate::reconcile::history::references::borrowed;
use crate::reconcile::schema::evaluate::Work;
use crate::reconcile::schema::observed::Explained;
use crate::repository::formats::pinpoint::Location;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::resource::Resource;
use crate::schema::Version;

/// The limit on violations of one resource.
const MAX_LISTED: usize = 50;

pub struct EntryDetails<'a> {
    pub catalog: &'a Catalog,
    pub resource: &'a Rc<Resource>,
    pub work: Option<&'a Work>,
    pub entry: &'a mut Entry,
    pub searches: &'a mut SearchBudget,
}

/// The location of a byte of a Schema's text, or else of the field that holds it.
pub fn location_in_text(catalog: &Catalog, resource: &Resource, offset: Option<usize>) -> Location {
    let (holder, pointer) = catalog.text_holder(resource);
    offset.map_or_else(
        || holder.document.locate_field(&pointer),
        |offset| holder.document.locate_within(&pointer, offset),
    )
}

/// The location for an error with this reason.
pub fn location_of_reason(catalog: &Catalog, resource: &Rc<Resource>, reason: &str) -> Location {
    let is_about_references = [Reason::ReferenceNotFound, Reason::ReferenceCycle, Reason::DependencyNotReady]
        .iter()
        .any(|known| known.as_str() == reason);
    if is_about_references {
        resource.document.locate_field("/spec/references")
    } else {
        let snapshot = resource.text_and_references().and_then(|body| catalog.snapshot(resource, body).ok());
        location_in_text(
            catalog,
            resource,
            snapshot.and_then(|snapshot| super::invalid::find_first_error(&snapshot, &CONFLUENT_8_3, true)?.offset),
        )
    }
}

impl EntryDetails<'_> {
    pub fn add_changes(&mut self) {
        self.entry.changes = self.work.and_then(diff_lines).unwrap_or_default();
    }

    /// Like [`add_changes`](Self::add_changes), with canonical forms that are already known.
    pub fn add_changes_between(&mut self, old: &Snapshot, new: &Snapshot) {
        let Some((old_form, new_form)) = old.canonical_form().zip(new.canonical_form()) else { return };
        let old = diff::Side { form: &old_form, references: &old.references };
        let new = diff::Side { form: &new_form, references: &new.references };
        self.entry.changes = diff::diff_between(&old, &new).unwrap_or_default();
    }

    pub fn add_violations(&mut self, all: Vec<Explained>) {
        let mut shown = Vec::new();
        self.entry.is_incompatible = true;
        if all.len() > MAX_LISTED {
            self.entry.summary += &format!(" (the first {MAX_LISTED} of {} violations)", all.len());
        }
        for violation in all.into_iter().take(MAX_LISTED) {
            let found = self.work.and_then(|work| locate_violation(work, &violation));
            if let Some((direction, _)) = found.filter(|(direction, _)| !shown.contains(direction))
                && let Some((old, new)) = self.decoding_sides(violation.version)
            {
                shown.push(direction);
                self.entry.counterexamples.extend(self.searches.find_undecodable_record(&old, &new, direction));
            }
            let (Explained { rule, message, hint, .. }, location) =
                (violation, location_in_text(self.catalog, self.resource, found.and_then(|(_, offset)| offset)));
            self.entry.action = Action::Rejected;
            let code = rule.unwrap_or_else(|| Reason::Incompatible.to_string());
            self.entry.findings.push(Diagnostic {
                severity: Severity::Error,
                hint,
                ..Diagnostic::warning(code, message, location)
            });
        }
    }

    pub fn add_advice(&mut self, all: Vec<AdviceStatus>) {
        self.entry.is_union = self.work.is_some_and(|work| work.text.trim_start().starts_with('['));
        if all.iter().any(|advice| advice.code == Code::RenameWithoutAlias.as_str())
            && let Some((old, new)) = self.decoding_sides(None)
        {
            self.entry.counterexamples.extend(self.searches.find_lost_value(&old, &new));
        }
        for AdviceStatus { code, message, path } in all.into_iter().take(MAX_LISTED) {
            let offset = self.resource.schema().and_then(|schema| {
                offset_of_path(schema.spec.schema_type, &self.catalog.schema_text(self.resource, schema).ok()?, &path?)
            });
            let location = location_in_text(self.catalog, self.resource, offset);
            self.entry.warn(&code, message, location);
        }
    }

    /// The given or latest version and the candidate, if both are Avro.
    fn decoding_sides(&self, version: Option<Version>) -> Option<(DecodingSide, DecodingSide)> {
        let work = self.work.filter(|work| work.schema_type == SchemaType::Avro)?;
        let old = work
            .history
            .stored(version.or(work.history.numbers().pop())?)
            .filter(|stored| stored.schema_type == SchemaType::Avro)?;
        let old = DecodingSide::new(
            &work.history.name(old.version),
            &old.text,
            &borrowed(work.history.references(old.version)),
        );
        Some((old, DecodingSide::new("this schema", &work.text, &borrowed(&work.references))))
    }
}

/// The direction of a violation, and its offset in the candidate.
fn locate_violation(work: &Work, violation: &Explained) -> Option<(Direction, Option<usize>)> {
    let (version, profile) =
        (violation.version?, if work.profile.judges(work.schema_type) { work.profile } else { &CONFLUENT_7_9 });
    let old = work.history.parse(version, profile)?.schema.ok()?;
    let new = formats::read(work.schema_type, &work.text, &borrowed(&work.references), work.reading, profile).ok()?;
    directions(work.level).iter().chain(directions(Level::Full)).find_map(|&direction| {
        let (reader, writer) = if direction == Direction::Backward { (&new, &old) } else { (&old, &new) };
        let all = formats::differences(reader, writer, profile, work.history.policy).ok()?;
        let finding = all.iter().find(|finding| {
            Some(finding.rule.name()) == violation.rule.as_deref()
                && finding.path == violation.path.as_deref().unwrap_or_default()
        })?;
        let place = locate_all(work.schema_type, work.history.text(version)?, &work.text, &[(direction, finding)])
            .pop()
            .flatten();
        Some((direction, place.filter(|place| place.side == Side::New).map(|place| place.span.start)))
    })
}

fn diff_lines(work: &Work) -> Option<Vec<String>> {
    let latest = work.history.numbers().pop()?;
    diff::diff_since_version(&work.history, latest, work.schema_type, &work.text, &work.references)
}
