//! Sends a serializer's requests to the registry. Reads only.

use std::collections::HashMap;

use super::obstacle::LookupProblem;
use super::requests::{Request, Requests};
use crate::api::{ReferenceStatus, SchemaType};
use crate::reconcile::connection::import_lookups::{ImportLookup, ImportLookups};
use crate::reconcile::history::references;
use crate::reconcile::schema::references_of;
use crate::reconcile::{Connection, RegistryFailure, Session};
use crate::registry::contract::Contract;
use crate::registry::{Candidate, Lookup, Stored, Submission};
use crate::schema::{Subject, Version};

/// Why nothing is known.
pub enum NoAnswerReason {
    Failed(RegistryFailure),
    /// A version or a reference is missing or invalid.
    NotAskable,
}

impl From<RegistryFailure> for NoAnswerReason {
    fn from(failure: RegistryFailure) -> NoAnswerReason {
        NoAnswerReason::Failed(failure)
    }
}

pub type LookupResult<T> = Result<T, NoAnswerReason>;

#[derive(PartialEq)]
pub enum Answer {
    Found(Version),
    /// An import explains why the schema is not found.
    StoppedAtImport(LookupProblem),
    Absent,
}

/// Reads the references of a version, and derives its requests.
pub async fn requests_for(session: &Session, stored: Stored) -> LookupResult<Requests> {
    let mut referenced = Vec::new();
    if stored.schema_type != SchemaType::Json {
        let resolved = references::resolve(&stored.subject, &stored.references, &session.connection, None).await?;
        referenced = resolved.map_err(|_| NoAnswerReason::NotAskable)?;
    }
    session.blocking(move || Requests::of(&stored, &referenced)).await.ok_or(NoAnswerReason::NotAskable)
}

/// Sends the requests in order, and stops at the first that finds nothing. An import is skipped if `known` has its answer.
pub(crate) async fn send(
    connection: &Connection,
    requests: &Requests,
    normalize: bool,
    known: Option<&ImportLookups>,
) -> LookupResult<Answer> {
    let mut found: HashMap<&str, Version> = HashMap::new();
    for request in requests.in_order() {
        let references = references_to_send(request, &found)?;
        let version = match known.filter(|_| request.name != requests.own.name) {
            Some(known) => look_up_once(connection, &request.expected, &references, normalize, known).await?,
            None => look_up(connection, &request.expected, &references, None, normalize).await?,
        };
        if let Some(version) = version {
            found.insert(&request.name, version);
        } else if let Some(obstacle) = request.differing_reference(|import| found.get(import).copied()) {
            return Ok(Answer::StoppedAtImport(obstacle));
        } else if request.name != requests.own.name {
            return Ok(Answer::StoppedAtImport(LookupProblem::ImportNotFound { import: request.name.clone() }));
        }
    }
    Ok(found.get(&*requests.own.name).copied().map_or(Answer::Absent, Answer::Found))
}

fn references_to_send(request: &Request, found: &HashMap<&str, Version>) -> LookupResult<Vec<ReferenceStatus>> {
    if request.expected.schema_type != SchemaType::Protobuf {
        return Ok(references_of(&request.expected));
    }
    let reference = |import: &String| {
        let version = found.get(&**import).ok_or(NoAnswerReason::NotAskable)?.number();
        Ok(ReferenceStatus { name: import.clone(), subject: import.clone(), version, id: 0 })
    };
    request.imports.iter().map(reference).collect()
}

/// Whether a lookup finds a text if it is given the references and the contract of `stored`.
pub async fn finds_with_own_contract(connection: &Connection, stored: &Stored, normalize: bool) -> LookupResult<bool> {
    let subject = Subject::parse(&stored.subject).map_err(|_| NoAnswerReason::NotAskable)?;
    let contract = connection.contract(&subject, stored.version).await?;
    Ok(look_up(connection, stored, &references_of(stored), Some(&contract), normalize).await?.is_some())
}

async fn look_up_once(
    connection: &Connection,
    import: &Stored,
    references: &[ReferenceStatus],
    normalize: bool,
    known: &ImportLookups,
) -> LookupResult<Option<Version>> {
    let subject = Subject::parse(&import.subject).map_err(|_| NoAnswerReason::NotAskable)?;
    let lookup = ImportLookup {
        registry: connection.registry.clone(),
        version: (import.version, import.id),
        text: import.text.clone(),
        references: references.iter().map(|reference| reference.version).collect(),
        normalize,
    };
    known.get_or_ask(&subject, lookup, Box::pin(look_up(connection, import, references, None, normalize))).await
}

async fn look_up(
    connection: &Connection,
    stored: &Stored,
    references: &[ReferenceStatus],
    contract: Option<&Contract>,
    normalize: bool,
) -> LookupResult<Option<Version>> {
    let subject = Subject::parse(&stored.subject).map_err(|_| NoAnswerReason::NotAskable)?;
    let candidate = Candidate { schema_type: stored.schema_type, text: stored.text.clone(), normalize: None };
    match connection
        .lookup_registered(&subject, Submission { candidate: &candidate, references, contract }, normalize)
        .await
    {
        Ok(Lookup::Found(version)) => Ok(Some(version)),
        Ok(Lookup::Absent) => Ok(None),
        Ok(Lookup::Invalid(_)) => Err(NoAnswerReason::NotAskable),
        Err(error) => Err(connection.describe(&error).into()),
    }
}
