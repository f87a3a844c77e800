//! Adds locations, the structural diff and counterexamples to the engine's result.

use std::collections::HashMap;
use std::rc::Rc;

use super::change::{Action, Change};
use crate::api::{AdviceStatus, Level, Reason, SchemaType};
use crate::compat::advice::{Code, Loss};
use crate::compat::assess::{Assessed, Versions};
use crate::compat::explain::locate::{Side, locate_all};
use crate::compat::formats;
use crate::compat::hint::diff::of_fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::CONFLUENT_7_9;
use crate::compat::source::path::offset_of_path;
use crate::gate::compare::diff;
use crate::gate::compare::locations::location_in_text;
use crate::gate::counterexample::{DecodingSide, SearchBudget};
use crate::gate::diagnostic::Diagnostic;
use crate::reconcile::history::references::borrowed;
use crate::reconcile::schema::Explained;
use crate::reconcile::schema::evaluate::ComparisonInput;
use crate::reconcile::schema::report::losses::MAX_ACKNOWLEDGED;
use crate::repository::formats::plain::offset_of_enclosing_type;
use crate::repository::resources::catalog::{Catalog, Snapshot};
use crate::repository::resources::resource::Resource;
use crate::schema::{CanonicalForm, Version};

/// The limit on violations of one resource.
const MAX_LISTED: usize = 50;

/// A resource's report entry, with what is needed to add details to it.
pub struct EntryDetails<'a> {
    pub catalog: &'a Catalog,
    pub resource: &'a Rc<Resource>,
    /// The input of the comparison, if there was one.
    pub work: Option<&'a ComparisonInput>,
    pub entry: &'a mut Change,
    /// Limits the number of searches for counterexamples.
    pub searches: &'a mut SearchBudget,
}

impl EntryDetails<'_> {
    /// Sets the structural diff from the latest version to the candidate.
    pub fn add_changes(&mut self) {
        self.entry.changes = self.work.and_then(diff_lines).unwrap_or_default();
        self.entry.has_same_text = self.work.and_then(changes_only_references) == Some(true);
    }

    /// Like [`add_changes`](Self::add_changes), with canonical forms that are already known.
    pub fn add_changes_between(&mut self, old: &Snapshot, new: &Snapshot) {
        self.entry.has_same_text = old.has_same_text(new) && !old.has_same_references(new);
        let Some(old_form) = old.canonical_form() else { return };
        let Some(new_form) = new.canonical_form() else { return };
        let old = diff::DiffSide { form: &old_form, references: &old.references };
        let new = diff::DiffSide { form: &new_form, references: &new.references };
        self.entry.changes = diff::diff_between(&old, &new).unwrap_or_default();
    }

    /// Adds an error for each violation, and at most one counterexample for each direction.
    pub fn add_violations(&mut self, all: Vec<Explained>) {
        self.entry.is_incompatible = true;
        if all.len() > MAX_LISTED {
            self.entry.summary += &format!(" (the first {MAX_LISTED} of {} violations)", all.len());
        }

        let assessed = self.work.map(|work| work.assess_with(work.profile).findings).unwrap_or_default();
        let mut fixes = self.fixes_by_hint(assessed);
        let mut searched_directions = Vec::new();
        for violation in all.into_iter().take(MAX_LISTED) {
            let located = self.work.and_then(|work| locate_violation(work, &violation));
            if let Some(LocatedViolation { direction, .. }) = located
                && !searched_directions.contains(&direction)
                && let Some((old, new)) = self.decoding_sides(violation.version)
            {
                searched_directions.push(direction);
                self.entry.counterexamples.extend(self.searches.find_undecodable_record(&old, &new, direction));
            }

            let Explained { rule, message, hint, path, .. } = violation;
            let fix = fixes.remove(&(hint.clone(), path.unwrap_or_default())).unwrap_or_default();
            let code = rule.unwrap_or_else(|| Reason::Incompatible.to_string());
            let location = location_in_text(self.catalog, self.resource, located.and_then(|located| located.offset));
            self.entry.action = Action::Rejected;
            self.entry.findings.push(Diagnostic {
                hint,
                fix,
                is_violation: true,
                ..Diagnostic::error(code, message, location)
            });
        }
    }

    /// The diff of each fix, by its hint and the violation's path. A status has only the hints.
    fn fixes_by_hint(&self, assessed: Vec<Assessed>) -> HashMap<(Option<String>, String), Vec<String>> {
        let Some(work) = self.work else { return HashMap::new() };
        // The text of an IDL file is not the one that was compared.
        if self.resource.document.is_from_idl() {
            return HashMap::new();
        }
        let fix = |Assessed { violation, hint, fixed_text, .. }| {
            let lines = of_fix(work.schema_type, work.history.text(violation.version)?, &work.text, &fixed_text?);
            Some(((hint, violation.difference.path), lines))
        };
        assessed.into_iter().filter_map(fix).collect()
    }

    /// Rejects the change, with an error for each loss. Its hint has the edit, and then the line that accepts the loss.
    pub fn add_losses(&mut self, all: &[Loss]) {
        (self.entry.action, self.entry.is_incompatible) = (Action::Rejected, true);
        self.entry.summary = format!("loses data ({})", Reason::LosesData);
        if all.len() > MAX_LISTED {
            self.entry.summary += &format!(" (the first {MAX_LISTED} of {} losses)", all.len());
        }
        // The lines are the way through, unless they are too many.
        self.entry.offer.take_if(|_| all.len() <= MAX_ACKNOWLEDGED);
        self.add_lost_value(all.iter().map(|loss| loss.code.as_str()));

        let has_new_shared_type =
            self.work.is_some_and(|work| !work.history.changed_references(&work.references).is_empty());
        for loss in all.iter().take(MAX_LISTED) {
            let subject = if has_new_shared_type && is_about_a_type(loss.code.as_str(), &loss.path) {
                Some("*")
            } else {
                self.entry.subject.as_deref()
            };
            let line = self.acknowledgement(subject, &loss.acknowledgement());
            let hint = Some(Vec::from_iter(loss.remedy.clone().into_iter().chain(line)).join("; "));
            let location = location_in_text(self.catalog, self.resource, self.offset_in_text(&loss.position));
            let error = Diagnostic::error(loss.code, &loss.message, location);
            self.entry.findings.push(Diagnostic { hint, loss: Some(loss.path.clone()), ..error });
        }
    }

    /// Adds a counterexample if one of these codes says that a field is renamed without an alias.
    fn add_lost_value<'c>(&mut self, mut codes: impl Iterator<Item = &'c str>) {
        if codes.any(|code| code == Code::RenameWithoutAlias.as_str())
            && !self.entry.loses_data()
            && let Some((old, new)) = self.decoding_sides(None)
        {
            self.entry.counterexamples.extend(self.searches.find_lost_value(&old, &new));
        }
    }

    /// Adds the advice as warnings.
    pub fn add_advice(&mut self, all: Vec<AdviceStatus>) {
        // An Avro union is written as a JSON array.
        self.entry.is_union = self.work.is_some_and(|work| work.text.trim_start().starts_with('['));
        self.add_lost_value(all.iter().map(|advice| &*advice.code));
        for AdviceStatus { code, message, path } in all.into_iter().take(MAX_LISTED) {
            let offset = path.as_ref().and_then(|path| self.offset_in_text(path));
            let location = location_in_text(self.catalog, self.resource, offset);
            let path = path.map(|path| format!(", path: {path:?}")).unwrap_or_default();
            let fields = format!("code: {code}{path}, reason: intended");
            let acknowledgement = self.acknowledgement(self.entry.subject.as_deref(), &fields);
            self.entry.findings.push(Diagnostic { acknowledgement, ..Diagnostic::warning(code, message, location) });
        }
    }

    fn acknowledgement(&self, subject: Option<&str>, fields: &str) -> Option<String> {
        Some(match self.entry.is_plain {
            true => format!(
                "if this is intended, add {{subject: {:?}, {fields}}} to the list \"acknowledge\" in registrar.yaml",
                subject?
            ),
            false => format!("if this is intended, add {{{fields}}} to the list spec.acknowledge"),
        })
    }

    /// Finds an element of the schema by its path. None if the text cannot be resolved, or lacks the element.
    fn offset_in_text(&self, path: &str) -> Option<usize> {
        let schema = self.resource.schema()?;
        let text = self.catalog.schema_text(self.resource, schema).ok()?;
        offset_of_path(schema.spec.schema_type, &text, path)
    }

    /// Returns the given or latest version and the candidate, if both are Avro.
    fn decoding_sides(&self, version: Option<Version>) -> Option<(DecodingSide, DecodingSide)> {
        let work = self.work?;
        let history = &work.history;
        let stored = history.stored(version.or(history.numbers().pop())?)?;
        if work.schema_type != SchemaType::Avro || stored.schema_type != SchemaType::Avro {
            return None;
        }

        let old_references = borrowed(history.references(stored.version));
        let old = DecodingSide::new(&history.name(stored.version), &stored.text, &old_references);
        let new = DecodingSide::new("this schema", &work.text, &borrowed(&work.references));
        Some((old, new))
    }
}

/// Whether the path of a loss names a field of a named type, so that it means the same in each subject.
pub fn is_about_a_type(code: &str, path: &str) -> bool {
    code != Code::KeySchemaChanged.as_str() && !path.starts_with('$')
}

/// The direction in which a violation occurs, and its place.
struct LocatedViolation {
    direction: Direction,
    /// The byte offset in the candidate. None if it has no place there.
    offset: Option<usize>,
}

/// Repeats the comparison to find a violation's direction and place. If that fails, it is reported without them.
fn locate_violation(work: &ComparisonInput, violation: &Explained) -> Option<LocatedViolation> {
    let version = violation.version?;
    // If the registry's rules for this format are unknown, Confluent's serve to find the place.
    let profile = if work.profile.judges(work.schema_type) { work.profile } else { &CONFLUENT_7_9 };
    let old = work.history.parse(version, profile)?.schema.ok()?;
    let new = formats::read(work.schema_type, &work.text, &borrowed(&work.references), work.reading, profile).ok()?;
    let rule = violation.rule.as_deref();
    let path = violation.path.as_deref().unwrap_or_default();

    // Try the level's own directions first, and then both.
    for &direction in directions(work.level).iter().chain(directions(Level::Full)) {
        let (reader, writer) = if direction == Direction::Backward { (&new, &old) } else { (&old, &new) };
        let Ok(findings) = formats::differences(reader, writer, profile, work.history.policy) else { continue };
        let matching = findings.iter().find(|finding| Some(finding.rule.name()) == rule && finding.path == path);
        let Some(finding) = matching else { continue };

        let old_text = work.history.text(version)?;
        let place = locate_all(work.schema_type, old_text, &work.text, &[(direction, finding)]).pop().flatten();
        let offset = place.and_then(|place| match place.side {
            Side::New => Some(place.span.start),
            Side::Old if work.schema_type == SchemaType::Avro => {
                offset_of_enclosing_type(old_text, place.span.start, &work.text)
            }
            Side::Old => None,
        });
        return Some(LocatedViolation { direction, offset });
    }
    None
}

fn diff_lines(work: &ComparisonInput) -> Option<Vec<String>> {
    let latest = work.history.numbers().pop()?;
    diff::diff_since_version(&work.history, latest, work.schema_type, &work.text, &work.references)
}

fn changes_only_references(work: &ComparisonInput) -> Option<bool> {
    if work.history.changed_references(&work.references).is_empty() {
        return Some(false);
    }
    let latest = work.history.stored(work.history.numbers().pop()?)?;
    let form = |text| {
        CanonicalForm::read(work.schema_type, text).ok().map(|form| form.linked_with(&borrowed(&work.references)))
    };
    Some(form(&latest.text)?.has_same_text(&form(&work.text)?))
}
