//! Splits the imports into the files of Apicurio's native import. Pure.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

use crate::backup::compare::Index;
use crate::registry::archive::model::{ArchivedVersion, digest};
use crate::registry::import::apicurio::Bundle;
use crate::registry::import::canonical::canonical_text;

/// Apicurio imports about 70 versions a second, and refuses a file with more than about 2,900.
const PREFERRED_SIZE: usize = 200;

/// `stored` are the versions that the target has, followed by any that it will get. Versions that share a subject or an id stay in one bundle.
pub fn bundles(imports: &[Arc<ArchivedVersion>], stored: &[Arc<ArchivedVersion>]) -> Vec<Bundle> {
    let content = |version: &ArchivedVersion| digest(&(&version.schema, &version.references));
    let mut first_ids = HashMap::new();
    for version in stored.iter().chain(imports) {
        first_ids.entry(content(version)).or_insert(version.id);
    }
    let all = Index::new(&[stored, imports].concat(), &[], false);
    let canonical = |version: &Arc<ArchivedVersion>| {
        Some((version.id, canonical_text(version.schema_type, &version.schema, &all.referenced_texts(version))?))
    };
    let mut bundles: Vec<Bundle> = Vec::new();
    let mut groups = connected(imports);
    // An operator resumes once the highest ids are back, so they come last.
    groups.sort_by_cached_key(|versions| versions.iter().map(|version| version.id).max());
    for versions in groups {
        if bundles.last().is_none_or(|last| last.versions.len() + versions.len() > PREFERRED_SIZE) {
            bundles.push(Bundle::default());
        }
        if let Some(bundle) = bundles.last_mut() {
            let duplicates = versions.iter().filter(|version| first_ids.get(&content(version)) != Some(&version.id));
            bundle.duplicates.extend(duplicates.map(|version| version.id));
            let referrers = versions.iter().filter(|version| !version.references.is_empty());
            bundle.canonical_texts.extend(referrers.filter_map(canonical));
            bundle.versions.extend(versions);
        }
    }
    bundles
}

fn connected(versions: &[Arc<ArchivedVersion>]) -> Vec<Vec<Arc<ArchivedVersion>>> {
    let (mut by_subject, mut by_id) = (BTreeMap::<_, Vec<_>>::new(), HashMap::<_, Vec<_>>::new());
    for version in versions {
        by_subject.entry(version.subject.as_str()).or_default().push(version);
        by_id.entry(version.id).or_default().push(version.subject.as_str());
    }
    let (mut groups, mut seen) = (Vec::new(), HashSet::new());
    for start in versions {
        let (mut pending, mut group) = (vec![start.subject.as_str()], Vec::new());
        while let Some(subject) = pending.pop() {
            for version in by_subject.get(subject).filter(|_| seen.insert(subject)).into_iter().flatten() {
                pending.extend(by_id.remove(&version.id).into_iter().flatten());
                group.push(Arc::clone(version));
            }
        }
        groups.extend(Some(group).filter(|group| !group.is_empty()));
    }
    groups
}
