//! Says what became of each removed field: it was renamed, it moved, or an added one may replace it.

use std::collections::{HashMap, HashSet};

use super::outline::Kinds;
use super::pairing::{Address, Pairing, Placed};
use super::units;
use crate::api::SchemaType;
use crate::codes::Code;
use crate::compat::advice::collector::Collector;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::{Advice, Change, Misread};
use crate::compat::check::avro::fast_path;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::formats::Parsed;
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::name_index::pair_alike;
use crate::compat::model::names::describe;
use crate::findings::Alternative;
use crate::findings::Remedy;

/// The number of added fields that are tried for an alias.
const MAX_ALIAS_TRIES: usize = 8;

/// Adds the renames of JSON properties and the moves to `found`. Returns the questions, and whether a limit has ended
/// the search. `lost` names the fields that have a loss already.
pub(super) fn explain(
    change: &Change<'_>,
    pairing: &Pairing<'_>,
    lost: &HashSet<&str>,
    found: &mut Collector<Advice>,
) -> (Vec<Advice>, bool) {
    let nodes = &pairing.nodes;
    if nodes.iter().all(|node| node.removed.is_empty()) || nodes.iter().all(|node| node.added.is_empty()) {
        return (Vec::new(), false);
    }
    let (explained, names, budget) = Default::default();
    let mut search = Search { change, pairing, found, explained, names, budget };
    let changed =
        || (0..nodes.len()).filter(|node| nodes[*node].is_on_both_sides() && !nodes[*node].removed.is_empty());
    // A number identifies a Protobuf field, so its name says nothing, and the author has chosen to keep it or not.
    let goes_by_names = pairing.format != SchemaType::Protobuf;

    search.mark_lost(lost);
    changed().filter(|_| goes_by_names).for_each(|node| search.renames(node));
    search.moves();
    let mut questions = Collector::new();
    if goes_by_names {
        let alike = search.alike_names(changed());
        changed().for_each(|node| search.replacements(node, &alike, &mut questions));
    }
    let is_cut = search.budget.is_spent() || questions.is_exhausted();
    (questions.into_vec(), is_cut)
}

struct Search<'s, 'o> {
    change: &'s Change<'s>,
    pairing: &'s Pairing<'o>,
    found: &'s mut Collector<Advice>,
    /// The removed and the added fields that a loss accounts for.
    explained: HashSet<Address>,
    /// The removed fields that have a finding. Several branches of a JSON union may share one.
    names: HashSet<(String, usize)>,
    budget: Budget,
}

impl<'o> Search<'_, 'o> {
    fn mark(&mut self, placed: Placed<'_>) {
        self.explained.insert(placed.address());
    }

    fn is_open(&self, placed: &Placed<'_>) -> bool {
        !self.explained.contains(&placed.address())
    }

    fn added_in(&self, node: usize) -> impl Iterator<Item = Placed<'o>> {
        self.pairing.nodes[node].added.iter().map(move |field| Placed { node, field })
    }

    fn removed_in(&self, node: usize) -> impl Iterator<Item = Placed<'o>> {
        self.pairing.nodes[node].removed.iter().map(move |field| Placed { node, field })
    }

    /// None beyond the budget, which also pays for the name's length.
    fn name_of(&mut self, placed: Placed<'_>) -> Option<String> {
        let name = (!self.budget.is_spent()).then(|| self.pairing.name_of(placed))?;
        self.budget.spend(name.len() / 8);
        Some(name)
    }

    /// The name of a removed field that has no finding yet, and now gets one.
    fn claim(&mut self, placed: Placed<'_>) -> Option<String> {
        let name = self.name_of(placed).filter(|_| !self.found.is_exhausted())?;
        self.names.insert((name.clone(), placed.field.declaration)).then_some(name)
    }

    fn mark_lost(&mut self, lost: &HashSet<&str>) {
        for node in (0..self.pairing.nodes.len()).filter(|_| !lost.is_empty()) {
            for was in Vec::from_iter(self.removed_in(node)) {
                if self.name_of(was).is_some_and(|name| lost.contains(&*name)) {
                    self.mark(was);
                }
            }
        }
    }

    /// JSON Schema has no aliases, so the values under an old name are lost. Avro's own rules report its renames.
    fn renames(&mut self, node: usize) {
        let (added, removed) = (Vec::from_iter(self.added_in(node)), Vec::from_iter(self.removed_in(node)));
        let names = |fields: &[Placed<'o>]| Vec::from_iter(fields.iter().map(|placed| &*placed.field.name));
        let could_hold = |is: usize, was: usize| added[is].field.content.kinds & removed[was].field.content.kinds != 0;
        let pairs = pair_alike(&names(&added), &names(&removed), &mut self.budget, |is, was, _| could_hold(is, was));
        let is_json = self.pairing.format == SchemaType::Json;
        for pair in &pairs {
            let (is, was) = (added[pair.added], removed[pair.removed]);
            if is_json && let Some(name) = self.claim(was) {
                let is_plain = could_hold(pair.added, pair.removed) && !self.pairing.nodes[node].is_branch;
                let misread =
                    Misread::of(name, format!("{}{}", is.field.name, self.pairing.branch_of(is)), Breaks::BOTH);
                self.report_rename(is, was, Misread { is_only_for_new_changes: !is_plain, ..misread });
            }
            if is_json || !self.is_open(&was) {
                self.mark(was);
                self.mark(is);
            }
        }
        if let ([is], [was], []) = (&added[..], &removed[..], &pairs[..])
            && is_json
            && could_hold(0, 0)
            && let Some(name) = self.name_of(*was)
            && !self.found.iter().any(|advice| advice.misread.as_ref().is_some_and(|known| known.fields == [&*name]))
        {
            self.report_rename(*is, *was, Misread::of(name, &*is.field.name, Breaks::NOBODY));
        }
    }

    fn report_rename(&mut self, is: Placed<'_>, was: Placed<'_>, misread: Misread) {
        let (subject, before, old) = (self.pairing.describe(is), self.pairing.describe(was), self.change.old_name);
        let effect = self.effect(&is.field.name, &was.field.name);
        let message = format!("{subject} was added and {before} of {old} was removed; if this is a rename, {effect}");
        let edit = format!("keep the name \"{}\"", was.field.name);
        let remedy = Remedy::edit_or_acknowledge(edit, Alternative::IfUnrelated("properties"));
        let position = self.pairing.position_of(is);
        self.found.push(advice(Code::RenameWithoutAlias, position, message, remedy).misreading(misread));
    }

    fn effect(&self, is: &str, was: &str) -> String {
        let old = self.change.old_name;
        match self.change.promises(Direction::Backward) {
            true => format!("readers of this schema do not find the values that {old} wrote as \"{was}\""),
            false => format!("readers with {old} do not find the values written as \"{is}\""),
        }
    }

    /// Finds the fields that went into a nested record, or out of one, with their name and their kind of value.
    fn moves(&mut self) {
        let all_nodes = 0..self.pairing.nodes.len();
        let mut gains: HashMap<_, Vec<_>> = HashMap::new();
        for is in all_nodes.clone().flat_map(|node| self.added_in(node)).filter(|is| self.is_open(is)) {
            self.spellings(is).for_each(|spelling| gains.entry(spelling).or_default().push(is));
        }
        let drops = Vec::from_iter(all_nodes.flat_map(|node| self.removed_in(node)).filter(|was| self.is_open(was)));
        let mut nested = HashMap::new();
        for was in drops {
            let namesakes = Vec::from_iter(self.spellings(was).filter_map(|spelling| gains.get(&spelling)).flatten());
            self.budget.spend(namesakes.len());
            if self.budget.is_spent() {
                return;
            }
            if let Some(is) = namesakes.into_iter().find(|is| self.is_one_move_apart(was.node, is.node, &mut nested)) {
                self.report_move(*is, was);
            }
        }
    }

    /// A field's name without its style, alone and after its parent's: `customer.phone` may become `customer_phone`.
    fn spellings(&self, Placed { node, field }: Placed<'_>) -> impl Iterator<Item = (String, Kinds)> + use<> {
        let (name, kinds) = (describe(&field.name).concat(), field.content.kinds);
        let prefixed = self.pairing.nodes[node].parent.map(|(_, parent)| describe(&parent.name).concat() + &name);
        [name].into_iter().chain(prefixed).map(move |spelling| (spelling, kinds))
    }

    /// For the fields that these nodes have lost, an added one with an alike name anywhere in the same message.
    fn alike_names(&mut self, nodes: impl Iterator<Item = usize>) -> HashMap<Address, Placed<'o>> {
        let drops = Vec::from_iter(nodes.flat_map(|node| self.removed_in(node)).filter(|was| self.is_open(was)));
        let gains = (0..self.pairing.nodes.len()).flat_map(|node| self.added_in(node));
        let gains = Vec::from_iter(gains.filter(|is| self.is_open(is)));
        let names = |fields: &[Placed<'o>]| Vec::from_iter(fields.iter().map(|placed| &*placed.field.name));
        let pairing = self.pairing;
        // In one record, the name is evidence enough.
        let may_replace = |is: usize, was: usize, budget: &mut Budget| {
            let (is, was) = (gains[is], drops[was]);
            is.node == was.node
                || is.field.content.kinds & was.field.content.kinds != 0
                    && pairing.are_in_one_message(is.node, was.node, budget)
        };
        let mut pairs = pair_alike(&names(&gains), &names(&drops), &mut self.budget, may_replace);
        pairs.retain(|pair| may_replace(pair.added, pair.removed, &mut self.budget));
        pairs.iter().map(|pair| (drops[pair.removed].address(), gains[pair.added])).collect()
    }

    /// Whether one record stays and holds the other, or both are held by different fields of one record and one stays.
    /// `nested` caches what each node holds.
    fn is_one_move_apart(&mut self, one: usize, other: usize, nested: &mut HashMap<usize, HashSet<usize>>) -> bool {
        let nodes = &self.pairing.nodes;
        let mut holds = |outer: usize, inner: usize| {
            let reached = || self.pairing.reached_from([outer], &mut self.budget).into_iter().collect();
            nodes[outer].is_on_both_sides() && nested.entry(outer).or_insert_with(reached).contains(&inner)
        };
        let are_siblings = nodes[one]
            .parent
            .zip(nodes[other].parent)
            .is_some_and(|(one, other)| one.0 == other.0 && !std::ptr::eq(one.1, other.1));
        let stays = nodes[one].is_on_both_sides() || nodes[other].is_on_both_sides();
        one != other && (are_siblings && stays || holds(one, other) || holds(other, one))
    }

    fn report_move(&mut self, is: Placed<'_>, was: Placed<'_>) {
        self.mark(is);
        self.mark(was);
        let Some(name) = self.claim(was) else { return };
        let (subject, before) = (self.pairing.describe(is), self.pairing.describe(was));
        let old = self.change.old_name;
        let message = match self.change.promises(Direction::Backward) {
            true => format!("{before} moved to {subject}, which does not get the values written with {old}"),
            false => format!("{before} moved to {subject}, where readers with {old} do not find its values"),
        };
        let code = if was.field.number.is_some() { Code::NumberChanged } else { Code::RenameWithoutAlias };
        let misread = Misread::of(name, self.pairing.name_of(is), Breaks::BOTH).only_for_new_changes();
        let remedy = format!("keep {before} as well, until no data or reader needs it");
        self.found.push(advice(code, self.pairing.position_of(is), message, remedy).misreading(misread));
    }

    /// Asks about each field of a record whose values that record, or one nested in it, could now hold elsewhere.
    fn replacements(&mut self, node: usize, alike: &HashMap<Address, Placed<'o>>, questions: &mut Collector<Advice>) {
        let reached = self.pairing.reached_from([node], &mut self.budget);
        let gains =
            Vec::from_iter(reached.into_iter().flat_map(|node| self.added_in(node)).filter(|is| self.is_open(is)));
        for was in Vec::from_iter(self.removed_in(node).filter(|was| self.is_open(was))) {
            self.budget.spend(gains.len());
            if self.budget.is_spent() || questions.is_exhausted() {
                return;
            }
            let kinds = if gains.is_empty() { 0 } else { self.open_kinds(was) };
            let namesake = alike.get(&was.address()).copied();
            let others = gains.iter().copied().filter(|is| namesake.is_none_or(|it| it.address() != is.address()));
            let holders =
                Vec::from_iter(namesake.into_iter().chain(others.filter(|is| is.field.content.kinds & kinds != 0)));
            if !holders.is_empty()
                && let Some(name) = self.claim(was)
            {
                questions.push(self.question(name, was, &holders));
            }
        }
    }

    /// The kinds of a removed field's values, with those of its own fields that have not moved.
    fn open_kinds(&mut self, was: Placed<'_>) -> Kinds {
        let children = &self.pairing.nodes[was.node].children;
        self.budget.spend(children.len());
        let records = children.iter().filter(|(field, _)| std::ptr::eq(*field, was.field)).map(|(_, child)| *child);
        let inner =
            self.pairing.reached_from(records, &mut self.budget).into_iter().flat_map(|node| self.removed_in(node));
        inner
            .filter(|inner| self.is_open(inner))
            .fold(was.field.content.kinds, |all, inner| all | inner.field.content.kinds)
    }

    fn question(&mut self, name: String, was: Placed<'_>, holders: &[Placed<'_>]) -> Advice {
        // An alias is the likely fix, so its field comes first.
        let aliased = holders.iter().take(MAX_ALIAS_TRIES).find(|is| self.alias_keeps_values(**is, was)).copied();
        let is = aliased.unwrap_or(holders[0]);
        let (subject, before) = (self.pairing.describe(is), self.pairing.describe(was));
        let others = match holders.len() - 1 {
            0 => String::new(),
            count => format!(", as {} {count} more", if count == 1 { "was" } else { "were" }),
        };
        let effect = self.effect(&is.field.name, &was.field.name);
        let message = format!("{before} was removed and {subject} was added{others}; if that replaces it, {effect}");
        let keep = format!("keep {before} as well");
        let remedy = match aliased {
            Some(_) => {
                format!("if {subject} is the same value, add alias \"{}\" to it; otherwise {keep}", was.field.name)
            }
            None => format!("{keep}, until no data or reader needs it"),
        };
        // A line holds for these additions, in whatever order, and in every subject that has the record.
        let mut added = Vec::from_iter(holders.iter().map(|is| &*is.field.name));
        added.sort_unstable();
        let branch = self.pairing.branch_of(was);
        self.budget.spend(added.iter().map(|name| name.len()).sum());
        let misread = Misread::of(name, added.join(",") + &branch, Breaks::BOTH).only_for_new_changes();
        advice(Code::FieldReplaced, self.pairing.position_of(is), message, remedy).misreading(misread)
    }

    /// Whether each reader that the level covers would get the removed Avro field's values through an alias.
    fn alias_keeps_values(&mut self, is: Placed<'_>, was: Placed<'_>) -> bool {
        let (Parsed::Avro(new), Parsed::Avro(old)) = (self.change.new, self.change.old) else { return false };
        let Some((reader, writer)) = is.field.avro_type.zip(was.field.avro_type) else { return false };
        let node = &self.pairing.nodes[is.node];
        // A field's alias applies only in a record that keeps its name, or has an alias for it.
        let keeps_name = node.new.zip(node.old).is_some_and(|(new, old)| {
            new.name == old.name || new.aliases.iter().any(|alias| Some(&**alias) == old.name.as_deref())
        });
        is.node == was.node
            && keeps_name
            && !self.change.promises(Direction::Forward)
            && is.field.content.units == was.field.content.units
            && is.field.content.kinds == was.field.content.kinds
            && units::of_names(is.field, was.field).is_none()
            && fast_path::reads_type((new, reader), (old, writer), &mut self.budget)
    }
}
