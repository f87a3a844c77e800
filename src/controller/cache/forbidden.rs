//! Keeps one watched namespace from stopping the others. Deleting a namespace also deletes the operator's Role there.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::sync::Mutex;

use kube::api::ListParams;
use kube::core::NamespaceResourceScope;
use kube::{Api, Client, Resource};
use serde::de::DeserializeOwned;

use super::unlisted::ListKey;
use crate::api::{Schema, SchemaConsumer, SchemaRegistry, SubjectConfig};
use crate::sync::lock;

/// The watched namespaces in which no kind can be listed. They count as empty.
#[derive(Debug)]
pub struct Forbidden {
    /// The number of watched namespaces.
    watched: usize,
    /// The lists that the API server denies.
    lists: Mutex<BTreeSet<ListKey>>,
}

impl Forbidden {
    pub fn among(watched: usize) -> Forbidden {
        Forbidden { watched, lists: Mutex::default() }
    }

    /// Whether the operator has other namespaces to serve.
    pub fn has_others(&self) -> bool {
        self.watched > 1
    }

    /// Returns whether the list is new here.
    pub fn insert(&self, list: &ListKey) -> bool {
        lock(&self.lists).insert(list.clone())
    }

    /// Returns whether the list was here.
    pub fn remove(&self, list: &ListKey) -> bool {
        lock(&self.lists).remove(list)
    }

    pub fn namespaces(&self) -> BTreeSet<String> {
        lock(&self.lists).iter().filter_map(|list| list.namespace.clone()).collect()
    }

    pub fn contains(&self, namespace: &str) -> bool {
        lock(&self.lists).iter().any(|list| list.namespace.as_deref() == Some(namespace))
    }

    /// Whether none of the watched namespaces can be listed.
    pub fn is_everything(&self) -> bool {
        self.watched > 0 && self.namespaces().len() == self.watched
    }
}

/// Whether the Role of a namespace is gone. One that only lacks a kind shows that the namespace is still in use.
pub async fn denies_every_kind(client: &Client, namespace: &str) -> bool {
    denies::<SchemaRegistry>(client, namespace).await
        && denies::<SubjectConfig>(client, namespace).await
        && denies::<Schema>(client, namespace).await
        && denies::<SchemaConsumer>(client, namespace).await
}

async fn denies<K>(client: &Client, namespace: &str) -> bool
where
    K: Resource<DynamicType = (), Scope = NamespaceResourceScope> + Clone + Debug + DeserializeOwned,
{
    let listed = Api::<K>::namespaced(client.clone(), namespace).list_metadata(&ListParams::default().limit(1)).await;
    matches!(listed, Err(kube::Error::Api(status)) if status.code == 403)
}
