//! Finds a file that may have rules for a Schema, and that could not be read.
//!
//! For example, `check app` also reads `platform/` for levels. A syntax error there must not make a level disappear, but
//! it must not stop the changes of other subjects either.

use std::collections::HashSet;

use crate::gate::facts::validation::newer_fields;
use crate::matching::has_word;
use crate::reconcile::interface::UnreadableFile;
use crate::repository::formats::validate::Validator;
use crate::repository::past::levels::config_resources;
use crate::repository::past::revision::PlacedSchema;
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::{ResourceId, Role};

/// Only a file with one of these words can declare a level or a consumer.
const RULE_WORDS: [&str; 3] = ["SubjectConfig", "SchemaConsumer", "consumers"];

/// Returns the error of such a file. The `settled` resources need no validation.
pub fn error_in_rules(
    placed: &PlacedSchema,
    unreadable: &[UnreadableFile],
    settled: &HashSet<ResourceId>,
    validator: &mut Validator,
) -> Option<String> {
    let has_rules =
        |file: &&UnreadableFile| file.may_mention(&placed.subject, &RULE_WORDS) || may_have_registry_of(file, placed);
    if let Some(file) = unreadable.iter().find(has_rules) {
        return Some(file.error.clone());
    }
    // A misspelt key drops a level, although the rest of its resource decodes.
    let sources = config_resources(placed).chain(placed.catalog.registries_of(&placed.resource));
    sources.filter(|source| !settled.contains(&source.id) && source.source.role != Role::Cluster).find_map(|source| {
        let error = validator.require_valid(&source.document).err()?;
        newer_fields(validator, source).is_none().then(|| error.to_string())
    })
}

/// Whether the file may declare the Schema's own registry resource, or a ClusterSchemaRegistry for the same registry.
/// Another namespace's SchemaRegistry does not count, so that one tenant cannot stop the others.
fn may_have_registry_of(file: &UnreadableFile, PlacedSchema { catalog, resource, .. }: &PlacedSchema) -> bool {
    let Some(text) = file.text.as_ref().filter(|text| text.contains("url")) else { return false };
    let Some(registry) = catalog.registry_of(resource) else {
        let Some(key) = resource.registry_key().filter(|_| !resource.is_outside_project()) else { return false };
        let kind = Kind::of_registry(&key);
        let namespace = resource.document.text("/metadata/namespace");
        let is_elsewhere = !key.is_cluster_scoped()
            && text.contains("namespace")
            && !namespace.is_empty()
            && !has_word(text, namespace);
        return has_word(text, kind.as_str()) && has_word(text, &key.name) && !is_elsewhere;
    };
    let urls = registry.spec.urls.iter().map(|url| url.trim_end_matches('/'));
    text.contains("ClusterSchemaRegistry")
        && urls.chain(registry.spec.identity.as_deref()).any(|name| has_word(text, name))
}
