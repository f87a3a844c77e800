//! Why a connection is suspended, and when that ends. Pure.

use tokio::time::Instant;

use crate::api::{ACCEPT_IDENTITY_ANNOTATION, Reason, SchemaRegistry};
use crate::reconcile::{ObjectKey, RegistryFailure, Timings, key_of};

/// The result of checking the newest recorded versions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// At least one recorded version still has its id.
    Intact,
    /// Every version that could be checked is lost. The count is zero if no version is recorded.
    Lost(usize),
    /// Versions are recorded, but none could be read.
    Unreadable,
    /// The newest versions are back, but the registry is still in IMPORT mode.
    Restoring,
}

/// Why no resource may use a connection.
#[derive(Clone, Debug, PartialEq)]
pub enum Hold {
    /// The registry is replaying its storage.
    Loading,
    /// Recorded versions are missing, possibly only on a node that lags.
    Suspect { since: Instant, epoch: Option<String> },
    /// The recorded versions stayed missing. `epoch` is the accept-identity annotation at that time.
    IdentityChanged { epoch: Option<String> },
}

/// The command that makes the operator forget the versions recorded so far.
pub fn accept_command(registry: &ObjectKey) -> String {
    let object = match registry.is_cluster_scoped() {
        true => format!("rcregistry {}", registry.name),
        false => format!("rregistry {} --namespace {}", registry.name, registry.namespace),
    };
    // Flux removes annotations that kubectl's default field manager owns.
    format!(
        "kubectl annotate --field-manager=flux-client-side-apply --overwrite {object} {ACCEPT_IDENTITY_ANNOTATION}=$(date +%s)"
    )
}

/// The command that shows how the ids come back: from the backups, or else from the Schemas' statuses.
fn restore_command(resource: &SchemaRegistry) -> String {
    let mut words = vec!["schema-registrar", "restore"];
    let name = key_of(resource).qualified();
    match &resource.spec.backup {
        Some(backup) => {
            words.push(&backup.url);
            words.extend(backup.endpoint.iter().flat_map(|endpoint| ["--endpoint", endpoint]));
            words.extend(backup.region.iter().flat_map(|region| ["--region", region]));
        }
        None => words.extend(["--cluster", "--connection", name.trim_start_matches('/')]),
    }
    words.extend(resource.spec.urls.first().into_iter().flat_map(|url| ["--registry", url]));
    words.into_iter().map(shell_word).collect::<Vec<_>>().join(" ")
}

fn shell_word(word: &str) -> String {
    let is_plain = word.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._/:=".contains(&byte));
    if is_plain { word.to_owned() } else { format!("'{}'", word.replace('\'', r"'\''")) }
}

impl Hold {
    pub fn error(&self, resource: &SchemaRegistry) -> RegistryFailure {
        let key = &key_of(resource);
        let registry = &key.name;
        let (reason, problem) = match self {
            Hold::Loading => (Reason::RegistryUnavailable, "is still loading its schemas".to_owned()),
            Hold::Suspect { .. } => (Reason::RegistryUnavailable, "does not return versions that it had".to_owned()),
            Hold::IdentityChanged { .. } => (
                Reason::RegistryIdentityChanged,
                format!(
                    "has lost versions, so nothing is written until their ids are back and it has left IMPORT mode; to \
                     bring them back, run: {}; {}only if it was replaced on purpose, and old messages may be misread, \
                     allow writes again with: {}",
                    restore_command(resource),
                    if resource.spec.backup.is_some() {
                        "for newer versions, then run restore --cluster; "
                    } else {
                        ""
                    },
                    accept_command(key)
                ),
            ),
        };
        let message = format!("registry {registry:?} {problem}");
        RegistryFailure::of_registry(reason, message, reason == Reason::RegistryUnavailable)
    }

    /// The next state after a data-loss check of a ready registry. None lifts the suspension.
    pub(crate) fn next(
        &self,
        evidence: Evidence,
        current_epoch: &Option<String>,
        now: Instant,
        timings: &Timings,
    ) -> Option<Hold> {
        match self {
            Hold::Loading => None,
            _ if evidence == Evidence::Intact => None,
            Hold::Suspect { epoch, .. } | Hold::IdentityChanged { epoch } if epoch != current_epoch => None,
            Hold::Suspect { since, epoch } if now >= *since + timings.data_loss_confirmation => {
                Some(Hold::IdentityChanged { epoch: epoch.clone() })
            }
            _ => Some(self.clone()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[rstest::rstest]
    #[case::without_backup(r#"{"urls": ["http://sr:8081"]}"#, "--cluster --connection main --registry http://sr:8081")]
    #[case::with_backup(
        r#"{"urls": ["http://sr/$(a)'b"], "backup": {"url": "s3://b/p", "region": "eu"}}"#,
        r"s3://b/p --region eu --registry 'http://sr/$(a)'\''b'"
    )]
    fn the_restore_command_is_safe_to_paste(#[case] spec: &str, #[case] expected: &str) {
        let resource = SchemaRegistry::new("main", serde_json::from_str(spec).unwrap());
        assert_eq!(restore_command(&resource), format!("schema-registrar restore {expected}"));
    }

    #[test]
    fn confirmed_data_loss_suspends_until_it_is_recovered_or_accepted() {
        let since = Instant::now();
        let (suspect, changed) = (Hold::Suspect { since, epoch: None }, Hold::IdentityChanged { epoch: None });
        for (hold, evidence, epoch, seconds, expected) in [
            (&suspect, Evidence::Lost(2), None, 9, Some(&suspect)),
            (&suspect, Evidence::Lost(2), None, 10, Some(&changed)),
            (&suspect, Evidence::Intact, None, 10, None),
            (&changed, Evidence::Lost(0), None, 99, Some(&changed)),
            (&changed, Evidence::Restoring, None, 99, Some(&changed)),
            (&changed, Evidence::Intact, None, 99, None),
            (&changed, Evidence::Lost(0), Some("1".to_owned()), 99, None),
        ] {
            let now = since + Duration::from_secs(seconds);
            assert_eq!(hold.next(evidence, &epoch, now, &Timings::REAL).as_ref(), expected);
        }
    }
}
