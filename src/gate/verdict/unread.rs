//! Withholds the verdict on a change if a file that may have rules for it could not be read.
//!
//! For example, `check app` also reads `platform/` for levels. A syntax error there must not make a level disappear, but
//! it must not stop the changes of other subjects either.

use std::collections::HashSet;

use super::change::Action;
use super::preflight::{CheckedResources, newer_fields};
use crate::codes;
use crate::matching::has_word;
use crate::reconcile::other_levels::UnreadableFile;
use crate::repository::formats::validate::Validator;
use crate::repository::past::levels::config_resources;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::resource::Role;

/// Only a file with one of these words can declare a level or a consumer.
const RULE_WORDS: [&str; 3] = ["SubjectConfig", "SchemaConsumer", "consumers"];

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

/// Marks each change as not checked that has passed, but that one of the files may have rules for.
pub fn withhold_verdicts(unread: &[UnreadableFile], head: &Revision, checked: &mut CheckedResources) {
    let mut validator = Validator::new();
    // These are known to be valid, or fail the check themselves.
    let mut settled = HashSet::new();
    for (resource, entry) in checked.iter().filter(|(resource, _)| resource.is_reported()) {
        if entry.findings.iter().all(|finding| finding.code != codes::ALREADY_INVALID) {
            settled.insert(resource.id);
        }
    }
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Update) {
        let Some(subject) = &entry.subject else { continue };
        let Some(placed) = head.schemas_of_subject(subject).find(|placed| placed.resource.id == resource.id) else {
            continue;
        };
        let has_rules =
            |file: &&UnreadableFile| file.may_mention(subject, &RULE_WORDS) || may_have_registry_of(file, placed);
        // A misspelt key drops a level, although the rest of its resource decodes.
        let mut sources = config_resources(placed)
            .chain(placed.catalog.registries_of(resource))
            .filter(|source| !settled.contains(&source.id) && source.source.role != Role::Cluster);
        let of_resource = || {
            sources.find_map(|source| {
                let error = validator.require_valid(&source.document).err()?;
                newer_fields(&mut validator, source).is_none().then(|| error.to_string())
            })
        };
        let Some(error) = unread.iter().find(has_rules).map(|file| file.error.clone()).or_else(of_resource) else {
            continue;
        };

        let message = format!("a file that may have rules for this subject cannot be read; correct {error}");
        entry.reject(codes::NOT_CHECKED, message, resource.document.locate_field("/spec/subject"));
        entry.action = Action::Unknown;
        entry.summary = "not checked".to_owned();
    }
}
