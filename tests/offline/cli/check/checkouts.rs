//! Partial clones, filters, submodules and settings of git change no verdict, and stop only a change that needs them.

use std::os::unix::fs::PermissionsExt;

use rstest::rstest;
use test_support::harness::tools;
use test_support::harness::workspace::Workspace;

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, json_schema};

const PROJECT: (&str, &str) = ("registrar.yaml", "include: [schemas]\n");
const ORDERS: &str = "schemas/orders-value.avsc";
const POINTER: &str = "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 1\n";

/// A sparse, partial clone of `origin` that has lost access to it.
fn clone_without_access(origin: &Workspace, filter: &str) -> Workspace {
    let clone = Workspace::new();
    origin.git("config uploadpack.allowFilter true");
    clone.git(&format!("remote add origin file://{}", origin.0.path().display()));
    clone.git(&format!("fetch --quiet --filter={filter} origin HEAD"));
    clone.git("sparse-checkout set schemas app");
    clone.git("checkout --quiet FETCH_HEAD");
    clone.git("remote set-url origin file:///no/such/repository");
    clone
}

#[tokio::test]
async fn partial_clone_that_cannot_fetch_stops_only_a_change_of_a_schema() {
    let origin = committed(&[PROJECT, (ORDERS, &avro(GOOD)), ("app/a.yaml", "a: 1"), ("other/b.yaml", "b: 1")]);
    origin.write(ORDERS, avro(BROKEN));
    origin.write("schemas/sample.bin", "1");
    origin.commit();
    origin.write("app/a.yaml", "a: 2");
    origin.write("schemas/sample.bin", "2");
    origin.commit();
    let clone = clone_without_access(&origin, "blob:none");

    clone.expect("check --against-git HEAD~1", 0, "1 unchanged").await;
    clone.expect("check --against-git HEAD~2", 2, &format!("{ORDERS}: git lacks its text")).await;

    clone.git(&format!("remote set-url origin file://{}", origin.0.path().display()));
    clone.expect("check --against-git HEAD~2", 1, "not BACKWARD compatible").await;
}

#[tokio::test]
async fn clone_without_trees_names_the_cure() {
    let origin = committed(&[PROJECT, (ORDERS, &avro(GOOD))]);
    origin.write(ORDERS, avro(BROKEN));
    origin.commit();

    let clone = clone_without_access(&origin, "tree:0");

    clone.expect("check --against-git HEAD~1", 2, "give this partial clone access to its remote").await;
}

/// Git stores each JSON file in an encoding that only the filter can read.
fn with_filter(files: &[(&str, &str)]) -> Workspace {
    let it = Workspace::new();
    it.write(".gitattributes", "*.json filter=encoded\n");
    it.write(
        ".git/config",
        it.read(".git/config") + "[filter \"encoded\"]\nclean = base64\nsmudge = base64 -d\nrequired = true\n",
    );
    files.iter().for_each(|(name, text)| it.write(name, text));
    it.commit();
    it
}

#[rstest]
#[tokio::test]
async fn filtered_schema_is_compared_by_its_text(#[values("orders-value.json", "order.json")] name: &str) {
    let it = with_filter(&[(name, &json_schema("string"))]);
    it.write(name, json_schema("integer"));

    it.expect(CHECK, 1, "not BACKWARD compatible").await;

    it.git("config filter.encoded.smudge false");
    it.expect(CHECK, 2, &format!("{name}: its git filter gives no text")).await;
}

#[tokio::test]
async fn pointer_is_needed_only_if_its_name_selects_it() {
    let it = committed(&[PROJECT, (ORDERS, &avro(GOOD)), ("data/large.json", POINTER)]);
    it.write(ORDERS, avro(&format!("{GOOD} added:int=0")));
    it.expect(CHECK, 0, "1 changed").await;

    it.write("schemas/users-value.json", POINTER);
    it.commit();
    it.expect("check", 2, "it is a pointer to LFS").await;
    it.write("README.md", "An edit of no schema.");
    it.expect(CHECK, 0, "1 unchanged").await;
    it.write(ORDERS, avro(GOOD));
    it.expect(CHECK, 2, "schemas/users-value.json: its git filter gives no text").await;
}

#[rstest]
#[case::outside_include("vendor", 0, 0)]
#[case::below_include("schemas/shared", 2, 2)]
#[tokio::test]
async fn submodule_is_needed_if_it_overlaps_include(
    #[case] path: &str,
    #[case] if_it_changes: i32,
    #[case] if_a_schema_changes: i32,
) {
    let it = committed(&[PROJECT, (ORDERS, &avro(GOOD))]);
    let point_at = |digit: &str| it.git(&format!("update-index --add --cacheinfo 160000,{},{path}", digit.repeat(40)));
    std::fs::create_dir_all(it.0.join(path)).unwrap();
    point_at("1");
    it.git("commit --quiet --message=submodule");

    it.write("README.md", "An edit of no schema.");
    it.expect(CHECK, 0, "1 unchanged").await;
    point_at("2");
    it.expect(CHECK, if_it_changes, "").await;
    point_at("1");
    it.write(ORDERS, avro(&format!("{GOOD} added:int=0")));
    it.expect(CHECK, if_a_schema_changes, "").await;

    // Only a pattern that would also leave out its files makes it unneeded.
    for (pattern, code) in [("", if_a_schema_changes), ("/**", 0)] {
        it.write(PROJECT.0, format!("{}exclude: [{path}{pattern}]", PROJECT.1));
        it.expect(CHECK, code, "").await;
    }
}

/// The submodule `schemas/shared` has the only schema. The second workspace is its origin.
fn with_submodule(project: &str) -> (Workspace, Workspace) {
    let module = committed(&[("orders-value.avsc", &avro(GOOD))]);
    let it = committed(&[(PROJECT.0, project)]);
    it.git(&format!(
        "-c protocol.file.allow=always submodule --quiet add {} schemas/shared",
        module.0.path().display()
    ));
    it.commit();
    (it, module)
}

#[rstest]
#[tokio::test]
async fn moved_submodule_keeps_the_past_of_its_schemas(#[values(PROJECT.1, "compatibility: BACKWARD")] project: &str) {
    let (it, _module) = with_submodule(project);
    it.git("mv schemas/shared schemas/moved");
    it.expect(CHECK, 0, "1 unchanged").await;

    it.write("schemas/moved/orders-value.avsc", avro(BROKEN));
    it.git("-C schemas/moved commit --quiet --all --message=break");
    it.commit();

    it.expect("check --against-git HEAD~1", 1, "not BACKWARD compatible").await;
}

#[rstest]
#[tokio::test]
async fn files_that_replace_a_submodule_are_not_new(#[values("shared", "own")] directory: &str) {
    let (it, module) = with_submodule(PROJECT.1);
    it.git("rm --quiet schemas/shared");
    it.write(&format!("schemas/{directory}/orders-value.avsc"), avro(BROKEN));
    it.commit();

    it.expect("check --against-git HEAD~1", 1, "not BACKWARD compatible").await;

    // As in a new clone.
    std::fs::remove_dir_all(it.0.join(".git/modules")).unwrap();
    let output = it.expect("check --against-git HEAD~1", 2, "a commit of this former submodule is needed").await;

    let commit = &output.split_once("run git fetch URL ").unwrap().1[..40];
    it.git(&format!("fetch --quiet {} {commit}", module.0.path().display()));
    it.expect("check --against-git HEAD~1", 1, "not BACKWARD compatible").await;
}

#[rstest]
#[case::out_of_include("include: [schemas]", 2, "moved: this submodule is not checked out")]
#[case::never_included("include: [schemas/own]", 0, "1 unchanged")]
#[tokio::test]
async fn moved_submodule_is_needed_if_it_was_included(#[case] project: &str, #[case] code: i32, #[case] part: &str) {
    let (it, _module) = with_submodule(project);
    it.write("schemas/own/users-value.avsc", avro(GOOD));
    it.commit();
    it.git("mv schemas/shared moved");
    it.commit();
    it.git("submodule --quiet deinit --force moved");
    std::fs::remove_dir_all(it.0.join(".git/modules")).unwrap();

    it.expect("check --against-git HEAD~1", code, part).await;
}

#[tokio::test]
async fn submodule_that_comes_back_has_its_past() {
    let (it, module) = with_submodule(PROJECT.1);
    it.git("rm --quiet schemas/shared");
    it.commit();
    std::fs::remove_dir_all(it.0.join(".git/modules")).unwrap();
    module.write("orders-value.avsc", avro(BROKEN));
    module.commit();

    it.git(&format!("-c protocol.file.allow=always submodule --quiet add {} schemas/back", module.0.path().display()));

    it.expect(CHECK, 1, "not BACKWARD compatible").await;
}

#[tokio::test]
async fn include_in_a_missing_submodule_is_not_blamed() {
    let (it, _module) = with_submodule("include: [schemas/shared]");
    it.git("submodule --quiet deinit --force schemas/shared");
    std::fs::remove_dir(it.0.join("schemas/shared")).unwrap();

    let output = it.expect("apply --registry http://127.0.0.1:1", 2, "run git submodule update --init").await;

    assert!(!output.contains("under include"), "{output}");
}

#[tokio::test]
async fn removed_submodule_outside_include_stops_no_new_schema() {
    let (it, _module) = with_submodule("include: [schemas/own]");
    it.git("rm --quiet schemas/shared");
    std::fs::remove_dir_all(it.0.join(".git/modules")).unwrap();
    it.write("schemas/own/users-value.avsc", avro(GOOD));

    it.expect(CHECK, 0, "1 new").await;
}

#[rstest]
#[tokio::test]
async fn setting_of_git_hides_no_version_that_a_merge_has_brought(
    #[values("log.diffMerges remerge", "color.ui always", "color.diff always", "diff.relative true")] setting: &str,
) {
    let project = ("registrar.yaml", "include: [schemas]\ncompatibility: BACKWARD_TRANSITIVE\n");
    let it = committed(&[project, (ORDERS, &avro("id:string note:int=0"))]);
    it.git("checkout --quiet -b topic");
    it.write(ORDERS, avro("id:string"));
    it.commit();
    it.git("checkout --quiet -");
    it.git("merge --quiet --no-ff --no-edit topic");
    it.git(&format!("config {setting}"));

    it.write(ORDERS, avro("id:string note:string=\"\""));

    it.expect(CHECK, 1, "not BACKWARD_TRANSITIVE compatible").await;
}

#[tokio::test]
async fn old_git_is_named_as_the_cause() {
    let it = committed(&[PROJECT, (ORDERS, &avro(GOOD))]);
    let script = "#!/bin/sh\ncase $* in version) echo git version 2.25.1;; *end-of-options*) exit 1;; *) PATH=${PATH#*:} exec git \"$@\";; esac\n";
    it.write(".git/bin/git", script);
    std::fs::set_permissions(it.0.join(".git/bin/git"), PermissionsExt::from_mode(0o755)).unwrap();
    let mut command = it.command(CHECK);
    command.env("PATH", format!("{}:{}", it.0.join(".git/bin").display(), std::env::var("PATH").unwrap()));

    let ran = tools::run("schema-registrar", command, "").await;

    assert!(ran.code == 2 && ran.stderr.contains("version 2.25.1 is too old; install 2.30 or newer"), "{}", ran.stderr);
}
