//! A file that moves away from its rule in registrar.yaml is an error, unless its new subject was chosen.

use rstest::rstest;

use crate::cli::repository::{CHECK, GOOD, avro, committed};

const OWN_RULE: &str = "{files: schemas/order.avsc, subject: orders-value}";
const FOLDER_RULE: &str = "{files: 'schemas/o*', subject: '{stem}s-value'}";
const NEW_RULE: &str = "{files: schemas/shop/order.avsc, subject: orders-value}";

fn project(rules: &str) -> String {
    format!("include: [schemas]\nsubject: '{{default}}'\nrules: [{rules}]\n")
}

#[rstest]
#[case::moved(OWN_RULE, OWN_RULE, "shop/order.avsc", 1, r#"away from the rule for "schemas/order.avsc""#)]
#[case::renamed(OWN_RULE, OWN_RULE, "purchase.avsc", 1, r#"files: "schemas/purchase.avsc""#)]
#[case::out_of_a_pattern(FOLDER_RULE, FOLDER_RULE, "shop/order.avsc", 1, r#"subject "orders-value" would get no more"#)]
#[case::rule_follows(OWN_RULE, NEW_RULE, "shop/order.avsc", 0, "1 unchanged; 0 warnings")]
#[case::rule_removed(OWN_RULE, "", "shop/order.avsc", 1, "error[SubjectChanged]")]
#[case::named_after_the_subject(OWN_RULE, OWN_RULE, "orders-value.avsc", 0, "warning[UnusedRule]")]
#[tokio::test]
async fn move_is_judged_by_its_rule(
    #[case] old_rule: &str,
    #[case] new_rule: &str,
    #[case] path: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let workspace = committed(&[("registrar.yaml", &project(old_rule)), ("schemas/order.avsc", &avro(GOOD))]);
    workspace.remove("schemas/order.avsc");
    workspace.write(&format!("schemas/{path}"), avro(GOOD));
    workspace.write("registrar.yaml", project(new_rule));
    workspace.expect(CHECK, code, part).await;
}

#[tokio::test]
async fn revert_of_a_merged_move_passes() {
    let workspace = committed(&[("registrar.yaml", &project(OWN_RULE)), ("schemas/order.avsc", &avro(GOOD))]);
    workspace.git("mv schemas/order.avsc schemas/purchase.avsc");
    workspace.commit();
    workspace.git("revert --no-commit HEAD");
    workspace.expect(CHECK, 0, "; 0 warnings").await;
}

#[tokio::test]
async fn file_with_the_name_of_another_subject_needs_its_rule_too() {
    let rule = "{files: schemas/orders-value.avsc, subject: shop.orders-value}";
    let workspace = committed(&[("registrar.yaml", &project(rule)), ("schemas/orders-value.avsc", &avro(GOOD))]);
    workspace.remove("schemas/orders-value.avsc");
    workspace.write("schemas/shop/orders-value.avsc", avro(GOOD));
    assert!(!workspace.expect(CHECK, 1, "moved away from the rule").await.contains("warning["));
}
