//! Runs the scripts that we ship for Argo CD.

use std::sync::LazyLock;

use serde_json::Value;

/// The `health` or `actions` entry of a kind.
pub fn customization(what: &str, kind: &str) -> String {
    const FILE: &str = include_str!("../../../integrations/argocd/argocd-cm.yaml");
    static PATCH: LazyLock<Value> = LazyLock::new(|| serde_saphyr::from_str(FILE).expect("YAML"));
    PATCH["data"][format!("resource.customizations.{what}.schemaregistrar.dev_{kind}")].as_str().expect(kind).to_owned()
}

/// The script's result for each object.
pub async fn run(script: &str, objects: &[Value]) -> Vec<Value> {
    let mut command = std::process::Command::new(super::go::lua());
    command.arg(script);
    let output =
        super::tools::run("lua", command, &objects.iter().map(Value::to_string).collect::<String>()).await.ok();
    assert_eq!(output.lines().count(), objects.len());
    output.lines().map(|line| line.parse().expect("JSON")).collect()
}
