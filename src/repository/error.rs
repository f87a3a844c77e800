//! The errors that end a command with exit code 2.

use std::path::Path;

use super::paths;
use crate::api::Reason;
use crate::findings::Sentence;
use crate::findings::render;
use crate::reconcile::failure::RegistryFailure;
use crate::repository::formats::source::InputError;

#[derive(Debug, thiserror::Error)]
pub enum CommandError {
    #[error(transparent)]
    Input(#[from] InputError),
    #[error("{file}: {why}")]
    File { file: String, why: String },
    #[error("{}: no such file or directory; {}", paths::display(.0), advice_for_missing(.0))]
    Missing(std::path::PathBuf),
    #[error("{}", describe_registry_error(.0))]
    Registry(RegistryFailure),
    /// Its message says whether the token endpoint rejected the client, or the registry rejected the token.
    #[error("{0}")]
    OAuth2(RegistryFailure),
    /// The first request to the registry got no response.
    #[error("{0}")]
    Timeout(String),
    #[error("git: {0}")]
    Git(String),
    /// Git has not delivered what a repository holds, so this must never pass for an answer.
    #[error("git: {0}")]
    GitFailed(String),
    #[error("cannot render environment {environment:?}: {why}")]
    Render { environment: String, why: String },
    #[error("--cluster: {0}")]
    Cluster(String),
    #[error("{0}")]
    Usage(String),
    /// A finding that ends the command.
    #[error("{}", render::for_resource(.0))]
    Stopped(Sentence),
    #[error("cannot write the output: {0}")]
    Output(#[from] std::io::Error),
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))]
    Several(Vec<CommandError>),
}

impl CommandError {
    /// One line for each error.
    pub fn message_lines(&self) -> Vec<String> {
        match self {
            CommandError::Several(all) => all.iter().flat_map(CommandError::message_lines).collect(),
            one => vec![one.to_string()],
        }
    }

    /// The file that the first error is about, as it is displayed.
    pub fn file(&self) -> Option<&str> {
        match self {
            CommandError::File { file, .. } => Some(file),
            CommandError::Input(error) => error.file(),
            CommandError::Several(all) => all.first()?.file(),
            _ => None,
        }
    }

    pub fn truncated_subject_list() -> CommandError {
        CommandError::Usage("the registry truncates its subject list; on Apicurio, expose /apis/registry or raise apicurio.ccompat.max-subjects".into())
    }

    pub fn for_file(path: impl AsRef<Path>, why: impl ToString) -> CommandError {
        CommandError::File { file: path.as_ref().display().to_string(), why: why.to_string() }
    }
}

impl From<RegistryFailure> for CommandError {
    fn from(failure: RegistryFailure) -> CommandError {
        CommandError::Registry(failure)
    }
}

fn advice_for_missing(missing: &Path) -> &'static str {
    let lacks_submodule = |top: &Path| {
        let modules = std::fs::read_to_string(top.join(".gitmodules")).unwrap_or_default();
        let mut listed = modules.lines().filter_map(|line| Some(top.join(line.trim().strip_prefix("path = ")?)));
        listed.any(|path| paths::one_contains_the_other(missing, &path) && !path.join(".git").exists())
    };
    if missing.ancestors().any(lacks_submodule) {
        "its submodule is not checked out, so run git submodule update --init"
    } else {
        "correct that path in the command, or under include in registrar.yaml"
    }
}

/// The message for a registry error. It names command-line flags where the operator's names Secrets and spec fields.
fn describe_registry_error(failure: &RegistryFailure) -> String {
    match failure.reason {
        Reason::RegistryUnauthorized if !failure.is_of_subject => "the registry rejected the credentials, or needs some; check SCHEMA_REGISTRAR_USERNAME and SCHEMA_REGISTRAR_PASSWORD, --username and --password-file, --token-file or --oauth2-token-url, or the file of --command-config".to_owned(),
        Reason::RegistryUnavailable if !failure.is_transient() => format!("{failure} (on the command line: --ca-file, --cert-file and --key-file)"),
        _ => failure.to_string(),
    }
}
