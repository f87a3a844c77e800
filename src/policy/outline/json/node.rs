//! The subschemas of a JSON Schema and its imports, and the `$ref`s between them.

use std::collections::HashMap;

use percent_encoding::percent_decode_str;

use crate::policy::outline::item::Document;
use crate::policy::version::Version;
use crate::schema::json::uri;
use crate::schema::json_text::{Json, Member, Value};

pub const DEFINITIONS: [&str; 2] = ["$defs", "definitions"];

/// The longest chain of `$ref`s that [`Documents::chain`] follows.
const MAX_CHAIN: usize = 32;

/// A subschema.
#[derive(Clone)]
pub struct Node<'a> {
    /// The position of its document. The schema's own text is the first.
    pub document: usize,
    pub json: &'a Json<'a>,
    pub pointer: String,
}

pub fn members<'a>(json: Option<&'a Json<'a>>) -> &'a [Member<'a>] {
    if let Some(Value::Object(members)) = json.map(|json| &json.value) { members } else { &[] }
}

impl<'a> Node<'a> {
    pub fn id(&self) -> (usize, usize) {
        (self.document, self.json.span().start)
    }

    fn child(&self, step: &str, json: &'a Json<'a>) -> Node<'a> {
        Node { document: self.document, json, pointer: format!("{}/{step}", self.pointer) }
    }

    /// No fewer than the subschemas that it has.
    pub fn width(&self) -> usize {
        let inside = |json| members(Some(json)).len() + json.as_list().map_or(0, <[_]>::len);
        members(Some(self.json)).iter().map(|member| 1 + inside(&member.json)).sum()
    }

    /// The subschemas of keywords that have one, or a list of them.
    pub fn listed(&self, keywords: &[&str]) -> Vec<Node<'a>> {
        let mut all = Vec::new();
        for (keyword, json) in keywords.iter().filter_map(|keyword| Some((keyword, self.json.get(keyword)?))) {
            match json.as_list() {
                Some(list) => all.extend((0..).zip(list).map(|(at, one)| self.child(&format!("{keyword}/{at}"), one))),
                None => all.push(self.child(keyword, json)),
            }
        }
        all
    }

    /// The subschemas of keywords that map names to them, each with its name.
    pub fn by_name(&self, keywords: &[&str]) -> Vec<(&'a str, Node<'a>)> {
        let all = keywords
            .iter()
            .flat_map(|keyword| members(self.json.get(keyword)).iter().map(move |member| (keyword, member)));
        all.map(|(keyword, member)| (&*member.key, self.child(&format!("{keyword}/{}", member.key), &member.json)))
            .collect()
    }
}

pub struct Documents<'a> {
    version: &'a Version,
    pub all: &'a [Document<'a>],
    /// The documents and definitions, by the name of their reference, their `$id` or their `$anchor`.
    named: HashMap<&'a str, Node<'a>>,
}

impl<'a> Documents<'a> {
    pub fn new(version: &'a Version, all: &'a [Document<'a>]) -> Documents<'a> {
        let mut documents = Documents { version, all, named: HashMap::new() };
        for (document, Document { import, .. }) in all.iter().enumerate() {
            let root = documents.root_of(document);
            documents.named.extend(import.map(|at| (&*version.imports[at].name, root.clone())));
            let definitions = root.by_name(&DEFINITIONS).into_iter().map(|(_, node)| node);
            for node in definitions.chain([root]) {
                for name in ["$id", "id", "$anchor"].iter().filter_map(|key| node.json.get_text(key)) {
                    documents.named.entry(name.trim_matches('#')).or_insert_with(|| node.clone());
                }
            }
        }
        documents
    }

    pub fn root_of(&self, document: usize) -> Node<'a> {
        let Document { import, json } = &self.all[document];
        Node { document, json, pointer: format!("{}#", import.map_or("", |at| &self.version.imports[at].name)) }
    }

    /// The target of a node's `$ref`.
    pub fn referred(&self, node: &Node<'a>) -> Option<Node<'a>> {
        let reference = node.json.get_text("$ref")?;
        let (file, fragment) = reference.split_once('#').unwrap_or((reference, ""));
        let mut target = if file.is_empty() { self.root_of(node.document) } else { self.by_address(node, file)? };
        let fragment = percent_decode_str(fragment).decode_utf8_lossy();
        if !(fragment.is_empty() || fragment.starts_with('/')) {
            return self.named.get(&*fragment).cloned();
        }
        for step in fragment.split('/').skip(1).map(|step| step.replace("~1", "/").replace("~0", "~")) {
            let json = target.json.get(&step).or_else(|| target.json.as_list()?.get(step.parse::<usize>().ok()?))?;
            target = target.child(&step, json);
        }
        Some(target)
    }

    fn by_address(&self, from: &Node<'a>, address: &str) -> Option<Node<'a>> {
        let absolute = || uri::resolve(self.all[from.document].json.get_text("$id"), address);
        let exact = self.named.get(address).or_else(|| self.named.get(&*absolute()?));
        // A relative address may be spelled in several ways.
        let mut names = self.version.imports.iter().map(|import| &*import.name);
        let similar = || self.named.get(names.find(|name| name.rsplit('/').next() == address.rsplit('/').next())?);
        exact.or_else(similar).cloned()
    }

    /// A subschema, and those that it refers to.
    pub fn chain(&self, node: &Node<'a>) -> Vec<&'a Json<'a>> {
        let all = std::iter::successors(Some(node.clone()), |node| self.referred(node));
        all.take(MAX_CHAIN).map(|node| node.json).collect()
    }
}
