//! Traces rendered resources and their schema texts back to the files that they were written in.
//!
//! A finding should point to a line that the user can edit. For a Schema that Helm renders with `.Files.Get`, the
//! resource comes from a template, and its text from an `.avsc` file in the chart.

use std::cell::OnceCell;
use std::collections::{BTreeSet, HashMap};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::unknown_values::{IRRELEVANT_TO_WRITES, first_used};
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
use crate::repository::renderers::inputs::RenderInputs;
use crate::repository::renderers::outputs::Output;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, ResourceSource};

/// A shorter text, such as `"string"`, is found inside other files by chance.
const MIN_SEARCHED_LENGTH: usize = 24;

pub struct SourceTracer<'a> {
    environment: &'a Environment,
    /// The files that rendering the environment (a kustomization, chart or directory) reads.
    inputs: &'a RenderInputs,
    files: &'a CachedTree<'a>,
    /// The resources in the manifests that kustomizations list, by name.
    manifests: HashMap<String, Vec<Rc<Resource>>>,
    /// The Schemas that a registrar.yaml derives from plain schema files, such as `.avsc`, by name.
    project_sources: HashMap<&'a str, &'a Rc<Resource>>,
    /// The environment's files, read when the first text is searched for.
    texts: OnceCell<Vec<InputFile<'a>>>,
}

struct InputFile<'a> {
    path: &'a Path,
    content: Rc<str>,
    /// `content` for comparing, because rendering indents a text and may change its line endings.
    without_whitespace: String,
}

impl<'a> SourceTracer<'a> {
    pub fn new(
        environment: &'a Environment,
        inputs: &'a RenderInputs,
        files: &'a CachedTree<'a>,
        reader: &mut FileClassifier,
        project_sources: &'a [Rc<Resource>],
    ) -> SourceTracer<'a> {
        let mut manifests: HashMap<_, Vec<_>> = HashMap::new();
        for path in &inputs.manifests {
            // Parse only the files that may have one of this operator's resources or a ConfigMap.
            let is_relevant = files.mentions_our_group(path) || files.text(path).contains("ConfigMap");
            if !is_relevant {
                continue;
            }
            let Some(entry) = files.tree.file(path) else { continue };
            let classified =
                reader.read_and_classify(files.tree, path, &entry, Hint::default(), /* is_included */ true);
            if let FileContent::Resources { all, .. } = &classified.content {
                for written in all.iter() {
                    manifests.entry(written.key.name.clone()).or_default().push(written.clone());
                }
            }
        }
        let project_sources = project_sources.iter().map(|source| (&*source.key.name, source)).collect();
        SourceTracer { environment, inputs, files, manifests, project_sources, texts: OnceCell::new() }
    }

    /// Builds the inventory of rendered documents. It keeps a ConfigMap only if a resource still reads its text there.
    pub fn inventory_of_output(&self, output: &Output) -> Inventory {
        // The path stays empty until `locate_in_sources` finds it.
        let rendered =
            output.documents.iter().filter_map(|document| Resource::of_manifest(document.clone(), Path::new("")));
        let (config_maps, others): (Vec<_>, Vec<_>) = rendered.partition(|resource| resource.kind == Kind::ConfigMap);
        let by_key: HashMap<_, _> = config_maps.iter().map(|config_map| (&config_map.key, config_map)).collect();

        let mut used: BTreeSet<_> =
            self.inputs.with_our_resources.iter().chain(&self.inputs.transforming).cloned().collect();
        let mut inventory = Inventory::default();
        let uses_unknown_value = first_used(self.environment, self.inputs, self.files, IRRELEVANT_TO_WRITES).is_some();
        let mut needed_config_maps = Vec::new();
        for resource in &others {
            let schema_from = resource.text_and_references().and_then(|body| body.spec.schema_from.as_ref());
            let reference = schema_from.map(|from| &from.config_map_key_ref);
            let config_map = reference.and_then(|reference| by_key.get(&resource.key.sibling(&reference.name)));
            let text = match (reference, config_map) {
                (Some(reference), Some(config_map)) => config_map.document.value["data"][&reference.key].as_str(),
                _ => inline_text(resource),
            };

            let mut source = resource.source.clone();
            source.unfilled_fields.extend(uses_unknown_value.then(|| "/spec".to_owned()));
            source.damaged_by_flux = text.and_then(|text| output.damaged_texts.get(text)).cloned();

            // If the text is found in a file, `traced` has it inline and no longer needs the ConfigMap.
            let traced = self.locate_in_sources(resource, source, text, &mut used);
            if let Some(config_map) = config_map
                && traced.text_and_references().is_some_and(|body| body.spec.schema_from.is_some())
            {
                needed_config_maps.push(config_map.id);
            }
            inventory.resources.push(traced);
        }

        for config_map in config_maps.iter().filter(|config_map| needed_config_maps.contains(&config_map.id)) {
            inventory.resources.push(self.locate_in_sources(config_map, config_map.source.clone(), None, &mut used));
        }
        inventory.files = used.into_iter().map(|path| (path.clone(), self.inventory_file(&path))).collect();
        inventory
    }

    /// Gives a rendered resource the location of its manifest and of its schema text. Adds those files to `used`.
    fn locate_in_sources(
        &self,
        rendered: &Resource,
        mut source: ResourceSource,
        text: Option<&str>,
        used: &mut BTreeSet<PathBuf>,
    ) -> Rc<Resource> {
        let value = rendered.document.value.clone();
        let manifest = self.source_manifest_of(rendered);
        let path = match manifest {
            Some(manifest) => manifest.source.path.clone(),
            None => self.source_template_of(&rendered.document),
        };
        used.insert(path.clone());
        source.path.clone_from(&path);
        let has_text = |other: &Rc<Resource>| text.is_some() && inline_text(other) == text;

        // For a generated manifest, point to the plain file that it was generated from.
        if let Some(manifest) = manifest
            && let Some(plain) = self.project_sources.get(&*manifest.key.name)
            && has_text(plain)
        {
            source.project = plain.source.project.clone();
            return Resource::new(plain.document.with_value(value), source);
        }

        let document = match manifest {
            Some(manifest) => manifest.document.with_value(value),
            None => Document::without_file(value, self.files.tree.name(&path)),
        };
        let Some(text) = text else { return Resource::new(document, source) };
        let has_two_texts = rendered
            .text_and_references()
            .is_some_and(|body| body.spec.schema_from.is_some() && !body.spec.schema.is_empty());
        // Keep the manifest's location if the text is written there, or if it wrongly sets both `schema` and
        // `schemaFrom`.
        if manifest.is_some_and(has_text) || has_two_texts {
            return Resource::new(document, source);
        }

        let containing = self.files_containing(text);
        let nearest =
            containing.iter().max_by_key(|file| paths::common_prefix_length(file.path, self.environment.root()));
        let Some(nearest) = nearest else {
            // No file has the text as it is, so a change to any of them may change it.
            source.inputs = self.searched_files().cloned().collect();
            return Resource::new(document, source);
        };
        source.inputs = containing.iter().map(|file| file.path.to_owned()).collect();
        used.extend(source.inputs.iter().cloned());
        let original = Some(OriginalText::Rendered(nearest.content.clone()));
        let schema_file = SchemaFile { name: self.files.tree.name(nearest.path), text: text.into(), original };
        Resource::new(document.with_schema_file(schema_file), source)
    }

    /// Finds the manifest that a resource was most likely rendered from.
    fn source_manifest_of(&self, rendered: &Resource) -> Option<&Rc<Resource>> {
        let name = &rendered.key.name;
        let is_same_kind = |written: &&Rc<Resource>| written.kind == rendered.kind;
        let mut candidates: Vec<_> = self.manifests.get(name).into_iter().flatten().filter(is_same_kind).collect();
        if candidates.is_empty() {
            // Kustomize may have added a prefix or a suffix to the name.
            let renamed = self.manifests.iter().filter(|(written, _)| name.contains(&**written));
            candidates.extend(renamed.flat_map(|(_, resources)| resources).filter(is_same_kind));
        }
        if candidates.is_empty() {
            // Flux may have substituted a variable in the name.
            let with_variables = self.manifests.iter().filter(|(written, _)| written.contains(PLACEHOLDER_PREFIX));
            candidates.extend(with_variables.flat_map(|(_, resources)| resources).filter(is_same_kind));
        }

        // Strongest evidence first. A longer name is a closer match, and the path only breaks ties.
        candidates.into_iter().max_by_key(|written| {
            let has_same =
                |field: &str| written.document.value["spec"][field] == rendered.document.value["spec"][field];
            let has_same_namespace = written.key.namespace == rendered.key.namespace;
            (
                has_same("subject"),
                has_same("schema"),
                written.key.name.len(),
                has_same_namespace,
                written.source.path.clone(),
            )
        })
    }

    /// Returns the template in Helm's `# Source:` comment, or else the file that defines the environment.
    fn source_template_of(&self, document: &Document) -> PathBuf {
        let comment = document.source_yaml().lines().find_map(|line| line.strip_prefix("# Source: "));
        if let Some(template) = comment.and_then(|path| self.template_at(path)) {
            return template;
        }
        match &self.environment.deployer {
            Some(deployer) if !self.files.has_file(&self.inputs.main_file) => deployer.file.clone(),
            _ => self.inputs.main_file.clone(),
        }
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

    /// The environment's own files, and then those of its deployer, the Flux or Argo CD object that applies it.
    fn searched_files(&self) -> impl Iterator<Item = &'a PathBuf> + use<'a> {
        let own_files = &self.inputs.files;
        let deployer_files = self.environment.deployer.iter().flat_map(|deployer| &deployer.sources);
        own_files.iter().chain(deployer_files.filter(|file| !own_files.contains(*file)))
    }

    /// The files that consist of a text, or else those that contain it. Values win over a chart's other files.
    fn files_containing(&self, text: &str) -> Vec<&InputFile<'a>> {
        let all = self.texts.get_or_init(|| self.searched_files().map(|path| self.read_input(path)).collect());
        let wanted = without_whitespace(text);
        let equal: Vec<_> = all.iter().filter(|file| !wanted.is_empty() && file.without_whitespace == wanted).collect();
        if !equal.is_empty() || wanted.len() < MIN_SEARCHED_LENGTH {
            return equal;
        }

        let containing = all.iter().filter(|file| file.without_whitespace.contains(&wanted)).collect();
        paths::highest_scoring(containing, |file| self.provides_values(file.path))
    }

    fn read_input(&self, path: &'a Path) -> InputFile<'a> {
        let content = self.files.text(path);
        InputFile { path, without_whitespace: without_whitespace(&content), content }
    }

    fn provides_values(&self, path: &Path) -> bool {
        self.environment.values.iter().any(|values| values == path)
            || self.environment.deployer.as_ref().is_some_and(|deployer| deployer.file == path)
    }

    fn inventory_file(&self, path: &Path) -> File {
        let mut hasher = DefaultHasher::new();
        self.files.text(path).lines().for_each(|line| line.hash(&mut hasher));
        File { name: self.files.tree.name(path), digest: hasher.finish(), state: FileState::Used }
    }
}

fn inline_text(resource: &Resource) -> Option<&str> {
    resource.document.value["spec"]["schema"].as_str()
}
