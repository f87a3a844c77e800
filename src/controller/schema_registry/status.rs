//! The status of a `SchemaRegistry`. Pure.

use std::sync::Arc;

use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};

use crate::api::{
    AppliedSettings, ImplementationStatus, Management, Reason, Role, SchemaRegistry, SchemaRegistryStatus, condition,
    find_condition,
};
use crate::findings::sentence;
use crate::reconcile::bindings::subject_pattern::find_ambiguous;
use crate::reconcile::settings::task::RetainedSetting;
use crate::reconcile::{ConditionStatus, Progress, RegistryFailure, Verdict, conditions, frozen, one_line};
use crate::registry::ServerInfo;

/// The CRD's limit. A longer release from the registry would make the status invalid.
const MAX_VERSION: usize = 128;

pub fn status(
    registry: &SchemaRegistry,
    observed: &Observed,
    before: &SchemaRegistryStatus,
    now: &Time,
) -> SchemaRegistryStatus {
    let generation = registry.metadata.generation.unwrap_or_default();
    let verdict = verdict(registry, observed);
    let mut conditions = match observed {
        Observed::Paused => frozen(&verdict, &before.conditions, before.observed_generation, now),
        _ => conditions(&verdict, &before.conditions, generation, now),
    };
    if registry.spec.tls.as_ref().is_some_and(|tls| tls.insecure_skip_verify) {
        let since = find_condition(&before.conditions, condition::INSECURE).map(|known| &known.last_transition_time);
        conditions.push(Condition {
            type_: condition::INSECURE.to_owned(),
            status: "True".to_owned(),
            reason: Reason::InsecureSkipVerify.to_string(),
            message: "the registry's certificate is not verified; replace insecureSkipVerify with caRef".to_owned(),
            observed_generation: conditions.first().and_then(|ready| ready.observed_generation),
            last_transition_time: since.unwrap_or(now).clone(),
        });
    }
    match observed {
        Observed::Paused => SchemaRegistryStatus { conditions, ..before.clone() },
        Observed::Failed(_) => {
            SchemaRegistryStatus { observed_generation: Some(generation), conditions, ..before.clone() }
        }
        Observed::Connected { server, identity, global, .. } => SchemaRegistryStatus {
            observed_generation: Some(generation),
            implementation: Some(ImplementationStatus {
                profile: Some(server.dialect().profile.profile.name.to_owned()),
                name: server.implementation.to_string(),
                version: server.version.as_deref().map(|version| one_line(version, MAX_VERSION)),
            }),
            identity: Some(identity.clone()),
            compatibility: server.global.level,
            mode: Some(server.global.mode),
            levels: before.levels.clone(),
            inherited_settings: before.inherited_settings.clone(),
            applied_settings: global.as_ref().map_or(before.applied_settings, |global| global.applied.for_status()),
            loosening_levels: before.loosening_levels.clone(),
            loosened_subjects: before.loosened_subjects.clone(),
            unanswered_writes: before.unanswered_writes.clone(),
            advice: before.advice.clone(),
            backup: before.backup.clone(),
            loss: before.loss.clone(),
            conditions,
        },
    }
}

/// The content of the conditions.
pub fn verdict(registry: &SchemaRegistry, observed: &Observed) -> Verdict {
    match observed {
        Observed::Paused => {
            let message = "paused: nothing in this registry is reconciled until the annotation \
                           schemaregistrar.dev/paused is removed";
            Verdict::new(ConditionStatus::Unknown, Progress::Settled, Reason::Paused, message.to_owned())
        }
        Observed::Connected { global_failure: Some(failure), .. } => {
            let message = sentence!("spec.global: {}", failure.message);
            Verdict::of(&RegistryFailure { message, ..failure.clone() })
        }
        Observed::Connected { server, .. } => match find_ambiguous(registry.spec.access.as_deref().unwrap_or_default())
        {
            Some(ambiguous) => Verdict::of(&RegistryFailure::permanent(Reason::InvalidResource, ambiguous.to_string())),
            None => {
                Verdict::new(ConditionStatus::True, Progress::Settled, Reason::Connected, connected(registry, server))
            }
        },
        Observed::Failed(failure) => Verdict::of(failure),
    }
}

fn connected(registry: &SchemaRegistry, server: &ServerInfo) -> String {
    let product = match &server.version {
        Some(version) => format!("{} {version}", server.implementation),
        None => server.implementation.to_string(),
    };
    if registry.spec.role == Some(Role::Replica) {
        return format!("connected to {product}; it is a replica, so nothing is written");
    }
    match registry.spec.management {
        Management::Full => format!("connected to {product}"),
        Management::Observe => format!("connected to {product}; management is Observe, so nothing is written"),
    }
}

/// The observed state of a connection.
pub(crate) enum Observed {
    Paused,
    Connected {
        server: Arc<ServerInfo>,
        identity: String,
        /// Why `spec.global` is not in effect.
        global_failure: Option<RegistryFailure>,
        /// None if the global settings could not be read.
        global: Option<GlobalRecord>,
    },
    Failed(RegistryFailure),
}

/// What `spec.global` has applied, and what of that has outlived its declaration.
#[derive(Default)]
pub(crate) struct GlobalRecord {
    pub applied: AppliedSettings,
    pub retained: Vec<RetainedSetting>,
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use k8s_openapi::jiff::Timestamp;

    use super::*;
    use crate::registry::{Capabilities, GlobalSettings, Implementation};

    #[test]
    fn overlong_registry_version_is_truncated_in_status() {
        let spec = serde_json::from_value(serde_json::json!({ "urls": ["http://registry:8081"] })).unwrap();
        let server = ServerInfo {
            implementation: Implementation::Confluent,
            version: Some("8".repeat(300)),
            cluster_id: None,
            capabilities: Capabilities::of(Implementation::Confluent, None),
            global: GlobalSettings { level: None, mode: crate::api::Mode::Readwrite },
        };
        let observed = Observed::Connected {
            global_failure: None,
            global: None,
            server: Arc::new(server),
            identity: "http://registry:8081".into(),
        };
        let registry = SchemaRegistry::new("default", spec);
        let now = Time(Timestamp::UNIX_EPOCH);
        let status = status(&registry, &observed, &SchemaRegistryStatus::default(), &now);
        assert!(status.implementation.and_then(|shown| shown.version).is_some_and(|version| version.len() <= 128));
    }
}
