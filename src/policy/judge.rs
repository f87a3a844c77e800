//! Applies every policy in a scope to one candidate. A rule that several policies share is evaluated once.

use std::cell::OnceCell;
use std::collections::{HashMap, HashSet};

use super::changes::VersionComparison;
use super::excuses::without_old;
use super::outline::{Item, outline};
use super::rules::{OutlinedVersion, TextRule};
use super::scope::{Binding, PolicyScope};
use super::tables;
use super::version::{PriorVersions, Version};
use super::violation::{Problem, Rule, Violation};
use crate::api::{Enforcement, Level, SchemaPolicy};
use crate::codes::Code;
use crate::compat::model::finding_id::FindingId;

/// The limit on the violations of one rule in one change. Bounds memory.
const MAX_OF_A_RULE: usize = 100;

/// The violations that a candidate adds to those of the previous version, blocking ones first.
pub fn judge(scope: &PolicyScope, candidate: &Version, past: &PriorVersions) -> Vec<Violation> {
    let mut all = Judge::new(scope, candidate, past, true).violations();
    if !scope.rejections.is_empty() {
        let was_rejected = |violation: &Violation| scope.rejections.contains(&violation.as_status());
        let mut remaining = audit(scope, candidate, &PriorVersions::default());
        remaining.retain(|violation| {
            violation.blocks() && was_rejected(violation) && all.iter().all(|known| known.key() != violation.key())
        });
        all.splice(..0, remaining);
    }
    all
}

/// Whether a precedent could excuse some violation, and so is worth a search. Compares no versions.
pub fn breaks_rule_on_text(scope: &PolicyScope, candidate: &Version, past: &PriorVersions) -> bool {
    let mut judge = Judge::new(scope, candidate, past, true);
    scope.bindings().any(|binding| judge.type_problem(binding).is_some() || !judge.problems_of_text(binding).is_empty())
}

/// All violations of a version, whether or not an earlier one had them.
pub fn audit(scope: &PolicyScope, version: &Version, past: &PriorVersions) -> Vec<Violation> {
    Judge::new(scope, version, past, false).violations()
}

/// One violation of each policy, for a candidate that could not be judged at all.
pub fn not_checked(scope: &PolicyScope, problem: &Problem) -> Vec<Violation> {
    scope
        .bindings()
        .filter_map(|binding| Some(violation(binding, rules_of(binding.policy).next()?, problem.clone())))
        .collect()
}

/// The rules that a policy declares. One may occur several times.
pub fn rules_of(policy: &SchemaPolicy) -> impl Iterator<Item = Rule> {
    (policy.minimum_level.map(|_| Rule::MinimumLevel).into_iter())
        .chain(policy.schema_types.first().map(|_| Rule::SchemaTypes))
        .chain(policy.fail_on.iter().filter_map(|code| code.parse().ok()).map(Rule::FailOn))
        .chain(TextRule::all_of(policy).map(TextRule::rule))
}

fn violation(binding: Binding<'_>, rule: Rule, problem: Problem) -> Violation {
    Violation {
        policy: binding.policy.name.clone(),
        contact: binding.policy.contact.clone(),
        enforcement: if problem.is_undo { Enforcement::Warn } else { binding.policy.enforcement },
        rule,
        problem,
        is_of_former_policy: binding.is_former,
        is_assumed: binding.is_assumed,
        is_advice: binding.is_of_flag(),
    }
}

type AdviceResult = Result<Vec<(Code, Problem)>, String>;

struct Judge<'a> {
    scope: &'a PolicyScope,
    candidate: &'a Version,
    past: &'a PriorVersions,
    /// The version whose violations do not count.
    excusing: Option<&'a Version>,
    /// The number of violations that one rule of one policy reports.
    limit: usize,
    outlined: OnceCell<Result<OutlinedVersion<'a>, String>>,
    excusing_outlined: OnceCell<Option<OutlinedVersion<'a>>>,
    comparison: OnceCell<Result<VersionComparison<'a>, String>>,
    of_text: HashMap<TextRule<'a>, Vec<Problem>>,
    of_level: HashMap<Level, Vec<Problem>>,
    of_advice: HashMap<Option<Level>, AdviceResult>,
    of_tables: OnceCell<Vec<(Code, Problem)>>,
}

fn outlined(version: &Version) -> Result<OutlinedVersion<'_>, String> {
    Ok(OutlinedVersion { version, outline: outline(version)? })
}

impl<'a> Judge<'a> {
    fn new(scope: &'a PolicyScope, candidate: &'a Version, past: &'a PriorVersions, excuses: bool) -> Judge<'a> {
        Judge {
            scope,
            candidate,
            past,
            excusing: past.previous.as_ref().filter(|_| excuses),
            limit: if excuses { MAX_OF_A_RULE } else { usize::MAX },
            outlined: OnceCell::new(),
            excusing_outlined: OnceCell::new(),
            comparison: OnceCell::new(),
            of_text: HashMap::new(),
            of_level: HashMap::new(),
            of_advice: HashMap::new(),
            of_tables: OnceCell::new(),
        }
    }

    fn violations(mut self) -> Vec<Violation> {
        let mut all = Vec::new();
        for binding in self.scope.bindings() {
            all.extend(self.problems(binding).into_iter().map(|(rule, problem)| violation(binding, rule, problem)));
        }
        // The sort is stable, so a current policy's violation stays before the same one of its former version.
        // Those that decide the exit code come first, because only the first ones are listed.
        all.sort_by_key(|violation| {
            (!violation.blocks(), !violation.is_advice, violation.problem.offset.unwrap_or(usize::MAX))
        });
        let mut seen = HashSet::new();
        all.retain(|violation| seen.insert(violation.key()));
        // What a policy rejects need not be repeated for `--fail-on`.
        let rejected: HashSet<_> =
            all.iter().filter(|one| one.blocks()).map(|one| (one.rule, one.problem.path.clone())).collect();
        all.retain(|one| !one.is_advice || !rejected.contains(&(one.rule, one.problem.path.clone())));
        all
    }

    fn problems(&mut self, binding: Binding<'a>) -> Vec<(Rule, Problem)> {
        let mut all = Vec::from_iter(self.type_problem(binding).map(|problem| (Rule::SchemaTypes, problem)));
        all.extend(self.problems_of_change(binding));
        all.extend(self.problems_of_text(binding));
        all
    }

    /// Whether a rule has neither an exception nor a precedent.
    fn applies(&self, rule: Rule, binding: Binding<'_>) -> bool {
        let mut precedents = self.past.precedents.iter();
        let is_excused =
            precedents.any(|precedent| precedent.excuses(rule, binding, self.scope, self.candidate, self.past));
        !is_excused && !binding.is_excepted(rule)
    }

    fn problems_of_change(&mut self, binding: Binding<'a>) -> Vec<(Rule, Problem)> {
        let policy = binding.policy;
        let limit = self.limit;
        let mut all = Vec::new();
        if let Some(level) = binding.level() {
            all.extend(
                self.level_problems(level).iter().take(limit).map(|problem| (Rule::MinimumLevel, problem.clone())),
            );
        }
        let codes = policy.fail_on.iter().filter_map(|code| code.parse::<Code>().ok());
        for code in codes.filter(|code| !binding.is_excepted(Rule::FailOn(*code))) {
            let advice = if code.is_about_tables() {
                Ok(self.of_tables.get_or_init(|| self.table_problems()))
            } else {
                self.advice(binding.level()).as_ref()
            };
            let problems = match advice {
                Ok(advice) => {
                    advice.iter().filter(|(own, _)| *own == code).map(|(_, problem)| problem.clone()).collect()
                }
                Err(why) => vec![Problem::unchecked(why)],
            };
            all.extend(problems.into_iter().map(|problem| (Rule::FailOn(code), problem)));
        }
        all
    }

    fn table_problems(&self) -> Vec<(Code, Problem)> {
        // The measured sinks store only the value.
        if self.scope.is_key {
            return Vec::new();
        }
        let counts_old = self.excusing.is_none();
        tables::problems(self.candidate, self.past, counts_old)
    }

    fn problems_of_text(&mut self, binding: Binding<'a>) -> Vec<(Rule, Problem)> {
        let Judge { scope, limit, .. } = *self;
        let mut all = Vec::new();
        for text_rule in TextRule::all_of(binding.policy) {
            let rule = text_rule.rule();
            if !self.applies(rule, binding) {
                continue;
            }
            // Only the importing schema can be required to have a top-level field.
            let counts = |subject: &String| rule == Rule::Fields || scope.checks_import(binding, rule, subject);
            let unread = self.candidate.imports.iter().filter(|import| import.text.is_none());
            let unread = unread.filter(|import| scope.checks_import(binding, rule, &import.subject));
            all.extend(unread.map(|import| (rule, Problem::unchecked(import.why_unread()))));
            let problems =
                self.text_problems(text_rule).iter().filter(|problem| problem.import.as_ref().is_none_or(counts));
            all.extend(problems.take(limit).map(|problem| (rule, problem.clone())));
        }
        all
    }

    fn type_problem(&self, binding: Binding<'_>) -> Option<Problem> {
        let permitted = &binding.policy.schema_types;
        if permitted.is_empty() || !self.applies(Rule::SchemaTypes, binding) {
            return None;
        }
        let own = self.candidate.schema_type;
        if permitted.contains(&own) || self.excusing.is_some_and(|previous| previous.schema_type == own) {
            return None;
        }
        let permitted: Vec<_> = permitted.iter().map(|schema_type| schema_type.spelling()).collect();
        let fix = format!("write the schema as {}", permitted.join(" or "));
        Some(Problem::new(FindingId::of(&[&own]), format!("the format {own} is not permitted"), fix))
    }

    fn comparison(&self) -> Result<&VersionComparison<'a>, String> {
        let new = || VersionComparison::new(self.candidate, self.past, self.excusing.is_some());
        self.comparison.get_or_init(new).as_ref().map_err(Clone::clone)
    }

    fn level_problems(&mut self, level: Level) -> &[Problem] {
        if !self.of_level.contains_key(&level) {
            let found = match (&self.past.previous, &self.past.gap) {
                (None, None) => Ok(Vec::new()),
                _ => self.comparison().and_then(|comparison| comparison.level_problems(level)),
            };
            self.of_level.insert(level, found.unwrap_or_else(|why| vec![Problem::unchecked(why)]));
        }
        &self.of_level[&level]
    }

    fn advice(&mut self, level: Option<Level>) -> &AdviceResult {
        if !self.of_advice.contains_key(&level) {
            let found = self.comparison().and_then(|comparison| comparison.advice(level, self.scope));
            self.of_advice.insert(level, found);
        }
        &self.of_advice[&level]
    }

    fn text_problems(&mut self, rule: TextRule<'a>) -> &[Problem] {
        if !self.of_text.contains_key(&rule) {
            let found = self
                .new_offenders(rule)
                .map(|all| all.into_iter().map(|offender| self.problem(rule, offender)).collect());
            self.of_text.insert(rule, found.unwrap_or_else(|why| vec![Problem::unchecked(why)]));
        }
        &self.of_text[&rule]
    }

    fn new_offenders(&self, rule: TextRule<'_>) -> Result<Vec<&Item>, &String> {
        let offenders = rule.offenders(self.outlined.get_or_init(|| outlined(self.candidate)).as_ref()?);
        if offenders.is_empty() {
            return Ok(offenders);
        }
        // Without the previous version, any violation may be an old one, which must not be fixed by a rename.
        if let (None, Some(gap)) = (&self.past.previous, &self.past.gap) {
            return Err(gap);
        }
        Ok(match self.excusing_outlined.get_or_init(|| outlined(self.excusing?).ok()) {
            Some(previous) => without_old(rule, offenders, rule.excused(previous)),
            None => offenders,
        })
    }

    fn problem(&self, rule: TextRule<'_>, item: &Item) -> Problem {
        let (message, fix) = rule.describe(item, self.candidate);
        Problem {
            path: item.path.clone(),
            offset: item.import.is_none().then_some(item.offset),
            import: item.import.map(|at| self.candidate.imports[at].subject.clone()),
            ..Problem::new(rule.id(), message, fix)
        }
    }
}
