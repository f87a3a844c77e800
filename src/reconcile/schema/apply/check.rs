//! Asks the registry's compatibility endpoint, and explains its rejections. Reads only.

use serde_json::json;
use tokio::time::Instant;

use super::Application;
use crate::api::{Level, Reason, SchemaType};
use crate::reconcile::schema::target::RESERVED;
use crate::reconcile::schema::{Answer, Change, EngineAnswer, Observed, Target, Update, evaluate};
use crate::reconcile::{Result, one_line};
use crate::registry::contract::Contract;
use crate::registry::settings::Settings;
use crate::registry::{Candidate, Check, Comparison, Rejection, Submission};
use crate::schema::Version;

impl Application<'_, '_> {
    /// Asks whether the registry would accept the candidate, without registering it.
    pub(super) async fn check(&mut self, change: Change, updates: &mut Vec<Update>) -> Result<()> {
        let Self { observed, target, .. } = *self;
        let reading = match observed.reading() {
            Some(reading) if change != Change::First => reading,
            // Registries cannot check a first version, so only its text is validated.
            _ => {
                let answer = match evaluate::why_invalid(target).await? {
                    Some(message) => Answer::Invalid { message },
                    None => Answer::WouldTake,
                };
                updates.push(self.answered(answer));
                return Ok(());
            }
        };

        if cannot_compare_without_references(observed, target) {
            let message = "it reads the earlier version with the new one's references, so it cannot compare a text that has \
                           none; keep the references, or set NONE for this one change and a level that is not transitive \
                           afterwards";
            updates.push(self.answered(Answer::Refused { message: message.to_owned() }));
            return Ok(());
        }

        // Unlike register, Confluent's check does not inherit metadata, so it would compare with the wrong
        // compatibility group and miss reserved fields.
        let settings = match target.effective_settings().await {
            // An account may have the right to check schemas without the right to read settings.
            Err(failure) if failure.reason == Reason::RegistryUnauthorized => Settings::new(),
            result => result?,
        };
        let check = if !reading.can_check || Comparison::of(&settings).group.is_some() {
            updates.push(Update::NoCheck);
            // The engine's verdict stands in for the registry's, and its violations will supply the message.
            let unexplained = Check::Incompatible(Rejection::default());
            if observed.engine_refuses() { unexplained } else { Check::Unavailable }
        } else {
            match send_check(observed, target, reading.level.level, &settings).await {
                // The planner then asks again, and the engine answers.
                Err(failure) if failure.is_denial() => {
                    updates.push(Update::CheckDenied);
                    return Ok(());
                }
                result => result?,
            }
        };

        let answer = match check {
            // Without that endpoint, the register call decides.
            Check::Compatible | Check::Unavailable => Answer::WouldTake,
            Check::Incompatible(refusal) => {
                Answer::Incompatible { refusal, compared: compared(observed, target).await }
            }
            Check::Invalid { message } => invalid(message, target).await,
            // An error instead of a verdict. It is counted, and retried with backoff.
            Check::CandidateFailed { message } => {
                self.state.timers.fail(observed, explain_failure(message, target), Instant::now());
                return Ok(());
            }
        };
        updates.push(self.answered(answer));
        Ok(())
    }

    /// Records a verdict, which resets the candidate's failure count. If the engine disagrees, the cached global level
    /// may be stale.
    pub(super) fn answered(&mut self, answer: Answer) -> Update {
        self.state.timers.failures.forget();
        let engine = self.observed.judged_like_registry().map(|evaluation| evaluation.answer);
        let disagrees = matches!(
            (&answer, engine),
            (Answer::Incompatible { .. }, Some(EngineAnswer::Compatible))
                | (Answer::WouldTake, Some(EngineAnswer::Incompatible))
        );
        if disagrees && self.observed.reading().is_some_and(|reading| reading.level.is_inherited()) {
            self.target.session.connection.global_stale.notify_one();
        }
        Update::Answer(answer)
    }
}

/// Whether the registry will fail on an Avro schema whose shared types are now inlined.
fn cannot_compare_without_references(observed: &Observed, target: &Target) -> bool {
    target.session.quirks().ignores_referenced_changes
        && target.candidate.schema_type == SchemaType::Avro
        && target.references.is_empty()
        && observed.latest().is_some_and(|latest| latest.refers && !latest.has_same_text)
        && observed.known_level().is_some_and(|level| level != Level::None)
        && !observed.is_overridden()
}

/// Calls the compatibility endpoint, with the reserved field names that the next version would have.
async fn send_check(observed: &Observed, target: &Target, level: Level, settings: &Settings) -> Result<Check> {
    let mut contract = Contract::new();
    if settings.contains_key("validateFields")
        && let Some(names) = target.reserved_fields(observed, &target.planned).await?
        && !names.is_empty()
    {
        contract.insert("metadata".to_owned(), json!({"properties": {RESERVED: names}}));
    }

    let connection = &target.session.connection;
    let submission = Submission { contract: Some(&contract), ..target.submission() };
    let result = connection.check(&target.subject, submission, level).await;
    target.timed_out.record(&result);
    result.map_err(|error| connection.describe(&error))
}

/// The answer for an invalid schema. Starts with our parser's error, because the registry's is often unclear.
pub async fn invalid(message: String, target: &Target) -> Answer {
    // If a reference cannot be read, the registry's own message has to do.
    let message = match evaluate::why_invalid(target).await.unwrap_or(None) {
        None if is_unfollowed_reference(&message, target) => {
            let product = target.session.server.implementation;
            let message = format!(
                "{product} cannot compare JSON Schemas if either has a $ref to another subject ({message}); check the \
                 change with schema-registrar compare, inline the referenced schemas, register it under the level NONE, \
                 and then restore the level"
            );
            return Answer::Refused { message };
        }
        Some(ours) => format!("{}; registry message: {message}", one_line(&ours, 400)),
        None if is_unrecognised(target) => {
            format!("it detects JSON Schema by \"$schema\", so add that keyword; registry message: {message}")
        }
        None => message,
    };
    Answer::Invalid { message }
}

/// Adds a known cause to the registry's error message.
pub fn explain_failure(message: String, target: &Target) -> String {
    let Candidate { schema_type, text, .. } = &target.candidate;
    if *schema_type == SchemaType::Protobuf
        && target.session.quirks().needs_ascii_in_protobuf
        && let Some((index, _)) = text.lines().enumerate().find(|(_, line)| !line.is_ascii())
    {
        return format!("it takes only ASCII in Protobuf, even in a comment, so edit line {}", index + 1);
    }
    if target.has_unsupported_draft() {
        return format!("it compares JSON Schema only up to draft 7; registry message: {message}");
    }
    message
}

/// Whether the registry's checker failed on a `$ref` to another subject.
fn is_unfollowed_reference(message: &str, target: &Target) -> bool {
    target.session.quirks().unfollowed_reference_error.is_some_and(|error| message.contains(error))
}

/// Whether the registry fails to detect the format.
fn is_unrecognised(target: &Target) -> bool {
    let Candidate { schema_type, text, .. } = &target.candidate;
    let guesses_format = target.session.quirks().guesses_schema_type;
    guesses_format && *schema_type == SchemaType::Json && !text.contains("\"$schema\"")
}

/// Builds the answer for an incompatible schema. If the rejection has no details, gets them from a verbose check.
pub async fn incompatible(mut rejection: Rejection, observed: &Observed, target: &Target) -> Answer {
    let connection = &target.session.connection;
    let level = observed.reading().map(|reading| reading.level.level);
    if rejection.violations.is_empty()
        && !connection.quirks().check_gives_no_reasons
        && let Some(level) = level
        && let Ok(Check::Incompatible(explained)) = connection.check(&target.subject, target.submission(), level).await
        && !explained.violations.is_empty()
    {
        rejection.violations = explained.violations;
    }
    Answer::Incompatible { refusal: rejection, compared: compared(observed, target).await }
}

/// The versions that the level compares with.
async fn compared(observed: &Observed, target: &Target) -> Vec<Version> {
    if let Some(evaluation) = observed.judged_like_registry().filter(|evaluation| !evaluation.compared.is_empty()) {
        return evaluation.compared.clone();
    }
    let Some(reading) = observed.reading() else { return Vec::new() };
    let latest = || reading.latest.iter().map(|latest| latest.version).collect();
    if !reading.level.level.is_transitive() {
        return latest();
    }
    // The list is only shown to the user, so a failed read is not an error.
    target.versions().await.unwrap_or_else(|_| latest())
}
