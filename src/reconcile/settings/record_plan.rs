//! Plans the next record of a resource, and what happens to a setting that it no longer declares. Pure.

use super::goal::{Changes, SettingsGoal, Step, removal_of};
use super::inheritance::{entry, is_unchanged_copy};
use super::record::{Record, Removal, Resets, SettingLeftBehind, is_read_only};
use super::{FoundSettings, only_level};
use crate::api::{AppliedSettings, Level, Mode};
use crate::registry::Comparison;
use crate::registry::admin::{LEVEL, MODE, POLICY, Section, level_of, mode_of};
use crate::registry::own_config::FILLED_LEVEL;
use crate::registry::settings::Settings;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct RecordPlan {
    /// The next record.
    pub applied: AppliedSettings,
    /// The writes that reset the removed settings.
    pub resets: Changes,
    /// Whether those writes make the scope follow its parent's level.
    pub inherits: bool,
    pub retained: Vec<SettingLeftBehind>,
}

impl Record {
    pub fn plan(&self, declared: &Settings, found: &FoundSettings) -> RecordPlan {
        let mut plan = RecordPlan::default();
        match level_of(declared) {
            Some(level) => plan.applied = with_declared_level(self.applied, level, &self.copies, found),
            None => self.plan_removed_level(declared, found, &mut plan),
        }
        self.plan_policy(declared, found, &mut plan);
        plan.applied.mode = None;
        match mode_of(declared) {
            Some(mode) if found.has_modes && is_read_only(mode) => plan.applied.mode = Some(mode),
            Some(_) => {}
            None => self.plan_removed_mode(found, &mut plan),
        }
        if plan.resets.config.is_some() && self.is_frozen(declared, found) {
            return Record { resets: Resets::Nothing, ..self.clone() }.plan(declared, found);
        }
        plan
    }

    /// Whether this is a record of 0.9.0, which took the level that a merging registry fills in for the declared one.
    pub(super) fn has_unwritten_level(&self, declared: &Settings, found: &FoundSettings) -> bool {
        found.has_config_without_level()
            && level_of(declared) == Some(FILLED_LEVEL)
            && self.applied.level == Some(FILLED_LEVEL)
            && self.applied.earlier_level.is_none()
    }

    /// Whether a read-only mode puts off a reset that nobody has asked for. No version is registered meanwhile. `apply`
    /// has no record for a later try. Neither has a deleted resource, so it waits, unless the mode is its own and stays.
    fn is_frozen(&self, declared: &Settings, found: &FoundSettings) -> bool {
        self.resets == Resets::Recorded
            && found.mode.is_some_and(is_read_only)
            && mode_of(declared).is_none_or(is_read_only)
            && (self.removal != Removal::Deletion || self.applied.mode.is_some())
    }

    /// The record as it would be if the write of `level`, which has arrived late, had been answered in time. None if
    /// it knows that level already, or has given the level up.
    pub(super) fn with_late_level(&self, level: Level) -> Option<Record> {
        let is_news = self.applied.levels().next().is_some() && self.applied.levels().all(|known| known != level);
        let applied = AppliedSettings { pending_level: Some(level), ..self.applied };
        is_news.then(|| Record { applied, ..self.clone() })
    }

    /// The record as it would be if the write of a read-only `mode` had been answered in time.
    pub(super) fn with_late_mode(&self, mode: Mode) -> Record {
        Record { applied: AppliedSettings { mode: Some(mode), ..self.applied }, ..self.clone() }
    }

    /// The `next` record, while the write of `level` may still arrive. That needs the earlier level.
    pub(super) fn expecting(&self, level: Level, next: AppliedSettings) -> AppliedSettings {
        let is_dropped = self.applied.levels().next().is_some() && next.levels().next().is_none();
        if !is_dropped || self.others.sets_level {
            return next;
        }
        AppliedSettings {
            level: None,
            pending_level: Some(level),
            mode: next.mode,
            lenient: next.lenient,
            ..self.applied
        }
    }

    /// The parent's level, if a reset had to copy it because the subject has other settings. A SubjectConfig that
    /// declares those lists the copy in `status.inheritedSettings` instead.
    fn copied_level(&self, declared: &Settings, found: &FoundSettings) -> Option<Level> {
        let level = level_of(found.own.as_ref()?)?;
        let inherits = self.may_reset_level()
            && self.removal == Removal::Edit
            && (self.applied.was_inherited == Some(true) || self.applied.levels().next().is_some())
            // Without the field, only a copy that an earlier reset has written follows the parent.
            && (self.resets == Resets::All || self.applied.levels().any(|applied| applied != level) || self.is_copy(level))
            && self.own_level_to_restore(level_of(&found.next_parent()), found).is_none()
            && declared.is_empty()
            && !self.others.sets_level
            && self.others.minimum.is_none();
        // Where scopes are merged, only a reset that is asked for removes an earlier copy.
        let as_copy = FoundSettings { merges: found.merges && self.resets == Resets::All, ..found.clone() };
        let reset =
            || SettingsGoal::Reset(only_level(level), self.removable_settings(declared, found)).changes(&as_copy);
        (inherits && reset().config.is_none()).then_some(level)
    }

    /// Whether the record is that of a copy of the parent's `level`.
    fn is_copy(&self, level: Level) -> bool {
        self.applied.was_inherited == Some(true) && self.applied.earlier_level == Some(level)
    }

    /// By default, a level that the scope already had stays.
    fn may_reset_level(&self) -> bool {
        match self.resets {
            Resets::Nothing => false,
            Resets::Recorded => self.applied.earlier_level.is_some(),
            Resets::Tightening | Resets::All => true,
        }
    }

    fn plan_removed_level(&self, declared: &Settings, found: &FoundSettings, plan: &mut RecordPlan) {
        // The record stays, so that the copy is reset again whenever the parent's level changes.
        if let copy @ Some(_) = self.copied_level(declared, found) {
            let (level, earlier_level, was_inherited) = (copy, copy, Some(true));
            plan.applied = AppliedSettings { level, pending_level: None, earlier_level, was_inherited, ..self.applied };
            return;
        }
        let Some(level) = self.level_in_registry(found) else { return };
        if self.others.sets_level {
            return;
        }
        let inherited = level_of(&found.next_parent());
        let earlier = self.own_level_to_restore(inherited, found);
        // BACKWARD is the usual default, in case the parent's level cannot be read.
        let target = earlier.or(inherited).unwrap_or(Level::Backward);
        // An entry would tighten that result.
        let of_entry = self.others.minimum.filter(|minimum| minimum.implies(target));
        let (own_level, target) = (of_entry.or(earlier), of_entry.unwrap_or(target));

        // Only an edit asks for a looser level, and only the record shows that the level was not there before.
        let may_loosen = self.removal == Removal::Edit && self.applied.earlier_level.is_some();
        let is_wanted = match self.resets {
            Resets::All => may_loosen || target.implies(level),
            // A subject's own NONE would outlast a temporary NONE that it inherits.
            _ => level.is_weaker_than(target) || (level == Level::None && own_level.is_none()),
        };
        let is_reset = self.may_reset_level()
            && is_wanted
            && (own_level.is_some() || inherited.is_some())
            && !self.denied_levels.contains(&target);
        if is_reset {
            let goal = match own_level {
                Some(own_level) => SettingsGoal::Declared(only_level(own_level), None),
                None => SettingsGoal::Reset(only_level(level), self.removable_settings(declared, found)),
            };
            plan.resets = goal.changes(found);
            plan.inherits = own_level.is_none();
        } else if self.others.minimum == Some(level) || of_entry.is_some_and(|minimum| minimum.implies(level)) {
            // The entry declares the level from now on.
            return;
        } else if target != level {
            plan.retained.push(SettingLeftBehind::Level { level, instead_of: target });
        }
        // A stricter level that stays is forgotten, so that turning resets on later loosens nothing.
        let is_looser =
            !level.implies(target) || self.applied.earlier_level.is_some_and(|earlier| !level.implies(earlier));
        // The parent has taken the same direction since, so nothing asks for the earlier one.
        let is_obsolete = self.applied.level_of_other_direction().is_some()
            && self.applied.was_inherited == Some(true)
            && target != Level::None
            && level.implies(target);
        if plan.resets.config.is_some() || (is_looser && !is_reset && !is_obsolete) {
            plan.applied = self.applied;
        }
    }

    /// The applied level, unless another client has changed it.
    fn level_in_registry(&self, found: &FoundSettings) -> Option<Level> {
        let own = level_of(found.own.as_ref()?)?;
        // On Apicurio, a reset of NONE first sets the parent's level, and then removes it.
        let is_half_reset = self.may_reset_level() && found.hides_unset && Some(own) == level_of(&found.next_parent());
        self.applied.levels().find(|level| *level == own || (is_half_reset && *level == Level::None))
    }

    /// The level to set, or None if the scope is to inherit.
    fn own_level_to_restore(&self, inherited: Option<Level>, found: &FoundSettings) -> Option<Level> {
        let earlier = self.applied.earlier_own_level();
        match self.removal {
            Removal::Edit if self.resets == Resets::All => {
                earlier.filter(|earlier| inherited.is_none_or(|inherited| !earlier.is_weaker_than(inherited)))
            }
            Removal::Edit | Removal::Deletion => earlier,
            // Apicurio's default is NONE, which would undo nothing.
            Removal::Global => self.applied.earlier_level.or((!found.hides_unset).then_some(Level::Backward)),
        }
    }

    /// The settings that may go with the level: the copies, and those that equal the parent's and are not declared.
    fn removable_settings(&self, declared: &Settings, found: &FoundSettings) -> Vec<String> {
        let parent = found.next_parent();
        let mut removable = self.copies.clone();
        for (name, value) in found.own.iter().flatten() {
            let is_declared = declared.contains_key(name) || self.others.settings.contains_key(name);
            if name != LEVEL && !is_declared && parent.get(name) == Some(value) {
                removable.push(entry(name, value));
            }
        }
        removable
    }

    /// Records a lenient policy that is about to be set, and resets it once it is no longer declared.
    fn plan_policy(&self, declared: &Settings, found: &FoundSettings, plan: &mut RecordPlan) {
        let policy_of = |settings: &Settings| Comparison::of(settings).lenient_policy();
        let is_ours = self.applied.lenient == Some(true);
        if policy_of(declared).is_some() {
            plan.applied.lenient = Some(is_ours || policy_of(&found.effective()) != policy_of(declared));
            return;
        }
        let is_undeclared = self.applied.lenient.is_some()
            && !declared.contains_key(POLICY)
            && !self.others.settings.contains_key(POLICY);
        let own_policy = found.own.as_ref().and_then(policy_of);
        let (true, Some(policy)) = (is_undeclared, own_policy) else {
            plan.applied.lenient = None;
            return;
        };
        plan.applied.lenient = self.applied.lenient;
        if !is_ours || self.resets == Resets::Nothing {
            plan.retained.push(SettingLeftBehind::Lenient(policy));
            return;
        }

        let mut removed = Settings::from([(POLICY.to_owned(), policy.into())]);
        if plan.inherits {
            removed.extend(found.own.as_ref().and_then(level_of).map(only_level).unwrap_or_default());
        }
        let mut resets = SettingsGoal::Reset(removed, self.removable_settings(declared, found)).changes(found);
        // The subject's own earlier level returns in the same request.
        if let (Some(Step::Set(_, level)), false) = (&plan.resets.config, plan.inherits) {
            let mut request = if found.merges { removal_of([POLICY]) } else { resets.requested.clone() };
            request.extend(level.clone());
            resets.requested.extend(level.clone());
            resets.config = Some(Step::Set(Section::Config, request));
        }
        plan.resets = resets;
    }

    fn plan_removed_mode(&self, found: &FoundSettings, plan: &mut RecordPlan) {
        let Some(mode) = self.applied.mode else { return };
        if found.own_mode != Some(mode) || self.others.settings.contains_key(MODE) {
            return;
        }
        plan.applied.mode = Some(mode);
        if self.resets != Resets::All || self.removal == Removal::Deletion {
            plan.retained.push(SettingLeftBehind::Mode(mode));
            return;
        }
        let writable = Settings::from([(MODE.to_owned(), Mode::Readwrite.to_string().into())]);
        plan.resets.requested.extend(writable.clone());
        plan.resets.mode = Some(match self.removal {
            Removal::Global => Step::Set(Section::Mode, writable),
            _ => Step::Remove(Section::Mode),
        });
    }
}

/// The record while a resource declares `level`.
fn with_declared_level(
    mut applied: AppliedSettings,
    level: Level,
    copies: &[String],
    found: &FoundSettings,
) -> AppliedSettings {
    let own = found.own.as_ref().and_then(level_of);
    if own == Some(level) || (own.is_some() && own == applied.pending_level) {
        applied.level = own;
    }
    applied.pending_level = None;
    // Undoing another client's change needs no new record.
    if applied.level == Some(level) {
        // The subject had only a copy of its parent's level, so it follows the parent again later.
        if applied.earlier_level.is_none() && is_unchanged_copy(copies, LEVEL, &level.to_string().into()) {
            (applied.earlier_level, applied.was_inherited) = (Some(level), Some(true));
        }
        return applied;
    }
    applied.pending_level = Some(level);
    if applied.level.is_none() || applied.earlier_level.is_none() {
        // Status stops listing a copied level as soon as it has this record.
        let is_recorded_copy = applied.was_inherited == Some(true) && applied.earlier_level == own;
        applied.earlier_level = found.level().map(|in_force| in_force.level);
        let is_inherited =
            is_recorded_copy || own.is_none_or(|own| is_unchanged_copy(copies, LEVEL, &own.to_string().into()));
        applied.was_inherited = applied.earlier_level.map(|_| is_inherited);
    }
    applied
}

#[cfg(test)]
#[path = "record_plan_tests.rs"]
mod tests;
