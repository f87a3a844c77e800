//! Decides which earlier texts a subject should get before HEAD's, and in which order. Pure.
//!
//! Texts are numbered, and commits are positions in a [`CommitGraph`].

use std::collections::HashSet;

use crate::gate::history::commits::CommitGraph;

/// The number of the working tree's text.
pub const HEAD: usize = 0;
const MAX_TEXTS: usize = 100;

/// A text, and the commit that introduced it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Edit {
    pub commit: usize,
    pub text: usize,
}

#[derive(Default)]
pub struct SubjectHistory {
    /// Along the first parents, oldest first.
    pub main_line: Vec<Edit>,
    /// The edits that a tag has.
    pub released: Vec<(Edit, String)>,
    /// The tags whose commits lack the key `releases`.
    pub before_key: HashSet<String>,
    /// An override names two texts. They are needed to get past it, even if no tag has them.
    pub around_overrides: Vec<Edit>,
    pub live: HashSet<usize>,
    /// The text of the latest version, if git has it.
    pub latest: Option<usize>,
    pub has_versions: bool,
}

#[derive(Debug)]
pub struct Candidate {
    pub text: usize,
    /// Empty if only an override needs it.
    pub tags: Vec<String>,
    pub role: Role,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Role {
    /// Its commit contains the text before it.
    Successor,
    /// It lacks the changes of the text before it, as a hotfix does. So it must not help a later text to pass.
    Parallel,
    /// It was undone later, or is from before the key `releases`. It must neither help nor hinder a later text.
    Optional,
}

impl Candidate {
    pub fn head() -> Candidate {
        Candidate { text: HEAD, tags: Vec::new(), role: Role::Successor }
    }
}

impl SubjectHistory {
    pub fn first_commit(&self, text: usize) -> Option<usize> {
        let edits = self.main_line.iter().chain(self.released.iter().map(|(edit, _)| edit));
        edits.filter(|edit| edit.text == text).map(|edit| edit.commit).min()
    }

    /// Whether the registry has a text that came with or after this commit.
    pub fn is_superseded(&self, commit: usize, graph: &CommitGraph) -> bool {
        self.live.iter().filter_map(|text| self.first_commit(*text)).any(|live| graph.contains(live, commit))
    }

    /// Whether a later commit has returned to a text from before this one, and none has brought it back.
    fn is_undone(&self, edit: Edit, graph: &CommitGraph) -> bool {
        let mut line = self.main_line.clone();
        if line.iter().all(|own| own.text != edit.text) {
            // Only a merged branch has it.
            line.extend(self.released.iter().map(|(edit, _)| *edit));
            line.retain(|own| graph.contains(own.commit, edit.commit) || graph.contains(edit.commit, own.commit));
            line.sort_by_key(|own| own.commit);
        }
        let texts: Vec<_> = line.iter().map(|own| own.text).chain([HEAD]).collect();
        let before: HashSet<_> = texts.iter().take_while(|text| **text != edit.text).collect();
        texts.iter().rev().take_while(|text| **text != edit.text).any(|text| before.contains(text))
    }

    pub fn is_release_undone(&self, tag: &str, graph: &CommitGraph) -> bool {
        self.released.iter().any(|(edit, own)| own == tag && self.is_undone(*edit, graph))
    }

    pub fn candidates(&self, graph: &CommitGraph) -> Vec<Candidate> {
        if self.live.contains(&HEAD) {
            return Vec::new();
        }
        let mut edits: Vec<_> = self.released.iter().map(|(edit, _)| *edit).collect();
        // Without a known version, the subject starts at its first release.
        let start = if self.live.is_empty() { edits.iter().map(|edit| edit.commit).min() } else { Some(0) };
        edits.extend(self.around_overrides.iter().filter(|edit| start.is_some_and(|start| edit.commit >= start)));
        edits.sort_by_key(|edit| edit.commit);
        let mut seen: HashSet<_> = self.live.iter().copied().chain([HEAD]).collect();
        edits.retain(|edit| !self.is_superseded(edit.commit, graph) && seen.insert(edit.text));
        edits.drain(..edits.len().saturating_sub(MAX_TEXTS));

        let mut previous = self.latest.and_then(|text| self.first_commit(text));
        let mut candidates = Vec::new();
        for edit in edits {
            let tags = self.released.iter().filter(|(own, _)| own.text == edit.text).map(|(_, tag)| tag.clone());
            let tags: Vec<_> = tags.collect();
            let is_before_key = tags.iter().all(|tag| self.before_key.contains(tag))
                && self.around_overrides.iter().all(|needed| needed.text != edit.text);
            let role = if is_before_key || self.is_undone(edit, graph) {
                Role::Optional
            } else if previous.map_or(!self.has_versions, |previous| graph.contains(edit.commit, previous)) {
                previous = Some(edit.commit);
                Role::Successor
            } else {
                Role::Parallel
            };
            candidates.push(Candidate { text: edit.text, tags, role });
        }
        candidates
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Commit 3 is a hotfix of commit 0, and commit 4 merges it.
    const GRAPH: &str = "5 4\n4 2 3\n3 0\n2 1\n1 0\n0";

    /// `commits` has the text of each commit, or `.` if it has no edit. Below it, `t` is a tag and `o` is needed by an
    /// override. `live` ends with the latest version, where `?` is not in git. In the result, `|` is parallel and `<` undone.
    #[rstest::rstest]
    #[case::jump("123.40", "ttt.tt", "1", "234")]
    #[case::untagged("123.40", "t.t..t", "1", "3")]
    #[case::empty_registry("123.40", "ttt.tt", "", "1234")]
    #[case::never_an_older_text("123.40", "ttt.tt", "13", "4")]
    #[case::after_an_untagged_version("123.40", "tt..tt", "3", "4")]
    #[case::head_is_live("123.40", "ttt.tt", "10", "")]
    #[case::reverted("121.40", "tt..tt", "1", "2<4")]
    #[case::revert_is_undone("121.20", "tt...t", "", "12")]
    #[case::hotfix("123450", "tttttt", "1", "234|5")]
    #[case::hotfix_was_applied("123450", "tttttt", "14", "2|3|5")]
    #[case::unknown_version("123.40", "ttt.tt", "2?", "3|4|")]
    #[case::override_between_tags("123.40", "too..t", "1", "23")]
    #[case::override_before_the_first_tag("123.40", "oot..t", "", "3")]
    fn texts_after_the_latest_version_are_taken_in_order(
        #[case] commits: &str,
        #[case] marks: &str,
        #[case] live: &str,
        #[case] expected: &str,
    ) {
        let graph = CommitGraph::parse(GRAPH);
        let number = |text: char| text.to_digit(10).map(|digit| digit as usize);
        let mut history = SubjectHistory {
            live: live.chars().filter_map(number).collect(),
            latest: live.chars().last().and_then(number),
            has_versions: !live.is_empty(),
            ..SubjectHistory::default()
        };
        for (commit, (text, mark)) in commits.chars().zip(marks.chars()).enumerate() {
            let Some(edit) = number(text).map(|text| Edit { commit, text }) else { continue };
            history.main_line.extend(graph.is_first_parent(commit).then_some(edit));
            history.released.extend((mark == 't').then(|| (edit, String::new())));
            history.around_overrides.extend((mark == 'o').then_some(edit));
        }
        let show = |Candidate { text, role, .. }| match role {
            Role::Successor => text.to_string(),
            Role::Parallel => format!("{text}|"),
            Role::Optional => format!("{text}<"),
        };
        assert_eq!(history.candidates(&graph).into_iter().map(show).collect::<String>(), expected);
    }
}
