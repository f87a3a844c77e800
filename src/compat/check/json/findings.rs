//! An arena of differences. Path steps and the findings of a pair are shared, and only reported entries are rendered.

use std::ops::Range;

use super::node::{At, Side};
use crate::compat::model::finding;
use crate::compat::model::json_path::write_name;
use crate::compat::model::profile::Policy;
use crate::compat::model::rule::json::Rule;
use crate::schema::json::NodeId;

/// A difference before rendering.
#[derive(Clone, Debug)]
pub struct RawFinding {
    pub rule: Rule,
    /// Segments below the root, joined by `/`, with names as [`crate::compat::model::json_path`] writes them.
    pub path: String,
    /// The compared nodes of the old and the new schema. `None` if that schema has nothing at the path.
    pub old: Option<At>,
    pub new: Option<At>,
}

/// One segment of a path.
#[derive(Clone, Copy, Debug)]
pub enum Segment<'s> {
    /// A keyword or property name.
    Name(&'s str),
    /// An index under a keyword, as in `items/0`.
    Of(&'static str, usize),
}

impl<'s> From<&'s str> for Segment<'s> {
    fn from(name: &'s str) -> Segment<'s> {
        Segment::Name(name)
    }
}

impl Segment<'_> {
    fn write(self, path: &mut String) {
        match self {
            Segment::Name(name) => write_name(name, path),
            Segment::Of(keyword, at) => {
                path.push_str(keyword);
                path.push('/');
                path.push_str(&at.to_string());
            }
        }
    }

    /// Returns a cache key for this segment, using the address of its text rather than the content.
    fn key(self) -> (usize, usize) {
        match self {
            Segment::Name(name) => (name.as_ptr() as usize, name.len()),
            Segment::Of(keyword, at) => (keyword.as_ptr() as usize, usize::MAX - at),
        }
    }

    /// The approximate length, ignoring escapes.
    fn length(self) -> usize {
        match self {
            Segment::Name(name) => name.len(),
            Segment::Of(keyword, _) => keyword.len() + 8,
        }
    }
}

/// The index of a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PathId(u32);

impl PathId {
    pub const ROOT: PathId = PathId(u32::MAX);

    fn step(self) -> Option<usize> {
        (self != PathId::ROOT).then_some(self.0 as usize)
    }
}

struct Step<'s> {
    outer: PathId,
    segment: Segment<'s>,
    /// An upper bound on the length of the whole path, in bytes.
    length: u32,
}

/// One difference, or a reference to the list of a pair's differences. Kept small, because there may be a million.
#[derive(Clone, Copy)]
pub struct Entry {
    place: PathId,
    what: What,
}

#[derive(Clone, Copy)]
enum What {
    /// One difference: an index into `rules`, and the two compared nodes.
    Finding {
        rule: u8,
        old: NodeRef,
        new: NodeRef,
    },
    All(ListId),
}

/// A compact reference to a node in either schema, or to no node.
#[derive(Clone, Copy)]
struct NodeRef(u32);

impl NodeRef {
    fn of(at: Option<At>) -> NodeRef {
        NodeRef(at.map_or(u32::MAX, |at| (at.id.index() as u32) << 1 | u32::from(at.side == Side::Reader)))
    }

    fn at(self) -> Option<At> {
        let side = if self.0 & 1 == 1 { Side::Reader } else { Side::Writer };
        (self.0 != u32::MAX).then(|| side.at(NodeId::of(self.0 >> 1)))
    }
}

/// The index of a pair's list of findings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ListId(u32);

/// The findings of one pair. Its entries end where those of the next list start.
struct List {
    start: u32,
    nearest: Nearest,
}

/// The breaking difference with the shortest path.
#[derive(Clone, Copy)]
struct Nearest {
    length: u32,
    entry: u32,
}

impl Nearest {
    const NONE: Nearest = Nearest { length: u32::MAX, entry: u32::MAX };

    fn is_one(self) -> bool {
        self.entry != u32::MAX
    }
}

/// The number of stored path steps before `enter`, so that `leave` can drop unused ones.
#[derive(Clone, Copy)]
pub struct Entered(usize);

/// A checkpoint of the arena's size, for inspecting or discarding later entries.
#[derive(Clone, Copy)]
pub struct Mark {
    entries: usize,
    breaking: usize,
    used: usize,
}

pub struct Findings<'s> {
    policy: Policy,
    /// The distinct rules that were recorded.
    rules: Vec<Rule>,
    steps: Vec<Step<'s>>,
    /// A hash table of recently stored path steps, so that repeated ones are shared.
    recent: Vec<u32>,
    /// The number of stored path steps that entries still refer to. The next field counts only those of finished lists.
    used: usize,
    kept: usize,
    /// Entries that are not in a list yet, and the number of breaking ones.
    entries: Vec<Entry>,
    breaking: usize,
    listed: Vec<Entry>,
    lists: Vec<List>,
}

/// The limit on reported differences.
const MAX_FOUND: usize = 20_000;

/// The limit on the total bytes of reported paths. It is half the output limit, because each finding repeats its path
/// as an element name.
pub const MAX_TEXT: usize = finding::MAX_REPORTED / 2;

/// The initial size of the step cache.
const FIRST_SLOTS: usize = 64;
const MOST_SLOTS: usize = 8_192;

/// The limit on entries visited while flattening nested lists.
const MAX_VISITS: usize = 2_000_000;

impl<'s> Findings<'s> {
    pub fn new(policy: Policy) -> Findings<'s> {
        Findings {
            policy,
            rules: Vec::new(),
            steps: Vec::new(),
            recent: vec![u32::MAX; FIRST_SLOTS],
            used: 0,
            kept: 0,
            entries: Vec::new(),
            breaking: 0,
            listed: Vec::new(),
            lists: Vec::new(),
        }
    }

    /// Descends one segment. Pass the second result to `leave`.
    pub fn enter(&mut self, outer: PathId, segment: Segment<'s>) -> (PathId, Entered) {
        let entered = Entered(self.steps.len());
        if self.steps.len() > self.recent.len() && self.recent.len() < MOST_SLOTS {
            self.recent = vec![u32::MAX; MOST_SLOTS];
        }
        let (address, length) = segment.key();
        let slot = (outer.0 as usize).wrapping_mul(0x9e37_79b1) ^ (address >> 3) ^ length.wrapping_mul(0x85eb_ca6b);
        let slots = self.recent.len();
        let slot = &mut self.recent[slot % slots];
        let is_same = |step: &Step<'_>| step.outer == outer && step.segment.key() == (address, length);
        if self.steps.get(*slot as usize).is_some_and(is_same) {
            return (PathId(*slot), entered);
        }
        *slot = self.steps.len() as u32;
        let length = self.length(outer).saturating_add(u32::try_from(segment.length() + 1).unwrap_or(u32::MAX));
        self.steps.push(Step { outer, segment, length });
        (PathId(self.steps.len() as u32 - 1), entered)
    }

    /// Undoes `enter`, and drops the stored path step unless an entry refers to it.
    pub fn leave(&mut self, entered: Entered) {
        self.steps.truncate(self.used.max(entered.0));
    }

    fn length(&self, place: PathId) -> u32 {
        place.step().map_or(0, |step| self.steps[step].length)
    }

    pub fn add(&mut self, place: PathId, rule: Rule, old: Option<At>, new: Option<At>) {
        let number = self.rules.iter().position(|known| *known == rule).unwrap_or_else(|| {
            self.rules.push(rule);
            self.rules.len() - 1
        });
        let what = What::Finding { rule: number as u8, old: NodeRef::of(old), new: NodeRef::of(new) };
        self.push(Entry { place, what });
    }

    /// Records a whole list at a path.
    pub fn add_all(&mut self, place: PathId, id: ListId) {
        if !self.range(id).is_empty() {
            self.push(Entry { place, what: What::All(id) });
        }
    }

    fn push(&mut self, entry: Entry) {
        self.used = self.steps.len();
        self.breaking += usize::from(self.is_breaking(entry));
        self.entries.push(entry);
    }

    fn is_breaking(&self, entry: Entry) -> bool {
        match entry.what {
            What::Finding { rule, .. } => self.rules[usize::from(rule)].breaks(self.policy),
            What::All(id) => self.breaks(id),
        }
    }

    pub fn mark(&self) -> Mark {
        Mark { entries: self.entries.len(), breaking: self.breaking, used: self.used }
    }

    pub fn breaks_since(&self, mark: Mark) -> bool {
        self.breaking > mark.breaking
    }

    /// Discards the entries since a mark.
    pub fn discard_since(&mut self, mark: Mark) {
        self.entries.truncate(mark.entries);
        self.breaking = mark.breaking;
        self.used = self.kept.max(mark.used);
    }

    pub fn take_since(&mut self, mark: Mark) -> std::vec::Drain<'_, Entry> {
        self.breaking = mark.breaking;
        self.kept = self.used;
        self.entries.drain(mark.entries..)
    }

    /// Restores entries from `take_since`.
    pub fn put_back(&mut self, entries: &[Entry]) {
        for entry in entries {
            self.push(*entry);
        }
    }

    /// Moves the entries since a mark into a list.
    pub fn list_since(&mut self, mark: Mark) -> ListId {
        let start = self.listed.len();
        self.kept = self.used;
        self.listed.extend(self.entries.drain(mark.entries..));
        self.breaking = mark.breaking;
        let nearest = self.nearest(start);
        self.lists.push(List { start: start as u32, nearest });
        ListId(self.lists.len() as u32 - 1)
    }

    /// Removes the entries since a mark, and returns the nearest breaking one.
    pub fn nearest_since(&mut self, mark: Mark) -> Option<RawFinding> {
        let all = self.list_since(mark);
        if self.breaks(all) { self.nearest_finding(all) } else { None }
    }

    /// Removes the entries since a mark, and returns them up to the limits.
    pub fn all_since(&mut self, mark: Mark) -> Vec<RawFinding> {
        let (all, mut found) = (self.list_since(mark), Vec::new());
        self.flatten(all, &mut found);
        found
    }

    fn range(&self, id: ListId) -> Range<u32> {
        let next = self.lists.get(id.0 as usize + 1);
        self.lists[id.0 as usize].start..next.map_or(self.listed.len() as u32, |next| next.start)
    }

    /// Whether a list contains a breaking difference.
    pub fn breaks(&self, id: ListId) -> bool {
        self.lists[id.0 as usize].nearest.is_one()
    }

    fn nearest(&self, start: usize) -> Nearest {
        let breaking = (start..self.listed.len()).filter(|at| self.is_breaking(self.listed[*at]));
        let of = |at: usize| {
            let entry = &self.listed[at];
            let below = match entry.what {
                What::Finding { .. } => 0,
                What::All(id) => self.lists[id.0 as usize].nearest.length,
            };
            let length = self.length(entry.place).saturating_add(below);
            Nearest { length, entry: at as u32 }
        };
        breaking.map(of).min_by_key(|nearest| nearest.length).unwrap_or(Nearest::NONE)
    }

    /// The memory in use, in bytes.
    pub fn size(&self) -> usize {
        (self.entries.len() + self.listed.len()) * size_of::<Entry>()
            + self.steps.len() * size_of::<Step<'_>>()
            + self.lists.len() * size_of::<List>()
    }

    /// Returns the differences in order, up to the limits. Includes a breaking one if any exists; None if its path is
    /// too long.
    pub fn finish(mut self) -> Option<Vec<RawFinding>> {
        let all = self.list_since(Mark { entries: 0, breaking: 0, used: 0 });
        let mut found = Vec::new();
        let breaks = self.flatten(all, &mut found);
        if self.breaks(all) && !breaks {
            found.push(self.nearest_finding(all)?);
        }
        Some(found)
    }

    /// Flattens a list up to the limits. Returns whether a reported entry breaks.
    fn flatten(&self, all: ListId, found: &mut Vec<RawFinding>) -> bool {
        let (mut path, mut text, mut breaks) = (String::new(), 0, false);
        let mut under_way = vec![(self.range(all), 0)];
        let mut segments = Vec::new();
        let mut visits = 0;
        while let Some((rest, outer)) = under_way.last_mut() {
            let Some(at) = rest.next() else {
                under_way.pop();
                continue;
            };
            path.truncate(*outer);
            let entry = &self.listed[at as usize];
            let length = path.len() + self.length(entry.place) as usize;
            if found.len() == MAX_FOUND || text + length > MAX_TEXT {
                break;
            }
            visits += 1 + self.walk(entry.place, &mut path, &mut segments);
            if visits > MAX_VISITS {
                break;
            }
            match entry.what {
                What::All(id) => under_way.push((self.range(id), path.len())),
                What::Finding { rule, old, new } => {
                    text += path.len();
                    breaks |= self.is_breaking(*entry);
                    found.push(self.found(rule, path.clone(), old, new));
                }
            }
        }
        breaks
    }

    fn nearest_finding(&self, all: ListId) -> Option<RawFinding> {
        let mut nearest = self.lists[all.0 as usize].nearest;
        if nearest.length as usize > MAX_TEXT {
            return None;
        }
        let (mut path, mut segments) = (String::new(), Vec::new());
        loop {
            let entry = &self.listed[nearest.entry as usize];
            self.walk(entry.place, &mut path, &mut segments);
            match entry.what {
                What::Finding { rule, old, new } => return Some(self.found(rule, path, old, new)),
                What::All(id) => nearest = self.lists[id.0 as usize].nearest,
            }
        }
    }

    fn found(&self, rule: u8, path: String, old: NodeRef, new: NodeRef) -> RawFinding {
        RawFinding { rule: self.rules[usize::from(rule)], path, old: old.at(), new: new.at() }
    }

    /// Appends a stored path to a string. Returns the steps spent.
    fn walk(&self, place: PathId, path: &mut String, segments: &mut Vec<Segment<'s>>) -> usize {
        let (mut at, before) = (place, path.len());
        segments.clear();
        while let Some(step) = at.step() {
            let step = &self.steps[step];
            segments.push(step.segment);
            at = step.outer;
        }
        for segment in segments.iter().rev() {
            if !path.is_empty() {
                path.push('/');
            }
            segment.write(path);
        }
        segments.len() + (path.len() - before) / 64
    }
}
