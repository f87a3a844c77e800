//! Adapts the words of the engine and the operator to the reader of a command. No action or code depends on them.

use super::case::Case;
use super::diagnostic::Diagnostic;
use super::producers;
use super::producers::keeps_references_despite_inlining;
use crate::api::Reason;
use crate::compat::advice::{Code, UNION_REMEDY};
use crate::gate::facts::unit::{Command, Facts};
use crate::repository::past::levels::config_resources;
use crate::repository::resources::resource::{Resource, Role};

/// Replacements for the spec fields in the operator's messages, for a plain schema file such as an `.avsc`, which has
/// no spec. `spec.schemaType` must come before its prefix `spec.schema`.
const KEYS_OF_FIELDS: [(&str, &str); 8] = [
    ("spec.readyWhen: Registered", "readyWhen: Registered in registrar.yaml"),
    ("spec.override", "the override in registrar.yaml"),
    ("spec.compatibility", "compatibility in registrar.yaml"),
    ("spec.acknowledge", "acknowledge in registrar.yaml"),
    ("spec.references", "a rule's references in registrar.yaml"),
    ("spec.normalize", "normalize"),
    ("spec.schemaType", "the file's format"),
    ("spec.schema", "the file"),
];

/// Replacements for the words that mean nothing without a cluster.
const WITHOUT_OPERATOR: [(&str, &str); 7] = [
    ("set spec.auth on the SchemaRegistry", "give credentials, as --help describes"),
    ("the operator's check", "schema-registrar's own check"),
    ("the operator finds", "schema-registrar finds"),
    ("the operator cannot check", "schema-registrar cannot check"),
    ("to become Ready", "to be registered"),
    ("not checked; see Ready", "not checked"),
    ("; retrying", ""),
];

/// A command has one registry, and this name is only what a Schema gets without `registryRef`.
const DEFAULT_REGISTRY: &str = r#"registry "default""#;

const LENIENT_ADVICE: &str = "LENIENT in a SubjectConfig";

/// A plain file has no spec, and neither it nor `apply` has an operator.
pub fn for_reader(unit: &Facts<'_>, resource: &Resource, text: &str) -> String {
    let is_plain = resource.source.plain.is_some();
    if !is_plain && unit.command != Command::Apply {
        return text.to_owned();
    }
    let replacements = KEYS_OF_FIELDS.iter().filter(|_| is_plain).chain(&WITHOUT_OPERATOR);
    let replace = |part: &str| {
        replacements
            .clone()
            .fold(part.to_owned(), |part, (old, new)| if part.contains(old) { part.replace(old, new) } else { part })
    };
    // Every second part is in quotes, and so is the user's own text.
    let parts =
        text.split('"').enumerate().map(|(index, part)| if index % 2 == 0 { replace(part) } else { part.to_owned() });
    Vec::from_iter(parts).join("\"").replace(DEFAULT_REGISTRY, "the registry")
}

/// The message and the hint. `is_shared_loss` says that one line of registrar.yaml accepts it for several subjects.
pub fn of_finding(
    case: &Case<'_>,
    finding: &Diagnostic,
    is_shared_loss: bool,
    may_use_apply: bool,
) -> (String, Option<String>) {
    let is_plain = case.resource().source.plain.is_some();
    let message = match case.placed() {
        // A union keeps its references, so the usual advice to inline does not apply.
        Some(placed)
            if finding.code == Code::SharedTypeChanged.as_str()
                && producers::advises_on(case)
                && keeps_references_despite_inlining(placed) =>
        {
            finding.message.replace(Code::SharedTypeChanged.finding().remedy, UNION_REMEDY)
        }
        _ => finding.message.clone(),
    };
    let hint = match &finding.hint {
        // The operator accepts an edit that includes another client's changes. `apply` needs that text in history.
        _ if finding.code == Reason::OverwritesForeign.as_str() && is_plain && may_use_apply => {
            Some("for apply, merge that version's text first, in a pull request of its own".to_owned())
        }
        Some(hint) if is_shared_loss && is_plain => {
            Some(hint.replace(&format!("{{subject: {:?},", case.subject().unwrap_or_default()), r#"{subject: "*","#))
        }
        hint => hint.clone(),
    };
    let adapted = |text: String| for_reader(case.unit, case.resource(), &with_place_of_policy(case, text));
    (adapted(message), hint.map(adapted))
}

pub fn advises_lenient(hint: &str) -> bool {
    hint.contains("compatibilityPolicy: LENIENT")
}

/// Points the advice for the policy LENIENT to registrar.yaml, if that would give the subject its SubjectConfig. Adds the
/// line that the access rules need for it.
fn with_place_of_policy(case: &Case<'_>, text: String) -> String {
    let Some(placed) = case.placed().filter(|_| text.contains(LENIENT_ADVICE)) else { return text };
    let source = &placed.resource.source;
    let is_in_project = source.plain.is_some()
        && source.role != Role::Incidental
        && config_resources(placed).all(|config| config.is_derived_config());
    let text = if is_in_project { text.replace(LENIENT_ADVICE, "LENIENT in registrar.yaml") } else { text };
    if !placed.catalog.denies_lenient(&placed.resource, &placed.subject) {
        return text;
    }
    text + "; for LENIENT, first ask the registry's owner for allow: {compatibilityPolicies: [LENIENT]} in this \
            namespace's access rule"
}
