//! Reproduces the registry's iteration order: a Java hash set of the writer's keys, then the reader's.

use std::collections::HashMap;
use std::hash::Hash;

use crate::schema::java_hash_order;

/// A key of the registry's hash tables.
pub(crate) trait Key: Copy + Eq + Hash {
    fn hash(self) -> u32;
}

impl Key for &str {
    fn hash(self) -> u32 {
        java_hash_order::hash(self)
    }
}

impl Key for i32 {
    fn hash(self) -> u32 {
        java_hash_order::spread(self.cast_unsigned())
    }
}

/// A key and its index in each schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pair<K> {
    pub key: K,
    /// The key's index in the writer's list. For a duplicate key, the last index.
    pub writer: Option<usize>,
    /// The key's index in the reader's list.
    pub reader: Option<usize>,
}

/// All keys of both sides, in the order of a hash set of the writer's keys to which the reader's are added.
pub(crate) fn pairs<K: Key>(
    writer: impl ExactSizeIterator<Item = K>,
    reader: impl ExactSizeIterator<Item = K>,
) -> Vec<Pair<K>> {
    let mut pairs = Pairs::with_capacity(writer.len() + reader.len());
    for (index, key) in writer.enumerate() {
        pairs.at(key).writer = Some(index);
    }
    let writers = pairs.pairs.len();
    for (index, key) in reader.enumerate() {
        pairs.at(key).reader = Some(index);
    }
    let mut pairs = pairs.pairs;
    let readers = pairs.iter().filter(|pair| pair.reader.is_some()).count();
    let hash = |pair: &Pair<K>| Key::hash(pair.key);
    java_hash_order::iteration_order(&mut pairs[..writers], java_hash_order::capacity(16, writers), hash);
    java_hash_order::iteration_order(&mut pairs[writers..], java_hash_order::capacity(16, readers), hash);
    let all = java_hash_order::capacity_of_copy(writers, pairs.len());
    java_hash_order::iteration_order(&mut pairs, all, hash);
    pairs
}

/// Up to this many keys, linear search is faster than hashing.
const FEW: usize = 32;

struct Pairs<K> {
    pairs: Vec<Pair<K>>,
    /// The position of each key. Built only for more than [`FEW`] keys.
    indexes: Option<HashMap<K, usize>>,
}

impl<K: Key> Pairs<K> {
    fn with_capacity(capacity: usize) -> Pairs<K> {
        let indexes = (capacity > FEW).then(|| HashMap::with_capacity(capacity));
        Pairs { pairs: Vec::with_capacity(capacity), indexes }
    }

    /// Returns the entry for a key, and adds one if the key is new.
    fn at(&mut self, key: K) -> &mut Pair<K> {
        let next = self.pairs.len();
        let at = match &mut self.indexes {
            Some(indexes) => *indexes.entry(key).or_insert(next),
            None => self.pairs.iter().position(|pair| pair.key == key).unwrap_or(next),
        };
        if at == next {
            self.pairs.push(Pair { key, writer: None, reader: None });
        }
        &mut self.pairs[at]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn order<K: Key>(writer: &[K], reader: &[K]) -> Vec<K> {
        pairs(writer.iter().copied(), reader.iter().copied()).into_iter().map(|pair| pair.key).collect()
    }

    #[test]
    fn field_numbers_are_ordered_by_java_hash_bucket() {
        assert_eq!(order(&[3, 100, 1], &[15, 2]), [1, 2, 3, 100, 15]);
    }

    #[test]
    fn order_changes_when_the_java_hash_table_grows() {
        let many: Vec<i32> = (1..=12).collect();
        assert_eq!(order(&[], &[16, 1]), [16, 1]);
        assert_eq!(order(&many, &[33]).last(), Some(&12));
        assert_eq!(order(&many, &[33])[..2], [1, 33]);
    }

    #[test]
    fn last_duplicate_key_wins() {
        let twice = pairs(["a", "a"].into_iter(), ["a"].into_iter());
        assert_eq!(twice, [Pair { key: "a", writer: Some(1), reader: Some(0) }]);
    }
}
