//! Says what would be lost if an export replaced a file. Pure.

use serde_json::Value;

use crate::repository::formats::document::parse_values;

/// The fields that an export takes from the registry, so that replacing them is its purpose.
const FROM_THE_REGISTRY: [&str; 2] = ["spec.schema", "spec.schemaType"];

/// The parts of `existing` that `exported` lacks or changes, as a list for a message. None if there are none.
pub fn describe(existing: &str, exported: &str) -> Option<String> {
    let (Ok(before), Ok(after)) = (parse_values(existing), parse_values(exported)) else {
        return Some("all of it, as it is not valid YAML".to_owned());
    };
    let mut lost = Vec::new();
    for old in before.iter().filter(|old| !old.is_null()) {
        let kind = old["kind"].as_str().unwrap_or("document");
        match after.iter().find(|new| new["kind"] == old["kind"] && new["metadata"]["name"] == old["metadata"]["name"])
        {
            Some(new) => {
                lost.extend(changed_fields(old, new, "").into_iter().map(|field| format!("{field} of the {kind}")))
            }
            None => lost.push(format!("the {kind} {}", old["metadata"]["name"])),
        }
    }
    let is_lost_comment = |line: &str| line.trim_start().starts_with('#') && !exported.contains(line.trim());
    lost.extend(existing.lines().any(is_lost_comment).then(|| "its comments".to_owned()));
    (!lost.is_empty()).then(|| lost.join(", "))
}

fn changed_fields(old: &Value, new: &Value, path: &str) -> Vec<String> {
    match (old, new) {
        _ if old == new || FROM_THE_REGISTRY.contains(&path) => Vec::new(),
        (Value::Object(fields), Value::Object(_)) => {
            let below = |key: &str| if path.is_empty() { key.to_owned() } else { format!("{path}.{key}") };
            fields.iter().flat_map(|(key, value)| changed_fields(value, &new[key], &below(key))).collect()
        }
        _ => vec![path.to_owned()],
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;

    const EXPORTED: &str = "kind: Schema\nmetadata: {name: a}\nspec: {subject: a, schema: new}\n";

    #[rstest]
    #[case::older_version("kind: Schema\nmetadata: {name: a}\nspec: {subject: a, schema: old}", None)]
    #[case::added_fields(
        "kind: Schema\nmetadata: {name: a, labels: {team: x}}\nspec: {driftPolicy: Ignore}",
        Some("metadata.labels of the Schema, spec.driftPolicy of the Schema")
    )]
    #[case::added_resource(
        "# Ask the team first.\nkind: SubjectConfig\nmetadata: {name: a}",
        Some(r#"the SubjectConfig "a", its comments"#)
    )]
    #[case::not_yaml("{", Some("all of it, as it is not valid YAML"))]
    fn everything_but_the_schema_text_is_listed(#[case] existing: &str, #[case] expected: Option<&str>) {
        assert_eq!(describe(existing, EXPORTED).as_deref(), expected);
    }
}
