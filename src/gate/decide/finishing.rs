//! Gives each finding of a resource its final form: its severity, its age, its reader, and whether it fails the command.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use super::already_invalid::have_same_documents;
use super::assess::details::is_about_a_type;
use super::case::{Case, Exception};
use super::diagnostic::{Diagnostic, Severity};
use super::reader;
use super::verdict::Action;
use crate::api::Reason;
use crate::codes::Code;
use crate::codes::Weight;
use crate::findings::Line;
use crate::findings::Remedy;
use crate::findings::sentence;
use crate::gate::compare::suspects::rejected_commit;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::facts::unit::Facts;
use crate::repository::past::levels::config_resources;
use crate::repository::past::revision::{PlacedSchema, Revision, has_same_declaration};
use crate::repository::paths;
use crate::repository::resources::resource::Resource;
use crate::repository::scope::Projects;
use crate::schema::spelling::is_spelled_alike;

pub struct Finishing<'a> {
    unit: &'a Facts<'a>,
    /// The subjects of the resources that are not in sync.
    changed_subjects: HashSet<Option<&'a str>>,
    /// The code and the path of each loss in a type that several subjects share.
    shared_losses: HashSet<(Code, &'a str)>,
}

impl<'a> Finishing<'a> {
    pub fn of(unit: &'a Facts<'a>, cases: &[Case<'a>]) -> Finishing<'a> {
        let mut subjects_by_loss = HashMap::<_, HashSet<_>>::new();
        for case in cases.iter().filter(|case| case.resource().source.plain.is_some()) {
            for (code, path) in case
                .assessed
                .findings
                .iter()
                .filter_map(|finding| Some((finding.code.listed()?, finding.loss.as_deref()?)))
            {
                subjects_by_loss
                    .entry((code, path))
                    .or_default()
                    .extend(case.subject().filter(|_| is_about_a_type(code, path)));
            }
        }
        Finishing {
            unit,
            changed_subjects: cases
                .iter()
                .filter(|case| case.action() != Action::Unchanged)
                .map(Case::subject)
                .collect(),
            shared_losses: subjects_by_loss
                .into_iter()
                .filter(|(_, subjects)| subjects.len() > 1)
                .map(|(loss, _)| loss)
                .collect(),
        }
    }

    pub fn of_case(
        &self,
        case: &Case<'_>,
        findings: impl Iterator<Item = Diagnostic>,
        may_use_apply: bool,
    ) -> Vec<Diagnostic> {
        let reader = reader::of_resource(self.unit, case.resource());
        let findings = findings.map(|finding| {
            let finding = self.with_own_remedies(case, excused(case, finding), may_use_apply);
            let is_old = finding.code.listed().is_some_and(|code| self.is_old(case, code));
            Diagnostic { reader, ..finding }.old_if(is_old)
        });
        self.of_resource(case.resource(), case.subject(), findings)
    }

    /// Adds the remedies that depend on more than the comparison.
    fn with_own_remedies(&self, case: &Case<'_>, mut finding: Diagnostic, may_use_apply: bool) -> Diagnostic {
        let is_plain = case.resource().source.plain.is_some();
        // The operator accepts an edit that includes another client's changes. `apply` needs that text in history.
        if finding.code == Reason::OverwritesForeign && is_plain && may_use_apply {
            finding.remedies = vec![Remedy::MergeForeignText];
        }
        let loss = finding.code.listed().zip(finding.loss.as_deref());
        if loss.is_some_and(|loss| self.shared_losses.contains(&loss)) {
            for remedy in &mut finding.remedies {
                if let Remedy::Acknowledge(line) = remedy {
                    line.subject = Some(Line::ANY_SUBJECT.to_owned());
                }
            }
        }
        let is_denied = || case.placed().is_some_and(|it| it.catalog.denies_lenient(&it.resource, &it.subject));
        if finding.message.advises(&Remedy::sets_lenient) && is_denied() {
            finding.message += sentence!("; {}", Remedy::AskForLenient);
        }
        if finding.remedies.iter().any(Remedy::sets_lenient) && is_denied() {
            finding.remedies.push(Remedy::AskForLenient);
        }
        finding
    }

    /// Leaves out the warnings of the command line that registrar.yaml acknowledges, and marks those that fail.
    pub fn of_resource(
        &self,
        resource: &Resource,
        subject: Option<&str>,
        findings: impl Iterator<Item = Diagnostic>,
    ) -> Vec<Diagnostic> {
        // An entry that names a rejected commit is no reason to hide that a change keeps its break.
        let is_acknowledged = |finding: &Diagnostic| {
            let mut known = self
                .unit
                .head
                .inventory
                .project_of(resource)
                .acknowledgements_of(subject.unwrap_or(&resource.key.name));
            let is_for_another = |path: &str| path != "*" && own_path(finding).is_some_and(|own| own != path);
            known.any(|known| {
                known.code() == finding.code.listed()
                    && rejected_commit(&known).is_none()
                    && !known.path.as_deref().is_some_and(is_for_another)
            })
        };
        let open = findings.filter(|finding| {
            !(finding.code.listed().is_some_and(Code::is_command_line_warning) && is_acknowledged(finding))
        });
        open.map(|finding| with_effect(finding, resource.document.file_name(), subject, self.unit.fail_on)).collect()
    }

    /// Whether it is a warning that this change did not cause. The default output only counts those.
    fn is_old(&self, case: &Case<'_>, code: Code) -> bool {
        let Some(pipeline) = &self.unit.pipeline else {
            let is_about_the_registry =
                code.is_about_a_gap() || code.is_about_lookups() || code == Code::EarlierVersion;
            return is_about_the_registry && is_untouched(case);
        };
        // A changed SubjectConfig can cause advice on the Schema of its subject.
        if self.changed_subjects.contains(&case.subject()) {
            return false;
        }
        let text_in = |revision: &Revision| revision.schemas_of_subject(case.subject()?).next()?.snapshot();
        let texts = || text_in(pipeline.applied?).zip(text_in(self.unit.head));
        if code.is_about_lookups() {
            return texts()
                .is_none_or(|(old, new)| is_spelled_alike(new.stored.schema_type, &old.stored.text, &new.stored.text));
        }
        [Code::RegistryIgnoredChange, Code::EarlierVersion].contains(&code)
            && texts().is_some_and(|(old, new)| has_same_declaration(&old, &new))
    }
}

/// An error that an exception excuses is a warning.
fn excused(case: &Case<'_>, finding: Diagnostic) -> Diagnostic {
    let (code, message) = match case.exception.filter(|_| finding.is_error()) {
        Some(Exception::AlreadyInvalid) => (Code::AlreadyInvalid, finding.message),
        Some(Exception::ExpectedUnready) => {
            (Code::ConsumerNotReady, sentence!("{}: {}", finding.code, finding.message))
        }
        _ => return finding,
    };
    Diagnostic { severity: Severity::Warning, code: code.into(), audience: code.row().audience, message, ..finding }
}

/// Whether the change touches neither a Schema nor its references or settings.
fn is_untouched(case: &Case<'_>) -> bool {
    let inputs = |placed: &PlacedSchema| {
        let mut inputs = placed.catalog.dependency_closure(&placed.resource);
        inputs.extend(config_resources(placed).cloned());
        inputs
    };
    let revisions = case.placed().zip(case.predecessor()).filter(|_| case.own_action() == Action::Unchanged);
    revisions.is_some_and(|(new, old)| have_same_documents(&inputs(new), &inputs(old)))
}

/// Marks a finding that fails `check`: a known fault, or one that the `failOn` of its file's project selects.
pub fn with_effect(finding: Diagnostic, file: &str, subject: Option<&str>, fail_on: FailOn<'_>) -> Diagnostic {
    let Some(projects) = fail_on.projects else { return finding };
    if is_known_fault(&finding, projects) {
        return Diagnostic { acknowledgement: acknowledgement(&finding, subject), is_selected: true, ..finding };
    }
    Diagnostic { is_selected: finding.fails(&fail_on.values_for(&paths::absolute(Path::new(file)))), ..finding }
}

/// A warning that the change did not cause stops nobody else's work.
fn is_known_fault(finding: &Diagnostic, projects: &Projects) -> bool {
    let Some(id) = finding.found_break else {
        return finding.weight == Weight::Fails && !finding.is_old();
    };
    let mut entries = projects.all().iter().flat_map(|project| project.acknowledgements_of("*"));
    !entries.any(|entry| entry.code() == finding.code.listed() && entry.path == Some(id.to_string()))
}

/// The path of a line that accepts this break of a reverted version, and no later one.
fn own_path(finding: &Diagnostic) -> Option<String> {
    finding.id.filter(|_| finding.code == Code::BreaksRevertedVersion).map(|id| id.to_string())
}

/// None for the warnings about a generated file, which `generate` or a kustomization ends.
fn acknowledgement(finding: &Diagnostic, subject: Option<&str>) -> Option<Remedy> {
    let (subject, path) = match finding.found_break {
        Some(id) => (Line::ANY_SUBJECT, Some(id.to_string())),
        None => (subject?, None),
    };
    Some(Remedy::AcknowledgeInProject(Line { subject: Some(subject.to_owned()), code: finding.code.listed()?, path }))
}
