//! The outline of an Avro schema. It is read from the text, because the type graph has no `doc` and no offsets.

use std::collections::{HashMap, HashSet};

use super::item::{Document, Item, ItemKind, Outline, Root, Size, TOP, documents, has_text, inline_tags};
use crate::policy::version::Version;
use crate::schema::avro::Primitive;
use crate::schema::json_text::{Json, Value};

/// The number of a type's aliases under which its old violations are looked for.
const MAX_ALIASES: usize = 8;

/// A record or an enum.
#[derive(Clone)]
struct Definition<'a> {
    full_name: String,
    import: Option<usize>,
    json: &'a Json<'a>,
}

/// A type in a place where one is expected.
enum Use<'a> {
    Defined(Definition<'a>),
    /// A name, with the namespace around it.
    Named(&'a str, String),
}

pub fn outline(version: &Version) -> Result<Outline, String> {
    let documents = documents(version)?;
    require_moderate_size(&documents)?;
    let mut known = HashMap::new();
    let own = definitions_in(&documents[0]);
    for definition in documents[1..].iter().flat_map(definitions_in).chain(own.iter().cloned()) {
        known.insert(definition.full_name.clone(), definition);
    }
    let resolve = |used| resolve(used, &known);
    let root = &documents[0].json;
    // The definitions of the own text come first, and then the imported ones that they reach.
    let mut next: Vec<_> = uses(root, "", None).into_iter().filter_map(resolve).chain(own.into_iter().rev()).collect();
    let (mut outline, mut seen) = (Outline::default(), HashSet::new());
    while let Some(definition) = next.pop() {
        if seen.insert(definition.full_name.clone()) {
            let item = definition.item(std::ptr::eq(definition.json, root));
            outline.items.extend(definition.fields().iter().map(|field| field_item(&item, field)));
            outline.items.push(item);
            next.extend(definition.uses().into_iter().filter_map(resolve).filter(|used| used.import.is_some()));
        }
    }
    for branch in root.as_list().unwrap_or(std::slice::from_ref(root)).iter().filter(|branch| !is_null(branch)) {
        let is_container = matches!(branch.get_text("type"), Some("array" | "map"));
        let definition = uses(branch, "", None).into_iter().find_map(resolve).filter(|_| !is_container);
        let fields = definition.iter().flat_map(Definition::fields).filter_map(|field| field.get_text("name"));
        let field_names = fields.map(str::to_owned).collect();
        let item = definition.map(|definition| definition.item(std::ptr::eq(branch, root))).unwrap_or_default();
        outline.roots.push(Root { item, field_names });
    }
    Ok(outline)
}

/// Each type and each field gets a path, which may repeat the longest name.
fn require_moderate_size(documents: &[Document<'_>]) -> Result<(), String> {
    let (mut longest, mut count, mut next) = (0, 0, Vec::from_iter(documents.iter().map(|document| &document.json)));
    while let Some(json) = next.pop() {
        count += 1;
        longest =
            ["name", "namespace"].iter().filter_map(|key| json.get_text(key)).map(str::len).fold(longest, usize::max);
        let aliases = json.get("aliases").and_then(Json::as_list).unwrap_or_default();
        longest = aliases.iter().filter_map(Json::as_text).map(str::len).fold(longest, usize::max);
        next.extend(json.as_list().unwrap_or_default());
        next.extend(["type", "fields", "items", "values"].iter().filter_map(|key| json.get(key)));
    }
    Size::default().add(longest, count)
}

fn resolve<'a>(used: Use<'a>, known: &HashMap<String, Definition<'a>>) -> Option<Definition<'a>> {
    match used {
        Use::Defined(definition) => Some(definition),
        Use::Named(name, namespace) => known.get(&qualified(name, &namespace)).or_else(|| known.get(name)).cloned(),
    }
}

/// All definitions of a text, in its order.
fn definitions_in<'a>(document: &'a Document<'a>) -> Vec<Definition<'a>> {
    let (mut all, mut next) = (Vec::new(), uses(&document.json, "", document.import));
    while let Some(used) = next.pop() {
        if let Use::Defined(definition) = used {
            next.extend(definition.uses());
            all.push(definition);
        }
    }
    all.sort_by_key(|definition| definition.json.span().start);
    all
}

/// The named types in a type, through its unions, arrays and maps.
fn uses<'a>(json: &'a Json<'a>, namespace: &str, import: Option<usize>) -> Vec<Use<'a>> {
    let (mut all, mut next) = (Vec::new(), vec![json]);
    while let Some(json) = next.pop() {
        match (&json.value, json.get_text("type"), json.get_text("name")) {
            (Value::Text(name), ..) if Primitive::from_word(name).is_some() => {}
            (Value::Text(name), ..) => all.push(Use::Named(name, namespace.to_owned())),
            (Value::List(branches), ..) => next.extend(branches),
            (_, Some("record" | "error" | "enum"), Some(name)) => {
                let full_name = qualified(name, json.get_text("namespace").unwrap_or(namespace));
                all.push(Use::Defined(Definition { full_name, import, json }));
            }
            (_, Some("array"), _) => next.extend(json.get("items")),
            (_, Some("map"), _) => next.extend(json.get("values")),
            _ => next.extend(json.get("type")),
        }
    }
    all
}

fn qualified(name: &str, namespace: &str) -> String {
    match namespace.is_empty() || name.contains('.') {
        true => name.trim_start_matches('.').to_owned(),
        false => format!("{namespace}.{name}"),
    }
}

fn is_null(json: &Json<'_>) -> bool {
    json.as_text().or_else(|| json.get_text("type")) == Some("null")
}

impl<'a> Definition<'a> {
    fn namespace_and_name(&self) -> (&str, &str) {
        self.full_name.rsplit_once('.').unwrap_or(("", &self.full_name))
    }

    fn fields(&self) -> &'a [Json<'a>] {
        self.json.get("fields").and_then(Json::as_list).unwrap_or_default()
    }

    fn uses(&self) -> Vec<Use<'a>> {
        let types = self.fields().iter().filter_map(|field| field.get("type"));
        types.flat_map(|json| uses(json, self.namespace_and_name().0, self.import)).collect()
    }

    fn item(&self, is_top: bool) -> Item {
        let name = self.namespace_and_name().1;
        let aliases = self.json.get("aliases").and_then(Json::as_list).unwrap_or_default().iter().take(MAX_ALIASES);
        let aliases = aliases.filter_map(|alias| alias.as_text()?.rsplit('.').next());
        Item {
            kind: if self.json.get_text("type") == Some("enum") { ItemKind::Enum } else { ItemKind::Record },
            path: self.full_name.clone(),
            type_names: Some(
                [name].into_iter().chain(aliases).chain(is_top.then_some(TOP)).map(str::to_owned).collect(),
            ),
            import: self.import,
            offset: self.json.span().start,
            name: name.to_owned(),
            is_documented: has_text(self.json, "doc"),
            has_default: self.json.get_text("default").is_some(),
            ..Item::default()
        }
    }
}

fn field_item(record: &Item, json: &Json<'_>) -> Item {
    let name = json.get_text("name").unwrap_or_default();
    let branches = json.get("type").and_then(Json::as_list).unwrap_or_default();
    Item {
        kind: ItemKind::Field,
        path: [&record.path, ".", name].concat(),
        type_names: record.type_names.clone(),
        import: record.import,
        offset: json.span().start,
        name: name.to_owned(),
        is_documented: has_text(json, "doc"),
        has_default: json.get("default").is_some(),
        null_branch: branches.iter().position(is_null),
        tags: inline_tags(json),
        ..Item::default()
    }
}
