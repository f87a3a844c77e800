//! Binary, huge, deeply nested and unreadable files give `check` a clear result within 1 GiB, and without hanging.

use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use test_support::harness::workspace::Workspace;

/// Detects runaway work. It is not a speed target.
const MAX_CPU_SECONDS: u32 = 120;

/// Runs `check` on a directory with one valid schema and this file. Returns the exit code and the output.
fn check(name: &str, content: &[u8], mode: u32) -> (Option<i32>, String) {
    let directory = tempfile::tempdir().expect("a directory");
    let set_mode = |path: &Path, mode| std::fs::set_permissions(path, PermissionsExt::from_mode(mode)).expect("a mode");
    let (file, binary) = (directory.path().join(name), directory.path().join("check"));
    std::fs::write(directory.path().join("valid.avsc"), "\"int\"")
        .and_then(|()| std::fs::write(&file, content))
        .expect("files");
    set_mode(directory.path(), 0o755);
    set_mode(&file, mode);
    let mut command = Command::new("sh");
    let mut program = Path::new(env!("CARGO_BIN_EXE_schema-registrar"));
    // Root can read any file, so run as `nobody`. That user may not reach the build directory, so copy the binary.
    if mode == 0 && std::fs::File::open(&file).is_ok() {
        assert!(Command::new("cp").args([program, &binary]).status().expect("cp starts").success());
        command.uid(65534);
        program = &binary;
    }
    let script = format!("ulimit -v 1048576 && ulimit -t {MAX_CPU_SECONDS} && exec \"$0\" check --verbose");
    let output = command.current_dir(directory.path()).args(["-c", &script]).arg(program).output().expect("sh starts");
    (output.status.code(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

#[test]
fn huge_or_malformed_files_get_a_clear_exit_code_and_message() {
    let nested = |open: &str, close: &str| open.repeat(100_000) + &close.repeat(100_000);
    let ours = "apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\n";
    let objects = |count: usize| format!("[{}1]", r#"{"a":1},"#.repeat(count));
    let aliases = |start: &str| {
        (1..30).fold(format!("{start}a0: &a0 [x]\n"), |text, at| {
            text + &format!("a{at}: &a{at} [*a{0}, *a{0}, *a{0}]\n", at - 1)
        })
    };
    let binary = || (0..1 << 20).map(|at: u32| at.wrapping_mul(2_654_435_761).to_be_bytes()[0]).collect::<Vec<_>>();
    let expect = |name: &str, content: &[u8], code, part: &str| {
        let (found, output) = check(name, content, if content.is_empty() { 0 } else { 0o644 });
        assert!(
            found == Some(code) && output.contains(name) && output.contains(part),
            "{name}: {found:?}\n{output:.1000}"
        );
    };
    expect("binary.json", &binary(), 0, "skipped (not UTF-8 text)");
    expect("binary.avsc", &binary(), 2, "not UTF-8");
    expect("unreadable.yaml", b"", 2, "permission denied");
    for (name, content, code, part) in [
        ("data.json", &(|| objects(7 << 20)) as &dyn Fn() -> String, 0, "skipped"),
        ("small-objects.json", &|| objects(1_000_000), 0, "skipped"),
        ("numbers.json", &|| format!("[{}1]", "1,".repeat(4_000_000)), 0, "skipped"),
        ("huge.json", &|| objects(9 << 20), 0, "skipped (larger than 64 MiB)"),
        ("huge.avsc", &|| objects(2 << 20), 2, "larger than the limit of 8 MiB"),
        ("large.avsc", &|| objects(1_000_000), 1, "may have 524288"),
        ("large.jsonschema", &|| format!("{{\"enum\": {}}}", objects(1_000_000)), 1, "may have 524288"),
        (
            "list.json",
            &|| format!("{{\"apiVersion\": \"schemaregistrar.dev/v1alpha1\", \"items\": {}}}", objects(7 << 20)),
            2,
            "split it",
        ),
        ("stream.yaml", &|| format!("{ours}{}", "---\na: {b: 1}\n".repeat(3_000_000)), 2, "split it"),
        ("deep.json", &|| nested("[", "]"), 0, "skipped"),
        ("deep.avsc", &|| nested("[", "]"), 1, "deeper than"),
        ("deep.yaml", &|| format!("{ours}spec: {}", nested("[", "]")), 2, "invalid YAML"),
        ("deep.proto", &|| "message A {".repeat(20_000) + &"}".repeat(20_000), 1, "deeper than"),
        ("deep.avdl", &|| format!("schema {};", nested("array<", ">")), 1, "exceeds the limits"),
        ("aliases.yaml", &|| aliases(ours), 2, "invalid YAML"),
        ("registrar.yaml", &|| format!("include: {}", nested("[", "]")), 2, "include"),
        ("registrar.yaml", &|| format!("include: {}", nested("[']',", "]")), 2, "include"),
        ("registrar.yaml", &|| aliases(""), 2, ""),
    ] {
        expect(name, content().as_bytes(), code, part);
    }
}

#[tokio::test]
async fn an_earlier_version_does_not_keep_the_other_files_of_its_commit_in_memory() {
    let workspace = Workspace::with_history(200, 200, 200);

    let (_, peak_mib) = workspace.measure("check --against-git HEAD").await;

    assert!((1..150).contains(&peak_mib), "{peak_mib} MiB");
}
