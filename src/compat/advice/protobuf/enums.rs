//! Two enums of one name: A4, A9 and A12.

use std::collections::BTreeMap;

use super::Adviser;
use super::fields::letters;
use super::numbers::{Names, Owner};
use crate::compat::advice::breaks::Breaks;
use crate::compat::advice::code::Code;
use crate::compat::advice::messages::listed;
use crate::compat::model::direction::Direction;
use crate::schema::protobuf::{Constant, Enum};

impl Adviser<'_> {
    /// `closed` says whose enum is closed: its readers take a number that it lacks for no value at all.
    pub(super) fn constants(&mut self, path: &str, name: &str, new: &Enum, old: &Enum, closed: Breaks) {
        let of = Owner { path, name, is_enum: true };
        let (after, before) = (names(new), names(old));
        self.numbers(&of, &after, &before, &|_, _| true);
        self.renamed(&of, new, old, (&after, &before));
        for (direction, reader, writer) in [(Direction::Backward, &after, old), (Direction::Forward, &before, new)] {
            if closed.has(direction) {
                self.unseen(&of, direction, &lacking(reader, writer));
            }
        }
    }

    /// A4: constants that readers in a direction take for no value.
    fn unseen(&mut self, of: &Owner<'_>, direction: Direction, names: &[&str]) {
        if names.is_empty() {
            return;
        }
        self.breaks.add(direction.into());
        if !self.change.promises(direction) {
            return;
        }
        let (name, names, version) = (of.name, listed(names), &self.version);
        let (code, message, remedy) = match direction {
            Direction::Backward => (
                Code::EnumDefaultHides,
                format!(
                    "enum {name} no longer has {names}: where {version} wrote that, readers of this schema see no value, \
                     without an error"
                ),
                format!("keep {names} in enum {name} for as long as there is such data"),
            ),
            Direction::Forward => (
                Code::EnumGrew,
                format!(
                    "enum {name} has the new {names}: where that is written, readers with {version} see no value, without \
                     an error"
                ),
                format!("upgrade every reader before {names} is written"),
            ),
        };
        self.give(code, of.path.to_owned(), message, remedy);
    }

    /// A number whose names are all others, none of which has another number on the other side: A12 where the words are
    /// the same, and A9 otherwise.
    fn renamed(&mut self, of: &Owner<'_>, new: &Enum, old: &Enum, (after, before): (&Names<'_>, &Names<'_>)) {
        let now = by_number(new);
        for (number, was) in by_number(old) {
            let Some(is) = now.get(&number) else { continue };
            let stays = was.iter().any(|name| after.number(name).is_some())
                || is.iter().any(|name| before.number(name).is_some());
            let (Some(is), Some(was), false) = (is.first(), was.first(), stays) else { continue };
            if self.named_in(of.path, of.name) {
                return;
            }
            let path = format!("{}/{number}", of.path);
            if letters_in(of, is) != letters_in(of, was) {
                self.reused(path, (number, &format!("enum {}", of.name)), [is, was], [is, was]);
                continue;
            }
            let message = format!(
                "{} is named {was} in {}: the bytes are the same, but JSON and generated code follow the name",
                of.subject(is),
                self.version
            );
            let remedy =
                format!("keep {was} beside it with option allow_alias, or change code together with this schema");
            self.give(Code::Renamed, path, message, remedy);
        }
    }
}

/// Those of a constant without the name of its enum, which many put first: `ORDER_STATUS_PAID` of `OrderStatus`.
fn letters_in(of: &Owner<'_>, constant: &str) -> String {
    let (all, of_enum) = (letters(constant), letters(of.name.rsplit('.').next().unwrap_or_default()));
    all.strip_prefix(&of_enum).map(str::to_owned).unwrap_or(all)
}

fn names(of: &Enum) -> Names<'_> {
    let all = of.constants.iter().map(|constant| (constant.number, &*constant.name)).collect();
    Names::of(all, &of.reserved, &[])
}

/// The constants of one side that the other has neither by number nor by name. One that has another number is told by
/// itself.
fn lacking<'a>(reader: &Names<'_>, writer: &'a Enum) -> Vec<&'a str> {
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
