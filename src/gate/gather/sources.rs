//! Where a command gets its facts from.

use crate::gate::compare::engine::Assumptions;
use crate::gate::facts::unit::Facts;
use crate::gate::input::options::Options;
use crate::gate::input::read::CheckInput;
use crate::gate::remote::{Connect, RegistryConnection};
use crate::repository::error::CommandError;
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
        let levels = self.input.other_rules.repository_levels(head).into();
        Ok(RegistryConnection { levels, ..self.connect.open().await? })
    }

    pub(super) fn assumptions(&self) -> Assumptions {
        Assumptions { level: self.options.level, profile: self.options.profile, may_be_registered: false }
    }
}
