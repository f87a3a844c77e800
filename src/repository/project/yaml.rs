//! Reads the text of registrar.yaml into a type.

use serde::de::DeserializeOwned;
use serde_saphyr::Error;

use crate::repository::formats::document::invalid_yaml;
use crate::repository::formats::validate::with_suggested_value;

/// The error names the key and its position.
pub fn read<T: DeserializeOwned>(text: &str) -> Result<T, String> {
    // Otherwise a subject such as `no` or `on` would become a boolean in a policy.
    let options = serde_saphyr::options! { strict_booleans: true, with_snippet: false };
    let mut track = serde_path_to_error::Track::new();
    let result = serde_saphyr::with_deserializer_from_str_with_options(text, options, |yaml| {
        T::deserialize(serde_path_to_error::Deserializer::new(yaml, &mut track))
    });
    result.map_err(|error| match error {
        Error::Budget { .. } => invalid_yaml(&error),
        _ => with_suggested_value(&format!("{}: {error}", track.path())),
    })
}
