//! Finds the environments of one revision, and decides which of them are checked.
//!
//! Some are listed in registrar.yaml, and Flux or Argo CD deploys others. The remaining kustomizations, charts and
//! directories are discovered from their files.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use super::deployed::{DeployedEnvironments, DeployerSearch};
use super::names::assign_names;
use super::other_tools::OtherTools;
use crate::repository::formats::level_words::has_level;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::{MAX_PROJECT_FILE_MIB, Project};
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::{Environment, Settings};
use crate::repository::renderers::folder_names::is_preview;
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::kustomization::FILE_NAMES;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::renderer::{DeploymentLikelihood, DiscoveryInput, PlainResource};
use crate::repository::renderers::selection::{RENDERERS, inputs_of};
use crate::repository::renderers::values_files::{named_variants, variants_by_content};
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Tree, git};

/// What to look for. It is the same for every revision.
pub struct DiscoveryOptions {
    /// The paths on the command line. Only the environments that read a file below them are checked.
    named: Vec<PathBuf>,
    project_files: Vec<PathBuf>,
    /// The resources outside kustomizations and charts that are declared several times, as in `dev/` and `prod/`.
    plain_resources: Vec<PlainResource>,
    /// The directory that the paths in deployers start from.
    top: PathBuf,
    /// The repository's remote URLs, which show whether a deployer points to it.
    remotes: Vec<String>,
}

/// The environments of one revision.
#[derive(Default)]
pub struct FoundEnvironments {
    /// The environments that are checked.
    pub selected: Vec<Environment>,
    /// Those that may be deployed too, such as a values file that nothing uses. They can only cause a warning.
    pub possible: Vec<Environment>,
    /// Those that read nothing below the named paths. Their levels and consumers still count.
    pub outside: Vec<Environment>,
    /// The listed and discovered directories of manifests, whatever deploys them.
    pub directories: Vec<Environment>,
    pub deployed: DeployedEnvironments,
    /// What unsupported tools, such as helmfile or scripts, seem to deploy.
    pub other_tools: OtherTools,
    /// The directory that the paths in deployers start from.
    pub top: PathBuf,
    /// The files of the repository.
    pub listing: Vec<PathBuf>,
}

/// A discovered kustomization, chart or directory, which may or may not be deployed on its own.
struct Candidate {
    environment: Environment,
    /// Whether others include it: nothing includes an `Outermost` one, while others build on a `Base` or a `Part`.
    standing: DeploymentLikelihood,
    inputs: RenderInputs,
}

struct RevisionSearch<'a> {
    search: &'a DiscoveryOptions,
    files: &'a CachedTree<'a>,
    projects: Vec<Project>,
    /// The environments that registrar.yaml lists.
    listed: Vec<Environment>,
    /// All files of the revision.
    listing: &'a [PathBuf],
    /// The YAML files of `listing`, without those in hidden directories.
    yaml_files: Vec<PathBuf>,
}

impl DiscoveryOptions {
    pub fn new(
        tree: &dyn Tree,
        named: &[PathBuf],
        project_files: Vec<PathBuf>,
        plain: Vec<PlainResource>,
    ) -> DiscoveryOptions {
        let named: Vec<_> = named.iter().filter(|path| path.is_absolute()).cloned().collect();
        let top = named.first().map_or(paths::current_directory(), |path| tree.top_of(path).unwrap_or(path)).to_owned();
        let remotes = if tree.is_top(&top) {
            tree.unread().answer(git::remote_urls(&top)).unwrap_or_default()
        } else {
            Vec::new()
        };
        DiscoveryOptions { named, project_files, plain_resources: plain, top, remotes }
    }

    /// Whether some manifests declare the same resource, so that their folders may be environments.
    pub fn has_copies(&self) -> bool {
        !self.plain_resources.is_empty()
    }

    /// Searches the whole repository. `outputs` runs kustomize and Helm; without it, deployers are read as they are
    /// written. `is_earlier` is false for the change under review.
    pub fn find(&self, files: &CachedTree<'_>, outputs: Option<&Outputs>, is_earlier: bool) -> FoundEnvironments {
        let tops: BTreeSet<_> = self.named.iter().map(|path| files.tree.top_of(path).unwrap_or(path)).collect();
        let mut listing: Vec<_> = tops.into_iter().flat_map(|top| files.tree.walk_files(top)).collect();
        listing.sort();
        listing.dedup();
        self.find_among(listing, files, outputs, is_earlier)
    }

    /// Like [`find`](Self::find), starting from these files only.
    pub fn find_among(
        &self,
        listing: Vec<PathBuf>,
        files: &CachedTree<'_>,
        outputs: Option<&Outputs>,
        is_earlier: bool,
    ) -> FoundEnvironments {
        let projects: Vec<_> = self.project_files.iter().filter_map(|file| read_project(files.tree, file)).collect();
        let listed = projects.iter().flat_map(|project| project.environments.clone()).collect();
        let is_yaml =
            |file: &Path| matches!(&*extension(file), "yaml" | "yml") || FILE_NAMES.contains(&paths::file_name(file));
        let is_named = |file: &Path| self.named.iter().any(|path| file.starts_with(path) && !is_hidden(file, path));
        let yaml_files = listing.iter().filter(|file| is_yaml(file) && (!is_hidden(file, &self.top) || is_named(file)));
        let search = RevisionSearch {
            search: self,
            files,
            projects,
            listed,
            listing: &listing,
            yaml_files: yaml_files.cloned().collect(),
        };
        let found = search.find(outputs, is_earlier);
        FoundEnvironments { listing, top: self.top.clone(), ..found }
    }
}

impl RevisionSearch<'_> {
    fn find(&self, outputs: Option<&Outputs>, is_earlier: bool) -> FoundEnvironments {
        let mut candidates = self.discover();
        let deployed = self.follow_deployers(&candidates, outputs, is_earlier);
        candidates.retain(|candidate| candidate.inputs.has_our_resources());

        let mut found = FoundEnvironments { selected: self.listed.clone(), deployed, ..FoundEnvironments::default() };
        found.outside = self.take_out_of_scope(&mut found.selected, &mut found.deployed.environments, &mut candidates);
        self.assign_names(&mut candidates, &mut found.deployed.environments);

        found.directories = found.selected.iter().filter(|listed| listed.directory.is_some()).cloned().collect();
        let unlisted = found.deployed.environments.iter().filter(|environment| !self.is_listed(environment));
        found.selected.extend(unlisted.cloned());

        if !candidates.is_empty() {
            let included = self.listing.iter().filter(|file| !self.is_excluded(file));
            found.other_tools = OtherTools::read(included, self.files, &found.deployed.resolved_names);
        }
        self.add_candidates(candidates, &mut found);
        found
    }

    /// Removes and returns the environments that read nothing below the named paths.
    fn take_out_of_scope(
        &self,
        listed: &mut Vec<Environment>,
        deployed: &mut Vec<Environment>,
        candidates: &mut Vec<Candidate>,
    ) -> Vec<Environment> {
        let is_outside =
            |environment: &mut Environment| !self.is_in_scope(environment, &inputs_of(environment, self.files));
        let mut outside: Vec<_> = listed.extract_if(.., is_outside).collect();
        outside.extend(deployed.extract_if(.., is_outside));

        let discovered =
            candidates.extract_if(.., |candidate| !self.is_in_scope(&candidate.environment, &candidate.inputs));
        for candidate in discovered {
            let is_known = outside.iter().any(|known| known.root() == candidate.environment.root());
            if candidate.standing.is_environment() && !is_known {
                outside.push(candidate.environment);
            }
        }

        for environment in &mut outside {
            if environment.name.is_empty() {
                environment.name = paths::display(environment.root());
            }
        }
        outside
    }

    /// Adds the discovered environments, and a possible environment for each values file that nothing uses.
    fn add_candidates(&self, candidates: Vec<Candidate>, found: &mut FoundEnvironments) {
        let mut deployed_files = HashSet::new();
        for environment in &found.deployed.environments {
            deployed_files.extend(inputs_of(environment, self.files).files);
        }

        let mut variants = Vec::new();
        for candidate in candidates {
            variants.extend(self.values_variants(&candidate, &found.deployed.environments));
            if self.listed.iter().any(|listed| listed.has_same_sources(&candidate.environment)) {
                continue;
            }
            if candidate.environment.directory.is_some() {
                add_directory(candidate, &deployed_files, found);
            } else {
                self.add_overlay_or_chart(candidate, &deployed_files, found);
            }
        }

        let deployed = &found.deployed.environments;
        let is_used = |file: &PathBuf| self.listed.iter().chain(deployed).any(|other| other.values.contains(file));
        variants.retain(|variant| !variant.values.iter().any(|file| is_used(file) || self.is_excluded(file)));
        found.possible.extend(variants);
    }

    /// Adds a discovered kustomization or chart to the checked environments, to the possible ones, or to neither.
    fn add_overlay_or_chart(
        &self,
        candidate: Candidate,
        deployed_files: &HashSet<PathBuf>,
        found: &mut FoundEnvironments,
    ) {
        let Candidate { environment, standing, inputs } = candidate;
        let root = environment.root();
        let deployments: Vec<_> = found.deployed.environments.iter().filter(|other| other.root() == root).collect();
        let is_read_by_deployer = deployed_files.contains(&inputs.main_file);
        let is_covered_by_deployer =
            !deployments.is_empty() || (is_read_by_deployer && standing == DeploymentLikelihood::Outermost);

        // These are checked as part of another environment, but something else may also deploy them as they are.
        if is_covered_by_deployer || standing == DeploymentLikelihood::Base {
            let is_named_by_other_tool = !found.other_tools.files_naming(root, &self.search.top).is_empty();
            let deployers: Vec<_> = deployments.iter().filter_map(|other| other.deployer.as_ref()).collect();
            let may_be_other_repository =
                !deployers.is_empty() && deployers.iter().all(|deployer| deployer.may_be_elsewhere);
            if is_named_by_other_tool || may_be_other_repository {
                found.possible.push(environment);
            }
            return;
        }

        // Once registrar.yaml lists environments, one that it leaves out is only a possible one. But previews are not
        // all that is deployed.
        let project_lists_others = self
            .projects_around(root)
            .flat_map(|project| &project.environments)
            .any(|listed| !is_preview(listed.root()));
        let is_root_listed = self.listed.iter().any(|listed| listed.root() == root);
        if is_read_by_deployer || project_lists_others || standing == DeploymentLikelihood::Part || is_root_listed {
            found.possible.push(environment);
        } else {
            found.selected.push(environment);
        }
    }

    fn discover(&self) -> Vec<Candidate> {
        let survey = DiscoveryInput { files: &self.yaml_files, plain_resources: &self.search.plain_resources };
        let discovered = RENDERERS.iter().flat_map(|renderer| renderer.discover(self.files, &survey));
        let candidates = discovered.map(|found| Candidate {
            inputs: inputs_of(&found.environment, self.files),
            environment: found.environment,
            standing: found.standing,
        });
        candidates.filter(|candidate| !self.is_excluded(&candidate.inputs.main_file)).collect()
    }

    fn follow_deployers(
        &self,
        candidates: &[Candidate],
        outputs: Option<&Outputs>,
        is_earlier: bool,
    ) -> DeployedEnvironments {
        let listed_inputs: Vec<_> = self.listed.iter().map(|environment| inputs_of(environment, self.files)).collect();
        let mut known: Vec<_> = self.listed.iter().zip(&listed_inputs).collect();
        for candidate in candidates.iter().filter(|candidate| candidate.standing.is_environment()) {
            let is_listed = self.listed.iter().any(|listed| listed.root() == candidate.environment.root());
            if !is_listed {
                known.push((&candidate.environment, &candidate.inputs));
            }
        }

        let DiscoveryOptions { top, remotes, .. } = self.search;
        let is_excluded = |file: &Path| self.is_excluded(file);
        let listing: Vec<_> = self.yaml_files.iter().filter(|file| !is_excluded(file)).cloned().collect();
        let search = DeployerSearch { files: self.files, outputs, is_earlier, top, remotes, is_excluded: &is_excluded };
        search.follow(&listing, &known)
    }

    fn assign_names(&self, candidates: &mut [Candidate], deployed: &mut [Environment]) {
        let mut need_unique_name = Vec::new();
        for Candidate { environment, standing, .. } in candidates {
            let has_deployer = deployed.iter().any(|other| other.root() == environment.root());
            if standing.is_environment() && !has_deployer {
                need_unique_name.push(environment);
            } else {
                // Kept out of the unique naming, where it could force a longer name on a real environment.
                environment.name = paths::file_name(environment.root()).to_owned();
            }
        }
        need_unique_name.extend(deployed);

        let mut copies: Vec<_> = need_unique_name.iter().map(|environment| (**environment).clone()).collect();
        assign_names(&mut copies, &self.listed);
        for (environment, copy) in need_unique_name.into_iter().zip(copies) {
            environment.name = copy.name;
        }
    }

    /// Returns an environment for each file that may be the chart's values. Each gets the parameters that the chart's
    /// deployer passes, except those that set a level.
    fn values_variants(&self, candidate: &Candidate, deployed: &[Environment]) -> Vec<Environment> {
        let mut environment = candidate.environment.clone();
        if let Some(other) = deployed.iter().find(|other| other.root() == environment.root()) {
            environment.settings.parameters =
                other.settings.parameters.iter().filter(|flag| !has_level(flag)).cloned().collect();
        }
        let mut all = named_variants(&environment, self.files);
        all.extend(variants_by_content(&environment, &candidate.inputs, self.files, &self.yaml_files));
        all
    }

    /// Whether a listed environment is the same as one that a deployer applies.
    fn is_listed(&self, deployed: &Environment) -> bool {
        deployed.settings == Settings::default() && self.listed.iter().any(|listed| listed.has_same_sources(deployed))
    }

    /// Whether an environment is defined below the named paths, or reads a file there.
    fn is_in_scope(&self, environment: &Environment, inputs: &RenderInputs) -> bool {
        let is_below = |file: &Path| self.search.named.iter().any(|path| file.starts_with(path));
        let links_into_named_path =
            |file: &PathBuf| self.files.tree.file(file).is_some_and(|entry| is_below(&entry.real));
        environment.project_file.as_deref().is_some_and(is_below)
            || environment.places().any(is_below)
            || inputs.files.iter().any(|file| is_below(file))
            || (inputs.has_our_resources() && inputs.files.iter().any(links_into_named_path))
    }

    fn projects_around<'s>(&'s self, path: &'s Path) -> impl Iterator<Item = &'s Project> {
        self.projects.iter().filter(move |project| path.starts_with(project.directory()))
    }

    fn is_excluded(&self, file: &Path) -> bool {
        self.projects_around(file).any(|project| project.excludes(file, project.directory()))
    }
}

/// Adds a discovered directory of manifests, unless it overlaps a known one.
fn add_directory(candidate: Candidate, deployed_files: &HashSet<PathBuf>, found: &mut FoundEnvironments) {
    let Candidate { environment, inputs, .. } = candidate;
    if found.directories.iter().any(|known| paths::one_contains_the_other(known.root(), environment.root())) {
        return;
    }
    let is_covered_by_deployer = inputs.with_our_resources.iter().any(|file| deployed_files.contains(file));
    if !is_covered_by_deployer {
        found.selected.push(environment.clone());
    }
    found.directories.push(environment);
}

/// Reads a registrar.yaml. None if it is missing, unreadable or invalid in this revision.
pub fn read_project(tree: &dyn Tree, file: &Path) -> Option<Project> {
    Project::parse(file, &tree.text(file, MAX_PROJECT_FILE_MIB)?.ok()?).ok()
}
