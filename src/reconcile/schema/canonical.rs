//! Computes canonical forms of the spec (cached) and of stored versions.

use std::sync::Arc;

use sha2::{Digest, Sha256};
use tokio::time::Instant;

use super::state::ReadForm;
use super::{SchemaState, Target, contract};
use crate::api::{ReferenceStatus, SchemaSpec, SchemaType};
use crate::reconcile::{Env, ObjectState};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Subject, TextError, Version, is_plainly_another_type};

/// The longest text, in bytes, that is parsed on the async thread. Longer ones use a blocking thread.
const PARSE_IN_PLACE: usize = 16 * 1024;

/// The canonical form of the spec's text, without references. Cached in `state`.
pub async fn form_of(
    spec: &SchemaSpec,
    text: &str,
    generation: i64,
    env: &Env,
    state: &mut ObjectState<SchemaState>,
) -> ReadForm {
    let schema_type = spec.schema_type;
    let digest: [u8; 32] = Sha256::digest(text).into();
    let is_same_text = state.own.text_digest == digest;
    state.own.text_digest = digest;
    match &state.own.form {
        Some((known, form)) if *known == generation && is_same_text => return form.clone(),
        // The cached form is of another text or generation, so the Schema was edited.
        Some(_) => state.mark_edited(Instant::now()),
        None => {}
    }

    let form = match read_form(schema_type, text, env).await {
        Ok(form) => {
            let form = form.with_contract(contract::declared(spec));
            let fingerprint = form.fingerprint();
            Ok((Arc::new(form), fingerprint))
        }
        // A wrong `schemaType` explains the failure better than a syntax error.
        Err(error) => Err(is_plainly_another_type(schema_type, text).unwrap_or(error)),
    };
    state.own.form = Some((generation, form.clone()));
    form
}

/// The canonical form of a text, without references.
pub async fn read_form(schema_type: SchemaType, text: &str, env: &Env) -> Result<CanonicalForm, TextError> {
    if text.len() <= PARSE_IN_PLACE {
        return CanonicalForm::read(schema_type, text);
    }
    let _permit = env.parsers.acquire().await;
    let owned = text.to_owned();
    let parsed = tokio::task::spawn_blocking(move || CanonicalForm::read(schema_type, &owned)).await;
    // If the parse panicked, repeat it on this task, where the panic is logged with the object's name.
    parsed.unwrap_or_else(|_| CanonicalForm::read(schema_type, text))
}

/// The canonical form of a stored version, if it parses.
pub async fn form_in(target: &Target, stored: &Stored) -> Option<CanonicalForm> {
    let form = read_form(stored.schema_type, &stored.text, &target.session.env).await.ok()?;
    Some(with_references(form, &target.subject, &references_of(stored)))
}

/// Makes references part of a form, and so of its fingerprint.
pub fn with_references(form: CanonicalForm, subject: &Subject, references: &[ReferenceStatus]) -> CanonicalForm {
    form.with_references(
        subject,
        references.iter().map(|reference| (reference.name.as_str(), reference.subject.as_str(), reference.version)),
    )
}

/// The references of a stored version. The id is 0, because the registry does not return it. The version -1 means
/// "latest".
pub fn references_of(stored: &Stored) -> Vec<ReferenceStatus> {
    let all = stored.references.iter().cloned();
    all.map(|reference| ReferenceStatus {
        name: reference.name,
        subject: reference.subject,
        version: reference.version.map_or(-1, Version::number),
        id: 0,
    })
    .collect()
}
