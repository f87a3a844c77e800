//! Keeps what becomes of each text of each tag, and makes the table of the releases from that. No IO.

use std::collections::{BTreeMap, HashSet};

use super::steps::StepId;
use super::texts::{Found, ReleasedText, ReleasedTexts};
use super::timeline::Release;
use crate::gate::history::tags::{MatchingTag, Place};
use crate::gate::release_table::{MissingText, Omission, ReleaseTable, Row, State};
use crate::reconcile::ObjectKey;

/// The write that is to register a text.
#[derive(Clone)]
pub enum Write {
    Step(StepId),
    /// That of a Schema's present text.
    Head(ObjectKey),
}

#[derive(Clone)]
pub enum Outcome {
    Registered(i64),
    Planned(Write),
    Missing { reason: Omission, is_undone: bool },
}

pub struct Ledger {
    pub tags: Vec<MatchingTag>,
    pub texts: ReleasedTexts,
    /// By text.
    pub outcomes: Vec<Outcome>,
    /// By tag: whether this run answers for it.
    pub is_new: Vec<bool>,
    /// The hash of HEAD.
    head: String,
}

impl Outcome {
    pub fn missing(reason: Omission) -> Outcome {
        Outcome::Missing { reason, is_undone: false }
    }
}

impl Ledger {
    /// Until a plan says more, a text that the registry lacks has come too late, and only HEAD's tags are new.
    pub fn new(tags: Vec<MatchingTag>, texts: ReleasedTexts, head: &str, has_file: impl Fn(&str) -> bool) -> Ledger {
        let outcome_of = |ReleasedText { subject, found, .. }: &ReleasedText| match found {
            Found::Version(version) => Outcome::Registered(*version),
            Found::Invalid => Outcome::missing(Omission::Invalid("the file".to_owned())),
            Found::Denied => Outcome::missing(Omission::Denied),
            Found::Absent if has_file(subject) => Outcome::missing(Omission::Superseded),
            Found::Absent => Outcome::missing(Omission::NoSubject(subject.clone())),
        };
        let outcomes = texts.all.iter().map(outcome_of).collect();
        let is_new = tags.iter().map(|tag| tag.hash == head && !tag.is_unpushed).collect();
        Ledger { tags, texts, outcomes, is_new, head: head.to_owned() }
    }

    /// The texts that a tag has in the projects of which it is a release, each with its position.
    pub fn texts_of<'a>(&'a self, tag: &'a MatchingTag) -> impl Iterator<Item = (usize, &'a ReleasedText)> {
        let positions = self.texts.by_commit.get(&tag.hash).into_iter().flat_map(|commit| &commit.texts);
        positions.map(|at| (*at, &self.texts.all[*at])).filter(|(_, text)| tag.projects.contains_key(&text.project))
    }

    /// The releases that may be written, for each subject of their commits.
    pub fn releases_by_subject(&self, is_wanted: impl Fn(&str) -> bool) -> BTreeMap<&str, Vec<Release>> {
        let mut releases = BTreeMap::<_, Vec<_>>::new();
        for tag in self.tags.iter().filter(|tag| !tag.is_unpushed) {
            let Place::Merged(position) = tag.place else { continue };
            for (_, text) in
                self.texts_of(tag).filter(|(_, text)| text.found != Found::Invalid && is_wanted(&text.subject))
            {
                let has_key = tag.projects[&text.project];
                let release = Release { tag: tag.name.clone(), hash: tag.hash.clone(), position, has_key };
                releases.entry(&*text.subject).or_default().push(release);
            }
        }
        releases
    }

    /// Ends the plan. `version_of` returns what a write has registered, if it has happened.
    pub fn record_writes(&mut self, version_of: impl Fn(&Write) -> Option<i64>) {
        for outcome in &mut self.outcomes {
            if let Outcome::Planned(write) = outcome {
                *outcome = version_of(write).map_or(Outcome::missing(Omission::Unwritten), Outcome::Registered);
            }
        }
    }

    pub fn table(&self) -> ReleaseTable {
        ReleaseTable(self.tags.iter().zip(&self.is_new).map(|(tag, is_new)| self.row(tag, *is_new)).collect())
    }

    fn lies_between_equal_releases(&self, tag: &MatchingTag) -> bool {
        let merged = || self.tags.iter().filter(|other| matches!(other.place, Place::Merged(_)));
        let texts_at = |other: &MatchingTag| self.texts.by_commit.get(&other.hash).map(|commit| &commit.texts);
        let earlier: HashSet<_> = merged().filter(|other| other.place < tag.place).map(texts_at).collect();
        merged().any(|other| other.place > tag.place && earlier.contains(&texts_at(other)))
    }

    fn row(&self, tag: &MatchingTag, is_new: bool) -> Row {
        let mut row = Row {
            tag: tag.name.clone(),
            commit: tag.hash.clone(),
            state: State::Registered,
            versions: BTreeMap::new(),
            missing: Vec::new(),
            is_new,
            is_at_head: tag.hash == self.head,
        };
        let of_tag = match tag.place {
            Place::PreRelease => return Row { state: State::PreRelease, ..row },
            Place::AfterHead => return Row { state: State::AfterHead, ..row },
            Place::NotMerged => Some(Omission::NotMerged),
            Place::Merged(_) => tag.is_unpushed.then_some(Omission::Unpushed),
        };
        for (position, text) in self.texts_of(tag) {
            let subject = text.subject.clone();
            match &self.outcomes[position] {
                Outcome::Registered(version) => drop(row.versions.insert(subject, *version)),
                Outcome::Planned(_) => row.state = State::Planned,
                Outcome::Missing { reason, is_undone } => {
                    let reason = of_tag.as_ref().filter(|_| *reason != Omission::Unwritten).unwrap_or(reason).clone();
                    let project = text.project.clone();
                    row.missing.push(MissingText { subject: Some(subject), reason, is_undone: *is_undone, project });
                }
            }
        }
        let mut unreadable = self.texts.by_commit.get(&tag.hash).into_iter().flat_map(|commit| &commit.unreadable);
        let own = unreadable.find_map(|(project, name)| {
            Some((tag.projects.keys().find(|own| project.as_ref().is_none_or(|project| project == *own))?, name))
        });
        if let Some((project, name)) = own {
            let reason = Omission::Invalid(name.clone());
            row.missing.push(MissingText { subject: None, reason, is_undone: false, project: project.clone() });
        }
        // A revert of the whole release also undoes the files that it has added or broken.
        let is_undone = row.missing.iter().any(|text| text.is_undone);
        for text in &mut row.missing {
            text.is_undone |= match text.reason {
                Omission::NoSubject(_) => is_undone,
                Omission::Invalid(_) => is_undone || self.lies_between_equal_releases(tag),
                _ => false,
            };
        }
        if !row.missing.is_empty() {
            row.state = State::Missing;
        }
        row
    }
}
