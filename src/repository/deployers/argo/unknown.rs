//! Marks the values that only Argo CD knows, such as a cluster's name. No IO.
//!
//! A mark is a variable such as `${ARGOCD_name}`, so a resource that gets one has an unfilled field.

use std::sync::LazyLock;

use regex::{Captures, Regex};

const PREFIX: &str = "${ARGOCD_";

/// Ends a line of YAML that may be absent or repeated.
pub const LINE: &str = "${ARGOCD_CONDITIONAL_LINE}";

/// Precedes each text that a value may have. The text follows as bytes, such as `x64x65x76`.
const CHOICE: &str = "_ARGOCD_OR_";

pub fn mark(name: &str) -> String {
    format!("{PREFIX}{}}}", name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_"))
}

/// Marks a value that is one of these texts.
pub fn mark_choice(name: &str, texts: &[String]) -> String {
    let mut name = name.to_owned();
    for text in texts {
        name += CHOICE;
        name.extend(text.bytes().map(|byte| format!("x{byte:02x}")));
    }
    mark(&name)
}

/// A regex for the bytes that a mark may stand for in a path.
pub fn pattern_of(mark: &str) -> String {
    match mark.trim_end_matches('}').split_once(CHOICE) {
        Some((_, texts)) => texts.replace(CHOICE, "|").replace('x', r"\x"),
        None => "[^/]*".to_owned(),
    }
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
