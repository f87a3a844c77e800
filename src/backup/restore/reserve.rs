//! Keeps old ids from being issued again. A registry's next id follows its highest one, so a placeholder gets an id
//! above them. It is soft-deleted: a permanently deleted one is forgotten when the registry's topic is compacted.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::target::{Method, Target};
use crate::backup::contents::Contents;
use crate::backup::placeholder::{is_placeholder, text};
use crate::registry::archive::model::{ArchivedVersion, GLOBAL, RESERVED_IDS};

/// The subject of a context's placeholders.
pub fn subject_in(context: &str) -> String {
    format!("{context}{RESERVED_IDS}")
}

/// The placeholders that the target needs, or has from an earlier run of the same restore.
///
/// A target that lacks nothing has lost no id that was issued after the backup either, and needs no margin.
pub fn placeholders(wanted: &Contents, target: &Target, margin: u32, needs_margin: bool) -> Vec<Arc<ArchivedVersion>> {
    let mut needed = Vec::new();
    for (context, highest) in highest_ids(wanted, target) {
        let has_highest =
            |version: &Arc<ArchivedVersion>| version.id == highest && target.context_of(&version.subject) == context;
        if margin == 0 && wanted.versions.iter().any(has_highest) {
            continue;
        }
        // Never the highest id itself, which messages may carry.
        let id = highest.saturating_add(i64::from(margin.max(1))).min(i64::from(i32::MAX));
        let placeholder =
            ArchivedVersion { global_id: global_id(wanted, target, margin, id), ..placeholder(context, id) };
        let issued = target.highest_ids.get(context).copied().unwrap_or_default();
        let exists = target.versions.iter().any(|version| version.id == id && version.subject == placeholder.subject);
        if exists || (issued < id && highest < id && (needs_margin || issued < highest)) {
            needed.push(Arc::new(placeholder));
        }
    }
    needed
}

/// Reserves Apicurio's global ids too, unless the target has passed them. It differs from `id`, so that reading the
/// placeholder back reveals the legacy id mode.
fn global_id(wanted: &Contents, target: &Target, margin: u32, id: i64) -> Option<i64> {
    let highest = |versions: &[Arc<ArchivedVersion>]| versions.iter().filter_map(|version| version.global_id).max();
    let issued = highest(&wanted.versions).max(wanted.summary.highest_global_id);
    let reserved = issued.unwrap_or_default().saturating_add(margin.into()).max(id).saturating_add(1);
    (target.method == Method::Native && highest(&target.versions) < Some(reserved)).then_some(reserved)
}

/// The highest ids by the target's contexts.
fn highest_ids<'a>(wanted: &'a Contents, target: &Target) -> BTreeMap<&'a str, i64> {
    let recorded = wanted.summary.highest_ids.iter().map(|(context, id)| (context.as_str(), *id));
    let mut all: BTreeMap<_, _> = recorded.filter(|(context, _)| target.has_contexts || *context == GLOBAL).collect();
    // The source had one space of ids, also for names like `:.eu:orders`.
    if let Some(highest) = all.get(GLOBAL).copied().filter(|_| !wanted.summary.has_contexts) {
        all.extend(wanted.versions.iter().map(|version| (target.context_of(&version.subject), highest)));
    }
    all
}

fn placeholder(context: &str, id: i64) -> ArchivedVersion {
    ArchivedVersion {
        subject: subject_in(context),
        version: id,
        id,
        schema: text(id),
        deleted: true,
        ..ArchivedVersion::default()
    }
}

/// A backup's version as it is imported. The placeholder of an earlier restore gets the text that all registries accept.
pub fn with_current_text(version: &Arc<ArchivedVersion>) -> Arc<ArchivedVersion> {
    match is_placeholder(version) {
        true => Arc::new(ArchivedVersion { schema: text(version.id), guid: None, ..ArchivedVersion::clone(version) }),
        false => version.clone(),
    }
}
