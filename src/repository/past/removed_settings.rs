//! Finds the levels and read-only modes that an earlier revision declared, and the working tree does not. No IO.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::levels::{RETAINED_REMEDY, assumed_global, declared_in};
use super::revision::Revision;
use crate::api::{AppliedSettings, ConfigDeletionPolicy, DeletionPolicy, Level, LevelEntry, Mode, SchemaRegistry};
use crate::codes::Code;
use crate::findings::Warning;
use crate::matching::has_word;
use crate::reconcile::levels::removed::removed_entries;
use crate::reconcile::settings::record::{SettingLeftBehind, is_read_only};
use crate::reconcile::settings::{Record, Removal, Resets, declared};
use crate::reconcile::{ObjectKey, is_paused};
use crate::registry::Comparison;
use crate::repository::inventory::FileState;
use crate::repository::project::FILE_NAME;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{Resource, Role, TypedResource};
use crate::schema::Subject;

pub struct RemovedSetting {
    pub scope: RemovedFrom,
    /// The resource on which it is reported: one of the working tree, or else the deleted one.
    pub resource: Rc<Resource>,
    pub registry: ObjectKey,
    pub record: Record,
    /// Whether the registry resource asks for resets. None if the input does not have it.
    pub registry_resets: Option<bool>,
    /// Whether only `--global` is missing for a reset.
    pub needs_global_flag: bool,
    /// Whether this kind of removal resets anything.
    is_resettable: bool,
    /// Whether the operator deals with it anyway, as by a deletion policy.
    is_handled_by_operator: bool,
    /// Whether the working tree has a Schema of the subject.
    has_schema: bool,
    /// The level that the files suggest instead.
    inherited: Level,
}

#[derive(Clone, PartialEq)]
pub enum RemovedFrom {
    Subject(String),
    Global,
    /// These entries of `spec.levels` had `loosen`.
    Entries(Vec<LevelEntry>),
}

impl RemovedSetting {
    pub fn subject(&self) -> Option<Subject> {
        if let RemovedFrom::Subject(name) = &self.scope { Subject::parse(name).ok() } else { None }
    }

    /// The setting as the operator would treat it, which reads no registrar.yaml and carries out deletion policies.
    pub fn for_operator(mut self) -> Option<RemovedSetting> {
        if self.registry_resets == Some(false) {
            self.record.resets = self.record.resets.min(Resets::Tightening);
        }
        (!self.is_handled_by_operator).then_some(self)
    }

    /// Leaves the global scope and the entries alone, as `apply` does without `--global`.
    pub fn withhold_global(&mut self) {
        self.needs_global_flag = self.record.resets != Resets::Nothing && self.subject().is_none();
        if self.needs_global_flag {
            self.record.resets = Resets::Nothing;
        }
    }

    /// The part that concerns LENIENT, or a level which is weaker than the inherited one.
    fn only_weaker_level(mut self) -> Option<RemovedSetting> {
        self.record.applied.mode = None;
        let is_weaker = |level: Level| level == Level::None || level.is_weaker_than(self.inherited);
        let has_weaker = match &mut self.scope {
            RemovedFrom::Entries(entries) => {
                entries.retain(|entry| is_weaker(entry.compatibility));
                !entries.is_empty()
            }
            _ => {
                self.record.applied.level.take_if(|level| !is_weaker(*level));
                self.record.applied.level.is_some() || self.record.applied.lenient.is_some()
            }
        };
        has_weaker.then_some(self)
    }

    /// The resets as far as the files show them, as lines of a diff.
    pub fn predicted_changes(&self) -> Vec<String> {
        let Record { applied, resets, .. } = self.record;
        let RemovedFrom::Subject(name) = &self.scope else { return Vec::new() };
        let level = applied.level.filter(|level| level.is_weaker_than(self.inherited));
        let of_level = level.map(|level| format!("~ {name}: {level} -> the earlier level"));
        let of_policy = applied.lenient.map(|_| format!("~ {name}: LENIENT -> the inherited policy"));
        of_level.into_iter().chain(of_policy).filter(|_| resets != Resets::Nothing).collect()
    }

    /// The warnings as far as the files show them. A Schema's verdict has the one about its subject's level.
    pub fn predicted_warnings(&self) -> Vec<Warning> {
        let Record { applied, removal, resets, .. } = self.record;
        let (scope, levels) = match &self.scope {
            RemovedFrom::Subject(name) if self.has_schema => (format!("subject {name:?}"), Vec::new()),
            RemovedFrom::Subject(name) => (format!("subject {name:?}"), Vec::from_iter(applied.level)),
            RemovedFrom::Global => ("the global scope".to_owned(), Vec::from_iter(applied.level)),
            RemovedFrom::Entries(entries) => {
                let uncovered = entries.iter().filter(|entry| !self.has_successor(entry));
                ("each subject of a removed entry".to_owned(), uncovered.map(|entry| entry.compatibility).collect())
            }
        };
        let mut warnings = Vec::new();
        // Without the registry, another direction may be what the subject always had.
        for level in
            levels.into_iter().filter(|level| resets == Resets::Nothing && level.is_weaker_than(self.inherited))
        {
            let message = format!("{scope} keeps the level {level}, which is no longer declared; {RETAINED_REMEDY}");
            warnings.push(Warning::new(Code::LevelRetained, message));
        }
        if resets != Resets::All || removal == Removal::Deletion {
            warnings.extend(applied.mode.map(|mode| SettingLeftBehind::Mode(mode).advice(&scope, removal)));
        }
        warnings
    }

    /// Whether current entries set the level of all patterns of a removed one.
    fn has_successor(&self, removed: &LevelEntry) -> bool {
        let current = self.resource.registry().map(|registry| &registry.spec.levels[..]).unwrap_or_default();
        let may_replace =
            |entry: &&LevelEntry| entry.loosen == Some(true) || entry.compatibility.implies(removed.compatibility);
        let patterns: Vec<_> = current.iter().filter(may_replace).flat_map(|entry| &entry.subjects).collect();
        removed.subjects.iter().all(|pattern| patterns.contains(&pattern))
    }
}

/// What one resource declares for a subject, or for the global scope.
struct Declaration {
    resource: Rc<Resource>,
    level: Option<Level>,
    mode: Option<Mode>,
}

impl Declaration {
    fn is_lenient(&self) -> bool {
        self.resource.config().is_some_and(|config| Comparison::of(&declared(&config.spec)).is_lenient)
    }

    fn has_policy(&self) -> bool {
        self.resource.config().is_some_and(|config| config.spec.compatibility_policy.is_some())
    }

    fn may_have_level(&self) -> bool {
        self.level.is_some() || self.resource.source.has_unknown_level
    }
}

/// By subject, SubjectConfigs first. None stands for the global scope.
type Declarations = BTreeMap<Option<String>, Vec<Declaration>>;

fn declarations(revision: &Revision) -> Declarations {
    let mut all = BTreeMap::<_, Vec<_>>::new();
    for set in &revision.sets {
        for resource in set.own.iter().filter(|resource| !matches!(resource.source.role, Role::Incidental)) {
            let (subject, level, mode) = match &resource.object {
                TypedResource::Registry(registry) => {
                    let global = registry.spec.global.clone().unwrap_or_default();
                    (None, global.compatibility, global.mode)
                }
                TypedResource::Schema(_) | TypedResource::Config(_) => {
                    let Some(Ok(subject)) = set.catalog.subject_of(resource) else { continue };
                    (Some(subject), resource.level(), resource.config().and_then(|config| config.spec.mode))
                }
                _ => continue,
            };
            all.entry(subject).or_default().push(Declaration { resource: resource.clone(), level, mode });
        }
    }
    let with_global_level = revision.schemas.iter().find_map(|placed| {
        let project = revision.inventory.project_of(&placed.resource);
        Some((project, project.global_compatibility?, placed.resource.registry_key()?))
    });
    if let Some((project, level, key)) = with_global_level {
        let resource = Resource::placeholder_registry(&key, project);
        all.entry(None).or_default().push(Declaration { resource, level: Some(level), mode: None });
    }
    all.values_mut().for_each(|of_scope| of_scope.sort_by_key(|declaration| declaration.resource.kind == Kind::Schema));
    all
}

/// `earlier` has the revisions whose settings the registry may have. A declaration may only have moved.
///
/// The removals from `older` revisions should have been dealt with. But a run may have missed one, so a weaker
/// level still counts.
pub fn removed_settings(
    earlier: &[&Revision],
    older: &[Revision],
    head: &Revision,
    is_declared_elsewhere: &dyn Fn(&str) -> bool,
) -> Vec<RemovedSetting> {
    if earlier.is_empty() && older.is_empty() {
        return Vec::new();
    }
    let current = declarations(head);
    let of_revision = |old: &Revision| removed_from_revision(old, head, &current);
    let mut found: Vec<_> = earlier.iter().flat_map(|old| of_revision(old)).collect();
    let missed = older.iter().flat_map(of_revision).filter(|setting| setting.is_resettable);
    found.extend(missed.filter_map(RemovedSetting::only_weaker_level));
    found.retain(|setting| !matches!(&setting.scope, RemovedFrom::Subject(name) if is_declared_elsewhere(name)));

    let mut removed: Vec<RemovedSetting> = Vec::new();
    for setting in found {
        let is_same = |known: &RemovedSetting| {
            let (one, other) = (known.record.applied, setting.record.applied);
            (&known.scope, &known.registry, one.level) == (&setting.scope, &setting.registry, other.level)
                && (one.mode == other.mode || other.mode.is_none())
                && one.lenient >= other.lenient
        };
        if !removed.iter().any(is_same) {
            removed.push(setting);
        }
    }
    removed
}

fn removed_from_revision(old: &Revision, head: &Revision, current: &Declarations) -> Vec<RemovedSetting> {
    let mut found = Vec::new();
    for (subject, before) in declarations(old) {
        let now: Vec<_> = current.get(&subject).into_iter().flatten().collect();
        match subject {
            Some(subject) => found.extend(removed_from_scope(Some(&subject), &before, &now, head)),
            None => found.extend(before.iter().filter_map(|old| removed_from_global(old, &before, &now, head))),
        }
    }
    found.extend(removed_from_entries(old, head));
    let new_global = assumed_global(head);
    if let Some(old_global) = declared_in(old, None).filter(|old_global| !old_global.implies(new_global)) {
        found.extend(copies_of(old_global, head, current));
    }
    found
}

/// On Confluent, a SubjectConfig without a level has copied the global one. Only the operator keeps a record of that.
fn copies_of(level: Level, head: &Revision, current: &Declarations) -> Vec<RemovedSetting> {
    let mut copies = Vec::new();
    for (subject, now) in current.iter().filter(|(_, now)| !now.iter().any(Declaration::may_have_level)) {
        let Some((subject, Declaration { resource, .. })) = subject.clone().zip(now.first()) else { continue };
        let Some(config) = resource.config().filter(|config| !is_paused(*config)) else { continue };
        let mut setting = setting_of(RemovedFrom::Subject(subject), resource, head);
        setting.record.applied.level = Some(level);
        setting.record.others.settings = declared(&config.spec);
        setting.is_handled_by_operator = true;
        copies.push(setting);
    }
    copies
}

/// Keeps the job of an old commit from lifting a read-only mode that a `later` revision declares again.
pub fn keep_later_modes(removed: &mut [RemovedSetting], later: &Revision) {
    let declared = declarations(later);
    for setting in removed {
        let subject = setting.subject().map(|subject| subject.to_string());
        if declared.get(&subject).into_iter().flatten().any(|declaration| declaration.mode.is_some_and(is_read_only)) {
            setting.record.applied.mode = None;
        }
    }
}

/// A resource that stood beside `old` before, and has other URLs, is for another registry.
fn removed_from_global(
    old: &Declaration,
    before: &[Declaration],
    now: &[&Declaration],
    head: &Revision,
) -> Option<RemovedSetting> {
    let urls = |declaration: &Declaration| declaration.resource.registry().map(|registry| registry.spec.urls.clone());
    let is_for_other_registry = |new: &Declaration| {
        new.resource.key != old.resource.key
            && urls(new) != urls(old)
            && before.iter().any(|other| other.resource.key == new.resource.key)
    };
    let now: Vec<_> = now.iter().copied().filter(|new| !is_for_other_registry(new)).collect();
    removed_from_scope(None, std::slice::from_ref(old), &now, head)
}

/// Whether the working tree may still declare a level that `old` had, in a place that `declarations` does not see.
fn may_still_declare(head: &Revision, old: &Resource, subject: Option<&str>) -> bool {
    let inventory = &head.inventory;
    let is_unreadable = matches!(
        inventory.state_of_file(&old.source.path),
        Some(FileState::AlreadyFailed(_) | FileState::Invalid { .. } | FileState::Incomplete(_) | FileState::Rendered)
    );
    // An invalid resource has no subject.
    let may_concern = |invalid: &Resource| match subject {
        Some(subject) => invalid.key == old.key || has_word(&invalid.document.value.to_string(), subject),
        None => invalid.kind.is_registry(),
    };
    let mut invalid =
        inventory.resources.iter().filter(|resource| matches!(resource.object, TypedResource::Invalid(_)));
    let is_in_project = subject.is_none()
        && old.source.path.ends_with(FILE_NAME)
        && inventory.projects.all().iter().any(|project| project.global_compatibility.is_some());
    is_unreadable || is_in_project || invalid.any(|resource| may_concern(resource))
}

fn removed_from_scope(
    subject: Option<&str>,
    before: &[Declaration],
    now: &[&Declaration],
    head: &Revision,
) -> Option<RemovedSetting> {
    let has_level = now.iter().any(|new| new.may_have_level());
    let mut before = before.iter().filter(|declaration| declaration.resource.is_reported());
    let with_level = before.clone().find(|old| old.level.is_some() && !has_level);
    let with_policy = before.clone().find(|old| old.is_lenient() && !now.iter().any(|new| new.has_policy()));
    let with_mode = before.find(|old| old.mode.is_some_and(is_read_only) && now.iter().all(|new| new.mode.is_none()));
    let old = &with_level.or(with_mode).or(with_policy)?.resource;
    let is_paused_now = |new: &&Declaration| {
        new.resource.schema().is_some_and(is_paused) || new.resource.config().is_some_and(is_paused)
    };
    if may_still_declare(head, old, subject) || now.iter().any(is_paused_now) {
        return None;
    }

    let edited = now.iter().find(|new| new.resource.kind == old.kind);
    let removal = match (subject, edited) {
        (None, _) => Removal::Global,
        (Some(_), Some(_)) => Removal::Edit,
        (Some(_), None) => Removal::Deletion,
    };
    let of_schema = now.iter().find(|new| new.resource.kind == Kind::Schema && with_level.is_some());
    let resource =
        of_schema.or(edited).or(now.first()).filter(|new| new.resource.is_reported()).map_or(old, |new| &new.resource);
    let scope = subject.map_or(RemovedFrom::Global, |subject| RemovedFrom::Subject(subject.to_owned()));
    let mut setting = setting_of(scope, resource, head);

    // Deleting a Schema, a registry resource or a SubjectConfig with a policy resets nothing.
    let config_policy = old.config().map(|config| config.spec.deletion_policy);
    setting.is_resettable = edited.is_some() || config_policy == Some(None) || old.source.path.ends_with(FILE_NAME);
    let deletes_subject = old
        .schema()
        .is_some_and(|schema| schema.spec.deletion_policy.is_some_and(|policy| policy != DeletionPolicy::Retain));
    setting.is_handled_by_operator =
        edited.is_none() && (deletes_subject || config_policy == Some(Some(ConfigDeletionPolicy::Reset)));
    let applied = AppliedSettings {
        level: with_level.and_then(|old| old.level),
        mode: with_mode.and_then(|old| old.mode),
        lenient: with_policy.map(|_| true),
        ..AppliedSettings::default()
    };
    let resets = if setting.is_resettable { setting.record.resets } else { Resets::Nothing };
    setting.record = Record { applied, removal, resets, ..Record::default() };
    for config in now.iter().filter_map(|new| new.resource.config()) {
        setting.record.others.settings.extend(declared(&config.spec));
    }
    // A deleted Schema leaves its subject as it is, which only a weaker level makes worth a warning.
    if old.schema().is_some() && edited.is_none() && applied.mode.is_none() {
        // The subjects of a disposable registry, such as those of previews, are not worth one either.
        let is_disposable =
            registry_in(head, &setting.registry).is_some_and(|registry| registry.spec.disposable == Some(true));
        return setting.only_weaker_level().filter(|_| !is_disposable);
    }
    Some(setting)
}

fn removed_from_entries<'a>(old: &'a Revision, head: &'a Revision) -> impl Iterator<Item = RemovedSetting> + 'a {
    head.inventory.resources.iter().filter(|resource| resource.is_reported()).filter_map(|resource| {
        let registry = resource.registry().filter(|_| !resource.source.has_unknown_level)?;
        let before = old.inventory.resources.iter().find(|old| old.kind == resource.kind && old.key == resource.key)?;
        let entries = removed_entries(&before.registry()?.spec.levels, registry);
        (!entries.is_empty()).then(|| setting_of(RemovedFrom::Entries(entries), resource, head))
    })
}

fn registry_in<'a>(head: &'a Revision, key: &ObjectKey) -> Option<&'a SchemaRegistry> {
    head.inventory.resources.iter().filter(|other| other.key == *key).find_map(|other| other.registry())
}

fn setting_of(scope: RemovedFrom, resource: &Rc<Resource>, head: &Revision) -> RemovedSetting {
    let registry = resource.registry_key().unwrap_or_else(|| resource.key.clone());
    let registry_resets = registry_in(head, &registry).map(|registry| registry.spec.resets_removed_settings());
    let has_field = registry_resets == Some(true) || head.inventory.project_of(resource).reset_removed_settings;
    let resets = if has_field { Resets::All } else { Resets::Tightening };
    let has_schema = matches!(&scope, RemovedFrom::Subject(name) if head.schemas_of_subject(name).next().is_some());
    let inherited = if scope == RemovedFrom::Global { Level::Backward } else { assumed_global(head) };
    RemovedSetting {
        has_schema,
        scope,
        resource: resource.clone(),
        registry,
        record: Record { resets, ..Record::default() },
        registry_resets,
        needs_global_flag: false,
        is_resettable: true,
        is_handled_by_operator: false,
        inherited,
    }
}
