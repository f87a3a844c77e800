//! Gives a Schema or a consumer with `schemaFrom` the text of the plain file in a kustomization's `configMapGenerator`.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use crate::repository::error::CommandError;
use crate::repository::formats::outline::SchemaFile;
use crate::repository::formats::source;
use crate::repository::paths;
use crate::repository::renderers::kustomization::{FILE_NAMES, GeneratedKey, Kustomization};
use crate::repository::resources::resource::Resource;
use crate::repository::tree::Tree;

/// By ConfigMap name and key: the kustomization and the file.
type GeneratorFiles = HashMap<(String, String), Vec<(PathBuf, PathBuf)>>;

/// Reads the `configMapGenerator`s in these directories. Also returns an error for each unreadable kustomization.
fn read_config_map_generators<'a>(
    tree: &dyn Tree,
    directories: impl Iterator<Item = &'a Path>,
) -> (GeneratorFiles, Vec<CommandError>) {
    let (mut all, mut invalid) = (GeneratorFiles::new(), Vec::new());
    let directories: BTreeSet<_> = directories.collect();
    for directory in directories {
        let read = Kustomization::read(tree, directory).map_err(|error| invalid.push(error));
        let Ok(Some(kustomization)) = read else { continue };
        for GeneratedKey { config_map, key, path } in kustomization.generated_keys() {
            all.entry((config_map, key)).or_default().push((kustomization.file.clone(), path));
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
        .filter(|resource| resource.kind == "ConfigMap")
        .map(|config_map| config_map.key.clone())
        .collect();
    let wanted = |resource: &Resource| {
        let spec = &resource.text_and_references().filter(|body| body.spec.schema.is_empty())?.spec;
        let key = &spec.schema_from.as_ref()?.config_map_key_ref;
        (!config_maps.contains(&resource.key.sibling(&key.name))).then(|| (key.name.clone(), key.key.clone()))
    };
    let mut starts: Vec<_> = resources
        .iter()
        .filter(|resource| wanted(resource).is_some())
        .map(|resource| resource.source.path.clone())
        .collect();
    starts.retain(|path| !source::is_standard_input(path));
    if !starts.is_empty() {
        starts.extend(listed.filter(|path| FILE_NAMES.contains(&paths::file_name(path))).cloned());
    }
    let (generated, mut invalid) =
        read_config_map_generators(tree, starts.iter().flat_map(|path| path.ancestors().skip(1)));
    let (mut used, mut errors) = (HashSet::new(), Vec::new());
    for resource in resources {
        let candidates = wanted(resource).and_then(|key| generated.get(&key)).into_iter().flatten().collect();
        let distance = |(kustomization, _): &&(PathBuf, PathBuf)| {
            (
                paths::common_prefix_length(kustomization, &resource.source.path),
                std::cmp::Reverse(kustomization.components().count()),
            )
        };
        let [(kustomization, path)] = paths::highest_scoring(candidates, distance)[..] else {
            // Report the unreadable kustomizations, because one of them may have the missing generator.
            if wanted(resource).is_some() {
                errors.append(&mut invalid);
            }
            continue;
        };
        match tree.text(path, source::MAX_MIB) {
            Some(Ok(text)) => {
                let file = SchemaFile { name: tree.name(path), text: text.into(), original: None };
                let mut source = resource.source.clone();
                source.inputs.extend([kustomization.clone(), path.clone()]);
                source.inputs.extend(tree.file(path).map(|entry| entry.real));
                *resource = Resource::new(resource.document.with_schema_file(file), source);
                used.insert(path.clone());
            }
            Some(Err(error)) => errors.push(error.into()),
            None => errors.push(CommandError::for_file(
                tree.name(kustomization),
                format!("configMapGenerator lists {:?}, which does not exist; correct the path", tree.name(path)),
            )),
        }
    }
    (used, errors)
}
