//! In a repository with one file for each version, a new file is compared with the one before it.

use rstest::rstest;
use test_support::harness::workspace::record;

use crate::cli::repository::{CHECK, avro, committed, json_schema};

const WARNING: &str = "warning[BreaksLowerVersion]";

#[rstest]
#[case::folder(["Parcel/v1/Parcel.avsc", "Parcel/v2/Parcel.avsc", "Parcel/v3/Parcel.avsc"])]
#[case::beyond_nine(["a-v8.avsc", "a-v9.avsc", "a-v10.avsc"])]
#[case::number_twice(["v1/a1.avsc", "v2/a2.avsc", "v4/a4.avsc"])]
#[case::between_two(["3/0/a.avsc", "1/0/a.avsc", "1/1/a.avsc"])]
#[tokio::test]
async fn new_file_is_compared_with_the_highest_lower_one(
    #[case] files: [&str; 3],
    #[values(false, true)] has_project: bool,
) {
    let [other, lower, new] = files.map(|file| format!("schemas/{file}"));
    let workspace = committed(&[(&other, &avro("id:string")), (&lower, &avro("id:int"))]);
    if has_project {
        workspace.expect("init", 0, "").await;
        workspace.commit();
    }

    workspace.write(&new, avro("id:string"));
    let output = workspace.expect(CHECK, 0, WARNING).await;
    assert!(output.contains(&format!("new; not BACKWARD compatible with {lower}")), "{output}");
    workspace.expect(&format!("{CHECK} --fail-on BreaksLowerVersion"), 1, "").await;

    workspace.write(&new, avro("id:long"));
    workspace.expect(CHECK, 0, &format!("new; it does not break {lower}")).await;
}

#[tokio::test]
async fn new_json_schema_is_compared_with_the_lower_one() {
    let workspace = committed(&[("registrar.yaml", "include: [.]\n"), ("v1/a.json", &json_schema("integer"))]);
    workspace.write("v2/a.json", json_schema("string"));

    let output = workspace.expect(CHECK, 0, "1 new").await;

    assert!(output.contains(WARNING), "{output}");
}

#[tokio::test]
async fn file_with_the_version_in_its_name_says_that_it_is_not_compared() {
    let workspace = committed(&[("v1/order.avsc", &record("OrderV1", "id:int"))]);
    workspace.write("v2/order.avsc", record("OrderV2", "id:string"));
    assert!(!workspace.expect(CHECK, 0, "not compared with v1/order.avsc").await.contains(WARNING));
}
