//! Follows deployers, from the files that nothing else deploys down to the environments with our resources.

use std::collections::HashSet;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::parent::{Holder, HolderReader};
use crate::repository::deployers::object::may_have_deployer;
use crate::repository::deployers::surroundings::{Applied, Repository};
use crate::repository::formats::document::{self, Document};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::{Deployer, Environment, FileSelection, Settings};
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::outputs::Outputs;
use crate::repository::renderers::selection::inputs_of;
use crate::repository::renderers::values_files::named_variants;

/// The limit on deployers that apply each other.
const MAX_DEPTH: usize = 10;

#[derive(Default)]
pub struct Deployed {
    /// The environments that have our resources.
    pub environments: Vec<Environment>,
    /// The environments that have deployers.
    pub holders: Vec<Environment>,
    pub failures: Vec<HolderFailure>,
    /// The files with deployers that were not followed, each with the reason.
    pub unfollowed: Vec<(PathBuf, String)>,
    /// The names of the deployers that apply files of this repository.
    pub resolved_names: HashSet<String>,
}

/// A holder that cannot be rendered. Its deployers were read as they are written, if they are no templates.
pub struct HolderFailure {
    id: Vec<String>,
    pub file: PathBuf,
    pub why: String,
}

impl HolderFailure {
    pub fn leads_to(&self, environment: &Environment) -> bool {
        environment
            .deployer
            .as_ref()
            .is_some_and(|deployer| deployer.id.len() > self.id.len() && deployer.id.starts_with(&self.id))
    }
}

pub struct DeployerSearch<'a> {
    pub files: &'a CachedTree<'a>,
    pub outputs: Option<&'a Outputs>,
    pub is_earlier: bool,
    pub top: &'a Path,
    pub remotes: &'a [String],
    pub is_excluded: &'a dyn Fn(&Path) -> bool,
}

/// An environment that a deployer applies.
struct Node {
    environment: Environment,
    inputs: Rc<Inputs>,
    is_holder: bool,
    /// The id of the outermost deployer that leads to it.
    branch: Vec<String>,
    root: Rc<Holder>,
}

/// A holder that has not been read yet.
struct Pending {
    environment: Environment,
    parent: Option<Rc<Holder>>,
}

impl DeployerSearch<'_> {
    /// `listing` has the YAML files, and `known` the environments that nothing includes.
    pub fn follow(&self, listing: &[PathBuf], known: &[(&Environment, &Inputs)]) -> Deployed {
        let others = listing.iter().filter(|file| self.files.count_if_only_ours(file).is_none());
        let deployer_files: Vec<_> = others.filter(|file| may_have_deployer(&self.files.text(file))).collect();
        if deployer_files.is_empty() {
            return Deployed::default();
        }
        let texts: Vec<_> = listing.iter().map(|file| self.files.text(file)).collect();
        let with_urls = texts.iter().filter(|text| text.contains("repoURL") || text.contains("GitRepository"));
        let reader = HolderReader {
            files: self.files,
            outputs: self.outputs,
            is_earlier: self.is_earlier,
            repository: Repository::new(self.top, self.remotes, with_urls.map(|text| &**text)),
            known_objects: Default::default(),
        };
        let roots = self.roots(&deployer_files, known);
        let mut deployed = Deployed { holders: roots.clone(), ..Deployed::default() };
        let mut pending: Vec<_> = roots.into_iter().map(|environment| Pending { environment, parent: None }).collect();
        let (mut nodes, mut seen) = (Vec::new(), HashSet::new());
        for _ in 0..MAX_DEPTH {
            for holder in self.read_holders(&reader, std::mem::take(&mut pending), &mut deployed.failures) {
                for node in self.children_of(&holder, &reader, &mut deployed.resolved_names) {
                    // Deployers that apply each other would be found in every order.
                    let object = node
                        .environment
                        .deployer
                        .as_ref()
                        .map(|deployer| (deployer.kind.clone(), deployer.name.clone()));
                    if !seen.insert((node.branch.clone(), object, node.environment.description())) {
                        continue;
                    }
                    let parent = Some(holder.clone());
                    pending.extend(node.is_holder.then(|| Pending { environment: node.environment.clone(), parent }));
                    nodes.push(node);
                }
            }
        }
        let too_deep = pending.iter().filter_map(|pending| pending.environment.deployer.as_ref());
        let why = format!("deployers apply each other more than {MAX_DEPTH} levels deep");
        deployed.unfollowed.extend(too_deep.map(|deployer| (deployer.file.clone(), why.clone())));
        deployed.unfollowed.extend(deployer_files.into_iter().filter_map(|file| self.invalid_deployer(file)));
        for node in without_repeated_branches(nodes) {
            deployed.holders.extend(node.is_holder.then(|| node.environment.clone()));
            deployed.environments.extend(node.inputs.has_our_resources().then_some(node.environment));
        }
        deployed
    }

    /// A deployer that may patch our resources, and is not YAML. Helm checks the templates of a chart itself.
    fn invalid_deployer(&self, file: &Path) -> Option<(PathBuf, String)> {
        let text = self.files.text(file);
        let may_patch_ours = |part: &&str| part.contains("Schema") || part.contains("SubjectConfig");
        let mut parts = document::split_documents(&text).filter(may_patch_ours).filter(|part| may_have_deployer(part));
        let is_invalid = parts.any(|part| document::parse_values_leniently(part).is_err());
        let is_template = || chart::chart_of_template(self.files.tree, file).is_some();
        (is_invalid && !is_template()).then(|| (file.to_owned(), "it is not valid YAML".to_owned()))
    }

    /// The known environments that have deployers, and an environment for each other file with one.
    fn roots(&self, deployer_files: &[&PathBuf], known: &[(&Environment, &Inputs)]) -> Vec<Environment> {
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
            let is_listed =
                known.iter().any(|(other, _)| other.project_file.is_some() && other.root() == environment.root());
            roots.extend(named_variants(environment, self.files).into_iter().filter(|_| !is_listed));
        }
        let of_file = |file: &&PathBuf| {
            let include = vec![paths::file_name(file).to_owned()];
            let selection = FileSelection { skips_subdirectories: true, include, exclude: Vec::new() };
            let settings = Settings { selection, ..Settings::default() };
            Environment { directory: Some(paths::parent(file).to_owned()), settings, ..Environment::default() }
        };
        roots.extend(deployer_files.iter().filter(|file| single_files.contains(*file)).map(of_file));
        let mut seen = HashSet::new();
        roots.retain(|root| !root.values.iter().any(|file| (self.is_excluded)(file)) && seen.insert(root_id(root)));
        roots
    }

    fn read_holders(
        &self,
        reader: &HolderReader<'_>,
        all: Vec<Pending>,
        failures: &mut Vec<HolderFailure>,
    ) -> Vec<Rc<Holder>> {
        let inputs: Vec<_> = all.iter().map(|pending| inputs_of(&pending.environment, self.files)).collect();
        let requests: Vec<_> = all.iter().map(|pending| &pending.environment).zip(&inputs).collect();
        let outputs = reader.read_all(&requests);
        let mut holders = Vec::new();
        for ((Pending { environment, parent }, inputs), (output, failure)) in all.into_iter().zip(inputs).zip(outputs) {
            let id = environment
                .deployer
                .as_ref()
                .map_or_else(|| vec![root_id(&environment)], |deployer| deployer.id.clone());
            let file = environment.deployer.as_ref().map_or(&inputs.main_file, |deployer| &deployer.file);
            failures.extend(failure.map(|why| HolderFailure { id: id.clone(), file: file.clone(), why }));
            holders.push(Rc::new(Holder { environment, id, inputs, output, parent }));
        }
        holders
    }

    /// What the deployers of a holder apply, if that has our resources or further deployers.
    fn children_of(&self, holder: &Rc<Holder>, reader: &HolderReader<'_>, resolved: &mut HashSet<String>) -> Vec<Node> {
        let has_deployers = |inputs: &Inputs| inputs.files.iter().any(|file| may_have_deployer(&self.files.text(file)));
        let root = std::iter::successors(Some(holder), |holder| holder.parent.as_ref()).last().unwrap_or(holder);
        let mut nodes = Vec::new();
        for document in &holder.output.documents {
            let candidates = reader.applied_without_values(&document.value, holder);
            resolved.extend(candidates.first().map(|_| document.text("/metadata/name").to_owned()));
            let matters = |applied: &Applied| {
                let inputs = inputs_of(&applied.environment, self.files);
                inputs.has_our_resources() || has_deployers(&inputs) || applied.environment.chart.is_some()
            };
            // A deployer often applies the directory that it lies in.
            let is_own_ancestor = holder.id.contains(&object_id(document));
            if is_own_ancestor || !candidates.iter().any(matters) {
                continue;
            }
            let (all, value_sources) = reader.applied(&document.value, holder);
            for (number, applied) in all.into_iter().enumerate() {
                let id = [&holder.id[..], &[object_id(document), format!("source {number}")]].concat();
                let environment = self.with_deployer(applied, document, id.clone(), holder, &value_sources);
                let inputs = Rc::new(inputs_of(&environment, self.files));
                let outermost = holder.chain().filter(|outer| outer.parent.is_some()).last();
                let branch = outermost.map_or(id, |outer| outer.id.clone());
                if !self.is_left_out(&environment, &inputs) {
                    nodes.push(Node {
                        is_holder: has_deployers(&inputs),
                        environment,
                        inputs,
                        branch,
                        root: root.clone(),
                    });
                }
            }
        }
        nodes
    }

    fn with_deployer(
        &self,
        applied: Applied,
        document: &Document,
        id: Vec<String>,
        holder: &Holder,
        more: &[PathBuf],
    ) -> Environment {
        let name = document.text("/metadata/name").to_owned();
        let written = holder.inputs.files.iter().filter(|file| may_have_deployer(&self.files.text(file)));
        let likeness = |file: &&PathBuf| {
            let text = self.files.text(file);
            let is_named = [",", "\n", "\r", "}"].iter().any(|end| text.contains(&format!("name: {name}{end}")));
            let is_template = document.source_yaml().lines().any(|line| {
                line.strip_prefix("# Source: ")
                    .and_then(|path| path.split_once('/'))
                    .is_some_and(|(_, path)| file.ends_with(path))
            });
            (is_template, is_named && text.contains(document.text("/kind")), holder.inputs.manifests.contains(file))
        };
        let file = written.max_by_key(likeness).unwrap_or(&holder.inputs.main_file).clone();
        let outer = holder.environment.deployer.iter();
        let route = outer.clone().flat_map(|outer| &outer.route).map(PathBuf::as_path);
        let own_route =
            [holder.environment.root()].into_iter().chain(holder.environment.values.iter().map(PathBuf::as_path));
        let deployer = Deployer {
            id,
            kind: document.text("/kind").to_owned(),
            route: route.chain(own_route).chain([&*file, Path::new(&name)]).map(Path::to_owned).collect(),
            sources: outer.flat_map(|outer| &outer.sources).chain(&holder.inputs.files).chain(more).cloned().collect(),
            name,
            file,
            source: applied.source,
            missing_values: applied.missing_values,
            may_be_elsewhere: applied.may_be_elsewhere,
            has_unapplied_patches: applied.has_unapplied_patches,
        };
        Environment { deployer: Some(Rc::new(deployer)), ..applied.environment }
    }

    fn is_left_out(&self, environment: &Environment, inputs: &Inputs) -> bool {
        let is_excluded = |file: &PathBuf| (self.is_excluded)(file);
        environment.deployer.iter().any(|deployer| is_excluded(&deployer.file))
            || (inputs.has_our_resources() && inputs.with_our_resources.iter().all(is_excluded))
    }
}

fn root_id(root: &Environment) -> String {
    format!("{:?}", (root.root(), &root.values, &root.settings.selection.include))
}

fn object_id(document: &Document) -> String {
    ["/kind", "/metadata/name"].map(|pointer| document.text(pointer)).join(" ")
        + " in "
        + document.text("/metadata/namespace")
}

/// Drops what was found from files that another deployer applies, because that one may patch them.
fn without_repeated_branches(mut nodes: Vec<Node>) -> Vec<Node> {
    let holders: Vec<_> = nodes.iter().filter(|node| node.is_holder).collect();
    let applies = |node: &Node, root: &Holder| match &root.environment.values[..] {
        [] if root.is_single_file() => root.inputs.files.iter().all(|file| node.inputs.files.contains(file)),
        [] => node.inputs.files.contains(&root.inputs.main_file),
        values => values.iter().all(|file| node.environment.values.contains(file)),
    };
    let mut dropped = HashSet::new();
    for node in &nodes {
        let is_other = |other: &&&Node| other.branch != node.branch && !dropped.contains(&other.branch);
        if holders.iter().filter(is_other).any(|other| applies(other, &node.root)) {
            dropped.insert(node.branch.clone());
        }
    }
    nodes.retain(|node| !dropped.contains(&node.branch));
    nodes
}
