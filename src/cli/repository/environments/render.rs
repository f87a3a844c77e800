//! Renders environments into inventories, several at a time.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Mutex;
use std::time::Duration;

use super::discovery::environment_in_revision;
use super::sources::Sources;
use crate::cli::error::CliError;
use crate::cli::repository::formats::document;
use crate::cli::repository::inventory::Inventory;
use crate::cli::repository::inventory::reader::FileClassifier;
use crate::cli::repository::renderers::command::RenderJob;
use crate::cli::repository::renderers::definition::Environment;
use crate::cli::repository::renderers::inputs::Inputs;
use crate::cli::repository::renderers::program;
use crate::cli::repository::resources::resource::Resource;
use crate::cli::repository::scope::Projects;
use crate::cli::repository::tree::Tree;
use crate::sync::lock;

const SELECTION_ADVICE: &str = "environments in registrar.yaml can leave it out, or give a chart its values";

/// Each program may use much memory.
const MAX_PARALLEL: usize = 4;

pub struct Renderer {
    pub timeout: Duration,
    pub reader: Rc<RefCell<FileClassifier>>,
    pub projects: Rc<Projects>,
    /// The Schemas that projects derive from plain files. A finding in a generated manifest points to these.
    pub project_sources: Vec<Rc<Resource>>,
}

pub enum Rendering {
    Complete(Inventory),
    /// The revision does not have the environment.
    DidNotExist,
    Failed(CliError),
}

impl Rendering {
    pub fn failure(&self) -> Option<&CliError> {
        if let Rendering::Failed(error) = self { Some(error) } else { None }
    }
}

pub struct RenderRequest<'a> {
    pub environment: &'a Environment,
    pub tree: &'a dyn Tree,
    /// Whether the tree is an earlier revision, which may define the environment differently, or lack it.
    pub is_earlier: bool,
}

struct PreparedRender<'a> {
    environment: Environment,
    inputs: Inputs<'a>,
}

impl Renderer {
    pub fn render_earlier(&self, environment: &Environment, tree: &dyn Tree) -> Rendering {
        let mut all = self.render_all(&[RenderRequest { environment, tree, is_earlier: true }]);
        all.remove(0)
    }

    /// One rendering for each request.
    pub fn render_all(&self, requests: &[RenderRequest<'_>]) -> Vec<Rendering> {
        let prepared: Vec<_> = requests.iter().map(prepare_job).collect();
        let job = |(request, prepared): (&RenderRequest<'_>, &Option<PreparedRender<'_>>)| {
            let PreparedRender { environment, inputs } = prepared.as_ref()?;
            Some(RenderJob::new(environment, inputs, request.tree, request.is_earlier))
        };
        let outputs = run_all(requests.iter().zip(&prepared).map(job).collect(), self.timeout);
        let inventory =
            |((request, prepared), output): ((&RenderRequest<'_>, Option<PreparedRender<'_>>), Option<_>)| {
                let read = prepared
                    .zip(output)
                    .map(|(prepared, output)| self.read_rendered_output(&prepared, request.tree, output));
                match read {
                    None => Rendering::DidNotExist,
                    Some(Ok(inventory)) => {
                        Rendering::Complete(Inventory { projects: self.projects.clone(), ..inventory })
                    }
                    Some(Err(why)) => {
                        let environment = request.environment.name.clone();
                        let is_discovered = request.environment.project_file.is_none() && !request.is_earlier;
                        let why = if is_discovered { format!("{why} ({SELECTION_ADVICE})") } else { why };
                        Rendering::Failed(CliError::Render { environment, why })
                    }
                }
            };
        requests.iter().zip(prepared).zip(outputs).map(inventory).collect()
    }

    fn read_rendered_output(
        &self,
        prepared: &PreparedRender<'_>,
        tree: &dyn Tree,
        output: Result<String, String>,
    ) -> Result<Inventory, String> {
        let documents = document::parse_selected("its output", &output?, &["ConfigMap", "Namespace", "Kustomization"])
            .map_err(|error| error.to_string())?;
        let reader = &mut self.reader.borrow_mut();
        Ok(Sources::new(&prepared.environment, &prepared.inputs, tree, reader, &self.project_sources)
            .inventory_of_output(documents))
    }
}

fn prepare_job<'a>(request: &RenderRequest<'a>) -> Option<PreparedRender<'a>> {
    let environment = match request.is_earlier {
        true => environment_in_revision(request.environment, request.tree)?,
        false => request.environment.clone(),
    };
    Some(PreparedRender { inputs: Inputs::of_environment(&environment, request.tree), environment })
}

/// The output of each job, or why it has none.
fn run_all(jobs: Vec<Option<std::io::Result<RenderJob>>>, timeout: Duration) -> Vec<Option<Result<String, String>>> {
    let run = |job: std::io::Result<RenderJob>| {
        let mut job = job.map_err(|error| format!("cannot copy its files to a temporary directory: {error}"))?;
        program::run(&mut job.alternatives, timeout).map_err(|error| job.restore_repository_paths(&error.to_string()))
    };
    let mut outputs = vec![None; jobs.len()];
    let queue = Mutex::new(jobs.into_iter().zip(&mut outputs));
    let next = || lock(&queue).next();
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from).min(MAX_PARALLEL) {
            scope.spawn(|| std::iter::from_fn(next).for_each(|(job, output)| *output = job.map(run)));
        }
    });
    drop(queue);
    outputs
}
