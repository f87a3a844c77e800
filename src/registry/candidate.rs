//! Sends a schema in a lookup, check or register request.

use super::calls::Route;
use super::client::{Client, Placement, Submission};
use super::error::RegistryError;
use super::reply::Reply;
use super::wire::CandidateBody;
use crate::api::SchemaType;

/// The error of Confluent before 5.5 for a request with `schemaType`.
const TYPE_NOT_KNOWN: &str = "Unrecognized field: schemaType";

impl Client {
    /// Always sends `schemaType`, because Apicurio guesses otherwise. Omits it only after the registry has rejected the
    /// field.
    pub(super) async fn send_candidate(
        &self,
        route: Route,
        path: &str,
        query: &str,
        submission: Submission<'_>,
        placement: Placement,
    ) -> Result<Reply, RegistryError> {
        let names_type = self.capabilities().knows_types || submission.candidate.schema_type != SchemaType::Avro;
        let body = CandidateBody::new(submission, placement, names_type);
        let reply = self.send_json(route, path, query, &body).await?;
        if !(names_type && reply.status == 422 && reply.message().starts_with(TYPE_NOT_KNOWN)) {
            return Ok(reply);
        }
        self.update(|known| known.knows_types = false);
        if submission.candidate.schema_type != SchemaType::Avro {
            return Ok(reply);
        }
        self.send_json(route, path, query, &CandidateBody::new(submission, placement, false)).await
    }
}
