//! `history`: which version of a subject can read which.

mod matrix;

use std::path::{Path, PathBuf};
use std::rc::Rc;

use self::matrix::Matrix;
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::cli::output::{self, Format, files};
use crate::cli::values;
use crate::compat::assess::Versions;
use crate::compat::model::profile::{DEFAULT_PROFILE, Profile, TOLERANT_PROFILE};
use crate::gate::history::pasts::SHALLOW_CLONE_ERROR;
use crate::gate::input::needed;
use crate::reconcile::history::{self, History};
use crate::repository::error::CommandError;
use crate::repository::inventory::Inventory;
use crate::repository::inventory::reader::FileClassifier;
use crate::repository::past::history::{GitHistory, HistoryDepth, HistorySearch, never_enough};
use crate::repository::past::loader::Loader;
use crate::repository::past::revision::{Revision, RevisionPair};
use crate::repository::paths;
use crate::repository::scope::InputScope;
use crate::repository::tree::commit::Commit;
use crate::repository::tree::disk::Disk;
use crate::repository::tree::{Tree, git};
use crate::schema::{Reading, Subject};

#[derive(clap::Args, Debug)]
pub struct HistoryArguments {
    /// A subject of --registry, or else a manifest or schema file in git.
    #[arg(value_name = "SUBJECT|FILE")]
    target: String,
    /// The subject, if the file has several Schemas.
    #[arg(long, conflicts_with_all = ["registry", "command_config"])]
    subject: Option<String>,
    /// The git revision at which the history ends.
    #[arg(long, default_value = "HEAD", conflicts_with_all = ["registry", "command_config"])]
    rev: String,
    /// A directory with the schemas that the file references.
    #[arg(long, short = 'I', value_name = "DIR", conflicts_with_all = ["registry", "command_config"])]
    include: Vec<PathBuf>,
    /// Only this many of the newest versions.
    #[arg(long, value_name = "N", default_value_t = 25, value_parser = clap::value_parser!(u8).range(1..=100))]
    last: u8,
    /// The registry rules to apply. Default: the registry's if they are known, or else confluent-8.4.
    #[arg(long, value_parser = values::parse_profile)]
    profile: Option<&'static Profile>,
    /// Also writes a self-contained page, where a click on a cell shows the differences.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: Format,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &HistoryArguments) -> Result<u8, CommandError> {
    let SubjectHistory { history, descriptions, total, detected } =
        if arguments.connection.is_given() { from_registry(arguments).await? } else { from_git(arguments)? };
    let Some(newest) = history.numbers().pop() else {
        return Err(CommandError::Usage(format!("{:?} has no versions", arguments.target)));
    };
    let known = Some(detected)
        .filter(|profile| history.stored(newest).is_some_and(|stored| profile.judges(stored.schema_type)));
    let matrix = Matrix::new(
        &arguments.target,
        &history,
        &descriptions,
        total,
        arguments.profile.or(known).unwrap_or(DEFAULT_PROFILE),
    );
    if let Some(file) = &arguments.html {
        files::write_page(file, include_str!("page.html"), &matrix)?;
    }
    output::print(&match arguments.output {
        Format::Human => matrix.render_text(),
        Format::Json => output::escape_controls_in_json(&format!("{:#}\n", matrix.to_json())),
    })?;
    Ok(0)
}

struct SubjectHistory {
    /// The newest versions.
    history: History,
    /// The date and commit subject of each, if they come from git.
    descriptions: Vec<String>,
    /// The total number of versions, including those that are not loaded.
    total: usize,
    detected: &'static Profile,
}

async fn from_registry(arguments: &HistoryArguments) -> Result<SubjectHistory, CommandError> {
    let subject = Subject::parse(&arguments.target).map_err(|error| CommandError::Usage(error.to_string()))?;
    let session = arguments.connection.connect().await?.session;
    let all = session.connection.versions(&subject).await?;
    if all.is_empty() {
        warn_if_subjects_may_be_hidden(&session.connection);
    }
    let history = history::read_newest(&session.connection, &subject, &all, arguments.last.into()).await?;
    let detected = session.profile().profile;
    Ok(SubjectHistory { history, descriptions: Vec::new(), total: all.len(), detected })
}

fn from_git(arguments: &HistoryArguments) -> Result<SubjectHistory, CommandError> {
    let file = Path::new(&arguments.target);
    if !file.is_file() {
        return Err(CommandError::for_file(file, "no such file; for a subject, add --registry URL"));
    }
    let (disk, mut reader) = (Disk::default(), FileClassifier::default());
    let scope = InputScope::new(&[&arguments.include[..], &[file.to_owned()]].concat(), None)?.with_written_forms();
    let now = Revision::new(Inventory::load(&disk, &mut reader, &scope)?.require_complete()?, None);
    let in_file =
        now.schemas.iter().filter(|placed| dunce::canonicalize(placed.path()).ok() == dunce::canonicalize(file).ok());
    let subjects: Vec<_> = in_file.clone().map(|placed| format!("{:?}", placed.subject)).collect();
    let found: Vec<_> =
        in_file.filter(|placed| arguments.subject.as_ref().is_none_or(|subject| *subject == placed.subject)).collect();
    let found = paths::highest_scoring(found, |placed| placed.path() == paths::absolute(file));
    let ([placed], Some(schema)) = (&found[..], found.first().and_then(|placed| placed.resource.schema())) else {
        let why = match subjects.is_empty() {
            true => "has no Schema; name a manifest or a schema file".to_owned(),
            false => {
                format!("has {} matching Schemas; select one with --subject: {}", found.len(), subjects.join(", "))
            }
        };
        return Err(CommandError::for_file(file, why));
    };
    let incomplete =
        |why: String| CommandError::for_file(file, format!("{why} (-I DIR adds the files that it references)"));
    let snapshot = placed.catalog.snapshot(&placed.resource, schema).map_err(|error| incomplete(error.to_string()))?;
    snapshot.parse(Reading::New, TOLERANT_PROFILE).map_err(|error| incomplete(error.to_string()))?;

    let top = git::repository_root(placed.path())?;
    if git::is_shallow(&top)? {
        return Err(CommandError::Git(SHALLOW_CLONE_ERROR.into()));
    }
    let hash = git::resolve_revision(&top, &arguments.rev)?;
    let commit = Commit::open(&top, hash.as_deref(), disk.unread())?;
    let scope = InputScope { working_tree_projects: Some(now.inventory.projects.clone()), ..scope };
    let loader = Loader { reader: Rc::new(reader.into()), scope, unread: disk.unread().clone(), ..Loader::default() };
    let start = |earlier: &Revision| {
        RevisionPair { earlier, later: &now, later_tree: Some(&disk) }
            .relatives(&[placed], |_| true)
            .pop()?
            .predecessors
            .pop()
    };
    let tip = loader.load(&commit)?;
    let start = match start(&tip) {
        None => start(&loader.load_all(&commit, &top)?),
        found => found,
    };
    let mut searches = [HistorySearch::new(placed, start.as_ref(), HistoryDepth::File)];
    if let Some(hash) = &hash {
        GitHistory { hash, commit: &commit, tip: &tip, loader: &loader }.extend(&mut searches, never_enough)?;
    }

    needed::require_read(disk.unread(), &now.inventory.projects, &loader.scope.paths, None)?;

    let [HistorySearch { versions, .. }] = searches;
    let newest: Vec<_> = versions.iter().take(arguments.last.into()).rev().cloned().collect();
    let descriptions = newest.iter().map(|version| version.description.clone()).collect();
    let history = History::from_versions(
        newest.into_iter().map(|version| (version.label, version.snapshot.stored, version.snapshot.references)),
    );
    Ok(SubjectHistory { history, descriptions, total: versions.len(), detected: DEFAULT_PROFILE })
}
