//! A raw view of a schema, including keywords that the registry's loader drops. Resolves `$ref`s like that loader.

use std::collections::HashMap;
use std::fmt;

use super::anchors::{self, Resources};
use super::everit::Draft;
use super::lookup::{self, Documents};
use super::model::Schema;
use super::skema;
use super::value::{Object, Value};
use crate::schema::reference::Reference;

impl Schema {
    /// Parses the schema's texts again, as raw JSON.
    pub(crate) fn texts(&self) -> Option<Texts<'_>> {
        let references = self.source.references();
        let values = lookup::parse_references(&references).ok()?;
        Some(Texts { root: Value::parse(&self.source.text).ok()?, references, values })
    }
}

/// The values of a schema's texts.
pub(crate) struct Texts<'s> {
    root: Value<'s>,
    references: Vec<Reference<'s>>,
    values: Vec<Value<'s>>,
}

/// The JSON Schema draft.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Dialect {
    Four,
    Six,
    Seven,
    /// 2019-09 and 2020-12.
    Later,
}

impl fmt::Display for Dialect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Dialect::Four => "draft 4",
            Dialect::Six => "draft 6",
            Dialect::Seven => "draft 7",
            Dialect::Later => "2019-09 or later",
        })
    }
}

/// A raw schema with `$ref` resolution.
pub(crate) struct RawSchema<'v> {
    finder: Finder<'v>,
    root: Subschema<'v>,
    /// Cached `$ref` targets, by the address of the referring object.
    followed: HashMap<*const Object<'v>, Option<Subschema<'v>>>,
}

enum Finder<'v> {
    Documents(Documents<'v>),
    Resources(Resources<'v>),
}

/// A subschema.
#[derive(Clone, Copy)]
pub(crate) struct Subschema<'v> {
    pub value: &'v Value<'v>,
    place: Place,
}

#[derive(Clone, Copy)]
enum Place {
    Document(lookup::Place),
    Resource(anchors::Place),
}

impl<'v> RawSchema<'v> {
    /// Opens the root schema. Returns `None` if its references cannot be loaded.
    pub(crate) fn open(texts: &'v Texts<'v>) -> Option<RawSchema<'v>> {
        let Texts { root, references, values } = texts;
        let keyword = |name: &str| root.as_object().and_then(|object| object.get(name)).and_then(Value::as_str);
        let (finder, place) = if keyword("$schema").is_some_and(skema::reads) {
            let mut resources = Resources::new(keyword("$id"), references, values).ok()?;
            let place = resources.root(root).ok()?;
            (Finder::Resources(resources), Place::Resource(place))
        } else {
            let draft = keyword("$schema").and_then(Draft::of_url).unwrap_or(Draft::Seven);
            let mut documents = Documents::new(keyword(draft.id_keyword()), references, values).ok()?;
            let place = documents.root(root).ok()?;
            (Finder::Documents(documents), Place::Document(place))
        };
        Some(RawSchema { finder, root: Subschema { value: root, place }, followed: HashMap::new() })
    }

    /// The outermost schema.
    pub(crate) fn root(&self) -> Subschema<'v> {
        self.root
    }

    /// Wraps a JSON value inside the subschema `of` as a subschema of its own.
    pub(crate) fn child(&mut self, of: Subschema<'v>, value: &'v Value<'v>) -> Subschema<'v> {
        let place = match (&mut self.finder, of.place) {
            (Finder::Documents(documents), Place::Document(place)) => {
                Place::Document(documents.entered(place, value).unwrap_or(place))
            }
            (Finder::Resources(resources), Place::Resource(place)) => {
                let entered = value.as_object().and_then(|object| resources.entered(place, object).ok());
                Place::Resource(entered.unwrap_or(place))
            }
            (_, place) => place,
        };
        Subschema { value, place }
    }

    /// The target of a subschema's `$ref`, if it has one that resolves.
    pub(crate) fn behind(&mut self, part: Subschema<'v>) -> Option<Subschema<'v>> {
        let object = part.value.as_object()?;
        let name = object.get("$ref")?.as_str()?;
        let key: *const Object<'v> = object;
        if let Some(found) = self.followed.get(&key) {
            return *found;
        }
        let found = match (&mut self.finder, part.place) {
            (Finder::Documents(documents), Place::Document(place)) => documents
                .locate(place, name)
                .ok()
                .map(|(place, value)| Subschema { value, place: Place::Document(place) }),
            (Finder::Resources(resources), Place::Resource(place)) => {
                let found = resources.look_up(place, name).ok();
                found.map(|(_, place, value)| Subschema { value, place: Place::Resource(place) })
            }
            _ => None,
        };
        self.followed.insert(key, found);
        found
    }
}

impl<'v> Subschema<'v> {
    pub(crate) fn dialect(&self) -> Dialect {
        match self.place {
            Place::Resource(_) => Dialect::Later,
            Place::Document(place) => match place.draft {
                Draft::Four => Dialect::Four,
                Draft::Six => Dialect::Six,
                Draft::Seven => Dialect::Seven,
            },
        }
    }
}
