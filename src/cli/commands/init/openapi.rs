//! Finds the files that belong to an OpenAPI description. They look like JSON Schemas, but no topic uses them.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use regex::Regex;

use super::survey::File;
use crate::api::SchemaType;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::names_a_subject;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Tree, TreeListing};

/// The files that a description reaches by `$ref`, and the YAML in its folder. A file that names a draft of JSON Schema
/// or a subject is not among them.
pub fn openapi_fragment_files(
    disk: &Disk,
    listing: &TreeListing,
    files: &[File],
    top: &Path,
) -> Option<HashSet<PathBuf>> {
    let is_vague = |file: &&File| {
        let stem = file.path.file_stem().unwrap_or_default().to_string_lossy();
        let body = file.body.as_ref().filter(|body| body.schema_type == SchemaType::Json);
        body.is_some_and(|body| body.links.draft.is_none()) && !names_a_subject(&stem)
    };
    let vague: Vec<_> = files.iter().filter(is_vague).map(|file| &file.path).collect();
    vague.first()?;
    let header = Regex::new(r#"(?m)^[{\s]{0,8}"?(openapi|swagger)"?\s*:\s*["']?[23]\."#).ok()?;
    let reference = Regex::new(r##"\$ref["']?\s*:\s*["']?([^\s"'#,}]+)"##).ok()?;
    let text = |path: &Path| disk.text(path, 8).and_then(Result::ok).unwrap_or_default();
    let is_description =
        |path: &&PathBuf| matches!(&*extension(path), "yaml" | "yml" | "json") && header.is_match(&text(path));
    let mut pending: Vec<_> = listing.keys().filter(is_description).cloned().collect();
    let folders: Vec<_> =
        pending.iter().map(|path| paths::parent(path).to_owned()).filter(|folder| folder != top).collect();
    let mut reached = HashSet::new();
    while let Some(path) = pending.pop() {
        for (_, [target]) in reference.captures_iter(&text(&path)).map(|found| found.extract()) {
            let target = paths::normalize(&path.with_file_name(target));
            if listing.contains_key(&target) && reached.insert(target.clone()) {
                pending.push(target);
            }
        }
    }
    let is_beside = |path: &Path| extension(path) != "json" && folders.iter().any(|folder| path.starts_with(folder));
    Some(vague.into_iter().filter(|path| reached.contains(*path) || is_beside(path)).cloned().collect())
}
