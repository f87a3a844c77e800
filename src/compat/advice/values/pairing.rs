//! Matches the records and fields of two outlines, as readers do.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use super::outline::{Field, Link, Outline, Record};
use crate::api::SchemaType;
use crate::compat::model::budget::Budget;
use crate::compat::model::names::describe;

/// The cost of matching a field or a record, besides its name.
const UNITS_OF_MEMBER: usize = 20;

/// Each pair of records is one node, at the first place where it is found.
pub(super) struct Pairing<'o> {
    pub format: SchemaType,
    pub nodes: Vec<Node<'o>>,
    /// Whether a limit has left some out.
    pub is_cut: bool,
}

/// A new record and its old form. A record that only one side has at this place stands alone.
#[derive(Default)]
pub(super) struct Node<'o> {
    pub new: Option<&'o Record>,
    pub old: Option<&'o Record>,
    /// The node and the field that lead here. None for a root.
    pub parent: Option<(usize, &'o Field)>,
    /// The last step, in the new schema if that has the record.
    link: Option<&'o Link>,
    /// Whether either side is a branch of a JSON union.
    pub is_branch: bool,
    /// Each new field with its old form.
    pub kept: Vec<(&'o Field, &'o Field)>,
    pub added: Vec<&'o Field>,
    pub removed: Vec<&'o Field>,
    /// The nodes of the records that each field holds.
    pub children: Vec<(&'o Field, usize)>,
}

/// A field in a node.
#[derive(Clone, Copy)]
pub(super) struct Placed<'o> {
    pub node: usize,
    pub field: &'o Field,
}

/// Identifies a field in a node.
pub(super) type Address = (usize, *const Field);

impl Placed<'_> {
    pub(super) fn address(&self) -> Address {
        (self.node, self.field)
    }
}

type Links<'o> = (Option<&'o Link>, Option<&'o Link>);

impl Node<'_> {
    pub(super) fn is_on_both_sides(&self) -> bool {
        self.new.is_some() && self.old.is_some()
    }
}

impl<'o> Pairing<'o> {
    pub(super) fn of(new: &'o Outline, old: &'o Outline) -> Pairing<'o> {
        let mut matcher = Matcher { new, old, readers: HashMap::new(), budget: Budget::default() };
        let (mut nodes, mut positions) = (Vec::<Node<'o>>::new(), HashMap::new());
        let mut roots = matcher.records(&new.roots, &old.roots);
        // A Protobuf message that only one side has matters only where a field holds it.
        roots.retain(|(is, was)| new.format != SchemaType::Protobuf || is.is_some() && was.is_some());
        let mut next: Vec<(Option<(usize, &Field)>, Links<'o>)> =
            roots.into_iter().rev().map(|links| (None, links)).collect();
        while let Some((parent, (is, was))) = next.pop().filter(|_| !matcher.budget.is_spent()) {
            let records = (is.map(|link| link.record), was.map(|link| link.record));
            let position = *positions.entry(records).or_insert(nodes.len());
            if let Some((parent, field)) = parent {
                nodes[parent].children.push((field, position));
            }
            if position < nodes.len() {
                continue;
            }
            let is_branch = is.into_iter().chain(was).any(|link| link.is_branch);
            let (new, old) = (records.0.map(|at| &new.records[at]), records.1.map(|at| &old.records[at]));
            let node = Node { parent, link: is.or(was), is_branch, ..matcher.fields(new, old) };
            let children = matcher.children(&node).into_iter().rev();
            next.extend(children.map(|(field, links)| (Some((position, field)), links)));
            nodes.push(node);
        }
        Pairing { format: new.format, nodes, is_cut: new.is_cut || old.is_cut || matcher.budget.is_spent() }
    }

    /// The name by which an acknowledgement knows a field: after its type, or else by its place in the data.
    pub(super) fn name_of(&self, placed: Placed<'_>) -> String {
        match &placed.field.owner {
            Some(owner) => format!("{owner}.{}", placed.field.name),
            None => format!("$.{}", self.place_of(placed, ".[]")),
        }
    }

    /// Tells a property from those with its name in other branches of a JSON union. Empty where the name does.
    pub(super) fn branch_of(&self, placed: Placed<'_>) -> String {
        let is_shared = placed.field.owner.is_none() && self.way_to(placed.node).iter().any(|(_, link)| link.is_branch);
        if is_shared { self.position_of(placed) } else { String::new() }
    }

    /// Whether one message can hold both records, because no union separates them.
    pub(super) fn are_in_one_message(&self, one: usize, other: usize, budget: &mut Budget) -> bool {
        let (one, other) = (self.way_to(one), self.way_to(other));
        budget.spend(one.len() + other.len());
        let fork = one.into_iter().zip(other).find(|(one, other)| !std::ptr::eq(one.1, other.1));
        fork.is_none_or(|((one, _), (other, _))| one.map(std::ptr::from_ref) != other.map(std::ptr::from_ref))
    }

    /// Names a field for a message, such as `field "address.zip"`.
    pub(super) fn describe(&self, placed: Placed<'_>) -> String {
        match self.format {
            SchemaType::Protobuf => format!("field \"{}\"", self.name_of(placed)),
            SchemaType::Avro => format!("field \"{}\"", self.place_of(placed, "[]")),
            SchemaType::Json => format!("property \"{}\"", self.place_of(placed, "[]")),
        }
    }

    /// The path of a field of the new schema, in the registry's notation.
    pub(super) fn position_of(&self, Placed { node, field }: Placed<'_>) -> String {
        if let (SchemaType::Protobuf, Some(owner)) = (self.format, &field.owner) {
            return format!("#/{}{}", owner.replace('.', "/"), field.step);
        }
        let mut position = if self.format == SchemaType::Json { "#" } else { "" }.to_owned();
        for (parent, link) in self.way_to(node) {
            position.extend([parent.map_or("", |parent| &parent.step), &link.step]);
        }
        position + &field.step
    }

    /// The dotted path in the data. `list` marks each list on the way.
    fn place_of(&self, Placed { node, field }: Placed<'_>, list: &str) -> String {
        let steps = self
            .way_to(node)
            .into_iter()
            .map(|(parent, link)| format!("{}{}", parent.map_or("", |parent| &parent.name), list.repeat(link.lists)));
        let steps = Vec::from_iter(steps.chain([field.name.to_string()]));
        steps.join(".").trim_start_matches('.').to_owned()
    }

    /// The fields and links from a root to a node.
    fn way_to(&self, node: usize) -> Vec<(Option<&'o Field>, &'o Link)> {
        let upwards = std::iter::successors(Some(&self.nodes[node]), |node| Some(&self.nodes[node.parent?.0]));
        let mut way: Vec<_> =
            upwards.filter_map(|node| Some((node.parent.map(|(_, field)| field), node.link?))).collect();
        way.reverse();
        way
    }

    /// The `start` nodes and all that they hold, nearest first.
    pub(super) fn reached_from(&self, start: impl IntoIterator<Item = usize>, budget: &mut Budget) -> Vec<usize> {
        let mut seen = HashSet::new();
        let mut all: Vec<usize> = start.into_iter().filter(|node| seen.insert(*node)).collect();
        let mut at = 0;
        while let Some(node) = all.get(at).map(|node| &self.nodes[*node]).filter(|_| !budget.is_spent()) {
            budget.spend(1 + node.children.len());
            all.extend(node.children.iter().map(|(_, child)| *child).filter(|child| seen.insert(*child)));
            at += 1;
        }
        all
    }
}

struct Matcher<'o> {
    new: &'o Outline,
    old: &'o Outline,
    /// The result for each new and old list of records, because many fields may share a union.
    readers: HashMap<[Vec<usize>; 2], Vec<Option<usize>>>,
    budget: Budget,
}

impl<'o> Matcher<'o> {
    /// Matches by number, name or alias. A Protobuf name under another number is neither added nor removed.
    fn fields(&mut self, new: Option<&'o Record>, old: Option<&'o Record>) -> Node<'o> {
        let (fields, old_fields) = (new.map_or(&[][..], |it| &it.fields), old.map_or(&[][..], |it| &it.fields));
        self.budget.spend(fields.iter().chain(old_fields).map(cost_of).sum());
        let by_name: HashMap<&str, usize> = old_fields.iter().map(|field| &*field.name).zip(0..).collect();
        let by_number: HashMap<i32, usize> =
            old_fields.iter().zip(0..).filter_map(|(field, at)| Some((field.number?, at))).collect();
        let mut node =
            Node { new, old, kept: Vec::with_capacity(fields.len().min(old_fields.len())), ..Node::default() };
        let mut is_continued = vec![false; old_fields.len()];
        for field in fields {
            let namesakes = [&field.name].into_iter().chain(&field.aliases).filter_map(|name| by_name.get(&**name));
            let namesakes: Vec<usize> = namesakes.copied().collect();
            let source = field.number.map_or(namesakes.first(), |number| by_number.get(&number)).copied();
            match source {
                Some(at) => node.kept.push((field, &old_fields[at])),
                None if namesakes.is_empty() => node.added.push(field),
                None => {}
            }
            source.into_iter().chain(namesakes).for_each(|at| is_continued[at] = true);
        }
        node.removed =
            old_fields.iter().zip(is_continued).filter(|(_, is_kept)| !is_kept).map(|(field, _)| field).collect();
        node
    }

    /// The records that the fields of a node hold.
    fn children(&mut self, node: &Node<'o>) -> Vec<(&'o Field, Links<'o>)> {
        let kept = node.kept.iter().map(|(is, was)| (*is, &is.content.links[..], &was.content.links[..]));
        let added = node.added.iter().map(|is| (*is, &is.content.links[..], &[][..]));
        let removed = node.removed.iter().map(|was| (*was, &[][..], &was.content.links[..]));
        let all = kept.chain(added).chain(removed);
        all.flat_map(|(field, new, old)| self.records(new, old).into_iter().map(move |links| (field, links))).collect()
    }

    /// Gives each old record the new one that reads it. The rest stand alone.
    fn records(&mut self, new: &'o [Link], old: &'o [Link]) -> Vec<Links<'o>> {
        self.budget.spend(UNITS_OF_MEMBER * (new.len() + old.len()));
        if self.budget.is_spent() {
            return Vec::new();
        }
        let readers = match (new.len(), old.len()) {
            (0, count) | (_, count @ 0) => vec![None; count],
            (1, 1) => vec![Some(0)],
            _ => self.readers_in_union([new, old].map(|links| links.iter().map(|link| link.record).collect())),
        };
        let taken: HashSet<usize> = readers.iter().flatten().copied().collect();
        let alone = new.iter().enumerate().filter(|(at, _)| !taken.contains(at)).map(|(_, is)| (Some(is), None));
        old.iter().zip(readers).map(|(was, reader)| (reader.map(|at| &new[at]), Some(was))).chain(alone).collect()
    }

    /// For each old record, the position of the new one that reads it.
    fn readers_in_union(&mut self, records: [Vec<usize>; 2]) -> Vec<Option<usize>> {
        let readers = self.readers.entry(records).or_insert_with_key(|[new, old]| {
            let new = Vec::from_iter(new.iter().map(|at| &self.new.records[*at]));
            let old = Vec::from_iter(old.iter().map(|at| &self.old.records[*at]));
            let pair = if self.new.format == SchemaType::Json { by_properties } else { by_name };
            pair(&new, &old, &mut self.budget)
        });
        readers.clone()
    }
}

fn cost_of(field: &Field) -> usize {
    UNITS_OF_MEMBER * (1 + field.aliases.len()) + field.name.len() / 8
}

/// Prefers the full name to an alias, and that to the short name.
fn by_name(new: &[&Record], old: &[&Record], budget: &mut Budget) -> Vec<Option<usize>> {
    fn short(name: &str) -> &str {
        name.rsplit('.').next().unwrap_or(name)
    }
    let (mut full_names, mut short_names) = (HashMap::new(), HashMap::new());
    let old_names: HashSet<&str> = old.iter().filter_map(|record| record.name.as_deref()).collect();
    for (at, record) in new.iter().enumerate() {
        let name = record.name.as_deref().unwrap_or_default();
        budget.spend(name.len() / 8 + UNITS_OF_MEMBER * record.aliases.len());
        full_names.insert(name, at);
        record.aliases.iter().for_each(|alias| _ = full_names.entry(&**alias).or_insert(at));
        if !old_names.contains(name) {
            short_names.entry(short(name)).or_insert(at);
        }
    }
    let reader_of = |name: &str| full_names.get(name).or_else(|| short_names.get(short(name))).copied();
    old.iter().map(|record| reader_of(record.name.as_deref()?)).collect()
}

/// Pairs equal JSON branches first. Each other one gets the most similar changed branch that no constant rules out,
/// or else the first such branch that is left.
fn by_properties(new: &[&Record], old: &[&Record], budget: &mut Budget) -> Vec<Option<usize>> {
    budget.spend(new.iter().chain(old).flat_map(|record| &record.fields).map(cost_of).sum());
    let mut by_signature: HashMap<_, Vec<usize>> = HashMap::new();
    new.iter().enumerate().rev().for_each(|(at, record)| by_signature.entry(signature(record)).or_default().push(at));
    let mut readers: Vec<_> = old.iter().map(|record| by_signature.get_mut(&signature(record))?.pop()).collect();

    let mut changed: Vec<usize> = by_signature.into_values().flatten().collect();
    changed.sort_unstable();
    let spelled = |record: &Record| -> Spelled {
        record.fields.iter().map(|field| (describe(&field.name).concat(), field.content.constant.clone())).collect()
    };
    let changed = Vec::from_iter(changed.into_iter().map(|at| (at, spelled(new[at]))));
    let mut unrelated = Vec::new();
    for (position, record) in old.iter().enumerate() {
        if readers[position].is_some() || budget.is_spent() {
            continue;
        }
        let was = spelled(record);
        let rate = |(at, is): &(usize, Spelled)| {
            budget.spend(UNITS_OF_MEMBER * (1 + is.len()));
            Some((Reverse(shared_properties(is, &was)?), is.len(), *at))
        };
        let rated = Vec::from_iter(changed.iter().filter_map(rate));
        match rated.iter().min() {
            Some((Reverse(1..), _, at)) => readers[position] = Some(*at),
            _ => unrelated.push((position, Vec::from_iter(rated.iter().map(|(.., at)| *at)))),
        }
    }
    let mut taken: HashSet<usize> = readers.iter().flatten().copied().collect();
    for (position, possible) in unrelated {
        readers[position] = possible.into_iter().find(|at| taken.insert(*at));
    }
    readers
}

/// The properties of a branch by their names without style, each with its constant.
type Spelled = HashMap<String, Option<Box<str>>>;

/// The properties in the order of their names, each with its constant.
fn signature(record: &Record) -> Vec<(&str, Option<&str>)> {
    let mut all: Vec<_> = record.fields.iter().map(|field| (&*field.name, field.content.constant.as_deref())).collect();
    all.sort_unstable();
    all
}

/// None if a property has different constants in the two branches.
fn shared_properties(one: &Spelled, other: &Spelled) -> Option<usize> {
    let mut shared = one.iter().filter_map(|(name, constant)| Some((constant.as_ref(), other.get(name)?.as_ref())));
    shared
        .try_fold(0, |count, (one, other)| one.zip(other).is_none_or(|(one, other)| one == other).then_some(count + 1))
}
