//! Marks the values that only Argo CD knows, such as a cluster's name. No IO.
//!
//! A mark is a variable such as `${ARGOCD_name}`, so a resource that gets one has an unfilled field.

use std::sync::LazyLock;

use regex::{Captures, Regex};

const PREFIX: &str = "${ARGOCD_";

/// Ends a line of YAML that may be absent or repeated.
pub const LINE: &str = "${ARGOCD_CONDITIONAL_LINE}";

pub fn mark(name: &str) -> String {
    format!("{PREFIX}{}}}", name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_"))
}

pub fn is_in(text: &str) -> bool {
    text.contains(PREFIX)
}

/// Whether a text has nothing but marks, and the slashes between them.
pub fn is_all_of(text: &str) -> bool {
    is_in(text) && replace(text, |_| String::new()).trim_matches('/').is_empty()
}

/// Replaces each mark.
pub fn replace(text: &str, mut replacement: impl FnMut(&str) -> String) -> String {
    static MARK: LazyLock<Option<Regex>> = LazyLock::new(|| Regex::new(r"\$\{ARGOCD_\w*\}").ok());
    let Some(pattern) = &*MARK else { return text.to_owned() };
    pattern.replace_all(text, |found: &Captures<'_>| replacement(&found[0])).into_owned()
}
