//! Counts the violations of an audit by rule and by subject. The JSON form is stable: keys may be added. No IO.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::api::{Enforcement, Requirement};
use crate::findings::render;
use crate::policy::{PolicyScope, Violation, rules_of};
use crate::repository::formats::pinpoint::Location;

/// The name of the policy that is audited if the input declares none.
pub const STARTER_POLICY: &str = "basics";

/// A policy, and the file that declares it.
#[derive(PartialEq)]
pub struct Declaration {
    pub policy: String,
    pub enforcement: Enforcement,
    pub file: String,
}

/// The results so far.
#[derive(Default)]
pub struct Audit {
    /// By policy and rule, including the rules without violations.
    rules: BTreeMap<(String, &'static str), RuleCount>,
    subjects: Vec<SubjectResult>,
    found: usize,
    covered: usize,
    gaps: Vec<Gap>,
    pub notes: BTreeSet<String>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    /// False if something could not be checked.
    pub complete: bool,
    pub subject_count: usize,
    /// The number of subjects to which a policy applies.
    pub covered_count: usize,
    pub violation_count: usize,
    /// The most violations first.
    pub rules: Vec<RuleCount>,
    /// The subjects with violations, the most first.
    pub subjects: Vec<SubjectResult>,
    pub not_checked: Vec<Gap>,
    pub notes: Vec<String>,
    /// What to do next. An entry may have several lines.
    pub next_steps: Vec<String>,
}

#[derive(Serialize)]
pub struct RuleCount {
    pub policy: String,
    pub rule: &'static str,
    pub enforcement: Enforcement,
    pub violations: usize,
    /// The number of subjects with violations.
    pub subjects: usize,
}

#[derive(Serialize)]
pub struct SubjectResult {
    pub subject: String,
    pub violations: Vec<Finding>,
}

#[derive(Serialize)]
pub struct Finding {
    pub policy: String,
    pub rule: &'static str,
    pub path: String,
    pub message: String,
    pub fix: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub location: Option<Location>,
}

/// A subject, a file or a rule that was not checked.
#[derive(Serialize)]
pub struct Gap {
    pub name: String,
    pub reason: String,
}

impl Audit {
    pub fn is_empty(&self) -> bool {
        self.found == 0 && self.gaps.is_empty()
    }

    pub fn add_gap(&mut self, name: &str, reason: &str) {
        self.gaps.push(Gap { name: name.to_owned(), reason: reason.to_owned() });
    }

    /// `locate` finds the line of an offset in the subject's text.
    pub fn add_subject(
        &mut self,
        subject: &str,
        scope: &PolicyScope,
        violations: Vec<Violation>,
        locate: impl Fn(Option<usize>) -> Option<Location>,
    ) {
        self.found += 1;
        self.covered += usize::from(scope.policies().next().is_some());
        let (unchecked, violations): (Vec<_>, Vec<_>) =
            violations.into_iter().partition(|violation| violation.problem.is_unchecked);
        unchecked.iter().for_each(|violation| self.add_gap(subject, &render::for_resource(&violation.message())));
        let declared = scope.policies().flat_map(|policy| rules_of(policy).map(move |rule| (policy, rule.name())));
        let declared: BTreeMap<_, _> =
            declared.map(|(policy, rule)| ((policy.name.clone(), rule), policy.enforcement)).collect();
        for ((policy, rule), enforcement) in declared {
            let count = violations
                .iter()
                .filter(|violation| violation.policy == policy && violation.rule.name() == rule)
                .count();
            let empty = RuleCount { policy: policy.clone(), rule, enforcement, violations: 0, subjects: 0 };
            let total = self.rules.entry((policy, rule)).or_insert(empty);
            total.violations += count;
            total.subjects += usize::from(count > 0);
        }
        if let Some(Violation { policy, .. }) = violations.iter().find(|violation| violation.is_assumed) {
            self.notes.insert(format!(
                "the namespaceSelector of policy {policy:?} is assumed to match where the input lacks a subject's Schema \
                 or Namespace"
            ));
        }
        let finding = |Violation { policy, rule, problem, .. }| {
            let import =
                problem.import.map(|subject| format!(" (imported from subject {subject:?})")).unwrap_or_default();
            let (message, location) = (render::for_resource(&problem.message) + &import, locate(problem.offset));
            Finding {
                policy,
                rule: rule.name(),
                path: problem.path,
                message,
                fix: render::for_resource(&problem.fix),
                location,
            }
        };
        if !violations.is_empty() {
            let violations = violations.into_iter().map(finding).collect();
            self.subjects.push(SubjectResult { subject: subject.to_owned(), violations });
        }
    }

    pub fn into_report(self, declarations: &[Declaration]) -> Report {
        let (mut rules, mut subjects): (Vec<_>, _) = (self.rules.into_values().collect(), self.subjects);
        rules.sort_by_key(|rule| Reverse(rule.violations));
        subjects.sort_by(|one, other| {
            other.violations.len().cmp(&one.violations.len()).then_with(|| one.subject.cmp(&other.subject))
        });
        let (used, unused): (Vec<_>, Vec<_>) =
            declarations.iter().partition(|declared| rules.iter().any(|rule| rule.policy == declared.policy));
        let unused = unused.iter().map(|Declaration { policy, file, .. }| {
            format!("policy {policy:?} in {file} applies to none of these subjects; check its patterns")
        });
        Report {
            complete: self.gaps.is_empty(),
            subject_count: self.found,
            covered_count: self.covered,
            violation_count: subjects.iter().map(|subject| subject.violations.len()).sum(),
            notes: self.notes.into_iter().chain(unused).collect(),
            next_steps: if declarations.is_empty() { vec![how_to_start()] } else { how_to_enforce(&used) },
            not_checked: self.gaps,
            rules,
            subjects,
        }
    }
}

fn how_to_start() -> String {
    let rules = Requirement::ALL.map(Requirement::as_str).join(", ");
    format!(
        "The input declares no policy, so this audit used the one below. Add it to registrar.yaml, or to the spec of\n\
         a registry resource for the operator. For further rules, run schema-registrar explain policies.\n\n\
         policies:\n  - name: {STARTER_POLICY}\n    enforcement: Warn\n    require: [{rules}]"
    )
}

fn how_to_enforce(used: &[&Declaration]) -> Vec<String> {
    let warning = used.iter().filter(|declared| declared.enforcement == Enforcement::Warn);
    let steps = warning.map(|Declaration { policy, file, .. }| {
        format!("Policy {policy:?} only warns. To reject new violations, set enforcement: Block on it in {file}.")
    });
    let lead = "A policy rejects only the violations that a change adds, so these hold up no subject.";
    let caution = "Fixing an old one can be a breaking change; schema-registrar check shows that.";
    [lead, caution].map(str::to_owned).into_iter().chain(steps).collect()
}
