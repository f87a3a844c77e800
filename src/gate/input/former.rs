//! Handles the environments that the base has and the working tree lacks.
//!
//! Either the change removes or renames such an environment, or the base gained it after the branch was created.

use std::collections::BTreeSet;

use super::environments::{EarlierRevision, EnvironmentSearch, Environments, FormerEnvironment};
use super::unrendered::{self, file_skipped};
use crate::repository::environments::discovery::FoundEnvironments;
use crate::repository::environments::earlier::{EarlierEnvironment, counterpart_of, is_removed, is_same_environment};
use crate::repository::error::CommandError;
use crate::repository::formats::document;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart::chart_of_template;
use crate::repository::renderers::definition::Environment;

impl EnvironmentSearch<'_> {
    /// Renders the environments that the change removes or renames. Warns of those that the base has gained since.
    pub(super) fn render_former(
        &self,
        found: &FoundEnvironments,
        tip: &EarlierRevision<'_>,
        fork: Option<&EarlierRevision<'_>>,
        result: &mut Environments,
    ) -> Result<(), CommandError> {
        self.require_valid_deployers(tip)?;
        let mut former = Vec::new();
        for environment in only_in_base(found, tip) {
            if fork.is_none_or(|fork| exists_in(environment, fork)) {
                former.push(environment);
                continue;
            }
            let message = format!(
                "environment {:?} is not checked, because only the base has it; merge the base into this branch",
                environment.name
            );
            result.warnings.push(file_skipped(&unrendered::defining_file(environment, tip.files), message));
        }

        let is_earlier_revision = true;
        let renderings = self.reader.render(&former, tip.files, is_earlier_revision);
        for (&environment, rendering) in former.iter().zip(renderings) {
            let is_removed = is_removed(environment, self.head, found);
            // An environment also disappears when the manifests that contain its deployer stop rendering.
            if is_removed
                && let Some(failure) = found.deployed.failures.iter().find(|failure| failure.leads_to(environment))
            {
                return Err(CommandError::Render { environment: environment.name.clone(), why: failure.why.clone() });
            }
            if let Some(change) = self.change {
                result.warnings.extend(unrendered::missing_directory(environment, change));
            }
            let successor = successor_of(environment, &former, found, tip);
            result.former.push(FormerEnvironment {
                environment: environment.clone(),
                successor,
                rendering,
                is_removed,
            });
        }
        Ok(())
    }

    /// Fails if the change makes a deployer's file invalid. Its environments would otherwise seem to be removed.
    fn require_valid_deployers(&self, tip: &EarlierRevision<'_>) -> Result<(), CommandError> {
        let Some(change) = self.change else { return Ok(()) };
        let deployers = tip.found.selected.iter().flat_map(|environment| &environment.deployer);
        let files: BTreeSet<_> =
            deployers.flat_map(|deployer| deployer.read_files.iter().chain([&deployer.file])).collect();
        for file in files.into_iter().filter(|file| change.changes.has(file)) {
            let parse = |files: &CachedTree<'_>| document::parse(&paths::display(file), &files.text(file));
            if chart_of_template(self.head.tree, file).is_none() && parse(tip.files).is_ok() {
                parse(self.head)?;
            }
        }
        Ok(())
    }
}

/// Lists the environments of the base that are the counterpart of none in `current`.
fn only_in_base<'a>(current: &FoundEnvironments, tip: &'a EarlierRevision<'_>) -> Vec<&'a Environment> {
    let mut counterparts = Vec::new();
    for environment in &current.selected {
        if let EarlierEnvironment::Exists(old) = counterpart_of(environment, tip.files, &tip.found) {
            counterparts.push(old);
        }
    }
    let still_exists = |old: &Environment| counterparts.iter().any(|counterpart| is_same_environment(counterpart, old));
    tip.found.selected.iter().filter(|old| !still_exists(old)).collect()
}

fn exists_in(environment: &Environment, revision: &EarlierRevision<'_>) -> bool {
    matches!(counterpart_of(environment, revision.files, &revision.found), EarlierEnvironment::Exists(_))
}

/// Returns the new name of a renamed environment: exactly one former and one new environment have its definition.
fn successor_of(
    old: &Environment,
    former: &[&Environment],
    current: &FoundEnvironments,
    tip: &EarlierRevision<'_>,
) -> Option<String> {
    let description = old.description();
    let candidates: Vec<_> = current
        .selected
        .iter()
        .filter(|environment| environment.description() == description)
        .filter(|environment| {
            matches!(counterpart_of(environment, tip.files, &tip.found), EarlierEnvironment::DidNotExist)
        })
        .collect();
    let [successor] = candidates[..] else { return None };

    let is_unique = former.iter().filter(|other| other.description() == description).count() == 1;
    if is_unique { Some(successor.name.clone()) } else { None }
}
