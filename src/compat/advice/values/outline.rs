//! A schema as its records and their fields, without what is particular to its format.

use std::collections::BTreeSet;
use std::rc::Rc;

use crate::api::SchemaType;
use crate::schema::avro;

pub(super) struct Outline {
    pub format: SchemaType,
    pub records: Vec<Record>,
    /// The records that a message can be.
    pub roots: Vec<Link>,
    /// Whether a limit has left some out.
    pub is_cut: bool,
}

/// An Avro record, a Protobuf message, or one branch of a JSON object.
#[derive(Default)]
pub(super) struct Record {
    /// None for JSON, whose branches are recognised by their properties.
    pub name: Option<Rc<str>>,
    pub aliases: Vec<Box<str>>,
    pub fields: Box<[Field]>,
}

#[derive(Default)]
pub(super) struct Field {
    pub name: Box<str>,
    pub aliases: Vec<Box<str>>,
    /// What identifies a Protobuf field, in place of its name.
    pub number: Option<i32>,
    /// The name of the type that declares it, which is the same in each subject that uses that type.
    pub owner: Option<Rc<str>>,
    /// Its path within its record, in the registry's notation.
    pub step: String,
    /// The default of an Avro field or an optional JSON property, as JSON text.
    pub default: Option<Box<str>>,
    /// Tells apart the JSON properties that have the same name in several branches.
    pub declaration: usize,
    pub avro_type: Option<avro::TypeId>,
    pub content: Content,
}

/// What a field holds, seen through optionals, lists and maps.
#[derive(Clone, Default)]
pub(super) struct Content {
    pub kinds: Kinds,
    /// Such as `timestamp-millis`. A union may have several.
    pub units: BTreeSet<String>,
    /// The only value of a JSON property, which tells branches apart.
    pub constant: Option<Box<str>>,
    pub links: Vec<Link>,
}

/// The way from a field to a record that it holds.
#[derive(Clone)]
pub(super) struct Link {
    pub record: usize,
    /// The path in the registry's notation.
    pub step: String,
    /// The number of lists around the record.
    pub lists: usize,
    /// Whether it is a branch of a JSON `anyOf` or `oneOf`.
    pub is_branch: bool,
}

/// A set of the kinds of value, one bit for each. A field could hold the values of another if they share a kind.
pub(super) type Kinds = u8;

pub(super) const NUMBER: Kinds = 1;
/// Also bytes and the symbols of an enum.
pub(super) const TEXT: Kinds = 2;
pub(super) const BOOLEAN: Kinds = 4;
/// A record or a map.
pub(super) const OBJECT: Kinds = 8;
pub(super) const ANY: Kinds = NUMBER | TEXT | BOOLEAN | OBJECT;

impl Link {
    pub(super) fn to(record: usize) -> Link {
        Link { record, step: String::new(), lists: 0, is_branch: false }
    }
}

impl Content {
    pub(super) fn of(kinds: Kinds) -> Content {
        Content { kinds, ..Content::default() }
    }

    /// Whether it holds numbers with a unit. A text in another format fails to parse, but a number is silently misread.
    pub(super) fn has_scaled_numbers(&self) -> bool {
        self.kinds & NUMBER != 0 && !self.units.is_empty()
    }

    /// Adds a branch, the items of a list or the values of a map, which `step` leads to.
    pub(super) fn add(&mut self, part: Content, step: &str, is_list: bool) {
        self.kinds |= part.kinds;
        self.units.extend(part.units);
        let prefixed = |link: Link| Link {
            step: format!("{step}{}", link.step),
            lists: link.lists + usize::from(is_list),
            ..link
        };
        self.links.extend(part.links.into_iter().map(prefixed));
    }
}
