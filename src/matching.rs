//! Label selectors and subject patterns, as access rules and policies use them. Pure.

use std::collections::BTreeMap;

use wildmatch::WildMatch;

use crate::api::{LabelOperator, LabelRequirement, NamespaceSelector, SchemaRegistrySpec};
use crate::schema::Subject;

pub type Labels = BTreeMap<String, String>;

/// The label in which Kubernetes repeats a namespace's name.
pub const NAME_LABEL: &str = "kubernetes.io/metadata.name";

/// In a subject pattern, this stands for the namespace of the resource.
pub const PLACEHOLDER: &str = "{namespace}";

/// What the placeholder matches if the namespace's name is not known.
pub const ANY_NAME: &str = "?*";

/// What is known about a namespace. Manifests often leave its name to a deployer, and rarely include its labels.
#[derive(Clone, Debug, Default)]
pub struct Namespace {
    pub name: Option<String>,
    pub labels: Option<Labels>,
}

impl Namespace {
    /// Whether a selector matches. None if that depends on labels which are not known.
    pub fn meets(&self, selector: &NamespaceSelector) -> Option<bool> {
        if let Some(labels) = &self.labels {
            return Some(selects(selector, labels));
        }
        let known: Labels = self.name.iter().map(|name| (NAME_LABEL.to_owned(), name.clone())).collect();
        let mut known_part = selector.clone();
        if let Some(wanted) = &mut known_part.match_labels {
            wanted.retain(|key, _| known.contains_key(key));
        }
        if let Some(requirements) = &mut known_part.match_expressions {
            requirements.retain(|requirement| known.contains_key(&requirement.key));
        }
        if !selects(&known_part, &known) {
            return Some(false);
        }
        (known_part == *selector).then_some(true)
    }
}

fn selects(selector: &NamespaceSelector, labels: &Labels) -> bool {
    has_labels(labels, selector.match_labels.as_ref(), selector.match_expressions.as_deref())
}

/// Whether labels meet both parts of a label selector.
pub fn has_labels(labels: &Labels, wanted: Option<&Labels>, requirements: Option<&[LabelRequirement]>) -> bool {
    wanted.into_iter().flatten().all(|(key, value)| labels.get(key) == Some(value))
        && requirements.into_iter().flatten().all(|requirement| {
            let value = labels.get(&requirement.key);
            let is_listed = requirement.values.iter().flatten().any(|listed| Some(listed) == value);
            match requirement.operator {
                LabelOperator::In => is_listed,
                LabelOperator::NotIn => !is_listed,
                LabelOperator::Exists => value.is_some(),
                LabelOperator::DoesNotExist => value.is_none(),
            }
        })
}

/// A subject's name within a context. None if it is in another one.
pub fn relative_to<'a>(context: Option<&str>, subject: &'a str) -> Option<&'a str> {
    match context {
        Some(context) => Subject::split_context(subject).and_then(|(own, name)| (own == context).then_some(name)),
        None => Some(subject).filter(|subject| !Subject::has_context_prefix(subject)),
    }
}

/// Whether a pattern matches a subject. A wildcard matches outside `context` only if the pattern names a context.
pub fn matches_subject(pattern: &str, context: Option<&str>, subject: &str) -> bool {
    let name = if Subject::has_context_prefix(pattern) { Some(subject) } else { relative_to(context, subject) };
    name.is_some_and(|name| WildMatch::new(pattern).matches(name))
}

/// Whether a text has a name, and not only a longer one that contains it.
pub fn has_word(text: &str, name: &str) -> bool {
    let continues_name = |character: char| character.is_alphanumeric() || "-_.".contains(character);
    text.match_indices(name).any(|(start, _)| {
        !text[..start].ends_with(continues_name) && !text[start + name.len()..].starts_with(continues_name)
    })
}

/// Whether `spec.transientSubjects` matches a subject.
pub fn is_transient(spec: &SchemaRegistrySpec, subject: &str) -> bool {
    spec.transient_subjects.iter().any(|pattern| matches_subject(pattern, spec.context.as_deref(), subject))
}
