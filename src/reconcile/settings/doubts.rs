//! Collects the reasons not to loosen a level now. No IO.

use tokio::time::Instant;

use super::level::ReasonToWait;
use crate::api::ManagedKind;
use crate::reconcile::Session;
use crate::registry::admin::SettingsScope;
use crate::sync::lock;

pub fn about(scope: SettingsScope<'_>, session: &Session) -> Vec<ReasonToWait> {
    let env = &session.env;
    let mut doubts = Vec::new();
    if env.resources.is_incomplete() {
        let message = "a watched namespace cannot be listed, and may declare a stricter one; restore the operator's \
                       Role there, or remove the namespace from watchNamespaces";
        doubts.push(ReasonToWait::unknown_level(message.to_owned()));
    }
    let SettingsScope::Subject(subject) = scope else { return doubts };
    let subject = subject.without_default_context();
    let id = session.registry_id();

    let configs = env.claimants(ManagedKind::SubjectConfig, subject, &id);
    let schemas = env.claimants(ManagedKind::Schema, subject, &id);
    if configs.iter().any(|key| env.with_config(key, |_| ()).is_none())
        || schemas.iter().any(|key| env.with_schema(key, |_| ()).is_none())
    {
        let message = "another resource of this subject cannot be decoded; ask its owner to correct it";
        doubts.push(ReasonToWait::unknown_level(message.to_owned()));
    }

    let deleted = lock(&env.deleted_levels).of(subject);
    for deleted in deleted.into_iter().filter(|deleted| Instant::now() < deleted.grace_until) {
        if env.registry_id_at(&deleted.registry).is_none_or(|other| other.is_same(&id)) {
            let message = format!("a resource with {} was just deleted, and may only be renamed", deleted.level);
            doubts.push(ReasonToWait { level: Some(deleted.level), message, is_brief: true });
        }
    }

    let repository = &env.repository_levels;
    for file in repository.unreadable.iter().filter(|file| file.may_declare_level_of(subject)) {
        doubts.push(ReasonToWait::unknown_level(format!(
            "a file that may declare it cannot be read; correct {}",
            file.error
        )));
    }
    for (level, file) in repository.outside.get(subject).into_iter().flatten() {
        let message = format!(
            "{file} declares {level} for it; if that is for this registry, add its path to the command, and otherwise \
             exclude it in registrar.yaml"
        );
        doubts.push(ReasonToWait { level: Some(*level), message, is_brief: false });
    }
    doubts
}
