//! Lists the subjects to which the patterns of `spec.levels` are applied.

use crate::api::Reason;
use crate::findings::Term;
use crate::findings::sentence;
use crate::reconcile::{Connection, RegistryFailure, Result};

/// Fails if the registry lists only some of them.
pub async fn all_subjects(connection: &Connection) -> Result<Vec<String>> {
    let Some(names) = connection.subjects().await? else {
        let message = sentence!(
            "{} lists only some of its subjects; raise its limit, or expose Apicurio's native API",
            Term::registry(&connection.registry.name)
        );
        return Err(RegistryFailure::permanent(Reason::RegistryError, message));
    };
    Ok(names.into_iter().collect())
}
