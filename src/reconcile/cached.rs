//! Resources as they are cached. Their schema text is compressed, because it would be the largest use of memory.

use std::borrow::Cow;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Resource;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::decompress_to_vec;

use crate::api::{Schema, SchemaConsumer};

const COMPRESSION_LEVEL: u8 = 3;

/// A text that is kept for every object.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Compressed(Box<[u8]>);

impl Compressed {
    pub(super) fn new(text: &str) -> Self {
        Compressed(Box::from(compress_to_vec(text.as_bytes(), COMPRESSION_LEVEL).as_slice()))
    }

    pub(super) fn text(&self) -> String {
        // The bytes were compressed from a string, so this cannot fail.
        decompress_to_vec(&self.0).ok().and_then(|bytes| String::from_utf8(bytes).ok()).unwrap_or_default()
    }
}

pub type CachedSchema = Cached<Schema>;
pub type CachedConsumer = Cached<SchemaConsumer>;

/// A resource with a `spec.schema`.
pub trait HasText: Resource<DynamicType = ()> + Clone {
    fn text_mut(&mut self) -> &mut String;
}

impl HasText for Schema {
    fn text_mut(&mut self) -> &mut String {
        &mut self.spec.schema
    }
}

impl HasText for SchemaConsumer {
    fn text_mut(&mut self) -> &mut String {
        &mut self.spec.schema
    }
}

/// Dereferences to the resource without `spec.schema`, which [`Cached::text`] returns.
#[derive(Clone, Debug, serde::Deserialize)]
#[serde(from = "K")]
pub struct Cached<K: HasText> {
    resource: K,
    compressed: Compressed,
}

impl<K: HasText> From<K> for Cached<K> {
    fn from(mut resource: K) -> Self {
        let compressed = Compressed::new(&std::mem::take(resource.text_mut()));
        Cached { resource, compressed }
    }
}

impl<K: HasText> Cached<K> {
    pub fn text(&self) -> String {
        self.compressed.text()
    }

    /// Returns a copy of the resource with its `spec.schema`.
    pub fn unpack(&self) -> K {
        let mut whole = self.resource.clone();
        *whole.text_mut() = self.text();
        whole
    }
}

impl<K: HasText> std::ops::Deref for Cached<K> {
    type Target = K;

    fn deref(&self) -> &K {
        &self.resource
    }
}

impl<K: HasText> Resource for Cached<K> {
    type DynamicType = ();
    type Scope = kube::core::NamespaceResourceScope;

    fn kind(_: &()) -> Cow<'_, str> {
        K::kind(&())
    }

    fn group(_: &()) -> Cow<'_, str> {
        K::group(&())
    }

    fn version(_: &()) -> Cow<'_, str> {
        K::version(&())
    }

    fn plural(_: &()) -> Cow<'_, str> {
        K::plural(&())
    }

    fn meta(&self) -> &ObjectMeta {
        self.resource.meta()
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        self.resource.meta_mut()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cached_schema_text_is_compressed_and_round_trips() {
        for text in ["", "\"int\"", "\0AwA=", &"ü\n".repeat(2000)] {
            let schema = Schema::new("a", serde_json::from_value(serde_json::json!({"schema": text})).unwrap());
            let cached = CachedSchema::from(schema);
            assert!(cached.compressed.0.len() < 1024 && cached.spec.schema.is_empty());
            assert_eq!(cached.unpack().spec.schema, text);
        }
    }
}
