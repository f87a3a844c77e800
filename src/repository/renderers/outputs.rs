//! Renders environments, several at a time, and the same files only once.

use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::rc::Rc;
use std::sync::Mutex;
use std::time::Duration;

use sha2::{Digest, Sha256};

use super::definition::Environment;
use super::inputs::RenderInputs;
use super::program;
use super::renderer::{Job, Request};
use super::selection::{inputs_of, renderer_of};
use crate::repository::formats::document::{self, Document};
use crate::repository::formats::variables::Variables;
use crate::repository::tree::MAX_MIB;
use crate::sync::lock;

/// Each program may use much memory.
const MAX_PARALLEL: usize = 4;

/// Besides our own resources, only the objects with one of these words matter.
const RELEVANT_WORDS: [&str; 5] = ["ConfigMap", "Namespace", "Secret", "toolkit.fluxcd.io", "argoproj.io"];

const NO_SUBSTITUTION: &str = "kustomize.toolkit.fluxcd.io/substitute: disabled";

/// The objects that an environment deploys.
#[derive(Default)]
pub struct Output {
    pub documents: Vec<Document>,
    /// The parts that had to be left out.
    pub gaps: Vec<String>,
    /// The texts in `documents` that Flux's substitution damages, each with the part as it was written.
    pub damaged_texts: HashMap<String, String>,
}

/// An output, or why there is none.
pub type RenderOutcome = Result<Rc<Output>, String>;

pub struct Outputs {
    timeout: Duration,
    printed: RefCell<HashMap<JobKey, RenderedText>>,
    /// Flux fills in its variables after kustomize has run, so one job can have several outcomes.
    outcomes: RefCell<HashMap<(JobKey, Option<Variables>), RenderOutcome>>,
}

/// A hash of the definition and the inputs.
type JobKey = [u8; 32];

/// The text that a job printed, and its gaps.
type RenderedText = Result<(String, Vec<String>), String>;

impl Outputs {
    pub fn new(timeout: Duration) -> Outputs {
        Outputs { timeout, printed: RefCell::default(), outcomes: RefCell::default() }
    }

    /// One outcome for each request.
    pub fn render_all(&self, requests: &[Request<'_>]) -> Vec<RenderOutcome> {
        let inputs: Vec<_> = requests.iter().map(|request| inputs_of(request.environment, request.files)).collect();
        let keys: Vec<_> = requests.iter().zip(&inputs).map(|(request, inputs)| cache_key(request, inputs)).collect();
        let mut seen: HashSet<_> = self.printed.borrow().keys().copied().collect();
        let new: Vec<_> = (0..requests.len()).filter(|at| seen.insert(keys[*at])).collect();
        let prepare = |at: &usize| renderer_of(requests[*at].environment).prepare(&requests[*at], &inputs[*at]);
        let printed = run_all(new.iter().map(prepare).collect(), self.timeout);
        self.printed.borrow_mut().extend(new.iter().map(|at| keys[*at]).zip(printed));
        keys.into_iter().zip(requests).map(|(key, request)| self.outcome(key, request.environment)).collect()
    }

    /// Parses what a finished job has printed.
    fn outcome(&self, key: JobKey, environment: &Environment) -> RenderOutcome {
        let parse = || {
            let (text, gaps) = self.printed.borrow()[&key].clone()?;
            Ok(Rc::new(Output {
                documents: read_output(&text, environment)?,
                gaps,
                damaged_texts: damaged_texts(&text, environment),
            }))
        };
        self.outcomes.borrow_mut().entry((key, environment.settings.variables.clone())).or_insert_with(parse).clone()
    }
}

/// The objects in a text, with the environment's variables and its namespace.
pub fn read_output(text: &str, environment: &Environment) -> Result<Vec<Document>, String> {
    let substituted = environment.settings.variables.as_ref().map(|variables| substitute(text, variables));
    let documents = document::parse_selected("its output", substituted.as_deref().unwrap_or(text), &RELEVANT_WORDS);
    let mut documents = documents.map_err(|error| error.to_string())?;
    if let Some(namespace) = &environment.namespace {
        documents = documents.iter().map(|document| document.in_namespace(namespace)).collect();
    }
    Ok(documents)
}

fn substitute(text: &str, variables: &Variables) -> String {
    let fill = |part: &str| if part.contains(NO_SUBSTITUTION) { part.to_owned() } else { variables.substitute(part) };
    document::split_documents(text).map(fill).collect()
}

fn damaged_texts(printed: &str, environment: &Environment) -> HashMap<String, String> {
    let mut damaged = HashMap::new();
    let Some(variables) = &environment.settings.variables else { return damaged };
    for part in document::split_documents(printed).filter(|part| part.contains('$') && !part.contains(NO_SUBSTITUTION))
    {
        // `read_output` reports a syntax error.
        for Document { value, .. } in document::parse_selected("", part, &["kind: ConfigMap"]).unwrap_or_default() {
            let data = value["data"].as_object().into_iter().flat_map(|data| data.values());
            for text in data.chain([&value["spec"]["schema"]]).filter_map(|text| text.as_str()) {
                damaged.extend(variables.damaged_part(text).map(|part| (variables.substitute(text), part)));
            }
        }
    }
    damaged
}

fn cache_key(Request { environment, files, .. }: &Request<'_>, inputs: &RenderInputs) -> JobKey {
    let mut without_variables = (*environment).clone();
    without_variables.settings.variables = None;
    let mut hasher = Sha256::new_with_prefix(without_variables.description());
    for file in &inputs.files {
        let text = files.text(file);
        let binary = || files.tree.read(&files.tree.file(file)?, MAX_MIB << 20).ok();
        let bytes = text.is_empty().then(binary).flatten().unwrap_or_default();
        hasher.update(format!("{file:?} {} {}", text.len(), bytes.len()));
        hasher.update(text.as_bytes());
        hasher.update(bytes);
    }
    hasher.finalize().into()
}

fn run_all(jobs: Vec<Result<Job, String>>, timeout: Duration) -> Vec<RenderedText> {
    let run = |job: Result<Job, String>| match job? {
        Job::Output(text) => Ok((text, Vec::new())),
        Job::Program(mut job) => match program::run(&mut job.alternatives, timeout) {
            Ok(text) => Ok((text, job.gaps)),
            Err(error) => Err(job.scratch.restore_repository_paths(&error.to_string())),
        },
    };
    let mut outputs = vec![Err(String::new()); jobs.len()];
    let queue = Mutex::new(jobs.into_iter().zip(&mut outputs));
    let next = || lock(&queue).next();
    std::thread::scope(|scope| {
        for _ in 0..std::thread::available_parallelism().map_or(1, usize::from).min(MAX_PARALLEL) {
            scope.spawn(|| std::iter::from_fn(next).for_each(|(job, output)| *output = run(job)));
        }
    });
    drop(queue);
    outputs
}
