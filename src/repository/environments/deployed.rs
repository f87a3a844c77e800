//! Finds the environments that Flux and Argo CD deploy.
//!
//! Deployers form trees: a Kustomization in `clusters/production` applies `apps/production`, whose HelmRelease applies
//! a chart with Schemas. The search starts at the roots, which nothing includes, and goes down one level at a time.

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::parent::{ParentEnvironment, ParentReader};
use crate::repository::deployers::context::{AppliedFiles, Repository};
use crate::repository::deployers::object::{may_deploy_a_directory, may_have_deployer};
use crate::repository::formats::document::{self, Document};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::{Deployer, Environment, FileSelection, Settings};
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::renderers::values_files::named_variants;

/// The limit on deployers that apply each other.
const MAX_DEPTH: usize = 10;

#[derive(Default)]
pub struct DeployedEnvironments {
    /// The environments that have our resources.
    pub environments: Vec<Environment>,
    /// The parent environments: those that have deployers.
    pub parent_environments: Vec<Environment>,
    pub failures: Vec<ParentFailure>,
    /// The files with deployers that were not followed, each with the reason.
    pub unfollowed: Vec<(PathBuf, String)>,
    /// The names of the deployers that apply files of this repository.
    pub resolved_names: HashSet<String>,
    /// The names of the ApplicationSets that may apply more than was found. They do not count as resolved.
    unresolved_sets: HashSet<String>,
}

/// A parent environment that cannot be rendered. Its deployers were read as written, unless they are templates.
pub struct ParentFailure {
    /// The steps from the root to it. The ids of its descendants start with these.
    id: Vec<String>,
    pub file: PathBuf,
    pub why: String,
}

impl ParentFailure {
    /// Whether the failed environment is an ancestor of `environment`.
    pub fn leads_to(&self, environment: &Environment) -> bool {
        let Some(deployer) = &environment.deployer else { return false };
        deployer.id.len() > self.id.len() && deployer.id.starts_with(&self.id)
    }
}

pub struct DeployerSearch<'a> {
    pub files: &'a CachedTree<'a>,
    /// Runs kustomize and Helm. If None, deployers are read as they are written.
    pub outputs: Option<&'a Outputs>,
    /// Whether `files` are an earlier revision, as opposed to the change under review.
    pub is_earlier: bool,
    /// The root directory of the repository.
    pub top: &'a Path,
    /// The repository's remote URLs, which show whether a deployer points to it.
    pub remotes: &'a [String],
    /// Whether registrar.yaml excludes a file.
    pub is_excluded: &'a dyn Fn(&Path) -> bool,
}

/// An environment that a deployer applies.
struct Node {
    environment: Environment,
    inputs: Rc<RenderInputs>,
    has_deployers: bool,
    /// The id of the outermost deployer that leads to it. The nodes that share it form a *branch* of the tree.
    branch: Vec<String>,
    root: Rc<ParentEnvironment>,
}

/// A parent environment that has not been read yet.
struct UnreadParent {
    environment: Environment,
    parent: Option<Rc<ParentEnvironment>>,
}

impl DeployerSearch<'_> {
    /// Follows all deployers. `listing` has the YAML files, and `known` the environments that nothing includes.
    pub fn follow(&self, listing: &[PathBuf], known: &[(&Environment, &RenderInputs)]) -> DeployedEnvironments {
        // A file that is known to have only our resources need not be searched.
        let deployer_files: Vec<_> = listing
            .iter()
            .filter(|file| self.files.count_if_only_ours(file).is_none() && self.may_have_deployer(file))
            .collect();
        if deployer_files.is_empty() {
            return DeployedEnvironments::default();
        }

        let reader = self.parent_reader(listing);
        let mut roots = self.roots(&deployer_files, known);
        let mut deployed =
            DeployedEnvironments { parent_environments: roots.clone(), ..DeployedEnvironments::default() };
        roots.retain(|root| self.has_deployers(root, &inputs_of(root, self.files)));
        let nodes = self.descendants_of(roots, &reader, &mut deployed);
        deployed.resolved_names.retain(|name| !deployed.unresolved_sets.contains(name));

        for file in deployer_files {
            if self.has_invalid_deployer(file) {
                deployed.unfollowed.push((file.clone(), "it is not valid YAML".to_owned()));
            }
        }
        for node in without_repeated_branches(nodes) {
            if node.has_deployers {
                deployed.parent_environments.push(node.environment.clone());
            }
            if node.inputs.has_our_resources() {
                deployed.environments.push(node.environment);
            }
        }
        deployed
    }

    fn parent_reader(&self, listing: &[PathBuf]) -> ParentReader<'_> {
        let texts: Vec<_> = listing.iter().map(|file| self.files.text(file)).collect();
        let with_urls = texts.iter().filter(|text| text.contains("repoURL") || text.contains("GitRepository"));
        ParentReader {
            files: self.files,
            outputs: self.outputs,
            is_earlier: self.is_earlier,
            repository: Repository::new(self.top, self.remotes, with_urls.map(|text| &**text)),
            object_cache: Default::default(),
        }
    }

    /// Searches breadth first. Records in `deployed` which deployers were resolved, and which were not followed.
    fn descendants_of(
        &self,
        roots: Vec<Environment>,
        reader: &ParentReader<'_>,
        deployed: &mut DeployedEnvironments,
    ) -> Vec<Node> {
        let mut pending: Vec<_> =
            roots.into_iter().map(|environment| UnreadParent { environment, parent: None }).collect();
        let mut nodes = Vec::new();
        let mut seen = HashSet::new();
        for _ in 0..MAX_DEPTH {
            for parent in self.read_parents(reader, std::mem::take(&mut pending), &mut deployed.failures) {
                for node in self.children_of(&parent, reader, deployed) {
                    // Visit a deployer once per branch. If several apply each other, many routes lead to each.
                    let deployer = node.environment.deployer.as_ref();
                    let kind_and_name = deployer.map(|deployer| (deployer.kind.clone(), deployer.name.clone()));
                    if !seen.insert((node.branch.clone(), kind_and_name, node.environment.description())) {
                        continue;
                    }
                    if node.has_deployers {
                        pending
                            .push(UnreadParent { environment: node.environment.clone(), parent: Some(parent.clone()) });
                    }
                    nodes.push(node);
                }
            }
        }

        for deployer in pending.iter().filter_map(|too_deep| too_deep.environment.deployer.as_ref()) {
            let why = format!("deployers apply each other more than {MAX_DEPTH} levels deep");
            deployed.unfollowed.push((deployer.file.clone(), why));
        }
        nodes
    }

    fn may_have_deployer(&self, file: &Path) -> bool {
        may_have_deployer(&self.files.text(file))
    }

    /// Whether an environment may apply further files of this repository.
    fn has_deployers(&self, environment: &Environment, inputs: &RenderInputs) -> bool {
        let any_input = |test: fn(&str) -> bool| inputs.files.iter().any(|file| test(&self.files.text(file)));
        any_input(may_deploy_a_directory)
            || (any_input(may_have_deployer) && self.may_release_local_chart(environment, inputs))
    }

    /// Whether a file has a deployer that may patch our resources, and is not valid YAML.
    fn has_invalid_deployer(&self, file: &Path) -> bool {
        let text = self.files.text(file);
        let is_invalid = document::split_documents(&text)
            .filter(|yaml| yaml.contains("Schema") || yaml.contains("SubjectConfig"))
            .any(|yaml| may_have_deployer(yaml) && document::parse_values_leniently(yaml).is_err());
        // Helm checks the templates of a chart itself.
        is_invalid && chart::chart_of_template(self.files.tree, file).is_none()
    }

    /// The known environments that have deployers, and an environment for each other file with one.
    fn roots(&self, deployer_files: &[&PathBuf], known: &[(&Environment, &RenderInputs)]) -> Vec<Environment> {
        let mut roots = Vec::new();
        let mut single_files: HashSet<_> = deployer_files.iter().copied().collect();
        let all_files = single_files.clone();
        for (environment, inputs) in known {
            let own: Vec<_> = inputs.files.iter().filter(|file| all_files.contains(file)).collect();
            if own.is_empty() {
                continue;
            }
            single_files.retain(|file| !own.contains(file));
            roots.push((*environment).clone());
            // Unless registrar.yaml lists the chart, each file such as `values-prod.yaml` may be deployed too.
            let is_listed =
                known.iter().any(|(other, _)| other.project_file.is_some() && other.root() == environment.root());
            if !is_listed {
                roots.extend(named_variants(environment, self.files));
            }
        }
        for file in deployer_files {
            if single_files.contains(file) {
                roots.push(single_file_environment(file));
            }
        }

        roots.retain(|root| !root.values.iter().any(|file| (self.is_excluded)(file)));
        let mut seen = HashSet::new();
        roots.retain(|root| seen.insert(root_id(root)));
        roots
    }

    /// Renders one level of parent environments together. Those that fail are also added to `failures`.
    fn read_parents(
        &self,
        reader: &ParentReader<'_>,
        level: Vec<UnreadParent>,
        failures: &mut Vec<ParentFailure>,
    ) -> Vec<Rc<ParentEnvironment>> {
        let inputs: Vec<_> = level.iter().map(|pending| inputs_of(&pending.environment, self.files)).collect();
        let requests: Vec<_> = level.iter().map(|pending| &pending.environment).zip(&inputs).collect();
        let rendered = reader.read_all(&requests);

        let mut parents = Vec::new();
        for ((pending, inputs), manifests) in level.into_iter().zip(inputs).zip(rendered) {
            let UnreadParent { environment, parent } = pending;
            let id = match &environment.deployer {
                Some(deployer) => deployer.id.clone(),
                None => vec![root_id(&environment)],
            };
            if let Some(why) = manifests.render_error {
                let file = environment.deployer.as_ref().map_or(&inputs.main_file, |deployer| &deployer.file);
                failures.push(ParentFailure { id: id.clone(), file: file.clone(), why });
            }
            parents.push(Rc::new(ParentEnvironment { environment, id, inputs, output: manifests.output, parent }));
        }
        parents
    }

    /// Returns the environments that the deployers in `parent` apply, skipping deployers that cannot concern us.
    fn children_of(
        &self,
        parent: &Rc<ParentEnvironment>,
        reader: &ParentReader<'_>,
        deployed: &mut DeployedEnvironments,
    ) -> Vec<Node> {
        let root = std::iter::successors(Some(parent), |child| child.parent.as_ref()).last().unwrap_or(parent);
        let child_of_root = parent.chain().filter(|ancestor| ancestor.parent.is_some()).last();

        let mut nodes = Vec::new();
        for document in &parent.output.documents {
            // Looking up its ConfigMaps and Secrets may render other environments, so first see whether the deployer matters.
            let candidates = reader.applied_without_values(&document.value, parent);
            let name = document.text("/metadata/name").to_owned();
            if candidates.iter().any(|applied| !applied.may_apply_more) {
                deployed.resolved_names.insert(name);
            } else if document.text("/kind") == "ApplicationSet" {
                deployed.unresolved_sets.insert(name);
            }
            // A deployer often applies the directory that it lies in.
            let is_own_ancestor = parent.id.contains(&object_id(document));
            if is_own_ancestor || !candidates.iter().any(|applied| self.is_worth_following(&applied.environment)) {
                continue;
            }

            let (children, referenced_files) = reader.applied(&document.value, parent);
            let mut source_counts = HashMap::new();
            for applied in children {
                let number = source_counts.entry(applied.generated_name.clone()).or_insert(0);
                *number += 1;
                let mut id = parent.id.clone();
                id.extend([object_id(document), format!("source {number} of {:?}", applied.generated_name)]);
                let mut environment = self.with_deployer(applied, document, id.clone(), parent, &referenced_files);
                let inputs = Rc::new(inputs_of(&environment, self.files));
                if self.is_left_out(&environment, &inputs) {
                    continue;
                }
                self.drop_patches_of_remote_releases(&mut environment, &inputs);
                // If `parent` is the root, this deployer starts a branch.
                let branch = child_of_root.map_or(id, |ancestor| ancestor.id.clone());
                let has_deployers = self.has_deployers(&environment, &inputs);
                nodes.push(Node { environment, inputs, has_deployers, branch, root: root.clone() });
            }
        }
        nodes
    }

    fn is_worth_following(&self, environment: &Environment) -> bool {
        let inputs = inputs_of(environment, self.files);
        inputs.has_our_resources() || self.has_deployers(environment, &inputs) || environment.chart.is_some()
    }

    /// Returns the applied environment with `document` as its deployer.
    fn with_deployer(
        &self,
        applied: AppliedFiles,
        document: &Document,
        id: Vec<String>,
        parent: &ParentEnvironment,
        referenced_files: &[PathBuf],
    ) -> Environment {
        let name = applied.generated_name.unwrap_or_else(|| document.text("/metadata/name").to_owned());
        let file = self.source_file_of(document, &parent.inputs);
        let parent_deployer = parent.environment.deployer.as_ref();

        // The paths and names that lead here, which tell one cluster from another.
        let mut route = parent_deployer.map(|deployer| deployer.route.clone()).unwrap_or_default();
        route.push(parent.environment.root().to_owned());
        route.extend_from_slice(&parent.environment.values);
        route.extend([file.clone(), PathBuf::from(&name)]);

        // The files whose change may change this deployer.
        let mut sources = parent_deployer.map(|deployer| deployer.sources.clone()).unwrap_or_default();
        sources.extend(parent.inputs.files.iter().cloned());
        sources.extend_from_slice(referenced_files);
        sources.extend_from_slice(&applied.read_files);

        let deployer = Deployer {
            id,
            kind: document.text("/kind").trim_end_matches("Set").to_owned(),
            is_generated: document.text("/kind") == "ApplicationSet",
            route,
            sources,
            name,
            file,
            read_files: applied.read_files,
            source: applied.source,
            unknown_values: applied.unknown_values,
            unknown_options: applied.unknown_options,
            missing_values: applied.missing_values,
            may_be_elsewhere: applied.may_be_elsewhere,
            has_unapplied_patches: applied.has_unapplied_patches,
        };
        Environment { deployer: Some(Rc::new(deployer)), ..applied.environment }
    }

    /// Picks the input file in which a rendered deployer was most likely written.
    fn source_file_of(&self, deployer: &Document, inputs: &RenderInputs) -> PathBuf {
        let name = deployer.text("/metadata/name");
        let candidates = inputs.files.iter().filter(|file| self.may_have_deployer(file));
        let best = candidates.max_by_key(|file| {
            let text = self.files.text(file);
            let has_name = [",", "\n", "}"].iter().any(|end| text.contains(&format!("name: {name}{end}")));
            let has_name_and_kind = has_name && text.contains(deployer.text("/kind"));
            // Strongest evidence first.
            (is_rendered_from(deployer, file), has_name_and_kind, inputs.manifests.contains(file))
        });
        best.unwrap_or(&inputs.main_file).clone()
    }

    /// Whether registrar.yaml excludes the environment's deployer, or all its files with our resources.
    fn is_left_out(&self, environment: &Environment, inputs: &RenderInputs) -> bool {
        let is_excluded = |file: &PathBuf| (self.is_excluded)(file);
        environment.deployer.iter().any(|deployer| is_excluded(&deployer.file))
            || (inputs.has_our_resources() && inputs.with_our_resources.iter().all(is_excluded))
    }
}

fn root_id(root: &Environment) -> String {
    format!("{:?}", (root.root(), &root.values, &root.settings.selection.include))
}

fn object_id(document: &Document) -> String {
    let kind = document.text("/kind");
    let name = document.text("/metadata/name");
    let namespace = document.text("/metadata/namespace");
    format!("{kind} {name} in {namespace}")
}

fn single_file_environment(file: &Path) -> Environment {
    let include = Some(globset::escape(paths::file_name(file)));
    let selection = FileSelection { skips_subdirectories: true, include, exclude: None };
    let settings = Settings { selection, ..Settings::default() };
    Environment { directory: Some(paths::parent(file).to_owned()), settings, ..Environment::default() }
}

/// Whether Helm's `# Source: chart/path` comment in a document names this template.
fn is_rendered_from(document: &Document, template: &Path) -> bool {
    let sources = document.source_yaml().lines().filter_map(|line| line.strip_prefix("# Source: "));
    sources.filter_map(|source| source.split_once('/')).any(|(_chart, path)| template.ends_with(path))
}

/// Drops each branch whose root turns out to be applied by another branch. That one has the same deployers, together
/// with its patches to them.
fn without_repeated_branches(mut nodes: Vec<Node>) -> Vec<Node> {
    let parents: Vec<_> = nodes.iter().filter(|node| node.has_deployers).collect();
    let mut dropped = HashSet::new();
    for node in &nodes {
        let mut others = parents.iter().filter(|other| other.branch != node.branch && !dropped.contains(&other.branch));
        if others.any(|other| includes_root(other, &node.root)) {
            dropped.insert(node.branch.clone());
        }
    }
    nodes.retain(|node| !dropped.contains(&node.branch));
    nodes
}

/// Whether `node` applies the files that define `root`: its values files, its single file, or its main file.
fn includes_root(node: &Node, root: &ParentEnvironment) -> bool {
    if !root.environment.values.is_empty() {
        root.environment.values.iter().all(|file| node.environment.values.contains(file))
    } else if root.is_single_file() {
        root.inputs.files.iter().all(|file| node.inputs.files.contains(file))
    } else {
        node.inputs.files.contains(&root.inputs.main_file)
    }
}
