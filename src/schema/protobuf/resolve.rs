//! Resolves type names, from the innermost message outwards through the packages.
//!
//! Types of all files are visible, imported or not. A leading dot makes a name absolute.

use std::collections::HashMap;

use super::elements::{Body, FieldType, Named, Target, TypeId};
use super::parser::Use;
use super::{Schema, well_known};

/// Full names of the types of a schema.
pub(super) struct Names {
    declared: HashMap<String, TypeId>,
    /// Whether this is the table of well-known types, which other tables fall back to.
    of_well_known: bool,
}

/// An unresolved type name.
pub(super) struct Unknown {
    pub written: Box<str>,
    /// The file that uses it.
    pub file: usize,
    /// Where it is used there, in bytes.
    pub at: usize,
}

/// Resolving the names would take too much work.
pub(super) struct TooMuch;

impl Names {
    /// Indexes all types by full name. If a name is declared several times, the last declaration wins.
    pub fn of(schema: &Schema, of_well_known: bool) -> Names {
        let mut declared = HashMap::with_capacity(schema.types.len());
        for (id, definition) in (0..).map(TypeId).zip(&schema.types) {
            let mut full_name = schema.file(definition).package.to_string();
            append(&mut full_name, &definition.local_name);
            declared.insert(full_name, id);
        }
        Names { declared, of_well_known }
    }

    /// The declared type with this full name.
    pub fn declared(&self, full_name: &str) -> Option<TypeId> {
        self.declared.get(full_name).copied()
    }

    fn get(&self, full_name: &str) -> Option<Target> {
        let declared = self.declared(full_name);
        if self.of_well_known {
            return declared.map(Target::WellKnown);
        }
        declared.map(Target::Declared).or_else(|| well_known::find(full_name).map(Target::WellKnown))
    }

    /// Resolves all field types. Returns the first unknown name, preferably from the main file.
    pub fn resolve(&self, schema: &mut Schema, other_uses: &[Use]) -> Result<Option<Unknown>, TooMuch> {
        let mut search = Search::default();
        let (mut unknown, mut elsewhere) = (None, None);
        let is_imported = schema.follow_imports();
        let Schema { files, types, .. } = schema;
        for definition in types.iter_mut() {
            let Body::Message(message) = &mut definition.body else { continue };
            let package = &files[definition.file].package;
            let members = message.oneofs.iter_mut().flat_map(|oneof| &mut oneof.fields);
            for field in message.fields.iter_mut().chain(members) {
                let Some(named) = named_type(&mut field.field_type) else { continue };
                named.target = search.find(self, &named.written, package, &definition.local_name);
                let first = if definition.file == 0 { &mut unknown } else { &mut elsewhere };
                if named.target.is_none() && first.is_none() && is_imported[definition.file] {
                    let at = field.span.start;
                    *first = Some(Unknown { written: named.written.clone(), file: definition.file, at });
                }
            }
            // Do not report unknown types in groups here: `other_uses` covers them.
            for field in message.groups.iter_mut().flat_map(|group| &mut group.fields) {
                let Some(named) = named_type(&mut field.field_type) else { continue };
                named.target = search.find(self, &named.written, package, &definition.local_name);
            }
        }
        let unknown = unknown.or_else(|| self.unknown_among(&mut search, schema, other_uses)).or(elsewhere);
        if search.work > MAX_WORK { Err(TooMuch) } else { Ok(unknown) }
    }

    fn unknown_among(&self, search: &mut Search, schema: &Schema, uses: &[Use]) -> Option<Unknown> {
        let package = &schema.main().package;
        let unknown = uses.iter().find(|used| {
            let inside = used.inside.map_or("", |id| &schema.get(id).local_name);
            search.find(self, &used.written, package, inside).is_none()
        })?;
        Some(Unknown { written: unknown.written.clone(), file: 0, at: unknown.at })
    }
}

/// The types that one file declares, and those that it takes from other files. With these, many texts can be validated
/// against one import, which is then parsed only once.
pub(crate) struct Linkage {
    names: Names,
    package: Box<str>,
    /// Each name that the file does not declare itself, with the local name of the message that uses it.
    needed: Vec<(Box<str>, Box<str>)>,
}

impl Linkage {
    /// None if the text does not parse.
    pub(crate) fn of(text: &str) -> Option<Linkage> {
        if text.trim().is_empty() {
            return None;
        }
        let (mut schema, other_uses) = Schema::read(text).ok()?;
        let names = Names::of(&schema, false);
        names.resolve(&mut schema, &[]).ok()?;

        let mut needed = Vec::new();
        for used in other_uses {
            let inside = used.inside.map_or("", |id| &schema.get(id).local_name);
            needed.push((used.written, inside.into()));
        }
        for definition in &mut schema.types {
            let Body::Message(message) = &mut definition.body else { continue };
            let members = message.oneofs.iter_mut().flat_map(|oneof| &mut oneof.fields);
            let types = message.fields.iter_mut().chain(members).filter_map(|field| named_type(&mut field.field_type));
            for named in types.filter(|named| named.target.is_none()) {
                needed.push((named.written.clone(), (*definition.local_name).into()));
            }
        }
        Some(Linkage { names, package: schema.main().package.clone(), needed })
    }

    /// Whether these files together declare every name that they use. If not, only `parse` has the verdict.
    pub(crate) fn are_complete(files: &[&Linkage]) -> bool {
        let mut search = Search::default();
        files.iter().all(|user| {
            user.needed.iter().all(|(written, inside)| {
                let is_declared =
                    files.iter().any(|file| search.find(&file.names, written, &user.package, inside).is_some());
                is_declared && search.work <= MAX_WORK
            })
        })
    }
}

/// Returns the named type of a field, or of a map's values, if there is one.
fn named_type(field_type: &mut FieldType) -> Option<&mut Named> {
    match field_type {
        FieldType::Named(named) => Some(named),
        FieldType::Map(entry) => named_type(&mut entry.1),
        FieldType::Scalar(_) => None,
    }
}

/// The limit on name bytes examined, which nested scopes multiply.
const MAX_WORK: usize = 64 << 20;

/// The state of name resolution. Its buffers are reused between lookups.
#[derive(Default)]
struct Search {
    /// The enclosing scope.
    around: String,
    /// The full name that is tried.
    candidate: String,
    /// The name bytes examined so far.
    work: usize,
}

impl Search {
    fn find(&mut self, names: &Names, written: &str, package: &str, inside: &str) -> Option<Target> {
        if let Some(full_name) = written.strip_prefix('.') {
            return names.get(full_name);
        }
        self.around.clear();
        append(&mut self.around, package);
        append(&mut self.around, inside);
        loop {
            self.candidate.clear();
            append(&mut self.candidate, &self.around);
            append(&mut self.candidate, written);
            self.work += self.candidate.len();
            let found = names.get(&self.candidate);
            if found.is_some() || self.work > MAX_WORK || self.around.is_empty() {
                return found;
            }
            self.around.truncate(self.around.rfind('.').unwrap_or(0));
        }
    }
}

fn append(name: &mut String, part: &str) {
    if !name.is_empty() && !part.is_empty() {
        name.push('.');
    }
    name.push_str(part);
}
