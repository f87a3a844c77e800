//! With `releases`, the producers of each tag find their schema, however far the registry jumps.

use rstest::rstest;
use test_support::fake::{Answer, Fault};
use test_support::harness::workspace::manifest;
use test_support::harness::{Preset, Process, TIMEOUT};

use super::*;

pub const KEYS: &str = "include: [schemas]\ncompatibility: BACKWARD\nreleases: 'v*'\n";
pub const D: &str = "id:string b:int=0 c:int=0 d:int=0";
const REGISTER: &str = "POST /subjects/{}/versions";

impl Setting {
    /// The registry has release v0, whose text is `A`.
    pub async fn with_releases(flavour: Flavour, keys: &str) -> Setting {
        let setting = Setting::on(flavour).await;
        setting.workspace.write("registrar.yaml", Preset::OptionalKeys.project_file(keys));
        setting.release("v0", A);
        setting.apply("--new-registry", 0, "1 new").await;
        setting
    }

    pub fn release(&self, tag: &str, fields: &str) {
        self.commit_orders(fields);
        self.workspace.git(&format!("tag --message=release {tag}"));
    }

    /// Tags a branch from v0, and merges it with the result `merged`.
    pub fn hotfix(&self, fields: &str, merged: &str) {
        self.workspace.git("checkout --quiet --detach v0");
        self.release("v0.1", fields);
        self.workspace.git("checkout --quiet master");
        self.workspace.git("merge --quiet --no-commit --no-ff --strategy=ours v0.1");
        self.commit_orders(merged);
    }

    async fn commit_with_override(&self, fields: &str) {
        self.workspace.write(ORDERS, record("Order", fields));
        let report = self.workspace.report("check --against-git HEAD").await;
        let block = report["resources"][0]["override"]["block"].as_str().expect("an offer").replace("WHY THIS", "it");
        self.workspace
            .write("registrar.yaml", format!("{}overrides:\n{block}\n", self.workspace.read("registrar.yaml")));
        self.workspace.commit();
    }

    pub async fn at(&self, revision: &str, command: &str) {
        self.workspace.git(&format!("checkout --quiet {revision}"));
        self.workspace.expect(&format!("{command} {}", flags(&self.fake.url())), 0, "").await;
        self.workspace.git("checkout --quiet master");
    }
}

#[rstest]
#[case::jump(&[B, C, D], &[1, 2, 3, 4], "+ release v2")]
#[case::default_comes_and_goes(&[B, "id:string b:int"], &[1, 2, 2], "+ release v1")]
#[case::reverted(&[B, A, C], &[1, 2, 3], "+ release v1")]
#[case::rejected(&["id:int", B, C], &[1, 2, 3], "release v1 is left out, because it is rejected")]
#[case::blocks_head(&[B, C, "id:string b:int=0 c:string=\"\""], &[1, 2, 3], "v2 is left out, because the present text would not")]
#[tokio::test]
async fn registry_gets_the_releases_that_plan_lists(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
    #[case] texts: &[&str],
    #[case] sizes: &[usize],
    #[case] part: &str,
) {
    let setting = Setting::with_releases(flavour, KEYS).await;
    texts.iter().zip(1..).for_each(|(fields, number)| setting.release(&format!("v{number}"), fields));

    setting.dry_run("--against-git v0", 3, part).await;
    setting.apply(if part.contains("left out") { "--fail-on advice" } else { "" }, 0, part).await;

    assert_eq!(setting.sizes("orders-value"), sizes);
    setting.apply_without_writes("", 0, "0 warnings").await;
}

#[tokio::test]
async fn reverted_release_is_named_although_nothing_is_written() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", A);
    setting.apply_without_writes("--against-git v0", 0, "release v1 is left out").await;
}

#[tokio::test]
async fn release_is_reverted_by_a_return_to_the_text_of_a_former_manifest() {
    let setting = Setting::on(Flavour::Confluent).await;
    setting.workspace.write("registrar.yaml", KEYS);
    setting.workspace.write("schemas/orders.yaml", manifest("orders-value", "", &record("Order", A)));
    setting.workspace.commit();
    setting.workspace.remove("schemas/orders.yaml");
    setting.release("v1", B);
    setting.apply("--new-registry", 0, "1 new").await;
    setting.release("v2", C);
    setting.commit_orders(A);
    setting.release("v3", "id:string y:int=0");

    setting.apply("", 0, "+ release v2").await;
    assert_eq!(setting.sizes("orders-value"), [2, 3, 2]);
}

#[tokio::test]
async fn new_subject_starts_at_the_key_and_skips_pre_releases() {
    let setting = Setting::new().await;
    setting.release("v1", B);
    setting.workspace.write("registrar.yaml", KEYS);
    setting.release("v2.0-rc1", C);
    setting.release("v2.0", D);
    setting.apply("--new-registry", 0, "lacks 1 older or unmerged release: v1").await;
    assert_eq!(setting.sizes("orders-value"), [4]);
}

#[rstest]
#[tokio::test]
async fn hotfix_and_an_override_between_tags_skip_nothing(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
    #[values("v0", "v0.1", "empty")] start: &str,
) {
    let mut setting = Setting::with_releases(flavour, KEYS).await;
    setting.release("v1", B);
    setting.hotfix("id:string h:int=0", "id:string b:int=0 h:int=0");
    setting.commit_with_override("id:int b:int=0 h:int=0").await;
    setting.workspace.write("registrar.yaml", Preset::OptionalKeys.project_file(KEYS));
    setting.release("v2", "id:int b:int=0 h:int=0 c:int=0");
    setting.release("v3", "id:int b:int=0 h:int=0 c:int=0 d:int=0");
    if start == "empty" {
        setting.fake = registry(flavour).await;
        setting.apply_without_writes("", 2, "the registry is empty").await;
    } else {
        setting.at(start, "apply --catch-up").await;
    }

    setting.apply("--new-registry", 0, "(for an override)").await;

    for tag in ["v0", "v0.1", "v1", "v2", "v3"] {
        setting.at(tag, "lookup schemas").await;
    }
    assert_eq!(setting.level("orders-value").as_deref(), Some("BACKWARD"));
    setting.apply_without_writes("", 0, "").await;
}

#[tokio::test]
async fn hotfix_does_not_hide_a_break() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.hotfix("id:string h:int=0", "id:string b:string=\"\" h:int=0");
    setting.apply_without_writes("", 1, "not BACKWARD compatible").await;

    // Nor does it if any one of the dry runs gets no verdict.
    let route = "GET /config/{}";
    for earlier in 0..setting.fake.count(route) {
        setting.fake.heal();
        setting.fake.fail(route, earlier, Fault::Delay(Default::default()));
        setting.fake.fail(route, 1, Fault::Reply(Answer::error(500, 50001, "store")));
        let output = setting.workspace.pipe(&setting.line(""), "").await;
        assert!(output.code != 0 && writes(&setting.fake).is_empty(), "after {earlier} reads: {}", output.stdout);
    }
}

#[rstest]
#[tokio::test]
async fn without_the_key_the_commit_to_apply_first_is_named(#[values(true, false)] has_override: bool) {
    let setting = Setting::with_releases(Flavour::Confluent, "include: [schemas]\ncompatibility: BACKWARD\n").await;
    if has_override {
        setting.commit_with_override("id:string b:int").await;
    } else {
        setting.commit_orders(B);
    }
    setting.commit_orders("id:string b:int c:int=0");

    setting.dry_run("", 1, "so apply commit").await;
    let output = setting.apply_without_writes("", 1, "so apply commit").await;

    assert_eq!(output.contains("which has an override"), has_override, "{output}");
    setting.at(&output.split_once("apply commit ").expect("a commit").1[..8], "apply --catch-up").await;
    setting.apply("", 0, "version 3").await;
}

/// Money changes in v1 and v3, and its user in v2 and v4.
#[rstest]
#[tokio::test]
async fn each_release_keeps_its_shared_type_even_if_a_run_is_interrupted(
    #[values("avsc", "proto")] extension: &str,
    #[values(0, 3, 6)] writes_before_failure: usize,
) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", format!("{KEYS}normalize: [PROTOBUF]\navroTypes: References"));
    let text = |name: &str, first: &str, count: usize| {
        if extension == "avsc" {
            return record(
                name,
                &format!("a:{first}{}", String::from_iter((0..count).map(|at| format!(" f{at}:int=0")))),
            );
        }
        let import = if first == "Money" { "import \"Money.proto\";\n" } else { "" };
        let more = String::from_iter((0..count).map(|at| format!("  int32 f{at} = {};\n", at + 2)));
        format!("syntax = \"proto3\";\n{import}message {name} {{\n  {first} a = 1;\n{more}}}\n")
    };
    for number in 0..5_usize {
        setting.workspace.write(&format!("schemas/Money.{extension}"), text("Money", "string", number.div_ceil(2)));
        setting.workspace.write(&format!("schemas/orders-value.{extension}"), text("Order", "Money", number / 2));
        setting.workspace.commit();
        setting.workspace.git(&format!("tag v{number}"));
    }
    setting.fake.fail(REGISTER, writes_before_failure, Fault::Delay(Default::default()));
    setting.fake.fail(REGISTER, usize::MAX, Fault::Reply(Answer::error(403, 40301, "denied")));

    let output = setting.apply("--new-registry -o github", 2, "denied access").await;
    // The fourth write is Money's last text, which is today's.
    assert_eq!(output.contains("the run has stopped at this text"), writes_before_failure != 3, "{output}");
    assert!(!output.contains("Pinned"), "{output}");
    assert_eq!(output.matches(", id ").count(), writes_before_failure, "{output}");
    setting.fake.heal();
    setting.apply("--new-registry", 0, "registered: version 5").await;

    for number in 0..5 {
        setting.at(&format!("v{number}"), "lookup schemas").await;
    }
    setting.apply_without_writes("", 0, "").await;
}

/// The plan numbers the releases 2 and 3. The registry skips the deleted number, and gives them 3 and 4.
#[tokio::test]
async fn write_does_not_take_a_planned_version_for_a_registered_one() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.register("orders-value", "Order", "id:string withdrawn:int=0");
    setting.fake.behind("DELETE", "/subjects/orders-value/versions/2", Value::Null);
    setting.release("v1", B);
    setting.release("v2", C);
    setting.commit_orders(D);

    setting.apply("", 0, "registered: version 5").await;

    let log = setting.fake.log();
    let calls = Vec::from_iter(log.iter().map(|it| format!("{} {}", it.request.method, it.request.path.join("/"))));
    let before_last_write = calls.rsplit(|call| call == "POST subjects/orders-value/versions").nth(1).unwrap();
    assert!(before_last_write.contains(&"GET subjects/orders-value/versions/3".to_owned()), "{before_last_write:#?}");
}

#[tokio::test]
async fn deleted_release_stays_deleted() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.fake.behind("DELETE", "/subjects/orders-value/versions/2", Value::Null);
    setting.release("v2", C);
    setting.release("v3", D);

    setting.apply_without_writes("--fail-on ReleaseSkipped", 1, "deleted it").await;
    setting.apply("", 0, "+ release v2: version 3").await;
}

#[tokio::test]
async fn clone_without_tags_and_history_fetches_them_or_writes_nothing() {
    let mut setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", C);
    let origin = std::mem::replace(&mut setting.workspace, Workspace::new());
    let url = format!("file://{}", origin.0.path().display());
    setting.workspace.git(&format!("pull --quiet --depth=1 --no-tags {url}"));
    setting.apply_without_writes("", 2, "releases may be skipped, because this clone is shallow").await;
    setting.workspace.git("remote add --no-tags origin absent");
    setting.workspace.git("update-ref refs/remotes/origin/master HEAD");
    setting.apply_without_writes("", 2, "the remote's tags cannot be read").await;

    setting.workspace.git(&format!("remote set-url origin {url}"));
    setting.apply("", 0, "+ release v1").await;

    setting.workspace.git("remote set-url origin absent");
    setting.commit_orders(D);
    setting.apply("--disposable", 0, "warning: releases may be skipped").await;
}

#[rstest]
#[case("v1.2.0", "\nreleases: \"v*\"")]
#[case("1.2.0", "\nreleases: \"*.*\"")]
#[case("shop-1.2.0", "\nreleases: \"shop-*\"")]
#[case("schemas/v1.2.0", "\nreleases: \"schemas/v*\"")]
#[case("vendor", "")]
#[tokio::test]
async fn init_writes_the_key_if_tags_are_version_numbers(#[case] tag: &str, #[case] line: &str) {
    let setting = Setting::new().await;
    setting.release(tag, A);
    setting.workspace.expect("init", 0, "Wrote").await;
    let project = setting.workspace.read("registrar.yaml");
    assert!(project.contains(line) && project.contains("releases:") != line.is_empty(), "{project}");
}

#[tokio::test]
async fn override_that_no_release_needs_is_not_carried_out() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.commit_with_override("id:string b:int").await;
    setting.workspace.write("registrar.yaml", KEYS);
    setting.workspace.commit();
    setting.apply_without_writes("", 1, "not BACKWARD compatible").await;

    setting.release("v1", B);

    setting.apply("", 0, "registered: version 2").await;
}

#[tokio::test]
async fn policy_of_the_base_still_fails_the_plan() {
    let policy = "policies: [{name: p, subjects: ['*'], enforcement: Block, fieldNames: snake_case}]";
    let setting = Setting::with_releases(Flavour::Confluent, &format!("{KEYS}{policy}")).await;
    setting.workspace.write("registrar.yaml", KEYS);
    setting.commit_orders("id:string userId:int=0");
    setting.plan("--against-git v0", 1, "PolicyViolation").await;
}

/// Money changes in every release. Its user comes in v1, and changes in v3.
#[rstest]
#[case::on_its_own_change("schemaRef: {name: money}")]
#[case::pinned("subject: money, version: 2")]
#[tokio::test]
async fn manifest_references_the_shared_type_of_its_release(#[case] target: &str) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "releases: 'v*'");
    for (number, money) in [A, B, C, D].into_iter().enumerate() {
        setting.workspace.write("money.yaml", manifest("money", "schemaType: AVRO", &record("Money", money)));
        let text = record("Order", if number < 3 { "total:Money" } else { "total:Money b:int=0" });
        if number > 0 {
            setting
                .workspace
                .write("orders.yaml", manifest("orders", &format!("references: [{{name: Money, {target}}}]"), &text));
        }
        setting.workspace.commit();
        setting.workspace.git(&format!("tag v{number}"));
    }

    setting.apply("--new-registry", 0, "+ releases v1").await;

    setting.at("v1", "lookup .").await;
}

#[rstest]
#[tokio::test]
async fn override_follows_a_reverted_version(
    #[values(Flavour::Confluent, Flavour::Karapace)] flavour: Flavour,
    #[values(false, true)] has_later_release: bool,
) {
    let setting = Setting::with_releases(flavour, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.release("v2", A);
    setting.commit_with_override("id:int").await;
    setting.release("v3", "id:int");
    if has_later_release {
        setting.release("v4", "id:int c:int=0");
    }

    setting.dry_run("", 3, "1 changed").await;
    setting.apply("", 0, "version 3, id").await;

    setting.at("v3", "lookup schemas").await;
}

#[tokio::test]
async fn override_does_not_cover_a_further_break_of_a_reverted_version() {
    let setting = Setting::with_releases(Flavour::Karapace, KEYS).await;
    setting.release("v1", B);
    setting.apply("", 0, "version 2").await;
    setting.release("v2", A);
    setting.commit_with_override("id:int b:boolean=true").await;

    let output = setting.apply_without_writes("", 1, r#"field "b""#).await;

    assert!(!output.contains("apply commit"), "{output}");
}

#[rstest]
#[tokio::test]
async fn hotfix_from_before_an_override_is_registered(#[values("v0", "v0.1")] start: &str) {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.commit_with_override("id:int b:int=0").await;
    setting.release("v2", "id:int b:int=0");
    setting.hotfix("id:string h:int=0", "id:int b:int=0 h:int=0");
    setting.at(start, "apply --catch-up").await;

    setting.apply("--fail-on ReleaseSkipped", 0, "v2 (with its override): version 4").await;
}

#[tokio::test]
async fn release_of_a_removed_file_is_named() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.workspace.write("schemas/users-value.avsc", record("User", A));
    setting.release("v1", A);
    setting.workspace.remove("schemas/users-value.avsc");
    setting.release("v2", A);
    setting.apply("--against-git v0 --fail-on ReleaseSkipped", 1, r#"no file has its subject "users-value""#).await;
}

#[tokio::test]
async fn release_whose_import_has_moved_is_named() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    let header = "syntax = \"proto3\";\npackage shop;\n";
    for (tag, folder, field) in [("v1", "old", ""), ("v2", "old", "int32 b = 2;"), ("v3", "new", "int32 b = 2;")] {
        setting.workspace.git("rm --quiet --ignore-unmatch schemas/old/money.proto");
        setting.workspace.write(
            &format!("schemas/{folder}/money.proto"),
            format!("{header}message Money {{ int32 a = 1; {field} }}"),
        );
        let user = format!("{header}import \"{folder}/money.proto\";\nmessage Bill {{ Money total = 1; }}");
        setting.workspace.write("schemas/bills-value.proto", user);
        setting.release(tag, A);
    }
    setting.at("v1", "apply --catch-up").await;
    setting.apply("--against-git v1", 0, r#"shared type "old/money.proto" is not registered"#).await;
}

#[tokio::test]
async fn interrupted_run_names_the_release_that_was_under_way() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", C);
    setting.fake.fail(REGISTER, 1, Fault::DoneNeverAnswer);
    let mut process =
        Process::start("apply", setting.workspace.command(&setting.line("")), &setting.workspace.0.join(".git/log"));
    setting.fake.until_count(REGISTER, 2).await;

    process.signal("TERM");
    process.exit(TIMEOUT).await;

    let output = setting.workspace.read(".git/log");
    assert!(output.contains("its write may be stored") && output.contains("- release v1"), "{output}");
    setting.apply("", 0, "registered: version 3").await;
}

/// Karapace cannot check against versions that it does not have yet, so the closest known rules decide.
#[tokio::test]
async fn used_override_does_not_excuse_the_next_text_in_the_plan() {
    let setting = Setting::with_releases(Flavour::Karapace, &KEYS.replace("BACKWARD", "BACKWARD_TRANSITIVE")).await;
    let write = |fields| {
        setting
            .workspace
            .write("schemas/bills-value.proto", format!("syntax = \"proto3\";\nmessage Bill {{ {fields} }}"))
    };
    write("int32 a = 1;");
    setting.release("v1", A);
    setting.apply("", 0, "1 new").await;
    write("string a = 1;");
    setting.commit_with_override(A).await;
    setting.release("v2", A);
    write("string a = 1; int32 b = 2;");
    setting.release("v3", A);

    setting.dry_run("", 1, "BACKWARD_TRANSITIVE").await;
    setting.apply_without_writes("", 1, "BACKWARD_TRANSITIVE").await;
}

#[tokio::test]
async fn project_file_outside_the_repository_skips_no_release() {
    let setting = Setting::with_history(&[A]).await;
    setting.release("v1", B);
    setting.release("v2", C);
    let elsewhere = Workspace::new();
    elsewhere.write("registrar.yaml", "releases: 'v*'");

    let flag = format!("--config {}", elsewhere.0.join("registrar.yaml").display());

    setting.apply_without_writes(&flag, 2, "outside the repository").await;
}
