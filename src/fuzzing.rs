//! The bodies of the fuzz targets that need private modules. Each panics if it finds a fault.

use serde_json::Value;

use crate::api::{Level, NameStyle, RequiredTag, Requirement, SchemaPolicy, SchemaType};
use crate::codes;
use crate::compat::consumer::{self, PartialReader, Problem};
use crate::policy::{self, Import, PolicyOrigin, PolicyScope, PolicySet, PriorVersions, Version};
use crate::registry::Rejection;
use crate::schema::{Reading, Reference};

/// Two versions of a schema, as a team could commit them.
struct Change<'a> {
    schema_type: SchemaType,
    old: &'a str,
    new: &'a str,
    references: Vec<Reference<'a>>,
    /// A consumer's schema, or the metadata of both versions.
    extra: Option<&'a str>,
}

impl<'a> Change<'a> {
    /// The first line names the format. Lines of three dashes separate the old text, the new text, a text that both
    /// reference as `r`, and the extra text. The last two may be empty or missing.
    fn parse(input: &'a str) -> Option<Change<'a>> {
        let (schema_type, texts) = input.split_once('\n')?;
        let mut texts = texts.split("\n---\n");
        let old = texts.next()?;
        let new = texts.next()?;
        let referenced = texts.next().filter(|text| !text.is_empty());
        let references = referenced.map(|text| Reference { name: "r", text }).into_iter().collect();
        Some(Change { schema_type: schema_type.parse().ok()?, old, new, references, extra: texts.next() })
    }

    fn version(&self, name: &str, text: &str) -> Version {
        let import = |reference: &Reference<'_>| Import {
            name: reference.name.to_owned(),
            subject: "shared".to_owned(),
            text: Some(reference.text.into()),
        };
        let metadata: Option<Value> = self.extra.and_then(|text| serde_json::from_str(text).ok());
        Version {
            name: name.to_owned(),
            schema_type: self.schema_type,
            text: text.into(),
            is_from_idl: false,
            imports: self.references.iter().map(import).collect(),
            tags: policy::tags_of(metadata.as_ref()),
        }
    }
}

/// Compares a consumer with a change. The consumer has the extra text, or else the old one.
pub fn consumers(input: &str) {
    let Some(change) = Change::parse(input) else { return };
    let parse = |text, reading| consumer::parse(change.schema_type, text, &change.references, reading);
    let reader_text = change.extra.unwrap_or(change.old);
    let Ok(reader) = parse(reader_text, Reading::New) else { return };
    let Ok(old) = parse(change.old, Reading::Stored) else { return };
    let Ok(new) = parse(change.new, Reading::Stored) else { return };

    describe(&consumer::problems(&reader, &new));
    describe(&consumer::breaks(&reader, Some(&old), &new));
    describe(&consumer::breaks(&reader, None, &new));
    consumer::fields(&new);
    consumer::fields_read(&reader, &new);
    if let Some(addition) = consumer::first_addition(&old, &new) {
        addition.describe();
    }

    // During a rollout, only the fields of a consumer's earlier schema are known.
    let texts = change.references.iter().map(|reference| reference.text).chain([reader_text]);
    let Some(fields) = consumer::declared_fields(&reader, texts) else { return };
    let earlier_reader = PartialReader(&fields);
    describe(&earlier_reader.breaks(&old, &new));
    earlier_reader.first_addition(&old, &new);
    earlier_reader.receives_the_same(&old, &new);
}

fn describe(problems: &[Problem]) {
    for problem in problems {
        for sentence in [problem.describe("version 2", true), problem.producer_fix(), problem.consumer_fix()] {
            assert_one_line(&sentence);
        }
    }
}

/// Judges a change by a policy that has every rule. The extra text is the metadata, with the tags.
pub fn policies(input: &str) {
    let Some(change) = Change::parse(input) else { return };
    let set = PolicySet { policies: [strictest_policy()].into(), context: None, origin: PolicyOrigin::Own };
    let scope = PolicyScope { sets: vec![set], subjects: vec!["orders-value".to_owned()], ..PolicyScope::default() };
    let candidate = change.version("this version", change.new);
    let past = PriorVersions { previous: Some(change.version("version 1", change.old)), ..PriorVersions::default() };

    let of_change = policy::judge(&scope, &candidate, &past);
    let of_first_version = policy::judge(&scope, &candidate, &PriorVersions::default());
    for violation in of_change.iter().chain(&of_first_version) {
        // A parse error in it may quote a control character, which the status and the reports replace.
        let message = crate::findings::render::for_resource(&violation.warning().message());
        let is_in_text = violation.problem.offset.is_none_or(|offset| change.new.is_char_boundary(offset));
        assert!(is_in_text, "the offset of {message:?} is within the text");
    }
    policy::first_version_advice(&candidate, &[Level::Full]);
}

fn strictest_policy() -> SchemaPolicy {
    SchemaPolicy {
        name: "strict".to_owned(),
        minimum_level: Some(Level::FullTransitive),
        schema_types: vec![SchemaType::Avro],
        fail_on: codes::for_policies().into_iter().map(str::to_owned).collect(),
        require: Requirement::ALL.to_vec(),
        field_names: Some(NameStyle::SnakeCase),
        fields: vec!["id".to_owned()],
        tags: vec![RequiredTag { fields: vec!["*name*".to_owned(), "id".to_owned()], tag: "PII".to_owned() }],
        ..SchemaPolicy::default()
    }
}

/// Parses a registry's rejection, which quotes the team's names and texts. Each line is also a message of a check.
pub fn rejections(input: &str) {
    let messages: Vec<String> = input.lines().map(str::to_owned).collect();
    for rejection in [Rejection::of_register(input), Rejection::of_check(&messages)] {
        assert_one_line(&rejection.message);
        for violation in &rejection.violations {
            for text in violation.rule.iter().chain(&violation.path).chain([&violation.message]) {
                assert_one_line(text);
            }
        }
    }
}

/// A line break or an escape sequence would let a team's text forge the output around it.
fn assert_one_line(text: &str) {
    assert!(!text.contains(char::is_control), "{text:?} has no control character");
}
