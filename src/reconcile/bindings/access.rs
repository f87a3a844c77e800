//! Evaluates the access rules of one registry resource.

use std::collections::BTreeSet;

use super::request::Request;
use super::subject_pattern;
use crate::api::{AccessRule, AnyDeletionPolicy, Level, ManagedKind};
use crate::compat::diff::listed;
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::matching::{Namespace, matches_subject, relative_to};
use crate::reconcile::{ObjectKey, registry_name};
use crate::registry::settings::LENIENT;

/// Why no rule permits a request. A later variant is a closer match.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Denied {
    Namespace,
    /// The subject, and the patterns that the namespace may use instead.
    Subject(String, Vec<String>),
    /// The level, and those that the rule allows.
    Level(String, Vec<String>),
    Value(String),
    Override,
    /// Only this `compatibilityPolicy` is not permitted.
    Lenient(&'static str),
    Production(SharedWithProduction),
}

/// A registry resource for previews that points to production's server, where Confluent searches their contexts too.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
#[error(
    "is disposable and permits contexts, but has the URL of {}, whose serializers would find the drafts in them; give it \
     a server of its own",
    registry_name(.0)
)]
pub struct SharedWithProduction(pub ObjectKey);

/// Succeeds if one of the rules that select a namespace permits the whole request. Subject patterns are relative to `context`.
pub fn check(
    rules: &[AccessRule],
    context: Option<&str>,
    namespace: &Namespace,
    request: &Request,
) -> Result<(), Denied> {
    let mut closest = Denied::Namespace;
    for rule in rules.iter().filter(|rule| may_select(rule, namespace)) {
        let is_covered = |subject: &String| has_kind(rule, request.kind) && covers(rule, context, namespace, subject);
        if let Some(subject) = request.subjects.first().filter(|subject| !is_covered(subject)) {
            closest = closest.max(Denied::Subject(subject.clone(), Vec::new()));
        } else if let Some(target) = request.subjects.iter().skip(1).find(|target| !is_covered(target)) {
            closest = closest.max(Denied::Value(format!("alias: {target}")));
        } else if let Some((level, allowed)) = request.level.zip(rule.allow.as_ref().and_then(|it| it.levels.as_ref()))
            && !allowed.contains(&level)
        {
            closest = closest.max(Denied::Level(level.to_string(), allowed.iter().map(Level::to_string).collect()));
        } else if let Some(value) = forbidden_value(rule, request) {
            closest = closest.max(Denied::Value(value));
        } else if request.overrides && rule.allow.as_ref().and_then(|allow| allow.overrides) != Some(true) {
            closest = closest.max(Denied::Override);
        } else if let Some(policy) = request.lenient_policy
            && !allows_lenient(rule, policy)
        {
            closest = closest.max(Denied::Lenient(policy));
        } else {
            return Ok(());
        }
    }
    if let Denied::Subject(_, patterns) = &mut closest {
        *patterns = granted_patterns(rules, namespace, request.kind);
    }
    Err(closest)
}

fn has_kind(rule: &AccessRule, kind: ManagedKind) -> bool {
    rule.resources.as_ref().is_none_or(|kinds| kinds.contains(&kind))
}

fn granted_patterns(rules: &[AccessRule], namespace: &Namespace, kind: ManagedKind) -> Vec<String> {
    let granting = rules.iter().filter(|rule| may_select(rule, namespace) && has_kind(rule, kind));
    let patterns = granting.flat_map(|rule| rule.subjects.iter().flatten());
    let patterns = patterns.filter_map(|pattern| subject_pattern::for_namespace(pattern, namespace.name.as_deref()));
    patterns.map(String::from).collect::<BTreeSet<_>>().into_iter().collect()
}

/// A selector on unknown labels counts as matching, so that a denial is always certain.
fn may_select(rule: &AccessRule, namespace: &Namespace) -> bool {
    namespace.meets(&rule.namespace_selector) != Some(false)
}

/// Whether a rule lets the consumers of a namespace block changes to a subject. A rule grants that only explicitly.
pub fn allows_blocking(rules: &[AccessRule], context: Option<&str>, namespace: &Namespace, subject: &str) -> bool {
    rules.iter().any(|rule| {
        rule.resources.iter().flatten().any(|kind| *kind == ManagedKind::SchemaConsumer)
            && rule.allow.as_ref().is_some_and(|allow| allow.block == Some(true))
            && may_select(rule, namespace)
            && covers(rule, context, namespace, subject)
    })
}

/// Whether a rule's patterns match a subject. A rule without patterns matches every subject of the context.
fn covers(rule: &AccessRule, context: Option<&str>, namespace: &Namespace, subject: &str) -> bool {
    let matches = |pattern: &String| {
        let glob = subject_pattern::glob(pattern, namespace.name.as_deref());
        glob.is_some_and(|glob| matches_subject(&glob, context, subject))
    };
    rule.subjects.as_ref().map_or(relative_to(context, subject).is_some(), |patterns| patterns.iter().any(matches))
}

/// Returns the first setting of the request, other than a listed level, that the rule forbids, as a message names it. By default, a rule allows
/// every compatibility level that undercuts none, but no mode and no HardDelete.
fn forbidden_value(rule: &AccessRule, request: &Request) -> Option<String> {
    let allow = rule.allow.clone().unwrap_or_default();
    let allows_level = |level: &Level| allow.levels.as_ref().is_none_or(|levels| levels.contains(level));
    let allows_deletion = match &allow.deletion_policies {
        Some(policies) => request.deletion == AnyDeletionPolicy::Retain || policies.contains(&request.deletion),
        None => request.deletion != AnyDeletionPolicy::HardDelete,
    };
    // A setting that bypasses the compatibility check needs the same permission as the level NONE.
    if request.has_group && !allows_level(&Level::None) {
        return Some("compatibilityGroup".to_owned());
    }
    if request.undercuts && allow.levels.is_none() {
        return Some("this level".to_owned());
    }
    if let Some(mode) = request.mode
        && !allow.modes.as_ref().is_some_and(|modes| modes.contains(&mode))
    {
        return Some(format!("mode: {mode}"));
    }
    if !allows_deletion {
        return Some(format!("deletionPolicy: {:?}", request.deletion));
    }
    None
}

/// Without `compatibilityPolicies`, a policy that includes LENIENT needs the same permission as the level NONE.
fn allows_lenient(rule: &AccessRule, policy: &str) -> bool {
    let Some(allow) = &rule.allow else { return true };
    match &allow.compatibility_policies {
        Some(policies) => policies.iter().any(|listed| listed == LENIENT || listed == policy),
        None => allow.levels.as_ref().is_none_or(|levels| levels.contains(&Level::None)),
    }
}

/// The message for a request that the rules of `by` deny.
pub fn denial(by: &ObjectKey, kind: ManagedKind, denied: Denied) -> Sentence {
    let by = registry_name(by);
    let not_allowed = |value: Sentence| {
        sentence!("{by} does not allow {value} for this subject; change the spec, or ask its owner to allow it", value)
    };
    match denied {
        Denied::Namespace => sentence!(
            "this registry is restricted by {by}, which does not admit this namespace; ask its owner for an access rule"
        ),
        Denied::Subject(subject, patterns) => {
            let quoted: Vec<_> = patterns.iter().map(|pattern| format!("{pattern:?}")).collect();
            let instead = if quoted.is_empty() {
                String::new()
            } else {
                format!("replace it with one whose subject matches {}, or ", listed(&quoted))
            };
            sentence!(
                "{by} does not allow a {kind:?} for subject {subject:?} in this namespace; {instead}ask its owner for \
                 an access rule"
            )
        }
        Denied::Level(level, allowed) if allowed.is_empty() => not_allowed(sentence!("compatibility: {level}")),
        Denied::Level(level, allowed) => sentence!(
            "{by} does not allow compatibility: {level} for this subject, but only {}; change the spec, or ask its owner to \
             allow it",
            allowed.join(", ")
        ),
        Denied::Value(value) => not_allowed(value.into()),
        Denied::Override => not_allowed(Field::Override.to_sentence()),
        Denied::Lenient(policy) => {
            let cause = if policy == LENIENT { "" } else { ", because it includes LENIENT" };
            sentence!(
                "{by} does not allow compatibilityPolicy: {policy} for this subject{cause}; remove it, or ask its owner to \
                 list it in allow.compatibilityPolicies"
            )
        }
        Denied::Production(shared) => sentence!("{by} {shared}"),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::api::Mode;

    fn of_team(team: &str) -> Namespace {
        Namespace { name: Some(team.into()), labels: Some([("team".into(), team.into())].into()) }
    }

    #[rstest::rstest]
    #[case::granted(json!({"resources": ["SchemaConsumer"], "allow": {"block": true}}), true)]
    #[case::released_rule(json!({"allow": {"override": true}}), false)]
    #[case::kind_not_listed(json!({"allow": {"block": true}}), false)]
    #[case::not_allowed(json!({"resources": ["SchemaConsumer"]}), false)]
    #[case::other_subject(json!({"subjects": ["bank.*"], "resources": ["SchemaConsumer"], "allow": {"block": true}}), false)]
    #[case::only_own_subjects(json!({"subjects": ["{namespace}.*"], "resources": ["SchemaConsumer"], "allow": {"block": true}}), false)]
    #[case::other_namespace(json!({"namespaceSelector": {"matchLabels": {"team": "x"}}, "resources": ["SchemaConsumer"], "allow": {"block": true}}), false)]
    fn consumer_may_block_only_if_an_access_rule_grants_it(#[case] mut rule: Value, #[case] expected: bool) {
        rule.as_object_mut().unwrap().entry("namespaceSelector").or_insert(json!({}));
        let namespace = of_team("billing");
        assert_eq!(allows_blocking(&[serde_json::from_value(rule).unwrap()], None, &namespace, "shop.a"), expected);
    }

    fn value(text: &str) -> Option<Denied> {
        Some(Denied::Value(text.into()))
    }

    fn subject(text: &str, patterns: &[&str]) -> Option<Denied> {
        Some(Denied::Subject(text.into(), patterns.iter().map(ToString::to_string).collect()))
    }

    #[rstest::rstest]
    #[case::own(Some("shop"), "shop.a", None)]
    #[case::longer_name(Some("shop"), "shop-eu.a", subject("shop-eu.a", &["shop.*"]))]
    #[case::shorter_name(Some("shop-eu"), "shop.a", subject("shop.a", &["shop-eu.*"]))]
    #[case::placeholder_itself(Some("shop"), "{namespace}.a", subject("{namespace}.a", &["shop.*"]))]
    #[case::unknown_name(None, "shop.a", None)]
    #[case::of_no_namespace(None, "orders-value", subject("orders-value", &["{namespace}.*"]))]
    fn one_rule_gives_each_namespace_its_own_subjects(
        #[case] name: Option<&str>,
        #[case] wanted: &str,
        #[case] expected: Option<Denied>,
    ) {
        let rule = json!({"namespaceSelector": {}, "subjects": ["{namespace}.*", "{namespace}-*"]});
        let namespace = Namespace { name: name.map(str::to_owned), labels: None };
        let request = Request { subjects: vec![wanted.into()], ..Request::default() };
        assert_eq!(check(&[serde_json::from_value(rule).unwrap()], None, &namespace, &request).err(), expected);
    }

    #[rstest::rstest]
    #[case::everything(json!({}), |_: &mut Request| {}, None)]
    #[case::label(json!({"namespaceSelector": {"matchLabels": {"team": "x"}}}), |_: &mut Request| {}, Some(Denied::Namespace))]
    #[case::expression(json!({"namespaceSelector": {"matchExpressions": [{"key": "team", "operator": "NotIn", "values": ["shop"]}]}}), |_: &mut Request| {}, Some(Denied::Namespace))]
    #[case::pattern(json!({"subjects": ["x", "shop.*"]}), |_: &mut Request| {}, None)]
    #[case::no_patterns(json!({"subjects": []}), |_: &mut Request| {}, subject("shop.a", &[]))]
    #[case::kind(json!({"resources": ["SubjectConfig"]}), |_: &mut Request| {}, subject("shop.a", &[]))]
    #[case::alias(json!({"subjects": ["shop.*"]}), |it: &mut Request| it.subjects.push("bank".into()), value("alias: bank"))]
    #[case::context(json!({"subjects": ["*"]}), |it: &mut Request| it.subjects = vec![":.p:a".into()], subject(":.p:a", &["*"]))]
    #[case::named_context(json!({"subjects": ["*", ":.p:*"]}), |it: &mut Request| it.subjects.push(":.p:a".into()), None)]
    #[case::level(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.level = Some(Level::None), Some(Denied::Level("NONE".into(), vec!["FULL".into()])))]
    #[case::group(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.has_group = true, value("compatibilityGroup"))]
    #[case::lenient_by_default(json!({}), |it: &mut Request| it.lenient_policy = Some(LENIENT), None)]
    #[case::lenient_with_none(json!({"allow": {"levels": ["NONE"]}}), |it: &mut Request| it.lenient_policy = Some(LENIENT), None)]
    #[case::lenient_without_none(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.lenient_policy = Some(LENIENT), Some(Denied::Lenient(LENIENT)))]
    #[case::lenient_listed(json!({"allow": {"levels": [], "compatibilityPolicies": ["LENIENT"]}}), |it: &mut Request| it.lenient_policy = Some(LENIENT), None)]
    #[case::lenient_not_listed(json!({"allow": {"compatibilityPolicies": ["STRICT"]}}), |it: &mut Request| it.lenient_policy = Some(LENIENT), Some(Denied::Lenient(LENIENT)))]
    #[case::logical_without_none(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.lenient_policy = Some("LOGICAL"), Some(Denied::Lenient("LOGICAL")))]
    #[case::logical_listed(json!({"allow": {"compatibilityPolicies": ["LOGICAL"]}}), |it: &mut Request| it.lenient_policy = Some("LOGICAL"), None)]
    #[case::logical_where_lenient_is_listed(json!({"allow": {"compatibilityPolicies": ["LENIENT"]}}), |it: &mut Request| it.lenient_policy = Some("LOGICAL_V3"), None)]
    #[case::logical_permits_no_lenient(json!({"allow": {"compatibilityPolicies": ["LOGICAL"]}}), |it: &mut Request| it.lenient_policy = Some(LENIENT), Some(Denied::Lenient(LENIENT)))]
    #[case::lenient_permits_no_group(json!({"allow": {"levels": [], "compatibilityPolicies": ["LENIENT"]}}), |it: &mut Request| (it.lenient_policy, it.has_group) = (Some(LENIENT), true), value("compatibilityGroup"))]
    #[case::mode(json!({}), |it: &mut Request| it.mode = Some(Mode::Import), value("mode: IMPORT"))]
    #[case::soft(json!({}), |it: &mut Request| it.deletion = AnyDeletionPolicy::SoftDelete, None)]
    #[case::hard(json!({}), |it: &mut Request| it.deletion = AnyDeletionPolicy::HardDelete, value("deletionPolicy: HardDelete"))]
    #[case::overrides(json!({}), |it: &mut Request| it.overrides = true, Some(Denied::Override))]
    fn access_rule_permits_or_denies_a_request(
        #[case] mut rule: Value,
        #[case] edit: fn(&mut Request),
        #[case] expected: Option<Denied>,
    ) {
        rule.as_object_mut().unwrap().entry("namespaceSelector").or_insert(json!({}));
        let mut request = Request { subjects: vec!["shop.a".into()], ..Request::default() };
        edit(&mut request);
        let namespace = of_team("shop");
        assert_eq!(check(&[serde_json::from_value(rule).unwrap()], None, &namespace, &request).err(), expected);
    }
}
