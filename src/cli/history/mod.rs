//! `history`: which version of a subject can read which.

mod matrix;

use std::path::{Path, PathBuf};

use self::matrix::Matrix;
use super::connect::RegistryFlags;
use super::error::CliError;
use super::input::catalog::Catalog;
use super::input::git::Repository;
use super::input::project::Project;
use super::input::tree::{Selection, Tree};
use super::review::baseline::Baseline;
use super::{files, output, values};
use crate::compat::assess::Versions;
use crate::compat::model::profile::{CONFLUENT_8_3, Policy, Profile};
use crate::reconcile::history::{self, History};
use crate::schema::{Reading, Subject};

#[derive(clap::Args, Debug)]
pub struct HistoryArguments {
    /// A subject of --registry, or else a manifest or schema file in git.
    #[arg(value_name = "SUBJECT|FILE")]
    target: String,
    /// The subject, if the file has several Schemas.
    #[arg(long, conflicts_with = "registry")]
    subject: Option<String>,
    /// The git revision at which the history ends.
    #[arg(long, default_value = "HEAD", conflicts_with = "registry")]
    rev: String,
    /// A directory with the schemas that the file references.
    #[arg(long, short = 'I', value_name = "DIR", conflicts_with = "registry")]
    include: Vec<PathBuf>,
    /// Only this many of the newest versions.
    #[arg(long, value_name = "N", default_value_t = 25, value_parser = clap::value_parser!(u8).range(1..=100))]
    last: u8,
    /// The registry rules to apply. Default: the registry's if they are known, or else confluent-8.3.
    #[arg(long, value_parser = values::profile)]
    profile: Option<&'static Profile>,
    /// Also writes a self-contained page, where a click on a cell shows the differences.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &HistoryArguments) -> Result<u8, CliError> {
    let (history, total, detected) =
        if arguments.connection.registry.is_some() { from_registry(arguments).await? } else { from_git(arguments)? };
    let Some(newest) = history.numbers().pop() else {
        return Err(CliError::Usage(format!("{:?} has no versions", arguments.target)));
    };
    let known = Some(detected).filter(|it| history.stored(newest).is_some_and(|stored| it.judges(stored.schema_type)));
    let matrix = Matrix::new(&arguments.target, &history, total, arguments.profile.or(known).unwrap_or(&CONFLUENT_8_3));
    if let Some(file) = &arguments.html {
        if files::existing(file).is_some_and(|it| !it.is_empty() && !it.starts_with("<!doctype html>")) {
            return Err(CliError::file(file, "exists and is not a history page; name another file"));
        }
        // The extension turns on escaping.
        let page = minijinja::Environment::new().render_named_str("page.html", include_str!("page.html"), &matrix);
        files::write(file, &page.map_err(|error| CliError::file(file, error))?)?;
    }
    output::print(&matrix.text())?;
    Ok(0)
}

/// The newest versions, the number of all versions, and the rules.
type Found = (History, usize, &'static Profile);

async fn from_registry(arguments: &HistoryArguments) -> Result<Found, CliError> {
    let subject = Subject::parse(&arguments.target).map_err(|error| CliError::Usage(error.to_string()))?;
    let session = arguments.connection.connect().await?.session;
    let all = session.connection.versions(&subject).await?;
    let history = history::read_listed(
        &session,
        &subject,
        Default::default(),
        &all[all.len().saturating_sub(arguments.last.into())..],
        &mut Default::default(),
    )
    .await?;
    Ok((
        history,
        all.len(),
        crate::registry::profile::choose(session.server.implementation, session.server.version.as_deref()).profile,
    ))
}

fn from_git(arguments: &HistoryArguments) -> Result<Found, CliError> {
    let file = Path::new(&arguments.target);
    if !file.is_file() {
        return Err(CliError::file(file, "no such file; for a subject, add --registry URL"));
    }
    let (selection, tree) = Selection::discover(
        &[&arguments.include[..], &[file.to_owned()]].concat(),
        Project::load(None, &[file.to_owned()])?,
    )?;
    let catalog = |tree: &Tree| Catalog::new(selection.resources(tree).into_iter().flatten().collect());
    let now = catalog(&tree);
    let in_file =
        now.resources.iter().filter(|it| Path::new(it.document.file()).canonicalize().ok() == file.canonicalize().ok());
    let mut found: Vec<_> = in_file.filter_map(|it| Some((it, it.schema()?, now.subject(it)?.ok()?))).collect();
    found.retain(|it| arguments.subject.as_ref().is_none_or(|subject| *subject == it.2));
    let [(resource, schema, subject)] = &found[..] else {
        return Err(CliError::file(file, format!("has {} matching Schemas; select one with --subject", found.len())));
    };
    let incomplete = |why: String| CliError::file(file, format!("{why} (-I DIR adds the files that it references)"));
    now.snapshot(resource, schema)
        .map_err(|it| incomplete(it.to_string()))?
        .parse(Reading::New, &CONFLUENT_8_3)
        .map_err(|it| incomplete(it.to_string()))?;
    let mut baseline = Baseline::default();
    Repository::open(&selection, &arguments.rev)?
        .replay(|commit, tree| baseline.add(&format!("commit {commit}"), catalog(tree)))?;
    let all = baseline.versions(&now, resource, subject);
    let newest = all.iter().skip(all.len().saturating_sub(arguments.last.into())).cloned();
    Ok((
        History::from_versions(Policy::default(), newest.map(|(label, it)| (label, it.stored, it.references))),
        all.len(),
        &CONFLUENT_8_3,
    ))
}
