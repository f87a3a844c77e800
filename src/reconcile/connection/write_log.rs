//! The audit log: one line for each write that was sent to a registry, whatever became of it.

use kube::Resource;

use crate::api::SchemaRegistry;
use crate::reconcile::unanswered::{Arrival, Content, UNSET};
use crate::reconcile::{ObjectKey, key_of};
use crate::registry::Outcome;
use crate::registry::admin::{LEVEL, MODE, Section};
use crate::registry::write_requests::{WriteRequest, WriteRequests};
use crate::schema::{SchemaId, Version};

/// The resource that asks for a write.
#[derive(Clone)]
pub struct Author {
    kind: String,
    key: ObjectKey,
    generation: Option<i64>,
}

impl Author {
    pub fn of<K: Resource<DynamicType = ()>>(object: &K) -> Author {
        let key = key_of(object);
        // The operator keeps a ClusterSchemaRegistry as a SchemaRegistry without a namespace.
        let kind = if key.is_cluster_scoped() { format!("Cluster{}", K::kind(&())) } else { K::kind(&()).into() };
        Author { kind, key, generation: object.meta().generation }
    }
}

/// The settings that a write changes, as `name=value`, before and after it.
#[derive(Clone, Debug, PartialEq)]
pub struct SettingsChange {
    pub old: String,
    pub new: String,
}

/// What a write does.
pub enum Action {
    /// The id comes with the registry's answer, and the version with the read-back.
    Register {
        id: Option<SchemaId>,
        version: Option<Version>,
    },
    Set(Section, SettingsChange),
    Remove(Section, SettingsChange),
    SoftDelete,
    HardDelete,
    Restore,
}

impl Action {
    fn of_arrival(Arrival { write, version }: &Arrival) -> Action {
        let change = |new: String| SettingsChange { old: String::new(), new };
        match write.content() {
            Content::Version(_) => {
                let (id, version) = version.unzip();
                Action::Register { id, version }
            }
            Content::Level(Some(level)) => Action::Set(Section::Config, change(format!("{LEVEL}={level}"))),
            Content::Level(None) => Action::Remove(Section::Config, change(String::new())),
            Content::Settings(settings) => {
                let listed: Vec<_> = settings.iter().map(|(name, value)| format!("{name}={value}")).collect();
                let change = change(listed.join(" "));
                match settings.get(MODE) {
                    Some(mode) if mode == UNSET => Action::Remove(Section::Mode, change),
                    Some(_) => Action::Set(Section::Mode, change),
                    None => Action::Set(Section::Config, change),
                }
            }
        }
    }

    fn name(&self) -> &'static str {
        match self {
            Action::Register { .. } => "register",
            Action::Set(Section::Config, _) => "set-config",
            Action::Set(Section::Mode, _) => "set-mode",
            Action::Remove(Section::Config, _) => "remove-config",
            Action::Remove(Section::Mode, _) => "remove-mode",
            Action::SoftDelete => "soft-delete",
            Action::HardDelete => "hard-delete",
            Action::Restore => "restore",
        }
    }
}

/// The writes of one reconcile. They are logged in order, at the latest when this is dropped.
pub struct WriteLog {
    pub author: Author,
    /// The name of a ClusterSchemaRegistry, or `namespace/name` of a SchemaRegistry.
    registry: String,
    pending: Vec<(Action, WriteRequests)>,
}

impl WriteLog {
    /// The writes are those of the registry resource itself, until `author` is set.
    pub fn new(registry: &SchemaRegistry) -> WriteLog {
        let author = Author::of(registry);
        let key = &author.key;
        let registry = if key.is_cluster_scoped() { key.name.clone() } else { key.qualified() };
        WriteLog { author, registry, pending: Vec::new() }
    }

    /// Notes a write that is about to be sent. The client records its requests in the result.
    pub fn begin(&mut self, action: Action) -> WriteRequests {
        let requests = WriteRequests::default();
        self.pending.push((action, requests.clone()));
        requests
    }

    /// Logs the write that has just ended. An accepted registration waits for its read-back, and later writes wait
    /// behind it.
    pub fn end(&mut self, registered: Option<SchemaId>) {
        if let Some((Action::Register { id, .. }, _)) = self.pending.last_mut() {
            *id = registered;
        }
        if !self.pending.iter().any(|(action, _)| matches!(action, Action::Register { id: Some(_), .. })) {
            self.flush();
        }
    }

    /// Logs the waiting writes. `latest` is the subject's latest version, as read after them.
    pub fn read_back(&mut self, latest: Option<(SchemaId, Version)>) {
        for (action, _) in &mut self.pending {
            if let Action::Register { id, version } = action
                && let Some((latest_id, latest_version)) = latest
                && *id == Some(latest_id)
            {
                *version = Some(latest_version);
            }
        }
        self.flush();
    }

    /// Logs a write of an earlier process. Its request, its generation and the old settings are unknown.
    pub fn arrival(&self, subject: &str, arrival: &Arrival) {
        let action = Action::of_arrival(arrival);
        let (id, version) = arrival.version.unzip();
        let new = if let Action::Set(_, change) = &action { Some(change.new.as_str()) } else { None };
        tracing::info!(
            kind = self.author.kind,
            namespace = self.author.key.namespace,
            resource = self.author.key.name,
            registry = self.registry,
            subject,
            action = action.name(),
            version = version.map(Version::number),
            id = id.map(|id| id.0),
            new,
            outcome = Outcome::Success.as_str(),
            status = 0,
            "registry write"
        );
    }

    fn flush(&mut self) {
        for (action, requests) in std::mem::take(&mut self.pending) {
            requests.take().iter().for_each(|request| self.log(&action, request));
        }
    }

    fn log(&self, action: &Action, request: &WriteRequest) {
        let (id, version, change) = match action {
            Action::Register { id, version } => (*id, *version, None),
            Action::Set(_, change) | Action::Remove(_, change) => (None, None, Some(change)),
            Action::SoftDelete | Action::HardDelete | Action::Restore => (None, None, None),
        };
        tracing::info!(
            kind = self.author.kind,
            namespace = self.author.key.namespace,
            resource = self.author.key.name,
            generation = self.author.generation,
            registry = self.registry,
            subject = request.subject,
            action = action.name(),
            version = version.map(Version::number),
            id = id.map(|id| id.0),
            old = change.map(|change| change.old.as_str()),
            new = change.map(|change| change.new.as_str()),
            outcome = request.outcome().as_str(),
            host = request.host,
            route = %request.route,
            status = request.status.unwrap_or_default(),
            "registry write"
        );
    }
}

impl Drop for WriteLog {
    fn drop(&mut self) {
        self.flush();
    }
}
