//! Recognises Helm charts, and the files in them that can produce our resources.

use std::collections::HashSet;
use std::io::Read;
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;
use serde_json::Value;

use crate::repository::formats::document::{self, API_VERSION_PREFIX};
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::tree::{MAX_MIB, Tree};

pub const FILE_NAME: &str = "Chart.yaml";

/// The chart that has this file among its templates.
pub fn chart_of_template<'a>(tree: &dyn Tree, file: &'a Path) -> Option<&'a Path> {
    let folders = file.ancestors().skip(1).filter(|folder| paths::file_name(folder) == "templates");
    folders.map(paths::parent).find(|chart| tree.file(&chart.join(FILE_NAME)).is_some())
}

/// The content of a chart's Chart.yaml. Null if it cannot be read, which Helm reports.
pub fn read_metadata(tree: &dyn Tree, chart: &Path) -> Value {
    read_yaml(tree, &chart.join(FILE_NAME))
}

fn read_yaml(tree: &dyn Tree, file: &Path) -> Value {
    let text = tree.text(file, 1).and_then(Result::ok).unwrap_or_default();
    document::parse_values_leniently(&text).ok().and_then(|mut documents| documents.pop()).unwrap_or_default()
}

/// An entry of `dependencies` in Chart.yaml.
pub struct Dependency {
    pub name: String,
    pub aliases: Vec<String>,
    /// A version, or a range of them.
    pub version: String,
    /// The version that the lock file or an exact `version` selects.
    pub exact_version: Option<String>,
    /// The directory with its source: a `file://` path, or an unpacked copy in charts/.
    pub directory: Option<PathBuf>,
}

/// Each dependency once, even if it has several aliases.
pub fn dependencies(tree: &dyn Tree, chart: &Path) -> Vec<Dependency> {
    let entries_in = |names: [&str; 2]| -> Vec<Value> {
        let lists = names.map(|name| read_yaml(tree, &chart.join(name))["dependencies"].as_array().cloned());
        lists.into_iter().flatten().flatten().collect()
    };
    let locked = std::cell::LazyCell::new(|| entries_in(["Chart.lock", "requirements.lock"]));
    let entries = entries_in([FILE_NAME, "requirements.yaml"]);
    // A chart outside the repository has no earlier revision, and is not for a pull request to read.
    let is_source = |file: &Path| match tree.top_of(chart) {
        Some(_) => tree.is_in_repository_of(file, chart),
        None => tree.has_file(file),
    };
    let dependency = |entry: &Value| {
        // The name becomes a folder's.
        let name = paths::file_name(Path::new(entry["name"].as_str()?)).to_owned();
        let local = entry["repository"].as_str().and_then(|repository| repository.strip_prefix("file://"));
        let sources = local.map(|path| paths::normalize(&chart.join(path)));
        let mut sources = sources.into_iter().chain([chart.join("charts").join(&name)]);
        let version = entry["version"].as_str().unwrap_or_default().to_owned();
        let of_lock = || locked.iter().find(|known| known["name"] == entry["name"])?["version"].as_str();
        let namesakes = entries.iter().filter(|other| other["name"] == entry["name"]);
        Some(Dependency {
            aliases: namesakes.filter_map(|other| other["alias"].as_str()).map(str::to_owned).collect(),
            exact_version: Some(&*version).filter(|version| is_exact(version)).or_else(of_lock).map(str::to_owned),
            directory: sources.find(|directory| is_source(&directory.join(FILE_NAME))),
            name,
            version,
        })
    };
    let mut all: Vec<_> = entries.iter().filter_map(dependency).collect();
    let mut seen = HashSet::new();
    all.retain(|dependency| seen.insert((dependency.name.clone(), dependency.version.clone())));
    all
}

fn is_exact(version: &str) -> bool {
    let numbers = version.trim_start_matches('v').split(['-', '+']).next().unwrap_or_default();
    !version.contains(' ') && numbers.split('.').filter_map(|number| number.parse::<u64>().ok()).count() == 3
}

/// Whether a template, a values file or a packaged dependency has our API version.
pub fn has_our_resources(tree: &dyn Tree, path: &Path) -> bool {
    let limit = MAX_MIB << 20;
    let mut bytes = match &*extension(path) {
        "yaml" | "yml" | "tpl" | "json" | "tgz" => {
            tree.file(path).and_then(|entry| tree.read(&entry, limit).ok()).unwrap_or_default()
        }
        _ => return false,
    };
    if extension(path) == "tgz" {
        let packed = std::mem::take(&mut bytes);
        // Helm reports a damaged archive.
        let _ = GzDecoder::new(&packed[..]).take(limit).read_to_end(&mut bytes);
    }
    String::from_utf8_lossy(&bytes).contains(API_VERSION_PREFIX)
}
