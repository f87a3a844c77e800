//! Which policies apply to a subject.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use serde_json::Value;

use super::violation::Rule;
use crate::api::{Enforcement, Level, SchemaPolicy, ViolatedRule};
use crate::codes::Code;
use crate::matching::{ANY_NAME, Namespace, PLACEHOLDER, matches_subject, relative_to};
use crate::schema::Subject;

/// The policies of one registry resource or project file.
#[derive(Clone, Debug)]
pub struct PolicySet {
    pub policies: Arc<[SchemaPolicy]>,
    /// The context to which subject patterns are relative.
    pub context: Option<String>,
    pub origin: PolicyOrigin,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyOrigin {
    /// The Schema's own registry resource or project file.
    Own,
    /// A ClusterSchemaRegistry for the same registry. If it has a context, a policy without `subjects` covers only that.
    Shared,
    /// The flag `--fail-on`, for the codes that are computed only on request.
    Flag,
}

/// A subject, and the policies that may apply to it.
#[derive(Clone, Debug, Default)]
pub struct PolicyScope {
    pub sets: Vec<PolicySet>,
    /// The sets before a change that edits them. They apply too, so that the change cannot lift its own check.
    pub former_sets: Vec<PolicySet>,
    /// The subject, without the default context, and then the target of its alias.
    pub subjects: Vec<String>,
    pub is_key: bool,
    pub namespace: Namespace,
    /// The namespace before a change that edits its labels. It counts for `former_sets`.
    pub former_namespace: Option<Namespace>,
    /// The policies of each imported subject whose Schema is known.
    pub sets_of_imports: HashMap<String, Vec<PolicySet>>,
    /// The rules with which the operator rejected a text. Such a violation is not old, even if the base has it.
    pub rejections: Vec<ViolatedRule>,
}

/// A policy that applies.
#[derive(Clone, Copy)]
pub(super) struct Binding<'a> {
    pub policy: &'a SchemaPolicy,
    set: &'a PolicySet,
    subject: &'a str,
    namespace: &'a Namespace,
    pub is_former: bool,
    /// Whether it applies only because the namespace's labels are unknown.
    pub is_assumed: bool,
}

impl PolicyScope {
    pub fn has_policies(&self) -> bool {
        self.sets.iter().chain(&self.former_sets).any(|set| !set.policies.is_empty())
    }

    /// Adds the target of the subject's alias, because a version that is sent to an alias is registered there.
    pub fn follow_alias(&mut self, subject: &Subject, settings: &BTreeMap<String, Value>) {
        let alias = settings.get("alias").and_then(Value::as_str).filter(|alias| !alias.is_empty());
        self.subjects
            .extend(alias.map(|alias| subject.qualify(alias)).filter(|target| !self.subjects.contains(target)));
    }

    /// The policies that apply. One may occur several times.
    pub fn policies(&self) -> impl Iterator<Item = &SchemaPolicy> {
        self.bindings().map(|binding| binding.policy)
    }

    pub fn may_block(&self) -> bool {
        self.policies().any(|policy| policy.enforcement == Enforcement::Block)
    }

    /// Whether some rule compares a candidate with earlier versions.
    pub fn compares_versions(&self) -> bool {
        self.bindings().any(|binding| binding.level().is_some() || !binding.policy.fail_on.is_empty())
    }

    /// Whether some rule compares a candidate with all versions.
    pub fn needs_all_versions(&self) -> bool {
        self.levels().any(Level::is_transitive)
            || self.fail_on_codes().any(|code| code == Code::NumberReused || code.is_about_tables())
    }

    pub fn has_tags_rule(&self) -> bool {
        self.policies().any(|policy| !policy.tags.is_empty())
    }

    pub(super) fn fail_on_codes(&self) -> impl Iterator<Item = Code> {
        self.policies().flat_map(|policy| &policy.fail_on).filter_map(|code| code.parse().ok())
    }

    /// The minimum levels that a change must pass.
    pub fn levels(&self) -> impl Iterator<Item = Level> {
        self.bindings().filter_map(Binding::level)
    }

    /// Whether a rule is checked on the types of an imported subject. Not if they are checked in that subject.
    pub(super) fn checks_import(&self, binding: Binding<'_>, rule: Rule, subject: &str) -> bool {
        let Binding { policy, set, namespace, is_former, .. } = binding;
        // The subject's Schema may use another registry resource, or be in a namespace that the policy leaves out.
        let has_policy = |sets: &Vec<PolicySet>| sets.iter().any(|set| set.policies.contains(policy));
        let is_bound = is_former || self.sets_of_imports.get(subject).is_none_or(has_policy);
        let is_covered = is_bound && !depends_on_namespace(policy) && set.covers(policy, subject, namespace);
        !is_covered && !binding.has_exception(rule, subject)
    }

    pub(super) fn bindings(&self) -> impl Iterator<Item = Binding<'_>> {
        let sets = self.sets.iter().map(|set| (set, false)).chain(self.former_sets.iter().map(|set| (set, true)));
        sets.flat_map(move |(set, is_former)| {
            let namespace = self.former_namespace.as_ref().filter(|_| is_former).unwrap_or(&self.namespace);
            self.subjects.iter().flat_map(move |subject| {
                set.policies.iter().filter(move |policy| set.covers(policy, subject, namespace)).filter_map(
                    move |policy| {
                        let selection =
                            policy.namespace_selector.as_ref().map_or(Some(true), |selector| namespace.meets(selector));
                        let binding =
                            Binding { policy, set, subject, namespace, is_former, is_assumed: selection.is_none() };
                        selection.unwrap_or(true).then_some(binding)
                    },
                )
            })
        })
    }
}

fn depends_on_namespace(policy: &SchemaPolicy) -> bool {
    let mut patterns = policy.subjects.iter().flatten().chain(&policy.exclude_subjects);
    policy.namespace_selector.is_some() || patterns.any(|pattern| pattern.contains(PLACEHOLDER))
}

impl PolicySet {
    /// The set that computes the codes about tables among `fail_on`. None if it names none.
    pub fn of_flag(fail_on: impl Iterator<Item = Code>) -> Option<PolicySet> {
        let fail_on: Vec<_> = fail_on.filter(|code| code.is_about_tables()).map(|code| code.to_string()).collect();
        if fail_on.is_empty() {
            return None;
        }
        let policy = SchemaPolicy { name: "--fail-on".to_owned(), fail_on, ..SchemaPolicy::default() };
        Some(PolicySet { policies: [policy].into(), context: None, origin: PolicyOrigin::Flag })
    }

    /// A policy grants no subject, so unlike in an access rule, the placeholder may stand anywhere in a pattern.
    fn matches(&self, patterns: &[String], subject: &str, namespace: &Namespace) -> bool {
        let matches = |pattern: &str| matches_subject(pattern, self.context.as_deref(), subject);
        let name = namespace.name.as_deref().unwrap_or(ANY_NAME);
        patterns.iter().any(|pattern| {
            if pattern.contains(PLACEHOLDER) { matches(&pattern.replace(PLACEHOLDER, name)) } else { matches(pattern) }
        })
    }

    fn covers(&self, policy: &SchemaPolicy, subject: &str, namespace: &Namespace) -> bool {
        let is_included = match &policy.subjects {
            Some(patterns) => self.matches(patterns, subject, namespace),
            None if self.origin == PolicyOrigin::Own || self.context.is_none() => true,
            None => relative_to(self.context.as_deref(), subject).is_some(),
        };
        is_included && !self.matches(&policy.exclude_subjects, subject, namespace)
    }
}

impl Binding<'_> {
    pub fn is_of_flag(self) -> bool {
        self.set.origin == PolicyOrigin::Flag
    }

    pub fn is_excepted(self, rule: Rule) -> bool {
        self.has_exception(rule, self.subject)
    }

    fn has_exception(self, rule: Rule, subject: &str) -> bool {
        let mut exceptions = self
            .policy
            .exceptions
            .iter()
            .filter(|exception| exception.rule == rule.name() || exception.rule == rule.field());
        exceptions.any(|exception| self.set.matches(&exception.subjects, subject, self.namespace))
    }

    pub fn level(self) -> Option<Level> {
        self.policy.minimum_level.filter(|level| *level != Level::None && !self.is_excepted(Rule::MinimumLevel))
    }
}
