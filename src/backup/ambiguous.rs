//! Finds the ids that have more than one schema. Karapace checks nothing in its topic, so two writers can give one id
//! to two schemas. It lists both, and serves the one that was written last.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::contents::{AmbiguousId, Contents, Summary, UNKNOWN_LEVEL};
use crate::registry::RegistryError;
use crate::registry::archive::model::{ArchivedVersion, VersionKey, id_space};
use crate::registry::archive::reader::Reader;
use crate::registry::archive::versions::Inventory;

impl AmbiguousId {
    /// `holders` are the versions with the id, each with the digest of its content.
    fn new(served: ArchivedVersion, holders: &BTreeMap<VersionKey, u128>) -> AmbiguousId {
        let content = served.content_digest();
        let (same, shadowed): (Vec<_>, Vec<_>) = holders.keys().cloned().partition(|key| holders[key] == content);
        let served = match same.into_iter().next() {
            Some(VersionKey { subject, version }) => ArchivedVersion { subject, version, ..served },
            None => ArchivedVersion { deleted: true, ..served },
        };
        AmbiguousId { id: served.id, served, shadowed }
    }

    fn warning(&self) -> String {
        let shadowed: Vec<_> = self.shadowed.iter().map(VersionKey::to_string).collect();
        let served = match self.served.deleted {
            true => "a permanently deleted version".to_owned(),
            false => self.served.key().to_string(),
        };
        format!(
            "id {} has several schemas: consumers get that of {served}, and so will after a restore; check the messages that were written with {}",
            self.id,
            shadowed.join(" or ")
        )
    }
}

/// Asks the registry which schema it serves for each id that has several.
pub async fn read(reader: &Reader, inventory: &Inventory) -> Result<Vec<AmbiguousId>, RegistryError> {
    let mut ambiguous = Vec::new();
    for (id, holders) in &inventory.holders {
        let is_ambiguous = holders.values().collect::<BTreeSet<_>>().len() > 1;
        let Some(first) = holders.keys().next().filter(|_| is_ambiguous) else { continue };
        let like = ArchivedVersion {
            subject: first.subject.clone(),
            version: first.version,
            id: *id,
            ..ArchivedVersion::default()
        };
        ambiguous.extend(reader.by_id(&like).await?.map(|served| AmbiguousId::new(served, holders)));
    }
    Ok(ambiguous)
}

impl Summary {
    /// Whether the source served another schema for the id of this version.
    pub fn is_shadowed(&self, version: &ArchivedVersion) -> bool {
        self.ambiguous_ids.iter().any(|ambiguous| {
            ambiguous.id == version.id
                && ambiguous.shadowed.contains(&version.key())
                && ambiguous.served.content_digest() != version.content_digest()
        })
    }

    /// The schemas that the source served for an ambiguous id although no version had them.
    pub fn served_without_version(&self) -> impl Iterator<Item = Arc<ArchivedVersion>> {
        let served = self.ambiguous_ids.iter().map(|ambiguous| &ambiguous.served);
        served.filter(|served| served.deleted).cloned().map(Arc::new)
    }

    /// One line for each ambiguous id, and one if the inherited level is unknown.
    pub fn warnings(&self) -> Vec<String> {
        let unknown_level = self.lacks_inherited_level().then(|| UNKNOWN_LEVEL.to_owned());
        self.ambiguous_ids.iter().map(AmbiguousId::warning).chain(unknown_level).collect()
    }
}

impl Contents {
    /// Like [`Summary::warnings`], and also for a file of a release that did not record ambiguous ids.
    pub fn warnings(&self) -> Vec<String> {
        let mut contents = BTreeMap::<_, BTreeSet<_>>::new();
        for version in self.versions.iter().filter(|version| !self.summary.is_shadowed(version)) {
            let id = (id_space(&version.subject, self.summary.has_contexts), version.id);
            contents.entry(id).or_default().insert(&version.schema);
        }
        let unrecorded = contents.iter().filter(|(_, schemas)| schemas.len() > 1).map(|((_, id), _)| {
            format!(
                "id {id} has several schemas, and the backup does not say which one consumers got; take a new backup if the source still runs"
            )
        });
        self.summary.warnings().into_iter().chain(unrecorded).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn version(subject: &str, schema: &str) -> ArchivedVersion {
        ArchivedVersion {
            subject: subject.into(),
            version: 1,
            id: 7,
            schema: schema.into(),
            ..ArchivedVersion::default()
        }
    }

    #[rstest::rstest]
    #[case::first_is_served("A", "b", 0)]
    #[case::last_is_served("B", "a", 0)]
    #[case::purged_one_is_served("C", "a b", 1)]
    fn versions_with_another_schema_than_the_served_one_are_shadowed(
        #[case] served: &str,
        #[case] expected: &str,
        #[case] without_version: usize,
    ) {
        let versions = [version("a", "A"), version("b", "B")];
        let holders = versions.iter().map(|version| (version.key(), version.content_digest())).collect();
        let ambiguous_ids = vec![AmbiguousId::new(version("a", served), &holders)];
        let summary = Summary { ambiguous_ids, ..Summary::default() };

        let shadowed = versions.iter().filter(|version| summary.is_shadowed(version));

        assert_eq!(shadowed.map(|version| version.subject.as_str()).collect::<Vec<_>>().join(" "), expected);
        assert_eq!(summary.served_without_version().count(), without_version);
        assert!(summary.served_without_version().all(|served| !summary.is_shadowed(&served)));
    }

    #[test]
    fn file_that_does_not_record_the_served_schema_gets_a_warning() {
        let versions = vec![Arc::new(version("a", "A")), Arc::new(version("b", "B"))];
        assert!(Contents { versions, ..Contents::default() }.warnings().concat().contains("does not say which"));
    }
}
