//! A deletion policy gets a warning if the resource asks Flux or Argo CD for forced updates.

use super::{assert_rows, file, results, row};

const WARNING: &str = "a.yaml:5:3: warning[ForcedDeletion]";

#[test]
#[rustfmt::skip]
fn deletion_policy_beside_the_force_key_is_a_warning() {
    let config = |name, metadata: &str, expected| {
        let text = format!("apiVersion: schemaregistrar.dev/v1alpha1\nkind: SubjectConfig\nmetadata: {{name: a, {metadata}}}\nspec:\n  deletionPolicy: Reset\n  compatibility: FULL\n");
        row(name, &[], &[file("a.yaml", &text)], expected).with(|facts| facts.base = None)
    };
    let rows = [
        config("label", "labels: {kustomize.toolkit.fluxcd.io/force: enabled}", "a Valid warning[ForcedDeletion]").saying(WARNING),
        config("annotation in any case", "annotations: {kustomize.toolkit.fluxcd.io/force: Enabled}", "a Valid warning[ForcedDeletion]").saying(WARNING),
        config("disabled", "annotations: {kustomize.toolkit.fluxcd.io/force: disabled}", ""),
        config("Argo CD", "annotations: {argocd.argoproj.io/sync-options: 'Force=true,Replace=true'}", "a Valid warning[ForcedDeletion]").saying(WARNING),
        config("Argo CD, Force alone", "annotations: {argocd.argoproj.io/sync-options: Force=true}", "a Valid warning[ForcedDeletion]").saying(WARNING),
        config("Argo CD, Replace alone", "annotations: {argocd.argoproj.io/sync-options: Replace=true}", ""),
    ];
    assert_rows(&rows, results);
}
