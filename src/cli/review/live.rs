//! Runs the operator's reconcile as a dry run against a registry, and turns each status into a report entry.

use std::collections::{BTreeMap, HashMap};

use k8s_openapi::api::core::v1::ConfigMap;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, ObjectMeta};

use super::details::{Details, of_reason};
use super::preflight::Checked;
use crate::api::{
    DriftPolicy, Reason, Schema, SchemaRegistry, SchemaRegistrySpec, SchemaStatus, SubjectConfig, ViolationStatus,
    condition, find_condition,
};
use crate::cli::connect::{RegistryFlags, Remote};
use crate::cli::counterexample::Searches;
use crate::cli::error::CliError;
use crate::cli::input::catalog::{Catalog, Object};
use crate::cli::output::progress;
use crate::cli::report::model::{Action, Entry};
use crate::reconcile::common::naming::context_of;
use crate::reconcile::common::object::{ObjectKey, key_of};
use crate::reconcile::connection::registry_id::Address;
use crate::reconcile::dry_run::one_shot::{self, Manifests, Planned};
use crate::reconcile::schema::observed::Explained;
use crate::reconcile::settings::converge as settings;
use crate::registry::admin::Scope;
use crate::schema::Version;

/// Reasons that say nothing about the resource itself.
const INCONCLUSIVE: [Reason; 5] = [
    Reason::RegistryUnavailable,
    Reason::RegistryUnauthorized,
    Reason::RegistryError,
    Reason::AwaitingReadback,
    Reason::WaitingForConfig,
];

/// Returns the notes for the report.
pub async fn review(
    catalog: &Catalog,
    checked: &mut Checked,
    base: Option<&Catalog>,
    flags: &RegistryFlags,
) -> Result<Vec<String>, CliError> {
    let mut used: Vec<Address> = Vec::new();
    for address in checked.iter().filter_map(|it| catalog.registry(&it.0)).map(|it| Address::unprobed(&it.spec)) {
        if !used.iter().any(|known| known.is_same_tenant(&address)) {
            used.push(address);
        }
    }
    if used.len() > 1 {
        return Err(CliError::Usage(format!(
            "the resources use {} registries; select one with --registry-name or by path",
            used.len()
        )));
    }
    let remote = flags.connect().await?;
    let mut input = manifests(catalog, checked, &remote);
    if let Some(base) = base {
        take_statuses(&mut input, base, &remote).await?;
    }
    let has_status = input.schemas.iter().all(|it| it.status.is_some());
    let Planned { schemas, configs, compared } = plan(input, &remote, base.is_none()).await?;
    let mut schemas: HashMap<_, _> =
        schemas.into_iter().map(|it| (key_of(&it), it.status.unwrap_or_default())).collect();
    let mut configs: HashMap<_, _> =
        configs.into_iter().map(|it| (key_of(&it), it.status.unwrap_or_default())).collect();
    let (mut searches, mut notes) = (Searches::default(), Vec::new());
    for (resource, entry) in checked.iter_mut().filter(|it| it.1.action == Action::Valid) {
        let comparison = compared.get(&resource.key).filter(|_| resource.schema().is_some());
        let work = comparison.map(|it| &*it.0);
        let mut details = Details { catalog, resource, work, entry, searches: &mut searches };
        match &resource.object {
            Object::Schema(schema) => {
                report_schema(schemas.remove(&resource.key).unwrap_or_default(), &mut details);
                if let (Some((work, true)), None) = (comparison, &schema.spec.breaking_change) {
                    report_estimate(work, &mut details);
                }
            }
            Object::Config(_) => {
                let status = configs.remove(&resource.key).unwrap_or_default();
                report_ready(&status.conditions, &mut details);
                entry.summary = status.plan.unwrap_or_default();
            }
            Object::Registry(it) if used.iter().all(|used| used.is_same_tenant(&Address::unprobed(&it.spec))) => {
                report_global(&it.spec, entry, &remote).await?
            }
            _ => {}
        }
    }
    if base.is_none() && !has_status && !compared.is_empty() {
        notes.push("assumed that each Schema registered its subject's latest version; add --against-git to detect drift and unadopted subjects".into());
    }
    Ok(notes)
}

async fn plan(input: Manifests, remote: &Remote, assumes_ownership: bool) -> Result<Planned, CliError> {
    let bar = progress(input.schemas.len() + input.configs.len());
    one_shot::plan_with(input, remote.secrets.clone(), assumes_ownership, &|| bar.inc(1))
        .await
        .map_err(|it| CliError::Usage(it.to_string()))
}

/// The valid resources. Every registry resource keeps its behaviour, but gets the connection from the flags.
fn manifests(catalog: &Catalog, checked: &Checked, remote: &Remote) -> Manifests {
    let (mut all, mut registries) = (Manifests::default(), BTreeMap::new());
    let valid = checked.iter().filter(|it| it.1.action == Action::Valid).map(|it| &it.0);
    for resource in valid.chain(catalog.resources.iter().filter(|it| !it.document.is_ours())) {
        // Without annotations: a paused resource is checked for when it is resumed.
        let metadata = metadata(&resource.key);
        match &resource.object {
            Object::Schema(it) => all.schemas.push(Schema { metadata, ..*it.clone() }),
            Object::Config(it) => all.configs.push(SubjectConfig { metadata, ..*it.clone() }),
            Object::ConfigMap(it) => all.config_maps.push(ConfigMap { metadata, ..*it.clone() }),
            _ => {}
        }
        registries.extend(resource.registry().map(|key| (key, catalog.registry(resource))));
    }
    let flags = &remote.session.connection.resource.spec;
    for (key, declared) in registries {
        let SchemaRegistrySpec { global, context, role, verdict, implementation, mut headers, .. } =
            declared.map_or(flags, |it| &it.spec).clone();
        headers.retain(|it| {
            it.value.is_some() && !flags.headers.iter().any(|own| own.name.eq_ignore_ascii_case(&it.name))
        });
        headers.extend(flags.headers.clone());
        let spec = SchemaRegistrySpec { global, context, role, verdict, implementation, headers, ..flags.clone() };
        all.registries.push(SchemaRegistry { metadata: metadata(&key), spec, status: None });
    }
    all
}

fn metadata(key: &ObjectKey) -> ObjectMeta {
    ObjectMeta { namespace: Some(key.namespace.clone()), name: Some(key.name.clone()), ..ObjectMeta::default() }
}

/// Gives each Schema the `lastApplied` that its base revision has in the cluster.
async fn take_statuses(input: &mut Manifests, base: &Catalog, remote: &Remote) -> Result<(), CliError> {
    let mut before = manifests(base, &crate::cli::review::preflight::check(base), remote);
    before.configs.clear();
    // This policy finds the text among older versions too.
    before.schemas.iter_mut().for_each(|it| it.spec.drift_policy = DriftPolicy::Ignore);
    let mut statuses: HashMap<_, _> =
        plan(before, remote, true).await?.schemas.into_iter().map(|it| (key_of(&it), it.status)).collect();
    for schema in input.schemas.iter_mut().filter(|it| it.status.is_none()) {
        schema.status = statuses.remove(&key_of(schema)).flatten();
    }
    Ok(())
}

fn report_ready(conditions: &[Condition], details: &mut Details<'_>) {
    let ready = find_condition(conditions, condition::READY);
    let (reason, message) = ready
        .map_or((Reason::RegistryUnavailable.as_str(), "the registry could not be read"), |it| {
            (&it.reason, &it.message)
        });
    let is_any = |all: &[Reason]| all.iter().any(|it| it.as_str() == reason);
    if ready.is_some_and(|it| it.status == "True") {
        details.entry.action = Action::Unchanged;
    } else if is_any(&[Reason::Planned, Reason::SubjectMissing, Reason::AwaitingReplication]) {
        (details.entry.action, details.entry.summary) = (Action::Update, message.to_owned());
    } else {
        details.entry.reject(reason, message, of_reason(details.catalog, details.resource, reason));
        details.entry.action = if is_any(&INCONCLUSIVE) { Action::Unknown } else { Action::Rejected };
    }
}

fn report_schema(status: SchemaStatus, details: &mut Details<'_>) {
    let violations = status.compatibility.map(|it| it.violations).unwrap_or_default();
    if violations.is_empty() {
        report_ready(&status.conditions, details);
    } else {
        details.entry.summary =
            find_condition(&status.conditions, condition::COMPATIBLE).map(|it| it.message.clone()).unwrap_or_default();
        let explained = |it: ViolationStatus| Explained {
            rule: it.rule,
            path: it.path,
            version: it.version.and_then(Version::new),
            message: it.message,
            hint: it.hint,
        };
        details.add_violations(violations.into_iter().map(explained).collect());
    }
    if let Some(plan) = status.plan {
        (details.entry.action, details.entry.summary) =
            (if status.latest_version.is_none() { Action::Create } else { Action::Update }, plan);
    }
    // Advice on a version that is already registered is not about this change.
    if status.candidate.is_some() {
        details.add_changes();
        details.add_advice(status.advice);
    }
}

/// A change that the registry cannot check in advance must not pass if Confluent's rules reject it.
fn report_estimate(work: &crate::reconcile::schema::evaluate::Work, details: &mut Details<'_>) {
    let violations = work.evaluate().violations;
    if !violations.is_empty() {
        details.entry.summary = format!(
            "not {} compatible by the closest known rules; this registry cannot check the change in advance",
            work.level
        );
        details.add_violations(violations);
    }
}

async fn report_global(spec: &SchemaRegistrySpec, entry: &mut Entry, remote: &Remote) -> Result<(), CliError> {
    let mut desired = settings::declared(&spec.global);
    desired.retain(|name, _| settings::is_supported(&remote.session, name));
    let actual =
        settings::read(&remote.session, context_of(spec).map_or(Scope::Global, Scope::Context), &desired).await?;
    entry.changes =
        settings::changes(&desired, &actual).iter().map(|(name, value)| format!("~ {name}: {value}")).collect();
    if !entry.changes.is_empty() {
        (entry.action, entry.summary) = (Action::Update, "would apply spec.global".into());
    }
    Ok(())
}
