//! The registry's content, as REST shows it.

use std::collections::BTreeMap;
use std::sync::Arc;

use reqwest::Method;
use serde_json::{Map, Value};

use super::subjects::{Scope, Subject};
use super::texts::Text;
use crate::fixture::plain::Plain;

pub const LEVEL: &str = "compatibility";
pub const MODE: &str = "mode";

/// The settings that a history changes.
pub const SETTINGS: [&str; 6] = [LEVEL, MODE, "normalize", "validateFields", "compatibilityGroup", "defaultMetadata"];

/// The config and the mode, under the names that specs use.
pub type Settings = Map<String, Value>;

/// Tags and properties by JSON pointer, such as `/tags/**.value`.
pub type Entries = BTreeMap<String, Value>;

/// The content of every scope. Cheap to clone, because each write keeps the states before and after it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct State(BTreeMap<Scope, Arc<Content>>);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Content {
    pub effective: Settings,
    /// The settings of the scope itself. The root and the default context show the built-in ones if they have none.
    pub own: Settings,
    pub live: Vec<Version>,
    pub soft_deleted: Vec<Version>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Version {
    pub number: i64,
    pub text: Text,
    /// The referenced version of the shared type.
    pub referent: Option<i64>,
    pub entries: Entries,
}

impl State {
    pub async fn read(registry: &Plain) -> State {
        let mut state = State::default();
        state.refresh(registry, Scope::Root).await;
        state
    }

    /// Reads everything that a write to this scope should be able to change. Known versions are not fetched again.
    pub async fn refresh(&mut self, registry: &Plain, written: Scope) {
        let is_affected = |it: &Scope| *it == written || !matches!(written, Scope::Subject(_));
        for scope in Scope::all().filter(is_affected) {
            let known = self.0.get(&scope).cloned();
            let mut content = known.as_deref().cloned().unwrap_or_default();
            content.read_settings(registry, scope).await;
            if matches!(scope, Scope::Subject(_)) && (scope == written || known.is_none()) {
                content.read_versions(registry, scope).await;
            }
            self.0.insert(scope, Arc::new(content));
        }
    }

    pub fn at(&self, scope: Scope) -> &Content {
        &self.0[&scope]
    }

    pub fn of(&self, subject: Subject) -> &Content {
        self.at(Scope::Subject(subject))
    }
}

impl Content {
    pub fn setting(&self, name: &str) -> &Value {
        self.effective.get(name).unwrap_or(&Value::Null)
    }

    pub fn level(&self) -> &str {
        self.setting(LEVEL).as_str().expect("every scope has a level")
    }

    pub fn has_own_config(&self) -> bool {
        self.own.contains_key(LEVEL)
    }

    pub fn is_read_only(&self) -> bool {
        self.setting(MODE) == "READONLY"
    }

    pub fn latest(&self) -> Option<&Version> {
        self.live.last()
    }

    pub fn version(&self, number: i64) -> Option<&Version> {
        self.live.iter().find(|it| it.number == number)
    }

    /// Whether a text is in the history, but is not the latest.
    pub fn has_superseded(&self, text: Text) -> bool {
        self.live.iter().any(|it| it.text == text) && self.latest().is_some_and(|it| it.text != text)
    }

    async fn read_settings(&mut self, registry: &Plain, scope: Scope) {
        let read = async |query: &str| {
            let mut all = Settings::new();
            for route in ["config", "mode"] {
                let answer = registry.send(Method::GET, &(scope.path(route) + query), None).await;
                if answer.status != 404 {
                    all.extend(serde_json::from_value::<Settings>(answer.ok()).expect("settings are an object"));
                }
            }
            let level = all.remove("compatibilityLevel");
            all.extend(level.map(|level| (LEVEL.to_owned(), level)));
            all
        };
        (self.effective, self.own) = tokio::join!(read("?defaultToGlobal=true"), read(""));
    }

    async fn read_versions(&mut self, registry: &Plain, scope: Scope) {
        let path = scope.path("subjects") + "/versions";
        let known: Vec<_> = self.live.drain(..).chain(self.soft_deleted.drain(..)).collect();
        let listed = registry.send(Method::GET, &format!("{path}?deleted=true&deletedAsNegative=true"), None).await;
        if listed.status == 404 {
            return;
        }
        for signed in serde_json::from_value::<Vec<i64>>(listed.ok()).expect("versions are numbers") {
            let version = match known.iter().find(|it| it.number == signed.abs()) {
                Some(version) => version.clone(),
                None => Version::of(&registry.get(&format!("{path}/{}?deleted=true", signed.abs())).await),
            };
            if signed < 0 { &mut self.soft_deleted } else { &mut self.live }.push(version);
        }
        self.live.sort_by_key(|it| it.number);
        self.soft_deleted.sort_by_key(|it| it.number);
    }
}

impl Version {
    fn of(stored: &Value) -> Version {
        Version {
            number: stored["version"].as_i64().expect("a version has a number"),
            text: stored["schema"].as_str().and_then(Text::find).expect("only this test writes to the registry"),
            referent: stored["references"][0]["version"].as_i64(),
            entries: entries(&stored["metadata"]),
        }
    }
}

/// The tags and properties of some metadata, without the version stamp that Confluent adds.
pub fn entries(metadata: &Value) -> Entries {
    let of = |part: &'static str| {
        let all = metadata[part].as_object().into_iter().flatten().filter(|(name, _)| *name != "confluent:version");
        all.map(move |(name, value)| (format!("/{part}/{name}"), value.clone()))
    };
    of("tags").chain(of("properties")).collect()
}
