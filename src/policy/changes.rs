//! The rules that compare a candidate with earlier versions: `minimumLevel` and `failOn`.
//!
//! They always use Confluent's strict rules and every version, whatever the subject's settings say.

use std::collections::HashSet;

use super::scope::PolicyScope;
use super::version::{PriorVersions, Version};
use super::violation::Problem;
use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::compat::advice::{self, Advice, Advised, Change};
use crate::compat::assess::{Detail, Request, Versions, assess};
use crate::compat::explain::locate::{Located, Side, locate_all};
use crate::compat::formats::{self, Parsed};
use crate::compat::hint::model::{Candidate, Terms};
use crate::compat::model::budget::Budget;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding::{Failure, Finding};
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;
use crate::compat::model::profile::{CONFLUENT_7_9, DEFAULT_PROFILE, Policy, Profile};
use crate::compat::source::path::offset_of_path;
use crate::compat::verdicts;
use crate::findings::Remedy;
use crate::findings::sentence;
use crate::schema::{self, Reading};

/// The number of differences for which a verified fix is searched.
const MAX_HINTS: usize = 20;

/// A candidate and the version that it follows, both parsed.
pub struct VersionComparison<'a> {
    candidate: &'a Version,
    past: &'a PriorVersions,
    new: Parsed,
    previous: Option<Parsed>,
    /// Whether the candidate may keep a difference from an older version that the previous one has too.
    excuses: bool,
}

impl<'a> VersionComparison<'a> {
    pub fn new(
        candidate: &'a Version,
        past: &'a PriorVersions,
        excuses: bool,
    ) -> Result<VersionComparison<'a>, String> {
        let previous = past.previous.as_ref().map(parse_earlier);
        Ok(VersionComparison { candidate, past, new: candidate.parse()?, previous: previous.transpose()?, excuses })
    }

    /// The differences from the newest version against which the candidate breaks a level.
    pub fn level_problems(&self, level: Level) -> Result<Vec<Problem>, String> {
        let mut budget = Budget::default();
        if let Some((version, old)) = self.past.previous.as_ref().zip(self.previous.as_ref()) {
            let found = breaks(level, &self.new, old, &mut budget)?;
            if !found.is_empty() {
                return Ok(self.explain(level, version, &found));
            }
        }
        let older = self.past.older.iter().filter(|_| level.is_transitive());
        for version in self.past.rivals.iter().chain(older) {
            let old = parse_earlier(version)?;
            let mut found = breaks(level, &self.new, &old, &mut budget)?;
            if let Some(previous) = self.previous.as_ref().filter(|_| self.excuses && !found.is_empty()) {
                let known = breaks(level, previous, &old, &mut budget)?;
                found.retain(|one| !known.iter().any(|other| is_same_break(one, other)));
            }
            if !found.is_empty() {
                return Ok(self.explain(level, version, &found));
            }
        }
        self.past.gap.clone().map_or(Ok(Vec::new()), Err)
    }

    /// All advice on the change. `level` adds the advice about its forward direction, and a transitive one the losses
    /// since older versions.
    pub fn advice(&self, level: Option<Level>, scope: &PolicyScope) -> Result<Vec<(Code, Problem)>, String> {
        let codes: HashSet<_> = scope.fail_on_codes().collect();
        let adviser =
            Adviser { level, is_key: scope.is_key, with_standing: codes.iter().any(|code| code.is_standing()) };
        let mut all = match (self.past.previous.as_ref().zip(self.previous.as_ref()), &self.past.gap) {
            (Some((version, old)), _) => adviser.on(&self.new, old, version)?,
            (None, Some(gap)) => return Err(gap.clone()),
            (None, None) => advice::of_schema(&self.new),
        };
        for rival in &self.past.rivals {
            add_new(&mut all, self.advice_since(rival, adviser)?.into_iter());
        }
        for older in self.past.older.iter().filter(|_| level.is_some_and(Level::is_transitive)) {
            let found = self.advice_since(older, adviser)?;
            add_new(&mut all, found.into_iter().filter(|advice| advice.misreads()));
        }
        let has_numbers = self.candidate.schema_type == SchemaType::Protobuf;
        for older in self.past.older.iter().filter(|_| has_numbers && codes.contains(&Code::NumberReused)) {
            let is_known = |one: &Advice| all.iter().any(|known| known.path == one.path && gives_a_new_name(known));
            let found = self
                .advice_since(older, adviser)?
                .into_iter()
                .filter(|advice| gives_a_new_name(advice) && !is_known(advice));
            all.extend(Vec::from_iter(found.map(as_reuse)));
        }
        Ok(all.into_iter().map(|advice| (advice.code, self.problem_of(advice))).collect())
    }

    /// The advice on the change from a version before the previous one, or beside it, that the previous one does not get.
    fn advice_since(&self, version: &Version, adviser: Adviser) -> Result<Vec<Advice>, String> {
        let old = parse_earlier(version)?;
        let previous = self.previous.as_ref().filter(|_| self.excuses);
        let known = previous.map(|previous| adviser.on(previous, &old, version)).transpose()?.unwrap_or_default();
        Ok(Advice::without(adviser.on(&self.new, &old, version)?, &known))
    }

    fn problem_of(&self, advice: Advice) -> Problem {
        let (id, Advice { path, message, remedy, .. }) = (advice.id(), advice);
        let offset = offset_of_path(self.candidate.schema_type, &self.candidate.text, &path);
        Problem { path, offset, ..Problem::new(id, message, remedy.unwrap_or(Remedy::Undo).under_policy()) }
    }

    fn explain(&self, level: Level, old: &Version, found: &[(Direction, Finding)]) -> Vec<Problem> {
        let Version { schema_type, text, .. } = self.candidate;
        let places =
            locate_all(*schema_type, &old.text, text, &Vec::from_iter(found.iter().map(|pair| (pair.0, &pair.1))));
        // Confluent 7.9 has no LENIENT policy, so no hint suggests that setting.
        let profile = if *schema_type == SchemaType::Json { &CONFLUENT_7_9 } else { DEFAULT_PROFILE };
        let hinted = assess(&Request {
            candidate: Candidate { schema_type: *schema_type, text, references: &self.candidate.references() },
            reading: Reading::Stored,
            history: old,
            terms: Terms { level: level.of_latest(), profile, policy: Policy::Strict },
            is_key: false,
            detail: Detail::Violations,
            max_hints: MAX_HINTS,
        });
        let problem = |((direction, finding), place): (&(Direction, Finding), Option<Located>)| {
            let same = hinted.findings.iter().find(|other| {
                let other = &other.violation;
                (other.direction, other.difference.rule, &other.difference.path)
                    == (*direction, finding.rule, &finding.path)
            });
            let (difference, hint) = match same {
                Some(same) => (same.message.clone(), same.hint.clone()),
                None => (formats::render_against(finding, *direction, &old.name).into(), None),
            };
            let message = sentence!("the change is not {level} compatible: {difference}", difference);
            Problem {
                path: finding.path.clone(),
                offset: place.filter(|place| place.side == Side::New).map(|place| place.span.start),
                ..Problem::new(
                    FindingId::of(&[&level, &FindingId::of_violation(finding, *direction)]),
                    message,
                    hint.unwrap_or(Remedy::Undo),
                )
            }
        };
        found.iter().zip(places).map(problem).collect()
    }
}

/// Parses a version before the candidate. The error names it.
fn parse_earlier(version: &Version) -> Result<Parsed, String> {
    version.parse().map_err(|why| format!("in {}, {why}", version.name))
}

fn gives_a_new_name(advice: &Advice) -> bool {
    matches!(advice.code, Code::NumberReused | Code::Renamed)
}

/// A number that the previous version did not use cannot have been renamed.
fn as_reuse(advice: Advice) -> Advice {
    let remedy = Some("the previous version does not use this number; reserve it, and take an unused one".into());
    Advice { code: Code::NumberReused, remedy, ..advice }
}

fn breaks(level: Level, new: &Parsed, old: &Parsed, budget: &mut Budget) -> Result<Vec<(Direction, Finding)>, String> {
    let mut all = Vec::new();
    for direction in directions(level) {
        let (reader, writer) = if *direction == Direction::Backward { (new, old) } else { (old, new) };
        let found = formats::differences_within(reader, writer, DEFAULT_PROFILE, Policy::Strict, budget);
        let found = found.map_err(|(Failure::RegistryError(why) | Failure::Unsupported(why))| why)?;
        let mut found: Vec<_> = found.into_iter().filter(|finding| finding.breaks).collect();
        if !found.iter().all(Finding::is_duplicate) {
            found.retain(|finding| !finding.is_duplicate());
        }
        all.extend(found.into_iter().map(|finding| (*direction, finding)));
    }
    Ok(all)
}

/// Compares elements instead of paths, because an Avro path changes when a field is inserted before it.
fn is_same_break((direction, one): &(Direction, Finding), (other_direction, other): &(Direction, Finding)) -> bool {
    direction == other_direction && one.facts.subject == other.facts.subject
}

#[derive(Clone, Copy)]
struct Adviser {
    level: Option<Level>,
    is_key: bool,
    /// Whether informational advice is needed too, which takes another comparison.
    with_standing: bool,
}

impl Adviser {
    /// Under NONE no advice is held back for a rejection, which an override could pass. A forward level comes first,
    /// because its remedies satisfy both.
    fn on(self, new: &Parsed, old: &Parsed, version: &Version) -> Result<Vec<Advice>, String> {
        let forward = self.level.filter(|level| directions(*level).contains(&Direction::Forward));
        let mut all = Vec::new();
        for level in forward.into_iter().chain([Level::None]) {
            let (profile, policy) = (DEFAULT_PROFILE, Policy::Strict);
            let change = Change { old, new, old_name: &version.name, level, profile, policy, is_key: self.is_key };
            let Advised { advice: found, is_cut, .. } = advice::of_change(&change);
            if is_cut || advice::may_be_truncated(&found) {
                return Err("the change is too large; split it".to_owned());
            }
            let standing = if self.with_standing { advice::standing(&change) } else { Vec::new() };
            add_new(&mut all, found.into_iter().chain(standing));
        }
        Ok(all)
    }
}

fn add_new(all: &mut Vec<Advice>, more: impl Iterator<Item = Advice>) {
    let known = all.len();
    for advice in more {
        if !all[..known].iter().any(|other| other.code == advice.code && other.path == advice.path) {
            all.push(advice);
        }
    }
}

/// A history of one version, for the search for hints.
impl Versions for Version {
    fn numbers(&self) -> Vec<schema::Version> {
        vec![schema::Version::FIRST]
    }

    fn text(&self, _: schema::Version) -> Option<&str> {
        Some(&self.text)
    }

    fn parse(&self, version: schema::Version, profile: &Profile) -> Option<verdicts::Past> {
        let schema = formats::read(self.schema_type, &self.text, &self.references(), Reading::Stored, profile);
        Some(verdicts::Past { version, schema })
    }

    fn name(&self, _: schema::Version) -> String {
        self.name.clone()
    }
}
