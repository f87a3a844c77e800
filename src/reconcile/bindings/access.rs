//! Evaluates a registry's access rules. Pure.

use crate::api::{AccessRule, AnyDeletionPolicy, Level, ManagedKind, Mode};
use crate::matching::{Labels, matches_subject, relative_to, selects};

/// The permissions that a resource needs.
#[derive(Clone, Debug, Default)]
pub struct Request {
    pub kind: ManagedKind,
    /// Its subject and the target of an alias, without the default context.
    pub subjects: Vec<String>,
    pub level: Option<Level>,
    /// A declared setting that lets changes bypass the level.
    pub weakens_check: Option<&'static str>,
    pub mode: Option<Mode>,
    pub deletion: AnyDeletionPolicy,
    pub overrides: bool,
}

/// Why no rule permits a request. A later variant is a closer match.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Denied {
    Namespace,
    Subject(String),
    Value(String),
}

/// Succeeds if one rule permits the whole request. Subject patterns are relative to `context`.
pub fn check(rules: &[AccessRule], context: Option<&str>, labels: &Labels, request: &Request) -> Result<(), Denied> {
    let mut closest = Denied::Namespace;
    for rule in rules.iter().filter(|rule| selects(&rule.namespace_selector, labels)) {
        let has_kind = rule.resources.as_ref().is_none_or(|kinds| kinds.contains(&request.kind));
        let outside = request.subjects.iter().find(|subject| !has_kind || !covers(rule, context, subject));
        match outside.cloned().map(Denied::Subject).or_else(|| forbidden_value(rule, request).map(Denied::Value)) {
            Some(denied) => closest = closest.max(denied),
            None => return Ok(()),
        }
    }
    Err(closest)
}

/// Whether a rule lets the consumers of a namespace block changes to a subject. A rule grants that only explicitly.
pub fn allows_blocking(rules: &[AccessRule], context: Option<&str>, labels: &Labels, subject: &str) -> bool {
    rules.iter().any(|rule| {
        rule.resources.iter().flatten().any(|kind| *kind == ManagedKind::SchemaConsumer)
            && rule.allow.as_ref().is_some_and(|allow| allow.block == Some(true))
            && selects(&rule.namespace_selector, labels)
            && covers(rule, context, subject)
    })
}

/// Whether a rule's patterns match a subject.
fn covers(rule: &AccessRule, context: Option<&str>, subject: &str) -> bool {
    let matches = |pattern: &String| matches_subject(pattern, context, subject);
    rule.subjects.as_ref().map_or(relative_to(context, subject).is_some(), |patterns| patterns.iter().any(matches))
}

fn forbidden_value(rule: &AccessRule, request: &Request) -> Option<String> {
    let allow = rule.allow.clone().unwrap_or_default();
    let allows_level = |level: &Level| allow.levels.as_ref().is_none_or(|levels| levels.contains(level));
    let allows_deletion = match &allow.deletion_policies {
        Some(policies) => request.deletion == AnyDeletionPolicy::Retain || policies.contains(&request.deletion),
        None => request.deletion != AnyDeletionPolicy::HardDelete,
    };
    [
        request.level.filter(|level| !allows_level(level)).map(|level| format!("compatibility: {level}")),
        request.weakens_check.filter(|_| !allows_level(&Level::None)).map(str::to_owned),
        request
            .mode
            .filter(|mode| !allow.modes.iter().flatten().any(|it| it == mode))
            .map(|mode| format!("mode: {mode}")),
        (!allows_deletion).then(|| format!("deletionPolicy: {:?}", request.deletion)),
        (request.overrides && allow.overrides != Some(true)).then(|| "spec.override".to_owned()),
    ]
    .into_iter()
    .flatten()
    .next()
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    #[rstest::rstest]
    #[case::granted(json!({"resources": ["SchemaConsumer"], "allow": {"block": true}}), true)]
    #[case::released_rule(json!({"allow": {"override": true}}), false)]
    #[case::kind_not_listed(json!({"allow": {"block": true}}), false)]
    #[case::not_allowed(json!({"resources": ["SchemaConsumer"]}), false)]
    #[case::other_subject(json!({"subjects": ["bank.*"], "resources": ["SchemaConsumer"], "allow": {"block": true}}), false)]
    #[case::other_namespace(json!({"namespaceSelector": {"matchLabels": {"team": "x"}}, "resources": ["SchemaConsumer"], "allow": {"block": true}}), false)]
    fn consumer_may_block_only_if_an_access_rule_grants_it(#[case] mut rule: Value, #[case] expected: bool) {
        rule.as_object_mut().unwrap().entry("namespaceSelector").or_insert(json!({}));
        let labels = Labels::from([("team".into(), "billing".into())]);
        assert_eq!(allows_blocking(&[serde_json::from_value(rule).unwrap()], None, &labels, "shop.a"), expected);
    }

    fn value(text: &str) -> Option<Denied> {
        Some(Denied::Value(text.into()))
    }

    fn subject(text: &str) -> Option<Denied> {
        Some(Denied::Subject(text.into()))
    }

    #[rstest::rstest]
    #[case::everything(json!({}), |_: &mut Request| {}, None)]
    #[case::label(json!({"namespaceSelector": {"matchLabels": {"team": "x"}}}), |_: &mut Request| {}, Some(Denied::Namespace))]
    #[case::expression(json!({"namespaceSelector": {"matchExpressions": [{"key": "team", "operator": "NotIn", "values": ["shop"]}]}}), |_: &mut Request| {}, Some(Denied::Namespace))]
    #[case::pattern(json!({"subjects": ["x", "shop.*"]}), |_: &mut Request| {}, None)]
    #[case::no_patterns(json!({"subjects": []}), |_: &mut Request| {}, subject("shop.a"))]
    #[case::kind(json!({"resources": ["SubjectConfig"]}), |_: &mut Request| {}, subject("shop.a"))]
    #[case::alias(json!({"subjects": ["shop.*"]}), |it: &mut Request| it.subjects.push("bank".into()), subject("bank"))]
    #[case::context(json!({"subjects": ["*"]}), |it: &mut Request| it.subjects.push(":.p:a".into()), subject(":.p:a"))]
    #[case::named_context(json!({"subjects": ["*", ":.p:*"]}), |it: &mut Request| it.subjects.push(":.p:a".into()), None)]
    #[case::level(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.level = Some(Level::None), value("compatibility: NONE"))]
    #[case::group(json!({"allow": {"levels": ["FULL"]}}), |it: &mut Request| it.weakens_check = Some("g"), value("g"))]
    #[case::mode(json!({}), |it: &mut Request| it.mode = Some(Mode::Import), value("mode: IMPORT"))]
    #[case::soft(json!({}), |it: &mut Request| it.deletion = AnyDeletionPolicy::SoftDelete, None)]
    #[case::hard(json!({}), |it: &mut Request| it.deletion = AnyDeletionPolicy::HardDelete, value("deletionPolicy: HardDelete"))]
    #[case::overrides(json!({}), |it: &mut Request| it.overrides = true, value("spec.override"))]
    fn access_rule_permits_or_denies_a_request(
        #[case] mut rule: Value,
        #[case] edit: fn(&mut Request),
        #[case] expected: Option<Denied>,
    ) {
        rule.as_object_mut().unwrap().entry("namespaceSelector").or_insert(json!({}));
        let mut request = Request { subjects: vec!["shop.a".into()], ..Request::default() };
        edit(&mut request);
        let labels = Labels::from([("team".into(), "shop".into())]);
        assert_eq!(check(&[serde_json::from_value(rule).unwrap()], None, &labels, &request).err(), expected);
    }
}
