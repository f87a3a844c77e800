//! Parses Karapace's rejections: Avro library messages, or sentences with its own rule names.

use super::avro;
use super::violation::Violation;

/// A violation from one message of a check.
pub(crate) fn violation(message: &str) -> Violation {
    const MODIFICATION: &str = "Modification.";
    let Some((before, after)) = message.split_once(MODIFICATION) else {
        return avro::violation(None, message);
    };
    let end = after.find(|character: char| !character.is_ascii_uppercase() && character != '_').unwrap_or(after.len());
    let rule = Some(after[..end].to_owned()).filter(|rule| !rule.is_empty() && rule.len() <= 100);
    Violation { rule, ..avro::violation(None, &format!("{before}{after}")) }
}
