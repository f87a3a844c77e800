//! Decides whether a status agrees with the registry. The fleet has converged when all of them do.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::{Fleet, Invariant, consumers, levels, settings};
use crate::fixture::snapshot::Snapshot;
use crate::stress::histories::gateway::Write;
use crate::stress::histories::journal::Journal;
use crate::stress::histories::model::Declaration;
use crate::stress::histories::registry::{MODE, Version};
use crate::stress::histories::subjects::{Context, Resource, Role, Scope, Subject};
use crate::stress::histories::texts::Text;

#[derive(Default)]
pub struct Oracle {
    /// Every version that the registry ever had, by the name of its Schema.
    stored: BTreeSet<(String, i64, Text)>,
    /// For each subject, how many of its newest versions another client registered.
    foreign: BTreeMap<Subject, usize>,
    checked_snapshots: usize,
}

impl Oracle {
    pub fn note(&mut self, write: &Write, subject: Subject) {
        let before = write.before.of(subject).latest();
        if let Some(new) = write.after.of(subject).latest().filter(|it| before != Some(*it)) {
            self.stored.insert((Resource::Schema(subject).name(), new.number, new.text));
            self.foreign.insert(subject, if write.is_by_operator { 0 } else { self.foreign_versions(subject) + 1 });
        }
    }

    pub fn foreign_versions(&self, subject: Subject) -> usize {
        self.foreign.get(&subject).copied().unwrap_or_default()
    }

    /// Checks each status that was ever published, however briefly. The writes before them must have been noted.
    pub fn check_published(&mut self, all: &[Arc<Snapshot>], journal: &mut Journal) {
        let is_ready = |it: &Snapshot| it.kind == "Schema" && it.is_observed() && it.is("Ready");
        for schema in all[self.checked_snapshots..].iter().filter(|it| is_ready(it)) {
            let claim = schema.version_in_use().zip(Text::find(schema.text("/spec/schema")));
            let holds = claim.is_some_and(|(number, text)| self.stored.contains(&(schema.name().into(), number, text)));
            journal
                .check(Invariant::ReadyNamesTheSpec, holds, || format!("the registry never had {claim:?}: {schema}"));
        }
        self.checked_snapshots = all.len();
    }

    /// Fails with the reason if a resource does not agree with the registry yet.
    pub fn agrees(&self, resource: Resource, fleet: Fleet<'_>, settings: &settings::Oracle) -> Result<(), String> {
        let content = fleet.state.at(resource.scope());
        settings.unrestored(resource.scope()).map_or(Ok(()), Err)?;
        let Some(declared) = fleet.model.current(resource) else {
            let is_blocked = |it: &Snapshot| ["DeletionBlocked", "RegistryReadOnly"].contains(&it.reason());
            let is_consumed = matches!(resource, Resource::Schema(it) if consumers::holds_deletion(it, fleet));
            let may_wait = content.is_read_only() || is_consumed;
            let is_done = fleet.object(resource).is_none_or(|it| may_wait && is_blocked(&it));
            require!(is_done, "it is still terminating");
            return Ok(());
        };
        let status = fleet.status(resource)?;
        if status.reason() == "RegistryReadOnly" {
            require!(content.is_read_only(), "the mode is not READONLY");
            require!(declared.settings().get(MODE).is_none_or(|it| it == "READONLY"), "it declares a writable mode");
            return Ok(());
        }
        let case = Case { resource, declared, status: &status, fleet };
        match resource {
            Resource::Registry(_) => case.settings("/status/compatibility"),
            Resource::Config(subject) => {
                case.settings("/status/compatibility/level")?;
                if settings.has_copied_level(resource.scope()) { case.copied_level(subject) } else { Ok(()) }
            }
            Resource::Schema(subject) if content.live.is_empty() && consumers::is_held(subject, fleet) => {
                let has_had_versions = self.stored.iter().any(|(name, ..)| *name == resource.name());
                require!(has_had_versions, "the first version of a new subject is held");
                consumers::explain_hold(subject, &status, fleet)
            }
            Resource::Schema(subject) => case.schema(subject, self.foreign_versions(subject) > 0),
            Resource::Consumer(subject, _) => consumers::agrees(subject, declared, &status, fleet),
        }
    }
}

struct Case<'a> {
    resource: Resource,
    declared: &'a Declaration,
    status: &'a Snapshot,
    fleet: Fleet<'a>,
}

impl Case<'_> {
    fn settings(&self, level_pointer: &str) -> Result<(), String> {
        require!(self.status.is("Ready"), "nothing explains this reason");
        self.declared_settings()?;
        self.reported_level(level_pointer)?;
        self.reported_copies()
    }

    fn declared_settings(&self) -> Result<(), String> {
        let content = self.fleet.state.at(self.resource.scope());
        for (name, value) in self.declared.settings() {
            require!(
                *content.setting(&name) == value,
                "it declares {name} {value}, but {} is in force",
                content.setting(&name)
            );
            require!(content.own.get(&name) == Some(&value), "it declares {name} {value}, which is only inherited");
        }
        Ok(())
    }

    fn reported_level(&self, pointer: &str) -> Result<(), String> {
        let (reported, in_force) = (self.status.text(pointer), self.fleet.state.at(self.resource.scope()).level());
        let is_optional = matches!(self.resource, Resource::Config(_)) && self.declared.level().is_none();
        require!(
            reported == in_force || is_optional && reported.is_empty(),
            "it reports the level {reported:?}, but {in_force} is in force"
        );
        Ok(())
    }

    fn reported_copies(&self) -> Result<(), String> {
        let (state, scope) = (self.fleet.state, self.resource.scope());
        let Some(parent) = scope.parent().filter(|_| !state.at(scope).is_read_only()) else { return Ok(()) };
        let copies = self.status.object["status"]["inheritedSettings"].as_array().into_iter().flatten();
        // A copy that another client undid before its read-back is not sent again, and advice says so.
        let lost = self.status.advice("InheritedSettingsLost").unwrap_or_default();
        for name in copies.filter_map(|it| it.as_str()?.split('@').next()).filter(|name| !lost.contains(name)) {
            let (own, source) = (state.at(scope).setting(name), state.at(parent).setting(name));
            require!(own == source, "it reports {name} as inherited, but has {own} and its parent {source}");
        }
        Ok(())
    }

    /// A level that nobody declared follows the parent, or advice names it.
    fn copied_level(&self, subject: Subject) -> Result<(), String> {
        let (own, parent) = (self.fleet.state.of(subject), self.fleet.state.at(Scope::Context(subject.context)));
        let mut advice = self.status.object["status"]["advice"].as_array().into_iter().flatten();
        let is_named = advice.any(|it| it["message"].as_str().is_some_and(|it| it.contains(own.level())));
        let holds = own.level() == parent.level() || is_named || own.is_read_only();
        require!(holds, "the copied level {} is pinned without advice; the parent has {}", own.level(), parent.level());
        Ok(())
    }

    fn schema(&self, subject: Subject, is_foreign: bool) -> Result<(), String> {
        let (fleet, reason) = (self.fleet, self.status.reason());
        if ["DependencyNotReady", "ReferenceNotFound"].contains(&reason) {
            let is_missing = |referent| match subject.role {
                Role::Hard => fleet.state.of(referent).live.is_empty(),
                _ => !fleet.is_ready(Resource::Schema(referent)),
            };
            require!(subject.referent().is_some_and(is_missing), "its referent is available");
            return Ok(());
        }
        let (content, text) = (fleet.state.of(subject), self.declared.text().expect("a Schema has a text"));
        let latest = content.latest().ok_or("the subject has no version")?;
        require!(self.status.latest() == Some(latest.number), "the latest version is {latest:?}");
        let may_overwrite = self.declared.spec["adoption"] == "Update";
        let is_explained = match reason {
            "InSync" => return self.in_sync(subject, latest),
            "EarlierVersion" => return self.earlier_version(subject, latest),
            "Incompatible" | "RefusedByEngine" | "LosesData" => return self.rejected(subject, latest),
            "BreaksConsumers" | "WaitingForConsumers" => {
                self.schema_level(subject)?;
                return consumers::explain_hold(subject, self.status, fleet);
            }
            "Drifted" => {
                // A newer referent is a pending change, which may still replace the foreign version.
                let applied = self.status.applied().and_then(|it| content.version(it));
                applied.map_or(Ok(()), |it| self.follows_referent(subject, it))?;
                is_foreign && self.status.is("Ready") == self.declared.accepts_drift()
            }
            // Also with `readyWhen: Registered`, if that version has other references or metadata.
            "NotLatest" => content.live.iter().any(|it| it.text == text && it != latest),
            "NotAdopted" | "OverwritesForeign" => !may_overwrite,
            _ => false,
        };
        require!(is_explained, "nothing explains this reason; the latest version is {latest:?}");
        Ok(())
    }

    fn in_sync(&self, subject: Subject, latest: &Version) -> Result<(), String> {
        let has_entries = self.declared.entries().iter().all(|(name, value)| latest.entries.get(name) == Some(value));
        require!(Some(latest.text) == self.declared.text() && has_entries, "the latest version is {latest:?}");
        self.follows_referent(subject, latest)?;
        self.schema_level(subject)?;
        consumers::reported_count(subject, self.status, self.fleet)?;
        self.reported_level("/status/compatibility/level")?;
        self.reported_copies()
    }

    fn earlier_version(&self, subject: Subject, latest: &Version) -> Result<(), String> {
        require!(self.declared.accepts_earlier_version(), "its readyWhen accepts only the latest version");
        require!(self.status.is("Ready"), "it is not Ready");
        let in_use = self.status.version_in_use().and_then(|number| self.fleet.state.of(subject).version(number));
        let in_use = in_use.ok_or("its earlier version is not live")?;
        require!(Some(in_use.text) == self.declared.text() && in_use != latest, "its earlier version is {in_use:?}");
        self.follows_referent(subject, in_use)?;
        // A new Schema may be outdated, so it writes no level.
        if self.status.applied().is_some() {
            self.schema_level(subject)?;
        }
        Ok(())
    }

    fn follows_referent(&self, subject: Subject, applied: &Version) -> Result<(), String> {
        let followed = subject.referent().filter(|it| self.fleet.is_ready(Resource::Schema(*it)));
        if followed.is_some() && subject.role == Role::Follower {
            let wanted = self.fleet.version_to_reference(subject);
            require!(applied.referent == wanted, "it references version {:?}, not {wanted:?}", applied.referent);
        }
        Ok(())
    }

    fn schema_level(&self, subject: Subject) -> Result<(), String> {
        if self.fleet.model.level(Resource::Config(subject)).is_none()
            && !self.fleet.is_terminating(Resource::Config(subject))
        {
            self.declared_settings()?;
        }
        Ok(())
    }

    fn rejected(&self, subject: Subject, latest: &Version) -> Result<(), String> {
        let (fleet, text) = (self.fleet, self.declared.text().expect("a Schema has a text"));
        self.schema_level(subject)?;
        let in_force = fleet.state.of(subject).level();
        let mut levels = vec![Some(in_force), self.declared.level(), fleet.model.level(Resource::Config(subject))];
        if self.status.text("/status/compatibility/levelSource") == "Assumed" {
            let global =
                |context| fleet.model.current(Resource::Registry(context))?.spec["global"]["compatibility"].as_str();
            levels.extend(Context::ALL.map(global));
            levels.push((in_force == "NONE").then_some("BACKWARD"));
        }
        // A rejection reports the level that it failed, which may only be declared.
        let reported = self.status.text("/status/compatibility/level");
        require!(levels.contains(&Some(reported)), "it reports the level {reported:?}, which is none of {levels:?}");
        let entries = latest.entries.clone().into_iter().chain(self.declared.entries()).collect();
        let candidate = Version { number: 0, text, referent: fleet.version_to_reference(subject), entries };
        let cause = if self.status.reason() == "LosesData" { levels::truncated } else { levels::violated };
        let violates = levels.iter().flatten().any(|it| cause(fleet.state, subject, &candidate, it).is_some());
        require!(violates, "{candidate:?} passes {levels:?} after {latest:?}");
        Ok(())
    }
}
