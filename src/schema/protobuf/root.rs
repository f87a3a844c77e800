//! Which messages a schema stands for: its own, or those of the one file that it re-exports.
//!
//! Source: <https://github.com/confluentinc/schema-registry/blob/v8.4.2/protobuf-provider/src/main/java/io/confluent/kafka/schemaregistry/protobuf/ProtobufSchema.java#L2508-L2566>

use super::elements::{Body, Target};
use super::error::ParseError;
use super::scanner::Scanner;
use super::{Schema, well_known};

/// The top-level declarations of one file.
pub struct Contents<'a> {
    /// Empty for none.
    pub package: &'a str,
    /// The top-level types, in order.
    pub types: Vec<Target>,
}

impl Schema {
    /// The main file's own declarations.
    pub fn contents(&self) -> Contents<'_> {
        let main = self.main();
        Contents { package: &main.package, types: main.types.iter().copied().map(Target::Declared).collect() }
    }

    /// The declarations of the imported file, if the main file has nothing but one public import.
    pub fn reexported(&self) -> Option<Contents<'_>> {
        if !self.main().types.is_empty() || self.has_other_declarations {
            return None;
        }
        let mut imports =
            self.main().imports.iter().filter(|import| import.is_public || &*import.path != "confluent/meta.proto");
        let import = imports.next().filter(|import| import.is_public && imports.next().is_none())?;
        let types: Vec<Target> = match self.references().iter().rfind(|file| file.name == import.path) {
            Some(file) => file.types.iter().copied().map(Target::Declared).collect(),
            None => {
                let all =
                    well_known::schema().files.iter().flat_map(|file| &file.types).copied().map(Target::WellKnown);
                all.filter(|target| self.path_of(*target).as_deref() == Some(&import.path)).collect()
            }
        };
        let (declaring, first) = self.target(*types.first()?);
        Some(Contents { package: &declaring.file(declaring.get(first)).package, types })
    }

    /// Checks that the parameter `logical.root` names a top-level message, or any message of a re-exported file.
    pub fn validate_root(&self) -> Result<(), ParseError> {
        let Some((root, at)) = &self.root else { return Ok(()) };
        let reexported = self.reexported();
        let may_be_nested = reexported.is_some();
        let Contents { package, types } = reexported.unwrap_or_else(|| self.contents());
        let local_name = if package.is_empty() {
            Some(&**root)
        } else {
            root.strip_prefix(package).and_then(|rest| rest.strip_prefix('.'))
        };
        let is_root = |target: &Target| {
            let (declaring, id) = self.target(*target);
            let mut next = vec![id];
            while let Some(definition) = next.pop().map(|id| declaring.get(id)) {
                let Body::Message(message) = &definition.body else { continue };
                if local_name == Some(&definition.local_name) {
                    return true;
                }
                if may_be_nested {
                    next.extend(&message.nested);
                }
            }
            false
        };
        if types.iter().any(is_root) {
            return Ok(());
        }
        let what = format!("logical.root {root:?} is not the full name of a top-level message");
        Err(ParseError::invalid(&Scanner::new(&self.main().text), *at, what))
    }
}
