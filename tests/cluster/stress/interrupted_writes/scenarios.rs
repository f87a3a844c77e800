//! The changes whose writes are interrupted. A scenario states its result, never its writes.

use serde_json::{Value, json};

use super::steps::Step::{self, *};

#[derive(Clone, Debug)]
pub struct Scenario {
    pub name: &'static str,
    /// The kind of the resource whose condition is compared.
    pub kind: &'static str,
    pub setup: Vec<Step>,
    pub change: Step,
    /// Patterns of the acceptable outcomes without a fault.
    pub results: Vec<Value>,
}

impl Scenario {
    pub fn is_global(&self) -> bool {
        self.setup.iter().chain([&self.change]).any(Step::is_global)
    }
}

/// The scenarios that `INTERRUPT_ONLY` selects, by default all.
pub fn selected() -> Vec<Scenario> {
    let only = std::env::var("INTERRUPT_ONLY").unwrap_or_default();
    let mut all = [
        vec![edit()],
        overrides(),
        resets(),
        removed_settings(),
        inherited_settings(),
        read_only(),
        global_settings(),
        levels(),
        deletions(),
    ]
    .concat();
    all.retain(|scenario| only.split(',').any(|part| scenario.name.contains(part)));
    assert!(!all.is_empty(), "INTERRUPT_ONLY={only} selects no scenario");
    all
}

fn ready() -> Value {
    json!({"observed": true, "ready": true, "hasJournal": false})
}

fn edit() -> Scenario {
    let result = json!({"versions": [1, 2], "ownConfig": {"compatibilityLevel": "FULL"}, "resource": ready()});
    Scenario { name: "edit", kind: "Schema", setup: vec![Schema(json!({}))], change: Edit, results: vec![result] }
}

/// The pattern of a Schema whose override has registered version 2.
pub fn overridden() -> Value {
    json!({"observed": true, "ready": true, "hasJournal": false, "overriddenVersion": 2})
}

fn overriding(name: &'static str, settings: Option<Step>, own_config: Value) -> Scenario {
    let setup = settings.into_iter().chain([Schema(json!({})), Incompatible]).collect();
    let result = json!({"versions": [1, 2], "ownConfig": own_config, "resource": overridden()});
    Scenario { name, kind: "Schema", setup, change: Override, results: vec![result] }
}

/// No SubjectConfig declares the level, because it would repair what an override leaves behind.
pub fn override_own_level() -> Scenario {
    let level = PutSubjectConfig(json!({"compatibility": "FULL"}));
    overriding("override-own-level", Some(level), json!({"compatibilityLevel": "FULL"}))
}

pub fn override_inherited_level() -> Scenario {
    overriding("override-inherited-level", None, Value::Null)
}

fn overrides() -> Vec<Scenario> {
    let settings = json!({"compatibility": "FULL", "normalize": true, "validateFields": true});
    let kept = json!({"compatibilityLevel": "FULL", "normalize": true, "validateFields": true});
    vec![
        override_own_level(),
        override_inherited_level(),
        overriding("override-own-settings", Some(PutSubjectConfig(settings.clone())), kept),
        overriding("override-inherited-settings", Some(PutGlobalConfig(settings)), Value::Null),
    ]
}

fn resets() -> Vec<Scenario> {
    let config = |mut spec: Value| {
        spec["deletionPolicy"] = json!("Reset");
        Config(spec)
    };
    let reset = |name, steps: &[Step], own_config: Value| Scenario {
        name,
        kind: "SubjectConfig",
        setup: [&[Schema(json!({}))], steps].concat(),
        change: Delete("SubjectConfig"),
        results: vec![json!({"ownConfig": own_config, "ownMode": null, "resource": null})],
    };
    vec![
        reset("reset-level", &[config(json!({"compatibility": "NONE"}))], Value::Null),
        reset("reset-settings", &[config(json!({"normalize": true, "validateFields": true}))], Value::Null),
        reset(
            "reset-beside-foreign-setting",
            &[config(json!({"compatibility": "NONE"})), PutSubjectConfig(json!({"normalize": true}))],
            json!({"compatibilityLevel": "BACKWARD", "normalize": true}),
        ),
        reset("reset-mode", &[config(json!({"compatibility": "FULL", "mode": "READONLY"}))], Value::Null),
        reset(
            "reset-under-inherited-readonly",
            &[PutGlobalMode("READONLY"), config(json!({"compatibility": "NONE", "mode": "READWRITE"}))],
            Value::Null,
        ),
    ]
}

/// `resetRemovedSettings`: the earlier level is recorded before it is replaced, and returns once the declaration goes.
fn removed_settings() -> Vec<Scenario> {
    let none = || json!({"compatibility": "NONE"});
    let full = || PutSubjectConfig(json!({"compatibility": "FULL"}));
    let scenario = |name, kind, steps: &[Step], change, result| Scenario {
        name,
        kind,
        setup: [&[ResetRemovedSettings, Schema(json!({}))], steps].concat(),
        change,
        results: vec![result],
    };
    let restored = |resource: Value| json!({"ownConfig": {"compatibilityLevel": "FULL"}, "resource": resource});
    let inherits = || json!({"ownConfig": null, "ownMode": null, "resource": {"ready": true}});
    let frozen = Config(json!({"compatibility": "NONE", "mode": "READONLY"}));
    vec![
        scenario("removed-from-schema", "Schema", &[full(), Schema(none())], Schema(json!({})), restored(ready())),
        scenario("removed-level-and-mode", "SubjectConfig", &[frozen], Config(json!({"normalize": true})), {
            json!({"effectiveConfig": {"compatibilityLevel": "BACKWARD", "normalize": true}, "ownMode": null})
        }),
        scenario(
            "removed-config",
            "SubjectConfig",
            &[full(), Config(none())],
            Delete("SubjectConfig"),
            restored(Value::Null),
        ),
        scenario(
            "removed-entry",
            "Schema",
            &[Levels { level: "NONE", loosen: true }],
            RemoveField("levels"),
            inherits(),
        ),
        scenario("removed-global", "SchemaRegistry", &[Global(none())], RemoveField("global"), {
            json!({"globalConfig": {"compatibilityLevel": "BACKWARD"}, "resource": {"ready": true, "level": "BACKWARD"}})
        }),
    ]
}

/// On Confluent a subject's config hides its parent's, so a SubjectConfig without a level copies from the parent.
fn inherited_settings() -> Vec<Scenario> {
    let parent = PutGlobalConfig(json!({"compatibility": "FULL", "normalize": true}));
    let config = Config(json!({"validateFields": true}));
    let result = |level, normalize| {
        let config = json!({"compatibilityLevel": level, "normalize": normalize, "validateFields": true});
        vec![json!({"effectiveConfig": config, "resource": {"observed": true, "ready": true, "level": level}})]
    };
    vec![
        Scenario {
            name: "inherit-copy",
            kind: "SubjectConfig",
            setup: vec![parent.clone(), Schema(json!({}))],
            change: config.clone(),
            results: result("FULL", true),
        },
        Scenario {
            name: "inherit-follow-parent",
            kind: "SubjectConfig",
            setup: vec![parent, Schema(json!({})), config],
            change: PutGlobalConfig(json!({"compatibility": "FORWARD", "normalize": false})),
            results: result("FORWARD", false),
        },
    ]
}

/// The operator may lift its own mode for the write, or report that the mode forbids it.
fn read_only() -> Vec<Scenario> {
    let config = |normalize| Config(json!({"compatibility": "FULL", "mode": "READONLY", "normalize": normalize}));
    let result = |normalize, resource| {
        let config = json!({"compatibilityLevel": "FULL", "normalize": normalize});
        json!({"ownConfig": config, "ownMode": "READONLY", "resource": resource})
    };
    vec![Scenario {
        name: "edit-under-declared-readonly",
        kind: "SubjectConfig",
        setup: vec![Schema(json!({})), config(false)],
        change: config(true),
        results: vec![result(true, ready()), result(false, json!({"observed": true, "reason": "RegistryReadOnly"}))],
    }]
}

fn global_settings() -> Vec<Scenario> {
    let global = |level, normalize, mode| Global(json!({"compatibility": level, "normalize": normalize, "mode": mode}));
    let change = |name, setup, level, normalize, mode| Scenario {
        name,
        kind: "SchemaRegistry",
        setup,
        change: global(level, normalize, mode),
        results: vec![json!({
            "globalConfig": {"compatibilityLevel": level, "normalize": normalize},
            "globalMode": mode,
            "resource": {"observed": true, "ready": true, "level": level},
        })],
    };
    vec![
        change("global-set-readonly", vec![], "FULL", true, "READONLY"),
        change("global-lift-readonly", vec![global("FULL", true, "READONLY")], "FORWARD", false, "READWRITE"),
    ]
}

fn levels() -> Vec<Scenario> {
    let change = |name, settings, level, loosen| Scenario {
        name,
        kind: "Schema",
        setup: vec![settings, Schema(json!({}))],
        change: Levels { level, loosen },
        results: vec![json!({
            "ownConfig": {"compatibilityLevel": level, "normalize": true},
            "resource": {"ready": true, "level": level},
        })],
    };
    let settings = json!({"compatibility": "FULL", "normalize": true});
    // The override's NONE must not let the entry replace FULL with BACKWARD.
    let mut beside_override = Scenario { name: "levels-beside-override", ..override_own_level() };
    beside_override.setup.insert(2, Levels { level: "BACKWARD", loosen: false });
    vec![
        change("levels-tighten", PutGlobalConfig(settings.clone()), "FULL_TRANSITIVE", false),
        change("levels-loosen", PutSubjectConfig(settings), "NONE", true),
        beside_override,
    ]
}

fn deletions() -> Vec<Scenario> {
    let deletion = |name, policy, left: Value| Scenario {
        name,
        kind: "Schema",
        setup: vec![Schema(json!({"deletionPolicy": policy})), PutSubjectConfig(json!({"compatibility": "FULL"}))],
        change: Delete("Schema"),
        results: vec![json!({"versions": null, "versionsWithDeleted": left, "resource": null})],
    };
    vec![deletion("soft-delete", "SoftDelete", json!([1])), deletion("hard-delete", "HardDelete", Value::Null)]
}
