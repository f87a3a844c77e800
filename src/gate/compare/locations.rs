//! Finds the place in a file that a finding about a resource points to. No IO.

use std::rc::Rc;

use crate::api::Reason;
use crate::compat::model::profile::DEFAULT_PROFILE;
use crate::repository::formats::pinpoint::Location;
use crate::repository::resources::catalog::Catalog;
use crate::repository::resources::resource::Resource;

/// Locates a byte of a Schema's text. Without an offset, locates the field that holds the text.
pub fn location_in_text(catalog: &Catalog, resource: &Resource, offset: Option<usize>) -> Location {
    // The text may be in a ConfigMap.
    let (owner, pointer) = catalog.text_holder(resource);
    match offset {
        Some(offset) => owner.document.locate_within(&pointer, offset),
        None => owner.document.locate_field(&pointer),
    }
}

/// Locates the part of a resource that an error with this reason is about.
pub fn location_of_reason(catalog: &Catalog, resource: &Rc<Resource>, reason: Reason) -> Location {
    let reference_reasons = [Reason::ReferenceNotFound, Reason::ReferenceCycle, Reason::DependencyNotReady];
    if reference_reasons.contains(&reason) {
        return resource.document.locate_field("/spec/references");
    }
    location_in_text(catalog, resource, offset_of_parse_error(catalog, resource))
}

/// Returns None if the text is valid, or cannot be resolved.
fn offset_of_parse_error(catalog: &Catalog, resource: &Rc<Resource>) -> Option<usize> {
    let snapshot = catalog.snapshot(resource, resource.text_and_references()?).ok()?;
    let has_all_references = true;
    super::invalid::find_first_error(&snapshot, DEFAULT_PROFILE, has_all_references)?.offset
}
