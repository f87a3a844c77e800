//! Applies a reader's aliases to a writer's schema, as Java's `Schema.applyAliases` does. Java renames every matching
//! type and field, even if the reader also has the old name, and applies the aliases twice.

use std::collections::{HashMap, HashSet};
use std::sync::OnceLock;

use super::defaults::{DefaultFit, MAX_STEPS};
use super::graph::{Index, Kind, Schema, TypeId};
use super::name::Name;
use super::repeated;

/// A conflict caused by applying aliases. Java's Avro library then reads no data at all.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clash {
    /// Two fields get the same name; holds the index of the second.
    Fields(TypeId, usize),
    /// Two union branches get the same name; holds the index of the second.
    Branches(TypeId, usize),
    /// A field's default becomes invalid.
    Default(TypeId, usize),
}

/// A reader's aliases.
struct Aliases<'r> {
    /// Types by their aliases.
    types: HashMap<&'r str, &'r Name>,
    /// Fields by the full names of their records, and by their aliases.
    fields: HashMap<&'r str, HashMap<&'r str, &'r str>>,
}

impl Schema {
    /// Applies the reader's aliases, keeping type ids. None if nothing changes. `any_branch` allows a union's default
    /// to match any branch, as in Avro 1.12.
    pub fn seen_by(&self, reader: &Schema, any_branch: bool) -> Result<Option<Schema>, Clash> {
        let aliases = Aliases::of(reader);
        if aliases.types.is_empty() && aliases.fields.is_empty() {
            return Ok(None);
        }
        let once = aliases.applied(self, reader, any_branch)?;
        let twice = aliases.applied(once.as_ref().unwrap_or(self), reader, any_branch)?;
        Ok(twice.or(once))
    }

    /// Iterates over all types in traversal order. A record that is used again is yielded again, without its fields.
    fn met(&self) -> impl Iterator<Item = TypeId> {
        let (mut next, mut seen) = (vec![self.root], HashSet::new());
        std::iter::from_fn(move || {
            let id = next.pop()?;
            match self.kind(id) {
                Kind::Array(part) | Kind::Map(part) => next.push(*part),
                Kind::Union(branches) => next.extend(branches.iter().rev()),
                Kind::Record(record) if seen.insert(id) => {
                    next.extend(record.fields.iter().rev().map(|field| field.kind));
                }
                _ => {}
            }
            Some(id)
        })
    }
}

impl<'r> Aliases<'r> {
    /// Collects a reader's aliases. If several types have the same alias, the last one wins.
    fn of(reader: &'r Schema) -> Aliases<'r> {
        let (mut types, mut fields) = (HashMap::new(), HashMap::new());
        let (met, mut seen): (Vec<TypeId>, _) = (reader.met().collect(), HashSet::new());
        // Iterate in reverse, so that the last occurrence wins and each type is visited once.
        for id in met.into_iter().rev().filter(|id| seen.insert(*id)) {
            let kind = reader.kind(id);
            if let Some((name, aliases)) = kind.names() {
                for alias in aliases.iter() {
                    // The parser prefixes an alias without a namespace with a dot. Only the checker needs that.
                    types.entry(alias.strip_prefix('.').unwrap_or(alias)).or_insert(name);
                }
            }
            if let Kind::Record(record) = kind {
                for field in record.fields.iter().rev() {
                    for alias in &field.aliases {
                        let of_record: &mut HashMap<_, _> = fields.entry(record.name.full()).or_default();
                        of_record.entry(&**alias).or_insert(&*field.name);
                    }
                }
            }
        }
        Aliases { types, fields }
    }

    /// Returns the writer's schema with the aliases applied. `None` if the schemas are equal, in which case the library
    /// ignores aliases.
    fn applied(&self, writer: &Schema, reader: &Schema, any_branch: bool) -> Result<Option<Schema>, Clash> {
        if repeated::equal((&writer.types, writer.root), (&reader.types, reader.root)) {
            return Ok(None);
        }
        let mut seen = Schema { ambiguous: OnceLock::new(), ..writer.clone() };
        let all: HashSet<TypeId> = writer.met().collect();
        for &id in &all {
            self.rename(id, &mut seen.types[id.index()].kind)?;
        }
        seen.find_clash(&all, any_branch).map_or(Ok(Some(seen)), Err)
    }

    fn rename(&self, id: TypeId, kind: &mut Kind) -> Result<(), Clash> {
        let renamed = |name: &mut Name| {
            if let Some(&other) = self.types.get(name.full()) {
                *name = other.clone();
            }
        };
        match kind {
            Kind::Enum(symbols) => renamed(&mut symbols.name),
            Kind::Fixed(fixed) => renamed(&mut fixed.name),
            Kind::Record(record) => {
                renamed(&mut record.name);
                let Some(names) = self.fields.get(record.name.full()) else { return Ok(()) };
                for field in &mut record.fields {
                    if let Some(&name) = names.get(&*field.name) {
                        field.name = name.into();
                    }
                }
                let index = Index::of(|at| &record.fields[at].name, record.fields.len());
                record.index = index.map_err(|twice| Clash::Fields(id, twice))?;
            }
            _ => {}
        }
        Ok(())
    }
}

impl Schema {
    fn find_clash(&self, all: &HashSet<TypeId>, any_branch: bool) -> Option<Clash> {
        let mut steps_left = MAX_STEPS;
        let mut in_order: Vec<TypeId> = all.iter().copied().collect();
        in_order.sort_unstable();
        in_order.into_iter().find_map(|id| match self.kind(id) {
            Kind::Union(branches) => {
                let mut names = HashSet::new();
                let twice = branches.iter().position(|&branch| !names.insert(self.kind(branch).branch_name()));
                twice.map(|at| Clash::Branches(id, at))
            }
            Kind::Record(record) => {
                let is_bad = |fit| match fit {
                    DefaultFit::Fits | DefaultFit::NoSymbol => false,
                    DefaultFit::OtherBranch => !any_branch,
                    DefaultFit::Misfit | DefaultFit::Quoted => true,
                };
                let bad = record.fields.iter().position(|field| {
                    field.default.is_some() && self.default_fit(field, &mut steps_left).is_some_and(is_bad)
                });
                bad.map(|at| Clash::Default(id, at))
            }
            _ => None,
        })
    }
}
