//! `check` warns of failing producers only for what a change touches.

use crate::cli::repository::{BROKEN, CHECK, GOOD, VERBOSE, avro, committed};

const PROJECT: &str = "include: [s]\n";
const FEE: &str = "syntax = \"proto3\";\nmessage Fee { int64 cents = 1; }\n";

fn importer(path: &str) -> String {
    format!("syntax = \"proto3\";\nimport \"{path}\";\nmessage Parcel {{ Fee fee = 1; }}\n")
}

#[tokio::test]
async fn an_old_obstacle_is_reported_once_a_change_touches_its_schema() {
    let repository =
        committed(&[("registrar.yaml", PROJECT), ("s/fee.proto", FEE), ("s/a-value.proto", &importer("fee.proto"))]);
    repository.write("s/b-value.avsc", avro(GOOD));
    repository.expect(CHECK, 0, "; 0 warnings").await;

    repository.write("s/fee.proto", FEE.replace('}', "string currency = 2; }"));
    repository.expect(CHECK, 0, "warning[NotNormalized]").await;
}

#[tokio::test]
async fn a_new_file_that_apply_would_refuse_gets_a_warning() {
    let repository = committed(&[("registrar.yaml", PROJECT), ("s/a-value.avsc", &avro(GOOD))]);
    repository.write("s/Refund.avsc", avro(GOOD).replace("Order", "Refund"));
    repository.expect(CHECK, 0, "warning[NotFindable]: nothing names the subject").await;
}

#[tokio::test]
async fn a_moved_import_is_not_told_to_keep_its_subject() {
    let project = format!("{PROJECT}normalize: [PROTOBUF]");
    let repository =
        committed(&[("registrar.yaml", &project), ("s/fee.proto", FEE), ("s/a-value.proto", &importer("fee.proto"))]);
    repository.remove("s/fee.proto");
    repository.write("s/post/fee.proto", FEE);
    repository.write("s/a-value.proto", importer("post/fee.proto"));
    repository.expect(CHECK, 0, "; 0 warnings").await;
}

#[rstest::rstest]
#[case::undeclared("", true)]
#[case::declared("compatibility: BACKWARD", false)]
#[tokio::test]
async fn an_override_names_the_level_that_apply_needs(#[case] level: &str, #[case] is_named: bool) {
    let repository = committed(&[("registrar.yaml", &format!("{PROJECT}{level}")), ("s/a-value.avsc", &avro(GOOD))]);
    repository.write("s/a-value.avsc", avro(BROKEN));
    assert_eq!(repository.expect(VERBOSE, 1, "overrides").await.contains("for apply, also declare"), is_named);
}

#[rstest::rstest]
#[case::record("RECORD", "", 0, "1 changed; 0 warnings")]
#[case::union("[RECORD]", "", 0, r#"has the position that "phone" had"#)]
#[case::policy("RECORD", "policies: [{name: positions, enforcement: Block, failOn: [FieldsShift]}]", 1, "positions")]
#[tokio::test]
async fn a_shifted_field_needs_verbose_except_in_a_union(
    #[case] template: &str,
    #[case] policies: &str,
    #[case] code: i32,
    #[case] expected: &str,
) {
    let text = |fields| template.replace("RECORD", &avro(fields));
    let project = format!("{PROJECT}{policies}");
    let repository = committed(&[("registrar.yaml", &project), ("s/a-value.avsc", &text("phone:int=0 city:int=0"))]);
    repository.write("s/a-value.avsc", text("city:int=0"));
    repository.expect(CHECK, code, expected).await;
}
