//! Advice, and the change that it is about.

use std::collections::HashSet;

use sha2::{Digest, Sha256};

use super::code::Code;
use crate::api::Level;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{Policy, Profile};

/// A warning that does not affect the verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Advice {
    /// The kind of advice.
    pub code: Code,
    /// The path in the registry's notation. Empty for the whole subject.
    pub path: String,
    /// The risk, in one line.
    pub message: String,
    /// The suggested action, if there is one.
    pub remedy: Option<String>,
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
    pub readers: Breaks,
    /// What is read instead, unless the message says so.
    pub effect: Option<String>,
}

/// The longest path that status shows whole.
const MAX_PATH: usize = 200;

/// The path of an acknowledgement that stands for every path.
pub(crate) const ANY_PATH: &str = "*";

impl Misread {
    pub(super) fn of(field: String, readers: impl Into<Breaks>) -> Misread {
        Misread { fields: vec![field], readers: readers.into(), effect: None }
    }

    /// The path by which an acknowledgement names these fields, such as `shop.Status.OPEN,PAID`.
    pub fn path(&self) -> String {
        let Some((first, others)) = self.fields.split_first() else { return String::new() };
        let short_names = others.iter().filter_map(|field| field.rsplit('.').next());
        let path = Vec::from_iter([&**first].into_iter().chain(short_names)).join(",");
        if path.len() <= MAX_PATH && path.chars().all(|letter| letter.is_ascii_graphic() || letter.is_alphanumeric()) {
            return path;
        }
        // Status would shorten or escape it, and two paths could then look alike.
        let start: String = path.chars().filter(char::is_ascii_graphic).take(MAX_PATH / 2).collect();
        format!("{start}~{}", hex::encode(&Sha256::digest(&path)[..8]))
    }
}

impl Advice {
    pub(crate) fn new(code: Code, path: String, message: String, remedy: Option<String>) -> Advice {
        Advice { code, path, message, remedy, misread: None, id: None }
    }

    pub(crate) fn about(self, id: FindingId) -> Advice {
        Advice { id: Some(id), ..self }
    }

    /// The same for the same advice on another version.
    pub(crate) fn id(&self) -> FindingId {
        let fields = self.misread.as_ref().map(Misread::path).unwrap_or_default();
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

    /// Whether an acknowledgement names it in the way that passes a loss.
    pub(crate) fn is_named_by(&self, code: &str, path: Option<&str>) -> bool {
        let Some(misread) = self.misread.as_ref().filter(|_| self.code.as_str() == code) else { return false };
        path.is_some_and(|path| path == misread.path())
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
}

impl Change<'_> {
    /// Whether the level guarantees a direction. NONE is treated as BACKWARD.
    pub(crate) fn promises(&self, direction: Direction) -> bool {
        match self.level {
            Level::None => direction == Direction::Backward,
            level => directions(level).contains(&direction),
        }
    }

    /// The reader and the writer of a direction.
    pub(crate) fn sides(&self, direction: Direction) -> (&Parsed, &Parsed) {
        match direction {
            Direction::Backward => (self.new, self.old),
            Direction::Forward => (self.old, self.new),
        }
    }
}
