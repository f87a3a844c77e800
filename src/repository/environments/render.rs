//! Renders environments into inventories.

use std::cell::RefCell;
use std::rc::Rc;

use super::discovery::{DiscoveryOptions, FoundEnvironments};
use super::earlier::{EarlierEnvironment, counterpart_of, most_similar};
use super::sources::SourceTracer;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::outputs::{Outputs, RenderOutcome};
use crate::repository::renderers::renderer::Request;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::resources::resource::Resource;
use crate::repository::scope::Projects;
use crate::repository::tree::Tree;

pub struct EnvironmentReader {
    pub search: DiscoveryOptions,
    /// Runs kustomize and Helm, and caches their output.
    pub outputs: Outputs,
    pub classifier: Rc<RefCell<FileClassifier>>,
    pub projects: Rc<Projects>,
    /// The Schemas that projects derive from plain files. A finding in a generated manifest points to these.
    pub project_sources: Vec<Rc<Resource>>,
}

pub enum Rendering {
    Complete(Inventory),
    /// The revision does not have the environment.
    DidNotExist,
    Failed(CommandError),
}

impl Rendering {
    pub fn failure(&self) -> Option<&CommandError> {
        if let Rendering::Failed(error) = self { Some(error) } else { None }
    }

    pub fn inventory(&self) -> Option<&Inventory> {
        if let Rendering::Complete(inventory) = self { Some(inventory) } else { None }
    }
}

impl EnvironmentReader {
    /// Renders environments of the revision that has `files`. `is_earlier` is false for the change under review.
    pub fn render(&self, environments: &[&Environment], files: &CachedTree<'_>, is_earlier: bool) -> Vec<Rendering> {
        let requests: Vec<_> =
            environments.iter().map(|environment| Request { environment, files, is_earlier }).collect();
        let outcomes = self.outputs.render_all(&requests);
        requests.iter().zip(outcomes).map(|(request, outcome)| self.read_outcome(request, outcome)).collect()
    }

    /// Renders environments of the working tree as an earlier revision defines them.
    pub fn render_earlier(
        &self,
        environments: &[&Environment],
        files: &CachedTree<'_>,
        found: &FoundEnvironments,
    ) -> Vec<Rendering> {
        let counterparts: Vec<_> =
            environments.iter().map(|environment| counterpart_of(environment, files, found)).collect();

        // Render the existing ones in one batch, and then put the results back in the order of `environments`.
        let mut existing = Vec::new();
        for counterpart in &counterparts {
            if let EarlierEnvironment::Exists(old) = counterpart {
                existing.push(&**old);
            }
        }
        let is_earlier = true;
        let mut rendered = self.render(&existing, files, is_earlier).into_iter();

        let mut renderings = Vec::new();
        for (counterpart, environment) in counterparts.into_iter().zip(environments) {
            match counterpart {
                EarlierEnvironment::Exists(_) => renderings.extend(rendered.next()),
                EarlierEnvironment::DidNotExist => renderings.push(Rendering::DidNotExist),
                EarlierEnvironment::Unknown(why) => {
                    let error = CommandError::Render { environment: environment.name.clone(), why };
                    renderings.push(Rendering::Failed(error));
                }
            }
        }
        renderings
    }

    /// Renders one environment as it was in a commit of the history.
    pub fn render_in_history(&self, environment: &Environment, tree: &dyn Tree, follows_renames: bool) -> Rendering {
        let files = CachedTree::new(tree);
        let is_earlier = true;
        // A batch of one environment has exactly one rendering.
        let only = |mut batch: Vec<Rendering>| batch.remove(0);
        let Some(deployer) = &environment.deployer else {
            return only(self.render_earlier(&[environment], &files, &FoundEnvironments::default()));
        };

        // First look for the deployer only in the files that define it now.
        let listing = deployer.sources.iter().filter(|file| files.has_file(file)).cloned().collect();
        let found = self.search.find_among(listing, &files, Some(&self.outputs), is_earlier);
        let rendering = only(self.render_earlier(&[environment], &files, &found));
        if !follows_renames || !matches!(rendering, Rendering::DidNotExist) {
            return rendering;
        }

        // It may have been renamed or moved, so search the whole commit.
        let found = self.search.find(&files, Some(&self.outputs), is_earlier);
        match most_similar(environment, &found.selected) {
            Some(former) => only(self.render(&[former], &files, is_earlier)),
            None => Rendering::DidNotExist,
        }
    }

    fn read_outcome(&self, request: &Request<'_>, outcome: RenderOutcome) -> Rendering {
        let Request { environment, files, .. } = *request;
        let output = match outcome {
            Ok(output) => output,
            Err(why) => {
                let why = format!("{why}{}", selection_advice(request));
                return Rendering::Failed(CommandError::Render { environment: environment.name.clone(), why });
            }
        };
        let inputs = inputs_of(environment, files);
        let sources =
            SourceTracer::new(environment, &inputs, files, &mut self.classifier.borrow_mut(), &self.project_sources);
        let inventory = sources.inventory_of_output(&output);
        Rendering::Complete(Inventory { projects: self.projects.clone(), gaps: output.gaps.clone(), ..inventory })
    }
}

/// Returns a suffix for a render error that says how to configure or exclude an environment that the user did not list.
fn selection_advice(request: &Request<'_>) -> String {
    if request.is_earlier || request.environment.project_file.is_some() {
        return String::new();
    }
    let Some(deployer) = &request.environment.deployer else {
        return " (environments in registrar.yaml can leave it out, or give a chart its values)".to_owned();
    };
    let place = format!("{} {:?} in {}", deployer.kind, deployer.name, request.files.tree.name(&deployer.file));
    match deployer.missing_values.first() {
        Some(source) => format!(
            " ({place} needs {source}, which is not in this repository; list the chart with other values under environments in registrar.yaml)"
        ),
        None => format!(" (it is applied by {place}; exclude in registrar.yaml can leave that file out)"),
    }
}
