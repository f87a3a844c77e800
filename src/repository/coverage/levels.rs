//! Finds compatibility levels in the files that no environment has read.
//!
//! A helmfile or a script may give a Schema a stricter level than the one that it was judged at.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use crate::api::Level;
use crate::repository::deployers::object::{is_unfollowed_deployer, kind_of};
use crate::repository::formats::document::split_documents;
use crate::repository::formats::level_words::find_levels;
use crate::repository::formats::pinpoint::Location;
use crate::repository::formats::position::LineIndex;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;

/// The files in which deployment tools keep their settings.
const EXTENSIONS: &str = "yaml yml json gotmpl tpl tmpl j2 jsonnet libsonnet cue tf tfvars hcl toml env sh mk";

/// Kinds whose settings never reach one of our resources.
const UNRELATED_KINDS: &str = "Deployment StatefulSet DaemonSet Pod Job CronJob CustomResourceDefinition KafkaConnector \
    Connector Schema KafkaSchema SubjectConfig SchemaRegistry ClusterSchemaRegistry";

#[derive(Clone)]
pub struct UnreadLevel {
    pub level: Level,
    pub location: Location,
    pub cause: UnreadCause,
}

/// Why a level was not applied.
#[derive(Clone, Copy, PartialEq)]
pub enum UnreadCause {
    NoEnvironment,
    OutsideThePaths,
    /// Only one of the Schema and the registry resource names a namespace.
    UnknownNamespace,
}

impl UnreadLevel {
    pub fn outside_environments(level: Level, location: Location) -> UnreadLevel {
        UnreadLevel { level, location, cause: UnreadCause::NoEnvironment }
    }
}

/// Finds each level once per file. `read` are the files of the known environments and resources, and `followed` the
/// names of the deployers that were followed.
pub fn unread_levels<'a>(
    listing: impl Iterator<Item = &'a PathBuf>,
    files: &CachedTree<'_>,
    read: &HashSet<PathBuf>,
    followed: &HashSet<String>,
) -> Vec<UnreadLevel> {
    let mut found: Vec<UnreadLevel> = Vec::new();
    // The levels in a file with only this operator's resources are not settings of a deployment tool.
    for file in listing.filter(|file| files.count_if_only_ours(file).is_none() && has_settings(file)) {
        let text = files.text(file);
        let was_read = read.contains(file);
        if was_read && !text.contains("argoproj.io") && !text.contains("toolkit.fluxcd.io") {
            continue;
        }

        let mut document_start = 0;
        for document in split_documents(&text) {
            for (level, offset) in find_levels(document) {
                // In a file that was read, only a deployer that was not followed can have an unapplied level.
                let may_apply =
                    if was_read { is_unfollowed_deployer(document, followed) } else { !has_unrelated_kind(document) };
                if !may_apply {
                    break;
                }
                let name = files.tree.name(file);
                if !found.iter().any(|known| known.level == level && known.location.file == name) {
                    let position = LineIndex::of(&text).position_of(document_start + offset);
                    found.push(UnreadLevel::outside_environments(level, Location { file: name, position }));
                }
            }
            document_start += document.len();
        }
    }
    found
}

fn has_settings(file: &Path) -> bool {
    let extension = extension(file);
    let name = paths::file_name(file);
    (EXTENSIONS.split(' ').any(|known| known == extension) || name == "Makefile") && name != "registrar.yaml"
}

fn has_unrelated_kind(document: &str) -> bool {
    let kind = kind_of(document);
    UNRELATED_KINDS.split(' ').any(|unrelated| unrelated == kind)
}
