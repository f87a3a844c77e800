//! Reads the deployers of a parent environment, and looks up the objects that they refer to.
//!
//! A parent environment contains deployers, which apply further environments. For example, `clusters/production` has
//! a Flux Kustomization that applies `apps/production`, with variables from a ConfigMap. Each cluster may have a
//! ConfigMap of that name, so the lookup only covers the objects that are deployed to the same cluster.

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::Value;

use crate::repository::deployers::context::{AppliedFiles, DeployerContext, Repository};
use crate::repository::deployers::object::applied_by;
use crate::repository::formats::document::{self, Document};
use crate::repository::formats::file_names::is_yaml;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::outputs::{Output, Outputs, read_output};
use crate::repository::renderers::renderer::Request;
use crate::repository::renderers::selection::inputs_of;

const ANY_NAMESPACE: &str = "";

/// An environment whose output contains deployers.
pub struct ParentEnvironment {
    pub environment: Environment,
    /// The steps from the root to this environment. They are the same in every revision.
    pub id: Vec<String>,
    /// The files that rendering reads.
    pub inputs: RenderInputs,
    pub output: Rc<Output>,
    /// The environment whose deployer applies this one. None for a root.
    pub parent: Option<Rc<ParentEnvironment>>,
}

impl ParentEnvironment {
    /// Iterates over this environment and its ancestors, ending with the root.
    pub fn chain(&self) -> impl Iterator<Item = &ParentEnvironment> {
        std::iter::successors(Some(self), |child| child.parent.as_deref())
    }

    /// Whether it stands for one file with deployers that no kustomization or chart includes. Such a root is
    /// represented as the file's directory, with only that file selected.
    pub fn is_single_file(&self) -> bool {
        self.environment.directory.is_some()
            && self.environment.settings.selection.include.is_some()
            && self.parent.is_none()
    }
}

#[derive(Clone, Copy, Debug)]
struct ObjectName<'a> {
    kind: &'a str,
    name: &'a str,
    /// Empty if it is not known.
    namespace: &'a str,
}

#[derive(Clone)]
pub struct FoundObject {
    value: Value,
    /// The files that it may come from. Empty if the parent environment or an ancestor has it.
    files: Vec<PathBuf>,
}

/// The objects that an environment deploys.
pub struct Manifests {
    pub output: Rc<Output>,
    /// Why rendering failed. `output` then has the manifests as they are written.
    pub render_error: Option<String>,
}

/// Reads parent environments. Without `outputs` no program runs, and the manifests count as they are written.
pub struct ParentReader<'a> {
    pub files: &'a CachedTree<'a>,
    /// Runs kustomize and Helm, and caches their output.
    pub outputs: Option<&'a Outputs>,
    /// Whether `files` are an earlier revision, as opposed to the change under review.
    pub is_earlier: bool,
    pub repository: Repository,
    /// The results of earlier lookups, keyed by the object and the place that was searched.
    pub object_cache: RefCell<HashMap<String, Option<FoundObject>>>,
}

impl ParentReader<'_> {
    /// Renders each environment, falling back to its manifests as they are written.
    pub fn read_all(&self, environments: &[(&Environment, &RenderInputs)]) -> Vec<Manifests> {
        let Some(outputs) = self.outputs else {
            return environments.iter().map(|(environment, inputs)| self.as_written(environment, inputs)).collect();
        };
        let requests: Vec<_> = environments
            .iter()
            .map(|(environment, _)| Request { environment, files: self.files, is_earlier: self.is_earlier })
            .collect();

        let mut manifests = Vec::new();
        for (outcome, (environment, inputs)) in outputs.render_all(&requests).into_iter().zip(environments) {
            manifests.push(match outcome {
                Ok(output) => Manifests { output, render_error: None },
                Err(why) => Manifests { render_error: Some(why), ..self.as_written(environment, inputs) },
            });
        }
        manifests
    }

    /// Parses an environment's manifests without rendering them. Skips the files that do not parse.
    fn as_written(&self, environment: &Environment, inputs: &RenderInputs) -> Manifests {
        let mut documents = Vec::new();
        for file in &inputs.manifests {
            if let Ok(parsed) = read_output(&self.files.text(file), environment) {
                documents.extend(parsed);
            }
        }
        Manifests { output: Rc::new(Output { documents, ..Output::default() }), render_error: None }
    }

    /// Returns the environments that a deployer applies, without looking up its ConfigMaps and Secrets.
    pub fn applied_without_values(&self, deployer: &Value, parent: &ParentEnvironment) -> Vec<AppliedFiles> {
        let find_object = |kind: &str, name: &str| {
            if kind != "GitRepository" {
                return None;
            }
            let found = self.find_in_ancestors(parent, ObjectName { kind, name, namespace: ANY_NAMESPACE })?;
            Some(found.value)
        };
        let context = DeployerContext { files: self.files, repository: &self.repository, find_object: &find_object };
        applied_by(deployer, &context)
    }

    /// Returns the environments that a deployer applies, and the files of the objects that it refers to.
    pub fn applied(&self, deployer: &Value, parent: &ParentEnvironment) -> (Vec<AppliedFiles>, Vec<PathBuf>) {
        let deployer_namespace = deployer["metadata"]["namespace"].as_str().unwrap_or_default();
        let referenced_files = RefCell::new(Vec::new());
        let find_object = |kind: &str, name: &str| {
            // A GitRepository may be in any namespace. ConfigMaps and Secrets must be in the deployer's.
            let namespace = if kind == "GitRepository" { ANY_NAMESPACE } else { deployer_namespace };
            let wanted = ObjectName { kind, name, namespace };
            let found = self.find_in_ancestors(parent, wanted).or_else(|| self.find_in_siblings(parent, wanted))?;
            referenced_files.borrow_mut().extend(found.files);
            Some(found.value)
        };

        let context = DeployerContext { files: self.files, repository: &self.repository, find_object: &find_object };
        let applied = applied_by(deployer, &context);
        (applied, referenced_files.into_inner())
    }

    /// Looks for an object in the output of `parent` and of its ancestors.
    fn find_in_ancestors(&self, parent: &ParentEnvironment, wanted: ObjectName<'_>) -> Option<FoundObject> {
        for ancestor in parent.chain() {
            if let Some(value) = unambiguous_object(&ancestor.output.documents, wanted) {
                return Some(FoundObject { value, files: Vec::new() });
            }
        }

        // No kustomization says what is deployed with a single file, so assume that its whole directory is.
        let root = parent.chain().last()?;
        if !root.is_single_file() {
            return None;
        }
        let directory = root.environment.root();
        self.cached(format!("{wanted:?} below {directory:?}"), || {
            let (documents, files) = self.parse_files_containing(directory, wanted.name);
            let value = unambiguous_object(&documents, wanted)?;
            Some(FoundObject { value, files })
        })
    }

    /// Parses the YAML files under `directory` that contain `word`. Returns their documents and their paths.
    fn parse_files_containing(&self, directory: &Path, word: &str) -> (Vec<Document>, Vec<PathBuf>) {
        let mut files = self.files.files_below(directory);
        files.retain(|file| is_yaml(file) && self.files.text(file).contains(word));

        let mut documents = Vec::new();
        for file in &files {
            // A file that does not parse, such as a template, provides no object.
            if let Ok(parsed) = document::parse_selected("", &self.files.text(file), &[word]) {
                documents.extend(parsed);
            }
        }
        (documents, files)
    }

    /// Looks for an object in the environments that the other deployers of the same cluster apply.
    fn find_in_siblings(&self, parent: &ParentEnvironment, wanted: ObjectName<'_>) -> Option<FoundObject> {
        parent.chain().find_map(|ancestor| {
            // The single files of one directory have the same siblings, so they share a cache entry.
            let place = if ancestor.is_single_file() {
                format!("{:?}", ancestor.environment.root())
            } else {
                ancestor.id.join(" > ")
            };
            self.cached(format!("{wanted:?} beside {place}"), || self.find_in_children(ancestor, wanted))
        })
    }

    /// Looks for an object in the environments that `parent` applies. Renders only those that may have it.
    fn find_in_children(&self, parent: &ParentEnvironment, wanted: ObjectName<'_>) -> Option<FoundObject> {
        let flux_objects;
        let deployers = if parent.is_single_file() {
            (flux_objects, _) = self.parse_files_containing(parent.environment.root(), "toolkit.fluxcd.io");
            &flux_objects
        } else {
            &parent.output.documents
        };

        let mut children = Vec::new();
        for deployer in deployers {
            for applied in self.applied_without_values(&deployer.value, parent) {
                let inputs = inputs_of(&applied.environment, self.files);
                if inputs.files.iter().any(|file| may_declare(&self.files.text(file), wanted)) {
                    children.push((applied.environment, inputs));
                }
            }
        }

        let requests: Vec<_> = children.iter().map(|(environment, inputs)| (environment, inputs)).collect();
        let rendered = self.read_all(&requests);
        let documents: Vec<_> = rendered.iter().flat_map(|manifests| &manifests.output.documents).cloned().collect();
        let value = unambiguous_object(&documents, wanted)?;
        let files = children.iter().flat_map(|(_, inputs)| &inputs.files).cloned().collect();
        Some(FoundObject { value, files })
    }

    fn cached(&self, key: String, search: impl FnOnce() -> Option<FoundObject>) -> Option<FoundObject> {
        if let Some(known) = self.object_cache.borrow().get(&key) {
            return known.clone();
        }
        let found = search();
        self.object_cache.borrow_mut().insert(key, found.clone());
        found
    }
}

/// Whether a file may declare an object, directly or with a kustomize generator.
fn may_declare(text: &str, wanted: ObjectName<'_>) -> bool {
    // Each deployer has the kind and the name in its `sourceRef`.
    if wanted.kind == "GitRepository" && !text.contains("source.toolkit.fluxcd.io") {
        return false;
    }
    text.contains(wanted.name) && (text.contains(&format!("kind: {}", wanted.kind)) || text.contains("Generator:"))
}

/// Finds an object by name. None if there is no match, or if several matches differ in content.
fn unambiguous_object(documents: &[Document], wanted: ObjectName<'_>) -> Option<Value> {
    let mut matches = documents.iter().filter(|document| has_name(document, wanted));
    let first = &matches.next()?.value;
    for other in matches {
        if ["data", "stringData", "spec"].iter().any(|key| other.value[key] != first[key]) {
            return None;
        }
    }
    Some(first.clone())
}

/// Whether a document is the wanted object. An empty namespace on either side matches any other.
fn has_name(document: &Document, wanted: ObjectName<'_>) -> bool {
    let namespace = document.text("/metadata/namespace");
    document.text("/kind") == wanted.kind
        && document.text("/metadata/name") == wanted.name
        && (namespace.is_empty() || wanted.namespace.is_empty() || namespace == wanted.namespace)
}
