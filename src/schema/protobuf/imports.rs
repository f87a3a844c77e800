//! Tracks imports, which protoc requires and the registry does not.

use std::collections::{HashMap, HashSet};

use super::Schema;
use super::elements::Target;

/// An import of another file.
#[derive(Debug)]
pub struct Import {
    /// The file, as written.
    pub path: Box<str>,
    /// Whether it is a public import, which files that import this one can use too.
    pub is_public: bool,
}

impl Schema {
    /// Returns the paths of the files whose types the schema may use.
    pub fn imported(&self) -> HashSet<&str> {
        let mut seen = HashSet::new();
        let mut next: Vec<&str> = self.main().imports.iter().map(|import| &*import.path).collect();
        while let Some(path) = next.pop() {
            if seen.insert(path) {
                let files = self.references().iter().filter(|file| *file.name == *path);
                let public = files.flat_map(|file| &file.imports).filter(|import| import.is_public);
                next.extend(public.map(|import| &*import.path));
            }
        }
        seen
    }

    /// Marks the files that the main file imports, directly or indirectly, and the main file itself.
    pub(super) fn follow_imports(&self) -> Vec<bool> {
        let mut by_name: HashMap<&str, Vec<usize>> = HashMap::new();
        for (at, file) in self.references().iter().enumerate() {
            by_name.entry(&file.name).or_default().push(at + 1);
        }
        let mut found = vec![false; self.files.len()];
        let mut next = vec![0];
        while let Some(at) = next.pop() {
            if !std::mem::replace(&mut found[at], true) {
                let imports = self.files[at].imports.iter();
                next.extend(imports.filter_map(|import| by_name.remove(&*import.path)).flatten());
            }
        }
        found
    }

    /// Returns the file that must be imported to use a type. `None` for the schema's own types.
    pub fn path_of(&self, target: Target) -> Option<String> {
        let (declaring, id) = self.target(target);
        let definition = declaring.get(id);
        let name = &declaring.file(definition).name;
        match target {
            Target::Declared(_) if self.declares(definition) => None,
            Target::WellKnown(_) if name.ends_with('/') => {
                let outermost = definition.local_name.split('.').next().unwrap_or_default();
                Some(format!("{name}{}.proto", well_known_file(outermost)))
            }
            _ => Some(name.to_string()),
        }
    }
}

/// The file of `google/protobuf` or `google/type` that declares a type.
fn well_known_file(name: &str) -> String {
    match name {
        "Struct" | "Value" | "ListValue" | "NullValue" => "struct",
        "Method" | "Mixin" => "api",
        "Field" | "Enum" | "EnumValue" | "Option" | "Syntax" => "type",
        "FieldMask" => "field_mask",
        "SourceContext" => "source_context",
        "TimeZone" => "datetime",
        "CalendarPeriod" => "calendar_period",
        "LocalizedText" => "localized_text",
        "PhoneNumber" => "phone_number",
        "PostalAddress" => "postal_address",
        wrapper if wrapper.ends_with("Value") => "wrappers",
        other => return other.to_lowercase(),
    }
    .to_owned()
}
