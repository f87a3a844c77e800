//! What every way of rendering provides.

use std::path::PathBuf;
use std::process::Command;

use super::cached_tree::CachedTree;
use super::definition::Environment;
use super::inputs::RenderInputs;
use super::scratch::ScratchDirectory;

pub trait Renderer {
    /// The environments of this sort that the files suggest, whatever they deploy.
    fn discover(&self, files: &CachedTree<'_>, survey: &DiscoveryInput<'_>) -> Vec<DiscoveredEnvironment>;

    /// A missing or invalid file is left for the program to report.
    fn inputs(&self, environment: &Environment, files: &CachedTree<'_>) -> RenderInputs;

    /// Prepares the rendering, or says why there can be none.
    fn prepare(&self, request: &Request<'_>, inputs: &RenderInputs) -> Result<Job, String>;
}

/// What discovery starts from.
pub struct DiscoveryInput<'a> {
    /// The YAML files and kustomizations of the repository.
    pub files: &'a [PathBuf],
    /// Our resources that are in no kustomization or chart, and that are declared several times.
    pub plain_resources: &'a [PlainResource],
}

pub struct PlainResource {
    pub file: PathBuf,
    /// Its kind, namespace and name.
    pub identity: String,
}

pub struct DiscoveredEnvironment {
    pub environment: Environment,
    pub standing: DeploymentLikelihood,
}

/// How likely it is that something is deployed by itself.
#[derive(Clone, Copy, PartialEq)]
pub enum DeploymentLikelihood {
    /// Nothing includes it.
    Outermost,
    /// Another overlay builds on it, but it has the marks of an environment.
    Stage,
    /// It may only be a part of what includes it.
    Part,
    /// Others build on it, and it builds on nothing.
    Base,
}

impl DeploymentLikelihood {
    pub fn is_environment(self) -> bool {
        matches!(self, DeploymentLikelihood::Outermost | DeploymentLikelihood::Stage)
    }
}

#[derive(Clone, Copy)]
pub struct Request<'a> {
    pub environment: &'a Environment,
    pub files: &'a CachedTree<'a>,
    /// False for the change under review, which is not trusted.
    pub is_earlier: bool,
}

pub enum Job {
    /// No program is needed.
    Output(String),
    Program(ProgramJob),
}

pub struct ProgramJob {
    /// Commands with the same output. The first one that is installed is used.
    pub alternatives: Vec<Command>,
    pub scratch: ScratchDirectory,
    /// The parts that had to be left out.
    pub gaps: Vec<String>,
}
