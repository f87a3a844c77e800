//! A minimal model of a registry subject: its versions and level. Verdicts come from the engine.

use std::collections::BTreeSet;

use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::{Direction, Engine, Profile, SchemaText, Unreadable, Verdict, Violation};
use schema_registrar::schema::{CanonicalForm, Reading, Version};
use serde_json::{Value, json};

/// The level of an unconfigured registry.
const DEFAULT_LEVEL: Level = Level::Backward;

#[derive(Clone, Copy, Debug)]
pub struct Text<'t> {
    pub schema_type: SchemaType,
    pub text: &'t str,
}

impl<'t> Text<'t> {
    fn schema(self) -> SchemaText<'t> {
        SchemaText::new(self.schema_type, self.text)
    }
}

/// What a candidate is compared with.
#[derive(Clone, Copy, Debug)]
pub enum Against {
    /// The latest live version, if there is one.
    Latest,
    /// Every live version.
    All,
    /// One version, which has to be live.
    Number(i64),
}

#[derive(Clone, Copy, Debug)]
pub enum Which {
    Latest,
    Number(i64),
}

struct Kept {
    number: i64,
    schema_type: SchemaType,
    text: String,
    is_live: bool,
}

impl Kept {
    fn text(&self) -> Text<'_> {
        Text { schema_type: self.schema_type, text: &self.text }
    }
}

pub struct Subject {
    engine: Engine,
    versions: Vec<Kept>,
    level: Option<Level>,
}

impl Subject {
    pub fn new(profile: &Profile) -> Subject {
        Subject { engine: Engine::new(profile), versions: Vec::new(), level: None }
    }

    pub fn set_level(&mut self, level: Level) -> Value {
        self.level = Some(level);
        json!({ "status": 200 })
    }

    /// Returns the live version with this text, whatever the level. Otherwise checks it against the live versions.
    pub fn register(&mut self, new: Text<'_>) -> Value {
        let live: Vec<i64> = self.live().collect();
        let Ok(verdict) = self.judge(new, &live) else { return failure(422, 42201) };
        if let Some(number) = self.find(new) {
            return json!({ "status": 200, "version": number });
        }
        match verdict {
            Verdict::Compatible => {}
            Verdict::Incompatible(violations) => return self.reported(failure(409, 40901), &violations),
            Verdict::RegistryError(_) => return failure(500, 500),
            other => return json!({ "cannot be told": format!("{other:?}") }),
        }
        let number = self.versions.iter().map(|kept| kept.number).max().unwrap_or(0) + 1;
        let Text { schema_type, text } = new;
        self.versions.push(Kept { number, schema_type, text: text.to_owned(), is_live: true });
        json!({ "status": 200, "version": number })
    }

    /// Always compares, even if the text is already registered.
    pub fn check(&self, new: Text<'_>, against: Against) -> Value {
        if self.engine.parse(new.schema(), Reading::New).is_err_and(|error| error.is_refusal()) {
            return json!({ "status": 200, "is_compatible": false });
        }
        let live: Vec<i64> = self.live().collect();
        let versions = match against {
            Against::All => live,
            Against::Latest => live.last().copied().into_iter().collect(),
            Against::Number(number) if live.contains(&number) => vec![number],
            Against::Number(_) => return failure(404, 40402),
        };
        match self.judge(new, &versions).expect("the candidate is valid") {
            Verdict::Compatible => json!({ "status": 200, "is_compatible": true }),
            Verdict::Incompatible(violations) => {
                self.reported(json!({ "status": 200, "is_compatible": false }), &violations)
            }
            Verdict::RegistryError(_) => failure(500, 500),
            other => json!({ "cannot be told": format!("{other:?}") }),
        }
    }

    pub fn lookup(&self, wanted: Text<'_>) -> Value {
        match self.find(wanted) {
            Some(number) => json!({ "status": 200, "version": number }),
            None => failure(404, 40403),
        }
    }

    pub fn versions(&self) -> Value {
        json!({ "status": 200, "value": self.live().collect::<Vec<_>>() })
    }

    /// Permanent deletion requires a soft delete first.
    pub fn delete_version(&mut self, which: Which, permanent: bool) -> Value {
        let number = match which {
            Which::Number(number) => Some(number),
            Which::Latest => self.live().last(),
        };
        let Some(at) = self.versions.iter().position(|kept| Some(kept.number) == number) else {
            return failure(404, 40402);
        };
        match (permanent, self.versions[at].is_live) {
            (false, true) => self.versions[at].is_live = false,
            (false, false) => return failure(404, 40406),
            (true, true) => return failure(404, 40407),
            (true, false) => drop(self.versions.remove(at)),
        }
        json!({ "status": 200, "value": number })
    }

    /// Deletes the versions, but keeps the subject's level.
    pub fn delete_subject(&mut self, permanent: bool) -> Value {
        let live: Vec<i64> = self.live().collect();
        if !permanent {
            self.versions.iter_mut().for_each(|kept| kept.is_live = false);
            return json!({ "status": 200, "value": live });
        }
        if !live.is_empty() {
            return failure(404, 40405);
        }
        let hidden: Vec<i64> = self.versions.drain(..).map(|kept| kept.number).collect();
        json!({ "status": 200, "value": hidden })
    }

    fn live(&self) -> impl Iterator<Item = i64> {
        self.versions.iter().filter(|kept| kept.is_live).map(|kept| kept.number)
    }

    fn find(&self, wanted: Text<'_>) -> Option<i64> {
        let wanted = form(wanted);
        let same = self.versions.iter().filter(|kept| kept.is_live && form(kept.text()) == wanted);
        same.map(|kept| kept.number).max()
    }

    fn level(&self) -> Level {
        self.level.unwrap_or(DEFAULT_LEVEL)
    }

    fn judge(&self, new: Text<'_>, numbers: &[i64]) -> Result<Verdict, Unreadable> {
        let named = self.versions.iter().filter(|kept| numbers.contains(&kept.number));
        let versions: Vec<_> = named
            .map(|kept| (Version::new(kept.number).expect("versions count from 1"), kept.text().schema()))
            .collect();
        self.engine.check(new.schema(), &versions, self.level()).map(|report| report.verdict)
    }

    /// Adds the first failing version and its differences, as the registry reports them. Confluent omits the version if
    /// only the forward half of FULL fails, and reports a schema type change as plain text.
    fn reported(&self, mut answer: Value, violations: &[Violation]) -> Value {
        let stopped_at = violations[0].version;
        let there = || violations.iter().filter(|violation| violation.version == stopped_at);
        let types: BTreeSet<&str> = there().map(|violation| violation.finding.rule().name()).collect();
        if types.contains("SCHEMA_TYPE_CHANGED") {
            return answer;
        }
        answer["error_types"] = json!(types);
        let asks_both = matches!(self.level(), Level::Full | Level::FullTransitive);
        if !asks_both || there().any(|violation| violation.finding.direction() == Direction::Backward) {
            answer["blamed_version"] = json!(stopped_at.number());
        }
        answer
    }
}

fn form(text: Text<'_>) -> CanonicalForm {
    CanonicalForm::read(text.schema_type, text.text).expect("the texts can be read")
}

fn failure(status: u16, code: u32) -> Value {
    json!({ "status": status, "error_code": code })
}
