//! Advice on references.

use super::messages::{advice, listed};
use super::model::Advice;
use crate::codes::Code;
use crate::findings::Remedy;
use crate::schema::Version;

/// Advice for a change in referenced schemas only. `changed` lists the reference names.
pub fn reference_bump(changed: &[&str]) -> Option<Advice> {
    if changed.is_empty() {
        return None;
    }
    let message = format!(
        "the text is unchanged, but its reference {} changed, which creates a new version with a new id",
        listed(changed)
    );
    Some(advice(Code::ReferenceBump, "", message, "check that a new version is intended"))
}

/// Advice for an Avro text that stays the same while its data changes. `changed` lists the reference names.
pub(crate) fn shared_type_changed(changed: &[&str], old_name: &str, is_union: bool) -> Option<Advice> {
    if changed.is_empty() {
        return None;
    }
    let names: Vec<_> = changed.iter().map(|name| format!("{name:?}")).collect();
    let message = format!(
        "shared type {} changed, but this schema keeps the text of {old_name}, so running readers with Confluent's \
         Node client, or its Go client before 2.16.1, fail or return wrong values",
        listed(&names)
    );
    let remedy = if is_union { Remedy::DeserializerPerId } else { Remedy::InlineSharedTypes };
    Some(advice(Code::SharedTypeChanged, "", message, remedy))
}

/// Advice for a reference that uses a version number.
pub fn pinned_reference(name: &str, subject: &str, version: Version) -> Advice {
    let message = format!(
        "reference \"{name}\" is pinned to version {version} of subject \"{subject}\", which may be a different \
         schema in another registry or context"
    );
    let remedy = "use schemaRef or version: latest before you apply this elsewhere";
    advice(Code::PinnedReferenceNotPortable, "", message, remedy)
}
