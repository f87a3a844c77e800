//! The registry checker's result for a change in both directions, and the advice derived from it.

use super::messages;
use super::model::{Advice, Change};
use crate::api::Level;
use crate::codes::{Audience, Code};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::explain::json;
use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::{Direction, UpgradeOrder, upgrade_order};
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::impact::Impact;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::Oneof;
use crate::compat::model::rule::protobuf::Rule;

/// The checker's results for a change, backward and forward.
pub(super) struct Compared {
    backward: Comparison,
    forward: Comparison,
    /// The registry's check is very slow in a direction that the level requires.
    is_slow: bool,
    /// The work budget is spent.
    pub(super) is_exhausted: bool,
    /// Directions in which advice rules found data to be unreadable or misread, although the registry accepts them.
    denied: Breaks,
}

/// The checker's result in one direction.
struct Comparison {
    differences: Result<Vec<Finding>, Failure>,
    is_slow: bool,
    /// The checker skipped something, and may have missed a difference.
    took_shortcut: bool,
    /// Whether readers accept all data, if the JSON Schema prover has decided that.
    is_read: Option<bool>,
}

impl Compared {
    pub(super) fn of(change: &Change<'_>) -> Compared {
        let mut budget = Budget::default();
        let backward = Comparison::of(change, Direction::Backward, &mut budget);
        let forward = Comparison::of(change, Direction::Forward, &mut budget);
        let asks = |direction| directions(change.level).contains(&direction);
        let is_slow = backward.is_slow && asks(Direction::Backward) || forward.is_slow && asks(Direction::Forward);
        Compared { backward, forward, is_slow, is_exhausted: budget.is_spent(), denied: Breaks::NOBODY }
    }

    /// Records the directions in which an advice rule found data to be unreadable or misread.
    pub(super) fn deny(&mut self, breaks: Breaks) {
        self.denied.add(breaks);
    }

    /// Records whether the JSON Schema prover found all data valid. For the upgrade order, this overrides the
    /// registry's verdict.
    pub(super) fn record_proof(&mut self, direction: Direction, is_read: Option<bool>) {
        match direction {
            Direction::Backward => self.backward.is_read = is_read,
            Direction::Forward => self.forward.is_read = is_read,
        }
    }

    /// Whether all data is read with its meaning intact, regardless of the registry's verdict.
    pub(super) fn reads(&self, direction: Direction) -> Option<bool> {
        let is_denied = self.in_direction(direction).is_read.is_none() && self.denied.has(direction);
        Some(self.decodes(direction)? && !is_denied)
    }

    /// Whether all data decodes, even if with other values.
    fn decodes(&self, direction: Direction) -> Option<bool> {
        let mut all = self.result(direction).as_ref().ok()?.iter();
        let is_read = self.in_direction(direction).is_read;
        Some(is_read.unwrap_or_else(|| all.all(|one| !one.breaks || one.harm == Impact::None)))
    }

    pub(super) fn upgrade_order(&self) -> Option<UpgradeOrder> {
        Some(upgrade_order(self.reads(Direction::Backward)?, self.reads(Direction::Forward)?))
    }

    /// The findings in one direction. Empty if the comparison failed.
    pub(super) fn differences(&self, direction: Direction) -> &[Finding] {
        match self.result(direction) {
            Ok(all) => all,
            Err(_) => &[],
        }
    }

    /// Whether the registry accepts this direction, if known.
    pub(super) fn holds(&self, direction: Direction) -> Option<bool> {
        self.result(direction).as_ref().ok().map(|all| !all.iter().any(|one| one.breaks))
    }

    /// Whether some data certainly cannot be read.
    fn surely_fails(&self, direction: Direction) -> bool {
        self.differences(direction).iter().any(|one| one.breaks && one.harm == Impact::Certain)
    }

    /// Protobuf: whether old readers lack only whole messages and oneof fields, which they skip.
    fn only_adds_messages(&self) -> bool {
        let does_harm = |one: &&Finding| one.breaks && one.harm != Impact::None;
        let mut harmful = self.differences(Direction::Forward).iter().filter(does_harm).peekable();
        let is_skipped =
            |one: &Finding| matches!(one.rule.of_protobuf(), Some(Rule::MessageRemoved | Rule::OneofFieldRemoved));
        harmful.peek().is_some() && harmful.all(is_skipped)
    }

    pub(super) fn took_shortcut(&self, direction: Direction) -> bool {
        self.in_direction(direction).took_shortcut
    }

    fn result(&self, direction: Direction) -> &Result<Vec<Finding>, Failure> {
        &self.in_direction(direction).differences
    }

    fn in_direction(&self, direction: Direction) -> &Comparison {
        match direction {
            Direction::Backward => &self.backward,
            Direction::Forward => &self.forward,
        }
    }
}

impl Comparison {
    fn of(change: &Change<'_>, direction: Direction, budget: &mut Budget) -> Comparison {
        if budget.is_spent() {
            let differences = Err(Failure::Unsupported("comparing these schemas takes too long".to_owned()));
            return Comparison { differences, is_slow: false, took_shortcut: false, is_read: None };
        }
        let (reader, writer) = change.sides(direction);
        if let (Parsed::Json(reader), Parsed::Json(writer), Some(rules)) = (reader, writer, change.profile.json) {
            let compared = json::compare(reader, writer, &rules, change.policy, budget);
            let (is_slow, took_shortcut) =
                compared.as_ref().map_or((false, false), |it| (it.is_slow, it.took_shortcut));
            let differences = compared.map(|compared| compared.differences);
            return Comparison { differences, is_slow, took_shortcut, is_read: None };
        }
        let differences = formats::differences_within(reader, writer, change.profile, change.policy, budget);
        let by_name = change.profile.protobuf.is_some_and(|rules| rules.oneof == Oneof::ByName);
        let took_shortcut = match change.new {
            Parsed::Protobuf(_) => by_name,
            _ => true,
        };
        Comparison { differences, is_slow: false, took_shortcut, is_read: None }
    }
}

pub(super) const BOTH: [Direction; 2] = [Direction::Backward, Direction::Forward];

/// Warns that the registry's checker would return an error for this change.
pub(super) fn registry_fails(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    let failed = |direction: &Direction| match compared.result(*direction) {
        Err(Failure::RegistryError(why)) if change.level != Level::None && change.promises(*direction) => Some(why),
        _ => None,
    };
    let why = BOTH.iter().find_map(failed)?;
    let old = change.old_name;
    Some(messages::advice(
        Code::RegistryFails,
        "",
        format!("the registry fails (HTTP 500) when it compares this schema with {old}: {why}"),
        "undo that change, express it differently, or upgrade the registry if a newer release handles it",
    ))
}

/// Warns that the registry's checker may be very slow on this change.
pub(super) fn registry_is_slow(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    compared.is_slow.then(|| {
        messages::advice(
            Code::RegistrySlow,
            "",
            format!(
                "the registry may need seconds, or never finish, to compare this schema's mutually recursive \
                 subschemas with {}",
                change.old_name
            ),
            "reference them from fewer branches, or raise the registry's request timeout",
        )
    })
}

/// Warns clients with use.latest.version about a change that needs one side upgraded first.
pub(super) fn latest_clients(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    if directions(change.level).iter().any(|direction| compared.holds(*direction) == Some(false)) {
        return None;
    }
    let old = change.old_name;
    let cannot = |direction| if compared.surely_fails(direction) { "cannot" } else { "may not be able to" };
    let old_reads_new = compared.decodes(Direction::Forward)? || compared.only_adds_messages();
    let (message, remedy) = match (compared.decodes(Direction::Backward)?, old_reads_new) {
        (true, false) => (
            format!(
                "producers with use.latest.version switch to this schema as soon as it is registered, and readers \
                 with {old} {} read all of their data",
                cannot(Direction::Forward)
            ),
            "upgrade all consumers first if producers use the latest version",
        ),
        (false, true) => (
            format!(
                "consumers with use.latest.version switch to this schema as soon as it is registered, and {} read \
                 all data written with {old}",
                cannot(Direction::Backward)
            ),
            "wait until old data is consumed or expired if consumers use the latest version",
        ),
        _ => return None,
    };
    let advice = messages::advice(Code::LatestClients, "", message, remedy);
    // The manual recommends that setting for producers of JSON.
    let is_recommended = matches!(change.new, Parsed::Json(_)) && !old_reads_new;
    Some(if is_recommended { Advice { audience: Audience::Author, ..advice } } else { advice })
}

/// Warns that a new key schema changes the bytes of every key.
pub(crate) fn key_schema_changed(old: &str) -> Advice {
    messages::advice(
        Code::KeySchemaChanged,
        "",
        format!(
            "the schema id is part of each key's bytes, so a key written with this schema differs from the same key \
             written with {old}; it may go to another partition, and compaction does not replace the old record"
        ),
        "keep the key schema, or move to a new topic",
    )
}
