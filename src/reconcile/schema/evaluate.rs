//! Runs the engine on a schema and the subject's live versions. Reads only.
//!
//! `Reading` says whether a text is parsed as a new schema or as a stored version.

use super::reverted;
use super::shared_types::same_text_with_other_data;
use super::state::{EvaluationKey, LevelToCheck};
use super::unusable::{UnusableText, unusable_text};
use super::update::Update;
use super::{EngineAnswer, Evaluation, Explained, Observed, SchemaState, Target};
use crate::api::{Follow, Level, LevelVerdict, SchemaType, VerdictChoice};
use crate::codes::Code;
use crate::compat::advice::{self};
use crate::compat::assess::{Assessed, Assessment, Detail, Request, Versions, assess};
use crate::compat::formats::{self, Unreadable};
use crate::compat::hint::model::{Candidate, Terms};
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::{Violation, compared};
use crate::compat::model::profile::{CONFLUENT_7_9, DEFAULT_PROFILE, KARAPACE_6, Profile, TOLERANT_PROFILE};
use crate::findings::Sentence;
use crate::reconcile::Result;
use crate::reconcile::history::History;
use crate::reconcile::history::references::{NamedReference, borrowed};
use crate::registry::Stored;
use crate::schema::json::recursion::is_recursive_in_newer_draft;
use crate::schema::remote_refs::fetched_url;
use crate::schema::{Reading, Reference, Version, is_plainly_another_type, json};

/// The number of violations for which a hint is searched.
const MAX_HINTS: usize = 20;

/// Advice that applies under any registry's rules, as losses do.
const ABOUT_DATA: [Code; 7] = [
    Code::RenameWithoutAlias,
    Code::OldReadersLoseField,
    Code::FullNameChanged,
    Code::EnumGrew,
    Code::InvalidElsewhere,
    Code::FieldsShift,
    Code::MessagesShift,
];

/// Evaluates the candidate at each declared level that the registry does not enforce, stopping at the first failure,
/// and then at the registry's level.
pub async fn evaluate(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Update> {
    let enforced = observed.reported_level().unwrap_or(Level::None);
    let mut losses = Vec::new();
    for (level, declarer) in &observed.settings.levels.required {
        if !needs_own_comparison(*level, enforced) {
            continue;
        }
        let to_check = LevelToCheck { level: *level, is_operator_only: true };
        let evaluation = cached(to_check, observed, target, state).await?;
        if evaluation.answer != EngineAnswer::Compatible {
            return Ok(Update::Evaluation { evaluation, unenforced_level: Some((*level, declarer.clone())) });
        }
        losses.extend(evaluation.losses);
    }

    let mut evaluation = cached(effective_level(observed), observed, target, state).await?;
    evaluation.add_losses(losses);
    Ok(Update::Evaluation { evaluation, unenforced_level: None })
}

/// Whether a declared level rejects something that the registry's level accepts.
pub fn needs_own_comparison(declared: Level, enforced: Level) -> bool {
    !enforced.implies(declared)
}

/// Evaluates the latest version, which is the spec, against its predecessors.
pub async fn evaluate_latest(observed: &Observed, target: &Target, state: &mut SchemaState) -> Result<Update> {
    let history = match observed.latest() {
        Some(latest) if latest.version != Version::FIRST => {
            target.history(&mut state.caches.texts).await?.before(latest.version)
        }
        _ => History::default(),
    };
    state.caches.texts.forget();
    let evaluation = compare(effective_level(observed), observed, target, history).await?;
    Ok(Update::Evaluation { evaluation, unenforced_level: None })
}

fn effective_level(observed: &Observed) -> LevelToCheck {
    LevelToCheck { level: observed.judged_level().unwrap_or(Level::None), is_operator_only: false }
}

/// Evaluates the candidate at one level. The result is cached, because a rejected change is retried at every drift
/// check.
async fn cached(
    to_check: LevelToCheck,
    observed: &Observed,
    target: &Target,
    state: &mut SchemaState,
) -> Result<Evaluation> {
    let history = target.history(&mut state.caches.texts).await?;
    let key = EvaluationKey {
        candidate: observed.spec.fingerprint.clone().ok(),
        history: history.key(),
        to_check,
        policy: history.policy,
        profile: profile(target).name,
    };
    let evaluation = match state.caches.judged.take() {
        Some((cached_key, evaluation)) if cached_key == key => evaluation,
        _ => compare(to_check, observed, target, history).await?,
    };
    state.caches.judged = Some((key, evaluation.clone()));
    let is_only_check = evaluation.is_only_check && target.session.verdict != VerdictChoice::Registry;
    Ok(Evaluation { is_only_check, ..evaluation })
}

fn profile(target: &Target) -> &'static Profile {
    target.session.profile().profile
}

/// Compares the spec with `history` on a blocking thread.
async fn compare(to_check: LevelToCheck, observed: &Observed, target: &Target, history: History) -> Result<Evaluation> {
    let LevelToCheck { level, is_operator_only } = to_check;
    let reading = if observed.latest().is_some_and(|latest| latest.is_spec()) { Reading::Stored } else { Reading::New };
    let Ok(references) = target.referenced().await? else { return Ok(unknown()) };
    // The references whose text differs from the one that the latest version uses.
    let changed = history.changed_references(&references);
    let has_same_text = observed.latest().is_some_and(|latest| latest.has_same_text);
    // With `follow: Always`, such a version is what the spec asks for, and it moves the other references too.
    let is_intended = observed.inputs.declared.iter().any(|declared| declared.follow == Follow::Always);
    let is_bump = has_same_text && reading == Reading::New && !is_intended;
    let reference_advice = if is_bump { advice::reference_bump(&changed) } else { None };

    let registry_misses_change = !changed.is_empty() && target.session.quirks().ignores_referenced_changes;
    let work = ComparisonInput {
        references,
        schema_type: target.candidate.schema_type,
        text: target.candidate.text.clone(),
        reading,
        history,
        level,
        // Where the registry will not check the change, the engine needs some rules to decide by.
        profile: if registry_misses_change || is_operator_only {
            profile_or_confluent(target)
        } else {
            profile(target)
        },
        is_key: target.is_key,
    };
    let work = std::sync::Arc::new(work);
    if reading == Reading::New {
        // Kept so that the caller can show a violation in its source text.
        target.compared.get_or_init(|| work.clone());
    }

    let reverted_to = observed.provenance.accepted_earlier.and_then(|earlier| Version::new(earlier.version));
    let evaluate = move || {
        let mut evaluation = work.evaluate();
        reverted::correct_losses(
            &work.request(DEFAULT_PROFILE, &borrowed(&work.references)),
            &work.history,
            reverted_to,
            &mut evaluation,
        );
        evaluation.remote_reference = fetched_url(work.schema_type, &work.text, &borrowed(&work.references));
        evaluation
    };
    let mut evaluation = target.session.blocking(evaluate).await.unwrap_or_else(unknown);
    evaluation.advice.extend(reference_advice);
    evaluation.is_only_check = registry_misses_change;
    evaluation.name_contract_of_key(&target.contract);
    Ok(evaluation)
}

/// The first reason why `dependent` could not be registered again with other references.
pub async fn first_violation(
    target: &Target,
    dependent: Stored,
    references: Vec<NamedReference>,
    history: History,
    level: Level,
) -> Option<Sentence> {
    let Stored { schema_type, text, .. } = dependent;
    let profile = profile_or_confluent(target);
    let work = ComparisonInput {
        schema_type,
        text,
        references,
        reading: Reading::New,
        history,
        level,
        profile,
        is_key: false,
    };
    target.session.blocking(move || work.first_violation()).await.flatten()
}

/// The registry's rules, or Confluent's if the registry's are unknown for this format.
fn profile_or_confluent(target: &Target) -> &'static Profile {
    let own = profile(target);
    if own.judges(target.candidate.schema_type) { own } else { DEFAULT_PROFILE }
}

/// The candidate's parse error under the registry's rules or Confluent's. Detects a wrong `schemaType`.
pub async fn why_invalid(target: &Target) -> Result<Option<String>> {
    let schema_type = target.candidate.schema_type;
    let text = target.candidate.text.clone();
    let profiles = [profile(target), TOLERANT_PROFILE];
    // Without its references the text cannot be parsed, so no error is known.
    let Ok(references) = target.referenced().await? else { return Ok(None) };
    let parse = move || profiles.into_iter().find_map(|profile| parse_error(schema_type, &text, &references, profile));
    Ok(target.session.blocking(parse).await.flatten())
}

fn parse_error(
    schema_type: SchemaType,
    text: &str,
    references: &[NamedReference],
    profile: &Profile,
) -> Option<String> {
    let error = formats::read(schema_type, text, &borrowed(references), Reading::New, profile).err()?;
    // Report only errors for which the registry would reject the text, not limits of our parser.
    if !error.is_refusal() {
        return None;
    }
    match is_plainly_another_type(schema_type, text) {
        Some(wrong_type) => Some(wrong_type.to_string()),
        None => Some(error.to_string()),
    }
}

/// Why the candidate must not be registered, although the registry would accept it.
pub async fn why_unusable(target: &Target) -> Result<Option<UnusableText>> {
    let (schema_type, text) = (target.candidate.schema_type, target.candidate.text.clone());
    if schema_type == SchemaType::Avro {
        return Ok(None);
    }
    let names: Vec<_> = target.references.iter().map(|reference| reference.name.clone()).collect();
    let referenced = target.referenced().await?;
    let find = move || {
        // Without their texts, the references are known by name.
        let by_name = || names.iter().map(|name| Reference::by_name(name)).collect();
        let references = referenced.as_deref().map_or_else(|_| by_name(), borrowed);
        unusable_text(schema_type, &text, &references)
    };
    Ok(target.session.blocking(find).await.flatten())
}

/// The first name that the candidate uses but does not define. A URL counts as undefined if the latest version has
/// references (`refers`), or on Apicurio, which never fetches URLs.
pub async fn undefined(target: &Target, refers: bool) -> Result<Option<String>> {
    let schema_type = target.candidate.schema_type;
    let text = target.candidate.text.clone();
    let profile = profile_or_confluent(target);
    let Ok(references) = target.referenced().await? else { return Ok(None) };
    let counts_urls = refers || target.session.quirks().rejects_dangling_urls;
    let find = move || match schema_type {
        SchemaType::Json => dangling_ref(&text, &references, counts_urls),
        _ => undefined_name(schema_type, &text, &references, profile),
    };
    Ok(target.session.blocking(find).await.flatten())
}

fn dangling_ref(text: &str, references: &[NamedReference], counts_urls: bool) -> Option<String> {
    let mut unresolved = json::dangling(text).into_iter().filter(|dangling| !dangling.may_be_in(&borrowed(references)));
    let first = unresolved.find(|dangling| counts_urls || !dangling.is_url)?;
    Some(format!("\"$ref\": \"{}\" does not resolve in this schema", first.reference))
}

fn undefined_name(
    schema_type: SchemaType,
    text: &str,
    references: &[NamedReference],
    profile: &Profile,
) -> Option<String> {
    let error = formats::read(schema_type, text, &borrowed(references), Reading::New, profile).err()?;
    let is_undefined =
        matches!(error, Unreadable::Undefined(_)) && is_plainly_another_type(schema_type, text).is_none();
    if is_undefined { Some(error.to_string()) } else { None }
}

/// Karapace rejects any new property of an open object, even one without a type.
fn correct_hint_for_karapace(violation: &mut Explained) {
    if violation.rule.as_ref().is_some_and(|rule| {
        rule.ends_with("PROPERTY_ADDED_TO_OPEN_CONTENT_MODEL") || rule.ends_with("DEFAULT_ADDED_TO_OPEN_CONTENT_MODEL")
    }) {
        let hint = "Karapace accepts no new property in an open object; use an override, or start a new subject with \
                    \"additionalProperties\": false";
        violation.advise(Some(hint.into()));
    }
}

/// The owned inputs of a comparison on a blocking thread.
pub struct ComparisonInput {
    pub schema_type: SchemaType,
    pub text: std::sync::Arc<str>,
    pub references: Vec<NamedReference>,
    pub reading: Reading,
    pub history: History,
    pub level: Level,
    pub profile: &'static Profile,
    /// Whether the schema describes record keys, as opposed to values.
    pub is_key: bool,
}

impl ComparisonInput {
    /// Assesses the candidate. Where the rules are unknown or inexact, there are findings but no verdict.
    pub fn evaluate(&self) -> Evaluation {
        let mut evaluation = self.evaluate_with(self.profile);
        if !self.profile.judges(self.schema_type) {
            // Use Confluent 7.9's rules, so that no hint suggests the LENIENT policy, which that release lacks.
            let mut estimate = self.evaluate_with(&CONFLUENT_7_9);
            evaluation.violations = estimate.violations;
            if self.profile.name == KARAPACE_6.name {
                evaluation.violations.iter_mut().for_each(correct_hint_for_karapace);
            }
            evaluation.order = estimate.order;
            if self.schema_type != SchemaType::Protobuf {
                estimate.advice.retain(|advice| ABOUT_DATA.contains(&advice.code) || advice.misreads());
                (evaluation.advice, evaluation.losses) = (estimate.advice, estimate.losses);
                evaluation.questions = estimate.questions;
            }
        } else if evaluation.answer == EngineAnswer::Incompatible && self.is_rejection_inexact() {
            let rejection_to_unknown =
                |verdict| if verdict == LevelVerdict::Incompatible { LevelVerdict::Unknown } else { verdict };
            evaluation.answer = EngineAnswer::Unknown;
            evaluation.levels =
                evaluation.levels.map(|levels| Level::ALL.map(|level| rejection_to_unknown(levels.of(level))).into());
        }
        if self.schema_type == SchemaType::Avro && evaluation.answer != EngineAnswer::Incompatible {
            evaluation.advice.extend(same_text_with_other_data(&self.text, &self.references, &self.history));
        }
        if self.reading == Reading::New && !evaluation.compared.is_empty() {
            self.add_losses_of_default_rules(&mut evaluation);
        }
        evaluation
    }

    /// A registry must not let a change through whose data a check without a registry shows to be lost or unreadable.
    fn add_losses_of_default_rules(&self, evaluation: &mut Evaluation) {
        let of_default = (self.profile != DEFAULT_PROFILE).then(|| self.evaluate_with(DEFAULT_PROFILE));
        let violations = &of_default.as_ref().unwrap_or(evaluation).violations;
        let mut rejecting: Vec<_> = violations.iter().filter_map(|violation| violation.version).collect();
        rejecting.dedup();
        evaluation.add_losses(of_default.map(|of_default| of_default.losses).unwrap_or_default());
        if !rejecting.is_empty() {
            let references = borrowed(&self.references);
            let unreadable = self.request(DEFAULT_PROFILE, &references).unreadable_data(&rejecting);
            evaluation.add_losses(unreadable);
        }
    }

    /// Returns the message for an undefined name, or else for the first violation.
    fn first_violation(&self) -> Option<Sentence> {
        match formats::read(self.schema_type, &self.text, &borrowed(&self.references), self.reading, self.profile) {
            Err(Unreadable::Undefined(why)) => Some(why.into()),
            _ => self.evaluate().violations.into_iter().next().map(|violation| violation.message),
        }
    }

    /// The engine is inexact for such schemas, so it leaves a rejection to the registry.
    pub(super) fn is_rejection_inexact(&self) -> bool {
        self.schema_type == SchemaType::Json && is_recursive_in_newer_draft(&self.text)
    }

    pub(crate) fn assess_with(&self, profile: &Profile) -> Assessment {
        assess(&self.request(profile, &borrowed(&self.references)))
    }

    fn request<'a>(&'a self, profile: &'a Profile, references: &'a [Reference<'a>]) -> Request<'a> {
        Request {
            candidate: Candidate { schema_type: self.schema_type, text: &self.text, references },
            reading: self.reading,
            history: &self.history,
            terms: Terms { level: self.level, profile, policy: self.history.policy },
            is_key: self.is_key,
            detail: Detail::Violations,
            max_hints: MAX_HINTS,
        }
    }

    fn evaluate_with(&self, profile: &Profile) -> Evaluation {
        let level = self.level;
        let policy = self.history.policy;
        let live = self.history.numbers();
        let mut assessment = self.assess_with(profile);

        let causes = assessment.findings.into_iter().filter(|finding| !finding.violation.difference.is_duplicate());
        let mut violations: Vec<Explained> = causes.map(explained).collect();
        // Tell the author if the existing versions conflict with each other, so that no schema could pass.
        if level.is_transitive()
            && let Some(first) = violations.first_mut()
            && let Some(frozen) = advice::frozen(level, &self.history.parse_all(profile), profile, policy)
        {
            first.advise(frozen.remedy.clone());
            assessment.advice.insert(0, frozen);
        }
        Evaluation {
            violations,
            compared: compared(level, &live),
            advice: assessment.advice,
            losses: assessment.losses,
            questions: assessment.questions,
            levels: if live.is_empty() { None } else { Some(assessment.levels.map(level_verdict).into()) },
            answer: EngineAnswer::from(&assessment.verdict),
            order: assessment.order,
            remote_reference: None,
            is_of_candidate: self.reading == Reading::New,
            is_only_check: false,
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
        losses: Vec::new(),
        questions: Vec::new(),
        remote_reference: None,
        is_of_candidate: true,
        is_only_check: false,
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

fn explained(Assessed { violation, message, hint, fixed_text }: Assessed) -> Explained {
    let Violation { version, direction, difference } = violation;
    Explained {
        id: Some(FindingId::of_violation(&difference, direction)),
        rule: Some(difference.rule.to_string()),
        path: Some(difference.path.clone()).filter(|path| !path.is_empty()),
        version: Some(version),
        message,
        hint,
        fixed_text: fixed_text.map(|text| FindingId::of(&[&text])),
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
        let evaluation = ComparisonInput {
            profile: DEFAULT_PROFILE,
            ..work(SchemaType::Json, &[&text("string")], &text("integer"))
        }
        .evaluate();
        assert_eq!((evaluation.answer, evaluation.violations.is_empty()), (expected, false));
    }

    #[rstest]
    #[case::other_type("int64 note = 2;", true)]
    #[case::other_meaning("string password = 2;", true)]
    #[case::same_field_again("string note = 2;", false)]
    #[case::unused_number("int64 total = 3;", false)]
    fn number_of_an_earlier_version_is_reported_if_it_returns_changed(#[case] field: &str, #[case] expected: bool) {
        let text = |field| format!("syntax = \"proto3\"; message M {{ string id = 1; {field} }}");
        let advice =
            work(SchemaType::Protobuf, &[&text("string note = 2;"), &text("")], &text(field)).evaluate().advice;
        let reused = advice.iter().find(|advice| advice.code == Code::NumberReused);
        assert_eq!(reused.map(|advice| &*advice.path), expected.then_some("#/M/2"), "{advice:?}");
        assert!(reused.is_none_or(|advice| advice.message.words().contains(r#"was string "note" in version 1"#)));
    }

    fn work(schema_type: SchemaType, old: &[&str], new: &str) -> ComparisonInput {
        let stored = |(text, number): (&&str, i64)| Stored {
            subject: "orders-value".into(),
            version: Version::new(number).unwrap(),
            id: SchemaId(number),
            schema_type,
            text: (*text).into(),
            references: Vec::new(),
            properties: Default::default(),
        };
        ComparisonInput {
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
            ComparisonInput { level, ..work(SchemaType::Avro, &history.each_ref().map(String::as_str), &new) }
                .evaluate();
        assert_eq!(evaluation.order, Some(order));
        assert_eq!(
            evaluation.violations.first().and_then(|first| first.hint.as_ref()).map(|hint| hint.words()).as_deref(),
            hint
        );
    }
}
