//! Traces rendered resources and their schema texts back to the files that they were written in.

use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::repository::formats::document::Document;
use crate::repository::formats::outline::{OriginalText, SchemaFile, without_whitespace};
use crate::repository::formats::variables::PLACEHOLDER_PREFIX;
use crate::repository::inventory::classify::{FileContent, Hint};
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::inventory::{File, FileState, Inventory};
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart;
use crate::repository::renderers::definition::Environment;
use crate::repository::renderers::inputs::Inputs;
use crate::repository::resources::resource::{Resource, Source};

/// A shorter text, such as `"string"`, is found inside other files by chance.
const MIN_SEARCHED_LENGTH: usize = 24;

pub struct Sources<'a> {
    environment: &'a Environment,
    inputs: &'a Inputs,
    files: &'a CachedTree<'a>,
    /// The resources in the manifests that kustomizations list, by name.
    manifests: HashMap<String, Vec<Rc<Resource>>>,
    project_sources: HashMap<&'a str, &'a Rc<Resource>>,
    texts: OnceCell<Vec<InputFile<'a>>>,
}

/// An input file.
struct InputFile<'a> {
    path: &'a Path,
    content: Rc<str>,
    /// Rendering indents a text, and may change its line endings.
    without_whitespace: String,
}

impl<'a> Sources<'a> {
    pub fn new(
        environment: &'a Environment,
        inputs: &'a Inputs,
        files: &'a CachedTree<'a>,
        reader: &mut FileClassifier,
        project_sources: &'a [Rc<Resource>],
    ) -> Sources<'a> {
        let mut manifests: HashMap<_, Vec<_>> = HashMap::new();
        for path in &inputs.manifests {
            // Any other file is only parsed if it may have a ConfigMap.
            let is_relevant = files.mentions_our_group(path) || files.text(path).contains("ConfigMap");
            let Some(entry) = files.tree.file(path).filter(|_| is_relevant) else { continue };
            if let FileContent::Resources { all, .. } =
                &reader.read_and_classify(files.tree, path, &entry, Hint::default()).content
            {
                all.iter()
                    .for_each(|written| manifests.entry(written.key.name.clone()).or_default().push(written.clone()));
            }
        }
        let project_sources = project_sources.iter().map(|source| (&*source.key.name, source)).collect();
        Sources { environment, inputs, files, manifests, project_sources, texts: OnceCell::new() }
    }

    pub fn inventory_of_output(&self, documents: &[Document]) -> Inventory {
        let rendered = documents.iter().filter_map(|document| Resource::of_manifest(document.clone(), Path::new("")));
        let (config_maps, others): (Vec<_>, Vec<_>) = rendered.partition(|resource| resource.kind == "ConfigMap");
        let by_key: HashMap<_, _> = config_maps.iter().map(|config_map| (&config_map.key, config_map)).collect();
        let mut used: BTreeSet<_> =
            self.inputs.with_our_resources.iter().chain(&self.inputs.transforming).cloned().collect();
        let mut inventory = Inventory::default();
        let mut needed = Vec::new();
        for resource in &others {
            let reference = resource
                .text_and_references()
                .and_then(|body| body.spec.schema_from.as_ref())
                .map(|from| &from.config_map_key_ref);
            let config_map = reference.and_then(|reference| by_key.get(&resource.key.sibling(&reference.name)));
            let text = match reference.zip(config_map) {
                Some((reference, config_map)) => config_map.document.value["data"][&reference.key].as_str(),
                None => resource.document.value["spec"]["schema"].as_str(),
            };
            let traced = self.locate_in_sources(resource, text, &mut used);
            if traced.text_and_references().is_some_and(|body| body.spec.schema_from.is_some()) {
                needed.extend(config_map.map(|config_map| config_map.id));
            }
            inventory.resources.push(traced);
        }
        let needed = config_maps.iter().filter(|config_map| needed.contains(&config_map.id));
        inventory.resources.extend(needed.map(|config_map| self.locate_in_sources(config_map, None, &mut used)));
        inventory.files = used.into_iter().map(|path| (path.clone(), self.inventory_file(&path))).collect();
        inventory
    }

    /// A rendered resource with the place of its manifest and of its text. Adds those files to `used`.
    fn locate_in_sources(&self, rendered: &Resource, text: Option<&str>, used: &mut BTreeSet<PathBuf>) -> Rc<Resource> {
        let value = rendered.document.value.clone();
        let written = self.source_manifest_of(rendered);
        let path =
            written.map_or_else(|| self.source_template_of(&rendered.document), |written| written.source.path.clone());
        used.insert(path.clone());
        let mut source = Source { path: path.clone(), ..rendered.source.clone() };
        let has_text =
            |other: &&Rc<Resource>| text.is_some() && other.document.value["spec"]["schema"].as_str() == text;
        if let Some(plain) =
            written.and_then(|written| self.project_sources.get(&*written.key.name).copied()).filter(has_text)
        {
            source.project = plain.source.project.clone();
            return Resource::new(plain.document.with_value(value), source);
        }
        let mut document = match written {
            Some(written) => written.document.with_value(value),
            None => Document::without_file(value, self.files.tree.name(&path)),
        };
        let is_ambiguous = rendered
            .text_and_references()
            .is_some_and(|body| body.spec.schema_from.is_some() && !body.spec.schema.is_empty());
        if let Some(text) = text.filter(|_| written.filter(has_text).is_none() && !is_ambiguous) {
            let holders = self.files_containing(text);
            source.inputs = holders.iter().map(|holder| holder.path.to_owned()).collect();
            used.extend(source.inputs.iter().cloned());
            match holders.iter().max_by_key(|holder| paths::common_prefix_length(holder.path, self.environment.root()))
            {
                Some(holder) => {
                    let original = Some(OriginalText::Rendered(holder.content.clone()));
                    document = document.with_schema_file(SchemaFile {
                        name: self.files.tree.name(holder.path),
                        text: text.into(),
                        original,
                    });
                }
                None => source.inputs = self.searched_files().cloned().collect(),
            }
        }
        Resource::new(document, source)
    }

    /// Kustomize may have added a prefix and a suffix to its name, and replaced its namespace. Flux may have filled it in.
    fn source_manifest_of(&self, rendered: &Resource) -> Option<&Rc<Resource>> {
        let name = &rendered.key.name;
        let is_same_kind = |written: &&Rc<Resource>| written.kind == rendered.kind;
        let mut candidates: Vec<_> = self.manifests.get(name).into_iter().flatten().filter(is_same_kind).collect();
        if candidates.is_empty() {
            let renamed = self.manifests.iter().filter(|(written, _)| name.contains(&**written));
            candidates.extend(renamed.flat_map(|(_, all)| all).filter(is_same_kind));
        }
        if candidates.is_empty() {
            let with_variables = self.manifests.iter().filter(|(written, _)| written.contains(PLACEHOLDER_PREFIX));
            candidates.extend(with_variables.flat_map(|(_, all)| all).filter(is_same_kind));
        }
        let spec = |resource: &'_ Resource, field: &str| resource.document.value["spec"][field].clone();
        let likeness = |written: &&Rc<Resource>| {
            let is_same = ["subject", "schema"].map(|field| spec(written, field) == spec(rendered, field));
            (
                is_same,
                written.key.name.len(),
                written.key.namespace == rendered.key.namespace,
                written.source.path.clone(),
            )
        };
        candidates.into_iter().max_by_key(likeness)
    }

    /// The template in Helm's comment, or else the environment's own file.
    fn source_template_of(&self, document: &Document) -> PathBuf {
        let comment = document.source_yaml().lines().find_map(|line| line.strip_prefix("# Source: "));
        let own_file = || match &self.environment.deployer {
            Some(deployer) if !self.files.has_file(&self.inputs.main_file) => deployer.file.clone(),
            _ => self.inputs.main_file.clone(),
        };
        comment.and_then(|path| self.template_at(path)).unwrap_or_else(own_file)
    }

    /// The file for a path such as `app/charts/common/templates/a.yaml`, which has the names of charts, not of folders.
    fn template_at(&self, path: &str) -> Option<PathBuf> {
        let (_, mut rest) = path.split_once('/')?;
        let mut chart = self.environment.root().to_owned();
        while let Some((name, inner)) = rest.strip_prefix("charts/").and_then(|rest| rest.split_once('/')) {
            let mut all = chart::dependencies(self.files.tree, &chart).into_iter();
            let source = all.find(|found| found.name == name || found.aliases.iter().any(|alias| alias == name));
            chart = source.and_then(|found| found.directory).unwrap_or_else(|| chart.join("charts").join(name));
            rest = inner;
        }
        Some(chart.join(rest)).filter(|template| self.inputs.files.contains(template))
    }

    /// The environment's own files, and then those of its deployer.
    fn searched_files(&self) -> impl Iterator<Item = &'a PathBuf> + use<'a> {
        let (inputs, deployer) = (self.inputs, self.environment.deployer.as_ref());
        let more = deployer.into_iter().flat_map(|deployer| &deployer.sources);
        inputs.files.iter().chain(more.filter(|file| !inputs.files.contains(*file)))
    }

    /// The files that consist of a text, or else those that contain it. Values win over a chart's other files.
    fn files_containing(&self, text: &str) -> Vec<&InputFile<'a>> {
        let read = |path: &'a PathBuf| {
            let content = self.files.text(path);
            InputFile { path, without_whitespace: without_whitespace(&content), content }
        };
        let all = self.texts.get_or_init(|| self.searched_files().map(read).collect());
        let wanted = without_whitespace(text);
        let whole: Vec<_> = all.iter().filter(|file| !wanted.is_empty() && file.without_whitespace == wanted).collect();
        if !whole.is_empty() || wanted.len() < MIN_SEARCHED_LENGTH {
            return whole;
        }
        let is_values = |file: &&InputFile<'_>| {
            self.environment.values.iter().any(|values| values == file.path)
                || self.environment.deployer.iter().any(|deployer| deployer.file == file.path)
        };
        paths::highest_scoring(all.iter().filter(|file| file.without_whitespace.contains(&wanted)).collect(), is_values)
    }

    fn inventory_file(&self, path: &Path) -> File {
        let mut hasher = DefaultHasher::new();
        self.files.text(path).lines().for_each(|line| line.hash(&mut hasher));
        File { name: self.files.tree.name(path), digest: hasher.finish(), state: FileState::Used }
    }
}
