//! `export`: writes resources that adopt a registry's subjects without changing them.

mod overwritten;

use std::collections::{BTreeMap, HashMap};
use std::path::PathBuf;

use futures::{StreamExt, stream};
use serde_json::{Value, json};
use wildmatch::WildMatch;

use crate::api::{Reason, SchemaType, SubjectConfigSpec};
use crate::cli::connect::{RegistryFlags, warn_if_subjects_may_be_hidden};
use crate::cli::output::print_diagnostic;
use crate::cli::output::{self, files, message_line};
use crate::compat::diff::listed;
use crate::gate::progress::progress_bar;
use crate::reconcile::connection::session::Session;
use crate::reconcile::failure::RegistryFailure;
use crate::reconcile::producer::java_strings::{NEEDS_JAVA_STRINGS, has_java_strings};
use crate::reconcile::settings::found;
use crate::registry::admin::{Section, SettingsScope, mode_of};
use crate::registry::settings::Settings;
use crate::registry::{Stored, StoredReference};
use crate::repository::error::CommandError;
use crate::repository::formats::validate::{API_VERSION, Validator, remove_null_fields};
use crate::repository::project::resource_name;
use crate::schema::{CanonicalForm, Subject, Version};

#[derive(clap::Args, Debug)]
pub struct ExportArguments {
    /// The directory for the files, one per subject.
    #[arg(long, short)]
    dir: PathBuf,
    /// Only the subjects that match; * is any text and ? one character. Repeatable.
    #[arg(long, value_name = "GLOB", default_value = "*")]
    subject: Vec<String>,
    /// Leaves out the subjects that match. Repeatable.
    #[arg(long, value_name = "GLOB")]
    exclude: Vec<String>,
    /// The driftPolicy of the Schemas. Use Ignore for subjects that a connector registers.
    #[arg(long, value_name = "POLICY", value_parser = ["Report", "Revert", "Ignore"])]
    drift_policy: Option<String>,
    /// The namespace to write into the resources.
    #[arg(long, short)]
    namespace: Option<String>,
    /// Uses this ClusterSchemaRegistry instead of the SchemaRegistry named default.
    #[arg(long, value_name = "NAME")]
    cluster_registry: Option<String>,
    /// Overwrites files that have other content. Without it, the command says what would be discarded.
    #[arg(long)]
    force: bool,
    #[command(flatten)]
    connection: RegistryFlags,
}

struct ExportedSubject {
    subject: Subject,
    latest: Stored,
    settings: Settings,
}

pub async fn run(arguments: &ExportArguments) -> Result<u8, CommandError> {
    let (all, mut skipped) = read_all_subjects(&arguments.connection.connect().await?.session, arguments).await?;
    let versions: HashMap<_, _> =
        all.iter().map(|exported| (exported.subject.as_str(), exported.latest.version)).collect();
    let (mut validator, mut texts) = (Validator::new(), BTreeMap::new());
    let mut with_java_strings = Vec::new();
    for one in &all {
        let resources = resources_for_subject(one, &versions, arguments);
        if let Some((field, why)) = resources.iter().find_map(|resource| validator.validate(resource).pop()) {
            skipped.push(format!("{:?}: {field}: {why}", one.subject.as_str()));
            continue;
        }
        if one.latest.schema_type == SchemaType::Avro && has_java_strings(&one.latest.text) {
            with_java_strings.push(format!("{:?}", one.subject.as_str()));
        }
        texts.insert(
            arguments.dir.join(resource_name(one.subject.as_str()) + ".yaml"),
            resources.iter().map(files::to_lossless_yaml).collect::<Vec<_>>().join("---\n"),
        );
    }
    let changed = texts.iter().filter_map(|(path, text)| {
        let existing = files::read_existing_file(path).filter(|existing| existing != text)?;
        Some((path, overwritten::describe(&existing, text)))
    });
    let changed: Vec<_> = changed.collect();
    if !arguments.force && !changed.is_empty() {
        let refuse = |(path, loss): (&PathBuf, Option<String>)| {
            let loss = loss.map(|loss| format!(", which would discard {loss}")).unwrap_or_default();
            let why = format!("exists with other content, so nothing was written; add --force to overwrite it{loss}");
            CommandError::for_file(path, why)
        };
        return Err(CommandError::Several(changed.into_iter().map(refuse).collect()));
    }
    texts.iter().try_for_each(|(path, text)| files::write_atomically(path, text))?;
    for (path, loss) in changed.iter().filter_map(|(path, loss)| Some((path.display(), loss.as_ref()?))) {
        print_diagnostic(&format!("warning: {}", message_line(&format!("{path}: discarded {loss}"))));
    }
    if !with_java_strings.is_empty() {
        let warning = format!("{}: {NEEDS_JAVA_STRINGS}; leave that setting out", listed(&with_java_strings));
        print_diagnostic(&format!("warning: {}", message_line(&warning)));
    }
    skipped
        .iter()
        .for_each(|why| print_diagnostic(&format!("schema-registrar: skipped subject {}", message_line(why))));
    output::print(&format!("Subjects exported to {}: {}.\n", arguments.dir.display(), texts.len()))?;
    Ok(u8::from(!skipped.is_empty()))
}

/// The matching subjects, and the errors of those that cannot be read.
async fn read_all_subjects(
    session: &Session,
    arguments: &ExportArguments,
) -> Result<(Vec<ExportedSubject>, Vec<String>), CommandError> {
    let mut names = session.connection.subjects().await?.ok_or_else(CommandError::truncated_subject_list)?;
    let total = names.len();
    let matches =
        |patterns: &[String], name: &str| patterns.iter().any(|pattern| WildMatch::new(pattern).matches(name));
    names.retain(|name| matches(&arguments.subject, name) && !matches(&arguments.exclude, name));
    if names.is_empty() {
        warn_if_subjects_may_be_hidden(&session.connection);
    }
    if names.is_empty() && total > 0 {
        let apart = if arguments.exclude.is_empty() { "" } else { ", apart from those of --exclude" };
        return Err(CommandError::Usage(format!("none of the registry's {total} subjects matches --subject{apart}")));
    }
    let (bar, mut all, mut skipped) = (progress_bar("reading", names.len()), Vec::new(), Vec::new());
    let mut results = stream::iter(&names).map(async |name| (name, read_subject(session, name).await)).buffered(16);
    while let Some((name, result)) = results.next().await {
        match result {
            Ok(one) => all.extend(one),
            Err(failure) if failure.is_of_subject => skipped.push(format!("{name:?}: {}", CommandError::from(failure))),
            Err(failure) => return Err(failure.into()),
        }
        bar.inc(1);
    }
    Ok((all, skipped))
}

async fn read_subject(session: &Session, name: &str) -> Result<Option<ExportedSubject>, RegistryFailure> {
    let subject =
        Subject::parse(name).map_err(|error| RegistryFailure::permanent(Reason::InvalidSubject, error.to_string()))?;
    let (connection, scope) = (&session.connection, SettingsScope::Subject(&subject));
    let Some(latest) = connection.latest(&subject).await? else { return Ok(None) };
    let mut found = found::read(session, scope, None).await?;
    // Declaring it would keep the subject from following a stricter global level.
    found.assume_inherited_level();
    let mut settings = found.own.unwrap_or_default();
    if found.has_modes {
        let (mode, server) = (connection.read_settings(Section::Mode, scope, false).await?, connection.server().await?);
        let may_be_inherited =
            server.dialect().listing.subjects_report_global_mode && mode_of(&mode) == Some(server.global.mode);
        if !may_be_inherited {
            settings.extend(mode);
        }
    }
    // Drops the settings that a SubjectConfig has no field for.
    let known =
        serde_json::from_value::<SubjectConfigSpec>(json!(settings)).map_or(settings, |spec| found::declared(&spec));
    Ok(Some(ExportedSubject { subject, latest, settings: known }))
}

/// The resources for one subject. `versions` has the latest version of each exported subject.
fn resources_for_subject(
    one: &ExportedSubject,
    versions: &HashMap<&str, Version>,
    arguments: &ExportArguments,
) -> Vec<Value> {
    let ExportedSubject { subject, latest, settings } = one;
    let reference = |stored: &StoredReference| match (subject.qualify(&stored.subject), stored.version) {
        (target, Some(version)) if versions.get(&*target) == Some(&version) => {
            json!({"name": stored.name, "schemaRef": {"name": resource_name(&target)}})
        }
        (_, version) => {
            json!({"name": stored.name, "subject": stored.subject, "version": version.map_or(json!("latest"), |version| json!(version.number()))})
        }
    };
    let references =
        Some(latest.references.iter().map(reference).collect::<Vec<_>>()).filter(|references| !references.is_empty());
    let schema = (
        "Schema",
        json!({
            "schemaType": latest.schema_type,
            "schema": indent_if_equivalent(latest),
            "references": references,
            "driftPolicy": arguments.drift_policy,
        }),
    );
    let resource = |(kind, mut spec): (&str, Value)| {
        spec["subject"] = subject.as_str().into();
        spec["registryRef"] = arguments
            .cluster_registry
            .as_ref()
            .map(|name| json!({"kind": "ClusterSchemaRegistry", "name": name}))
            .into();
        let metadata = json!({"name": resource_name(subject.as_str()), "namespace": arguments.namespace});
        let mut resource = json!({"apiVersion": API_VERSION, "kind": kind, "metadata": metadata, "spec": spec});
        remove_null_fields(&mut resource);
        resource
    };
    [schema]
        .into_iter()
        .chain((!settings.is_empty()).then(|| ("SubjectConfig", json!(settings))))
        .map(resource)
        .collect()
}

/// Indents one-line JSON, if that leaves it the same schema.
fn indent_if_equivalent(stored: &Stored) -> String {
    let (text, form) = (&*stored.text, |text: &str| CanonicalForm::read(stored.schema_type, text).ok());
    // Unlike serde_json's, this value type keeps the order of keys.
    let indented =
        serde_json::from_str::<serde_yaml::Value>(text).and_then(|value| serde_json::to_string_pretty(&value)).ok();
    indented
        .filter(|pretty| !text.contains('\n') && pretty.len() < 128 << 10 && form(pretty) == form(text))
        .map_or_else(|| text.to_owned(), |pretty| pretty + "\n")
}
