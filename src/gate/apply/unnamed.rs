//! Finds the new subjects that are only the path of a file, which no serializer looks for.

use std::collections::HashMap;
use std::rc::Rc;

use super::selection::Selection;
use crate::compat::diff::listed;
use crate::gate::report::{Action, Entry};
use crate::gate::verdict::preflight::CheckedResources;
use crate::reconcile::dry_run::one_shot::Planned;
use crate::reconcile::key_of;
use crate::repository::project::names_a_subject;
use crate::repository::resources::resource::Resource;

/// The names under which each Schema is referenced, by the name of its resource.
fn reference_names(selection: &Selection) -> HashMap<&String, Vec<&str>> {
    let mut names = HashMap::<_, Vec<_>>::new();
    let schemas = selection.written().filter_map(|resource| resource.schema());
    for reference in schemas.flat_map(|schema| &schema.spec.references) {
        if let Some(target) = &reference.schema_ref {
            names.entry(&target.name).or_default().push(&*reference.name);
        }
    }
    names
}

/// Takes the IDL records that are only inlined out of a plan, unless the registry has a subject for them already.
pub fn leave_out_inlined_records(checked: &mut CheckedResources, planned: &mut Planned) {
    checked.retain(|(resource, entry)| {
        let is_unneeded = resource.source.is_only_inlined && entry.action == Action::Create;
        if is_unneeded {
            planned.schemas.retain(|schema| key_of(schema) != resource.key);
        }
        !is_unneeded
    });
}

/// A reason to refuse each such subject that no rule or template names.
pub fn refusals(selection: &Selection, planned: &CheckedResources) -> Vec<String> {
    let referenced = reference_names(selection);
    let reason = |(resource, entry): &(Rc<Resource>, Entry)| {
        let (file, subject) = (&entry.file, entry.subject.as_deref()?);
        // Clients find a referenced schema through its referrer, so its subject only has to stay the same.
        let depends_on_paths =
            |names: &[&str]| resource.is_outside_project() && subject.contains('/') && !names.contains(&subject);
        match referenced.get(&resource.key.name) {
            None => Some(format!(
                "{file}: nothing names its subject, and serializers would not look for {subject:?}; rename the file to \
                 TOPIC-value, or give it a subject in registrar.yaml"
            )),
            Some(names) => depends_on_paths(names).then(|| {
                format!(
                    "{file}: its subject {subject:?} would depend on the path that you name; name the directory of \
                     the schemas, or run schema-registrar init"
                )
            }),
        }
    };
    let is_unnamed = |(resource, entry): &&(Rc<Resource>, Entry)| {
        resource.source.has_default_subject && entry.action == Action::Create && selection.writes(resource)
    };
    planned.iter().filter(is_unnamed).filter_map(reason).collect()
}

/// A note on those that a rule names. They may be meant, or be left over from `init`.
pub fn note(selection: &Selection, planned: &CheckedResources) -> Option<String> {
    let referenced = reference_names(selection);
    let quoted_subject = |(resource, entry): &(Rc<Resource>, Entry)| {
        let plain = resource.source.plain.as_ref()?;
        let path = plain.part.as_ref().unwrap_or(&plain.name);
        let is_new = entry.action == Action::Create && selection.writes(resource);
        let is_path = entry.subject.as_ref() == Some(path) && !names_a_subject(path);
        (is_new && is_path && !referenced.contains_key(&resource.key.name)).then(|| format!("{path:?}"))
    };
    let subjects: Vec<_> = planned.iter().filter_map(quoted_subject).collect();
    (!subjects.is_empty()).then(|| {
        format!(
            "serializers do not look for the subject {} by default; if producers write such a schema, give it the \
             subject TOPIC-value in registrar.yaml",
            listed(&subjects)
        )
    })
}
