//! A Schema as it is cached. Its text is compressed, because it would be the largest use of memory.

use std::borrow::Cow;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Resource;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec;

use crate::api::Schema;

/// Dereferences to the Schema without `spec.schema`, which [`CachedSchema::text`] returns.
#[derive(Clone, Debug, serde::Deserialize)]
#[serde(from = "Schema")]
pub struct CachedSchema {
    rest: Schema,
    compressed: Box<[u8]>,
}

impl From<Schema> for CachedSchema {
    fn from(mut rest: Schema) -> Self {
        let compressed = compress_to_vec(std::mem::take(&mut rest.spec.schema).as_bytes(), 3)[..].into();
        CachedSchema { rest, compressed }
    }
}

impl CachedSchema {
    pub fn text(&self) -> String {
        // The bytes were compressed from a string, so this cannot fail.
        decompress_to_vec(&self.compressed).ok().and_then(|bytes| String::from_utf8(bytes).ok()).unwrap_or_default()
    }

    pub fn unpack(&self) -> Schema {
        let mut schema = self.rest.clone();
        schema.spec.schema = self.text();
        schema
    }
}

impl std::ops::Deref for CachedSchema {
    type Target = Schema;

    fn deref(&self) -> &Schema {
        &self.rest
    }
}

impl Resource for CachedSchema {
    type DynamicType = ();
    type Scope = kube::core::NamespaceResourceScope;

    fn kind(_: &()) -> Cow<'_, str> {
        Schema::kind(&())
    }

    fn group(_: &()) -> Cow<'_, str> {
        Schema::group(&())
    }

    fn version(_: &()) -> Cow<'_, str> {
        Schema::version(&())
    }

    fn plural(_: &()) -> Cow<'_, str> {
        Schema::plural(&())
    }

    fn meta(&self) -> &ObjectMeta {
        &self.rest.metadata
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        &mut self.rest.metadata
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_text_round_trips_in_less_than_a_kilobyte() {
        for text in ["", "\"int\"", "\0AwA=", &"ü\n".repeat(2000)] {
            let schema = Schema::new("a", serde_json::from_value(serde_json::json!({"schema": text})).unwrap());
            let cached = CachedSchema::from(schema);
            assert!(cached.compressed.len() < 1024 && cached.spec.schema.is_empty());
            assert_eq!(cached.unpack().spec.schema, text);
        }
    }
}
