//! The only writes of a rejected run: it ends the looser settings that the files have given up.
//!
//! The revert of a break under a temporary NONE is usually rejected. The subject must not stay unchecked because of that.

use std::collections::BTreeSet;

use crate::api::Level;
use crate::compat::diff::listed;
use crate::gate::facts::settings::Reset;
use crate::gate::gather::resets;
use crate::gate::gather::resets::connect;
use crate::gate::plan::request::Request;
use crate::gate::remote::RegistryConnection;
use crate::reconcile::interface::{LevelChange, Planned, replace_level};
use crate::reconcile::{ObjectKey, RunSettings};
use crate::repository::error::CommandError;
use crate::repository::past::levels::declared_in;
use crate::schema::Subject;

/// A subject whose own level does not include the one that the files declare.
pub struct WeakerLevel {
    registry: ObjectKey,
    subject: Subject,
    change: LevelChange,
}

pub fn weaker_levels(request: &Request<'_>, planned: &Planned) -> Vec<WeakerLevel> {
    let of_resources = request.selection.written().filter_map(|resource| {
        let change = planned.predictions.get(&(resource.managed_kind()?, resource.key.clone()))?.level_change?;
        let subject = Subject::parse(&request.selection.catalog.subject_of(resource)?.ok()?).ok()?;
        let registry = resource.registry_key()?;
        (!change.was_inherited && !change.from.implies(change.to)).then_some(WeakerLevel { registry, subject, change })
    });
    of_resources.collect()
}

pub fn warning_of(levels: &[WeakerLevel]) -> Option<String> {
    let describe = |WeakerLevel { subject, change, .. }: &WeakerLevel| {
        format!("{:?} at {} instead of {}", subject.as_str(), change.from, change.to)
    };
    let subjects: Vec<_> = levels.iter().map(describe).collect();
    (!subjects.is_empty()).then(|| format!("until a run passes, the registry keeps {}", listed(&subjects)))
}

/// What a rejected run has written, even if it has then failed.
#[derive(Default)]
pub struct Tightenings {
    pub resets: Vec<Reset>,
    subjects: Vec<Subject>,
}

impl Tightenings {
    /// Writes the `planned` resets, and replaces each NONE that the last applied commit has declared. The other levels stay in
    /// `weaker`: they may be another client's, which a revert of this commit could not put back.
    pub async fn write(
        &mut self,
        planned: Vec<Reset>,
        weaker: &mut Vec<WeakerLevel>,
        remote: &RegistryConnection,
        request: &Request<'_>,
    ) -> Result<(), CommandError> {
        let head = &request.unit.head;
        resets::write(planned, head, remote, &mut self.resets).await?;
        if weaker.is_empty() {
            return Ok(());
        }
        let Some(applied) = request.earlier.applied_revision()? else { return Ok(()) };
        let is_given_up = |level: &WeakerLevel| {
            level.change.from == Level::None && declared_in(applied, Some(level.subject.as_str())) == Some(Level::None)
        };
        while let Some(position) = weaker.iter().position(is_given_up) {
            let WeakerLevel { registry, subject, change } = &weaker[position];
            let (connection, env) = connect(registry, /* resets_all */ false, head, remote, RunSettings::APPLY).await?;
            replace_level(&connection, &env, subject, change.to).await?;
            self.subjects.push(weaker.remove(position).subject);
        }
        Ok(())
    }

    pub fn closing_note(&self) -> String {
        let scopes = self
            .resets
            .iter()
            .flat_map(Reset::scopes)
            .chain(self.subjects.iter().map(|subject| Some(subject.as_str())));
        let name = |scope: Option<&str>| scope.map_or("the global scope".to_owned(), |subject| format!("{subject:?}"));
        let names = Vec::from_iter(BTreeSet::from_iter(scopes.map(name)));
        if names.is_empty() {
            return "nothing was written".to_owned();
        }
        format!("ended the looser setting of {}, which is no longer declared; nothing else was written", listed(&names))
    }
}
