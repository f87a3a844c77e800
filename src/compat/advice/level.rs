//! Informational ("standing") advice on a compatibility level.

use super::messages::advice;
use super::model::Advice;
use crate::api::Level;
use crate::codes::Code;

/// Returns the informational advice for a level, which does not depend on any change.
pub fn of_level(level: Level) -> Vec<Advice> {
    [streams_state(level), Some(upgrade_order(level))].into_iter().flatten().collect()
}

/// Advice for Kafka Streams. Old records stay in state stores and changelogs for the application's lifetime.
fn streams_state(level: Level) -> Option<Advice> {
    if !matches!(level, Level::None | Level::Forward | Level::ForwardTransitive) {
        return None;
    }
    let message = format!(
        "level {level} does not guarantee that new code reads old records, which Kafka Streams and ksqlDB keep in \
         state stores and changelogs"
    );
    let remedy = "set BACKWARD or FULL, or their transitive forms, if such an application reads the topic";
    Some(advice(Code::StreamsState, "", message, remedy))
}

fn upgrade_order(level: Level) -> Advice {
    let (message, remedy) = match level {
        Level::Backward | Level::BackwardTransitive => (
            "readers of a new version read data of the old one, not the other way round",
            "upgrade consumers first, then producers",
        ),
        Level::Forward | Level::ForwardTransitive => (
            "readers of the old version read data of a new one, not the other way round",
            "upgrade producers first, and consumers once the old data is read or has expired",
        ),
        Level::Full | Level::FullTransitive => {
            ("readers of either version read data of both", "upgrade in any order, unless a change requires one")
        }
        Level::None => (
            "nothing is checked, so readers of either version may fail on data of the other",
            "upgrade all clients at once, or move to a new topic",
        ),
    };
    advice(Code::UpgradeOrder, "", format!("under level {level} {message}"), remedy)
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case(Level::None, true)]
    #[case(Level::Backward, false)]
    #[case(Level::BackwardTransitive, false)]
    #[case(Level::Forward, true)]
    #[case(Level::ForwardTransitive, true)]
    #[case(Level::Full, false)]
    #[case(Level::FullTransitive, false)]
    fn levels_without_backward_compatibility_warn_about_kafka_streams_state(
        #[case] level: Level,
        #[case] is_unsafe: bool,
    ) {
        let codes: Vec<Code> = of_level(level).iter().map(|advice| advice.code).collect();
        assert_eq!(codes.contains(&Code::StreamsState), is_unsafe);
        assert!(codes.contains(&Code::UpgradeOrder));
    }
}
