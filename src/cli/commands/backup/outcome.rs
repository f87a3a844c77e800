//! Reports how a restore ended.

use super::report;
use super::shared::{TextReport, count_with_noun, read_error};
use crate::api::Reason;
use crate::backup::restore::apply::RestoreOutcome;
use crate::backup::restore::lost::dropped_from;
use crate::backup::restore::plan::{Options, Plan};
use crate::backup::restore::send::RestoreError;
use crate::backup::restore::target::{Method, Target};
use crate::reconcile::Connection;
use crate::repository::error::CommandError;

pub const EXIT_DONE: u8 = 0;
pub const EXIT_BLOCKED: u8 = 1;
pub const EXIT_WORK_TO_DO: u8 = 3;

const UNDONE: &str = "No version of the backup was imported, and the registry's modes are as they were. \
    Keep the producers stopped until a restore has succeeded.";

/// Adds the result of an applied restore, and returns the exit code.
pub fn report_outcome(
    text: &mut TextReport,
    first: &Plan,
    outcome: &RestoreOutcome,
    target: &Target,
    options: Options,
) -> u8 {
    let (last, advice_if_stopped) = match outcome {
        RestoreOutcome::Applied(last) => (last, advice_after_interruption(target.method)),
        RestoreOutcome::Undone(last) => (last, UNDONE),
    };
    let rejections: Vec<_> = target.rejections.iter().map(|(write, why)| format!("{write}: {why}")).collect();
    text.add_items("The registry rejected these writes", &rejections);
    let is_new = |conflict: &&_| !first.conflicts.contains(conflict);
    let new_conflicts: Vec<_> = last.conflicts.iter().filter(is_new).cloned().collect();
    report::list_conflicts(text, &new_conflicts);
    if last.is_blocked(options) {
        text.add_line(format_args!(
            "The restore stopped, because the registry no longer matches the plan. {advice_if_stopped}"
        ));
        report::advise_on_blocked_plan(text, last, options);
        return EXIT_BLOCKED;
    }
    let dropped = dropped_by_registry(first, last, target);
    text.add_items("Not as in the backup after the restore", &dropped);
    let restored = last.present.saturating_sub(first.present);
    text.add_line(format_args!("Restored {}, and read everything back.", count_with_noun(restored, "version")));
    if !rejections.is_empty() {
        text.add_line("The restore is incomplete. Keep the producers stopped, correct the cause, and run this again.");
    }
    let has_unaccepted_loss = !dropped.is_empty() && !options.accepts_loss;
    if rejections.is_empty() && new_conflicts.is_empty() && !has_unaccepted_loss { EXIT_DONE } else { EXIT_BLOCKED }
}

/// What the registry has accepted but not stored. Only the read-back shows that an older release drops something.
pub fn dropped_by_registry(first: &Plan, last: &Plan, target: &Target) -> Vec<String> {
    let settings = last.kept.iter().filter(|difference| !first.kept.contains(difference)).cloned();
    settings.chain(dropped_from(&first.imports, target)).collect()
}

fn advice_after_interruption(method: Method) -> &'static str {
    match method {
        Method::ImportMode => "The registry may stay in IMPORT mode until the same command has run to its end.",
        Method::Native | Method::Topic => "The same command continues it.",
    }
}

pub fn interruption_error(connection: &Connection, error: RestoreError, method: Method) -> CommandError {
    let advice = if matches!(error, RestoreError::Undone(_)) { UNDONE } else { advice_after_interruption(method) };
    let cause = match error {
        RestoreError::Read(error) => read_error(connection, error),
        RestoreError::Failed { failure, .. } if failure.reason == Reason::RegistryUnauthorized => failure.into(),
        error => CommandError::Usage(error.to_string()),
    };
    CommandError::Several(vec![cause, CommandError::Usage(format!("the restore is not finished. {advice}"))])
}
