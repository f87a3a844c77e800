//! Message fragments that several kinds use. Pure.

use crate::api::ManagedKind;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::reconcile::index::ownership::FOREIGN_OWNER;
use crate::reconcile::one_line;
use crate::schema::Version;

/// Accompanies a statement that something is absent, if the registry may hide subjects from the account.
pub const CHECK_ACCESS: &str =
    "this registry also answers \"not found\" if the account may not read a subject, so check that right first";

/// Versions in one line: `3`, `1, 2, 5`, or their range where there are many.
pub fn versions(versions: &[Version]) -> String {
    const LISTED: usize = 12;
    let mut sorted = versions.to_vec();
    sorted.sort();
    match sorted.as_slice() {
        [first, .., last] if sorted.len() > LISTED => format!("{first} to {last} ({} versions)", sorted.len()),
        all => all.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "),
    }
}

/// The message for a resource whose `registryRef` can be edited.
pub fn registry_not_found(name: &str) -> String {
    missing_registry(name, "create it, ask for access, or correct registryRef")
}

/// One message for both a missing and a forbidden registry resource, so that it does not reveal which ones exist.
pub fn missing_registry(name: &str, step: &str) -> String {
    format!("registry resource {name:?} does not exist or does not admit this namespace; {step}")
}

/// `owner` is the name of a resource in the same namespace, or [`FOREIGN_OWNER`].
pub fn subject_conflict_message(kind: ManagedKind, subject: &str, owner: &str) -> String {
    const IDENTITY: &str = "if they use different registries, set spec.identity on the SchemaRegistry";
    let (what, kind, short_name) = match kind {
        ManagedKind::SubjectConfig => (format!("the level of subject {subject:?}"), "SubjectConfig", "rsubject"),
        _ => (format!("subject {subject:?}"), "Schema", "rschema"),
    };
    if owner != FOREIGN_OWNER {
        return format!(
            "{what} is owned by {kind} {owner:?} in this namespace, which had it first; make your change there, and delete \
             this {kind}; {IDENTITY}"
        );
    }
    format!(
        "{what} is owned by {owner}, which had it first; delete this {kind}, and either create one for another subject or \
         ask that team; {IDENTITY}; to find the owner, an administrator can run: kubectl get {short_name} -A | grep -F -e {}",
        shell_quote(subject)
    )
}

pub fn shell_quote(word: &str) -> String {
    let is_plain = word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._/:=,".contains(&byte));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', r"'\''")) }
}

pub fn waiting_for_registry(name: &str) -> String {
    format!("waiting for registry resource {name:?} to exist and admit this namespace")
}

pub fn paused_message(by: Option<&str>) -> String {
    format!(
        "paused: nothing is reconciled until the annotation schemaregistrar.dev/paused is removed from {}",
        by.unwrap_or("this resource")
    )
}

/// `why` is the parser's error.
pub fn undefined_name(why: &str) -> Sentence {
    sentence!("{}; define it in the schema, or {}", one_line(why, 400), Remedy::AddReference)
}

/// Removes values from a serde error, because one may be a URL with a password. Keeps field and variant names.
pub fn without_values(error: &str) -> String {
    const UNKNOWN: &str = "unknown variant ";
    let mut kept = String::with_capacity(error.len());
    let mut rest = error;
    while let Some(at) = [rest.find('"'), rest.find(UNKNOWN)].into_iter().flatten().min() {
        let (before, from) = rest.split_at(at);
        kept.push_str(before);
        let after_value = if from.starts_with(UNKNOWN) {
            kept.push_str(UNKNOWN);
            from.rfind(", expected ").map(|end| &from[end..])
        } else {
            after_string(from)
        };
        kept.push('…');
        // If the value has no end, all the rest may be part of it.
        rest = after_value.unwrap_or_default();
    }
    kept + rest
}

/// Returns the text after the quoted string that `quoted` starts with. None if the closing quote is missing.
fn after_string(quoted: &str) -> Option<&str> {
    let mut is_escaped = false;
    for (at, character) in quoted.char_indices().skip(1) {
        match character {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '"' => return Some(&quoted[at + 1..]),
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::SchemaRegistrySpec;
    use rstest::rstest;
    use serde_json::{Value, json};

    #[rstest]
    #[case::string_instead_of_an_object(json!("http://me:s3cret@registry"), "expected struct")]
    #[case::value_with_an_escaped_quote(json!({"urls": "s3\"s3cret\\"}), "string …, expected")]
    #[case::unknown_enum_variant(json!({"urls": ["http://registry"], "management": "`s3cret`, \"s3cret"}), "expected ")]
    fn serde_error_omits_field_values(#[case] spec: Value, #[case] kept: &str) {
        let error = serde_json::from_value::<SchemaRegistrySpec>(spec).unwrap_err().to_string();
        assert!(error.contains("s3cret"), "{error}");
        let previous = without_values(&error);
        assert!(!previous.contains("s3cret") && previous.contains(kept), "{previous}");
    }

    #[test]
    fn serde_error_keeps_field_names() {
        assert_eq!(without_values("missing field `urls`"), "missing field `urls`");
        assert_eq!(without_values("invalid type: string \"cut"), "invalid type: string …");
    }
}
