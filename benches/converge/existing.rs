//! The versions that the registry already holds, because an empty one answers faster than one that is in use.

use futures::{StreamExt, stream};
use serde_json::json;

use super::loops::{AT_ONCE, post};
use super::{Servers, delete_subjects, harness, run_name, subject};

const SUBJECTS: usize = 2000;
const VERSIONS_OF_EACH: usize = 5;
pub(crate) const VERSIONS: usize = SUBJECTS * VERSIONS_OF_EACH;

/// The name that the subjects begin with.
pub(crate) struct ExistingVersions(String);

impl ExistingVersions {
    pub(crate) async fn register(servers: &Servers) -> ExistingVersions {
        let (name, http) = (run_name("existing"), harness::http());
        let register_subject = async |number: usize| {
            for version in 0..VERSIONS_OF_EACH {
                let url = format!("{}/subjects/{}/versions", servers.url, subject(&name, number));
                post(&http, url, &json!({ "schema": text(number, version) }).to_string()).await;
            }
        };
        stream::iter(0..SUBJECTS).for_each_concurrent(AT_ONCE, register_subject).await;
        ExistingVersions(name)
    }

    pub(crate) async fn delete(self, servers: &Servers) {
        delete_subjects(servers, &self.0, SUBJECTS).await;
    }
}

/// About 1 KiB. Each version adds a field.
fn text(number: usize, version: usize) -> String {
    let field = |field| json!({ "name": format!("field_{field}"), "type": ["null", "string"], "default": null });
    let fields: Vec<_> = (0..15 + version).map(field).collect();
    json!({ "type": "record", "name": format!("Existing{number}"), "fields": fields }).to_string()
}
