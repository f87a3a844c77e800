//! `check` and `plan`: validates resources, and compares them with a registry or an earlier revision.

pub mod baseline;
pub mod details;
mod live;
pub mod offline;
pub mod preflight;

use std::path::PathBuf;
use std::rc::Rc;

use self::baseline::Baseline;

use super::connect::{RegistryFlags, block_on};
use super::error::CliError;
use super::input::catalog::{Catalog, Resource};
use super::input::git::Repository;
use super::input::project::Project;
use super::input::tree::{Selection, Tree};
use super::report::model::Report;
use super::report::render::{Format, render};
use super::{output, values};
use crate::api::{Level, Reason};
use crate::compat::model::profile::Profile;

#[derive(clap::Args, Debug)]
pub struct ReviewArguments {
    /// Files, directories, or - for standard input. Other kinds of resource are ignored.
    #[arg(value_name = "PATH", default_value = ".")]
    paths: Vec<PathBuf>,
    /// A directory or file with the previous manifests.
    #[arg(long, value_name = "DIR")]
    against: Option<PathBuf>,
    /// The git revision with the previous manifests. Its history serves transitive levels.
    #[arg(long, value_name = "REV", conflicts_with = "against")]
    against_git: Option<String>,
    /// Without --registry: the level of subjects that declare none. Default: registrar.yaml's, or BACKWARD.
    #[arg(long, value_parser = values::level, conflicts_with = "registry")]
    level: Option<Level>,
    /// Without --registry: the registry rules to apply.
    #[arg(long, default_value = "confluent-8.3", value_parser = values::profile, conflicts_with = "registry")]
    profile: &'static Profile,
    /// Only the resources whose registryRef has this name.
    #[arg(long, value_name = "NAME")]
    registry_name: Option<String>,
    /// The project file. Default: registrar.yaml, if it exists.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: Format,
    /// The findings that cause exit code 1.
    #[arg(long, value_parser = ["error", "advice"], default_value = "error")]
    fail_on: String,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub fn run(arguments: &ReviewArguments, is_plan: bool) -> Result<u8, CliError> {
    let (selection, tree) =
        Selection::discover(&arguments.paths, Project::load(arguments.config.as_deref(), &arguments.paths)?)?;
    let catalog = arguments.catalog(selection.resources(&tree).into_iter().collect::<Result<_, _>>()?);
    if let Some(name) =
        arguments.registry_name.as_ref().filter(|_| catalog.resources.iter().all(|it| it.registry().is_none()))
    {
        return Err(CliError::Usage(format!("no resource has the registryRef {name:?}; correct --registry-name")));
    }
    let terms = offline::Defaults {
        level: arguments.level.or(selection.project.compatibility).unwrap_or(Level::Backward),
        profile: arguments.profile,
    };
    let is_live = is_plan || arguments.connection.registry.is_some();
    let baseline = arguments.baseline(&selection, |base| !is_live && offline::needs_history(&catalog, base, &terms))?;
    let mut checked = preflight::check(&catalog);
    for (resource, entry) in &mut checked {
        if let Some(why) = baseline.as_ref().and_then(|it| preflight::immutable_change(&catalog, &it.latest, resource))
        {
            entry.reject(Reason::InvalidSubject, why, resource.document.locate("/spec/subject"));
        }
    }
    let mut notes = match is_live {
        true => block_on(live::review(
            &catalog,
            &mut checked,
            baseline.as_ref().map(|it| &it.latest),
            &arguments.connection,
        ))?,
        false => offline::review(&catalog, &mut checked, baseline.as_ref(), &terms),
    };
    notes.extend(baseline.iter().flat_map(|it| it.removed(&catalog)).chain(selection.unread()));
    let report = Report {
        entries: checked.into_iter().map(|it| it.1).collect(),
        notes,
        fails_on_advice: arguments.fail_on == "advice",
    };
    output::print(&render(&report, arguments.output)?)?;
    Ok(report.exit_code(is_plan))
}

impl ReviewArguments {
    fn catalog(&self, mut resources: Vec<Rc<Resource>>) -> Catalog {
        resources
            .retain(|it| it.registry().zip(self.registry_name.as_ref()).is_none_or(|(key, name)| key.name == *name));
        Catalog::new(resources)
    }

    /// Reads git history only if the last revision is not enough.
    fn baseline(
        &self,
        selection: &Selection,
        needs_history: impl Fn(&Baseline) -> bool,
    ) -> Result<Option<Baseline>, CliError> {
        // Roots and subject names may have been different in the base.
        let file = selection.project.file.as_ref().filter(|_| !selection.roots.is_empty());
        let earlier = file.and_then(|file| match &self.against {
            Some(base) => Project::parse(file, &super::input::source::read_text(&base.join(file), 1).ok()?).ok(),
            None => super::input::git::project_at(file, self.against_git.as_ref()?),
        });
        let selection =
            &earlier.filter(|it| !it.include.is_empty()).map_or_else(|| selection.clone(), |it| selection.under(it));
        let catalog = |tree: &Tree| self.catalog(selection.resources(tree).into_iter().flatten().collect());
        if let Some(directory) = &self.against {
            if !selection.reads_manifests && directory.is_file() {
                return Err(CliError::Usage(
                    "plain files are matched by name, so --against needs a directory; use compare for two files".into(),
                ));
            }
            return Ok(Some(Baseline::of(
                directory.display().to_string(),
                catalog(&selection.within(directory).read()?),
            )));
        }
        let Some(revision) = &self.against_git else { return Ok(None) };
        let mut repository = Repository::open(selection, revision)?;
        let last = repository.tree()?.map(|tree| Baseline::of(revision.clone(), catalog(&tree)));
        if last.as_ref().is_some_and(|it| !it.has_gaps && !needs_history(it)) {
            return Ok(last);
        }
        let mut all = Baseline::default();
        repository.replay(|commit, tree| all.add(&format!("commit {commit}"), catalog(tree)))?;
        Ok(Some(all))
    }
}
