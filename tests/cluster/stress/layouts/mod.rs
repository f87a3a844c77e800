//! In a generated repository whose deployment is known, `check` never passes a break in silence. If it understands the
//! layout, it passes a harmless or unrelated change without a warning.
//!
//! PROPERTY_SEED selects other repositories.

mod mechanisms;
mod repository;

use fastrand::Rng;
use rstest::rstest;

use self::mechanisms::Mechanism::{self, *};
use self::repository::{Edit, Repository};
use crate::fixture::shell::bash;

const CHECK: &str = "schema-registrar check --render --against-git HEAD --fail-on FileSkipped";

/// The strictest cluster is deployed with `mechanism`, and up to two more in random ways.
#[rstest]
#[tokio::test]
async fn no_break_passes_in_silence(
    #[values(
        Overlay,
        OverlayUnderAPreview,
        Component,
        SiblingConfig,
        SiblingRegistry,
        SiblingConsumer,
        PlainFolder,
        ValuesInChart,
        Dependency,
        FluxPatch,
        FluxComponent,
        FluxVariable,
        FluxPlainDirectory,
        FluxPatchedByParent,
        HelmRelease,
        HelmReleaseValuesFrom,
        ArgoParameter,
        ArgoValuesFile,
        ArgoDirectory,
        AppOfApps,
        ApplicationSet,
        Helmfile,
        Script,
        PublishedChart,
        HiddenChart,
        Jsonnet,
        SetOfAList,
        SetOfDirectories,
        SetOfFiles,
        SetOfClusters,
        SetWithUnknownLevel
    )]
    mechanism: Mechanism,
) {
    let seed = std::env::var("PROPERTY_SEED").map_or(0, |seed| seed.parse::<u64>().expect("a number"));
    let mut rng = Rng::with_seed(seed.wrapping_mul(100).wrapping_add(mechanism as u64));
    let repository = Repository::generate(mechanism, &mut rng);
    if rng.bool() {
        bash(&repository.workspace, "schema-registrar init", &[]).await.ok();
    }
    repository.workspace.commit();
    let check = async |what: &str| {
        let ran = bash(&repository.workspace, CHECK, &[]).await;
        repository.workspace.git("checkout --quiet .");
        let context = format!("PROPERTY_SEED={seed}, {what} in {:?}:\n{}", repository.clusters, ran.stdout);
        (ran, context)
    };

    let edit = repository.clusters[0].rejected_edit(&mut rng);
    repository.edit_texts(edit, if rng.bool() { &repository.clusters } else { &repository.clusters[..1] });
    let (broken, context) = check(&format!("{edit:?}")).await;
    assert!(broken.code == 1 || broken.stdout.contains("error[NotChecked]"), "{context}");
    if repository.is_understood() {
        let is_set = matches!(mechanism, SetOfAList | SetOfDirectories | SetOfFiles | SetOfClusters);
        let is_warned_of = !is_set && broken.stdout.contains("has a problem there");
        assert!(broken.stdout.contains(" rejected") || is_warned_of, "{context}");
        repository.edit_texts(Edit::AddOptional, &repository.clusters);
        let (harmless, context) = check("a harmless edit").await;
        assert!(harmless.code == 0 && harmless.stdout.contains("; 0 warnings."), "{context}");
        assert!(harmless.stdout.contains("compared."), "{context}");
    }
    repository.edit_unrelated_files();
    let (unrelated, context) = check("an unrelated edit").await;
    assert!(unrelated.code == 0 && unrelated.stdout.contains("; 0 warnings."), "{context}");
}
