//! Registering a schema.

use serde_json::json;

use super::compatibility::{incompatibilities, targets};
use super::read::registered;
use super::sent::{Sent, sent};
use super::{Answered, logical, mode_of, not_permitted, writable};
use crate::fake::http::{Answer, Request};
use crate::fake::judge::Judge;
use crate::fake::references::may_delete;
use crate::fake::store::{Entry, Store, context};

/// Kafka's maximum record size.
const LARGEST: usize = 1 << 20;

pub fn register(store: &mut Store, judge: &Judge, request: &Request, subject: &str) -> Answered {
    if ["__GLOBAL", "__EMPTY"].contains(&subject) || subject.chars().any(char::is_control) {
        return Err(Answer::error(422, 42208, format!("The specified subject '{subject}' is not a valid.")));
    }
    let (mut sent, body) = sent(store, request, subject)?;
    let id = body["id"].as_i64().filter(|id| *id >= 0);
    let version = body["version"].as_i64().filter(|version| *version != 0);
    // Metadata from the config disables the lookups that precede the check of the mode.
    if ["defaultMetadata", "overrideMetadata"].iter().any(|setting| !store.setting(subject, setting).is_null()) {
        may_register(store, subject, id)?;
    }
    if id.is_none()
        && version.is_none()
        && let Some(entry) = sent.by_content(store, subject, store.live(subject).rev())
    {
        return Ok(Answer::ok(registered(entry, false)));
    }
    // Registering the latest version again needs no write, so it succeeds in read-only mode.
    if id.is_none() && version.is_some_and(|version| version < 0) {
        let latest = store.latest(subject);
        let metadata = sent.metadata.as_ref().or_else(|| latest?.metadata.as_ref());
        if let Some(latest) = sent.by_meaning(latest.into_iter(), metadata) {
            return Ok(Answer::ok(registered(latest, true)));
        }
    }
    may_register(store, subject, id)?;
    if let Some(id) = id {
        return import(store, subject, sent, id, version);
    }
    let as_sent = sent.metadata.clone();
    sent.inherit_metadata(store, subject);
    if version.is_none() {
        let live = || store.live(subject).rev();
        if let Some(entry) = sent.by_meaning(live(), as_sent.as_ref()) {
            return Ok(Answer::ok(registered(entry, true)));
        }
        if let Some(entry) = sent.by_content(store, subject, live()) {
            return Ok(Answer::ok(registered(entry, false)));
        }
        if let Some(entry) = sent.by_meaning(live(), sent.metadata.as_ref()) {
            return Ok(Answer::ok(registered(entry, true)));
        }
    }
    let messages = incompatibilities(store, judge, subject, &sent, &targets(store, subject, sent.metadata.as_ref()));
    let is_forced = request.flag("force") && store.deployment.is_like_confluent_8_4();
    if !messages.is_empty() && !is_forced {
        let details = messages.join(", ");
        return Err(Answer::error(
            409,
            40901,
            format!(
                "Schema being registered is incompatible with an earlier schema for subject \"{subject}\", details: [{details}]"
            ),
        ));
    }
    if sent.raw.len() > LARGEST {
        return Err(Answer::error(422, 42209, "Register operation failed because schema is too large"));
    }
    let next = store.next_version(subject);
    if version.is_some_and(|version| version > 0 && version != next) {
        return Err(Answer::error(422, 42201, "Version is not one more than previous version"));
    }
    let stamped = sent.metadata.as_ref().is_some_and(|metadata| !metadata["properties"]["confluent:version"].is_null());
    // Under a logical policy, the stamp gives a soft-deleted text a new id.
    let needs_new_id =
        logical::policy(store, subject).is_some() && sent.by_content(store, subject, store.all(subject)).is_some();
    if version.is_some() || stamped || needs_new_id {
        let metadata = sent.metadata.get_or_insert_with(|| json!({}));
        metadata["properties"]["confluent:version"] = json!(next.to_string());
    }
    let entry = add(store, subject, sent, None, next);
    Ok(Answer::ok(registered(&entry, false)))
}

fn may_register(store: &Store, subject: &str, id: Option<i64>) -> Answered<()> {
    writable(store, subject)?;
    let import = ["IMPORT", "FORWARD"].contains(&mode_of(store, subject).as_str());
    match id {
        Some(_) if !import => {
            Err(not_permitted(format!("Subject {subject} in context {} is not in import mode", context(subject))))
        }
        None if import => {
            Err(not_permitted(format!("Subject {subject} in context {} is not in read-write mode", context(subject))))
        }
        _ => Ok(()),
    }
}

/// An existing version is overwritten or revived without any error.
fn import(store: &mut Store, subject: &str, sent: Sent, id: i64, version: Option<i64>) -> Answered {
    let differs =
        |entry: &Entry| entry.text != sent.canonical.text || entry.metadata != sent.metadata || !sent.is_kind_of(entry);
    if store.by_id_in(subject, id).is_some_and(differs) {
        return Err(not_permitted(format!(
            "Overwrite new schema with id {id} in context {} is not permitted.",
            context(subject)
        )));
    }
    let version = version.unwrap_or_else(|| store.next_version(subject));
    let entry = add(store, subject, sent, Some(id), version);
    Ok(Answer::ok(registered(&entry, false)))
}

/// Adds a version. Equal content shares a global id, and the subject's soft-deleted versions with that id are purged.
/// Release 8.4.2 keeps the newest of those.
fn add(store: &mut Store, subject: &str, sent: Sent, id: Option<i64>, version: i64) -> Entry {
    let same = |entry: &Entry| sent.is_kind_of(entry) && entry.metadata == sent.metadata;
    let known = store
        .with_text(&sent.canonical.text)
        .find(|(name, entry)| context(name) == context(subject) && same(entry))
        .map(|(_, entry)| entry.id);
    let id = id.or(known).unwrap_or_else(|| store.next_id_for(subject));
    let twins = store.all(subject).rev().filter(|entry| entry.deleted && entry.id == id && entry.version < version);
    let replaced: Vec<i64> = twins
        .skip(usize::from(store.deployment.is_like_confluent_8_4()))
        .map(|entry| entry.version)
        .filter(|twin| may_delete(store, subject, &[*twin], true).is_ok())
        .collect();
    if let Some(versions) = store.subjects.get_mut(subject) {
        versions.retain(|version, _| !replaced.contains(version));
    }
    let entry = Entry {
        version,
        id,
        schema_type: sent.schema_type,
        text: sent.canonical.text,
        identity: sent.canonical.identity,
        metadata: sent.metadata,
        references: sent.references,
        referenced: sent.referenced,
        deleted: false,
        ts: 0,
    };
    store.contexts.insert(context(subject).to_owned());
    store.add_in_context(subject, entry.clone());
    entry
}
