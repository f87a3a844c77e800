//! Warns of a *possible* environment. No IO.
//!
//! It may or may not be deployed, such as a chart's values file that no deployer names.

use std::path::Path;

use super::unrendered::file_skipped;
use crate::gate::diagnostic::Diagnostic;
use crate::repository::resources::resource::Resource;

pub const ADVICE: &str = "list it under environments in registrar.yaml, or this file under exclude";

/// Warns of a SubjectConfig or a consumer that only a possible environment has.
pub fn unused_setting(name: &str, file: &Path, setting: &Resource) -> Diagnostic {
    let kind = &setting.kind;
    let resource = &setting.key.name;
    file_skipped(
        file,
        format!("environment {name:?} is not checked; {ADVICE}; its {kind} {resource:?} concerns a changed Schema"),
    )
}
