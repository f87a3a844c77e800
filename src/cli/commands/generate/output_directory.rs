//! Keeps the files in the output directory current. It changes only those that have our header.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde_json::json;

use crate::cli::output::{self, files, message_line, print_warning};
use crate::compat::diff::listed;
use crate::repository::error::CommandError;
use crate::repository::formats::document;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::project::{GENERATED_FILE_HEADER, is_generated};
use crate::repository::renderers::kustomization::{FILE_NAMES, Kustomization};
use crate::repository::tree::disk::Disk;

pub struct OutputDirectory<'a> {
    pub path: &'a Path,
    /// Whether the whole project was read, so that a generated file without a source is obsolete.
    pub prunes: bool,
    pub adds_kustomization: bool,
}

impl OutputDirectory<'_> {
    /// `resources` has the YAML for each file name. Returns the exit code.
    pub fn synchronize(&self, resources: BTreeMap<String, String>, only_checks: bool) -> Result<u8, CommandError> {
        let count = resources.len();
        let mut wanted: BTreeMap<_, _> =
            resources.into_iter().map(|(name, yaml)| (self.path.join(name), with_header(&yaml))).collect();
        let mut without_source = generated_manifests(self.path);
        without_source.retain(|path| !wanted.contains_key(path));
        let (obsolete, kept) = if self.prunes { (without_source, Vec::new()) } else { (Vec::new(), without_source) };

        let manifests = wanted.keys().chain(&kept).cloned().collect();
        wanted.extend(self.kustomization(&manifests)?);
        wanted.retain(|path, text| !files::read_existing_file(path).is_some_and(|old| is_current(&old, text)));
        if let Some(path) = wanted.keys().find(|path| !is_ours(path)) {
            let why = "exists and was not generated; move it, or use another directory";
            return Err(CommandError::for_file(paths::display(path), why));
        }

        for path in &kept {
            print_outcome(path, "has no source among these paths; delete it if it is obsolete")?;
        }
        let mut due: BTreeMap<_, _> = obsolete.into_iter().map(|path| (path, None)).collect();
        due.extend(wanted.into_iter().map(|(path, text)| (path, Some(text))));
        for (path, text) in &due {
            let outcome = match text {
                _ if only_checks => "out of date",
                Some(text) => files::write_atomically(path, text).map(|()| "written")?,
                None => std::fs::remove_file(path)
                    .map(|()| "removed")
                    .map_err(|error| CommandError::for_file(paths::display(path), error))?,
            };
            print_outcome(path, outcome)?;
        }

        let is_stale = only_checks && !due.is_empty();
        let flag = if self.adds_kustomization { " --kustomization" } else { "" };
        output::print(&if is_stale {
            format!("Run schema-registrar generate{flag}.\n")
        } else {
            format!("Resources up to date: {count}.\n")
        })?;
        Ok(is_stale.into())
    }

    /// The path and the text of the kustomization, if it is ours to write.
    fn kustomization(&self, manifests: &BTreeSet<PathBuf>) -> Result<Option<(PathBuf, String)>, CommandError> {
        let file = match Kustomization::file_in(Disk::WHOLE, self.path) {
            Some(file) if is_ours(&file) => file,
            Some(file) if self.adds_kustomization => {
                let why = "exists and was not generated; delete it, or leave out --kustomization";
                return Err(CommandError::for_file(paths::display(&file), why));
            }
            Some(file) => {
                warn_of_unlisted(&file, manifests);
                return Ok(None);
            }
            None if self.adds_kustomization => self.path.join(FILE_NAMES[0]),
            None => return Ok(None),
        };
        let names: Vec<_> = manifests.iter().map(|path| paths::file_name(path)).collect();
        let value =
            json!({"apiVersion": "kustomize.config.k8s.io/v1beta1", "kind": "Kustomization", "resources": names});
        Ok(Some((file, with_header(&files::to_lossless_yaml(&value)))))
    }
}

pub fn generated_manifests(directory: &Path) -> Vec<PathBuf> {
    let present = std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path());
    let is_manifest = |path: &Path| extension(path) == "yaml" && !FILE_NAMES.contains(&paths::file_name(path));
    present.filter(|path| path.is_file() && is_manifest(path) && is_ours(path)).collect()
}

/// Warns of the new manifests that a handwritten kustomization lacks. An older one may be left out on purpose.
fn warn_of_unlisted(file: &Path, manifests: &BTreeSet<PathBuf>) {
    let text = files::read_existing_file(file).unwrap_or_default();
    let resources = Kustomization::of_any_text(file, &text).resource_paths();
    let unlisted = manifests.iter().filter(|path| !resources.contains(path) && !path.exists());
    let names: Vec<_> = unlisted.map(|path| paths::file_name(path).to_owned()).collect();
    if !names.is_empty() {
        print_warning(&format!("{}: it does not list {}; add that to resources", paths::display(file), listed(&names)));
    }
}

fn with_header(yaml: &str) -> String {
    format!("{GENERATED_FILE_HEADER}\n{yaml}")
}

fn is_ours(path: &Path) -> bool {
    files::read_existing_file(path).is_none_or(|text| is_generated(&text))
}

/// Compares values, so that a formatter's changes stay.
fn is_current(existing: &str, generated: &str) -> bool {
    existing == generated
        || (is_generated(existing) && document::parse_values(existing) == document::parse_values(generated))
}

fn print_outcome(path: &Path, outcome: &str) -> Result<(), CommandError> {
    Ok(output::print(&format!("{}: {outcome}\n", message_line(&paths::display(path))))?)
}
