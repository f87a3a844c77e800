//! Warns of a transitive level that a subject's own history fails, and that will therefore reject its next change.

use super::{Texts, read_versions};
use crate::codes::Code;
use crate::compat::advice::breach_by_latest;
use crate::findings::{Remedy, Warning};
use crate::reconcile::levels::new_levels::NewLevel;
use crate::reconcile::settings::LevelChange;
use crate::reconcile::{Result, Session};
use crate::registry::settings::Settings;
use crate::schema::Subject;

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

/// The warning for a recorded change. If the history cannot be read, the last result stands.
pub async fn of_expected(session: &Session, subject: &Subject, declared: &Settings) -> Option<Warning> {
    let new_levels = &session.connection.levels.new_levels;
    let known = new_levels.get(subject)?;
    let current = review(session, subject, declared, &known).await.unwrap_or(known);
    new_levels.update(subject, current.clone());
    current.warning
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
    let find = move || breach_by_latest(change.to, &history.parse_all(profile), profile, history.policy);
    let warning = session.blocking(find).await.flatten().map(|breach| warning(subject, change, &breach));
    Ok(NewLevel { change, input, warning })
}

fn warning(subject: &Subject, LevelChange { from, to, .. }: LevelChange, breach: &str) -> Warning {
    // The advice must not give up what the old level has checked.
    let instead = if to.of_latest().implies(from) { to.of_latest() } else { from };
    let cause = format!("{to} will reject the next change of subject \"{}\", because {breach}", subject.shown());
    let remedy = format!("declare {instead} for this subject, or soft-delete the versions that no record needs");
    Warning::new(Code::HistoryFailsLevel, cause).with_remedy(Remedy::edit(remedy)).within(1024)
}
