//! Resolves `$ref` in drafts 4, 6 and 7 as the registry does: among loaded names, `id`s, pointers, and then references.

use std::collections::HashMap;

use super::bases::Bases;
use super::error::{ParseError, wrong};
use super::everit::Draft;
use super::model::{NodeId, Text};
use super::uri;
use super::value::{Object, Value};
use crate::schema::reference::Reference;

/// The context for resolving references in a subschema.
#[derive(Clone, Copy, Debug)]
pub struct Place {
    /// The document, in [`Documents::opened`].
    document: u32,
    /// The index of the base URI against which names resolve.
    base: u32,
    pub draft: Draft,
}

/// A resolved `$ref`.
pub struct Found<'v> {
    pub node: NodeId,
    /// The target, if it still has to be loaded into its node. `None` if an earlier `$ref` had the same target.
    pub to_load: Option<(Place, &'v Value<'v>)>,
    /// The `$ref` text as everit stores it.
    pub reference: Text,
    /// The reference is recursive.
    pub is_in_progress: bool,
}

/// The schema's text and the texts that it refers to.
pub struct Documents<'v> {
    /// The referenced schemas, by normalized absolute URI.
    named: HashMap<String, &'v Value<'v>>,
    /// The opened documents. One can occur several times, because its draft depends on the schema that refers to it.
    opened: Vec<(&'v Value<'v>, Place)>,
    bases: Bases,
    /// Resolved targets by absolute name.
    targets: HashMap<String, NodeId>,
    /// The target that is being loaded.
    pub in_progress: Option<NodeId>,
    ids: HashMap<*const Value<'v>, HashMap<&'v str, (Place, &'v Value<'v>)>>,
}

/// Parses the texts of references. The registry requires each to be a JSON object.
pub fn parse_references<'v>(references: &[Reference<'v>]) -> Result<Vec<Value<'v>>, ParseError> {
    references.iter().map(|reference| Value::parse(reference.text)).collect()
}

impl<'v> Documents<'v> {
    /// Registers each reference under its name, resolved against the root's id.
    pub fn new(
        root_id: Option<&str>,
        references: &[Reference<'v>],
        values: &'v [Value<'v>],
    ) -> Result<Documents<'v>, ParseError> {
        let (mut named, mut bases) = (HashMap::new(), Bases::new(None));
        for (reference, value) in references.iter().zip(values) {
            if value.as_object().is_none() {
                return Err(wrong(&format!("the reference {} is not an object", reference.name)));
            }
            let name = bases.resolved_by(root_id, reference.name)?;
            named.insert(uri::key(&name).into_owned(), value);
        }
        let (opened, targets, ids) = (Vec::new(), HashMap::new(), HashMap::new());
        Ok(Documents { named, opened, bases, targets, in_progress: None, ids })
    }

    /// Opens the outermost schema.
    pub fn root(&mut self, value: &'v Value<'v>) -> Result<Place, ParseError> {
        let draft = declared_draft(value)?.flatten().unwrap_or(Draft::Seven);
        let place = Place { document: 0, base: 0, draft };
        let place = self.entered(place, value)?;
        self.opened.push((value, place));
        Ok(place)
    }

    /// Enters a subschema, whose id becomes the new base.
    pub fn entered(&mut self, place: Place, value: &Value) -> Result<Place, ParseError> {
        match value {
            Value::Object(object) => self.entered_object(place, object),
            _ => Ok(place),
        }
    }

    /// Like `entered`, for a value that is known to be an object.
    pub fn entered_object(&mut self, place: Place, object: &Object) -> Result<Place, ParseError> {
        let Some(id) = object.get(place.draft.id_keyword()).and_then(Value::as_str) else { return Ok(place) };
        let base = self.bases.entered(place.base, id, Bases::resolved)?;
        Ok(Place { base, ..place })
    }

    /// Resolves a `$ref`. A new target gets the node `next`.
    pub fn look_up(&mut self, place: Place, text: &str, next: NodeId) -> Result<Found<'v>, ParseError> {
        let absolute = self.bases.resolved(place.base, text)?;
        if let Some(&node) = self.targets.get(&absolute) {
            let is_in_progress = self.in_progress == Some(node);
            return Ok(Found { node, to_load: None, reference: absolute.into(), is_in_progress });
        }
        let to_load = Some(self.find(place, text, &absolute)?);
        self.targets.insert(absolute, next);
        Ok(Found { node: next, to_load, reference: text.into(), is_in_progress: false })
    }

    /// Resolves a `$ref` without the cache.
    pub fn locate(&mut self, place: Place, text: &str) -> Result<(Place, &'v Value<'v>), ParseError> {
        let absolute = self.bases.resolved(place.base, text)?;
        self.find(place, text, &absolute)
    }

    fn find(&mut self, place: Place, text: &str, absolute: &str) -> Result<(Place, &'v Value<'v>), ParseError> {
        if let Some(found) = self.by_id(place.document, absolute)? {
            return Ok(found);
        }
        if text.starts_with('#') {
            return self.by_pointer(place.document, text);
        }
        if absolute.starts_with('#') {
            return self.by_pointer(place.document, absolute);
        }
        let document = uri::without_fragment(absolute);
        if let Some(&value) = self.named.get(&*uri::key(absolute)) {
            return self.in_other_document(place, value, absolute, "#");
        }
        if let Some(&value) = self.named.get(&*uri::key(document)) {
            return self.in_other_document(place, value, absolute, &absolute[document.len()..]);
        }
        Err(ParseError::missing(absolute))
    }

    fn in_other_document(
        &mut self,
        from: Place,
        document: &'v Value<'v>,
        absolute: &str,
        fragment: &str,
    ) -> Result<(Place, &'v Value<'v>), ParseError> {
        let scope = self.bases.number(uri::without_fragment(absolute));
        let number = self.opened.len() as u32;
        let opened = Place { document: number, base: scope, ..from };
        let opened = self.entered(opened, document)?;
        self.opened.push((document, opened));

        let (_, value) = if fragment.is_empty() { (opened, document) } else { self.by_pointer(number, fragment)? };
        // A referenced document is loaded under its own `$schema`, if it declares a known one.
        let draft = match declared_draft(document)? {
            Some(Some(draft)) => draft,
            Some(None) if from.draft == Draft::Four => return Err(wrong("$schema of a reference is not known")),
            _ => from.draft,
        };
        let place = Place { document: number, base: scope, draft };
        Ok((self.entered(place, value)?, value))
    }

    /// Resolves a URI fragment within a document, as the `id` of a subschema or else as a JSON pointer.
    fn by_pointer(&mut self, document: u32, fragment: &str) -> Result<(Place, &'v Value<'v>), ParseError> {
        if let Some(found) = self.by_id(document, fragment)? {
            return Ok(found);
        }
        let (mut value, mut place) = self.opened[document as usize];
        // Any other fragment means the whole document.
        for token in fragment.trim_end_matches('/').split('/').skip(1) {
            let key = unescaped(token);
            let next = match value {
                Value::Object(object) => object.get(&key),
                Value::Array(items) => key.parse::<usize>().ok().and_then(|at| items.get(at)),
                _ => None,
            };
            value = next.ok_or_else(|| wrong(&format!("{fragment} does not exist")))?;
            place = self.entered(place, value)?;
        }
        Ok((place, value))
    }

    fn by_id(&mut self, document: u32, id: &str) -> Result<Option<(Place, &'v Value<'v>)>, ParseError> {
        let (value, place) = self.opened[document as usize];
        let key: *const Value<'v> = value;
        if !self.ids.contains_key(&key) {
            let mut ids = HashMap::new();
            self.collect_ids(place, value, &mut ids)?;
            self.ids.insert(key, ids);
        }
        Ok(self.ids.get(&key).and_then(|ids| ids.get(id)).copied())
    }

    fn collect_ids(
        &mut self,
        place: Place,
        value: &'v Value<'v>,
        ids: &mut HashMap<&'v str, (Place, &'v Value<'v>)>,
    ) -> Result<(), ParseError> {
        match value {
            Value::Object(object) => {
                if let Some(id) = object.get(place.draft.id_keyword()).and_then(Value::as_str) {
                    ids.insert(id, (place, value));
                }
                for (_, member) in object.iter() {
                    let place = self.entered(place, member)?;
                    self.collect_ids(place, member, ids)?;
                }
            }
            Value::Array(items) => {
                for item in items {
                    let place = self.entered(place, item)?;
                    self.collect_ids(place, item, ids)?;
                }
            }
            _ => {}
        }
        Ok(())
    }
}

/// Returns the draft that `$schema` declares: `None` without `$schema`, and `Some(None)` for an unknown draft.
fn declared_draft(value: &Value) -> Result<Option<Option<Draft>>, ParseError> {
    match value.as_object().and_then(|object| object.get("$schema")) {
        None => Ok(None),
        Some(Value::String(url)) => Ok(Some(Draft::of_url(url))),
        Some(_) => Err(wrong("$schema is not a string")),
    }
}

/// Decodes one token of a JSON pointer in a URI fragment: first URL form encoding, then the pointer's own escapes.
pub fn unescaped(token: &str) -> String {
    if !token.contains(['%', '+', '~', '\\']) {
        return token.to_owned();
    }
    let spaced = token.replace('+', " ");
    let decoded = percent_encoding::percent_decode_str(&spaced).decode_utf8_lossy();
    decoded.replace("~1", "/").replace("~0", "~").replace("\\\"", "\"").replace("\\\\", "\\")
}
