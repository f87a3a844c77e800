//! Finds the environments of one revision: those that are listed, those that deployers apply, and the others.

use std::collections::{BTreeSet, HashSet};
use std::path::{Path, PathBuf};

use super::deployed::{Deployed, DeployerSearch};
use super::names::assign_names;
use super::other_tools::OtherTools;
use crate::repository::formats::level_words::has_level;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::Project;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::{Environment, Settings};
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::kustomization::FILE_NAMES;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::renderer::{PlainResource, Standing, Survey};
use crate::repository::renderers::selection::{RENDERERS, inputs_of};
use crate::repository::renderers::values_files::{named_variants, variants_by_content};
use crate::repository::tree::disk::is_hidden;
use crate::repository::tree::{Tree, git};

/// What to look for. It is the same for every revision.
pub struct Search {
    /// Only the environments that read a file below these paths count.
    named: Vec<PathBuf>,
    project_files: Vec<PathBuf>,
    plain_resources: Vec<PlainResource>,
    /// The directory that the paths in deployers start from.
    top: PathBuf,
    remotes: Vec<String>,
}

#[derive(Default)]
pub struct Found {
    /// The environments that are judged.
    pub selected: Vec<Environment>,
    /// Those that may be deployed too, such as a values file that nothing uses. They can only cause a warning.
    pub possible: Vec<Environment>,
    /// Those that read nothing below the named paths. Their levels and consumers still count.
    pub outside: Vec<Environment>,
    /// The listed and discovered directories of manifests, whatever deploys them.
    pub directories: Vec<Environment>,
    pub deployed: Deployed,
    pub other_tools: OtherTools,
    /// The directory that the paths in deployers start from.
    pub top: PathBuf,
    /// The files of the repository.
    pub listing: Vec<PathBuf>,
}

struct Candidate {
    environment: Environment,
    standing: Standing,
    inputs: Inputs,
}

/// The search in one revision.
struct RevisionSearch<'a> {
    search: &'a Search,
    files: &'a CachedTree<'a>,
    projects: Vec<Project>,
    listed: Vec<Environment>,
    listing: &'a [PathBuf],
    /// Without those in hidden directories.
    yaml_files: Vec<PathBuf>,
}

impl Search {
    pub fn new(tree: &dyn Tree, named: &[PathBuf], project_files: Vec<PathBuf>, plain: Vec<PlainResource>) -> Search {
        let named: Vec<_> = named.iter().filter(|path| path.is_absolute()).cloned().collect();
        let top = named.first().map_or(paths::current_directory(), |path| tree.top_of(path).unwrap_or(path)).to_owned();
        let remotes = if tree.is_top(&top) { git::remote_urls(&top) } else { Vec::new() };
        Search { named, project_files, plain_resources: plain, top, remotes }
    }

    /// Whether some manifests declare the same resource, so that their folders may be environments.
    pub fn has_copies(&self) -> bool {
        !self.plain_resources.is_empty()
    }

    /// Without `outputs` no program runs, and deployers are read as they are written.
    pub fn find(&self, files: &CachedTree<'_>, outputs: Option<&Outputs>, is_earlier: bool) -> Found {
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
    ) -> Found {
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
        Found { listing, top: self.top.clone(), ..found }
    }
}

impl RevisionSearch<'_> {
    fn find(&self, outputs: Option<&Outputs>, is_earlier: bool) -> Found {
        let mut candidates = self.discover();
        let mut deployed = self.follow_deployers(&candidates, outputs, is_earlier);
        candidates.retain(|candidate| candidate.inputs.has_our_resources());
        let is_named = |environment: &Environment| self.is_named(environment, &inputs_of(environment, self.files));
        let (listed, mut outside): (Vec<_>, Vec<_>) = self.listed.iter().cloned().partition(is_named);
        outside.extend(deployed.environments.extract_if(.., |environment| !is_named(environment)));
        for candidate in
            candidates.extract_if(.., |candidate| !self.is_named(&candidate.environment, &candidate.inputs))
        {
            let is_known = outside.iter().any(|known| known.root() == candidate.environment.root());
            outside.extend((candidate.standing.is_environment() && !is_known).then_some(candidate.environment));
        }
        outside.iter_mut().filter(|one| one.name.is_empty()).for_each(|one| one.name = paths::display(one.root()));
        self.assign_names(&mut candidates, &mut deployed.environments);

        let mut found = Found { selected: listed, outside, ..Found::default() };
        found.directories = found.selected.iter().filter(|listed| listed.directory.is_some()).cloned().collect();
        found.selected.extend(deployed.environments.iter().filter(|environment| !self.is_listed(environment)).cloned());
        let deployed_files: HashSet<_> =
            deployed.environments.iter().flat_map(|environment| inputs_of(environment, self.files).files).collect();
        let included = self.listing.iter().filter(|file| !self.is_excluded(file));
        let other_tools = OtherTools::read(included.filter(|_| !candidates.is_empty()), self.files);
        let mut variants = Vec::new();
        for candidate in candidates {
            variants.extend(self.values_variants(&candidate, &deployed.environments));
            let is_mentioned = !other_tools.files_naming(candidate.environment.root(), &self.search.top).is_empty();
            self.place(candidate, &deployed, &deployed_files, is_mentioned, &mut found);
        }
        let is_used =
            |file: &PathBuf| self.listed.iter().chain(&deployed.environments).any(|other| other.values.contains(file));
        variants.retain(|variant| !variant.values.iter().any(|file| is_used(file) || self.is_excluded(file)));
        found.possible.extend(variants);
        Found { deployed, other_tools, ..found }
    }

    /// Adds a discovered environment to those that are judged, to the possible ones, or to neither.
    fn place(
        &self,
        candidate: Candidate,
        deployed: &Deployed,
        deployed_files: &HashSet<PathBuf>,
        is_mentioned: bool,
        found: &mut Found,
    ) {
        let Candidate { environment, standing, inputs } = candidate;
        let has_same_root = |other: &Environment| other.root() == environment.root();
        if self.listed.iter().any(|listed| listed.has_same_sources(&environment)) {
            return;
        } else if environment.directory.is_some() {
            let is_in_a_listed_one =
                found.directories.iter().any(|listed| paths::one_contains_the_other(listed.root(), environment.root()));
            if !is_in_a_listed_one {
                let is_deployed = inputs.with_our_resources.iter().any(|file| deployed_files.contains(file));
                found.selected.extend((!is_deployed).then(|| environment.clone()));
                found.directories.push(environment);
            }
            return;
        }
        let is_included = deployed_files.contains(&inputs.main_file);
        let is_replaced =
            deployed.environments.iter().any(has_same_root) || (is_included && standing == Standing::Outermost);
        let is_unlisted = self.projects_around(environment.root()).any(|project| !project.environments.is_empty());
        if is_replaced || standing == Standing::Base {
            let mut deployers =
                deployed.environments.iter().filter(|other| has_same_root(other)).flat_map(|other| &other.deployer);
            let is_unproven = deployers.clone().next().is_some() && deployers.all(|deployer| deployer.may_be_elsewhere);
            found.possible.extend((is_mentioned || is_unproven).then_some(environment));
        } else if is_included || is_unlisted || standing == Standing::Part || self.listed.iter().any(has_same_root) {
            found.possible.push(environment);
        } else {
            found.selected.push(environment);
        }
    }

    fn discover(&self) -> Vec<Candidate> {
        let survey = Survey { files: &self.yaml_files, plain_resources: &self.search.plain_resources };
        let discovered = RENDERERS.iter().flat_map(|renderer| renderer.discover(self.files, &survey));
        let candidates = discovered.map(|found| Candidate {
            inputs: inputs_of(&found.environment, self.files),
            environment: found.environment,
            standing: found.standing,
        });
        candidates.filter(|candidate| !self.is_excluded(&candidate.inputs.main_file)).collect()
    }

    fn follow_deployers(&self, candidates: &[Candidate], outputs: Option<&Outputs>, is_earlier: bool) -> Deployed {
        let listed: Vec<_> =
            self.listed.iter().map(|environment| (environment, inputs_of(environment, self.files))).collect();
        let is_listed =
            |candidate: &Candidate| self.listed.iter().any(|listed| listed.root() == candidate.environment.root());
        let discovered =
            candidates.iter().filter(|candidate| candidate.standing.is_environment() && !is_listed(candidate));
        let known: Vec<_> = (listed.iter().map(|(environment, inputs)| (*environment, inputs)))
            .chain(discovered.map(|candidate| (&candidate.environment, &candidate.inputs)))
            .collect();
        let Search { top, remotes, .. } = self.search;
        let is_excluded = |file: &Path| self.is_excluded(file);
        let listing: Vec<_> = self.yaml_files.iter().filter(|file| !is_excluded(file)).cloned().collect();
        DeployerSearch { files: self.files, outputs, is_earlier, top, remotes, is_excluded: &is_excluded }
            .follow(&listing, &known)
    }

    fn assign_names(&self, candidates: &mut [Candidate], deployed: &mut [Environment]) {
        // A name must not change because a part of an environment is found too.
        let (parts, others): (Vec<_>, Vec<_>) =
            candidates.iter_mut().partition(|candidate| !candidate.standing.is_environment());
        let has_deployer =
            |candidate: &&mut Candidate| deployed.iter().any(|other| other.root() == candidate.environment.root());
        let (replaced, others): (Vec<_>, Vec<_>) = others.into_iter().partition(has_deployer);
        let mut named: Vec<_> =
            others.into_iter().map(|candidate| &mut candidate.environment).chain(deployed).collect();
        let mut copies: Vec<_> = named.iter().map(|environment| (**environment).clone()).collect();
        assign_names(&mut copies, &self.listed);
        named.iter_mut().zip(copies).for_each(|(environment, copy)| environment.name = copy.name);
        for Candidate { environment, .. } in parts.into_iter().chain(replaced) {
            environment.name = paths::file_name(environment.root()).to_owned();
        }
    }

    /// A chart with each file that may be its values. It gets the parameters that a deployer passes, apart from levels.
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

    fn is_named(&self, environment: &Environment, inputs: &Inputs) -> bool {
        let is_below = |file: &Path| self.search.named.iter().any(|path| file.starts_with(path));
        let is_link_into_them = |file: &PathBuf| self.files.tree.file(file).is_some_and(|entry| is_below(&entry.real));
        environment.project_file.as_deref().is_some_and(is_below)
            || environment.places().any(is_below)
            || inputs.files.iter().any(|file| is_below(file))
            || (inputs.has_our_resources() && inputs.files.iter().any(is_link_into_them))
    }

    fn projects_around<'s>(&'s self, path: &'s Path) -> impl Iterator<Item = &'s Project> {
        self.projects.iter().filter(move |project| path.starts_with(project.directory()))
    }

    fn is_excluded(&self, file: &Path) -> bool {
        self.projects_around(file).any(|project| project.excludes(file, project.directory()))
    }
}

pub fn read_project(tree: &dyn Tree, file: &Path) -> Option<Project> {
    Project::parse(file, &tree.text(file, 1)?.ok()?).ok()
}
