//! The registry's compatibility endpoint.

use super::base_url::segment;
use super::calls::Route;
use super::client::{Client, Placement, Submission};
use super::error::RegistryError;
use super::products::Quirks;
use super::rejection::Rejection;
use super::reply::Reply;
use super::subjects::successful;
use super::text::about_schema;
use super::transport::normalize_query;
use super::wire::CheckBody;
use crate::api::Level;
use crate::schema::{Subject, Version};

/// The limit on versions that are checked one by one, newest first.
const MAX_CHECKED: usize = 50;

/// The result of the registry's compatibility check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Check {
    /// The candidate is compatible, or there is nothing to compare with.
    Compatible,
    /// The candidate violates the effective level.
    Incompatible(Rejection),
    /// The registry cannot parse it.
    Invalid {
        /// The registry's message, without the schema text.
        message: String,
    },
    /// The registry returned a plain 500 for this schema.
    CandidateFailed {
        /// The registry's message.
        message: String,
    },
    /// There is no verdict: the endpoint is missing, or there are too many versions to check one by one.
    Unavailable,
}

impl Client {
    /// Checks a candidate without registering it. `level` selects the versions if the registry checks only one per
    /// request.
    /// [`Client::check`] with references.
    pub async fn check_submission(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        level: Level,
    ) -> Result<Check, RegistryError> {
        if self.dialect().quirks.check_of_all_ignores_level && !level.is_transitive() {
            let answer = self.check_each(subject, submission, level).await?;
            if answer != Check::Unavailable {
                return Ok(answer);
            }
        }
        if self.capabilities().check_all_versions {
            let reply = self.ask(Route::CHECK_ALL, subject, "", submission).await?;
            // Apicurio lets a reader check only one version at a time.
            let needs_write_access = reply.status == 403 && self.dialect().has_native_api();
            if reply.is_missing_route() {
                let answer = self.check_each(subject, submission, level).await?;
                // Only a verdict shows that the registry lacks this one route, and that no gateway rejects them all.
                if answer != Check::Unavailable {
                    self.update(|known| known.check_all_versions = false);
                }
                return Ok(answer);
            }
            if !needs_write_access {
                return self.answer(subject, &reply).await;
            }
        }
        self.check_each(subject, submission, level).await
    }

    /// Checks one version per request, newest first, and stops at the first rejection.
    async fn check_each(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        level: Level,
    ) -> Result<Check, RegistryError> {
        let (versions, is_all) = if level.is_transitive() && !self.dialect().quirks.check_of_one_follows_level {
            newest(&self.versions(subject).await?)
        } else {
            (vec!["/latest".to_owned()], true)
        };
        for version in versions {
            let reply = self.ask(Route::CHECK_ONE, subject, &version, submission).await?;
            if reply.is_missing_route() {
                return Ok(Check::Unavailable);
            }
            let answer = self.answer(subject, &reply).await?;
            if answer != Check::Compatible {
                return Ok(answer);
            }
        }
        Ok(if is_all { Check::Compatible } else { Check::Unavailable })
    }

    async fn ask(
        &self,
        route: Route,
        subject: &Subject,
        version: &str,
        submission: Submission<'_>,
    ) -> Result<Reply, RegistryError> {
        let path = format!("/compatibility/subjects/{}/versions{version}", segment(subject.as_str()));
        let query = match normalize_query(submission.candidate.normalize) {
            "" => "verbose=true".to_owned(),
            normalize => format!("verbose=true&{normalize}"),
        };
        self.send_candidate(route, subject, &path, &query, submission, Placement::Append).await?.about(subject)
    }

    async fn answer(&self, subject: &Subject, reply: &Reply) -> Result<Check, RegistryError> {
        match (reply.status, reply.code()) {
            (200, _) => {
                let body: CheckBody = successful(reply)?;
                Ok(verdict(body, self.dialect().quirks))
            }
            // Karapace also returns 404 if the account lacks permission.
            (404, _) if reply.is_not_found() => match self.versions(subject).await?.is_empty() {
                true => Ok(Check::Compatible),
                false => Err(reply.denied()),
            },
            (400 | 422, Some(42201 | 44302 | 422)) => Ok(Check::Invalid { message: reply.about_schema() }),
            _ if reply.has_unlisted_rejection() => Ok(Check::Invalid { message: reply.summary() }),
            (500, _) if reply.is_candidate_failure() => Ok(Check::CandidateFailed { message: reply.summary() }),
            _ => Err(reply.error()),
        }
    }
}

/// The path suffixes of the versions to check, and whether that is all of them.
fn newest(versions: &[Version]) -> (Vec<String>, bool) {
    let newest = versions.iter().rev().take(MAX_CHECKED).map(|version| format!("/{version}")).collect();
    (newest, versions.len() <= MAX_CHECKED)
}

fn verdict(body: CheckBody, quirks: Quirks) -> Check {
    if body.is_compatible {
        return Check::Compatible;
    }
    let messages = body.messages.unwrap_or_default();
    // A parse error is reported as 200 and "incompatible", with a single message.
    if let [message] = messages.as_slice()
        && (quirks.single_message_is_parse_error
            || ["Invalid schema", "Empty schema"].iter().any(|start| message.starts_with(start)))
    {
        return Check::Invalid { message: about_schema(message) };
    }
    Check::Incompatible(Rejection::of_check(&messages))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn check_without_messages_is_still_incompatible() {
        for messages in [None, Some(Vec::new())] {
            let quirks = Quirks { single_message_is_parse_error: true, ..Quirks::default() };
            let body = CheckBody { is_compatible: false, messages };
            assert!(matches!(verdict(body, quirks), Check::Incompatible(_)));
        }
    }

    #[test]
    fn only_the_newest_fifty_versions_are_checked_one_by_one() {
        let versions = |count: i64| (1..=count).map(|number| Version::new(number).unwrap()).collect::<Vec<_>>();
        assert_eq!(newest(&versions(2)), (vec!["/2".to_owned(), "/1".to_owned()], true));
        assert!(newest(&versions(50)).1);
        let (asked, is_all) = newest(&versions(500));
        assert_eq!((asked.len(), asked[0].as_str(), asked[49].as_str(), is_all), (50, "/500", "/451", false));
    }
}
