//! Compares allOf, anyOf and oneOf by a maximum matching of their branches.

use super::checker::Checker;
use super::findings::{Entry, Segment};
use super::matching;
use super::node::{At, Side, Stop};
use crate::compat::model::rule::json::Rule;
use crate::schema::json::{CombinedNode, Criterion};

/// The compatible branch pairs and their findings.
#[derive(Default)]
struct Fits {
    /// For each old branch, the compatible new branches in order.
    of_old: Vec<Vec<Fit>>,
    findings: Vec<Entry>,
}

/// A compatible new branch, and the range of its findings.
struct Fit {
    new: u32,
    start: u32,
    end: u32,
}

impl Fit {
    fn is_noted(&self) -> bool {
        self.start < self.end
    }
}

/// The cost of serializing a branch, in units of the work budget.
const WORK_OF_BRANCH: usize = 4;

impl<'s> Checker<'s> {
    /// Reproduces Confluent's CombinedSchemaDiff.
    pub fn combinations(
        &mut self,
        old_side: Side,
        old: &'s CombinedNode,
        new_side: Side,
        new: &'s CombinedNode,
    ) -> Result<(), Stop> {
        self.budget.work((old.branches.len() + new.branches.len()) * WORK_OF_BRANCH);
        match criteria(old, new) {
            Some(rule) if rule == Rule::CombinationChanged => {
                self.add(rule);
                return Ok(());
            }
            Some(rule) => self.add(rule),
            None => {}
        }
        let old_branches: Vec<At> = self.distinct(old_side, &old.branches)?;
        let new_branches: Vec<At> = self.distinct(new_side, &new.branches)?;
        if old_branches.len() < new_branches.len() {
            let is_product = new.criterion == Criterion::All;
            self.add(if is_product { Rule::ProductExtended } else { Rule::SumExtended });
        } else if old_branches.len() > new_branches.len() {
            let is_sum = old.criterion != Criterion::All;
            self.add(if is_sum { Rule::SumNarrowed } else { Rule::ProductNarrowed });
        }
        let size = match self.is_frugal {
            true => self.match_few(old.criterion, &old_branches, &new_branches)?,
            false => self.match_all(old.criterion, &old_branches, &new_branches)?,
        };
        if size < old_branches.len().min(new_branches.len()) {
            self.add(Rule::BranchesChanged);
        }
        Ok(())
    }

    /// Compares all branch pairs, records whether the matching is ambiguous, and returns its size.
    fn match_all(&mut self, criterion: Criterion, old: &[At], new: &[At]) -> Result<usize, Stop> {
        let aside = self.aside;
        let mut fits = Fits::default();
        for (at, &old_branch) in old.iter().enumerate() {
            let segment = Segment::Of(criterion.keyword(), at);
            self.within(segment, |checker| checker.fitting(old_branch, new, &mut fits))?;
        }
        let fit = |old: usize, new: usize| {
            let row = &fits.of_old[old];
            row.binary_search_by_key(&new, |fit| fit.new as usize).ok().map(|at| &row[at])
        };
        let matching = matching::largest(vec![None; old.len()], new.len(), |old, new| {
            self.budget.work(1);
            if self.budget.is_spent() { Err(Stop::TooLong) } else { Ok(fit(old, new).is_some()) }
        })?;
        let matched = matching.iter().enumerate().filter_map(|(old, new)| fit(old, (*new)?));
        let matched: Vec<&Fit> = matched.collect();
        self.is_nondeterministic |= is_nondeterministic(&fits.of_old, &matched);
        for fit in &matched {
            self.findings.put_back(&fits.findings[fit.start as usize..fit.end as usize]);
        }
        self.aside = aside;
        Ok(matched.len())
    }

    /// Returns the size of the matching with as few comparisons as possible.
    fn match_few(&mut self, criterion: Criterion, old: &[At], new: &[At]) -> Result<usize, Stop> {
        let within = |checker: &mut Self, at: usize, twin: usize| {
            checker.within(Segment::Of(criterion.keyword(), at), |checker| checker.tries(old[at], new[twin]))
        };
        let mut twins = self.twins(old, new);
        let start = self.findings.mark();
        for (at, twin) in twins.iter_mut().enumerate() {
            if let Some(new) = *twin
                && !within(self, at, new)?
            {
                *twin = None;
            }
        }
        let matching = matching::largest(twins, new.len(), |old, new| within(self, old, new))?;
        self.findings.discard_since(start);
        for (at, matched) in matching.iter().enumerate() {
            if let Some(new) = matched {
                within(self, at, *new)?;
            }
        }
        self.is_nondeterministic = true;
        Ok(matching.iter().flatten().count())
    }

    fn fitting(&mut self, old: At, new_branches: &[At], fits: &mut Fits) -> Result<(), Stop> {
        let mut fitting = Vec::new();
        for (at, &new) in new_branches.iter().enumerate() {
            let before = self.findings.mark();
            if self.tries(old, new)? {
                let start = fits.findings.len();
                fits.findings.extend(self.findings.take_since(before));
                fitting.push(Fit { new: at as u32, start: start as u32, end: fits.findings.len() as u32 });
                self.aside += size_of::<Fit>() + (fits.findings.len() - start) * size_of::<Entry>();
            }
        }
        fits.of_old.push(fitting);
        Ok(())
    }
}

/// Whether the registry's findings vary between runs, because its matching depends on memory addresses.
fn is_nondeterministic(fits: &[Vec<Fit>], matched: &[&Fit]) -> bool {
    let all = fits.iter().flatten();
    let with_differences = all.clone().filter(|fit| fit.is_noted()).count();
    let listed = matched.iter().filter(|fit| fit.is_noted()).count();
    with_differences > 0 && (all.count() > matched.len() || listed > 1)
}

/// The rule for a changed combinator, such as oneOf to allOf.
fn criteria(old: &CombinedNode, new: &CombinedNode) -> Option<Rule> {
    if old.criterion == new.criterion {
        return None;
    }
    let (old_is_single, new_is_single) = (old.branches.len() == 1, new.branches.len() == 1);
    let is_extended = new.criterion == Criterion::Any
        || old_is_single && new_is_single
        || old_is_single && new.criterion == Criterion::One
        || new_is_single && old.criterion == Criterion::All;
    Some(if is_extended { Rule::CombinationExtended } else { Rule::CombinationChanged })
}
