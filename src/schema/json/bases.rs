//! Interned base URIs.
//!
//! A long `$id` is repeated in every URI below it, so a small schema could expand to gigabytes. The bytes are counted
//! and limited.

use std::collections::HashMap;
use std::rc::Rc;

use super::error::{ParseError, wrong};
use super::uri;

/// The limit on bytes resolved. An ordinary 1 MB schema needs half of it.
const MAX_RESOLVED: usize = 4 << 20;

/// The base URIs of one schema and its references.
pub struct Bases {
    kept: Vec<Option<Rc<str>>>,
    numbers: HashMap<Rc<str>, u32>,
    /// Cached bases, by parent base and address of the `$id`.
    entered: HashMap<(u32, *const str), u32>,
    left: usize,
}

impl Bases {
    /// Starts the table of base URIs with the root schema's, at index 0.
    pub fn new(first: Option<&str>) -> Bases {
        let mut bases = Bases {
            kept: vec![first.map(Rc::from)],
            numbers: HashMap::new(),
            entered: HashMap::new(),
            left: MAX_RESOLVED,
        };
        if let Some(Some(first)) = bases.kept.first().cloned() {
            bases.numbers.insert(first, 0);
        }
        bases
    }

    /// Returns the base URI at this index.
    pub fn get(&self, number: u32) -> Option<&str> {
        self.kept[number as usize].as_deref()
    }

    /// Interns a base URI and returns its index.
    pub fn number(&mut self, base: &str) -> u32 {
        if let Some(&number) = self.numbers.get(base) {
            return number;
        }
        let (base, number) = (Rc::<str>::from(base), self.kept.len() as u32);
        self.kept.push(Some(Rc::clone(&base)));
        self.numbers.insert(base, number);
        number
    }

    /// Returns the index of the base URI inside a subschema with this `$id`.
    pub fn entered(
        &mut self,
        around: u32,
        id: &str,
        resolve: impl FnOnce(&mut Bases, u32, &str) -> Result<String, ParseError>,
    ) -> Result<u32, ParseError> {
        let key = (around, std::ptr::from_ref(id));
        if let Some(&number) = self.entered.get(&key) {
            return Ok(number);
        }
        let base = resolve(self, around, id)?;
        let number = self.number(&base);
        self.entered.insert(key, number);
        Ok(number)
    }

    /// Resolves a name against the base URI at this index.
    pub fn resolved(&mut self, base: u32, name: &str) -> Result<String, ParseError> {
        let base = self.kept[base as usize].clone();
        self.resolved_by(base.as_deref(), name)
    }

    /// Resolves a name against a base URI.
    pub fn resolved_by(&mut self, base: Option<&str>, name: &str) -> Result<String, ParseError> {
        self.spend(base, name)?;
        uri::resolve(base, name).ok_or_else(|| wrong(&format!("{name} is not a URI")))
    }

    /// Appends a name to the base URI at this index.
    pub fn appended(&mut self, base: u32, name: &str) -> Result<String, ParseError> {
        let base = self.kept[base as usize].clone();
        self.spend(base.as_deref(), name)?;
        Ok(format!("{}{name}", base.as_deref().unwrap_or_default()))
    }

    /// Charges the size limit for resolving a name against a base URI.
    fn spend(&mut self, base: Option<&str>, name: &str) -> Result<(), ParseError> {
        let Some(base) = base else { return Ok(()) };
        let left = self.left.checked_sub(base.len() + name.len());
        self.left = left.ok_or(ParseError::LongNames(MAX_RESOLVED))?;
        Ok(())
    }
}
