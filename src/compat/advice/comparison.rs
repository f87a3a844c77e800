//! What the registry's own checker says to a change, in both directions.

use super::breaks::Breaks;
use super::code::Code;
use super::messages;
use super::model::{Advice, Change};
use crate::api::Level;
use crate::compat::explain::json;
use crate::compat::formats::{self, Parsed};
use crate::compat::model::budget::Effort;
use crate::compat::model::direction::{Direction, UpgradeOrder, upgrade_order};
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::impact::Harm;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::Oneof;
use crate::compat::model::rule::protobuf::Rule;

/// Both comparisons of a change.
pub(super) struct Compared {
    backward: Comparison,
    forward: Comparison,
    /// The registry goes on for long, in either direction that the level asks for.
    is_slow: bool,
    /// No more comparisons should be made.
    pub(super) is_exhausted: bool,
    /// Who does not get all data as it was written, though the registry lets it pass.
    denied: Breaks,
}

/// What the registry's checker finds in one direction.
struct Comparison {
    differences: Result<Vec<Finding>, Failure>,
    is_slow: bool,
    /// It may have found more, had it looked everywhere.
    took_shortcut: bool,
    /// Whether readers take all data, where that was looked into.
    is_read: Option<bool>,
}

impl Compared {
    pub(super) fn of(change: &Change<'_>) -> Compared {
        let mut effort = Effort::default();
        let backward = Comparison::of(change, Direction::Backward, &mut effort);
        let forward = Comparison::of(change, Direction::Forward, &mut effort);
        let asks = |direction| directions(change.level).contains(&direction);
        let is_slow = backward.is_slow && asks(Direction::Backward) || forward.is_slow && asks(Direction::Forward);
        Compared { backward, forward, is_slow, is_exhausted: effort.is_spent(), denied: Breaks::NOBODY }
    }

    /// Takes note of what advice says against the registry.
    pub(super) fn deny(&mut self, breaks: Breaks) {
        self.denied.add(breaks);
    }

    /// Takes note of whether readers take all data, where somebody looked into that: the registry has no say in it then.
    pub(super) fn show(&mut self, direction: Direction, is_read: Option<bool>) {
        match direction {
            Direction::Backward => self.backward.is_read = is_read,
            Direction::Forward => self.forward.is_read = is_read,
        }
    }

    /// Whether all data is read as it was written, where that can be told: what the registry refuses without need does not
    /// count, and what it lets pass does, if advice denies it.
    pub(super) fn reads(&self, direction: Direction) -> Option<bool> {
        let is_denied = self.in_direction(direction).is_read.is_none() && self.denied.has(direction);
        Some(self.decodes(direction)? && !is_denied)
    }

    /// The same, whatever values it is read as.
    fn decodes(&self, direction: Direction) -> Option<bool> {
        let mut all = self.result(direction).as_ref().ok()?.iter();
        let is_read = self.in_direction(direction).is_read;
        Some(is_read.unwrap_or_else(|| all.all(|one| !one.breaks || one.harm == Harm::None)))
    }

    /// Who is upgraded first, by who reads whose data.
    pub(super) fn upgrade_order(&self) -> Option<UpgradeOrder> {
        Some(upgrade_order(self.reads(Direction::Backward)?, self.reads(Direction::Forward)?))
    }

    /// All differences; none where they cannot be told.
    pub(super) fn differences(&self, direction: Direction) -> &[Finding] {
        match self.result(direction) {
            Ok(all) => all,
            Err(_) => &[],
        }
    }

    /// Whether the registry lets it pass, where that can be told.
    pub(super) fn holds(&self, direction: Direction) -> Option<bool> {
        self.result(direction).as_ref().ok().map(|all| !all.iter().any(|one| one.breaks))
    }

    /// Whether somebody certainly fails, and not only may.
    fn surely_fails(&self, direction: Direction) -> bool {
        self.differences(direction).iter().any(|one| one.breaks && one.harm == Harm::Certain)
    }

    /// Whether old readers lack something, and all of that is whole messages and members of oneofs (Protobuf): they skip
    /// those.
    fn only_adds_messages(&self) -> bool {
        let does_harm = |one: &&Finding| one.breaks && one.harm != Harm::None;
        let mut harmful = self.differences(Direction::Forward).iter().filter(does_harm).peekable();
        let is_skipped =
            |one: &Finding| matches!(one.rule.of_protobuf(), Some(Rule::MessageRemoved | Rule::OneofFieldRemoved));
        harmful.peek().is_some() && harmful.all(is_skipped)
    }

    /// Whether the checker may have found more, had it looked everywhere.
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
    fn of(change: &Change<'_>, direction: Direction, effort: &mut Effort) -> Comparison {
        if effort.is_spent() {
            let differences = Err(Failure::Unsupported("comparing these schemas takes too long".to_owned()));
            return Comparison { differences, is_slow: false, took_shortcut: false, is_read: None };
        }
        let (reader, writer) = change.sides(direction);
        if let (Parsed::Json(reader), Parsed::Json(writer), Some(rules)) = (reader, writer, change.profile.json) {
            let compared = json::compare(reader, writer, &rules, change.policy, effort);
            let (is_slow, took_shortcut) =
                compared.as_ref().map_or((false, false), |it| (it.is_slow, it.took_shortcut));
            let differences = compared.map(|compared| compared.differences);
            return Comparison { differences, is_slow, took_shortcut, is_read: None };
        }
        let differences = formats::differences_within(reader, writer, change.profile, change.policy, effort);
        let by_name = change.profile.protobuf.is_some_and(|rules| rules.oneof == Oneof::ByName);
        let took_shortcut = match change.new {
            Parsed::Protobuf(_) => by_name,
            _ => true,
        };
        Comparison { differences, is_slow: false, took_shortcut, is_read: None }
    }
}

/// Both ways, as the registry tells them.
pub(super) const BOTH: [Direction; 2] = [Direction::Backward, Direction::Forward];

/// A23: the registry answers 500 instead of a verdict.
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
        "undo that change, write that part in another way, or upgrade the registry if a newer release compares it",
    ))
}

/// A23: parts that refer to each other are compared again and again.
pub(super) fn registry_is_slow(change: &Change<'_>, compared: &Compared) -> Option<Advice> {
    compared.is_slow.then(|| {
        messages::advice(
            Code::RegistrySlow,
            "",
            format!(
                "the registry compares parts of this schema that refer to each other again and again against {}, for \
                 seconds or without an end",
                change.old_name
            ),
            "refer to parts from fewer branches, or raise the registry's request timeout and expect a retry",
        )
    })
}

/// Clients that always take the latest version switch when it is registered, not when they are upgraded. Told where
/// the level takes the change, and one side has to be upgraded first.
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
                "producers with use.latest.version write with this schema as soon as it is registered, and readers \
                 with {old} {} read all of that",
                cannot(Direction::Forward)
            ),
            "see that every consumer has this schema, where producers use the latest version",
        ),
        (false, true) => (
            format!(
                "consumers with use.latest.version read with this schema as soon as it is registered, and {} read all \
                 that was written with {old}",
                cannot(Direction::Backward)
            ),
            "see that the data of before is read or has expired, where consumers use the latest version",
        ),
        _ => return None,
    };
    Some(messages::advice(Code::LatestClients, "", message, remedy))
}

/// The id of the schema is in every key's bytes: a key of today is another key tomorrow.
pub(super) fn key_schema_changed(change: &Change<'_>) -> Option<Advice> {
    let old = change.old_name;
    let is_key = change.is_key;
    is_key.then(|| {
        messages::advice(
            Code::KeySchemaChanged,
            "",
            format!(
                "this is the schema of keys, and its id is part of their bytes: a key written with it is another one \
                 than the same key written with {old}, goes to another partition and does not replace it in a \
                 compacted topic"
            ),
            "keep the schema of keys, or move to a new topic",
        )
    })
}
