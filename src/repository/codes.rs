//! The codes of the warnings that only the command line reports. docs/reference/check.md explains each.

pub const LEVEL_LOOSENED: &str = "LevelLoosened";
/// The operator reports these two as well.
pub const LEVEL_RETAINED: &str = crate::reconcile::settings::record::LEVEL_RETAINED;
pub const MODE_RETAINED: &str = crate::reconcile::settings::record::MODE_RETAINED;
pub const LEVELS_NOT_APPLIED: &str = "LevelsNotApplied";
pub const NOT_DEPLOYED: &str = "NotDeployed";
pub const SUBJECT_CHANGED: &str = "SubjectChanged";
pub const SUBJECT_DELETED: &str = "SubjectDeleted";
pub const SUBJECT_NOT_REGISTERED: &str = "SubjectNotRegistered";
pub const SUBJECT_SHARED: &str = "SubjectShared";
pub const TEXT_SUBSTITUTED: &str = "TextSubstituted";
pub const LEVEL_ASSUMED: &str = "LevelAssumed";
pub const FILE_SKIPPED: &str = "FileSkipped";
pub const STALE_OUTPUT: &str = "StaleOutput";
pub const UNUSED_RULE: &str = "UnusedRule";
/// The operator reports this one too.
pub const REMOTE_REFERENCE: &str = crate::reconcile::schema::report::advice::REMOTE_REFERENCE;
pub const CONSUMER_NOT_READY: &str = "ConsumerNotReady";
pub const FORCED_DELETION: &str = "ForcedDeletion";
pub const ALREADY_INVALID: &str = "AlreadyInvalid";
pub const APPLY_WOULD_REFUSE: &str = "ApplyWouldRefuse";
pub const DRAFT_IN_HISTORY: &str = "DraftInHistory";
pub const EARLIER_VERSION: &str = "EarlierVersion";
pub const BREAKS_REVERTED_VERSION: &str = "BreaksRevertedVersion";

pub const COMMAND_LINE_WARNINGS: [&str; 22] = [
    MODE_RETAINED,
    EARLIER_VERSION,
    BREAKS_REVERTED_VERSION,
    LEVEL_ASSUMED,
    TEXT_SUBSTITUTED,
    LEVELS_NOT_APPLIED,
    DRAFT_IN_HISTORY,
    APPLY_WOULD_REFUSE,
    SUBJECT_NOT_REGISTERED,
    LEVEL_RETAINED,
    NOT_DEPLOYED,
    ALREADY_INVALID,
    FORCED_DELETION,
    CONSUMER_NOT_READY,
    LEVEL_LOOSENED,
    SUBJECT_CHANGED,
    SUBJECT_DELETED,
    SUBJECT_SHARED,
    FILE_SKIPPED,
    STALE_OUTPUT,
    UNUSED_RULE,
    REMOTE_REFERENCE,
];

/// The error for a change that got no verdict.
pub const NOT_CHECKED: &str = "NotChecked";
