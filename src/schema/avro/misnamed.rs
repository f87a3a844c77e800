//! Suggests a correction for an unknown type name.

use super::error::ParseError;
use super::graph::Primitive;

/// The error for an unresolved name.
pub(super) fn undefined(name: &str) -> ParseError {
    let word = name.rsplit('.').next().unwrap_or(name);
    match target_of(word) {
        Some(write) => ParseError::Misnamed { word: word.to_owned(), write },
        None => ParseError::Undefined { name: name.to_owned() },
    }
}

/// The replacement for a common mistake. None if a reference could define the name.
fn target_of(word: &str) -> Option<String> {
    let logical = |primitive: &str| format!(r#"{{"type": "{primitive}", "logicalType": "{word}"}}"#);
    let complex = |rest: &str| format!(r#"{{"type": "{word}", {rest}}}"#);
    Some(match word {
        "record" | "error" => complex(r#""name": …, "fields": […]"#),
        "enum" => complex(r#""name": …, "symbols": […]"#),
        "fixed" => complex(r#""name": …, "size": …"#),
        "array" => complex(r#""items": …"#),
        "map" => complex(r#""values": …"#),
        "union" => r#"["null", …]"#.to_owned(),
        "decimal" => r#"{"type": "bytes", "logicalType": "decimal", "precision": …, "scale": …}"#.to_owned(),
        "uuid" => logical("string"),
        "date" | "time-millis" => logical("int"),
        "time-micros" => logical("long"),
        _ if word.starts_with("timestamp-") || word.starts_with("local-timestamp-") => logical("long"),
        _ => return primitive(word),
    })
}

/// The Avro spelling of a misspelt primitive, such as `String`, `Integer`, `bool`, `string?`.
fn primitive(word: &str) -> Option<String> {
    if let Some(primitive) = word.strip_suffix('?').and_then(Primitive::from_word) {
        return Some(format!(r#"["null", "{primitive}"]"#));
    }
    let lower = word.to_ascii_lowercase();
    let target_of = match &*lower {
        "integer" => "int",
        "bool" => "boolean",
        lower => lower,
    };
    Primitive::from_word(target_of).map(|primitive| format!("\"{primitive}\""))
}
