//! Locates an Avro finding in both texts.
//!
//! The path from Java's checker can be misleading: a repeated pair of types keeps its first path, and Avro 1.11
//! restarts the path inside a writer's union. So the element at the path must have the finding's name; otherwise the
//! name is searched for.

use std::collections::HashMap;
use std::ops::Range;

use crate::compat::model::element::{Element, Segment};
use crate::compat::model::finding::Finding;
use crate::compat::source::avro::Source;
use crate::compat::source::spans::Spans;
use crate::schema::avro::{Name, Primitive};
use crate::schema::json_text::{Json, Member, Value};

/// A parsed text with an index of its names.
pub(crate) struct Outline<'s, 't> {
    source: &'s Source<'t>,
    /// Maps the byte offset of each type definition or reference to the definition.
    meant: HashMap<usize, &'s Json<'t>>,
    /// Definitions by their names, in full and without the namespace; none where there are several.
    named: HashMap<Box<str>, Option<&'s Json<'t>>>,
    /// Field indexes by list offset and name.
    fields: HashMap<(usize, &'s str), usize>,
}

/// A JSON node and its enclosing definition.
struct Found<'s, 't> {
    json: &'s Json<'t>,
    within: Option<usize>,
}

impl<'s, 't> Outline<'s, 't> {
    pub(crate) fn of(source: &'s Source<'t>) -> Outline<'s, 't> {
        let (mut meant, mut named, mut places) = (HashMap::new(), HashMap::new(), HashMap::new());
        let mut definitions: Vec<Name> = Vec::new();
        let mut by_name: HashMap<Box<str>, &'s Json<'t>> = HashMap::new();
        let mut uses = Vec::new();
        let mut next = vec![Found { json: &source.json, within: None }];
        while let Some(Found { json, within }) = next.pop() {
            if let Value::List(branches) = &json.value {
                next.extend(branches.iter().rev().map(|json| Found { json, within }));
            }
            next.extend(["items", "values"].iter().filter_map(|key| Some(Found { json: json.get(key)?, within })));
            if let Some(name) = defined(json, namespace(&definitions, within)) {
                let list = json.get("fields");
                let fields = list.and_then(Json::as_list).unwrap_or_default();
                for (at, field) in fields.iter().enumerate() {
                    let key = list.map(|list| list.span().start).zip(field.get_text("name"));
                    key.map(|key| places.entry(key).or_insert(at));
                }
                let types = fields.iter().rev().filter_map(|field| field.get("type"));
                let inside = Some(definitions.len());
                next.extend(types.map(|json| Found { json, within: inside }));
                by_name.entry(name.full().into()).or_insert(json);
                let short = Some(name.short()).filter(|short| *short != name.full());
                for name in short.into_iter().chain([name.full()]) {
                    named.entry(name.into()).and_modify(|found| *found = None).or_insert(Some(json));
                }
                meant.insert(json.span().start, json);
                definitions.push(name);
            } else if used(json).is_some() {
                uses.push(Found { json, within });
            }
        }
        for Found { json, within } in uses {
            let Some(name) = used(json) else { continue };
            let known = |name: &str| by_name.get(name).copied();
            let found = known(Name::resolve(name, namespace(&definitions, within)).full()).or_else(|| known(name));
            meant.extend(found.map(|found| (json.span().start, found)));
        }
        Outline { source, meant, named, fields: places }
    }

    /// Finds the type definition or field of an element.
    fn find(&self, subject: &Element) -> Option<&'s Json<'t>> {
        let definition = |name: &str| self.named.get(name).copied().flatten();
        let element = subject.container();
        if let Some((_, name)) = element.as_type() {
            return definition(name);
        }
        let (name, record) = (element.field_name()?, element.parent().map_or(Some(&self.source.json), definition)?);
        let fields = record.get("fields")?;
        fields.as_list()?.get(self.place(fields, name)?)
    }

    fn place(&self, fields: &Json, name: &str) -> Option<usize> {
        self.fields.get(&(fields.span().start, name)).copied()
    }

    fn root(&self) -> Cursor<'_, 't> {
        Cursor { json: &self.source.json, member: None }
    }

    /// Resolves a name to its definition. None if that is in another file.
    fn settled<'o>(&'o self, here: Cursor<'o, 't>) -> Option<Cursor<'o, 't>> {
        let is_definition = here.json.as_text().is_none() && here.json.get_text("type").is_some_and(defines);
        match self.meant.get(&here.json.span().start) {
            Some(_) if is_definition => Some(here),
            Some(&json) => Some(Cursor { json, member: None }),
            None if is_definition || used(here.json).is_some() => None,
            None => Some(here),
        }
    }
}

fn namespace(definitions: &[Name], within: Option<usize>) -> &str {
    within.map_or("", |place| definitions[place].namespace())
}

/// Whether this `type` keyword starts a named definition.
fn defines(word: &str) -> bool {
    matches!(word, "record" | "error" | "enum" | "fixed")
}

/// The referenced type name, bare or as the `type` of an object.
fn used<'j>(json: &'j Json) -> Option<&'j str> {
    match json.as_text() {
        Some(name) => Some(name).filter(|name| Primitive::from_word(name).is_none()),
        None => json
            .get_text("type")
            .filter(|word| !defines(word) && !matches!(*word, "array" | "map") && Primitive::from_word(word).is_none()),
    }
}

/// Returns the full name that this JSON node defines, if it is a record, enum or fixed type.
fn defined(json: &Json, enclosing: &str) -> Option<Name> {
    if !defines(json.get_text("type")?) {
        return None;
    }
    Some(Name::resolve(json.get_text("name")?, json.get_text("namespace").unwrap_or(enclosing)))
}

/// A cursor in a text.
#[derive(Clone, Copy)]
struct Cursor<'o, 't> {
    json: &'o Json<'t>,
    /// The object member that has this node as its value, if any.
    member: Option<&'o Member<'t>>,
}

impl<'o, 't> Cursor<'o, 't> {
    fn member(self, key: &str) -> Option<Cursor<'o, 't>> {
        let member = self.json.member(key)?;
        Some(Cursor { json: &member.json, member: Some(member) })
    }

    fn item(self, at: usize) -> Option<Cursor<'o, 't>> {
        Some(Cursor { json: self.json.as_list()?.get(at)?, member: None })
    }

    fn span(self) -> Range<usize> {
        self.member.map_or_else(|| name_span(self.json), Member::span)
    }
}

/// The span of the name, or of the whole node if it has none.
fn name_span(json: &Json) -> Range<usize> {
    json.member("name").or_else(|| json.member("type")).map_or_else(|| json.span(), Member::span)
}

/// Why a path cannot be followed.
enum Lost {
    /// The path leads into a referenced schema.
    Outside,
    /// The path does not match the structure of the text.
    Astray,
}

/// The spans of a finding in both texts.
pub(crate) fn spans(reader: &Outline, writer: &Outline, difference: &Finding) -> Spans {
    let difference = difference.reported();
    match Walk::new(reader, writer).follow(&difference.path, difference) {
        Ok((reader, writer)) => {
            let missing = writer.and_then(|symbols| match difference.facts.writer.names() {
                [only] => item_with_text(symbols, only),
                _ => None,
            });
            Spans { reader: Some(reader.span()), writer: missing.or(writer).map(Cursor::span) }
        }
        Err(Lost::Outside) => Spans::default(),
        Err(Lost::Astray) => {
            let named = |outline: &Outline| outline.find(&difference.facts.subject).map(name_span);
            Spans { reader: named(reader), writer: named(writer) }
        }
    }
}

/// The JSON nodes of a finding in both texts.
pub(crate) fn parts<'o, 't>(
    reader: &'o Outline<'_, 't>,
    writer: &'o Outline<'_, 't>,
    difference: &Finding,
) -> (Option<&'o Json<'t>>, Option<&'o Json<'t>>) {
    match Walk::new(reader, writer).follow(&difference.path, difference) {
        Ok((reader, writer)) => (Some(reader.json), writer.map(|writer| writer.json)),
        Err(_) => (None, None),
    }
}

/// The reader's node and the writer's counterpart.
type Both<'o, 't> = (Cursor<'o, 't>, Option<Cursor<'o, 't>>);

/// Follows a path through both texts.
struct Walk<'o, 's, 't> {
    texts: (&'o Outline<'s, 't>, &'o Outline<'s, 't>),
    reader: Cursor<'o, 't>,
    /// The position in the writer's text. `None` once the writer has no corresponding element.
    writer: Option<Cursor<'o, 't>>,
    /// The element at the current position.
    subject: Element,
}

impl<'o, 's, 't> Walk<'o, 's, 't> {
    fn new(reader: &'o Outline<'s, 't>, writer: &'o Outline<'s, 't>) -> Walk<'o, 's, 't> {
        let (is, was) = (reader.root(), Some(writer.root()));
        Walk { texts: (reader, writer), reader: is, writer: was, subject: Element::default() }
    }

    fn follow(&mut self, path: &str, difference: &Finding) -> Result<Both<'o, 't>, Lost> {
        let subject = &difference.facts.subject;
        let mut steps = path.split('/').filter(|step| !step.is_empty()).peekable();
        while let Some(step) = steps.next() {
            match step {
                "fields" => {
                    let at = steps.next().and_then(|at| at.parse().ok()).ok_or(Lost::Astray)?;
                    let fields = self.field(at)?;
                    if steps.next().is_none() {
                        return self.is_at(subject).then_some(fields).ok_or(Lost::Astray);
                    }
                    self.reader = fields.0.member("type").ok_or(Lost::Astray)?;
                    self.writer = fields.1.and_then(|field| field.member("type"));
                }
                "items" | "values" => self.part_of(step)?,
                "name" | "size" | "symbols" => return self.of_definition(step, difference),
                branch => {
                    let branch = branch.parse().map_err(|_| Lost::Astray)?;
                    self.writer = self.settled_writer().and_then(|writer| writer.item(branch));
                }
            }
        }
        self.is_at(subject).then_some((self.reader, self.writer)).ok_or(Lost::Astray)
    }

    /// Whether the walk has reached an element. The walk knows records only by their short names.
    fn is_at(&self, element: &Element) -> bool {
        let is_same = |pair: (&Segment, &Segment)| match pair {
            (Segment::Parent(short), Segment::Parent(full)) => full.rsplit('.').next() == Some(short),
            (own, other) => own == other,
        };
        self.subject.0.len() == element.0.len() && self.subject.0.iter().zip(&element.0).all(is_same)
    }

    fn settled_reader(&self) -> Result<Cursor<'o, 't>, Lost> {
        self.texts.0.settled(self.reader).ok_or(Lost::Outside)
    }

    fn settled_writer(&self) -> Option<Cursor<'o, 't>> {
        self.texts.1.settled(self.writer?)
    }

    /// Returns the reader's field at index `at`, and the writer's field that it reads.
    fn field(&mut self, at: usize) -> Result<Both<'o, 't>, Lost> {
        let record = self.settled_reader()?;
        let field = record.member("fields").and_then(|fields| fields.item(at)).ok_or(Lost::Astray)?;
        let name = field.json.get_text("name").ok_or(Lost::Astray)?;
        let is_root = record.json.span() == self.texts.0.source.json.span();
        let record_name = record.json.get_text("name").and_then(|name| name.rsplit('.').next());
        self.subject = Element::field(name, record_name.filter(|_| !is_root));
        let aliases = field.json.get("aliases").and_then(Json::as_list).unwrap_or_default();
        let mut names = std::iter::once(name).chain(aliases.iter().filter_map(Json::as_text));
        let fields = self.settled_writer().and_then(|record| record.member("fields"));
        let source = fields.and_then(|fields| {
            let place = names.find_map(|name| self.texts.1.place(fields.json, name))?;
            fields.item(place)
        });
        Ok((field, source))
    }

    fn part_of(&mut self, step: &str) -> Result<(), Lost> {
        self.subject.0.insert(0, if step == "items" { Segment::Items } else { Segment::Values });
        self.writer = self.settled_writer().and_then(|writer| writer.member(step));
        self.reader = self.settled_reader()?.member(step).ok_or(Lost::Astray)?;
        Ok(())
    }

    /// Descends to the key that a rule checks.
    fn of_definition(&self, key: &str, difference: &Finding) -> Result<Both<'o, 't>, Lost> {
        let reader = match self.settled_reader() {
            // The definition is in another file, but its name is used here.
            Err(Lost::Outside) if key == "name" => return Ok((self.reader, self.writer)),
            reader => reader?,
        };
        let (kind, name) = difference.facts.subject.as_type().ok_or(Lost::Astray)?;
        let is_kind = reader.json.get_text("type").is_some_and(|word| word == kind || word == "error");
        let short = reader.json.get_text("name").and_then(|name| name.rsplit('.').next());
        if !is_kind || short != name.rsplit('.').next() {
            return Err(Lost::Astray);
        }
        let reader = reader.member(key).ok_or(Lost::Astray)?;
        Ok((reader, self.settled_writer().and_then(|writer| writer.member(key))))
    }
}

fn item_with_text<'o, 't>(list: Cursor<'o, 't>, text: &str) -> Option<Cursor<'o, 't>> {
    let at = list.json.as_list()?.iter().position(|item| item.as_text() == Some(text))?;
    list.item(at)
}
