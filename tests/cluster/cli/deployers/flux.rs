//! The options of a Flux Kustomization and of a HelmRelease.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use super::Expected::{Passed, Rejected, Skipped};
use super::*;

const SOURCE: &str = "sourceRef: {kind: GitRepository, name: own}";

fn kustomization(name: &str, spec: &str) -> String {
    object("kustomize.toolkit.fluxcd.io/v1", "Kustomization", name, &format!("{SOURCE}, {spec}"))
}

#[rstest]
#[case::inline_value_wins("values: {level: FULL}", Rejected)]
#[case::unknown_option("valuesPolicy: Replace", Skipped("spec.valuesPolicy"))]
#[tokio::test]
async fn helm_release_with_a_target_path(#[case] more: &str, #[case] expected: Expected) {
    let workspace = repository();
    let from = "valuesFrom: [{kind: ConfigMap, name: settings, valuesKey: level, targetPath: level}]";
    let spec = format!("chart: {{spec: {{chart: ./chart, {SOURCE}}}}}, {from}, {more}");
    let settings = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {level: NONE}\n".to_owned();
    workspace.write("cluster/all.yaml", settings + &object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "a", &spec));
    assert_removal(&workspace, expected).await;
}

#[rstest]
#[case::unset("${name}", "", true)]
#[case::two_dollars("$$", "", true)]
#[case::disabled("${user.name}", ", labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}", false)]
#[tokio::test]
async fn substitution_in_a_text_is_reported(#[case] doc: &str, #[case] metadata: &str, #[case] warns: bool) {
    let workspace = Workspace::new();
    workspace.write("cluster/apps.yaml", kustomization("apps", "path: apps, postBuild: {substitute: {A: b}}"));
    workspace.commit();
    let text = format!(r#"{{"type": "record", "name": "A", "doc": "{doc}", "fields": []}}"#);
    workspace.write("apps/a.yaml", manifest(&format!("a{metadata}"), "", &text));

    let printed = check(&workspace).await.ok();

    assert_eq!(printed.contains("warning[TextSubstituted]"), warns, "{printed}");
}

#[rstest]
#[case::no_variable("", Skipped("variable without a known value"))]
#[case::always("substituteStrategy: Always", Rejected)]
#[tokio::test]
async fn defaults_are_filled_in_only_if_flux_substitutes(#[case] post_build: &str, #[case] expected: Expected) {
    let workspace = Workspace::new();
    let schema = |fields| manifest("a", "compatibility: ${LEVEL:=FULL}", &record("A", fields));
    workspace.write("cluster/apps.yaml", kustomization("apps", &format!("path: apps, postBuild: {{{post_build}}}")));
    workspace.write("apps/a.yaml", schema("id:int note:string"));
    workspace.commit();
    workspace.write("apps/a.yaml", schema("id:int"));
    assert_result(&check(&workspace).await, expected);
}

#[tokio::test]
async fn source_ignores_a_copy() {
    let workspace = Workspace::new();
    let source = object("source.toolkit.fluxcd.io/v1", "GitRepository", "own", r#"ignore: "/*\n!/apps\nold/""#);
    workspace.write("cluster/apps.yaml", source + &kustomization("apps", "path: apps"));
    for file in ["apps/a.yaml", "apps/old/a.yaml"] {
        workspace.write(file, manifest("a", "", &record("A", "id:int")));
    }
    workspace.commit();
    workspace.write("apps/a.yaml", manifest("a", "", &record("A", "id:long")));

    let ran = check(&workspace).await;

    assert_result(&ran, Passed);
    assert!(ran.stdout.contains("(in apps)"), "{}", ran.stdout);
}

#[tokio::test]
async fn level_of_another_cluster_is_reported_as_assumed() {
    let workspace = Workspace::new();
    workspace.write("base/kustomization.yaml", "resources: [a.yaml]");
    workspace.write("base/a.yaml", manifest("a", "", &record("A", "id:int note:string")));
    for stage in ["staging", "production"] {
        workspace.write(&format!("{stage}/apps/kustomization.yaml"), "resources: [../../base]");
        workspace.write(&format!("hub/{stage}.yaml"), kustomization(stage, &format!("path: {stage}/apps")));
    }
    let config = object("schemaregistrar.dev/v1alpha1", "SubjectConfig", "a", "compatibility: FULL");
    workspace.write("production/configs/a.yaml", config);
    workspace.write("hub/configs.yaml", kustomization("configs", "path: production/configs"));
    workspace.commit();
    workspace.write("base/a.yaml", manifest("a", "", &record("A", "id:int")));

    let ran = check(&workspace).await;

    assert_result(&ran, Rejected);
    let assumed = ran.stdout.lines().find(|line| line.contains("[LevelAssumed]")).expect(&ran.stdout);
    assert!(assumed.contains("production/configs/a.yaml") && assumed.contains("(in staging/apps)"), "{assumed}");
}

#[tokio::test]
async fn releases_of_remote_charts_are_not_rendered() {
    let workspace = Workspace::new();
    let deployers = [("a", "apps"), ("b", "apps"), ("c", "other")].map(|(name, path)| {
        let patch = format!("{{target: {{kind: HelmRelease}}, patch: '- {{op: add, path: /spec/{name}, value: 1}}'}}");
        kustomization(name, &format!("path: {path}, patches: [{patch}], postBuild: {{substitute: {{NAME: {name}}}}}"))
    });
    workspace.write("cluster/all.yaml", deployers.concat());
    let spec = format!("chart: {{spec: {{chart: ./remote, {SOURCE}}}}}");
    workspace.write("other/release.yaml", object("helm.toolkit.fluxcd.io/v2", "HelmRelease", "remote", &spec));
    workspace.write("apps/a.yaml", manifest("a", "", &record("A", "id:int")));
    workspace.commit();
    workspace.write("apps/a.yaml", manifest("a", "", &record("A", "id:long")));
    let script = r#"printf '#!/bin/sh\nbasename "$2" >>"$LOG"; shift; exec kubectl kustomize "$@"' >.git/programs/kustomize
        chmod +x .git/programs/kustomize
        LOG=$PWD/.git/rendered schema-registrar check --render --against-git HEAD"#;

    bash(&workspace, script, &[]).await.ok();

    assert_eq!(workspace.read(".git/rendered"), "apps\napps\n", "once for each revision");
}
