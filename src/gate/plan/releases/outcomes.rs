//! Says for each released text that the registry lacks which write registers it, or why none does. No IO.

use std::collections::{BTreeSet, HashMap};

use super::ledger::{Ledger, Outcome, Write};
use super::order::HEAD;
use super::search::{StepResults, rejection};
use super::steps::StepId;
use super::texts::{Found, ReleasedText};
use super::timeline::Timeline;
use crate::gate::history::commits::CommitGraph;
use crate::gate::history::tags::{MatchingTag, Place};
use crate::gate::plan::planning::prediction_of;
use crate::gate::release_table::Omission;
use crate::reconcile::interface::{ExpectedAction, Planned};
use crate::repository::past::revision::{PlacedSchema, is_new_version};

/// What the plan does with each subject.
pub struct SubjectPlans<'a> {
    pub schemas: &'a [&'a PlacedSchema],
    pub planned: &'a Planned,
    pub timelines: &'a [Timeline<'a>],
    pub steps: &'a StepResults,
    pub graph: &'a CommitGraph,
}

impl SubjectPlans<'_> {
    /// Returns the tags that only this clone has, and whose texts the plan would pass over.
    pub fn record_in(&self, ledger: &mut Ledger) -> BTreeSet<String> {
        let heads: HashMap<_, _> = self.schemas.iter().map(|placed| (&placed.subject, *placed)).collect();
        let timelines: HashMap<_, _> = self.timelines.iter().map(|timeline| &timeline.head.subject).zip(0..).collect();
        let mut outcomes = HashMap::new();
        let mut passed_over = BTreeSet::new();
        // The newest pushed release of a text decides, and an unmerged one only if there is no other.
        let mut tags: Vec<_> = ledger.tags.iter().rev().collect();
        tags.sort_by_key(|tag| (tag.place == Place::NotMerged, tag.is_unpushed));
        for tag in tags {
            for (position, text) in ledger.texts_of(tag).filter(|(_, text)| text.found == Found::Absent) {
                let Some(head) = heads.get(&text.subject).filter(|_| !outcomes.contains_key(&position)) else {
                    continue;
                };
                let outcome = self.outcome_of(text, tag, head, timelines.get(&text.subject).copied());
                if matches!(outcome, Outcome::Missing { reason: Omission::Unpushed, .. }) {
                    passed_over.insert(tag.name.clone());
                }
                outcomes.insert(position, outcome);
            }
        }
        outcomes.into_iter().for_each(|(position, outcome)| ledger.outcomes[position] = outcome);
        passed_over
    }

    fn outcome_of(
        &self,
        text: &ReleasedText,
        tag: &MatchingTag,
        head: &PlacedSchema,
        timeline: Option<usize>,
    ) -> Outcome {
        let number = timeline.zip(text.snapshot.as_ref()).and_then(|(at, text)| self.timelines[at].number_of(text));
        let is_present_text = number == Some(HEAD)
            || text.snapshot.as_ref().zip(head.snapshot()).is_some_and(|(old, new)| !is_new_version(old, &new));
        match prediction_of(self.planned, &head.resource.key).map(|prediction| prediction.expected) {
            Some(ExpectedAction::Create | ExpectedAction::Update) if is_present_text => {
                return Outcome::Planned(Write::Head(head.resource.key.clone()));
            }
            Some(ExpectedAction::Unchanged) if is_present_text => {
                // It may be waiting for a shared type that is rejected.
                let mut all = self.planned.predictions.values();
                let is_stopped = all.any(|other| rejection(other).is_some());
                return Outcome::missing(if is_stopped { Omission::Unwritten } else { Omission::LeftAlone });
            }
            Some(ExpectedAction::Create | ExpectedAction::Update | ExpectedAction::Unchanged) => {}
            // The Schema's own error stops the run.
            _ => return Outcome::missing(Omission::Unwritten),
        }

        let Some(index) = timeline else { return Outcome::missing(Omission::Superseded) };
        let history = &self.timelines[index].history;
        let id = number.map(|text| StepId { timeline: index, text });
        let reason = match (id.and_then(|id| self.steps.get_key_value(&id)), tag.place) {
            (Some((id, None)), _) => return Outcome::Planned(Write::Step(*id)),
            (Some((_, Some(reason))), _) => reason.clone(),
            (None, Place::Merged(position)) if history.is_superseded(position, self.graph) => Omission::Superseded,
            (None, Place::Merged(_)) if history.live.contains(&HEAD) => Omission::HeadIsLive,
            (None, Place::Merged(_)) if !tag.projects[&text.project] && history.latest.is_none() => Omission::BeforeKey,
            (None, Place::Merged(_)) if tag.is_unpushed => Omission::Unpushed,
            (None, Place::Merged(_)) if number.is_some() => Omission::TooOld,
            (None, Place::Merged(_)) => Omission::NotInHistory,
            (None, _) => Omission::NotMerged,
        };
        Outcome::Missing { reason, is_undone: history.is_release_undone(&tag.name, self.graph) }
    }
}
