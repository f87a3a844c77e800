//! The environments that only the base has.

use super::environments::{Earlier, EnvironmentSearch, Environments, FormerEnvironment};
use super::unrendered::{self, file_skipped};
use crate::repository::environments::discovery::Found;
use crate::repository::environments::earlier::{Counterpart, counterpart_of, is_removed, is_same_environment};
use crate::repository::error::CommandError;
use crate::repository::renderers::definition::Environment;

impl EnvironmentSearch<'_> {
    /// Renders the environments that the change removes or renames. Warns of those that the base has gained since.
    pub(super) fn render_former(
        &self,
        found: &Found,
        tip: &Earlier<'_>,
        fork: Option<&Earlier<'_>>,
        all: &mut Environments,
    ) -> Result<(), CommandError> {
        let continued: Vec<_> = (found.selected.iter())
            .map(|current| counterpart_of(current, tip.files, &tip.found))
            .filter_map(|counterpart| if let Counterpart::Exists(old) = counterpart { Some(old) } else { None })
            .collect();
        let others =
            tip.found.selected.iter().filter(|old| !continued.iter().any(|known| is_same_environment(known, old)));
        let is_older_than_the_branch = |old: &&Environment| {
            fork.is_none_or(|fork| matches!(counterpart_of(old, fork.files, &fork.found), Counterpart::Exists(_)))
        };
        let (former, added): (Vec<_>, Vec<_>) = others.partition(is_older_than_the_branch);
        for environment in added {
            let message = format!(
                "environment {:?} is not checked, because only the base has it; merge the base into this branch",
                environment.name
            );
            all.warnings.push(file_skipped(&unrendered::defining_file(environment, tip.files), message));
        }
        for (environment, rendering) in former.iter().zip(self.reader.render(&former, tip.files, true)) {
            let is_removed = is_removed(environment, self.head, found);
            if let Some(failure) =
                found.deployed.failures.iter().find(|failure| is_removed && failure.leads_to(environment))
            {
                return Err(CommandError::Render { environment: environment.name.clone(), why: failure.why.clone() });
            }
            all.warnings.extend(self.change.and_then(|change| unrendered::missing_directory(environment, change)));
            let description = environment.description();
            let is_new = |current: &&Environment| {
                matches!(counterpart_of(current, tip.files, &tip.found), Counterpart::DidNotExist)
            };
            let successors: Vec<_> =
                found.selected.iter().filter(|current| current.description() == description).filter(is_new).collect();
            let is_unique =
                successors.len() == 1 && former.iter().filter(|other| other.description() == description).count() == 1;
            let successor = is_unique.then(|| successors[0].name.clone());
            all.former.push(FormerEnvironment {
                environment: (*environment).clone(),
                successor,
                rendering,
                is_removed,
            });
        }
        Ok(())
    }
}
