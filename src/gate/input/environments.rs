//! Finds and renders the environments of a command, in the working tree and in the base.
//!
//! `head` is the working tree, and `tip` is the base. Of the environments that are found, the `selected` ones get
//! verdicts. The `possible` ones may not be deployed, and those `outside` the named paths only lend their levels and
//! consumers. `directories` are those that need no rendering.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use super::options::Options;
use super::selection::select_environments;
use super::unrendered;
use crate::gate::facts::unchecked::{ConditionalPart, UncheckedPart};
use crate::repository::environments::discovery::FoundEnvironments;
use crate::repository::environments::earlier::{EarlierEnvironment, counterpart_of, is_same_environment};
use crate::repository::environments::relevance::ChangedRevisions;
use crate::repository::environments::render::{EnvironmentReader, Rendering};
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::selection::inputs_of;

// Values for the `is_earlier` parameter of searching and rendering.
const IN_WORKING_TREE: bool = false;
const IN_EARLIER_REVISION: bool = true;

/// The environments of a command.
#[derive(Default)]
pub struct Environments {
    pub found: FoundEnvironments,
    pub rendered: Vec<RenderedEnvironment>,
    /// The environments that only the base has.
    pub former: Vec<FormerEnvironment>,
    /// The input files of the environments that the change does not touch, and that were not rendered.
    pub untouched_files: HashSet<PathBuf>,
    pub unchecked_parts: Vec<UncheckedPart>,
    /// Shown only if the change updates a Schema that they concern.
    pub conditional_parts: Vec<ConditionalPart>,
    pub notes: Vec<String>,
}

pub struct RenderedEnvironment {
    pub environment: Environment,
    pub purpose: RenderPurpose,
    pub head: Inventory,
    /// Its rendering in the base. None unless the base is a copy of the repository.
    pub base: Option<Rendering>,
}

/// Why an environment is rendered.
#[derive(Clone, Copy, PartialEq)]
pub enum RenderPurpose {
    /// Its resources get verdicts, which can fail the check.
    Judged,
    /// It may not be deployed, so its rejections are only warnings.
    Possible,
    /// The paths or `--environment` leave it out, but its levels and consumers count.
    Context,
}

/// An environment of the base that has no counterpart in the working tree.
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
    /// The files that differ from the base. None unless the base is a copy of the repository.
    pub change: Option<&'a ChangedRevisions<'a>>,
    /// Whether the result also depends on a registry or a cluster, which may differ from an unchanged file.
    pub is_live: bool,
}

/// An earlier revision with its environments.
pub(super) struct EarlierRevision<'a> {
    pub files: &'a CachedTree<'a>,
    pub found: FoundEnvironments,
}

impl<'a> EnvironmentSearch<'a> {
    /// Finds the environments, and renders those that the check needs. `files` is the inventory of the working tree.
    pub fn find_and_render(&self, files: &Inventory) -> Result<Environments, CommandError> {
        if !self.options.render {
            return self.read_without_rendering(files);
        }
        let search = &self.reader.search;
        let has_filter = self.options.environment.is_some() || self.options.registry_name.is_some();
        let may_skip_untouched = !self.is_live && !has_filter;
        if may_skip_untouched && let Some(change) = self.change {
            // This search runs neither helm nor kustomize.
            let found = search.find(self.head, None, IN_WORKING_TREE);
            if !change.may_affect_any(&found, files) {
                return Ok(self.all_untouched(found));
            }
        }

        let found = search.find(self.head, Some(&self.reader.outputs), IN_WORKING_TREE);
        let tip = self.tip.map(|files| self.find_in_earlier_revision(files));

        let mut result = Environments::default();
        let mut wanted = self.environments_to_render(&found)?;
        if may_skip_untouched
            && let Some(change) = self.change
            && let Some(before) = &tip
        {
            self.drop_untouched(&mut wanted, change, before, files, &mut result);
        }
        self.render_current(&wanted, tip.as_ref(), &mut result)?;
        if let Some(tip) = &tip {
            self.render_former(&found, tip, &mut result)?;
        }

        if self.is_live
            && self.options.environment.is_none()
            && let Some(change) = self.change
        {
            result.unchecked_parts.extend(unrendered::unlisted_environments(&found.possible, change));
        }
        result.conditional_parts.extend(unrendered::unfollowed_deployers(&found, self.head));
        Ok(Environments { found, ..result })
    }

    fn find_in_earlier_revision(&self, files: &'a CachedTree<'a>) -> EarlierRevision<'a> {
        let found = self.reader.search.find(files, Some(&self.reader.outputs), IN_EARLIER_REVISION);
        EarlierRevision { files, found }
    }

    /// Reads the environments that are plain directories of manifests. The others need `--render`, and stay unchecked.
    fn read_without_rendering(&self, files: &Inventory) -> Result<Environments, CommandError> {
        let search = &self.reader.search;
        // A directory is an environment if registrar.yaml lists it, or if another one has a copy of its resources.
        let has_directories =
            search.has_copies() || files.projects.all().iter().any(|project| !project.environments.is_empty());
        let needs_search = self.change.is_some() || has_directories;
        let found =
            if needs_search { search.find(self.head, None, IN_WORKING_TREE) } else { FoundEnvironments::default() };

        let mut directories = Vec::new();
        if !self.is_live {
            directories.extend(found.directories.iter().map(|environment| (environment, RenderPurpose::Judged)));
        }
        let tip = self.tip.map(|files| EarlierRevision { files, found: FoundEnvironments::default() });

        let mut result = Environments::default();
        self.render_current(&directories, tip.as_ref(), &mut result)?;
        if let Some(change) = self.change {
            result.unchecked_parts.extend(unrendered::without_rendering(&found, change));
        }
        Ok(Environments { found, ..result })
    }

    /// Builds the result for a change that affects no environment.
    fn all_untouched(&self, found: FoundEnvironments) -> Environments {
        let mut result = Environments::default();
        for environment in &found.selected {
            result.untouched_files.extend(inputs_of(environment, self.head).files);
        }
        if !found.selected.is_empty() {
            result.notes.push("the change touches no input of an environment, so none was rendered".to_owned());
        }
        Environments { found, ..result }
    }

    /// Lists the environments that have to be rendered, each with its purpose.
    fn environments_to_render<'f>(
        &self,
        found: &'f FoundEnvironments,
    ) -> Result<Vec<(&'f Environment, RenderPurpose)>, CommandError> {
        let judged = select_environments(self.options, &found.selected)?;
        let mut wanted: Vec<_> = judged.iter().map(|environment| (*environment, RenderPurpose::Judged)).collect();
        if self.is_live {
            return Ok(wanted);
        }

        let not_judged = found.selected.iter().filter(|environment| !is_among(environment, &judged));
        let others: Vec<_> = not_judged.chain(&found.outside).collect();
        if others.iter().any(|environment| self.has_settings(environment)) {
            wanted.extend(others.into_iter().map(|environment| (environment, RenderPurpose::Context)));
        }

        if self.options.environment.is_none()
            && let Some(change) = self.change
        {
            for environment in &found.possible {
                if change.touches(&inputs_of(environment, self.head), &[]) || self.has_settings(environment) {
                    wanted.push((environment, RenderPurpose::Possible));
                }
            }
        }
        Ok(wanted)
    }

    /// Whether an environment may declare a level or a consumer for a Schema elsewhere.
    fn has_settings(&self, environment: &Environment) -> bool {
        unrendered::has_settings(&inputs_of(environment, self.head), self.head)
    }

    /// Removes the untouched environments from `wanted`, if the change alters none of our resources.
    ///
    /// A chart may have hundreds of environments, and a new image tag in one should not render them all.
    fn drop_untouched(
        &self,
        wanted: &mut Vec<(&Environment, RenderPurpose)>,
        change: &ChangedRevisions<'_>,
        before: &EarlierRevision<'_>,
        files: &Inventory,
        result: &mut Environments,
    ) {
        let environments: Vec<_> = wanted.iter().map(|(environment, _)| *environment).collect();
        let is_touched = |environment: &&Environment| self.is_touched(environment, &[], Some(before));
        let (touched, untouched): (Vec<_>, Vec<_>) = environments.iter().copied().partition(is_touched);

        let mut touched_inputs = HashSet::new();
        for environment in &touched {
            touched_inputs.extend(inputs_of(environment, self.head).files);
            if let Some(deployer) = &environment.deployer {
                touched_inputs.extend(deployer.sources.iter().cloned());
            }
        }
        if untouched.is_empty() || change.has_schemas_outside(&touched_inputs, files) {
            return;
        }

        let heads = self.reader.render(&touched, self.head, IN_WORKING_TREE);
        let bases = self.reader.render_earlier(&touched, before.files, &before.found);
        let still_exists = |old: &Environment| environments.iter().any(|current| is_same_environment(current, old));
        let is_unchanged = before.found.selected.iter().all(still_exists)
            && heads.iter().zip(&bases).all(|(head, base)| have_same_resources(head, base));
        if !is_unchanged {
            return;
        }

        wanted.retain(|(environment, _)| is_among(environment, &touched));
        for environment in untouched {
            result.untouched_files.extend(inputs_of(environment, self.head).files);
        }
    }

    /// Renders environments of the working tree, and their bases. Fails if the change may have broken a judged one.
    fn render_current(
        &self,
        wanted: &[(&Environment, RenderPurpose)],
        tip: Option<&EarlierRevision<'_>>,
        result: &mut Environments,
    ) -> Result<(), CommandError> {
        let environments: Vec<_> = wanted.iter().map(|(environment, _)| *environment).collect();
        let renderings = self.reader.render(&environments, self.head, IN_WORKING_TREE);

        let mut errors = Vec::new();
        for (&(environment, purpose), rendering) in wanted.iter().zip(renderings) {
            match rendering {
                Rendering::Complete(head) => {
                    let environment = environment.clone();
                    result.rendered.push(RenderedEnvironment { environment, purpose, head, base: None });
                }
                Rendering::Failed(error) => {
                    let is_judged = purpose == RenderPurpose::Judged;
                    if is_judged && is_replaced_by_listed_environment(environment, &environments) {
                        result.notes.push(format!("{error}; the listed environment with that chart stands in"));
                        result.conditional_parts.extend(unrendered::unapplied_level(environment, &error));
                    } else if is_judged && self.is_touched(environment, &environments, tip) {
                        let has_substitute = self.add_without_deployer(environment, &error, tip, result);
                        if !has_substitute {
                            errors.push(error);
                        }
                    } else {
                        self.record_failure(environment, purpose, &error, result);
                    }
                }
                Rendering::DidNotExist => {}
            }
        }
        if !errors.is_empty() {
            return Err(CommandError::Several(errors));
        }

        if let Some(tip) = tip {
            let environments: Vec<_> = result.rendered.iter().map(|current| &current.environment).collect();
            let bases = self.reader.render_earlier(&environments, tip.files, &tip.found);
            result.rendered.iter_mut().zip(bases).for_each(|(current, base)| current.base = Some(base));
        }
        Ok(())
    }

    /// Whether the change may affect how an environment renders. Without a base, everything counts as changed.
    ///
    /// A change to a values file that only other environments in `all` use does not count.
    fn is_touched(
        &self,
        environment: &Environment,
        all: &[&Environment],
        before: Option<&EarlierRevision<'_>>,
    ) -> bool {
        if self.is_live || self.options.environment.is_some() {
            return true;
        }
        let (Some(change), Some(before)) = (self.change, before) else { return true };
        let EarlierEnvironment::Exists(earlier) = counterpart_of(environment, before.files, &before.found) else {
            return true;
        };
        if earlier.description() != environment.description() {
            return true;
        }

        // Helm always reads a chart's values.yaml, even for an environment that does not list it.
        let values_of_others: Vec<&Path> = all
            .iter()
            .flat_map(|other| &other.values)
            .filter(|file| !environment.values.contains(file) && !file.ends_with("values.yaml"))
            .map(PathBuf::as_path)
            .collect();
        change.touches(&inputs_of(environment, self.head), &values_of_others)
    }

    /// Records an environment that does not render, and that cannot fail the check.
    fn record_failure(
        &self,
        environment: &Environment,
        purpose: RenderPurpose,
        error: &CommandError,
        result: &mut Environments,
    ) {
        let inputs = inputs_of(environment, self.head);
        if purpose == RenderPurpose::Possible {
            // A chart that does not render with its default values, or with a file that only resembles values, is not
            // deployed in that way.
            let has_own_values = environment.values.iter().any(|file| file.starts_with(environment.root()));
            if environment.chart.is_some() && !has_own_values {
                return;
            }
            if let Some(change) = self.change {
                result.unchecked_parts.extend(unrendered::failed_possible_environment(environment, &inputs, change));
            }
        } else {
            result.notes.push(format!("{error}; the change does not touch it"));
            result.untouched_files.extend(inputs.files.iter().cloned());
        }
        result.conditional_parts.extend(self.unknown_settings(&inputs, error));
    }

    /// Says that the levels and consumers of an environment are unknown, because it does not render.
    fn unknown_settings(&self, inputs: &RenderInputs, error: &CommandError) -> Option<ConditionalPart> {
        let file = unrendered::files_with_settings(inputs, self.head).next()?;
        let message = format!("the levels and consumers in this file are not checked; {error}");
        let concern = unrendered::concern_of_settings(inputs, self.head)?;
        Some(ConditionalPart { part: UncheckedPart::file(file, message), concern })
    }
}

/// Whether a deployer may need values that are not in the repository, and registrar.yaml lists the same chart.
fn is_replaced_by_listed_environment(environment: &Environment, all: &[&Environment]) -> bool {
    environment.deployer.as_ref().is_some_and(|deployer| {
        deployer.is_generated || !deployer.missing_values.is_empty() || !deployer.unknown_values.is_empty()
    }) && all.iter().any(|other| other.project_file.is_some() && other.root() == environment.root())
}

/// Whether both renderings succeeded, and have equal resources in the same order.
fn have_same_resources(head: &Rendering, base: &Rendering) -> bool {
    let (Some(head), Some(base)) = (head.inventory(), base.inventory()) else { return false };
    let head_documents = head.resources.iter().map(|resource| &resource.document.value);
    let base_documents = base.resources.iter().map(|resource| &resource.document.value);
    head_documents.eq(base_documents)
}

/// Compares by address, because two environments can have the same name.
fn is_among(environment: &Environment, list: &[&Environment]) -> bool {
    list.iter().any(|listed| std::ptr::eq(*listed, environment))
}
