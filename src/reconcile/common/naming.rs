//! Derives the subject of a resource. Pure.

use kube::ResourceExt;

use crate::api::{NamingStrategy, RecordRole, Schema, SchemaConsumer, SchemaRegistrySpec, SchemaType, SubjectConfig};
use crate::compat::advice::names_a_key;
use crate::schema::Subject;
use crate::schema::encoding::without_mark;
use crate::schema::json_text::Json;
use crate::schema::protobuf::{Body, outline};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NamingError {
    #[error(
        "cannot derive a record name: the schema needs a named Avro type, a Protobuf message or a JSON Schema title; correct it, or set subjectNaming.record"
    )]
    NoRecordName,
    #[error("subject {subject:?} is outside the registry's context {context:?}; remove its context prefix")]
    OtherContext { subject: String, context: String },
    #[error(
        "this edit would move the Schema from subject {from:?} to {to:?}; restore the record name or context, or create another Schema for the new subject"
    )]
    Moved { from: String, to: String },
}

/// The context of a connection, without its leading dot.
pub fn context_of(spec: &SchemaRegistrySpec) -> Option<&str> {
    spec.context.as_deref().map(|context| context.trim_start_matches('.'))
}

pub fn config_subject(config: &SubjectConfig, context: Option<&str>) -> Result<String, NamingError> {
    in_context(config.spec.subject.clone().unwrap_or_else(|| config.name_any()), context)
}

pub fn consumer_subject(consumer: &SchemaConsumer, context: Option<&str>) -> Result<String, NamingError> {
    in_context(consumer.spec.subject.clone().unwrap_or_else(|| consumer.name_any()), context)
}

/// The qualified subject of a Schema. `text` is only read for a record name.
pub fn schema_subject(schema: &Schema, text: &str, context: Option<&str>) -> Result<String, NamingError> {
    let spec = &schema.spec;
    let Some(naming) = &spec.subject_naming else {
        return in_context(spec.subject.clone().unwrap_or_else(|| schema.name_any()), context);
    };
    let topic = naming.topic.as_deref().unwrap_or_default();
    let record =
        || naming.record.clone().or_else(|| record_name(spec.schema_type, text)).ok_or(NamingError::NoRecordName);
    let name = match (naming.strategy, naming.role) {
        (NamingStrategy::TopicName, RecordRole::Key) => format!("{topic}-key"),
        (NamingStrategy::TopicName, RecordRole::Value) => format!("{topic}-value"),
        (NamingStrategy::RecordName, _) => record()?,
        (NamingStrategy::TopicRecordName, _) => format!("{topic}-{}", record()?),
    };
    in_context(name, context)
}

/// Derives the record name that Confluent's serializers use. None if the text has none, or cannot be parsed.
pub fn record_name(schema_type: SchemaType, text: &str) -> Option<String> {
    let text = without_mark(text);
    match schema_type {
        SchemaType::Avro => {
            let root = Json::read(text).ok()?;
            Some(qualified(root.get_text("namespace").unwrap_or_default(), root.get_text("name")?))
        }
        SchemaType::Json => Json::read(text).ok()?.get_text("title").map(str::to_owned),
        SchemaType::Protobuf => {
            let schema = outline(text).ok()?;
            let mut types = schema.main().types.iter().map(|id| schema.get(*id));
            let first = types.find(|declared| matches!(declared.body, Body::Message(_)))?;
            Some(qualified(&schema.main().package, &first.name))
        }
    }
}

/// Prefixes a name with its namespace or package, unless it is already qualified.
fn qualified(namespace: &str, name: &str) -> String {
    if namespace.is_empty() || name.contains('.') {
        name.trim_start_matches('.').to_owned()
    } else {
        format!("{namespace}.{name}")
    }
}

/// Prefixes a subject with the registry resource's context. Fails if it names another one.
pub(crate) fn in_context(name: String, context: Option<&str>) -> Result<String, NamingError> {
    let Some(context) = context else { return Ok(name) };
    // An invalid name is passed through; the error is reported later, when the subject is parsed.
    let Ok(subject) = Subject::parse(&name) else { return Ok(name) };
    match subject.context() {
        Some(own) if own == context => Ok(name),
        None if !Subject::has_context_prefix(&name) => Ok(Subject::context_prefix(context) + &name),
        _ => Err(NamingError::OtherContext { subject: name, context: context.to_owned() }),
    }
}

/// Whether a Schema describes message keys.
pub fn is_key(schema: &Schema, subject: &str) -> bool {
    names_a_key(subject) || schema.spec.subject_naming.as_ref().is_some_and(|naming| naming.role == RecordRole::Key)
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    #[rstest]
    #[case(SchemaType::Avro, r#"{"name": "A", "namespace": "n"}"#, Some("n.A"))]
    #[case(SchemaType::Avro, r#"{"name": "m.A", "namespace": "n"}"#, Some("m.A"))]
    #[case(SchemaType::Avro, r#""string""#, None)]
    #[case(SchemaType::Json, r#"{"title": "A b"}"#, Some("A b"))]
    #[case(SchemaType::Json, "{}", None)]
    #[case(SchemaType::Protobuf, "package p; enum E { X = 0; } message A { message B {} } message C {}", Some("p.A"))]
    fn record_name_is_derived_from_the_schema_text(
        #[case] schema_type: SchemaType,
        #[case] text: &str,
        #[case] expected: Option<&str>,
    ) {
        assert_eq!(record_name(schema_type, text).as_deref(), expected);
    }

    #[rstest]
    #[case("a", Some(":.c:a"))]
    #[case(":.c:a", Some(":.c:a"))]
    #[case(":.d:a", None)]
    #[case(":.:a", None)]
    fn a_subject_cannot_leave_its_context(#[case] name: &str, #[case] expected: Option<&str>) {
        assert_eq!(in_context(name.into(), Some("c")).ok().as_deref(), expected);
    }
}
