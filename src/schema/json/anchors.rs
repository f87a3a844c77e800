//! Resolves `$ref` in drafts 2019-09 and 2020-12 as json-sKema does: by `$id`, anchor, reference name or pointer.

use std::collections::HashMap;

use super::bases::Bases;
use super::error::{ParseError, wrong};
use super::keywords::is_known;
use super::lookup::unescaped;
use super::uri;
use super::value::{Object, Value};
use crate::schema::reference::Reference;

/// The base URI of a schema without an `$id`.
const NAMELESS: &str = "mem://input";

/// The base URI against which `$ref`s in a subschema resolve, as an index into [`Bases`].
#[derive(Clone, Copy, Debug)]
pub struct Place {
    base: u32,
}

/// The schema's text and the texts that it refers to.
pub struct Resources<'v> {
    /// The referenced schemas, by normalized URI.
    mapped: HashMap<String, &'v Value<'v>>,
    bases: Bases,
    /// The `$id`s, anchors and opened documents, by normalized URI.
    known: HashMap<String, (&'v Value<'v>, Place)>,
}

impl<'v> Resources<'v> {
    /// Registers each reference under two names: as written, and resolved against the root's `$id`.
    pub fn new(
        root_id: Option<&str>,
        references: &[Reference<'v>],
        values: &'v [Value<'v>],
    ) -> Result<Resources<'v>, ParseError> {
        if let Some(id) = root_id.filter(|id| !uri::is_uri(id)) {
            return Err(wrong(&format!("{id} is not a URI")));
        }
        let mut bases = Bases::new(Some(root_id.unwrap_or(NAMELESS)));
        let (mut mapped, mut by_text) = (HashMap::new(), HashMap::new());
        // Share the value of references with identical text, so that their `$id` does not count as a duplicate.
        let values: Vec<_> =
            references.iter().zip(values).map(|(it, value)| *by_text.entry(it.text).or_insert(value)).collect();
        for (reference, &value) in references.iter().zip(&values) {
            let name = bases.resolved_by(root_id, reference.name)?;
            mapped.entry(uri::key(&name).into_owned()).or_insert(value);
        }
        for (Reference { name, .. }, value) in references.iter().zip(values) {
            mapped.insert(uri::key(name).into_owned(), value);
            if !uri::is_absolute(name) && !name.starts_with('.') {
                mapped.insert(format!("./{name}"), value);
            }
        }
        Ok(Resources { mapped, bases, known: HashMap::new() })
    }

    /// Opens the outermost schema.
    pub fn root(&mut self, value: &'v Value<'v>) -> Result<Place, ParseError> {
        let place = Place { base: 0 };
        let own = uri::key(self.base(place).trim_end_matches('#')).into_owned();
        self.known.insert(own, (value, place));
        self.collect(place, value, &mut Vec::new())?;
        Ok(place)
    }

    /// Enters an object, whose `$id` becomes the new base.
    pub fn entered(&mut self, place: Place, object: &Object) -> Result<Place, ParseError> {
        let Some(id) = object.get("$id").and_then(Value::as_str) else { return Ok(place) };
        if self.base(place).ends_with(id) {
            return Ok(place);
        }
        Ok(Place { base: self.bases.entered(place.base, id, resolved_here)? })
    }

    fn base(&self, place: Place) -> &str {
        self.bases.get(place.base).unwrap_or_default()
    }

    fn resolved(&mut self, place: Place, name: &str) -> Result<String, ParseError> {
        // json-sKema parses even a local JSON pointer as a URI.
        if !uri::is_uri(name) {
            return Err(wrong(&format!("{name} is not a URI; write a space as %20, < as %3C, and the like")));
        }
        if uri::is_absolute(name) || self.mapped.contains_key(&*uri::key(uri::without_fragment(name))) {
            return Ok(name.to_owned());
        }
        resolved_here(&mut self.bases, place.base, name)
    }

    /// Resolves a `$ref` to its absolute name, base and target.
    pub fn look_up(&mut self, place: Place, reference: &str) -> Result<(String, Place, &'v Value<'v>), ParseError> {
        let absolute = self.resolved(place, reference)?;
        let (place, value) = self.find(absolute.strip_suffix('#').unwrap_or(&absolute))?;
        Ok((absolute, place, value))
    }

    fn find(&mut self, name: &str) -> Result<(Place, &'v Value<'v>), ParseError> {
        if let Some(&(value, place)) = self.known.get(&*uri::key(name)) {
            return Ok((place, value));
        }
        let document = uri::without_fragment(name);
        let (root, place) = self.opened(document)?;
        if let Some(&(value, place)) = self.known.get(&*uri::key(name)) {
            return Ok((place, value));
        }
        self.by_pointer(root, place, &name[document.len()..])
    }

    fn opened(&mut self, document: &str) -> Result<(&'v Value<'v>, Place), ParseError> {
        if let Some(&known) = self.known.get(&*uri::key(document)) {
            return Ok(known);
        }
        let Some(&value) = self.mapped.get(&*uri::key(document)) else {
            return Err(ParseError::missing(document));
        };
        let place = Place { base: self.bases.number(document) };
        self.known.insert(uri::key(document).into_owned(), (value, place));
        self.collect(place, value, &mut Vec::new())?;
        Ok((value, place))
    }

    /// Registers the `$id`s and anchors under keywords that contain schemas.
    fn collect(&mut self, place: Place, value: &'v Value<'v>, path: &mut Vec<&'v str>) -> Result<(), ParseError> {
        if let [.., last] = path[..]
            && !is_known(last)
        {
            let holder = path.len().checked_sub(2).map_or("", |at| path[at]);
            if !matches!(holder, "$defs" | "allOf" | "anyOf" | "oneOf" | "properties" | "patternProperties") {
                return Ok(());
            }
        }
        match value {
            Value::Object(object) => {
                let inner = self.entered(place, object)?;
                if object.get("$id").and_then(Value::as_str).is_some() {
                    let name = self.base(inner).trim_end_matches('#').to_owned();
                    self.register(name, value, inner)?;
                }
                if let Some(anchor) = object.get("$anchor").and_then(Value::as_str) {
                    let name = resolved_here(&mut self.bases, inner.base, &format!("#{anchor}"))?;
                    self.register(name, value, inner)?;
                }
                if let Some(anchor) = object.get("$dynamicAnchor").and_then(Value::as_str) {
                    let name = resolved_here(&mut self.bases, inner.base, &format!("#{anchor}"))?;
                    self.known.insert(uri::key(&name).into_owned(), (value, inner));
                }
                for (name, member) in object.iter().filter(|(name, _)| *name != "enum" && *name != "const") {
                    path.push(name);
                    self.collect(inner, member, path)?;
                    path.pop();
                }
            }
            Value::Array(items) => {
                for item in items {
                    path.push("0");
                    self.collect(place, item, path)?;
                    path.pop();
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn register(&mut self, name: String, value: &'v Value<'v>, place: Place) -> Result<(), ParseError> {
        let key = uri::key(&name).into_owned();
        match self.known.get(&key) {
            Some((other, _)) if !std::ptr::eq(*other, value) => Err(wrong(&format!("two schemas are named {name}"))),
            _ => {
                self.known.insert(key, (value, place));
                Ok(())
            }
        }
    }

    fn by_pointer(
        &mut self,
        root: &'v Value<'v>,
        place: Place,
        pointer: &str,
    ) -> Result<(Place, &'v Value<'v>), ParseError> {
        let (mut value, mut place) = (root, place);
        let mut tokens = pointer.split('/');
        if !matches!(tokens.next(), Some("" | "#")) {
            return Err(wrong(&format!("unknown anchor {pointer}")));
        }
        for token in tokens {
            let key = unescaped(token);
            let next = match value {
                Value::Object(object) => {
                    place = self.entered(place, object)?;
                    object.get(&key)
                }
                Value::Array(items) => key.parse::<usize>().ok().and_then(|at| items.get(at)),
                _ => None,
            };
            value = next.ok_or_else(|| wrong(&format!("{pointer} does not exist")))?;
        }
        Ok((place, value))
    }
}

/// Resolves a name against a base URI. With a `urn:` or `tag:` base, the name is appended instead.
fn resolved_here(bases: &mut Bases, base: u32, name: &str) -> Result<String, ParseError> {
    match bases.get(base).and_then(uri::scheme) {
        Some("urn" | "tag") => bases.appended(base, name),
        _ => bases.resolved(base, name),
    }
}
