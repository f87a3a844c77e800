//! `check` without a registry.

use rstest::rstest;
use test_support::harness::workspace::{Workspace, manifest, record};

fn orders(field: &str, fields: &str) -> String {
    manifest("orders", field, &record("Order", fields))
}

#[rstest]
#[case("", "id:string", "", 0, "1 unchanged")]
#[case("", "id:string n:int=0", "", 0, "+ field")]
#[case("", "id:string n:int", "", 1, "a.yaml:11:")]
#[case("", "id:string n:int", "", 1, r#"example: {"id":"abc"}, written with"#)]
#[case("compatibility: FORWARD", "id:string n:int", "", 0, "FORWARD compatible")]
#[case("", "id:string n:int", " --level NONE", 0, "1 changed")]
#[case("", r#"key:string="""#, "", 1, r#"without id = "abc""#)]
#[case("", "n:int=0", " --fail-on advice", 1, "error[")]
#[case("", "id:strng", "", 1, "InvalidSchema")]
#[case("subject: other", "id:string", "", 1, "immutable")]
#[case(
    "compatability: FULL",
    "id:string",
    "",
    1,
    "a.yaml:7:3: error[InvalidResource]: spec.compatability: unknown field; did you mean compatibility?"
)]
#[case("references: [{name: M, schemaRef: {name: money}}]", "id:M", "", 1, "ReferenceNotFound")]
#[case("references: [{name: M, subject: money, version: 1}]", "id:M", "", 2, "check it with --registry")]
#[tokio::test]
async fn edit_gets_the_same_verdict_against_a_directory_git_and_standard_input(
    #[case] field: &str,
    #[case] fields: &str,
    #[case] flags: &str,
    #[case] code: i32,
    #[case] part: &str,
) {
    let it = Workspace::new();
    it.write("new/a.yaml", orders("", "id:string"));
    it.write("old/b.yaml", orders("", "id:string"));
    it.commit();
    let edited = format!("kind: Deployment\n---\n{}", orders(field, fields));
    it.write("new/a.yaml", &edited);
    it.expect(&format!("check new --against old -v{flags}"), code, part).await;
    it.expect(&format!("check new --against-git HEAD -v{flags}"), code, part).await;
    assert_eq!(it.pipe(&format!("check - --against old{flags}"), &edited.replace('\n', "\r\n")).await.code, code);
}

#[tokio::test]
async fn transitive_level_uses_git_history_across_a_rename_and_a_broken_commit() {
    let it = Workspace::new();
    for text in [orders("", "id:string"), "a: [".into(), orders("", "id:string n:int=0")] {
        it.write("old.yaml", text);
        it.commit();
    }
    it.git("mv old.yaml a.yaml");
    it.commit();
    it.write("a.yaml", orders("", "id:string n:int"));
    it.expect("check a.yaml --against-git HEAD", 0, "1 changed").await;
    it.expect("check a.yaml --against-git HEAD --level BACKWARD_TRANSITIVE", 1, "the version in commit ").await;
    it.commit();
    it.expect("history a.yaml", 0, "BACKWARD             satisfied\nBACKWARD_TRANSITIVE  violated: 3 cannot read 1")
        .await;
}

#[tokio::test]
async fn removed_and_duplicate_resources_are_reported() {
    let it = Workspace::new();
    it.write("a.yaml", orders("deletionPolicy: HardDelete", "id:string"));
    it.commit();
    it.write("a.yaml", manifest("x", "", "\"int\""));
    it.expect("check --against-git HEAD", 0, "will be deleted (HardDelete)").await;
    it.write("b.yaml", manifest("z", "subject: x", "\"int\""));
    it.expect("check", 1, "2 rejected").await;
}

#[tokio::test]
async fn bad_input_is_one_line_and_exit_code_2() {
    let it = Workspace::new();
    it.write("a.yaml", orders("", "id:string"));
    it.commit();
    it.write("binary.yaml", [0x89, b'P', 0xff, 0]);
    it.write("bad.yaml", "a: 1\n---\nb: 1\n c: 2\n");
    it.write("other.yaml", "kind: Pod");
    std::fs::File::create(it.0.join("huge.yaml")).unwrap().set_len(100 << 20).unwrap();
    let hole = test_support::harness::BlackHole::open().await;
    for (line, part) in [
        ("check missing.yaml", "missing.yaml: no such file"),
        ("check binary.yaml", "not UTF-8"),
        ("check huge.yaml", "limit of 64 MiB"),
        ("check bad.yaml", "line 4"),
        ("check other.yaml", "found no"),
        ("check a.yaml --against nowhere", "nowhere: no such file"),
        ("check a.yaml --against-git=--output=x", "unknown revision"),
        ("check a.yaml --config other.yaml", "unknown field `kind`"),
        ("plan a.yaml", "needs --registry"),
        (&format!("plan a.yaml --registry http://127.0.0.1:{}", test_support::harness::free_port()), "refused"),
        (&format!("export -d out --timeout 1 --registry {}", hole.url()), "did not respond"),
        ("explain EnumGrow", "did you mean EnumGrew?"),
    ] {
        assert_eq!(it.expect(line, 2, part).await.lines().count(), 1);
    }
}

#[tokio::test]
async fn explain_and_completions_print_their_content() {
    let it = Workspace::new();
    it.expect("explain levels", 0, "Choose it if").await;
    it.expect("explain MAX_LENGTH_DECREASED", 0, "tighter limit").await;
    it.expect("explain notadopted", 0, "adoption: Update").await;
    it.expect("completions bash", 0, "--against-git").await;
}

#[tokio::test]
async fn symlinked_schema_keeps_its_removed_level_and_accepts_the_offered_override() {
    let it = Workspace::new();
    it.write("real/a.yaml", orders("compatibility: FULL", "id:int"));
    it.write("m/other.yaml", "kind: Pod");
    std::os::unix::fs::symlink("../real/a.yaml", it.0.join("m/a.yaml")).unwrap();
    it.commit();
    it.write("real/a.yaml", orders("", "id:long"));
    let output = it.expect("check m --against-git HEAD --verbose", 1, "not FULL compatible").await;
    it.write("real/a.yaml", orders(output.lines().find(|it| it.contains("override: {")).unwrap().trim(), "id:long"));
    it.expect("check m --against-git HEAD", 0, "permitted by spec.override").await;
    it.expect("history real/a.yaml --html real/a.yaml", 2, "name another file").await;
}

#[tokio::test]
async fn the_base_is_read_with_its_own_project_file() {
    let it = Workspace::new();
    let project = |root: &str| {
        it.write("p/registrar.yaml", format!("include: [{root}]\nrules: [{{files: '{root}/*', compatibility: FULL}}]"))
    };
    project("old");
    it.write("p/old/a.avsc", record("A", "id:int"));
    it.commit();
    it.git("mv p/old p/new");
    project("new");
    it.write("p/new/a.avsc", record("A", "id:long"));
    for path in ["p", "p/new/a.avsc"] {
        it.expect(&format!("check {path} --against-git HEAD"), 1, "not FULL compatible").await;
    }
}
