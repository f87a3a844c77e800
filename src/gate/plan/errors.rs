//! The error of a run that stops before it writes.

use std::collections::HashSet;

use crate::repository::error::CommandError;

/// The most refusals that are printed.
const MAX_LISTED: usize = 10;

/// Fails with one line for each reason.
pub fn refuse(reasons: impl IntoIterator<Item = String>) -> Result<(), CommandError> {
    let reasons = Vec::from_iter(reasons);
    if reasons.is_empty() { Ok(()) } else { Err(refusal(reasons)) }
}

pub fn refusal(mut lines: Vec<String>) -> CommandError {
    let mut seen = HashSet::new();
    lines.retain(|line| seen.insert(line.clone()));
    let more = lines.len().saturating_sub(MAX_LISTED);
    lines.truncate(MAX_LISTED);
    lines.push(if more == 0 { "nothing was written".into() } else { format!("and {more} more; nothing was written") });
    CommandError::Several(lines.into_iter().map(CommandError::Usage).collect())
}
