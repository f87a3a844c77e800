//! Builds minimal fixes for JSON Schema findings.
//!
//! Callers must verify a fix before suggesting it, because it may be rejected for another reason. Key order is not
//! preserved.

use std::collections::HashSet;

use serde_json::{Map, Value};

use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::{Finding, Whose};
use crate::compat::model::impact::Impact;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::profile::Policy;
use crate::compat::model::rule::json::{Bound, Change, Listing, Part, Rule};
use crate::compat::source::json::{holder, part};

/// Returns the fix for a finding, or `None` if its operands do not determine one.
pub fn fix(text: &str, difference: &Finding, direction: Direction, policy: Policy) -> Option<Fix> {
    use Direction::{Backward, Forward};
    let difference = difference.reason().unwrap_or(difference);
    let Operands { subject, reader, writer } = &difference.facts;

    let (path, old) = match direction {
        Backward => (difference.path_in_reader(), writer),
        Forward => (difference.path_in_writer(), reader),
    };
    let of_old = if direction == Backward { Whose::Writer } else { Whose::Reader };
    let was_listed = difference.unlisted.is_none_or(|unlisted| unlisted.by != of_old);
    let root = serde_json::from_str(text).ok()?;
    let mut editor = SchemaEditor { root, path: path.strip_prefix("#/")?, subject, was_listed };
    let hint = match (difference.rule.of_json()?, direction) {
        // An inclusive bound and an equivalent exclusive one were swapped; `revert` restores both keywords.
        (Rule::Bound(bound, _), _) if bound.has_counterpart() && difference.harm == Impact::None => None,
        (Rule::Bound(bound, change), _) => editor.keep_limit(bound, change, direction, old.literal()),
        (Rule::MultipleOfChanged, _) => {
            editor.keep_limit(Bound::MultipleOf, Change::Tightened, direction, old.literal())
        }
        (Rule::PatternAdded, Backward) => editor.remove_keyword("pattern"),
        (Rule::PatternAdded | Rule::PatternChanged, _) => {
            editor.keep("pattern", Value::from(old.literal()), old.literal())
        }
        (Rule::UniqueItemsAdded, Backward) => editor.remove_keyword("uniqueItems"),
        (Rule::UniqueItemsAdded, Forward) => editor.keep("uniqueItems", Value::Bool(true), ""),
        (Rule::RequiredAdded, Forward) => editor.keep_required(),
        (Rule::RequiredAdded, Backward) => editor.make_optional("required"),
        (Rule::RequiredAddedToUnopen, Backward) => editor.make_optional("properties"),
        // Once it is optional, LENIENT accepts any property, and STRICT one without a type.
        (rule, Backward) if rule.is_property_added_to_open() && (policy == Policy::Lenient || editor.is_untyped()) => {
            editor.make_optional("properties")
        }
        (rule, Backward) if rule.is_property_added_to_open() => editor.make_untyped(),
        (Rule::Listed(Part::Property, Listing::RemovedFromClosed), Forward) => editor.remove_property(),
        (Rule::EnumNarrowed | Rule::EnumChanged, Backward) => editor.keep_values(writer),
        (Rule::EnumNarrowed | Rule::EnumChanged, Forward) => editor.remove_values(writer),
        (Rule::TypeNarrowed | Rule::TypeChanged, _) => editor.keep_type(old.json_type()?),
        // Fall back to reverting the subschema.
        _ => None,
    }?;
    Some(editor.fix(hint))
}

/// Whether switching to the policy LENIENT would accept this kind of finding.
pub fn is_accepted_by_lenient(finding: &Finding, direction: Direction, policy: Policy) -> bool {
    let Finding { rule, facts, .. } = finding.reason().unwrap_or(finding);
    // STRICT accepts a property without a type too, once it is optional.
    let is_only_required = rule.of_json() == Some(Rule::RequiredAddedToOpen) && facts.reader.is_anything();
    policy == Policy::Strict
        && !is_only_required
        && direction == Direction::Backward
        && rule.of_json().is_some_and(Rule::is_property_added_to_open)
}

fn values(operand: &Operand) -> Vec<Value> {
    let Operand::Values(values) = operand else { return Vec::new() };
    values.iter().filter_map(|json| json.parse().ok()).collect()
}

/// Applies one edit to the schema.
struct SchemaEditor<'d> {
    root: Value,
    path: &'d str,
    subject: &'d Element,
    /// Whether the old schema declared the element. Selects between "keep" and "set" in the hint.
    was_listed: bool,
}

impl SchemaEditor<'_> {
    fn fix(&self, hint: String) -> Fix {
        Fix { hint, text: self.root.to_string() }
    }

    fn keep_limit(&mut self, bound: Bound, change: Change, direction: Direction, old: &str) -> Option<String> {
        match (change, direction) {
            (Change::Added, Direction::Backward) => self.remove_keyword(bound.keyword()),
            (Change::Added | Change::Tightened, _) => self.keep(bound.keyword(), serde_json::from_str(old).ok()?, old),
            (Change::Removed | Change::Loosened, _) => None,
        }
    }

    fn remove_keyword(&mut self, keyword: &str) -> Option<String> {
        part(&mut self.root, self.path.strip_suffix(keyword)?)?.remove(keyword)?;
        Some(format!("remove {keyword} from {}", self.subject))
    }

    fn keep(&mut self, keyword: &str, value: Value, operand: &str) -> Option<String> {
        part(&mut self.root, self.path.strip_suffix(keyword)?)?.insert(keyword.to_owned(), value);
        let separator = if operand.is_empty() { "" } else { " " };
        Some(self.keep_hint(&format!("{keyword}{separator}{operand}")))
    }

    fn keep_type(&mut self, name: &str) -> Option<String> {
        let part = part(&mut self.root, self.path)?;
        part.get("type")?.as_str()?;
        part.insert("type".to_owned(), Value::from(name));
        Some(self.keep_hint(&format!("type {name}")))
    }

    fn keep_hint(&self, what: &str) -> String {
        match self.was_listed {
            true => format!("keep {what} for {}", self.subject),
            false => format!("set {what} on {}", self.subject),
        }
    }

    fn keep_required(&mut self) -> Option<String> {
        let (outer, property) = holder(self.path, "required")?;
        set_required(part(&mut self.root, outer)?, &property, true)?;
        Some(format!("keep {} required", self.subject))
    }

    /// Removes the property from `required`. `keyword` precedes the property name in the path.
    fn make_optional(&mut self, keyword: &str) -> Option<String> {
        let (outer, property) = holder(self.path, keyword)?;
        set_required(part(&mut self.root, outer)?, &property, false)?;
        Some(format!("make {} optional", self.subject))
    }

    fn is_untyped(&mut self) -> bool {
        part(&mut self.root, self.path).is_some_and(|schema| schema.is_empty())
    }

    fn make_untyped(&mut self) -> Option<String> {
        let (outer, property) = holder(self.path, "properties")?;
        let part = part(&mut self.root, outer)?;
        let properties = part.get_mut("properties")?.as_object_mut()?;
        properties.insert(property.to_string(), Value::Object(Map::new()));
        let optional = if requires(part, &property) { ", and make it optional" } else { "" };
        set_required(part, &property, false);
        Some(format!("declare {} as {{}}, without a type{optional}", self.subject))
    }

    fn remove_property(&mut self) -> Option<String> {
        let (outer, property) = holder(self.path, "properties")?;
        let part = part(&mut self.root, outer)?;
        part.get_mut("properties")?.as_object_mut()?.remove(&*property)?;
        set_required(part, &property, false);
        Some(format!("remove {}", self.subject))
    }

    fn keep_values(&mut self, operand: &Operand) -> Option<String> {
        self.values()?.extend(values(operand));
        Some(format!("keep {operand} in {}", self.subject))
    }

    fn remove_values(&mut self, operand: &Operand) -> Option<String> {
        let removed: HashSet<String> = values(operand).iter().map(Value::to_string).collect();
        self.values()?.retain(|value| !removed.contains(&value.to_string()));
        Some(format!("remove {operand} from {}", self.subject))
    }

    fn values(&mut self) -> Option<&mut Vec<Value>> {
        part(&mut self.root, self.path.strip_suffix("enum")?)?.get_mut("enum")?.as_array_mut()
    }
}

/// Whether an object requires a property.
pub(crate) fn requires(object: &Map<String, Value>, name: &str) -> bool {
    let names = object.get("required").and_then(Value::as_array);
    names.is_some_and(|names| names.iter().any(|value| value.as_str() == Some(name)))
}

pub(crate) fn set_required(object: &mut Map<String, Value>, name: &str, is_required: bool) -> Option<()> {
    if is_required {
        let names = object.entry("required").or_insert_with(|| Value::Array(Vec::new()));
        names.as_array_mut()?.push(Value::from(name));
        return Some(());
    }
    let names = object.get_mut("required")?.as_array_mut()?;
    names.retain(|value| value.as_str() != Some(name));
    if names.is_empty() {
        object.remove("required");
    }
    Some(())
}
