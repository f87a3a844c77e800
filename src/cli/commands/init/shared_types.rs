//! Asks the list of subjects, as later commands will, which files of a new project need no rule.

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;

use super::survey::relative_path_text;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::project::{AvroTypes, FILE_NAME, Project};
use crate::repository::resources::resource::Usage;
use crate::repository::scope::InputScope;
use crate::repository::tree::disk::Disk;

/// The usage of each schema, by its path below the project. A record of an IDL file is `PATH#RECORD`.
#[derive(Default)]
pub struct Usages(BTreeMap<String, Usage>);

impl Usages {
    /// `draft` is a registrar.yaml in `top` that has only the rules for the subjects that are known already.
    pub fn find(draft: &str, inlines_avro_types: bool, top: &Path) -> Result<Usages, CommandError> {
        // A subject from a build file may make the text invalid. The user can correct that once it is written.
        let Ok(mut project) = Project::parse(&top.join(FILE_NAME), draft) else { return Ok(Usages::default()) };
        project.avro_types = Some(if inlines_avro_types { AvroTypes::Inline } else { AvroTypes::References });
        let scope = InputScope { paths: project.include.clone(), ..InputScope::default() };
        let inventory = Inventory::of_plain_files(Disk::WHOLE, &scope, Rc::new(project))?;

        let mut usages = BTreeMap::new();
        for source in inventory.resources.iter().map(|resource| &resource.source) {
            let Some(plain) = &source.plain else { continue };
            let record = plain.part.as_ref().map(|record| format!("#{record}")).unwrap_or_default();
            let usage = if source.is_only_inlined() { Usage::Part } else { source.usage };
            usages.insert(relative_path_text(&plain.path, top) + &record, usage);
        }
        Ok(Usages(usages))
    }

    pub fn of(&self, name: &str) -> Usage {
        self.0.get(name).copied().unwrap_or(Usage::Subject)
    }
}
