//! Runs the engine on a schema and the subject's live versions. Reads only.

use super::report::advice::fetched_url;
use super::state::EvaluationKey;
use super::update::Update;
use super::{EngineAnswer, Evaluation, Explained, Observed, SchemaState, Target};
use crate::api::{Level, LevelVerdict, LevelVerdicts, SchemaType};
use crate::compat::advice::{self, Code};
use crate::compat::assess::{Assessed, Detail, Request, Versions, assess};
use crate::compat::formats::{self, Unreadable};
use crate::compat::hint::model::{Candidate, Terms};
use crate::compat::model::levels::{Violation, compared};
use crate::compat::model::profile::{CONFLUENT_7_9, CONFLUENT_8_3, Profile};
use crate::reconcile::Result;
use crate::reconcile::history::History;
use crate::reconcile::history::references::{Named, borrowed};
use crate::registry::Stored;
use crate::schema::json::recursion::is_recursive_in_newer_draft;
use crate::schema::{Reading, Version, is_plainly_another_type, json};

/// The number of violations for which a hint is searched.
const MAX_HINTS: usize = 20;

/// Advice that applies under any registry's rules.
const ABOUT_DATA: [Code; 5] =
    [Code::RenameWithoutAlias, Code::FullNameChanged, Code::EnumGrew, Code::InvalidElsewhere, Code::FieldsShift];

/// The level of one comparison, and whether only the operator enforces it.
type Demand = (Level, bool);

/// Evaluates the candidate at each declared level that the registry does not enforce, stopping at the first failure,
/// and then at the registry's level.
pub async fn evaluate(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Update> {
    let enforced = observed.known_level().unwrap_or(Level::None);
    let required = observed.settings.levels.required.iter().cloned();
    for (level, declarer) in required.filter(|(level, _)| needs_own_comparison(*level, enforced)) {
        let evaluation = cached((level, true), observed, target, state).await?;
        if evaluation.answer != EngineAnswer::Compatible {
            return Ok(Update::Evaluation(evaluation, Some((level, declarer))));
        }
    }
    Ok(Update::Evaluation(cached(effective(observed), observed, target, state).await?, None))
}

/// Whether a declared level rejects something that the registry's level accepts.
pub fn needs_own_comparison(declared: Level, enforced: Level) -> bool {
    !enforced.implies(declared)
}

/// Evaluates the latest version, which is the spec, against its predecessors.
pub async fn evaluate_latest(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Update> {
    let history = match observed.latest().map(|it| it.version).filter(|it| *it != Version::FIRST) {
        Some(latest) => target.history(&mut state.texts).await?.before(latest),
        None => History::default(),
    };
    state.texts.forget();
    Ok(Update::Evaluation(compare(effective(observed), observed, target, history).await?, None))
}

fn effective(observed: &Observed) -> Demand {
    (observed.judged_level().unwrap_or(Level::None), false)
}

/// Evaluates the candidate at one level. The result is cached, because a rejected change is retried at every drift
/// check.
async fn cached(demand: Demand, observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Evaluation> {
    let history = target.history(&mut state.texts).await?;
    let (candidate, profile) = (observed.spec.fingerprint.clone().ok(), profile(target).name);
    let key = EvaluationKey { candidate, history: history.key(), demand, policy: history.policy, profile };
    let evaluation = match state.judged.take().filter(|(known, _)| *known == key) {
        Some((_, known)) => known,
        None => compare(demand, observed, target, history).await?,
    };
    Ok(state.judged.insert((key, evaluation)).1.clone())
}

fn profile(target: &Target) -> &'static Profile {
    target.session.profile().profile
}

async fn compare(demand: Demand, observed: &Observed, target: &Target, history: History) -> Result<Evaluation> {
    let (level, is_required) = demand;
    let reading = if observed.latest().is_some_and(|it| it.is_spec()) { Reading::Stored } else { Reading::New };
    let Ok(references) = target.referenced().await? else { return Ok(unknown()) };
    let changed = history.changed_references(&references);
    let has_same_text = observed.latest().is_some_and(|latest| latest.has_same_text);
    let bump = advice::reference_bump(&changed).filter(|_| has_same_text && reading == Reading::New);
    let is_unchecked = !changed.is_empty() && target.session.quirks().ignores_referenced_changes;
    let work = Work {
        references,
        schema_type: target.candidate.schema_type,
        text: target.candidate.text.clone(),
        reading,
        history,
        level,
        profile: if is_unchecked || is_required { profile_or_confluent(target) } else { profile(target) },
        is_key: target.is_key,
    };
    let work = std::sync::Arc::new(work);
    if reading == Reading::New {
        let _ = target.compared.set(work.clone());
    }
    let evaluate = move || Evaluation {
        remote_reference: fetched_url(work.schema_type, &work.text, &borrowed(&work.references)),
        ..work.evaluate()
    };
    let mut evaluation = target.session.blocking(evaluate).await.unwrap_or_else(unknown);
    evaluation.advice.extend(bump);
    Ok(evaluation)
}

/// The first reason why `dependent` could not be registered again with other references.
pub async fn first_violation(
    target: &Target,
    dependent: Stored,
    references: Vec<Named>,
    history: History,
    level: Level,
) -> Option<String> {
    let (Stored { schema_type, text, .. }, profile) = (dependent, profile_or_confluent(target));
    let work = Work { schema_type, text, references, reading: Reading::New, history, level, profile, is_key: false };
    let first = move || match formats::read(schema_type, &work.text, &borrowed(&work.references), Reading::New, profile)
    {
        Err(Unreadable::Undefined(why)) => Some(why),
        _ => work.evaluate().violations.into_iter().next().map(|violation| violation.message),
    };
    target.session.blocking(first).await.flatten()
}

/// The registry's rules, or Confluent's if the registry's are unknown for this format.
fn profile_or_confluent(target: &Target) -> &'static Profile {
    Some(profile(target)).filter(|own| own.judges(target.candidate.schema_type)).unwrap_or(&CONFLUENT_8_3)
}

/// The candidate's parse error under the registry's rules or Confluent's. Detects a wrong `schemaType`.
pub async fn why_invalid(target: &Target) -> Option<String> {
    let (schema_type, text, own) = (target.candidate.schema_type, target.candidate.text.clone(), profile(target));
    let references = target.referenced().await.ok()?.ok()?;
    let read = move || {
        [own, &CONFLUENT_8_3].into_iter().find_map(|profile| {
            let error = formats::read(schema_type, &text, &borrowed(&references), Reading::New, profile).err()?;
            let of_another_type = || is_plainly_another_type(schema_type, &text).map(|error| error.to_string());
            error.is_refusal().then(|| of_another_type().unwrap_or_else(|| error.to_string()))
        })
    };
    target.session.blocking(read).await.flatten()
}

/// The first name that the candidate uses but does not define. A URL counts as undefined if the latest version has
/// references (`refers`), or on Apicurio, which never fetches URLs.
pub async fn undefined(target: &Target, refers: bool) -> Result<Option<String>> {
    let (schema_type, text) = (target.candidate.schema_type, target.candidate.text.clone());
    let profile = profile_or_confluent(target);
    let Ok(references) = target.referenced().await? else { return Ok(None) };
    let counts_urls = refers || target.session.quirks().rejects_dangling_urls;
    let read = move || {
        if schema_type == SchemaType::Json {
            let mut dangling = json::dangling(&text).into_iter().filter(|one| !one.may_be_in(&borrowed(&references)));
            let first = dangling.find(|one| counts_urls || !one.is_url)?;
            return Some(format!("\"$ref\": \"{}\" does not resolve in this schema", first.reference));
        }
        let error = formats::read(schema_type, &text, &borrowed(&references), Reading::New, profile).err()?;
        let is_undefined =
            matches!(error, Unreadable::Undefined(_)) && is_plainly_another_type(schema_type, &text).is_none();
        is_undefined.then(|| error.to_string())
    };
    Ok(target.session.blocking(read).await.flatten())
}

/// The owned inputs of a comparison on a blocking thread.
pub struct Work {
    pub schema_type: SchemaType,
    pub text: std::sync::Arc<str>,
    pub references: Vec<Named>,
    pub reading: Reading,
    pub history: History,
    pub level: Level,
    pub profile: &'static Profile,
    pub is_key: bool,
}

impl Work {
    /// Assesses the candidate. Where the rules are unknown or inexact, there are findings but no verdict.
    pub fn evaluate(&self) -> Evaluation {
        let mut evaluation = self.evaluate_with(self.profile);
        if !self.profile.judges(self.schema_type) {
            // Use Confluent 7.9's rules, so that no hint suggests the LENIENT policy, which that release lacks.
            let mut estimate = self.evaluate_with(&CONFLUENT_7_9);
            (evaluation.violations, evaluation.order) = (estimate.violations, estimate.order);
            if self.schema_type != SchemaType::Protobuf {
                estimate.advice.retain(|advice| ABOUT_DATA.contains(&advice.code));
                evaluation.advice = estimate.advice;
            }
        } else if evaluation.answer == EngineAnswer::Incompatible
            && self.schema_type == SchemaType::Json
            && is_recursive_in_newer_draft(&self.text)
        {
            let unless_rejected =
                |verdict| if verdict == LevelVerdict::Incompatible { LevelVerdict::Unknown } else { verdict };
            evaluation.answer = EngineAnswer::Unknown;
            evaluation.levels =
                evaluation.levels.map(|levels| Level::ALL.map(|level| unless_rejected(levels.of(level))).into());
        }
        evaluation
    }

    fn evaluate_with(&self, profile: &Profile) -> Evaluation {
        let (level, policy, live) = (self.level, self.history.policy, self.history.numbers());
        let mut assessment = assess(&Request {
            candidate: Candidate {
                schema_type: self.schema_type,
                text: &self.text,
                references: &borrowed(&self.references),
            },
            reading: self.reading,
            history: &self.history,
            terms: Terms { level, profile, policy },
            is_key: self.is_key,
            detail: Detail::Violations,
            max_hints: MAX_HINTS,
        });
        let causes = assessment.findings.into_iter().filter(|one| !one.violation.difference.is_duplicate());
        let mut violations: Vec<Explained> = causes.map(explained).collect();
        // Tell the author if the existing versions conflict with each other, so that no schema could pass.
        if let Some(first) = violations.first_mut().filter(|_| level.is_transitive())
            && let Some(frozen) = advice::frozen(level, &self.history.parse_all(profile), profile, policy)
        {
            first.hint = frozen.remedy.clone();
            assessment.advice.insert(0, frozen);
        }
        Evaluation {
            violations,
            compared: compared(level, &live),
            advice: assessment.advice,
            levels: (!live.is_empty()).then(|| LevelVerdicts::from(assessment.levels.map(level_verdict))),
            answer: EngineAnswer::from(&assessment.verdict),
            order: assessment.order,
            remote_reference: None,
            is_of_candidate: self.reading == Reading::New,
        }
    }
}

/// The result when the engine cannot run. The registry then decides.
fn unknown() -> Evaluation {
    Evaluation {
        answer: EngineAnswer::Unknown,
        violations: Vec::new(),
        levels: None,
        order: None,
        compared: Vec::new(),
        advice: Vec::new(),
        remote_reference: None,
        is_of_candidate: true,
    }
}

fn level_verdict(answer: EngineAnswer) -> LevelVerdict {
    match answer {
        EngineAnswer::Compatible => LevelVerdict::Compatible,
        EngineAnswer::Incompatible => LevelVerdict::Incompatible,
        EngineAnswer::RegistryError => LevelVerdict::RegistryError,
        EngineAnswer::Unknown => LevelVerdict::Unknown,
    }
}

fn explained(Assessed { violation, message, hint }: Assessed) -> Explained {
    let Violation { version, difference, .. } = violation;
    Explained {
        rule: Some(difference.rule.to_string()),
        path: Some(difference.path.clone()).filter(|path| !path.is_empty()),
        version: Some(version),
        message,
        hint,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::compat::model::direction::UpgradeOrder;
    use crate::compat::model::profile::APICURIO_3;
    use crate::schema::SchemaId;

    #[rstest]
    #[case::recursive("draft/2020-12", "#", EngineAnswer::Unknown)]
    #[case::not_recursive("draft/2020-12", "#/properties/id", EngineAnswer::Incompatible)]
    #[case::older_draft("draft-07", "#", EngineAnswer::Incompatible)]
    fn the_registry_decides_where_the_engine_is_inexact(
        #[case] draft: &str,
        #[case] to: &str,
        #[case] expected: EngineAnswer,
    ) {
        let text = |kind| {
            let properties = serde_json::json!({"id": {"type": kind}, "next": {"$ref": to}});
            serde_json::json!({"$schema": format!("https://json-schema.org/{draft}/schema"), "properties": properties})
                .to_string()
        };
        let evaluation =
            Work { profile: &CONFLUENT_8_3, ..work(SchemaType::Json, &[&text("string")], &text("integer")) }.evaluate();
        assert_eq!((evaluation.answer, evaluation.violations.is_empty()), (expected, false));
    }

    fn work(schema_type: SchemaType, old: &[&str], new: &str) -> Work {
        let stored = |(text, number): (&&str, i64)| Stored {
            subject: "orders-value".into(),
            version: Version::new(number).unwrap(),
            id: SchemaId(number),
            schema_type,
            text: (*text).into(),
            references: Vec::new(),
            properties: Default::default(),
        };
        Work {
            schema_type,
            text: new.into(),
            references: Vec::new(),
            reading: Reading::New,
            history: History::of(old.iter().zip(1..).map(stored)),
            level: Level::Backward,
            profile: &APICURIO_3,
            is_key: false,
        }
    }

    /// Apicurio's rules for Protobuf are not known.
    #[rstest]
    #[case::removed("int32 id = 1;", &[Code::NumberNotReserved])]
    #[case::retyped("string id = 1; string note = 2;", &[Code::ValuesMayNotFit])]
    #[case::reused("string total = 1; string note = 2;", &[Code::NumberReused])]
    #[case::moved_into_a_oneof("oneof which { int32 id = 1; string note = 2; }", &[Code::ValuesMayNotFit])]
    fn protobuf_advice_is_given_even_if_the_registry_rules_are_unknown(#[case] new: &str, #[case] expected: &[Code]) {
        let message = |fields: &str| format!("syntax = \"proto3\"; message Order {{ {fields} }}");
        let (old, new) = (message("int32 id = 1; string note = 2;"), message(new));
        let evaluation = work(SchemaType::Protobuf, &[&old], &new).evaluate();
        assert_eq!(evaluation.answer, EngineAnswer::Unknown);
        assert!(evaluation.order.is_some());
        let codes: Vec<Code> = evaluation.advice.iter().map(|advice| advice.code).collect();
        assert_eq!(codes, expected, "{:#?}", evaluation.advice);
    }
    /// Field `b` is an int in version 1, absent from version 2 and a string in version 3.
    #[rstest]
    #[case::latest_only(Level::Backward, UpgradeOrder::AnyOrder, None)]
    #[case::all(
        Level::BackwardTransitive,
        UpgradeOrder::Coordinated,
        Some("version 3 already has this violation; fix it too, or set BACKWARD for the subject")
    )]
    fn hint_names_an_existing_version_that_has_the_same_violation(
        #[case] level: Level,
        #[case] order: UpgradeOrder,
        #[case] hint: Option<&str>,
    ) {
        let record = |fields: &str| {
            format!(r#"{{"type": "record", "name": "R", "fields": [{{"name": "a", "type": "int"}}{fields}]}}"#)
        };
        let text = r#", {"name": "b", "type": "string", "default": "x"}"#;
        let history = [record(r#", {"name": "b", "type": "int"}"#), record(""), record(text)];
        let new = record(&format!(r#"{text}, {{"name": "c", "type": "int", "default": 0}}"#));
        let evaluation =
            Work { level, ..work(SchemaType::Avro, &history.each_ref().map(String::as_str), &new) }.evaluate();
        assert_eq!(evaluation.order, Some(order));
        assert_eq!(evaluation.violations.first().and_then(|first| first.hint.as_deref()), hint);
    }
}
