//! `check` warns when a forced update by Flux or Argo CD could run a deletion policy.

use rstest::rstest;
use test_support::harness::workspace::manifest;

use crate::cli::repository::{GOOD, VERBOSE, avro, committed};

const FLUX: &str = "kustomize.toolkit.fluxcd.io/v1";
const LABEL: &str = "labels: {kustomize.toolkit.fluxcd.io/force: enabled}";
const ARGO_CD: &str = "annotations: {argocd.argoproj.io/sync-options: 'Force=true,Replace=true'}";
const WARNING: &str = "a.yaml:5:3: warning[ForcedDeletion]";

fn kustomization(version: &str, spec: &str) -> String {
    format!("{{apiVersion: {version}, kind: Kustomization, metadata: {{name: apps}}, spec: {{{spec}}}}}")
}

#[rstest]
#[case::hard_delete(FLUX, "force: true", "HardDelete", true)]
#[case::soft_delete(FLUX, "force: true", "SoftDelete", true)]
#[case::older_api("kustomize.toolkit.fluxcd.io/v1beta2", "force: true", "HardDelete", true)]
#[case::common_metadata(FLUX, &format!("commonMetadata: {{{LABEL}}}"), "HardDelete", true)]
#[case::retain(FLUX, "force: true", "Retain", false)]
#[case::force_disabled(FLUX, "force: false", "HardDelete", false)]
#[case::not_flux("kustomize.config.k8s.io/v1beta1", "force: true", "HardDelete", false)]
#[tokio::test]
async fn a_deletion_policy_under_a_forcing_kustomization_is_a_warning(
    #[case] version: &str,
    #[case] spec: &str,
    #[case] policy: &str,
    #[case] warns: bool,
) {
    let schema = manifest("a", &format!("deletionPolicy: {policy}"), &avro(GOOD));
    let it = committed(&[("a.yaml", &schema), ("clusters/apps.yaml", &kustomization(version, spec))]);
    for command in ["check", VERBOSE] {
        let output = it.expect(command, 0, "1 resource").await;
        assert_eq!(output.contains(WARNING), warns, "{output}");
        assert_eq!(output.contains("Kustomization \"apps\" in clusters/apps.yaml enables force"), warns, "{output}");
    }
}

#[tokio::test]
async fn a_deletion_policy_beside_the_force_key_is_a_warning() {
    let config = format!(
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {{name: a, {LABEL}}}\nspec:\n  deletionPolicy: Reset\n  compatibility: FULL\n"
    );
    committed(&[("a.yaml", &config)]).expect("check", 0, WARNING).await;
}

#[rstest]
#[case::argo_cd(ARGO_CD, "", "Argo CD may delete and recreate this resource to update it; HardDelete can run in")]
#[case::own_mark(LABEL, "force: true", "is skipped after it")]
#[case::common_mark("", &format!("commonMetadata: {{{LABEL}}}"), "is skipped after it")]
#[case::no_mark("", "force: true", "Flux may delete and recreate this resource to update it; that runs HardDelete")]
#[tokio::test]
async fn the_warning_says_whether_the_operator_keeps_the_subject(
    #[case] metadata: &str,
    #[case] spec: &str,
    #[case] expected: &str,
) {
    let schema = format!(
        "apiVersion: schemaregistrar.dev/v1alpha1\nkind: Schema\nmetadata: {{name: a, {metadata}}}\nspec:\n  deletionPolicy: HardDelete\n  schema: '\"int\"'\n"
    );
    committed(&[("a.yaml", &schema), ("apps.yaml", &kustomization(FLUX, spec))]).expect("check", 0, expected).await;
}
