//! Fields that got another name: compat.md §7, A1. Only an alias says so for certain; without one, what was written
//! under the old name is not found. What speaks for it then is that the names are the same words; all else is a guess:
//! they share words, or one field stands where the other stood while no third one comes into question.

use std::collections::{HashMap, HashSet};

use crate::compat::check::avro::fast_path;
use crate::compat::check::avro::rules::{self, Source};
use crate::compat::model::budget::Effort;
use crate::compat::model::names::{likeness, words};
use crate::schema::avro::{Record, Schema, TypeId};

/// A field of the reader that no field of the writer matches, and the one of the writer that it seems to have been; or one
/// of several, each told by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Renamed {
    /// Its place in the reader's record.
    pub(crate) at: usize,
    /// The other's place in the writer's record.
    pub(crate) was: usize,
    /// Whether the names are the same words, spelled otherwise. If not, this is a guess.
    pub(crate) by_name: bool,
    /// Whether it reads the other one as soon as it has an alias for it. If not, its type changed as well.
    pub(crate) is_readable: bool,
}

/// So many fields of a side are held against each other by more than their spelling: where more came and went at once,
/// nobody can tell which was which.
const MAX_LEFT: usize = 8;

/// The fields of a reader's record that seem to be fields of the writer's under another name, in their order. Where that
/// is a guess, they read what the writer wrote in those, but for the names of types.
pub(crate) fn renamed(reader: (&Schema, &Record), writer: (&Schema, &Record), effort: &mut Effort) -> Vec<Renamed> {
    let (fields, written) = (&reader.1.fields, &writer.1.fields);
    effort.spend(fields.len() + written.len());
    let (new, gone) = if effort.is_spent() { Default::default() } else { loose(reader.1, writer.1) };
    if new.is_empty() || gone.is_empty() {
        return Vec::new();
    }
    let mut reads = |new: &Loose, gone: &Loose, how: Reads| {
        let (one, other) = ((reader.0, fields[new.at].kind), (writer.0, written[gone.at].kind));
        !effort.is_spent() && how(one, other, effort)
    };
    let mut spelled = HashMap::new();
    for gone in &gone {
        spelled.entry(words(&written[gone.at].name).concat()).or_insert(*gone);
    }
    let (mut found, mut new_left) = (Vec::new(), Vec::new());
    for new in new {
        match spelled.remove(&words(&fields[new.at].name).concat()) {
            Some(gone) => {
                let is_readable = reads(&new, &gone, fast_path::reads_type);
                found.push(Renamed { at: new.at, was: gone.at, by_name: true, is_readable });
            }
            None => new_left.push(new),
        }
    }
    let taken: HashSet<usize> = found.iter().map(|renamed| renamed.was).collect();
    let gone_left: Vec<Loose> = gone.into_iter().filter(|gone| !taken.contains(&gone.at)).collect();
    if new_left.len().max(gone_left.len()) <= MAX_LEFT {
        let gone_words: Vec<_> = gone_left.iter().map(|gone| words(&written[gone.at].name)).collect();
        let mut pairs = Vec::new();
        for new in &new_left {
            let new_words = words(&fields[new.at].name);
            for (gone, gone_words) in gone_left.iter().zip(&gone_words) {
                let is_readable = reads(new, gone, fast_path::reads_type);
                if is_readable || reads(new, gone, fast_path::reads_under_other_names) {
                    let likeness = likeness(&new_words, gone_words);
                    pairs.push(Pair { new: *new, gone: *gone, likeness, is_readable });
                }
            }
        }
        found.extend(guessed(pairs));
        found.sort_unstable_by_key(|renamed| (renamed.at, renamed.was));
    }
    found
}

/// Whether a reader's type reads a writer's.
type Reads = fn((&Schema, TypeId), (&Schema, TypeId), &mut Effort) -> bool;

/// What a field may have been called: `tel or mobile`.
pub(crate) fn former_names(found: &[Renamed], writer: &Record) -> String {
    let names: Vec<&str> = found.iter().map(|renamed| &*writer.fields[renamed.was].name).collect();
    names.join(" or ")
}

/// A field that the other side has no counterpart of: its place, and the last field of the writer before it that has one.
#[derive(Clone, Copy)]
struct Loose {
    at: usize,
    after: Option<usize>,
}

/// Those of the reader, and those of the writer.
fn loose(reader: &Record, writer: &Record) -> (Vec<Loose>, Vec<Loose>) {
    let (mut new, mut gone, mut after) = (Vec::new(), Vec::new(), None);
    let mut is_read = vec![false; writer.fields.len()];
    for (at, field) in reader.fields.iter().enumerate() {
        match rules::source(field, writer, at) {
            Source::At(found) | Source::Ambiguous(found) => {
                is_read[found] = true;
                after = Some(found);
            }
            Source::Missing => new.push(Loose { at, after }),
        }
    }
    after = None;
    for (at, is_read) in is_read.into_iter().enumerate() {
        match is_read {
            true => after = Some(at),
            false => gone.push(Loose { at, after }),
        }
    }
    (new, gone)
}

/// A field of the reader, and one of the writer that it may have been.
#[derive(Clone, Copy)]
struct Pair {
    new: Loose,
    gone: Loose,
    /// How many words their names share.
    likeness: usize,
    is_readable: bool,
}

impl Pair {
    fn shares_a_field(&self, other: &Pair) -> bool {
        self.new.at == other.new.at || self.gone.at == other.gone.at
    }

    /// Whether the one stands where the other stood.
    fn stands_there(&self) -> bool {
        self.new.after == self.gone.after
    }
}

/// The pairs whose fields can be meant for each other only: those whose names share most first, and what is left by its
/// place. Where as many came as went in one place, each may have been any of them.
fn guessed(mut pairs: Vec<Pair>) -> Vec<Renamed> {
    let mut found: Vec<Pair> = Vec::new();
    let mut shared: Vec<usize> = pairs.iter().map(|pair| pair.likeness).collect();
    shared.sort_unstable();
    shared.dedup();
    for least in shared.into_iter().rev() {
        let so_alike: Vec<Pair> = pairs.iter().copied().filter(|pair| pair.likeness >= least).collect();
        let is_alone = |pair: &&Pair| so_alike.iter().filter(|other| pair.shares_a_field(other)).count() == 1;
        let meant = so_alike.iter().filter(is_alone).filter(|pair| pair.likeness > 0 || pair.stands_there());
        found.extend(meant);
        pairs.retain(|pair| !found.iter().any(|one| one.shares_a_field(pair)));
    }
    pairs.retain(Pair::stands_there);
    let is_even = |pair: &&Pair| {
        let there = || pairs.iter().filter(|other| other.new.after == pair.new.after);
        let came: HashSet<usize> = there().map(|pair| pair.new.at).collect();
        let went: HashSet<usize> = there().map(|pair| pair.gone.at).collect();
        came.len() == went.len()
    };
    let all = found.iter().chain(pairs.iter().filter(is_even));
    let renamed = |pair: &Pair| {
        let Pair { new, gone, is_readable, .. } = *pair;
        Renamed { at: new.at, was: gone.at, by_name: false, is_readable }
    };
    all.map(renamed).collect()
}
