//! What a deployer refers to: this repository, and other objects.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use base64::Engine;
use serde_json::Value;

use crate::repository::formats::variables::with_placeholders;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::definition::Environment;

pub struct DeployerContext<'a> {
    pub files: &'a CachedTree<'a>,
    pub repository: &'a Repository,
    /// Finds an object by its kind and name, among those that are deployed with the deployer.
    pub find_object: &'a dyn Fn(&str, &str) -> Option<Value>,
}

/// What one deployer applies from this repository.
#[derive(Default)]
pub struct AppliedFiles {
    pub environment: Environment,
    /// The name of the Application, if an ApplicationSet generates it.
    pub generated_name: Option<String>,
    /// Whether its ApplicationSet also has Applications that cannot be followed.
    pub may_apply_more: bool,
    /// The name of its Flux source.
    pub source: Option<String>,
    /// The ConfigMaps and Secrets that it reads, and that the repository does not have.
    pub missing_values: Vec<String>,
    pub has_unapplied_patches: bool,
    pub unknown_options: Vec<String>,
    pub unknown_values: Vec<String>,
    /// The further files that its settings come from.
    pub read_files: Vec<PathBuf>,
    /// Whether its URL is not among those that git knows for this repository.
    pub may_be_elsewhere: bool,
}

impl AppliedFiles {
    pub fn new(environment: Environment) -> AppliedFiles {
        AppliedFiles { environment, ..AppliedFiles::default() }
    }
}

pub struct Repository {
    pub top: PathBuf,
    /// The names under which git knows it.
    names: HashSet<String>,
    /// Whether a deployer uses one of them. Otherwise they rule out nothing, because a clone may come from a mirror.
    has_used_name: bool,
}

impl Repository {
    /// `texts` are the files that may name a repository's URL.
    pub fn new<'a>(top: &Path, remotes: &[String], texts: impl Iterator<Item = &'a str>) -> Repository {
        let names: HashSet<_> = remotes.iter().map(|url| name_in_url(url)).collect();
        let mut urls = texts.flat_map(|text| text.split([' ', '\n', ',', '}', '"', '\''])).filter(|word| is_url(word));
        let has_used_name = urls.any(|url| names.contains(&name_in_url(url)));
        Repository { top: top.to_owned(), names, has_used_name }
    }

    /// Whether git knows this repository only under other names than that in a URL.
    pub fn has_another_name_than(&self, url: &str) -> bool {
        !self.names.is_empty() && is_url(url) && !url.contains(['$', '{']) && !self.names.contains(&name_in_url(url))
    }

    fn is_other(&self, url: &str) -> bool {
        self.has_used_name && self.has_another_name_than(url)
    }
}

fn is_url(word: &str) -> bool {
    word.contains("://") || word.starts_with("git@")
}

/// A fork has another owner, so only the last part counts.
fn name_in_url(url: &str) -> String {
    url.trim_end_matches('/').trim_end_matches(".git").rsplit(['/', ':']).next().unwrap_or_default().to_lowercase()
}

impl DeployerContext<'_> {
    /// The directory that a deployer names, if it is in this repository. In doubt it is, as long as it exists.
    pub fn directory(&self, url: Option<&str>, path: &str) -> Option<PathBuf> {
        let directory = self.path_in_repository(&self.repository.top, path)?;
        let is_own = match url {
            // Every repository has a top directory, so that needs proof.
            _ if directory == self.repository.top => {
                url.is_some_and(|url| self.repository.names.contains(&name_in_url(url)))
            }
            Some(url) => self.is_this_repository(url),
            None => true,
        };
        (is_own && !self.files.list(&directory).is_empty()).then_some(directory)
    }

    pub fn is_this_repository(&self, url: &str) -> bool {
        !self.repository.is_other(url)
    }

    /// None if the path leaves the repository. An absolute path starts at its top.
    pub fn path_in_repository(&self, from: &Path, path: &str) -> Option<PathBuf> {
        let top = &self.repository.top;
        let joined = path.strip_prefix('/').map_or_else(|| from.join(path), |rest| top.join(rest));
        Some(paths::normalize(&joined)).filter(|path| path.starts_with(top))
    }

    /// The `components` in a deployer's options, without those that `ignoreMissingComponents` leaves out.
    pub fn components(&self, options: &Value, directory: &Path) -> Vec<Value> {
        let exists = |component: &Value| {
            let path = self.path_in_repository(directory, component.as_str().unwrap_or_default());
            path.is_some_and(|path| self.files.kustomization(&path).is_some())
        };
        let keeps_missing = options["ignoreMissingComponents"] != true;
        items(&options["components"]).filter(|component| keeps_missing || exists(component)).cloned().collect()
    }

    /// The entries of the ConfigMap or Secret that a reference names. None if it is elsewhere, or encrypted.
    pub fn data_of(&self, reference: &Value) -> Option<Vec<(String, String)>> {
        let object = (self.find_object)(reference["kind"].as_str()?, reference["name"].as_str()?)?;
        let decode = |text: &str| String::from_utf8(base64::engine::general_purpose::STANDARD.decode(text).ok()?).ok();
        let mut entries = Vec::new();
        for (field, is_encoded) in [("data", object["kind"] == "Secret"), ("stringData", false)] {
            for (key, value) in object[field].as_object().into_iter().flatten() {
                let text = scalar_text(value);
                entries.push((key.clone(), if is_encoded { decode(&text)? } else { text }));
            }
        }
        object.get("sops").is_none().then_some(entries)
    }
}

/// A string without its quotes, or any other value as JSON.
pub fn scalar_text(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

/// A field that names something. Its variables get placeholders.
pub fn name_in(value: &Value) -> Option<String> {
    value.as_str().filter(|name| !name.is_empty()).map(with_placeholders)
}

pub fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}
