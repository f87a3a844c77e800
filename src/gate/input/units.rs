//! Builds the units that are judged separately: one for each environment, and one for the files outside all of them.
//!
//! Each unit also gets the resources elsewhere in the repository that affect its verdicts. For example, another team's
//! overlay may declare a consumer of one of its subjects.

use std::rc::Rc;

use super::environments::{RenderPurpose, RenderedEnvironment};
use super::options::Options;
use super::platform::PlatformManifests;
use crate::gate::remote::block_on;
use crate::repository::environments::render::Rendering;
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::past::base::Base;
use crate::repository::past::loader::Loader;
use crate::repository::past::origin::BaseOrigin;
use crate::repository::past::removed_schemas::RemovedSchema;
use crate::repository::past::revision::Revision;
use crate::repository::paths;
use crate::repository::renderers::definition::Environment;
use crate::repository::resources::context::{Group, related_resources};
use crate::repository::resources::kind::Kind;
use crate::repository::resources::place::Place;
use crate::repository::resources::resource::{Resource, Role};

/// The digest of a file whose content could not be read.
const NO_DIGEST: u64 = 0;

/// One rendered environment, or the files outside all of them.
pub struct ReviewUnit {
    pub environment: Option<String>,
    /// Where the environment is in the repository. It helps to recognise a Schema that has moved.
    place: Place,
    /// Whether it is a plain folder that is only an environment because another one has the same resource.
    pub is_guessed_from_copies: bool,
    /// The working tree as it will be after the merge.
    pub head: Revision,
    pub base: Option<Base>,
    /// The resources in the cluster, if `--cluster` is combined with another base.
    pub deployed: Option<Base>,
    /// Reads its earlier revisions.
    pub loader: Loader,
    /// Notes on how it was read.
    pub notes: Vec<String>,
}

/// The resources of all units, from which each unit takes its context.
pub struct AllUnitResources {
    /// One for each rendered environment.
    environments: Vec<UnitResources>,
    /// The manifests that are in no overlay, because one in an overlay belongs to that overlay's environments alone.
    shared: Group,
    /// The context of the files outside the environments, after and before the change.
    context_of_files: Vec<Rc<Resource>>,
    former_context_of_files: Vec<Rc<Resource>>,
}

struct UnitResources {
    /// The environment's resources as they will be after the merge.
    current: Group,
    /// Its resources in the base.
    earlier: Option<Group>,
    /// False for an environment that may not be deployed.
    provides_context: bool,
}

impl AllUnitResources {
    /// Groups the resources by unit. `files` are those in no environment, and `outside` those that belong to the same
    /// projects but lie outside the checked paths.
    pub fn new(rendered: &[RenderedEnvironment], files: &[Rc<Resource>], outside: &[Rc<Resource>]) -> AllUnitResources {
        let mut shared = Vec::new();
        if !rendered.is_empty() {
            shared.extend(files.iter().chain(outside).filter(|resource| resource.source.overlay.is_none()).cloned());
        }
        let shared = Group::new(&shared, None);
        let environments: Vec<_> = rendered.iter().map(UnitResources::new).collect();

        let mut context_of_files = Vec::new();
        let mut context_in_base = Vec::new();
        if !rendered.is_empty() || !outside.is_empty() {
            let files = Group::new(files, None);
            let outside = Group::new(outside, None);
            let providers = environments.iter().filter(|neighbour| neighbour.provides_context);
            let current: Vec<_> = providers.clone().map(|neighbour| &neighbour.current).chain([&outside]).collect();
            let earlier: Vec<_> = providers.filter_map(|neighbour| neighbour.earlier.as_ref()).collect();
            context_of_files = related_resources(&files, &current);
            context_in_base = related_resources(&files, &earlier);
        }
        let former_context_of_files = with_former_texts(&context_of_files, context_in_base);
        AllUnitResources { environments, shared, context_of_files, former_context_of_files }
    }

    /// Yields the resources and the context of each unit that is judged.
    pub fn judged_with_context<'a>(
        &'a self,
        rendered: &'a [RenderedEnvironment],
        files: &'a [Rc<Resource>],
    ) -> impl Iterator<Item = (&'a [Rc<Resource>], Vec<Rc<Resource>>)> {
        rendered
            .iter()
            .enumerate()
            .filter(|(_, environment)| environment.purpose == RenderPurpose::Judged)
            .map(|(position, environment)| (environment.head.resources.as_slice(), self.context_of(position)))
            .chain([(files, self.context_of_files.clone())])
    }

    /// Yields the environments that provide context to the one at `position`.
    fn others(&self, position: usize) -> impl Iterator<Item = &UnitResources> {
        let all = self.environments.iter().enumerate();
        all.filter(move |(at, other)| *at != position && other.provides_context).map(|(_, other)| other)
    }

    fn context_of(&self, position: usize) -> Vec<Rc<Resource>> {
        let groups: Vec<_> = self.others(position).map(|other| &other.current).chain([&self.shared]).collect();
        related_resources(&self.environments[position].current, &groups)
    }

    /// Returns the context of an environment's base. `current` is its context after the change.
    fn former_context_of(&self, position: usize, current: &[Rc<Resource>]) -> Vec<Rc<Resource>> {
        let groups: Vec<_> = self.others(position).filter_map(|other| other.earlier.as_ref()).collect();
        with_former_texts(current, related_resources(&self.environments[position].current, &groups))
    }
}

/// Builds the context for a base: the Schemas and ConfigMaps of `former`, with the consumers and settings of `current`.
///
/// A SubjectConfig that the change removes is kept too, because the registry keeps its level.
fn with_former_texts(current: &[Rc<Resource>], mut former: Vec<Rc<Resource>>) -> Vec<Rc<Resource>> {
    let is_same = |left: &Resource, right: &Resource| left.kind == right.kind && left.key == right.key;
    let has_text = |resource: &Resource| matches!(resource.kind, Kind::Schema | Kind::ConfigMap);

    // A namesake that may not be deployed with this unit does not count as the same resource.
    let is_removed = |old: &Resource| !current.iter().any(|new| is_same(new, old) && !new.source.may_not_apply);
    former.retain(|old| has_text(old) || (old.config().is_some() && is_removed(old)));

    let has_former_text = |new: &Resource| has_text(new) && former.iter().any(|old| is_same(new, old));
    let kept = current.iter().filter(|new| !has_former_text(new));
    former.iter().chain(kept).cloned().collect()
}

impl UnitResources {
    fn new(rendered: &RenderedEnvironment) -> UnitResources {
        let environment = &rendered.environment;
        let tip = rendered.base.as_ref().and_then(Rendering::inventory);
        UnitResources {
            current: group_of(environment, &rendered.head.resources),
            earlier: tip.map(|tip| group_of(environment, &tip.resources)),
            provides_context: rendered.purpose != RenderPurpose::Possible,
        }
    }
}

fn group_of(environment: &Environment, resources: &[Rc<Resource>]) -> Group {
    let place = Place::of_paths(environment.places());
    // The outermost path that leads to a deployer, such as clusters/prod, identifies its cluster.
    let cluster = environment.deployer.as_ref().and_then(|deployer| deployer.route.first());
    Group::new(resources, Some(place)).in_cluster(cluster.cloned())
}

pub struct UnitBuilder<'a> {
    pub options: &'a Options,
    pub origin: Option<&'a BaseOrigin>,
    pub neighbours: &'a AllUnitResources,
    pub platform: Option<PlatformManifests<'a>>,
}

impl UnitBuilder<'_> {
    /// Builds the unit of the files that are in no environment.
    pub fn unit_of_files(&self, mut head: Inventory, mut loader: Loader) -> Result<ReviewUnit, CommandError> {
        loader.context = self.neighbours.former_context_of_files.clone();
        if let Some(platform) = &self.platform {
            // The change did not bring these rules, so they count for the base too.
            loader.context.extend(head.resources.iter().filter(|resource| platform.is_foreign(resource)).cloned());
        }
        head.resources.extend(self.neighbours.context_of_files.iter().cloned());
        self.build_unit(None, head, None, loader)
    }

    /// Builds the unit of an environment. `position` is its index among the rendered ones.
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
        let unit = self.build_unit(Some(environment.name), head, base, loader)?;
        Ok(ReviewUnit { place, is_guessed_from_copies, ..unit })
    }

    fn build_unit(
        &self,
        environment: Option<String>,
        mut head: Inventory,
        rendered_base: Option<Rendering>,
        mut loader: Loader,
    ) -> Result<ReviewUnit, CommandError> {
        if let Some(platform) = &self.platform {
            platform.mark(&mut loader.context);
        }
        if let Some(reader) = &self.options.cluster {
            let cluster = block_on(reader.read(&head.resources, None))?;
            head.resources = cluster.apply_cluster_state(&head.resources);
            loader.cluster = Some(Rc::new(cluster));
        }

        let mut deployed = loader.cluster.as_ref().map(|cluster| Base::of_cluster(cluster, &head, loader.clone()));
        let mut base = match (self.origin.cloned(), rendered_base) {
            (Some(origin), Some(rendered)) => Some(Base::of_environment(origin, loader.clone(), rendered, &head)?),
            (Some(origin), None) => Some(Base::of_files(origin, loader.clone())?),
            // Without `--against` or `--against-git`, the cluster is the base.
            (None, _) => deployed.take(),
        };

        // A file that was already unreadable, with the same content, does not fail this change.
        if let Some(before) = base.as_ref().and_then(Base::inventory_before_change) {
            head.excuse_failures(|path, file| {
                let is_same =
                    file.digest != NO_DIGEST && before.has_failed(path) && before.files[path].digest == file.digest;
                // Whether the change needs a file that git has not delivered is decided with the verdicts.
                is_same || (self.options.against_git.is_some() && loader.unread.has_file(path))
            });
        }
        let mut head = head.require_complete()?;
        if let Some(base) = &mut base {
            base.require_complete(&head, self.options.allow_empty_base)?;
        }

        if let Some(platform) = &self.platform {
            platform.mark(&mut head.resources);
        }
        if let Some(cluster) = &loader.cluster {
            // A consumer that is no longer under the named paths may only have moved, so it does not count as removed.
            let checks_everything = loader.scope.paths.iter().any(|path| paths::current_directory().starts_with(path));
            let before = base.iter().flat_map(|base| &base.tip.inventory.resources);
            let possibly_removed: Vec<_> =
                before.filter(|old| checks_everything || old.consumer().is_none()).cloned().collect();
            cluster.add_cluster_resources(&mut head.resources, &possibly_removed);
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
    /// Yields the Schemas of the base whose subject this environment no longer has. They may have moved to another one.
    pub fn schemas_that_left(&self) -> impl Iterator<Item = RemovedSchema> {
        let old_schemas = match &self.base {
            Some(base) if self.environment.is_some() && base.inventory_before_change().is_some() => {
                base.tip.schemas.as_slice()
            }
            _ => &[],
        };
        old_schemas
            .iter()
            .filter(|old| self.head.schemas_of_subject(&old.subject).next().is_none())
            .map(|old| RemovedSchema { schema: old.clone(), place: self.place.clone(), successor: None })
    }
}

/// Returns the one review unit that declares resources. Fails if there are several.
pub fn only_unit(units: &[ReviewUnit]) -> Result<&ReviewUnit, CommandError> {
    let is_declared = |resource: &Resource| resource.is_reported() && resource.source.role != Role::Incidental;
    let with_resources: Vec<_> = units
        .iter()
        .filter(|unit| unit.head.inventory.resources.iter().any(|resource| is_declared(resource)))
        .collect();
    match with_resources[..] {
        [] => units.first().ok_or_else(|| CommandError::Usage("found nothing to apply; check the paths".into())),
        [unit] => Ok(unit),
        _ => {
            let name = with_resources.iter().find_map(|unit| unit.environment.as_deref()).unwrap_or_default();
            Err(CommandError::Usage(format!(
                "the paths have environment {name:?} and resources outside it; add --environment, or name only their paths"
            )))
        }
    }
}
