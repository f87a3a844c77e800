//! Turns the violations, losses and advice of a comparison into findings, each with its place and its fix.

use std::collections::HashMap;
use std::sync::Arc;

use crate::api::{Level, Reason, SchemaType};
use crate::codes::{Audience, Code};
use crate::compat::advice::Loss;
use crate::compat::assess::Assessed;
use crate::compat::assess::Versions;
use crate::compat::explain::locate::{Side, locate_all};
use crate::compat::formats;
use crate::compat::hint::diff::of_fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::CONFLUENT_7_9;
use crate::compat::model::rule::avro::Rule;
use crate::compat::source::path::offset_of_path;
use crate::findings::Line;
use crate::findings::Phrase;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::gate::compare::locations::{location_in_text, location_of_reason};
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::diagnostic::FindingCode;
use crate::gate::decide::verdict::WantedExample;
use crate::gate::facts::resource::ResourceFacts;
use crate::reconcile::interface::{ComparisonInput, Explained, MAX_ACKNOWLEDGED, borrowed};
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::plain::offset_of_enclosing_type;
use crate::repository::resources::resource::Resource;
use crate::schema::Version;

/// The limit on the findings of one kind for one resource.
pub const MAX_LISTED: usize = 50;

#[derive(Clone, Copy)]
pub struct Details<'a> {
    pub facts: &'a ResourceFacts<'a>,
    /// The input of the comparison, if there was one.
    pub work: Option<&'a Arc<ComparisonInput>>,
}

/// The suffix of a summary whose findings are not all listed.
pub fn cut_off(count: usize, noun: &str) -> String {
    if count > MAX_LISTED { format!(" (the first {MAX_LISTED} of {count} {noun})") } else { String::new() }
}

pub fn summary_of_losses(losses: &[Loss]) -> Sentence {
    sentence!("loses data ({}){}", Reason::LosesData, cut_off(losses.len(), "losses"))
}

/// Whether an override is the way past these losses. Their acknowledgements are, unless they are too many.
pub fn need_an_override(losses: &[Loss]) -> bool {
    losses.is_empty() || losses.len() > MAX_ACKNOWLEDGED
}

/// Whether an advice code is about consumers, policies or producers. Status lists only the first few of those, so the
/// command line reports them from the complete findings.
pub fn has_own_report(code: Code) -> bool {
    code.is_about_consumers() || code.is_from_policies() || code.is_about_lookups()
}

/// The events of a union keep their references, so the usual advice to inline does not apply to them.
pub fn with_own_remedy(warning: &Warning, resource: &Resource) -> Warning {
    match warning.remedy {
        Some(Remedy::InlineSharedTypes) if resource.keeps_references_despite_inlining() => {
            warning.clone().with_remedy(Remedy::DeserializerPerId)
        }
        _ => warning.clone(),
    }
}

impl Details<'_> {
    pub fn at(&self, offset: Option<usize>) -> Location {
        location_in_text(&self.facts.catalog, &self.facts.resource, offset)
    }

    /// An error at the part of the resource that its reason is about.
    pub fn error(&self, reason: Reason, message: impl Phrase) -> Diagnostic {
        Diagnostic::error(reason, message, location_of_reason(&self.facts.catalog, &self.facts.resource, reason))
    }

    pub fn is_acknowledged(&self, advice: &Warning) -> bool {
        self.facts.resource.schema().is_some_and(|schema| advice.is_acknowledged_by(&schema.spec.acknowledge))
    }

    /// An error for each violation, and at most one example for each direction.
    pub fn violations(&self, all: &[Explained]) -> (Vec<Diagnostic>, Vec<WantedExample>) {
        let (mut errors, mut examples) = (Vec::new(), Vec::<WantedExample>::new());
        let mut fixes = if all.is_empty() { HashMap::new() } else { self.diffs_of_fixes() };
        for violation in all.iter().take(MAX_LISTED) {
            let located = self.work.and_then(|work| locate_violation(work, violation));
            if let Some(LocatedViolation { direction, .. }) = located
                && examples.iter().all(|example| example.direction != Some(direction))
            {
                examples.extend(self.example(violation.version, Some(direction)));
            }
            let Explained { id, rule, message, hint, path, fixed_text, .. } = violation.clone();
            let fix = fixed_text.and_then(|text| fixes.remove(&(text, path.unwrap_or_default()))).unwrap_or_default();
            let place = self.at(located.and_then(|located| located.offset));
            let error = Diagnostic::error(FindingCode::Violation(rule), message, place).with_remedies(hint);
            errors.push(Diagnostic { id, fix, fixed_text, ..error });
        }
        (errors, examples)
    }

    /// The diff of each fix, by a digest of its text and the violation's path. An evaluation keeps no such texts.
    fn diffs_of_fixes(&self) -> HashMap<(FindingId, String), Vec<String>> {
        // The text of an IDL file is not the one that was compared.
        let Some(work) = self.work.filter(|_| !self.facts.resource.document.is_from_idl()) else {
            return HashMap::new();
        };
        let fix = |Assessed { violation, fixed_text, .. }| {
            let text = fixed_text?;
            let lines = of_fix(work.schema_type, work.history.text(violation.version)?, &work.text, &text);
            Some(((FindingId::of(&[&text]), violation.difference.path), lines))
        };
        work.assess_with(work.profile).findings.into_iter().filter_map(fix).collect()
    }

    /// An error for each loss. Its remedies are the edit, and then the line that accepts the loss.
    pub fn losses(&self, all: &[Loss]) -> Vec<Diagnostic> {
        let has_new_shared_type =
            || self.work.is_some_and(|work| !work.history.changed_references(&work.references).is_empty());
        let error = |loss: &Loss| {
            let is_shared = is_about_a_type(loss.code, &loss.path) && has_new_shared_type();
            let subject = if is_shared { Some(Line::ANY_SUBJECT) } else { self.facts.subject.as_deref() };
            let line = self.acknowledgement(subject, loss.acknowledgement());
            let error = Diagnostic::error(loss.code, &loss.message, self.at(self.offset_in_text(&loss.position)));
            Diagnostic {
                id: Some(loss.id()),
                loss: Some(loss.path.clone()),
                ..error.with_remedies(loss.remedy.clone().into_iter().chain(line))
            }
        };
        all.iter().take(MAX_LISTED).map(error).collect()
    }

    /// A warning for each advice. `violations` are those that are reported with it.
    pub fn advice(&self, all: &[Warning], violations: &[Explained]) -> Vec<Diagnostic> {
        let warning = |advice: &Warning| {
            let location = self.at(advice.path.as_ref().and_then(|path| self.offset_in_text(path)));
            let line = Line { subject: None, code: advice.code, path: advice.path.clone() };
            let acknowledgement = self.acknowledgement(self.facts.subject.as_deref(), line);
            let warning = Diagnostic::from_warning(&with_own_remedy(advice, &self.facts.resource), location);
            let repeats_error = violations.iter().take(MAX_LISTED).any(|violation| is_same_rename(advice, violation));
            let audience = if repeats_error { Audience::RepeatsError } else { warning.audience };
            Diagnostic { acknowledgement, audience, ..warning }
        };
        all.iter().take(MAX_LISTED).map(warning).collect()
    }

    /// The example for a field that is renamed without an alias. The advice counts only if there is no loss.
    pub fn lost_value(&self, losses: &[Loss], advice: &[Warning]) -> Option<WantedExample> {
        let is_renamed = losses.iter().any(|loss| matches!(loss.code, Code::RenameWithoutAlias | Code::FieldReplaced))
            || (losses.is_empty() && advice.iter().any(|advice| advice.code == Code::RenameWithoutAlias));
        if is_renamed { self.example(None, None) } else { None }
    }

    /// An Avro union is written as a JSON array.
    pub fn is_union(&self) -> bool {
        self.work.is_some_and(|work| work.text.trim_start().starts_with('['))
    }

    /// None for a plain file without a subject, which no line can name.
    fn acknowledgement(&self, subject: Option<&str>, line: Line) -> Option<Remedy> {
        let can_be_named = subject.is_some() || self.facts.resource.source.plain.is_none();
        let is_in_project = self.facts.resource.schema().is_none() && line.code.is_command_line_warning();
        let remedy = if is_in_project { Remedy::AcknowledgeInProject } else { Remedy::Acknowledge };
        can_be_named.then(|| remedy(Line { subject: subject.map(str::to_owned), ..line }))
    }

    /// Finds an element of the schema by its path. None if the text cannot be resolved, or lacks the element.
    fn offset_in_text(&self, path: &str) -> Option<usize> {
        let schema = self.facts.resource.schema()?;
        let text = self.facts.catalog.schema_text(&self.facts.resource, schema).ok()?;
        offset_of_path(schema.spec.schema_type, &text, path)
    }

    /// None unless the candidate and the given or latest version are Avro.
    fn example(&self, version: Option<Version>, direction: Option<Direction>) -> Option<WantedExample> {
        let work = self.work?;
        let stored = work.history.stored(version.or(work.history.numbers().pop())?)?;
        let is_avro = work.schema_type == SchemaType::Avro && stored.schema_type == SchemaType::Avro;
        is_avro.then(|| WantedExample { work: work.clone(), version: stored.version, direction })
    }
}

/// Whether both are about the new name of one Avro type. Once an alias ends the error, the warning is shown.
fn is_same_rename(advice: &Warning, violation: &Explained) -> bool {
    let renamed_type = violation.path.as_deref().and_then(|path| path.strip_suffix("/name"));
    advice.code == Code::FullNameChanged
        && violation.rule.as_deref() == Some(Rule::NameMismatch.name())
        && renamed_type.is_some_and(|path| Some(path) == advice.path.as_deref().map(|path| path.trim_end_matches('/')))
}

/// Whether the path of a loss names a field of a named type, so that it means the same in each subject.
pub fn is_about_a_type(code: Code, path: &str) -> bool {
    !matches!(code, Code::KeySchemaChanged | Code::LossesUnknown) && !path.starts_with('$')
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
