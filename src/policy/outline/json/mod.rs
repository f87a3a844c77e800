//! The outline of a JSON Schema: its objects and their properties, through `$ref`s and combinations.

pub mod node;
mod top_level;

use std::collections::{HashMap, HashSet, VecDeque};

use self::node::{DEFINITIONS, Documents, Node};
use super::item::{Item, ItemKind, Outline, Root, Size, TOP, documents, has_text, inline_tags};
use crate::policy::version::Version;
use crate::schema::json_text::Json;

const ALTERNATIVES: [&str; 2] = ["anyOf", "oneOf"];
const CONDITIONAL: [&str; 2] = ["then", "else"];
const CONDITIONAL_BY_NAME: [&str; 2] = ["dependentSchemas", "dependencies"];
const ITEMS: [&str; 5] = ["items", "prefixItems", "additionalItems", "unevaluatedItems", "contains"];
const OTHER_PROPERTIES: [&str; 2] = ["additionalProperties", "unevaluatedProperties"];

/// The number of enclosing branches in which an earlier declaration of an item is looked for.
const MAX_ENCLOSING: usize = 32;

/// A subschema, and how it was reached.
struct Visit<'a> {
    node: Node<'a>,
    data_path: String,
    /// The innermost alternative or condition around it, as a position in [`Walk::enclosing`].
    branch: usize,
    is_conditional: bool,
    /// Whether it has been reached before, at another place in the data.
    is_reused: bool,
}

impl<'a> Visit<'a> {
    fn at(node: Node<'a>, data_path: String) -> Visit<'a> {
        Visit { node, data_path, branch: 0, is_conditional: false, is_reused: false }
    }

    /// A subschema that describes the value which `step` leads to.
    fn then(&self, node: Node<'a>, step: &str) -> Visit<'a> {
        Visit { node, data_path: [&self.data_path, step].concat(), ..*self }
    }
}

struct Walk<'w, 'a> {
    documents: &'w Documents<'a>,
    next: VecDeque<Visit<'a>>,
    /// The definitions of the own text. Those that nothing uses are visited last.
    definitions: Vec<Node<'a>>,
    /// The first data path of each visited subschema, and whether it was visited again.
    visited: HashMap<(usize, usize), (String, bool)>,
    /// The branch around each branch. The first stands for the schema itself.
    enclosing: Vec<Option<usize>>,
    /// Each item with its branch.
    items: Vec<(Item, usize)>,
    /// The pointers of the properties that have several places in the data.
    reused: HashSet<String>,
    size: Size,
}

pub fn outline(version: &Version) -> Result<Outline, String> {
    let texts = documents(version)?;
    let documents = Documents::new(version, &texts);
    let root = documents.root_of(0);
    let is_documented = documents.chain(&root).iter().any(|json| has_text(json, "description"));
    let schema = Item { path: root.pointer.clone(), is_documented, ..Item::default() };
    let mut walk = Walk {
        documents: &documents,
        next: [Visit::at(root, TOP.to_owned())].into(),
        definitions: Vec::new(),
        visited: HashMap::new(),
        enclosing: vec![None],
        items: vec![(schema.clone(), 0)],
        reused: HashSet::new(),
        size: Size::default(),
    };
    while let Some(visit) = walk.next.pop_front().or_else(|| walk.unused_definition()) {
        walk.visit(visit)?;
    }
    let field_names = top_level::property_names(&documents)?;
    Ok(Outline { items: walk.into_items(), roots: vec![Root { item: schema, field_names }] })
}

/// A schema that only lists alternatives leaves it to them to describe the object.
fn describes_an_object(json: &Json<'_>) -> bool {
    let types = json.get("type").map(|types| types.as_list().unwrap_or(std::slice::from_ref(types)));
    let has_type = types.into_iter().flatten().any(|word| word.as_text() == Some("object"));
    json.get("properties").is_some() || has_any(json, &OTHER_PROPERTIES) || (has_type && !has_any(json, &ALTERNATIVES))
}

fn has_any(json: &Json<'_>, keywords: &[&str]) -> bool {
    keywords.iter().any(|keyword| json.get(keyword).is_some())
}

impl<'a> Walk<'_, 'a> {
    fn unused_definition(&mut self) -> Option<Visit<'a>> {
        self.definitions.pop().map(|node| Visit::at(node.clone(), node.pointer))
    }

    /// Visits a subschema at most twice: to list its items, and to mark them as reused.
    fn visit(&mut self, mut visit: Visit<'a>) -> Result<(), String> {
        match self.visited.get_mut(&visit.node.id()) {
            Some((_, was_reused)) if *was_reused || !visit.data_path.starts_with(TOP) => return Ok(()),
            Some((first, _)) if *first == visit.data_path && !visit.is_reused => return Ok(()),
            Some((_, was_reused)) => (*was_reused, visit.is_reused) = (true, true),
            None => _ = self.visited.insert(visit.node.id(), (visit.data_path.clone(), false)),
        }
        let node = &visit.node;
        self.size.add(node.pointer.len() + visit.data_path.len(), node.width() + 1)?;
        self.add_object(&visit);
        for (name, property) in node.by_name(&["properties"]) {
            let property = visit.then(property, &format!(".{name}"));
            self.add_property(name, &property)?;
            self.next.push_back(property);
        }
        self.enqueue_other_subschemas(&visit)
    }

    fn enqueue_other_subschemas(&mut self, visit: &Visit<'a>) -> Result<(), String> {
        let (node, target) = (&visit.node, self.documents.referred(&visit.node));
        self.size.add(target.as_ref().map_or(0, |target| target.pointer.len()), 1)?;
        let unnamed = |keywords| node.by_name(keywords).into_iter().map(|(_, child)| child);
        self.next.extend(node.listed(&["allOf"]).into_iter().chain(target).map(|part| visit.then(part, "")));
        self.next.extend(node.listed(&ITEMS).into_iter().map(|items| visit.then(items, "[]")));
        let others = node.listed(&OTHER_PROPERTIES).into_iter().chain(unnamed(&["patternProperties"]));
        self.next.extend(others.map(|other| visit.then(other, ".*")));
        let alternatives = node.listed(&ALTERNATIVES).into_iter().map(|child| (child, visit.is_conditional));
        let conditions = node.listed(&CONDITIONAL).into_iter().chain(unnamed(&CONDITIONAL_BY_NAME));
        for (child, is_conditional) in alternatives.chain(conditions.map(|child| (child, true))) {
            self.next.push_back(Visit { branch: self.enclosing.len(), is_conditional, ..visit.then(child, "") });
            self.enclosing.push(Some(visit.branch));
        }
        self.definitions.extend(unnamed(&DEFINITIONS).filter(|definition| definition.document == 0));
        Ok(())
    }

    fn item(&self, kind: ItemKind, Visit { node, data_path, .. }: &Visit<'a>) -> Item {
        Item {
            kind,
            path: node.pointer.clone(),
            data_path: Some(data_path.clone()),
            import: self.documents.all[node.document].import,
            offset: node.json.span().start,
            ..Item::default()
        }
    }

    fn add_object(&mut self, visit: &Visit<'a>) {
        let json = visit.node.json;
        if describes_an_object(json) && !visit.is_conditional && !visit.is_reused {
            let states_additional_properties = has_any(json, &OTHER_PROPERTIES);
            let object = Item { states_additional_properties, ..self.item(ItemKind::Object, visit) };
            self.items.push((object, visit.branch));
        }
    }

    fn add_property(&mut self, name: &str, visit: &Visit<'a>) -> Result<(), String> {
        if visit.is_reused {
            self.reused.insert(visit.node.pointer.clone());
            return Ok(());
        }
        let chain = self.documents.chain(&visit.node);
        let tags: Vec<_> = chain.iter().copied().flat_map(inline_tags).collect();
        self.size.add(tags.iter().map(|tag| size_of::<String>() + tag.len()).sum(), 1)?;
        let is_documented = chain.iter().any(|json| has_text(json, "description"));
        let property = Item { name: name.to_owned(), is_documented, tags, ..self.item(ItemKind::Property, visit) };
        self.items.push((property, visit.branch));
        Ok(())
    }

    /// Keeps one item for each place in the data and each branch. The parts of an `allOf` complete each other, and a
    /// branch only constrains what is declared around it.
    fn into_items(mut self) -> Vec<Item> {
        let (mut items, mut known): (Vec<Item>, HashMap<_, usize>) = (Vec::new(), HashMap::new());
        // A branch comes after those around it.
        self.items.sort_by_key(|(_, branch)| *branch);
        for (mut item, branch) in self.items {
            item.is_reused = self.reused.contains(&item.path);
            let key = |branch| (item.kind, item.data_path.clone(), branch);
            let mut around = std::iter::successors(Some(branch), |inner| self.enclosing[*inner]).take(MAX_ENCLOSING);
            let Some((outer, at)) = around.find_map(|outer| Some((outer, *known.get(&key(outer))?))) else {
                known.insert(key(branch), items.len());
                items.push(item);
                continue;
            };
            let first = &mut items[at];
            first.is_combined = true;
            if outer == branch {
                first.is_documented |= item.is_documented;
                first.is_reused |= item.is_reused;
                first.states_additional_properties |= item.states_additional_properties;
                first.tags.extend(item.tags);
            }
        }
        items
    }
}
