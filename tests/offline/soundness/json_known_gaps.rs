//! Attributes invalid instances to known gaps in the registry's JSON Schema check.

use schema_registrar::api::SchemaType;
use schema_registrar::compat::Code;
use schema_registrar::compat::{CONFLUENT_8_4, Policy};
use serde_json::{Map, Value, json};

use crate::soundness::json::validator;
use crate::soundness::verdict::{self, Spot, Texts};

const RECURSION: Spot = Spot::new("recursion, up to 8.3.1", &[Code::AcceptedThoughUnreadable]);
const LENIENT: Spot = Spot::new("accepted only under LENIENT", &[Code::IgnoredKeyword, Code::RequiredWithDefault]);
const SEVERAL: Spot =
    Spot::new("several known gaps combined", &[Code::IgnoredKeyword, Code::RequiredWithDefault, Code::BranchesOverlap]);

/// In a oneOf, an ignored keyword may be all that kept two branches disjoint.
const IN_A_BRANCH: &[Code] = &[Code::IgnoredKeyword, Code::BranchesOverlap];

/// Removes a construct that registries ignore or mishandle. If an instance is valid under the rewritten new schema,
/// that construct caused the failure.
///
/// Inside `not` the roles are reversed: the old schema is rewritten and becomes stricter.
type Rewrite = fn(&mut Map<String, Value>, &Loose);

const BLIND_SPOTS: &[(Spot, Rewrite)] = &[
    (Spot::new("format", &[Code::IgnoredKeyword]), |node, _| drop(node.remove("format"))),
    (Spot::new("if, then, else", &[Code::IgnoredKeyword]), |node, _| {
        ["if", "then", "else"].iter().for_each(|keyword| drop(node.remove(*keyword)))
    }),
    (Spot::new("patternProperties", &[Code::IgnoredKeyword]), |node, _| {
        if let Some(Value::Object(patterns)) = node.get_mut("patternProperties") {
            patterns.values_mut().for_each(|schema| *schema = json!(true));
        }
    }),
    (Spot::new("a property beside patternProperties", IN_A_BRANCH), |node, loose| {
        if (loose.had_patterns || node.contains_key("patternProperties"))
            && let Some(Value::Object(properties)) = node.get_mut("properties")
        {
            properties.values_mut().for_each(|schema| *schema = json!(true));
        }
    }),
    (Spot::new("propertyNames", &[Code::IgnoredKeyword]), |node, _| drop(node.remove("propertyNames"))),
    (Spot::new("contains", &[Code::IgnoredKeyword]), |node, _| {
        ["contains", "minContains", "maxContains"].iter().for_each(|word| drop(node.remove(*word)))
    }),
    (Spot::new("required, but not declared", &[Code::IgnoredKeyword]), |node, _| {
        let declared = node.get("properties").cloned().unwrap_or_default();
        keep_required(node, |name| declared.get(name).is_some());
    }),
    (Spot::new("required, with a default", &[Code::RequiredWithDefault]), |node, _| {
        let declared = node.get("properties").cloned().unwrap_or_default();
        keep_required(node, |name| declared[name].get("default").is_none());
    }),
    (Spot::new("required, with an unconstrained schema", &[Code::IgnoredKeyword]), |node, _| {
        let declared = node.get("properties").cloned().unwrap_or_default();
        keep_required(node, |name| declared[name] != json!(true) && declared[name] != json!({}));
    }),
    (Spot::new("exclusive limits of draft 4", &[Code::IgnoredKeyword]), |node, _| {
        for keyword in ["exclusiveMinimum", "exclusiveMaximum"] {
            if node.get(keyword).is_some_and(Value::is_boolean) {
                node.remove(keyword);
            }
        }
    }),
    (Spot::new("a type added to an untyped schema", IN_A_BRANCH), |node, loose| {
        let names = node.get("type").map(type_names).unwrap_or_default();
        if names.iter().any(|name| loose.classes.contains(name)) {
            node.remove("type");
        }
    }),
    (Spot::new("keywords beside $ref", &[Code::IgnoredKeyword]), |node, _| {
        if node.contains_key("$ref") {
            node.retain(|keyword, _| ["$ref", "$defs", "definitions", "$schema", "$id"].contains(&keyword.as_str()));
        }
    }),
    (Spot::new("exclusiveMaximum below a greater maximum", IN_A_BRANCH), |node, _| {
        drop(node.remove("exclusiveMaximum"))
    }),
    (Spot::new("additionalItems without a list of items", &[Code::IgnoredKeyword]), |node, loose| {
        if loose.is_closed_to_nothing && node.get("items").is_some_and(Value::is_array) {
            ["items", "additionalItems"].iter().for_each(|keyword| drop(node.remove(*keyword)));
        }
    }),
    (Spot::new("multipleOf as whole numbers", &[Code::AcceptedThoughUnreadable]), |node, _| {
        drop(node.remove("multipleOf"))
    }),
    (Spot::new("branches of oneOf that overlap", &[Code::BranchesOverlap]), |node, _| {
        if let Some(branches) = node.remove("oneOf") {
            let both = match node.remove("anyOf") {
                Some(others) => json!([{ "anyOf": others }, { "anyOf": branches }]),
                None => json!([{ "anyOf": branches }]),
            };
            match node.get_mut("allOf").and_then(Value::as_array_mut) {
                Some(all) => all.extend(both.as_array().cloned().unwrap_or_default()),
                None => drop(node.insert("allOf".to_owned(), both)),
            }
        }
    }),
    // The registry splits a branch by keyword class and treats the pieces as branches.
    (Spot::new("2020-12: the loader splits a branch", &[Code::AcceptedThoughUnreadable]), |node, loose| {
        for keyword in ["oneOf", "anyOf"] {
            if let Some(Value::Array(branches)) = node.get(keyword).filter(|_| loose.is_translated) {
                let pieces = json!({ "anyOf": branches.iter().flat_map(pieces).collect::<Vec<_>>() });
                node.remove(keyword);
                match node.get_mut("allOf").and_then(Value::as_array_mut) {
                    Some(all) => all.push(pieces),
                    None => drop(node.insert("allOf".to_owned(), json!([pieces]))),
                }
            }
        }
    }),
    (Spot::new("removed patternProperties", &[Code::IgnoredKeyword]), |node, loose| {
        if loose.had_patterns && !node.contains_key("patternProperties") {
            drop(node.remove("additionalProperties"));
        }
    }),
];

/// Splits a branch as the registry does for newer drafts: one piece per keyword class, and one per remaining keyword.
fn pieces(branch: &Value) -> Vec<Value> {
    let Some(node) = branch.as_object().filter(|node| !node.is_empty()) else { return vec![branch.clone()] };
    let mut left = node.clone();
    let asked = node.get("type").map(type_names).unwrap_or_default();
    let mut pieces = Vec::new();
    for (types, keywords) in CLASSES {
        let is_asked = asked.iter().any(|name| types.contains(&name.as_str()));
        let names = keywords.iter().chain(is_asked.then_some(&"type"));
        let piece: Map<String, Value> =
            names.filter_map(|name| left.remove(*name).map(|value| ((*name).to_owned(), value))).collect();
        if !piece.is_empty() {
            pieces.push(Value::Object(piece));
        }
    }
    pieces.extend(left.into_iter().map(|(keyword, value)| json!({ keyword: value })));
    pieces
}

fn keep_required(node: &mut Map<String, Value>, keeps: impl Fn(&str) -> bool) {
    if let Some(Value::Array(required)) = node.get_mut("required") {
        required.retain(|name| name.as_str().is_some_and(&keeps));
    }
}

/// Constraints that registries assume but the schemas do not impose.
struct Loose {
    /// Types whose keywords are used without a matching `type`.
    classes: Vec<String>,
    /// A schema has `additionalItems: false` without a tuple, where it has no effect.
    is_closed_to_nothing: bool,
    /// A schema has `patternProperties`.
    had_patterns: bool,
    /// Whether the schemas use draft 2019-09 or later, which the registry translates to its older model.
    is_translated: bool,
}

/// Types and their type-specific keywords.
const CLASSES: [(&[&str], &[&str]); 4] = [
    (&["array"], &["items", "prefixItems", "additionalItems", "minItems", "maxItems", "uniqueItems", "contains"]),
    (
        &["object"],
        &[
            "properties",
            "required",
            "additionalProperties",
            "minProperties",
            "maxProperties",
            "dependencies",
            "dependentRequired",
            "patternProperties",
            "propertyNames",
        ],
    ),
    (&["integer", "number"], &["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf"]),
    (&["string"], &["minLength", "maxLength", "pattern", "format"]),
];

impl Loose {
    fn of(schemas: &[Value]) -> Loose {
        let is_translated = schemas.iter().any(|schema| {
            let draft = schema.get("$schema").and_then(Value::as_str).unwrap_or_default();
            draft.contains("2020-12") || draft.contains("2019-09")
        });
        let mut loose = Loose { classes: Vec::new(), is_closed_to_nothing: false, had_patterns: false, is_translated };
        schemas.iter().for_each(|schema| loose.look(schema));
        loose
    }

    fn look(&mut self, value: &Value) {
        match value {
            Value::Object(node) => {
                let asked = node.get("type").map(type_names).unwrap_or_default();
                for (types, keywords) in CLASSES {
                    let is_asked = asked.iter().any(|name| types.contains(&name.as_str()));
                    if !is_asked && keywords.iter().any(|keyword| node.contains_key(*keyword)) {
                        self.classes.extend(types.iter().map(|name| (*name).to_owned()));
                    }
                }
                self.is_closed_to_nothing |= node.get("additionalItems") == Some(&json!(false))
                    && !node.get("items").is_some_and(Value::is_array);
                self.had_patterns |= node.contains_key("patternProperties");
                node.values().for_each(|inner| self.look(inner));
            }
            Value::Array(items) => items.iter().for_each(|item| self.look(item)),
            _ => {}
        }
    }
}

fn type_names(written: &Value) -> Vec<String> {
    let listed = written.as_array().map_or_else(|| std::slice::from_ref(written), Vec::as_slice);
    listed.iter().filter_map(Value::as_str).map(str::to_owned).collect()
}

/// A schema that can be rewritten, and what it refers to.
struct Rewritable {
    schema: Value,
    references: Vec<(String, Value)>,
}

impl Rewritable {
    fn of(schema: &Value, texts: &Texts) -> Option<Rewritable> {
        let read = |(name, text): &(String, String)| Some((name.clone(), serde_json::from_str(text).ok()?));
        let references = texts.references.iter().map(read).collect::<Option<_>>()?;
        Some(Rewritable { schema: schema.clone(), references })
    }

    fn all(&self) -> Vec<Value> {
        self.references.iter().map(|(_, schema)| schema.clone()).chain([self.schema.clone()]).collect()
    }

    /// Whether an instance is valid after applying the rewrites, either inside or outside `not`. None if they change
    /// nothing, and so explain nothing.
    fn accepts_after(&self, instance: &Value, rewrites: &[Rewrite], loose: &Loose, within_not: bool) -> Option<bool> {
        // Rewrite the definitions too if the rewritten region refers to any.
        let defined_is_here = self.all().iter().any(|schema| refers(schema, !within_not));
        let rewritten = |schema: &Value| {
            let mut schema = schema.clone();
            for rewrite in rewrites {
                rewrite_all(&mut schema, &|node| rewrite(node, loose), !within_not, defined_is_here);
            }
            schema
        };
        let schema = rewritten(&self.schema);
        let references: Vec<_> =
            self.references.iter().map(|(name, schema)| (name.clone(), rewritten(schema))).collect();
        if schema == self.schema && references == self.references {
            return None;
        }
        let references = references.into_iter().map(|(name, schema)| (name, schema.to_string())).collect();
        Some(validator(&schema, &Texts { text: String::new(), references })?.is_valid(instance))
    }
}

/// Returns the known gaps in the registry's check that explain an invalid instance, each alone or else in combination.
pub fn known_to_pass_wrongly(
    [new, old]: [&Value; 2],
    reader: &Texts,
    writer: &Texts,
    instance: &Value,
    policy: Policy,
) -> Option<Vec<Spot>> {
    let (new, old) = (Rewritable::of(new, reader)?, Rewritable::of(old, writer)?);
    // Inside `not`, the type comes from the new schema.
    let (outside, inside) = (Loose::of(&old.all()), Loose::of(&new.all()));
    let explain = |rewrites: &[Rewrite]| {
        new.accepts_after(instance, rewrites, &outside, false) == Some(true)
            || old.accepts_after(instance, rewrites, &inside, true) == Some(false)
    };
    let each: Vec<Spot> =
        BLIND_SPOTS.iter().filter(|(_, rewrite)| explain(&[*rewrite])).map(|(spot, _)| *spot).collect();
    if !each.is_empty() {
        return Some(each);
    }
    if verdict::reads(SchemaType::Json, reader, writer, &CONFLUENT_8_4) == Some(false) {
        return Some(vec![if policy == Policy::Lenient { LENIENT } else { RECURSION }]);
    }
    let all: Vec<Rewrite> = BLIND_SPOTS.iter().map(|(_, rewrite)| *rewrite).collect();
    explain(&all).then(|| vec![SEVERAL])
}

/// Whether the rewritten region contains a `$ref`. Definitions count as outside `not`.
fn refers(value: &Value, is_here: bool) -> bool {
    match value {
        Value::Object(node) => {
            is_here && node.contains_key("$ref")
                || node.iter().any(|(keyword, inner)| refers(inner, is_here != (keyword == "not")))
        }
        Value::Array(items) => items.iter().any(|item| refers(item, is_here)),
        _ => false,
    }
}

/// Rewrites the objects inside or outside `not`, and optionally the definitions. Visiting non-schema objects is
/// harmless, because they contain no keywords.
fn rewrite_all(value: &mut Value, rewrite: &impl Fn(&mut Map<String, Value>), is_here: bool, defined_is_here: bool) {
    match value {
        Value::Object(node) => {
            for (keyword, inner) in node.iter_mut() {
                let is_here = match keyword.as_str() {
                    "enum" | "const" | "default" => continue,
                    "definitions" | "$defs" => defined_is_here,
                    _ => is_here != (keyword == "not"),
                };
                rewrite_all(inner, rewrite, is_here, defined_is_here);
            }
            if is_here {
                rewrite(node);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| rewrite_all(item, rewrite, is_here, defined_is_here)),
        _ => {}
    }
}
