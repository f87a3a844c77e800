//! Has our own check compare a schema with the live versions, and puts what it says into words. Reads only.

use super::memory::SchemaMemory;
use super::observed::{EngineAnswer, Explained, Judged, Observed};
use super::target::Target;
use crate::api::{Level, LevelVerdict, LevelVerdicts, SchemaType};
use crate::compat::advice::{self, Advice, Advised, Change, Code};
use crate::compat::effort::Effort;
use crate::compat::engine::{self, Parsed, Unreadable};
use crate::compat::hint::{self, Candidate, Older, Terms};
use crate::compat::history::{Past, judge_one_by_one};
use crate::compat::levels::{Direction, UpgradeOrder, Verdict, Violation, compared};
use crate::compat::{CONFLUENT_8_3, Harm, Policy, Profile, Taken};
use crate::controller::history::references::{Named, borrowed};
use crate::controller::history::{self, History};
use crate::controller::memory::Memory;
use crate::controller::profile::choose;
use crate::controller::trouble::Trouble;
use crate::registry::{Implementation, Stored};
use crate::schema::{Fingerprint, Reading, SchemaId, Version, is_plainly_another_type, json};

/// For so many violations a hint is tried out; status lists fewer.
const MAX_HINTS: usize = 20;

/// What our own check says to the candidate.
pub async fn judge(seen: &Observed, target: &Target, memory: &mut Memory<SchemaMemory>) -> Result<Judged, Trouble> {
    let history = history::read(&target.session, &target.subject, &mut memory.own.texts).await?;
    let question = Question {
        candidate: seen.spec.fingerprint.as_ref().ok().cloned(),
        history: history.key(),
        level: level(seen),
        policy: history.policy,
        profile: profile(target).name,
    };
    // A refused change is looked at again and again: nothing is compared anew until something changed.
    if let Some((asked, judged)) = &memory.own.judged
        && *asked == question
    {
        return Ok(judged.clone());
    }
    let judged = compare(seen, target, history, Reading::New).await?;
    memory.own.judged = Some((question, judged.clone()));
    Ok(judged)
}

/// All that an answer depends on.
#[derive(Debug, PartialEq)]
pub struct Question {
    candidate: Option<Fingerprint>,
    history: Vec<(Version, Option<SchemaId>)>,
    level: Level,
    policy: Policy,
    profile: &'static str,
}

fn level(seen: &Observed) -> Level {
    seen.judged_level().unwrap_or(Level::None)
}

fn profile(target: &Target) -> &'static Profile {
    let facts = &target.session.facts;
    choose(facts.implementation, facts.version.as_deref()).profile
}

/// What it says of the latest version, which is the spec, as a change of those before it.
pub async fn judge_latest(
    seen: &Observed,
    target: &Target,
    memory: &mut Memory<SchemaMemory>,
    latest: Version,
) -> Result<Judged, Trouble> {
    // A first version comes after nothing.
    let history = if latest == Version::FIRST {
        History::default()
    } else {
        history::read(&target.session, &target.subject, &mut memory.own.texts).await?.before(latest)
    };
    memory.own.texts.forget();
    compare(seen, target, history, Reading::Stored).await
}

async fn compare(seen: &Observed, target: &Target, history: History, reading: Reading) -> Result<Judged, Trouble> {
    let Ok(references) = target.referenced().await? else { return Ok(cannot_tell()) };
    let changed = history.changed_references(&references);
    let has_same_text = seen.reading().and_then(|it| it.latest.as_ref()).is_some_and(|latest| latest.has_same_text);
    let bump = advice::reference_bump(&changed).filter(|_| has_same_text && reading == Reading::New);
    // Apicurio accepts any change inside a referenced schema, so its verdict cannot be relied on for one.
    let is_unchecked = !changed.is_empty() && target.session.facts.implementation == Implementation::Apicurio;
    let work = Work {
        references,
        schema_type: target.candidate.schema_type,
        text: target.candidate.text.clone(),
        reading,
        history,
        level: level(seen),
        profile: if is_unchecked { profile_or_confluent(target) } else { profile(target) },
        is_key: advice::names_a_key(target.subject.as_str()),
    };
    let mut judged = target.session.blocking(move || work.judge()).await.unwrap_or_else(cannot_tell);
    judged.advice.extend(bump);
    Ok(judged)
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
    let first = move || match work.parse(profile) {
        Err(Unreadable::Undefined(why)) => Some(why),
        _ => work.judge().violations.into_iter().next().map(|violation| violation.message),
    };
    target.session.blocking(first).await.flatten()
}

/// The registry's rules, or Confluent's if the registry's are unknown for this format.
fn profile_or_confluent(target: &Target) -> &'static Profile {
    Some(profile(target)).filter(|own| own.judges(target.candidate.schema_type)).unwrap_or(&CONFLUENT_8_3)
}

/// What our own reading finds wrong with the candidate, which may simply be of another format than it is said to be. Where
/// the registry's rules are not known, by those of Confluent's: what is no schema to one is none to the other.
pub async fn why_invalid(target: &Target) -> Option<String> {
    let (schema_type, text, own) = (target.candidate.schema_type, target.candidate.text.clone(), profile(target));
    let references = target.referenced().await.ok()?.ok()?;
    let read = move || {
        [own, &CONFLUENT_8_3].into_iter().find_map(|profile| {
            let error = engine::read(schema_type, &text, &borrowed(&references), Reading::New, profile).err()?;
            let of_another_type = || is_plainly_another_type(schema_type, &text).map(|error| error.to_string());
            error.is_refusal().then(|| of_another_type().unwrap_or_else(|| error.to_string()))
        })
    };
    target.session.blocking(read).await.flatten()
}

/// What the candidate names and does not define. Where the latest version `refers` to others, a URL is taken for one of
/// them, though a registry might fetch it; Apicurio never does.
pub async fn undefined(target: &Target, refers: bool) -> Result<Option<String>, Trouble> {
    let (schema_type, text) = (target.candidate.schema_type, target.candidate.text.clone());
    let profile = profile_or_confluent(target);
    let Ok(references) = target.referenced().await? else { return Ok(None) };
    let counts_urls = refers || target.session.facts.implementation == Implementation::Apicurio;
    let read = move || {
        if schema_type == SchemaType::Json {
            let mut dangling = json::dangling(&text).into_iter().filter(|one| !one.may_be_in(&borrowed(&references)));
            let first = dangling.find(|one| counts_urls || !one.is_url)?;
            return Some(format!("\"$ref\": \"{}\" leads to nothing in this schema", first.reference));
        }
        let error = engine::read(schema_type, &text, &borrowed(&references), Reading::New, profile).err()?;
        let is_undefined =
            matches!(error, Unreadable::Undefined(_)) && is_plainly_another_type(schema_type, &text).is_none();
        is_undefined.then(|| error.to_string())
    };
    Ok(target.session.blocking(read).await.flatten())
}

/// A schema, and all that it is compared with.
struct Work {
    schema_type: SchemaType,
    text: std::sync::Arc<str>,
    references: Vec<Named>,
    reading: Reading,
    history: History,
    level: Level,
    profile: &'static Profile,
    is_key: bool,
}

impl Work {
    fn parse(&self, profile: &Profile) -> Result<Parsed, Unreadable> {
        engine::read(self.schema_type, &self.text, &borrowed(&self.references), self.reading, profile)
    }

    fn judge(&self) -> Judged {
        let schema = self.parse(self.profile);
        let live = self.history.numbers();
        let newest_first = live.iter().rev().filter_map(|version| self.past(*version));
        let (level, policy) = (self.level, self.history.policy);
        let judgement = judge_one_by_one(&schema, &live, newest_first, level, self.profile, policy);
        let newest = live.last().copied();
        let Advised { mut advice, order } = self.advice(&schema, newest);
        let violations = known_harm(&judgement.verdict, newest, order);
        let levels = LevelVerdicts::from(judgement.levels.map(level_verdict));
        let fails = |direction| {
            violations.iter().any(|one| one.direction == direction && one.difference.harm != Harm::None)
                || self.level.is_transitive() && breaks_only_before(levels, direction)
        };
        let order = order.map(|order| order.unless(fails));
        let mut explained = self.violations(&violations, judgement.effort);
        if let (Some(first), Some(violation)) = (explained.first_mut(), violations.first()) {
            first.hint = first.hint.take().or_else(|| self.breaks_before(violation, newest?, levels));
        }
        // Whoever is refused for it has to know that no other schema would pass.
        if let Some(frozen) = self.frozen(&violations) {
            explained.iter_mut().take(1).for_each(|first| first.hint = frozen.remedy.clone());
            advice.insert(0, frozen);
        }
        Judged {
            violations: explained,
            compared: compared(level, &live),
            advice,
            levels: (!live.is_empty()).then_some(levels),
            answer: EngineAnswer::from(&judgement.verdict),
            order,
            is_of_candidate: self.reading == Reading::New,
        }
    }

    fn frozen(&self, violations: &[Violation]) -> Option<Advice> {
        if violations.is_empty() || !self.level.is_transitive() {
            return None;
        }
        advice::frozen(self.level, &self.history.parse_all(self.profile), self.profile, self.history.policy)
    }

    /// What to do where the newest version breaks an older one in the same way: whoever changed something else is not at
    /// fault.
    fn breaks_before(&self, violation: &Violation, newest: Version, levels: LevelVerdicts) -> Option<String> {
        let of_latest = self.level.of_latest();
        if violation.version == newest || levels.of(of_latest) != LevelVerdict::Compatible {
            return None;
        }
        let (latest, older) = (self.past(newest)?.schema.ok()?, self.past(violation.version)?.schema.ok()?);
        let (reader, writer) = match violation.direction {
            Direction::Backward => (&latest, &older),
            Direction::Forward => (&older, &latest),
        };
        let all = engine::differences(reader, writer, self.profile, self.history.policy).ok()?;
        let (rule, facts) = (violation.difference.rule, &violation.difference.facts);
        let is_known = all.iter().any(|one| one.breaks && one.rule == rule && one.facts == *facts);
        is_known.then(|| {
            format!("version {newest} breaks this already: mend that as well, or set {of_latest} for the subject")
        })
    }

    fn past(&self, version: Version) -> Option<Past> {
        self.history.parse(version, self.profile)
    }

    fn violations(&self, all: &[Violation], effort: Effort) -> Vec<Explained> {
        let hints = self.hints(all, effort);
        let hints = hints.into_iter().chain(std::iter::repeat(None));
        let told = all.iter().take_while(|violation| !violation.difference.is_told_elsewhere());
        told.zip(hints).map(|(violation, hint)| explained(violation, hint)).collect()
    }

    /// What would mend the first of them.
    fn hints(&self, violations: &[Violation], mut effort: Effort) -> Vec<Option<String>> {
        if violations.is_empty() || effort.is_spent() {
            return Vec::new();
        }
        // A change is tried on all versions that the level names, so these are held at once.
        let versions = compared(self.level, &self.history.numbers());
        let past: Vec<(Past, String)> = versions
            .into_iter()
            .filter_map(|version| Some((self.past(version)?, format!("version {version}"))))
            .collect();
        let mut older = Vec::new();
        for (Past { version, schema }, name) in &past {
            let read = schema.as_ref().ok().zip(self.history.text(*version));
            older.extend(read.map(|(schema, text)| Older { version: *version, schema, text, name }));
        }
        let candidate =
            Candidate { schema_type: self.schema_type, text: &self.text, references: &borrowed(&self.references) };
        let terms = Terms { level: self.level, profile: self.profile, policy: self.history.policy };
        hint::hints(&candidate, &older, violations, MAX_HINTS, &terms, &mut effort)
    }

    /// What to know about the change from the newest version to the schema. What a change of Protobuf does to data follows from
    /// the schemas alone: where the registry's rules are not known, they are read as Confluent does.
    fn advice(&self, schema: &Result<Parsed, Unreadable>, newest: Option<Version>) -> Advised {
        if self.profile.judges(self.schema_type) || self.schema_type != SchemaType::Protobuf {
            return self.advice_on(schema, newest.and_then(|newest| self.past(newest)).as_ref());
        }
        let schema = self.parse(&CONFLUENT_8_3);
        let newest = newest.and_then(|newest| self.history.parse(newest, &CONFLUENT_8_3));
        let mut advised = self.advice_on(&schema, newest.as_ref());
        // What the registry compares is not known.
        advised.advice.retain(|advice| advice.code != Code::NotCompared);
        if let (Ok(new), Some(Past { version, schema: Ok(old) })) = (&schema, &newest) {
            let is_told = |one: &Advice| advised.advice.iter().any(|told| told.path == one.path);
            let unread: Vec<Advice> = self.unread(new, old, *version).into_iter().filter(|one| !is_told(one)).collect();
            advised.advice.extend(unread);
        }
        advised
    }

    /// What new readers lose of data, by rules that may not be the registry's.
    fn unread(&self, new: &Parsed, old: &Parsed, version: Version) -> Vec<Advice> {
        let profile = &CONFLUENT_8_3;
        let order = advice::of_change(&self.change(new, old, &format!("version {version}"), profile)).order;
        let taken = Taken::by(order, Direction::Backward);
        let all = engine::differences(new, old, profile, self.history.policy).unwrap_or_default();
        let lost = all.into_iter().filter(|one| one.breaks && !one.is_told_elsewhere()).map(|one| one.knowing(taken));
        lost.filter(|one| one.harm != Harm::None)
            .map(|one| Advice {
                code: Code::ValuesMayNotFit,
                message: engine::sentence(&one, Direction::Backward, version),
                path: one.path,
                remedy: None,
            })
            .collect()
    }

    fn change<'a>(&self, new: &'a Parsed, old: &'a Parsed, old_name: &'a str, profile: &'a Profile) -> Change<'a> {
        let (level, policy, is_key) = (self.level, self.history.policy, self.is_key);
        Change { old, new, old_name, level, profile, policy, is_key }
    }

    fn advice_on(&self, schema: &Result<Parsed, Unreadable>, newest: Option<&Past>) -> Advised {
        let Ok(new) = schema else { return Advised::default() };
        let Some(newest) = newest else { return Advised { advice: advice::of_schema(new), order: None } };
        let Ok(old) = &newest.schema else { return Advised::default() };
        advice::of_change(&self.change(new, old, &format!("version {}", newest.version), self.profile))
    }
}

/// What breaks the level, by what it does to data: none of it harms data of the newest version where that is all read.
/// Those that tell for others come first.
fn known_harm(verdict: &Verdict, newest: Option<Version>, order: Option<UpgradeOrder>) -> Vec<Violation> {
    let Verdict::Incompatible(all) = verdict else { return Vec::new() };
    let taken = |one: &Violation| Taken::by(order.filter(|_| Some(one.version) == newest), one.direction);
    let told = |one: &Violation| Violation { difference: one.difference.clone().knowing(taken(one)), ..*one };
    let mut all: Vec<Violation> = all.iter().map(told).collect();
    all.sort_by_key(|one| one.difference.is_told_elsewhere());
    all
}

/// Whether the newest version is read, or reads, and an older one is not.
fn breaks_only_before(levels: LevelVerdicts, direction: Direction) -> bool {
    let (latest, all) = match direction {
        Direction::Backward => (Level::Backward, Level::BackwardTransitive),
        Direction::Forward => (Level::Forward, Level::ForwardTransitive),
    };
    (levels.of(latest), levels.of(all)) == (LevelVerdict::Compatible, LevelVerdict::Incompatible)
}

/// The check itself failed, which is a mistake of ours: the registry decides.
fn cannot_tell() -> Judged {
    Judged {
        answer: EngineAnswer::Unknown,
        violations: Vec::new(),
        levels: None,
        order: None,
        compared: Vec::new(),
        advice: Vec::new(),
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

fn explained(violation: &Violation, hint: Option<String>) -> Explained {
    let Violation { version, direction, difference } = violation;
    Explained {
        rule: Some(difference.rule.to_string()),
        path: Some(difference.path.clone()).filter(|path| !path.is_empty()),
        version: Some(*version),
        message: engine::sentence(difference, *direction, *version),
        hint,
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::compat::APICURIO_3;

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
    fn what_a_change_of_protobuf_does_to_data_is_advised_on_whatever_the_registry_thinks_of_it(
        #[case] new: &str,
        #[case] expected: &[Code],
    ) {
        let message = |fields: &str| format!("syntax = \"proto3\"; message Order {{ {fields} }}");
        let (old, new) = (message("int32 id = 1; string note = 2;"), message(new));
        let judged = work(SchemaType::Protobuf, &[&old], &new).judge();
        assert_eq!(judged.answer, EngineAnswer::Unknown);
        assert_eq!(judged.order, None);
        let codes: Vec<Code> = judged.advice.iter().map(|advice| advice.code).collect();
        assert_eq!(codes, expected, "{:#?}", judged.advice);
    }
    /// Versions with a field b of int, without it, and with one of string.
    #[rstest]
    #[case::latest_only(Level::Backward, UpgradeOrder::AnyOrder, None)]
    #[case::all(
        Level::BackwardTransitive,
        UpgradeOrder::Coordinated,
        Some("version 3 breaks this already: mend that as well, or set BACKWARD for the subject")
    )]
    fn what_older_versions_break_counts_and_is_not_blamed_on_the_change(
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
        let judged = Work { level, ..work(SchemaType::Avro, &history.each_ref().map(String::as_str), &new) }.judge();
        assert_eq!(judged.order, Some(order));
        assert_eq!(judged.violations.first().and_then(|first| first.hint.as_deref()), hint);
    }
}
