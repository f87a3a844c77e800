//! The files that a kustomization names, and what it does with them.

use std::cell::RefCell;
use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use serde_json::{Map, Value, json};

use crate::repository::error::CommandError;
use crate::repository::formats::document;
use crate::repository::paths;
use crate::repository::tree::Tree;

pub const FILE_NAMES: [&str; 3] = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

/// The keys whose entries are files, or else inline patches.
const PATCH_KEYS: [&str; 5] = ["patches", "patchesStrategicMerge", "patchesJson6902", "replacements", "transformers"];

/// No system opens a longer path.
const MAX_PATH: usize = 4096;

#[derive(Clone)]
pub struct Kustomization {
    pub file: PathBuf,
    settings: Rc<Value>,
}

/// A file that `configMapGenerator` turns into a key.
pub struct GeneratedKey {
    pub config_map: String,
    pub key: String,
    pub path: PathBuf,
}

/// An entry of one of the lists of patches.
pub struct Patch<'a> {
    /// Its own file, or the kustomization if it is inline.
    pub file: PathBuf,
    pub inline: Option<&'a str>,
    /// Null if the patch itself names its object.
    pub target: &'a Value,
}

impl Kustomization {
    /// The kustomization file of a directory.
    pub fn file_in(tree: &dyn Tree, directory: &Path) -> Option<PathBuf> {
        FILE_NAMES.iter().map(|name| directory.join(name)).find(|file| tree.has_file(file))
    }

    /// None if the directory has no kustomization.
    pub fn read(tree: &dyn Tree, directory: &Path) -> Result<Option<Kustomization>, CommandError> {
        let Some(file) = Self::file_in(tree, directory) else { return Ok(None) };
        let text = tree.text(&file, 1).transpose()?.unwrap_or_default();
        let settings = parse_once(&text).map_err(|why| CommandError::for_file(tree.name(&file), why))?;
        Ok(Some(Kustomization { file, settings }))
    }

    /// If the text has a syntax error, each of its words may be a resource. So its environment is still found, and
    /// kustomize reports the error.
    pub fn of_any_text(file: &Path, text: &str) -> Kustomization {
        let guess = |_| {
            let words = text.split(|character: char| character.is_whitespace() || "[]{},'\"".contains(character));
            let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
            Rc::new(json!({"resources": words, "patches": [{"patch": text}]}))
        };
        let settings = parse_once(text).unwrap_or_else(guess);
        Kustomization { file: file.to_owned(), settings }
    }

    /// The kustomization that Flux generates for a directory without one.
    pub fn of_resources(directory: &Path, resources: &[PathBuf]) -> Kustomization {
        let names: Vec<_> = resources.iter().filter_map(|path| path.strip_prefix(directory).ok()).collect();
        Kustomization { file: directory.join(FILE_NAMES[0]), settings: Rc::new(json!({"resources": names})) }
    }

    /// A copy with a deployer's fields. Lists are appended, and other fields replaced.
    pub fn with_fields(&self, fields: &Map<String, Value>) -> Kustomization {
        let mut settings = self.settings.as_object().cloned().unwrap_or_default();
        for (key, value) in fields {
            match (settings.get_mut(key), value) {
                (Some(Value::Array(own)), Value::Array(more)) => own.extend(more.iter().cloned()),
                _ => drop(settings.insert(key.clone(), value.clone())),
            }
        }
        Kustomization { file: self.file.clone(), settings: Rc::new(settings.into()) }
    }

    pub fn to_json(&self) -> String {
        self.settings.to_string()
    }

    /// Whether a patch in its own text names a level.
    pub fn has_inline_level(&self) -> bool {
        PATCH_KEYS.iter().any(|key| self.settings[key].to_string().contains("compatibility"))
    }

    pub fn directory(&self) -> &Path {
        paths::parent(&self.file)
    }

    pub fn is_component(&self) -> bool {
        self.settings["kind"] == "Component"
    }

    pub fn sets_namespace(&self) -> bool {
        self.settings["namespace"].is_string()
    }

    /// The manifests and the other kustomizations that it includes.
    pub fn resource_paths(&self) -> Vec<PathBuf> {
        self.paths_under_key(&["resources", "bases", "components"])
    }

    pub fn patch_paths(&self) -> Vec<PathBuf> {
        self.paths_under_key(&PATCH_KEYS)
    }

    pub fn patches(&self) -> impl Iterator<Item = Patch<'_>> {
        PATCH_KEYS.iter().flat_map(|key| list_items(&self.settings[key])).filter_map(|entry| {
            let inline = entry["patch"].as_str().or(entry.as_str().filter(|text| text.contains('\n')));
            let path = || Some(self.resolve_path(entry["path"].as_str().or(entry.as_str())?));
            let file = if inline.is_some() { self.file.clone() } else { path()? };
            Some(Patch { file, inline, target: &entry["target"] })
        })
    }

    /// The configurations of transformers and generators, which may name further files.
    pub fn plugin_configurations(&self) -> Vec<PathBuf> {
        self.paths_under_key(&["transformers", "generators"])
    }

    pub fn generated_keys(&self) -> Vec<GeneratedKey> {
        let mut keys = Vec::new();
        for generator in list_items(&self.settings["configMapGenerator"]) {
            for entry in list_items(&generator["files"]).filter_map(Value::as_str) {
                let (key, path) = entry.split_once('=').unwrap_or((paths::file_name(Path::new(entry)), entry));
                let config_map = generator["name"].as_str().unwrap_or_default().to_owned();
                keys.push(GeneratedKey { config_map, key: key.to_owned(), path: self.resolve_path(path) });
            }
        }
        keys
    }

    /// Every path that it may name. Looking at all strings also covers the keys of later kustomize releases.
    pub fn possible_paths(&self) -> Vec<PathBuf> {
        self.possible_paths_in(&self.settings)
    }

    /// Like [`possible_paths`](Self::possible_paths), for a plugin configuration.
    pub fn possible_paths_in(&self, value: &Value) -> Vec<PathBuf> {
        match value {
            Value::String(text) => {
                let inline =
                    if text.contains('\n') { document::parse_values(text).unwrap_or_default() } else { Vec::new() };
                let named_inline =
                    inline.iter().filter(|value| value.is_object()).flat_map(|value| self.possible_paths_in(value));
                let after_key = text.split_once('=').map(|(_, path)| path);
                let own = after_key
                    .into_iter()
                    .chain([&**text])
                    .filter(|path| !path.is_empty())
                    .map(|path| self.resolve_path(path));
                own.filter(|path| path.as_os_str().len() < MAX_PATH).chain(named_inline).collect()
            }
            Value::Array(items) => items.iter().flat_map(|item| self.possible_paths_in(item)).collect(),
            Value::Object(members) => members.values().flat_map(|member| self.possible_paths_in(member)).collect(),
            _ => Vec::new(),
        }
    }

    /// Whether its own text may give one of our resources another subject, text or level.
    pub fn may_change_our_resources(&self) -> bool {
        let replaces_keys = list_items(&self.settings["configMapGenerator"])
            .any(|generator| generator["behavior"].is_string() && generator["files"].is_array());
        replaces_keys
            || ["namePrefix", "nameSuffix"].iter().any(|key| self.settings[key].is_string())
            || PATCH_KEYS.iter().any(|key| may_patch_our_resources(&self.settings[key].to_string()))
    }

    fn paths_under_key(&self, keys: &[&str]) -> Vec<PathBuf> {
        let entries = keys.iter().flat_map(|key| list_items(&self.settings[key]));
        let names = entries.filter_map(|entry| entry.as_str().or(entry["path"].as_str()));
        names.filter(|name| !name.contains('\n')).map(|name| self.resolve_path(name)).collect()
    }

    fn resolve_path(&self, relative: &str) -> PathBuf {
        paths::normalize(&self.directory().join(relative))
    }
}

/// A repository may have thousands of kustomizations, which several steps read in several revisions.
fn parse_once(text: &str) -> Result<Rc<Value>, String> {
    thread_local! {
        static PARSED: RefCell<HashMap<String, Rc<Value>>> = RefCell::default();
    }
    if let Some(known) = PARSED.with_borrow(|parsed| parsed.get(text).cloned()) {
        return Ok(known);
    }
    let settings = Rc::new(document::parse_values(text)?.pop().unwrap_or_default());
    PARSED.with_borrow_mut(|parsed| parsed.insert(text.to_owned(), settings.clone()));
    Ok(settings)
}

/// Whether a patch names one of our kinds, or one of their fields that decide a verdict.
pub fn may_patch_our_resources(patch: &str) -> bool {
    let words =
        [document::API_GROUP_PREFIX, "Schema", "SubjectConfig", "spec/schema", "spec/compatibility", "spec/subject"];
    words.iter().any(|word| patch.contains(word))
}

fn list_items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
