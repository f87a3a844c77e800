//! How releases before 8.0 differ from 8.3.1, as recorded from 7.6.1.

use serde_json::{Value, json};

use crate::fake::http::{Answer, Request};
use crate::fake::store::Store;

/// The first release that answers as 8.3.1 does.
pub const CURRENT: [u32; 3] = [8, 0, 0];

/// Removes the parts of a request that it ignores: the paging of subjects and versions, and `version: -1`.
pub fn read_request(store: &Store, request: &mut Request) {
    if request.path.first().is_some_and(|first| first == "subjects") {
        request.query.retain(|(key, _)| key != "offset" && key != "limit");
    }
    if let Some(mut body) = request.json().filter(|body| body["version"] == -1 && store.deployment.is_before([7, 6, 4]))
    {
        body["version"].take();
        request.body = body.to_string().into_bytes();
    }
}

pub fn answer(request: &Request, answer: Answer) -> Answer {
    let mut body = answer.value();
    match (request.parts(), answer.status) {
        (("POST", path), 200)
            if matches!(path[..], ["subjects", _, "versions"]) && !has_merged_metadata(request, &body) =>
        {
            body = json!({"id": body["id"]});
        }
        (("PUT", path), 200) if path[0] == "config" => {
            // It repeats only the settings of the request.
            let sent = request.json().unwrap_or_default();
            let is_sent = |name: &String, _: &mut Value| !sent[name].is_null() && sent[name] != "";
            body.as_object_mut().into_iter().for_each(|settings| settings.retain(is_sent));
        }
        (_, 409) if body["error_code"] == 40901 => body["error_code"] = json!(409),
        (_, 200) => match &mut body {
            Value::Array(items) => items.iter_mut().for_each(remove_newer_fields),
            version => remove_newer_fields(version),
        },
        _ => return answer,
    }
    Answer::json(answer.status, body)
}

/// Only then does a registration return more than the id. An import merges nothing.
fn has_merged_metadata(request: &Request, registered: &Value) -> bool {
    registered["metadata"].is_object() && request.json().is_some_and(|sent| sent["id"].is_null())
}

fn remove_newer_fields(version: &mut Value) {
    if let Some(fields) = version.as_object_mut().filter(|fields| fields.contains_key("schema")) {
        fields.retain(|name, value| match name.as_str() {
            "guid" | "ts" | "deleted" => false,
            "schemaType" => value != "AVRO",
            _ => true,
        });
    }
}
