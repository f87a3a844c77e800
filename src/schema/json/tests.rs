//! Loader selection, reference resolution and parse errors.

use rstest::rstest;

use super::error::ParseError;
use super::model::{Kind, Schema};
use super::{Translation, parse};
use crate::schema::reference::Reference;

const LATER: &str = "https://json-schema.org/draft/2020-12/schema";

fn read(text: &str) -> Result<Schema, ParseError> {
    parse(text, &[], Translation::NEWER)
}

/// Returns the kind of the root's property `a`, following `$ref`s.
fn property_a(schema: &Schema) -> &Kind {
    let Kind::Object(object) = &schema.node(schema.root()).kind else { panic!("the root is not an object") };
    let a = object.properties.iter().find(|property| &*property.name == "a").expect("there is a");
    &schema.node(schema.followed(a.schema)).kind
}

#[test]
fn local_refs_resolve_by_pointer_and_anchor() {
    let rows = [
        r##"{"properties":{"a":{"$ref":"#/definitions/A"}},"definitions":{"A":{"type":"string"}}}"##,
        r##"{"properties":{"a":{"$ref":"#/definitions/A%20B~1c"}},"definitions":{"A B/c":{"type":"string"}}}"##,
        r##"{"properties":{"a":{"$ref":"#/properties/b"},"b":{"type":"string"}}}"##,
        r##"{"properties":{"a":{"$ref":"#A"}},"definitions":{"A":{"$id":"#A","type":"string"}}}"##,
        r##"{"$schema":"LATER","properties":{"a":{"$ref":"#/$defs/A"}},"$defs":{"A":{"type":"string"}}}"##,
        r##"{"$schema":"LATER","properties":{"a":{"$ref":"#A"}},"$defs":{"A":{"$anchor":"A","type":"string"}}}"##,
        r##"{"$schema":"LATER","$id":"http://x/y","properties":{"a":{"$ref":"z"}},"$defs":{"A":{"$id":"z","type":"string"}}}"##,
        r##"{"$schema":"LATER","$id":"file:///x/y","properties":{"a":{"$ref":"#/$defs/A"}},"$defs":{"A":{"type":"string"}}}"##,
        r##"{"$schema":"LATER","properties":{"a":{"$ref":"#/properties/b"},"b":{"type":"string"}}}"##,
        r##"{"$schema":"LATER","properties":{"a":{"$ref":"#/$defs/List%3CA%3E"}},"$defs":{"List<A>":{"type":"string"}}}"##,
    ];
    for text in rows {
        let schema = read(&text.replace("LATER", LATER)).unwrap_or_else(|error| panic!("{text}: {error}"));
        assert!(matches!(property_a(&schema), Kind::String(_)), "{text}");
    }
}

#[test]
fn external_ref_resolves_by_name_or_relative_to_the_schema_id() {
    for id in ["", r#""$id":"http://x/y/root.json","#, r#""$id":"file:///x/root.json","#] {
        for draft in ["http://json-schema.org/draft-07/schema#", LATER] {
            for name in ["a.json", "a.json#/definitions/A"] {
                let text = format!(r#"{{"$schema":"{draft}",{id}"properties":{{"a":{{"$ref":"{name}"}}}}}}"#);
                let a = r#"{"type":"string","definitions":{"A":{"type":"string"}}}"#;
                let schema = parse(&text, &[Reference { name: "a.json", text: a }], Translation::NEWER);
                let schema = schema.unwrap_or_else(|error| panic!("{text}: {error}"));
                assert!(matches!(property_a(&schema), Kind::String(_)), "{text}");
            }
        }
    }
}

#[test]
fn transitive_references_are_resolved() {
    let references = [
        Reference {
            name: "a.json",
            text: r##"{"properties":{"b":{"$ref":"b.json"},"c":{"$ref":"#/definitions/C"}},"definitions":{"C":{}}}"##,
        },
        Reference { name: "b.json", text: r#"{"type":"null"}"# },
    ];
    for draft in ["http://json-schema.org/draft-07/schema#", LATER] {
        let text = format!(r#"{{"$schema":"{draft}","properties":{{"a":{{"$ref":"a.json"}}}}}}"#);
        assert!(parse(&text, &references, Translation::NEWER).is_ok(), "{draft}");
        assert!(parse(&text, &references[..1], Translation::NEWER).is_err_and(|error| error.is_refusal()), "{draft}");
    }
}

#[test]
fn newer_drafts_resolve_transitive_refs_by_name_and_load_each_id_once() {
    let unit = r#"{"$id":"http://a.test/core/unit.json","type":"null"}"#;
    let references = [
        Reference { name: "unit.json", text: unit },
        Reference {
            name: "../core/size.json",
            text: r#"{"$id":"http://a.test/core/size.json","items":{"$ref":"unit.json"}}"#,
        },
        Reference { name: "../core/unit.json", text: unit },
    ];
    let root = |items: &str| format!(r#"{{"$schema":"{LATER}","$id":"http://a.test/air/p.json","allOf":[{items}]}}"#);
    assert!(parse(&root(r#"{"$ref":"../core/size.json"}"#), &references[..2], Translation::NEWER).is_ok());
    assert!(
        parse(&root(r#"{"$ref":"../core/size.json"},{"$ref":"../core/unit.json"}"#), &references, Translation::NEWER)
            .is_ok()
    );
}

#[test]
fn schemas_that_the_registry_cannot_load_are_rejected() {
    let rows = [
        "[]",
        "1",
        "null",
        "",
        "{",
        r#"{"type":"strng"}"#,
        r#"{"type":1}"#,
        r#"{"minLength":1.0}"#,
        r#"{"minLength":"1"}"#,
        r#"{"pattern":"[a"}"#,
        r#"{"multipleOf":0}"#,
        r#"{"multipleOf":1e400}"#,
        r#"{"required":"a"}"#,
        r#"{"items":1}"#,
        r#"{"title":1}"#,
        r#"{"properties":{"a":1}}"#,
        r##"{"$ref":"#/definitions/A"}"##,
        r#"{"$ref":"a b"}"#,
        r#"{"$ref":"other.json"}"#,
        r#"{"$schema":5}"#,
        r#"{"$schema":"http://json-schema.org/draft-04/schema#","items":true}"#,
        r#"{"$schema":"http://json-schema.org/draft-04/schema#","exclusiveMaximum":1}"#,
        r#"{"$schema":"LATER","items":[{}]}"#,
        r#"{"$schema":"LATER","$defs":{"A":{"minLength":"1"}}}"#,
        r#"{"$schema":"LATER","$defs":{"A":{"$anchor":"x"},"B":{"$anchor":"x"}}}"#,
        r##"{"$schema":"LATER","$defs":{"A":{"$ref":"#/$defs/B"}}}"##,
        r##"{"$schema":"LATER","$ref":"#/$defs/List<A>","$defs":{"List<A>":{}}}"##,
        r##"{"$schema":"LATER","$id":"urn:a:b","$ref":"#/$defs/List<A>","$defs":{"List<A>":{}}}"##,
        r##"{"$schema":"LATER","properties":{"a":{"$ref":"#/properties/b c"},"b c":{}}}"##,
        r#"{"$schema":"LATER","oneOf":[{"type":"string","enum":["a"],"title":5}]}"#,
        r#"{"$schema":"LATER","$dynamicAnchor":5}"#,
        r#"{"$schema":"LATER","properties":{"a":{"$schema":5}}}"#,
        r##"{"$schema":"LATER","$ref":"#/$defs/A","$defs":{"A":{"type":"datetime"}}}"##,
    ];
    for text in rows {
        let read = read(&text.replace("LATER", LATER));
        assert!(read.as_ref().is_err_and(ParseError::is_refusal), "{text}: {read:?}");
    }
}

#[test]
fn ref_to_a_remote_url_is_reported_as_external() {
    for draft in ["http://json-schema.org/draft-07/schema#", LATER] {
        let text = format!(r#"{{"$schema":"{draft}","$ref":"https://elsewhere.example/a.json"}}"#);
        assert!(matches!(read(&text), Err(ParseError::Elsewhere(_))), "{draft}");
    }
    // Up to draft 7, the loader treats even a reference to the schema's own file name as remote.
    let text = r#"{"$id":"http://x/y.json","properties":{"a":{"$ref":"y.json#/definitions/A"}}}"#;
    assert!(matches!(read(text), Err(ParseError::Elsewhere(_))));
}

#[test]
fn unusual_schemas_that_the_registry_accepts_are_accepted() {
    let rows = [
        "true",
        "false",
        "{}",
        "\u{feff}{}",
        r#"{"$schema":"http://elsewhere/schema","type":"string"}"#,
        r#"{"type":[]}"#,
        r#"{"enum":[]}"#,
        r#"{"allOf":[]}"#,
        r#"{"definitions":{"A":{"type":"strng"}}}"#,
        r##"{"$ref":"#"}"##,
        r##"{"definitions":{"A":{"$ref":"#/definitions/A"}},"$ref":"#/definitions/A"}"##,
        r#"{"$schema":"LATER","minLength":1.5}"#,
        r#"{"$schema":"LATER","type":[]}"#,
        r#"{"$schema":"LATER","$defs":{"A":{"type":"datetime"},"B":{"type":["string",1]}}}"#,
    ];
    for text in rows {
        let read = read(&text.replace("LATER", LATER));
        assert!(read.is_ok(), "{text}: {:?}", read.err());
    }
}

#[test]
fn exponentially_expanding_refs_load_in_bounded_size() {
    let definition = |at: usize| {
        let next: Vec<String> = (0..8).map(|n| format!(r##""p{n}":{{"$ref":"#/$defs/D{}"}}"##, at + 1)).collect();
        format!(r#""D{at}":{{"properties":{{{}}}}}"#, next.join(","))
    };
    let all: Vec<String> = (0..20).map(definition).collect();
    let text = format!(r##"{{"$schema":"{LATER}","$ref":"#/$defs/D0","$defs":{{{},"D20":{{}}}}}}"##, all.join(","));
    assert!(read(&text).is_ok_and(|schema| schema.size() < 50_000));
}

/// Builds a schema with an `$id` path of `id` letters, and `count` copies of `property` in which `AT` is replaced by
/// the index.
fn named(id: usize, property: &str, count: usize) -> String {
    let properties: Vec<String> =
        (0..count).map(|at| format!(r#""p{at}":{}"#, property.replace("AT", &at.to_string()))).collect();
    let (id, properties) = ("a".repeat(id), properties.join(","));
    format!(r#"{{"$id":"http://x/{id}/","definitions":{{"A":{{}}}},"properties":{{{properties}}}}}"#)
}

#[rstest]
#[case::references(r##"{"$ref":"#/definitions/A"}"##)]
#[case::references_to_many(r##"{"$ref":"#/properties/pAT/items","items":{}}"##)]
#[case::ids(r#"{"$id":"pAT"}"#)]
fn huge_id_with_many_refs_is_unsupported(#[case] property: &str) {
    for translate in [str::to_owned, later as fn(&str) -> String] {
        let error = read(&translate(&named(100_000, property, 200))).err();
        assert!(error.is_some_and(|error| matches!(error, ParseError::LongNames(_)) && !error.is_refusal()));
        let ordinary = read(&translate(&named(60, property, 1_000)));
        assert!(!matches!(ordinary, Err(ParseError::LongNames(_))), "ordinary names are no matter");
    }
}

#[test]
fn huge_id_with_many_anchors_or_references_is_unsupported() {
    let anchors = later(&named(100_000, r#"{"$anchor":"AAT"}"#, 200));
    assert!(matches!(read(&anchors), Err(ParseError::LongNames(_))));
    let names: Vec<String> = (0..200).map(|at| format!("r{at}.json")).collect();
    let references: Vec<Reference<'_>> = names.iter().map(|name| Reference { name, text: "{}" }).collect();
    for text in [named(100_000, "{}", 1), later(&named(100_000, "{}", 1))] {
        assert!(matches!(parse(&text, &references, Translation::NEWER), Err(ParseError::LongNames(_))));
    }
}

#[test]
fn many_refs_under_an_id_of_normal_length_are_accepted() {
    let text = named(60, r##"{"$ref":"#/definitions/A"}"##, 20_000);
    assert!(read(&text).is_ok());
    assert!(read(&later(&text)).is_ok());
}

fn later(text: &str) -> String {
    text.replacen('{', r#"{"$schema":"https://json-schema.org/draft/2020-12/schema","#, 1)
}

#[rstest]
#[case::items("items")]
#[case::not("not")]
#[case::additional_properties("additionalProperties")]
fn deep_nesting_does_not_overflow_the_stack(#[case] keyword: &str) {
    let text = format!("{}{{}}{}", format!("{{\"{keyword}\":").repeat(480), "}".repeat(480));
    assert!(parse(&text, &[], Translation::NEWER).is_ok());
    assert!(parse(&later(&text), &[], Translation::NEWER).is_ok());
}

#[test]
fn long_ref_chain_does_not_overflow_the_stack() {
    let chain = |length: usize| {
        let one = |at| format!(r##""d{at}":{{"properties":{{"a":{{"$ref":"#/$defs/d{}"}}}}}}"##, at + 1);
        let definitions: Vec<String> = (0..length).map(one).collect();
        later(&format!(r##"{{"$ref":"#/$defs/d0","$defs":{{{},"d{length}":{{}}}}}}"##, definitions.join(",")))
    };
    assert!(parse(&chain(200), &[], Translation::NEWER).is_ok());
    assert_eq!(parse(&chain(480), &[], Translation::NEWER).unwrap_err(), ParseError::TooDeep);
}
