//! The events for changed levels, and for settings that outlive their declaration. Pure.

use super::events::Transition;
use crate::api::AdviceStatus;
use crate::codes::Code;
use crate::findings::render;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::settings::tracker::{LevelWrite, WriteCause};

/// The event for a level that was written to `scope`. Setting a stricter, declared level has none.
pub fn of_write(LevelWrite { change, cause }: LevelWrite, scope: &str, is_new_subject: bool) -> Option<Transition> {
    let LevelChange { from, to, .. } = change;
    if change.needs_warning(is_new_subject) {
        let why = if matches!(cause, WriteCause::Reset { .. }) { ", because it is no longer declared" } else { "" };
        let note = format!(
            "loosened the level of {scope} from {from} to {to}{why}; changes that {from} rejects can be registered"
        );
        return Some(Transition { warning: true, reason: Code::LevelLoosened.as_str(), note });
    }
    match cause {
        WriteCause::Declared => None,
        WriteCause::PutBack => Some(Transition::normal(
            "LevelPutBack",
            format!("the level of {scope} had been changed to {from}; restored the declared level {to}"),
        )),
        WriteCause::AfterLateWrite => Some(Transition::normal(
            "LevelPutBack",
            format!("a write that got no answer had set the level of {scope} to {from}; it now has the declared {to}"),
        )),
        WriteCause::Reset { earlier } => {
            let warning = earlier.filter(|earlier| !to.implies(*earlier)).map(|lost| {
                format!(
                    "the level {from} is no longer declared, so {scope} inherits {to}; to get its earlier level back, \
                     declare compatibility: {lost}"
                )
            });
            Some(of_reset(change, scope, warning))
        }
        WriteCause::ResetWithoutRecord => Some(of_reset(change, scope, change.warning_without_record(scope))),
    }
}

fn of_reset(LevelChange { from, to, .. }: LevelChange, scope: &str, warning: Option<String>) -> Transition {
    match warning {
        Some(note) => Transition { warning: true, reason: Code::LevelReset.as_str(), note },
        None => Transition::normal(
            Code::LevelReset.as_str(),
            format!("the level {from} is no longer declared, so {scope} has {to}"),
        ),
    }
}

/// The events for the settings that `before`, the advice in the previous status, does not report yet.
pub fn of_retained<'a>(
    retained: impl IntoIterator<Item = &'a RetainedSetting>,
    before: &[AdviceStatus],
) -> Vec<Transition> {
    let new = retained.into_iter().filter(|retained| !before.contains(&render::advice(&retained.advice)));
    let event = |retained: &RetainedSetting| Transition {
        warning: retained.is_warning,
        reason: retained.advice.code.as_str(),
        note: render::advice(&retained.advice).message,
    };
    new.map(event).collect()
}
