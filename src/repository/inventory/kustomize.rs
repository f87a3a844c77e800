//! Gives a Schema or a consumer with `schemaFrom` the text of the plain file in a kustomization's `configMapGenerator`.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::reconcile::ObjectKey;
use crate::repository::error::CommandError;
use crate::repository::formats::outline::SchemaFile;
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::renderers::kustomization::{FILE_NAMES, GeneratedKey, Kustomization};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Resource;
use crate::repository::tree::Tree;

#[derive(PartialEq, Eq, Hash)]
struct ConfigMapKey {
    config_map: String,
    key: String,
}

/// A file that a `configMapGenerator` lists.
struct GeneratorFile {
    kustomization: PathBuf,
    path: PathBuf,
}

/// Several kustomizations may generate the same key.
type GeneratorFiles = HashMap<ConfigMapKey, Vec<GeneratorFile>>;

/// Reads the `configMapGenerator`s in these directories. Also returns an error for each unreadable kustomization.
fn read_config_map_generators<'a>(
    tree: &dyn Tree,
    directories: impl Iterator<Item = &'a Path>,
) -> (GeneratorFiles, Vec<CommandError>) {
    let mut all = GeneratorFiles::new();
    let mut invalid = Vec::new();
    let directories: BTreeSet<_> = directories.collect();
    for directory in directories {
        let kustomization = match Kustomization::read(tree, directory) {
            Ok(Some(kustomization)) => kustomization,
            Ok(None) => continue,
            Err(error) => {
                invalid.push(error);
                continue;
            }
        };
        for GeneratedKey { config_map, key, path } in kustomization.generated_keys() {
            let file = GeneratorFile { kustomization: kustomization.file.clone(), path };
            all.entry(ConfigMapKey { config_map, key }).or_default().push(file);
        }
    }
    (all, invalid)
}

/// Gives each resource with `schemaFrom` the text of its file, unless its ConfigMap is among the resources. Returns the
/// files that were used, and the read errors.
pub fn attach_files<'a>(
    tree: &dyn Tree,
    listed: impl Iterator<Item = &'a PathBuf>,
    resources: &mut [Rc<Resource>],
) -> (HashSet<PathBuf>, Vec<CommandError>) {
    let config_maps: HashSet<_> = resources
        .iter()
        .filter(|resource| resource.kind == Kind::ConfigMap)
        .map(|config_map| config_map.key.clone())
        .collect();

    // Search above each resource that lacks its text, and at and above each listed kustomization.
    let mut starts: Vec<_> = resources
        .iter()
        .filter(|resource| missing_key(resource, &config_maps).is_some())
        .map(|resource| resource.source.path.clone())
        .collect();
    starts.retain(|path| !source::is_standard_input(path));
    if !starts.is_empty() {
        starts.extend(listed.filter(|path| FILE_NAMES.contains(&paths::file_name(path))).cloned());
    }
    let (generated, mut invalid) =
        read_config_map_generators(tree, starts.iter().flat_map(|path| path.ancestors().skip(1)));

    let mut used = HashSet::new();
    let mut errors = Vec::new();
    for resource in resources {
        let Some(key) = missing_key(resource, &config_maps) else { continue };
        let Some(file) = generated.get(&key).and_then(|files| nearest_generator(files, &resource.source.path)) else {
            // Report the unreadable kustomizations, because one of them may have the missing generator.
            errors.append(&mut invalid);
            continue;
        };
        match with_text_of(tree, resource, file) {
            Ok(with_text) => {
                *resource = with_text;
                used.insert(file.path.clone());
            }
            Err(error) => errors.push(error),
        }
    }
    (used, errors)
}

/// Returns the key that a resource's `schemaFrom` names, unless its ConfigMap is among `config_maps`.
fn missing_key(resource: &Resource, config_maps: &HashSet<ObjectKey>) -> Option<ConfigMapKey> {
    let spec = &resource.text_and_references()?.spec;
    let key_ref = &spec.schema_from.as_ref()?.config_map_key_ref;
    if !spec.schema.is_empty() || config_maps.contains(&resource.key.sibling(&key_ref.name)) {
        return None;
    }
    Some(ConfigMapKey { config_map: key_ref.name.clone(), key: key_ref.key.clone() })
}

/// Selects the file whose kustomization is nearest to a manifest. Returns None for a tie.
fn nearest_generator<'a>(files: &'a [GeneratorFile], manifest: &Path) -> Option<&'a GeneratorFile> {
    let nearest = paths::highest_scoring(Vec::from_iter(files), |file| {
        let depth = file.kustomization.components().count();
        (paths::common_prefix_length(&file.kustomization, manifest), Reverse(depth))
    });
    match nearest[..] {
        [only] => Some(only),
        _ => None,
    }
}

/// Returns a copy of a resource with the text of a generator's file.
fn with_text_of(tree: &dyn Tree, resource: &Resource, file: &GeneratorFile) -> Result<Rc<Resource>, CommandError> {
    let GeneratorFile { kustomization, path } = file;
    let name = tree.name(path);
    let Some(text) = tree.text(path, source::MAX_MIB) else {
        let why = format!("configMapGenerator lists {name:?}, which does not exist; correct the path");
        return Err(CommandError::for_file(tree.name(kustomization), why));
    };
    let schema_file = SchemaFile { name, text: text?.into(), original: None };

    let mut source = resource.source.clone();
    source.inputs.extend([kustomization.clone(), path.clone()]);
    source.inputs.extend(tree.file(path).map(|entry| entry.real));
    Ok(Resource::new(resource.document.with_schema_file(schema_file), source))
}
