//! The losses of a change that is a revert, or that follows one. Pure.
//!
//! After a revert, records of two texts exist: the one that producers write again, and the reverted one. Which of them
//! is the latest version depends on the registry, and the losses must not.

use super::Evaluation;
use crate::compat::advice::{self, Advice, Change, Loss};
use crate::compat::assess::{Request, Versions};
use crate::compat::formats::Parsed;
use crate::compat::hint::model::{Candidate, Terms};
use crate::reconcile::history::History;
use crate::reconcile::history::references::borrowed;
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Reading, Version};

/// Corrects the losses against the latest version. `reverted_to` is the version in use, if that is not the latest.
pub fn correct_losses(
    request: &Request<'_>,
    history: &History,
    reverted_to: Option<Version>,
    evaluation: &mut Evaluation,
) {
    if request.reading == Reading::Stored {
        return;
    }
    let comparison = Comparison { request, history };
    match reverted_to {
        Some(in_use) => comparison.follow_revert_in_place(in_use, evaluation),
        None => comparison.follow_rollback(evaluation),
    };
    // A revert is no loss. A key that is registered again gets another id all the same.
    if !evaluation.losses.is_empty() && !request.is_key && comparison.repeats_a_version() {
        evaluation.losses.clear();
        evaluation.advice = evaluation.advice.drain(..).map(Advice::on_a_revert).collect();
    }
}

struct Comparison<'a> {
    request: &'a Request<'a>,
    history: &'a History,
}

impl Comparison<'_> {
    /// The reverted text is still the latest version. What the revert has lost does not count again.
    fn follow_revert_in_place(&self, in_use: Version, evaluation: &mut Evaluation) -> Option<()> {
        let latest = self.history.numbers().pop()?;
        let new = self.request.parse(self.request.terms.profile).ok()?;
        let (current, reverted) = (self.parse(in_use)?, self.parse(latest)?);

        let level = self.request.terms.level;
        let of_revert = advice::misreadings(&self.change(&current, &reverted, &self.history.name(latest)));
        let of_revert = Loss::of_all(&of_revert.advice, level);
        evaluation.losses.retain(|loss| !loss.is_among(of_revert.iter()));
        let mut found = advice::misreadings(&self.change(&new, &current, &self.history.name(in_use)));

        // Against the latest version alone, a number that the revert has dropped looks renamed.
        let later = self.history.numbers().into_iter().rev().take_while(|version| *version > in_use);
        let texts = later.filter_map(|version| Some((version, self.history.text(version)?)));
        let read = |version| Some((self.history.name(version), self.parse(version)?));
        found.is_cut |= advice::review_added_numbers((&new, &current), texts, read, &mut found.advice);
        evaluation.add_losses(Loss::of_all(&found.advice, level));
        self.note_limit(found.is_cut, evaluation);
        Some(())
    }

    /// If the latest version repeats an earlier one, the version before it was reverted, and its records exist.
    fn follow_rollback(&self, evaluation: &mut Evaluation) -> Option<()> {
        let mut older = self.history.numbers();
        let (latest, reverted) = (older.pop()?, older.pop()?);
        let latest_texts = self.texts_of(latest);
        older.into_iter().find(|version| self.texts_of(*version) == latest_texts)?;

        let new = self.request.parse(self.request.terms.profile).ok()?;
        let (old, name) = (self.parse(reverted)?, self.history.name(reverted));
        let change = self.change(&new, &old, &name);
        let is_cut = advice::add_losses_since(&change, &self.parse(latest)?, &mut evaluation.losses);
        self.note_limit(is_cut, evaluation);
        Some(())
    }

    fn note_limit(&self, is_cut: bool, evaluation: &mut Evaluation) {
        evaluation.add_losses(is_cut.then(|| self.request.losses_unknown()).flatten().into_iter().collect());
    }

    /// Whether a version has the candidate's text, and the texts of its references.
    fn repeats_a_version(&self) -> bool {
        let Candidate { schema_type, text, references } = self.request.candidate;
        let own = CanonicalForm::content_fingerprint(schema_type, text, references);
        let content = |version| {
            let Stored { schema_type, text, .. } = self.history.stored(version)?;
            CanonicalForm::content_fingerprint(*schema_type, text, &borrowed(self.history.references(version)))
        };
        own.is_some() && self.history.numbers().into_iter().rev().any(|version| content(version) == own)
    }

    /// The text of a version, and those of its references.
    fn texts_of(&self, version: Version) -> Vec<&str> {
        let referenced = self.history.references(version).iter().map(|reference| &*reference.stored.text);
        self.history.text(version).into_iter().chain(referenced).collect()
    }

    fn parse(&self, version: Version) -> Option<Parsed> {
        self.history.parse(version, self.request.terms.profile)?.schema.ok()
    }

    fn change<'c>(&'c self, new: &'c Parsed, old: &'c Parsed, old_name: &'c str) -> Change<'c> {
        let Terms { level, profile, policy } = self.request.terms;
        Change { old, new, old_name, level, profile, policy, is_key: false }
    }
}
