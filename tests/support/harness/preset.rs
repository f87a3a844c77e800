//! The two sets of settings that users run: the released defaults, and what `init` and the guides recommend.
//!
//! `tests/offline/cli/recommended.rs` compares the latter with `init` and the manual.

use serde_json::{Map, Value};

/// What `init` writes beside an application, apart from its paths and rules.
const PROJECT: &str = "\
resetRemovedSettings: true
normalize: [PROTOBUF]
avroTypes: Inline
subject: '{default}'
adoption: IfAdditive
failOn: [StaleOutput, NotDeployed, SubjectChanged, InvalidElsewhere, BreaksRevertedVersion]
";
const REGISTRY_SPEC: &str = "resetRemovedSettings: true\n";
const SCHEMA_SPEC: &str = "adoption: IfAdditive\n";

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Preset {
    #[default]
    Defaults,
    Recommended,
}

impl Preset {
    /// The preset of a numbered case, round or resource: odd numbers get the recommended settings.
    pub fn alternating(number: u64) -> Preset {
        let preset = if number.is_multiple_of(2) { Preset::Defaults } else { Preset::Recommended };
        preset.unless_overridden()
    }

    /// This preset, or the one that the variable `PRESET` selects for a whole run.
    pub fn unless_overridden(self) -> Preset {
        match std::env::var("PRESET").unwrap_or_default().as_str() {
            "" => self,
            "defaults" => Preset::Defaults,
            "recommended" => Preset::Recommended,
            other => panic!("PRESET is {other:?}; set it to defaults or recommended"),
        }
    }

    /// The text of a `registrar.yaml` with these settings and further lines.
    pub fn project_file(self, lines: &str) -> String {
        match self {
            Preset::Defaults => lines.to_owned(),
            Preset::Recommended => format!("{PROJECT}{lines}"),
        }
    }

    /// The settings in the spec of this kind of resource, as lines of YAML.
    pub fn spec_lines(self, kind: &str) -> &'static str {
        match (self, kind) {
            (Preset::Recommended, "SchemaRegistry" | "ClusterSchemaRegistry") => REGISTRY_SPEC,
            (Preset::Recommended, "Schema") => SCHEMA_SPEC,
            _ => "",
        }
    }

    /// Adds the settings to the spec of this kind of resource.
    pub fn spec(self, kind: &str, mut spec: Value) -> Value {
        let lines = self.spec_lines(kind);
        if !lines.is_empty() {
            let fields: Map<String, Value> = serde_saphyr::from_str(lines).expect("the settings are YAML");
            spec.as_object_mut().expect("a spec is an object").extend(fields);
        }
        spec
    }
}
