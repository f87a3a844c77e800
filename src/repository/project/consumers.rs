//! The `consumers` of `registrar.yaml`: the schema files with which applications read subjects.

use std::collections::HashSet;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::names::resource_name;
use crate::api::{Enforcement, SchemaType, WhenUnsure};
use crate::repository::formats::validate::is_object_name;
use crate::repository::paths;

/// One application's schema for one subject.
#[derive(Clone, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ProjectConsumer {
    /// The schema file that the application compiles.
    pub file: PathBuf,
    /// The subject that it reads.
    pub subject: String,
    /// The name of the SchemaConsumer. Unset: derived from the subject.
    name: Option<String>,
    /// Its namespace. Unset: that of the project.
    pub namespace: Option<String>,
    /// For an Avro IDL file with several records, the full name of the one that is read.
    pub record: Option<String>,
    /// Reads the file as a schema of this type, whatever its name and content.
    pub schema_type: Option<SchemaType>,
    /// The directories that hold the files which it uses. Unset: the project's directory, nearest file first.
    #[serde(default, deserialize_with = "super::yaml::list")]
    pub import_paths: Vec<PathBuf>,
    /// Block (default) or Warn.
    pub enforcement: Option<Enforcement>,
    /// Warn (default) or Hold.
    pub when_unsure: Option<WhenUnsure>,
    /// How to reach the application's team.
    pub contact: Option<String>,
    /// The oldest version that is still in the application's data.
    pub oldest_version: Option<i32>,
    /// Copied into `spec.pods`, and validated there.
    #[cfg_attr(test, schemars(with = "Option<crate::api::ConsumerPods>"))]
    pub pods: Option<serde_json::Value>,
}

impl ProjectConsumer {
    pub fn name(&self) -> String {
        self.name.clone().unwrap_or_else(|| resource_name(&self.subject))
    }

    pub fn make_paths_absolute(&mut self, project_file: &Path) {
        for path in self.import_paths.iter_mut().chain([&mut self.file]) {
            *path = paths::normalize(&project_file.with_file_name(&*path));
        }
    }
}

/// The first entry whose name is invalid or taken. The names become file names. `namespace` is the project's.
pub fn validation_error(all: &[ProjectConsumer], namespace: Option<&String>) -> Option<String> {
    let mut taken = HashSet::new();
    for consumer in all {
        let (name, namespace) = (consumer.name(), consumer.namespace.as_ref().or(namespace));
        if let Some(invalid) = namespace.into_iter().chain([&name]).find(|name| !is_object_name(name)) {
            return Some(format!("{invalid:?} in consumers is not a valid name; use lower-case letters, digits and -"));
        }
        if !taken.insert((namespace, name.clone())) {
            return Some(format!("two consumers are named {name:?}; give each a name, or a namespace, of its own"));
        }
    }
    None
}
