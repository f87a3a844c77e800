//! Withholds the verdict on a change if a file that may have rules for it could not be read.
//!
//! For example, `check app` also reads `platform/` for levels. A syntax error there must not make a level disappear, but
//! it must not stop the changes of other subjects either.

use std::path::Path;

use crate::gate::report::Action;
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::codes;
use crate::repository::formats::validate::Validator;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::levels::config_resources;
use crate::repository::past::revision::{PlacedSchema, Revision};
use crate::repository::resources::resource::{Object, Role};
use crate::repository::tree::Tree;

/// The largest file that is searched for a subject's name, in MiB.
const MAX_SIZE: u64 = 64;
/// Only a file with one of these words can declare a level or a consumer.
const RULE_WORDS: [&str; 3] = ["SubjectConfig", "SchemaConsumer", "consumers"];

/// A file or a resource that cannot be parsed.
pub struct UnreadFile {
    /// The error, which names the file.
    error: String,
    text: String,
}

/// The unreadable manifests and project files of an inventory, and its invalid resources other than Schemas.
pub fn unread_files(inventory: &Inventory, tree: &dyn Tree) -> Vec<UnreadFile> {
    let mut all = Vec::new();
    let mut add_file = |path: &Path, error: &String| {
        // No deployer can apply a file that is not even text.
        if let Some(Ok(text)) = tree.text(path, MAX_SIZE) {
            all.push(UnreadFile { error: error.clone(), text });
        }
    };
    for (path, file) in &inventory.files {
        if let FileState::Failed(error) | FileState::AlreadyFailed(error) = &file.state {
            add_file(path, error);
        }
    }
    for (path, error) in &inventory.projects.unreadable {
        add_file(path, error);
    }
    for resource in
        inventory.resources.iter().filter(|resource| resource.document.is_ours() && resource.kind != "Schema")
    {
        if let Object::Invalid(why) = &resource.object {
            let document = &resource.document;
            all.push(UnreadFile {
                error: format!("{}: {why}", document.file_name()),
                text: document.value.to_string(),
            });
        }
    }
    all
}

impl UnreadFile {
    fn may_have_rules_for(&self, schema: &PlacedSchema) -> bool {
        // Strip the context: ":.shop:orders" becomes "orders".
        let subject = schema.subject.rsplit(':').next().unwrap_or_default();
        let has_rule = RULE_WORDS.iter().any(|word| self.text.contains(word)) && has_word(&self.text, subject);
        has_rule || self.may_have_shared_registry_of(schema)
    }

    /// Whether the file may declare a ClusterSchemaRegistry for the Schema's registry, whose rules would apply too.
    /// A namespaced registry resource does not count, so that one tenant cannot stop the others.
    fn may_have_shared_registry_of(&self, PlacedSchema { catalog, resource, .. }: &PlacedSchema) -> bool {
        if !self.text.contains("ClusterSchemaRegistry") || !self.text.contains("url") {
            return false;
        }
        let Some(registry) = catalog.registry_of(resource) else {
            return resource
                .registry_key()
                .is_some_and(|key| key.is_cluster_scoped() && has_word(&self.text, &key.name));
        };
        let urls = registry.spec.urls.iter().map(|url| url.trim_end_matches('/'));
        urls.chain(registry.spec.identity.as_deref()).any(|name| has_word(&self.text, name))
    }
}

/// Whether a text has a name, and not only a longer one that contains it.
fn has_word(text: &str, name: &str) -> bool {
    let continues_name = |character: char| character.is_alphanumeric() || "-_.".contains(character);
    text.match_indices(name).any(|(start, _)| {
        !text[..start].ends_with(continues_name) && !text[start + name.len()..].starts_with(continues_name)
    })
}

/// Marks each change as not checked that has passed, but that one of the files may have rules for.
pub fn withhold_verdicts(unread: &[UnreadFile], head: &Revision, checked: &mut CheckedResources) {
    let mut validator = Validator::new();
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Update) {
        let Some(subject) = &entry.subject else { continue };
        let Some(placed) = head.schemas_of_subject(subject).find(|placed| placed.resource.id == resource.id) else {
            continue;
        };
        let of_file = unread.iter().find(|file| file.may_have_rules_for(placed)).map(|file| file.error.clone());
        let Some(error) = of_file.or_else(|| error_in_outside_config(placed, &mut validator)) else { continue };

        let message = format!("a file that may have rules for this subject cannot be read; correct {error}");
        entry.reject(codes::NOT_CHECKED, message, resource.document.locate_field("/spec/subject"));
        entry.action = Action::Unknown;
        entry.summary = "not checked".to_owned();
    }
}

/// Validates the Schema's SubjectConfigs that are outside the checked paths, and returns the first error.
///
/// A SubjectConfig outside the checked paths gets no report of its own, so a misspelt key would drop its level silently.
fn error_in_outside_config(placed: &PlacedSchema, validator: &mut Validator) -> Option<String> {
    let mut outside = config_resources(placed).filter(|config| config.source.role == Role::Context);
    outside.find_map(|config| validator.require_valid(&config.document).err()).map(|error| error.to_string())
}
