//! A recording of the behaviour suite: one JSON line for each request and its response, in the registry's order.

use std::collections::HashMap;
use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Request;

/// Method, path, request body, status and response body.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Exchange(pub String, pub String, pub Value, pub u16, pub Value);

/// The method of a line that is no request. Its path is the user of the requests that follow.
pub const LOGIN: &str = "LOGIN";

#[derive(Default)]
pub struct Recording {
    exchanges: Vec<Exchange>,
    user: String,
    /// The last response to each read.
    responses: HashMap<String, (u16, Value)>,
}

impl Recording {
    /// Sets the user of the next exchanges.
    pub fn log_in(&mut self, user: &str) {
        if self.user != user {
            self.user = user.to_owned();
            self.responses.clear();
            self.exchanges.push(Exchange(LOGIN.to_owned(), user.to_owned(), Value::Null, 0, Value::Null));
        }
    }

    /// Adds an exchange, unless it repeats a read that had the same response last time.
    pub fn add(&mut self, method: &str, path: &str, body: &[u8], status: u16, response: &[u8]) {
        let (body, response) = (serde_json::from_slice::<Value>(body).unwrap_or_default(), essence(status, response));
        let is_repeated = !Request::new(method, path, Vec::new()).is_write()
            && self.responses.insert(format!("{method} {path} {body}"), (status, response.clone()))
                == Some((status, response.clone()));
        if !is_repeated {
            self.exchanges.push(Exchange(method.to_owned(), path.to_owned(), body, status, response));
        }
    }
}

impl fmt::Display for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.exchanges.iter().try_for_each(|exchange| writeln!(f, "{}", json!(exchange)))
    }
}

/// A response without prose, and without the values that differ between installations or runs.
pub fn essence(status: u16, response: &[u8]) -> Value {
    const VARYING: [&str; 7] = ["ts", "createTs", "guid", "messages", "commitId", "clusters", "status"];
    fn strip(value: &mut Value) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(strip),
            Value::Object(fields) => {
                fields.retain(|name, _| !VARYING.contains(&name.as_str()));
                fields.values_mut().for_each(strip);
            }
            _ => {}
        }
    }
    let mut value: Value = serde_json::from_slice(response).unwrap_or_default();
    strip(&mut value);
    if status < 400 { value } else { value.get("error_code").cloned().unwrap_or_default() }
}
