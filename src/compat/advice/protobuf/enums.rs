//! Advice on added, removed, renumbered and renamed enum values.

use std::collections::BTreeMap;

use super::Adviser;
use super::numbers::{NumberTable, ParentType};
use crate::compat::advice::code::Code;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::normalize_name;
use crate::compat::model::direction::Direction;
use crate::schema::protobuf::{Constant, Enum};

impl Adviser<'_> {
    /// Compares two versions of an enum. `closed` has the directions in which the reader's enum is closed, so that it
    /// treats unknown numbers as unset.
    pub(super) fn compare_enums(&mut self, path: &str, name: &str, new: &Enum, old: &Enum, closed: Breaks) {
        let of = ParentType { path, name, is_enum: true };
        let (after, before) = (names(new), names(old));
        self.compare_numbers(&of, &after, &before, &|_, _| true);
        self.report_renamed_values(&of, new, old, (&after, &before));
        for (direction, reader, writer) in [(Direction::Backward, &after, old), (Direction::Forward, &before, new)] {
            if closed.has(direction) {
                self.report_unknown_values(&of, direction, &missing_values(reader, writer));
            }
        }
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
        let misread = of.misread(names, direction.into()).filter(|_| direction == Direction::Backward);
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
