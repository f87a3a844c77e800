//! Every candidate file is checked, or skipped with a reason.

use rstest::rstest;
use serde_json::json;
use test_support::harness::workspace::Workspace;

use crate::cli::repository::{BROKEN, CHECK, GOOD, avro, committed, json_schema, resource};

#[tokio::test]
async fn a_plain_file_beside_a_resource_is_checked() {
    let it = committed(&[("k8s/a.yaml", &resource("a", GOOD)), ("schemas/b-value.json", &json_schema("string"))]);
    it.write("schemas/b-value.json", json_schema("integer"));
    for paths in [".", "k8s schemas"] {
        it.expect(&format!("{CHECK} {paths}"), 1, "schemas/b-value.json: Schema b-value: not BACKWARD compatible")
            .await;
    }
}

#[tokio::test]
async fn invalid_plain_file_beside_resources_fails_only_if_it_was_valid_in_the_base() {
    let service = |more: &str| {
        format!(
            "syntax = \"proto3\";\nimport \"google/rpc/status.proto\";\nmessage A {{ google.rpc.Status a = 1; {more} }}"
        )
    };
    let it = committed(&[("a.yaml", &resource("a", GOOD)), ("api.proto", &service("")), ("b.avsc", &avro(GOOD))]);
    it.expect(&format!("{CHECK} --fail-on advice"), 0, "0 warnings").await;
    it.write("api.proto", service("string b = 2;"));
    it.expect(CHECK, 0, "api.proto:1:1: warning[FileSkipped]").await;
    it.write("b.avsc", avro("id:strng"));
    it.expect(CHECK, 1, "error[InvalidSchema]").await;
}

#[tokio::test]
async fn plain_copies_of_a_schema_text_do_not_conflict_with_its_resource() {
    let copy = avro(GOOD);
    let it = committed(&[
        ("a.yaml", &resource("a-value", GOOD)),
        ("producer/a-value.avsc", &copy),
        ("consumer/a-value.avsc", &copy),
    ]);
    it.expect(CHECK, 0, "unchanged").await;
    it.write("consumer/a-value.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "consumer/a-value.avsc:2:16: error[TYPE_MISMATCH]").await;
}

#[rstest]
#[case::group("apiVersion: schemaregistry.dev/v1alpha1", 1, "did you mean schemaregistrar.dev/v1alpha1?")]
#[case::domain("apiVersion: schemaregistrar.io/v1alpha1", 1, "did you mean schemaregistrar.dev/v1alpha1?")]
#[case::no_group("apiVersion: v1alpha1", 1, "did you mean schemaregistrar.dev/v1alpha1?")]
#[case::key("apiversion: schemaregistrar.dev/v1alpha1", 1, "did you mean apiVersion?")]
#[case::missing("", 1, "apiVersion: is required")]
#[case::another_product("apiVersion: platform.confluent.io/v1beta1", 0, "1 resource: 1 valid")]
#[tokio::test]
async fn a_mistyped_api_version_is_an_error(#[case] line: &str, #[case] code: i32, #[case] part: &str) {
    let typed = resource("b", GOOD).replace("apiVersion: schemaregistrar.dev/v1alpha1", line);
    committed(&[("a.yaml", &resource("a", GOOD)), ("b.yaml", &typed)]).expect("check", code, part).await;
}

#[rstest]
#[case::repeated_key("compose.yml", b"web:\n  image: a\n  image: b\n")]
#[case::comments("tsconfig.json", b"// strict\n{\"compilerOptions\": {\"strict\": true,},}")]
#[case::latin_1("de.json", b"{\"a\": \"gr\xfcn\"}")]
#[case::example_message("order.json", br#"{"type": "order_placed", "id": 3}"#)]
#[case::helm_values("values.schema.json", br#"{"type": "strng"}"#)]
#[case::binary("font.json", b"\0\x01\xff\xfe")]
#[tokio::test]
async fn an_unrelated_file_is_skipped(#[case] name: &str, #[case] content: &[u8]) {
    let it = committed(&[("a.avsc", &avro(GOOD))]);
    it.write(name, content);
    it.expect(&format!("{CHECK} --verbose --fail-on advice"), 0, &format!("{name}: skipped (")).await;
}

#[tokio::test]
async fn a_schema_that_turns_into_other_data_is_an_error() {
    let it = committed(&[("a.avsc", &avro(GOOD)), ("b.json", &json_schema("string"))]);
    it.write("b.json", "<<<<<<< ours");
    it.expect(CHECK, 1, "b.json:1:1: error[NotChecked]: this file was a schema in the base").await;
}

#[tokio::test]
async fn an_ignored_file_is_read_only_if_it_is_committed_or_its_directory_is_named() {
    let it = committed(&[("forced.avsc", &avro(GOOD)), ("a.yaml", &resource("a", GOOD))]);
    it.write(".gitignore", "*.avsc\nbuild\n");
    it.write("build/copy.yaml", resource("a", GOOD));
    it.expect("check --verbose", 0, "build: skipped (ignored by git)").await;
    it.expect("check build", 0, "1 valid").await;
    it.write("forced.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "forced.avsc:2:16: error").await;
}

#[tokio::test]
async fn a_break_in_a_hidden_directory_fails() {
    let it = committed(&[("a.yaml", &resource("a", GOOD)), (".deploy/b.yaml", &resource("b", GOOD))]);
    it.write(".deploy/b.yaml", resource("b", BROKEN));
    it.expect(CHECK, 1, ".deploy/b.yaml:7:5: error[FileSkipped]").await;
    it.expect(&format!("{CHECK} .deploy"), 1, "TYPE_MISMATCH").await;
}

#[tokio::test]
async fn a_linked_directory_is_read_once_and_a_retargeted_link_is_a_change() {
    let it = committed(&[("m/a.yaml", &resource("a", GOOD)), ("v1/b.yaml", &resource("b", GOOD))]);
    it.link("m/shared", "../v1");
    it.link("m/loop", "..");
    it.commit();
    it.expect(CHECK, 0, "2 resources: 2 unchanged").await;
    it.write("v2/b.yaml", resource("b", BROKEN));
    it.commit();
    it.remove("m/shared");
    it.link("m/shared", "../v2");
    it.expect(&format!("{CHECK} m"), 1, "m/shared/b.yaml: Schema b: not BACKWARD compatible").await;
}

#[tokio::test]
async fn a_link_that_leaves_the_repository_gets_no_verdict() {
    let (it, outside) =
        (committed(&[("a.yaml", &resource("a", GOOD))]), committed(&[("m/b.yaml", &resource("b", GOOD))]));
    it.link("shared", &outside.0.join("m").to_string_lossy());
    it.commit();
    it.expect(CHECK, 2, "\"shared\" leads outside the repository").await;
}

#[tokio::test]
async fn a_submodule_is_followed_and_must_be_checked_out_when_it_changes() {
    let (it, module) = (committed(&[("a.yaml", &resource("a", GOOD))]), committed(&[("b.yaml", &resource("b", GOOD))]));
    it.git(&format!("-c protocol.file.allow=always submodule --quiet add {} contracts", module.0.path().display()));
    it.commit();
    it.write("contracts/b.yaml", resource("b", BROKEN));
    it.git("-C contracts commit --quiet --all --message=break");
    it.commit();
    for path in [".", "contracts"] {
        it.expect(&format!("check {path} --against-git HEAD~1"), 1, "contracts/b.yaml: Schema b: not BACKWARD").await;
    }
    it.git("submodule --quiet deinit --force contracts");
    it.expect("check --against-git HEAD~1", 2, "git submodule update --init").await;
    it.expect(&format!("{CHECK} --verbose"), 0, "contracts: skipped (a submodule").await;
}

#[tokio::test]
async fn every_output_format_reports_the_status_of_each_file() {
    let names =
        ["changed", "removed", "same"].map(|name| (format!("s/{name}.avsc"), avro(GOOD).replace("Order", name)));
    let it = Workspace::new();
    names.iter().for_each(|(name, text)| it.write(name, text));
    it.write("registrar.yaml", "include: [s]");
    it.write("outside.avsc", avro(GOOD));
    it.commit();
    it.remove("s/removed.avsc");
    it.write("s/changed.avsc", avro("id:string n:int=0").replace("Order", "changed"));
    it.write("s/new.proto", "syntax = \"proto3\"; message New {}");
    let report = it.report(CHECK).await;
    let statuses: Vec<_> =
        report["files"].as_array().unwrap().iter().map(|it| json!([it["file"], it["status"]])).collect();
    let expected = [
        ["outside.avsc", "skipped"],
        ["s/changed.avsc", "checked"],
        ["s/new.proto", "new"],
        ["s/removed.avsc", "removed"],
        ["s/same.avsc", "unchanged"],
    ];
    assert_eq!(json!(statuses), json!(expected));
    for format in ["human", "sarif", "junit", "github", "markdown"] {
        let output = it.expect(&format!("{CHECK} --verbose -o {format}"), 0, "skipped (it is outside include").await;
        assert!(expected.iter().all(|[name, status]| output.contains(name) && output.contains(status)), "{output}");
    }
}

#[tokio::test]
async fn a_plain_file_that_takes_the_text_of_another_resource_is_still_compared() {
    let it = committed(&[("v2.yaml", &resource("v2-value", BROKEN)), ("v1-value.avsc", &avro(GOOD))]);
    it.write("v1-value.avsc", avro(BROKEN));
    it.expect(CHECK, 1, "v1-value.avsc:2:16: error").await;
}

#[tokio::test]
async fn changed_openapi_fragment_is_skipped_with_a_warning() {
    let it =
        committed(&[("a.avsc", &avro(GOOD)), ("api/User.yaml", "type: object\nproperties:\n  a: {type: string}\n")]);
    it.write("api/User.yaml", it.read("api/User.yaml") + "  b: {type: string}\n");
    it.expect(CHECK, 0, "api/User.yaml:1:1: warning[FileSkipped]").await;
}

#[tokio::test]
async fn invalid_idl_is_an_error_unless_it_is_unchanged() {
    let it = committed(&[("a.avsc", &avro(GOOD)), ("b.avdl", "protocol P { import idl \"from-a-jar.avdl\"; }")]);
    it.expect(&format!("{CHECK} --verbose"), 0, "1 skipped").await;
    for line in ["check", "check b.avdl"] {
        it.expect(line, 1, "b.avdl:1:25: error[InvalidSchema]: import \"from-a-jar.avdl\" was not found").await;
    }
    it.write("b.avdl", "protocol P { record }");
    it.expect(CHECK, 1, "invalid Avro IDL").await;
}

#[tokio::test]
async fn a_changed_patch_of_a_schema_is_a_warning() {
    let it = committed(&[("a.yaml", &resource("a", GOOD))]);
    it.write("patch.yaml", "- {op: replace, path: /spec/schema, value: '\"int\"'}");
    it.expect(CHECK, 0, "warning[FileSkipped]: this file changed, but is not checked: it is a kustomize patch").await;
}

#[tokio::test]
async fn exponentially_many_symlinks_are_an_error() {
    let it = committed(&[("a.avsc", &avro(GOOD))]);
    // 64 to the power of 4 paths lead to the last directory.
    for level in 0..4 {
        it.write(&format!("d{level}/keep"), "");
        (0..64).for_each(|at| it.link(&format!("d{level}/{at}"), &format!("../d{}", level + 1)));
    }
    it.write("d4/keep", "");
    it.expect("check", 2, "more than 20000 symbolic links").await;
    it.commit();
    it.git("rm --quiet -r d0 d1 d2 d3 d4");
    it.expect(CHECK, 2, "more than 20000 symbolic links").await;
}

#[tokio::test]
async fn avro_idl_needs_a_temporary_directory_only_for_imports() {
    let workspace = Workspace::new();
    workspace.write("money-value.avdl", "protocol M { record Money { long cents; } }");
    workspace
        .write("orders-value.avdl", r#"protocol O { import idl "money-value.avdl"; record Order { Money total; } }"#);
    let check = async |file| {
        let mut command = workspace.command(&format!("check {file}"));
        command.env("TMPDIR", workspace.0.join("missing"));
        test_support::harness::tools::run("schema-registrar", command, "").await
    };

    check("money-value.avdl").await.ok();

    let with_import = check("orders-value.avdl").await;
    assert!([with_import.stdout, with_import.stderr].concat().contains("set TMPDIR"));
}
