//! Applies the settings of a SubjectConfig that the level planner does not cover.

use super::plan::Observed;
use super::state::ConfigState;
use crate::api::{Reason, SubjectConfig, SubjectConfigStatus};
use crate::reconcile::connection::session::Session;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::settings::converge as settings;
use crate::reconcile::settings::inheritance::Inheritance;
use crate::registry::RegistryError;
use crate::registry::admin::{LEVEL, MODE, Scope};
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// The declared settings besides the level. An alias has no versions to protect, so its level is one of them.
pub fn declared(config: &SubjectConfig) -> Settings {
    let mut all = settings::declared(&config.spec);
    if config.spec.alias.as_ref().is_none_or(String::is_empty) {
        all.remove(LEVEL);
    }
    all
}

/// Applies a writable mode and the removal of an alias, which must both precede the level.
pub async fn unlock(observed: &Observed, session: &Session, subject: &Subject, state: &mut ConfigState) {
    let mut first = observed.settings.clone();
    first.retain(|name, value| {
        name == "alias" && value.is_null() || name == MODE && (*value == "READWRITE" || *value == "IMPORT")
    });
    // `apply` repeats these settings and reports any error.
    let _ = settings::converge(session, Scope::Subject(subject), first, &mut state.unconfirmed_unlock).await;
}

pub async fn apply(
    observed: &mut Observed,
    before: &SubjectConfigStatus,
    session: &Session,
    subject: &Subject,
    state: &mut ConfigState,
) -> Result<(), RegistryFailure> {
    let mut desired = observed.settings.clone();
    if let Some(target) = desired.get("alias").and_then(|it| it.as_str()) {
        check_alias(session, subject, target).await?;
    }
    let needs_copies =
        observed.wanted.is_none() && desired.iter().any(|(name, value)| name != MODE && !value.is_null());
    if needs_copies {
        let inheritance = copies(session, subject, &desired, before.inherited_settings.as_deref()).await?;
        desired.extend(inheritance.changes.clone());
        observed.inheritance = Some(inheritance);
    }
    let result = settings::converge(session, Scope::Subject(subject), desired, &mut state.unconfirmed).await;
    if let Some(old) = observed.inheritance.as_mut().filter(|it| needs_copies && !it.changes.is_empty()) {
        *old = copies(session, subject, &observed.settings, old.copies.as_deref()).await?;
    }
    result
}

/// Any config makes Confluent fall back to its built-in level, so the inherited level is copied like other settings.
async fn copies(
    session: &Session,
    subject: &Subject,
    declared: &Settings,
    known: Option<&[String]>,
) -> Result<Inheritance, RegistryFailure> {
    let mut scopes = session.connection.track(session.connection.client.scopes(subject).await)?;
    if let Some(scopes) = &mut scopes {
        scopes.parent.extend(settings::inherited(session, subject).await?.remove_entry(LEVEL));
        if let Some(own) = &mut scopes.own {
            own.extend(settings::read(session, Scope::Subject(subject), &scopes.parent).await?.remove_entry(LEVEL));
        }
        for scope in scopes.own.iter_mut().chain([&mut scopes.parent]) {
            scope.retain(|name, _| !declared.contains_key(name));
        }
    }
    Ok(Inheritance::of(scopes, known, false))
}

/// An alias takes precedence over a subject's own versions, and would hide them from every client.
async fn check_alias(session: &Session, subject: &Subject, target: &str) -> Result<(), RegistryFailure> {
    let latest = session.connection.client.latest(subject).await;
    if matches!(latest, Err(RegistryError::AnotherSubject { .. })) || session.connection.track(latest)?.is_none() {
        return Ok(());
    }
    let message = format!(
        "subject {:?} has versions, which an alias of {target:?} would hide; delete the subject first, or remove spec.alias",
        subject.as_str()
    );
    Err(RegistryFailure::permanent(Reason::InvalidSubject, message))
}
