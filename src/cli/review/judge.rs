//! Gives each resource its entry: validates it, and compares it with the registry or the base.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::base::Past;
use super::merge::Counterparts;
use super::offline::{self, Terms};
use super::preflight::{self, Checked};
use super::revision::Revision;
use super::{live, warnings};
use crate::api::Reason;
use crate::cli::connect::Remote;
use crate::cli::counterexample::Searches;
use crate::cli::error::CliError;
use crate::cli::input::catalog::Catalog;
use crate::cli::input::resource::{Resource, Role};
use crate::cli::input::sets::Set;
use crate::cli::input::validate::Validator;
use crate::cli::output::progress;
use crate::cli::report::model::Action;

pub struct Judge<'a> {
    head: &'a Revision,
    /// With one past for each Schema of `head`.
    base: Option<(&'a Revision, &'a [Past])>,
    terms: Terms,
    /// The index of each Schema in `head`.
    positions: HashMap<*const Resource, usize>,
    validator: Validator,
    searches: Searches,
}

impl<'a> Judge<'a> {
    pub fn new(head: &'a Revision, base: Option<(&'a Revision, &'a [Past])>, terms: Terms) -> Judge<'a> {
        let positions = head.schemas.iter().enumerate().map(|(at, it)| (Rc::as_ptr(&it.resource), at)).collect();
        Judge { head, base, terms, positions, validator: Validator::new(), searches: Searches::default() }
    }

    pub fn past(&self, resource: &Rc<Resource>) -> Option<&'a Past> {
        self.base?.1.get(*self.positions.get(&Rc::as_ptr(resource))?)
    }

    pub fn offline(&mut self) -> Checked {
        let all = self.head.sets.iter().flat_map(|set| self.offline_set(set)).collect();
        self.finish(all)
    }

    fn offline_set(&mut self, set: &Set) -> Checked {
        let mut checked = self.preflight(set, &set.own);
        for (resource, entry) in
            progress(checked.len()).wrap_iter(checked.iter_mut()).filter(|it| it.1.action == Action::Valid)
        {
            if let Some(at) = self.positions.get(&Rc::as_ptr(resource)) {
                offline::review(&self.head.schemas[*at], self.past(resource), self.terms, entry, &mut self.searches);
            }
        }
        checked
    }

    /// Also returns the notes for the report.
    pub async fn live(&mut self, remote: &Remote) -> Result<(Checked, Vec<String>), CliError> {
        let (mut all, mut notes) = (Checked::new(), Vec::new());
        for set in self.head.sets.iter().filter(|it| it.own.iter().any(|it| it.is_reported())) {
            // Nothing deploys these files, so the base says what has changed, and the registry only adds its rejections.
            if self.base.is_some() && set.own.iter().all(|it| it.source.role == Role::Incidental) {
                let mut checked = self.offline_set(set);
                if checked.iter().any(|it| matches!(it.1.action, Action::Create | Action::Update)) {
                    let mut asked = self.preflight(set, &set.catalog.resources);
                    live::review(&set.catalog, &mut asked, None, remote).await?;
                    let answers = checked
                        .iter_mut()
                        .zip(asked)
                        .filter(|(own, asked)| asked.1.is_incompatible && own.1.action != Action::Unchanged);
                    answers.for_each(|(own, asked)| *own = asked);
                }
                all.extend(checked);
                continue;
            }
            let mut checked = self.preflight(set, &set.catalog.resources);
            let earlier = self.earlier(set).map(|it| (preflight::check(&mut self.validator, &it, &it.resources), it));
            notes.extend(
                live::review(&set.catalog, &mut checked, earlier.as_ref().map(|it| (&it.1, &it.0)), remote).await?,
            );
            let own: HashSet<_> = set.own.iter().map(Rc::as_ptr).collect();
            all.extend(checked.into_iter().filter(|it| own.contains(&Rc::as_ptr(&it.0))));
        }
        notes.dedup();
        Ok((self.finish(all), notes))
    }

    /// The base's revision of a set's Schemas, wherever they were, and the base's other resources.
    fn earlier(&self, set: &Set) -> Option<Catalog> {
        let predecessors = set.catalog.resources.iter().filter_map(|it| self.past(it)?.predecessors.first());
        let main =
            self.base?.0.sets.first()?.own.iter().filter(|it| it.kind != "Schema" || it.source.role == Role::Shadowed);
        let (all, mut seen) = (predecessors.flat_map(|it| it.catalog.closure(&it.resource)), HashSet::new());
        Some(Catalog::new(
            all.chain(main.cloned()).filter(|it| seen.insert((it.kind.clone(), it.key.clone()))).collect(),
        ))
    }

    fn preflight(&mut self, set: &Set, resources: &[Rc<Resource>]) -> Checked {
        let mut checked = preflight::check(&mut self.validator, &set.catalog, resources);
        let Some((base, _)) = self.base else { return checked };
        let before = Counterparts::new(&base.inventory.resources);
        let catalogs: HashMap<_, _> =
            base.sets.iter().flat_map(|set| set.own.iter().map(|it| (Rc::as_ptr(it), &*set.catalog))).collect();
        for (resource, entry) in checked.iter_mut().filter(|it| it.0.source.role != Role::Incidental) {
            let Some(old) = before.of(resource).cloned() else { continue };
            if let Some(why) =
                preflight::immutable_change((&set.catalog, resource), (catalogs[&Rc::as_ptr(&old)], &old))
            {
                entry.reject(Reason::InvalidSubject, why, resource.document.locate("/spec/subject"));
            }
            warnings::of_setting(resource, &old, entry);
        }
        checked
    }

    fn finish(&self, mut all: Checked) -> Checked {
        all.retain(|it| it.0.is_reported());
        for (resource, entry) in &mut all {
            if let Some((at, past)) = self.positions.get(&Rc::as_ptr(resource)).zip(self.past(resource)) {
                warnings::of_schema(&self.head.schemas[*at], past, self.terms, entry);
            }
        }
        all.sort_by(|a, b| a.0.source.path.cmp(&b.0.source.path));
        all
    }
}
