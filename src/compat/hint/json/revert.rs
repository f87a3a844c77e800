//! Reverts a subschema to its old definition, for findings that have no smaller fix.
//!
//! Callers must verify the result before suggesting it.

use serde_json::{Map, Value};

use super::fix::{requires, set_required};
use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::json_path::{COMBINATIONS, subject};
use crate::compat::model::lists::listed;
use crate::compat::model::rule::json::{Bound, Part, Rest, Rule};
use crate::compat::source::json::{holder, part, reached, referred};

/// Returns candidate reverts, smallest first. `old_name` is the display name of the old schema.
pub fn reverts(new: &str, old: &str, old_name: &str, difference: &Finding, direction: Direction) -> Vec<Fix> {
    let read = |text| serde_json::from_str::<Value>(text).ok();
    let (Some(new), Some(old)) = (read(new), read(old)) else { return Vec::new() };
    let mut all = Vec::new();
    for one in difference.reason().into_iter().chain([difference]) {
        let paths = [one.path_in_reader(), one.path_in_writer()].map(|path| path.strip_prefix("#/"));
        let (new_path, old_path) = match (paths, direction) {
            ([Some(reader), Some(writer)], Direction::Backward) => (reader, writer),
            ([Some(reader), Some(writer)], Direction::Forward) => (writer, reader),
            _ => continue,
        };
        let reverter = Reverter { new: &new, old: &old, old_name, new_path, old_path, subject: &one.facts.subject };
        match one.rule.of_json() {
            Some(Rule::InvalidReference) => {
                let reference = if direction == Direction::Backward { &one.facts.reader } else { &one.facts.writer };
                all.extend(reverter.target(&reference.to_string()));
            }
            Some(rule) => all.extend(reverter.reverts(rule)),
            None => {}
        }
    }
    all
}

struct Reverter<'a> {
    new: &'a Value,
    old: &'a Value,
    old_name: &'a str,
    /// Path of the subschema in the new schema.
    new_path: &'a str,
    old_path: &'a str,
    /// The element that the hint names.
    subject: &'a Element,
}

impl Reverter<'_> {
    fn reverts(&self, rule: Rule) -> Vec<Fix> {
        let has = |root: &Value, path| reached(root, path).is_some_and(|pointer| root.pointer(&pointer).is_some());
        let is_on_both = has(self.new, self.new_path) && has(self.old, self.old_path);
        let is_about_property = rule.is_about_property() || !is_on_both;
        let smallest = match holder(self.new_path, "properties").filter(|_| is_about_property) {
            Some((outer, name)) => self.property(outer, &name),
            None => self.keywords(rule),
        };
        [self.flatten_all_of(), smallest, self.revert_subschema(), self.branch()].into_iter().flatten().collect()
    }

    fn property(&self, outer: &str, name: &str) -> Option<Fix> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let was_in = part(&mut old, holder(self.old_path, "properties")?.0)?;
        let was = was_in.get("properties").and_then(|properties| properties.get(name)).cloned();
        let was_required = requires(was_in, name);
        let part = part(&mut new, outer)?;
        let subject = subject(self.new_path);
        let hint = match &was {
            None => format!("remove {subject}"),
            Some(_) if part.get("properties").is_some_and(|properties| properties.get(name).is_some()) => {
                format!("revert {subject} to {}", self.old_name)
            }
            Some(_) => format!("keep {subject}"),
        };
        let properties = part.entry("properties").or_insert_with(|| Value::Object(Map::new())).as_object_mut()?;
        match was {
            Some(was) => drop(properties.insert(name.to_owned(), was)),
            None => drop(properties.remove(name)?),
        }
        if requires(part, name) != was_required {
            set_required(part, name, was_required)?;
        }
        Some(self.build_fix(hint, new))
    }

    /// Reverts the keywords that a rule checks.
    fn keywords(&self, rule: Rule) -> Option<Fix> {
        let (in_path, keywords) = keywords(rule)?;
        let outer = |path: &str| truncate_path(path, in_path, 0).unwrap_or_else(|| path.to_owned());
        let (new_path, old_path) = (outer(self.new_path), outer(self.old_path));
        match rule {
            Rule::Bound(..) => self.revert_keywords(keywords, &new_path, &old_path, self.subject),
            _ => self.revert_keywords(keywords, &new_path, &old_path, &subject(&new_path)),
        }
    }

    /// Reverts the given keywords of a subschema.
    fn revert_keywords(&self, keywords: &[&str], new_path: &str, old_path: &str, subject: &Element) -> Option<Fix> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let (part, was_in) = (part(&mut new, new_path)?, part(&mut old, old_path)?);
        let has_new_parts = COMBINATIONS
            .iter()
            .any(|one| part.get(*one) != was_in.get(*one) && part.get(*one).is_some_and(declares_children));
        let (mut kept, mut left_out) = (Vec::new(), Vec::new());
        for keyword in keywords.iter().copied() {
            match (part.get(keyword), was_in.get(keyword)) {
                (is, was) if is == was => {}
                // Restoring this keyword would reject properties or items that only the branches declare.
                (_, Some(_)) if ignores_branches(keyword) && has_new_parts => return None,
                (_, Some(was)) => {
                    part.insert(keyword.to_owned(), was.clone());
                    kept.push(keyword);
                }
                (_, None) => {
                    // Do not remove a combinator whose branches declare properties or items.
                    part.remove(keyword).filter(|removed| !declares_children(removed))?;
                    left_out.push(keyword);
                }
            }
        }
        let (kept, left_out) = (listed(&kept), listed(&left_out));
        let owner = &subject;
        let hint = match (kept.is_empty(), left_out.is_empty()) {
            (true, true) => return None,
            (true, false) => format!("remove {left_out} from {owner}"),
            (false, true) => format!("revert {kept} of {owner} to {}", self.old_name),
            (false, false) => format!("revert {kept} of {owner} to {}, and remove {left_out}", self.old_name),
        };
        Some(self.build_fix(hint, new))
    }

    /// Merges a newly introduced `allOf` back into a single subschema.
    fn flatten_all_of(&self) -> Option<Fix> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let was_in = part(&mut old, self.old_path)?;
        if was_in.contains_key("allOf") {
            return None;
        }
        let pointer = referred(&new, reached(&new, self.new_path)?)?;
        let branches = new.pointer_mut(&pointer)?.as_object_mut()?.remove("allOf")?;
        for branch in branches.as_array()? {
            let branch = match branch.get("$ref").and_then(Value::as_str) {
                Some(reference) => new.pointer(&referred(&new, reference.strip_prefix('#')?.to_owned())?)?.clone(),
                None => branch.clone(),
            };
            merge_constraints(new.pointer_mut(&pointer)?.as_object_mut()?, branch.as_object()?)?;
        }
        let one = new.pointer_mut(&pointer)?.as_object_mut()?;
        let subject = subject(self.new_path);
        let owner = &subject;
        let mut hint = match was_in.contains_key("properties") {
            true => format!("keep the properties of {owner} in one object, without allOf"),
            false => format!("define {owner} without allOf"),
        };
        // The two keywords are equivalent when no branch declares properties.
        let has_branches = BRANCHES.iter().any(|keyword| one.contains_key(*keyword));
        let is_exchanged = was_in.contains_key("additionalProperties") && !one.contains_key("additionalProperties");
        if is_exchanged && !has_branches && one.contains_key("unevaluatedProperties") {
            let others = one.remove("unevaluatedProperties")?;
            one.insert("additionalProperties".to_owned(), others);
            hint += ", and use additionalProperties instead of unevaluatedProperties";
        }
        Some(self.build_fix(hint, new))
    }

    /// Reverts the whole subschema, unless it is the root.
    fn revert_subschema(&self) -> Option<Fix> {
        let subject = Some(subject(self.new_path)).filter(|subject| !subject.is_root())?;
        self.revert_at(reached(self.new, self.new_path)?, &reached(self.old, self.old_path)?, &subject.to_string())
    }

    /// Reverts the definition that the enclosing branch refers to, or all branches if the `$ref` changed.
    fn branch(&self) -> Option<Fix> {
        let pointer = |root: &Value, path: &str| reached(root, &truncate_path(path, &COMBINATIONS, 2)?);
        let (new_pointer, old_pointer) = (pointer(self.new, self.new_path)?, pointer(self.old, self.old_path)?);
        let definition = |root: &Value, pointer: &str| Some(root.pointer(pointer)?.get("$ref")?.as_str()?.to_owned());
        let (is, was) = (definition(self.new, &new_pointer), definition(self.old, &old_pointer));
        if is != was {
            let outer = |path| truncate_path(path, &COMBINATIONS, 0);
            let new_path = outer(self.new_path)?;
            return self.revert_keywords(COMBINATION_KEYWORDS, &new_path, &outer(self.old_path)?, &subject(&new_path));
        }
        let name = is.as_deref()?.rsplit('/').next()?;
        self.revert_at(
            referred(self.new, new_pointer)?,
            &referred(self.old, old_pointer)?,
            &format!("definition \"{name}\""),
        )
    }

    /// Reverts the target of a `$ref`, which is given in quotes.
    fn target(&self, quoted: &str) -> Option<Fix> {
        let reference: String = serde_json::from_str(quoted).ok()?;
        let pointer = reference.strip_prefix('#').filter(|pointer| !pointer.is_empty())?;
        self.revert_at(pointer.to_owned(), pointer, quoted)
    }

    fn revert_at(&self, pointer: String, old_pointer: &str, what: &str) -> Option<Fix> {
        let mut new = self.new.clone();
        *new.pointer_mut(&pointer)? = self.old.pointer(old_pointer)?.clone();
        Some(self.build_fix(format!("revert {what} to {}", self.old_name), new))
    }

    /// Builds the fix. Restores removed definitions too, because the reverted subschema may refer to them.
    fn build_fix(&self, hint: String, mut new: Value) -> Fix {
        for keyword in ["definitions", "$defs"] {
            let (Some(Value::Object(was)), Some(root)) = (self.old.get(keyword), new.as_object_mut()) else { continue };
            let definitions = root.entry(keyword).or_insert_with(|| Value::Object(Map::new()));
            for (name, definition) in was {
                if let Some(definitions) = definitions.as_object_mut() {
                    definitions.entry(name).or_insert_with(|| definition.clone());
                }
            }
        }
        Fix { hint, text: new.to_string() }
    }
}

/// Whether any branch of a combinator declares properties or items, or has a `$ref`.
fn declares_children(combination: &Value) -> bool {
    let declares = |branch: &Value| {
        ["properties", "items", "prefixItems", "$ref"].into_iter().any(|keyword| branch.get(keyword).is_some())
    };
    combination.as_array().is_some_and(|branches| branches.iter().any(declares))
}

/// Whether a keyword applies to everything that its siblings do not declare, regardless of branches.
fn ignores_branches(keyword: &str) -> bool {
    matches!(keyword, "additionalProperties" | "additionalItems" | "items")
}

/// Merges the constraints of `other` into `object`. Returns `None` on a conflict.
fn merge_constraints(object: &mut Map<String, Value>, other: &Map<String, Value>) -> Option<()> {
    for (keyword, value) in other {
        match (object.get_mut(keyword), value) {
            (None, _) => drop(object.insert(keyword.clone(), value.clone())),
            (Some(Value::Object(listed)), Value::Object(others)) if keyword == "properties" => {
                merge_constraints(listed, others)?
            }
            (Some(Value::Array(names)), Value::Array(others)) if keyword == "required" => names.extend(others.clone()),
            (Some(known), _) if known == value || matches!(&**keyword, "title" | "description") => {}
            _ => return None,
        }
    }
    Some(())
}

/// Truncates a path before the last of `keywords`, keeping `further` more segments.
fn truncate_path(path: &str, keywords: &[&str], further: usize) -> Option<String> {
    let segments: Vec<&str> = path.split('/').collect();
    let at = segments.iter().rposition(|segment| keywords.contains(segment))?;
    Some(segments[..segments.len().min(at + further)].join("/"))
}

/// Keywords that determine whether the registry models a schema as an allOf, anyOf or oneOf.
const COMBINATION_KEYWORDS: &[&str] = &["allOf", "anyOf", "oneOf", "type", "enum", "const", "if", "then", "else"];

/// Keywords whose subschemas may declare more properties.
const BRANCHES: [&str; 5] = ["$ref", "anyOf", "oneOf", "if", "dependentSchemas"];

/// Keywords that determine a type, and constraints that an `enum` can replace.
const TYPE_KEYWORDS: &[&str] = &[
    "type",
    "minimum",
    "exclusiveMinimum",
    "maximum",
    "exclusiveMaximum",
    "multipleOf",
    "minLength",
    "maxLength",
    "pattern",
    "format",
    "enum",
    "const",
    "allOf",
    "anyOf",
    "oneOf",
    "not",
    "if",
    "then",
    "else",
];

const ADDITIONAL_KEYWORDS: &[&str] = &["additionalProperties", "unevaluatedProperties"];
const ITEMS: &[&str] = &["items", "additionalItems", "unevaluatedItems"];
const LOWER: &[&str] = &["minimum", "exclusiveMinimum"];
const UPPER: &[&str] = &["maximum", "exclusiveMaximum"];
const CONTAINS: &[&str] = &["contains", "minContains", "maxContains"];

/// Returns a rule's keywords as they appear in registry paths, and the keywords to revert. Returns `None` for rules
/// that are fixed in another way.
fn keywords(rule: Rule) -> Option<(&'static [&'static str], &'static [&'static str])> {
    match rule {
        Rule::Rest(Rest::AdditionalProperties | Rest::UnevaluatedProperties, _) => {
            Some((ADDITIONAL_KEYWORDS, ADDITIONAL_KEYWORDS))
        }
        Rule::Rest(Rest::AdditionalItems | Rest::UnevaluatedItems, _) | Rule::Listed(Part::Item, _) => {
            Some((ITEMS, &["items", "prefixItems", "additionalItems", "unevaluatedItems"]))
        }
        Rule::NeededAdded
        | Rule::NeededRemoved
        | Rule::NeededExtended
        | Rule::NeededNarrowed
        | Rule::NeededChanged
        | Rule::DependencyAdded
        | Rule::DependencyRemoved => {
            Some((&["dependencies"], &["dependencies", "dependentRequired", "dependentSchemas"]))
        }
        Rule::Bound(Bound::MinContains | Bound::MaxContains, _) => Some((CONTAINS, CONTAINS)),
        Rule::Bound(Bound::Minimum | Bound::ExclusiveMinimum, _) => Some((LOWER, LOWER)),
        Rule::Bound(Bound::Maximum | Bound::ExclusiveMaximum, _) => Some((UPPER, UPPER)),
        Rule::EnumExtended | Rule::EnumNarrowed | Rule::EnumChanged => Some((&["enum", "const"], &["enum", "const"])),
        Rule::NotExtended | Rule::NotNarrowed => Some((&["not"], &["not"])),
        Rule::CombinationExtended
        | Rule::CombinationChanged
        | Rule::BranchesChanged
        | Rule::ProductExtended
        | Rule::ProductNarrowed
        | Rule::SumExtended
        | Rule::SumNarrowed => Some((&[], COMBINATION_KEYWORDS)),
        Rule::SchemaAdded | Rule::SchemaRemoved => Some((&["items"], &["items", "prefixItems"])),
        Rule::TypeExtended | Rule::TypeNarrowed | Rule::TypeChanged => Some((&[], TYPE_KEYWORDS)),
        Rule::IdChanged
        | Rule::TitleChanged
        | Rule::DescriptionChanged
        | Rule::DefaultChanged
        | Rule::Bound(..)
        | Rule::MultipleOfChanged
        | Rule::PatternAdded
        | Rule::PatternRemoved
        | Rule::PatternChanged
        | Rule::RequiredAdded
        | Rule::RequiredWithDefaultAdded
        | Rule::RequiredRemoved
        | Rule::Listed(Part::Property, _)
        | Rule::OptionalAddedToOpen
        | Rule::RequiredAddedToOpen
        | Rule::RequiredWithDefaultAddedToOpen
        | Rule::RequiredAddedToUnopen
        | Rule::RequiredWithDefaultAddedToUnopen
        | Rule::UniqueItemsAdded
        | Rule::UniqueItemsRemoved
        | Rule::InvalidReference => None,
    }
}
