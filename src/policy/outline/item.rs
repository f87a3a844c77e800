//! The parts of an outline.

use std::rc::Rc;

use crate::policy::version::Version;
use crate::schema::json_text::Json;

/// The limit on the size of an outline. Each path repeats the names around it, so a small text can have a large one.
const MAX_BYTES: usize = 16 << 20;

/// What stands for the top-level type in [`Item::other_paths`].
pub const TOP: &str = "$";

#[derive(Default)]
pub struct Outline {
    pub items: Vec<Item>,
    /// The top-level type, or each branch of a top-level Avro union.
    pub roots: Vec<Root>,
}

pub struct Root {
    pub item: Item,
    pub field_names: Vec<String>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum ItemKind {
    Record,
    Message,
    Enum,
    Field,
    /// A JSON Schema for objects.
    Object,
    Property,
    /// A JSON Schema document, or an Avro type that has no fields.
    #[default]
    Schema,
}

/// A type or a field.
#[derive(Clone, Default)]
pub struct Item {
    pub kind: ItemKind,
    /// The full name, or a JSON pointer.
    pub path: String,
    /// Avro and Protobuf: the names, without a namespace, that its type may have had in an earlier version.
    pub type_names: Option<Rc<[String]>>,
    /// JSON Schema: its place in the data, such as `$.address.city`. In an unused definition, it starts with a pointer.
    pub data_path: Option<String>,
    /// JSON Schema: whether it has further places in the data.
    pub is_reused: bool,
    /// JSON Schema: whether an object has its properties in several subschemas.
    pub is_combined: bool,
    /// The position of its file among the version's imports.
    pub import: Option<usize>,
    pub offset: usize,
    /// Its own name, without what encloses it.
    pub name: String,
    pub is_documented: bool,
    pub has_default: bool,
    /// Avro: the position of null, if a field's type is a union that has it.
    pub null_branch: Option<usize>,
    pub states_additional_properties: bool,
    pub tags: Vec<String>,
}

impl Item {
    pub fn is_field(&self) -> bool {
        matches!(self.kind, ItemKind::Field | ItemKind::Property)
    }

    /// Whether any data has it.
    pub fn is_used(&self) -> bool {
        self.data_path.as_ref().is_none_or(|path| path.starts_with(TOP))
    }

    /// The paths that stay the same if its type is renamed or moved.
    pub fn other_paths(&self) -> Vec<String> {
        let of_type = |name: &String| if self.is_field() { format!("{name}.{}", self.name) } else { name.clone() };
        self.type_names.iter().flat_map(|names| names.iter()).map(of_type).chain(self.data_path.clone()).collect()
    }

    /// Its name in messages, such as `field "Order.total"`.
    pub fn describe(&self) -> String {
        match self.kind {
            ItemKind::Record => format!("record {:?}", self.name),
            ItemKind::Message => format!("message {:?}", self.name),
            ItemKind::Enum => format!("enum {:?}", self.name),
            ItemKind::Field => {
                let owner = self.path.rsplit('.').nth(1).map(|owner| format!("{owner}.")).unwrap_or_default();
                format!("field {:?}", owner + &self.name)
            }
            ItemKind::Object => self.describe_in_json("object"),
            ItemKind::Property => self.describe_in_json("property"),
            ItemKind::Schema => "the schema".to_owned(),
        }
    }

    /// Several branches may describe one place in the data, so the pointer is added there.
    fn describe_in_json(&self, noun: &str) -> String {
        let place = self.data_path.as_deref().filter(|_| self.is_used()).and_then(|path| path.strip_prefix(TOP));
        let is_in_branch = ["/oneOf/", "/anyOf/"].iter().any(|keyword| self.path.contains(keyword));
        match (place.map(|place| place.strip_prefix('.').unwrap_or(place)), is_in_branch) {
            (None, _) | (Some(""), true) => format!("the {noun} at {}", self.path),
            (Some(""), false) => "the schema".to_owned(),
            (Some(place), true) => format!("{noun} {place:?} at {}", self.path),
            (Some(place), false) => format!("{noun} {place:?}"),
        }
    }
}

/// The bytes that an outline has taken.
#[derive(Default)]
pub struct Size(usize);

impl Size {
    /// Accounts for `count` texts of this length before they are allocated. Fails beyond the limit.
    pub fn add(&mut self, length: usize, count: usize) -> Result<(), String> {
        self.0 = self.0.saturating_add(length.saturating_mul(count));
        if self.0 > MAX_BYTES { Err("the schema has too many elements with long names".to_owned()) } else { Ok(()) }
    }
}

/// One text of an Avro or JSON schema.
pub struct Document<'t> {
    pub import: Option<usize>,
    pub json: Json<'t>,
}

/// The version's own text, and then the imports that were read.
pub fn documents(version: &Version) -> Result<Vec<Document<'_>>, String> {
    let imports = version.imports.iter().enumerate().filter_map(|(at, import)| Some((Some(at), import.text.as_ref()?)));
    let texts = [(None, &version.text)].into_iter().chain(imports);
    texts
        .map(|(import, text)| Ok(Document { import, json: Json::read(text).map_err(|_| "a text is not JSON")? }))
        .collect()
}

/// Whether an object has a key with a text that is not blank.
pub fn has_text(json: &Json<'_>, key: &str) -> bool {
    json.get_text(key).is_some_and(|text| !text.trim().is_empty())
}

/// The tags that Confluent's serializers read from a field.
pub fn inline_tags(json: &Json<'_>) -> Vec<String> {
    let tags = json.get("confluent:tags").and_then(Json::as_list).unwrap_or_default();
    tags.iter().filter_map(Json::as_text).map(str::to_owned).collect()
}
