//! The columns of a JSON Schema.

use std::collections::{BTreeMap, HashSet};

use super::columns::{Budget, Column, DataType, Place, Role};
use crate::policy::outline::documents;
use crate::policy::outline::json::node::{Documents, Node};
use crate::policy::version::Version;
use crate::schema::json_text::Json;

const ALTERNATIVES: [&str; 2] = ["oneOf", "anyOf"];
const NESTING: [&str; 5] = ["properties", "additionalProperties", "items", "oneOf", "anyOf"];

pub fn roots(version: &Version, budget: &mut Budget) -> Result<Vec<Column>, String> {
    let texts = documents(version)?;
    let documents = Documents::new(version, &texts);
    let mut flattener = Flattener { documents: &documents, enclosing: Vec::new(), budget };
    Ok(vec![flattener.column("", Role::Field, documents.root_of(0))?])
}

struct Flattener<'f, 'a> {
    documents: &'f Documents<'a>,
    /// For each column around the current one, the subschemas that declare its nested columns.
    enclosing: Vec<Vec<(usize, usize)>>,
    budget: &'f mut Budget,
}

/// The first value of a keyword among the parts of a subschema.
fn keyword<'a>(parts: &[Node<'a>], name: &str) -> Option<&'a Json<'a>> {
    parts.iter().find_map(|part| part.json.get(name))
}

fn words<'a>(json: Option<&'a Json<'a>>) -> impl Iterator<Item = &'a str> {
    json.into_iter().flat_map(|json| json.as_list().unwrap_or(std::slice::from_ref(json))).filter_map(Json::as_text)
}

impl<'a> Flattener<'_, 'a> {
    fn column(&mut self, name: &str, role: Role, node: Node<'a>) -> Result<Column, String> {
        self.refined_column(name, role, node, Vec::new())
    }

    /// `refinements` are further declarations of the same property, from `allOf`.
    fn refined_column(
        &mut self,
        name: &str,
        role: Role,
        node: Node<'a>,
        refinements: Vec<Node<'a>>,
    ) -> Result<Column, String> {
        let place = Place { import: self.documents.all[node.document].import, offset: node.json.span().start };
        let column = self.budget.column(name, role, place, self.enclosing.len())?;
        let parts = self.parts([vec![node], refinements].concat(), &["allOf"])?;

        // Two columns may extend the same base, so only a type that leads back to its own nested columns is recursive.
        let nests = |part: &&Node<'a>| NESTING.iter().any(|key| part.json.get(key).is_some());
        let nesting: Vec<_> = parts.iter().filter(nests).map(Node::id).collect();
        if !nesting.is_empty() && self.enclosing.contains(&nesting) {
            return Ok(Column { data_type: DataType::Recursive, ..column });
        }
        self.enclosing.push(nesting);
        let column = self.with_type(column, &parts);
        self.enclosing.pop();
        column
    }

    /// These subschemas, and all that they include through `$ref` or one of these keywords.
    fn parts(&mut self, mut parts: Vec<Node<'a>>, keywords: &[&str]) -> Result<Vec<Node<'a>>, String> {
        let mut seen: HashSet<_> = parts.iter().map(Node::id).collect();
        let mut position = 0;
        while let Some(part) = parts.get(position).cloned() {
            position += 1;
            self.budget.spend(part.pointer.len().saturating_mul(part.width() + 1))?;
            let target = match part.json.get_text("$ref") {
                Some(address) => Some(self.documents.referred(&part).ok_or(format!("$ref {address:?} is not known"))?),
                None => None,
            };
            parts.extend(target.into_iter().chain(part.listed(keywords)).filter(|next| seen.insert(next.id())));
        }
        Ok(parts)
    }

    fn with_type(&mut self, mut column: Column, parts: &[Node<'a>]) -> Result<Column, String> {
        let types: Vec<_> = words(keyword(parts, "type")).filter(|word| *word != "null").collect();
        column.is_nullable = words(keyword(parts, "type")).any(|word| word == "null");
        let has = |name| keyword(parts, name).is_some();
        let alternatives = parts.iter().map(|part| part.listed(&ALTERNATIVES)).find(|listed| !listed.is_empty());

        match (&types[..], alternatives) {
            ([] | ["object"], Some(alternatives)) if !has("properties") => self.with_alternatives(column, alternatives),
            ([], _) if has("properties") => self.of_word(column, "object", parts),
            ([], _) if has("items") => self.of_word(column, "array", parts),
            ([], _) if has("enum") || has("const") => self.of_word(column, "string", parts),
            ([], _) => Ok(column),
            ([word], _) => self.of_word(column, word, parts),
            (several, _) => {
                for (position, word) in several.iter().enumerate() {
                    let name = position.to_string();
                    let branch = self.budget.column(&name, Role::Branch, column.place, self.enclosing.len())?;
                    column.children.push(self.of_word(Column { is_nullable: true, ..branch }, word, parts)?);
                }
                Ok(Column { data_type: DataType::Union, ..column })
            }
        }
    }

    /// The converter names the branches by their position.
    fn with_alternatives(&mut self, mut column: Column, mut alternatives: Vec<Node<'a>>) -> Result<Column, String> {
        let count = alternatives.len();
        alternatives.retain(|node| node.json.get_text("type") != Some("null"));
        let has_null = alternatives.len() < count;
        if let ([only], true) = (&alternatives[..], has_null) {
            let inner = self.column(&column.name, column.role, only.clone())?;
            return Ok(Column { is_nullable: true, place: column.place, ..inner });
        }
        for (position, node) in alternatives.into_iter().enumerate() {
            column
                .children
                .push(Column { is_nullable: true, ..self.column(&position.to_string(), Role::Branch, node)? });
        }
        Ok(Column { data_type: DataType::Union, is_nullable: column.is_nullable || has_null, ..column })
    }

    fn of_word(&mut self, column: Column, word: &str, parts: &[Node<'a>]) -> Result<Column, String> {
        let text = |name| keyword(parts, name).and_then(Json::as_text).unwrap_or_default();
        let subschema = |name| parts.iter().find_map(|part| part.listed(&[name]).into_iter().next());
        let (data_type, children) = match (word, text("connect.type")) {
            ("object", "map") => match subschema("additionalProperties") {
                Some(values) => (DataType::Map, vec![self.column("value", Role::Element, values)?]),
                None => (DataType::Undeclared, Vec::new()),
            },
            ("object", _) => (DataType::Struct, self.properties(parts)?),
            ("array", _) if keyword(parts, "items").is_some_and(|items| items.as_list().is_some()) => {
                (DataType::Undeclared, Vec::new())
            }
            ("array", _) => match subschema("items") {
                Some(items) => (DataType::List, vec![self.column("element", Role::Element, items)?]),
                None => (DataType::Undeclared, Vec::new()),
            },
            (_, connect_type) => {
                let parameters = keyword(parts, "connect.parameters");
                (of_scalar(word, connect_type, text("title"), parameters), Vec::new())
            }
        };
        Ok(Column { data_type, children, ..column })
    }

    /// Sorted by name, because some registries sort them. The converter also takes those of the alternatives.
    fn properties(&mut self, parts: &[Node<'a>]) -> Result<Vec<Column>, String> {
        let required: HashSet<_> = parts.iter().flat_map(|part| words(part.json.get("required"))).collect();
        let mut properties = BTreeMap::new();
        for part in self.parts(parts.to_vec(), &["allOf", "oneOf", "anyOf"])? {
            for (name, property) in part.by_name(&["properties"]) {
                properties.entry(name).or_insert(property);
            }
        }
        let mut refinements: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (name, property) in parts.iter().flat_map(|part| part.by_name(&["properties"])) {
            if properties.get(name).is_some_and(|first| first.id() != property.id()) {
                refinements.entry(name).or_default().push(property);
            }
        }
        let mut columns = Vec::new();
        for (name, property) in properties {
            let has_default = self.documents.chain(&property).iter().any(|json| json.get("default").is_some());
            let may_be_absent = !required.contains(name) && !has_default;
            let column =
                self.refined_column(name, Role::Field, property, refinements.remove(name).unwrap_or_default())?;
            columns.push(Column { may_be_absent, ..column });
        }
        Ok(columns)
    }
}

/// Schemas that a connector has written state their exact type in `connect.type` and `title`.
fn of_scalar(word: &str, connect_type: &str, title: &str, parameters: Option<&Json<'_>>) -> DataType {
    let parameter = |name| parameters?.get_text(name)?.parse().ok();
    if title == "org.apache.kafka.connect.data.Decimal" {
        return DataType::decimal(parameter("connect.decimal.precision"), parameter("scale"));
    }
    if let Some(data_type) = DataType::of_connect_name(title) {
        return data_type;
    }
    match (word, connect_type) {
        (_, "int8" | "int16" | "int32") => DataType::Int,
        (_, "float32") => DataType::Float,
        (_, "bytes") => DataType::Binary,
        ("integer", _) => DataType::Long,
        ("number", _) => DataType::Double,
        ("boolean", _) => DataType::Boolean,
        ("string", _) => DataType::String,
        _ => DataType::Undeclared,
    }
}
