//! The advice on how a consumer declares its references and versions. Pure.

use super::readability::advice;
use crate::api::{Follow, ReferenceStatus, SchemaConsumerSpec};
use crate::codes::Code;
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::schema::references::{DeclaredReference, pinned_version};

/// The codes of [`of_spec`].
pub const OF_SPEC: [Code; 2] = [Code::ReferenceNotProtected, Code::PinnedVersionNotPortable];

const MAX_OF_SPEC: usize = 6;

/// The advice that follows from the spec alone.
pub fn of_spec(spec: &SchemaConsumerSpec) -> Vec<Warning> {
    let followed = spec.references.iter().filter(|one| one.follow == Follow::Always && pinned_version(one).is_none());
    let unprotected = followed.map(|reference| {
        let message = format!(
            "reference {:?} has follow: Always, so its type is not protected: this consumer accepts every change of \
             it, although the application does not; remove follow",
            reference.name
        );
        advice(Code::ReferenceNotProtected, &message, "")
    });
    let pinned_references = spec.references.iter().filter_map(|reference| {
        let field = format!("the version of reference {:?}", reference.name);
        Some(pinned(&field, pinned_version(reference)?, "use schemaRef or version: latest"))
    });
    let version = spec
        .version
        .map(|number| pinned("spec.version", number.into(), sentence!("declare the text in {}", Field::Schema)));
    let oldest = spec.oldest_version.filter(|number| *number > 1);
    let oldest = oldest.map(|number| pinned("spec.oldestVersion", number.into(), "set it for each environment"));
    unprotected.chain(version).chain(oldest).chain(pinned_references).take(MAX_OF_SPEC).collect()
}

fn pinned(field: &str, number: i64, remedy: impl Phrase) -> Warning {
    let message = sentence!(
        "{field} is {number}, which may be a different schema in another registry or context; {remedy} before you \
         apply this elsewhere",
        remedy
    );
    advice(Code::PinnedVersionNotPortable, &message, "")
}

/// The advice for a reference that does not use the newest version.
pub fn reference_behind(declared: &DeclaredReference, used: &ReferenceStatus) -> Option<Warning> {
    let ReferenceStatus { name, subject, version, .. } = used;
    let newer =
        declared.current().ok().filter(|current| current > version && declared.follow == Follow::OnOwnChange)?;
    let message = format!(
        "reference {name:?} uses version {version} of subject {subject:?}, but version {newer} exists; the next change of \
         this consumer's text moves it to the version that the subject then uses, so build the application with that one"
    );
    Some(advice(Code::ReferenceBehind, &message, ""))
}
