//! The options of each deployer that `check` applies, or that cannot change our resources. No IO.

use serde_json::Value;

/// The JSON pointer of each object, and its known keys.
type KnownOptions = &'static [(&'static str, &'static str)];

pub const KUSTOMIZATION: KnownOptions = &[
    (
        "/spec",
        "buildMetadata commonMetadata components decryption deletionPolicy dependsOn force healthCheckExprs \
         healthChecks ignore ignoreMissingComponents images interval kubeConfig namePrefix nameSuffix patches \
         patchesJson6902 patchesStrategicMerge path postBuild prune retryInterval serviceAccountName sourceRef \
         suspend targetNamespace timeout validation wait",
    ),
    ("/spec/postBuild", "substitute substituteFrom substituteStrategy"),
];

pub const HELM_RELEASE: KnownOptions = &[
    (
        "/spec",
        "chart commonMetadata dependsOn driftDetection healthCheckExprs install interval kubeConfig maxHistory \
         persistentClient postRenderStrategy postRenderers releaseName rollback serviceAccountName storageNamespace \
         suspend targetNamespace test timeout uninstall upgrade values valuesFrom waitStrategy",
    ),
    (
        "/spec/chart/spec",
        "chart ignoreMissingValuesFiles interval reconcileStrategy sourceRef valuesFile valuesFiles verify version",
    ),
    ("/spec/valuesFrom", "kind literal name optional targetPath valuesKey"),
];

pub const APPLICATION: KnownOptions =
    &[("/spec", "destination ignoreDifferences info project revisionHistoryLimit source sources syncPolicy")];

pub const APPLICATION_SET: KnownOptions = &[(
    "/spec",
    "applyNestedSelectors generators goTemplate goTemplateOptions ignoreApplicationDifferences preservedFields \
     strategy syncPolicy template templatePatch",
)];

pub const APPLICATION_SOURCE: KnownOptions = &[
    ("", "directory helm kustomize name path ref repoURL tagPrefix targetRevision"),
    ("/directory", "exclude include recurse"),
    (
        "/helm",
        "apiVersions fileParameters ignoreMissingValueFiles kubeVersion namespace parameters passCredentials \
         releaseName skipCrds skipSchemaValidation skipTests valueFiles values valuesObject version",
    ),
    (
        "/kustomize",
        "apiVersions commonAnnotations commonAnnotationsEnvsubst commonLabels components forceCommonAnnotations \
         forceCommonLabels ignoreMissingComponents images kubeVersion labelIncludeTemplates labelWithoutSelector \
         namePrefix nameSuffix namespace patches replicas version",
    ),
];

/// Names each other option that an object sets, as in `spec.postBuild.other`.
pub fn unknown_options(object: &Value, known: KnownOptions) -> Vec<String> {
    let mut unknown = Vec::new();
    for (pointer, keys) in known {
        let Some(part) = object.pointer(pointer) else { continue };
        let parts = part.as_array().map_or(std::slice::from_ref(part), Vec::as_slice);
        for (key, value) in parts.iter().filter_map(Value::as_object).flatten() {
            if is_set(value) && !keys.split(' ').any(|known| known == key) {
                unknown.push(format!("{pointer}/{key}")[1..].replace('/', "."));
            }
        }
    }
    unknown
}

/// Whether a value differs from Go's zero value, which the controllers take for an absent one.
pub fn is_set(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(members) => members.values().any(is_set),
        Value::Bool(true) | Value::Number(_) => true,
    }
}
