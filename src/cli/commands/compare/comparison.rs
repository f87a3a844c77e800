//! Assesses two schemas and locates the findings in their files. No IO.

use crate::api::{Level, SchemaType};
use crate::compat::advice::{self, Advice, Loss, Reply};
use crate::compat::assess::{Assessed, Assessment, Detail, Request, Versions, assess};
use crate::compat::explain::locate::{Located, Side, locate_all};
use crate::compat::formats::{self, Unreadable};
use crate::compat::hint;
use crate::compat::hint::model::Candidate;
use crate::compat::model::direction::{Direction, UpgradeOrder};
use crate::compat::model::finding::Finding;
use crate::compat::model::levels::{Verdict, Violation};
use crate::compat::model::profile::{Policy, Profile};
use crate::compat::verdicts::{Answer, Past};
use crate::findings::render;
use crate::repository::formats::pinpoint::{self, Location};
use crate::repository::formats::source::LoadedSchema;
use crate::schema::{CanonicalForm, Reading, Reference, TextError, Version, is_plainly_another_type};

/// The name of the older schema in messages.
pub const OLD_SCHEMA_NAME: &str = "the old schema";

/// The older schema is compared as the only version of a subject.
const ONLY_VERSION: Version = Version::FIRST;

/// The limit on hints. Equals the number of differences that are shown.
const MAX_HINTS: usize = 50;

/// The limit on text searched for source locations. Further findings have only a path.
const MAX_SEARCHED_BYTES: usize = 256 << 20;

#[derive(Clone, Copy, Debug)]
pub struct ComparisonOptions<'a> {
    pub level: Level,
    pub profile: &'static Profile,
    pub policy: Policy,
    /// Whether these are key schemas.
    pub is_key: bool,
    /// Other registries whose verdicts to compare.
    pub also: &'a [&'static Profile],
}

#[derive(Debug)]
pub struct CompareResult {
    /// The verdict under the requested level.
    pub verdict: Answer,
    /// Whether the new schema reads the old one's data.
    pub backward: Answer,
    /// Whether the old schema reads the new one's data.
    pub forward: Answer,
    /// The verdict under each level, in the order of [`Level::ALL`].
    pub levels: [Answer; 7],
    /// The rollout order, if both directions could be compared.
    pub order: Option<UpgradeOrder>,
    /// The findings, deduplicated. BACKWARD comes first, in the registry's order.
    pub differences: Vec<ExplainedFinding>,
    /// The losses of a change that the level accepts, unless its manifest acknowledges them.
    pub losses: Vec<(Loss, Option<Location>)>,
    pub advice: Vec<(Advice, Option<Location>)>,
    /// Why a direction could not be compared.
    pub reason: Option<String>,
    pub counterexamples: Vec<String>,
}

/// A finding with its message, hint and location.
#[derive(Debug)]
pub struct ExplainedFinding {
    pub direction: Direction,
    pub difference: Finding,
    pub message: String,
    pub hint: Option<String>,
    /// The hint as lines of a diff, if it is short.
    pub fix: Vec<String>,
    pub place: Option<Located>,
    /// Its location in a referenced file, if it is in neither schema.
    pub in_reference: Option<Location>,
}

/// A schema that does not parse.
#[derive(Debug, thiserror::Error)]
#[error("{file}: {error}{hint}")]
pub struct ParseFailure {
    file: String,
    error: Unreadable,
    hint: String,
}

/// Suggests `--type` or `--reference` for a parse error.
fn parse_error_hint(source: &LoadedSchema, error: &Unreadable) -> String {
    match (is_plainly_another_type(source.schema_type, &source.text), error) {
        (Some(TextError::OfAnotherType(other)), _) => format!("; if it is {other}, add --type {other}"),
        (_, Unreadable::Undefined(_) | Unreadable::Elsewhere(_)) => {
            let flags: Vec<_> = missing_imports(source).iter().map(|name| format!("--reference {name}=FILE")).collect();
            format!(
                "; if another file defines it, add {}",
                if flags.is_empty() { "--reference NAME=FILE".to_owned() } else { flags.join(" ") }
            )
        }
        _ => String::new(),
    }
}

/// The Protobuf imports that were not supplied and that registries do not have built in.
fn missing_imports(source: &LoadedSchema) -> Vec<String> {
    let references = source.references();
    let texts = references
        .iter()
        .map(|reference| reference.text)
        .chain([&*source.text])
        .filter(|_| source.schema_type == SchemaType::Protobuf);
    let mut imports: Vec<String> = Vec::new();
    for schema in texts.flat_map(crate::schema::protobuf::outline) {
        imports.extend(schema.main().imports.iter().map(|import| import.path.to_string()));
    }
    let is_built_in =
        |path: &str| ["google/protobuf/", "google/type/", "confluent/"].iter().any(|prefix| path.starts_with(prefix));
    imports.retain(|path| !is_built_in(path) && references.iter().all(|reference| reference.name != path));
    imports
}

/// Compares two schemas.
pub fn compare_schemas(
    old: &LoadedSchema,
    new: &LoadedSchema,
    terms: &ComparisonOptions<'_>,
) -> Result<CompareResult, ParseFailure> {
    let is_same_text = old.schema_type == new.schema_type && is_same_schema(new.schema_type, &old.text, &new.text);
    let referred = changed_references(old, new);
    // Skip the advice on keys if the schema is unchanged, because it then keeps its id.
    let is_key = terms.is_key && !(is_same_text && referred.is_empty());
    let pair = SchemaPair { old, new, terms: &ComparisonOptions { is_key, ..*terms } };
    let assessment = pair.assess(terms.profile, MAX_HINTS)?;
    let (backward, forward) = (assessment.at(Level::Backward), assessment.at(Level::Forward));
    let Assessment { verdict, levels, failure, findings, order, mut advice, mut losses, .. } = assessment;
    losses.retain(|loss| !matches!(verdict, Verdict::Incompatible(_)) && !new.declared.accepts(loss));
    advice.retain(|advice| !losses.iter().any(|loss| loss.is_from(advice)));
    advice.extend(advice::reference_bump(&referred).filter(|_| is_same_text));
    advice.extend(pair.advice_for_other_registries(&verdict));
    advice.retain(|advice| !new.declared.acknowledges(advice));
    let diff = |fixed: &str| hint::diff::of_fix(new.schema_type, &old.text, &new.text, fixed);
    let reported =
        |Assessed { violation: Violation { direction, difference, .. }, message, hint, fixed_text }| ExplainedFinding {
            fix: fixed_text.as_deref().map(diff).unwrap_or_default(),
            direction,
            difference,
            message: render::for_resource(&message),
            hint: hint.as_ref().map(render::for_resource),
            place: None,
            in_reference: None,
        };
    let mut differences: Vec<ExplainedFinding> = findings.into_iter().map(reported).collect();
    pair.locate_findings(&mut differences);
    let advice = pinpoint::locate_paths(new, advice, |advice| &advice.path);
    let losses = pinpoint::locate_paths(new, losses, |loss| &loss.position);
    Ok(CompareResult {
        verdict: Answer::from(&verdict),
        backward,
        forward,
        levels,
        order,
        differences,
        losses,
        advice,
        reason: failure,
        counterexamples: Vec::new(),
    })
}

/// The two schemas. The old one is the whole history.
#[derive(Clone, Copy)]
struct SchemaPair<'a> {
    old: &'a LoadedSchema,
    new: &'a LoadedSchema,
    terms: &'a ComparisonOptions<'a>,
}

impl Versions for SchemaPair<'_> {
    fn numbers(&self) -> Vec<Version> {
        vec![ONLY_VERSION]
    }

    fn text(&self, _: Version) -> Option<&str> {
        Some(&self.old.text)
    }

    fn parse(&self, version: Version, profile: &Profile) -> Option<Past> {
        let LoadedSchema { schema_type, text, .. } = self.old;
        Some(Past {
            version,
            schema: formats::read_stored(*schema_type, text, &self.old.references(), &self.new.references(), profile),
        })
    }

    fn name(&self, _: Version) -> String {
        OLD_SCHEMA_NAME.to_owned()
    }
}

impl SchemaPair<'_> {
    fn assess(&self, profile: &Profile, max_hints: usize) -> Result<Assessment, ParseFailure> {
        let (SchemaPair { old, new, .. }, ComparisonOptions { level, policy, is_key, .. }) = (*self, *self.terms);
        let request = Request {
            candidate: Candidate { schema_type: new.schema_type, text: &new.text, references: &new.references() },
            reading: Reading::New,
            history: self,
            terms: hint::Terms { level, profile, policy },
            is_key,
            detail: Detail::Everything,
            max_hints,
        };
        let parse_failure = |source: &LoadedSchema, error| {
            let hint = pinpoint::avro_error(source, profile).unwrap_or_default() + &parse_error_hint(source, &error);
            ParseFailure { file: source.name.clone(), hint, error }
        };
        if let Some(Past { schema: Err(error), .. }) = self.parse(ONLY_VERSION, profile) {
            return Err(parse_failure(old, error));
        }
        // A stored schema may have unresolved types, but changes to them would go unnoticed, so fail instead.
        if !missing_imports(old).is_empty()
            && let Err(error @ Unreadable::Undefined(_)) =
                formats::read(old.schema_type, &old.text, &old.references(), Reading::New, profile)
        {
            return Err(parse_failure(old, error));
        }
        request.parse(profile).map_err(|error| parse_failure(new, error))?;
        Ok(assess(&request))
    }

    fn locate_findings(&self, reported: &mut [ExplainedFinding]) {
        if self.old.schema_type != self.new.schema_type {
            return;
        }
        // Locating a difference is expensive, so breaking differences are located first.
        let mut wanted: Vec<&mut ExplainedFinding> = reported.iter_mut().collect();
        wanted.sort_by_key(|one| !one.difference.breaks);
        wanted.truncate(MAX_SEARCHED_BYTES / (self.old.text.len() + self.new.text.len()).max(1));
        let differences: Vec<(Direction, &Finding)> =
            wanted.iter().map(|one| (one.direction, &one.difference)).collect();
        let places = locate_all(self.new.schema_type, &self.old.text, &self.new.text, &differences);
        for (one, place) in wanted.into_iter().zip(places) {
            one.place = place.map(|place| self.map_spans_to_files(place));
        }
        for one in reported.iter_mut().filter(|one| one.place.is_none() && one.difference.breaks).take(MAX_HINTS) {
            one.in_reference =
                pinpoint::locate_in_changed_references(self.old, self.new, one.direction, &one.difference);
        }
    }

    fn map_spans_to_files(&self, Located { side, span, before }: Located) -> Located {
        let span = match side {
            Side::Old => self.old.span_in_file(span),
            Side::New => self.new.span_in_file(span),
        };
        Located { side, span, before: before.map(|before| self.old.span_in_file(before)) }
    }

    /// Advice for each `--also` registry with a different verdict.
    fn advice_for_other_registries(&self, verdict: &Verdict) -> Vec<Advice> {
        let ComparisonOptions { level, profile, also, .. } = *self.terms;
        let ours = Reply::from(verdict.clone());
        let reported = |other: &&Profile| {
            let theirs = match self.assess(other, 0) {
                Ok(assessment) => assessment.verdict.into(),
                Err(ParseFailure { error, .. }) => error.into(),
            };
            advice::divergence(level, (profile.name, &ours), (other.name, &theirs))
        };
        also.iter().filter_map(reported).collect()
    }
}

/// Whether two texts differ only in formatting.
fn is_same_schema(schema_type: SchemaType, one: &str, other: &str) -> bool {
    let form = |text| CanonicalForm::read(schema_type, text).ok();
    one == other || form(one).zip(form(other)).is_some_and(|(one, other)| one == other)
}

/// The names of the references whose content changed.
fn changed_references<'a>(old: &LoadedSchema, new: &'a LoadedSchema) -> Vec<&'a str> {
    let before = old.references();
    let is_kept = |now: &Reference<'_>| {
        before.iter().any(|one| one.name == now.name && is_same_schema(new.schema_type, one.text, now.text))
    };
    new.references().into_iter().filter(|now| !is_kept(now)).map(|now| now.name).collect()
}
