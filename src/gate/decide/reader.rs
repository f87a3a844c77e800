//! Says who reads the findings about a resource.

use crate::findings::Reader;
use crate::gate::facts::unit::{Command, Facts};
use crate::repository::past::levels::config_resources;
use crate::repository::resources::resource::{Resource, Role};

pub fn of_resource(unit: &Facts<'_>, resource: &Resource) -> Reader {
    if resource.source.plain.is_none() {
        return if unit.command == Command::Apply { Reader::Pipeline } else { Reader::Resource };
    }
    // registrar.yaml gives a subject its SubjectConfig, unless a manifest does.
    let is_configured_in_project = resource.source.role != Role::Incidental
        && unit
            .placed(resource)
            .is_some_and(|placed| config_resources(placed).all(|config| config.is_derived_config()));
    Reader::PlainFile { uses_subject_config: !is_configured_in_project }
}
