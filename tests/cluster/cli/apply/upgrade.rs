//! A repository that an earlier release has applied without any optional key gets no write from this one.
//!
//! Each fixture has the commits, and the writes that the binary of 0d5abb22 sent for them to the real server in its name.

use rstest::rstest;

use super::*;

#[rstest]
#[case::confluent("confluent", Flavour::Confluent)]
#[case::karapace("karapace", Flavour::Karapace)]
#[case::apicurio("apicurio", Flavour::Apicurio)]
#[tokio::test]
async fn upgrade_writes_nothing_and_keeps_the_references(#[case] name: &str, #[case] flavour: Flavour) {
    let file = format!("{}/tests/cluster/cli/apply/upgrade/0d5abb22-{name}.json", test_support::ROOT);
    let recorded: Value = std::fs::read_to_string(file).unwrap().parse().unwrap();
    let setting = Setting::on(flavour).await;
    for write in recorded["writes"].as_array().unwrap() {
        let (method, path) = (write[0].as_str().unwrap(), write[1].as_str().unwrap());
        assert_eq!(setting.fake.behind(method, path, write[2].clone()).status, 200, "{write}");
    }
    for commit in recorded["commits"].as_array().unwrap() {
        commit
            .as_object()
            .unwrap()
            .iter()
            .for_each(|(path, text)| setting.workspace.write(path, text.as_str().unwrap()));
        setting.workspace.commit();
    }

    setting.workspace.expect("check --against-git HEAD~1", 0, "").await;
    setting.apply_without_writes("", 0, "").await;

    setting.workspace.write("schemas/Money.avsc", record("Money", "cents:long scale:int=2 unit:int=0"));
    setting.workspace.commit();
    setting.apply("", 0, "").await;
    let latest = setting.fake.behind("GET", "/subjects/orders-value/versions/latest", Value::Null);
    assert!(String::from_utf8_lossy(&latest.body).contains("Money.avsc"));
    assert_eq!((setting.sizes("orders-value").len(), setting.sizes("orders-key").len()), (3, 1));
}
