//! Finds what makes a text invalid, although registries accept it. Pure.

use crate::api::SchemaType;
use crate::compat::advice;
use crate::findings::{Remedy, Sentence, sentence};
use crate::reconcile::one_line;
use crate::schema::remote_refs::fetched_url;
use crate::schema::{Reference, json};

#[derive(Clone, Debug, PartialEq)]
pub enum UnusableText {
    /// A Protobuf name or number occurs twice, at this path in the registry's notation.
    DuplicateMember { why: String, path: String },
    /// No reference provides this URL of a `$ref`.
    RemoteReference(String),
}

impl UnusableText {
    pub fn message(&self) -> Sentence {
        match self {
            UnusableText::DuplicateMember { why, .. } => sentence!("{why}"),
            UnusableText::RemoteReference(url) => sentence!(
                "no reference provides the $ref {}, and a registry would fetch it; {}",
                serde_json::json!(url),
                Remedy::RegisterAndReference(url.clone())
            ),
        }
    }
}

pub fn unusable_text(schema_type: SchemaType, text: &str, references: &[Reference<'_>]) -> Option<UnusableText> {
    if schema_type == SchemaType::Protobuf {
        return advice::duplicate_member(text).map(|(why, path)| UnusableText::DuplicateMember { why, path });
    }
    let url = fetched_url(schema_type, text, references)?;
    Some(UnusableText::RemoteReference(one_line(json::uri::without_fragment(&url), 200)))
}
