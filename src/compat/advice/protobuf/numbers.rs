//! A9: numbers and names of fields and constants, and what is reserved of them.

use std::collections::{HashMap, HashSet};

use super::Adviser;
use crate::compat::advice::breaks::Breaks;
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::listed;
use crate::schema::protobuf::Reserved;

/// The numbers of a message or an enum.
pub(super) struct Names<'a> {
    /// Number and name, by number.
    all: Vec<(i32, &'a str)>,
    by_number: HashMap<i32, &'a str>,
    by_name: HashMap<&'a str, i32>,
    reserved: Ranges,
    reserved_names: HashSet<&'a str>,
    /// What others may give to fields of theirs.
    extensions: Ranges,
}

/// Whose numbers they are.
pub(super) struct Owner<'a> {
    pub path: &'a str,
    /// Without the package.
    pub name: &'a str,
    pub is_enum: bool,
}

impl<'a> Names<'a> {
    pub(super) fn of(all: Vec<(i32, &'a str)>, reserved: &'a Reserved, extensions: &[(i32, i32)]) -> Names<'a> {
        let by_number = all.iter().rev().copied().collect();
        let by_name = all.iter().rev().map(|(number, name)| (*name, *number)).collect();
        let reserved_names = reserved.names.iter().map(|name| &**name).collect();
        let (reserved, extensions) = (Ranges::of(&reserved.numbers), Ranges::of(extensions));
        Names { all, by_number, by_name, reserved, reserved_names, extensions }
    }

    /// The number of a name.
    pub(super) fn number(&self, name: &str) -> Option<i32> {
        self.by_name.get(name).copied()
    }

    /// The only one whose number and name the other does not have.
    fn only_one_that_is_not_in(&self, other: &Names<'_>) -> Option<(i32, &'a str)> {
        let mut new = self.all.iter().filter(|(number, name)| !other.has(*number) && other.number(name).is_none());
        new.next().copied().filter(|_| new.next().is_none())
    }

    pub(super) fn has(&self, number: i32) -> bool {
        self.by_number.contains_key(&number)
    }
}

impl Owner<'_> {
    /// `field x of M`, `constant X of enum E`
    pub(super) fn subject(&self, name: &str) -> String {
        match self.is_enum {
            true => format!("constant {name} of enum {}", self.name),
            false => format!("field {name} of {}", self.name),
        }
    }

    fn words(&self) -> String {
        if self.is_enum { format!("enum {}", self.name) } else { self.name.to_owned() }
    }

    fn at(&self, number: i32) -> String {
        format!("{}/{number}", self.path)
    }
}

/// Whether what has the first number now is read from what had the second one.
type IsRead<'a> = &'a dyn Fn(i32, i32) -> bool;

impl Adviser<'_> {
    pub(super) fn numbers(&mut self, of: &Owner<'_>, new: &Names<'_>, old: &Names<'_>, is_read: IsRead<'_>) {
        let mut changed = Vec::new();
        let new_one = new.only_one_that_is_not_in(old);
        for &(number, name) in &old.all {
            if self.named_in(of.path, of.name) {
                return;
            }
            match new.number(name) {
                Some(now) if now != number && old.by_name.get(name) == Some(&number) => {
                    changed.push((name, (number, now)));
                }
                Some(_) => {}
                None if new.has(number) || new.reserved.has(number) => {}
                None => self.not_reserved(of, name, number, new_one.filter(|(is, _)| is_read(*is, number))),
            }
        }
        // What has another type as well cannot get its number back.
        let (moved, retyped): (Vec<_>, Vec<_>) = changed.into_iter().partition(|(_, (was, is))| is_read(*is, *was));
        for (name, numbers) in retyped {
            self.number_changed(of, name, numbers, (new, old), is_read);
        }
        match moved[..] {
            [] => {}
            [(name, numbers)] => self.number_changed(of, name, numbers, (new, old), is_read),
            _ => self.numbers_changed(of, &moved.into_iter().map(|(name, _)| name).collect::<Vec<_>>()),
        }
        let came = new.all.iter().filter(|(number, name)| old.by_number.get(number) != Some(name));
        for &(number, name) in came {
            if self.named_in(of.path, of.name) {
                return;
            }
            self.reserved_reused(of, name, number, old);
        }
        self.reservation_dropped(of, new, old);
    }

    fn number_changed(
        &mut self,
        of: &Owner<'_>,
        name: &str,
        (was, is): (i32, i32),
        (new, old): (&Names<'_>, &Names<'_>),
        is_read: IsRead<'_>,
    ) {
        let (subject, version) = (of.subject(name), &self.version);
        let successor = new.by_number.get(&was);
        let misread = successor.filter(|_| is_read(was, was));
        let found = match misread {
            Some(other) => format!("take what {version} wrote as {name} for {other}"),
            None => format!("do not find what {version} wrote as {name}"),
        };
        let gone = old.by_number.get(&is).filter(|gone| new.number(gone).is_none() && is_read(is, is));
        let taken = gone.map(|gone| format!(", and take what it wrote as {gone} for {name}")).unwrap_or_default();
        let message =
            format!("{subject} has number {is}, and {was} in {version}: readers of this schema {found}{taken}");
        let remedy = match successor.filter(|other| old.number(other).is_none()) {
            _ if !is_read(is, was) => format!("give the new field {name} another name, or acknowledge this"),
            Some(other) => format!(
                "if {name} is that of {version}, keep number {was} for it and give {other} a number that was never used; \
                 if it is new, give it another name"
            ),
            None => format!("keep number {was} for {name}"),
        };
        // Else one field went, and a new one came.
        if misread.is_some() || gone.is_some() || is_read(is, was) {
            self.breaks = Breaks::BOTH;
        }
        self.give(Code::NumberChanged, of.at(is), message, remedy);
    }

    /// Often all that comes after a new one.
    fn numbers_changed(&mut self, of: &Owner<'_>, names: &[&str]) {
        let (names, owner, old) = (listed(names), of.words(), &self.version);
        let message = format!(
            "{names} of {owner} have other numbers than in {old}: readers of this schema take what {old} wrote there for \
             something else, or do not find it"
        );
        let remedy = format!("keep the numbers of {old}, and give what is new numbers that were never used");
        self.breaks = Breaks::BOTH;
        self.give(Code::NumberChanged, of.path.to_owned(), message, remedy);
    }

    /// What came meanwhile may be the same under another name.
    fn not_reserved(&mut self, of: &Owner<'_>, name: &str, number: i32, new_one: Option<(i32, &str)>) {
        let message = format!(
            "{} is gone since {}, and number {number} is not reserved: whoever gives it to something else misreads data \
             that still has {name}",
            of.subject(name),
            self.version
        );
        let renamed = new_one.map(|(_, new)| format!(", or keep number {number} for {new} if that is its new name"));
        let remedy =
            format!("add reserved {number}; and reserved \"{name}\"; to {}{}", of.words(), renamed.unwrap_or_default());
        self.give(Code::NumberNotReserved, of.at(number), message, remedy);
    }

    fn reserved_reused(&mut self, of: &Owner<'_>, name: &str, number: i32, old: &Names<'_>) {
        let (subject, version) = (of.subject(name), &self.version);
        let (message, remedy) = if old.reserved.has(number) {
            let message = format!(
                "{subject} has number {number}, which {version} reserved: data of earlier versions may hold something else there"
            );
            (message, format!("reserve number {number} again and give {name} one that was never used"))
        } else if old.extensions.has(number) {
            let message = format!(
                "{subject} has number {number}, which {version} left to extensions: data of earlier versions may hold one there"
            );
            (message, format!("give {name} a number that was never used"))
        } else if old.reserved_names.contains(name) {
            let message = format!(
                "{subject} has a name that {version} reserved: JSON of earlier versions may hold something else there"
            );
            (message, format!("reserve \"{name}\" again and choose a name that was never used"))
        } else {
            return;
        };
        self.give(Code::ReservedReused, of.at(number), message, remedy);
    }

    /// What is no longer reserved, and not in use either.
    fn reservation_dropped(&mut self, of: &Owner<'_>, new: &Names<'_>, old: &Names<'_>) {
        let free = old.reserved.0.iter().flat_map(|range| new.reserved.without(*range));
        let mut dropped: Vec<String> = free.filter(|free| !is_one_in_use(*free, new)).map(range_words).collect();
        let is_free = |name: &&&str| !new.reserved_names.contains(**name) && new.number(name).is_none();
        let mut names: Vec<&str> = old.reserved_names.iter().filter(is_free).copied().collect();
        names.sort_unstable();
        dropped.extend(names.into_iter().map(|name| format!("\"{name}\"")));
        if dropped.is_empty() {
            return;
        }
        let message = format!(
            "{} reserves {} of {}, and this schema does not: whoever uses that for something else misreads data of \
             earlier versions",
            self.version,
            listed(&dropped),
            of.words()
        );
        let remedy = format!("keep that reserved, as in {}", self.version);
        self.give(Code::ReservationDropped, of.path.to_owned(), message, remedy);
    }
}

/// A single number that is in use is told by itself.
fn is_one_in_use((first, last): (i32, i32), new: &Names<'_>) -> bool {
    first == last && new.has(first)
}

/// Numbers as ranges that neither touch nor overlap, in order.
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

    /// Those from the first that does not end before a number.
    fn from(&self, number: i32) -> &[(i32, i32)] {
        &self.0[self.0.partition_point(|(_, last)| *last < number)..]
    }

    fn has(&self, number: i32) -> bool {
        self.from(number).first().is_some_and(|(first, _)| *first <= number)
    }

    /// What is left of a range when these are taken out of it.
    fn without(&self, (first, last): (i32, i32)) -> Vec<(i32, i32)> {
        let mut left = Vec::new();
        let mut start = Some(first);
        for (taken_first, taken_last) in self.from(first).iter().take_while(|(taken_first, _)| *taken_first <= last) {
            left.extend(start.filter(|start| start < taken_first).map(|start| (start, taken_first - 1)));
            start = taken_last.checked_add(1);
        }
        left.extend(start.filter(|start| *start <= last).map(|start| (start, last)));
        left
    }
}

fn range_words((first, last): (i32, i32)) -> String {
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
    #[case::nothing_taken((2, 5), &[], &[(2, 5)])]
    #[case::all_taken((2, 5), &[(1, 9)], &[])]
    #[case::a_hole((2, 9), &[(4, 5)], &[(2, 3), (6, 9)])]
    #[case::the_ends((2, 9), &[(8, 12), (1, 3)], &[(4, 7)])]
    #[case::to_max((2, i32::MAX), &[(10, i32::MAX)], &[(2, 9)])]
    #[case::single((2, 2), &[(3, 3)], &[(2, 2)])]
    fn ranges_are_taken_out_of_a_range(
        #[case] range: (i32, i32),
        #[case] others: &[(i32, i32)],
        #[case] left: &[(i32, i32)],
    ) {
        assert_eq!(Ranges::of(others).without(range), left);
    }
}
