//! Finds the files and directories that a glob matches. An unknown value in it matches any name that it may have.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use globset::GlobBuilder;
use regex::bytes::Regex;

use super::unknown;
use crate::repository::deployers::context::DeployerContext;
use crate::repository::paths;
use crate::repository::tree::disk::is_hidden;

/// Stands for an unknown value while the glob is translated.
const SLOT: &str = "UNKNOWN0VALUE";

/// The name that each mark of an unknown value has matched.
pub type MatchedNames = BTreeMap<String, String>;

/// What an asterisk matches.
#[derive(Clone, Copy, PartialEq)]
pub enum Asterisk {
    OneName,
    /// As in git's pathspecs, it also matches slashes.
    AnyText,
}

pub struct PathPattern<'a> {
    context: &'a DeployerContext<'a>,
    /// The directory that has all matches.
    start: PathBuf,
    /// It has a group for each of `marks`.
    regex: Regex,
    marks: Vec<String>,
}

pub fn is_glob(text: &str) -> bool {
    text.contains(['*', '?', '['])
}

impl<'a> PathPattern<'a> {
    /// None if the glob is invalid, or outside the repository.
    pub fn new(glob: &Path, asterisk: Asterisk, context: &'a DeployerContext<'a>) -> Option<PathPattern<'a>> {
        let top = &context.repository.top;
        let relative = paths::with_slashes(glob.strip_prefix(top).ok()?);
        let mut marks = Vec::new();
        let with_slots = unknown::replace(&relative, |mark| {
            marks.push(mark.to_owned());
            SLOT.to_owned()
        });
        let glob = GlobBuilder::new(&with_slots).literal_separator(asterisk == Asterisk::OneName).build().ok()?;
        let mut pattern = glob.regex().to_owned();
        for mark in &marks {
            pattern = pattern.replacen(SLOT, &format!("({})", unknown::pattern_of(mark)), 1);
        }
        let regex = Regex::new(&pattern).ok()?;
        let mut start = top.clone();
        start.extend(relative.split('/').take_while(|name| !is_glob(name) && !name.contains('{')));
        Some(PathPattern { context, start, regex, marks })
    }

    pub fn files(&self) -> BTreeMap<PathBuf, MatchedNames> {
        self.context.files.files_below(&self.start).iter().filter_map(|file| self.matched(file)).collect()
    }

    /// Argo CD skips hidden directories.
    pub fn directories(&self) -> BTreeMap<PathBuf, MatchedNames> {
        let top = &self.context.repository.top;
        let files = self.context.files.files_below(&self.start);
        let all: BTreeSet<_> = files.iter().flat_map(|file| file.ancestors().skip(1)).collect();
        let visible = all.into_iter().filter(|directory| directory != top && !is_hidden(directory, top));
        visible.filter_map(|directory| self.matched(directory)).collect()
    }

    fn matched(&self, path: &Path) -> Option<(PathBuf, MatchedNames)> {
        let relative = paths::with_slashes(path.strip_prefix(&self.context.repository.top).ok()?);
        let groups = self.regex.captures(relative.as_bytes())?;
        let mut names = MatchedNames::new();
        for (mark, group) in self.marks.iter().zip(groups.iter().skip(1)) {
            let Some(group) = group else { continue };
            let name = String::from_utf8_lossy(group.as_bytes());
            // A value that occurs twice is the same both times.
            if *names.entry(mark.clone()).or_insert_with(|| name.to_string()) != name {
                return None;
            }
        }
        Some((path.to_owned(), names))
    }
}
