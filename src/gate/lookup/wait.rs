//! Polls the registry until it has every schema, or the time is up.

use std::time::Duration;

use tokio::time::Instant;

use crate::api::Reason;
use crate::backoff::Backoff;
use crate::gate::matching::local::LocalSchema;
use crate::gate::matching::outcome::LookupOutcome;
use crate::gate::matching::search::VersionSearch;
use crate::reconcile::{Connection, RegistryFailure};
use crate::repository::error::CommandError;

/// The longest pause delays the start of a pod, so it is short.
const PAUSE: Backoff = Backoff { first: Duration::from_millis(250), longest: Duration::from_secs(3), jitter: 0.3 };

#[derive(Clone, Copy)]
pub struct Limits {
    pub wait: Duration,
    /// After this long without any answer, the schemas count as registered.
    pub allowed_outage: Option<Duration>,
}

impl Limits {
    /// The longest wait, if there is a limit, and when it began.
    fn in_force(self, start: Instant, silent_since: Option<Instant>, has_missing: bool) -> (Option<Duration>, Instant) {
        match (self.allowed_outage, silent_since) {
            // An exit would restart the container, and the next outage would then let a rejected build through.
            (Some(_), _) if has_missing => (None, start),
            (Some(allowed), Some(since)) => (Some(allowed), since),
            _ => (Some(self.wait), start),
        }
    }
}

pub enum Conclusion {
    /// The outcome of each schema.
    Answered(Vec<LookupOutcome>),
    /// The last error of an outage that has lasted for the allowed time.
    AllowedOutage(CommandError),
}

/// `announce` is called once for each missing schema and for an outage, with the longest wait if there is a limit.
pub async fn look_up_all(
    connection: &Connection,
    schemas: &[LocalSchema],
    limits: Limits,
    announce: impl Fn(Option<Duration>, &str),
) -> Result<Conclusion, CommandError> {
    let start = Instant::now();
    let mut lookups: Vec<_> = schemas.iter().map(Lookup::new).collect();
    let mut is_error_announced = false;
    let mut retries = 0;
    loop {
        let result = poll(connection, &mut lookups).await;
        let silent_since = connection.silent_since().filter(|_| matches!(result, Err(PollError::Outage(_))));
        let (limit, since) = limits.in_force(start, silent_since, lookups.iter().any(Lookup::is_missing));
        let remaining = limit.map_or(Duration::MAX, |limit| limit.saturating_sub(since.elapsed()));

        match result {
            Ok(()) => {
                if remaining.is_zero() || lookups.iter().all(Lookup::is_found) {
                    return Ok(Conclusion::Answered(lookups.into_iter().filter_map(|lookup| lookup.outcome).collect()));
                }
                lookups.iter_mut().filter_map(Lookup::announcement).for_each(|line| announce(limit, &line));
            }
            Err(PollError::Permanent(error)) if limit.is_some() => return Err(error),
            Err(PollError::Outage(error)) if remaining.is_zero() => {
                return conclude_outage(error, limits, silent_since.is_some());
            }
            Err(PollError::Outage(error) | PollError::Permanent(error)) => {
                if !std::mem::replace(&mut is_error_announced, true) {
                    announce(limit, &error.to_string());
                }
            }
        }
        tokio::time::sleep(PAUSE.delay(retries, fastrand::f64()).min(remaining)).await;
        retries += 1;
    }
}

fn conclude_outage(error: CommandError, limits: Limits, is_silent: bool) -> Result<Conclusion, CommandError> {
    if is_silent && limits.allowed_outage.is_some() {
        return Ok(Conclusion::AllowedOutage(error));
    }
    // The message of an unknown answer has its own advice.
    if matches!(&error, CommandError::Registry(failure) if failure.reason == Reason::RegistryError) {
        return Err(error);
    }
    let remedy = if limits.wait.is_zero() {
        "check --registry, or add --wait"
    } else {
        "check --registry, and that the registry is up"
    };
    Err(CommandError::Usage(format!("{error}; {remedy}")))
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
async fn poll(connection: &Connection, lookups: &mut [Lookup<'_>]) -> Result<(), PollError> {
    for lookup in lookups.iter_mut().filter(|lookup| !lookup.is_found()) {
        let schema = lookup.schema;
        let outcome =
            lookup.search.run(connection, schema).await.map_err(|failure| classify(failure, schema, connection))?;
        lookup.outcome = Some(outcome);
        if lookup.is_missing()
            && let Some(defect) = &schema.defect
        {
            return Err(PollError::Permanent(CommandError::Usage(defect.clone())));
        }
    }
    Ok(())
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

#[cfg(test)]
mod tests {
    use super::*;

    /// All times are seconds since the start.
    #[rstest::rstest]
    #[case::outage_is_not_allowed(None, Some(5), false, Some(600))]
    #[case::registry_answers(Some(60), None, false, Some(600))]
    #[case::outage_counts_from_the_last_answer(Some(60), Some(5), false, Some(65))]
    #[case::outage_after_a_missing_schema(Some(60), Some(5), true, None)]
    #[case::missing_schema(None, None, true, Some(600))]
    fn wait_ends_at_the_limit_in_force(
        #[case] allowed_outage: Option<u64>,
        #[case] silent_since: Option<u64>,
        #[case] has_missing: bool,
        #[case] end: Option<u64>,
    ) {
        let start = Instant::now();
        let at = |seconds| start + Duration::from_secs(seconds);
        let limits = Limits { wait: Duration::from_secs(600), allowed_outage: allowed_outage.map(Duration::from_secs) };

        let (limit, since) = limits.in_force(start, silent_since.map(at), has_missing);

        assert_eq!(limit.map(|limit| since + limit), end.map(at));
    }
}
