//! The `$id`s and `$ref`s in one JSON Schema text.

use std::collections::BTreeSet;

use crate::schema::json::uri;
use crate::schema::json_text::{Json, Value};

/// Keywords that map names to subschemas.
const MAP_KEYWORDS: [&str; 6] =
    ["properties", "patternProperties", "definitions", "$defs", "dependencies", "dependentSchemas"];

/// Keywords whose values are data.
const DATA_KEYWORDS: [&str; 4] = ["enum", "const", "default", "examples"];

/// Limits on what is collected, because each link repeats the `$id`s around it.
const MAX_SCOPES: usize = 8;
const MAX_URI: usize = 1_024;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum Draft {
    Four,
    /// JSON Schema drafts 6 and 7.
    Seven,
    /// JSON Schema drafts 2019-09 and 2020-12.
    Modern,
}

#[derive(Default)]
pub struct Links {
    pub draft: Option<Draft>,
    /// The root's `$id`, without a fragment.
    pub id: Option<String>,
    /// The resolved `$id`s of the root and of its subschemas.
    pub addresses: BTreeSet<String>,
    /// The `$ref`s that name a document.
    pub all: Vec<Link>,
    /// The `$ref`s that are only a fragment.
    pub local: BTreeSet<String>,
}

pub struct Link {
    /// The `$ref` without its fragment.
    pub document: String,
    pub has_fragment: bool,
    /// The `$id`s of the subschemas around it, outermost first.
    pub scopes: Vec<String>,
    /// The byte offset of the `$ref` in the text.
    pub offset: usize,
}

impl Links {
    pub fn of(root: &Json) -> Links {
        let draft = root.get_text("$schema").and_then(|url| match url.split_once("//json-schema.org/")?.1 {
            rest if rest.starts_with("draft/20") => Some(Draft::Modern),
            rest if rest.starts_with("draft-0") && !rest.starts_with("draft-04") => Some(Draft::Seven),
            _ => Some(Draft::Four),
        });
        let mut links = Links { draft, ..Links::default() };
        links.id = links.id_of(root);
        links.addresses.extend(links.id.clone());
        links.visit_members(root, &mut Vec::new());
        links
    }

    fn id_of(&self, node: &Json) -> Option<String> {
        let id = node.get_text(if self.draft == Some(Draft::Four) { "id" } else { "$id" })?;
        Some(uri::without_fragment(id).to_owned()).filter(|id| (1..=MAX_URI).contains(&id.len()))
    }

    /// Recursion is bounded by the JSON depth.
    fn visit(&mut self, node: &Json, scopes: &mut Vec<String>) {
        node.as_list().into_iter().flatten().for_each(|item| self.visit(item, scopes));
        let depth = scopes.len();
        if let Some(id) = self.id_of(node).filter(|_| depth < MAX_SCOPES) {
            scopes.push(id);
            self.addresses.extend(scopes.iter().fold(self.id.clone(), |base, id| uri::resolve(base.as_deref(), id)));
        }
        self.visit_members(node, scopes);
        scopes.truncate(depth);
    }

    fn visit_members(&mut self, node: &Json, scopes: &mut Vec<String>) {
        let Value::Object(members) = &node.value else { return };
        for member in members.iter().filter(|member| !DATA_KEYWORDS.contains(&&*member.key)) {
            match (&*member.key, &member.json.value) {
                ("$ref", Value::Text(text)) if text.starts_with('#') => drop(self.local.insert(text.to_string())),
                ("$ref", Value::Text(text)) if (1..=MAX_URI).contains(&text.len()) && self.all.len() < 10_000 => {
                    let (document, fragment) = text.split_once('#').unwrap_or((text, ""));
                    let (has_fragment, offset) = (!fragment.is_empty(), member.json.span().start);
                    self.all.push(Link { document: document.to_owned(), has_fragment, scopes: scopes.clone(), offset });
                }
                (key, Value::Object(named)) if MAP_KEYWORDS.contains(&key) => {
                    named.iter().for_each(|entry| self.visit(&entry.json, scopes))
                }
                _ => self.visit(&member.json, scopes),
            }
        }
    }
}
