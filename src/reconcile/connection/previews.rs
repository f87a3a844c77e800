//! Keeps previews out of production's server, also under another URL than production's resource has.

use crate::api::{ManagedKind, Reason};
use crate::reconcile::{Connection, Env, ObjectKey, RegistryFailure, Result, registry_name};
use crate::schema::{Subject, Version};

/// Fails if the connection is for previews, and its server has the newest version that production has registered.
pub async fn expect_own_server(connection: &Connection, env: &Env) -> Result<()> {
    if connection.resource.spec.disposable != Some(true) {
        return Ok(());
    }
    let cluster_registries = env.resources.cluster_registries();
    let bindings = env.bindings(&connection.resource, &cluster_registries);
    let productions: Vec<_> = bindings.production_registries().map(|production| production.key.clone()).collect();
    for production in productions {
        let Some((id, subject, version)) = newest_version(&production, env) else { continue };
        match connection.version(&subject, version).await {
            Ok(Some(stored)) if stored.id.0 == id => {
                // The subject is another team's, so the message does not name it.
                let message = format!(
                    "the server of {} has the schemas of {}, whose serializers would find this draft there; ask its owner \
                     to correct its URL",
                    registry_name(&connection.registry),
                    registry_name(&production)
                );
                return Err(RegistryFailure::permanent(Reason::AccessDenied, message));
            }
            Ok(_) => {}
            // An account for previews need not be able to read the default context.
            Err(failure) if failure.is_of_subject && !failure.is_transient() => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(())
}

/// The highest id that a Schema of this registry resource has in the default context, with its subject and version.
fn newest_version(registry: &ObjectKey, env: &Env) -> Option<(i64, Subject, Version)> {
    let schemas = env.index().users(ManagedKind::Schema, registry);
    let applied = |key: &ObjectKey| {
        env.with_schema(key, |schema| {
            let status = schema.status.as_ref()?;
            let applied = status.last_applied.as_ref()?;
            let subject =
                Subject::parse(status.subject.as_ref()?).ok().filter(|subject| subject.context().is_none())?;
            Some((applied.id, subject, Version::new(applied.version)?))
        })?
    };
    schemas.iter().filter_map(applied).max_by_key(|(id, ..)| *id)
}
