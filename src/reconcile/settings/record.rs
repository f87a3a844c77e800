//! The record of what a resource has applied, and the report on a setting that outlives its declaration.

use crate::api::{AppliedSettings, Level, Mode, SchemaRegistrySpec};
use crate::codes::Code;
use crate::findings::Warning;
use crate::reconcile::bindings::floors::Floors;
use crate::registry::settings::Settings;

/// What a resource has applied to a scope, and what may be done if that is no longer declared.
#[derive(Clone, Debug, Default)]
pub struct Record {
    pub applied: AppliedSettings,
    pub removal: Removal,
    pub resets: Resets,
    /// The levels that the access rules do not let the resource set.
    pub denied_levels: Vec<Level>,
    pub floors: Option<Floors>,
    /// Whether the same apply may still bring another declaration.
    pub is_in_grace: bool,
    /// Whether the resource was edited since its status was written.
    pub is_edited: bool,
    pub others: OtherDeclarations,
    /// `status.inheritedSettings`.
    pub copies: Vec<String>,
}

/// Which settings are put back when their declaration goes. Each variant includes those before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Resets {
    #[default]
    Nothing,
    /// What the record shows to be ours, if that only tightens.
    Recorded,
    /// The same for `apply` and for entries, which have no record of the earlier level.
    Tightening,
    /// `resetRemovedSettings`: an edit may also loosen a level, or lift a read-only mode.
    All,
}

impl Resets {
    /// `All` if the registry resource asks for that.
    pub fn or_asked_by(self, registry: &SchemaRegistrySpec) -> Resets {
        if registry.resets_removed_settings() { Resets::All } else { self }
    }
}

/// How a declaration goes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Removal {
    /// A Schema or a SubjectConfig is edited.
    #[default]
    Edit,
    /// A resource or an entry of `spec.levels` is deleted.
    Deletion,
    /// `spec.global` is edited.
    Global,
}

/// What other resources declare for the same scope.
#[derive(Clone, Debug, Default)]
pub struct OtherDeclarations {
    /// Whether one of them writes the level.
    pub sets_level: bool,
    /// The level of an entry without `loosen`, which only tightens.
    pub minimum: Option<Level>,
    /// The settings of the subject's SubjectConfig.
    pub settings: Settings,
}

/// A setting that stays although it is no longer declared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingLeftBehind {
    Level { level: Level, instead_of: Level },
    Mode(Mode),
    Lenient(&'static str),
}

/// Whether a mode forbids config writes. IMPORT and FORWARD allow them.
pub fn is_read_only(mode: Mode) -> bool {
    matches!(mode, Mode::Readonly | Mode::ReadonlyOverride)
}

impl SettingLeftBehind {
    /// False for a level that is only stricter than the earlier one.
    pub fn is_warning(self) -> bool {
        match self {
            SettingLeftBehind::Level { level, instead_of } => !level.implies(instead_of),
            SettingLeftBehind::Mode(_) | SettingLeftBehind::Lenient(_) => true,
        }
    }

    /// `scope` names what keeps the setting.
    pub fn advice(self, scope: &str, removal: Removal) -> Warning {
        let (code, setting, line) = match self {
            SettingLeftBehind::Level { level, instead_of } => {
                (Code::LevelRetained, format!("the level {level}"), format!("compatibility: {instead_of}"))
            }
            SettingLeftBehind::Mode(mode) => {
                (Code::ModeRetained, format!("the mode {mode}"), "mode: READWRITE".to_owned())
            }
            SettingLeftBehind::Lenient(policy) => {
                (Code::LevelRetained, format!("the policy {policy}"), "compatibilityPolicy: STRICT".to_owned())
            }
        };
        let place = match removal {
            Removal::Edit => "",
            Removal::Deletion => " in a SubjectConfig",
            Removal::Global => " in spec.global",
        };
        let message =
            format!("{scope} keeps {setting}, which is no longer declared; to go back, declare {line}{place}");
        Warning::new(code, message)
    }
}

/// Whether an advice code is that of a [`SettingLeftBehind`] setting.
pub fn is_about_retained(code: Code) -> bool {
    matches!(code, Code::LevelRetained | Code::ModeRetained)
}
