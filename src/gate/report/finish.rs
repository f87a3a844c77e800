//! The last step before a report is printed. It changes no verdict.

use std::collections::BTreeMap;

use super::{Diagnostic, Report};

/// Replacements for the spec fields in the operator's messages, for a plain schema file such as an `.avsc`, which has
/// no spec. `spec.schemaType` must come before its prefix `spec.schema`.
const KEYS_OF_FIELDS: [(&str, &str); 7] = [
    ("spec.override", "the override in registrar.yaml"),
    ("spec.compatibility", "compatibility in registrar.yaml"),
    ("spec.acknowledge", "acknowledge in registrar.yaml"),
    ("spec.references", "a rule's references in registrar.yaml"),
    ("spec.normalize", "normalize"),
    ("spec.schemaType", "the file's format"),
    ("spec.schema", "the file"),
];

impl Report {
    pub fn finish(&mut self) {
        self.count_old_warnings();
        for entry in self.entries.iter_mut().filter(|entry| entry.is_plain) {
            replace_spec_fields(&mut entry.summary);
            for finding in &mut entry.findings {
                replace_spec_fields(&mut finding.message);
                finding.hint.iter_mut().for_each(replace_spec_fields);
            }
        }
    }

    /// Replaces the warnings that the change did not cause with one note, unless a flag asks for them.
    fn count_old_warnings(&mut self) {
        if self.is_verbose {
            return;
        }
        let mut counts = BTreeMap::<String, usize>::new();
        for (_, finding) in self.findings().filter(|(_, finding)| finding.is_old && !self.has_failing_findings(finding))
        {
            *counts.entry(finding.code.clone()).or_default() += 1;
        }
        if counts.is_empty() {
            return;
        }

        let is_shown = |finding: &Diagnostic| !finding.is_old || !counts.contains_key(&finding.code);
        self.entries.iter_mut().for_each(|entry| entry.findings.retain(is_shown));
        self.files.iter_mut().for_each(|file| file.findings.retain(is_shown));
        let counts: Vec<_> = counts.iter().map(|(code, count)| format!("{count} {code}")).collect();
        self.notes.push(format!("warnings from before this change: {}; --verbose lists them", counts.join(", ")));
    }
}

fn replace_spec_fields(message: &mut String) {
    if !message.contains("spec.") {
        return;
    }
    let mut parts: Vec<_> = message.split('"').map(str::to_owned).collect();
    // Skip the parts in quotes, which are the user's own text.
    for part in parts.iter_mut().step_by(2) {
        for (field, key) in KEYS_OF_FIELDS {
            *part = part.replace(field, key);
        }
    }
    *message = parts.join("\"");
}
