//! Recognises the metadata that lets a GitOps tool delete and recreate an object in order to update it.

use serde_json::Value;

const FLUX_KEY: &str = "kustomize.toolkit.fluxcd.io/force";
const ARGO_CD_KEY: &str = "argocd.argoproj.io/sync-options";
const ARGO_CD_OPTION: &str = "Force=true";

/// Displays as the setting that a user has to remove.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum ForceMark {
    /// Flux recreates the object when the API server finds an edit invalid.
    Flux,
    /// So does Argo CD, and together with `Replace=true` it recreates the object at every sync. It takes `Force=true`
    /// only from the object, and ignores it in an Application (`applyObject` in its `sync_context.go`, 3.5.1).
    ArgoCd,
}

impl ForceMark {
    /// Reads an object's `metadata`.
    pub(crate) fn find(metadata: &Value) -> Option<ForceMark> {
        let text = |section: &str, key: &str| metadata[section][key].as_str().unwrap_or_default();
        if ["labels", "annotations"].into_iter().any(|section| text(section, FLUX_KEY).eq_ignore_ascii_case("enabled"))
        {
            return Some(ForceMark::Flux);
        }
        let mut options = text("annotations", ARGO_CD_KEY).split(',');
        options.any(|option| option.trim() == ARGO_CD_OPTION).then_some(ForceMark::ArgoCd)
    }

    pub(crate) fn tool(self) -> &'static str {
        match self {
            ForceMark::Flux => "Flux",
            ForceMark::ArgoCd => "Argo CD",
        }
    }
}

impl std::fmt::Display for ForceMark {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            ForceMark::Flux => formatter.write_str(FLUX_KEY),
            ForceMark::ArgoCd => write!(formatter, "the sync option {ARGO_CD_OPTION}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[rstest::rstest]
    #[case::flux_label("labels", FLUX_KEY, "enabled", Some(ForceMark::Flux))]
    #[case::flux_annotation_in_any_case("annotations", FLUX_KEY, "Enabled", Some(ForceMark::Flux))]
    #[case::flux_disabled("labels", FLUX_KEY, "disabled", None)]
    #[case::argo_cd_force("annotations", ARGO_CD_KEY, "Force=true", Some(ForceMark::ArgoCd))]
    #[case::argo_cd_list("annotations", ARGO_CD_KEY, "Replace=true, Force=true", Some(ForceMark::ArgoCd))]
    #[case::argo_cd_replace_updates_in_place("annotations", ARGO_CD_KEY, "Replace=true", None)]
    #[case::argo_cd_disabled("annotations", ARGO_CD_KEY, "Force=false,Replace=true", None)]
    fn mark_is_read_as_its_tool_reads_it(
        #[case] section: &str,
        #[case] key: &str,
        #[case] value: &str,
        #[case] expected: Option<ForceMark>,
    ) {
        assert_eq!(ForceMark::find(&json!({section: {key: value}})), expected);
    }
}
