//! Extracts the schema from a manifest.

use std::ops::Range;

use serde::Deserialize;
use serde_json::Value;

use crate::api::{Level, SchemaType, UnknownWord};
use crate::codes::Code;
use crate::compat::advice::{ANY_PATH, Advice, Loss};
use crate::reconcile::common::naming::schema_subject;
use crate::schema::Subject;
use crate::schema::encoding::without_mark;

/// A Schema in a file.
#[derive(Debug)]
pub struct Manifest {
    pub schema_type: SchemaType,
    pub schema: String,
    /// The line mapping to the file. None unless it is a literal block.
    pub lines: Option<LineStarts>,
    pub declared: DeclaredSettings,
}

/// What a manifest declares about its Schema besides the text.
#[derive(Debug, Default)]
pub struct DeclaredSettings {
    /// The weakest level that implies both the Schema's and its SubjectConfig's.
    pub level: Option<Level>,
    acknowledged: Vec<Value>,
}

impl DeclaredSettings {
    pub fn acknowledges(&self, advice: &Advice) -> bool {
        self.entries().any(|(code, path)| {
            let has_path = path.is_none_or(|path| path == ANY_PATH || path == advice.path);
            (code == Some(advice.code) && has_path) || advice.is_named_by(code, path)
        })
    }

    pub fn accepts(&self, loss: &Loss) -> bool {
        self.entries().any(|(code, path)| loss.is_passed_by(code, path))
    }

    /// The code and the path of each acknowledgement.
    fn entries(&self) -> impl Iterator<Item = (Option<Code>, Option<&str>)> {
        self.acknowledged
            .iter()
            .filter_map(|known| Some((known["code"].as_str()?.parse().ok(), known["path"].as_str())))
    }

    fn of_resource(schema: &Value, text: &str, documents: &[Value]) -> Result<DeclaredSettings, ManifestError> {
        let target = |resource: &Value| {
            let spec = &resource["spec"];
            let derived = || schema_subject(&Deserialize::deserialize(resource).ok()?, text, None).ok();
            let subject = match spec["subjectNaming"] {
                Value::Null => spec["subject"].as_str().or(resource["metadata"]["name"].as_str()).map(str::to_owned),
                _ => derived(),
            };
            let subject = subject.map(|name| Subject::strip_default_context(&name).to_owned());
            (subject, spec["registryRef"]["name"].as_str().unwrap_or("default").to_owned())
        };
        let configs = documents
            .iter()
            .filter(|document| is_kind(document, "SubjectConfig") && target(document) == target(schema));
        let levels = configs.chain([schema]).filter_map(|document| document["spec"]["compatibility"].as_str());
        let levels: Vec<Level> = levels.map(str::parse).collect::<Result<_, _>>()?;
        let level = Level::ALL
            .into_iter()
            .find(|level| !levels.is_empty() && levels.iter().all(|declared| level.implies(*declared)));
        Ok(DeclaredSettings {
            level,
            acknowledged: schema["spec"]["acknowledge"].as_array().cloned().unwrap_or_default(),
        })
    }
}

/// Where each line of a schema starts, in the schema and in the file, in bytes.
#[derive(Debug)]
pub struct LineStarts(Vec<(usize, usize)>);

/// Why there is no schema to compare.
#[derive(Debug, thiserror::Error)]
pub enum ManifestError {
    #[error("{0}")]
    NotYaml(String),
    #[error("contains no Schema; use a file with a resource of kind Schema, or a plain schema file")]
    NoSchema,
    #[error("spec.schema is not a string; write it as a block, after `schema: |`")]
    NotText,
    #[error("spec.schema is missing")]
    Missing,
    #[error("contains {0} resources of kind Schema; use a file with only one")]
    Several(usize),
    #[error("unknown schemaType {0:?}; expected AVRO, JSON or PROTOBUF")]
    UnknownType(String),
    #[error(transparent)]
    UnknownLevel(#[from] UnknownWord),
    #[error("the ConfigMap key of spec.schemaFrom is not in this file; compare the schema file itself")]
    NoConfigMap,
    #[error("this JSON has no schema keyword; if it is meant as a JSON Schema, add \"$schema\"")]
    NotASchema,
    #[error("{}", crate::reconcile::common::input_error::InputError::FoldedComment)]
    FoldedComment,
    #[error("this is an error response from a registry (error_code {0}), not a schema")]
    ErrorResponse(Value),
    #[error("compare does not read Avro IDL; use check --against, or convert it with `avro-tools idl2schemata`")]
    AvroIdl,
}

/// The documents of a YAML or JSON file, with lists of resources flattened.
pub fn parse_documents(text: &str) -> Result<Vec<Value>, ManifestError> {
    let all: Vec<Value> = serde_json::from_str(text)
        .map(|json| vec![json])
        .or_else(|_| serde_saphyr::from_multiple_with_options(text, super::yaml_parser::options()))
        .map_err(|error| ManifestError::NotYaml(super::yaml_parser::invalid_yaml(&error)))?;
    let items = |document: Value| match (document["kind"].as_str(), &document["items"]) {
        (Some(kind), Value::Array(items)) if kind.ends_with("List") => items.clone(),
        _ => vec![document],
    };
    Ok(all.into_iter().flat_map(items).collect())
}

fn is_kind(document: &Value, kind: &str) -> bool {
    document["kind"] == kind
        && document["apiVersion"].as_str().is_some_and(|version| version.starts_with("schemaregistrar.dev/"))
}

/// The `schemaType` of a spec or a registry response.
pub fn schema_type(object: &Value) -> Result<SchemaType, ManifestError> {
    object["schemaType"]
        .as_str()
        .map_or(Ok(SchemaType::default()), |word| word.parse().map_err(|_| ManifestError::UnknownType(word.to_owned())))
}

fn from_config_map(source: &Value, documents: &[Value]) -> Option<String> {
    let found = documents
        .iter()
        .find(|document| document["kind"] == "ConfigMap" && document["metadata"]["name"] == source["name"])?;
    Some(found["data"][source["key"].as_str()?].as_str()?.to_owned())
}

/// Reads the one Schema of a file, which may hold other resources.
pub fn read_schema_manifest(text: &str) -> Result<Manifest, ManifestError> {
    let documents = parse_documents(text)?;
    let ours: Vec<&Value> = documents.iter().filter(|document| is_kind(document, "Schema")).collect();
    let [resource] = ours.as_slice() else {
        return Err(if ours.is_empty() { ManifestError::NoSchema } else { ManifestError::Several(ours.len()) });
    };
    let spec = &resource["spec"];
    let schema = match &spec["schema"] {
        Value::String(schema) => schema.clone(),
        Value::Null if spec["schemaFrom"].is_object() => {
            from_config_map(&spec["schemaFrom"]["configMapKeyRef"], &documents).ok_or(ManifestError::NoConfigMap)?
        }
        Value::Null => return Err(ManifestError::Missing),
        _ => return Err(ManifestError::NotText),
    };
    let schema = without_mark(&schema).to_owned();
    Ok(Manifest {
        schema_type: schema_type(spec)?,
        declared: DeclaredSettings::of_resource(resource, &schema, &documents)?,
        lines: LineStarts::find(text, &schema),
        schema,
    })
}

impl LineStarts {
    /// Finds the literal block that contains `schema`.
    pub fn find(file: &str, schema: &str) -> Option<LineStarts> {
        let is_key = |line: &str| line.split_once(':').is_some_and(|(_, rest)| rest.contains('|'));
        let mut at = 0;
        for line in file.split_inclusive('\n') {
            at += line.len();
            if is_key(line)
                && let Some(lines) = LineStarts::of_block(&file[at..], at, schema)
            {
                return Some(lines);
            }
        }
        None
    }

    fn of_block(block: &str, mut at: usize, schema: &str) -> Option<LineStarts> {
        let depth = block.lines().find(|line| !line.trim().is_empty())?;
        let depth = depth.len() - depth.trim_start_matches(' ').len();
        let (mut lines, mut start) = (Vec::new(), 0);
        let mut written = block.split_inclusive('\n');
        for line in schema.split_inclusive('\n') {
            let in_file = written.next()?;
            let of_schema = in_file.get(depth.min(in_file.trim_end_matches('\n').len())..)?;
            if of_schema.trim_end_matches('\n') != line.trim_end_matches('\n') {
                return None;
            }
            lines.push((start, at + in_file.len() - of_schema.len()));
            start += line.len();
            at += in_file.len();
        }
        Some(LineStarts(lines))
    }

    /// Maps a span in the schema to a span in the file.
    pub fn span_in_file(&self, span: &Range<usize>) -> Range<usize> {
        let place = |at: usize| {
            let line = self.0.partition_point(|(start, _)| *start <= at).saturating_sub(1);
            self.0.get(line).map_or(at, |(start, in_file)| in_file + at - start)
        };
        // Maps the last byte, so that a span does not extend into the next line's indentation.
        let last = span.end.saturating_sub(1).max(span.start);
        place(span.start)..place(last) + (span.end - last)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    fn resource(spec: &str) -> String {
        format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\nmetadata: {{name: a}}\nspec:\n{spec}")
    }

    #[test]
    fn span_in_a_literal_block_maps_to_the_manifest_file() {
        let file = format!(
            "kind: Other\n---\n{}",
            resource("  schemaType: JSON\n  schema: |\n    {\n\n      \"type\": \"é\"\n    }\n")
        );
        let Manifest { schema_type, schema, lines, .. } = read_schema_manifest(&file).unwrap();
        assert_eq!((schema_type, &*schema), (SchemaType::Json, "{\n\n  \"type\": \"é\"\n}\n"));
        let lines = lines.unwrap();
        for part in ["\"type\"", "\"é\"\n", "}"] {
            let at = schema.find(part).unwrap();
            assert_eq!(&file[lines.span_in_file(&(at..at + part.len()))], part);
        }
    }

    #[test]
    fn quoted_schema_has_no_line_mapping() {
        let Manifest { schema_type, schema, lines, .. } =
            read_schema_manifest(&resource("  schema: '\"int\"'\n")).unwrap();
        assert_eq!((schema_type, &*schema, lines.is_none()), (SchemaType::Avro, "\"int\"", true));
    }

    #[rstest]
    #[case::another_kind("kind: ConfigMap\n".to_owned(), "contains no Schema; use a file with a resource of kind Schema, or a plain schema file")]
    #[case::no_text(resource("  subject: a\n"), "spec.schema is missing")]
    #[case::schema_is_not_a_string(
        resource("  schema: {\"type\": \"string\"}\n"),
        "spec.schema is not a string; write it as a block, after `schema: |`"
    )]
    #[case::two([resource("  schema: a\n"), resource("  schema: b\n")].join("---\n"), "contains 2 resources of kind Schema; use a file with only one")]
    #[case::unknown_schema_type(
        resource("  schemaType: XML\n  schema: a\n"),
        r#"unknown schemaType "XML"; expected AVRO, JSON or PROTOBUF"#
    )]
    fn manifest_without_exactly_one_valid_schema_is_an_error(#[case] file: String, #[case] message: &str) {
        assert_eq!(read_schema_manifest(&file).unwrap_err().to_string(), message);
    }
}
