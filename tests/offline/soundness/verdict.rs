//! Engine queries and recorded pairs for the soundness tests.

use schema_registrar::api::{Level, SchemaType};
use schema_registrar::compat::steps::{self, Change};
use schema_registrar::compat::{Code, Engine, Parsed, Policy, Profile, SchemaText, Unreadable, UpgradeOrder};
use schema_registrar::schema::{Reading, Reference};

use crate::conformance::vectors::{self, Case};

/// A schema's text and references.
#[derive(Clone, Debug)]
pub struct Texts {
    pub text: String,
    pub references: Vec<(String, String)>,
}

pub fn text(text: String) -> Texts {
    Texts { text, references: Vec::new() }
}

impl Texts {
    pub fn referred(&self) -> Vec<Reference<'_>> {
        self.references.iter().map(|(name, text)| Reference { name, text }).collect()
    }

    pub fn parse(&self, schema_type: SchemaType, reading: Reading, profile: &Profile) -> Result<Parsed, Unreadable> {
        Engine::new(profile).parse(SchemaText::new(schema_type, &self.text).with_references(&self.referred()), reading)
    }
}

/// Whether the verdict is compatible. None if it is unknown or a registry error.
pub fn reads(schema_type: SchemaType, reader: &Texts, writer: &Texts, profile: &Profile) -> Option<bool> {
    reads_under(Policy::Strict, schema_type, reader, writer, profile)
}

/// The verdict under a compatibility policy.
pub fn reads_under(
    policy: Policy,
    schema_type: SchemaType,
    reader: &Texts,
    writer: &Texts,
    profile: &Profile,
) -> Option<bool> {
    let read = |texts: &Texts| texts.parse(schema_type, Reading::Stored, profile).ok();
    let differences = steps::differences(&read(reader)?, &read(writer)?, profile, policy).ok()?;
    Some(!differences.iter().any(|difference| difference.breaks))
}

/// The breaking differences.
pub fn breaking(
    schema_type: SchemaType,
    reader: &Texts,
    writer: &Texts,
    profile: &Profile,
) -> Option<Vec<steps::Finding>> {
    let read = |texts: &Texts| texts.parse(schema_type, Reading::Stored, profile).ok();
    let mut differences = steps::differences(&read(reader)?, &read(writer)?, profile, Policy::Strict).ok()?;
    differences.retain(|difference| difference.breaks);
    Some(differences)
}

/// Whether the upgrade order allows readers first, which promises that all data is readable whatever the verdict.
pub fn reads_by_order(
    schema_type: SchemaType,
    reader: &Texts,
    writer: &Texts,
    (profile, policy): (&Profile, Policy),
) -> bool {
    let read = |texts: &Texts| texts.parse(schema_type, Reading::Stored, profile).ok();
    let schemas = read(reader).zip(read(writer));
    let order = schemas.and_then(|(new, old)| steps::of_change(&change(&new, &old, profile, policy)).order);
    matches!(order, Some(UpgradeOrder::ConsumersFirst | UpgradeOrder::AnyOrder))
}

fn change<'a>(new: &'a Parsed, old: &'a Parsed, profile: &'a Profile, policy: Policy) -> Change<'a> {
    let (old_name, level) = ("version 1", Level::Backward);
    Change { old, new, old_name, level, profile, policy, is_key: false }
}

/// A known case in which the registry wrongly accepts a change, and the advice codes that cover it, including the
/// generic JSON Schema code. Failures that the registry does not cause have no codes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spot {
    pub name: &'static str,
    pub codes: &'static [Code],
}

impl Spot {
    pub const fn new(name: &'static str, codes: &'static [Code]) -> Spot {
        Spot { name, codes }
    }

    /// Whether matching advice is reported at any path.
    pub fn is_advised(
        &self,
        schema_type: SchemaType,
        reader: &Texts,
        writer: &Texts,
        profile: &Profile,
    ) -> Result<(), String> {
        self.is_advised_at(schema_type, reader, writer, (profile, Policy::Strict), &[|_: &str| true])
    }

    /// Whether each location has advice with a matching path.
    pub fn is_advised_at(
        &self,
        schema_type: SchemaType,
        reader: &Texts,
        writer: &Texts,
        (profile, policy): (&Profile, Policy),
        places: &[impl Fn(&str) -> bool],
    ) -> Result<(), String> {
        let read = |texts: &Texts| texts.parse(schema_type, Reading::Stored, profile);
        let (new, old) = (read(reader).map_err(|e| e.to_string())?, read(writer).map_err(|e| e.to_string())?);
        let change = change(&new, &old, profile, policy);
        let given = [steps::of_change(&change).advice, steps::standing(&change)].concat();
        let speaks_of_any = |code| schema_type == SchemaType::Json && code == Code::AcceptedThoughUnreadable;
        let speaks_of_it = |code| self.codes.contains(&code) || speaks_of_any(code);
        let of_it: Vec<&str> =
            given.iter().filter(|advice| speaks_of_it(advice.code)).map(|advice| &*advice.path).collect();
        let is_told = self.codes.is_empty() || places.iter().all(|is_at| of_it.iter().any(|path| is_at(path)));
        let all: Vec<(Code, &str)> = given.iter().map(|advice| (advice.code, &*advice.path)).collect();
        is_told.then_some(()).ok_or_else(|| format!("{}: not advised where it is, only {all:?}", self.name))
    }
}

/// The recorded pairs of a format in both directions, as reader and writer.
pub fn judged_pairs(format: &str) -> Vec<(String, Texts, Texts)> {
    let side = |text: &String, references: &[vectors::Reference]| Texts {
        text: text.clone(),
        references: references.iter().map(|one| (one.name.clone(), one.schema.clone())).collect(),
    };
    let both_ways = |case: &Case| {
        let (old, new) = (side(&case.old, &case.old_references), side(&case.new, &case.new_references));
        [(case.id.clone(), new.clone(), old.clone()), (case.id.clone(), old, new)]
    };
    vectors::pairs(format).0.iter().flat_map(both_ways).collect()
}
