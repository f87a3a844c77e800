//! Stands in for `helm dependency build`, so that each revision of a chart gets its own versions of its dependencies.

use std::path::{Path, PathBuf};

use super::cached_tree::CachedTree;
use super::chart::{self, Dependency};
use super::scratch::ScratchDirectory;
use crate::repository::formats::source::extension;
use crate::repository::paths;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Omission, Tree};

/// The limit on the charts in one copy, because dependencies may form a cycle.
const MAX_CHARTS: usize = 200;

/// The files in a chart's directory. Helm also reads those that git ignores, such as archives and generated files.
pub fn chart_files(chart: &Path, files: &CachedTree<'_>) -> Vec<PathBuf> {
    let mut all = files.files_below(chart);
    let is_used = |ignored: &Path| {
        let name = format!("{}/", paths::file_name(ignored));
        name == "charts/"
            || files.has_file(ignored)
            || all.iter().any(|file| files.text(file).contains(&format!("\"{name}")))
    };
    let listing = files.list(chart);
    let ignored = listing.iter().filter(|(path, entry)| entry.omission == Some(Omission::Ignored) && is_used(path));
    let ignored: Vec<_> = ignored.flat_map(|(path, _)| files.files_below(path)).collect();
    all.extend(ignored);
    all
}

/// Copies a chart with its dependencies.
pub struct ChartCopy<'a> {
    files: &'a CachedTree<'a>,
    scratch: &'a ScratchDirectory,
    is_earlier: bool,
    charts: usize,
    /// The dependencies that were replaced by an empty chart.
    pub gaps: Vec<String>,
}

impl<'a> ChartCopy<'a> {
    pub fn new(files: &'a CachedTree<'a>, scratch: &'a ScratchDirectory, is_earlier: bool) -> ChartCopy<'a> {
        ChartCopy { files, scratch, is_earlier, charts: 0, gaps: Vec::new() }
    }

    pub fn copy_chart(&mut self, chart: &Path, target: &Path) -> Result<(), String> {
        self.charts += 1;
        if self.charts > MAX_CHARTS {
            return Err(format!("it has more than {MAX_CHARTS} dependencies; look for a cycle"));
        }
        let dependencies = chart::dependencies(self.files.tree, chart);
        let folder = chart.join("charts");
        let is_dependency = |file: &Path| {
            dependencies.iter().any(|dependency| {
                archive_version(file, &folder, dependency).is_some()
                    || file.starts_with(folder.join(&dependency.name))
                    || dependency.directory.iter().any(|source| source.starts_with(&folder) && file.starts_with(source))
            })
        };
        for file in chart_files(chart, self.files).iter().filter(|file| !is_dependency(file)) {
            self.scratch.copy(self.files.tree, file, &target.join(file.strip_prefix(chart).unwrap_or(file)))?;
        }
        for dependency in &dependencies {
            match &dependency.directory {
                Some(source) => self.copy_chart(source, &target.join("charts").join(&dependency.name))?,
                None => self.copy_archive(chart, dependency, &target.join("charts"))?,
            }
        }
        Ok(())
    }

    /// Archives are rarely committed, so an earlier revision may use those of the working tree. One that has our
    /// resources never stands in for another version.
    fn copy_archive(&mut self, chart: &Path, wanted: &Dependency, target: &Path) -> Result<(), String> {
        let (disk, folder) = (Disk::default(), chart.join("charts"));
        let current = chart::dependencies(&disk, chart).into_iter().find(|current| current.name == wanted.name);
        let is_same_range = current.as_ref().is_some_and(|current| current.version == wanted.version);
        let mut archives = Vec::new();
        let working_tree = self.is_earlier.then_some((&disk as &dyn Tree, is_same_range));
        for (tree, is_in_range) in [(self.files.tree, true)].into_iter().chain(working_tree) {
            for file in tree.list(&folder).unwrap_or_default().into_keys() {
                let Some(version) = archive_version(&file, &folder, wanted) else { continue };
                let is_wanted =
                    wanted.exact_version.as_ref().map_or(is_in_range, |exact| exact.trim_start_matches('v') == version);
                archives.push((tree, file, is_wanted));
            }
        }
        let harmless = || archives.iter().find(|(tree, file, _)| !chart::has_our_resources(*tree, file));
        if let Some((tree, file, _)) = archives.iter().find(|(_, _, is_wanted)| *is_wanted).or_else(harmless) {
            return self.scratch.copy(*tree, file, &target.join(paths::file_name(file)));
        }
        let name = format!("{} {}", wanted.name, wanted.exact_version.as_ref().unwrap_or(&wanted.version));
        if let Some((_, other, _)) = archives.first() {
            let (folder, other) = (paths::display(&folder), paths::file_name(other));
            let remedy = if self.is_earlier { "add its archive there too" } else { "run helm dependency update" };
            return Err(format!("it depends on {name}, but {folder} has only {other}; {remedy}"));
        }
        if self.is_earlier && current.is_none() {
            self.gaps.push(format!("the archive of its former dependency {name} is not at hand"));
            let empty = serde_json::json!({"apiVersion": "v2", "name": wanted.name, "version": "0.0.0"});
            self.scratch.write(&target.join(&wanted.name).join(chart::FILE_NAME), empty.to_string().as_bytes())?;
        }
        Ok(())
    }
}

/// The version in the name of a dependency's archive. None for any other file.
fn archive_version(file: &Path, folder: &Path, dependency: &Dependency) -> Option<String> {
    let stem = file.file_stem()?.to_str().filter(|_| extension(file) == "tgz" && paths::parent(file) == folder)?;
    let version = stem.strip_prefix(&dependency.name)?.strip_prefix('-')?.trim_start_matches('v');
    version.starts_with(|first: char| first.is_ascii_digit()).then(|| version.to_owned())
}
