//! Warns of the details of a deployment that make a passing verdict misleading.

use std::rc::Rc;

use crate::api::Enforcement;
use crate::codes::Code;
use crate::gate::decide::assess::consumers::schema_read_by;
use crate::gate::decide::case::Case;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::rule::Rule;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::unit::Surroundings;
use crate::reconcile::interface::{ForceMark, block_not_allowed};
use crate::repository::paths;
use crate::repository::resources::flux;
use crate::repository::resources::resource::{Resource, Role};

pub const RULES: &[Rule] = &[
    Rule::One(substituted_text),
    Rule::One(large_manifest),
    Rule::One(powerless_consumer),
    Rule::One(forced_deletion),
    Rule::One(undeployed_schema),
];

fn undeployed_schema(case: &Case<'_>) -> Option<Diagnostic> {
    let manifest = case.facts.deployment.unlisted_manifest.as_ref()?;
    let (file, remedy) = if case.resource().source.role == Role::Manifest {
        (case.action() == Action::Create).then(|| ("this file".to_owned(), "add the file to resources"))?
    } else {
        let is_new = case.unit.files_before().is_some_and(|before| before.state_of_file(manifest).is_none());
        let remedy = "list it, or include a folder whose list generate --kustomization writes";
        (is_new || case.action() == Action::Update).then(|| (paths::display(manifest), remedy))?
    };
    let message = format!(
        "no kustomization lists {file} and no deployer applies it, so this Schema will not be registered; {remedy}"
    );
    Some(Diagnostic::warning(Code::NotDeployed, message, case.at("/metadata/name")))
}

fn substituted_text(case: &Case<'_>) -> Option<Diagnostic> {
    let is_changed = case.with_past().is_some() && case.own_action() != Action::Unchanged;
    let part = case.resource().source.damaged_by_flux.as_ref().filter(|_| is_changed)?;
    let message = format!(
        "Flux substitutes variables in this text, and will replace or reject {part:?}; to keep it, annotate the resource that has the text with kustomize.toolkit.fluxcd.io/substitute: disabled"
    );
    Some(Diagnostic::warning(Code::TextSubstituted, message, case.at("/spec/schema")))
}

/// Plain `kubectl apply` keeps a copy of the resource in an annotation, whose size Kubernetes limits.
fn large_manifest(case: &Case<'_>) -> Option<Diagnostic> {
    const MAX_ANNOTATION_BYTES: usize = 256 * 1024;
    let (placed, _) = case.with_past().filter(|_| case.own_action().writes())?;
    let Resource { document, source, .. } = &*placed.resource;
    let is_deployed =
        source.role == Role::Manifest || source.project.as_ref().is_some_and(|project| project.output.is_some());
    // Escapes cannot make a much shorter text that long.
    let is_large = document.text("/spec/schema").len() > MAX_ANNOTATION_BYTES / 2
        && document.value.to_string().len() > MAX_ANNOTATION_BYTES;
    let message = "this Schema has more than 256 KiB, so plain kubectl apply fails; use kubectl apply --server-side, or \
                   in Argo CD ServerSideApply=true";
    (is_deployed && is_large)
        .then(|| Diagnostic::warning(Code::NotDeployed, message, case.at("/spec/schema")).tentative_if(true))
}

/// `enforcement: Block` acts as Warn if the consumer may not block this subject's Schema.
fn powerless_consumer(case: &Case<'_>) -> Option<Diagnostic> {
    case.resource().consumer().filter(|consumer| consumer.spec.enforcement == Some(Enforcement::Block))?;
    let (catalog, schema) = schema_read_by(case.unit.head, case.facts)?;
    let effective = catalog.with_effective_enforcement(case.resource(), Some(schema), case.subject()?)?;
    (effective.enforcement != Enforcement::Block)
        .then(|| Diagnostic::from_warning(&block_not_allowed(), case.at("/spec/enforcement")))
}

/// A forced update by Flux or Argo CD could trigger a destructive deletion policy.
fn forced_deletion(case: &Case<'_>) -> Option<Diagnostic> {
    let Surroundings { flux_kustomizations, flux_kustomizations_in_base, .. } = &case.unit.surroundings;
    let message = risk_of_force(case.resource(), flux_kustomizations).filter(|_| case.unit.pipeline.is_none())?;
    let is_old = case.facts.in_base.as_ref().is_some_and(|old| {
        old.document.value == case.resource().document.value
            && risk_of_force(old, flux_kustomizations_in_base).is_some()
    });
    Some(Diagnostic::warning(Code::ForcedDeletion, message, case.at("/spec/deletionPolicy")).old_if(is_old))
}

/// With force, both tools delete a resource whose edit the API server rejects, so a typo is enough. Any of the
/// `kustomizations` is assumed to apply any resource.
fn risk_of_force(resource: &Resource, kustomizations: &[Rc<Resource>]) -> Option<String> {
    // Read the raw document, because a resource with such a typo cannot be decoded.
    let document = &resource.document;
    let policy @ ("SoftDelete" | "HardDelete" | "Reset") = document.text("/spec/deletionPolicy") else { return None };
    let (cause, tool, is_marked) = if let Some(mark) = ForceMark::find(&document.value["metadata"]) {
        ("its metadata".to_owned(), mark.tool(), true)
    } else {
        let forcing = kustomizations.iter().filter(|resource| flux::forces_all(&resource.document));
        let Resource { key, document, .. } =
            &**forcing.min_by_key(|resource| !flux::forces_without_a_mark(&resource.document))?;
        let cause = format!("Kustomization {:?} in {}", key.name, document.file_name());
        (cause, ForceMark::Flux.tool(), !flux::forces_without_a_mark(document))
    };
    // The operator keeps the subject of a marked Schema, but the object that the marking commit replaces has no mark.
    let effect = if is_marked && document.text("/kind") == "Schema" {
        format!("{policy} can run in the sync that first enables force, and is skipped after it")
    } else {
        format!("that runs {policy}")
    };
    Some(format!(
        "{cause} enables force, so {tool} may delete and recreate this resource to update it; {effect}; disable force, or first set deletionPolicy: Retain"
    ))
}
