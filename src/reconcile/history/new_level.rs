//! Warns of a transitive level that a subject's own history fails, and that will therefore reject its next change.

use futures::{StreamExt, stream};

use super::{Texts, read_versions};
use crate::api::{Level, SchemaRegistry};
use crate::codes::Code;
use crate::compat::advice::breach_by_latest;
use crate::findings::{Remedy, Sentence, Warning, sentence};
use crate::reconcile::bindings::entries::{MatchedEntry, is_in_context};
use crate::reconcile::levels::listing::all_subjects;
use crate::reconcile::levels::new_levels::{NewLevel, depends_on_history};
use crate::reconcile::settings::LevelChange;
use crate::reconcile::{Result, Session};
use crate::registry::settings::Settings;
use crate::schema::Subject;

const MAX_MESSAGE: usize = 1024;

/// The warning for a planned change. `declared` has the settings that would be written with it.
pub async fn of_change(
    session: &Session,
    subject: &Subject,
    change: LevelChange,
    declared: &Settings,
) -> Option<Warning> {
    let new_levels = &session.connection.levels.new_levels;
    new_levels.expect(subject, change);
    if new_levels.has(subject, change.to) { of_expected(session, subject, declared).await } else { None }
}

/// The warnings for a planned change of `spec.global`, about the subjects that would inherit it.
pub async fn of_global(
    session: &Session,
    registry: &SchemaRegistry,
    change: LevelChange,
    is_declared: impl Fn(&str) -> bool,
) -> Vec<Warning> {
    if !depends_on_history(change) {
        return Vec::new();
    }
    let connection = &session.connection;
    let mut names = match all_subjects(connection).await {
        Ok(names) => names,
        Err(failure) => return vec![unknown("a subject", change.to, failure.message)],
    };
    names.retain(|name| {
        is_in_context(registry, name) && !is_declared(name) && MatchedEntry::find(registry, name).is_none()
    });
    let of_subject = |subject: Subject| async move {
        let warning = of_change(session, &subject, change, &Settings::new()).await?;
        match connection.level(&subject, &session.server.global).await {
            Ok(Some(level)) if !level.is_inherited() => None,
            _ => Some(warning),
        }
    };
    let subjects = names.iter().filter_map(|name| Subject::parse(name).ok());
    stream::iter(subjects)
        .map(of_subject)
        .buffered(connection.drift_lanes())
        .filter_map(std::future::ready)
        .collect()
        .await
}

/// The warning for a recorded change. If the history cannot be read again, the last result stands.
pub async fn of_expected(session: &Session, subject: &Subject, declared: &Settings) -> Option<Warning> {
    let new_levels = &session.connection.levels.new_levels;
    let known = new_levels.get(subject)?;
    match review(session, subject, declared, &known).await {
        Ok(current) => {
            new_levels.update(subject, current.clone());
            current.warning
        }
        Err(_) if known.input.is_some() => known.warning,
        Err(failure) => Some(unknown(&named(subject), known.change.to, failure.message)),
    }
}

async fn review(session: &Session, subject: &Subject, declared: &Settings, known: &NewLevel) -> Result<NewLevel> {
    let (connection, change) = (&session.connection, known.change);
    let live = connection.versions(subject).await?;
    let input = Some((live.clone(), declared.clone()));
    if input == known.input {
        return Ok(known.clone());
    }
    if live.len() < 2 {
        return Ok(NewLevel { change, input, warning: None });
    }
    let mut settings = connection.effective_settings(subject).await?;
    settings.extend(declared.clone());
    let history = read_versions(connection, subject, &live, &mut Texts::default()).await?;
    let history = history.compared_under(&settings, None, connection.quirks().policy_of_logical());
    let profile = session.profile().profile;
    let find = move || {
        let versions = history.parse_all(profile);
        let breach = |level| breach_by_latest(level, &versions, profile, history.policy);
        let found = breach(change.to)?;
        Some((found, level_to_advise(change, |level| breach(level).is_some())))
    };
    let warning = match session.blocking(find).await {
        Some(found) => found.map(|(breach, instead)| failed(subject, change.to, &breach, instead)),
        None => Some(unknown(&named(subject), change.to, "its versions could not be compared".into())),
    };
    Ok(NewLevel { change, input, warning })
}

/// It keeps what the old level has checked, unless the history fails that too.
fn level_to_advise(LevelChange { from, to, .. }: LevelChange, history_fails: impl Fn(Level) -> bool) -> Level {
    let is_useless = to.of_latest().implies(from) || (from.is_transitive() && history_fails(from));
    if is_useless { to.of_latest() } else { from }
}

fn named(subject: &Subject) -> String {
    format!("subject \"{}\"", subject.shown())
}

fn failed(subject: &Subject, level: Level, breach: &str, instead: Level) -> Warning {
    let cause = format!("{level} will reject the next change of {}, because {breach}", named(subject));
    let remedy = format!("declare {instead} for this subject, or soft-delete the versions that no record needs");
    Warning::new(Code::HistoryFailsLevel, cause).with_remedy(Remedy::edit(remedy)).within(MAX_MESSAGE)
}

fn unknown(subject: &str, level: Level, why: Sentence) -> Warning {
    let cause = sentence!("{level} may reject the next change of {subject}, whose history is unknown: {why}", why);
    Warning::new(Code::HistoryFailsLevel, cause).within(MAX_MESSAGE)
}

#[cfg(test)]
mod tests {
    use super::Level::*;
    use super::*;

    #[rstest::rstest]
    #[case::same_direction(Backward, BackwardTransitive, false, Backward)]
    #[case::old_level_checks_more(Full, BackwardTransitive, false, Full)]
    #[case::old_level_is_passed(BackwardTransitive, FullTransitive, false, BackwardTransitive)]
    #[case::old_level_is_failed_too(BackwardTransitive, FullTransitive, true, Full)]
    fn advised_level_accepts_the_next_change(
        #[case] from: Level,
        #[case] to: Level,
        #[case] fails_old_level: bool,
        #[case] advised: Level,
    ) {
        assert_eq!(level_to_advise(LevelChange { from, to, was_inherited: false }, |_| fails_old_level), advised);
    }
}
