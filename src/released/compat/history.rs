//! Verdicts over a subject's history, as released in 0.1.0.

use std::borrow::Borrow;

use crate::api::Level;
use crate::compat::formats::{Parsed, Unreadable};
use crate::compat::model::budget::Budget;
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::verdicts;
use crate::released::findings::Verdict;
use crate::schema::Version;

pub use crate::compat::verdicts::{Answer, Past};

/// The verdicts on a candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Judgement {
    /// The verdict under the requested level.
    pub verdict: Verdict,
    /// The verdict under each level, in the order of [`Level::ALL`].
    pub levels: [Answer; 7],
    /// The remaining work budget, for hints.
    pub effort: Budget,
}

impl Judgement {
    fn of(it: verdicts::Evaluation) -> Judgement {
        Judgement { verdict: Verdict::of(it.verdict), levels: it.levels, effort: it.budget }
    }
}

impl From<&Verdict> for Answer {
    fn from(verdict: &Verdict) -> Answer {
        match verdict {
            Verdict::Compatible => Answer::Compatible,
            Verdict::Incompatible(_) => Answer::Incompatible,
            Verdict::RegistryError(_) => Answer::RegistryError,
            Verdict::Unsupported(_) => Answer::Unknown,
        }
    }
}

/// Evaluates a candidate against the live versions, in any order.
pub fn judge_candidate(
    candidate: &Result<Parsed, Unreadable>,
    history: &[Past],
    level: Level,
    profile: &Profile,
    policy: Policy,
) -> Judgement {
    Judgement::of(verdicts::evaluate_candidate(candidate, history, level, profile, policy))
}

/// Like [`judge_candidate`], with the versions parsed on demand, newest first.
pub fn judge_one_by_one<P: Borrow<Past>>(
    candidate: &Result<Parsed, Unreadable>,
    live: &[Version],
    past: impl Iterator<Item = P>,
    level: Level,
    profile: &Profile,
    policy: Policy,
) -> Judgement {
    Judgement::of(verdicts::evaluate_lazily(candidate, live, past, level, profile, policy))
}

/// Lists the versions that violate a level against their predecessors. `history` is in ascending order.
pub fn judge_history(history: &[Past], level: Level, profile: &Profile, policy: Policy) -> Vec<(Version, Verdict)> {
    verdicts::evaluate_history(history, level, profile, policy)
        .into_iter()
        .map(|(version, verdict)| (version, Verdict::of(verdict)))
        .collect()
}
