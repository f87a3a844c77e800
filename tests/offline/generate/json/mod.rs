//! Generates JSON Schemas in draft 7, and optionally renders them in a later draft.

mod changes;
mod nodes;
mod render;

use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::{Map, Value, json};

use self::changes::{Edit, change_one, edit};
use self::nodes::{defined, node};
use self::render::{use_newer_draft_keywords, write_shuffled};
use super::shuffle;

const PROPERTIES: [&str; 4] = ["a", "b", "c", "d"];
const DEFINITIONS: [&str; 3] = ["D0", "D1", "D2"];
/// Patterns that any flavour of regular expressions reads in the same way.
const PATTERNS: [&str; 4] = ["^a", "b$", "^[a-c]*$", "^x"];
const TYPES: [&str; 7] = ["string", "integer", "number", "boolean", "null", "object", "array"];

/// A schema with draft 7 keywords.
#[derive(Clone, Debug)]
pub struct Json {
    pub root: Value,
    /// The targets of `#/definitions/D0` and so on.
    pub definitions: Vec<Value>,
}

/// The draft to render.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Draft {
    Unnamed,
    Draft7,
    Draft2020,
}

/// Every draft that schemas are written in.
pub const DRAFTS: [Draft; 3] = [Draft::Unnamed, Draft::Draft7, Draft::Draft2020];

pub fn schemas() -> impl Strategy<Value = Json> {
    (node(), vec(defined(), DEFINITIONS.len())).prop_map(|(root, definitions)| Json { root, definitions })
}

/// A schema and a mutated copy.
pub fn changes() -> impl Strategy<Value = (Json, Json)> {
    (schemas(), vec(edit(), 0..5)).prop_map(|(old, edits)| {
        let new = edits.iter().fold(old.clone(), Json::edited);
        (old, new)
    })
}

/// A history of a few versions.
pub fn histories() -> impl Strategy<Value = Vec<Json>> {
    (schemas(), vec(vec(edit(), 0..3), 1..4)).prop_map(|(first, steps)| {
        let mut versions = vec![first];
        for edits in &steps {
            let last = versions.last().cloned().expect("there is a first one");
            versions.push(edits.iter().fold(last, Json::edited));
        }
        versions
    })
}

pub fn drafts() -> impl Strategy<Value = Draft> {
    proptest::sample::select(DRAFTS.to_vec())
}

fn set(node: &mut Value, keyword: &str, value: Option<impl Into<Value>>) {
    if let Some(value) = value {
        node[keyword] = value.into();
    }
}

/// The keywords whose value is one schema. The next two constants have those with a list and a map of schemas.
const ONE: [&str; 4] = ["items", "additionalProperties", "additionalItems", "not"];
const LISTED: [&str; 4] = ["items", "oneOf", "anyOf", "allOf"];
const NAMED: [&str; 2] = ["properties", "patternProperties"];

/// Visits a schema and all its subschemas.
pub fn each_node(node: &mut Value, visit: &mut impl FnMut(&mut Value)) {
    visit(node);
    let Value::Object(keywords) = node else { return };
    for (keyword, value) in keywords.iter_mut() {
        let keyword = keyword.as_str();
        match value {
            Value::Object(named) if NAMED.contains(&keyword) => {
                named.values_mut().for_each(|value| each_node(value, visit));
            }
            Value::Array(listed) if LISTED.contains(&keyword) => {
                listed.iter_mut().for_each(|value| each_node(value, visit));
            }
            value if ONE.contains(&keyword) => each_node(value, visit),
            _ => {}
        }
    }
}

impl Json {
    pub fn edited(mut self, edit: &Edit) -> Json {
        // Definitions may be unused, so most edits target the root.
        match edit.at % 4 {
            3 => change_one(&mut self.definitions[usize::from(edit.with) % DEFINITIONS.len()], edit),
            _ => change_one(&mut self.root, edit),
        }
        // A definition must not be a bare reference.
        for definition in &mut self.definitions {
            if !definition.is_object() || definition.get("$ref").is_some() {
                *definition = json!({ "type": "object", "properties": { "a": definition } });
            }
        }
        self
    }

    /// Renders the schema with renamed definitions.
    pub fn renamed_text(&self, draft: Draft) -> String {
        self.text(draft).replace("s/D", "s/Renamed").replace("\"D", "\"Renamed")
    }

    pub fn text(&self, draft: Draft) -> String {
        self.whole(draft).to_string()
    }

    /// Renders the schema with keys and unordered lists shuffled.
    pub fn reordered_text(&self, draft: Draft, order: u64) -> String {
        let mut whole = self.clone();
        whole.each_node(&mut |node| {
            for keyword in ["required", "enum", "oneOf", "anyOf", "allOf", "type"] {
                if let Some(Value::Array(list)) = node.get_mut(keyword) {
                    shuffle(list, order);
                }
            }
        });
        let mut out = String::new();
        write_shuffled(&whole.whole(draft), &mut fastrand::Rng::with_seed(order), &mut out);
        out
    }

    /// Renders the schema with definitions inlined. None if it is recursive.
    pub fn inlined_text(&self, draft: Draft) -> Option<String> {
        Some(self.inlined()?.text(draft))
    }

    /// Whether inlining changes the registry's branch list. The registry deduplicates branches and, in later drafts,
    /// splits them by keyword class, but does neither through a reference.
    pub fn combines_otherwise_inlined(&self, draft: Draft) -> bool {
        let mut is_found = false;
        let Some(mut inlined) = self.inlined() else { return false };
        each_node(&mut inlined.root, &mut |node| {
            let all = branches(node).map(|branches| branches.as_slice()).unwrap_or_default();
            let all: Vec<Value> = all.iter().map(without_what_says_nothing).collect();
            is_found |= all.iter().enumerate().any(|(at, branch)| all[..at].contains(branch));
        });
        let mut whole = self.clone();
        whole.each_node(&mut |node| {
            let all = branches(node).map(|branches| branches.as_slice()).unwrap_or_default();
            is_found |= draft == Draft::Draft2020 && all.iter().any(|branch| referred(branch).is_some());
        });
        is_found
    }

    fn inlined(&self) -> Option<Json> {
        // A chain longer than the number of definitions contains a cycle.
        if self.height(&self.root, DEFINITIONS.len() + 1) > DEFINITIONS.len() {
            return None;
        }
        let mut inlined = self.clone();
        each_node(&mut inlined.root, &mut |node| {
            if let Some(at) = referred(node) {
                *node = self.definitions[at].clone();
            }
        });
        Some(inlined)
    }

    /// Renders a text and its external references, as name and text. None if it is recursive.
    pub fn text_and_references(&self, draft: Draft) -> Option<(String, Vec<(String, String)>)> {
        self.inlined()?;
        let outside = |node: &Value| {
            let mut node = node.clone();
            each_node(&mut node, &mut |node| {
                if let Some(at) = referred(node) {
                    *node = json!({ "$ref": format!("{}.json", DEFINITIONS[at]) });
                }
            });
            Json { root: node, definitions: Vec::new() }.text(draft)
        };
        let reference = |(name, node)| (format!("{name}.json"), outside(node));
        // Dependencies come first.
        let mut order: Vec<usize> = (0..self.definitions.len()).collect();
        order.sort_by_key(|at| self.height(&self.definitions[*at], DEFINITIONS.len()));
        let references = order.into_iter().map(|at| reference((DEFINITIONS[at], &self.definitions[at])));
        Some((outside(&self.root), references.collect()))
    }

    /// Visits every subschema.
    pub fn each_node(&mut self, visit: &mut impl FnMut(&mut Value)) {
        each_node(&mut self.root, visit);
        self.definitions.iter_mut().for_each(|definition| each_node(definition, visit));
    }

    /// The length of the longest reference chain.
    fn height(&self, node: &Value, most: usize) -> usize {
        let mut height = 0;
        each_node(&mut node.clone(), &mut |node| {
            if let (Some(at), true) = (referred(node), most > 0) {
                height = height.max(1 + self.height(&self.definitions[at], most - 1));
            }
        });
        height
    }

    fn whole(&self, draft: Draft) -> Value {
        let mut whole = match &self.root {
            Value::Object(keywords) => keywords.clone(),
            other => Map::from_iter([("allOf".to_owned(), json!([other]))]),
        };
        // Siblings of `$ref` are ignored, so it cannot share an object with the definitions.
        if whole.contains_key("$ref") {
            whole = Map::from_iter([("allOf".to_owned(), json!([whole]))]);
        }
        let mut whole = Value::Object(whole);
        if !self.definitions.is_empty() {
            let named = DEFINITIONS.iter().zip(&self.definitions).map(|(name, node)| (name.to_string(), node.clone()));
            whole["definitions"] = Value::Object(named.collect());
        }
        match draft {
            Draft::Unnamed => {}
            Draft::Draft7 => whole["$schema"] = json!("http://json-schema.org/draft-07/schema#"),
            Draft::Draft2020 => {
                use_newer_draft_keywords(&mut whole);
                whole["$schema"] = json!("https://json-schema.org/draft/2020-12/schema");
            }
        }
        whole
    }
}

/// The index of the referenced definition.
fn referred(node: &Value) -> Option<usize> {
    let name = node.get("$ref")?.as_str()?.strip_prefix("#/definitions/")?;
    DEFINITIONS.iter().position(|definition| *definition == name)
}

fn branches(node: &mut Value) -> Option<&mut Vec<Value>> {
    let criterion = ["oneOf", "anyOf", "allOf"].into_iter().find(|criterion| node.get(criterion).is_some())?;
    node[criterion].as_array_mut()
}

/// Removes keywords that the registry treats as absent.
fn without_what_says_nothing(schema: &Value) -> Value {
    let mut schema = schema.clone();
    each_node(&mut schema, &mut |node| {
        if let Value::Object(node) = node {
            node.retain(|keyword, value| match keyword.as_str() {
                "properties" => *value != json!({}),
                "additionalProperties" => *value != json!(true),
                _ => true,
            });
        }
    });
    schema
}
