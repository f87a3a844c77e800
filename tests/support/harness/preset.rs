//! The two sets of settings that the random histories alternate between: the defaults, and the optional keys.

use serde_json::{Map, Value};

const PROJECT: &str = "\
resetRemovedSettings: true
normalize: [PROTOBUF]
avroTypes: Inline
subject: '{default}'
readyWhen: Registered
adoption: IfAdditive
";
const REGISTRY_SPEC: &str = "resetRemovedSettings: true\n";
const SCHEMA_SPEC: &str = "readyWhen: Registered\nadoption: IfAdditive\n";

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub enum Preset {
    #[default]
    Defaults,
    OptionalKeys,
}

impl Preset {
    /// The preset of a numbered case, round or resource: odd numbers get the optional keys.
    pub fn alternating(number: u64) -> Preset {
        let preset = if number.is_multiple_of(2) { Preset::Defaults } else { Preset::OptionalKeys };
        preset.unless_overridden()
    }

    /// This preset, or the one that the variable `PRESET` selects for a whole run.
    fn unless_overridden(self) -> Preset {
        match std::env::var("PRESET").unwrap_or_default().as_str() {
            "" => self,
            "defaults" => Preset::Defaults,
            "keys" => Preset::OptionalKeys,
            other => panic!("PRESET is {other:?}; set it to defaults or keys"),
        }
    }

    /// The text of a `registrar.yaml` with these settings and further lines.
    pub fn project_file(self, lines: &str) -> String {
        match self {
            Preset::Defaults => lines.to_owned(),
            Preset::OptionalKeys => format!("{PROJECT}{lines}"),
        }
    }

    /// The settings in the spec of this kind of resource, as lines of YAML.
    fn spec_lines(self, kind: &str) -> &'static str {
        match (self, kind) {
            (Preset::OptionalKeys, "SchemaRegistry" | "ClusterSchemaRegistry") => REGISTRY_SPEC,
            (Preset::OptionalKeys, "Schema") => SCHEMA_SPEC,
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
