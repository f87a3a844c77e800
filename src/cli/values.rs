//! Parses the values of flags.

use crate::api::{Level, SchemaType};
use crate::codes;
use crate::compat::model::profile::{Policy, Profile};
use crate::gate::facts::fail_on;
use crate::gate::facts::fail_on::Selector;
use crate::repository::formats::validate::is_object_name;

pub fn parse_schema_type(word: &str) -> Result<SchemaType, String> {
    word.to_ascii_uppercase().parse().map_err(|_| format!("unknown type {word:?}; expected AVRO, JSON or PROTOBUF"))
}

pub fn parse_level(word: &str) -> Result<Level, String> {
    let names = Level::ALL.map(|level| level.to_string()).join(", ");
    word.parse().map_err(|_| format!("unknown level {word:?}; expected one of {names}"))
}

pub fn parse_profile(name: &str) -> Result<&'static Profile, String> {
    let names = crate::compat::model::profile::ALL.map(|profile| profile.name).join(", ");
    Profile::named(name).ok_or_else(|| format!("unknown profile {name:?}; expected one of {names}"))
}

pub fn parse_policy(word: &str) -> Result<Policy, String> {
    let names = Policy::ALL.map(Policy::spelling).join(", ");
    Policy::named(&word.to_ascii_uppercase()).ok_or_else(|| format!("unknown policy {word:?}; expected one of {names}"))
}

pub fn parse_fail_on(word: &str) -> Result<Selector, String> {
    // A script passes an unset variable as the empty text.
    if word.is_empty() {
        return Ok(Selector::Errors);
    }
    let in_any_case = || codes::find_in_any_case(word).map(|row| Selector::Code(row.code));
    Selector::parse(word).or_else(in_any_case).ok_or_else(|| fail_on::expectation(word))
}

pub fn parse_object_name(name: &str) -> Result<String, &'static str> {
    is_object_name(name).then(|| name.to_owned()).ok_or("expected lower-case letters, digits and hyphens")
}
