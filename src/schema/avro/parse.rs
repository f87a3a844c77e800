//! Parses references and then the schema into one graph.
//!
//! Java 1.11 and Python define a record at its opening brace and reject forward references. Java 1.12 defines it at its
//! closing brace, and resolves forward references at the end of the text.

use std::collections::{HashMap, HashSet};
use std::sync::OnceLock;

use super::error::ParseError;
use super::graph::{Index, Kind, Property, Schema, Type, TypeId};
use super::name::Name;
use super::rules::{Checks, Library, ParsingRules};
use super::types::Reader;
use super::{copies, defaults, finite, misnamed, python, repeated};
use crate::schema::json_text::Json;
use crate::schema::reference::{Reading, Reference};

/// The size limit for full names and aliases, each of which repeats its namespace. Real schemas have a few hundred KiB.
const MAX_NAME_BYTES: usize = 4 << 20;
/// The limit on the total bytes of full names that are looked up.
const MAX_LOOKED_UP: usize = 64 << 20;

/// Parses a schema after its references, each of which may use earlier ones. A new schema gets the registry's stricter
/// validation, as do its references.
pub fn parse(
    text: &str,
    references: &[Reference],
    reading: Reading,
    rules: &ParsingRules,
) -> Result<Schema, ParseError> {
    let mut parser = Parser::new(reading, rules);
    for reference in references {
        let in_reference =
            |error| ParseError::InReference { reference: reference.name.to_owned(), error: Box::new(error) };
        parser.read(reference.text).map_err(in_reference)?;
    }
    let root = parser.read(text)?;
    let schema = parser.finish(root);
    if reading == Reading::New && rules.needs_finite_value {
        finite::check(&schema)?;
    }
    Ok(schema)
}

pub(super) struct Parser {
    pub(super) types: Vec<Type>,
    pub(super) known: HashMap<Box<str>, TypeId>,
    pub(super) library: Library,
    pub(super) unwraps_names: bool,
    pub(super) checks: Checks,
    pub(super) has_field_aliases: bool,
    pub(super) has_errors: bool,
    /// The remaining budget for validating defaults.
    pub(super) steps_left: u32,
    /// The total bytes of stored names. The next field counts those that were looked up.
    name_bytes: usize,
    looked_up: usize,
    /// The forward references of the current text.
    pub(super) unresolved: Vec<TypeId>,
    /// The fields whose default contains a record, as record and field index.
    pub(super) record_defaults: HashSet<(TypeId, usize)>,
}

impl Parser {
    fn new(reading: Reading, rules: &ParsingRules) -> Parser {
        Parser {
            types: Vec::new(),
            known: HashMap::new(),
            library: rules.library,
            unwraps_names: rules.unwraps_names,
            checks: match reading {
                Reading::New => rules.new,
                Reading::Stored => rules.stored,
            },
            has_field_aliases: false,
            has_errors: false,
            steps_left: defaults::MAX_STEPS,
            name_bytes: 0,
            looked_up: 0,
            unresolved: Vec::new(),
            record_defaults: HashSet::new(),
        }
    }

    /// Parses one text completely, and resolves all names in it.
    fn read(&mut self, text: &str) -> Result<TypeId, ParseError> {
        let json = match self.library {
            Library::Java1_11 | Library::Java1_12 => Json::read(text),
            Library::Python1_12 => Json::read_strictly(text, python::MAX_LEVELS),
        };
        let json = json.map_err(|error| ParseError::of_json(error, text))?;
        let (first, known) = (self.types.len(), self.known.len());
        let root = Reader { parser: self, text }.root(&json)?;
        let target_of = self.target_of()?;
        if self.library == Library::Java1_12 && !self.record_defaults.is_empty() {
            self.steps_left = copies::check(self, root, self.known.len() > known, &target_of)?;
        }
        self.resolve(first, &target_of)?;
        Ok(self.known_as(root).unwrap_or(root))
    }

    /// The node registered for a definition's name, which differs for a repeated definition.
    fn known_as(&self, id: TypeId) -> Option<TypeId> {
        let (name, _) = self.kind(id).names()?;
        self.known.get(name.full()).copied()
    }

    pub(super) fn kind(&self, id: TypeId) -> &Kind {
        &self.types[id.index()].kind
    }

    pub(super) fn add(&mut self, kind: Kind, properties: Box<[Property]>) -> TypeId {
        self.types.push(Type { kind, properties, shared: false });
        // The count fits in 32 bits, because the JSON reader rejects texts of 4 GiB or more.
        TypeId(self.types.len() as u32 - 1)
    }

    /// Counts a stored full name towards [`MAX_NAME_BYTES`].
    pub(super) fn count_name(&mut self, full: &str) -> Result<(), ParseError> {
        self.name_bytes += full.len();
        if self.name_bytes > MAX_NAME_BYTES { Err(ParseError::NamesTooLong) } else { Ok(()) }
    }

    /// Counts a name lookup towards [`MAX_LOOKED_UP`].
    pub(super) fn count_use(&mut self, full: &str) -> Result<(), ParseError> {
        self.looked_up += full.len();
        if self.looked_up > MAX_LOOKED_UP { Err(ParseError::NamesTooLong) } else { Ok(()) }
    }

    /// Resolves the forward references.
    fn target_of(&mut self) -> Result<HashMap<TypeId, TypeId>, ParseError> {
        let mut target_of = HashMap::new();
        for id in std::mem::take(&mut self.unresolved) {
            let Kind::Unresolved(name) = self.kind(id) else { continue };
            let known = self.known.get(name);
            target_of.insert(id, *known.ok_or_else(|| self.with_field(misnamed::undefined(name), id))?);
        }
        Ok(target_of)
    }

    /// Replaces forward references with their definitions.
    fn resolve(&mut self, first: usize, target_of: &HashMap<TypeId, TypeId>) -> Result<(), ParseError> {
        if target_of.is_empty() {
            return Ok(());
        }
        for node in &mut self.types[first..] {
            each_part(&mut node.kind, |part| *part = target_of.get(part).copied().unwrap_or(*part));
        }
        for (at, node) in self.types.iter().enumerate().skip(first) {
            if let Kind::Union(branches) = &node.kind {
                self.refuse_bad_union(branches).map_err(|error| self.with_field(error, TypeId(at as u32)))?;
            }
        }
        Ok(())
    }

    /// Adds the enclosing field to an error. Parents come after their children.
    fn with_field(&self, error: ParseError, part: TypeId) -> ParseError {
        let mut part = part;
        for (at, node) in self.types.iter().enumerate().skip(part.index() + 1) {
            match &node.kind {
                Kind::Record(record) => {
                    if let Some(field) = record.fields.iter().find(|field| field.kind == part) {
                        return error.in_field(&field.name);
                    }
                }
                Kind::Array(of) | Kind::Map(of) if *of == part => part = TypeId(at as u32),
                Kind::Union(branches) if branches.contains(&part) => part = TypeId(at as u32),
                _ => {}
            }
        }
        error
    }

    pub(super) fn refuse_bad_union(&self, branches: &[TypeId]) -> Result<(), ParseError> {
        if branches.iter().any(|&branch| matches!(self.kind(branch), Kind::Union(_))) {
            return Err(ParseError::NestedUnion);
        }
        let name = |at: usize| match self.kind(branches[at]) {
            // A forward reference is checked for duplicates later, once it is resolved.
            Kind::Unresolved(_) if self.library == Library::Java1_12 => None,
            // Python accepts a duplicate named type.
            Kind::Record(_) | Kind::Enum(_) | Kind::Fixed(_) | Kind::Unresolved(_)
                if self.library == Library::Python1_12 =>
            {
                None
            }
            kind => Some(kind.branch_name()),
        };
        let named: Vec<&str> = (0..branches.len()).filter_map(name).collect();
        match Index::of(|at| named[at], named.len()) {
            Ok(_) => Ok(()),
            Err(twice) => Err(ParseError::DuplicateBranch { name: named[twice].to_owned() }),
        }
    }

    fn finish(mut self, root: TypeId) -> Schema {
        let mut seen = vec![false; self.types.len()];
        seen[root.index()] = true;
        let mut shared = vec![false; self.types.len()];
        for node in &mut self.types {
            each_part(&mut node.kind, |part| {
                shared[part.index()] |= std::mem::replace(&mut seen[part.index()], true);
            });
        }
        for (node, shared) in self.types.iter_mut().zip(shared) {
            node.shared = shared;
        }
        let Parser { types, has_field_aliases, has_errors, .. } = self;
        Schema { types, root, has_field_aliases, has_errors, ambiguous: OnceLock::new() }
    }

    /// Makes a definition known by its name.
    pub(super) fn define(&mut self, name: &Name, id: TypeId) -> Result<(), ParseError> {
        if self.checks.namespaces && !name.namespace().is_empty() {
            let bad = name.namespace().split('.').find(|part| !self.checks.letters.make(part));
            if let Some(part) = bad {
                return Err(ParseError::BadName { what: "namespace part", name: part.to_owned() });
            }
        }
        let Some(&known) = self.known.get(name.full()) else {
            self.known.insert(name.full().into(), id);
            return Ok(());
        };
        // Only Java 1.12 accepts an equal redefinition.
        if self.library == Library::Java1_12 && repeated::equal((&self.types, known), (&self.types, id)) {
            return Ok(());
        }
        Err(ParseError::Redefined { name: name.to_string() })
    }

    pub(super) fn good_name(&self, name: &str, what: &'static str) -> Result<(), ParseError> {
        let good = self.checks.letters.make(name);
        if good { Ok(()) } else { Err(ParseError::BadName { what, name: name.to_owned() }) }
    }
}

/// Calls `see` for each direct child type: items, values, branches or field types.
fn each_part(kind: &mut Kind, mut see: impl FnMut(&mut TypeId)) {
    match kind {
        Kind::Array(part) | Kind::Map(part) => see(part),
        Kind::Union(branches) => branches.iter_mut().for_each(see),
        Kind::Record(record) => record.fields.iter_mut().for_each(|field| see(&mut field.kind)),
        Kind::Primitive(_) | Kind::Enum(_) | Kind::Fixed(_) | Kind::Unresolved(_) => {}
    }
}
