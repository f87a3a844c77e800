//! A repository of Schemas, and random edits of it.

use fastrand::Rng;
use serde_json::{Map, Value, json};
use test_support::harness::workspace::record;

use crate::fixture::stage::{Stage, with_spec};

const LEVELS: [&str; 5] = ["NONE", "BACKWARD", "FORWARD", "FULL", "BACKWARD_TRANSITIVE"];

/// Each Schema's name and format, and the Schema that it references.
const SCHEMAS: [(&str, &str, Option<&str>); 6] = [
    ("money", "AVRO", None),
    ("line", "AVRO", Some("money")),
    ("order", "AVRO", Some("line")),
    ("user", "AVRO", None),
    ("click", "PROTOBUF", None),
    ("page", "JSON", None),
];

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Content {
    /// The numbers of its optional fields.
    fields: Vec<u32>,
    /// A change of this breaks every level but NONE.
    has_numeric_id: bool,
    properties: Map<String, Value>,
}

#[derive(Clone, Debug, Default)]
pub struct Declared {
    pub content: Content,
    earlier: Vec<Content>,
    pub level: Option<&'static str>,
    /// Whether a SubjectConfig declares the level.
    has_config: bool,
    pub breaking_change: Option<Value>,
    trailing_lines: usize,
}

/// What each of [`SCHEMAS`] declares, if it exists.
#[derive(Clone, Debug, Default)]
pub struct Repository(pub [Option<Declared>; 6]);

impl Repository {
    pub fn position(name: &str) -> usize {
        SCHEMAS.iter().position(|schema| schema.0 == name).expect("a known name")
    }

    pub fn edit(&mut self, random: &mut Rng, field: u32) {
        for (position, (_, _, part)) in SCHEMAS.into_iter().enumerate() {
            let can_exist = part.is_none_or(|part| self.0[Repository::position(part)].is_some());
            match &mut self.0[position] {
                Some(declared) if random.bool() => declared.edit(random, field),
                absent @ None if can_exist && random.u8(..4) > 0 => {
                    let level = random.bool().then(|| LEVELS[random.usize(..LEVELS.len())]);
                    *absent = Some(Declared { level, has_config: random.bool(), ..Declared::default() });
                }
                _ => {}
            }
        }
    }

    pub fn resources(&self, stage: &Stage<'_>) -> Vec<Value> {
        let mut resources = Vec::new();
        for ((name, format, part), declared) in SCHEMAS.into_iter().zip(&self.0) {
            let Some(declared) = declared else { continue };
            let text = declared.content.text(name, format, part) + &"\n".repeat(declared.trailing_lines);
            let mut spec = json!({"schemaType": format});
            if let Some(part) = part {
                spec["references"] = json!([{"name": part, "schemaRef": {"name": part}, "follow": "Always"}]);
            }
            if !declared.content.properties.is_empty() {
                spec["metadata"] = json!({"properties": declared.content.properties});
            }
            declared.breaking_change.iter().for_each(|block| spec["override"] = block.clone());
            match declared.level {
                Some(level) if declared.has_config => resources.push(stage.config(name, level)),
                Some(level) => spec["compatibility"] = json!(level),
                None => {}
            }
            resources.push(with_spec(stage.schema(name, &text), spec));
        }
        resources
    }
}

impl Declared {
    fn edit(&mut self, random: &mut Rng, field: u32) {
        let before = self.content.clone();
        self.breaking_change = None;
        match random.u8(..10) {
            0..=2 => self.content.fields.push(field),
            3 => _ = self.content.fields.pop(),
            4 | 5 if !self.earlier.is_empty() => {
                // A contract that is no longer declared is inherited, so a revert keeps it.
                let reverted = self.earlier[random.usize(..self.earlier.len())].clone();
                self.content = Content { properties: before.properties.clone(), ..reverted };
            }
            6 => self.content.has_numeric_id ^= true,
            7 => {
                self.content.properties.insert("owner".to_owned(), json!(format!("team-{field}")));
                if self.content.properties.remove("tier").is_none() {
                    self.content.properties.insert("tier".to_owned(), json!("gold"));
                }
            }
            _ => self.trailing_lines += 1,
        }
        if random.u8(..4) == 0 {
            self.level = Some(LEVELS[random.usize(..LEVELS.len())]);
        }
        self.earlier.extend((self.content != before).then_some(before));
    }
}

impl Content {
    fn text(&self, name: &str, format: &str, part: Option<&str>) -> String {
        let id = |number| if self.has_numeric_id { number } else { "string" };
        match format {
            "AVRO" => {
                let optional = self.fields.iter().map(|field| format!(" f{field}:int=0"));
                let more: String = part.map(|part| format!(" part:{part}")).into_iter().chain(optional).collect();
                record(name, &format!("id:{}{more}", id("int")))
            }
            "PROTOBUF" => {
                let optional = self.fields.iter().map(|field| format!("  int32 f{field} = {};\n", field + 2));
                format!(
                    "syntax = \"proto3\";\nmessage Click {{\n  {} id = 1;\n{}}}\n",
                    id("int32"),
                    String::from_iter(optional)
                )
            }
            _ => {
                let optional = self.fields.iter().map(|field| (format!("f{field}"), json!({"type": "integer"})));
                let properties: Map<_, _> =
                    optional.chain([("id".to_owned(), json!({"type": id("integer")}))]).collect();
                json!({"type": "object", "properties": properties, "additionalProperties": false}).to_string()
            }
        }
    }
}
