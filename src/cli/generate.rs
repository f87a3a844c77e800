//! `generate`: turns plain schema files into Schema resources.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use crate::cli::input::imports::absolute;

use super::error::CliError;
use super::files;
use super::input::catalog::Catalog;
use super::input::project::{GENERATED, Project};
use super::input::source::extension;
use super::input::tree::{Selection, on_disk};
use super::output::{self, bounded};
use super::report::model::Action;
use super::review::{offline, preflight};
use crate::api::Level;
use crate::compat::model::profile::CONFLUENT_8_3;

#[derive(clap::Args, Debug)]
pub struct GenerateArguments {
    /// Directories that imports are relative to, or files. Default: include in registrar.yaml.
    #[arg(value_name = "PATH")]
    paths: Vec<PathBuf>,
    /// The directory for the resources. Default: output in registrar.yaml, or else standard output.
    #[arg(long, short)]
    dir: Option<PathBuf>,
    /// Writes nothing, and exits with 1 if the directory is out of date.
    #[arg(long)]
    check: bool,
    /// The project file. Default: registrar.yaml, if it exists.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
}

pub fn run(arguments: &GenerateArguments) -> Result<u8, CliError> {
    let project = Project::load(arguments.config.as_deref(), &arguments.paths)?;
    // Only the whole project shows which generated files are obsolete.
    let is_whole = arguments
        .paths
        .iter()
        .all(|it| it.exists() && project.include.iter().any(|root| absolute(it).starts_with(absolute(root))));
    let resources =
        resources(&Selection::plain(if is_whole { &project.include } else { &arguments.paths }, project.clone()))?;
    match arguments.dir.as_ref().or(project.output.as_ref()) {
        Some(directory) => synchronize(on_disk(directory), resources, is_whole, arguments.check),
        None if arguments.check => Err(CliError::Usage("--check needs --dir, or output in registrar.yaml".into())),
        None => Ok(output::print(&resources.into_values().collect::<Vec<_>>().join("---\n")).map(|()| 0)?),
    }
}

/// The YAML of each resource, by name. Fails if any of them would be rejected.
fn resources(selection: &Selection) -> Result<BTreeMap<String, String>, CliError> {
    let catalog = Catalog::new(selection.resources(&selection.read()?).into_iter().collect::<Result<_, _>>()?);
    if catalog.resources.is_empty() {
        return Err(CliError::Usage(
            "found no .avsc, .proto or .json schema; name a directory, or set include in registrar.yaml".into(),
        ));
    }
    let mut checked = preflight::check(&catalog);
    offline::review(&catalog, &mut checked, None, &offline::Defaults { level: Level::None, profile: &CONFLUENT_8_3 });
    if let Some(first) =
        checked.iter().filter(|it| it.1.action == Action::Rejected).find_map(|it| it.1.findings.first())
    {
        return Err(CliError::file(first.location.to_string(), first.text()));
    }
    Ok(catalog.resources.iter().map(|it| (it.key.name.clone(), files::yaml(&it.document.value))).collect())
}

fn synchronize(
    directory: &Path,
    resources: BTreeMap<String, String>,
    prunes: bool,
    only_checks: bool,
) -> Result<u8, CliError> {
    let (count, is_ours) =
        (resources.len(), |path: &Path| files::existing(path).is_none_or(|it| it.starts_with(GENERATED)));
    let present = std::fs::read_dir(directory).into_iter().flatten().flatten().map(|it| it.path());
    let mut due: BTreeMap<_, _> =
        present.filter(|it| it.is_file() && extension(it) == "yaml" && is_ours(it)).map(|it| (it, None)).collect();
    due.extend(
        resources
            .into_iter()
            .map(|(name, yaml)| (directory.join(name + ".yaml"), Some(format!("{GENERATED}\n{yaml}")))),
    );
    due.retain(|path, text| files::existing(path) != *text);
    if let Some(path) = due.keys().find(|it| !is_ours(it)) {
        return Err(CliError::file(path, "exists and was not generated; move it, or use another directory"));
    }
    for path in due.iter().filter(|it| !prunes && it.1.is_none()).map(|it| it.0) {
        output::print(&format!(
            "{}: has no source among these paths; delete it if it is obsolete\n",
            bounded(&path.to_string_lossy())
        ))?;
    }
    due.retain(|_, text| prunes || text.is_some());
    for (path, text) in &due {
        let done = match text {
            _ if only_checks => "out of date",
            Some(text) => files::write(path, text).map(|()| "written")?,
            None => std::fs::remove_file(path).map(|()| "removed").map_err(|error| CliError::file(path, error))?,
        };
        output::print(&format!("{}: {done}\n", bounded(&path.to_string_lossy())))?;
    }
    let is_stale = only_checks && !due.is_empty();
    output::print(&if is_stale {
        "Run schema-registrar generate.\n".to_owned()
    } else {
        format!("Resources up to date: {count}.\n")
    })?;
    Ok(is_stale.into())
}
