//! The one list of what `apply` refuses.
//!
//! `apply` fails on each entry. `check` and `plan` know only some of them, and `refusal_warnings` shows those.
//!
//! A new refusal is a variant of one of the three problems, a condition in the function for that problem, and a row in
//! `tests`.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::offer::missing_level;
use super::unnamed;
use super::unnamed::{ReferenceNames, SubjectProblem};
use super::verdict::{Action, Edit, Verdict};
use crate::api::{Level, ManagedKind, Management, Mode, Role as RegistryRole, SchemaRegistry};
use crate::codes::Code;
use crate::findings::{Sentence, sentence};
use crate::gate::facts::pipeline::Pipeline;
use crate::gate::facts::selection::Selection;
use crate::gate::facts::unchecked::UnrenderedFile;
use crate::gate::facts::unit::Facts;
use crate::reconcile::is_paused;
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::levels::read_only_mode;
use crate::repository::paths;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role};

/// The fields of a registry resource that `apply` uses. The flags replace the others.
const REGISTRY_FIELDS: [&str; 10] = [
    "resetRemovedSettings",
    "policies",
    "context",
    "global",
    "levels",
    "management",
    "role",
    "headers",
    "verdict",
    "implementation",
];

pub enum Refusal {
    Input(InputProblem),
    Change(Rc<Resource>, ChangeProblem),
    Run(RunProblem),
    /// The report of the dry run fails, for a resource, a file or for `--fail-on`.
    FailedReport,
}

/// The files do not say exactly what belongs in this registry. Every command knows that.
#[derive(Debug, PartialEq, thiserror::Error)]
pub enum InputProblem {
    #[error("the resources use several registries (registryRef {}); select one with --registry-name or by path", .0.join(", "))]
    SeveralRegistries(Vec<String>),
    #[error("{file} has the global level {level}, and {other_file} has {other_level}; a registry has only one")]
    SeveralGlobalLevels { file: String, level: Level, other_file: String, other_level: Level },
    /// A pipeline would take a run without resources for a success.
    #[error("found nothing to apply; check the paths")]
    NothingFound,
    #[error("found nothing to apply; {file} is skipped, because {why}")]
    AllSkipped { file: String, why: String },
    #[error("{file} differs from what its sources generate; run schema-registrar generate")]
    OutdatedManifest { file: String },
    #[error("{file}: {field} has a variable without a value; fill it in, or add --render if Flux does")]
    UnfilledVariable { file: String, field: String },
    #[error("{file}: {kind} {name:?} {why}, so its registry is not written to; use plan instead")]
    RegistryNotWritten { file: String, kind: Kind, name: String, why: &'static str },
    #[error("{0}; add --render, or pipe the rendered manifests into apply -")]
    Unrendered(UnrenderedFile),
}

/// One Schema must not be written. A command knows that once it has a verdict.
#[derive(Debug, thiserror::Error)]
pub enum ChangeProblem {
    #[error(transparent)]
    UnnamedSubject(SubjectProblem),
    #[error("{} {}", .0.instruction, .0.block)]
    UndeclaredLevel(Edit),
    #[error(
        "{file} declares the mode {mode}, so apply and the operator would refuse this change; set mode: READWRITE there"
    )]
    ReadOnly { file: String, mode: Mode },
}

/// The run is unsafe at this registry. Only `apply` and `plan` know that.
#[derive(Debug)]
pub enum RunProblem {
    NeededResource { file: String, title: String, why: String },
    InvalidResource { file: String, title: String, error: Sentence },
    UnknownReleases(String),
    UncheckedPart { file: String, message: Sentence },
    DataLoss(String),
    UnknownStart { applied_ref: String, subject: String },
}

impl RunProblem {
    pub fn releases_may_be_skipped(why: &str) -> String {
        format!("releases may be skipped, because {why}")
    }

    pub fn message(&self) -> Sentence {
        match self {
            RunProblem::NeededResource { file, title, why } => {
                sentence!("{file}: {title} is needed and differs from the registry, but {why}; apply it too")
            }
            RunProblem::InvalidResource { file, title, error } => {
                sentence!("{file}: {title} may concern the applied subjects, but is invalid: {error}", error)
            }
            RunProblem::UnknownReleases(why) => RunProblem::releases_may_be_skipped(why).into(),
            RunProblem::UncheckedPart { file, message } => sentence!("{file}: {message}", message),
            RunProblem::DataLoss(why) => sentence!("{why}"),
            RunProblem::UnknownStart { applied_ref, subject } => sentence!(
                "{applied_ref} does not exist yet, and the registry lacks this commit's text of {subject:?}; for this \
                 first run, name the last applied commit with --against-git, or add --new-registry if the registry has \
                 lost no data"
            ),
        }
    }
}

/// What is known before any verdict.
pub fn of_files(selection: &Selection, unrendered_files: &[UnrenderedFile]) -> Vec<Refusal> {
    input_problems(selection, unrendered_files).into_iter().map(Refusal::Input).collect()
}

/// `selection` is what `apply` would write. Without it the operator deploys the files, so only its own refusals count.
/// The `cases` of a pipeline include the resources that are needed, and not written.
pub(super) fn of_cases(unit: &Facts<'_>, selection: Option<&Selection>, cases: &[Case<'_>]) -> Vec<Refusal> {
    let mut all = selection.map(|selection| of_files(selection, &[])).unwrap_or_default();
    let referenced = selection.map(unnamed::reference_names).unwrap_or_default();
    for case in cases.iter().filter(|case| case.writes_a_version()) {
        let problems = change_problems(case, selection, &referenced);
        all.extend(problems.into_iter().map(|problem| Refusal::Change(case.resource().clone(), problem)));
    }
    all.extend(unit.pipeline.iter().flat_map(|pipeline| run_problems(pipeline, cases)).map(Refusal::Run));
    all
}

/// The refusals whose facts cost further requests, and so are gathered only for a run that would write. `unchecked` has
/// the findings about the parts of the input without a verdict. `data_loss` says why the registry may have lost a subject.
pub fn before_writing(unchecked: &[Diagnostic], data_loss: Option<String>) -> Vec<Refusal> {
    let skipped = unchecked.iter().filter(|finding| finding.code == Code::FileSkipped);
    let parts = skipped.map(|finding| RunProblem::UncheckedPart {
        file: finding.location.file.clone(),
        message: finding.message.clone(),
    });
    parts.chain(data_loss.map(RunProblem::DataLoss)).map(Refusal::Run).collect()
}

impl Refusal {
    /// The line with which `apply` ends instead of its report. None if the report shows the cause.
    pub fn line(&self) -> Option<Sentence> {
        match self {
            Refusal::Input(problem) => Some(sentence!("{problem}")),
            Refusal::Change(resource, problem) => Some(sentence!("{}: {problem}", resource.document.file_name())),
            Refusal::Run(problem) => Some(problem.message()),
            Refusal::FailedReport => None,
        }
    }
}

impl ChangeProblem {
    /// The message and the place of the warning in a pull request.
    pub(super) fn warning(&self, resource: &Resource) -> (String, Location) {
        let (message, field) = match self {
            ChangeProblem::UnnamedSubject(_) => (format!("apply would refuse this file: {self}"), "/spec/subject"),
            ChangeProblem::UndeclaredLevel(_) => {
                (format!("apply would refuse this override; {self}"), "/spec/override")
            }
            ChangeProblem::ReadOnly { .. } => (self.to_string(), "/spec/schema"),
        };
        (message, resource.document.locate_field(field))
    }
}

fn input_problems(selection: &Selection, unrendered_files: &[UnrenderedFile]) -> Vec<InputProblem> {
    let mut problems = Vec::new();
    problems.extend(several_registries(selection));
    problems.extend(several_global_levels(selection));
    // A consumer causes no write, so it does not excuse skipping every schema.
    let is_idle = |resource: &Rc<Resource>| resource.kind == Kind::SchemaConsumer && !selection.skipped.is_empty();
    if selection.written().all(is_idle) {
        problems.push(match selection.skipped.iter().min() {
            Some((path, why)) => InputProblem::AllSkipped { file: paths::display(path), why: why.clone() },
            None => InputProblem::NothingFound,
        });
    }

    let registries = || selection.written().flat_map(|resource| selection.catalog.registries_of(resource));
    let file_of = |resource: &Resource| resource.document.file_name().to_owned();
    for resource in selection.written().chain(registries()) {
        if resource.source.role == Role::Generated {
            problems.push(InputProblem::OutdatedManifest { file: file_of(resource) });
        }
        if let Some(pointer) = resource.source.unfilled_fields.iter().find(|pointer| decides_a_write(resource, pointer))
        {
            // "/spec/subject" becomes "spec.subject".
            problems.push(InputProblem::UnfilledVariable {
                file: file_of(resource),
                field: pointer[1..].replace('/', "."),
            });
        }
    }
    for resource in registries() {
        let Some(why) = resource.registry().and_then(why_not_written) else { continue };
        let (kind, name) = (resource.kind.clone(), resource.key.name.clone());
        problems.push(InputProblem::RegistryNotWritten { file: file_of(resource), kind, name, why });
    }
    problems.extend(unrendered_files.iter().cloned().map(InputProblem::Unrendered));
    problems
}

fn several_registries(selection: &Selection) -> Option<InputProblem> {
    let users: Vec<_> =
        selection.written().filter(|resource| resource.schema().is_some() || resource.config().is_some()).collect();
    let name = |resource: &Resource| resource.registry_key().map(|key| key.name).unwrap_or_default();
    let first = users.first()?;
    // If the input lacks a registry resource, only the names in `registryRef` can be compared.
    let is_same =
        |other: &Resource| selection.catalog.share_settings(first, other).unwrap_or(name(first) == name(other));
    if users.iter().all(|other| is_same(other)) {
        return None;
    }
    let names: BTreeSet<_> = users.iter().map(|resource| format!("{:?}", name(resource))).collect();
    Some(InputProblem::SeveralRegistries(Vec::from_iter(names)))
}

fn several_global_levels(selection: &Selection) -> Option<InputProblem> {
    let projects = selection.written().filter_map(|resource| resource.source.project.as_ref());
    let mut declared =
        projects.filter_map(|project| Some((paths::display(&project.file), project.global_compatibility?)));
    let (file, level) = declared.next()?;
    let (other_file, other_level) = declared.find(|(_, other)| *other != level)?;
    Some(InputProblem::SeveralGlobalLevels { file, level, other_file, other_level })
}

fn why_not_written(registry: &SchemaRegistry) -> Option<&'static str> {
    if registry.spec.role == Some(RegistryRole::Replica) {
        Some("has role: Replica")
    } else if registry.spec.management == Management::Observe {
        Some("has management: Observe")
    } else if is_paused(registry) {
        Some("is paused")
    } else {
        None
    }
}

/// Whether the field at this JSON pointer affects what is written.
fn decides_a_write(resource: &Resource, pointer: &str) -> bool {
    let spec = &resource.document.value["spec"];
    match pointer.split('/').collect::<Vec<_>>()[..] {
        ["", "spec"] => true,
        ["", "spec", field, ..] if resource.registry().is_some() => REGISTRY_FIELDS.contains(&field),
        ["", "spec", field, ..] => !["registryRef", "pods", "contact"].contains(&field),
        // The name is the default subject.
        ["", "metadata", "name"] => {
            resource.managed_kind().is_some() && spec["subject"].is_null() && spec["subjectNaming"].is_null()
        }
        _ => false,
    }
}

/// `selection` is None if the operator deploys the files. It would not refuse what only `apply` refuses.
fn change_problems(
    case: &Case<'_>,
    selection: Option<&Selection>,
    referenced: &ReferenceNames<'_>,
) -> Vec<ChangeProblem> {
    let mut problems = Vec::new();
    // The dry run of `apply` rejects these two itself, and knows the registry's mode.
    if case.unit.pipeline.is_none() {
        if let Some((owner, mode)) = case.placed().and_then(read_only_mode) {
            problems.push(ChangeProblem::ReadOnly { file: owner.document.file_name().to_owned(), mode });
        }
        if selection.is_some() && case.action() == Action::Update {
            problems.extend(missing_level(case).map(ChangeProblem::UndeclaredLevel));
        }
    }
    let of_subject = selection.and_then(|selection| unnamed::problem_of_change(selection, referenced, case));
    problems.extend(of_subject.map(ChangeProblem::UnnamedSubject));
    problems
}

fn run_problems(pipeline: &Pipeline<'_>, cases: &[Case<'_>]) -> Vec<RunProblem> {
    let unwritten = cases.iter().filter(|case| !pipeline.selection.writes(case.resource()));
    let mut problems: Vec<_> = unwritten.filter_map(|case| problem_of_unwritten(pipeline.selection, case)).collect();
    problems.extend(pipeline.unknown_releases.clone().map(RunProblem::UnknownReleases));
    problems
}

/// A resource that the plan needs but does not write must be valid, and in sync.
fn problem_of_unwritten(selection: &Selection, case: &Case<'_>) -> Option<RunProblem> {
    let resource = case.resource();
    let named = Verdict::about(resource, case.facts.subject.as_ref());
    let (title, file) = (format!("{} {}", named.kind, named.name_in(&named.namespace)), named.file);
    if matches!(resource.managed_kind(), Some(ManagedKind::Schema | ManagedKind::SubjectConfig)) {
        if case.action() == Action::Unchanged {
            return None;
        }
        let why = selection.skipped.get(&resource.source.path).map_or("it is outside the named paths", String::as_str);
        return Some(RunProblem::NeededResource { file, title, why: why.to_owned() });
    }

    // An invalid Schema makes its users fail anyway. Any other invalid resource may declare a level or a consumer.
    // An unready consumer is valid, and so was taken into account.
    if resource.kind == Kind::Schema || case.assessed.is_unready || case.action() != Action::Rejected {
        return None;
    }
    let error = case.assessed.all_findings().next().map(|finding| finding.message.clone()).unwrap_or_default();
    Some(RunProblem::InvalidResource { file, title, error })
}
