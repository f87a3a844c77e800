//! Reproduces a bug of Confluent up to 8.4.0: it uses the path of a breaking difference as a Java format string, so a
//! `%` in a name fails.

use super::findings::RawFinding;
use crate::compat::model::finding::Failure;
use crate::compat::model::json_path::subject;
use crate::compat::model::profile::Policy;

/// The Java format specifiers, without their `%`, that do not make the registry fail.
const FORMATS: [&str; 4] = ["%", "n", "1$s", "2$s"];

/// Returns the registry's error if the path of a breaking difference is not a valid format string.
pub fn check(all: &[RawFinding], policy: Policy) -> Result<(), Failure> {
    let fails =
        |found: &&RawFinding| found.path.contains('%') && found.rule.breaks(policy) && !is_formatted(&found.path);
    let Some(found) = all.iter().find(fails) else { return Ok(()) };
    let subject = subject(&format!("#/{}", found.path));
    let why = format!("it rejects the change to {subject}, but cannot format a name with % in its response");
    Err(Failure::RegistryError(why))
}

fn is_formatted(path: &str) -> bool {
    let mut rest = path;
    while let Some((_, after)) = rest.split_once('%') {
        let Some(format) = FORMATS.into_iter().find(|format| after.starts_with(format)) else { return false };
        rest = &after[format.len()..];
    }
    true
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::api::SchemaType::Json;
    use crate::compat::formats::{differences, read};
    use crate::compat::model::profile::CONFLUENT_8_3;
    use crate::schema::Reading;

    #[test]
    fn percent_sign_in_a_property_name_is_reported_as_a_registry_failure() {
        let read = |kind: &str| {
            let text = format!(r#"{{"properties":{{"100%":{{"type":"{kind}"}}}}}}"#);
            read(Json, &text, &[], Reading::Stored, &CONFLUENT_8_3).unwrap()
        };
        let failure = differences(&read("integer"), &read("string"), &CONFLUENT_8_3, Policy::Strict).unwrap_err();
        let expected = r#"the registry fails on this pair: it rejects the change to property "100%", but cannot format a name with % in its response"#;
        assert_eq!(failure.to_string(), expected);
    }

    /// The expected values were recorded from a real registry, by changing the type of a property with this name.
    #[rstest]
    #[case("100%", false)]
    #[case("50% off", false)]
    #[case("%s", false)]
    #[case("%d", false)]
    #[case("a%20b", false)]
    #[case("%n", true)]
    #[case("%%", true)]
    #[case("%1$s", true)]
    fn property_names_are_validated_as_java_format_strings(#[case] name: &str, #[case] expected: bool) {
        assert_eq!(is_formatted(&format!("properties/{name}")), expected);
    }
}
