//! Reproduces the copy pass of Java 1.12 (`SchemaResolver.ResolvingVisitor`). It validates defaults again, and rejects
//! one that contains a record whose copy has no fields yet.

use std::collections::{HashMap, HashSet};

use super::defaults::Defaults;
use super::error::ParseError;
use super::graph::{Kind, TypeId};
use super::parse::Parser;
use super::types::bad_default;
use crate::schema::json_text::Json;

/// The state of the copy pass that follows the parsing of one text.
pub(super) struct Copies<'p> {
    pub(super) parser: &'p Parser,
    /// The targets of forward references.
    target_of: &'p HashMap<TypeId, TypeId>,
    /// The records whose copy has started, and whether each copy has its fields yet.
    begun: HashMap<TypeId, bool>,
    pub(super) steps_left: u32,
}

/// One traversal of a type.
struct Walk {
    met: HashSet<TypeId>,
    /// The stack of remaining steps.
    left: Vec<Step>,
}

enum Step {
    Begin(TypeId),
    /// Adds the fields to a record's copy, after their types have been copied.
    Fill(TypeId),
}

/// Runs the copy pass: over all known types if the text defined a new one, and over the root if it is unnamed. Returns
/// the remaining work budget.
pub(super) fn check(
    parser: &Parser,
    root: TypeId,
    has_new: bool,
    target_of: &HashMap<TypeId, TypeId>,
) -> Result<u32, ParseError> {
    let mut copies = Copies { parser, target_of, begun: HashMap::new(), steps_left: parser.steps_left };
    let mut starts: Vec<TypeId> = if has_new { parser.known.values().copied().collect() } else { Vec::new() };
    // Ids are assigned in definition order, so this restores that order.
    starts.sort_unstable();
    starts.extend(parser.kind(root).names().is_none().then_some(root));
    for start in starts {
        if !copies.has_fields(start) {
            copies.copy(start)?;
        }
    }
    Ok(copies.steps_left)
}

impl Copies<'_> {
    fn copy(&mut self, start: TypeId) -> Result<(), ParseError> {
        let mut walks = vec![Walk::from(start)];
        while let Some(walk) = walks.last_mut() {
            match walk.left.pop() {
                Some(Step::Begin(id)) if walk.met.insert(id) => {
                    let inner = self.begin(id, &mut walk.left)?;
                    walks.extend(inner);
                }
                Some(Step::Begin(_)) => {}
                Some(Step::Fill(id)) => self.fill(id)?,
                None => drop(walks.pop()),
            }
        }
        Ok(())
    }

    /// Queues a type's children. A forward reference starts its own traversal, which may complete a record early.
    fn begin(&mut self, id: TypeId, left: &mut Vec<Step>) -> Result<Option<Walk>, ParseError> {
        self.steps_left = self.steps_left.checked_sub(1).ok_or(ParseError::TooCostly)?;
        match self.parser.kind(id) {
            Kind::Array(part) | Kind::Map(part) => left.push(Step::Begin(*part)),
            Kind::Union(branches) => left.extend(branches.iter().copied().map(Step::Begin)),
            Kind::Record(record) => {
                self.begun.entry(id).or_insert(false);
                left.push(Step::Fill(id));
                left.extend(record.fields.iter().rev().map(|field| Step::Begin(field.kind)));
            }
            Kind::Unresolved(_) => {
                let target_of = self.target_of(id);
                return Ok((!self.begun.contains_key(&target_of)).then(|| Walk::from(target_of)));
            }
            Kind::Primitive(_) | Kind::Enum(_) | Kind::Fixed(_) => {}
        }
        Ok(None)
    }

    fn fill(&mut self, id: TypeId) -> Result<(), ParseError> {
        let Kind::Record(record) = self.parser.kind(id) else { return Ok(()) };
        if self.has_fields(id) {
            return Ok(());
        }
        for (at, field) in record.fields.iter().enumerate() {
            let holds_record = self.parser.record_defaults.contains(&(id, at));
            let Some(default) = field.default.as_deref().filter(|_| holds_record) else { continue };
            let json = Json::read(default).map_err(|error| ParseError::of_json(error, default))?;
            let mut defaults = Defaults::of_copies(self);
            let fits = defaults.fit(field.kind, &json).map_err(|failure| failure.of(&field.name))?;
            self.steps_left = defaults.steps_left;
            if !fits {
                return Err(bad_default(&field.name, default, self.parser.kind(self.target_of(field.kind)), true));
            }
        }
        self.begun.insert(id, true);
        Ok(())
    }

    /// Resolves a forward reference.
    pub(super) fn target_of(&self, id: TypeId) -> TypeId {
        self.target_of.get(&id).copied().unwrap_or(id)
    }

    /// Whether a record's copy has its fields.
    pub(super) fn has_fields(&self, id: TypeId) -> bool {
        self.begun.get(&id) == Some(&true)
    }
}

impl Walk {
    fn from(start: TypeId) -> Walk {
        Walk { met: HashSet::new(), left: vec![Step::Begin(start)] }
    }
}
