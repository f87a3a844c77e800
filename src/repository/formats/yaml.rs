//! Reads a file of settings, such as registrar.yaml, into a type.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use serde_saphyr::{Error, UserMessageFormatter};

use super::validate::not_one_of;
use super::yaml_parser::{self, invalid_yaml};

/// The error names the key and its position.
pub fn read<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    let mut options = yaml_parser::options();
    // Otherwise a subject such as `no` or `on` would become a boolean in a policy.
    options.strict_booleans = true;
    // Templates often quote a number or a boolean.
    options.coerce_quoted_scalars = true;
    options.with_snippet = false;
    let mut track = serde_path_to_error::Track::new();
    let result = serde_saphyr::with_deserializer_from_str_with_options(text, options, |yaml| {
        T::deserialize(serde_path_to_error::Deserializer::new(yaml, &mut track))
    });
    result.map_err(|error| describe(&error, &track.path().to_string()))
}

fn describe(error: &Error, key: &str) -> String {
    let position = error.location().map(|at| format!(" at line {} column {}", at.line(), at.column()));
    let position = position.unwrap_or_default();
    match error {
        Error::Budget { .. } => invalid_yaml(error),
        Error::SerdeUnknownVariant { variant, expected, .. } => {
            format!("{key}{position}: {}", not_one_of(&variant.as_str().into(), expected))
        }
        Error::SerdeUnknownField { field, expected, .. } => {
            let parent =
                key.strip_suffix(field).and_then(|key| key.strip_suffix('.')).map(|parent| format!("{parent}: "));
            let (parent, expected) = (parent.unwrap_or_default(), expected.join("`, `"));
            format!("{parent}unknown field `{field}`, expected one of `{expected}`{position}")
        }
        // A reader of our own has named the key already.
        Error::Message { msg, .. } if msg.starts_with(key) => msg.clone(),
        Error::Unexpected { expected: "sequence start", .. } => {
            format!("{key}{position}: must be a list; put its entries in [ ]")
        }
        // The key is "." for the whole file, and "?" if it is unknown.
        _ if matches!(key, "." | "?") => error.render_with_formatter(&UserMessageFormatter),
        _ => format!("{key}: {}", error.render_with_formatter(&UserMessageFormatter)),
    }
}

/// Reads a list. A key without a value is an empty one, as when all of its entries are commented out.
pub fn list<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<Vec<T>, D::Error> {
    Ok(Option::deserialize(deserializer)?.unwrap_or_default())
}
