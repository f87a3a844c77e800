//! Lets the Schemas of one `apply` share the lookups of their Protobuf imports.
//!
//! A serializer looks up every direct and indirect import. Repeating that for each new version would take requests in
//! proportion to the square of the depth.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};

use tokio::sync::OnceCell;

use crate::reconcile::ObjectKey;
use crate::schema::{Subject, Version};
use crate::sync::lock;

/// Everything besides the subject that the answer depends on.
#[derive(PartialEq, Eq, Hash)]
pub struct ImportLookup {
    pub registry: ObjectKey,
    pub text: Arc<str>,
    /// The version that is sent for each import of the text.
    pub references: Vec<i64>,
    pub normalize: bool,
}

type FoundVersions = HashMap<ImportLookup, Arc<OnceCell<Option<Version>>>>;

/// The answers by subject. Each is kept until a write may have changed it.
#[derive(Default)]
pub struct ImportLookups(Mutex<HashMap<String, FoundVersions>>);

impl ImportLookups {
    /// Awaits `ask` only if the answer is neither known nor on its way. An error is not kept.
    pub async fn get_or_ask<E>(
        &self,
        subject: &Subject,
        lookup: ImportLookup,
        ask: impl Future<Output = Result<Option<Version>, E>>,
    ) -> Result<Option<Version>, E> {
        let subject = subject.without_default_context().to_owned();
        let cell = lock(&self.0).entry(subject).or_default().entry(lookup).or_default().clone();
        cell.get_or_try_init(|| ask).await.copied()
    }

    /// Call after a write. None stands for the settings of a registry or a context, which any subject may inherit.
    pub fn forget(&self, written: Option<&Subject>) {
        match written {
            Some(subject) => drop(lock(&self.0).remove(subject.without_default_context())),
            None => lock(&self.0).clear(),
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
            let lookup = ImportLookup { registry, text: "".into(), references: Vec::new(), normalize: false };
            lookups.get_or_ask(&subject, lookup, async { answer }).await
        };
        assert_eq!(ask(Err(())).await, Err(()));
        assert_eq!(ask(Ok(Some(Version::FIRST))).await, Ok(Some(Version::FIRST)));

        lookups.forget(written.map(|name| Subject::parse(name).unwrap()).as_ref());

        assert_eq!(ask(Ok(None)).await, Ok(is_kept.then_some(Version::FIRST)));
    }
}
