//! Gives each finding of a resource its final form: its severity, its age, its words, and whether it fails the command.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use super::already_invalid::have_same_documents;
use super::assess::details::is_about_a_type;
use super::case::{Case, Exception};
use super::diagnostic::{Diagnostic, Severity};
use super::verdict::Action;
use super::wording;
use crate::codes;
use crate::gate::compare::suspects::rejected_commit;
use crate::gate::facts::fail_on::FailOn;
use crate::gate::facts::unit::Facts;
use crate::reconcile::interface::{is_about_a_gap, is_about_lookups};
use crate::repository::past::levels::config_resources;
use crate::repository::past::revision::{PlacedSchema, Revision, has_same_declaration};
use crate::repository::paths;
use crate::repository::resources::resource::Resource;
use crate::repository::scope::Projects;
use crate::schema::spelling::is_spelled_alike;

/// The warnings that fail `check` without being named, because the release would not be the one that was reviewed.
const KNOWN_FAULTS: [&str; 4] =
    [codes::STALE_OUTPUT, codes::NOT_DEPLOYED, codes::BREAKS_REVERTED_VERSION, codes::SUBJECT_CHANGED];

pub struct Finishing<'a> {
    unit: &'a Facts<'a>,
    /// The subjects of the resources that are not in sync.
    changed_subjects: HashSet<Option<&'a str>>,
    /// The code and the path of each loss in a type that several subjects share.
    shared_losses: HashSet<(&'a str, &'a str)>,
}

impl<'a> Finishing<'a> {
    pub fn of(unit: &'a Facts<'a>, cases: &[Case<'a>]) -> Finishing<'a> {
        let mut subjects_by_loss = HashMap::<_, HashSet<_>>::new();
        for case in cases.iter().filter(|case| case.resource().source.plain.is_some()) {
            for (code, path) in
                case.assessed.findings.iter().filter_map(|finding| Some((&*finding.code, finding.loss.as_deref()?)))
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
        let findings = findings.map(|finding| {
            let finding = excused(case, finding);
            let is_shared =
                finding.loss.as_ref().is_some_and(|path| self.shared_losses.contains(&(&finding.code, path)));
            let (message, hint) = wording::of_finding(case, &finding, is_shared, may_use_apply);
            Diagnostic { is_old: self.is_old(case, &finding), message, hint, ..finding }
        });
        self.of_resource(case.resource(), case.subject(), findings)
    }

    /// Leaves out the warnings of the command line that registrar.yaml acknowledges, and marks those that fail.
    pub fn of_resource(
        &self,
        resource: &Resource,
        subject: Option<&str>,
        findings: impl Iterator<Item = Diagnostic>,
    ) -> Vec<Diagnostic> {
        // An entry that names a rejected commit is no reason to hide that a change keeps its break.
        let is_acknowledged = |code: &str| {
            let mut known = self
                .unit
                .head
                .inventory
                .project_of(resource)
                .acknowledgements_of(subject.unwrap_or(&resource.key.name));
            known.any(|known| known.code == code && rejected_commit(&known).is_none())
        };
        let open = findings
            .filter(|finding| !(codes::is_command_line_warning(&finding.code) && is_acknowledged(&finding.code)));
        open.map(|finding| with_effect(finding, resource.document.file_name(), subject, self.unit.fail_on)).collect()
    }

    /// Whether it is a warning that this change did not cause. The default output only counts those.
    fn is_old(&self, case: &Case<'_>, finding: &Diagnostic) -> bool {
        let code = &*finding.code;
        let Some(pipeline) = &self.unit.pipeline else {
            let is_about_the_registry =
                is_about_a_gap(code) || is_about_lookups(code) || code == codes::EARLIER_VERSION;
            return finding.is_old || (is_about_the_registry && is_untouched(case));
        };
        // A changed SubjectConfig can cause advice on the Schema of its subject.
        if self.changed_subjects.contains(&case.subject()) {
            return finding.is_old;
        }
        let text_in = |revision: &Revision| revision.schemas_of_subject(case.subject()?).next()?.snapshot();
        let texts = || text_in(pipeline.applied?).zip(text_in(self.unit.head));
        if is_about_lookups(code) {
            return texts()
                .is_none_or(|(old, new)| is_spelled_alike(new.stored.schema_type, &old.stored.text, &new.stored.text));
        }
        [codes::REGISTRY_IGNORED_CHANGE, codes::EARLIER_VERSION].contains(&code)
            && texts().is_some_and(|(old, new)| has_same_declaration(&old, &new))
    }
}

/// An error that an exception excuses is a warning.
fn excused(case: &Case<'_>, finding: Diagnostic) -> Diagnostic {
    let (code, message) = match case.exception.filter(|_| finding.is_error()) {
        Some(Exception::AlreadyInvalid) => (codes::ALREADY_INVALID, finding.message),
        Some(Exception::ExpectedUnready) => {
            (codes::CONSUMER_NOT_READY, format!("{}: {}", finding.code, finding.message))
        }
        _ => return finding,
    };
    Diagnostic { severity: Severity::Warning, code: code.to_owned(), message, ..finding }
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
        return Diagnostic { acknowledgement: acknowledgement(&finding, subject), fails_project: true, ..finding };
    }
    Diagnostic { fails_project: finding.fails(&fail_on.values_for(&paths::absolute(Path::new(file)))), ..finding }
}

/// A warning that the change did not cause stops nobody else's work.
fn is_known_fault(finding: &Diagnostic, projects: &Projects) -> bool {
    let Some(id) = finding.found_break else {
        let is_fault = finding.is_known_fault || KNOWN_FAULTS.contains(&finding.code.as_str());
        return is_fault && !finding.is_old && !finding.is_tentative;
    };
    let mut entries = projects.all().iter().flat_map(|project| project.acknowledgements_of("*"));
    !entries.any(|entry| entry.code == finding.code && entry.path == Some(id.to_string()))
}

/// None for the warnings about a generated file, which `generate` or a kustomization ends.
fn acknowledgement(finding: &Diagnostic, subject: Option<&str>) -> Option<String> {
    let fields = match &finding.found_break {
        Some(id) => format!("subject: \"*\", code: {}, path: \"{id}\"", finding.code),
        None => format!("subject: {:?}, code: {}", subject?, finding.code),
    };
    Some(format!(
        "if this is intended, add {{{fields}, reason: intended}} to the list \"acknowledge\" in registrar.yaml"
    ))
}
