//! Learns how the registry spells the spec, where the canonical form cannot tell. Reads only.
//!
//! Confluent's normalization rewrites Protobuf options, such as `0xFF` to `255`. Its lookup compares whole files, so a
//! version that it finds has exactly the spec's schema, and so has every other version with that version's text.

use crate::api::SchemaType;
use crate::reconcile::Result;
use crate::reconcile::schema::contract::{ContractEntry, accepted, completed};
use crate::reconcile::schema::{Target, form_in};
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Version};

/// Whether a match of the registry's lookup proves that two texts are the same schema.
pub fn is_exact(target: &Target) -> bool {
    target.session.quirks().normalizes_like_confluent && target.candidate.schema_type == SchemaType::Protobuf
}

/// Whether an Avro type may be inlined in one of the spec and the latest version, and referenced in the other. Their
/// texts then differ, but a match of the lookup still proves that they are the same schema.
pub fn may_inline_types(target: &Target, latest: &Stored) -> bool {
    target.session.quirks().normalizes_like_confluent
        && target.candidate.schema_type == SchemaType::Avro
        && !(target.references.is_empty() && latest.references.is_empty())
}

/// Whether a stored text is what is left of the spec after Avro's parser, which drops the `doc` of a map, for example.
pub fn lacks_only_dropped_attributes(target: &Target, stored: &CanonicalForm) -> bool {
    target.session.quirks().normalizes_like_confluent
        && target.candidate.schema_type == SchemaType::Avro
        && (*target.form).clone().without_dropped_attributes() == *stored
}

/// Sets `Target::spelling`, if some version has the spec's schema. `looked_up` is the result of a lookup without a
/// contract, and `undeclared` has the entries that the next version would keep.
pub async fn learn(
    target: &Target,
    latest: &Stored,
    looked_up: Option<Version>,
    undeclared: &[ContractEntry],
) -> Result<()> {
    let version = match looked_up {
        None => look_up_with_contract(target, latest, undeclared).await?,
        found => found,
    };
    let stored = match version {
        Some(version) if version == latest.version => Some(latest.clone()),
        Some(version) => target.version(version).await?,
        None => None,
    };
    if let Some(stored) = stored.filter(|stored| stored.schema_type == target.candidate.schema_type)
        && let Some(form) = form_in(target, &stored).await
        && form.references() == target.form.references()
    {
        target.spelling.get_or_init(|| form);
    }
    Ok(())
}

/// The lookup compares contracts too, so this one sends the contract that the next version would get.
async fn look_up_with_contract(
    target: &Target,
    latest: &Stored,
    undeclared: &[ContractEntry],
) -> Result<Option<Version>> {
    let declared = accepted(&target.contract, target.session.connection.contracts());
    let mut contract = target.stored_contract(latest.version).await?;
    contract.extend(completed(&declared, &contract, undeclared));
    if contract.is_empty() {
        return Ok(None);
    }
    target.lookup_with(&target.references, Some(&contract)).await
}
