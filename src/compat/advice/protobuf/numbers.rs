//! Advice on the numbers, names and reservations of fields and enum values.

use std::collections::{HashMap, HashSet};

use super::Adviser;
use crate::codes::Code;
use crate::compat::advice::messages::listed;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::names::normalize_name;
use crate::findings::Alternative;
use crate::findings::Remedy;
use crate::schema::protobuf::Reserved;

/// The used and reserved numbers and names of a message or enum.
pub(super) struct NumberTable<'a> {
    /// The number and name of each member.
    all: Vec<(i32, &'a str)>,
    by_number: HashMap<i32, &'a str>,
    by_name: HashMap<&'a str, i32>,
    reserved: Ranges,
    reserved_names: HashSet<&'a str>,
    /// Ranges declared for extensions.
    extensions: Ranges,
}

/// The message or enum being compared.
pub(super) struct ParentType<'a> {
    pub path: &'a str,
    /// The name without the package.
    pub name: &'a str,
    pub is_enum: bool,
}

impl<'a> NumberTable<'a> {
    pub(super) fn of(all: Vec<(i32, &'a str)>, reserved: &'a Reserved, extensions: &[(i32, i32)]) -> NumberTable<'a> {
        let by_number = all.iter().rev().copied().collect();
        let by_name = all.iter().rev().map(|(number, name)| (*name, *number)).collect();
        let reserved_names = reserved.names.iter().map(|name| &**name).collect();
        let (reserved, extensions) = (Ranges::of(&reserved.numbers), Ranges::of(extensions));
        NumberTable { all, by_number, by_name, reserved, reserved_names, extensions }
    }

    /// Looks up a member's number by name.
    pub(super) fn number(&self, name: &str) -> Option<i32> {
        self.by_name.get(name).copied()
    }

    /// Returns the member whose number and name are both absent from `other`, if there is exactly one.
    fn sole_addition(&self, other: &NumberTable<'_>) -> Option<(i32, &'a str)> {
        let mut new = self.all.iter().filter(|(number, name)| !other.has(*number) && other.number(name).is_none());
        new.next().copied().filter(|_| new.next().is_none())
    }

    pub(super) fn has(&self, number: i32) -> bool {
        self.by_number.contains_key(&number)
    }
}

impl ParentType<'_> {
    /// Describes a member: `field "M.x"`, `value "X" of enum "E"`.
    pub(super) fn describe_member(&self, name: &str) -> String {
        match self.is_enum {
            true => format!("value \"{name}\" of enum \"{}\"", self.name),
            false => format!("field \"{}.{name}\"", self.name),
        }
    }

    fn describe(&self) -> String {
        if self.is_enum { format!("enum \"{}\"", self.name) } else { format!("message \"{}\"", self.name) }
    }

    /// The values of these members are lost for these readers.
    pub(super) fn misread(&self, members: &[&str], state: impl Into<String>, readers: Breaks) -> Option<Misread> {
        let fields = members.iter().map(|member| format!("{}.{member}", self.name)).collect();
        Some(Misread::of_several(fields, state, readers))
    }

    fn member_path(&self, number: i32) -> String {
        format!("{}/{number}", self.path)
    }
}

/// Given `(new number, old number)`, returns whether the new member can read the old member's data.
type CanRead<'a> = &'a dyn Fn(i32, i32) -> bool;

impl Adviser<'_> {
    pub(super) fn compare_numbers(
        &mut self,
        of: &ParentType<'_>,
        new: &NumberTable<'_>,
        old: &NumberTable<'_>,
        is_read: CanRead<'_>,
    ) {
        let mut changed = Vec::new();
        let new_one = new.sole_addition(old);
        let added = new.all.iter().filter(|(_, name)| old.number(name).is_none());
        let respelled: HashMap<_, _> = added.map(|(number, name)| (normalize_name(name), *number)).collect();
        for &(number, name) in &old.all {
            if self.charge_name(of.path, of.name) {
                return;
            }
            match new.number(name).or_else(|| respelled.get(&normalize_name(name)).copied()) {
                Some(now) if now != number && old.by_name.get(name) == Some(&number) => {
                    changed.push((name, (number, now)));
                }
                Some(_) => {}
                None if new.has(number) || new.reserved.has(number) => {}
                None => self.not_reserved(of, name, number, new_one.filter(|(is, _)| is_read(*is, number))),
            }
        }
        // A field whose type also changed cannot return to its old number.
        let (moved, retyped): (Vec<_>, Vec<_>) = changed.into_iter().partition(|(_, (was, is))| is_read(*is, *was));
        for (name, numbers) in retyped {
            self.number_changed(of, name, numbers, (new, old), is_read);
        }
        match moved[..] {
            [] => {}
            [(name, numbers)] => self.number_changed(of, name, numbers, (new, old), is_read),
            _ => self.numbers_changed(of, &moved),
        }
        let added = new.all.iter().filter(|(number, name)| old.by_number.get(number) != Some(name));
        for &(number, name) in added {
            if self.charge_name(of.path, of.name) {
                return;
            }
            self.reserved_reused(of, name, number, old);
        }
        self.reservation_dropped(of, new, old);
    }

    fn number_changed(
        &mut self,
        of: &ParentType<'_>,
        name: &str,
        (was, is): (i32, i32),
        (new, old): (&NumberTable<'_>, &NumberTable<'_>),
        is_read: CanRead<'_>,
    ) {
        let (subject, version) = (of.describe_member(name), &self.version);
        let successor = new.by_number.get(&was);
        let misread = successor.filter(|_| is_read(was, was));
        let found = match misread {
            Some(other) => format!("are read as \"{other}\""),
            None => "are lost".to_owned(),
        };
        let removed = old.by_number.get(&is).filter(|removed| new.number(removed).is_none() && is_read(is, is));
        let taken =
            removed.map(|removed| format!(", and values of \"{removed}\" are read as \"{name}\"")).unwrap_or_default();
        let message =
            format!("{subject} changed from number {was} to {is}; its values written with {version} {found}{taken}");
        let remedy = match successor.filter(|other| old.number(other).is_none()) {
            _ if !is_read(is, was) => {
                Remedy::edit_or_acknowledge(format!("rename the new field \"{name}\""), Alternative::Or)
            }
            Some(other) => {
                Remedy::edit(format!("keep number {was} for \"{name}\", and give \"{other}\" an unused number"))
            }
            None => Remedy::edit(format!("keep number {was} for \"{name}\"")),
        };
        // Otherwise the change amounts to removing one field and adding another.
        if misread.is_some() || removed.is_some() || is_read(is, was) {
            self.breaks = Breaks::BOTH;
        }
        self.report_misread(
            Code::NumberChanged,
            of.member_path(is),
            message,
            remedy,
            of.misread(&[name], is.to_string(), Breaks::BOTH),
        );
    }

    /// Reports several renumbered members at once, typically all those after an inserted one.
    fn numbers_changed(&mut self, of: &ParentType<'_>, moved: &[(&str, (i32, i32))]) {
        let (names, numbers): (Vec<_>, Vec<_>) = moved.iter().map(|(name, (_, is))| (*name, is.to_string())).unzip();
        let misread = of.misread(&names, numbers.join(","), Breaks::BOTH);
        let (names, owner, old) = (super::quoted_list(&names), of.describe(), &self.version);
        let message =
            format!("{names} of {owner} were renumbered; their values written with {old} are misread or lost");
        let remedy = format!("keep the numbers from {old} and give additions unused numbers");
        self.breaks = Breaks::BOTH;
        self.report_misread(Code::NumberChanged, of.path.to_owned(), message, remedy, misread);
    }

    /// Reports a removed member whose number is not reserved. `new_one` is an added member that may be its rename.
    fn not_reserved(&mut self, of: &ParentType<'_>, name: &str, number: i32, new_one: Option<(i32, &str)>) {
        let message = format!(
            "{} was removed since {} without reserving number {number}; reusing the number would misread old data",
            of.describe_member(name),
            self.version
        );
        let renamed = new_one.map(|(_, new)| format!(", or keep number {number} for \"{new}\" if this is a rename"));
        let remedy = format!(
            "add reserved {number}; and reserved \"{name}\"; to {}{}",
            of.describe(),
            renamed.unwrap_or_default()
        );
        self.report(Code::NumberNotReserved, of.member_path(number), message, remedy);
    }

    fn reserved_reused(&mut self, of: &ParentType<'_>, name: &str, number: i32, old: &NumberTable<'_>) {
        let (subject, version) = (of.describe_member(name), &self.version);
        let (message, remedy) = if old.reserved.has(number) {
            let message =
                format!("{subject} uses number {number}, which {version} reserved; older data may be misread");
            (message, format!("reserve number {number} again and give \"{name}\" an unused number"))
        } else if old.extensions.has(number) {
            let message = format!(
                "{subject} uses number {number}, which is in an extension range of {version}; older data may be \
                 misread"
            );
            (message, format!("give \"{name}\" an unused number"))
        } else if old.reserved_names.contains(name) {
            let message = format!("{subject} uses a name that {version} reserved; older JSON data may be misread");
            (message, format!("reserve \"{name}\" again and choose an unused name"))
        } else {
            return;
        };
        let misread = of.misread(&[name], number.to_string(), Breaks::BOTH).filter(|_| old.reserved.has(number));
        self.report_misread(Code::ReservedReused, of.member_path(number), message, remedy, misread);
    }

    /// Reports numbers and names that are no longer reserved but still unused.
    fn reservation_dropped(&mut self, of: &ParentType<'_>, new: &NumberTable<'_>, old: &NumberTable<'_>) {
        let free = old.reserved.0.iter().flat_map(|range| new.reserved.subtract_from(*range));
        let mut dropped: Vec<String> =
            free.filter(|free| !is_single_used_number(*free, new)).map(describe_range).collect();
        let is_free = |name: &&&str| !new.reserved_names.contains(**name) && new.number(name).is_none();
        let mut names: Vec<&str> = old.reserved_names.iter().filter(is_free).copied().collect();
        names.sort_unstable();
        dropped.extend(names.into_iter().map(|name| format!("\"{name}\"")));
        if dropped.is_empty() {
            return;
        }
        let message = format!(
            "{} reserves {} in {}, but this schema does not; reuse would misread older data",
            self.version,
            listed(&dropped),
            of.describe()
        );
        let remedy = format!("keep the reservations from {}", self.version);
        self.report(Code::ReservationDropped, of.path.to_owned(), message, remedy);
    }
}

/// Whether the range is a single number that is now in use, which `Code::ReservedReused` covers.
fn is_single_used_number((first, last): (i32, i32), new: &NumberTable<'_>) -> bool {
    first == last && new.has(first)
}

/// Sorted inclusive ranges that neither overlap nor touch.
struct Ranges(Vec<(i32, i32)>);

impl Ranges {
    fn of(written: &[(i32, i32)]) -> Ranges {
        let mut sorted: Vec<(i32, i32)> = written.iter().copied().filter(|(first, last)| first <= last).collect();
        sorted.sort_unstable();
        let mut ranges: Vec<(i32, i32)> = Vec::new();
        for (first, last) in sorted {
            match ranges.last_mut() {
                Some(before) if first <= before.1.saturating_add(1) => before.1 = before.1.max(last),
                _ => ranges.push((first, last)),
            }
        }
        Ranges(ranges)
    }

    /// Returns the ranges that end at or after `number`.
    fn starting_at(&self, number: i32) -> &[(i32, i32)] {
        &self.0[self.0.partition_point(|(_, last)| *last < number)..]
    }

    fn has(&self, number: i32) -> bool {
        self.starting_at(number).first().is_some_and(|(first, _)| *first <= number)
    }

    /// Subtracts these ranges from the given range.
    fn subtract_from(&self, (first, last): (i32, i32)) -> Vec<(i32, i32)> {
        let mut left = Vec::new();
        let mut start = Some(first);
        for (taken_first, taken_last) in
            self.starting_at(first).iter().take_while(|(taken_first, _)| *taken_first <= last)
        {
            left.extend(start.filter(|start| start < taken_first).map(|start| (start, taken_first - 1)));
            start = taken_last.checked_add(1);
        }
        left.extend(start.filter(|start| *start <= last).map(|start| (start, last)));
        left
    }
}

fn describe_range((first, last): (i32, i32)) -> String {
    match last {
        _ if first == last => format!("number {first}"),
        i32::MAX => format!("{first} to max"),
        _ => format!("{first} to {last}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::nothing_subtracted((2, 5), &[], &[(2, 5)])]
    #[case::all_subtracted((2, 5), &[(1, 9)], &[])]
    #[case::a_hole((2, 9), &[(4, 5)], &[(2, 3), (6, 9)])]
    #[case::both_ends_subtracted((2, 9), &[(8, 12), (1, 3)], &[(4, 7)])]
    #[case::to_max((2, i32::MAX), &[(10, i32::MAX)], &[(2, 9)])]
    #[case::single((2, 2), &[(3, 3)], &[(2, 2)])]
    fn subtracts_ranges(#[case] range: (i32, i32), #[case] others: &[(i32, i32)], #[case] left: &[(i32, i32)]) {
        assert_eq!(Ranges::of(others).subtract_from(range), left);
    }
}
