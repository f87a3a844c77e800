//! The subject and the candidate of one reconcile, with the registry session that serves them.

use std::sync::Arc;

use crate::api::{ReferenceStatus, SchemaType};
use crate::reconcile::error::RegistryFailure;
use crate::reconcile::history::references::{self, Named, Unresolved};
use crate::reconcile::session::Session;
use crate::reconcile::subject_lock::SubjectGuard;
use crate::reconcile::version_cache::PLANNED_ID;
use crate::registry::{Candidate, Implementation, Stored, StoredReference, Submission};
use crate::schema::{CanonicalForm, Subject, Version};

/// Where and what to register.
pub struct Target {
    pub session: Session,
    pub subject: Subject,
    pub candidate: Candidate,
    /// The declared metadata and rule set.
    pub contract: crate::registry::contract::Contract,
    pub is_key: bool,
    /// The candidate's direct references.
    pub references: Vec<ReferenceStatus>,
    /// The canonical form of the candidate and its references.
    pub form: Arc<CanonicalForm>,
    /// The inputs of the first comparison.
    pub compared: std::sync::OnceLock<Arc<crate::reconcile::schema::evaluate::Work>>,
    /// Excludes other reconciles of the subject.
    pub _lock: SubjectGuard,
}

impl Target {
    /// The live versions of the subject.
    pub async fn versions(&self) -> Result<Vec<Version>, RegistryFailure> {
        let connection = &self.session.connection;
        connection.track(connection.client.versions(&self.subject).await)
    }

    /// One version of the subject, if it is live.
    pub async fn version(&self, version: Version) -> Result<Option<Stored>, RegistryFailure> {
        let connection = &self.session.connection;
        connection.track(connection.client.version(&self.subject, version).await)
    }

    /// Apicurio stores a JSON Schema of draft 2019-09 or later, but fails when it compares one.
    pub fn has_unsupported_draft(&self) -> bool {
        let uses = |draft| self.candidate.text.contains(&format!("json-schema.org/draft/{draft}/schema"));
        self.session.server.implementation == Implementation::Apicurio
            && self.candidate.schema_type == SchemaType::Json
            && (uses("2019-09") || uses("2020-12"))
    }

    /// Whether it references a version that a dry run only planned. The registry can neither look it up nor check it.
    pub fn has_planned_reference(&self) -> bool {
        self.references.iter().any(|it| it.id == PLANNED_ID.0)
    }

    pub fn submission(&self) -> Submission<'_> {
        Submission { candidate: &self.candidate, references: &self.references, contract: None }
    }

    /// The direct references, as the registry would store them.
    pub fn stored_references(&self) -> Vec<StoredReference> {
        let all = self.references.iter().cloned();
        all.map(|it| StoredReference { name: it.name, subject: it.subject, version: Version::new(it.version) })
            .collect()
    }

    /// Every version that the candidate references, directly or indirectly.
    pub async fn referenced(&self) -> Result<Result<Vec<Named>, Unresolved>, RegistryFailure> {
        references::resolve(self.subject.as_str(), &self.stored_references(), &self.session.connection, None).await
    }
}
