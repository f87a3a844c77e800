//! Finds the git tags that are releases of a project.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use wildmatch::WildMatch;

use super::commits::CommitGraph;
use crate::repository::error::CommandError;
use crate::repository::paths;
use crate::repository::project::{MAX_PROJECT_FILE_MIB, Project};
use crate::repository::tree::git::{self, BlobReader};

#[derive(Default)]
pub struct Tags {
    /// The hash of each tag's commit.
    commits: BTreeMap<String, String>,
    /// Why tags or commits may be missing, and what to do.
    pub gap: Option<String>,
}

#[derive(Clone)]
pub struct Release {
    pub tag: String,
    pub hash: String,
    pub position: usize,
}

impl Tags {
    /// The tags in the repository that holds `path`.
    pub fn local(path: &Path) -> Tags {
        let mut tags = Tags::default();
        // This fails if there is no tag.
        tags.add(&git::run(path, &["show-ref", "--tags", "--dereference"]).unwrap_or_default());
        tags
    }

    /// Adds the remote's tags, because a clone need not have them, and completes a shallow clone.
    pub fn fetch(path: &Path) -> Tags {
        let Ok(top) = git::repository_root(path) else { return Tags::default() };
        let mut tags = Tags::local(&top);
        if let Err(error) = tags.add_remote(&top) {
            tags.gap = Some(format!("the remote's tags cannot be read ({error}); give the job access to it"));
        } else if git::is_shallow(&top) {
            tags.gap = Some("this clone is shallow; check out the whole history".to_owned());
        }
        tags
    }

    fn add_remote(&mut self, top: &Path) -> Result<(), CommandError> {
        let remotes = git::run(top, &["remote"])?;
        let Some(remote) = remotes.lines().min_by_key(|name| *name != "origin") else { return Ok(()) };
        self.add(&git::run(top, &["ls-remote", "--tags", "--", remote])?);
        if git::is_shallow(top) {
            git::run(top, &["fetch", "--quiet", "--unshallow", "--", remote])?;
        }
        Ok(())
    }

    /// An annotated tag is followed by a line with its commit.
    fn add(&mut self, listing: &str) {
        for (hash, name) in listing.lines().filter_map(|line| line.split_once("refs/tags/")) {
            self.commits.insert(name.trim_end_matches("^{}").to_owned(), hash.trim().to_owned());
        }
    }

    /// A value for `releases`, if some tags are version numbers.
    pub fn suggested_pattern(&self) -> Option<&'static str> {
        let is_number = |name: &str| name.contains('.') && name.split('.').all(|part| part.parse::<u64>().is_ok());
        if self.commits.keys().any(|name| name.strip_prefix('v').is_some_and(is_number)) {
            return Some("v*");
        }
        self.commits.keys().any(|name| is_number(name)).then_some("*.*")
    }

    /// The matching tags that HEAD contains and whose commit has the key, in the order in which they were merged.
    pub fn releases(&self, project: &Project, top: &Path, graph: &CommitGraph) -> Result<Vec<Release>, CommandError> {
        let (Some(pattern), Ok(file)) = (&project.releases, project.file.strip_prefix(top)) else {
            return Ok(Vec::new());
        };
        let file = paths::with_slashes(file);
        let former_names = git::run(top, &["log", "--follow", "--format=", "--name-only", "-z", "--", &file])?;
        let mut former_names = BTreeSet::from_iter(former_names.split_terminator('\0'));
        former_names.remove(file.as_str());
        let mut blobs = BlobReader::open(top)?;

        let mut releases = Vec::new();
        for (tag, hash) in self.commits.iter().filter(|(tag, _)| is_release(tag, pattern)) {
            let Some(position) = graph.position(hash) else { continue };
            let mut names = [file.as_str()].into_iter().chain(former_names.iter().copied());
            let text = names.find_map(|name| read_file(&mut blobs, top, hash, name).transpose()).transpose()?;
            if text.is_some_and(|text| has_key(&text)) {
                releases.push(Release { tag: tag.clone(), hash: hash.clone(), position });
            }
        }
        releases.sort_by_key(|release| release.position);
        Ok(releases)
    }
}

/// None if the commit has no such file. A partial clone may fail to fetch one that it has.
fn read_file(blobs: &mut BlobReader, top: &Path, commit: &str, name: &str) -> Result<Option<Vec<u8>>, CommandError> {
    match blobs.read(&format!("{commit}:{name}"), MAX_PROJECT_FILE_MIB << 20) {
        Ok(text) => Ok(Some(text)),
        Err(_) if git::run(top, &["ls-tree", commit, "--", name])?.is_empty() => Ok(None),
        Err(_) => Err(CommandError::Git(format!("cannot read {name} in commit {commit:.8}; clone without --filter"))),
    }
}

/// This does not parse the file, so that a typo in another key, or its encoding, hides no release.
fn has_key(project_file: &[u8]) -> bool {
    let text = String::from_utf8_lossy(project_file).replace(['\0', '\u{feff}', '\u{fffd}', '"', '\'', ' '], "");
    let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
    lines.flat_map(|line| line.split(['{', ','])).any(|entry| entry.starts_with("releases:"))
}

fn is_release(tag: &str, pattern: &str) -> bool {
    let is_pre_release = tag.split_once('.').is_some_and(|(_, after_major)| after_major.contains('-'));
    let wants_pre_releases = pattern.split_once(['*', '?', '.']).is_some_and(|(_prefix, rest)| rest.contains('-'));
    WildMatch::new(pattern).matches(tag) && (!is_pre_release || wants_pre_releases)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case("v1.2.0", "v*", true)]
    #[case("latest", "v*", false)]
    #[case("v2.0.0-rc1", "v*", false)]
    #[case("v2.0.0-rc1", "v*-rc*", true)]
    #[case("schemas-v2.0.0-rc1", "schemas-v*", false)]
    #[case("v2027-01-03", "v*", true)]
    fn pre_release_needs_a_pattern_with_a_dash(#[case] tag: &str, #[case] pattern: &str, #[case] expected: bool) {
        assert_eq!(is_release(tag, pattern), expected);
    }

    #[rstest]
    #[case::windows("\u{feff}releases: v*\r\n", true)]
    #[case::json(r#"{"include": [], "releases": "v*"}"#, true)]
    #[case::comment("# releases: v*", false)]
    #[case::value("include: [releases]", false)]
    fn key_is_found_in_any_layout(#[case] text: &str, #[case] expected: bool) {
        assert_eq!(has_key(text.as_bytes()), expected);
    }
}
