//! Registering a schema: the one call that makes a version. Never retried here; see [`RegistryError::OutcomeUnknown`].

use super::calls::Route;
use super::client::{Checks, Client, Placement, Submission};
use super::error::RegistryError;
use super::rejection::Rejection;
use super::reply::Reply;
use super::transport::{normalize_query, versions_path};
use super::wire::RegisteredBody;
use crate::schema::{SchemaId, Subject};

/// The result of a register request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Register {
    /// The schema is a version of the subject: a new one, or one that was there already.
    Accepted {
        /// The schema id.
        id: SchemaId,
    },
    /// It violates the effective level.
    Incompatible(Rejection),
    /// The registry cannot parse it.
    Invalid {
        /// The registry's message, without the schema text.
        message: String,
    },
    /// The registry or the subject is read-only.
    ReadOnly {
        /// The registry's message.
        message: String,
    },
    /// The request is rejected at any level, for example for its size.
    Refused {
        /// The registry's message.
        message: String,
    },
    /// The registry returned a plain 500 for this schema.
    CandidateFailed {
        /// The registry's message.
        message: String,
    },
}

impl Client {
    /// Registers a schema. After [`RegistryError::OutcomeUnknown`] or the error code 50003, read back before
    /// retrying. Any other error means that nothing was stored.
    pub async fn register_submission(
        &self,
        subject: &Subject,
        submission: Submission<'_>,
        placement: Placement,
        checks: Checks,
    ) -> Result<Register, RegistryError> {
        let path = versions_path(subject, None);
        let force = if checks == Checks::Skipped { "force=true" } else { "" };
        let query = [normalize_query(submission.candidate.normalize), force].join("&");
        let query = query.trim_matches('&');
        let reply =
            self.send_candidate(Route::REGISTER, subject, &path, query, submission, placement).await?.about(subject)?;
        self.decision(&reply)
    }

    fn decision(&self, reply: &Reply) -> Result<Register, RegistryError> {
        let message = || reply.short_message();
        match (reply.status, reply.code()) {
            (200..300, _) => match reply.object::<RegisteredBody>() {
                Ok(body) => Ok(Register::Accepted { id: SchemaId(body.id) }),
                Err(_) => Err(reply.unreadable_write()),
            },
            (409, Some(409 | 40901)) => Ok(Register::Incompatible(Rejection::of_register(&reply.message()))),
            // Apicurio's read-only storage has no error code.
            (409, _) if reply.message().contains("read-only") => Ok(Register::ReadOnly { message: message() }),
            (422, Some(42205)) => Ok(Register::ReadOnly { message: message() }),
            // Redpanda uses 422/422 for an invalid schema.
            (422, Some(42201 | 422)) => Ok(Register::Invalid { message: reply.about_schema() }),
            _ if reply.rejects_content() => Ok(Register::Refused { message: reply.summary() }),
            // Confluent Cloud's Essentials package has no rules, whatever the account's rights.
            (403, _) if reply.message().contains("Stream Governance") => Ok(Register::Refused { message: message() }),
            // Karapace returns 404 to a read-only account.
            (404, Some(40401)) => Err(reply.denied()),
            (500, _) if reply.is_candidate_failure() => Ok(Register::CandidateFailed { message: reply.summary() }),
            _ => Err(reply.write_error()),
        }
    }
}
