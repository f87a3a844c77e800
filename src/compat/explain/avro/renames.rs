//! Detects fields that were renamed without an alias.
//!
//! Names that differ only in style are a certain rename. Alike names, an equal doc, shared words or an equal
//! position make it a guess.

use std::collections::{HashMap, HashSet};

use crate::compat::check::avro::fast_path;
use crate::compat::check::avro::rules::{self, Source};
use crate::compat::model::budget::Budget;
use crate::compat::model::name_index::pair_alike;
use crate::compat::model::names::{are_alike, describe, likeness};
use crate::schema::avro::{Record, Schema, TypeId};

/// An unmatched reader field, and one candidate for its old name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Renamed {
    /// The index in the reader's record.
    pub(crate) at: usize,
    /// The index in the writer's record.
    pub(crate) was: usize,
    /// Whether the names differ only in style.
    pub(crate) by_name: bool,
    /// Whether an alias alone would make it readable.
    pub(crate) is_readable: bool,
}

/// With more unmatched fields than this, their positions are not compared, and only similar names are found.
pub(crate) const MAX_LEFT: usize = 8;

/// Returns the renames in field order. A guess by words or position also requires compatible types, ignoring type names.
pub(crate) fn renamed(reader: (&Schema, &Record), writer: (&Schema, &Record), budget: &mut Budget) -> Vec<Renamed> {
    let (fields, written) = (&reader.1.fields, &writer.1.fields);
    budget.spend(fields.len() + written.len());
    let (new, removed) = if budget.is_spent() { Default::default() } else { loose(reader.1, writer.1) };
    if new.is_empty() || removed.is_empty() {
        return Vec::new();
    }
    let mut found = with_alike_names(reader, writer, (&new, &removed), budget);
    let paired: HashSet<usize> = found.iter().map(|renamed| renamed.at).collect();
    let mut new_left: Vec<Loose> = new.into_iter().filter(|new| !paired.contains(&new.at)).collect();
    let mut reads = |new: &Loose, removed: &Loose, how: Reads| {
        let (one, other) = ((reader.0, fields[new.at].kind), (writer.0, written[removed.at].kind));
        !budget.is_spent() && how(one, other, budget)
    };
    let by_doc = same_docs((reader.1, &new_left), (writer.1, &removed));
    for (new, removed) in by_doc {
        if found.iter().all(|renamed| renamed.was != removed.at) {
            let is_readable = reads(&new, &removed, fast_path::reads_type);
            found.push(Renamed { at: new.at, was: removed.at, by_name: false, is_readable });
            new_left.retain(|left| left.at != new.at);
        }
    }
    let taken: HashSet<usize> = found.iter().map(|renamed| renamed.was).collect();
    let gone_left: Vec<Loose> = removed.into_iter().filter(|removed| !taken.contains(&removed.at)).collect();
    if new_left.len().max(gone_left.len()) <= MAX_LEFT {
        let gone_words: Vec<_> = gone_left.iter().map(|removed| describe(&written[removed.at].name)).collect();
        let mut pairs = Vec::new();
        for new in &new_left {
            let new_words = describe(&fields[new.at].name);
            for (removed, gone_words) in gone_left.iter().zip(&gone_words) {
                let is_readable = reads(new, removed, fast_path::reads_type);
                if is_readable || reads(new, removed, fast_path::reads_under_other_names) {
                    let is_alike = are_alike(&fields[new.at].name, &written[removed.at].name);
                    let likeness = likeness(&new_words, gone_words).max(usize::from(is_alike));
                    pairs.push(Pair { new: *new, removed: *removed, likeness, is_readable });
                }
            }
        }
        found.extend(guessed(pairs));
    } else {
        let mut pairs = same_stems((reader.1, &new_left), (writer.1, &gone_left));
        pairs.retain(|(new, removed)| reads(new, removed, fast_path::reads_type));
        // In a record that was redesigned, a few names share a stem by chance.
        if pairs.len() * 2 > gone_left.len() {
            let renamed = |(new, removed): &(Loose, Loose)| Renamed {
                at: new.at,
                was: removed.at,
                by_name: false,
                is_readable: true,
            };
            found.extend(pairs.iter().map(renamed));
        }
    }
    found.sort_unstable_by_key(|renamed| (renamed.at, renamed.was));
    found
}

/// Pairs the fields whose names are alike, whatever their types. `name` is neither `first_name` nor `last_name`.
fn with_alike_names(
    reader: (&Schema, &Record),
    writer: (&Schema, &Record),
    (new, removed): (&[Loose], &[Loose]),
    budget: &mut Budget,
) -> Vec<Renamed> {
    let reads = |is: usize, was: usize, budget: &mut Budget| {
        let (field, before) = (&reader.1.fields[new[is].at], &writer.1.fields[removed[was].at]);
        !budget.is_spent() && fast_path::reads_type((reader.0, field.kind), (writer.0, before.kind), budget)
    };
    let names = Vec::from_iter(new.iter().map(|field| &*reader.1.fields[field.at].name));
    let old_names = Vec::from_iter(removed.iter().map(|field| &*writer.1.fields[field.at].name));
    let pairs = pair_alike(&names, &old_names, budget, reads).into_iter().filter(|pair| !pair.is_ambiguous);
    pairs
        .map(|pair| Renamed {
            at: new[pair.added].at,
            was: removed[pair.removed].at,
            by_name: pair.is_respelled,
            is_readable: reads(pair.added, pair.removed, budget),
        })
        .collect()
}

/// Pairs the fields that have the same doc.
fn same_docs(new: (&Record, &[Loose]), removed: (&Record, &[Loose])) -> Vec<(Loose, Loose)> {
    let (new_docs, old_docs) = (unique_docs(new.0), unique_docs(removed.0));
    let gone: HashMap<_, _> = removed.1.iter().map(|field| (field.at, *field)).collect();
    let pair = |field: &Loose| {
        let doc = new.0.fields[field.at].doc.filter(|doc| new_docs.contains_key(doc))?;
        Some((*field, *gone.get(old_docs.get(&doc)?)?))
    };
    new.1.iter().filter_map(pair).take(MAX_BY_DOC).collect()
}

const MAX_BY_DOC: usize = 100;

/// The position of each doc that only one field has. One that several share, such as "TODO", says nothing.
fn unique_docs(record: &Record) -> HashMap<u64, usize> {
    let mut all = HashMap::new();
    for (at, doc) in record.fields.iter().enumerate().filter_map(|(at, field)| Some((at, field.doc?))) {
        all.entry(doc).and_modify(|only| *only = None).or_insert(Some(at));
    }
    all.into_iter().filter_map(|(doc, only)| Some((doc, only?))).collect()
}

impl Renamed {
    /// Whether it is more than a guess, because the names are alike.
    pub(crate) fn is_evident(&self, reader: &Record, writer: &Record) -> bool {
        are_alike(&reader.fields[self.at].name, &writer.fields[self.was].name)
    }
}

/// Pairs the fields whose names differ only in their first or last word.
fn same_stems(new: (&Record, &[Loose]), removed: (&Record, &[Loose])) -> Vec<(Loose, Loose)> {
    let (new, removed) = (by_unique_stem(new), by_unique_stem(removed));
    let mut pairs: Vec<_> = new.iter().filter_map(|(stem, new)| new.zip(*removed.get(stem)?)).collect();
    pairs.sort_unstable_by_key(|(new, removed)| (new.at, removed.at));
    pairs.dedup_by_key(|(new, _)| new.at);
    pairs
}

/// The fields by their name, and by that name without its first or last word. None where several fields share that.
fn by_unique_stem((record, fields): (&Record, &[Loose])) -> HashMap<String, Option<Loose>> {
    let mut by_stem = HashMap::new();
    for field in fields {
        let words = describe(&record.fields[field.at].name);
        let shorter = [words.split_first(), words.split_last()].into_iter().flatten().map(|(_, rest)| rest);
        for stem in shorter.chain([&words[..]]).filter(|stem| !stem.is_empty()) {
            by_stem.entry(stem.join("_")).and_modify(|only| *only = None).or_insert(Some(*field));
        }
    }
    by_stem
}

/// Whether a reader's type reads a writer's.
type Reads = fn((&Schema, TypeId), (&Schema, TypeId), &mut Budget) -> bool;

/// The candidate old names: `tel or mobile`.
pub(crate) fn former_names(found: &[Renamed], writer: &Record) -> String {
    let names: Vec<&str> = found.iter().map(|renamed| &*writer.fields[renamed.was].name).collect();
    names.join(" or ")
}

/// An unmatched field's index, and the last matched writer field before it.
#[derive(Clone, Copy)]
struct Loose {
    at: usize,
    after: Option<usize>,
}

/// The unmatched fields of the reader and of the writer.
fn loose(reader: &Record, writer: &Record) -> (Vec<Loose>, Vec<Loose>) {
    let (mut new, mut removed, mut after) = (Vec::new(), Vec::new(), None);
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
            false => removed.push(Loose { at, after }),
        }
    }
    (new, removed)
}

/// A field of the reader, and a field of the writer that it may have been renamed from.
#[derive(Clone, Copy)]
struct Pair {
    new: Loose,
    removed: Loose,
    /// How many words their names share.
    likeness: usize,
    is_readable: bool,
}

impl Pair {
    fn shares_a_field(&self, other: &Pair) -> bool {
        self.new.at == other.new.at || self.removed.at == other.removed.at
    }

    /// Whether both fields follow the same unchanged field, and so have the same position.
    fn stands_there(&self) -> bool {
        self.new.after == self.removed.after
    }
}

/// Pairs fields by name similarity, then by position. If several were replaced at one position, all are candidates.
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
        let added: HashSet<usize> = there().map(|pair| pair.new.at).collect();
        let went: HashSet<usize> = there().map(|pair| pair.removed.at).collect();
        added.len() == went.len()
    };
    let all = found.iter().chain(pairs.iter().filter(is_even));
    let renamed = |pair: &Pair| {
        let Pair { new, removed, is_readable, .. } = *pair;
        Renamed { at: new.at, was: removed.at, by_name: false, is_readable }
    };
    all.map(renamed).collect()
}
