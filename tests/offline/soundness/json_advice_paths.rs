//! Matches advice paths to the location of a validation error.
//!
//! Advice paths are schema paths, so both are converted to paths through the data.

/// One segment of a path through JSON data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    Property(String),
    /// Any array item, or a property whose name the schema path does not give.
    Any,
}

/// Converts an instance's JSON pointer.
pub fn of_instance(pointer: &str) -> Vec<Step> {
    let step = |token: &str| match token.parse::<usize>() {
        Ok(_) => Step::Any,
        Err(_) => Step::Property(token.replace("~1", "/").replace("~0", "~")),
    };
    pointer.split('/').skip(1).map(step).collect()
}

/// Whether a path names the location, an ancestor or a descendant. A value that matches no branch fails as a whole.
pub fn is_about(path: &str, place: &[Step]) -> bool {
    let same = |(one, other): (&Step, &Step)| one == other || [one, other].contains(&&Step::Any);
    of_path(path).iter().zip(place).all(same)
}

/// Like [`is_about`], for recursive schemas, where a finding is reported only at its first occurrence.
pub fn is_about_what_recurs(path: &str, place: &[Step]) -> bool {
    is_about(path, place) || (1..place.len()).any(|from| !of_path(path).is_empty() && is_about(path, &place[from..]))
}

/// Converts an advice path to a data path.
fn of_path(path: &str) -> Vec<Step> {
    let mut steps = Vec::new();
    let mut segments = path.split('/').skip(1).peekable();
    while let Some(segment) = segments.next() {
        match segment {
            "properties" => steps.extend(segments.next().map(|name| Step::Property(name.to_owned()))),
            "patternProperties" => steps.extend(segments.next().map(|_| Step::Any)),
            "items" | "prefixItems" => {
                segments.next_if(|place| place.parse::<usize>().is_ok());
                steps.push(Step::Any);
            }
            "additionalProperties" | "unevaluatedProperties" | "additionalItems" | "unevaluatedItems" | "contains" => {
                steps.push(Step::Any)
            }
            "allOf" | "anyOf" | "oneOf" => drop(segments.next()),
            // These keywords constrain the object itself.
            "required" | "dependencies" | "dependentRequired" | "dependentSchemas" => break,
            _ => {}
        }
    }
    steps
}

#[test]
fn schema_path_matches_deeper_instances_of_a_recursive_schema() {
    let within = of_instance("/parent/qty");
    assert!(is_about_what_recurs("#/properties/qty/oneOf/1", &within));
    assert!(!is_about("#/properties/qty/oneOf/1", &within));
    assert!(!is_about_what_recurs("#/properties/note/oneOf/1", &within));
}

#[test]
fn schema_path_matches_its_instance_and_its_ancestors_and_descendants() {
    for (path, pointer, expected) in [
        ("", "/a", true),
        ("#/format", "/a", true),
        ("#/properties/a/format", "/a", true),
        ("#/properties/a/format", "", true),
        ("#/properties/a/format", "/b", false),
        ("#/properties/a/properties/b/if", "/a/c", false),
        ("#/anyOf/0/properties/a/items/properties/b/format", "/a/3/b", true),
        ("#/anyOf/0/properties/a/items/properties/b/format", "/a/3/c", false),
        ("#/properties/a/required/b", "/a", true),
        ("#/properties/a/required/b", "/c", false),
    ] {
        assert_eq!(is_about(path, &of_instance(pointer)), expected, "{path} {pointer}");
    }
}
