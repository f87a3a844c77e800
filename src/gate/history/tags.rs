//! Finds the git tags that match `releases`, and where they stand in history.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::commits::CommitGraph;
use super::tag_names;
use super::tag_names::{family_of, is_release};
use crate::gate::facts::pipeline::IgnoredTag;
use crate::repository::error::CommandError;
use crate::repository::past::ancestry::Ancestry;
use crate::repository::paths;
use crate::repository::project::{MAX_PROJECT_FILE_MIB, Project};
use crate::repository::tree::git;
use crate::repository::tree::git::BlobReader;
use crate::repository::tree::git::remote::Remote;
use crate::repository::tree::unread::UnreadLog;
use crate::schema::encoding::decode_lossy;

#[derive(Default)]
pub struct Tags {
    /// The hash of each tag's commit.
    commits: BTreeMap<String, String>,
    /// The tags that the remote lacks. Empty without a remote.
    unpushed: BTreeSet<String>,
    /// Why tags or commits may be missing, and what to do.
    pub gap: Option<String>,
}

/// A tag that matches the `releases` of some project.
pub struct MatchingTag {
    pub name: String,
    pub hash: String,
    pub place: Place,
    pub is_unpushed: bool,
    /// The files of the projects of which it is a release, each with whether its commit has the key there.
    pub projects: BTreeMap<PathBuf, bool>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// HEAD contains it, at this position of the [`CommitGraph`].
    Merged(usize),
    NotMerged,
    AfterHead,
    PreRelease,
}

pub fn patterns_of(projects: &[Rc<Project>]) -> Vec<String> {
    projects.iter().filter_map(|project| project.releases.clone()).collect()
}

impl Tags {
    /// The tags in the repository that holds `path`.
    pub fn local(path: &Path) -> Result<Tags, CommandError> {
        let listing = git::ask(path, &["show-ref", "--tags", "--dereference"])?.unwrap_or_default();
        Ok(Tags { commits: parse_listing(&listing), ..Tags::default() })
    }

    /// Adds the remote's tags, because a clone need not have them. Fetches the commits of those that match, and
    /// completes a shallow clone.
    pub fn fetch(path: &Path, patterns: &[String], unread: &UnreadLog) -> Tags {
        let Some(top) = unread.answer(git::repository_root(path)) else { return Tags::default() };
        let mut tags = unread.answer(Tags::local(&top)).unwrap_or_default();
        if let Err(error) = tags.add_remote(&top, patterns) {
            tags.gap = Some(format!("the remote's tags cannot be read ({error}); give the job access to it"));
        } else if unread.answer(git::is_shallow(&top)).unwrap_or(true) {
            tags.gap = Some("this clone is shallow; check out the whole history".to_owned());
        }
        tags
    }

    fn add_remote(&mut self, top: &Path, patterns: &[String]) -> Result<(), CommandError> {
        let Some(remote) = Remote::find(top)? else { return Ok(()) };
        let (pushed, remote) = (remote.list()?.tags, remote.name.as_str());
        self.unpushed = self.commits.keys().filter(|tag| !pushed.contains_key(*tag)).cloned().collect();

        let mut blobs = BlobReader::open(top)?;
        let mut absent = Vec::new();
        for (tag, hash) in &pushed {
            let is_wanted = patterns.iter().any(|pattern| is_release(tag, pattern));
            if is_wanted && self.commits.get(tag) != Some(hash) && blobs.read(hash, 0).is_err() {
                absent.push(format!("refs/tags/{tag}"));
            }
        }
        self.commits.extend(pushed);
        // FETCH_HEAD may be the value of `--against-git`.
        let fetch = ["fetch", "--quiet", "--no-write-fetch-head"];
        if git::is_shallow(top)? {
            git::run(top, &[&fetch[..], &["--unshallow", "--", remote]].concat())?;
        }
        if !absent.is_empty() {
            let refs: Vec<_> = absent.iter().map(String::as_str).collect();
            git::run(top, &[&fetch[..], &["--no-tags", "--", remote], &refs].concat())?;
        }
        Ok(())
    }

    pub fn families(&self) -> BTreeSet<String> {
        tag_names::families(self.commits.keys().map(String::as_str))
    }

    pub fn has_release_at(&self, hash: &str, patterns: &[String]) -> bool {
        self.names_at(hash).any(|tag| patterns.iter().any(|pattern| is_release(tag, pattern)))
    }

    fn names_at(&self, hash: &str) -> impl Iterator<Item = &String> {
        self.commits.iter().filter(move |(_, own)| *own == hash).map(|(tag, _)| tag)
    }

    /// The first tag that each pattern seems to miss, although it is meant for it.
    pub fn ignored(&self, projects: &[Rc<Project>], head: &str) -> Vec<IgnoredTag> {
        let patterns = patterns_of(projects);
        let is_ignored =
            |tag: &&String| family_of(tag).is_some() && !patterns.iter().any(|pattern| is_release(tag, pattern));
        let mut tags = Vec::new();
        for (project, pattern) in projects.iter().filter_map(|project| Some((project, project.releases.as_ref()?))) {
            let ignored = if self.commits.keys().all(|tag| !tag_names::matches(tag, pattern)) {
                self.names_at(head).chain(self.commits.keys().rev()).find(is_ignored)
            } else {
                self.names_at(head).find(is_ignored).filter(|_| !self.has_release_at(head, &patterns))
            };
            let Some(first) = ignored else { continue };
            tags.push(IgnoredTag {
                name: first.clone(),
                pattern: pattern.clone(),
                matching_pattern: family_of(first).filter(|family| is_release(first, family)),
                location: project.places().of(crate::repository::project::Place::Releases),
            });
        }
        tags
    }

    /// The merged ones come first, in the order in which they were merged.
    pub fn matching(
        &self,
        projects: &[Rc<Project>],
        ancestry: &Ancestry,
        graph: &CommitGraph,
    ) -> Result<Vec<MatchingTag>, CommandError> {
        let top = &ancestry.top;
        let mut blobs = BlobReader::open(top)?;
        let mut tags = BTreeMap::new();
        for (project, pattern) in projects.iter().filter_map(|project| Some((project, project.releases.as_ref()?))) {
            let files = present_and_former_names(project, top)?;
            for (name, hash) in self.commits.iter().filter(|(name, _)| tag_names::matches(name, pattern)) {
                let position = graph.position(hash);
                // A tag may name a file, and without access to the remote the clone may lack its commit.
                if position.is_none()
                    && is_release(name, pattern)
                    && blobs.read(&format!("{hash}^{{commit}}"), 0).is_err()
                {
                    continue;
                }
                let tag = tags.entry(name).or_insert_with(|| MatchingTag {
                    name: name.clone(),
                    hash: hash.clone(),
                    place: Place::PreRelease,
                    is_unpushed: self.unpushed.contains(name),
                    projects: BTreeMap::new(),
                });
                if is_release(name, pattern) {
                    let text = files.iter().find_map(|file| read_file(&mut blobs, top, hash, file).transpose());
                    tag.projects.insert(project.file.clone(), text.transpose()?.is_some_and(|text| has_key(&text)));
                    tag.place = position.map_or(Place::NotMerged, Place::Merged);
                }
            }
        }
        let mut tags: Vec<_> = tags.into_values().collect();
        mark_descendants(&mut tags, top)?;
        tags.sort_by_key(|tag| tag.place);
        Ok(tags)
    }
}

/// An annotated tag is followed by a line with its commit.
fn parse_listing(listing: &str) -> BTreeMap<String, String> {
    let lines = listing.lines().filter_map(|line| line.split_once("refs/tags/"));
    lines.map(|(hash, name)| (name.trim_end_matches("^{}").to_owned(), hash.trim().to_owned())).collect()
}

fn mark_descendants(tags: &mut [MatchingTag], top: &Path) -> Result<(), CommandError> {
    let outside: Vec<_> = tags.iter().filter(|tag| tag.place == Place::NotMerged).map(|tag| &*tag.hash).collect();
    if outside.is_empty() {
        return Ok(());
    }
    let descendants = git::run(top, &[&["rev-list", "--ancestry-path", "^HEAD"][..], &outside, &["--"]].concat())?;
    let descendants: HashSet<_> = descendants.lines().collect();
    for tag in tags.iter_mut().filter(|tag| tag.place == Place::NotMerged && descendants.contains(&*tag.hash)) {
        tag.place = Place::AfterHead;
    }
    Ok(())
}

/// The paths of a project's file in git. Empty if it lies outside the repository.
fn present_and_former_names(project: &Project, top: &Path) -> Result<Vec<String>, CommandError> {
    let Ok(file) = project.file.strip_prefix(top) else { return Ok(Vec::new()) };
    let file = paths::with_slashes(file);
    let log = git::run(top, &["log", "--follow", "--format=", "--name-only", "-z", "--", &file])?;
    let former: BTreeSet<_> = log.split_terminator('\0').filter(|name| *name != file).map(str::to_owned).collect();
    Ok([file].into_iter().chain(former).collect())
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
    let text = decode_lossy(project_file).replace(['"', '\'', ' '], "");
    let lines = text.split(['\n', '\r']).filter_map(|line| line.split('#').next());
    lines.flat_map(|line| line.split(['{', ','])).any(|entry| entry.starts_with("releases:"))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::schema::encoding::without_mark;

    #[rstest]
    #[case::windows("\u{feff}releases: v*\r\n", true)]
    #[case::json(r#"{"include": [], "releases": "v*"}"#, true)]
    #[case::comment("# releases: v*", false)]
    #[case::value("include: [releases]", false)]
    fn key_is_found_in_any_layout(#[case] text: &str, #[case] expected: bool) {
        assert_eq!(has_key(text.as_bytes()), expected);
        let utf16: Vec<_> =
            [0xfeff].into_iter().chain(without_mark(text).encode_utf16()).flat_map(u16::to_le_bytes).collect();
        assert_eq!(has_key(&utf16), expected);
    }
}
