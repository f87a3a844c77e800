//! Reads a subject's versions, and looks schemas up in it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::base_url::segment;
use super::calls::Route;
use super::client::{Client, Placement, Submission};
use super::error::{Problem, RegistryError};
use super::reply::Reply;
use super::transport::versions_path;
use super::wire::{MetadataBody, ReferenceBody, StoredBody};
use crate::api::SchemaType;
use crate::schema::{SchemaId, Subject, Version, sanitize};

/// Apicurio silently truncates the version list here; 3.3.3 also ignores the offset.
const PAGE: usize = 500;
/// Stops paging against a registry that never ends the list.
const MAX_VERSIONS: usize = 100_000;

/// A stored version of a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stored {
    /// The subject, in the registry's spelling.
    pub subject: String,
    /// Its number.
    pub version: Version,
    /// The schema id.
    pub id: SchemaId,
    /// Its format.
    pub schema_type: SchemaType,
    /// The text as the registry returns it.
    pub text: Arc<str>,
    /// The direct references, in stored order.
    pub references: Vec<StoredReference>,
    /// The properties of its metadata (Confluent).
    pub properties: BTreeMap<String, String>,
}

/// One version that another one refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredReference {
    /// The name that the referring schema uses.
    pub name: String,
    /// The subject, in the registry's spelling. An unqualified name is in the context of the referring version.
    pub subject: String,
    /// The referenced version. None means the latest.
    pub version: Option<Version>,
}

/// The result of looking a schema up in a subject.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Lookup {
    /// It is this version, which need not be the latest.
    Found(Version),
    /// The schema or the subject does not exist.
    Absent,
    /// The registry's parse error.
    Invalid(String),
}

impl Client {
    /// The latest live version of a subject. None if the subject does not exist or has no live version.
    pub async fn latest(&self, subject: &Subject) -> Result<Option<Stored>, RegistryError> {
        self.stored(Route::LATEST, subject, "latest").await
    }

    /// One version of a subject. None if it does not exist.
    pub async fn version(&self, subject: &Subject, version: Version) -> Result<Option<Stored>, RegistryError> {
        self.stored(Route::VERSION, subject, &version.to_string()).await
    }

    /// Fails if the account may not read a subject. Only for a registry on which an invalid version shows that.
    pub(crate) async fn expect_read_access(&self, subject: &Subject) -> Result<(), RegistryError> {
        let reply = self.get_of(subject, Route::VERSION, &versions_path(subject, Some("0")), "").await?;
        match reply.status {
            422 if reply.rejects_content() => Ok(()),
            404 if reply.is_not_found() => Err(reply.denied()),
            _ => Err(reply.error()),
        }
    }

    async fn stored(&self, route: Route, subject: &Subject, version: &str) -> Result<Option<Stored>, RegistryError> {
        let reply = self.get_of(subject, route, &versions_path(subject, Some(version)), "").await?;
        if reply.is_not_found() {
            return Ok(None);
        }
        let body = self.stored_body(&reply, subject)?;
        match described(&body.subject, subject) {
            AnsweredSubject::Asked => stored(&reply, body).map(Some),
            AnsweredSubject::OtherContext => Ok(None),
            AnsweredSubject::Another => Err(another(&reply, subject, &body.subject)),
        }
    }

    /// In group-concat mode, Apicurio answers for `group:name` with `name`.
    fn stored_body(&self, reply: &Reply, asked: &Subject) -> Result<StoredBody, RegistryError> {
        let mut body: StoredBody = successful(reply)?;
        if self.dialect().has_native_api() && asked.as_str().ends_with(&body.subject) {
            body.subject = asked.as_str().to_owned();
        }
        // A registry without contexts does not resolve a reference relative to the subject's prefix, so mark it as
        // absolute.
        if self.lacks_contexts() && asked.context().is_some() {
            let unqualified = body
                .references
                .iter_mut()
                .flatten()
                .filter(|reference| !Subject::has_context_prefix(&reference.subject));
            unqualified.for_each(|reference| reference.subject.insert_str(0, Subject::DEFAULT_CONTEXT));
        }
        Ok(body)
    }

    /// The live versions in ascending order; empty for an unknown subject. Apicurio lists only the first 500 and the
    /// latest.
    pub async fn versions(&self, subject: &Subject) -> Result<Vec<Version>, RegistryError> {
        Box::pin(self.prefetch_histories(subject)).await;
        let path = versions_path(subject, None);
        let mut seen = BTreeSet::new();
        let mut query = String::new();
        while seen.len() < MAX_VERSIONS {
            let reply = self.get_of(subject, Route::VERSIONS, &path, &query).await?;
            if reply.is_not_found() {
                break;
            }
            if reply.status != 200 {
                return Err(reply.error());
            }
            let page: Vec<i64> = reply.list()?;
            let known = seen.len();
            for &number in &page {
                seen.insert(version_of(&reply, number)?);
            }
            // Only an exactly full page can have a successor.
            if page.len() != PAGE || seen.len() == known {
                break;
            }
            query = format!("offset={}&limit={PAGE}", seen.len());
        }
        if seen.len() >= PAGE && seen.len() % PAGE == 0 {
            seen.extend(self.latest(subject).await?.map(|latest| latest.version));
        }
        Ok(seen.into_iter().collect())
    }

    /// Looks a schema up. `normalize` overrides the candidate's setting, because a lookup may find only the form that
    /// was stored.
    /// [`Client::lookup`] with references.
    pub async fn lookup_submission(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        normalize: bool,
    ) -> Result<Lookup, RegistryError> {
        let path = format!("/subjects/{}", segment(subject.as_str()));
        let query = if normalize { "normalize=true" } else { "" };
        let reply = self
            .send_candidate(Route::LOOKUP, subject, &path, query, submission, Placement::Append)
            .await?
            .about(subject)?;
        let may_be_a_miss = self.dialect().quirks.lookup_miss_may_be_invalid && !submission.references.is_empty();
        match (reply.status, reply.code()) {
            (200, _) => {
                let body = self.stored_body(&reply, subject)?;
                match described(&body.subject, subject) {
                    AnsweredSubject::Asked => Ok(Lookup::Found(version_of(&reply, body.version)?)),
                    AnsweredSubject::OtherContext => Ok(Lookup::Absent),
                    AnsweredSubject::Another => Err(another(&reply, subject, &body.subject)),
                }
            }
            (404, _) if reply.is_not_found() => Ok(Lookup::Absent),
            (422, Some(42201)) if may_be_a_miss => Ok(Lookup::Absent),
            // 44302: Karapace does not support references in JSON Schema.
            (422, Some(42201 | 44302 | 422)) => Ok(Lookup::Invalid(reply.about_schema())),
            _ if reply.has_unlisted_rejection() => Ok(Lookup::Invalid(reply.summary())),
            (500, _) if reply.is_candidate_failure() && self.dialect().quirks.invalid_schema_is_500 => {
                Ok(Lookup::Invalid(reply.about_schema()))
            }
            _ => Err(reply.candidate_error()),
        }
    }
}

/// Parses the body of a 200 response.
pub(super) fn successful<T: serde::de::DeserializeOwned>(reply: &Reply) -> Result<T, RegistryError> {
    if reply.status != 200 {
        return Err(reply.error());
    }
    reply.object()
}

/// The subject that a response describes.
#[derive(Debug, PartialEq, Eq)]
enum AnsweredSubject {
    /// The requested subject.
    Asked,
    /// The same name in another context, where Confluent also searches.
    OtherContext,
    /// Another subject, because the name is an alias.
    Another,
}

fn described(answered: &str, asked: &Subject) -> AnsweredSubject {
    let asked = asked.without_default_context();
    match Subject::split_context(answered) {
        _ if answered == asked => AnsweredSubject::Asked,
        Some(("", name)) if name == asked => AnsweredSubject::Asked,
        Some((_, name)) if name == asked => AnsweredSubject::OtherContext,
        _ => AnsweredSubject::Another,
    }
}

pub(super) fn another(reply: &Reply, asked: &Subject, answered: &str) -> RegistryError {
    RegistryError::AnotherSubject {
        host: reply.host.clone(),
        asked: asked.shown().into_owned(),
        answered: sanitize::name(answered).into_owned(),
    }
}

pub(super) fn stored(reply: &Reply, body: StoredBody) -> Result<Stored, RegistryError> {
    let version = version_of(reply, body.version)?;
    let schema_type = match body.schema_type.as_deref() {
        None => SchemaType::Avro,
        Some(word) => word.parse().map_err(|_| malformed(reply, "unknown schema type"))?,
    };
    let Some(text) = body.schema else {
        return Err(malformed(reply, "no schema"));
    };
    Ok(Stored {
        subject: body.subject,
        version,
        id: SchemaId(body.id),
        schema_type,
        text: text.into(),
        references: body.references.unwrap_or_default().into_iter().map(reference).collect(),
        properties: properties(body.metadata),
    })
}

fn properties(metadata: Option<MetadataBody>) -> BTreeMap<String, String> {
    let all = metadata.and_then(|metadata| metadata.properties).unwrap_or_default();
    all.into_iter().filter_map(|(name, value)| Some((name, value.as_str()?.to_owned()))).collect()
}

/// A non-positive version means the latest.
fn reference(body: ReferenceBody) -> StoredReference {
    StoredReference { name: body.name, subject: body.subject, version: Version::new(body.version) }
}

fn version_of(reply: &Reply, number: i64) -> Result<Version, RegistryError> {
    Version::new(number).ok_or_else(|| malformed(reply, "a version that is not a positive number"))
}

fn malformed(reply: &Reply, what: &str) -> RegistryError {
    reply.unexpected(Problem::NotTheJson(reply.status, what.to_owned()))
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case::plain("orders", "orders", AnsweredSubject::Asked)]
    #[case::default_context_in_the_response(":.:orders", "orders", AnsweredSubject::Asked)]
    #[case::default_context_in_the_request("orders", ":.:orders", AnsweredSubject::Asked)]
    #[case::in_a_context(":.ctx:orders", ":.ctx:orders", AnsweredSubject::Asked)]
    #[case::found_in_another_context(":.ctx:orders", "orders", AnsweredSubject::OtherContext)]
    #[case::name_with_a_colon(":.ctx:a:b", "a:b", AnsweredSubject::OtherContext)]
    #[case::alias("orders-v2", "orders", AnsweredSubject::Another)]
    #[case::alias_into_a_context(":.ctx:orders-v2", "orders", AnsweredSubject::Another)]
    #[case::alias_within_a_context(":.ctx:b", ":.ctx:a", AnsweredSubject::Another)]
    fn alias_is_distinguished_from_the_same_subject_in_another_context(
        #[case] answered: &str,
        #[case] asked: &str,
        #[case] expected: AnsweredSubject,
    ) {
        assert_eq!(described(answered, &Subject::parse(asked).unwrap()), expected);
    }
}
