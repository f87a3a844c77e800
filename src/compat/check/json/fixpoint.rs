//! Compares recursive schemas by fixpoint iteration, as Confluent releases after 8.3.1 do.
//!
//! Each pair is compared once per round. A recursive pair takes its result from the previous round, and is compatible
//! in the first. Rounds end when no verdict changes. In frugal mode (the fallback for expensive schemas), breaking
//! results are kept between rounds, and another round runs only if an assumption failed.

use std::collections::HashMap;

use super::checker::Checker;
use super::findings::{ListId, PathId};
use super::node::{At, Stop};
use crate::compat::model::finding::Failure;

/// The memo table.
#[derive(Default)]
pub struct Memo {
    /// The results of this round; None for pairs in progress.
    now: Pairs,
    /// The results of the previous round.
    before: Pairs,
    /// Recursive pairs that this round assumed to be compatible.
    assumed: Vec<Pair>,
}

/// The numbers of two nodes.
type Pair = (u32, u32);
type Pairs = HashMap<Pair, Option<Memoized>>;

/// The memoized findings of a pair.
#[derive(Clone, Copy)]
struct Memoized {
    found: ListId,
    is_nondeterministic: bool,
}

/// The limit on rounds. Few are needed, because a pair can only change from compatible to incompatible.
const MAX_ROUNDS: usize = 20;

impl Checker<'_> {
    /// Compares the roots in rounds.
    pub fn compare_in_rounds(&mut self, old: At, new: At) -> Result<(), Stop> {
        let start = self.findings.mark();
        // Frugal mode has no limit on rounds: it may need many, but each is cheap.
        let rounds = if self.is_frugal { usize::MAX } else { MAX_ROUNDS };
        for _ in 0..rounds {
            self.findings.discard_since(start);
            self.is_nondeterministic = false;
            self.compare(old, new)?;
            if self.is_settled() {
                return Ok(());
            }
            let memo = &mut self.memo;
            memo.before = std::mem::take(&mut memo.now);
            memo.assumed.clear();
            if self.is_frugal {
                let broken = memo
                    .before
                    .iter()
                    .filter(|(_, known)| known.is_some_and(|known| self.findings.breaks(known.found)));
                memo.now = broken.map(|(pair, known)| (*pair, *known)).collect();
            }
        }
        let why = "the comparison of these recursive schemas does not converge";
        Err(Failure::Unsupported(why.to_owned()).into())
    }

    /// Whether another round would find the same.
    fn is_settled(&self) -> bool {
        let Memo { now, before, assumed } = &self.memo;
        let breaks = |pairs: &Pairs, pair: &Pair| {
            pairs.get(pair).copied().flatten().is_some_and(|known| self.findings.breaks(known.found))
        };
        match self.is_frugal {
            true => !assumed.iter().any(|pair| breaks(now, pair)),
            false => assumed.is_empty() || now.keys().all(|pair| breaks(now, pair) == breaks(before, pair)),
        }
    }

    /// Compares a pair, or reuses its memoized findings.
    pub fn compare_once(&mut self, old: At, new: At) -> Result<(), Stop> {
        let pair = (self.number(old) as u32, self.number(new) as u32);
        match self.memo.now.get(&pair) {
            Some(Some(known)) => {
                self.repeat(*known);
                return Ok(());
            }
            Some(None) => {
                match self.memo.before.get(&pair) {
                    Some(Some(before)) if self.findings.breaks(before.found) => self.repeat(*before),
                    _ => self.memo.assumed.push(pair),
                }
                return Ok(());
            }
            None => {}
        }
        self.memo.now.insert(pair, None);
        let start = self.findings.mark();
        let outer = std::mem::replace(&mut self.place, PathId::ROOT);
        let outer_unsettled = std::mem::take(&mut self.is_nondeterministic);
        let result = self.compare_followed(old, new);
        let is_nondeterministic = std::mem::replace(&mut self.is_nondeterministic, outer_unsettled);
        self.place = outer;
        result?;
        let found = self.findings.list_since(start);
        let known = Memoized { found, is_nondeterministic };
        self.repeat(known);
        self.memo.now.insert(pair, Some(known));
        Ok(())
    }

    /// Records memoized findings at the current path.
    fn repeat(&mut self, known: Memoized) {
        self.is_nondeterministic |= known.is_nondeterministic;
        self.findings.add_all(self.place, known.found);
    }
}

impl Memo {
    /// The memory in use, in bytes.
    pub fn size(&self) -> usize {
        let pairs = self.now.capacity() + self.before.capacity();
        pairs * (size_of::<(Pair, Option<Memoized>)>() + 1) * 8 / 7 + self.assumed.capacity() * size_of::<Pair>()
    }
}

#[cfg(test)]
mod tests {
    use crate::compat::check::json::checker::Checker;
    use crate::compat::check::json::node::Side;
    use crate::compat::model::profile::{CONFLUENT_8_4, Policy};
    use crate::schema::json::{Schema, Translation, parse};

    fn read(text: &str) -> Schema {
        parse(text, &[], Translation::NEWER).unwrap_or_else(|error| panic!("{text}: {error}"))
    }

    /// Generates definitions that refer to each other at random through unions, `not` and `items`.
    fn entangled(random: &mut fastrand::Rng) -> String {
        let names = ["a", "b", "c"];
        let reference = |random: &mut fastrand::Rng| format!(r##"{{"$ref":"#/definitions/D{}"}}"##, random.u8(0..4));
        let branch = |random: &mut fastrand::Rng| {
            let (name, next) = (random.choice(names).unwrap_or_default(), reference(random));
            match random.u8(0..8) {
                0 => next,
                1 => format!(r#"{{"not":{next}}}"#),
                2 => format!(r#"{{"type":"array","items":{next}}}"#),
                3 => format!(r#"{{"type":"object","properties":{{"{name}":{next}}},"additionalProperties":false}}"#),
                4 => format!(r#"{{"const":"{name}"}}"#),
                kind => {
                    let kind = ["string", "integer", "number"][usize::from(kind) - 5];
                    format!(
                        r#"{{"type":"object","properties":{{"next":{next},"{name}":{{"type":"{kind}"}}}},"required":["{name}"]}}"#
                    )
                }
            }
        };
        let union = |random: &mut fastrand::Rng| {
            let branches: Vec<String> = (0..random.usize(1..5)).map(|_| branch(random)).collect();
            format!(
                r#"{{"{}":[{}]}}"#,
                random.choice(["oneOf", "anyOf", "allOf"]).unwrap_or_default(),
                branches.join(",")
            )
        };
        let all: Vec<String> = (0..4).map(|at| format!(r#""D{at}":{}"#, union(random))).collect();
        format!(r##"{{"definitions":{{{}}},"$ref":"#/definitions/D0"}}"##, all.join(","))
    }

    #[test]
    fn memoized_comparison_gives_the_same_verdict_as_the_plain_one() {
        let mut random = fastrand::Rng::with_seed(7);
        let mut breaking = 0;
        for _ in 0..1_500 {
            let old = entangled(&mut random);
            let new = match random.bool() {
                true => entangled(&mut random),
                false => old.replacen("integer", "number", 1).replacen("oneOf", "anyOf", random.usize(0..3)),
            };
            let (reader, writer) = (read(&new), read(&old));
            let breaks = |is_frugal: bool| {
                let mut checker =
                    Checker::new(&reader, &writer, CONFLUENT_8_4.json.as_ref().unwrap(), Policy::Strict, 100);
                (checker.is_in_rounds, checker.is_frugal) = (true, is_frugal);
                let start = checker.findings.mark();
                let roots = (Side::Writer.at(writer.root()), Side::Reader.at(reader.root()));
                checker.compare_in_rounds(roots.0, roots.1).ok()?;
                Some(checker.findings.breaks_since(start))
            };
            let (plain, frugal) = (breaks(false), breaks(true));
            assert_eq!(plain, frugal, "{old}\n{new}");
            breaking += usize::from(plain == Some(true));
        }
        assert!((150..1_350).contains(&breaking), "{breaking}");
    }
}
