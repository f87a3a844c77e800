//! The one list of what `apply` refuses. No IO.
//!
//! `apply` fails on each entry. `check` and `plan` pass the facts that they have, and `warnings` shows the entries.
//!
//! A new refusal is a variant of one of the three problems, a condition in the function for that problem, and a row in
//! the tests.

use std::collections::BTreeSet;
use std::rc::Rc;

use super::selection::Selection;
use super::unnamed::{self, SubjectProblem};
use super::unrendered::UnrenderedFile;
use crate::api::{Level, ManagedKind, Management, Mode, Role as RegistryRole, SchemaRegistry};
use crate::codes;
use crate::gate::diagnostic::Diagnostic;
use crate::gate::verdict::change::{Action, Change, Edit};
use crate::gate::verdict::offer::missing_level;
use crate::gate::verdict::preflight::CheckedResources;
use crate::gate::verdict::result::UnitResult;
use crate::reconcile::is_paused;
use crate::repository::formats::pinpoint::Location;
use crate::repository::past::levels::read_only_mode;
use crate::repository::past::revision::Revision;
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

/// What a command knows about one input.
#[derive(Clone, Copy)]
pub struct Facts<'a> {
    pub head: &'a Revision,
    /// What `apply` would write. None if the operator deploys the files, so that only its own refusals count.
    pub selection: Option<&'a Selection>,
    pub unrendered_files: &'a [UnrenderedFile],
    pub verdicts: Verdicts<'a>,
}

#[derive(Clone, Copy)]
pub enum Verdicts<'a> {
    /// Only the files are known.
    None,
    /// What the operator would do. `is_live` says whether a registry was asked.
    OfOperator {
        checked: &'a CheckedResources,
        is_live: bool,
    },
    OfApply(&'a DryRun<'a>),
}

/// What a dry run of `apply` has found in the registry and in git.
pub struct DryRun<'a> {
    /// These include the resources that are needed, and not written.
    pub checked: &'a CheckedResources,
    pub result: &'a UnitResult,
    pub fail_on: &'a [String],
    /// Why a new version might skip a release.
    pub unknown_releases: Option<String>,
    /// The findings about the parts of the input that got no verdict.
    pub unchecked_parts: Vec<Diagnostic>,
    /// Why the registry may have lost a subject.
    pub data_loss: Option<String>,
}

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
#[derive(Debug, thiserror::Error)]
pub enum RunProblem {
    #[error("{file}: {title} is needed and differs from the registry, but {why}; apply it too")]
    NeededResource { file: String, title: String, why: String },
    #[error("{file}: {title} may concern the applied subjects, but is invalid: {error}")]
    InvalidResource { file: String, title: String, error: String },
    #[error("releases may be skipped, because {0}")]
    UnknownReleases(String),
    #[error("{file}: {message}")]
    UncheckedPart { file: String, message: String },
    #[error("{0}")]
    DataLoss(String),
}

/// Everything for which `apply` would write nothing, as far as these facts show it.
pub fn refusals(facts: &Facts<'_>) -> Vec<Refusal> {
    let mut all = Vec::new();
    if let Some(selection) = facts.selection {
        all.extend(input_problems(selection, facts.unrendered_files).into_iter().map(Refusal::Input));
    }
    all.extend(change_refusals(facts));
    if let (Verdicts::OfApply(run), Some(selection)) = (facts.verdicts, facts.selection) {
        all.extend(run_problems(selection, run).into_iter().map(Refusal::Run));
        all.extend(run.result.fails(run.fail_on).then_some(Refusal::FailedReport));
    }
    all
}

impl<'a> Facts<'a> {
    /// What is known before any verdict.
    pub fn of_files(head: &'a Revision, selection: &'a Selection) -> Facts<'a> {
        Facts { head, selection: Some(selection), unrendered_files: &[], verdicts: Verdicts::None }
    }
}

impl Refusal {
    /// The line with which `apply` ends instead of its report. None if the report shows the cause.
    pub fn line(&self) -> Option<String> {
        match self {
            Refusal::Input(problem) => Some(problem.to_string()),
            Refusal::Change(resource, problem) => Some(format!("{}: {problem}", resource.document.file_name())),
            Refusal::Run(problem) => Some(problem.to_string()),
            Refusal::FailedReport => None,
        }
    }
}

impl ChangeProblem {
    /// The message and the place of the warning in a pull request.
    pub fn warning(&self, resource: &Resource) -> (String, Location) {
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

fn change_refusals(facts: &Facts<'_>) -> Vec<Refusal> {
    let checked = match facts.verdicts {
        Verdicts::None => return Vec::new(),
        Verdicts::OfOperator { checked, .. } | Verdicts::OfApply(&DryRun { checked, .. }) => checked,
    };
    let referenced = facts.selection.map(unnamed::reference_names).unwrap_or_default();
    let mut all = Vec::new();
    for (resource, entry) in checked.iter().filter(|(_, entry)| entry.writes_a_version()) {
        let mut add = |problem| all.push(Refusal::Change(resource.clone(), problem));
        // The dry run of `apply` rejects these two itself, and knows the registry's mode.
        if let Verdicts::OfOperator { is_live, .. } = facts.verdicts {
            let mut schemas = entry.subject.iter().flat_map(|subject| facts.head.schemas_of_subject(subject));
            if let Some((owner, mode)) =
                schemas.find(|placed| placed.resource.id == resource.id).and_then(read_only_mode)
            {
                add(ChangeProblem::ReadOnly { file: owner.document.file_name().to_owned(), mode });
            }
            if facts.selection.is_some()
                && entry.action == Action::Update
                && let Some(edit) = missing_level(facts.head, resource, entry, is_live)
            {
                add(ChangeProblem::UndeclaredLevel(edit));
            }
        }
        if let Some(selection) = facts.selection
            && let Some(problem) = unnamed::problem_of_change(selection, &referenced, resource, entry)
        {
            add(ChangeProblem::UnnamedSubject(problem));
        }
    }
    all
}

fn run_problems(selection: &Selection, run: &DryRun<'_>) -> Vec<RunProblem> {
    let unwritten = run.checked.iter().filter(|(resource, _)| !selection.writes(resource));
    let mut problems: Vec<_> =
        unwritten.filter_map(|(resource, entry)| problem_of_unwritten(selection, resource, entry)).collect();
    problems.extend(run.unknown_releases.clone().map(RunProblem::UnknownReleases));
    for finding in run.unchecked_parts.iter().filter(|finding| finding.code == codes::FILE_SKIPPED) {
        problems
            .push(RunProblem::UncheckedPart { file: finding.location.file.clone(), message: finding.message.clone() });
    }
    problems.extend(run.data_loss.clone().map(RunProblem::DataLoss));
    problems
}

/// A resource that the plan needs but does not write must be valid, and in sync.
fn problem_of_unwritten(selection: &Selection, resource: &Resource, entry: &Change) -> Option<RunProblem> {
    let file = entry.file.clone();
    let title = entry.title();
    if matches!(resource.managed_kind(), Some(ManagedKind::Schema | ManagedKind::SubjectConfig)) {
        if entry.action == Action::Unchanged {
            return None;
        }
        let why = selection.skipped.get(&resource.source.path).map_or("it is outside the named paths", String::as_str);
        return Some(RunProblem::NeededResource { file, title, why: why.to_owned() });
    }

    // An invalid Schema makes its users fail anyway. Any other invalid resource may declare a level or a consumer.
    // An unready consumer is valid, and so was taken into account.
    if resource.kind == Kind::Schema || entry.is_unready || entry.action != Action::Rejected {
        return None;
    }
    let error = entry.findings.first().map(|finding| finding.message.clone()).unwrap_or_default();
    Some(RunProblem::InvalidResource { file, title, error })
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::gate::diagnostic::Severity;
    use crate::gate::verdict::judge::validate;
    use crate::repository::inventory::Inventory;
    use crate::repository::inventory::reader::FileClassifier;
    use crate::repository::scope::InputScope;
    use crate::repository::tree::disk::Disk;

    const ORDERS: (&str, &str) = ("orders-value.avsc", r#""int""#);
    const UNNAMED: (&str, &str) = ("Order.avsc", r#""int""#);

    fn manifest(kind: &str, name: &str, spec: &str) -> String {
        format!(
            "{{apiVersion: schemaregistrar.dev/v1alpha1, kind: {kind}, metadata: {{name: {name}}}, spec: {{{spec}}}}}"
        )
    }

    fn schema(name: &str, spec: &str) -> String {
        manifest("Schema", name, &format!(r#"schema: '"int"', {spec}"#))
    }

    fn revision(files: &[(&str, &str)]) -> Revision {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let path = folder.path().join(name);
            std::fs::create_dir_all(paths::parent(&path)).unwrap();
            std::fs::write(path, text).unwrap();
        }
        let scope = InputScope::new(&[folder.path().to_owned()], None).unwrap();
        Revision::new(Inventory::load(Disk::WHOLE, &mut FileClassifier::default(), &scope).unwrap(), None)
    }

    /// The names of the variants, separated by spaces.
    fn names(facts: &Facts<'_>) -> String {
        let name = |refusal: &Refusal| {
            let text = match refusal {
                Refusal::Input(problem) => format!("{problem:?}"),
                Refusal::Change(_, problem) => format!("{problem:?}"),
                Refusal::Run(problem) => format!("{problem:?}"),
                Refusal::FailedReport => "FailedReport".to_owned(),
            };
            text.chars().take_while(char::is_ascii_alphabetic).collect::<String>()
        };
        refusals(facts).iter().map(name).collect::<Vec<_>>().join(" ")
    }

    /// Gives each Schema this action. An update breaks its level, with an override.
    fn verdicts(head: &Revision, action: Action) -> CheckedResources {
        let mut checked = validate(head);
        for (_, entry) in checked.iter_mut().filter(|(resource, _)| resource.schema().is_some()) {
            entry.action = action;
            entry.broken_level = (action == Action::Update).then_some(Level::Backward);
        }
        checked
    }

    #[rstest]
    #[case::all_is_well(&[ORDERS], "")]
    #[case::no_file(&[], "NothingFound")]
    #[case::paused(&[("a.yaml", &*schema("a, annotations: {schemaregistrar.dev/paused: 'true'}", ""))], "AllSkipped")]
    #[case::two_registries(&[("a.yaml", &*schema("a", "")), ("b.yaml", &*schema("b", "registryRef: {name: eu}"))], "SeveralRegistries")]
    #[case::two_global_levels(
        &[
            ("a/registrar.yaml", "{include: [.], globalCompatibility: FULL}"),
            ("a/a-value.avsc", ORDERS.1),
            ("b/registrar.yaml", "{include: [.], globalCompatibility: NONE}"),
            ("b/b-value.avsc", ORDERS.1),
        ],
        "SeveralGlobalLevels"
    )]
    #[case::variable_in_the_subject(&[("a.yaml", &*schema("a", "subject: '${TEAM}.a'"))], "UnfilledVariable")]
    #[case::observed_registry(
        &[("a.yaml", &*schema("a", "")), ("r.yaml", &*manifest("SchemaRegistry", "default", "urls: ['http://r'], management: Observe"))],
        "RegistryNotWritten"
    )]
    fn files_alone(#[case] files: &[(&str, &str)], #[case] expected: &str) {
        let head = revision(files);
        assert_eq!(names(&Facts::of_files(&head, &Selection::of(&head, None))), expected);
    }

    /// The last two columns are for files that `apply` writes, and for those that the operator deploys.
    #[rstest]
    #[case::named_subject(&[ORDERS], Action::Create, "", "")]
    #[case::unnamed_subject(&[UNNAMED], Action::Create, "UnnamedSubject", "")]
    #[case::unnamed_subject_exists(&[UNNAMED], Action::Unchanged, "", "")]
    #[case::override_without_a_level(&[("a.yaml", &*schema("a", ""))], Action::Update, "UndeclaredLevel", "")]
    #[case::override_with_a_level(&[("a.yaml", &*schema("a", "compatibility: FULL"))], Action::Update, "", "")]
    #[case::read_only(
        &[("a.yaml", &*schema("a", "")), ("c.yaml", &*manifest("SubjectConfig", "a", "mode: READONLY"))],
        Action::Create,
        "ReadOnly",
        "ReadOnly"
    )]
    fn verdicts_of_the_operator(
        #[case] files: &[(&str, &str)],
        #[case] action: Action,
        #[case] for_apply: &str,
        #[case] for_operator: &str,
    ) {
        let head = revision(files);
        let selection = Selection::of(&head, None);
        let verdicts = Verdicts::OfOperator { checked: &verdicts(&head, action), is_live: false };
        let facts = Facts { verdicts, ..Facts::of_files(&head, &selection) };
        assert_eq!([names(&facts), names(&Facts { selection: None, ..facts })], [for_apply, for_operator]);
    }

    fn finding(code: &str, severity: Severity) -> Diagnostic {
        Diagnostic { severity, ..Diagnostic::warning(code, "why", Location::start_of("a")) }
    }

    #[rstest]
    #[case::all_is_well(ORDERS, None, |_: &mut DryRun<'_>| {}, "")]
    #[case::unnamed_subject(UNNAMED, None, |_: &mut DryRun<'_>| {}, "UnnamedSubject")]
    #[case::error(ORDERS, Some(finding("NotAdopted", Severity::Error)), |_: &mut DryRun<'_>| {}, "FailedReport")]
    #[case::warning(ORDERS, Some(finding("Other", Severity::Warning)), |_: &mut DryRun<'_>| {}, "")]
    #[case::selected_warning(ORDERS, Some(finding("Selected", Severity::Warning)), |_: &mut DryRun<'_>| {}, "FailedReport")]
    #[case::no_tags(ORDERS, None, |run: &mut DryRun<'_>| run.unknown_releases = Some("why".into()), "UnknownReleases")]
    #[case::wiped(ORDERS, None, |run: &mut DryRun<'_>| run.data_loss = Some("why".into()), "DataLoss")]
    #[case::skipped_file(
        ORDERS,
        None,
        |run: &mut DryRun<'_>| run.unchecked_parts = vec![finding(codes::FILE_SKIPPED, Severity::Warning)],
        "UncheckedPart"
    )]
    fn dry_run_of_apply(
        #[case] file: (&str, &str),
        #[case] found: Option<Diagnostic>,
        #[case] edit: impl Fn(&mut DryRun<'_>),
        #[case] expected: &str,
    ) {
        let head = revision(&[file]);
        let mut checked = verdicts(&head, Action::Create);
        checked[0].1.findings = Vec::from_iter(found);
        let result = UnitResult { checked: checked.clone(), ..UnitResult::default() };
        let mut run = DryRun {
            checked: &checked,
            result: &result,
            fail_on: &["Selected".to_owned()],
            unknown_releases: None,
            unchecked_parts: Vec::new(),
            data_loss: None,
        };
        edit(&mut run);
        let selection = Selection::of(&head, None);
        assert_eq!(names(&Facts { verdicts: Verdicts::OfApply(&run), ..Facts::of_files(&head, &selection) }), expected);
    }
}
