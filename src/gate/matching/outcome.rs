//! The result of looking one schema up, and its message.

use super::local::{Delivery, LocalSchema};
use crate::compat::diff::{Changes, listed};
use crate::schema::{SchemaId, Version};

pub type LookupOutcome = Result<FoundVersion, Missing>;

#[derive(Clone, Copy, Debug)]
pub struct FoundVersion {
    pub version: Version,
    pub id: SchemaId,
    pub latest: Version,
    pub likeness: Likeness,
}

/// How closely a version matches a file. The closest comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Likeness {
    Equal,
    /// A text differs in a way that the registry ignores or rewrites, such as a `doc` on Apicurio.
    SameToRegistry,
    /// The texts differ in properties such as `avro.java.string`, which change nothing in the data.
    SameButForJava,
}

#[derive(Clone, Debug)]
pub enum Missing {
    /// The subject has no live version. Some registries say the same about one that the account may not read.
    Subject { may_be_hidden: bool },
    /// No version matches. `version` is the closest one.
    Version { version: Version, mismatch: Mismatch },
}

/// Why a version is not the local schema. The changes lead from the version to the file.
#[derive(Clone, Debug)]
pub enum Mismatch {
    Text(Changes),
    Order,
    SharedType {
        name: String,
    },
    /// The registry does not return a version that this one references.
    Unresolved,
    Contract {
        changes: Changes,
        lacks_only_rules: bool,
    },
}

impl Mismatch {
    /// Whether the version has the text of the file itself.
    pub(super) fn has_same_text(&self) -> bool {
        !matches!(self, Mismatch::Text(_) | Mismatch::Order)
    }
}

impl Missing {
    /// One line, without the file's name.
    pub fn message(&self, schema: &LocalSchema) -> String {
        let subject = schema.subject.as_str();
        match self {
            Missing::Subject { .. } if schema.has_default_subject => format!(
                "subject {subject:?} does not exist, and is only the file's name; rename the file to TOPIC-value, pass \
                 --subject, or add the project's registrar.yaml"
            ),
            Missing::Subject { may_be_hidden } => {
                let hidden = if *may_be_hidden { ", or the account may not read it" } else { "" };
                format!(
                    "subject {subject:?} has no versions{hidden}; check that name and the registry's URL; {}",
                    next_step(schema.delivery)
                )
            }
            Missing::Version { version, mismatch } => {
                format!(
                    "subject {subject:?} has no version with this schema ({}); {}",
                    detail(*version, mismatch),
                    remedy(mismatch, schema)
                )
            }
        }
    }
}

fn detail(version: Version, mismatch: &Mismatch) -> String {
    match mismatch {
        Mismatch::Text(changes) if changes.is_empty() => format!("the latest is version {version}"),
        Mismatch::Text(changes) => format!("compared with the latest, version {version}, it {}", describe(changes)),
        Mismatch::Order => format!("version {version} has its fields, symbols or messages in another order"),
        Mismatch::SharedType { name } => format!("version {version} has its text, but with another {name:?}"),
        Mismatch::Unresolved => {
            format!("version {version} has its text, but references a version that is missing or not readable")
        }
        Mismatch::Contract { changes, .. } => {
            format!("version {version} has its text, but the manifest {}", describe(changes))
        }
    }
}

fn remedy(mismatch: &Mismatch, schema: &LocalSchema) -> String {
    match mismatch {
        Mismatch::Contract { lacks_only_rules: true, .. } => {
            "register it, or remove spec.ruleSet if the registry drops rules, as Confluent's community edition does"
                .to_owned()
        }
        Mismatch::SharedType { .. } if !schema.is_in_project => format!(
            "{}; if a Schema references that type, set follow: Always on the references that lead to it",
            next_step(schema.delivery)
        ),
        _ => next_step(schema.delivery).to_owned(),
    }
}

fn next_step(delivery: Delivery) -> &'static str {
    match delivery {
        Delivery::Unknown => "to see whether the registry would accept it, run \"schema-registrar plan\"",
        Delivery::Manifest => {
            "to see why it is not registered, run \"kubectl get rschema -o wide\", or read the log of apply"
        }
        Delivery::GeneratedManifest => {
            "to see why it is not registered, run \"kubectl get rschema -o wide\", or read the log of apply; if its \
             Schema is Ready or missing, run \"schema-registrar generate\", and commit the manifests"
        }
    }
}

fn describe(changes: &Changes) -> String {
    let kinds = [("adds", &changes.added), ("removes", &changes.removed), ("changes", &changes.changed)];
    let present = kinds.into_iter().filter(|(_, elements)| !elements.is_empty());
    present.map(|(verb, elements)| format!("{verb} {}", listed(elements))).collect::<Vec<_>>().join(" and ")
}
