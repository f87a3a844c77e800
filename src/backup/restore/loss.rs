//! What a target cannot hold.

use std::collections::BTreeMap;

use serde::Serialize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Loss {
    Context,
    JsonReferences,
    OtherType,
    Reference,
    Metadata,
    Rules,
    Guid,
    GlobalId,
    Text,
    Deletion,
    NotLatest,
    Settings,
    Mode,
}

/// The versions or scopes that each kind of loss affects.
pub type Losses = BTreeMap<Loss, Vec<String>>;

impl Loss {
    pub fn explanation(self) -> &'static str {
        match self {
            Loss::Context => "left out, because the registry has no contexts",
            Loss::JsonReferences => "left out, because Karapace has no references in JSON Schema",
            Loss::OtherType => "left out, because the registry keeps one schema type for a subject",
            Loss::Reference => "left out, because a referenced version is",
            Loss::Metadata => "metadata is dropped",
            Loss::Rules => "rules are dropped, unless the registry is an edition of Confluent that stores them",
            Loss::Guid => "GUIDs are lost, so messages that carry one instead of an id cannot be read",
            Loss::GlobalId => "Apicurio's global ids are lost, so messages that carry one must not reach this registry",
            Loss::Text => "the registry may respell the text, so a producer that looks it up may get a new version",
            Loss::Deletion => "restored as live, because another version references it",
            Loss::NotLatest => {
                "its id is restored, but Apicurio does not make it the latest version of an existing subject, so its \
                 Schema stalls; to avoid that, restore into an empty Apicurio"
            }
            Loss::Settings => "settings that the registry does not have are dropped",
            Loss::Mode => "the registry does not have this mode",
        }
    }
}
