//! The parts of the input that no verdict covers.

use std::path::{Path, PathBuf};

use super::unit::Facts;
use crate::compat::model::finding_id::FindingId;
use crate::findings::Sentence;
use crate::reconcile::interface::Explained;
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::repository::resources::resource::Resource;

pub const POSSIBLE_ENVIRONMENT_ADVICE: &str =
    "list it under environments in registrar.yaml, or this file under exclude";

/// A place that may affect a schema, but that could not be turned into resources.
#[derive(Clone)]
pub struct UncheckedPart {
    pub location: Location,
    /// Why it is not checked, and how to get a verdict.
    pub why: Sentence,
    /// What a comparison with the base's text at the same place has shown.
    pub found_break: Option<FoundBreak>,
    /// Whether it is a changed file with schema text, which must not pass without a verdict.
    pub has_schema_text: bool,
}

#[derive(Clone)]
pub enum FoundBreak {
    /// In a text that is known to belong to a Schema resource.
    OfSchema(Explained),
    /// In a text that may never reach a registry.
    Possible(FindingId),
    /// The same in a file that the change reverts, whose text is probably registered.
    Reverted,
}

/// A part that matters only if the change updates a Schema that it concerns.
///
/// For example, a chart that does not render may set a subject's level.
pub struct ConditionalPart {
    pub part: UncheckedPart,
    pub concern: AffectedSchemas,
}

/// The Schemas that the unchecked input may affect.
pub enum AffectedSchemas {
    Any,
    InEnvironment(String),
    PlainFiles,
    /// Those whose subject or topic this text names.
    NamedIn(String),
}

/// A file that `apply` cannot take as it is, because a deployer would render it.
#[derive(Clone, Debug, PartialEq, thiserror::Error)]
pub enum UnrenderedFile {
    #[error("{file}: {why}")]
    TemplateOrPatch { file: String, why: &'static str },
    #[error("{0} changes the resources when they are deployed")]
    ChangesResources(String),
}

/// What the whole input has beside its units.
#[derive(Default)]
pub struct UncheckedInput<'a> {
    pub conditional_parts: Vec<&'a ConditionalPart>,
    /// The environments and deployers that were not rendered.
    pub unrendered: &'a [UncheckedPart],
    /// The Flux Kustomizations whose patches were not rendered.
    pub unrendered_patches: Vec<&'a Resource>,
    /// The environments that may not be deployed, each with the file that defines it.
    pub possible_environments: Vec<(Facts<'a>, &'a Path)>,
    /// The changed texts and files that no unit has read.
    pub unread: Vec<UncheckedPart>,
    /// The plain files that the change takes out of every environment, each with its generated manifest.
    pub dropped_output: Vec<(&'a Resource, PathBuf)>,
}

impl UncheckedPart {
    pub fn at(location: Location, why: impl Into<Sentence>) -> UncheckedPart {
        UncheckedPart { location, why: why.into(), found_break: None, has_schema_text: false }
    }

    pub fn file(file: &Path, why: impl Into<Sentence>) -> UncheckedPart {
        UncheckedPart::at(Location::start_of(&paths::display(file)), why)
    }
}
