//! Advice on added, removed, renumbered and renamed enum values.

use std::collections::{BTreeMap, HashMap};

use super::Adviser;
use super::numbers::{NumberTable, ParentType};
use crate::codes::Code;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::normalize_name;
use crate::compat::model::direction::Direction;
use crate::compat::model::names::describe;
use crate::schema::protobuf::{Constant, Enum};

const MAX_PREFIX_WORDS: usize = 8;

impl Adviser<'_> {
    /// Compares two versions of an enum. `closed` has the directions in which the reader's enum is closed, so that it
    /// treats unknown numbers as unset.
    pub(super) fn compare_enums(&mut self, path: &str, name: &str, new: &Enum, old: &Enum, closed: Breaks) {
        let of = ParentType { path, name, is_enum: true };
        let (after, before) = (names(new), names(old));
        self.compare_numbers(&of, &after, &before, &|_, _| true);
        if !self.report_shifted_values(&of, new, old, (&after, &before)) {
            self.report_renamed_values(&of, new, old, (&after, &before));
        }
        for (direction, reader, writer) in [(Direction::Backward, &after, old), (Direction::Forward, &before, new)] {
            if closed.has(direction) {
                self.report_unknown_values(&of, direction, &missing_values(reader, writer));
            }
        }
    }

    /// Reports values that got another number together with another prefix. Returns whether there are any.
    fn report_shifted_values(
        &mut self,
        of: &ParentType<'_>,
        new: &Enum,
        old: &Enum,
        (after, before): (&NumberTable<'_>, &NumberTable<'_>),
    ) -> bool {
        if old.constants.iter().all(|value| after.number(&value.name).is_some()) {
            return false;
        }
        let (mut by_stem, mut by_ending) = (HashMap::<_, Vec<_>>::new(), HashMap::<_, Vec<_>>::new());
        for (value, stem) in stems(of.name, new).into_iter().filter(|(value, _)| before.number(&value.name).is_none()) {
            by_stem.entry(stem).or_default().push(value);
            endings(&value.name).into_iter().for_each(|ending| by_ending.entry(ending).or_default().push(value));
        }
        let shift_of = |(was, stem): (&Constant, String)| {
            // Where the old number has another meaning now, it is enough that one name ends in the other.
            let with_other_prefix = || {
                let (own, mut shorter) = (describe(&was.name).join("_"), endings(&was.name).into_iter());
                by_ending
                    .get(&own)
                    .or_else(|| shorter.find_map(|ending| by_stem.get(&ending)))
                    .filter(|_| after.has(was.number))
            };
            let namesakes =
                by_stem.get(&stem).or_else(with_other_prefix).filter(|_| after.number(&was.name).is_none())?;
            // `compare_numbers` reports a name that only changes its style.
            let is_known =
                |is: &&Constant| is.number == was.number || normalize_name(&is.name) == normalize_name(&was.name);
            (!namesakes.iter().any(is_known)).then(|| (was.name.to_string(), namesakes[0]))
        };
        let shifted: Vec<_> = stems(of.name, old).into_iter().filter_map(shift_of).collect();
        let Some((first, successor)) = shifted.first() else { return false };
        let names = Vec::from_iter(shifted.iter().map(|(was, _)| &**was));
        let message = format!(
            "{} of enum \"{}\" changed both prefix and number, such as \"{first}\" to \"{}\" = {}; values written with {} \
             are misread",
            super::quoted_list(&names),
            of.name,
            successor.name,
            successor.number,
            self.version
        );
        let remedy = format!("keep the numbers from {} and give additions unused numbers", self.version);
        let numbers = Vec::from_iter(shifted.iter().map(|(_, is)| is.number.to_string()));
        let misread = of.misread(&names, numbers.join(","), Breaks::BOTH).map(Misread::only_for_new_changes);
        self.breaks = Breaks::BOTH;
        self.report_misread(Code::NumberChanged, of.path.to_owned(), message, remedy, misread);
        true
    }

    /// Reports values that readers of a closed enum treat as unset.
    fn report_unknown_values(&mut self, of: &ParentType<'_>, direction: Direction, names: &[&str]) {
        if names.is_empty() {
            return;
        }
        self.breaks.add(direction.into());
        if !self.change.promises(direction) {
            return;
        }
        // An enum that gains a value is only a warning.
        let misread = of.misread(names, "unset", direction.into()).filter(|_| direction == Direction::Backward);
        let (name, names, version) = (of.name, crate::compat::advice::protobuf::quoted_list(names), &self.version);
        let (code, message, remedy) = match direction {
            Direction::Backward => (
                Code::EnumDefaultHides,
                format!(
                    "enum \"{name}\" no longer has {names}; such values written with {version} are silently read \
                     as unset"
                ),
                format!("keep {names} in enum \"{name}\" while such data exists"),
            ),
            Direction::Forward => (
                Code::EnumGrew,
                format!("enum \"{name}\" gained {names}, which readers using {version} silently read as unset"),
                format!("upgrade all readers before writing {names}"),
            ),
        };
        self.report_misread(code, of.path.to_owned(), message, remedy, misread);
    }

    /// Reports numbers whose names all changed, unless a name moved to another number. The code is `Code::Renamed` if
    /// the names differ only in style or prefix, and `Code::NumberReused` otherwise.
    fn report_renamed_values(
        &mut self,
        of: &ParentType<'_>,
        new: &Enum,
        old: &Enum,
        (after, before): (&NumberTable<'_>, &NumberTable<'_>),
    ) {
        let now = by_number(new);
        for (number, was) in by_number(old) {
            let Some(is) = now.get(&number) else { continue };
            let stays = was.iter().any(|name| after.number(name).is_some())
                || is.iter().any(|name| before.number(name).is_some());
            let (Some(is), Some(was), false) = (is.first(), was.first(), stays) else { continue };
            if self.charge_name(of.path, of.name) {
                return;
            }
            let path = format!("{}/{number}", of.path);
            if normalize_value_name(of, is) != normalize_value_name(of, was) {
                self.report_number_reused(
                    path,
                    (number, &format!("enum \"{}\"", of.name)),
                    [&format!("\"{is}\""), &format!("\"{was}\"")],
                    [is, was],
                    None,
                );
                continue;
            }
            let message = format!(
                "{} was renamed from \"{was}\" since {}; the wire format is unchanged, but JSON and generated \
                 code depend on the name",
                of.describe_member(is),
                self.version
            );
            let remedy =
                format!("keep \"{was}\" as an alias with option allow_alias, or update the code with this schema");
            self.report(Code::Renamed, path, message, remedy);
        }
    }
}

/// Normalizes a value name and strips the conventional enum prefix: `ORDER_STATUS_PAID` in `OrderStatus` becomes
/// `paid`.
fn normalize_value_name(of: &ParentType<'_>, constant: &str) -> String {
    let (all, of_enum) = (normalize_name(constant), normalize_name(of.name.rsplit('.').next().unwrap_or_default()));
    all.strip_prefix(&of_enum).map(str::to_owned).unwrap_or(all)
}

/// Each value with its name in snake case, without the enum's name and the prefix that most values share.
pub(super) fn stems<'a>(name: &str, of: &'a Enum) -> Vec<(&'a Constant, String)> {
    let of_enum = describe(name.rsplit('.').next().unwrap_or_default());
    let words: Vec<_> = of.constants.iter().map(|value| describe(&value.name)).collect();
    let mut stems = Vec::from_iter(words.iter().map(|words| without_prefix(words, &of_enum)));
    while let Some(word) = common_first_word(&stems) {
        stems.iter_mut().for_each(|stem| *stem = without_prefix(stem, std::slice::from_ref(word)));
    }
    of.constants.iter().zip(stems.into_iter().map(|stem| stem.join("_"))).collect()
}

/// The name in snake case without its first words, longest first.
fn endings(name: &str) -> Vec<String> {
    let words = describe(name);
    (1..words.len().min(MAX_PREFIX_WORDS)).map(|skipped| words[skipped..].join("_")).collect()
}

fn without_prefix<'w>(words: &'w [String], prefix: &[String]) -> &'w [String] {
    words.strip_prefix(prefix).filter(|rest| !rest.is_empty()).unwrap_or(words)
}

/// The word with which several names start, and at least half of all.
fn common_first_word<'w>(names: &[&'w [String]]) -> Option<&'w String> {
    let mut counts = BTreeMap::new();
    for name in names.iter().filter(|name| name.len() > 1) {
        *counts.entry(&name[0]).or_insert(0) += 1;
    }
    counts.into_iter().find(|(_, count)| *count > 1 && 2 * count >= names.len()).map(|(word, _)| word)
}

fn names(of: &Enum) -> NumberTable<'_> {
    let all = of.constants.iter().map(|constant| (constant.number, &*constant.name)).collect();
    NumberTable::of(all, &of.reserved, &[])
}

/// Returns the writer's values that the reader has neither by number nor by name. Renumbered values are reported
/// separately.
fn missing_values<'a>(reader: &NumberTable<'_>, writer: &'a Enum) -> Vec<&'a str> {
    let is_lacking = |constant: &&Constant| !reader.has(constant.number) && reader.number(&constant.name).is_none();
    writer.constants.iter().filter(is_lacking).map(|constant| &*constant.name).collect()
}

fn by_number(of: &Enum) -> BTreeMap<i32, Vec<&str>> {
    let mut names: BTreeMap<i32, Vec<&str>> = BTreeMap::new();
    for constant in &of.constants {
        names.entry(constant.number).or_default().push(&constant.name);
    }
    names
}
