//! Describes a subschema for messages: `string or null`, `one of red, green`, `object`.

use std::collections::{BTreeSet, HashSet};

use crate::compat::model::lists;
use crate::compat::model::operands::Description;
use crate::schema::json::{
    CombinedNode, Criterion, Kind, NodeId, Number, NumberNode, ObjectNode, Property, Schema, StringNode, Text, shown,
};

/// The maximum number of branches or values that a description names.
const MAX_LISTED: usize = 10;

/// The number of properties that identify an unnamed object.
const MAX_PROPERTIES: usize = 3;

/// The maximum number of properties that are examined to identify an object.
const MAX_CANDIDATES: usize = 50;

/// How many levels of nested allOf, anyOf and oneOf a description shows.
const MAX_LEVELS: usize = 2;

const OR: &str = " or ";

pub fn describe(schema: &Schema, id: NodeId) -> Description {
    words_to(schema, id, MAX_LEVELS)
}

/// A branch's name from its `$ref` or title.
pub fn name(schema: &Schema, branch: NodeId) -> Option<&str> {
    let node = schema.node(branch);
    let of_reference = match &node.kind {
        Kind::Reference(reference) => reference.reference.rsplit(['/', '#']).find(|part| !part.is_empty()),
        _ => None,
    };
    of_reference.or_else(|| node.annotations.as_ref()?.title.as_deref())
}

/// The discriminator property of object branches.
pub fn tag<'s>(schema: &'s Schema, branches: &[NodeId]) -> Option<&'s str> {
    let objects = branches.iter().filter_map(|id| object(schema, *id));
    let value = |object: &'s ObjectNode, of: &Property| only_value(schema, object.property(&of.name, of.hash)?.schema);
    let first = objects.clone().next()?.properties.iter().take(MAX_CANDIDATES);
    let tells_apart = |property: &&Property| {
        let mut seen = HashSet::new();
        objects.clone().all(|object| value(object, property).is_some_and(|value| seen.insert(value)))
    };
    first.filter(tells_apart).map(|property| &*property.name).min()
}

/// Names a branch by its discriminator, such as `object whose type is card`.
pub fn tagged(schema: &Schema, branch: NodeId, tag: &str) -> Option<String> {
    let property = object(schema, branch)?.properties.iter().find(|property| *property.name == *tag)?;
    Some(format!("object whose {tag} is {}", value(only_value(schema, property.schema)?)))
}

fn object(schema: &Schema, id: NodeId) -> Option<&ObjectNode> {
    match &schema.node(schema.end_of_chain(id)).kind {
        Kind::Object(object) => Some(object),
        _ => None,
    }
}

/// Returns the comparison key of the only value that a subschema allows, if it allows exactly one.
pub fn only_value(schema: &Schema, id: NodeId) -> Option<&str> {
    let of = |id: NodeId| match &schema.node(schema.end_of_chain(id)).kind {
        Kind::Const(value) => Some(value.key.as_deref().unwrap_or("n")),
        Kind::Enum(values) if values.keys.len() == 1 => Some(&*values.keys[0]),
        _ => None,
    };
    match &schema.node(schema.end_of_chain(id)).kind {
        Kind::Combined(all) if all.criterion == Criterion::All => all.branches.iter().copied().find_map(of),
        _ => of(id),
    }
}

/// Converts a value's comparison key back to JSON text.
pub fn value(key: &str) -> String {
    let value = shown(key);
    if key.starts_with('s') { serde_json::Value::from(value).to_string() } else { value }
}

/// Lists the branches of `of` for which `other` has no branch with the same description. A plain subschema counts as
/// one branch.
pub fn only_in(of: (&Schema, NodeId), other: (&Schema, NodeId)) -> String {
    fn branches((schema, id): (&Schema, NodeId)) -> Vec<NodeId> {
        match &schema.node(id).kind {
            Kind::Combined(combined) => combined.branches.clone(),
            _ => vec![id],
        }
    }
    let (only, others) = (branches(of), branches(other));
    let tag = if only.len() < others.len() { tag(other.0, &others) } else { tag(of.0, &only) };
    let describe =
        |schema, ids: Vec<NodeId>| ids.into_iter().map(move |id| branch(schema, id, MAX_LEVELS, tag).to_string());
    let others: HashSet<String> = describe(other.0, others).collect();
    let mut only: Vec<String> = describe(of.0, only).collect();
    only.retain(|describe| !others.contains(describe));
    lists::first(MAX_LISTED, only.into_iter(), OR)
}

/// Whether two descriptions are equal, ignoring branch order.
pub fn say_the_same(one: &Description, other: &Description) -> bool {
    match (one, other) {
        (Description::Choice(one), Description::Choice(other)) => {
            BTreeSet::from_iter(one) == BTreeSet::from_iter(other)
        }
        _ => one == other,
    }
}

/// Names the keywords that make up a subschema, such as `anyOf` or `type and enum`.
pub fn keywords(schema: &Schema, id: NodeId) -> String {
    let keyword = |id: &NodeId| match &schema.node(schema.end_of_chain(*id)).kind {
        Kind::Combined(combined) if !combined.is_synthetic => combined.criterion.keyword(),
        Kind::Enum(_) => "enum",
        Kind::Const(_) => "const",
        Kind::Not(_) => "not",
        Kind::Conditional(_) => "if",
        _ => "type",
    };
    match &schema.node(schema.end_of_chain(id)).kind {
        Kind::Combined(all) if all.is_synthetic && all.criterion == Criterion::All => {
            let keywords: BTreeSet<&str> = all.branches.iter().map(keyword).collect();
            keywords.into_iter().collect::<Vec<_>>().join(" and ")
        }
        _ => keyword(&id).to_owned(),
    }
}

fn words_to(schema: &Schema, id: NodeId, levels: usize) -> Description {
    use Description::{Anything, AnythingBut, AnythingWith, Choice, JsonType, Only, Other};
    let with = |constraints: &str| AnythingWith(constraints.to_owned());
    match &schema.node(schema.end_of_chain(id)).kind {
        Kind::Empty | Kind::True | Kind::Reference(_) => Anything,
        Kind::False => Other("nothing".to_owned()),
        Kind::Null => JsonType("null"),
        Kind::Boolean => JsonType("boolean"),
        Kind::String(string) if string.requires_string => JsonType("string"),
        Kind::String(string) => AnythingWith(limits_of_string(string)),
        Kind::Number(number) if number.requires_integer => JsonType("integer"),
        Kind::Number(number) if number.requires_number => JsonType("number"),
        Kind::Number(number) => AnythingWith(limits_of_number(number)),
        Kind::Object(object) if object.requires_object => JsonType("object"),
        Kind::Object(object) if object.properties.is_empty() => with("limits for objects"),
        Kind::Object(_) => with("properties"),
        Kind::Array(array) if array.requires_array => JsonType("array"),
        Kind::Array(array) if array.all_items.is_none() && array.items.is_none() => with("limits for arrays"),
        Kind::Array(_) => with("items"),
        Kind::Conditional(_) => with("if"),
        Kind::Combined(combined) if levels == 0 => Other(combined.criterion.keyword().to_owned()),
        Kind::Not(_) if levels == 0 => with("not"),
        Kind::Not(inner) => match branch(schema, *inner, levels - 1, None) {
            Only(value) => AnythingBut(value),
            other => AnythingBut(other.to_string()),
        },
        Kind::Combined(combined) if combined.is_synthetic && combined.criterion == Criterion::All => {
            side_by_side(schema, combined, levels - 1)
        }
        Kind::Combined(combined) => {
            let tag = tag(schema, &combined.branches);
            let (ids, describe) = (combined.branches.iter(), |id: &NodeId| branch(schema, *id, levels - 1, tag));
            let grouped = |id| match describe(id) {
                choice @ Choice(_) => [format!("({choice})")],
                other => [other.to_string()],
            };
            let listed = match combined.criterion {
                Criterion::All => lists::cut(MAX_LISTED, ids.map(grouped)),
                _ => lists::cut(MAX_LISTED, ids.map(|id| choices(schema, *id, levels - 1, tag))),
            };
            match combined.criterion {
                _ if listed.len() == 1 => describe(&combined.branches[0]),
                Criterion::All => Other(listed.join(" and ")),
                _ => Choice(listed),
            }
        }
        Kind::Enum(values) => match values.keys.as_slice() {
            [only] => Only(value(only)),
            keys => Other(format!("one of {}", lists::first(MAX_LISTED, keys.iter().map(|key| value(key)), ", "))),
        },
        Kind::Const(only) => Only(value(only.key.as_deref().unwrap_or("n"))),
    }
}

/// Describes the allOf that the loader built from sibling keywords: its values or type, then its other keywords.
fn side_by_side(schema: &Schema, combined: &CombinedNode, levels: usize) -> Description {
    let rank = |id: &NodeId| match &schema.node(*id).kind {
        Kind::Const(_) => 0,
        Kind::Enum(_) => 1,
        Kind::Combined(types) if types.is_synthetic => 2,
        Kind::Combined(_) | Kind::Not(_) | Kind::Conditional(_) => 3,
        kind if no_type(kind).is_some() => 4,
        _ => 2,
    };
    let Some(first) = combined.branches.iter().min_by_key(|id| rank(id)) else { return Description::Anything };
    let others = combined.branches.iter().filter(|id| *id != first).filter_map(|id| match &schema.node(*id).kind {
        Kind::Combined(combined) if !combined.is_synthetic => Some(combined.criterion.keyword()),
        // An enum appears here only if a const was described first.
        Kind::Enum(_) => Some("enum"),
        Kind::Not(_) => Some("not"),
        Kind::Conditional(_) => Some("if"),
        kind => no_type(kind),
    });
    let others: Vec<&str> = others.collect();
    let first = match &schema.node(*first).kind {
        Kind::Reference(_) => branch(schema, *first, levels, None),
        Kind::Object(_) => Description::JsonType("object"),
        Kind::Array(_) => Description::JsonType("array"),
        _ => words_to(schema, *first, levels),
    };
    match (first, others.join(" and ")) {
        (first, _) if others.is_empty() => first,
        (Description::AnythingWith(first), others) => Description::AnythingWith(format!("{first} and {others}")),
        (first, others) => Description::Other(format!("{first} with {others}")),
    }
}

/// Describes constraints that come without a `type`.
fn no_type(kind: &Kind) -> Option<&'static str> {
    match kind {
        Kind::String(string) if !string.requires_string => Some("limits for strings"),
        Kind::Number(number) if !number.requires_number => Some("limits for numbers"),
        Kind::Object(object) if !object.requires_object && object.properties.is_empty() => Some("limits for objects"),
        Kind::Array(array) if !array.requires_array && array.all_items.is_none() && array.items.is_none() => {
            Some("limits for arrays")
        }
        _ => None,
    }
}

/// Describes a branch distinctly from its siblings.
pub fn describe_branch(schema: &Schema, id: NodeId) -> Description {
    branch(schema, id, MAX_LEVELS, None)
}

/// The names of a branch or of its nested alternatives.
fn choices(schema: &Schema, id: NodeId, levels: usize, tag: Option<&str>) -> Vec<String> {
    match &schema.node(id).kind {
        Kind::Combined(inner)
            if levels > 0
                && name(schema, id).is_none()
                && inner.criterion != Criterion::All
                && inner.branches.len() <= MAX_LISTED =>
        {
            let tag = self::tag(schema, &inner.branches);
            inner.branches.iter().flat_map(|id| choices(schema, *id, levels - 1, tag)).collect()
        }
        _ => vec![branch(schema, id, levels, tag).to_string()],
    }
}

fn branch(schema: &Schema, id: NodeId, levels: usize, tag: Option<&str>) -> Description {
    Description::Other(match (name(schema, id), &schema.node(id).kind) {
        (Some(name), _) => name.to_owned(),
        (None, Kind::Reference(_)) => "the whole schema".to_owned(),
        (None, Kind::Object(object)) if object.properties.is_empty() => return Description::JsonType("object"),
        (None, Kind::Object(object)) => {
            let tagged = tag.and_then(|tag| tagged(schema, id, tag));
            tagged.unwrap_or_else(|| format!("object{}", with_properties(object)))
        }
        _ => match words_to(schema, id, levels) {
            Description::AnythingWith(constraints) => constraints,
            other => return other,
        },
    })
}

/// Whether a subschema has constraints besides its type.
pub fn has_limits(kind: &Kind) -> bool {
    match kind {
        Kind::Empty | Kind::True | Kind::Null | Kind::Boolean => false,
        Kind::String(string) => !limits_of_string(string).is_empty(),
        Kind::Number(number) => !limits_of_number(number).is_empty(),
        _ => true,
    }
}

fn limits_of_string(string: &StringNode) -> String {
    let whole = |limit: Option<i32>| limit.map(|limit| limit.to_string());
    let text = |text: &Option<Text>| text.as_deref().map(str::to_owned);
    let (pattern, format) = (text(&string.pattern), text(&string.format));
    limits([
        ("minLength", whole(string.min_length)),
        ("maxLength", whole(string.max_length)),
        ("pattern", pattern),
        ("format", format),
    ])
}

fn limits_of_number(number: &NumberNode) -> String {
    let text = |limit: &Option<Number>| limit.as_ref().map(|limit| limit.text().to_owned());
    limits([
        ("minimum", text(&number.minimum)),
        ("maximum", text(&number.maximum)),
        ("exclusiveMinimum", text(&number.exclusive_minimum)),
        ("exclusiveMaximum", text(&number.exclusive_maximum)),
        ("multipleOf", text(&number.multiple_of)),
    ])
}

fn limits<const N: usize>(all: [(&str, Option<String>); N]) -> String {
    let collected = all.into_iter().filter_map(|(keyword, limit)| Some(format!("{keyword} {}", limit?)));
    collected.collect::<Vec<_>>().join(" and ")
}

/// Names an object by its properties, in alphabetical order.
fn with_properties(object: &ObjectNode) -> String {
    let mut names: Vec<&str> = object.properties.iter().take(MAX_CANDIDATES).map(|property| &*property.name).collect();
    names.sort_unstable();
    names.truncate(MAX_PROPERTIES);
    if names.is_empty() { String::new() } else { format!(" with {}", names.join(", ")) }
}
