//! A registry error in the form that status reports.

use crate::api::Reason;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::findings::render;
use crate::findings::sentence;
use crate::registry::RegistryError;

pub type Result<T, E = RegistryFailure> = std::result::Result<T, E>;

/// A registry's failure, ready to be reported.
#[derive(Clone, Debug)]
pub struct RegistryFailure {
    pub reason: Reason,
    /// One line that names the registry and the error.
    pub message: Sentence,
    /// Whether the error is transient.
    pub passes: bool,
    /// Whether it affects only one subject, and so is not reported on the registry resource.
    pub is_of_subject: bool,
}

impl RegistryFailure {
    /// An error of one resource that a user has to fix.
    pub(crate) fn permanent(reason: Reason, message: impl Into<Sentence>) -> RegistryFailure {
        RegistryFailure { reason, message: message.into(), passes: false, is_of_subject: true }
    }

    /// An error of one resource that is retried.
    pub(crate) fn transient(reason: Reason, message: impl Into<Sentence>) -> RegistryFailure {
        RegistryFailure { reason, message: message.into(), passes: true, is_of_subject: true }
    }

    /// An error that affects every resource of a registry.
    pub(crate) fn of_registry(reason: Reason, message: impl Into<Sentence>, is_transient: bool) -> RegistryFailure {
        RegistryFailure { reason, message: message.into(), passes: is_transient, is_of_subject: false }
    }

    /// Whether a retry may succeed. The field keeps its released name.
    pub(crate) fn is_transient(&self) -> bool {
        self.passes
    }

    /// Whether one request got an answer that decides nothing, such as a gateway's 400.
    pub(crate) fn is_unknown_answer(&self) -> bool {
        self.reason == Reason::RegistryError && self.is_transient() && self.is_of_subject
    }

    /// Whether the account has logged in, but lacks the right for a request.
    pub(crate) fn is_denial(&self) -> bool {
        self.reason == Reason::RegistryUnauthorized && self.is_of_subject
    }

    /// Whether even a converged resource must report this error in its own status.
    pub(crate) fn affects_converged(&self) -> bool {
        self.is_of_subject || self.reason == Reason::RegistryIdentityChanged
    }

    /// Converts a client error. `registry` is the name of the registry resource.
    pub fn of(registry: &str, error: &RegistryError) -> RegistryFailure {
        RegistryFailure {
            reason: error.reason(),
            message: sentence!("{}: {error}", Term::registry(registry)),
            passes: error.is_transient(),
            is_of_subject: error.is_of_subject(),
        }
    }
}

/// For logs, and for errors that wrap it.
impl std::fmt::Display for RegistryFailure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&render::for_resource(&self.message))
    }
}

/// Two failures are the same if status would show no difference.
impl PartialEq for RegistryFailure {
    fn eq(&self, other: &RegistryFailure) -> bool {
        let key =
            |failure: &RegistryFailure| (failure.reason, failure.passes, failure.is_of_subject, failure.to_string());
        key(self) == key(other)
    }
}

impl Eq for RegistryFailure {}
