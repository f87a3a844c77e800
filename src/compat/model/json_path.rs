//! JSON Schema paths, and the element that a path leads to.
//!
//! Internally, names are escaped as in a JSON pointer. The registry does not escape them.

use std::borrow::Cow;

use super::element::{Element, Segment};

/// Writes a name as a segment of a path.
pub fn write_name(name: &str, path: &mut String) {
    // Searching for a single character is much faster than for a set.
    if !name.contains('~') && !name.contains('/') {
        return path.push_str(name);
    }
    for part in name.split_inclusive(['~', '/']) {
        match part.as_bytes().last() {
            Some(b'~') => path.extend([&part[..part.len() - 1], "~0"]),
            Some(b'/') => path.extend([&part[..part.len() - 1], "~1"]),
            _ => path.push_str(part),
        }
    }
}

/// Escapes a name as a JSON pointer segment.
pub fn as_segment(name: &str) -> String {
    let mut segment = String::with_capacity(name.len());
    write_name(name, &mut segment);
    segment
}

/// Unescapes a JSON pointer segment, or a whole path.
pub fn name(segment: &str) -> Cow<'_, str> {
    if segment.contains('~') { segment.replace("~1", "/").replace("~0", "~").into() } else { segment.into() }
}

/// Whether a path leads into a branch of an allOf, anyOf or oneOf.
pub fn is_in_branch(path: &str) -> bool {
    let mut segments = path.split('/');
    while let Some(segment) = segments.next() {
        match segment {
            "properties" | "required" | "dependencies" => drop(segments.next()),
            _ if COMBINATIONS.contains(&segment) => return true,
            _ => {}
        }
    }
    false
}

/// Returns the element that a path leads to, such as `property order.lines[].price` or `items of property tags`. Empty
/// for the root.
pub fn subject(path: &str) -> Element {
    let (mut place, mut last, mut condition) = (String::new(), None, None);
    // The item segments that precede the first property, if the root is an array.
    let mut list = Vec::new();
    let mut segments = path.split('/').filter(|segment| !segment.is_empty()).peekable();
    while let Some(segment) = segments.next() {
        match segment {
            "properties" | "required" => {
                let Some(property) = segments.next() else { break };
                place = property_of(place, property);
                last = Some(Last::Property);
            }
            "dependencies" => {
                let Some(property) = segments.next() else { break };
                let property = property_of(place.clone(), property);
                if segments.peek().is_none() {
                    (place, last) = (property, Some(Last::Property));
                } else {
                    // A dependent schema constrains the enclosing object, so the property is only a condition.
                    condition = Some(property);
                }
            }
            "items" => {
                let at = segments.peek().and_then(|at| at.parse().ok());
                if place.is_empty() {
                    list.push(at.map_or(Segment::Items, Segment::Item));
                } else {
                    place.push_str("[]");
                    last = Some(Last::Inside(at.map_or(Segment::Items, Segment::Item), "[]"));
                }
            }
            "additionalProperties" | "unevaluatedProperties" => {
                place = property_of(place, "*");
                last = Some(Last::Inside(Segment::OtherProperties, "*"));
            }
            "additionalItems" | "unevaluatedItems" if place.is_empty() => list.push(Segment::OtherItems),
            "additionalItems" | "unevaluatedItems" => {
                place.push_str("[]");
                last = Some(Last::Inside(Segment::OtherItems, "[]"));
            }
            "allOf" | "anyOf" | "oneOf" => drop(segments.next()),
            _ => {}
        }
    }
    let mut element = Element(match last {
        None => Vec::new(),
        Some(Last::Property) => vec![Segment::Property(place.into())],
        Some(Last::Inside(inner, suffix)) => match place.strip_suffix(suffix).map(|it| it.trim_end_matches('.')) {
            None | Some("") => vec![inner],
            Some(outer) => vec![inner, Segment::Property(outer.into())],
        },
    });
    element.0.extend(list.into_iter().rev());
    match condition {
        Some(property) => element.within(Segment::IfSet(property.into())),
        None => element,
    }
}

/// The innermost step so far.
enum Last {
    Property,
    /// Items or undeclared properties, and the suffix that they added to the dotted path.
    Inside(Segment, &'static str),
}

/// The dotted name of a nested property, such as `order.id`.
fn property_of(mut object: String, property: &str) -> String {
    if !object.is_empty() {
        object.push('.');
    }
    object.push_str(&name(property));
    object
}

pub(crate) const COMBINATIONS: [&str; 3] = ["allOf", "anyOf", "oneOf"];

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schema_path_is_rendered_as_a_readable_name() {
        for (path, expected) in [
            ("", ""),
            ("properties/a", r#"property "a""#),
            ("properties/a/maxLength", r#"property "a""#),
            ("required/a", r#"property "a""#),
            ("properties/a/items", r#"items of property "a""#),
            ("properties/a/items/properties/b/minimum", r#"property "a[].b""#),
            ("items/0", "item 1"),
            ("items/maxLength", "items"),
            ("items/additionalProperties", "other properties of items"),
            ("items/properties/x", r#"property "x" of items"#),
            ("items/items/properties/x/items/maxLength", r#"items of property "x" of items of items"#),
            ("items/1/properties/x", r#"property "x" of item 2"#),
            ("additionalItems/items/0", "item 1 of other items"),
            ("items/dependencies/b/minProperties", r#"items (when "b" is set)"#),
            ("properties/a/items/1/minimum", r#"item 2 of property "a""#),
            ("properties/properties/properties/items", r#"property "properties.items""#),
            ("additionalProperties", "other properties"),
            ("properties/a/additionalProperties/maxLength", r#"other properties of property "a""#),
            ("properties/a/additionalProperties/properties/b", r#"property "a.*.b""#),
            ("additionalProperties/items", r#"items of property "*""#),
            ("properties/a/additionalItems/properties/b", r#"property "a[].b""#),
            ("properties/a/anyOf/1/properties/b", r#"property "a.b""#),
            ("properties/a/dependencies/b", r#"property "a.b""#),
            ("dependencies/b/properties/c/minLength", r#"property "c" (when "b" is set)"#),
            ("dependencies/b/minProperties", r#"the schema (when "b" is set)"#),
            ("properties/application~1json/maxLength", r#"property "application/json""#),
            ("properties/~01", r#"property "~1""#),
        ] {
            assert_eq!(subject(path).to_string(), if expected.is_empty() { "the schema" } else { expected }, "{path}");
        }
    }

    #[test]
    fn path_segment_escaping_round_trips() {
        for text in ["", "a", "a/b", "~", "~1", "/~0/", "ä/ö~"] {
            let segment = as_segment(text);
            assert!(!segment.contains('/') && name(&segment) == text, "{segment}");
        }
    }
}
