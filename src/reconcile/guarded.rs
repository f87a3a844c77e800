//! An object that may not decode, for example because the cluster has the CRDs of another release.
//!
//! Such an object is not reconciled, but it still binds others. So the fields that do decode are kept: they say which
//! registry it governs, and which ids it has recorded.

use std::borrow::Cow;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::ObjectMeta;
use kube::Resource;
use kube::core::DeserializeGuard;
use kube::core::error_boundary::InvalidObject;
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer};
use serde_json::{Value, json};

#[derive(Clone, Debug)]
pub struct Guarded<K>(pub Result<K, Undecodable<K>>);

#[derive(Clone, Debug)]
pub struct Undecodable<K> {
    pub error: String,
    pub metadata: ObjectMeta,
    /// The object without the fields that do not decode.
    rest: Option<Box<K>>,
}

impl<K> Guarded<K> {
    /// The object, or those of its fields that decode.
    pub fn known_part(&self) -> Option<&K> {
        match &self.0 {
            Ok(object) => Some(object),
            Err(undecodable) => undecodable.rest.as_deref(),
        }
    }

    pub fn map<T>(self, convert: impl FnOnce(K) -> T) -> Guarded<T> {
        Guarded(match self.0 {
            Ok(object) => Ok(convert(object)),
            Err(Undecodable { error, metadata, rest }) => {
                Err(Undecodable { error, metadata, rest: rest.map(|rest| Box::new(convert(*rest))) })
            }
        })
    }
}

/// Decodes an object without those fields of its spec and status that are invalid.
pub fn decodable_part<K: DeserializeOwned>(object: &Value) -> Option<K> {
    // `urls` is the only required field of our kinds.
    let empty = json!({"metadata": {}, "spec": {"urls": []}});
    let mut kept = empty.clone();
    for section in ["metadata", "spec", "status"] {
        for (name, value) in object[section].as_object().into_iter().flatten() {
            let mut alone = empty.clone();
            alone[section][name] = value.clone();
            if K::deserialize(alone).is_ok() {
                kept[section][name] = value.clone();
            }
        }
    }
    K::deserialize(kept).ok()
}

impl<'de, K: DeserializeOwned + Resource> Deserialize<'de> for Guarded<K> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let object = Value::deserialize(deserializer)?;
        if let Ok(decoded) = K::deserialize(&object) {
            return Ok(Guarded(Ok(decoded)));
        }
        let DeserializeGuard(result) = DeserializeGuard::deserialize(&object).map_err(D::Error::custom)?;
        let with_rest =
            |InvalidObject { error, metadata }| Undecodable { error, metadata, rest: decodable_part(&object) };
        Ok(Guarded(result.map_err(with_rest)))
    }
}

impl<K: Resource> Resource for Guarded<K> {
    type DynamicType = K::DynamicType;
    type Scope = K::Scope;

    fn kind(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::kind(dynamic)
    }

    fn group(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::group(dynamic)
    }

    fn version(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::version(dynamic)
    }

    fn plural(dynamic: &K::DynamicType) -> Cow<'_, str> {
        K::plural(dynamic)
    }

    fn meta(&self) -> &ObjectMeta {
        match &self.0 {
            Ok(object) => object.meta(),
            Err(undecodable) => &undecodable.metadata,
        }
    }

    fn meta_mut(&mut self) -> &mut ObjectMeta {
        match &mut self.0 {
            Ok(object) => object.meta_mut(),
            Err(undecodable) => &mut undecodable.metadata,
        }
    }
}
