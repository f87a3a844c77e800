//! Writes a Protobuf file so that the rewrites of registries and serializers make no difference.
//!
//! Statements are sorted, except where order has a meaning: the wire format indexes messages, and an enum's first
//! constant is its default. Type names are written in full, and map entry messages as maps.

use std::collections::HashMap;

use super::names::{DeclaredNames, Names};
use super::options::assignments;
use super::statements::{Statement, parse};

/// The canonical text for the output of `tokens`. None if it is malformed or too deeply nested. Imported names are
/// guessed without `imported`.
pub(crate) fn canonical(tokens: &str, imported: Option<&[&DeclaredNames]>) -> Option<String> {
    let statements = parse(tokens)?;
    let file = File { names: Names::of(&statements, imported)? };
    file.block(file.names.root(), &statements, false)
}

struct File<'a> {
    names: Names<'a>,
}

impl File<'_> {
    fn block(&self, scope: &str, statements: &[Statement], is_enum: bool) -> Option<String> {
        let maps = self.map_entries(scope, statements);
        let (mut syntax, mut sorted, mut ordered, mut options, mut constants) =
            (Vec::new(), Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for Statement { head, body } in statements {
            let inner = |scope: &str| self.block(scope, body.as_deref().unwrap_or_default(), head[0] == "enum");
            match (&head[..], body.is_some()) {
                (["syntax", "=", "\"proto2\""], false) => {}
                (["syntax" | "edition", "=", _], false) if !is_enum => syntax.push(head.join(" ") + ";"),
                (["package" | "import", _] | ["import", _, _], false) => sorted.push(head.join(" ") + ";"),
                (["option", rest @ ..], false) => options.extend(rest.iter().copied().chain([";"])),
                ([keyword @ ("reserved" | "extensions"), items @ ..], false) if !items.contains(&"=") => {
                    sorted.extend(
                        items
                            .split(|token| *token == ",")
                            .map(|item| format!("{keyword} {};", item.join(" ").replace("- ", "-"))),
                    );
                }
                (["message", name], true) if maps.contains_key(&format!("{scope}.{name}")) => {}
                (["message", name] | [_, "group", name, ..], true) => {
                    ordered.push(format!("{} {{{}}}", head.join(" "), inner(&format!("{scope}.{name}"))?))
                }
                (["enum" | "oneof" | "service", _], true) => {
                    sorted.push(format!("{} {{{}}}", head.join(" "), inner(scope)?))
                }
                (["extend", name], true) => {
                    sorted.push(format!("extend {} {{{}}}", self.names.qualified(scope, name), inner(scope)?))
                }
                (["rpc", _, "(", .., ")"], _) => {
                    let word = |pair: &[&str]| {
                        if pair[1] == ")" { self.names.qualified(scope, pair[0]) } else { pair[0].to_owned() }
                    };
                    sorted.push(format!(
                        "{} ) {{{}}}",
                        head.windows(2).map(word).collect::<Vec<_>>().join(" "),
                        inner(scope)?
                    ));
                }
                (_, false) if is_enum => constants.push(self.member(scope, head, &maps)?),
                (_, false) => sorted.push(self.member(scope, head, &maps)?.1),
                _ => return None,
            }
        }
        sorted.sort();
        // Confluent's normalization sorts aliases by name, so only the number of the default is kept in front.
        let default = constants.first().map(|(number, _)| *number);
        constants.sort_by_cached_key(|(number, text)| (Some(*number) != default, *number, text.clone()));
        let options = assignments(&options, &self.names)?.into_iter().map(|option| format!("option {option};"));
        let all =
            syntax.into_iter().chain(options).chain(sorted).chain(constants.into_iter().map(|it| it.1)).chain(ordered);
        Some(all.collect::<Vec<_>>().join("\n"))
    }

    /// A field or enum constant, and its number.
    fn member(&self, scope: &str, head: &[&str], maps: &HashMap<String, String>) -> Option<(i64, String)> {
        let (head, options) = head.split_at(head.iter().position(|token| *token == "[").unwrap_or(head.len()));
        let (declaration, number) = head.split_at(head.iter().position(|token| *token == "=")?);
        let number = integer(&number[1..].concat())?;
        let (name, field_type) = declaration.split_last()?;
        let field_type = match field_type {
            [] => String::new(),
            ["map", "<", key, ",", value, ">"] => format!("map<{key}, {}>", self.names.qualified(scope, value)),
            [label @ .., written] => {
                let full = self.names.qualified(scope, written);
                maps.get(&full)
                    .filter(|_| label == ["repeated"])
                    .cloned()
                    .unwrap_or_else(|| format!("{} {full}", label.join(" ")))
            }
        };
        let options = match options {
            [] => String::new(),
            ["[", options @ .., "]"] => format!(" [{}]", assignments(options, &self.names)?.join(", ")),
            _ => return None,
        };
        Some((number, format!("{field_type} {name} = {number}{options};")))
    }

    /// The map type for each entry message that protoc generated in this scope.
    fn map_entries(&self, scope: &str, statements: &[Statement]) -> HashMap<String, String> {
        let entry = |statement: &Statement| {
            let (["message", name], Some(body @ [_, _, _])) = (&statement.head[..], statement.body.as_deref()) else {
                return None;
            };
            body.iter().find(|it| it.head == ["option", "map_entry", "=", "true"])?;
            let type_of =
                |field, number| body.iter().find_map(|it| it.head.strip_suffix(&[field, "=", number])?.last().copied());
            Some((
                format!("{scope}.{name}"),
                format!("map<{}, {}>", type_of("key", "1")?, self.names.qualified(scope, type_of("value", "2")?)),
            ))
        };
        statements.iter().filter_map(entry).collect()
    }
}

fn integer(text: &str) -> Option<i64> {
    let text = text.to_ascii_lowercase();
    if text.contains("0x") { i64::from_str_radix(&text.replacen("0x", "", 1), 16).ok() } else { text.parse().ok() }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use crate::api::SchemaType;
    use crate::schema::canonical::CanonicalForm;
    use crate::schema::canonical::protobuf::comment_hides_definitions;

    fn form(text: &str) -> CanonicalForm {
        CanonicalForm::read(SchemaType::Protobuf, text).unwrap()
    }

    #[test]
    fn source_and_the_text_stored_by_confluent_have_the_same_canonical_form() {
        let lines = include_str!("../../../../tests/offline/conformance/slice/confluent-protobuf-stored.jsonl").lines();
        assert_eq!(lines.clone().count(), 250);
        for line in lines {
            let case: serde_json::Value = serde_json::from_str(line).unwrap();
            let [source, stored, normalized] =
                ["source", "stored", "normalized"].map(|key| form(case[key].as_str().unwrap()));
            assert_eq!([stored.canonical(), normalized.canonical()], [source.canonical(); 2], "{}", case["id"]);
        }
    }

    const FILE: &str = r#"package a.b; import "x.proto"; option (o) = {p: 1 q: ["s", "t"]}; option r = -1e-3;
        message M { map<string, N> m = 1; optional Money n = 2 [x = 1, y = 2]; oneof k { N c = 3; int32 d = 16; }
            reserved 5, 7 to 9; message N {} message O {} }
        message N {} message P {} enum E { A = 0; B = 1; C = -1; } service S { rpc R (M) returns (stream N); }"#;

    #[rstest]
    #[case::map_entry(
        "map<string, N> m = 1;",
        "repeated .a.b.M.MEntry m = 1; message MEntry { option map_entry = true; string key = 1; .a.b.M.N value = 2; }",
        true
    )]
    #[case::imported("Money", ".a.b.Money", true)]
    #[case::partly_qualified("N c", "b.M.N c", true)]
    #[case::option_order("x = 1, y = 2", "y = 2, x = 1", true)]
    #[case::aggregate(
        r#"(o) = {p: 1 q: ["s", "t"]}"#,
        r#"(.a.b.o).q = "s"; option (o).q = 't'; option (o).p = 1"#,
        true
    )]
    #[case::hexadecimal("16", "0x10", true)]
    #[case::reserved("5, 7 to 9", "7 to 9; reserved 5", true)]
    #[case::constants("B = 1; C = -1;", "C = -1; B = 1;", true)]
    #[case::rpc_body("N); }", "N) {} }", true)]
    #[case::number("= 16", "= 17", false)]
    #[case::scalar("int32", "int64", false)]
    #[case::shadowed_type("N c", ".a.b.N c", false)]
    #[case::other_package("Money", ".a.Money", false)]
    #[case::label("optional", "repeated", false)]
    #[case::field_option("x = 1", "x = 2", false)]
    #[case::file_option("e-3", "e-4", false)]
    #[case::list_order(r#""s", "t""#, r#""t", "s""#, false)]
    #[case::oneof("int32 d = 16; }", "} int32 d = 16;", false)]
    #[case::enum_default("A = 0; B = 1;", "B = 1; A = 0;", false)]
    #[case::stream("stream N", "N", false)]
    #[case::import("x.proto", "y.proto", false)]
    #[case::message_order("message N {} message P {}", "message P {} message N {}", false)]
    #[case::nested_order("message N {} message O {}", "message O {} message N {}", false)]
    fn fingerprint_ignores_notation_but_not_meaning(#[case] old: &str, #[case] new: &str, #[case] is_same: bool) {
        let edited = form(&FILE.replace(old, new));
        assert!(FILE.contains(old) && edited.canonical() != edited.text());
        assert_eq!(form(FILE).fingerprint() == edited.fingerprint(), is_same);
    }

    #[rstest]
    #[case("syntax = \"proto3\"; // a box message Box { string id = 1; }", true)]
    #[case("syntax = \"proto3\";\n// a box message Box{}", true)]
    #[case("// forwards\nimport public \"a.proto\";", false)]
    #[case("import public \"a.proto\";\n// message Moved {}", false)]
    #[case("message A {} // message B {}", false)]
    fn detects_definitions_hidden_in_a_line_comment_by_yaml_folding(#[case] text: &str, #[case] expected: bool) {
        assert_eq!(comment_hides_definitions(text), expected);
    }
}
