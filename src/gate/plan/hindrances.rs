//! Finds what keeps a pipeline from writing one resource, although the registry would accept it.

use std::collections::HashMap;

use super::deleted_texts;
use super::old_levels::{self, KeptBecause, KeptLevel};
use super::ownership::Ownership;
use super::permissions::Permissions;
use crate::gate::facts::pipeline::Hindrance;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::selection::Selection;
use crate::gate::history::earlier_runs::EarlierRuns;
use crate::gate::input::units::ReviewUnit;
use crate::reconcile::Connection;
use crate::reconcile::interface::{ExpectedAction, shell_quote};
use crate::repository::error::CommandError;

pub struct HindranceSearch<'a> {
    pub permissions: Permissions,
    pub unit: &'a ReviewUnit,
    pub selection: &'a Selection,
    pub earlier: &'a EarlierRuns<'a>,
    /// Whether the ref records an ancestor of HEAD.
    pub is_in_order: bool,
    /// The flags of the run that say which registry gets which subjects.
    pub lasting_flags: &'a [String],
}

impl HindranceSearch<'_> {
    pub async fn add_to(
        &self,
        resources: &mut [ResourceFacts<'_>],
        ownership: &Ownership,
        kept: &[KeptLevel],
        connection: &Connection,
    ) -> Result<(), CommandError> {
        let head = &self.unit.head;
        let mut deleted = HashMap::new();
        if !self.permissions.adopt {
            deleted = deleted_texts::find(
                &self.selection.schemas(head),
                head,
                resources,
                self.earlier,
                self.is_in_order,
                connection,
            )
            .await?;
        }
        for facts in resources.iter_mut().filter(|facts| self.selection.writes(&facts.resource)) {
            let is_concerned = |level: &&KeptLevel| {
                let has_subject = facts.resource.managed_kind().is_some() && level.subject == facts.subject;
                matches!(level.cause, KeptBecause::Unknown(_))
                    && (has_subject || level.resource.id == facts.resource.id)
            };
            facts.history.hindrance = if let Some(&version) = deleted.get(&facts.resource.id) {
                Some(Hindrance::DeletedText { version, remedy: self.remedy_for_deleted_text(facts)? })
            } else if let Some(KeptLevel { change, cause: KeptBecause::Unknown(why), .. }) =
                kept.iter().find(is_concerned)
            {
                Some(Hindrance::UnknownLaterCommits { change: *change, why: why.clone() })
            } else if !self.permissions.adopt && facts.expected() == Some(ExpectedAction::Update) {
                old_levels::beside_foreign_version(facts, head, ownership, self.earlier)?.map(Hindrance::ForeignVersion)
            } else {
                None
            };
        }
        Ok(())
    }

    fn remedy_for_deleted_text(&self, facts: &ResourceFacts<'_>) -> Result<String, CommandError> {
        // A later commit may have reverted it.
        if let Some((branch, _)) = self.earlier.branch_ahead()? {
            return Ok(format!("this checkout is behind {branch}, so apply the newest commit"));
        }
        let undo =
            if facts.expected() == Some(ExpectedAction::Create) { "remove the file" } else { "revert its commit" };
        let others =
            if self.unit.environment.is_some() { ", and to adopt every other subject of this environment" } else { "" };
        let command = self.command_to_register_again(facts);
        Ok(format!("if the text is wrong, {undo}; to register it again{others}, run: {command}"))
    }

    /// Unless an environment is rendered, it names only the one file, because `--adopt` applies to all of its input.
    fn command_to_register_again(&self, facts: &ResourceFacts<'_>) -> String {
        let mut words = vec!["schema-registrar", "apply", "--adopt"];
        words.extend(self.lasting_flags.iter().map(String::as_str));
        if facts.expected() != Some(ExpectedAction::Create) && self.earlier.git_history().is_some() {
            words.extend(["--against-git", "HEAD"]);
        } else {
            words.push("--new-registry");
        }
        if self.unit.environment.is_none() {
            words.push(facts.resource.document.file_name());
        }
        words.into_iter().map(shell_quote).collect::<Vec<_>>().join(" ")
    }
}
