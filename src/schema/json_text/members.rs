//! The members of a JSON object in text order, with an index for large objects.

use std::ops::Deref;

use super::Member;

/// Smaller objects are searched linearly.
const MANY: usize = 16;

/// The members of an object.
#[derive(Clone, Debug)]
pub(crate) struct Members<'t> {
    all: Vec<Member<'t>>,
    /// Indexes into `all`, sorted by key. Empty for small objects.
    by_key: Vec<u32>,
}

impl<'t> Members<'t> {
    pub(super) fn of(all: Vec<Member<'t>>) -> Members<'t> {
        // The count fits in 32 bits, because text offsets do.
        let mut by_key: Vec<u32> = if all.len() < MANY { Vec::new() } else { (0..all.len() as u32).collect() };
        by_key.sort_by_key(|at| &all[*at as usize].key);
        Members { all, by_key }
    }

    /// The last one with this key.
    pub(super) fn get(&self, key: &str) -> Option<&Member<'t>> {
        if self.by_key.is_empty() {
            return self.all.iter().rev().find(|member| member.key == key);
        }
        let end = self.by_key.partition_point(|at| &*self.all[*at as usize].key <= key);
        let last = &self.all[*self.by_key.get(end.checked_sub(1)?)? as usize];
        (last.key == key).then_some(last)
    }
}

impl<'t> Deref for Members<'t> {
    type Target = [Member<'t>];

    fn deref(&self) -> &[Member<'t>] {
        &self.all
    }
}
