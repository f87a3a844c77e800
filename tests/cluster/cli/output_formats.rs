//! Independent programs read each output format, with markup and newlines in names.

use std::process::Command;

use serde_json::{Value, json};
use test_support::harness::workspace::{Workspace, consumer, manifest};
use test_support::harness::{programs, python, tools};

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
    let mut command = python::with(super::REQUIREMENTS);
    command.args(["-c", &format!("import sys; text = sys.stdin.read(); {code}")]);
    tools::run("python", command, input).await.ok()
}

#[tokio::test]
async fn markup_in_names_is_escaped_in_every_output_format() {
    let it = broken();
    let output = async |format| it.expect(&format!("check --against-git HEAD -v -o {format}"), 1, "").await;
    let report: Value = output("json").await.parse().unwrap();
    assert_eq!(report["resources"][0]["findings"][0]["location"]["file"], "<b>,\n.yaml");
    assert!(!output("human").await.contains("\n::"));
    let github = output("github").await;
    let errors: Vec<_> = github.lines().filter(|line| line.starts_with("::error")).collect();
    assert!(matches!(errors[..], [only] if only.starts_with("::error file=<b>%2C%0A.yaml,line=7,")), "{github}");

    let sarif = "from sarif_pydantic import Sarif; r = Sarif.model_validate_json(text).runs[0].results[0]; \
        at = r.locations[0].physical_location; print(r.rule_id, at.artifact_location.uri, at.region.start_line)";
    assert_eq!(parse(sarif, &output("sarif").await).await, "TYPE_CHANGED %3Cb%3E%2C%0A.yaml 7\n");
    let junit = "from junitparser import JUnitXml; [[case]] = JUnitXml.fromstring(text.encode()); print(case.result[0].message)";
    assert!(parse(junit, &output("junit").await).await.contains("<img src=x>]]>"));
    let html =
        parse("from markdown_it import MarkdownIt; print(MarkdownIt().render(text))", &output("markdown").await).await;
    let html = html.replace("<pre><code>override: ", "").replace("<pre><code>compatibility: ", "");
    assert!(
        html.contains("&lt;img") && !["<img", "<a ", "<b>", "<em>", "<code>"].iter().any(|it| html.contains(it)),
        "{html}"
    );
}

/// Opens `page.html` in Chromium, and returns the values of a script as text. None without a browser.
async fn evaluate(it: &Workspace, script: &str) -> Option<String> {
    let Some(browser) = ["chromium", "chromium-browser", "google-chrome"].into_iter().find_map(programs::on_path)
    else {
        programs::skip("Chromium is not installed");
        return None;
    };
    let probe = format!("<script>onload = () => document.title = (() => {{ {script} }})()</script>");
    it.write("page.html", it.read("page.html") + &probe);
    let mut command = Command::new(browser);
    command.args("--headless --window-size=1200,800 --no-sandbox --disable-gpu --disable-quic --no-first-run --disable-background-networking --disable-component-update --disable-sync --dump-dom".split(' '));
    command.arg(format!("--user-data-dir={}", it.0.join("profile").display())).arg(it.0.join("page.html"));
    let page = tools::run("chromium", command, "").await.ok();
    Some(page.split("<title>").nth(1).and_then(|it| it.split("</title>").next()).expect("a title").to_owned())
}

#[tokio::test]
async fn click_on_a_cell_of_the_history_page_shows_its_differences() {
    let it = broken();
    it.commit();
    it.expect("history <b>,\n.yaml --html page.html", 0, "2 cannot read 1").await;
    let script = "const shown = () => document.body.innerText.includes('<img src=x>'), before = shown(); \
        document.querySelector('a.no').click(); return [before, shown(), document.querySelectorAll('img, b, [src]').length];";
    let Some(values) = evaluate(&it, script).await else { return };
    assert_eq!(values, "false,true,0");
}

#[tokio::test]
async fn the_history_page_keeps_the_newest_of_25_versions_on_the_screen() {
    let workspace = Workspace::new();
    for number in 0..25 {
        workspace.write("a.avsc", test_support::harness::workspace::record("A", &format!("field{number}:int")));
        workspace.git("add --all");
        workspace.git(&format!("commit --quiet --message={}", "Rename-the-field-again.".repeat(3)));
    }
    workspace.expect("history a.avsc --html page.html", 0, "").await;
    let script = "return [innerWidth, document.querySelector('table').getBoundingClientRect().right <= innerWidth];";
    let Some(values) = evaluate(&workspace, script).await else { return };
    assert_eq!(values, "1200,true");
}

#[tokio::test]
async fn the_usage_page_shows_markup_as_text_and_filters_unread_fields() {
    let (it, subject) = (Workspace::new(), "</title><b>&amp;");
    let text = |names: &[&str]| {
        let properties: serde_json::Map<_, _> =
            names.iter().map(|it| ((*it).into(), json!({"type": "string"}))).collect();
        json!({"type": "object", "properties": properties}).to_string()
    };
    let quoted = json!(subject).to_string();
    it.write("<b>.yaml", manifest("a", &format!("schemaType: JSON\n  subject: {quoted}"), &text(&[NAME, "<b>old"])));
    let fields = r#"schemaType: JSON, contact: "<script>document.body.remove()</script>""#;
    it.write("reader.yaml", consumer("reader", &quoted, fields, &text(&[NAME, "<img src=y>"])));

    let terminal = it.expect(&format!("usage {subject} --html page.html"), 0, "unread").await;

    assert!(!terminal.contains("\n::"), "{terminal}");
    let script = "const has = (text) => document.body.innerText.includes(text), \
        rows = () => [...document.querySelectorAll('tbody tr')].filter((row) => row.checkVisibility()).length, all = rows(), \
        texts = ['</title><b>&amp;', '<img src=x>', '<b>old', '<b>.yaml', '<script>', '<img src=y>'].every(has); \
        document.querySelector('label').click(); \
        return [texts, all, rows(), has('<b>old'), document.querySelectorAll('img, b, link, [src]').length, document.scripts.length];";
    let Some(values) = evaluate(&it, script).await else { return };
    assert_eq!(values, "true,2,1,true,0,1");
}

/// Runs the commands of the GitHub Action, the GitLab job and the pre-commit hook.
#[tokio::test]
async fn the_ci_definitions_fail_on_a_breaking_change() {
    let it = broken();
    it.git("remote add origin .");
    let directory = std::path::Path::new(env!("CARGO_BIN_EXE_schema-registrar")).parent().unwrap();
    for (file, pointer) in [
        ("action.yml", "/runs/steps/4/run"),
        ("examples/ci/gitlab-ci.yml", "/schemas/script/0"),
        (".pre-commit-hooks.yaml", "/1/entry"),
    ] {
        let definition: Value =
            serde_saphyr::from_str(&std::fs::read_to_string(format!("{}/{file}", test_support::ROOT)).unwrap())
                .unwrap();
        let mut shell = Command::new("bash");
        shell
            .current_dir(it.0.path())
            .env("PATH", format!("{}:{}", directory.display(), std::env::var("PATH").unwrap()));
        shell.envs([
            ("PATHS", "."),
            ("BASE", "HEAD"),
            ("REGISTRY", ""),
            ("FAIL_ON", "error"),
            ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "HEAD"),
        ]);
        shell.args(["-eo", "pipefail", "-c", definition.pointer(pointer).unwrap().as_str().unwrap()]);
        let ran = tools::run("bash", shell, "").await;
        assert!(ran.code == 1 && ran.stdout.contains("TYPE_CHANGED"), "{file}: {}{}", ran.stdout, ran.stderr);
    }
}
