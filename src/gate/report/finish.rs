//! The last step before a report is printed. It changes no verdict.

use std::collections::HashMap;

use super::Report;
use crate::gate::input::options::Command;
use crate::gate::verdict::change::Change;
use crate::gate::verdict::details::is_about_a_type;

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

impl Report {
    /// Rewords the operator's messages for the command line.
    pub fn finish(&mut self, command: Command) {
        offer_one_line_for_shared_losses(&mut self.entries);
        for entry in &mut self.entries {
            self.warnings.extend(warning_of_transitive_override(entry).filter(|new| !self.warnings.contains(new)));
            let is_plain = entry.is_plain;
            let of_findings =
                entry.findings.iter_mut().flat_map(|finding| finding.hint.iter_mut().chain([&mut finding.message]));
            for message in of_findings.chain([&mut entry.summary]) {
                if is_plain {
                    replace_outside_quotes(message, &KEYS_OF_FIELDS);
                }
                if is_plain || command == Command::Apply {
                    replace_outside_quotes(message, &WITHOUT_OPERATOR);
                    *message = message.replace(DEFAULT_REGISTRY, "the registry");
                }
            }
        }
    }
}

/// A loss in a shared type is one in each file that uses it, and one line of registrar.yaml accepts them all.
fn offer_one_line_for_shared_losses(entries: &mut [Change]) {
    let mut by_loss = HashMap::<_, Vec<_>>::new();
    for entry in entries.iter_mut().filter(|entry| entry.is_plain) {
        let own = format!("{{subject: {:?},", entry.subject.as_deref().unwrap_or_default());
        for finding in &mut entry.findings {
            if let (Some(path), Some(hint)) = (&finding.loss, &mut finding.hint)
                && is_about_a_type(&finding.code, path)
            {
                by_loss.entry((&finding.code, path)).or_default().push((own.clone(), hint));
            }
        }
    }
    for hints in by_loss.into_values().filter(|hints| hints.iter().any(|(own, _)| *own != hints[0].0)) {
        for (own, hint) in hints {
            *hint = hint.replace(&own, r#"{subject: "*","#);
        }
    }
}

fn warning_of_transitive_override(entry: &Change) -> Option<String> {
    let level = entry.broken_level.filter(|level| level.is_transitive() && entry.writes_a_version())?;
    Some(format!(
        "after this override, {level} rejects each later change of {:?} for the same difference; give each its own \
         override, declare {} for that subject, or delete the older versions once no record needs them",
        entry.subject.as_ref()?,
        level.of_latest()
    ))
}

fn replace_outside_quotes(message: &mut String, replacements: &[(&str, &str)]) {
    if !replacements.iter().any(|(old, _)| message.contains(old)) {
        return;
    }
    let mut parts: Vec<_> = message.split('"').map(str::to_owned).collect();
    // Skip the parts in quotes, which are the user's own text.
    for part in parts.iter_mut().step_by(2) {
        for (old, new) in replacements {
            *part = part.replace(old, new);
        }
    }
    *message = parts.join("\"");
}
