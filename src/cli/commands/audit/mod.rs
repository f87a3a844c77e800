//! `audit`: what the policies say about the schemas that already exist, in a repository or in a registry.

mod input;
mod registry;
mod report;
mod repository;
mod text;

use std::path::PathBuf;

use self::input::Input;
use crate::cli::connect::RegistryFlags;
use crate::cli::output::{self, Format, files};
use crate::repository::error::CommandError;
use crate::repository::tree::disk::Disk;

#[derive(clap::Args, Debug)]
pub struct AuditArguments {
    /// Files or directories with the policies and, without --registry, the schemas. - is standard input.
    #[arg(value_name = "PATH", default_value = ".")]
    paths: Vec<PathBuf>,
    /// Only the subjects that match; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB", default_value = "*")]
    subject: Vec<String>,
    /// Only the resources whose registryRef has this name, and the policies of that registry resource.
    #[arg(long, value_name = "NAME")]
    registry_name: Option<String>,
    /// The project file. Default: the nearest registrar.yaml of each file.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// The output format.
    #[arg(long, short, value_enum, default_value_t, value_name = "FORMAT")]
    output: Format,
    /// Also writes a self-contained page.
    #[arg(long, value_name = "FILE")]
    html: Option<PathBuf>,
    /// Lists every subject and every violation.
    #[arg(long, short)]
    verbose: bool,
    #[command(flatten)]
    connection: RegistryFlags,
}

pub async fn run(arguments: &AuditArguments) -> Result<u8, CommandError> {
    let disk = Disk::default();
    let input = Input::read(&disk, &arguments.paths, arguments.config.as_deref(), arguments.registry_name.clone())?;
    let audit = match arguments.connection.urls().first() {
        Some(_) => registry::audit(&input, &arguments.subject, &arguments.connection.connect().await?.session).await?,
        None => repository::audit(&input, &arguments.subject)?,
    };
    if audit.is_empty() {
        let place = if arguments.connection.is_given() { "the registry" } else { "these paths" };
        return Err(CommandError::Usage(format!("found no schema to audit in {place}; check that, and --subject")));
    }
    let report = audit.into_report(&input.declarations());
    if let Some(file) = &arguments.html {
        files::write_page(file, include_str!("page.html"), &report)?;
    }
    output::print(&match arguments.output {
        Format::Human => text::render(&report, arguments.verbose),
        Format::Json => output::escape_controls_in_json(&format!("{:#}\n", serde_json::json!(report))),
    })?;
    Ok(u8::from(!report.complete))
}
