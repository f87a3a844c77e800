//! What a schema's references mean: A21, and numbers that do not travel.

use super::code::Code;
use super::messages::{advice, listed};
use super::model::Advice;
use crate::schema::Version;

/// A21: only what a schema refers to changed, not its own text. `changed`: the names that it uses for that.
pub fn reference_bump(changed: &[&str]) -> Option<Advice> {
    if changed.is_empty() {
        return None;
    }
    let message = format!(
        "the text did not change, but what it refers to as {} did: that makes a new version with an id of its own, and \
         what is compared is what it refers to",
        listed(changed)
    );
    Some(advice(Code::ReferenceBump, "", message, "see that a new version is meant"))
}

/// A reference that names a version by its number, rather than a resource or the latest version.
pub fn pinned_reference(name: &str, subject: &str, version: Version) -> Advice {
    let message = format!(
        "reference {name} is pinned to version {version} of subject {subject}, a number that another registry or \
         context may give to another schema"
    );
    let remedy = "refer to a Schema resource by schemaRef, or to the latest version, before this is applied elsewhere";
    advice(Code::PinnedReferenceNotPortable, "", message, remedy)
}
