//! Pairs added names with the removed names that they are alike, without comparing every pair.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::ops::Bound;

use super::budget::Budget;
use super::names::{MAX_WORDS, SHORTEST, are_alike, describe, is_consonant, is_same_word, may_have_typo};

/// The cost of comparing two names, besides their length.
const UNITS_OF_PAIR: usize = 20;

/// An added and a removed name, by their positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct AlikePair {
    pub added: usize,
    pub removed: usize,
    /// Whether they differ only in style.
    pub is_respelled: bool,
    /// Whether another added name is as close, as `first_name` and `last_name` are to `name`.
    pub is_ambiguous: bool,
}

/// Gives each name at most one partner: one in another style, or else the closest, which `fits` if any does.
///
/// The result is incomplete if the budget is spent.
pub(crate) fn pair_alike(
    added: &[&str],
    removed: &[&str],
    budget: &mut Budget,
    mut fits: impl FnMut(usize, usize, &mut Budget) -> bool,
) -> Vec<AlikePair> {
    let (mut new, mut old) = (words_of(added), words_of(removed));
    let mut pairs = take_respelled(&mut new, &mut old);

    let mut candidates = BTreeSet::new();
    candidates.extend(Index::of(&old).candidates(&new, budget));
    candidates.extend(Index::of(&new).candidates(&old, budget).into_iter().map(|(was, is)| (is, was)));
    let mut ranked = Vec::new();
    for (is, was) in candidates {
        budget.spend(UNITS_OF_PAIR + added[is].len() + removed[was].len());
        if !budget.is_spent() && are_alike(added[is], removed[was]) {
            // `temp` has become `temperature` rather than `temp_unit`.
            let distance = new[&is].len().abs_diff(old[&was].len());
            ranked.push((!fits(is, was, budget), distance, was, is));
        }
    }
    ranked.sort_unstable();

    let mut taken = HashSet::new();
    for rivals in ranked.chunk_by(|one, next| (one.0, one.1, one.2) == (next.0, next.1, next.2)) {
        let mut free = rivals.iter().map(|(_, _, was, is)| (*is, *was)).filter(|(is, _)| !taken.contains(is));
        if let Some((added, removed)) = free.next()
            && old.remove(&removed).is_some()
        {
            pairs.push(AlikePair { added, removed, is_respelled: false, is_ambiguous: free.next().is_some() });
            taken.insert(added);
        }
    }
    pairs.sort_unstable_by_key(|pair| pair.added);
    pairs
}

/// The words of each name, by its position.
type Names = BTreeMap<usize, Vec<String>>;

fn words_of(names: &[&str]) -> Names {
    names.iter().map(|name| describe(name)).enumerate().collect()
}

/// Pairs the names that differ only in style, and removes them from both sides.
fn take_respelled(new: &mut Names, old: &mut Names) -> Vec<AlikePair> {
    let mut by_spelling: HashMap<_, _> = old.iter().rev().map(|(at, words)| (words.concat(), *at)).collect();
    let mut pairs = Vec::new();
    new.retain(|added, words| {
        let Some(removed) = by_spelling.remove(&words.concat()) else { return true };
        old.remove(&removed);
        pairs.push(AlikePair { added: *added, removed, is_respelled: true, is_ambiguous: false });
        false
    });
    pairs
}

#[derive(Default)]
struct Index<'n> {
    by_word: BTreeMap<&'n str, Vec<usize>>,
    /// The words that may be a contraction, which shares no prefix with its long form.
    contractions: BTreeMap<&'n str, Vec<usize>>,
    by_spelling: HashMap<String, Vec<usize>>,
}

impl<'n> Index<'n> {
    fn of(names: &'n Names) -> Index<'n> {
        let mut index = Index::default();
        for (at, words) in names {
            for word in words.iter().take(MAX_WORDS) {
                index.by_word.entry(word).or_default().push(*at);
                if may_be_contraction(word) {
                    index.contractions.entry(word).or_default().push(*at);
                }
            }
            for spelling in spellings(words) {
                index.by_spelling.entry(spelling).or_default().push(*at);
            }
        }
        index
    }

    /// Pairs each of `names` with the indexed names that may have all its words, or are a typo away.
    fn candidates(&self, names: &Names, budget: &mut Budget) -> Vec<(usize, usize)> {
        let mut pairs = Vec::new();
        for (at, words) in names {
            if budget.is_spent() {
                break;
            }
            let of_words = words.iter().take(MAX_WORDS).map(|word| self.names_with(word, budget));
            let of_rarest_word = of_words.min_by_key(|lists| lists.iter().map(|list| list.len()).sum::<usize>());
            let of_typos = spellings(words).into_iter().filter_map(|spelling| self.by_spelling.get(&spelling));
            let known = pairs.len();
            pairs.extend(of_rarest_word.into_iter().flatten().chain(of_typos).flatten().map(|other| (*at, *other)));
            budget.spend(UNITS_OF_PAIR * (pairs.len() - known));
        }
        pairs
    }

    /// The names that have this word, whole or abbreviated, or a word that it abbreviates.
    fn names_with(&self, word: &str, budget: &mut Budget) -> Vec<&Vec<usize>> {
        if word.len() < SHORTEST {
            return self.by_word.get(word).into_iter().collect();
        }
        let initial = &word[..word.ceil_char_boundary(1)];
        let longer = starting_with(&self.by_word, if may_be_contraction(word) { initial } else { word });
        let prefixes = (SHORTEST..word.len().min(MAX_PREFIX)).filter_map(|end| word.get(..end));
        let shorter = prefixes.filter_map(|prefix| self.by_word.get_key_value(prefix));
        let all = longer.chain(shorter).chain(starting_with(&self.contractions, initial)).inspect(|_| budget.spend(1));
        all.filter(|(other, _)| is_same_word(word, other)).map(|(_, names)| names).collect()
    }
}

/// The longest abbreviation that is looked up.
const MAX_PREFIX: usize = 256;

fn starting_with<'i, 'n>(
    words: &'i BTreeMap<&'n str, Vec<usize>>,
    prefix: &str,
) -> impl Iterator<Item = (&'i &'n str, &'i Vec<usize>)> {
    let from_prefix = words.range::<str, _>((Bound::Included(prefix), Bound::Unbounded));
    from_prefix.take_while(move |(word, _)| word.starts_with(prefix))
}

fn may_be_contraction(word: &str) -> bool {
    word.len() >= SHORTEST && word.chars().skip(1).all(is_consonant)
}

/// The name, and the name without each of its letters. Two names that are a typo apart share one of these.
fn spellings(words: &[String]) -> Vec<String> {
    let spelled = words.concat();
    if !may_have_typo(&spelled) {
        return Vec::new();
    }
    let without = |(at, letter): (usize, char)| [&spelled[..at], &spelled[at + letter.len_utf8()..]].concat();
    spelled.char_indices().map(without).chain([spelled.clone()]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pairs(added: &[&str], removed: &[&str]) -> Vec<AlikePair> {
        pair_alike(added, removed, &mut Budget::default(), |_, _, _| true)
    }

    #[test]
    fn index_finds_exactly_the_names_that_are_alike() {
        let names = "id user_id userId uid temp temperature temp_unit qty quantity amt amount amount1 adress address \
            adderss email email_address first_name last_name name tag tags größe größen a_1 a1 _ base_ccy baseCurrency";
        for one in names.split(' ') {
            for other in names.split(' ') {
                assert_eq!(pairs(&[one], &[other]).len() == 1, are_alike(one, other), "{one} and {other}");
            }
        }
    }

    #[test]
    fn closest_name_wins_and_a_tie_is_ambiguous() {
        let found = pairs(&["temp_unit", "temperature", "first_name", "last_name"], &["temp", "name"]);
        let found = Vec::from_iter(found.iter().map(|pair| (pair.added, pair.removed, pair.is_ambiguous)));
        assert_eq!(found, [(1, 0, false), (2, 1, true)]);
    }

    #[test]
    fn one_rename_is_found_among_five_thousand_removals_and_additions() {
        let names = |word: &str, last: &str| {
            Vec::from_iter((0..5_000).map(|at| format!("{word}_{at}_value")).chain([last.to_owned()]))
        };
        let (added, removed) = (names("north", "quantity"), names("south", "qty"));
        let [added, removed] = [&added, &removed].map(|names| Vec::from_iter(names.iter().map(String::as_str)));
        let mut budget = Budget::default();

        let found = pair_alike(&added, &removed, &mut budget, |_, _, _| true);

        assert!(!budget.is_spent());
        assert_eq!(Vec::from_iter(found.iter().map(|pair| (pair.added, pair.removed))), [(5_000, 5_000)]);
    }
}
