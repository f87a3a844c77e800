//! Polls the registry until it has every schema, or the time is up.

use std::time::Duration;

use tokio::time::Instant;

use super::input::LocalSchema;
use super::outcome::LookupOutcome;
use super::search::VersionSearch;
use crate::api::Reason;
use crate::backoff::Backoff;
use crate::reconcile::{Connection, RegistryFailure};
use crate::repository::error::CommandError;

/// The longest pause delays the start of a pod, so it is short.
const PAUSE: Backoff = Backoff { first: Duration::from_millis(250), longest: Duration::from_secs(3), jitter: 0.3 };

/// Returns the outcome of each schema. `announce` is called once for each missing schema, and once for an outage.
pub async fn look_up_all(
    connection: &Connection,
    schemas: &[LocalSchema],
    wait: Duration,
    announce: impl Fn(&str),
) -> Result<Vec<LookupOutcome>, CommandError> {
    let deadline = Instant::now() + wait;
    let mut lookups: Vec<_> = schemas.iter().map(Lookup::new).collect();
    let mut is_outage_announced = false;
    let mut retries = 0;
    loop {
        let result = poll(connection, &mut lookups).await;
        let remaining = deadline.saturating_duration_since(Instant::now());
        match result {
            Ok(()) if remaining.is_zero() || lookups.iter().all(Lookup::is_found) => {
                return Ok(lookups.into_iter().filter_map(|lookup| lookup.outcome).collect());
            }
            Ok(()) => lookups.iter_mut().filter_map(Lookup::announcement).for_each(|line| announce(&line)),
            Err(PollError::Outage(failure)) if !remaining.is_zero() => {
                if !std::mem::replace(&mut is_outage_announced, true) {
                    announce(&CommandError::Registry(failure).to_string());
                }
            }
            Err(PollError::Outage(failure)) => {
                let error = CommandError::Registry(failure);
                let remedy = if wait.is_zero() {
                    "check --registry, or add --wait"
                } else {
                    "check --registry, and that the registry is up"
                };
                return Err(CommandError::Usage(format!("{error}; {remedy}")));
            }
            Err(PollError::Permanent(error)) => return Err(error),
        }
        tokio::time::sleep(PAUSE.delay(retries, fastrand::f64()).min(remaining)).await;
        retries += 1;
    }
}

struct Lookup<'a> {
    schema: &'a LocalSchema,
    search: VersionSearch,
    outcome: Option<LookupOutcome>,
    is_announced: bool,
}

impl<'a> Lookup<'a> {
    fn new(schema: &'a LocalSchema) -> Lookup<'a> {
        Lookup { schema, search: VersionSearch::default(), outcome: None, is_announced: false }
    }

    fn is_found(&self) -> bool {
        matches!(self.outcome, Some(Ok(_)))
    }

    /// The message for a missing schema, the first time that it is asked for.
    fn announcement(&mut self) -> Option<String> {
        let Some(Err(missing)) = &self.outcome else { return None };
        let is_new = !std::mem::replace(&mut self.is_announced, true);
        is_new.then(|| format!("{}: {}", self.schema.file, missing.message(self.schema)))
    }
}

enum PollError {
    Outage(RegistryFailure),
    Permanent(CommandError),
}

/// Searches once for each schema that has not been found.
async fn poll(connection: &Connection, lookups: &mut [Lookup<'_>]) -> Result<(), PollError> {
    for lookup in lookups.iter_mut().filter(|lookup| !lookup.is_found()) {
        let schema = lookup.schema;
        let outcome =
            lookup.search.run(connection, schema).await.map_err(|failure| classify(failure, schema, connection))?;
        if outcome.is_err()
            && let Some(defect) = &schema.defect
        {
            return Err(PollError::Permanent(CommandError::Usage(defect.clone())));
        }
        lookup.outcome = Some(outcome);
    }
    Ok(())
}

fn classify(failure: RegistryFailure, schema: &LocalSchema, connection: &Connection) -> PollError {
    if failure.is_transient() {
        return PollError::Outage(failure);
    }
    let subject = schema.subject.as_str();
    let uses_oauth2 = connection.resource.spec.auth.as_ref().is_some_and(|auth| auth.oauth2.is_some());
    PollError::Permanent(match (failure.reason, failure.is_of_subject) {
        (Reason::RegistryUnauthorized, true) => CommandError::for_file(
            &schema.file,
            format!("the registry denied access to subject {subject:?}; give the account the right to read it"),
        ),
        (_, true) => CommandError::for_file(&schema.file, CommandError::Registry(failure)),
        (Reason::RegistryUnauthorized, false) if uses_oauth2 => CommandError::OAuth2(failure),
        (_, false) => CommandError::Registry(failure),
    })
}
