//! What git does not deliver stops a command. It never passes for a file that does not exist.

use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

use rstest::rstest;
use test_support::harness::{Output, tools};

use super::releases::KEYS;
use super::*;

/// Fails the call whose number is in `FAILING_CALL`. Creating a new file is atomic, so parallel calls get two numbers.
const FAILING_GIT: &str = r#"#!/bin/sh
set -C
number=1
until { true >"$CALLS/$number"; } 2>/dev/null; do number=$((number + 1)); done
if [ "$number" = "$FAILING_CALL" ]; then echo "$*" >|"$CALLS/failed"; echo "fatal: this call fails" >&2; exit 128; fi
PATH=${PATH#*:} exec git "$@"
"#;

impl Setting {
    fn path(&self, name: &str) -> PathBuf {
        self.workspace.0.join(name)
    }

    /// Returns the output, and the number of git's calls.
    async fn run_with_failing_call(&self, line: &str, failing: usize) -> (Output, usize) {
        let calls = self.path(&format!(".git/calls-{failing}"));
        std::fs::create_dir_all(&calls).expect("a directory");
        let mut command = self.workspace.command(line);
        let path = format!("{}:{}", self.path(".git/bin").display(), std::env::var("PATH").expect("a path"));
        command.env("PATH", path).env("CALLS", &calls).env("FAILING_CALL", failing.to_string());
        (tools::run("git fails", command, "").await, calls.read_dir().expect("a directory").count())
    }

    /// Each of git's calls fails in turn, and then each blob is lost in turn.
    async fn assert_normal_result_or_stop(&self, line: &str, normal_code: i32) {
        self.workspace.write(".git/bin/git", FAILING_GIT);
        std::fs::set_permissions(self.path(".git/bin/git"), PermissionsExt::from_mode(0o755)).expect("a script");
        let before = self.fake.backup();
        let state = || (self.sizes("orders-value"), self.level("orders-value"));
        let (normal, calls) = self.run_with_failing_call(line, 0).await;
        let normal_state = state();
        assert!(normal.code == normal_code && calls > 5, "{}{}", normal.stdout, normal.stderr);

        let mut stops = 0;
        let mut judge = |ran: Output, cause: String| {
            let is_stop = ran.code == 2 && writes(&self.fake).is_empty();
            let is_normal = ran.code == normal_code && state() == normal_state;
            assert!(is_stop || is_normal, "without {cause}: {}\n{}{}", ran.code, ran.stdout, ran.stderr);
            stops += usize::from(is_stop);
        };
        let reset = || {
            self.fake.restore(before.clone());
            self.fake.clear_log();
        };
        for failing in 1..=calls {
            reset();
            let (ran, _) = self.run_with_failing_call(line, failing).await;
            judge(ran, std::fs::read_to_string(self.path(&format!(".git/calls-{failing}/failed"))).unwrap_or_default());
        }
        let mut list = std::process::Command::new("git");
        list.current_dir(self.path("")).args(["cat-file", "--batch-check", "--batch-all-objects"]);
        let objects = tools::run("git", list, "").await.stdout;
        for id in objects.lines().filter_map(|line| Some(line.split_once(" blob ")?.0)) {
            let (object, aside) =
                (self.path(&format!(".git/objects/{}/{}", &id[..2], &id[2..])), self.path(".git/lost"));
            reset();
            std::fs::rename(&object, &aside).expect("a loose object");
            judge(self.workspace.pipe(line, "").await, format!("blob {id}"));
            std::fs::rename(&aside, &object).expect("a loose object");
        }
        assert!(stops > 0);
    }
}

#[rstest]
#[case::break_of_the_base("BACKWARD", &[A], "id:int", 1)]
#[case::break_of_an_earlier_version("BACKWARD_TRANSITIVE", &[B, A], "id:string b:string=\"\"", 1)]
#[case::harmless_edit("BACKWARD_TRANSITIVE", &[A, B], C, 0)]
#[tokio::test]
async fn check_gives_its_verdict_or_stops(
    #[case] level: &str,
    #[case] earlier: &[&str],
    #[case] edit: &str,
    #[case] code: i32,
) {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", format!("include: [schemas]\ncompatibility: {level}\n"));
    earlier.iter().for_each(|fields| setting.commit_orders(fields));
    // The base moves on, so that the two are merged.
    setting.workspace.write("schemas/other-value.avsc", record("Other", A));
    setting.workspace.commit();
    setting.workspace.git("checkout --quiet -b topic HEAD~1");
    setting.commit_orders(edit);

    setting.assert_normal_result_or_stop("check --against-git master", code).await;
}

#[tokio::test]
async fn apply_registers_every_release_or_stops() {
    let setting = Setting::with_releases(Flavour::Confluent, KEYS).await;
    setting.release("v1", B);
    setting.release("v2", C);

    setting.assert_normal_result_or_stop(&setting.line("--against-git v0"), 0).await;
}

#[tokio::test]
async fn apply_resets_a_level_or_stops() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\ncompatibility: NONE\n");
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "1 new").await;
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.workspace.commit();

    setting.assert_normal_result_or_stop(&setting.line(""), 0).await;
}

/// The registry has release v0, whose only schema is in the submodule `schemas/shared`.
async fn with_submodule() -> (Setting, Workspace) {
    let (setting, module) = (Setting::new().await, Workspace::new());
    module.write("shared-value.avsc", record("Shared", A));
    module.commit();
    let url = module.0.path().display();
    setting.workspace.git(&format!("-c protocol.file.allow=always submodule --quiet add {url} schemas/shared"));
    setting.workspace.write("registrar.yaml", KEYS);
    setting.release("v0", A);
    setting.apply("--new-registry", 0, "2 new").await;
    (setting, module)
}

#[tokio::test]
async fn submodule_under_include_must_be_checked_out() {
    let (setting, _module) = with_submodule().await;
    setting.workspace.write("schemas/shared/shared-value.avsc", record("Shared", B));
    setting.workspace.git("-C schemas/shared commit --quiet --all --message=edit");
    setting.release("v1", B);
    setting.workspace.git("submodule --quiet deinit --force schemas/shared");

    setting.apply_without_writes("", 2, "run git submodule update --init").await;

    setting.workspace.git("submodule --quiet update --init");
    setting.apply("", 0, "2 changed").await;
}

#[tokio::test]
async fn new_release_needs_the_commit_of_its_submodule_and_an_old_one_is_missing() {
    let (setting, _module) = with_submodule().await;
    setting.workspace.git(&format!("update-index --cacheinfo 160000,{},schemas/shared", "1".repeat(40)));
    setting.workspace.git("commit --quiet --message=release");
    setting.workspace.git("tag v1");
    setting.release("v2", B);

    setting.apply_without_writes("--against-git v0", 2, "for release v1, this submodule lacks a commit").await;

    setting.apply("--against-git v1 --verbose", 0, "missing").await;
}

#[tokio::test]
async fn moved_submodule_stays_ours_with_its_earlier_release() {
    let (setting, _module) = with_submodule().await;
    let edit = |directory: &str, fields: &str| {
        setting.workspace.write(&format!("{directory}/shared-value.avsc"), record("Shared", fields));
        setting.workspace.git(&format!("-C {directory} commit --quiet --all --message=edit"));
    };
    edit("schemas/shared", B);
    setting.release("v1", A);
    setting.workspace.git("mv schemas/shared schemas/moved");
    edit("schemas/moved", C);
    setting.release("v2", A);

    setting.apply("--against-git v0", 0, "release v1: version 2").await;

    assert_eq!(setting.sizes("shared-value").len(), 3);
}

#[tokio::test]
async fn edit_of_files_that_replace_a_submodule_names_the_commit_to_fetch() {
    let (setting, module) = with_submodule().await;
    setting.workspace.git("rm --quiet schemas/shared");
    std::fs::remove_dir_all(setting.path(".git/modules")).unwrap();
    setting.workspace.write("schemas/shared-value.avsc", record("Shared", B));
    setting.release("v1", A);

    let output = setting.apply_without_writes("--against-git v0", 1, "a commit of this former submodule").await;

    let commit = &output.split_once("run git fetch URL ").unwrap().1[..40];
    setting.workspace.git(&format!("fetch --quiet {} {commit}", module.0.path().display()));
    setting.apply("--against-git v0", 0, "1 changed").await;
}

#[rstest]
#[case::listed_again("include: [schemas, moved]\n", "2 changed")]
#[case::excluded("include: [schemas]\nexclude: [moved/**]\n", "1 changed")]
#[tokio::test]
async fn file_that_leaves_include_stops_both_commands(#[case] repaired: &str, #[case] result: &str) {
    let setting = Setting::new().await;
    let fields = "id:string a:int=0 b:int=0 c:int=0 d:int=0";
    setting.workspace.write("registrar.yaml", "include: [schemas]\n");
    setting.workspace.write("schemas/users-value.avsc", record("User", fields));
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "2 new").await;
    setting.workspace.remove("schemas/users-value.avsc");
    setting.workspace.write("moved/users-value.avsc", record("User", &format!("{fields} e:int=0")));
    setting.commit_orders(B);

    for path in [".", "schemas"] {
        let part = "moved/users-value.avsc: it has left include";
        setting.workspace.expect(&format!("check {path} --against-git HEAD~1"), 2, part).await;
        setting.apply_without_writes(path, 2, part).await;
    }

    setting.workspace.write("registrar.yaml", repaired);
    setting.workspace.git("commit --quiet --all --amend --no-edit");
    setting.workspace.expect("check --against-git HEAD~1", 0, "").await;
    setting.apply("", 0, result).await;
}

#[tokio::test]
async fn moving_the_ref_publishes_no_local_tag() {
    let (setting, origin) = (Setting::with_history(&[A]).await, Workspace::new());
    setting.workspace.git(&format!("remote add origin {}", origin.0.path().display()));
    setting.workspace.git("push --quiet origin master:main");
    setting.workspace.git("tag --message=private private");
    setting.workspace.git("config push.followTags true");

    setting.apply("--applied-ref refs/applied/production", 0, "").await;

    assert!(origin.0.join(".git/refs/applied/production").exists());
    assert!(!origin.0.join(".git/refs/tags/private").exists());
}

#[tokio::test]
async fn stale_submodule_is_named_and_not_taken_for_an_edit() {
    let (setting, _module) = with_submodule().await;
    setting.workspace.write("schemas/shared/shared-value.avsc", record("Shared", B));
    setting.workspace.git("-C schemas/shared commit --quiet --all --message=edit");
    setting.release("v1", A);
    setting.workspace.git("-C schemas/shared checkout --quiet HEAD~1");

    let advice = "is not at the commit that git records; run git submodule update";
    setting.workspace.expect("check --against-git HEAD~1", 2, advice).await;
    setting.dry_run("", 2, advice).await;

    setting.workspace.git("submodule --quiet update");
    setting.apply("", 0, "1 changed").await;
}

#[tokio::test]
async fn sparse_checkout_hides_no_file_from_the_ref_and_no_move() {
    let setting = Setting::new().await;
    setting.workspace.write("registrar.yaml", "include: [schemas, more]\n");
    setting.workspace.write("more/users-value.avsc", record("User", A));
    setting.workspace.write("schemas/bills-value.avsc", record("Bill", C));
    setting.commit_orders(A);
    setting.apply("--new-registry", 0, "3 new").await;
    setting.workspace.write("more/users-value.avsc", record("User", B));
    setting.workspace.commit();
    setting.workspace.git("sparse-checkout set schemas");
    setting.dry_run("", 3, "1 changed").await;

    setting.workspace.git("sparse-checkout disable");
    setting.workspace.write("other/README", "");
    setting.workspace.git("mv schemas/bills-value.avsc other");
    setting.workspace.commit();
    setting.workspace.git("sparse-checkout set schemas more");

    let cause = "other/bills-value.avsc: it has left include";
    setting.workspace.expect("check --against-git HEAD~1", 2, cause).await;
    setting.apply_without_writes("", 2, cause).await;
}
