//! Adds versions to an Apicurio one by one, where its import cannot. Pure.
//!
//! The import gives no version to an id that exists already, and no latest version to a subject that does. Both are usual
//! if a registry moves in parts, whose subjects share a key schema or a type. A new version takes the id of its text,
//! so the texts are imported first. It also takes the next number and a new global id, which limits this way.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use super::target::{Method, Target};
use crate::backup::contents::Contents;
use crate::registry::archive::model::{ArchivedVersion, VersionKey, digest};

/// The subjects whose missing versions need this way, and can take it.
pub fn appended_subjects(wanted: &Contents, target: &Target) -> HashSet<String> {
    // The texts of a cluster's Schemas may be spelled differently from those that Apicurio has kept.
    if target.method != Method::Native || wanted.summary.product.is_empty() {
        return HashSet::new();
    }
    let stored = target.index();
    let content = |version: &ArchivedVersion| digest(&(&version.schema, version.referenced().collect::<Vec<_>>()));
    let mut ids_by_content = HashMap::<_, HashSet<_>>::new();
    for version in wanted.versions.iter().chain(&target.versions).chain(&target.unlisted) {
        ids_by_content.entry(content(version)).or_default().insert(version.id);
    }
    let gets_its_id = |version: &ArchivedVersion| {
        ids_by_content[&content(version)].len() == 1
            && stored.with_id_of(version).is_none_or(|found| content(found) == content(version))
    };

    // A version is created live, and Apicurio deletes none that is referenced.
    let referenced: HashSet<_> = wanted.versions.iter().flat_map(|version| version.referenced()).collect();
    let keeps_its_state = |version: &ArchivedVersion| {
        version.global_id.is_none() && !(version.deleted && referenced.contains(&version.key()))
    };

    let highest_numbers = highest_numbers(target);
    let mut missing = BTreeMap::<_, Vec<_>>::new();
    for version in &wanted.versions {
        if stored.get(&version.key()).is_none_or(|found| found.id != version.id) {
            missing.entry(version.subject.as_str()).or_default().push(version);
        }
    }
    missing.retain(|subject, versions| {
        versions.sort_by_key(|version| version.version);
        let highest = highest_numbers.get(subject).copied();
        let is_needed = highest.is_some() || versions.iter().any(|version| stored.with_id_of(version).is_some());
        let mut with_numbers = versions.iter().zip(highest.unwrap_or_default() + 1..);
        is_needed
            && with_numbers
                .all(|(version, next)| version.version == next && keeps_its_state(version) && gets_its_id(version))
    });
    missing.into_keys().map(str::to_owned).collect()
}

fn highest_numbers(target: &Target) -> HashMap<&str, i64> {
    let mut all = HashMap::<_, i64>::new();
    for version in &target.versions {
        let highest = all.entry(version.subject.as_str()).or_default();
        *highest = version.version.max(*highest);
    }
    all
}

pub struct AppendOrder {
    /// Each version comes after the one before it in its subject, and after those that it references.
    pub rounds: Vec<Vec<Arc<ArchivedVersion>>>,
    /// These follow a version that is left out, and would take its number.
    pub blocked: Vec<Arc<ArchivedVersion>>,
}

pub fn order(mut pending: Vec<Arc<ArchivedVersion>>, target: &Target) -> AppendOrder {
    let mut highest: HashMap<_, _> =
        highest_numbers(target).into_iter().map(|(subject, number)| (subject.to_owned(), number)).collect();
    let mut rounds = Vec::new();
    loop {
        let waiting: HashSet<VersionKey> = pending.iter().map(|version| version.key()).collect();
        let is_next = |version: &mut Arc<ArchivedVersion>| {
            version.version == highest.get(&version.subject).copied().unwrap_or_default() + 1
                && version.referenced().all(|key| !waiting.contains(&key))
        };
        let round: Vec<_> = pending.extract_if(.., is_next).collect();
        if round.is_empty() {
            return AppendOrder { rounds, blocked: pending };
        }
        highest.extend(round.iter().map(|version| (version.subject.clone(), version.version)));
        rounds.push(round);
    }
}
