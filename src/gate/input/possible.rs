//! Says what a *possible* environment leaves unchecked. No IO.
//!
//! It may or may not be deployed, such as a chart's values file that no deployer names.

use std::path::Path;

use crate::gate::facts::unchecked::{POSSIBLE_ENVIRONMENT_ADVICE, UncheckedPart};
use crate::repository::resources::resource::Resource;

/// For a SubjectConfig or a consumer that only a possible environment has.
pub fn unused_setting(name: &str, file: &Path, setting: &Resource) -> UncheckedPart {
    let kind = &setting.kind;
    let resource = &setting.key.name;
    UncheckedPart::file(
        file,
        format!(
            "environment {name:?} is not checked; {POSSIBLE_ENVIRONMENT_ADVICE}; its {kind} {resource:?} concerns a changed Schema"
        ),
    )
}
