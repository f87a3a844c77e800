//! `check` renders what Argo CD and Flux would, and warns where it cannot know that.

mod application_sets;
mod argo;
mod flux;

use test_support::harness::Output;
use test_support::harness::workspace::{Workspace, record};

use crate::fixture::shell::bash;

const TEMPLATE: &str = "apiVersion: schemaregistrar.dev/v1alpha1
kind: Schema
metadata:
  name: orders-value
  labels:
    cluster: {{ .Values.cluster | default \"none\" }}
spec:
  compatibility: {{ .Values.level }}
  schema: {{ .Files.Get \"order.avsc\" | toJson }}
";

/// What `check` makes of a change that FULL rejects, and BACKWARD accepts.
#[derive(Clone, Copy, Debug)]
enum Expected {
    Rejected,
    Passed,
    /// It gives a `FileSkipped` that has this text, and fails only if it has found the break there.
    Skipped(&'static str),
}

/// A chart with one Schema. Its default level is BACKWARD.
fn repository() -> Workspace {
    let workspace = Workspace::new();
    workspace.write("chart/Chart.yaml", "apiVersion: v2\nname: orders\nversion: 1.0.0\n");
    workspace.write("chart/values.yaml", "level: BACKWARD\n");
    workspace.write("chart/templates/schema.yaml", TEMPLATE);
    workspace.write("chart/order.avsc", record("Order", "id:string note:string"));
    workspace
}

fn add_values_files(workspace: &Workspace) {
    workspace.write("envs/dev/values.yaml", "level: NONE\n");
    workspace.write("envs/prod/values.yaml", "level: FULL\n");
}

fn object(version: &str, kind: &str, name: &str, spec: &str) -> String {
    format!("---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n")
}

async fn check(workspace: &Workspace) -> Output {
    bash(workspace, "schema-registrar check --render --against-git HEAD", &[]).await
}

/// Commits the repository, and checks the removal of a required field.
async fn assert_removal(workspace: &Workspace, expected: Expected) {
    workspace.commit();
    workspace.write("chart/order.avsc", record("Order", "id:string"));
    assert_result(&check(workspace).await, expected);
}

fn assert_result(Output { code, stdout, .. }: &Output, expected: Expected) {
    let skipped = stdout.lines().find(|line| line.contains("[FileSkipped]"));
    let is_expected = match expected {
        Expected::Rejected => *code == 1 && stdout.contains("not FULL compatible") && skipped.is_none(),
        Expected::Passed => *code == 0 && skipped.is_none(),
        Expected::Skipped(text) => {
            // A level that no environment reads may not apply.
            let has_break =
                stdout.contains("\"note\" was removed") && !text.contains("no environment reads this level");
            *code == i32::from(has_break) && skipped.is_some() && stdout.contains(text)
        }
    };
    assert!(is_expected, "expected {expected:?}, but the exit code is {code}:\n{stdout}");
}
