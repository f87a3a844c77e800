//! Builds the operands of JSON Schema findings.

use std::collections::HashSet;

use super::describe;
use super::impact::rest_or_all;
use crate::compat::check::json::findings::RawFinding;
use crate::compat::check::json::node::{At, Side};
use crate::compat::model::element::Segment;
use crate::compat::model::json_path::{is_in_branch, name, subject};
use crate::compat::model::operands::{Description, Operand, Operands};
use crate::compat::model::profile::Policy;
use crate::compat::model::rule::json::{Bound, Rule};
use crate::schema::json::{Kind, NodeId, Number, Schema};

/// Describes a tuple that is compared with one schema for all items.
const ONE_BY_ONE: &str = "listed one by one";

/// The cost of building the operands, besides their size.
pub fn work(found: &RawFinding, reader: &Schema, writer: &Schema) -> usize {
    let values = |at: At| match &if at.side == Side::Reader { reader } else { writer }.node(at.id).kind {
        Kind::Enum(values) => values.keys.len() * 8,
        Kind::Combined(combined) => combined.branches.len() * 64,
        _ => 0,
    };
    found.old.map_or(0, values) + found.new.map_or(0, values)
}

/// The message operands of a finding. `old` is the writer's side, and `new` the reader's.
pub fn operands(found: &RawFinding, reader: &Schema, writer: &Schema) -> Operands {
    let part = |at: At| Part { schema: if at.side == Side::Reader { reader } else { writer }, id: at.id };
    let (reader, writer) = match (found.new.map(part), found.old.map(part)) {
        (Some(new), Some(old)) => both(found, new, old),
        (new, old) if found.rule == Rule::InvalidReference => {
            [new, old].map(|part| part.map_or(Operand::None, Part::reference)).into()
        }
        (new, old) => [new, old].map(|part| part.map_or(Operand::None, |it| it.describe().into())).into(),
    };
    let subject = match is_about_one_branch(found) {
        true => subject(&found.path).within(Segment::Branch("a branch".into())),
        false => subject(&found.path),
    };
    Operands { subject, reader, writer }
}

/// Whether another branch may declare the member that the finding calls undeclared.
fn is_about_one_branch(found: &RawFinding) -> bool {
    let is_about_listing = matches!(found.rule, Rule::Listed(..) | Rule::RequiredWithDefaultAddedToUnopen);
    is_about_listing && is_in_branch(&found.path) && !found.rule.breaks(Policy::Strict)
}

/// A subschema node and the schema that it belongs to.
#[derive(Clone, Copy)]
struct Part<'s> {
    schema: &'s Schema,
    id: NodeId,
}

impl<'s> Part<'s> {
    fn kind(self) -> &'s Kind {
        &self.schema.node(self.id).kind
    }

    /// The fragment of its `$ref`, in quotes.
    fn reference(self) -> Operand {
        let Kind::Reference(node) = self.kind() else { return Operand::None };
        let start = node.reference.find('#').unwrap_or(0);
        Operand::prose(serde_json::Value::from(&node.reference[start..]).to_string())
    }

    fn describe(self) -> Description {
        describe::describe(self.schema, self.id)
    }
}

/// The operands when both sides have a node.
fn both(found: &RawFinding, new: Part<'_>, old: Part<'_>) -> (Operand, Operand) {
    match found.rule {
        Rule::Bound(bound, _) => (limit(bound, new.kind()), limit(bound, old.kind())),
        Rule::MultipleOfChanged => (limit(Bound::MultipleOf, new.kind()), limit(Bound::MultipleOf, old.kind())),
        Rule::PatternAdded | Rule::PatternRemoved | Rule::PatternChanged => (pattern(new.kind()), pattern(old.kind())),
        Rule::EnumExtended | Rule::EnumNarrowed | Rule::EnumChanged => {
            let (new, old) = (values(new.kind()), values(old.kind()));
            let shown = |keys: Vec<&str>| {
                if keys.is_empty() {
                    Operand::None
                } else {
                    Operand::Values(keys.into_iter().map(describe::value).collect())
                }
            };
            (shown(only_in(&new, &old)), shown(only_in(&old, &new)))
        }
        Rule::SumExtended | Rule::SumNarrowed | Rule::ProductExtended | Rule::ProductNarrowed => {
            let (new, old) = ((new.schema, new.id), (old.schema, old.id));
            (Operand::prose(describe::only_in(new, old)), Operand::prose(describe::only_in(old, new)))
        }
        Rule::NeededAdded | Rule::NeededRemoved | Rule::NeededExtended | Rule::NeededNarrowed | Rule::NeededChanged => {
            let (new, old) = (needed(new.kind(), &found.path), needed(old.kind(), &found.path));
            [only_in(&new, &old), only_in(&old, &new)].map(|names| Operand::of_names(&names, usize::MAX)).into()
        }
        Rule::Rest(of, _) => {
            let words = |part: Part<'_>| {
                rest_or_all(of, part.kind()).map_or(Operand::None, |id| describe::describe(part.schema, id).into())
            };
            (words(new), words(old))
        }
        Rule::SchemaAdded => (new.describe().into(), Operand::prose(ONE_BY_ONE)),
        Rule::SchemaRemoved => (Operand::prose(ONE_BY_ONE), old.describe().into()),
        Rule::IdChanged
        | Rule::TitleChanged
        | Rule::DescriptionChanged
        | Rule::DefaultChanged
        | Rule::TypeExtended
        | Rule::TypeNarrowed
        | Rule::TypeChanged
        | Rule::RequiredAdded
        | Rule::RequiredWithDefaultAdded
        | Rule::RequiredRemoved
        | Rule::DependencyAdded
        | Rule::DependencyRemoved
        | Rule::Listed(..)
        | Rule::OptionalAddedToOpen
        | Rule::RequiredAddedToOpen
        | Rule::RequiredWithDefaultAddedToOpen
        | Rule::RequiredAddedToUnopen
        | Rule::RequiredWithDefaultAddedToUnopen
        | Rule::UniqueItemsAdded
        | Rule::UniqueItemsRemoved
        | Rule::CombinationExtended
        | Rule::CombinationChanged
        | Rule::BranchesChanged
        | Rule::NotExtended
        | Rule::NotNarrowed
        | Rule::InvalidReference => wholes(new, old),
    }
}

/// Describes both nodes, adding their keywords if the descriptions would be equal.
fn wholes(new: Part<'_>, old: Part<'_>) -> (Operand, Operand) {
    let words = match (new.kind(), old.kind()) {
        (Kind::Combined(_), Kind::Object(_)) | (Kind::Object(_), Kind::Combined(_)) => {
            (describe::describe_branch(new.schema, new.id), describe::describe_branch(old.schema, old.id))
        }
        _ => (new.describe(), old.describe()),
    };
    let keywords = |part: Part<'_>| describe::keywords(part.schema, part.id);
    match describe::say_the_same(&words.0, &words.1).then(|| (keywords(new), keywords(old))) {
        Some((here, there)) if here != there => {
            (Operand::prose(format!("{} ({here})", words.0)), Operand::prose(format!("{} ({there})", words.1)))
        }
        _ => (words.0.into(), words.1.into()),
    }
}

fn values(kind: &Kind) -> Vec<&str> {
    match kind {
        Kind::Enum(values) => values.keys.iter().map(|key| &**key).collect(),
        Kind::Const(value) => vec![value.key.as_deref().unwrap_or("n")],
        _ => Vec::new(),
    }
}

/// The dependent required properties of the property at the end of a path.
fn needed<'k>(kind: &'k Kind, path: &str) -> Vec<&'k str> {
    let Kind::Object(object) = kind else { return Vec::new() };
    let property = path.rsplit('/').next().map(name).unwrap_or_default();
    let found = object.property_dependencies.iter().find(|(name, _)| **name == *property);
    found.map_or_else(Vec::new, |(_, names)| names.iter().map(|name| &**name).collect())
}

fn only_in<'s>(here: &[&'s str], there: &[&str]) -> Vec<&'s str> {
    let there: HashSet<&str> = there.iter().copied().collect();
    here.iter().copied().filter(|one| !there.contains(one)).collect()
}

/// The value of a limit keyword, if present.
fn limit(bound: Bound, kind: &Kind) -> Operand {
    let string = if let Kind::String(string) = kind { Some(string) } else { None };
    let of = if let Kind::Number(number) = kind { Some(number) } else { None };
    let object = if let Kind::Object(object) = kind { Some(object) } else { None };
    let array = if let Kind::Array(array) = kind { Some(array) } else { None };
    let whole = |value: Option<i32>| value.map(|value| value.to_string());
    let number = |value: Option<&Number>| value.map(|value| value.text().to_owned());
    let found = match bound {
        Bound::MaxLength => whole(string.and_then(|string| string.max_length)),
        Bound::MinLength => whole(string.and_then(|string| string.min_length)),
        Bound::Maximum => number(of.and_then(|of| of.maximum.as_ref())),
        Bound::Minimum => number(of.and_then(|of| of.minimum.as_ref())),
        Bound::ExclusiveMaximum => number(of.and_then(|of| of.exclusive_maximum.as_ref())),
        Bound::ExclusiveMinimum => number(of.and_then(|of| of.exclusive_minimum.as_ref())),
        Bound::MultipleOf => number(of.and_then(|of| of.multiple_of.as_ref())),
        Bound::MaxProperties => whole(object.and_then(|object| object.max_properties)),
        Bound::MinProperties => whole(object.and_then(|object| object.min_properties)),
        Bound::MaxItems => whole(array.and_then(|array| array.max_items)),
        Bound::MinItems => whole(array.and_then(|array| array.min_items)),
        Bound::MaxContains => number(array.and_then(|array| array.max_contains.as_ref())),
        Bound::MinContains => number(array.and_then(|array| array.min_contains.as_ref())),
    };
    found.unwrap_or_default().into()
}

fn pattern(kind: &Kind) -> Operand {
    match kind {
        Kind::String(string) => string.pattern.as_deref().unwrap_or_default().into(),
        _ => Operand::None,
    }
}
