//! Advice, and the change that it is about.

use std::collections::HashSet;

use sha2::{Digest, Sha256};

use crate::api::Acknowledgement;
use crate::api::Level;
use crate::codes::Audience;
use crate::codes::Code;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::finding::Finding;
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{Policy, Profile};
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::schema::sanitize::{Limit, one_line};

/// A warning that does not affect the verdict.
#[derive(Clone, Debug)]
pub struct Advice {
    /// The kind of advice.
    pub code: Code,
    /// The path in the registry's notation. Empty for the whole subject.
    pub path: String,
    /// The risk, in one line.
    pub message: Sentence,
    /// The suggested action, if there is one.
    pub remedy: Option<Remedy>,
    /// Its code's audience, unless this one concerns others.
    pub(crate) audience: Audience,
    /// Set if some reader gets wrong values, or none. That is a loss where the level covers that reader.
    pub(crate) misread: Option<Misread>,
    /// What it is about, where its code and its path do not say that.
    pub(crate) id: Option<FindingId>,
}

/// The values that a change keeps readers from getting.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Misread {
    /// The fields or symbols by their names, which outlast other edits. Positions do not.
    pub fields: Vec<String>,
    /// What they have become, such as a type, a unit or a new name. Users' lines have its hash, so its spelling must
    /// not change. Empty if `fields` names the whole text.
    pub state: String,
    /// Nobody if it is only a guess.
    pub readers: Breaks,
    /// What is read instead, unless the message says so.
    pub effect: Option<String>,
    /// Whether registries hold such losses without a line, so that a replay of earlier texts ignores it.
    pub is_only_for_new_changes: bool,
}

/// The longest path that status shows whole.
const MAX_PATH: usize = 200;

/// The longest message that status shows whole.
pub(super) const MAX_MESSAGE: usize = 500;

/// Stands between a field's name and the hash of its state.
const HASH_MARK: char = '@';

/// The path of an acknowledgement that stands for every path.
pub(crate) const ANY_PATH: &str = Acknowledgement::ANY_PATH;

impl Misread {
    pub(crate) fn of(field: String, state: impl Into<String>, readers: impl Into<Breaks>) -> Misread {
        Misread::of_several(vec![field], state, readers)
    }

    pub(super) fn of_several(fields: Vec<String>, state: impl Into<String>, readers: impl Into<Breaks>) -> Misread {
        Misread { fields, state: state.into(), readers: readers.into(), effect: None, is_only_for_new_changes: false }
    }

    /// The element of a checker's finding, with what the new schema has there.
    pub(crate) fn of_finding(Finding { facts, .. }: &Finding, direction: Direction) -> Misread {
        let new = if direction == Direction::Backward { &facts.reader } else { &facts.writer };
        Misread::of(facts.subject.dotted(), format!("={new}"), direction)
    }

    /// Whether the level covers a reader that gets wrong values.
    pub(super) fn is_loss_at(&self, level: Level) -> bool {
        directions(level).iter().any(|direction| self.readers.has(*direction))
    }

    pub(crate) fn only_for_new_changes(self) -> Misread {
        Misread { is_only_for_new_changes: true, ..self }
    }

    /// The path that accepts every loss of these fields, such as `shop.Status.OPEN,PAID`.
    pub fn name(&self) -> String {
        self.name_within(MAX_PATH)
    }

    /// The path that accepts this loss alone, such as `shop.Order.at@9f86d081`.
    pub fn path(&self) -> String {
        if self.state.is_empty() {
            return self.name();
        }
        let suffix = format!("{HASH_MARK}{}", short_hash(&self.state));
        self.name_within(MAX_PATH - suffix.len()) + &suffix
    }

    fn name_within(&self, length: usize) -> String {
        let Some((first, others)) = self.fields.split_first() else { return String::new() };
        let short_names = others.iter().filter_map(|field| field.rsplit('.').next());
        let path = Vec::from_iter([&**first].into_iter().chain(short_names)).join(",");
        if path.len() <= length && path.chars().all(|letter| letter.is_ascii_graphic() || letter.is_alphanumeric()) {
            return path;
        }
        // Status would shorten or escape it, and two paths could then look alike.
        let start: String = path.chars().filter(char::is_ascii_graphic).take(MAX_PATH / 2).collect();
        format!("{start}~{}", hex::encode(&Sha256::digest(&path)[..8]))
    }

    /// Whether a path names one of the fields, with any hash or none.
    fn has_field_of(&self, path: &str) -> bool {
        let without_hash = path.rsplit_once(HASH_MARK).map_or(path, |(name, _)| name);
        path == ANY_PATH || self.fields.iter().any(|field| field == path || field == without_hash)
    }
}

pub(super) fn short_hash(text: &str) -> String {
    hex::encode(&Sha256::digest(text)[..4])
}

impl Advice {
    pub(crate) fn new(code: Code, path: String, message: impl Into<Sentence>, remedy: Option<Remedy>) -> Advice {
        Advice { code, path, message: message.into(), remedy, audience: code.row().audience, misread: None, id: None }
    }

    /// As status and the commands report it.
    pub(crate) fn warning(&self) -> Warning {
        let warning = Warning { audience: self.audience, ..Warning::new(self.code, &self.message) };
        warning.with_remedy(self.remedy.clone()).at(one_line(&self.path, Limit::Bytes(MAX_PATH))).within(MAX_MESSAGE)
    }

    pub(crate) fn about(self, id: FindingId) -> Advice {
        Advice { id: Some(id), ..self }
    }

    /// The same for the same advice on another version.
    pub(crate) fn id(&self) -> FindingId {
        let fields = self.misread.as_ref().map(Misread::name).unwrap_or_default();
        match &self.id {
            Some(id) => FindingId::of(&[&self.code, id, &fields]),
            None => FindingId::of(&[&self.code, &self.path, &fields]),
        }
    }

    /// Those of `all` that `known` lacks.
    pub(crate) fn without(mut all: Vec<Advice>, known: &[Advice]) -> Vec<Advice> {
        if !all.is_empty() {
            let known: HashSet<_> = known.iter().map(Advice::id).collect();
            all.retain(|advice| !known.contains(&advice.id()));
        }
        all
    }

    pub(crate) fn misreading(self, misread: impl Into<Option<Misread>>) -> Advice {
        Advice { misread: misread.into(), ..self }
    }

    /// The remedy of a loss would bring back what a revert undoes.
    pub(crate) fn on_a_revert(mut self) -> Advice {
        if self.misreads() {
            self.remedy = Some(Remedy::CheckRevertedData);
        }
        self
    }

    /// Whether some reader gets wrong values, or none.
    pub(crate) fn misreads(&self) -> bool {
        self.misread.as_ref().is_some_and(|misread| misread.readers != Breaks::NOBODY)
    }

    /// Whether an acknowledgement names it in the way that passes a loss, or answers the question that it guesses at.
    pub(crate) fn is_named_by(&self, code: Option<Code>, path: Option<&str>) -> bool {
        let Some((misread, path)) = self.misread.as_ref().zip(path) else { return false };
        if code == Some(Code::FieldReplaced) && self.code == Code::RenameWithoutAlias && !self.misreads() {
            return misread.has_field_of(path);
        }
        code == Some(self.code) && (path == misread.path() || path == misread.name())
    }
}

/// A change to advise about.
#[derive(Clone, Copy, Debug)]
pub struct Change<'a> {
    /// The schema before.
    pub old: &'a Parsed,
    /// The schema after.
    pub new: &'a Parsed,
    /// The name of `old` in messages, such as `version 3`.
    pub old_name: &'a str,
    /// The effective level.
    pub level: Level,
    /// The registry's rules.
    pub profile: &'a Profile,
    /// The registry's policy.
    pub policy: Policy,
    /// Whether this is a key schema.
    pub is_key: bool,
}

/// The advice for a change.
#[derive(Clone, Debug, Default)]
pub struct Advised {
    /// The warnings.
    pub advice: Vec<Advice>,
    /// The upgrade order, independent of the level. None if a direction could not be compared.
    pub order: Option<UpgradeOrder>,
    /// The removed fields that an added one may replace.
    pub(crate) questions: Vec<Advice>,
    /// Whether a limit has ended the search for losses.
    pub(crate) is_cut: bool,
}

/// The result of a search with a limit.
#[derive(Default)]
pub(crate) struct Found {
    pub advice: Vec<Advice>,
    /// Whether a loss may be missing.
    pub is_cut: bool,
}

impl Found {
    pub(super) fn cut() -> Found {
        Found { advice: Vec::new(), is_cut: true }
    }

    pub(super) fn add(&mut self, other: Found) {
        self.advice.extend(other.advice);
        self.is_cut |= other.is_cut;
    }
}

impl Change<'_> {
    /// NONE gets the advice of BACKWARD.
    pub(super) fn level_for_advice(&self) -> Level {
        if self.level == Level::None { Level::Backward } else { self.level }
    }

    /// Whether the level guarantees a direction.
    pub(crate) fn promises(&self, direction: Direction) -> bool {
        directions(self.level_for_advice()).contains(&direction)
    }

    /// The reader and the writer of a direction.
    pub(crate) fn sides(&self, direction: Direction) -> (&Parsed, &Parsed) {
        match direction {
            Direction::Backward => (self.new, self.old),
            Direction::Forward => (self.old, self.new),
        }
    }
}
