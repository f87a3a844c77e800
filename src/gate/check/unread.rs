//! Withholds the verdict on a change if a file that may bind it could not be read.
//!
//! For example, `check app` also reads `platform/` for levels. A syntax error there must not make a level disappear, but
//! it must not stop the changes of other subjects either.

use std::path::Path;

use crate::gate::report::Action;
use crate::gate::verdict::preflight::CheckedResources;
use crate::repository::codes;
use crate::repository::inventory::{FileState, Inventory};
use crate::repository::past::revision::Revision;
use crate::repository::resources::resource::Object;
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

/// The unreadable manifests and project files of an inventory, and its invalid SubjectConfigs and consumers.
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
    for resource in inventory.resources.iter().filter(|resource| RULE_WORDS.contains(&&*resource.kind)) {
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
    fn may_bind(&self, subject: &str, registry_urls: &[String]) -> bool {
        let without_context = subject.rsplit(':').next().unwrap_or(subject);
        let has_rule = RULE_WORDS.iter().any(|word| self.text.contains(word)) && has_word(&self.text, without_context);
        let has_registry =
            self.text.contains("SchemaRegistry") && registry_urls.iter().any(|url| has_word(&self.text, url));
        has_rule || has_registry
    }
}

/// Whether a text has a name, and not only a longer one that contains it.
fn has_word(text: &str, name: &str) -> bool {
    let continues_name = |character: char| character.is_alphanumeric() || "-_.".contains(character);
    text.match_indices(name).any(|(start, _)| {
        !text[..start].ends_with(continues_name) && !text[start + name.len()..].starts_with(continues_name)
    })
}

/// Marks each change as not checked that has passed, but that one of the files may bind.
pub fn withhold_verdicts(unread: &[UnreadFile], head: &Revision, checked: &mut CheckedResources) {
    for (resource, entry) in checked.iter_mut().filter(|(_, entry)| entry.action == Action::Update) {
        let Some(subject) = &entry.subject else { continue };
        let Some(placed) = head.schemas_of_subject(subject).find(|placed| placed.resource.id == resource.id) else {
            continue;
        };
        let urls = placed.catalog.registry_of(resource).map_or(&[][..], |registry| &registry.spec.urls);
        let Some(file) = unread.iter().find(|file| file.may_bind(subject, urls)) else { continue };

        let message = format!("a file that may have rules for this subject cannot be read; correct {}", file.error);
        entry.reject(codes::NOT_CHECKED, message, resource.document.locate_field("/spec/subject"));
        entry.action = Action::Unknown;
        entry.summary = "not checked".to_owned();
    }
}
