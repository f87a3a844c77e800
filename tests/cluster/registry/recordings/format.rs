//! The file format of the recordings.

use std::path::PathBuf;

use serde::Deserialize;
use serde_json::Value;
use test_support::fake::{Flavour, Request};

#[derive(Deserialize)]
pub struct File {
    pub scenarios: Vec<Scenario>,
}

/// Requests to an empty registry, one after the other, each with its answer.
#[derive(Deserialize)]
pub struct Scenario {
    pub name: String,
    /// Whether it was recorded on its own server, so that ids start at 1.
    #[serde(default)]
    pub isolated: bool,
    pub steps: Vec<Step>,
}

#[derive(Deserialize)]
pub struct Step {
    pub request: Asked,
    /// The response, if the two recorded releases of Confluent agree.
    both: Option<Answered>,
    #[serde(rename = "8.3.1")]
    confluent: Option<Answered>,
    #[serde(rename = "karapace-6.2.0")]
    karapace: Option<Answered>,
    /// Whether the order of the returned list is unspecified.
    #[serde(default)]
    pub unordered: bool,
    /// Whether the response differs from run to run.
    #[serde(default)]
    pub unstable: bool,
    /// The repeat count. Only the last response is recorded.
    pub times: Option<usize>,
}

#[derive(Deserialize)]
pub struct Asked {
    pub method: String,
    /// The percent-encoded path.
    pub path: String,
    pub body: Option<Value>,
    #[serde(rename = "rawBody")]
    pub raw_body: Option<String>,
    /// Replaces the default headers.
    pub headers: Option<Value>,
}

#[derive(Clone, Deserialize)]
pub struct Answered {
    pub status: u16,
    #[serde(rename = "contentType")]
    pub content_type: Option<String>,
    pub allow: Option<Value>,
    /// A JSON body.
    pub body: Option<Value>,
    /// A non-JSON body.
    pub text: Option<String>,
}

impl Scenario {
    /// Whether it registers a schema with references, or tries to.
    pub fn has_references(&self) -> bool {
        let registers = self.steps.iter().filter(|step| step.is_write());
        registers.flat_map(|step| &step.request.body).any(|body| body["references"][0].is_object())
    }
}

impl Step {
    /// Whether the request modifies the registry.
    pub fn is_write(&self) -> bool {
        Request::new(&self.request.method, &self.request.path, Vec::new()).is_write()
    }

    pub fn answered(&self) -> &Answered {
        let answered = self.both.as_ref().or(self.confluent.as_ref()).or(self.karapace.as_ref());
        answered.expect("every step has an answer")
    }

    /// Replaces the recorded response.
    pub fn alter(&mut self, answered: Answered) {
        self.both = Some(answered);
    }

    /// The text and the type of the schema that the request carries.
    pub fn schema(&self) -> Option<(String, &str)> {
        let body = self.request.body.as_ref()?;
        Some((repeated(body["schema"].as_str()?), body["schemaType"].as_str().unwrap_or("AVRO")))
    }
}

/// Loads a flavour's recordings from `CONFORMANCE_VECTORS`, or else the bundled subset. The flag is true for the full
/// set.
pub fn load(flavour: Flavour) -> (Vec<Scenario>, bool) {
    let name = match flavour {
        Flavour::Karapace => "karapace-recordings.json",
        _ => "confluent-recordings.json",
    };
    let all = std::env::var_os("CONFORMANCE_VECTORS").map(PathBuf::from);
    let slice = || PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("tests/support/fake/recordings");
    let path = all.clone().unwrap_or_else(slice).join(name);
    let text = std::fs::read_to_string(&path).expect("the recordings are there");
    let file: File = serde_json::from_str(&text).expect("recordings in their form");
    (file.scenarios, all.is_some())
}

/// `<repeat:3:ab:end>` is `ababab`.
pub fn repeated(text: &str) -> String {
    let Some((before, rest)) = text.split_once("<repeat:") else {
        return text.to_owned();
    };
    let (count, rest) = rest.split_once(':').expect("a count");
    let (piece, after) = rest.split_once(":end>").expect("an end");
    format!("{before}{}{}", piece.repeat(count.parse().expect("a number")), repeated(after))
}
