//! Reads of subjects, versions and ids, and lookups.

use serde_json::{Value, json};

use super::sent::{Sent, sent, without_stamp};
use super::{Answered, subject_not_found, unknown, version_not_found};
use crate::fake::http::{Answer, Request};
use crate::fake::store::{Entry, Store, context, guid, qualified};

pub fn subjects(store: &Store, request: &Request) -> Answer {
    let (deleted, only) = (request.flag("deleted"), request.flag("deletedOnly"));
    let names = store.names(request.param("subjectPrefix").unwrap_or(""), |name| match (deleted, only) {
        (_, true) => !store.is_live(name),
        (true, false) => true,
        (false, false) => store.is_live(name),
    });
    let mut page = page(request, names.iter());
    page.retain(|name| store.deployment.filtered_prefix.is_none_or(|prefix| !name.starts_with(prefix)));
    Answer::ok(json!(page))
}

pub fn versions(store: &Store, request: &Request, subject: &str) -> Answered {
    let only = request.flag("deletedOnly");
    let negative = request.flag("deletedAsNegative");
    let deleted = request.flag("deleted") || only || negative;
    if !store.exists(subject) || (!deleted && !store.is_live(subject)) {
        return Err(subject_not_found(subject));
    }
    let chosen = store.all(subject).filter(|entry| if only { entry.deleted } else { deleted || !entry.deleted });
    let numbers = chosen.map(|entry| if negative && entry.deleted { -entry.version } else { entry.version });
    Ok(Answer::ok(json!(page(request, numbers))))
}

fn page<T>(request: &Request, all: impl Iterator<Item = T>) -> Vec<T> {
    let number = |key| request.param(key).and_then(|text| text.parse::<usize>().ok());
    let limit = number("limit").filter(|limit| *limit > 0).unwrap_or(usize::MAX);
    all.skip(number("offset").unwrap_or(0)).take(limit).collect()
}

/// The version that a path names: none for the latest.
pub fn parse_version(text: &str) -> Answered<Option<i64>> {
    let trimmed = text.trim();
    if trimmed.eq_ignore_ascii_case("latest") {
        return Ok(None);
    }
    match trimmed.parse::<i64>() {
        Ok(-1) => Ok(None),
        Ok(number) if (1..=i64::from(i32::MAX)).contains(&number) => Ok(Some(number)),
        _ => Err(Answer::error(
            422,
            42202,
            format!(
                "The specified version '{text}' is not a valid version id. \
                 Allowed values are between [1, 2^31-1] and the string \"latest\""
            ),
        )),
    }
}

pub fn find<'a>(store: &'a Store, subject: &str, version: &str, deleted: bool) -> Answered<&'a Entry> {
    let version = parse_version(version)?;
    if !store.exists(subject) || (!deleted && !store.is_live(subject)) {
        return Err(subject_not_found(subject));
    }
    match version {
        None => store.latest(subject).ok_or_else(|| version_not_found(-1)),
        Some(number) => {
            let found = store.all(subject).find(|entry| entry.version == number && (deleted || !entry.deleted));
            found.ok_or_else(|| version_not_found(number))
        }
    }
}

/// A version's response body. `complete` is set for direct reads and for matches found by scanning versions.
pub fn stored(subject: &str, entry: &Entry, complete: bool) -> Value {
    let mut body = registered(entry, complete);
    body["subject"] = json!(subject);
    body
}

pub fn registered(entry: &Entry, complete: bool) -> Value {
    let mut body = json!({
        "id": entry.id,
        "version": entry.version,
        "guid": guid(&format!("{}{:?}", entry.text, entry.references), entry.metadata.as_ref()),
        "schemaType": entry.schema_type,
        "schema": entry.text,
    });
    if let Some(metadata) = &entry.metadata {
        body["metadata"] = metadata.clone();
    }
    if !entry.references.is_empty() {
        body["references"] = json!(entry.references);
    }
    if complete {
        body["ts"] = json!(entry.ts);
        body["deleted"] = json!(entry.deleted);
    }
    body
}

/// The subjects of other contexts that have this name. None for a subject in a named context.
fn namesakes<'a>(store: &'a Store, subject: &'a str) -> impl Iterator<Item = &'a str> {
    let names = store.subjects.range(":.".to_owned()..":/".to_owned()).map(|(name, _)| name.as_str());
    let names = names.filter(|name| !context(name).is_empty());
    names.filter(move |name| name[context(name).len()..] == *subject)
}

/// What the default context lacks is searched in the other contexts. No setting turns that off.
pub fn in_any_context(store: &Store, subject: &str, read: impl Fn(&str) -> Answered) -> Answered {
    match read(subject) {
        Err(missing) if missing.status == 404 => {
            namesakes(store, subject).find_map(|name| read(name).ok()).ok_or(missing)
        }
        answered => answered,
    }
}

/// The context in which an id is read. The parameter `subject` in another context beats the default context's own id.
pub fn context_of_id<'a>(store: &'a Store, request: &'a Request, id: &str) -> &'a str {
    let asked = request.param("subject").unwrap_or_default();
    let has_id = |name: &&str| store.all(name).any(|entry| id.parse() == Ok(entry.id));
    context(std::iter::once(asked).chain(namesakes(store, asked)).find(has_id).unwrap_or(asked))
}

pub fn by_id(store: &Store, request: &Request, id: &str, what: &[&str]) -> Answered {
    by_id_in(store, request, request.param("subject").unwrap_or_default(), id, what)
}

/// `asked` is a subject or a context.
pub fn by_id_in(store: &Store, request: &Request, asked: &str, id: &str, what: &[&str]) -> Answered {
    let Ok(number) = id.parse::<i64>() else {
        return Err(Answer::error(404, 404, "HTTP 404 Not Found"));
    };
    let is_visible = |name: &str| context(name) == context(asked) || name == qualified(name, asked);
    let Some((subject, entry)) = store.everything().find(|(name, entry)| entry.id == number && is_visible(name)) else {
        let message =
            if what.is_empty() { format!("Schema {number} not found") } else { "Schema not found".to_owned() };
        return Err(Answer::error(404, 40403, message));
    };
    let holders = store
        .everything()
        .filter(|(name, other)| is_visible(name) && other.id == number && (request.flag("deleted") || !other.deleted));
    match what {
        [] => {
            let mut body = stored(subject, entry, true);
            body.as_object_mut().map(|fields| fields.remove("id"));
            if request.flag("fetchMaxId") {
                body["maxId"] = json!(store.next_id_for(subject) - 1);
            }
            Ok(Answer::ok(body))
        }
        ["versions"] => {
            let holders = holders.map(|(subject, other)| json!({"subject": subject, "version": other.version}));
            Ok(Answer::ok(Value::Array(holders.collect())))
        }
        ["subjects"] => Ok(Answer::ok(holders.map(|(subject, _)| json!(subject)).collect())),
        _ => Err(unknown(404, "HTTP 404 Not Found")),
    }
}

/// Only the schema, as JSON where it is JSON.
pub fn schema(entry: &Entry) -> Answer {
    Answer::ok(serde_json::from_str(&entry.text).unwrap_or(Value::String(entry.text.clone())))
}

pub fn lookup(store: &Store, request: &Request, subject: &str) -> Answered {
    let deleted = request.flag("deleted");
    // Unlike a parse error, an unresolved reference is not reported for an unknown subject.
    if !deleted && !store.is_live(subject) && request.json().is_some_and(|body| body["references"].is_array()) {
        return Err(subject_not_found(subject));
    }
    let (mut sent, _) = sent(store, request, subject)?;
    let known = || store.all(subject).rev().filter(|entry| deleted || !entry.deleted);
    if known().next().is_none() {
        return Err(subject_not_found(subject));
    }
    if let Some(entry) = sent.by_content(store, subject, known()) {
        return Ok(Answer::ok(stored(subject, entry, false)));
    }
    if store.deployment.is_before([7, 6, 5]) {
        return older_lookup_miss(store, request, subject, &sent);
    }
    if let Some(entry) = sent.by_meaning(known(), sent.metadata.as_ref()) {
        return Ok(Answer::ok(stored(subject, entry, true)));
    }
    // Next try with the metadata that a registration would inherit; then with any version stamp.
    let as_sent = sent.metadata.clone();
    sent.inherit_metadata(store, subject);
    if sent.metadata != as_sent && store.is_live(subject) {
        if let Some(entry) = sent.by_content(store, subject, known()) {
            return Ok(Answer::ok(stored(subject, entry, false)));
        }
        if let Some(entry) = sent.by_meaning(known(), without_stamp(sent.metadata.as_ref()).as_ref()) {
            return Ok(Answer::ok(stored(subject, entry, true)));
        }
    }
    Err(Answer::error(404, 40403, "Schema not found"))
}

/// An older release compares only an inlined schema with the versions. It then tries each context, and fails in one that
/// lacks the references.
fn older_lookup_miss(store: &Store, request: &Request, subject: &str, sent: &Sent) -> Answered {
    let inlined = store.live(subject).rev().filter(|entry| sent.references.is_empty() && !entry.references.is_empty());
    if let Some(entry) = sent.by_meaning(inlined, sent.metadata.as_ref()) {
        return Ok(Answer::ok(stored(subject, entry, true)));
    }
    try_other_contexts(store, request, subject)?;
    Err(Answer::error(404, 40403, "Schema not found"))
}

fn try_other_contexts(store: &Store, request: &Request, subject: &str) -> Answered<()> {
    let mut others = store.contexts.iter().filter(|other| !other.is_empty() && context(subject).is_empty());
    others.try_for_each(|other| sent(store, request, &format!("{other}{subject}")).map(drop))
}

/// A page has at most 1,000 entries, whatever the limit.
pub fn all_versions(store: &Store, request: &Request) -> Answer {
    let prefix = request.param("subjectPrefix").unwrap_or_default();
    let is_listed = |(name, entry): &(&String, &Entry)| {
        let is_selected = prefix == ":*:" || (context(name) == context(prefix) && name.starts_with(prefix));
        is_selected && (request.flag("deleted") || !entry.deleted)
    };
    let entries = page(request, store.everything().filter(is_listed)).into_iter().take(1000);
    Answer::ok(entries.map(|(name, entry)| stored(name, entry, true)).collect())
}

pub fn contexts(store: &Store) -> Answer {
    let mut all = vec!["."];
    all.extend(store.subjects.keys().map(|name| context(name).trim_matches(':')).filter(|name| !name.is_empty()));
    all.dedup();
    Answer::ok(json!(all))
}

pub fn all_latest(store: &Store, request: &Request) -> Answer {
    let (prefix, number) =
        (request.param("subjectPrefix").unwrap_or_default(), |key| request.param(key).and_then(|it| it.parse().ok()));
    let names = store.names(prefix, |name| context(name) == context(prefix) && store.is_live(name));
    let page = names.iter().skip(number("offset").unwrap_or(0)).take(number("limit").unwrap_or(1000));
    let visible = page.filter(|name| store.deployment.filtered_prefix.is_none_or(|prefix| !name.starts_with(prefix)));
    let entry = |name: &String| {
        let mut body = stored(name, store.latest(name)?, true);
        let aliases = store.configs.iter().filter(|(_, config)| config.get("alias").is_some_and(|alias| alias == name));
        let aliases = Vec::from_iter(aliases.map(|(alias, _)| alias));
        if request.flag("aliases") && !aliases.is_empty() {
            body["aliases"] = json!(aliases);
        }
        Some(body)
    };
    Answer::ok(visible.filter_map(entry).collect())
}
