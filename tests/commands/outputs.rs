//! Independent programs read each output format, with markup and newlines in names.

use std::process::Command;

use serde_json::{Value, json};

use crate::harness::workspace::{Workspace, manifest};
use crate::harness::{programs, python, tools};

const NAME: &str = "<img src=x>]]>[a](b)\n::error::`|*x*";

/// A property changes its type, in a file with an awkward name.
fn broken() -> Workspace {
    let it = Workspace::new();
    for kind in ["string", "integer"] {
        it.commit();
        it.write(
            "<b>,\n.yaml",
            manifest(
                "a",
                "schemaType: JSON",
                &json!({"type": "object", "properties": {NAME: {"type": kind}}}).to_string(),
            ),
        );
    }
    it
}

async fn parse(code: &str, input: &str) -> String {
    let mut command = python::with("tests/commands/requirements.txt");
    command.args(["-c", &format!("import sys; text = sys.stdin.read(); {code}")]);
    tools::run("python", command, input).await.ok()
}

#[tokio::test]
async fn names_stay_text_in_every_format() {
    let it = broken();
    let output = async |format| it.expect(&format!("check --against-git HEAD -o {format}"), 1, "").await;
    let report: Value = output("json").await.parse().unwrap();
    assert_eq!(report["resources"][0]["findings"][0]["location"]["file"], "<b>,\n.yaml");
    assert!(!output("human").await.contains("\n::"));
    let github = output("github").await;
    assert!(github.starts_with("::error file=<b>%2C%0A.yaml,line=7,") && !github.contains("\n::error"), "{github}");

    let sarif = "from sarif_pydantic import Sarif; r = Sarif.model_validate_json(text).runs[0].results[0]; \
        at = r.locations[0].physical_location; print(r.rule_id, at.artifact_location.uri, at.region.start_line)";
    assert_eq!(parse(sarif, &output("sarif").await).await, "TYPE_CHANGED %3Cb%3E%2C%0A.yaml 7\n");
    let junit = "from junitparser import JUnitXml; [[case]] = JUnitXml.fromstring(text.encode()); print(case.result[0].message)";
    assert!(parse(junit, &output("junit").await).await.contains("<img src=x>]]>"));
    let html =
        parse("from markdown_it import MarkdownIt; print(MarkdownIt().render(text))", &output("markdown").await).await;
    assert!(
        html.contains("&lt;img") && !["<img", "<a ", "<b>", "<em>", "<code>"].iter().any(|it| html.contains(it)),
        "{html}"
    );
}

#[tokio::test]
async fn a_click_on_a_cell_shows_its_differences() {
    let Some(browser) = ["chromium", "chromium-browser", "google-chrome"].into_iter().find_map(programs::on_path)
    else {
        return programs::skip("Chromium is not installed");
    };
    let it = broken();
    it.commit();
    it.expect("history <b>,\n.yaml --html page.html", 0, "2 cannot read 1").await;
    let probe = "<script>onload = () => { const shown = () => document.body.innerText.includes('<img src=x>'), before = shown(); \
        document.querySelector('a.no').click(); document.title = [before, shown(), document.querySelectorAll('img, b, [src]').length]; }</script>";
    it.write("page.html", it.read("page.html") + probe);
    let mut command = Command::new(browser);
    command.args("--headless --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync --dump-dom".split(' '));
    command.arg(format!("--user-data-dir={}", it.0.join("profile").display())).arg(it.0.join("page.html"));
    let page = tools::run("chromium", command, "").await.ok();
    assert!(page.contains("<title>false,true,0</title>"), "{page}");
}

/// Runs the commands of the GitHub Action, the GitLab job and the pre-commit hook.
#[tokio::test]
async fn the_ci_definitions_fail_on_a_breaking_change() {
    let it = broken();
    let directory = std::path::Path::new(env!("CARGO_BIN_EXE_schema-registrar")).parent().unwrap();
    for (file, pointer) in [
        ("action.yml", "/runs/steps/2/run"),
        ("examples/ci/gitlab-ci.yml", "/schemas/script/0"),
        (".pre-commit-hooks.yaml", "/0/entry"),
    ] {
        let definition: Value =
            serde_saphyr::from_str(&std::fs::read_to_string(format!("{}/{file}", crate::ROOT)).unwrap()).unwrap();
        let mut shell = Command::new("bash");
        shell
            .current_dir(it.0.path())
            .env("PATH", format!("{}:{}", directory.display(), std::env::var("PATH").unwrap()));
        shell.envs([
            ("PATHS", "."),
            ("BASE", "HEAD"),
            ("REGISTRY", ""),
            ("FAIL_ON", "error"),
            ("CI_MERGE_REQUEST_DIFF_BASE_SHA", "HEAD"),
        ]);
        shell.args(["-eo", "pipefail", "-c", definition.pointer(pointer).unwrap().as_str().unwrap()]);
        let ran = tools::run("bash", shell, "").await;
        assert!(ran.code == 1 && ran.stdout.contains("TYPE_CHANGED"), "{file}: {}{}", ran.stdout, ran.stderr);
    }
}
