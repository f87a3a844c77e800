//! The one path from a candidate and its history to verdicts, findings, hints and advice, for the operator and the CLI.

mod losses;

use std::collections::HashSet;
use std::sync::Arc;

use super::advice::{self, Advice, Advised, Change, Loss, Misread};
use super::decoding::breaks::Breaks;
use super::formats::{self, Parsed, Unreadable};
use super::hint;
use super::hint::model::{Candidate, Older, Terms};
use super::model::budget::Budget;
use super::model::direction::{Direction, UpgradeOrder};
use super::model::finding_id::FindingId;
use super::model::impact::{Coverage, Impact};
use super::model::levels::{Verdict, Violation, compared, directions, evaluate};
use super::model::profile::{Profile, TOLERANT_PROFILE};
use super::verdicts::{Answer, Past, evaluate_lazily};
use crate::api::{Level, SchemaType};
use crate::codes::Code;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::schema::{CanonicalForm, Reading, Version};

/// The limit on bytes parsed to verify hints. Each hint needs another parse, so large schemas get fewer hints.
const MAX_HINTED_BYTES: usize = 16 << 20;

/// The versions to compare with. They are parsed on demand, because parsed schemas are large.
pub trait Versions {
    /// The version numbers, oldest first.
    fn numbers(&self) -> Vec<Version>;
    fn text(&self, version: Version) -> Option<&str>;
    fn parse(&self, version: Version, profile: &Profile) -> Option<Past>;
    /// The version's name in messages.
    fn name(&self, version: Version) -> String;
}

/// Which differences to report.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Detail {
    /// Only differences that violate the level, against any version.
    Violations,
    /// All differences from the newest version, in both directions, and informational advice.
    Everything,
}

pub struct Request<'a> {
    pub candidate: Candidate<'a>,
    pub reading: Reading,
    pub history: &'a dyn Versions,
    pub terms: Terms<'a>,
    /// Whether the schema describes message keys.
    pub is_key: bool,
    pub detail: Detail,
    pub max_hints: usize,
}

pub struct Assessment {
    /// The verdict under the requested level.
    pub verdict: Verdict,
    /// The verdict under each level, in the order of [`Level::ALL`].
    pub levels: [Answer; 7],
    /// Why a direction could not be compared. Only with [`Detail::Everything`].
    pub failure: Option<String>,
    pub findings: Vec<Assessed>,
    pub order: Option<UpgradeOrder>,
    pub advice: Vec<Advice>,
    /// The findings for which the change is rejected, unless they are acknowledged. Most are among `advice` too.
    pub losses: Vec<Loss>,
    /// The removed fields that an added one may replace. Only a check against the change's own base can ask about them.
    pub questions: Vec<Loss>,
}

/// One difference, with its message and a verified fix.
pub struct Assessed {
    pub violation: Violation,
    pub message: Sentence,
    pub hint: Option<Remedy>,
    /// The candidate after following the hint.
    pub fixed_text: Option<Arc<str>>,
}

impl Assessment {
    pub fn at(&self, level: Level) -> Answer {
        Level::ALL.into_iter().zip(self.levels).find(|it| it.0 == level).map_or(Answer::Unknown, |it| it.1)
    }
}

/// Assesses a candidate.
pub fn assess(request: &Request<'_>) -> Assessment {
    assess_parsed(request, &request.parse(request.terms.profile))
}

/// Like [`assess`], for a caller that has already parsed the candidate.
pub fn assess_parsed(request: &Request<'_>, schema: &Result<Parsed, Unreadable>) -> Assessment {
    let newest = request.history.numbers().pop();
    let in_detail =
        newest.filter(|_| request.detail == Detail::Everything).and_then(|it| request.compare_one(schema, it));
    let (mut assessment, differences, budget) = in_detail.unwrap_or_else(|| request.compare_all(schema));
    let mut advised = request.advice(schema, newest);
    request.name_the_key(newest, &mut advised.advice);
    (assessment.losses, assessment.questions) = request.losses(schema, &advised, &assessment.verdict);
    let Advised { advice, order, .. } = advised;
    let mut known = HashSet::new();
    for one in differences {
        // If all data is proven readable in this direction, mark the difference as harmless.
        let difference =
            one.difference.with_coverage(Coverage::by(order.filter(|_| Some(one.version) == newest), one.direction));
        let old = request.history.name(one.version);
        let message = formats::render_against(&difference, one.direction, &old);
        // The registry's checker can report the same difference several times.
        if known.insert((FindingId::of_violation(&difference, one.direction), difference.path.clone(), old)) {
            assessment.findings.push(Assessed {
                violation: Violation { difference, ..one },
                message: message.into(),
                hint: None,
                fixed_text: None,
            });
        }
    }
    request.add_hints(&mut assessment, budget);
    Assessment { advice, order: order.and_then(|order| request.order_over_history(order, &assessment)), ..assessment }
}

type Compared = (Assessment, Vec<Violation>, Budget);

fn unexplained(verdict: Verdict, levels: [Answer; 7], failure: Option<String>) -> Assessment {
    let (findings, advice, losses, questions) = Default::default();
    Assessment { verdict, levels, failure, findings, order: None, advice, losses, questions }
}

impl Request<'_> {
    /// Parses the candidate.
    pub fn parse(&self, profile: &Profile) -> Result<Parsed, Unreadable> {
        let Candidate { schema_type, text, references } = self.candidate;
        formats::read(schema_type, text, references, self.reading, profile)
    }

    fn past(&self, version: Version) -> Option<Past> {
        self.history.parse(version, self.terms.profile)
    }

    fn compare_all(&self, schema: &Result<Parsed, Unreadable>) -> Compared {
        let (Terms { level, profile, policy }, live) = (self.terms, self.history.numbers());
        let evaluation =
            evaluate_lazily(schema, &live, live.iter().rev().filter_map(|it| self.past(*it)), level, profile, policy);
        let violations = if let Verdict::Incompatible(all) = &evaluation.verdict { all.clone() } else { Vec::new() };
        (unexplained(evaluation.verdict, evaluation.levels, None), violations, evaluation.budget)
    }

    fn compare_one(&self, schema: &Result<Parsed, Unreadable>, version: Version) -> Option<Compared> {
        let (new, old) = (schema.as_ref().ok()?, self.past(version)?.schema.ok()?);
        let [backward, forward] = [(new, &old), (&old, new)]
            .map(|(reader, writer)| formats::differences(reader, writer, self.terms.profile, self.terms.policy));
        let at = |level| {
            evaluate(level, &[version], |direction, _| {
                if direction == Direction::Backward { &backward } else { &forward }.as_deref().map_err(Clone::clone)
            })
        };
        let failure = [self.terms.level, Level::Full].into_iter().find_map(|level| match at(level) {
            Verdict::RegistryError(why) | Verdict::Unsupported(why) => Some(why),
            Verdict::Compatible | Verdict::Incompatible(_) => None,
        });
        let assessment = unexplained(at(self.terms.level), Level::ALL.map(|level| Answer::from(&at(level))), failure);
        let all = [(Direction::Backward, backward), (Direction::Forward, forward)].into_iter().flat_map(
            |(direction, all)| {
                all.into_iter().flatten().map(move |difference| Violation { version, direction, difference })
            },
        );
        Some((assessment, all.collect(), Budget::default()))
    }

    /// Restricts the upgrade order by the older versions that a transitive level checks. Returns `None` if one of them
    /// could not be compared.
    fn order_over_history(&self, order: UpgradeOrder, assessment: &Assessment) -> Option<UpgradeOrder> {
        if self.detail == Detail::Everything {
            return Some(order);
        }
        let older = |direction| {
            let all =
                if direction == Direction::Backward { Level::BackwardTransitive } else { Level::ForwardTransitive };
            (self.terms.level.is_transitive() && assessment.at(all.of_latest()) == Answer::Compatible)
                .then(|| assessment.at(all))
        };
        let fails = |direction| {
            let harms =
                |one: &Assessed| one.violation.direction == direction && one.violation.difference.harm != Impact::None;
            assessment.findings.iter().any(harms) || older(direction) == Some(Answer::Incompatible)
        };
        [Direction::Backward, Direction::Forward]
            .iter()
            .all(|it| older(*it) != Some(Answer::Unknown))
            .then(|| order.unless(fails))
    }

    fn add_hints(&self, assessment: &mut Assessment, mut budget: Budget) {
        let (level, live) = (self.terms.level, self.history.numbers());
        let passes_latest = assessment.at(level.of_latest()) == Answer::Compatible;
        let mut breaking: Vec<_> =
            assessment.findings.iter_mut().filter(|one| one.violation.difference.breaks).collect();
        if breaking.is_empty() || budget.is_spent() {
            return;
        }
        // Hints are limited, so rank the violations: root causes at the requested level first, alternating between
        // directions.
        let mut ranks = [0, 0];
        breaking.sort_by_cached_key(|Assessed { violation, .. }| {
            let rank = &mut ranks[usize::from(violation.direction == Direction::Forward)];
            *rank += 1;
            (violation.difference.is_duplicate(), !directions(level).contains(&violation.direction), *rank)
        });
        let versions = compared(if level == Level::None { Level::Full } else { level }, &live);
        let past: Vec<_> =
            versions.into_iter().filter_map(|it| Some((self.past(it)?, self.history.name(it)))).collect();
        let older = past.iter().filter_map(|(Past { version, schema }, name)| {
            Some(Older { version: *version, schema: schema.as_ref().ok()?, text: self.history.text(*version)?, name })
        });
        let violations: Vec<_> = breaking.iter().map(|one| one.violation.clone()).collect();
        let most = self.max_hints.min(MAX_HINTED_BYTES / self.candidate.text.len().max(1));
        let hints =
            hint::suggest(&self.candidate, &older.collect::<Vec<_>>(), &violations, most, &self.terms, &mut budget);
        for (one, fix) in breaking.iter_mut().zip(hints) {
            (one.hint, one.fixed_text) = fix.map(|fix| (fix.hint, fix.text)).unzip();
            // A fix that only changes a setting has no diff.
            one.fixed_text.take_if(|text| **text == *self.candidate.text);
        }
        if let (Some(first), Some(newest)) =
            (breaking.first_mut().filter(|it| passes_latest && it.hint.is_none()), live.last())
        {
            first.hint = self.breaks_before(&first.violation, *newest);
        }
    }

    /// Returns a hint if the newest version already has the same violation, so that this change did not cause it.
    fn breaks_before(&self, violation: &Violation, newest: Version) -> Option<Remedy> {
        let of_latest = self.terms.level.of_latest();
        if violation.version == newest {
            return None;
        }
        let (latest, older) = (self.past(newest)?.schema.ok()?, self.past(violation.version)?.schema.ok()?);
        let (reader, writer) = match violation.direction {
            Direction::Backward => (&latest, &older),
            Direction::Forward => (&older, &latest),
        };
        let all = formats::differences(reader, writer, self.terms.profile, self.terms.policy).ok()?;
        let (rule, operands) = (violation.difference.rule, &violation.difference.facts);
        let is_known = all.iter().any(|one| one.breaks && one.rule == rule && one.facts == *operands);
        is_known.then(|| {
            Remedy::edit(format!(
                "version {newest} already has this violation; fix it too, or set {of_latest} for the subject"
            ))
        })
    }

    /// Advice on the change from the newest version. Protobuf's effect on data is independent of the registry, so
    /// unknown rules fall back to Confluent's.
    fn advice(&self, schema: &Result<Parsed, Unreadable>, newest: Option<Version>) -> Advised {
        if self.terms.profile.judges(self.candidate.schema_type) || self.candidate.schema_type != SchemaType::Protobuf {
            return self.advice_on(schema, newest.and_then(|newest| self.past(newest)).as_ref());
        }
        let schema = self.parse(TOLERANT_PROFILE);
        let newest = newest.and_then(|newest| self.history.parse(newest, TOLERANT_PROFILE));
        let mut advised = self.advice_on(&schema, newest.as_ref());
        // Drop "the registry does not compare this": this registry's rules are unknown.
        advised.advice.retain(|advice| advice.code != Code::NotCompared || advice.misreads());
        if let (Ok(new), Some(Past { version, schema: Ok(old) })) = (&schema, &newest) {
            let is_reported = |one: &Advice| advised.advice.iter().any(|known| known.path == one.path);
            let unread: Vec<Advice> =
                self.unread(new, old, *version).into_iter().filter(|one| !is_reported(one)).collect();
            advised.advice.extend(unread);
        }
        advised
    }

    /// Reports old data that new readers cannot read. Uses Confluent's rules, for a registry whose own rules are
    /// unknown.
    fn unread(&self, new: &Parsed, old: &Parsed, version: Version) -> Vec<Advice> {
        let profile = TOLERANT_PROFILE;
        let order = advice::of_change(&self.change(new, old, &format!("version {version}"), profile)).order;
        let taken = Coverage::by(order, Direction::Backward);
        let all = formats::differences(new, old, profile, self.terms.policy).unwrap_or_default();
        let lost = all.into_iter().filter(|one| one.breaks && !one.is_duplicate()).map(|one| one.with_coverage(taken));
        lost.filter(|one| one.harm != Impact::None)
            .map(|one| {
                let misread = (one.harm == Impact::Certain).then(|| Misread::of_finding(&one, Direction::Backward));
                let message = formats::render(&one, Direction::Backward, version);
                Advice::new(Code::ValuesMayNotFit, one.path, message, None).misreading(misread)
            })
            .collect()
    }

    fn change<'a>(&self, new: &'a Parsed, old: &'a Parsed, old_name: &'a str, profile: &'a Profile) -> Change<'a> {
        let (level, policy, is_key) = (self.terms.level, self.terms.policy, self.is_key);
        Change { old, new, old_name, level, profile, policy, is_key }
    }

    /// Ties the advice on a key to this one text. A key gets a new id even if the engine cannot parse it.
    fn name_the_key(&self, newest: Option<Version>, all: &mut Vec<Advice>) {
        let Some(newest) = newest.filter(|_| self.is_key) else { return };
        let Candidate { schema_type, text, references } = self.candidate;
        let Some(content) = CanonicalForm::content_fingerprint(schema_type, text, references) else { return };
        let misread = Misread::of(content.as_str().to_owned(), "", Breaks::BOTH);
        match all.iter_mut().find(|advice| advice.code == Code::KeySchemaChanged) {
            Some(advice) => advice.misread = Some(misread),
            None => all.push(advice::key_schema_changed(&self.history.name(newest)).misreading(misread)),
        }
    }

    fn advice_on(&self, schema: &Result<Parsed, Unreadable>, newest: Option<&Past>) -> Advised {
        let (new, old, version) = match (schema, newest) {
            (Ok(new), Some(Past { version, schema: Ok(old) })) => (new, old, *version),
            (Ok(new), None) => return Advised { advice: advice::of_schema(new), ..Advised::default() },
            (_, None) => return Advised::default(),
            (_, Some(newest)) => {
                // A caller that lacks the registry's rules asks again with others.
                let has_rules = self.terms.profile.judges(self.candidate.schema_type)
                    || self.candidate.schema_type == SchemaType::Protobuf;
                let is_cut = has_rules && (is_beyond_limits(schema) || is_beyond_limits(&newest.schema));
                return Advised { is_cut, ..Advised::default() };
            }
        };
        let name = self.history.name(version);
        let change = self.change(new, old, &name, self.terms.profile);
        let mut advised = advice::of_change(&change);
        self.review_history(&change, &mut advised);
        if self.detail == Detail::Everything {
            advised.advice.extend(advice::standing(&change));
        }
        advised
    }
}

fn is_beyond_limits(schema: &Result<Parsed, Unreadable>) -> bool {
    matches!(schema, Err(Unreadable::Unsupported(_)))
}
