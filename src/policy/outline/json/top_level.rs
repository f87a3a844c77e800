//! The properties that a JSON Schema declares at its top level, whichever branch the data takes.

use std::collections::{BTreeSet, HashMap};

use super::node::{Documents, Node, members};
use crate::policy::outline::item::Size;

/// Deeper combinations count as declaring nothing.
const MAX_DEPTH: usize = 32;

pub fn property_names<'a>(documents: &Documents<'a>) -> Result<Vec<String>, String> {
    let mut search = PropertySearch { documents, known: HashMap::new(), size: Size::default() };
    Ok(search.names(&documents.root_of(0), 0)?.into_iter().map(str::to_owned).collect())
}

struct PropertySearch<'s, 'a> {
    documents: &'s Documents<'a>,
    known: HashMap<(usize, usize), BTreeSet<&'a str>>,
    size: Size,
}

impl<'a> PropertySearch<'_, 'a> {
    fn names(&mut self, node: &Node<'a>, depth: usize) -> Result<BTreeSet<&'a str>, String> {
        if depth <= MAX_DEPTH && !self.known.contains_key(&node.id()) {
            self.size.add(node.pointer.len(), node.width())?;
            self.known.insert(node.id(), BTreeSet::new());
            let names = self.collect(node, depth + 1)?;
            self.known.insert(node.id(), names);
        }
        let names = self.known.get(&node.id());
        self.size.add(size_of::<&str>(), names.map_or(0, BTreeSet::len))?;
        Ok(names.cloned().unwrap_or_default())
    }

    fn collect(&mut self, node: &Node<'a>, depth: usize) -> Result<BTreeSet<&'a str>, String> {
        let mut names: BTreeSet<_> = members(node.json.get("properties")).iter().map(|member| &*member.key).collect();
        for part in node.listed(&["allOf"]).into_iter().chain(self.documents.referred(node)) {
            names.extend(self.names(&part, depth)?);
        }
        for keyword in ["anyOf", "oneOf"] {
            let branches =
                node.listed(&[keyword]).into_iter().filter(|branch| branch.json.get_text("type") != Some("null"));
            let of_each: Vec<_> = branches.map(|branch| self.names(&branch, depth)).collect::<Result<_, _>>()?;
            names.extend(of_each.into_iter().reduce(|common, own| &common & &own).unwrap_or_default());
        }
        Ok(names)
    }
}
