//! The state of every release in one registry, as plain data, and the messages about the missing ones. Pure.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::Serialize;

use crate::compat::diff::listed;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::render;
use crate::findings::sentence;

/// Why a text of a release is not registered.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum Omission {
    #[error("somebody has deleted it from the registry")]
    Deleted,
    #[error("it is rejected ({0})")]
    Rejected(Rejection),
    #[error("its text of the shared type {0:?} is not registered")]
    SharedType(String),
    #[error("the present text would not pass after it")]
    BlocksHead,
    #[error("{0} would not pass after it")]
    BlocksRelease(String),
    #[error("the present text is registered already, and must stay the latest version")]
    HeadIsLive,
    #[error("the registry is past it already")]
    Superseded,
    #[error("no file has its subject {0:?} any more")]
    NoSubject(String),
    #[error("it is from before the key \"releases\", and the registry has no earlier text from git")]
    BeforeKey,
    #[error("only the newest 100 texts of a subject are registered")]
    TooOld,
    #[error("the history of today's file does not lead to it")]
    NotInHistory,
    #[error("{0} is invalid there")]
    Invalid(String),
    #[error("this account may not read its subject")]
    Denied,
    #[error("it is not merged")]
    NotMerged,
    #[error("only this clone has the tag")]
    Unpushed,
    #[error("apply leaves this Schema as it is")]
    LeftAlone,
    /// The run fails, and says why.
    #[error("this run does not write it")]
    Unwritten,
}

/// Why the registry would reject a text. Releases whose rejections read alike are listed together.
#[derive(Clone, Debug)]
pub struct Rejection(pub Sentence);

impl std::fmt::Display for Rejection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&render::for_resource(&self.0))
    }
}

impl PartialEq for Rejection {
    fn eq(&self, other: &Rejection) -> bool {
        self.to_string() == other.to_string()
    }
}

/// A text that a release lacks.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct MissingText {
    /// None for a file that cannot be read.
    pub subject: Option<String>,
    #[serde(serialize_with = "as_text")]
    pub reason: Omission,
    /// Whether a later commit has returned to a text from before it.
    #[serde(skip)]
    pub is_undone: bool,
    /// The file of its project.
    #[serde(skip)]
    pub project: PathBuf,
}

fn as_text<S: serde::Serializer>(reason: &Omission, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(reason)
}

#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum State {
    Registered,
    Planned,
    AfterHead,
    PreRelease,
    Missing,
}

#[derive(Clone, Debug, Serialize)]
pub struct Row {
    pub tag: String,
    pub commit: String,
    pub state: State,
    /// The version of each text that the registry has, by subject.
    pub versions: BTreeMap<String, i64>,
    pub missing: Vec<MissingText>,
    /// Whether this run answers for it: it is HEAD's tag, or has come since the last applied commit.
    #[serde(skip)]
    pub is_new: bool,
    #[serde(skip)]
    pub is_at_head: bool,
}

/// The merged releases come first, oldest first.
#[derive(Clone, Default, Serialize)]
pub struct ReleaseTable(pub Vec<Row>);

/// The new releases that lack a text of one subject for one reason.
pub struct Skipped<'a> {
    pub text: &'a MissingText,
    tags: Vec<String>,
    is_at_head: bool,
}

pub fn name_of(tags: &[String]) -> String {
    format!("{} {}", if tags.len() == 1 { "release" } else { "releases" }, listed(tags))
}

impl Row {
    fn lost_texts(&self) -> impl Iterator<Item = &MissingText> {
        self.missing.iter().filter(|text| text.reason != Omission::Unwritten)
    }
}

impl ReleaseTable {
    pub fn skipped(&self) -> Vec<Skipped<'_>> {
        let mut all: Vec<Skipped<'_>> = Vec::new();
        for row in self.0.iter().filter(|row| row.is_new) {
            for text in row.lost_texts() {
                match all.iter_mut().find(|known| known.text == text && known.is_at_head == row.is_at_head) {
                    Some(known) => known.tags.push(row.tag.clone()),
                    None => all.push(Skipped { text, tags: vec![row.tag.clone()], is_at_head: row.is_at_head }),
                }
            }
        }
        all
    }

    /// Names the missing releases that get no warning.
    pub fn notes(&self) -> Vec<String> {
        let tags_where = |is_wanted: &dyn Fn(&Row) -> bool| -> Vec<_> {
            self.0.iter().rev().filter(|row| is_wanted(row)).map(|row| row.tag.clone()).collect()
        };
        let old = tags_where(&|row| !row.is_new && row.lost_texts().next().is_some());
        let waiting = tags_where(&|row| row.state == State::Missing && row.lost_texts().next().is_none());
        let mut notes = Vec::new();
        if !old.is_empty() {
            let noun = if old.len() == 1 { "release" } else { "releases" };
            let (count, tags) = (old.len(), listed(&old));
            notes.push(format!("the registry lacks {count} older or unmerged {noun}: {tags}; --verbose says why"));
        }
        if !waiting.is_empty() {
            notes.push(format!("the registry lacks {} until a run succeeds", name_of(&waiting)));
        }
        notes
    }

    /// A line for each release. That of a registered one has the versions in which it differs from the one before.
    pub fn lines(&self) -> Vec<String> {
        let mut previous = &BTreeMap::new();
        let mut lines = Vec::new();
        for row in &self.0 {
            let state = match row.state {
                State::Registered if row.versions.is_empty() => "it has no schema in these paths".to_owned(),
                State::Registered => {
                    let new = row.versions.iter().filter(|(subject, version)| previous.get(*subject) != Some(*version));
                    let new: Vec<_> = new.map(|(subject, version)| format!("{subject} version {version}")).collect();
                    previous = &row.versions;
                    if new.is_empty() { "registered".to_owned() } else { format!("registered: {}", listed(&new)) }
                }
                State::Planned => "will be registered".to_owned(),
                State::AfterHead => "comes after HEAD".to_owned(),
                State::PreRelease => "a pre-release".to_owned(),
                State::Missing => {
                    let describe = |MissingText { subject, reason, .. }: &MissingText| match subject {
                        Some(subject) => format!("{subject} ({reason})"),
                        None => reason.to_string(),
                    };
                    format!("missing: {}", listed(&row.missing.iter().map(describe).collect::<Vec<_>>()))
                }
            };
            lines.push(format!("release {}: {state}", row.tag));
        }
        lines
    }
}

impl Skipped<'_> {
    /// `stops_run` says whether `--fail-on` selects the warning, so that nothing is lost yet.
    pub fn message(&self, which: &str, stops_run: bool) -> Sentence {
        const MOVE: &str = "move its producers to a later release";
        const WITHDRAW: &str = "if it was never published, delete its tag";
        const GO_ON: &str = "run once without --fail-on ReleaseSkipped";
        let MissingText { reason, is_undone, .. } = self.text;
        let cause = match reason {
            Omission::HeadIsLive if *is_undone => "the present text is registered already".into(),
            Omission::Rejected(Rejection(why)) => sentence!("it is rejected ({why})", why),
            reason => reason.to_sentence(),
        };
        let reverted = if *is_undone { "it was reverted, and " } else { "" };
        let remedy = match reason {
            _ if *is_undone => format!("{WITHDRAW}; otherwise {MOVE}"),
            Omission::HeadIsLive if stops_run => format!("the file's next edit will register it; to go on, {GO_ON}"),
            Omission::HeadIsLive => "the file's next edit will register it".to_owned(),
            _ if self.is_at_head => "do not publish it, and tag the newest commit instead".to_owned(),
            _ if !stops_run => MOVE.to_owned(),
            Omission::NoSubject(_)
            | Omission::SharedType(_)
            | Omission::BeforeKey
            | Omission::TooOld
            | Omission::NotInHistory => {
                format!("{WITHDRAW}; otherwise apply that tag first, or if it is rejected, {GO_ON}")
            }
            Omission::BlocksHead => {
                format!("{WITHDRAW}; otherwise apply that tag first and make the present text fit it, or {GO_ON}")
            }
            _ => format!("{WITHDRAW}; otherwise {MOVE}, and {GO_ON}"),
        };
        sentence!("{which} of {} is left out, because {reverted}{cause}; {remedy}", name_of(&self.tags), cause)
    }
}
