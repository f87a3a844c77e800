//! The fake registry's data.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Map, Value};
use sha2::{Digest, Sha256};

/// The key of the global level and mode. Not a valid subject name.
pub const GLOBAL: &str = "";

/// The scope above the global one and above every context.
pub const GLOBAL_CONTEXT: &str = ":.__GLOBAL:";

/// A version of a subject.
#[derive(Clone, Debug)]
pub struct Entry {
    pub version: i64,
    pub id: i64,
    pub schema_type: String,
    pub text: String,
    pub identity: String,
    pub references: Vec<Value>,
    /// Name and text of direct and indirect references.
    pub referenced: Vec<(String, String)>,
    pub metadata: Option<Value>,
    pub deleted: bool,
    /// The timestamp in milliseconds, as Confluent reports it.
    pub ts: i64,
}

impl Entry {
    /// The text for compatibility checks, with Avro references inlined.
    pub fn compared(&self) -> &str {
        if self.references.is_empty() { &self.text } else { &self.identity }
    }
}

/// How a server differs from the default one of its flavour.
#[derive(Clone, Copy, Debug, Default)]
pub struct Deployment {
    /// Another release. Confluent reports it, and behaves as 7.6.1, 8.3.1 or 8.4.2 does. Redpanda has no contexts
    /// before 26.2, and no metadata before 26.1.
    pub release: Option<[u32; 3]>,
    /// Whether Redpanda is a shadow cluster, which rejects all writes.
    pub is_shadow: bool,
    /// Whether Redpanda's storage topic has no leader.
    pub lacks_leader: bool,
    /// The `Server` header of a proxy in front of Redpanda.
    pub proxy: Option<&'static str>,
    /// Confluent removes the subjects with this prefix from a page that it has already cut, as its access control may.
    pub filtered_prefix: Option<&'static str>,
}

impl Deployment {
    pub fn of_release(release: [u32; 3]) -> Deployment {
        Deployment { release: Some(release), ..Deployment::default() }
    }

    pub fn is_before(&self, release: [u32; 3]) -> bool {
        self.release.is_some_and(|own| own < release)
    }

    /// Whether this is a Confluent that merges configs over all scopes, and has `force` and LOGICAL.
    pub fn is_like_confluent_8_4(&self) -> bool {
        let release = self.release.map(<(u32, u32, u32)>::from);
        matches!(release, Some((8, 0, 9..) | (8, 1, 7..) | (8, 2, 5..) | (8, 3, 3..) | (8, 4.., _) | (9.., ..)))
    }
}

#[derive(Clone, Debug)]
pub struct Store {
    pub subjects: BTreeMap<String, BTreeMap<i64, Entry>>,
    pub configs: BTreeMap<String, Map<String, Value>>,
    pub modes: BTreeMap<String, String>,
    /// Deleted content, for registries that never release ids.
    pub kept: Vec<Entry>,
    /// The contexts in which Confluent has ever stored a version.
    pub contexts: BTreeSet<String>,
    pub next_id: i64,
    pub clock: i64,
    pub cluster_id: String,
    /// Whether Karapace is replaying its topic.
    pub is_loading: bool,
    /// The subjects that Karapace's ACLs hide from the client.
    pub hidden: BTreeSet<String>,
    pub deployment: Deployment,
    /// What a real registry stored for a text, by that text and whether it was normalized.
    pub spellings: BTreeMap<(String, bool), String>,
    /// The digests of all texts that were ever stored, so that a new one needs no search in a large registry.
    pub text_digests: BTreeSet<[u8; 32]>,
}

impl Store {
    pub(super) fn new(deployment: Deployment) -> Store {
        Store {
            subjects: BTreeMap::new(),
            configs: BTreeMap::new(),
            modes: BTreeMap::new(),
            kept: Vec::new(),
            spellings: BTreeMap::new(),
            text_digests: BTreeSet::new(),
            next_id: 1,
            cluster_id: "fake-kafka".to_owned(),
            is_loading: false,
            contexts: BTreeSet::new(),
            hidden: BTreeSet::new(),
            deployment,
            clock: 1_764_500_000_000,
        }
    }

    /// Every version of a subject, deleted ones too, oldest first.
    pub fn all(&self, subject: &str) -> impl DoubleEndedIterator<Item = &Entry> {
        self.subjects.get(subject).into_iter().flat_map(|versions| versions.values())
    }

    /// The versions that are not deleted, oldest first.
    pub fn live(&self, subject: &str) -> impl DoubleEndedIterator<Item = &Entry> {
        self.all(subject).filter(|entry| !entry.deleted)
    }

    pub fn latest(&self, subject: &str) -> Option<&Entry> {
        self.live(subject).next_back()
    }

    /// A setting that is in force on Confluent.
    pub fn setting(&self, subject: &str, name: &str) -> &Value {
        // An alias is never merged.
        let depth = if name == "alias" { 1 } else { usize::MAX };
        self.configs_in_force(subject).take(depth).find_map(|config| config.get(name)).unwrap_or(&Value::Null)
    }

    /// All settings that are in force on Confluent.
    pub fn config(&self, subject: &str) -> Map<String, Value> {
        let names = self.configs_in_force(subject).flat_map(Map::keys);
        let settings = names.map(|name| (name.clone(), self.setting(subject, name).clone()));
        settings.filter(|(_, value)| !value.is_null()).collect()
    }

    /// Nearest first. Release 8.3.1 uses only the nearest config, and 8.4.2 merges them field by field:
    /// <https://github.com/confluentinc/schema-registry/blob/v8.4.2/core/src/main/java/io/confluent/kafka/schemaregistry/storage/AbstractSchemaRegistry.java#L1765>
    fn configs_in_force(&self, subject: &str) -> impl Iterator<Item = &Map<String, Value>> {
        let depth = if self.deployment.is_like_confluent_8_4() { usize::MAX } else { 1 };
        scopes(subject).into_iter().filter_map(|scope| self.configs.get(scope)).take(depth)
    }

    pub fn exists(&self, subject: &str) -> bool {
        self.all(subject).next().is_some()
    }

    pub fn is_live(&self, subject: &str) -> bool {
        self.live(subject).next().is_some()
    }

    pub fn next_version(&self, subject: &str) -> i64 {
        self.all(subject).map(|entry| entry.version).max().unwrap_or(0) + 1
    }

    /// Every version of every subject.
    pub fn everything(&self) -> impl Iterator<Item = (&String, &Entry)> {
        self.subjects.iter().flat_map(|(subject, versions)| versions.values().map(move |entry| (subject, entry)))
    }

    pub fn with_text<'a>(&'a self, text: &'a str) -> impl Iterator<Item = (&'a String, &'a Entry)> {
        let was_stored = self.text_digests.contains(&<[u8; 32]>::from(Sha256::digest(text)));
        self.everything().take_while(move |_| was_stored).filter(move |(_, entry)| entry.text == text)
    }

    /// The version that carries an id, of whichever subject.
    pub fn by_id(&self, id: i64) -> Option<(&String, &Entry)> {
        self.everything().find(|(_, entry)| entry.id == id)
    }

    /// The version that carries an id in the context of a subject.
    pub fn by_id_in(&self, subject: &str, id: i64) -> Option<&Entry> {
        let mut all = self.everything();
        all.find(|(name, entry)| entry.id == id && context(name) == context(subject)).map(|(_, entry)| entry)
    }

    /// Each context numbers its ids separately.
    pub fn next_id_for(&self, subject: &str) -> i64 {
        let used = self.everything().filter(|(name, _)| context(name) == context(subject)).map(|(_, entry)| entry.id);
        if context(subject) == GLOBAL { self.next_id } else { used.max().unwrap_or(0) + 1 }
    }

    pub fn add(&mut self, subject: &str, entry: Entry) {
        self.insert(subject, entry, false);
    }

    /// Like [`add`](Self::add), but an id in another context does not advance the default context's counter.
    pub fn add_in_context(&mut self, subject: &str, entry: Entry) {
        self.insert(subject, entry, true);
    }

    fn insert(&mut self, subject: &str, mut entry: Entry, has_contexts: bool) {
        self.clock += 1;
        entry.ts = self.clock;
        self.text_digests.insert(Sha256::digest(&entry.text).into());
        if context(subject) == GLOBAL || !has_contexts {
            self.next_id = self.next_id.max(entry.id + 1);
        }
        self.subjects.entry(subject.to_owned()).or_default().insert(entry.version, entry);
    }

    /// Marks versions as deleted and returns their numbers.
    pub fn soft_delete(&mut self, subject: &str, only: Option<i64>) -> Vec<i64> {
        let versions = self.subjects.get_mut(subject).into_iter().flat_map(|versions| versions.values_mut());
        let chosen = versions.filter(|entry| !entry.deleted && only.is_none_or(|only| entry.version == only));
        chosen.map(|entry| (entry.deleted = true, entry.version).1).collect()
    }

    /// Removes versions permanently and returns their numbers. Removing the last also removes the subject's settings.
    pub fn hard_delete(&mut self, subject: &str, only: Option<i64>) -> Vec<i64> {
        let Some(versions) = self.subjects.get_mut(subject) else {
            return Vec::new();
        };
        let numbers: Vec<i64> =
            versions.keys().copied().filter(|version| only.is_none_or(|only| *version == only)).collect();
        for number in &numbers {
            self.kept.extend(versions.remove(number));
        }
        if versions.is_empty() {
            self.subjects.remove(subject);
            self.configs.remove(subject);
            self.modes.remove(subject);
        }
        numbers
    }

    pub(super) fn compact(&mut self, has_contexts: bool) {
        let counted = self.everything().filter(|(subject, _)| !has_contexts || context(subject) == GLOBAL);
        self.next_id = counted.map(|(_, entry)| entry.id).max().unwrap_or(0) + 1;
        self.kept.clear();
    }

    /// The names that begin with a prefix and of which `wanted` is true.
    pub fn names(&self, prefix: &str, wanted: impl Fn(&str) -> bool) -> Vec<String> {
        let names = self.subjects.keys().filter(|name| name.starts_with(prefix));
        names.filter(|name| wanted(name)).cloned().collect()
    }
}

/// A deterministic hash of the content.
pub fn guid(text: &str, metadata: Option<&Value>) -> String {
    let digest = Sha256::digest(format!("{text}\n{}", metadata.map(Value::to_string).unwrap_or_default()));
    let hex: String = digest.iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    format!("{}-{}-{}-{}-{}", &hex[..8], &hex[8..12], &hex[12..16], &hex[16..20], &hex[20..])
}

/// The prefix `:.name:` of a subject, or [`GLOBAL`].
pub fn context(subject: &str) -> &str {
    subject.strip_prefix(":.").and_then(|rest| rest.find(':')).map_or(GLOBAL, |end| &subject[..end + 3])
}

/// Qualifies a subject name with the context of the subject `user`.
pub fn qualified(user: &str, name: &str) -> String {
    match name.strip_prefix(":.:") {
        Some(in_default_context) if context(user) != GLOBAL => in_default_context.to_owned(),
        _ if name.starts_with(":.") => name.to_owned(),
        _ => format!("{}{name}", context(user)),
    }
}

/// The scopes that a subject's settings come from, nearest first.
pub fn scopes(subject: &str) -> [&str; 3] {
    [subject, context(subject), GLOBAL_CONTEXT]
}
