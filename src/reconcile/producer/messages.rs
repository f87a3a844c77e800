//! The advice for each obstacle: its cause, and a remedy. Pure.

use super::java_strings::NEEDS_JAVA_STRINGS;
use super::obstacle::LookupProblem;
use super::running_builds::NORMALIZE;
use crate::api::SchemaType;
use crate::codes::Code;
use crate::findings::Field;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::reconcile::one_line;

/// Below the CRD's limits.
const MAX_MESSAGE: usize = 900;
const MAX_PATH: usize = 200;

/// Java looks up the imports of a Protobuf file even with an id, unless it also has the second setting.
const GIVE_PROTOBUF_ID: &str = "give those producers the id of their own version, in Java as use.schema.id with \
                                use.latest.version=true and latest.compatibility.strict=false";

impl LookupProblem {
    /// The advice for a resource.
    pub fn advice(&self) -> Warning {
        let warning = Warning::new(self.code(), self.cause()).with_remedy(self.remedy());
        warning.at(self.path().map(|path| one_line(path, MAX_PATH))).within(MAX_MESSAGE)
    }

    fn cause(&self) -> String {
        match self {
            LookupProblem::ImportUnderOtherSubject { import, subject } => format!(
                "producers look up import {import:?} under that path, but its reference leads to subject {subject:?}, \
                 so they fail (40401 or 40403)"
            ),
            LookupProblem::ImportWithoutReference { import } => format!(
                "Java producers look up import {import:?} even if it has only options, and no reference provides it, \
                 so they fail (40401 or 40403)"
            ),
            LookupProblem::SurplusReference { name } => format!(
                "producers leave out the reference {name:?}, which is built in or not imported, so they do not find \
                 this schema (40403)"
            ),
            LookupProblem::ImportNotFound { import } => format!(
                "producers may not find import {import:?} (40403), because its referenced version is not normalized \
                 or has outdated metadata"
            ),
            LookupProblem::ImportAtOtherVersion { import, importer, referenced, found } => format!(
                "producers find import {import:?} as version {found}, but subject {importer:?} references version \
                 {referenced}, so they fail (40403)"
            ),
            LookupProblem::ImportWithContext { import, importer } => format!(
                "producers name the subject of import {import:?} without its context, but subject {importer:?} \
                 references it with that, so they fail (40403)"
            ),
            LookupProblem::MessageWithoutSubject { message, subject } => {
                format!("producers of message {message:?} look for subject {subject:?}, which no Schema has (40401)")
            }
            LookupProblem::DottedOptions(_) => {
                "two options set fields of one message, which a generated class spells as one option, so a lookup of \
                 its text fails (40403)"
                    .to_owned()
            }
            LookupProblem::NeedsNormalization => "Protobuf producers send their own spelling of this text, so without \
                 normalization they may not find it (40403), unless they registered it themselves"
                .to_owned(),
            LookupProblem::StoredUnnormalized(_) => {
                "the latest version was registered without normalization, so producers \
                 with normalize.schemas=true do not find it (40403)"
                    .to_owned()
            }
            LookupProblem::StoredNormalized => {
                "normalization rewrites this text, so producers that do not normalize cannot find it (40403)".to_owned()
            }
            LookupProblem::Respelled { .. } => {
                "the registry keeps this schema in another order or spelling, so producers \
                 that are built from this text may not find it (40403)"
                    .to_owned()
            }
            LookupProblem::HiddenBySetting { setting, versions } => format!(
                "the registry applies the setting {setting} to every lookup, so producers may not find {versions}, \
                 which it stored earlier (40403)"
            ),
            LookupProblem::HiddenByContract { versions, .. } => format!(
                "a lookup uses only the newest metadata and rules, so producers that were built with {versions} may \
                 fail at their next start (40403)"
            ),
            LookupProblem::NormalizationEnds => {
                "the registry stops normalizing lookups, so producers may not find a version \
                 that was registered while it did (40403)"
                    .to_owned()
            }
            LookupProblem::ImportRenumbered => {
                "with other metadata or rules, producers find this import as a new version, \
                 so they no longer find the versions that reference the old one (40403)"
                    .to_owned()
            }
            LookupProblem::JavaStringsAdded => "this text has avro.java.string and the previous version does not, so \
                 producers with avro.remove.java.properties=true do not find it (40403)"
                .to_owned(),
            LookupProblem::JavaStringsDropped => {
                "the previous version has avro.java.string and this text does not, so \
                 classes that are generated with stringType=String do not find it (40403)"
                    .to_owned()
            }
            LookupProblem::JavaStringsRegistered => NEEDS_JAVA_STRINGS.to_owned(),
            LookupProblem::SomeJavaStrings => {
                "only some strings have avro.java.string, so classes that are generated with \
                 stringType=String do not find this schema (40403)"
                    .to_owned()
            }
            LookupProblem::UnnamedSubject => {
                "nothing names the subject of this new file, so producers do not look for it \
                 (40401), and apply refuses it"
                    .to_owned()
            }
            LookupProblem::CrlfInComment => {
                "Java keeps the CRLF line ends inside an IDL doc comment, but the registered \
                 text has LF, so generated classes do not find it (40403)"
                    .to_owned()
            }
            LookupProblem::ProtobufNeedsId { .. } => {
                "Java and Python producers may not find a Protobuf schema by its text in this registry (40403)"
                    .to_owned()
            }
            LookupProblem::AvroReferencesMissed { registry, .. } => format!(
                "the lookups of Confluent's Java serializers do not find an Avro schema with references in {registry} (40403)"
            ),
        }
    }

    fn remedy(&self) -> Remedy {
        let normalize = sentence!("{}: true", Field::Normalize);
        let step: Sentence = match self {
            LookupProblem::ImportUnderOtherSubject { import, .. } => {
                sentence!("add a Schema with that file's text and the subject {import:?}, and reference that one")
            }
            LookupProblem::ImportWithoutReference { .. } => sentence!(
                "do not copy another owner's file; {GIVE_PROTOBUF_ID}, and have the platform register a stub with only \
                 syntax and package under that subject, which Apicurio also needs as a reference; the clients guide \
                 has a way without a stub; then acknowledge this advice"
            ),
            LookupProblem::DottedOptions(merged) => sentence!("{GIVE_PROTOBUF_ID}; for Java classes from protoc, it is enough to write {merged}"),
            LookupProblem::SurplusReference { .. } => return Remedy::RemoveReference,
            LookupProblem::ImportNotFound { .. } => sentence!("set {normalize} on the import's Schema (or edit that, if it \
                 is set), and follow: Always on the references that lead to it", normalize),
            LookupProblem::ImportAtOtherVersion { found, .. } => sentence!(
                "that subject's next version takes version {found}, unless the reference is pinned; until then, {}",
                skip_the_lookup(SchemaType::Protobuf)
            ),
            LookupProblem::ImportWithContext { .. } => {
                sentence!(
                    "that subject's next version corrects this; until then, {}",
                    skip_the_lookup(SchemaType::Protobuf)
                )
            }
            LookupProblem::MessageWithoutSubject { .. } => {
                "if it is sent, add a Schema with this text and that subject".into()
            }
            LookupProblem::NeedsNormalization | LookupProblem::Respelled { normalizing_helps: true, .. } => {
                sentence!("set {normalize}, and then {}", self.setting_for_normalized_text(), normalize)
            }
            LookupProblem::StoredUnnormalized(SchemaType::Avro) => {
                "set that only in the builds of the next version".into()
            }
            LookupProblem::StoredUnnormalized(_) => {
                "the next edit of this resource's spec registers a normalized version".into()
            }
            LookupProblem::StoredNormalized => {
                "set normalize.schemas=true in the producers, and acknowledge this advice".into()
            }
            LookupProblem::Respelled { format, .. } => {
                sentence!("restore the registered text, or {}", skip_the_lookup(*format))
            }
            LookupProblem::HiddenBySetting { setting: NORMALIZE, .. } => {
                "set normalize: false in that config; if a version \
                 was registered while it was on, first set normalize.schemas=true in that version's producers"
                    .into()
            }
            LookupProblem::HiddenBySetting { .. } => {
                "restore its earlier value, and declare the change in the Schema instead".into()
            }
            LookupProblem::NormalizationEnds => sentence!("if there is one, first set normalize.schemas=true in its producers, and \
                 {normalize} for their later builds", normalize),
            LookupProblem::ImportRenumbered => sentence!(
                "set follow: Always on the references to it; if some were built with an earlier text of an importer, \
                 {GIVE_PROTOBUF_ID}"
            ),
            LookupProblem::JavaStringsAdded => {
                "remove that property, and generate the classes with stringType=String instead".into()
            }
            LookupProblem::HiddenByContract { format, .. } => {
                sentence!("rebuild them, or {}", skip_the_lookup(*format))
            }
            LookupProblem::JavaStringsDropped => {
                "once it is registered, set avro.remove.java.properties=true in the producers that are built from it"
                    .into()
            }
            LookupProblem::JavaStringsRegistered => "leave that setting out, and acknowledge this advice".into(),
            LookupProblem::SomeJavaStrings => {
                "put it on the type of every string and map; or remove it everywhere, and set \
                 avro.remove.java.properties=true in the new builds"
                    .into()
            }
            LookupProblem::UnnamedSubject => {
                "rename the file to TOPIC-value, or give it a subject in registrar.yaml".into()
            }
            LookupProblem::CrlfInComment => {
                "save the IDL files with LF, and add \"*.avdl text eol=lf\" to .gitattributes".into()
            }
            LookupProblem::AvroReferencesMissed { .. } => "write the shared types into \
                 the text, as avroTypes: Inline in registrar.yaml does, or give those producers the id of their own version"
                .into(),
            LookupProblem::ProtobufNeedsId { id, .. } => {
                let id = id.map_or_else(|| "the id that lookup prints".to_owned(), |id| format!("its id {}", id.0));
                sentence!("give them {id}, as the clients guide shows, and acknowledge this advice")
            }
        };
        Remedy::Edit(step)
    }

    /// What the producers need once the text is normalized.
    pub fn setting_for_normalized_text(&self) -> &'static str {
        if self.code() == Code::NotNormalized {
            // buf adds a `json_name` to each field, which normalization keeps.
            "normalize.schemas=true in the producers; classes from buf generate need their id instead"
        } else {
            "normalize.schemas=true in the producers"
        }
    }
}

fn skip_the_lookup(format: SchemaType) -> String {
    match format {
        SchemaType::Protobuf => GIVE_PROTOBUF_ID.to_owned(),
        SchemaType::Avro | SchemaType::Json => {
            "set use.schema.id in those producers to the id of their own version".to_owned()
        }
    }
}
