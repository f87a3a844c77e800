//! Lets Schemas share the lookups of their Protobuf imports.
//!
//! A serializer looks up every direct and indirect import. Repeating that for each new version would take requests in
//! proportion to the square of the depth.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::sync::OnceCell;
use tokio::time::Instant;

use crate::reconcile::ObjectKey;
use crate::schema::{SchemaId, Subject, Version};
use crate::sync::lock;

/// Everything besides the subject that the answer depends on.
#[derive(PartialEq, Eq, Hash)]
pub struct ImportLookup {
    pub registry: ObjectKey,
    /// A version that is deleted or lost comes back with another number or id.
    pub version: (Version, SchemaId),
    pub text: Arc<str>,
    /// The version that is sent for each import of the text.
    pub references: Vec<i64>,
    pub normalize: bool,
}

type FoundVersions = HashMap<ImportLookup, Arc<OnceCell<Version>>>;

/// The versions that were found. Each is kept until a write may have changed it, or until it expires.
#[derive(Default)]
pub struct ImportLookups(Mutex<Found>);

#[derive(Default)]
struct Found {
    by_subject: HashMap<String, FoundVersions>,
    since: Option<Instant>,
}

impl ImportLookups {
    /// Awaits `ask` only if the answer is neither known nor on its way. A miss or an error is not kept.
    pub async fn get_or_ask<E>(
        &self,
        subject: &Subject,
        lookup: ImportLookup,
        ask: impl Future<Output = Result<Option<Version>, E>>,
    ) -> Result<Option<Version>, E> {
        let subject = subject.without_default_context().to_owned();
        let cell = lock(&self.0).by_subject.entry(subject).or_default().entry(lookup).or_default().clone();
        match cell.get_or_try_init(|| async { ask.await.map_err(Some)?.ok_or(None) }).await {
            Ok(version) => Ok(Some(*version)),
            Err(None) => Ok(None),
            Err(Some(error)) => Err(error),
        }
    }

    /// Call after a write. None stands for the settings of a registry or a context, which any subject may inherit.
    pub fn forget(&self, written: Option<&Subject>) {
        let by_subject = &mut lock(&self.0).by_subject;
        match written {
            Some(subject) => drop(by_subject.remove(subject.without_default_context())),
            None => by_subject.clear(),
        }
    }

    /// Forgets all answers if one may be older than `max_age`, because another client may have changed a setting.
    pub fn expire(&self, max_age: Duration) {
        let mut found = lock(&self.0);
        if found.since.is_none_or(|since| since.elapsed() >= max_age) {
            *found = Found { by_subject: HashMap::new(), since: Some(Instant::now()) };
        }
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::another_subject(Some("other.proto"), true)]
    #[case::its_subject(Some("money.proto"), false)]
    #[case::its_subject_with_the_default_context(Some(":.:money.proto"), false)]
    #[case::inherited_settings(None, false)]
    #[tokio::test]
    async fn answer_is_kept_until_a_write_may_change_it(#[case] written: Option<&str>, #[case] is_kept: bool) {
        let lookups = ImportLookups::default();
        let subject = Subject::parse("money.proto").unwrap();
        let ask = async |answer: Result<Option<Version>, ()>| {
            let registry = ObjectKey { namespace: "shop".into(), name: "default".into() };
            let version = (Version::FIRST, SchemaId(1));
            let lookup = ImportLookup { registry, version, text: "".into(), references: Vec::new(), normalize: false };
            lookups.get_or_ask(&subject, lookup, async { answer }).await
        };
        assert_eq!(ask(Err(())).await, Err(()));
        assert_eq!(ask(Ok(None)).await, Ok(None));
        assert_eq!(ask(Ok(Some(Version::FIRST))).await, Ok(Some(Version::FIRST)));

        lookups.forget(written.map(|name| Subject::parse(name).unwrap()).as_ref());

        assert_eq!(ask(Ok(None)).await, Ok(is_kept.then_some(Version::FIRST)));
    }
}
