//! A schema's type comes from `--type`, else from the file's name, else from the other file's.

use rstest::rstest;

use super::command::{Scratch, compare_with};

#[rstest]
#[case::by_extension("a.avsc", "b.AVSC", &[], Ok("AVRO"))]
#[case::by_the_other_file("a", "b.avsc", &[], Ok("AVRO"))]
#[case::by_the_other_file_backwards("a.avsc", "b.txt", &[], Ok("AVRO"))]
#[case::by_argument("a", "b.proto", &["--type", "AVRO"], Ok("AVRO"))]
#[case::by_argument_in_lower_case("a.json", "b.json", &["--type", "avro"], Ok("AVRO"))]
#[case::cannot_be_inferred("a", "b.txt", &[], Err("a: cannot infer the type from the name; add --type AVRO, --type JSON or --type PROTOBUF"))]
fn schema_type_comes_from_the_flag_or_a_file_extension(
    #[case] old: &str,
    #[case] new: &str,
    #[case] more: &[&str],
    #[case] expected: Result<&str, &str>,
) {
    let scratch = Scratch::new();
    let text = r#"{"type": "record", "name": "R", "fields": []}"#;
    let (old, new) = (scratch.file(old, text), scratch.file(new, text));
    let ran = compare_with(&[more, &["-o", "json", &old, &new]].concat(), b"");
    match expected {
        Ok(schema_type) => {
            let report: serde_json::Value = serde_json::from_str(&ran.stdout).expect("the output is JSON");
            assert_eq!((ran.code, report["schemaType"].as_str()), (0, Some(schema_type)));
        }
        Err(message) => assert!(ran.code == 2 && ran.stderr.ends_with(&format!("/{message}\n")), "{}", ran.stderr),
    }
}

#[test]
fn json_extension_means_json_schema() {
    let ran = compare_with(&["-o", "json", "customers-1.json", "customers-1.json"], b"");
    assert!(ran.code == 0 && ran.stdout.contains(r#""schemaType": "JSON""#), "{}", ran.stdout);
}

#[test]
fn standard_input_takes_the_schema_type_of_the_other_file() {
    let old = std::fs::read(super::command::schemas().join("orders-1.avsc")).expect("the schema is there");
    let ran = compare_with(&["-", "orders-2.avsc"], &old);
    assert_eq!(ran.code, 1);
    assert!(
        ran.stdout.starts_with("Incompatible: orders-2.avsc is not BACKWARD compatible with <stdin>"),
        "{}",
        ran.stdout
    );
    assert!(ran.stdout.contains(" ::: <stdin>:7:24\n"), "{}", ran.stdout);
}

/// Teams commit resources, not bare schemas.
#[test]
fn compare_reads_the_schema_from_a_manifest() {
    let scratch = Scratch::new();
    let text = |kind: &str| {
        format!(
            "apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\nmetadata:\n  name: orders-value\nspec:\n  schema: |\n    \
             {{\"type\": \"record\", \"name\": \"Order\", \"fields\": [\n      {{\"name\": \"id\", \"type\": \"{kind}\"}}\n    ]}}\n"
        )
    };
    let (old, new) = (scratch.file("old.yaml", text("int")), scratch.file("new.yaml", text("string")));
    let ran = compare_with(&[&old, &new], b"");
    assert!(ran.code == 1 && ran.stdout.contains("new.yaml:8:22\n"), "{}{}", ran.stdout, ran.stderr);
    let ran = compare_with(&["-", &new], text("string").as_bytes());
    assert_eq!(ran.code, 0, "{}", ran.stderr);
    let bare = br#"{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "string"}]}"#;
    let ran = compare_with(&["-", &new], bare);
    assert_eq!(ran.code, 0, "one may be a schema and the other a resource: {}", ran.stderr);
}
