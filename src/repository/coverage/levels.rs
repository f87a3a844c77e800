//! Finds levels in the files that no environment has read. Another tool may give them to a Schema.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::api::Level;
use crate::repository::formats::document::split_documents;
use crate::repository::formats::level_words::find_levels;
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::Lines;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;

/// The files in which deployment tools keep their settings.
const EXTENSIONS: &str = "yaml yml json gotmpl tpl tmpl j2 jsonnet libsonnet cue tf tfvars hcl toml env sh mk";

/// Kinds whose settings never reach one of our resources.
const UNRELATED_KINDS: &str = "Deployment StatefulSet DaemonSet Pod Job CronJob CustomResourceDefinition KafkaConnector \
    Connector Schema KafkaSchema SubjectConfig SchemaRegistry ClusterSchemaRegistry";

pub struct UnreadLevel {
    pub level: Level,
    pub location: Location,
}

/// `read` are the files of the known environments and resources, and `resolved` the names of the deployers that were read.
pub fn unread_levels<'a>(
    listing: impl Iterator<Item = &'a PathBuf>,
    files: &CachedTree<'_>,
    read: &HashSet<PathBuf>,
    resolved: &HashSet<String>,
) -> Vec<UnreadLevel> {
    let mut found: Vec<UnreadLevel> = Vec::new();
    for file in listing.filter(|file| files.count_if_only_ours(file).is_none() && has_settings(file)) {
        let text = files.text(file);
        if read.contains(file) && !text.contains("argoproj.io") && !text.contains("toolkit.fluxcd.io") {
            continue;
        }
        let mut start = 0;
        for part in split_documents(&text) {
            for (level, offset) in find_levels(part).filter(|_| is_unread(part, read.contains(file), resolved)) {
                let location =
                    Location { file: files.tree.name(file), position: Lines::of(&text).position_of(start + offset) };
                let is_known = found.iter().any(|known| known.level == level && known.location.file == location.file);
                found.extend((!is_known).then_some(UnreadLevel { level, location }));
            }
            start += part.len();
        }
    }
    found
}

fn has_settings(file: &Path) -> bool {
    let (extension, name) = (extension(file), paths::file_name(file));
    (EXTENSIONS.split(' ').any(|known| known == extension) || name == "Makefile") && name != "registrar.yaml"
}

/// In a file that was read, only a deployer that was not followed can have a level that nothing has applied.
fn is_unread(document: &str, is_in_a_read_file: bool, resolved: &HashSet<String>) -> bool {
    let value_of = |key: &str| {
        let rest = document.split_once(key).map_or("", |(_, rest)| rest).trim_start_matches([' ', '"', '\'']);
        rest.split([' ', '"', '\'', ',', '}', '\r', '\n']).next().unwrap_or_default()
    };
    let kind = if document.starts_with("kind:") { value_of("kind:") } else { value_of("\nkind:") };
    match kind {
        "ApplicationSet" => true,
        // A template was either rendered, or its chart is not deployed.
        "Application" | "HelmRelease" | "Kustomization" if is_in_a_read_file => {
            !document.contains("{{") && !document.contains("kustomize.config") && !resolved.contains(value_of("name:"))
        }
        _ => !is_in_a_read_file && !UNRELATED_KINDS.split(' ').any(|unrelated| unrelated == kind),
    }
}
