//! Sends a schema in a lookup, check or register request.

use super::calls::Route;
use super::client::{Client, Placement, Submission};
use super::error::RegistryError;
use super::products::Contexts;
use super::reply::Reply;
use super::wire::CandidateBody;
use crate::api::{ReferenceStatus, SchemaType};
use crate::schema::Subject;

/// The error of Confluent before 5.5 for a request with `schemaType`.
const TYPE_NOT_KNOWN: &str = "Unrecognized field: schemaType";

impl Client {
    /// Sends a candidate with its `schemaType`, because Apicurio guesses otherwise. Omits it only after the registry
    /// has rejected the field.
    pub(super) async fn send_candidate(
        &self,
        route: Route,
        subject: &Subject,
        path: &str,
        query: &str,
        submission: Submission<'_>,
        placement: Placement,
    ) -> Result<Reply, RegistryError> {
        let spell = |reference: &ReferenceStatus| ReferenceStatus {
            subject: self.spelling(subject, &reference.subject),
            ..reference.clone()
        };
        let references: Vec<_> = submission.references.iter().map(spell).collect();
        let submission = Submission { references: &references, ..submission };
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

    /// The subject name to send for a reference from `from`.
    pub(super) fn spelling(&self, from: &Subject, referenced: &str) -> String {
        let is_understood = self.dialect().quirks.resolves_references_in_context
            || (Subject::has_context_prefix(referenced) && !self.lacks_contexts());
        if is_understood { referenced.to_owned() } else { from.qualify(referenced) }
    }

    /// Whether the registry has no contexts, and treats `:.context:` as part of the subject's name.
    pub(super) fn lacks_contexts(&self) -> bool {
        self.capabilities().contexts == Contexts::Absent
    }
}
