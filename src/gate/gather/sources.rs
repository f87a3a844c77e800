//! Where a command gets its facts from.

use crate::gate::compare::engine::{Assumptions, Occasion};
use crate::gate::facts::unit::{Command, Facts};
use crate::gate::input::options::Options;
use crate::gate::input::read::CheckInput;
use crate::gate::remote::{Connect, RegistryConnection};
use crate::repository::error::CommandError;
use crate::repository::past::levels::none_access;
use crate::repository::past::revision::Revision;
use crate::repository::tree::Tree;

pub struct Sources<'a> {
    pub options: &'a Options,
    pub connect: &'a dyn Connect,
    pub disk: &'a dyn Tree,
    pub input: &'a CheckInput,
}

impl<'a> Sources<'a> {
    /// The facts that the flags and the input give, before any resource of `head` is examined.
    pub fn facts_about(&self, head: &'a Revision) -> Facts<'a> {
        let mut facts = Facts::new(head, self.assumptions());
        facts.command = self.options.command;
        facts.is_live = self.options.asks_a_registry();
        facts.fail_on = self.options.fail_on(&self.input.projects);
        facts.surroundings.unreadable = &self.input.other_rules.unreadable;
        facts.surroundings.flux_kustomizations = &self.input.flux_kustomizations;
        facts.surroundings.has_cluster = self.options.cluster.is_some();
        facts
    }

    pub async fn connect_for(&self, head: &Revision) -> Result<RegistryConnection, CommandError> {
        let mut levels = self.input.other_rules.repository_levels(head);
        for placed in &head.schemas {
            let global = head.inventory.project_of(&placed.resource).global_compatibility;
            levels.globals.extend(placed.resource.registry_key().zip(global));
            let access = none_access(placed);
            if access.is_denied {
                levels.none_access.insert(placed.subject.clone(), access);
            }
        }
        Ok(RegistryConnection { levels: levels.into(), ..self.connect.open().await? })
    }

    pub(super) fn assumptions(&self) -> Assumptions {
        let Options { level, profile, command, .. } = *self.options;
        let occasion = if command == Command::Check { Occasion::Review } else { Occasion::Deployment };
        Assumptions { level, profile, may_be_registered: false, occasion }
    }
}
