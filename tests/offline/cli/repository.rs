//! Small repositories and schemas that the tests of several commands use.

use test_support::harness::workspace::{Workspace, manifest, record};

/// The fields of an Avro record, and an edit that no level but NONE accepts.
pub const GOOD: &str = "id:string";
pub const BROKEN: &str = "id:long";

pub const CHECK: &str = "check --against-git HEAD";
pub const VERBOSE: &str = "check --against-git HEAD --verbose";

/// A repository with one commit of these files.
pub fn committed(files: &[(&str, &str)]) -> Workspace {
    let it = Workspace::new();
    files.iter().for_each(|(name, text)| it.write(name, text));
    it.commit();
    it
}

pub fn avro(fields: &str) -> String {
    record("Order", fields)
}

pub fn resource(name: &str, fields: &str) -> String {
    manifest(name, "", &avro(fields))
}

pub fn json_schema(kind: &str) -> String {
    serde_json::json!({"type": "object", "properties": {"id": {"type": kind}}, "additionalProperties": false})
        .to_string()
}

/// A command line for `generate .` that accepts the paths of the files as their subjects.
pub fn generate_by_path(workspace: &Workspace) -> &'static str {
    workspace.write(".git/names.yaml", "subject: '{default}'");
    "generate . --config .git/names.yaml"
}
