//! Decides whether a new resource's text only adds to a subject that it did not write. Pure.
//!
//! Such a text is safe to register even if its manifest is outdated, or the subject's consumers have not arrived yet.

use super::Observed;
use crate::compat::diff::listed;

/// Why `adoption: IfAdditive` does not register a text.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAdditive {
    #[error("it cannot be compared with that version")]
    Unknown,
    #[error("it was version {0}, which was deleted")]
    Deleted(i64),
    #[error("it is not only an addition")]
    Alters,
    #[error("it restores {0}, which that version removed")]
    Restores(String),
    #[error("it may break readers of that version")]
    MayBreakReaders,
}

/// Succeeds if the spec is proven to only add to the latest version. Levels and policies are checked separately.
pub fn check_additive(observed: &Observed) -> Result<(), NotAdditive> {
    let takeover = observed.provenance.takeover.as_ref().ok_or(NotAdditive::Unknown)?;
    let reading = observed.reading().ok_or(NotAdditive::Unknown)?;
    let changes = reading.from_latest.as_ref().ok_or(NotAdditive::Unknown)?;
    if let Some(version) = takeover.deleted_as {
        return Err(NotAdditive::Deleted(version));
    }

    if observed.latest().is_some_and(|latest| latest.is_java_variant) {
        return Ok(());
    }

    let contract = &observed.contract.difference;
    let alters_contract = !contract.changed.is_empty() || !contract.extra.is_empty();
    // The texts then differ in something that the diff does not list, such as the order of fields.
    let adds_nothing = changes.added.is_empty() && contract.missing.is_empty();
    if changes.alter_existing_elements() || alters_contract || adds_nothing {
        return Err(NotAdditive::Alters);
    }
    if let Some(undone) = &reading.lost
        && !undone.removed.is_empty()
    {
        return Err(NotAdditive::Restores(listed(&undone.removed)));
    }
    if takeover.may_break_readers {
        return Err(NotAdditive::MayBreakReaders);
    }
    Ok(())
}

/// The level or policy that is known to reject the change, whatever `spec.adoption` says.
pub fn rejected_by(observed: &Observed) -> Option<String> {
    if let Some(violation) = observed.blocking_violations().next() {
        return Some(format!("policy {:?}", violation.policy));
    }
    let level = observed.provenance.takeover.as_ref()?.violated_level?;
    Some(format!("the level {level}"))
}
