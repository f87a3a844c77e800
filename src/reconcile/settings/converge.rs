//! Writes declared settings to a subject, a context or the whole registry, and reads each one back.

use serde::Serialize;
use serde_json::Value;
use tokio::time::Instant;

use crate::api::{Level, Management, Reason};
use crate::reconcile::connection::session::Session;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::timeouts::READBACK_TIMEOUT;
use crate::registry::admin::{LEVEL, MODE, Scope, Section};
use crate::registry::contract::normalized;
use crate::registry::settings::Settings;
use crate::schema::Subject;

/// The last write that has not been read back. The same changes are not sent again.
#[derive(Debug, Default)]
pub struct Unconfirmed(Option<(Settings, Instant)>);

/// The settings in a spec, under the registry's names. An empty string becomes null, which removes the setting.
pub fn declared(spec: &impl Serialize) -> Settings {
    let mut all: Settings = serde_json::to_value(spec).and_then(serde_json::from_value).unwrap_or_default();
    all.retain(|name, _| !["registryRef", "subject", "deletionPolicy"].contains(&name.as_str()));
    all.values_mut().filter(|value| *value == "").for_each(|value| *value = Value::Null);
    all
}

/// The desired settings that `actual` does not have.
pub fn changes(desired: &Settings, actual: &Settings) -> Settings {
    let differs =
        |(name, value): &(String, Value)| normalized(value) != actual.get(name).map(normalized).unwrap_or_default();
    desired.clone().into_iter().filter(differs).collect()
}

/// The requests for some changes. A read-only mode forbids config writes, so it is set last and lifted first.
fn requests(mut config: Settings) -> Vec<(Section, Settings)> {
    let mode: Settings = config.remove_entry(MODE).into_iter().collect();
    let is_read_only = mode.values().filter_map(Value::as_str).any(|mode| mode.starts_with("READONLY"));
    let mut all = vec![(Section::Mode, mode), (Section::Config, config)];
    if is_read_only {
        all.reverse();
    }
    all.retain(|(_, settings)| !settings.is_empty());
    all
}

fn names(settings: &Settings) -> String {
    settings.keys().cloned().collect::<Vec<_>>().join(", ")
}

/// Reads the sections that `wanted` has settings of.
pub async fn read(session: &Session, scope: Scope<'_>, wanted: &Settings) -> Result<Settings, RegistryFailure> {
    let (connection, mut all) = (&session.connection, Settings::new());
    for (section, _) in requests(wanted.clone()) {
        all.extend(connection.track(connection.client.read_settings(section, scope, false).await)?);
    }
    Ok(all)
}

/// Whether the registry applies a setting. Some others store or echo it without any effect.
pub fn is_supported(session: &Session, name: &str) -> bool {
    let client = &session.connection.client;
    match name {
        LEVEL => true,
        MODE => client.capabilities().enforces_mode,
        _ => client.has_settings(),
    }
}

/// Makes a scope have the desired settings. Under `management: Observe`, fails with the reason `Planned` instead.
pub async fn converge(
    session: &Session,
    scope: Scope<'_>,
    desired: Settings,
    last: &mut Unconfirmed,
) -> Result<(), RegistryFailure> {
    let (desired, mut unsupported): (Settings, Settings) =
        desired.into_iter().partition(|(name, _)| is_supported(session, name));
    let connection = &session.connection;
    let mut due = changes(&desired, &read(session, scope, &desired).await?);
    if !due.is_empty() && last.0.as_ref().is_none_or(|(sent, _)| *sent != due) {
        if connection.management == Management::Observe {
            return Err(not_written(session, &names(&due)));
        }
        session.check_writable().await?;
        for (section, settings) in requests(due) {
            session.accepted(
                &format!("set {}", names(&settings)),
                connection.client.put_settings(section, scope, &settings).await,
            )?;
        }
        due = changes(&desired, &read(session, scope, &desired).await?);
        last.0 = Some((due.clone(), Instant::now()));
    }
    last.0.take_if(|_| due.is_empty());
    let registry = &connection.registry.name;
    if last.0.as_ref().is_some_and(|(_, since)| since.elapsed() < READBACK_TIMEOUT) {
        return Err(RegistryFailure::transient(
            Reason::AwaitingReadback,
            format!("registry {registry:?} does not return {} yet", names(&due)),
        ));
    }
    // A registry without a setting behaves as if it were off.
    unsupported.retain(|_, value| !(normalized(value).is_null() || *value == false || *value == "READWRITE"));
    due.extend(unsupported);
    if due.is_empty() {
        return Ok(());
    }
    let message = format!(
        "registry {registry:?} ({}) ignores {}; the other settings are applied, so remove these from the spec",
        session.server.implementation,
        names(&due)
    );
    Err(RegistryFailure::permanent(Reason::NotHeld, message))
}

/// The result for a setting that differs on a connection that may not write.
pub fn not_written(session: &Session, what: &str) -> RegistryFailure {
    match session.connection.is_replica() {
        true => RegistryFailure::transient(
            Reason::AwaitingReplication,
            format!("the replica does not have the declared {what} yet"),
        ),
        false => RegistryFailure::permanent(Reason::Planned, format!("would set {what}")),
    }
}

pub async fn put_level(
    session: &Session,
    subject: &Subject,
    level: Level,
    mut others: Settings,
) -> Result<(), RegistryFailure> {
    others.insert(LEVEL.to_owned(), level.to_string().into());
    session.accepted(
        &format!("set the level to {level}"),
        session.connection.client.put_settings(Section::Config, Scope::Subject(subject), &others).await,
    )
}

/// Removes a subject's config. Writes the inherited level first, because Apicurio cannot delete the level NONE.
pub async fn inherit_again(session: &Session, subject: &Subject, inherited: Level) -> Result<(), RegistryFailure> {
    put_level(session, subject, inherited, Settings::new()).await?;
    session.accepted(
        "delete the subject's config",
        session.connection.client.delete_settings(Section::Config, Scope::Subject(subject)).await,
    )
}

/// The settings that a subject would have without its own config, including the level.
pub async fn inherited(session: &Session, subject: &Subject) -> Result<Settings, RegistryFailure> {
    let connection = &session.connection;
    let scope = subject.context().filter(|_| connection.client.has_settings()).map_or(Scope::Global, Scope::Context);
    connection.track(connection.client.read_settings(Section::Config, scope, true).await)
}
