//! Teams that export their schemas from classes can follow each help by editing a class or a setting.
//!
//! The real pydantic, zod and dataclasses-avroschema run the exports of the guide.

use std::path::Path;
use std::process::Command;

use rstest::rstest;
use test_support::harness::workspace::Workspace;
use test_support::harness::{Output, node, programs, python, tools};

use self::Tool::{Dataclasses, Pydantic, Zod};
use self::WayOn::{Class, Override, Passes, Setting};

const GUIDE: &str = include_str!("../../../docs/guides/plain-files.md");
const DIRECTORY: &str = "tests/cluster/generators";
const CHECK: &str = "check --against-git HEAD";
const PROJECT: &str = "include: [schemas]\ncompatibility: BACKWARD\n";
const LENIENT: &str = "compatibilityPolicy: LENIENT";

#[derive(Clone, Copy)]
enum Tool {
    Pydantic,
    Zod,
    Dataclasses,
}

/// How the author follows the help.
enum WayOn {
    Passes,
    Setting(&'static str),
    /// The fields after that edit.
    Class(&'static str),
    /// The one in the help.
    Override,
}

/// The block of the guide whose first line names this file.
fn script_of_guide(name: &str) -> &'static str {
    let mut blocks = GUIDE.split("```").skip(1).step_by(2).filter_map(|block| Some(block.split_once('\n')?.1));
    blocks.find(|block| block.lines().next().is_some_and(|first| first.ends_with(name))).expect(name)
}

impl Tool {
    /// Writes a class with an id and these `fields`, which `;` separates, and exports it.
    async fn export(self, workspace: &Workspace, fields: &str) {
        let python = |imports: &str, base: &str, decorator: &str| {
            let state = "class State(str, enum.Enum):\n    NEW = 'NEW'\n    PAID = 'PAID'";
            let header = format!("import dataclasses, enum\nfrom typing import *\n{imports}\n{state}");
            format!("{header}\n{decorator}\nclass Order({base}):\n    id: int; {fields}\n")
        };
        let (model, text, script) = match self {
            Pydantic => ("events.py", python("from pydantic import *", "BaseModel", ""), "export_json.py"),
            Dataclasses => {
                let text =
                    python("from dataclasses_avroschema import AvroModel", "AvroModel", "@dataclasses.dataclass");
                ("events.py", text, "export_avro.py")
            }
            Zod => {
                let object = format!("z.object({{id: z.int(), {}}})", fields.replace(';', ","));
                ("events.js", format!("const {{ z }} = require('zod');\nexports.Order = {object};\n"), "export.js")
            }
        };
        workspace.write(model, text);
        workspace.write(script, script_of_guide(script));
        workspace.write("schemas/README", "");
        let mut command = match self {
            Zod => Command::new("node"),
            Pydantic | Dataclasses => python::with(&format!("{DIRECTORY}/requirements.txt")),
        };
        if matches!(self, Zod) {
            command.env("NODE_PATH", node::modules(&Path::new(env!("CARGO_MANIFEST_DIR")).join(DIRECTORY)));
        }
        command.current_dir(workspace.0.path()).env("PYTHONDONTWRITEBYTECODE", "1").arg(script);
        tools::run(script, command, "").await.ok();
    }
}

const WITHOUT_QUESTIONS: &str =
    "compatibilityPolicy: LENIENT\nacknowledge: [{subject: '*', code: FieldReplaced, path: '*', reason: generated}]";
const CLOSED_WITH_NOTE: &str = "model_config = ConfigDict(extra='forbid'); note: str = ''";

#[rstest]
#[case::optional_field(Pydantic, "", "note: str | None = None", "set compatibilityPolicy: LENIENT", Setting(LENIENT))]
#[case::rename(
    Pydantic,
    "note: str = ''",
    "comment: str = ''",
    "warning[RenameWithoutAlias]",
    Setting(WITHOUT_QUESTIONS)
)]
#[case::enum_becomes_optional(
    Pydantic,
    "state: State",
    "state: State | None = None",
    "to register it anyway",
    Override
)]
#[case::literal_gains_a_value(
    Pydantic,
    "via: Literal['web']",
    "via: Literal['web', 'app']",
    "warning[LatestClients]",
    Passes
)]
#[case::wider_number(Pydantic, "total: int", "total: float", "warning[LatestClients]", Passes)]
#[case::new_limit(Pydantic, "note: str", "note: str = Field(max_length=9)", "remove maxLength", Class("note: str"))]
#[case::removal_from_a_closed_model(
    Pydantic,
    CLOSED_WITH_NOTE,
    "model_config = ConfigDict(extra='forbid')",
    "LENIENT in registrar.yaml",
    Setting(LENIENT)
)]
#[case::zod_optional_field(Zod, "", "note: z.string().optional()", "warning[LatestClients]", Passes)]
#[case::zod_required_field(Zod, "", "note: z.string()", "optional", Class("note: z.string().optional()"))]
#[case::zod_removal(Zod, "note: z.string().optional()", "", "LENIENT in registrar.yaml", Setting(LENIENT))]
#[case::zod_enum_grows(Zod, "via: z.enum(['web'])", "via: z.enum(['web', 'app'])", "warning[LatestClients]", Passes)]
#[case::avro_optional_field(Dataclasses, "", "note: str | None = None", "0 warnings", Passes)]
#[case::avro_required_field(Dataclasses, "", "note: str", "add a default", Class("note: str = ''"))]
#[case::avro_rename(
    Dataclasses,
    "note: str",
    "comment: str",
    "alias",
    Class("comment: str = dataclasses.field(metadata={'aliases': ['note']})")
)]
#[tokio::test]
async fn help_can_be_followed_without_editing_the_export(
    #[case] tool: Tool,
    #[case] before: &str,
    #[case] after: &str,
    #[case] help: &str,
    #[case] way_on: WayOn,
) {
    if let Some(missing) = ["npm", "python3"].into_iter().find(|name| programs::on_path(name).is_none()) {
        return programs::skip(&format!("{missing} is not installed"));
    }
    let workspace = Workspace::new();
    workspace.write("registrar.yaml", PROJECT);
    tool.export(&workspace, before).await;
    workspace.commit();
    tool.export(&workspace, after).await;

    let output = workspace.expect(CHECK, i32::from(!matches!(way_on, Passes)), help).await;
    assert_eq!(output.contains("[LatestClients]"), help.contains("[LatestClients]"), "{output}");
    match way_on {
        Passes => {}
        Setting(line) => workspace.write("registrar.yaml", format!("{PROJECT}{line}")),
        Class(fields) => tool.export(&workspace, fields).await,
        Override => {
            let entry = output
                .split_once("- {subject")
                .and_then(|(_, rest)| rest.split_once('}'))
                .expect(&output)
                .0
                .replace("WHY THIS", "it");
            workspace.write("registrar.yaml", format!("{PROJECT}overrides: [{{subject{entry}}}]"));
        }
    }

    workspace.expect(CHECK, 0, "").await;
}

/// Runs the guide's CI step with bash, which by itself would go on after a failed command.
async fn run_ci_step(workspace: &Workspace, variables: &[(&str, &str)]) -> Output {
    let python = python::with(&format!("{DIRECTORY}/requirements.txt"));
    let mut command = Command::new("bash");
    command.envs(python.get_envs().filter_map(|(name, value)| Some((name, value?)))).envs(variables.iter().copied());
    let script =
        format!("python() {{ python3 -B \"$@\"; }}\n{}\necho the next step", script_of_guide("check_export.sh"));
    command.current_dir(workspace.0.path()).args(["-c", &script]);
    tools::run("the CI step", command, "").await
}

#[rstest]
#[case::current("", 0, "the next step")]
#[case::stale("class", 1, "run the export, and commit")]
#[case::crash("crash", 1, "ZeroDivisionError")]
#[case::ignored("ignore", 1, "git must not ignore")]
#[case::other_owner("owner", 128, "dubious ownership")]
#[tokio::test]
async fn ci_step_fails_and_says_why(#[case] mistake: &str, #[case] code: i32, #[case] part: &str) {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let workspace = Workspace::new();
    workspace.write(".gitignore", if mistake == "ignore" { "*.json" } else { "" });
    Pydantic.export(&workspace, "").await;
    workspace.commit();
    let class = workspace.read("events.py");
    match mistake {
        "class" => workspace.write("events.py", class + "    note: str\n"),
        "crash" => workspace.write("events.py", class + "1 / 0\n"),
        _ => {}
    }
    let other_owner =
        [("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1"), ("GIT_CONFIG_GLOBAL", "/dev/null"), ("GIT_CONFIG_NOSYSTEM", "1")];

    let ran = run_ci_step(&workspace, if mistake == "owner" { &other_owner } else { &[] }).await;

    let output = ran.stdout + &ran.stderr;
    assert!(ran.code == code && output.contains(part), "{}: {output}", ran.code);
}

#[tokio::test]
async fn renamed_field_keeps_its_name_and_its_value_in_the_data() {
    if programs::on_path("python3").is_none() {
        return programs::skip("python3 is not installed");
    }
    let mut python = python::with(&format!("{DIRECTORY}/requirements.txt"));
    let write = "print(Order(comment='hello').model_dump_json(), list(Order.model_json_schema()['properties']))";
    python.args(["-B", "-c", &format!("{}{write}", script_of_guide("events.py"))]);

    let ran = tools::run("python", python, "").await;

    assert_eq!(ran.stdout.trim(), r#"{"note":"hello"} ['note']"#, "{}", ran.stderr);
}
