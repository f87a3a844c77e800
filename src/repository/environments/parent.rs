//! An environment that deploys deployers, and the objects that those can read.

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::PathBuf;
use std::rc::Rc;

use serde_json::Value;

use crate::repository::deployers::object::applied_by;
use crate::repository::deployers::surroundings::{Applied, Repository, Surroundings};
use crate::repository::formats::document::{self, Document};
use crate::repository::formats::file_names::is_yaml;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::Inputs;
use crate::repository::renderers::outputs::{Output, Outputs, read_output};
use crate::repository::renderers::renderer::Request;
use crate::repository::renderers::selection::inputs_of;

pub struct Holder {
    pub environment: Environment,
    /// The same in every revision.
    pub id: Vec<String>,
    pub inputs: Inputs,
    pub output: Rc<Output>,
    pub parent: Option<Rc<Holder>>,
}

impl Holder {
    /// Itself, and then each holder that led to it.
    pub fn chain(&self) -> impl Iterator<Item = &Holder> {
        std::iter::successors(Some(self), |holder| holder.parent.as_deref())
    }

    /// Whether it is only a file that nothing is known to deploy.
    pub fn is_single_file(&self) -> bool {
        self.environment.directory.is_some()
            && !self.environment.settings.selection.include.is_empty()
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

/// An object, and the files that it is made from.
pub type FoundObject = (Value, Vec<PathBuf>);

/// Reads what holders deploy. Without `outputs` no program runs, and the manifests count as they are written.
pub struct HolderReader<'a> {
    pub files: &'a CachedTree<'a>,
    pub outputs: Option<&'a Outputs>,
    pub is_earlier: bool,
    pub repository: Repository,
    /// By a description of the search.
    pub known_objects: RefCell<HashMap<String, Option<FoundObject>>>,
}

impl HolderReader<'_> {
    /// Each output, and why it only has the manifests as they are written.
    pub fn read_all(&self, all: &[(&Environment, &Inputs)]) -> Vec<(Rc<Output>, Option<String>)> {
        let Some(outputs) = self.outputs else {
            return all.iter().map(|(environment, inputs)| (self.as_written(environment, inputs), None)).collect();
        };
        let (files, is_earlier) = (self.files, self.is_earlier);
        let requests: Vec<_> = all.iter().map(|(environment, _)| Request { environment, files, is_earlier }).collect();
        let read = |(outcome, (environment, inputs)): (_, &(&Environment, &Inputs))| match outcome {
            Ok(output) => (output, None),
            Err(why) => (self.as_written(environment, inputs), Some(why)),
        };
        outputs.render_all(&requests).into_iter().zip(all).map(read).collect()
    }

    fn as_written(&self, environment: &Environment, inputs: &Inputs) -> Rc<Output> {
        let of_file = |file: &PathBuf| read_output(&self.files.text(file), environment).unwrap_or_default();
        Rc::new(Output { documents: inputs.manifests.iter().flat_map(of_file).collect(), gaps: Vec::new() })
    }

    /// What a deployer applies, without the values from other objects.
    pub fn applied_without_values(&self, object: &Value, holder: &Holder) -> Vec<Applied> {
        let find_source = |kind: &str, name: &str| match kind {
            "GitRepository" => {
                self.find_beside(holder, ObjectName { kind, name, namespace: "" }).map(|(object, _)| object)
            }
            _ => None,
        };
        applied_by(object, &Surroundings { files: self.files, repository: &self.repository, find_object: &find_source })
    }

    /// What a deployer applies, and the files of the objects that it reads.
    pub fn applied(&self, object: &Value, holder: &Holder) -> (Vec<Applied>, Vec<PathBuf>) {
        let sources = RefCell::new(Vec::new());
        let find_object = |kind: &str, name: &str| {
            // A source may be in another namespace, but values may not.
            let namespace =
                object["metadata"]["namespace"].as_str().filter(|_| kind != "GitRepository").unwrap_or_default();
            let wanted = ObjectName { kind, name, namespace };
            let (object, files) = self.find_beside(holder, wanted).or_else(|| self.find_in_siblings(holder, wanted))?;
            sources.borrow_mut().extend(files);
            Some(object)
        };
        let surroundings = Surroundings { files: self.files, repository: &self.repository, find_object: &find_object };
        (applied_by(object, &surroundings), sources.into_inner())
    }

    /// An object that is deployed with a holder's deployers, or by what led to them. Another cluster's never counts.
    fn find_beside(&self, holder: &Holder, wanted: ObjectName<'_>) -> Option<FoundObject> {
        let in_chain = holder.chain().find_map(|holder| only_object(&holder.output.documents, wanted));
        in_chain.map(|object| (object, Vec::new())).or_else(|| {
            let root = holder.chain().last().filter(|root| root.is_single_file())?;
            self.remember(format!("{wanted:?} below {:?}", root.environment.root()), || {
                let (documents, files) = self.documents_near(root, wanted.name);
                Some((only_object(&documents, wanted)?, files))
            })
        })
    }

    /// The objects in the files at or below the directory of a single file that mention a word, and those files.
    fn documents_near(&self, root: &Holder, word: &str) -> (Vec<Document>, Vec<PathBuf>) {
        let mut files = self.files.files_below(root.environment.root());
        files.retain(|file| is_yaml(file) && self.files.text(file).contains(word));
        let parse = |file: &PathBuf| document::parse_selected("", &self.files.text(file), &[word]).unwrap_or_default();
        (files.iter().flat_map(parse).collect(), files)
    }

    /// An object that another deployer of the same cluster deploys.
    fn find_in_siblings(&self, holder: &Holder, wanted: ObjectName<'_>) -> Option<FoundObject> {
        let search = |holder: &Holder| {
            let near = holder.is_single_file().then(|| self.documents_near(holder, "toolkit.fluxcd.io").0);
            let deployers = near.as_ref().unwrap_or(&holder.output.documents).iter();
            let siblings = deployers.flat_map(|deployer| self.applied_without_values(&deployer.value, holder));
            let mut siblings: Vec<_> =
                siblings.map(|applied| (inputs_of(&applied.environment, self.files), applied.environment)).collect();
            let has_object = |file: &PathBuf| {
                let text = self.files.text(file);
                text.contains(wanted.name)
                    && [&format!("kind: {}", wanted.kind), "Generator:"].iter().any(|word| text.contains(word))
            };
            siblings.retain(|(inputs, _)| inputs.files.iter().any(has_object));
            let requests: Vec<_> = siblings.iter().map(|(inputs, environment)| (environment, inputs)).collect();
            let outputs = self.read_all(&requests);
            let documents: Vec<_> = outputs.iter().flat_map(|(output, _)| &output.documents).cloned().collect();
            let files = siblings.iter().flat_map(|(inputs, _)| inputs.files.iter().cloned());
            Some((only_object(&documents, wanted)?, files.collect()))
        };
        holder.chain().find_map(|holder| {
            let place = if holder.is_single_file() {
                format!("{:?}", holder.environment.root())
            } else {
                holder.id.join(" > ")
            };
            self.remember(format!("{wanted:?} beside {place}"), || search(holder))
        })
    }

    fn remember(&self, key: String, search: impl FnOnce() -> Option<FoundObject>) -> Option<FoundObject> {
        if let Some(known) = self.known_objects.borrow().get(&key) {
            return known.clone();
        }
        let found = search();
        self.known_objects.borrow_mut().insert(key, found.clone());
        found
    }
}

/// None if there is no such object, or if several differ.
fn only_object(documents: &[Document], wanted: ObjectName<'_>) -> Option<Value> {
    let is_wanted = |document: &&Document| {
        let namespaces = [document.text("/metadata/namespace"), wanted.namespace];
        (document.text("/kind"), document.text("/metadata/name")) == (wanted.kind, wanted.name)
            && (namespaces.contains(&"") || namespaces[0] == namespaces[1])
    };
    let mut all = documents.iter().filter(is_wanted);
    let first = &all.next()?.value;
    let is_same = |other: &Document| ["data", "stringData", "spec"].iter().all(|key| other.value[key] == first[key]);
    all.all(is_same).then(|| first.clone())
}
