//! `init`: writes a `registrar.yaml` for the schema files of a repository.

mod adoption;
mod clients;
mod generated_avro;
mod layout;
mod matching;
mod openapi;
mod plugins;
mod recipe;
mod registered;
mod rules;
mod shared_types;
mod survey;
mod template;
mod trial;
mod unrelated;

use std::io::Write;
use std::path::{Path, PathBuf};

use self::adoption::RegistrySource;
use self::layout::Layout;
use crate::cli::connect::RegistryFlags;
use crate::cli::output::{self, message_line};
use crate::gate::history::tags::Tags;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::project::FILE_NAME;
use crate::repository::scope::InputScope;
use crate::repository::tree::TreeListing;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::git;

#[derive(clap::Args, Debug)]
// A variable that was set for other commands must not change what a plain `init` writes.
#[command(mut_arg("registry", |flag| flag.env(None).help("Takes each file's subjects and levels from this registry. It is only read")))]
#[command(group = clap::ArgGroup::new("source").args(["registry", "command_config"]).multiple(true))]
pub struct InitArguments {
    /// The directory to inspect, in which registrar.yaml is written.
    #[arg(value_name = "DIR", default_value = ".")]
    directory: PathBuf,
    /// With --registry: only the subjects that match; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB", default_value = "*", requires = "source")]
    subject: Vec<String>,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub fn run(arguments: &InitArguments) -> Result<u8, CommandError> {
    let directory = paths::absolute(&arguments.directory);
    let (file, place) = (directory.join(FILE_NAME), paths::display(&directory));
    let name = paths::display(&file);
    if !directory.is_dir() {
        return Err(CommandError::for_file(&arguments.directory, "is not a directory"));
    } else if file.symlink_metadata().is_ok() {
        return Err(CommandError::for_file(&name, "exists already; edit it, or move it away to start again"));
    }
    InputScope { paths: vec![directory.clone()], ..InputScope::default() }
        .refuse_misnamed_file(&Disk::default(), &TreeListing::new())?;
    let registry = RegistrySource { flags: &arguments.connection, patterns: &arguments.subject };
    let families = Tags::local(&directory).unwrap_or_default().families();
    let releases = families.first().filter(|_| families.len() == 1).map(String::as_str);
    let render = |layout: &Layout| template::render_project_file(layout, releases, &directory);
    let layout = Layout::inspect(&directory, arguments.connection.is_given().then_some(&registry), render)?;
    let text = render(&layout);
    // A part of the file would keep the next run from starting.
    let write = |mut created: std::fs::File| {
        created.write_all(text.as_bytes()).inspect_err(|_| drop(std::fs::remove_file(&file)))
    };
    let created = std::fs::File::create_new(&file).and_then(write);
    created.map_err(|error| CommandError::for_file(&name, format!("cannot write it: {error}")))?;

    let mut lines = vec![format!("Wrote {name}.")];
    lines.extend(layout.roots.iter().map(|root| format!("  {}: {}", root.path, root.description)));
    lines.extend(layout.left_out.iter().map(|(path, why)| format!("  {path}: left out, because {why}")));
    lines.extend(layout.environments.iter().map(|environment| {
        format!("  {}: environment {}", survey::relative_path_text(environment.root(), &directory), environment.name)
    }));
    lines.extend(layout.unresolved_subjects.iter().map(|(subject, path)| {
        format!("  {subject}: this subject was not copied, because {path} was not found; add a rule with its file")
    }));
    lines.extend(layout.unplaced_levels.iter().map(|(subject, level)| {
        format!("  {subject}: its level {level} was not copied, because no file has this subject; add a rule with both")
    }));
    if layout.roots.is_empty() && !layout.needs_rendering {
        lines.push(
            "Found no schema file that needs a resource. When you add some, list their directory under include.".into(),
        );
    }
    if families.len() > 1 {
        let patterns = Vec::from_iter(families.iter().map(|pattern| format!("{pattern:?}"))).join(", ");
        lines.push(format!(
            "The tags have several families: {patterns}. If one publishes these schemas, set releases to it."
        ));
    }
    lines.extend(reminder_of_subjects(layout.subjects.iter().filter(|rule| rule.needs_review).count()));
    if layout.files_without_rule > 0 {
        lines.push(format!(
            "Files without a rule: {}. Their subjects are their paths, but serializers look for TOPIC-value, so add \
             rules or a subject template to {FILE_NAME} before you register.",
            layout.files_without_rule
        ));
    }
    match &layout.adoption {
        Some(adoption) => lines.extend(adoption.report()),
        None => lines.extend(trial::unresolved_imports(&text, &directory)?),
    }
    lines.extend(layout.recipe.report(layout.adoption.as_ref()));
    lines.extend([String::new(), if place == "." { "Next:".into() } else { format!("Next, in {place}:") }]);
    let steps = next_steps(&layout, &default_branch(&directory));
    let width = steps.iter().map(|(command, _)| command.len()).max().unwrap_or_default();
    lines.extend(steps.iter().map(|(command, why)| format!("  {command:<width$}  # {why}")));
    output::print(&lines.iter().map(|line| message_line(line) + "\n").collect::<String>())?;
    Ok(0)
}

/// The commands of the walkthrough, each with its purpose. A repository without an application may have no cluster.
fn next_steps(layout: &Layout, base: &str) -> Vec<(String, &'static str)> {
    let has_files = !layout.roots.is_empty();
    let is_service = has_files && layout.recipe.has_applications();
    let render = if is_service || layout.needs_rendering { " --render" } else { "" };
    let steps = [
        (layout.adoption.is_some(), "plan --registry URL", "see what would change"),
        (
            has_files,
            "generate --kustomization",
            "write the Schemas, and commit them; for a shared registry, first set registryRef",
        ),
        (
            has_files && !is_service,
            "apply --registry URL --applied-ref refs/applied/production",
            "or commit and push the files, and register them without a cluster; at first with --new-registry",
        ),
        (true, &format!("check{render} --against-git {base}"), "in each pull request"),
    ];
    let needed = steps.into_iter().filter(|(is_needed, ..)| *is_needed);
    needed.map(|(_, command, why)| (format!("schema-registrar {command}"), why)).collect()
}

fn reminder_of_subjects(files: usize) -> Option<String> {
    let fact = match files {
        0 => return None,
        1 => "The subject of 1 file is only its file name".to_owned(),
        _ => format!("The subjects of {files} files are only their file names"),
    };
    Some(format!("{fact}. Serializers look for TOPIC-value, so edit the rules in {FILE_NAME} before you register."))
}

/// The remote's default branch, which a clone records.
fn default_branch(directory: &Path) -> String {
    let recorded = git::run(directory, &["symbolic-ref", "--short", "refs/remotes/origin/HEAD"]);
    recorded.map_or_else(|_| "origin/main".to_owned(), |branch| branch.trim().to_owned())
}
