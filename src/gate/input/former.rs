//! Handles the environments that the change removes or renames.

use std::collections::BTreeSet;

use super::environments::{EarlierRevision, EnvironmentSearch, Environments, FormerEnvironment};
use super::unrendered;
use crate::repository::environments::discovery::FoundEnvironments;
use crate::repository::environments::earlier::{EarlierEnvironment, counterpart_of, is_removed, is_same_environment};
use crate::repository::error::CommandError;
use crate::repository::formats::document;
use crate::repository::paths;
use crate::repository::renderers::cached_tree::CachedTree;
use crate::repository::renderers::chart::chart_of_template;
use crate::repository::renderers::definition::Environment;

impl EnvironmentSearch<'_> {
    /// Renders the environments that the change removes or renames.
    pub(super) fn render_former(
        &self,
        found: &FoundEnvironments,
        tip: &EarlierRevision<'_>,
        result: &mut Environments,
    ) -> Result<(), CommandError> {
        self.require_valid_deployers(tip)?;
        let former = only_in_base(found, tip);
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
                result.unchecked_parts.extend(unrendered::missing_directory(environment, change));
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
