//! The pull-request gate on repositories as teams keep them. It needs git, but no server.

// Setup failures fail the test.
#![allow(clippy::panic)]

#[path = "../harness/mod.rs"]
mod harness;

mod bases;
mod consumers;
mod files;
mod formats;
mod hidden_break;
mod init;
mod json_references;
mod output;
mod projects;
mod usage;

use harness::workspace::{Workspace, manifest, record};

/// The fields of an Avro record, and an edit that no level but NONE accepts.
const GOOD: &str = "id:string";
const BROKEN: &str = "id:long";

const CHECK: &str = "check --against-git HEAD";

/// A repository with one commit of these files.
fn committed(files: &[(&str, &str)]) -> Workspace {
    let it = Workspace::new();
    files.iter().for_each(|(name, text)| it.write(name, text));
    it.commit();
    it
}

fn avro(fields: &str) -> String {
    record("Order", fields)
}

fn resource(name: &str, fields: &str) -> String {
    manifest(name, "", &avro(fields))
}

fn json_schema(kind: &str) -> String {
    serde_json::json!({"type": "object", "properties": {"id": {"type": kind}}, "additionalProperties": false})
        .to_string()
}
