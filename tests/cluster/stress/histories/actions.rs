//! Turns a step into changes of the cluster, the registry or the network.

use fastrand::Rng;
use reqwest::Method;
use serde_json::{Value, json};

use super::disturbances;
use super::invariants::{Fleet, consumers};
use super::registry::{LEVEL, MODE, Version};
use super::steps::{Action, Step};
use super::subjects::{Resource, Role, Scope, Subject};
use super::texts::{FieldType, Fields, OPTIONAL, Text, reference_name, schema_type};

/// The levels to draw from. Common ones are repeated, so that they are more likely.
const LEVELS: [&str; 10] = [
    "BACKWARD",
    "BACKWARD",
    "FORWARD",
    "FORWARD",
    "FULL",
    "FULL",
    "BACKWARD_TRANSITIVE",
    "FORWARD_TRANSITIVE",
    "FULL_TRANSITIVE",
    "NONE",
];

pub enum Change {
    Apply(Resource, Value),
    /// Sets this deletion policy if the resource has another, and deletes the resource.
    Delete(Resource, &'static str),
    /// Deletes the resource with Retain, and creates it with this spec.
    Recreate(Resource, Value),
    /// Writes or deletes the ConfigMap that a consumer names.
    SetConfigMap(Resource, Option<String>),
    /// A write by another client.
    Other(Method, String, Option<Value>),
    /// Gives the operator time to act on the first part of an apply.
    Pause,
    LoseAnswer,
    BeginOutage,
    EndOutage,
    RestartOperator,
}

/// The changes of a step, or none if it does not apply to the fleet as it is. `edit` numbers a new text.
pub fn changes(step: Step, edit: usize, fleet: Fleet<'_>) -> Option<Vec<Change>> {
    Builder { subject: step.subject, rng: Rng::with_seed(step.seed), edit, fleet }.build(step.action)
}

struct Builder<'a> {
    subject: Subject,
    rng: Rng,
    edit: usize,
    fleet: Fleet<'a>,
}

impl Builder<'_> {
    fn build(&mut self, action: Action) -> Option<Vec<Change>> {
        let subject = self.subject;
        let (schema, config) = (Resource::Schema(subject), Resource::Config(subject));
        let (own, context) = (Scope::Subject(subject), Scope::Context(subject.context));
        let put = |scope: Scope, body| Change::Other(Method::PUT, scope.path("config"), Some(body));
        let delete = |scope: Scope| Change::Other(Method::DELETE, scope.path("config"), None);
        Some(vec![match action {
            Action::Edit | Action::Break => Change::Apply(schema, self.new_text(action == Action::Break)),
            Action::DropField => Change::Apply(schema, self.without_field()?),
            Action::DropFieldAndBlock => {
                // The consumer arrives second, so only the operator's grace period lets it block the change.
                let reader = self.consumer(self.latest()?.text.fields(), "Block");
                let consumer = Change::Apply(self.free_consumer(), reader);
                return Some(vec![Change::Apply(schema, self.without_field()?), Change::Pause, consumer]);
            }
            Action::DeclareBlock => Change::Apply(self.free_consumer(), self.new_consumer("Block")),
            Action::DeclareWarn => Change::Apply(self.free_consumer(), self.new_consumer("Warn")),
            Action::UpdateConsumer => {
                let (consumer, text) = (self.existing_consumer()?, self.fleet.model.current(schema)?.text()?);
                let enforcement = self.spec(consumer)?["enforcement"].take();
                Change::Apply(consumer, self.consumer(text.fields(), enforcement.as_str()?))
            }
            Action::SwitchEnforcement => {
                let consumer = self.existing_consumer()?;
                let other = if self.fleet.model.last(consumer).is_blocking() { "Warn" } else { "Block" };
                Change::Apply(consumer, with(self.spec(consumer)?, "enforcement", other.into()))
            }
            Action::DeleteConsumer => Change::Delete(self.existing_consumer()?, "Retain"),
            Action::RecreateConsumer
            | Action::CorruptConsumerText
            | Action::DelayConsumerText
            | Action::LoseConsumerText
            | Action::LoseConsumerReference
            | Action::LoseConsumerVersion
            | Action::LoseConsumerRegistry => {
                return disturbances::changes(action, self.existing_consumer()?, self.edit, self.fleet);
            }
            Action::Override => Change::Apply(schema, with(self.spec(schema)?, "override", self.offered_override()?)),
            Action::RollBack => {
                Change::Apply(schema, with(self.spec(schema)?, "schema", self.older_spec()?["schema"].take()))
            }
            Action::EditMetadata => Change::Apply(schema, with(self.spec(schema)?, "metadata", self.metadata())),
            Action::SetSchemaLevel => {
                let level = if self.rng.u8(..4) == 0 { Value::Null } else { self.level() };
                Change::Apply(schema, with(self.spec(schema)?, LEVEL, level))
            }
            Action::Configure => Change::Apply(config, with(self.config(0), LEVEL, self.level())),
            Action::ConfigureWithoutLevel => Change::Apply(config, self.config(1)),
            Action::SetMode => {
                let mode = if self.fleet.state.at(own).is_read_only() { "READWRITE" } else { "READONLY" };
                Change::Apply(config, with(self.spec(config).unwrap_or_else(|| self.config(1)), MODE, mode.into()))
            }
            Action::DeleteWithRetain | Action::SoftDelete | Action::HardDelete => {
                self.spec(schema).map(|_| Change::Delete(schema, subject.deletion_policy()))?
            }
            Action::DeleteConfigWithRetain => self.spec(config).map(|_| Change::Delete(config, "Retain"))?,
            Action::Reset => self.spec(config).map(|_| Change::Delete(config, "Reset"))?,
            Action::RecreateSchema => Change::Recreate(schema, self.spec(schema)?),
            Action::RecreateConfig => Change::Recreate(config, self.spec(config)?),
            Action::ApplyStaleYaml => Change::Recreate(schema, self.older_spec()?),
            Action::SetGlobal | Action::SetGlobalReadOnly => self.global(action == Action::SetGlobalReadOnly)?,
            Action::OtherRegisters | Action::OtherTags => self.foreign_version(action == Action::OtherTags)?,
            Action::OtherConfigures => put(own, self.foreign_settings()),
            Action::OtherDeletesConfig => delete(own),
            Action::OtherConfiguresContext => put(context, self.foreign_settings()),
            Action::OtherConfiguresRoot => {
                // Use another level than the declared one, so that the operator's restore is visible over REST.
                let declared = self.spec(Resource::Registry(subject.context))?["global"][LEVEL].take();
                let level = self.rng.choice(LEVELS.into_iter().filter(|it| declared != *it).collect::<Vec<_>>());
                let settings = json!({LEVEL: level, "validateFields": self.rng.bool()});
                return Some(vec![delete(context), put(Scope::Root, settings)]);
            }
            Action::LoseAnswer => Change::LoseAnswer,
            Action::BeginOutage => Change::BeginOutage,
            Action::EndOutage => Change::EndOutage,
            Action::RestartOperator => Change::RestartOperator,
        }])
    }

    fn spec(&self, resource: Resource) -> Option<Value> {
        self.fleet.model.current(resource).map(|it| it.spec.clone())
    }

    fn latest(&self) -> Option<&Version> {
        self.fleet.state.of(self.subject).latest()
    }

    fn level(&mut self) -> Value {
        json!(self.rng.choice(LEVELS))
    }

    fn target(&self) -> Value {
        json!({"registryRef": {"name": self.subject.context.name()}, "subject": self.subject.local_name()})
    }

    fn new_schema(&self) -> Value {
        let subject = self.subject;
        let mut spec = with(self.target(), "schemaType", schema_type(subject.format).into());
        spec["deletionPolicy"] = subject.deletion_policy().into();
        if let Some(referent) = subject.referent() {
            let (name, schema) = (reference_name(subject.format), json!({"name": Resource::Schema(referent).name()}));
            spec["references"] = json!([match subject.role {
                Role::Hard => json!({"name": name, "subject": referent.local_name(), "version": "latest"}),
                Role::Follower => json!({"name": name, "schemaRef": schema, "follow": "Always"}),
                _ => json!({"name": name, "schemaRef": schema}),
            }]);
        }
        self.fleet.model.preset(subject.context).spec("Schema", spec)
    }

    fn new_text(&mut self, is_breaking: bool) -> Value {
        let old = self.latest().map_or(FieldType::Narrow, |it| it.text.field_type);
        // A change to or from a string breaks every level, so it is more likely.
        let others: Vec<_> = FieldType::ALL.into_iter().chain([FieldType::String]).filter(|it| *it != old).collect();
        let field_type = self.rng.choice(others).filter(|_| is_breaking).unwrap_or(old);
        let optional = self.latest().map_or([true; 2], |it| it.text.optional).map(|it| it || self.rng.u8(..4) > 0);
        self.with_text(Text { edit: self.edit, field_type, optional })
    }

    /// The latest version without one of its optional fields.
    fn without_field(&mut self) -> Option<Value> {
        let mut text = Text { edit: self.edit, ..self.latest()?.text };
        let present: Vec<_> = (0..OPTIONAL.len()).filter(|it| text.optional[*it]).collect();
        text.optional[self.rng.choice(present)?] = false;
        Some(self.with_text(text))
    }

    /// The Schema's spec with a new text. An earlier override stays in the spec, where it must have no effect.
    fn with_text(&mut self, text: Text) -> Value {
        let mut spec = self.spec(Resource::Schema(self.subject)).unwrap_or_else(|| self.new_schema());
        spec["schema"] = text.render(self.subject).into();
        // A shared type that is not adopted would stall its users too.
        let adoption = match self.rng.u8(..5) {
            _ if self.subject.role == Role::Shared => "Update",
            0 => "IfLatest",
            1 => "IfAdditive",
            _ => "Update",
        };
        with(spec, "adoption", adoption.into())
    }

    /// A consumer that does not exist yet, or else one to replace.
    fn free_consumer(&mut self) -> Resource {
        let all = self.subject.consumers();
        all.into_iter().find(|it| self.spec(*it).is_none()).unwrap_or_else(|| all[self.rng.usize(..all.len())])
    }

    /// An existing consumer. Prefers one that blocks a change now, and then any with `enforcement: Block`.
    fn existing_consumer(&mut self) -> Option<Resource> {
        let (subject, fleet) = (self.subject, self.fleet);
        let mut all = subject.consumers();
        self.rng.shuffle(&mut all);
        let existing = all.into_iter().filter_map(|it| Some((it, fleet.model.current(it)?)));
        Some(existing.max_by_key(|(_, it)| (consumers::holds_change(subject, it, fleet), it.is_blocking()))?.0)
    }

    fn consumer(&self, fields: Fields, enforcement: &str) -> Value {
        let mut spec = with(self.target(), "schemaType", schema_type(self.subject.format).into());
        spec["schema"] = fields.render_reader(self.subject).into();
        with(spec, "enforcement", enforcement.into())
    }

    /// The spec of a new consumer. Most can read the latest version.
    fn new_consumer(&mut self, enforcement: &str) -> Value {
        let field_type = match self.rng.u8(..8) {
            0 => self.rng.choice(FieldType::ALL),
            1 | 2 => None,
            _ => self.latest().map(|it| it.text.field_type),
        };
        let optional = OPTIONAL.map(|_| self.rng.u8(..5) > 0);
        let mut spec = self.consumer(Fields { field_type, optional }, enforcement);
        if self.rng.u8(..4) == 0 {
            spec["version"] = self.version_number().into();
            spec = with(with(spec, "schema", Value::Null), "schemaType", Value::Null);
        }
        if self.rng.u8(..6) == 0 {
            spec["oldestVersion"] = self.version_number().into();
        }
        spec
    }

    /// The latest version, a recent one, or the next one.
    fn version_number(&mut self) -> i64 {
        let offset = self.rng.choice([-2, -1, 0, 0, 0, 1]).unwrap_or_default();
        (self.latest().map_or(0, |it| it.number) + offset).max(1)
    }

    fn offered_override(&self) -> Option<Value> {
        let resource = Resource::Schema(self.subject);
        let rejected = self.fleet.status(resource).ok()?;
        let message = rejected.condition("Compatible")?["message"].as_str()?;
        let offer = &message[message.rfind("override: {")?..];
        let mut block: Value = serde_saphyr::from_str(offer).expect("the offer is YAML");
        let old = self.fleet.state.of(self.subject).version(rejected.latest()?)?.text;
        let new = self.fleet.model.current(resource)?.text()?;
        Some(with(block["override"].take(), "reason", format!("{new} replaces {old}").into()))
    }

    fn older_spec(&mut self) -> Option<Value> {
        let content = self.fleet.state.of(self.subject);
        let is_older =
            |it: &&Value| it["schema"].as_str().and_then(Text::find).is_some_and(|it| content.has_superseded(it));
        let older: Vec<_> = self.fleet.model.past(Resource::Schema(self.subject)).iter().filter(is_older).collect();
        let spec = with(self.rng.choice(older)?.clone(), "override", Value::Null);
        Some(with(spec, "deletionPolicy", self.subject.deletion_policy().into()))
    }

    fn metadata(&mut self) -> Value {
        let tags = json!({format!("**.own{}", self.rng.u8(..2)): [self.rng.choice(["PII", "PRIVATE"])]});
        match self.rng.u8(..6) {
            0 => Value::Null,
            1 | 2 => json!({"tags": tags, "properties": {"major": self.rng.choice(["1", "2"])}}),
            _ => json!({"tags": tags}),
        }
    }

    /// Some settings other than the level and the mode.
    fn settings(&mut self, at_least: usize) -> Value {
        let mut all = [
            ("normalize", json!(self.rng.bool())),
            ("validateFields", json!(self.rng.bool())),
            ("compatibilityGroup", json!("major")),
            ("defaultMetadata", json!({"properties": {"owner": self.rng.choice(["shop", "billing"])}})),
        ];
        self.rng.shuffle(&mut all);
        all.into_iter().take(self.rng.usize(at_least..3)).collect()
    }

    /// A SubjectConfig without a level. It unlocks a subject that an earlier one left read-only.
    fn config(&mut self, settings: usize) -> Value {
        let mut spec = self.settings(settings);
        spec.as_object_mut().expect("an object").extend(self.target().as_object().cloned().into_iter().flatten());
        let state = self.fleet.state;
        if state.of(self.subject).is_read_only() && !state.at(Scope::Context(self.subject.context)).is_read_only() {
            spec[MODE] = "READWRITE".into();
        }
        with(spec, "deletionPolicy", json!(self.rng.choice(["Retain", "Reset"])))
    }

    fn global(&mut self, is_read_only: bool) -> Option<Change> {
        let resource = Resource::Registry(self.subject.context);
        let mut global = match self.rng.u8(..4) {
            0 => json!({LEVEL: self.level()}),
            1 => json!({LEVEL: self.level(), "normalize": self.rng.bool()}),
            2 => json!({"normalize": self.rng.bool()}),
            _ => Value::Null,
        };
        if is_read_only || self.fleet.state.at(resource.scope()).is_read_only() {
            // The level stays, because a pending change could be registered between the two writes.
            global = with(global, LEVEL, self.spec(resource)?["global"][LEVEL].take());
            global[MODE] = if is_read_only { "READONLY" } else { "READWRITE" }.into();
        }
        Some(Change::Apply(resource, with(self.spec(resource)?, "global", global)))
    }

    fn foreign_settings(&mut self) -> Value {
        match self.rng.u8(..4) {
            0 => json!({LEVEL: "NONE"}),
            1 => self.settings(1),
            _ => with(self.settings(0), LEVEL, self.level()),
        }
    }

    /// A compatible successor of the latest version: another text, or the same one with one more tag.
    fn foreign_version(&mut self, only_tags: bool) -> Option<Change> {
        let optional = OPTIONAL.map(|_| self.rng.u8(..4) > 0);
        let (subject, latest) = (self.subject, self.latest()?);
        let text = if only_tags { latest.text } else { Text { edit: self.edit, optional, ..latest.text } };
        let mut body = json!({"schemaType": schema_type(subject.format), "schema": text.render(subject)});
        if let Some(referent) = subject.referent() {
            let name = reference_name(subject.format);
            body["references"] = json!([{"name": name, "subject": referent.to_string(), "version": latest.referent}]);
        }
        if only_tags {
            for (pointer, value) in &latest.entries {
                let (part, name) = pointer[1..].split_once('/').expect("an entry is in a part");
                body["metadata"][part][name] = value.clone();
            }
            body["metadata"]["tags"]["**.other"] = json!([format!("STEWARD{}", self.edit)]);
        }
        Some(Change::Other(Method::POST, Scope::Subject(subject).path("subjects") + "/versions", Some(body)))
    }
}

/// An object with one field replaced. Null removes it.
pub fn with(mut object: Value, name: &str, value: Value) -> Value {
    object[name] = value;
    object.as_object_mut().expect("an object").retain(|_, value| !value.is_null());
    object
}
