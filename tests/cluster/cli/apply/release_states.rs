//! Every release is registered, or the report names it.

use rstest::rstest;
use serde_json::json;
use test_support::fake::{Answer, Fault};

use super::releases::{D, KEYS};
use super::*;

const LOOKUP: &str = "POST /subjects/{}";

impl Setting {
    /// Each tag with its state, such as `v1=registered`.
    async fn states(&self, command: &str, more: &str) -> String {
        let is_dry_run = command == "plan";
        let line = if is_dry_run { as_dry_run(&self.workspace, &self.line(more)) } else { self.line(more) };
        let report = self.workspace.report(&line).await;
        if is_dry_run {
            end_dry_run(&self.workspace);
        }
        let rows = report["releases"].as_array().unwrap_or_else(|| panic!("{report}"));
        let states: Vec<_> = rows.iter().map(|row| format!("{}={}", row["tag"], row["state"])).collect();
        states.join(" ").replace('"', "")
    }

    fn tag_head(&self, tag: &str) {
        self.workspace.commit();
        self.workspace.git(&format!("tag {tag}"));
    }
}

#[tokio::test]
async fn plan_and_apply_give_each_tag_a_state() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.workspace.git("checkout --quiet --detach");
    setting.release("v0.1", "id:string h:int=0");
    setting.workspace.git("checkout --quiet master");
    for (tag, fields) in [("v1", B), ("v2.0rc1", "id:string x:int=0"), ("v2.0+build-7", C), ("v3", D)] {
        setting.release(tag, fields);
    }
    setting.workspace.git("checkout --quiet v2.0+build-7");
    let planned = "v0=registered v1=planned v2.0+build-7=planned v0.1=missing v3=afterHead v2.0rc1=preRelease";

    assert_eq!(setting.states("plan", "--against-git v0").await, planned);
    assert_eq!(setting.states("apply", "--against-git v0").await, planned.replace("planned", "registered"));

    let output = setting.apply("--verbose", 0, "release v1: registered: orders-value version 2").await;
    assert!(output.contains("release v0.1: missing: orders-value (it is not merged)"), "{output}");
    setting.apply("--fail-on ReleaseSkipped", 0, "lacks 1 older or unmerged release: v0.1").await;
    let report = setting.workspace.report(&setting.line("")).await;
    assert_eq!(report["releases"][2]["versions"], json!({"orders-value": 3}));
}

#[rstest]
#[case::rejected("id:int", None)]
#[case::failed_write(C, Some(1))]
#[tokio::test]
async fn step_that_did_not_happen_counts_as_missing(#[case] fields: &str, #[case] writes: Option<usize>) {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", fields);
    if let Some(writes) = writes {
        setting.fake.fail("POST /subjects/{}/versions", writes, Fault::Delay(Default::default()));
        setting.fake.fail("POST /subjects/{}/versions", usize::MAX, Fault::Reply(Answer::error(403, 40301, "denied")));
    }
    let first = if writes.is_some() { "registered" } else { "missing" };
    assert_eq!(setting.states("apply", "").await, format!("v0=registered v1={first} v2=missing"));
}

#[tokio::test]
async fn release_is_registered_although_main_has_reverted_the_promoted_one() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", C);
    setting.commit_orders(A);

    setting.at("v2", "apply --against-git v0").await;

    assert_eq!(setting.sizes("orders-value"), [1, 2, 3]);
}

#[rstest]
#[tokio::test]
async fn tags_from_before_the_key_follow_the_latest_version(#[values(true, false)] had_project: bool) {
    let setting = Setting::new().await;
    if had_project {
        setting.workspace.write("registrar.yaml", "include: [schemas]");
    }
    setting.release("v0", A);
    setting.apply("--new-registry", 0, "1 new").await;
    setting.release("v1", B);
    setting.release("v2", C);
    setting.workspace.write("registrar.yaml", KEYS);
    setting.workspace.commit();

    setting.apply("--against-git v0", 0, "+ release v1: version 2").await;
}

#[rstest]
#[tokio::test]
async fn new_registry_gets_a_field_that_was_retired(#[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour) {
    let mut setting = Setting::with_releases(flavour, KEYS).await;
    for (tag, fields) in [("v1", B), ("v2", C), ("v3", A), ("v4", "id:string z:int=0")] {
        setting.release(tag, fields);
    }
    setting.fake = registry(flavour).await;

    setting.apply("--new-registry --fail-on ReleaseSkipped", 0, "0 warnings").await;

    assert_eq!(setting.sizes("orders-value"), [1, 2, 3, 2]);
}

#[tokio::test]
async fn undone_release_hides_no_break() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.release("v2", "id:string x:int=0");
    setting.release("v3", B);
    setting.release("v4", "id:string b:boolean=true");
    setting.apply_without_writes("", 1, "not BACKWARD compatible").await;
}

#[tokio::test]
async fn undone_release_gives_way_to_a_later_one() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    for (tag, fields) in [("v1", B), ("v2", A), ("v3", "id:string b:boolean=true"), ("v4", "id:string z:int=0")] {
        setting.release(tag, fields);
    }
    let states = setting.states("apply", "--against-git v0 --fail-on ReleaseSkipped").await;
    assert_eq!(states, "v0=registered v1=missing v2=registered v3=registered v4=registered");
}

#[tokio::test]
async fn new_topic_inherits_no_release() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.workspace.git(&format!("mv {ORDERS} schemas/sales-value.avsc"));
    setting.workspace.write("schemas/sales-value.avsc", record("Order", "b:int=0"));
    setting.tag_head("v2");

    setting.apply("--fail-on ReleaseSkipped", 0, "1 new").await;

    assert_eq!(setting.sizes("sales-value"), [1]);
}

#[tokio::test]
async fn tag_that_the_remote_lacks_is_not_passed_over() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.workspace.git("init --quiet --bare --initial-branch=master .git/origin");
    setting.workspace.git("remote add origin .git/origin");
    setting.release("v1", B);
    setting.release("v2", C);
    setting.workspace.git("push --quiet origin v0 master");

    setting.plan("--applied-ref refs/applied/none", 2, "only this clone has v1;").await;
    setting.apply_without_writes("", 2, "only this clone has v1;").await;
    setting.workspace.git("tag --delete v1");

    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn backport_waits_for_the_next_edit_of_its_file() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", C);
    setting.apply("", 0, "version 2").await;
    setting.hotfix("id:string c:int=0", C);

    setting.apply_without_writes("", 0, "the file's next edit will register it").await;

    setting.commit_orders(D);
    setting.apply("", 0, "+ release v0.1").await;
}

#[tokio::test]
async fn tag_with_an_invalid_file_is_missing() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.workspace.write(ORDERS, "{");
    setting.tag_head("v1");
    setting.release("v2", "id:Unknown");
    setting.release("v3", B);
    assert_eq!(setting.states("apply", "").await, "v0=registered v1=missing v2=missing v3=registered");
}

#[tokio::test]
async fn new_registry_names_a_removed_file_and_writes_no_old_import_under_the_new_path() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", KEYS);
    let money = |fields| format!("syntax = \"proto3\";\npackage shop;\nmessage Money {{ int32 a = 1; {fields} }}");
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    let write_user = |folder| {
        let text =
            format!("syntax = \"proto3\";\nimport \"{folder}/money.proto\";\nmessage Bill {{ shop.Money a = 1; }}");
        setting.workspace.write("schemas/bills-value.proto", text)
    };
    setting.workspace.write("schemas/old/money.proto", money(""));
    write_user("old");
    setting.release("v1", A);
    setting.workspace.git("rm --quiet schemas/users-value.avsc schemas/old/money.proto");
    setting.workspace.write("schemas/new/money.proto", money("int32 b = 2;"));
    write_user("new");
    setting.release("v2", A);
    setting.workspace.commit();

    setting.apply("--new-registry", 0, r#"no file has its subject "users-value""#).await;

    assert_eq!(setting.fake.backup().live("new/money.proto").count(), 1);
}

#[rstest]
#[case::no_tag_matches(&["schemas/v1.2.0"], Some("set releases: \"schemas/v*\""))]
#[case::only_older_ones_match(&["v1.0.0", "shop-1.2.0"], Some("set releases: \"shop-*\""))]
#[case::taken_for_a_pre_release(&["v1.0.0", "v1.0.1-hotfix"], Some("marks a pre-release"))]
#[case::pre_release(&["v1.0.0", "v1.1.0-rc1"], None)]
#[case::other_family_is_older(&["shop-1.2.0", "v1.0.0"], None)]
#[case::no_version(&["vendor"], None)]
#[tokio::test]
async fn pattern_that_misses_the_tags_gets_a_warning(#[case] tags: &[&str], #[case] advice: Option<&str>) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", KEYS);
    tags.iter().for_each(|tag| setting.release(tag, A));
    let output = setting.apply("--new-registry", 0, advice.unwrap_or("0 warnings")).await;
    assert_eq!(output.contains("warning[UnusedRule]"), advice.is_some(), "{output}");
}

#[tokio::test]
async fn init_lists_several_families_and_writes_none() {
    let setting = Setting::new().await;
    setting.release("v1.2.0", A);
    setting.release("shop-v1.2.0", A);
    setting.workspace.expect("init", 0, r#"several families: "shop-v*", "v*""#).await;
    assert!(!setting.workspace.read("registrar.yaml").contains("releases:"));
}

#[tokio::test]
async fn new_project_that_loosens_the_registrys_level_gets_a_warning() {
    let setting = Setting::with_history(&[A]).await;
    setting.workspace.write("registrar.yaml", format!("{KEYS}globalCompatibility: FULL_TRANSITIVE"));
    setting.workspace.expect("check --against-git HEAD", 0, "changes from FULL_TRANSITIVE to BACKWARD").await;
}

#[tokio::test]
async fn java_variant_of_the_new_text_names_the_setting_that_adopts_it() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.workspace.write("registrar.yaml", KEYS);
    setting.release("v1", B);
    let variant = record("Order", B).replace(r#""string""#, r#"{"type":"string","avro.java.string":"String"}"#);
    setting.fake.behind("POST", "/subjects/orders-value/versions", json!({"schema": variant}));
    setting.apply_without_writes("", 1, "set adoption: IfAdditive").await;

    setting.workspace.write("registrar.yaml", format!("{KEYS}adoption: IfAdditive"));
    setting.workspace.commit();

    setting.apply("", 0, "registered: version 3").await;
}

#[rstest]
#[tokio::test]
async fn file_that_returns_with_an_edit_gets_one_verdict(#[values(KEYS, "include: [schemas]")] keys: &str) {
    let setting = Setting::with_releases(Flavour::Confluent, keys).await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.workspace.remove(ORDERS);
    setting.tag_head("v1");
    setting.apply("", 0, "1 new").await;
    setting.release("v2", B);

    setting.plan("--against-git v1", 3, "0 warnings").await;
    setting.apply("--against-git v1", 0, "registered: version 2").await;
}

/// Each release edits one file of three. The second starts to use a shared type.
#[tokio::test]
async fn run_without_writes_looks_each_distinct_text_up_once() {
    let setting = Setting::new().await;
    let mut lookups = Vec::new();
    for (tag, file, fields) in [("v0", "a", A), ("v1", "b", "m:Money"), ("v2", "b", A), ("v3", "a", B), ("v4", "c", B)]
    {
        setting.workspace.write("registrar.yaml", format!("{}avroTypes: Inline", KEYS.replace("BACKWARD", "NONE")));
        setting.workspace.write("schemas/Money.avsc", record("Money", A));
        setting.workspace.write("schemas/uses-value.avsc", record("User", "m:Money"));
        setting.workspace.write(&format!("schemas/{file}-value.avsc"), record(file, fields));
        setting.tag_head(tag);
    }
    setting.apply("--new-registry", 0, "4 new").await;
    assert!(!setting.states("apply", "").await.contains("missing"));

    for key in ["releases", "#"] {
        setting.workspace.write("registrar.yaml", setting.workspace.read("registrar.yaml").replace("releases", key));
        setting.workspace.commit();
        setting.apply_without_writes("", 0, "4 unchanged").await;
        lookups.push(setting.fake.count(LOOKUP));
    }
    // Six texts, and that of v1 without Money, before the whole commit is read.
    assert_eq!(lookups[0] - lookups[1], 7);
}

#[rstest]
#[case::folder("schemas final", "registrar.yaml", "final")]
#[case::project("schemas registrar.yaml lib", "lib/registrar.yaml", "lib")]
#[tokio::test]
async fn release_from_before_a_move_is_registered(#[case] moved: &str, #[case] project: &str, #[case] path: &str) {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.workspace.write("lib/README", "");
    setting.workspace.git(&format!("mv {moved}"));
    let (include, folder) = if path == "lib" { ("schemas", "lib/schemas") } else { (path, path) };
    setting.workspace.write(project, KEYS.replace("schemas", include));
    setting.workspace.write(&format!("{folder}/orders-value.avsc"), record("Order", C));
    setting.tag_head("v2");

    setting.apply(&format!("{path} --against-git v0"), 0, "+ release v1: version 2").await;
}

#[rstest]
#[case::broken(Some("{"))]
#[case::forgotten(None)]
#[tokio::test]
async fn release_after_the_repair_of_a_shared_type_is_registered(#[case] text: Option<&str>) {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    let write_money = |text: &str| setting.workspace.write("schemas/Money.avsc", text);
    setting.workspace.write("schemas/bills-value.avsc", record("Bill", "total:Money"));
    text.into_iter().for_each(write_money);
    setting.tag_head("v1");
    for (tag, fields) in [("v2", A), ("v3", B)] {
        write_money(&record("Money", fields));
        setting.tag_head(tag);
    }
    assert_eq!(
        setting.states("apply", "--against-git v0").await,
        "v0=registered v1=missing v2=registered v3=registered"
    );
}

#[tokio::test]
async fn invalid_file_of_another_project_does_not_count() {
    let setting = Setting::new().await;
    setting.workspace.write("a/registrar.yaml", "include: [.]\nreleases: a-*");
    setting.workspace.write("a/orders-value.avsc", record("Order", A));
    setting.workspace.write("b/registrar.yaml", "include: [");
    setting.tag_head("a-1.0");
    setting.workspace.write("b/registrar.yaml", "include: [.]");
    setting.workspace.commit();
    assert_eq!(setting.states("apply", "--new-registry").await, "a-1.0=registered");
}

#[tokio::test]
async fn release_from_before_the_key_hides_no_break() {
    let setting = Setting::with_history(&[B]).await;
    setting.release("v1", A);
    setting.workspace.write("registrar.yaml", KEYS);
    setting.release("v2", "id:string b:boolean=true");
    setting.apply_without_writes("", 1, "not BACKWARD compatible").await;
}

#[tokio::test]
async fn refusal_stands_beside_the_table_in_json() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", KEYS);
    setting.release("v1", A);
    let report = setting.workspace.report(&setting.line("")).await;
    assert!(report["notes"].to_string().contains("the registry is empty"), "{report}");
    assert_eq!(report["releases"][0]["state"], "missing");
    assert_eq!(setting.workspace.pipe(&setting.line("-o junit"), "").await.stdout, "");
}
