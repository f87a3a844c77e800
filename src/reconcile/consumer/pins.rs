//! Decides which version of each reference a consumer's application was built with. Pure.

use super::source::ConsumerSchema;
use crate::api::{Follow, ReferenceStatus};
use crate::reconcile::InputError;
use crate::reconcile::schema::references::{self, DeclaredReference};
use crate::schema::{Subject, Version};

/// The versions in a consumer's status.
#[derive(Clone, Copy)]
pub struct VersionsInStatus<'a> {
    pub references: &'a [ReferenceStatus],
    /// Whether they were recorded for the current text.
    pub is_same_text: bool,
    /// Whether they were recorded for the current spec. Otherwise one may come from a pin that has been removed.
    pub is_same_spec: bool,
}

/// The version for each reference. It is kept while the text is the same.
///
/// Otherwise it is the version that `latest`, the subject's latest version, uses. With a newer one, recreating a
/// consumer or rolling it back would accept the change of a shared type that it is holding.
pub fn choose(
    subject: &Subject,
    declared: &[DeclaredReference],
    recorded: VersionsInStatus<'_>,
    latest: Option<&ConsumerSchema>,
) -> Result<Vec<i64>, InputError> {
    let kept = |one: &DeclaredReference| {
        let target = subject.qualify(&one.subject);
        let is_own = |known: &&ReferenceStatus| known.name == one.name && subject.qualify(&known.subject) == target;
        let of_subject = latest.and_then(|latest| latest.referenced_version(&target)).map(Version::number);
        let version = match recorded.references.iter().find(is_own).filter(|_| recorded.is_same_text) {
            Some(known) if recorded.is_same_spec => known.version,
            Some(known) => of_subject.map_or(known.version, |version| version.min(known.version)),
            None if one.follow == Follow::Always => return None,
            None => of_subject?,
        };
        Some(ReferenceStatus { name: one.name.clone(), subject: target, version, id: 0 })
    };
    let kept: Vec<_> = declared.iter().filter(|one| !one.is_pinned()).filter_map(kept).collect();
    references::choose(declared, Some(&kept))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::SchemaType;
    use crate::reconcile::history::references::NamedReference;
    use crate::reconcile::schema::references::AvailableVersion::{self, Current, Pinned};
    use crate::registry::Stored;
    use crate::schema::SchemaId;

    /// A version that references version 1 of `money`.
    fn latest() -> ConsumerSchema {
        let stored = Stored {
            subject: "money".into(),
            version: Version::FIRST,
            id: SchemaId(1),
            schema_type: SchemaType::Avro,
            text: "".into(),
            references: Vec::new(),
            properties: Default::default(),
        };
        ConsumerSchema::stored(&stored.clone(), vec![NamedReference { name: "Money".into(), stored }])
    }

    /// `is_same_text` is None for a new consumer. Any other one has version 2 in its status.
    #[rstest]
    #[case::new("money", Follow::OnOwnChange, Current(3), None, 1)]
    #[case::new_with_a_type_of_its_own("other", Follow::OnOwnChange, Current(3), None, 3)]
    #[case::new_and_following("money", Follow::Always, Current(3), None, 3)]
    #[case::unchanged("money", Follow::OnOwnChange, Current(3), Some(true), 2)]
    #[case::edited("money", Follow::OnOwnChange, Current(3), Some(false), 1)]
    #[case::edited_with_a_type_of_its_own("other", Follow::OnOwnChange, Current(3), Some(false), 3)]
    #[case::pinned("money", Follow::OnOwnChange, Pinned(3), Some(true), 3)]
    #[case::following("money", Follow::Always, Current(3), Some(true), 3)]
    fn reference_uses_the_version_that_the_application_was_built_with(
        #[case] target: &str,
        #[case] follow: Follow,
        #[case] available: AvailableVersion,
        #[case] is_same_text: Option<bool>,
        #[case] expected: i64,
    ) {
        let declared = [DeclaredReference {
            name: "Money".into(),
            subject: target.into(),
            follow,
            available,
            lookup_version: None,
            follows_revert: false,
        }];
        let known =
            is_same_text.map(|_| ReferenceStatus { name: "Money".into(), subject: target.into(), version: 2, id: 2 });
        let is_same_text = is_same_text == Some(true);
        let recorded = VersionsInStatus { references: known.as_slice(), is_same_text, is_same_spec: is_same_text };
        let chosen = choose(&Subject::parse("orders").unwrap(), &declared, recorded, Some(&latest()));
        assert_eq!(chosen, Ok(vec![expected]));
    }
}
