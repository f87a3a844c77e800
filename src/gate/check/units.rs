//! Completes the resources of an environment, or those outside all of them, with their context and their base.

use std::rc::Rc;

use super::environments::{Purpose, RenderedEnvironment};
use super::options::Options;
use crate::gate::remote::block_on;
use crate::repository::environments::render::Rendering;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::base::Base;
use crate::repository::past::departures::Departure;
use crate::repository::past::loader::Loader;
use crate::repository::past::merge;
use crate::repository::past::origin::Origin;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::resources::context::{Group, related_resources};
use crate::repository::resources::place::Place;
use crate::repository::resources::resource::Resource;

/// One rendered environment, or the files outside all of them.
pub struct ReviewUnit {
    pub environment: Option<String>,
    place: Place,
    /// Whether it is a plain folder that is only an environment because another one has the same resource.
    pub is_guessed_from_copies: bool,
    /// The working tree as it will be after the merge.
    pub head: Revision,
    pub base: Option<Base>,
    /// The cluster, if the base is something else.
    pub deployed: Option<Base>,
    /// Reads its earlier revisions.
    pub loader: Loader,
    /// Notes on how it was read.
    pub notes: Vec<String>,
}

/// The resources that units can borrow from each other.
pub struct Neighbours {
    /// One for each rendered environment.
    environments: Vec<Neighbour>,
    /// The manifests that are in no overlay, because one in an overlay belongs to that overlay's environments alone.
    shared: Group,
    /// What the files outside the environments borrow, after and before the change.
    context_of_files: Vec<Rc<Resource>>,
    former_context_of_files: Vec<Rc<Resource>>,
}

struct Neighbour {
    /// As it will be after the merge.
    current: Group,
    earlier: Option<Group>,
    /// An environment that may not be deployed lends nothing.
    lends: bool,
}

impl Neighbours {
    /// `outside` is the rest of the projects around the checked paths.
    pub fn new(rendered: &[RenderedEnvironment], files: &[Rc<Resource>], outside: &[Rc<Resource>]) -> Neighbours {
        let shared =
            files.iter().chain(outside).filter(|resource| !rendered.is_empty() && resource.source.overlay.is_none());
        let shared = Group::new(&shared.cloned().collect::<Vec<_>>(), None);
        let environments: Vec<_> = rendered.iter().map(Neighbour::new).collect();
        let (mut context_of_files, mut former) = (Vec::new(), Vec::new());
        if !rendered.is_empty() || !outside.is_empty() {
            let (files, outside) = (Group::new(files, None), Group::new(outside, None));
            let lenders = || environments.iter().filter(|other| other.lends);
            context_of_files =
                related_resources(&files, &Vec::from_iter(lenders().map(|other| &other.current).chain([&outside])));
            former = related_resources(&files, &Vec::from_iter(lenders().filter_map(|other| other.earlier.as_ref())));
        }
        let former_context_of_files = with_former_texts(&context_of_files, former);
        Neighbours { environments, shared, context_of_files, former_context_of_files }
    }

    /// The resources of each unit that is judged, and those that it borrows.
    pub fn judged_with_context<'a>(
        &'a self,
        rendered: &'a [RenderedEnvironment],
        files: &'a [Rc<Resource>],
    ) -> impl Iterator<Item = (&'a [Rc<Resource>], Vec<Rc<Resource>>)> {
        let judged = rendered.iter().enumerate().filter(|(_, one)| one.purpose == Purpose::Judged);
        let of_environments = judged.map(|(position, one)| (&one.head.resources[..], self.context_of(position)));
        of_environments.chain([(files, self.context_of_files.clone())])
    }

    fn others(&self, position: usize) -> impl Iterator<Item = &Neighbour> {
        let all = self.environments.iter().enumerate();
        all.filter(move |(at, other)| *at != position && other.lends).map(|(_, other)| other)
    }

    fn context_of(&self, position: usize) -> Vec<Rc<Resource>> {
        let lenders: Vec<_> = self.others(position).map(|other| &other.current).chain([&self.shared]).collect();
        related_resources(&self.environments[position].current, &lenders)
    }

    /// What an environment borrowed before the change. It keeps the current consumers and settings, and adds the
    /// SubjectConfigs that are gone, because the registry keeps their levels.
    fn former_context_of(&self, position: usize, current: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
        let lenders: Vec<_> = self.others(position).filter_map(|other| other.earlier.as_ref()).collect();
        with_former_texts(current, related_resources(&self.environments[position].current, &lenders))
    }
}

fn with_former_texts(current: &[Rc<Resource>], mut former: Vec<Rc<Resource>>) -> Vec<Rc<Resource>> {
    let is_same = |one: &Resource, other: &Resource| one.kind == other.kind && one.key == other.key;
    let has_text = |resource: &Resource| matches!(&*resource.kind, "Schema" | "ConfigMap");
    let is_gone = |old: &Resource| !current.iter().any(|kept| is_same(kept, old) && !kept.source.is_doubtful);
    former.retain(|old| has_text(old) || (old.config().is_some() && is_gone(old)));
    let kept = current.iter().filter(|kept| !has_text(kept) || !former.iter().any(|old| is_same(kept, old)));
    former.iter().chain(kept).cloned().collect()
}

impl Neighbour {
    fn new(rendered: &RenderedEnvironment) -> Neighbour {
        let cluster = rendered.environment.deployer.as_ref().and_then(|deployer| deployer.route.first());
        let group = |resources: &[Rc<Resource>]| {
            Group::new(resources, Some(Place::of_paths(rendered.environment.places()))).in_cluster(cluster.cloned())
        };
        let tip = rendered.base.as_ref().and_then(|(tip, _)| tip.inventory());
        let fork = rendered.base.as_ref().and_then(|(_, fork)| fork.as_ref()?.inventory());
        let current = match tip.zip(fork) {
            Some((tip, fork)) => {
                group(&merge::merge_three_way(&rendered.head.resources, &fork.resources, &tip.resources))
            }
            None => group(&rendered.head.resources),
        };
        Neighbour {
            current,
            earlier: tip.map(|tip| group(&tip.resources)),
            lends: rendered.purpose != Purpose::Possible,
        }
    }
}

pub struct UnitBuilder<'a> {
    pub options: &'a Options,
    pub origin: Option<&'a Origin>,
    pub neighbours: &'a Neighbours,
}

impl UnitBuilder<'_> {
    pub fn unit_of_files(&self, mut head: Inventory, mut loader: Loader) -> Result<ReviewUnit, CommandError> {
        loader.context = self.neighbours.former_context_of_files.clone();
        head.resources.extend(self.neighbours.context_of_files.iter().cloned());
        self.build_unit(None, head, None, loader)
    }

    /// `position` is that of the environment among the rendered ones.
    pub fn unit_of_environment(
        &self,
        position: usize,
        rendered: RenderedEnvironment,
        mut loader: Loader,
    ) -> Result<ReviewUnit, CommandError> {
        let RenderedEnvironment { environment, mut head, base, .. } = rendered;
        let context = self.neighbours.context_of(position);
        loader.context = self.neighbours.former_context_of(position, &context);
        head.resources.extend(context);
        let is_guessed_from_copies =
            environment.directory.is_some() && environment.project_file.is_none() && environment.deployer.is_none();
        let place = Place::of_paths(environment.places());
        Ok(ReviewUnit { place, is_guessed_from_copies, ..self.build_unit(Some(environment.name), head, base, loader)? })
    }

    fn build_unit(
        &self,
        environment: Option<String>,
        mut head: Inventory,
        rendered_base: Option<(Rendering, Option<Rendering>)>,
        mut loader: Loader,
    ) -> Result<ReviewUnit, CommandError> {
        if let Some(reader) = &self.options.cluster {
            let cluster = block_on(reader.read(&head.resources, None))?;
            head.resources = cluster.apply_cluster_state(&head.resources);
            loader.cluster = Some(Rc::new(cluster));
        }
        let mut deployed = loader.cluster.as_ref().map(|cluster| Base::of_cluster(cluster, &head, loader.clone()));
        let mut base = match (self.origin.cloned(), rendered_base) {
            (Some(origin), Some(rendered)) => Some(Base::of_environment(origin, loader.clone(), rendered, &head)?),
            (Some(origin), None) => Some(Base::of_files(origin, loader.clone())?),
            (None, _) => deployed.take(),
        };
        if let Some(before) = base.as_ref().and_then(Base::inventory_before_change) {
            head.excuse_failures(|path, file| {
                before.has_failed(path) && before.files[path].digest == file.digest && file.digest != 0
            });
        }
        let mut head = head.require_complete()?;
        base.iter_mut().try_for_each(|base| base.require_complete(&head, self.options.allow_empty_base))?;
        if let Some(Base { fork: Some(fork), tip, .. }) = &base {
            head.resources = merge::merge_three_way(&head.resources, &fork.resources, &tip.inventory.resources);
        }
        if let Some(cluster) = &loader.cluster {
            // A consumer that is no longer under the named paths may only have moved, so it does not count as removed.
            let is_whole = loader.scope.paths.iter().any(|path| paths::current_directory().starts_with(path));
            let before = base.iter().flat_map(|base| &base.tip.inventory.resources);
            let removed: Vec<_> = before.filter(|old| is_whole || old.consumer().is_none()).cloned().collect();
            cluster.add_cluster_resources(&mut head.resources, &removed);
        }
        let notes = loader.cluster.as_ref().map(|cluster| cluster.notes.clone()).unwrap_or_default();
        Ok(ReviewUnit {
            environment,
            place: Place::default(),
            is_guessed_from_copies: false,
            head: Revision::new(head, loader.registry.as_deref()),
            base,
            deployed,
            loader,
            notes,
        })
    }
}

impl ReviewUnit {
    /// The Schemas of the base whose subject this environment no longer has.
    pub fn schemas_that_left(&self) -> impl Iterator<Item = Departure> {
        let base =
            self.base.iter().filter(|base| self.environment.is_some() && base.inventory_before_change().is_some());
        base.flat_map(|base| &base.tip.schemas)
            .filter(|old| self.head.schemas_of_subject(&old.subject).next().is_none())
            .map(|old| Departure { schema: old.clone(), place: self.place.clone(), successor: None })
    }
}
