//! Locates a JSON Schema finding in both texts.
//!
//! The registry's paths skip `$ref`s and renumber branches, so the search stops at a combination, and an ambiguous path
//! has no location. Only root causes use the text's branch numbers.

use std::borrow::Cow;
use std::collections::HashMap;
use std::ops::Range;

use crate::compat::model::finding::Finding;
use crate::compat::model::json_path::{COMBINATIONS, name};
use crate::compat::model::rule::json::Rule;
use crate::compat::source::spans::Spans;
use crate::schema::json_text::{Json, Member, Value};

/// The longest `$ref` chain that is followed.
const MAX_REFERENCES: usize = 100;
/// The limit on search steps for one path.
const MAX_STEPS: usize = 20_000;
/// Longer paths come from recursive schemas, and are not located.
const MAX_SEGMENTS: usize = 2_000;

/// A schema's text, parsed with source spans.
pub(crate) struct Source<'t> {
    json: Json<'t>,
    /// Indexes of `required` entries, by list offset and name.
    required: HashMap<(usize, Cow<'t, str>), usize>,
    /// The length of the byte order mark, which is added back to every span.
    skipped: usize,
}

/// A cursor in the text.
#[derive(Clone, Copy)]
struct Cursor<'s, 't> {
    json: &'s Json<'t>,
    /// The object member that has this node as its value, if any.
    member: Option<&'s Member<'t>>,
    /// Whether the cursor is inside a subschema with its own `$id`, where `$ref`s resolve differently.
    is_apart: bool,
}

impl<'t> Source<'t> {
    pub(crate) fn read(text: &'t str) -> Option<Source<'t>> {
        let marked = text.strip_prefix('\u{feff}').unwrap_or(text);
        let json = Json::read(marked).ok()?;
        Some(Source { required: required(&json), json, skipped: text.len() - marked.len() })
    }

    /// The target of a path, if it is unique.
    fn find(&self, path: &str, knows_branches: bool) -> Option<Cursor<'_, 't>> {
        let path = path.strip_prefix("#/")?;
        let segments: Vec<&str> = if path.is_empty() { Vec::new() } else { path.split('/').collect() };
        if segments.len() > MAX_SEGMENTS {
            return None;
        }
        let mut search = Search { source: self, knows_branches, found: Vec::new(), steps_left: MAX_STEPS };
        search.go(self.root(), &segments);
        match search.found.as_slice() {
            [found] => Some(*found),
            _ => None,
        }
    }

    fn span(&self, here: Cursor<'_, 't>) -> Range<usize> {
        let span = here.member.map_or_else(|| here.json.span(), Member::span);
        span.start + self.skipped..span.end + self.skipped
    }

    fn root(&self) -> Cursor<'_, 't> {
        Cursor { json: &self.json, member: None, is_apart: false }
    }

    /// Descends to a rule's keyword if the path omits it.
    fn keyword<'s>(&'s self, difference: &Finding, here: Cursor<'s, 't>) -> Option<Cursor<'s, 't>> {
        let schema = self.referred(here)?;
        match difference.rule.of_json()? {
            Rule::TypeExtended | Rule::TypeNarrowed | Rule::TypeChanged => schema.member("type"),
            Rule::IdChanged => schema.member("$id").or_else(|| schema.member("id")),
            Rule::TitleChanged => schema.member("title"),
            Rule::DescriptionChanged => schema.member("description"),
            Rule::DefaultChanged => schema.member("default"),
            Rule::CombinationExtended
            | Rule::CombinationChanged
            | Rule::BranchesChanged
            | Rule::ProductExtended
            | Rule::ProductNarrowed
            | Rule::SumExtended
            | Rule::SumNarrowed => {
                let mut combinations = COMBINATIONS.into_iter().filter_map(|name| schema.member(name));
                combinations.next().filter(|_| combinations.next().is_none())
            }
            // For these rules, the path already ends in the keyword.
            Rule::SchemaAdded
            | Rule::SchemaRemoved
            | Rule::Bound(..)
            | Rule::MultipleOfChanged
            | Rule::PatternAdded
            | Rule::PatternRemoved
            | Rule::PatternChanged
            | Rule::RequiredAdded
            | Rule::RequiredWithDefaultAdded
            | Rule::RequiredRemoved
            | Rule::NeededAdded
            | Rule::NeededRemoved
            | Rule::NeededExtended
            | Rule::NeededNarrowed
            | Rule::NeededChanged
            | Rule::DependencyAdded
            | Rule::DependencyRemoved
            | Rule::Listed(..)
            | Rule::OptionalAddedToOpen
            | Rule::RequiredAddedToOpen
            | Rule::RequiredWithDefaultAddedToOpen
            | Rule::RequiredAddedToUnopen
            | Rule::RequiredWithDefaultAddedToUnopen
            | Rule::Rest(..)
            | Rule::UniqueItemsAdded
            | Rule::UniqueItemsRemoved
            | Rule::EnumExtended
            | Rule::EnumNarrowed
            | Rule::EnumChanged
            | Rule::NotExtended
            | Rule::NotNarrowed
            | Rule::InvalidReference => None,
        }
    }

    /// Follows `$ref`s. None if the target is external or ambiguous.
    fn referred<'s>(&'s self, here: Cursor<'s, 't>) -> Option<Cursor<'s, 't>> {
        let mut here = here;
        for _ in 0..MAX_REFERENCES {
            let Some(reference) = here.json.get_text("$ref") else { return Some(here) };
            here = self.named(reference).filter(|_| !here.is_apart)?;
        }
        None
    }

    /// Resolves a local reference: `#`, `#/definitions/x`, `#name`, or one of these after the schema's own `$id`.
    fn named(&self, reference: &str) -> Option<Cursor<'_, 't>> {
        let (document, fragment) = reference.split_once('#').unwrap_or((reference, ""));
        let is_own = |key: &str| self.json.get_text(key).is_some_and(|id| id.trim_end_matches('#') == document);
        if !document.is_empty() && !is_own("$id") && !is_own("id") {
            return None;
        }
        match fragment.strip_prefix('/') {
            Some(pointer) => self.pointed(pointer),
            None if fragment.is_empty() => Some(self.root()),
            None => self.anchored(fragment),
        }
    }

    fn pointed(&self, pointer: &str) -> Option<Cursor<'_, 't>> {
        let mut here = self.root();
        for token in pointer.split('/') {
            let token = percent_encoding::percent_decode_str(token).decode_utf8().ok()?;
            let key = token.replace("~1", "/").replace("~0", "~");
            here = match here.json.as_list() {
                Some(_) => here.item(key.parse().ok()?)?,
                None => here.member(&key)?,
            };
        }
        Some(here)
    }

    /// The unique subschema with this anchor.
    fn anchored(&self, name: &str) -> Option<Cursor<'_, 't>> {
        let is_called = |json: &Json| {
            let id = |key| json.get_text(key).and_then(|id: &str| id.strip_prefix('#')) == Some(name);
            id("$id") || id("id") || json.get_text("$anchor") == Some(name)
        };
        let mut found = None;
        let mut next = vec![self.root()];
        while let Some(here) = next.pop() {
            if is_called(here.json) && found.replace(here).is_some() {
                return None;
            }
            match &here.json.value {
                Value::List(items) => next.extend((0..items.len()).filter_map(|at| here.item(at))),
                Value::Object(members) => next.extend(members.iter().map(|member| here.entered(member))),
                _ => {}
            }
        }
        found
    }
}

impl<'s, 't> Cursor<'s, 't> {
    fn entered(self, member: &'s Member<'t>) -> Cursor<'s, 't> {
        let id = member.json.get_text("$id").or_else(|| member.json.get_text("id"));
        let is_apart = self.is_apart || id.is_some_and(|id| !id.starts_with('#'));
        Cursor { json: &member.json, member: Some(member), is_apart }
    }

    fn member(self, key: &str) -> Option<Cursor<'s, 't>> {
        self.json.member(key).map(|member| self.entered(member))
    }

    fn item(self, at: usize) -> Option<Cursor<'s, 't>> {
        Some(Cursor { json: self.json.as_list()?.get(at)?, member: None, ..self })
    }

    fn key(self) -> Option<&'s str> {
        self.member.map(|member| &*member.key)
    }
}

fn required<'t>(json: &Json<'t>) -> HashMap<(usize, Cow<'t, str>), usize> {
    let mut places = HashMap::new();
    let mut next = vec![json];
    while let Some(json) = next.pop() {
        match &json.value {
            Value::List(items) => next.extend(items),
            Value::Object(members) => next.extend(members.iter().map(|member| &member.json)),
            _ => {}
        }
        let Some(names) = json.get("required") else { continue };
        for (at, name) in names.as_list().unwrap_or_default().iter().enumerate() {
            if let Value::Text(name) = &name.value {
                places.entry((names.span().start, name.clone())).or_insert(at);
            }
        }
    }
    places
}

/// Collects all possible targets of a path.
struct Search<'s, 't> {
    source: &'s Source<'t>,
    /// Whether the path numbers branches as this text does, so that the search can enter them.
    knows_branches: bool,
    found: Vec<Cursor<'s, 't>>,
    steps_left: usize,
}

impl<'s, 't> Search<'s, 't> {
    fn go(&mut self, here: Cursor<'s, 't>, segments: &[&str]) {
        let Some((&first, rest)) = segments.split_first() else {
            self.found.push(here);
            return;
        };
        let Some(steps_left) = self.steps_left.checked_sub(1) else { return };
        self.steps_left = steps_left;
        let Some(here) = self.source.referred(here) else { return };
        match first {
            "properties" => {
                let before = self.found.len();
                self.go_by_name(here.member("properties"), rest);
                if self.found.len() == before {
                    self.go_to_cover(here, rest);
                }
            }
            "dependencies" => {
                for keyword in ["dependencies", "dependentRequired", "dependentSchemas"] {
                    self.go_by_name(here.member(keyword), rest);
                }
            }
            "required" => {
                let name = rest.first().map(|segment| name(segment)).unwrap_or_default();
                let names = here.member("required");
                let place = names.and_then(|names| self.source.required.get(&(names.json.span().start, name)));
                self.found.extend(names.zip(place).and_then(|(names, place)| names.item(*place)));
            }
            "items" => self.go_to_items(here, rest),
            "additionalItems" if here.json.get("prefixItems").is_some() => self.go_by_key(here, "items", rest),
            combination if COMBINATIONS.contains(&combination) => {
                let listed = here.member(combination);
                let place = rest.first().filter(|_| self.knows_branches).and_then(|place| place.parse().ok());
                match listed.zip(place).and_then(|(listed, place)| listed.item(place)) {
                    Some(branch) => self.go(branch, &rest[1..]),
                    None => self.found.push(listed.unwrap_or(here)),
                }
            }
            keyword => self.go_by_key(here, keyword, rest),
        }
    }

    fn go_by_key(&mut self, here: Cursor<'s, 't>, key: &str, rest: &[&str]) {
        if let Some(next) = here.member(key) {
            self.go(next, rest);
        }
    }

    fn go_by_name(&mut self, map: Option<Cursor<'s, 't>>, segments: &[&str]) {
        if let (Some(map), Some((segment, rest))) = (map, segments.split_first()) {
            self.go_by_key(map, &name(segment), rest);
        }
    }

    /// Continues in `additionalProperties` if the path names a property that this object does not declare.
    fn go_to_cover(&mut self, here: Cursor<'s, 't>, segments: &[&str]) {
        let Some((segment, rest)) = segments.split_first().filter(|(_, rest)| !rest.is_empty()) else { return };
        let is_declared =
            here.json.get("properties").is_some_and(|properties| properties.get(&name(segment)).is_some());
        if !is_declared && here.json.get("patternProperties").is_none() {
            self.go_by_key(here, "additionalProperties", rest);
        }
    }

    /// Continues in the tuple item that the path names, or else in the schema for all items.
    fn go_to_items(&mut self, here: Cursor<'s, 't>, rest: &[&str]) {
        let places =
            here.member("prefixItems").or_else(|| here.member("items")).filter(|at| at.json.as_list().is_some());
        let place = rest.first().and_then(|place| place.parse().ok());
        match places.zip(place) {
            Some((places, place)) => {
                if let Some(item) = places.item(place) {
                    self.go(item, &rest[1..]);
                }
            }
            None => self.go_by_key(here, "items", rest),
        }
    }
}

/// The spans in both texts, preferably of the root cause.
pub(crate) fn spans(reader: &Source, writer: &Source, difference: &Finding) -> Spans {
    let of_reason = difference.reason().map(|reason| spans_of(reader, writer, reason, true));
    let is_found = |spans: &Spans| spans.reader.is_some() || spans.writer.is_some();
    of_reason.filter(is_found).unwrap_or_else(|| spans_of(reader, writer, difference, false))
}

fn spans_of(reader: &Source, writer: &Source, difference: &Finding, is_reason: bool) -> Spans {
    let here = reader.find(difference.path_in_reader(), is_reason);
    let there = writer.find(difference.path_in_writer(), is_reason);
    let keyword = here.and_then(|here| reader.keyword(difference, here));
    let its_keyword = there.and_then(|there| writer.keyword(difference, there));
    let is_note = difference.rule.of_json().is_some_and(Rule::is_note);
    // The type may be equal while a sibling keyword changes the kind of schema.
    let differs = match (keyword, its_keyword) {
        (Some(one), Some(other)) => one.key() != other.key() || !one.json.is_same(other.json),
        _ => true,
    };
    let part =
        |keyword: Option<_>, whole| keyword.filter(|_| differs).or(whole).filter(|_| !is_note || keyword.is_some());
    Spans {
        reader: part(keyword, here).map(|here| reader.span(here)),
        writer: part(its_keyword, there).map(|there| writer.span(there)),
    }
}
