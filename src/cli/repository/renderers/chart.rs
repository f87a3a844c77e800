//! Recognises Helm charts, and the files in them that can produce our resources.

use std::io::Read;
use std::path::{Path, PathBuf};

use flate2::read::GzDecoder;
use serde_json::Value;

use crate::cli::repository::formats::document::{self, API_GROUP_PREFIX};
use crate::cli::repository::formats::source::extension;
use crate::cli::repository::paths;
use crate::cli::repository::tree::{Entry, MAX_MIB, Tree};

pub const FILE_NAME: &str = "Chart.yaml";

/// The chart that has this file among its templates.
pub fn chart_of_template<'a>(tree: &dyn Tree, file: &'a Path) -> Option<&'a Path> {
    let folders = file.ancestors().skip(1).filter(|folder| paths::file_name(folder) == "templates");
    folders.map(paths::parent).find(|chart| tree.file(&chart.join(FILE_NAME)).is_some())
}

/// The content of a chart's Chart.yaml. Null if it cannot be read, which Helm reports.
pub fn read_metadata(tree: &dyn Tree, chart: &Path) -> Value {
    let text = tree.text(&chart.join(FILE_NAME), 1).and_then(Result::ok).unwrap_or_default();
    document::parse_values(&text).ok().and_then(|mut documents| documents.pop()).unwrap_or_default()
}

/// An entry of `dependencies` in Chart.yaml.
#[derive(PartialEq)]
pub struct Dependency {
    pub name: String,
    version: Value,
    /// Set if its repository is a `file://` path.
    pub directory: Option<PathBuf>,
}

pub fn dependencies(tree: &dyn Tree, chart: &Path) -> Vec<Dependency> {
    let dependency = |entry: &Value| {
        let local = entry["repository"].as_str().and_then(|repository| repository.strip_prefix("file://"));
        Some(Dependency {
            // The name becomes a folder's.
            name: paths::file_name(Path::new(entry["name"].as_str()?)).to_owned(),
            version: entry["version"].clone(),
            directory: local.map(|path| paths::normalize(&chart.join(path))),
        })
    };
    read_metadata(tree, chart)["dependencies"].as_array().into_iter().flatten().filter_map(dependency).collect()
}

/// Whether a template, a values file or a packaged dependency has our API version.
pub fn has_our_resources(tree: &dyn Tree, entry: &Entry) -> bool {
    let limit = MAX_MIB << 20;
    let mut bytes = match &*extension(&entry.real) {
        "yaml" | "yml" | "tpl" | "json" | "tgz" => tree.read(entry, limit).unwrap_or_default(),
        _ => return false,
    };
    if extension(&entry.real) == "tgz" {
        let packed = std::mem::take(&mut bytes);
        // Helm reports a damaged archive.
        let _ = GzDecoder::new(&packed[..]).take(limit).read_to_end(&mut bytes);
    }
    String::from_utf8_lossy(&bytes).contains(&format!("{API_GROUP_PREFIX}.dev/v1"))
}
