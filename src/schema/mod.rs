//! Schema parsers, the canonical form, subjects and versions. No IO.

pub(crate) mod avro;
mod canonical;
mod detect;
pub(crate) mod encoding;
pub(crate) mod java_hash_order;
pub(crate) mod json;
pub(crate) mod json_text;
pub(crate) mod order;
pub(crate) mod parses;
pub(crate) mod protobuf;
mod reference;
pub(crate) mod remote_refs;
pub(crate) mod sanitize;
pub(crate) mod spelling;
pub(crate) mod stack;
mod subject;
mod text;
mod version;

pub(crate) use canonical::protobuf::{DeclaredNames, comment_hides_definitions, needs_normalize};
pub use canonical::{CanonicalForm, Fingerprint};
pub use detect::is_plainly_another_type;
pub use reference::{Reading, Reference};
#[cfg(test)]
pub(crate) use subject::MAX_SUBJECT_BYTES;
pub use subject::{Subject, SubjectError};
pub use text::{MAX_DEPTH, TextError};
pub use version::{SchemaId, Version};
