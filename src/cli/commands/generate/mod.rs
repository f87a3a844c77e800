//! `generate`: turns plain schema files into Schema and SchemaConsumer resources.

mod output_directory;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::path::PathBuf;
use std::rc::Rc;

use self::output_directory::{OutputDirectory, generated_manifests};
use crate::cli::output::print_diagnostic;
use crate::cli::output::{self, files, message_line, print_warning};
use crate::codes::Code;
use crate::compat::diff::listed;
use crate::compat::model::profile::DEFAULT_PROFILE;
use crate::findings::render;
use crate::gate::compare::invalid::{self, SchemaErrorCause};
use crate::gate::compare::locations::location_in_text;
use crate::gate::decide::diagnostic::Severity;
use crate::gate::decide::files::project::unused_entries;
use crate::gate::decide::unit::decide;
use crate::gate::decide::unnamed;
use crate::gate::decide::verdict::{Action, Verdict};
use crate::gate::gather::offline::validated;
use crate::gate::report::words;
use crate::repository::error::CommandError;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::resources::resource::{Resource, Role, Usage};
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;

#[derive(clap::Args, Debug)]
pub struct GenerateArguments {
    /// Directories that imports are relative to, or files. Default: include in registrar.yaml, or without that file the current directory.
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// The directory for the resources. Default: output in registrar.yaml, or else standard output.
    #[arg(long, short)]
    dir: Option<PathBuf>,
    /// Writes nothing, and exits with 1 if the directory is out of date.
    #[arg(long)]
    check: bool,
    /// Also writes a kustomization.yaml that lists the resources. Later runs keep it current without this flag.
    #[arg(long)]
    kustomization: bool,
    /// The project file. Default: registrar.yaml, if it exists.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

pub fn run(arguments: &GenerateArguments) -> Result<u8, CommandError> {
    let mut scope = InputScope::new(&arguments.paths, arguments.config.as_deref())?;
    let mut project = scope.single_project(&Disk::default())?;
    if scope.paths.is_empty() && project.file.as_os_str().is_empty() {
        scope.paths.push(paths::current_directory().to_owned());
    }
    if let Some(directory) = &arguments.dir {
        Rc::make_mut(&mut project).output = Some(paths::absolute(directory));
    }
    // Only the whole project shows which generated files are obsolete.
    let is_whole = scope.paths.iter().all(|path| path.exists() && project.include_directory_of(path).is_some());
    if is_whole {
        scope.paths = project.include.clone();
    }
    let resources = generate_manifests(&scope, &project, is_whole)?;
    match &project.output {
        Some(path) => {
            let directory = OutputDirectory { path, prunes: is_whole, adds_kustomization: arguments.kustomization };
            directory.synchronize(resources, arguments.check)
        }
        None if arguments.check || arguments.kustomization => {
            let flag = if arguments.check { "--check" } else { "--kustomization" };
            Err(CommandError::Usage(format!("{flag} needs --dir, or output in registrar.yaml")))
        }
        None => Ok(output::print(&resources.into_values().collect::<Vec<_>>().join("---\n")).map(|()| 0)?),
    }
}

/// The YAML of each resource, by the name of its file. Fails with every file that the operator would reject.
fn generate_manifests(
    scope: &InputScope,
    project: &Rc<Project>,
    is_whole: bool,
) -> Result<BTreeMap<String, String>, CommandError> {
    let mut inventory = Inventory::of_plain_files(&Disk::default(), scope, project.clone())?;
    let mut errors = inventory.take_errors();

    for file in inventory.files.values() {
        if let FileState::Skipped(why) = &file.state {
            print_warning(&format!("{}: skipped: {why}", file.name));
        }
    }
    inventory.resources.retain(|resource| resource.source.role != Role::Incidental);
    let revision = Revision::new(inventory, None);
    let is_empty = revision.schemas.is_empty() && project.consumers.is_empty() && errors.is_empty();
    if is_empty && !(is_whole && has_only_manifests_of_excluded_files(scope, project)?) {
        return Err(CommandError::Usage(
            "found no Avro, Protobuf or JSON Schema file; name a directory, or run schema-registrar init".into(),
        ));
    }
    let mut checked = decide(&validated(&revision)).verdicts;
    skip_own_file_references(&mut checked, &revision, project);
    let findings =
        checked.iter().flat_map(|(_, entry)| &entry.findings).filter(|finding| finding.severity == Severity::Error);
    errors.extend(
        findings.map(|finding| CommandError::for_file(finding.location.to_string(), words::message_with_hint(finding))),
    );
    if errors.is_empty() && project.file.as_os_str().is_empty() {
        let has_manifest = |resource: &Resource| {
            project.output.as_ref().is_some_and(|output| output.join(resource.generated_file_name()).exists())
        };
        let new = unnamed::problems_in(&revision).into_iter().filter(|(resource, _)| !has_manifest(resource));
        errors.extend(new.map(|(resource, problem)| CommandError::for_file(resource.document.file_name(), problem)));
    }
    if !errors.is_empty() {
        return Err(CommandError::Several(errors));
    }
    let unused = if is_whole { unused_entries(project, &revision) } else { Vec::new() };
    let remote =
        checked.iter().flat_map(|(_, entry)| &entry.findings).filter(|finding| finding.code == Code::RemoteReference);
    remote
        .chain(&unused)
        .for_each(|finding| print_warning(&format!("{}: {}", finding.location, words::message_with_hint(finding))));
    notes_on_parts(&revision, project)
        .iter()
        .for_each(|note| print_diagnostic(&format!("note: {}", message_line(note))));
    Ok(checked
        .iter()
        .map(|(resource, _)| (resource.generated_file_name(), files::to_lossless_yaml(&resource.document.value)))
        .collect())
}

/// Whether `exclude` removes all Schemas on purpose, as before a move to another registry.
fn has_only_manifests_of_excluded_files(scope: &InputScope, project: &Project) -> Result<bool, CommandError> {
    let Some(output) = project.output.as_ref().filter(|output| output.exists()) else { return Ok(false) };
    let excluded = Inventory::of_plain_files(&Disk::default(), scope, Rc::new(project.without_exclude()))?.resources;
    let names: HashSet<_> = excluded.iter().map(|resource| output.join(resource.generated_file_name())).collect();
    Ok(!names.is_empty() && generated_manifests(output).iter().all(|manifest| names.contains(manifest)))
}

/// Says which manifests are no longer needed. Without earlier output, it names the files that get none.
fn notes_on_parts(revision: &Revision, project: &Project) -> Vec<String> {
    let with_usage = |usage| {
        revision.schemas.iter().map(|placed| &placed.resource).filter(move |resource| resource.source.usage == usage)
    };
    let Some(output) = project.output.as_ref().filter(|output| output.exists()) else {
        let parts = with_usage(Usage::Part).filter_map(|part| part.source.plain.as_ref());
        let names: Vec<_> =
            parts.map(|plain| plain.part.clone().unwrap_or_else(|| paths::display(&plain.path))).collect();
        if names.is_empty() {
            return Vec::new();
        }
        return vec![format!(
            "no Schema for shared types that are only inlined: {}; a rule with a subject adds one",
            listed(&names)
        )];
    };
    let note = |part: &Rc<Resource>| {
        format!(
            "{} can be deleted, because {} is only inlined in other files; its subject would stay in the registry",
            paths::display(&output.join(part.generated_file_name())),
            part.document.file_name()
        )
    };
    with_usage(Usage::PartWithManifest).map(note).collect()
}

/// Leaves out each new file that names itself in a `$ref`, and the files that reference it. Other tools accept such a
/// file, so it does not stop the rest from being generated.
fn skip_own_file_references(checked: &mut Vec<(Rc<Resource>, Verdict)>, revision: &Revision, project: &Project) {
    let catalogs = revision.catalogs_by_resource();
    let has_output = |name: &str| project.output.iter().any(|output| output.join(format!("{name}.yaml")).exists());
    let mut causes = HashMap::new();
    for (resource, _) in checked.iter().filter(|(_, entry)| entry.action == Action::Rejected) {
        let snapshot = resource.schema().and_then(|schema| catalogs[&resource.id].snapshot(resource, schema).ok());
        let invalid = snapshot.and_then(|snapshot| invalid::find_first_error(&snapshot, DEFAULT_PROFILE, true));
        if let Some(invalid) = invalid.filter(|invalid| invalid.cause == SchemaErrorCause::OwnFileReference) {
            let place = location_in_text(catalogs[&resource.id], resource, invalid.offset);
            causes.insert(resource.id, format!("{place}: {}", render::for_resource(&invalid.message)));
        }
    }
    if causes.is_empty() {
        return;
    }
    let affected = |(resource, entry): &(Rc<Resource>, Verdict)| {
        let inputs = catalogs[&resource.id].dependency_closure(resource);
        let cause = inputs.iter().find_map(|input| causes.get(&input.id));
        cause.map(|cause| (resource.id, entry.name.clone(), format!("{}: skipped: {cause}", entry.file)))
    };
    let skipped: Vec<_> = checked.iter().filter_map(affected).collect();
    // Leaving out a file that has a resource would remove that resource.
    if skipped.iter().any(|(_, name, _)| has_output(name)) {
        return;
    }
    skipped.iter().for_each(|(.., warning)| print_warning(warning));
    let skipped: HashSet<_> = skipped.into_iter().map(|(id, ..)| id).collect();
    checked.retain(|(resource, _)| !skipped.contains(&resource.id));
}
