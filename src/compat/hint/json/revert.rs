//! Makes a part of the new schema what it is in the old one again: what mends a difference where no smaller change
//! does.
//!
//! Whoever asks compares the outcome before telling anyone, as with [`crate::compat::hint::json::fix()`].

use serde_json::{Map, Value};

use super::fix::{lists, require};
use crate::compat::hint::model::Mended;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::json_path::{COMBINATIONS, subject};
use crate::compat::model::lists::listed;
use crate::compat::model::rule::json::{Bound, Part, Rest, Rule};
use crate::compat::source::json::{holder, part, reached, referred};

/// What comes into question, the least first. `old_name` is what the old schema is called.
pub fn restored(new: &str, old: &str, old_name: &str, difference: &Finding, direction: Direction) -> Vec<Mended> {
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
        let restorer = Restorer { new: &new, old: &old, old_name, new_path, old_path, subject: &one.facts.subject };
        all.extend(one.rule.of_json().into_iter().flat_map(|rule| restorer.restored(rule)));
    }
    all
}

struct Restorer<'a> {
    new: &'a Value,
    old: &'a Value,
    old_name: &'a str,
    /// Where the part stands in the new schema, and where in the old one.
    new_path: &'a str,
    old_path: &'a str,
    /// What the sentence is about.
    subject: &'a Element,
}

impl Restorer<'_> {
    fn restored(&self, rule: Rule) -> Vec<Mended> {
        let has = |root: &Value, path| reached(root, path).is_some_and(|place| root.pointer(&place).is_some());
        let is_on_both = has(self.new, self.new_path) && has(self.old, self.old_path);
        let is_about_property = rule.is_about_property() || !is_on_both;
        let least = match holder(self.new_path, "properties").filter(|_| is_about_property) {
            Some((outer, name)) => self.property(outer, &name),
            None => self.keywords(rule),
        };
        [self.in_one_object(), least, self.whole(), self.branch()].into_iter().flatten().collect()
    }

    fn property(&self, outer: &str, name: &str) -> Option<Mended> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let was_in = part(&mut old, holder(self.old_path, "properties")?.0)?;
        let was = was_in.get("properties").and_then(|properties| properties.get(name)).cloned();
        let was_required = lists(was_in, name);
        let part = part(&mut new, outer)?;
        let subject = subject(self.new_path);
        let hint = match &was {
            None => format!("leave {subject} out"),
            Some(_) if part.get("properties").is_some_and(|properties| properties.get(name).is_some()) => {
                format!("keep {subject} as in {}", self.old_name)
            }
            Some(_) => format!("keep {subject}"),
        };
        let properties = part.entry("properties").or_insert_with(|| Value::Object(Map::new())).as_object_mut()?;
        match was {
            Some(was) => drop(properties.insert(name.to_owned(), was)),
            None => drop(properties.remove(name)?),
        }
        if lists(part, name) != was_required {
            require(part, name, was_required)?;
        }
        Some(self.mended(hint, new))
    }

    /// The keywords that a rule is about.
    fn keywords(&self, rule: Rule) -> Option<Mended> {
        let (in_path, keywords) = keywords(rule)?;
        let outer = |path: &str| up_to(path, in_path, 0).unwrap_or_else(|| path.to_owned());
        let (new_path, old_path) = (outer(self.new_path), outer(self.old_path));
        match rule {
            Rule::Bound(..) => self.keep(keywords, &new_path, &old_path, self.subject),
            _ => self.keep(keywords, &new_path, &old_path, &subject(&new_path)),
        }
    }

    /// These keywords of a part.
    fn keep(&self, keywords: &[&str], new_path: &str, old_path: &str, subject: &Element) -> Option<Mended> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let (part, was_in) = (part(&mut new, new_path)?, part(&mut old, old_path)?);
        let has_new_parts = COMBINATIONS
            .iter()
            .any(|one| part.get(*one) != was_in.get(*one) && part.get(*one).is_some_and(lists_parts));
        let (mut kept, mut left_out) = (Vec::new(), Vec::new());
        for keyword in keywords.iter().copied() {
            match (part.get(keyword), was_in.get(keyword)) {
                (is, was) if is == was => {}
                // It would refuse what only branches list.
                (_, Some(_)) if looks_at_no_branch(keyword) && has_new_parts => return None,
                (_, Some(was)) => {
                    part.insert(keyword.to_owned(), was.clone());
                    kept.push(keyword);
                }
                (_, None) => {
                    // What only its branches say would be lost with it.
                    part.remove(keyword).filter(|removed| !lists_parts(removed))?;
                    left_out.push(keyword);
                }
            }
        }
        let (kept, left_out) = (listed(&kept), listed(&left_out));
        let owner = &subject;
        let hint = match (kept.is_empty(), left_out.is_empty()) {
            (true, true) => return None,
            (true, false) => format!("leave {left_out} out of {owner}"),
            (false, true) => format!("keep {kept} of {owner} as in {}", self.old_name),
            (false, false) => format!("keep {kept} of {owner} as in {}, without {left_out}", self.old_name),
        };
        Some(self.mended(hint, new))
    }

    /// What was said at once and is spread over an allOf now.
    fn in_one_object(&self) -> Option<Mended> {
        let (mut new, mut old) = (self.new.clone(), self.old.clone());
        let was_in = part(&mut old, self.old_path)?;
        if was_in.contains_key("allOf") {
            return None;
        }
        let place = referred(&new, reached(&new, self.new_path)?)?;
        let branches = new.pointer_mut(&place)?.as_object_mut()?.remove("allOf")?;
        for branch in branches.as_array()? {
            let branch = match branch.get("$ref").and_then(Value::as_str) {
                Some(reference) => new.pointer(&referred(&new, reference.strip_prefix('#')?.to_owned())?)?.clone(),
                None => branch.clone(),
            };
            add_all(new.pointer_mut(&place)?.as_object_mut()?, branch.as_object()?)?;
        }
        let one = new.pointer_mut(&place)?.as_object_mut()?;
        let subject = subject(self.new_path);
        let owner = &subject;
        let mut hint = match was_in.contains_key("properties") {
            true => format!("keep the properties of {owner} in one object, without allOf"),
            false => format!("keep {owner} in one piece, without allOf"),
        };
        // Where no branch lists properties, both say the same.
        let has_branches = BRANCHES.iter().any(|keyword| one.contains_key(*keyword));
        let is_exchanged = was_in.contains_key("additionalProperties") && !one.contains_key("additionalProperties");
        if is_exchanged && !has_branches && one.contains_key("unevaluatedProperties") {
            let others = one.remove("unevaluatedProperties")?;
            one.insert("additionalProperties".to_owned(), others);
            hint += ", and additionalProperties in place of unevaluatedProperties";
        }
        Some(self.mended(hint, new))
    }

    /// All of the part.
    fn whole(&self) -> Option<Mended> {
        let subject = Some(subject(self.new_path)).filter(|subject| !subject.is_root())?;
        self.put_back(reached(self.new, self.new_path)?, &reached(self.old, self.old_path)?, &subject.to_string())
    }

    /// The branch that it stands in, where that is a definition; all branches, where it is another one than before.
    fn branch(&self) -> Option<Mended> {
        let place = |root: &Value, path: &str| reached(root, &up_to(path, &COMBINATIONS, 2)?);
        let (new_place, old_place) = (place(self.new, self.new_path)?, place(self.old, self.old_path)?);
        let definition = |root: &Value, place: &str| Some(root.pointer(place)?.get("$ref")?.as_str()?.to_owned());
        let (is, was) = (definition(self.new, &new_place), definition(self.old, &old_place));
        if is != was {
            let outer = |path| up_to(path, &COMBINATIONS, 0);
            let new_path = outer(self.new_path)?;
            return self.keep(KINDS, &new_path, &outer(self.old_path)?, &subject(&new_path));
        }
        let name = is.as_deref()?.rsplit('/').next()?;
        self.put_back(referred(self.new, new_place)?, &referred(self.old, old_place)?, name)
    }

    fn put_back(&self, place: String, old_place: &str, what: &str) -> Option<Mended> {
        let mut new = self.new.clone();
        *new.pointer_mut(&place)? = self.old.pointer(old_place)?.clone();
        Some(self.mended(format!("keep {what} as in {}", self.old_name), new))
    }

    /// What was put back may refer to definitions that are gone.
    fn mended(&self, hint: String, mut new: Value) -> Mended {
        for keyword in ["definitions", "$defs"] {
            let (Some(Value::Object(was)), Some(root)) = (self.old.get(keyword), new.as_object_mut()) else { continue };
            let definitions = root.entry(keyword).or_insert_with(|| Value::Object(Map::new()));
            for (name, definition) in was {
                if let Some(definitions) = definitions.as_object_mut() {
                    definitions.entry(name).or_insert_with(|| definition.clone());
                }
            }
        }
        Mended { hint, text: new.to_string() }
    }
}

/// Whether a combination holds schemas of properties or items, or refers to them.
fn lists_parts(combination: &Value) -> bool {
    let says = |branch: &Value| {
        ["properties", "items", "prefixItems", "$ref"].into_iter().any(|keyword| branch.get(keyword).is_some())
    };
    combination.as_array().is_some_and(|branches| branches.iter().any(says))
}

/// Whether a keyword is about all that is not listed right beside it.
fn looks_at_no_branch(keyword: &str) -> bool {
    matches!(keyword, "additionalProperties" | "additionalItems" | "items")
}

/// Adds what another object demands; none where both say something else of the same.
fn add_all(object: &mut Map<String, Value>, other: &Map<String, Value>) -> Option<()> {
    for (keyword, value) in other {
        match (object.get_mut(keyword), value) {
            (None, _) => drop(object.insert(keyword.clone(), value.clone())),
            (Some(Value::Object(listed)), Value::Object(others)) if keyword == "properties" => add_all(listed, others)?,
            (Some(Value::Array(names)), Value::Array(others)) if keyword == "required" => names.extend(others.clone()),
            (Some(known), _) if known == value || matches!(&**keyword, "title" | "description") => {}
            _ => return None,
        }
    }
    Some(())
}

/// A path as far as the last of these keywords, and so many steps further.
fn up_to(path: &str, keywords: &[&str], further: usize) -> Option<String> {
    let segments: Vec<&str> = path.split('/').collect();
    let at = segments.iter().rposition(|segment| keywords.contains(segment))?;
    Some(segments[..segments.len().min(at + further)].join("/"))
}

/// What makes a combination of a schema, or none.
const KINDS: &[&str] = &["allOf", "anyOf", "oneOf", "type", "enum", "const", "if", "then", "else"];

/// What may list properties elsewhere.
const BRANCHES: [&str; 5] = ["$ref", "anyOf", "oneOf", "if", "dependentSchemas"];

/// What a type is told by, and what bounds the values that an `enum` can list instead.
const TYPES: &[&str] = &[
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

const OTHERS: &[&str] = &["additionalProperties", "unevaluatedProperties"];
const ITEMS: &[&str] = &["items", "additionalItems", "unevaluatedItems"];
const LOWER: &[&str] = &["minimum", "exclusiveMinimum"];
const UPPER: &[&str] = &["maximum", "exclusiveMaximum"];
const CONTAINS: &[&str] = &["contains", "minContains", "maxContains"];

/// How the registry's path names the keywords that a rule is about, and all that may stand for them; none where
/// another change mends it.
fn keywords(rule: Rule) -> Option<(&'static [&'static str], &'static [&'static str])> {
    match rule {
        Rule::Rest(Rest::AdditionalProperties | Rest::UnevaluatedProperties, _) => Some((OTHERS, OTHERS)),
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
        | Rule::SumNarrowed => Some((&[], KINDS)),
        Rule::SchemaAdded | Rule::SchemaRemoved => Some((&["items"], &["items", "prefixItems"])),
        Rule::TypeExtended | Rule::TypeNarrowed | Rule::TypeChanged => Some((&[], TYPES)),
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
        | Rule::UniqueItemsRemoved => None,
    }
}
