//! Collects the losses of a candidate, against the newest version and against the earlier ones.
//!
//! A search that a limit ends is a loss itself, `Code::LossesUnknown`.

use std::cell::Cell;
use std::collections::HashSet;

use super::{Request, is_beyond_limits};
use crate::compat::advice::{self, Advised, Change, Found, Loss};
use crate::compat::consumer::{self, Problem};
use crate::compat::formats::{Parsed, Unreadable};
use crate::compat::hint::model::Candidate;
use crate::compat::model::direction::Direction;
use crate::compat::model::levels::{Verdict, directions};
use crate::compat::model::profile::{Profile, TOLERANT_PROFILE};
use crate::schema::{CanonicalForm, Reading, Version};

/// The limit on the bytes of the versions before the newest that one search reads. It holds one of them at a time.
const MAX_SEARCHED_BYTES: usize = 64 << 20;

impl Request<'_> {
    /// The losses and the questions. A stored text writes no version, and has none.
    pub(super) fn losses(
        &self,
        schema: &Result<Parsed, Unreadable>,
        advised: &Advised,
        verdict: &Verdict,
    ) -> (Vec<Loss>, Vec<Loss>) {
        let level = self.terms.level;
        if self.reading == Reading::Stored {
            return Default::default();
        }
        let mut all = Loss::of_all(&advised.advice, level);
        let mut lines = HashSet::new();
        all.retain(|loss| lines.insert((loss.code, loss.path.clone())));
        let searches_older = level.is_transitive() && !matches!(verdict, Verdict::Incompatible(_));
        if advised.is_cut || (searches_older && self.add_older_losses(schema, &mut all)) {
            all.extend(self.losses_unknown());
        }
        let lost: HashSet<_> = all.iter().flat_map(Loss::fields).collect();
        let mut questions = Loss::of_all(&advised.questions, level);
        questions.retain(|question| !question.fields().iter().any(|field| lost.contains(field)));
        (all, questions)
    }

    /// None under NONE.
    pub(crate) fn losses_unknown(&self) -> Option<Loss> {
        Loss::of(&advice::losses_unknown(&self.content()), self.terms.level)
    }

    /// Identifies the candidate, whatever its layout is.
    fn content(&self) -> String {
        let Candidate { schema_type, text, references } = self.candidate;
        let fingerprint = CanonicalForm::content_fingerprint(schema_type, text, references);
        fingerprint.map_or_else(|| text.to_owned(), |fingerprint| fingerprint.as_str().to_owned())
    }

    /// Adds the losses against each version before the newest. Returns whether a limit has ended the search.
    fn add_older_losses(&self, schema: &Result<Parsed, Unreadable>, all: &mut Vec<Loss>) -> bool {
        let (numbers, profile) = (self.history.numbers(), self.profile_for_losses());
        let [_, .., newest] = numbers[..] else { return false };
        let parsed_again = schema.is_err().then(|| self.parse(profile).ok()).flatten();
        let latest = self.history.parse(newest, profile).and_then(|past| past.schema.ok());
        let Some((new, latest)) = schema.as_ref().ok().or(parsed_again.as_ref()).zip(latest) else { return false };
        self.parsed_before_newest().any(|version| match version {
            Some((name, old)) => advice::add_losses_since(&self.change(new, &old, &name, profile), &latest, all),
            None => true,
        })
    }

    /// Adds the advice that only the versions before the newest show.
    pub(super) fn review_history(&self, change: &Change<'_>, advised: &mut Advised) {
        if self.history.numbers().len() < 2 {
            return;
        }
        let is_cut = Cell::new(false);
        let texts = self.before_newest().map_while(|version| version.or_else(|| give_up(&is_cut)));
        let read = |version| {
            let schema = self.history.parse(version, TOLERANT_PROFILE)?.schema;
            if is_beyond_limits(&schema) { give_up(&is_cut) } else { Some((self.history.name(version), schema.ok()?)) }
        };
        advised.is_cut |= advice::review_added_numbers((change.new, change.old), texts, read, &mut advised.advice);

        let Found { advice: found, is_cut: misses_fields } =
            advice::review_earlier_versions(change, self.parsed_before_newest());
        advised.is_cut |= is_cut.get() || misses_fields;
        // The loss of a changed default stands for its warning.
        let places: HashSet<_> = found.iter().map(|advice| (advice.code, &advice.path)).collect();
        advised.advice.retain(|advice| advice.misreads() || !places.contains(&(advice.code, &advice.path)));
        advised.advice.extend(found);
    }

    /// The losses of a change that these versions reject, for a registry that accepts it: the data that then fails or
    /// is misread. What the newest version already does to an older one does not count.
    pub(crate) fn unreadable_data(&self, rejecting: &[Version]) -> Vec<Loss> {
        let (level, newest) = (self.terms.level, self.history.numbers().pop());
        let parse = |version| self.history.parse(version, TOLERANT_PROFILE)?.schema.ok();
        let (Ok(new), Some(latest)) = (self.parse(TOLERANT_PROFILE), newest.and_then(parse)) else { return Vec::new() };
        let (mut all, mut lines) = (Vec::new(), HashSet::new());
        for (version, old) in rejecting.iter().filter_map(|version| Some((*version, parse(*version)?))) {
            for direction in directions(level) {
                let mut found = problems(&new, &old, *direction);
                if found.iter().any(Problem::is_too_complex) {
                    return all.into_iter().chain(self.losses_unknown()).collect();
                }
                let of_latest = if Some(version) == newest { Vec::new() } else { problems(&latest, &old, *direction) };
                found.retain(|problem| problem.loses_data() && !of_latest.contains(problem));
                let name = self.history.name(version);
                let advice = |problem| advice::unreadable_data(problem, *direction, &name);
                let losses = found.iter().filter_map(|problem| Loss::of(&advice(problem), level));
                all.extend(losses.filter(|loss| lines.insert(loss.path.clone())));
            }
        }
        all
    }

    fn profile_for_losses(&self) -> &Profile {
        if self.terms.profile.judges(self.candidate.schema_type) { self.terms.profile } else { TOLERANT_PROFILE }
    }

    /// The versions before the newest with their texts, newest first. None for one that is beyond a limit.
    fn before_newest(&self) -> impl Iterator<Item = Option<(Version, &str)>> {
        let mut bytes = 0;
        self.history.numbers().into_iter().rev().skip(1).map(move |version| {
            let text = self.history.text(version)?;
            bytes += text.len();
            (bytes <= MAX_SEARCHED_BYTES).then_some((version, text))
        })
    }

    /// Like [`before_newest`](Self::before_newest), with names. It leaves out an invalid version, which has no data.
    fn parsed_before_newest(&self) -> impl Iterator<Item = Option<(String, Parsed)>> {
        self.before_newest().filter_map(|version| {
            let Some((version, _)) = version else { return Some(None) };
            let schema = self.history.parse(version, self.profile_for_losses())?.schema;
            if is_beyond_limits(&schema) { Some(None) } else { Some(Some((self.history.name(version), schema.ok()?))) }
        })
    }
}

fn give_up<T>(is_cut: &Cell<bool>) -> Option<T> {
    is_cut.set(true);
    None
}

fn problems(new: &Parsed, old: &Parsed, direction: Direction) -> Vec<Problem> {
    match direction {
        Direction::Backward => consumer::problems(new, old),
        Direction::Forward => consumer::problems(old, new),
    }
}
