//! The rules that need one version. Each is a function from its outline to the places that break it.

use heck::{ToLowerCamelCase, ToSnakeCase};
use wildmatch::WildMatch;

use super::outline::{Item, ItemKind, Outline};
use super::tags::patterns_with;
use super::version::Version;
use super::violation::Rule;
use crate::api::{NameStyle, RequiredTag, Requirement, SchemaPolicy, SchemaType};
use crate::compat::model::finding_id::FindingId;

pub const ENUM_DEFAULT_IN_IDL: &str = r#"add a symbol such as UNKNOWN, and end the enum with "} = UNKNOWN;""#;

/// A rule with its setting.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub enum TextRule<'a> {
    Require(Requirement),
    FieldNames(NameStyle),
    Field(&'a str),
    Tag(&'a RequiredTag),
}

/// A version with its outline.
pub struct OutlinedVersion<'a> {
    pub version: &'a Version,
    pub outline: Outline,
}

impl<'a> TextRule<'a> {
    pub fn all_of(policy: &'a SchemaPolicy) -> impl Iterator<Item = TextRule<'a>> {
        (policy.require.iter().copied().map(TextRule::Require))
            .chain(policy.field_names.map(TextRule::FieldNames))
            .chain(policy.fields.iter().map(|name| TextRule::Field(name)))
            .chain(policy.tags.iter().map(TextRule::Tag))
    }

    pub fn rule(self) -> Rule {
        match self {
            TextRule::Require(requirement) => Rule::Require(requirement),
            TextRule::FieldNames(_) => Rule::FieldNames,
            TextRule::Field(_) => Rule::Fields,
            TextRule::Tag(_) => Rule::Tags,
        }
    }

    /// Tells it from the same rule with another setting.
    pub fn id(self) -> FindingId {
        FindingId::of(&[&match self {
            TextRule::Require(requirement) => requirement.as_str().to_owned(),
            TextRule::FieldNames(style) => format!("{style:?}"),
            TextRule::Field(name) => name.to_owned(),
            TextRule::Tag(required) => required.tag.clone(),
        }])
    }

    /// The items that break the rule.
    pub fn offenders<'o>(self, OutlinedVersion { version, outline }: &'o OutlinedVersion<'_>) -> Vec<&'o Item> {
        let all = |breaks: &dyn Fn(&Item) -> bool| outline.items.iter().filter(|item| breaks(item)).collect();
        match self {
            TextRule::Require(Requirement::Documentation) => all(&is_undocumented),
            TextRule::Require(Requirement::EnumDefault) => all(&is_enum_without_default),
            TextRule::Require(Requirement::NullableDefault) => all(&is_nullable_without_default),
            TextRule::Require(Requirement::ExplicitAdditionalProperties) => all(&is_implicitly_open),
            TextRule::FieldNames(style) => all(&|item| item.is_field() && !has_style(&item.name, style)),
            TextRule::Field(name) => roots_without(outline, name),
            TextRule::Tag(required) => untagged(version, outline, required),
        }
    }

    /// The items whose violation a later version may keep.
    pub fn excused<'o>(self, previous: &'o OutlinedVersion<'_>) -> Vec<&'o Item> {
        match (self, previous.version.schema_type) {
            // Confluent drops comments, so only git would know that one was removed.
            (TextRule::Require(Requirement::Documentation), SchemaType::Protobuf) => {
                previous.outline.items.iter().collect()
            }
            _ => self.offenders(previous),
        }
    }

    /// Whether an old violation covers an item that continues it. Untagged data in a new place is a new violation.
    pub fn may_keep(self, old: &Item, new: &Item) -> bool {
        let has_new_place = (new.is_used() && !old.is_used()) || (new.is_reused && !old.is_reused);
        old.is_field() == new.is_field() && !(has_new_place && matches!(self, TextRule::Tag(_)))
    }

    /// What is wrong with an item, and the fix.
    pub fn describe(self, item: &Item, version: &Version) -> (String, String) {
        let by_format = |avro: &str, json: &str, protobuf: &str| match version.schema_type {
            SchemaType::Avro => avro.to_owned(),
            SchemaType::Json => json.to_owned(),
            SchemaType::Protobuf => protobuf.to_owned(),
        };
        let (what, fix) = match self {
            TextRule::Require(Requirement::Documentation) => (
                "has no description".to_owned(),
                by_format(r#"add "doc""#, r#"add "description""#, "add a comment above it"),
            ),
            TextRule::Require(Requirement::EnumDefault) => (
                "has no default".to_owned(),
                r#"add "default" to the enum, with a symbol such as UNKNOWN that stands for later ones"#.to_owned(),
            ),
            TextRule::Require(Requirement::NullableDefault) => {
                let order = if item.null_branch == Some(0) { "" } else { r#"put "null" first in its union, and "# };
                ("is nullable, but has no default".to_owned(), format!(r#"{order}add "default": null"#))
            }
            TextRule::Require(Requirement::ExplicitAdditionalProperties) => {
                ("does not state additionalProperties".to_owned(), how_to_close(item).to_owned())
            }
            TextRule::FieldNames(style) => rename(&item.name, style),
            TextRule::Field(name) if item.kind == ItemKind::Schema && version.schema_type == SchemaType::Avro => (
                format!("is not a record, so it has no field {name:?}"),
                "make it a record, or ask to have its subject in the policy's excludeSubjects".to_owned(),
            ),
            TextRule::Field(name) => (
                format!("has no top-level field {name:?}"),
                by_format("add it, with a default unless this is the first version", "add it to properties", "add it"),
            ),
            TextRule::Tag(RequiredTag { tag, .. }) => {
                let in_json = format!(r#"add "confluent:tags": [{tag:?}] to it"#);
                let option =
                    format!(r#"import "confluent/meta.proto", and add [(confluent.field_meta).tags = {tag:?}]"#);
                (format!("lacks the tag {tag:?}"), by_format(&in_json, &in_json, &option))
            }
        };
        let in_idl = self.fix_in_idl().filter(|_| version.is_from_idl && item.import.is_none());
        (format!("{} {what}", item.describe()), in_idl.map_or(fix, str::to_owned))
    }

    /// The fix in Avro IDL, if it differs from that in JSON.
    fn fix_in_idl(self) -> Option<&'static str> {
        Some(match self {
            TextRule::Require(Requirement::Documentation) => "add a /** */ comment above it",
            TextRule::Require(Requirement::EnumDefault) => ENUM_DEFAULT_IN_IDL,
            TextRule::Require(Requirement::NullableDefault) => r#"put null first in its union, and add "= null""#,
            TextRule::Tag(_) => r#"Avro IDL cannot state "confluent:tags", so define this record in an .avsc file"#,
            _ => return None,
        })
    }
}

fn is_undocumented(item: &Item) -> bool {
    item.kind != ItemKind::Object && !item.is_documented
}

pub fn is_enum_without_default(item: &Item) -> bool {
    item.kind == ItemKind::Enum && !item.has_default
}

fn is_nullable_without_default(item: &Item) -> bool {
    item.null_branch.is_some() && !item.has_default
}

pub fn is_implicitly_open(item: &Item) -> bool {
    item.kind == ItemKind::Object && !item.states_additional_properties
}

pub fn how_to_close(object: &Item) -> &'static str {
    match object.is_combined {
        false => r#"add "additionalProperties": false, or true to allow undeclared properties"#,
        true => {
            r#"add "additionalProperties": true; false would reject the properties of its other subschemas, so to close it, declare them all in one"#
        }
    }
}

fn has_style(name: &str, style: NameStyle) -> bool {
    let is_lower_word =
        |word: &str| !word.is_empty() && word.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9'));
    name.starts_with(|first: char| first.is_ascii_lowercase())
        && match style {
            NameStyle::SnakeCase => name.split('_').all(is_lower_word),
            NameStyle::CamelCase => name.bytes().all(|byte| byte.is_ascii_alphanumeric()),
        }
}

fn rename(name: &str, style: NameStyle) -> (String, String) {
    let (spelling, suggestion) = match style {
        NameStyle::SnakeCase => ("snake_case", name.to_snake_case()),
        NameStyle::CamelCase => ("camelCase", name.to_lower_camel_case()),
    };
    let fix = match has_style(&suggestion, style) {
        true => format!("name it {suggestion:?}"),
        false => "use ASCII letters and digits, and start with a letter".to_owned(),
    };
    (format!("is not {spelling}"), fix)
}

fn roots_without<'o>(outline: &'o Outline, name: &str) -> Vec<&'o Item> {
    let lacking = outline.roots.iter().filter(|root| root.field_names.iter().all(|own| own != name));
    lacking.map(|root| &root.item).collect()
}

fn untagged<'o>(version: &Version, outline: &'o Outline, required: &RequiredTag) -> Vec<&'o Item> {
    let names: Vec<_> = required.fields.iter().map(|pattern| WildMatch::new_case_insensitive(pattern)).collect();
    let needs_tag = |item: &&Item| item.is_field() && names.iter().any(|name| name.matches(&item.name));
    let mut all: Vec<_> =
        outline.items.iter().filter(needs_tag).filter(|item| !item.tags.contains(&required.tag)).collect();
    let in_metadata = if all.is_empty() { Vec::new() } else { patterns_with(&version.tags, &required.tag) };
    all.retain(|item| {
        // A property with several places in the data needs a pattern that holds for any place.
        let anywhere = format!("$.\0.\0.{}", item.name);
        let path = if item.is_reused { &anywhere } else { item.data_path.as_ref().unwrap_or(&item.path) };
        !in_metadata.iter().any(|pattern| pattern.is_match(path))
    });
    all
}
