//! Finds and renders the environments of a command, in the change and in its base.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::doubt::{Concern, Doubt};
use super::options::Options;
use super::selection::select_environments;
use super::unrendered::{self, file_skipped};
use crate::gate::report::Diagnostic;
use crate::repository::environments::discovery::Found;
use crate::repository::environments::earlier::{Counterpart, counterpart_of, is_same_environment};
use crate::repository::environments::relevance::Change;
use crate::repository::environments::render::{EnvironmentReader, Rendering};
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::selection::inputs_of;

/// The environments of a command.
#[derive(Default)]
pub struct Environments {
    pub found: Found,
    pub rendered: Vec<RenderedEnvironment>,
    /// Those that only the base has.
    pub former: Vec<FormerEnvironment>,
    /// The inputs of those that the change does not touch, and that were not rendered.
    pub untouched_files: HashSet<PathBuf>,
    pub warnings: Vec<Diagnostic>,
    pub doubts: Vec<Doubt>,
    pub notes: Vec<String>,
}

pub struct RenderedEnvironment {
    pub environment: Environment,
    pub purpose: Purpose,
    pub head: Inventory,
    /// At the base's tip and at the merge base. None unless the base is a copy of the repository.
    pub base: Option<(Rendering, Option<Rendering>)>,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Purpose {
    Judged,
    /// It may not be deployed, so its rejections are only warnings.
    Possible,
    /// The paths or `--environment` leave it out, but its levels and consumers count.
    Context,
}

pub struct FormerEnvironment {
    pub environment: Environment,
    /// The name of the one new environment with the same definition.
    pub successor: Option<String>,
    pub rendering: Rendering,
    /// False if it is still deployed, and only found in another way.
    pub is_removed: bool,
}

pub struct EnvironmentSearch<'a> {
    pub options: &'a Options,
    pub reader: &'a EnvironmentReader,
    pub head: &'a CachedTree<'a>,
    pub tip: Option<&'a CachedTree<'a>>,
    /// The merge base, if that is an earlier commit than `tip`.
    pub fork: Option<&'a CachedTree<'a>>,
    pub change: Option<&'a Change<'a>>,
    /// Whether the result also depends on a registry or a cluster, which may differ from an unchanged file.
    pub is_live: bool,
}

/// An earlier revision with its environments.
pub(super) struct Earlier<'a> {
    pub files: &'a CachedTree<'a>,
    pub found: Found,
}

impl<'a> EnvironmentSearch<'a> {
    /// `files` is the inventory of the working tree.
    pub fn find_and_render(&self, files: &Inventory) -> Result<Environments, CommandError> {
        let search = &self.reader.search;
        if !self.options.render {
            let has_directories =
                search.has_copies() || files.projects.all().iter().any(|project| !project.environments.is_empty());
            let is_needed = self.change.is_some() || has_directories;
            return self.read_without_programs(if is_needed {
                search.find(self.head, None, false)
            } else {
                Found::default()
            });
        }
        let has_filter = self.options.environment.is_some() || self.options.registry_name.is_some();
        if let Some(change) = self.change.filter(|_| !self.is_live && !has_filter) {
            let found = search.find(self.head, None, false);
            if !change.may_affect_any(&found, files) {
                return Ok(self.untouched(found));
            }
        }
        let found = search.find(self.head, Some(&self.reader.outputs), false);
        let earlier =
            |files: &'a CachedTree<'a>| Earlier { files, found: search.find(files, Some(&self.reader.outputs), true) };
        let (tip, fork) = (self.tip.map(earlier), self.fork.map(earlier));
        let mut all = Environments::default();
        let mut wanted = self.with_purposes(&found)?;
        if let Some((change, before)) =
            self.change.zip(fork.as_ref().or(tip.as_ref())).filter(|_| !self.is_live && !has_filter)
        {
            self.drop_untouched(&mut wanted, change, before, files, &mut all);
        }
        self.render_current(&wanted, tip.as_ref(), fork.as_ref(), &mut all)?;
        if let Some(tip) = &tip {
            self.render_former(&found, tip, fork.as_ref(), &mut all)?;
        }
        if let Some(change) = self.change.filter(|_| self.is_live && self.options.environment.is_none()) {
            all.warnings.extend(unrendered::unlisted_warnings(&found.possible, change));
        }
        all.doubts.extend(unrendered::deployer_doubts(&found, self.head));
        Ok(Environments { found, ..all })
    }

    /// Without `--render`, only directories of manifests are environments.
    fn read_without_programs(&self, found: Found) -> Result<Environments, CommandError> {
        let mut all = Environments::default();
        let directories = found.directories.iter().filter(|_| !self.is_live);
        let directories: Vec<_> = directories.map(|environment| (environment, Purpose::Judged)).collect();
        let earlier = |files| Earlier { files, found: Found::default() };
        self.render_current(&directories, self.tip.map(earlier).as_ref(), self.fork.map(earlier).as_ref(), &mut all)?;
        all.warnings
            .extend(self.change.into_iter().flat_map(|change| unrendered::warnings_without_rendering(&found, change)));
        Ok(Environments { found, ..all })
    }

    fn untouched(&self, found: Found) -> Environments {
        let inputs = found.selected.iter().flat_map(|environment| inputs_of(environment, self.head).files);
        let note = "the change touches no input of an environment, so none was rendered";
        let notes = found.selected.first().map(|_| note.to_owned()).into_iter().collect();
        Environments { untouched_files: inputs.collect(), notes, found, ..Environments::default() }
    }

    /// The environments that have to be rendered.
    fn with_purposes<'f>(&self, found: &'f Found) -> Result<Vec<(&'f Environment, Purpose)>, CommandError> {
        let judged = select_environments(self.options, &found.selected)?;
        let mut all: Vec<_> = judged.iter().map(|environment| (*environment, Purpose::Judged)).collect();
        let has_settings =
            |environment: &Environment| unrendered::has_settings(&inputs_of(environment, self.head), self.head);
        if self.is_live {
            return Ok(all);
        }
        let others = found
            .selected
            .iter()
            .filter(|other| judged.iter().all(|one| !std::ptr::eq(*one, *other)))
            .chain(&found.outside);
        if others.clone().any(has_settings) {
            all.extend(others.map(|environment| (environment, Purpose::Context)));
        }
        if let Some(change) = self.change.filter(|_| self.options.environment.is_none()) {
            let matters = |one: &&Environment| change.touches(&inputs_of(one, self.head), &[]) || has_settings(one);
            all.extend(found.possible.iter().filter(matters).map(|environment| (environment, Purpose::Possible)));
        }
        Ok(all)
    }

    /// A chart may have hundreds of environments. If none of our resources changes, only the touched ones are needed.
    fn drop_untouched(
        &self,
        wanted: &mut Vec<(&Environment, Purpose)>,
        change: &Change<'_>,
        before: &Earlier<'_>,
        files: &Inventory,
        all: &mut Environments,
    ) {
        let environments: Vec<_> = wanted.iter().map(|(environment, _)| *environment).collect();
        let is_touched = |environment: &&Environment| self.is_touched(environment, &[], Some(before));
        let (touched, untouched): (Vec<_>, Vec<_>) = environments.iter().copied().partition(is_touched);
        let sources = touched.iter().flat_map(|one| &one.deployer).flat_map(|deployer| deployer.sources.clone());
        let inputs = touched.iter().flat_map(|one| inputs_of(one, self.head).files).chain(sources).collect();
        if untouched.is_empty() || change.has_schemas_outside(&inputs, files) {
            return;
        }
        let objects = |rendering: &Rendering| {
            rendering
                .inventory()
                .map(|all| all.resources.iter().map(|one| one.document.value.clone()).collect::<Vec<_>>())
        };
        let heads = self.reader.render(&touched, self.head, false);
        let bases = self.reader.render_earlier(&touched, before.files, &before.found);
        let has_former =
            before.found.selected.iter().any(|old| !environments.iter().any(|one| is_same_environment(one, old)));
        if !has_former
            && heads.iter().zip(&bases).all(|(head, base)| objects(head).is_some() && objects(head) == objects(base))
        {
            wanted.retain(|(environment, _)| touched.iter().any(|one| std::ptr::eq(*one, *environment)));
            all.untouched_files
                .extend(untouched.iter().flat_map(|environment| inputs_of(environment, self.head).files));
        }
    }

    fn render_current(
        &self,
        wanted: &[(&Environment, Purpose)],
        tip: Option<&Earlier<'_>>,
        fork: Option<&Earlier<'_>>,
        all: &mut Environments,
    ) -> Result<(), CommandError> {
        let environments: Vec<_> = wanted.iter().map(|(environment, _)| *environment).collect();
        let mut errors = Vec::new();
        for (&(environment, purpose), head) in wanted.iter().zip(self.reader.render(&environments, self.head, false)) {
            match head {
                Rendering::Complete(head) => {
                    all.rendered.push(RenderedEnvironment {
                        environment: environment.clone(),
                        purpose,
                        head,
                        base: None,
                    });
                }
                Rendering::Failed(error)
                    if purpose == Purpose::Judged && has_listed_stand_in(environment, &environments) =>
                {
                    all.notes.push(format!("{error}; the listed environment with that chart stands in"));
                    all.doubts.extend(unrendered::unapplied_level(environment, &error));
                }
                Rendering::Failed(error)
                    if purpose == Purpose::Judged && self.is_touched(environment, &environments, fork.or(tip)) =>
                {
                    errors.push(error);
                }
                Rendering::Failed(error) => self.record_failure(environment, purpose, &error, all),
                Rendering::DidNotExist => {}
            }
        }
        if !errors.is_empty() {
            return Err(CommandError::Several(errors));
        }
        let complete: Vec<_> = all.rendered.iter().map(|rendered| &rendered.environment).collect();
        let render =
            |earlier: &Earlier<'_>| self.reader.render_earlier(&complete, earlier.files, &earlier.found).into_iter();
        let (mut tips, mut forks) = (tip.map(render), fork.map(render));
        for rendered in &mut all.rendered {
            rendered.base =
                tips.as_mut().and_then(Iterator::next).map(|tip| (tip, forks.as_mut().and_then(Iterator::next)));
        }
        Ok(())
    }

    /// Whether the change may be why an environment does not render. Without a base, everything counts as changed.
    fn is_touched(&self, environment: &Environment, all: &[&Environment], before: Option<&Earlier<'_>>) -> bool {
        let is_only_a_comparison = !self.is_live && self.options.environment.is_none();
        let Some((change, before)) = self.change.zip(before).filter(|_| is_only_a_comparison) else { return true };
        let Counterpart::Exists(earlier) = counterpart_of(environment, before.files, &before.found) else {
            return true;
        };
        let values_of_others =
            all.iter().flat_map(|other| &other.values).filter(|file| !environment.values.contains(file));
        let values_of_others: Vec<&Path> =
            values_of_others.filter(|file| !file.ends_with("values.yaml")).map(PathBuf::as_path).collect();
        earlier.description() != environment.description()
            || change.touches(&inputs_of(environment, self.head), &values_of_others)
    }

    /// Records an environment that does not render, and that cannot fail the check.
    fn record_failure(
        &self,
        environment: &Environment,
        purpose: Purpose,
        error: &CommandError,
        all: &mut Environments,
    ) {
        let inputs = inputs_of(environment, self.head);
        if purpose == Purpose::Possible {
            // A chart that does not render with its default values, or with a file that only resembles values, is not
            // deployed in that way.
            let has_own_values = environment.values.iter().any(|file| file.starts_with(environment.root()));
            if environment.chart.is_some() && !has_own_values {
                return;
            }
            all.warnings.extend(
                self.change.and_then(|change| unrendered::failed_possible_warning(environment, &inputs, change)),
            );
        } else {
            all.notes.push(format!("{error}; the change does not touch it"));
            all.untouched_files.extend(inputs.files.iter().cloned());
        }
        all.doubts.extend(self.unknown_settings(&inputs, error));
    }

    fn unknown_settings(&self, inputs: &Inputs, error: &CommandError) -> Option<Doubt> {
        let file = unrendered::files_with_settings(inputs, self.head).next()?;
        let message = format!("the levels and consumers in this file are not checked; {error}");
        let is_for_all =
            unrendered::files_with_settings(inputs, self.head).any(|file| self.head.text(file).contains("global:"));
        let concern = if is_for_all { Concern::Any } else { Concern::NamedIn(unrendered::all_text(inputs, self.head)) };
        Some(Doubt { finding: file_skipped(file, message), concern })
    }
}

/// Whether a deployer needs values that are not in the repository, and registrar.yaml lists its chart with others.
fn has_listed_stand_in(environment: &Environment, all: &[&Environment]) -> bool {
    environment.deployer.as_ref().is_some_and(|deployer| !deployer.missing_values.is_empty())
        && all.iter().any(|other| other.project_file.is_some() && other.root() == environment.root())
}
