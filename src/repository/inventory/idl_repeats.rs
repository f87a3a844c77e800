//! Removes the types that Avro IDL files define again word for word. No IO.
//!
//! Avro's own compiler accepts such a repetition and keeps the first definition, but ours reports a duplicate.

use std::collections::HashSet;
use std::ops::Range;

use crate::repository::formats::idl::{is_definition, tokens};

/// A statement at the top of a file, or of its protocol.
struct Statement<'a> {
    words: Vec<&'a str>,
    /// It includes the comments before the statement.
    span: Range<usize>,
    namespace: &'a str,
}

/// Replaces each repeated definition with spaces, so that positions stay valid. The texts import each other by their
/// indexes, and the first is the main file.
pub fn without_repeated_types(texts: &[String]) -> Vec<String> {
    let mut results = texts.to_vec();
    let mut defined = HashSet::new();
    let mut visited = HashSet::from([0]);
    // The compiler reads an import where it stands.
    let mut open_files = vec![(0, statements(&texts[0]).into_iter())];
    while let Some((file, rest)) = open_files.last_mut() {
        let file = *file;
        let Some(Statement { words, span, namespace }) = rest.next() else {
            open_files.pop();
            continue;
        };
        if let ["import", "idl", literal, ..] = words[..] {
            let imported = literal
                .trim_matches('"')
                .parse()
                .ok()
                .filter(|number| *number < texts.len() && visited.insert(*number));
            open_files.extend(imported.map(|number: usize| (number, statements(&texts[number]).into_iter())));
        } else if defines_a_type(&words) && !defined.insert((namespace_in(&words).unwrap_or(namespace), words)) {
            let blank: String =
                texts[file][span.clone()].bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect();
            results[file].replace_range(span, &blank);
        }
    }
    results
}

fn defines_a_type(words: &[&str]) -> bool {
    words.windows(3).any(|words| is_definition(words[0]) && words[2] == if words[0] == "fixed" { "(" } else { "{" })
}

/// The namespace that a statement declares before its body.
fn namespace_in<'a>(words: &[&'a str]) -> Option<&'a str> {
    let header = words.split(|word| *word == "{").next()?;
    let annotated = header.windows(4).find(|words| words[..3] == ["@", "namespace", "("]).map(|words| words[3]);
    let declared = if let ["namespace", name, ";"] = header { Some(*name) } else { None };
    annotated.or(declared).map(|name| name.trim_matches('"'))
}

fn statements(text: &str) -> Vec<Statement<'_>> {
    let tokens = tokens(text);
    let mut all = Vec::new();
    let (mut words, mut start, mut depth, mut namespace) = (Vec::new(), 0, 0_usize, "");
    for (position, (word, span)) in tokens.iter().enumerate() {
        let opens_protocol = *word == "{" && depth == 0 && matches!(words[..], [.., "protocol", _]);
        words.push(*word);
        match *word {
            "{" | "(" if !opens_protocol => depth += 1,
            "}" | ")" => depth = depth.saturating_sub(1),
            _ => {}
        }
        // An enum's default follows its closing brace.
        let has_default = tokens.get(position + 1).is_some_and(|(next, _)| *next == "=");
        if opens_protocol || (depth == 0 && (*word == ";" || (*word == "}" && !has_default))) {
            if opens_protocol || words[0] == "namespace" {
                namespace = namespace_in(&words).unwrap_or_default();
            }
            all.push(Statement { words: std::mem::take(&mut words), span: start..span.end, namespace });
            start = span.end;
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[rstest::rstest]
    #[case::enumeration("", "/** Doc. */ enum E { A, B } = A;", "enum E {A,B} = A;", true)]
    #[case::record("", "record R { map<int> m = {}; }", "record R { map<int> m = {}; }", true)]
    #[case::fixed("", "fixed F(4);", "fixed F(4);", true)]
    #[case::other_symbols("", "enum E { A }", "enum E { A, B }", false)]
    #[case::other_namespace("@namespace(\"b\")", "enum E { A }", "enum E { A }", false)]
    #[case::own_namespace(
        "@namespace(\"b\")",
        "@namespace(\"c\") enum E { A }",
        "@namespace(\"c\") enum E { A }",
        true
    )]
    fn only_an_exact_repetition_is_removed(
        #[case] annotation: &str,
        #[case] own: &str,
        #[case] imported: &str,
        #[case] is_removed: bool,
    ) {
        let main = format!("{annotation} protocol P {{ import idl \"1\"; {own} record Z {{}} }}");
        let texts = [main.clone(), format!("protocol Q {{ {imported} }}")];

        let expected = if is_removed { main.replace(own, &" ".repeat(own.len())) } else { main };
        assert_eq!(without_repeated_types(&texts), [expected, texts[1].clone()]);
    }
}
