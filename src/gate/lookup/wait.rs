//! Polls the registry until it has every schema, or the time is up.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use crate::api::Reason;
use crate::backoff::Backoff;
use crate::gate::matching::local::LocalSchema;
use crate::gate::matching::outcome::LookupOutcome;
use crate::gate::matching::search::VersionSearch;
use crate::gate::matching::search::as_latest;
use crate::reconcile::{Connection, RegistryFailure};
use crate::registry::answers::Answers;
use crate::repository::error::CommandError;

/// The longest pause delays the start of a pod, so it is short.
const PAUSE: Backoff = Backoff { first: Duration::from_millis(250), longest: Duration::from_secs(3), jitter: 0.3 };

/// Returns the outcome of each schema. `announce` is called once for each missing schema, and for an outage.
pub async fn look_up_all(
    connection: &Connection,
    schemas: &[LocalSchema],
    wait: Duration,
    announce: impl Fn(&str),
) -> Result<Vec<LookupOutcome>, CommandError> {
    let start = Instant::now();
    let mut lookups: Vec<_> = schemas.iter().map(Lookup::new).collect();
    let mut is_error_announced = false;
    let mut retries = 0;
    loop {
        let result = poll(connection, &mut lookups, /* may_list */ retries == 0).await;
        let remaining = wait.saturating_sub(start.elapsed());

        match result {
            Ok(()) => {
                if remaining.is_zero() || lookups.iter().all(Lookup::is_found) {
                    return Ok(lookups.into_iter().filter_map(|lookup| lookup.outcome).collect());
                }
                lookups.iter_mut().filter_map(Lookup::announcement).for_each(|line| announce(&line));
            }
            Err(PollError::Permanent(error)) => return Err(error),
            Err(PollError::Outage(error)) if remaining.is_zero() => return Err(with_remedy(error, wait)),
            Err(PollError::Outage(error)) => {
                if !std::mem::replace(&mut is_error_announced, true) {
                    announce(&error.to_string());
                }
            }
        }
        tokio::time::sleep(PAUSE.delay(retries, fastrand::f64()).min(remaining)).await;
        retries += 1;
    }
}

fn with_remedy(error: CommandError, wait: Duration) -> CommandError {
    // The message of an unknown answer has its own advice.
    if matches!(&error, CommandError::Registry(failure) if failure.reason == Reason::RegistryError) {
        return error;
    }
    let remedy = if wait.is_zero() {
        "check --registry, or add --wait"
    } else {
        "check --registry, and that the registry is up"
    };
    CommandError::Usage(format!("{error}; {remedy}"))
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

    fn is_missing(&self) -> bool {
        matches!(self.outcome, Some(Err(_)))
    }

    /// The message for a missing schema, the first time that it is asked for.
    fn announcement(&mut self) -> Option<String> {
        let missing = self.outcome.as_ref()?.as_ref().err()?;
        let is_new = !std::mem::replace(&mut self.is_announced, true);
        is_new.then(|| format!("{}: {}", self.schema.file, missing.message(self.schema)))
    }
}

enum PollError {
    Outage(CommandError),
    Permanent(CommandError),
}

/// Searches once for each schema that has not been found.
async fn poll(connection: &Connection, lookups: &mut [Lookup<'_>], may_list: bool) -> Result<(), PollError> {
    for position in 0..lookups.len() {
        // The first search has shown that the credentials work, and which product answers.
        if position == 1 && may_list {
            find_in_listing(connection, &mut lookups[1..]).await;
        }
        let lookup = &mut lookups[position];
        if lookup.is_found() {
            continue;
        }
        let schema = lookup.schema;
        let outcome =
            lookup.search.run(connection, schema).await.map_err(|failure| classify(failure, schema, connection))?;
        lookup.outcome = Some(outcome);
        if lookup.is_missing()
            && let Some(defect) = &schema.defect
        {
            return Err(PollError::Permanent(CommandError::Stopped(defect.clone())));
        }
    }
    Ok(())
}

/// Finds the schemas that are the latest version of their subject, if they are many. The search reports any error.
async fn find_in_listing(connection: &Connection, lookups: &mut [Lookup<'_>]) {
    let answers = Arc::<Answers>::default();
    connection.share_answers(answers.clone());
    connection.prefetch(&Vec::from_iter(lookups.iter().map(|lookup| lookup.schema.subject.clone()))).await;
    for lookup in lookups.iter_mut().filter(|lookup| connection.is_listed(&lookup.schema.subject)) {
        lookup.outcome = as_latest(connection, lookup.schema).await.ok().flatten().map(Ok);
    }
    // Later polls need new answers, and an init container has little memory.
    answers.clear();
    answers.close();
}

fn classify(failure: RegistryFailure, schema: &LocalSchema, connection: &Connection) -> PollError {
    if failure.is_transient() {
        return PollError::Outage(CommandError::Registry(failure));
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
