//! Evaluates Schemas against earlier manifests, with the operator's evaluation.

use std::rc::Rc;

use super::baseline::{Baseline, Labelled, is_new_version};
use super::details::{Details, in_text, of_reason};
use super::preflight::Checked;
use crate::api::{Level, Reason, RecordRole, Schema, SchemaType, SubjectConfigSpec};
use crate::cli::counterexample::Searches;
use crate::cli::input::catalog::{Catalog, Resource, Snapshot};
use crate::cli::output::progress;
use crate::cli::report::model::{Action, Entry};
use crate::compat::advice::names_a_key;
use crate::compat::formats::Unreadable;
use crate::compat::model::profile::{CONFLUENT_8_3, Policy, Profile};
use crate::compat::verdicts::Answer;
use crate::reconcile::common::input_error::InputError;
use crate::reconcile::history::History;
use crate::reconcile::schema::evaluate::Work;
use crate::reconcile::schema::observed::Evaluation;
use crate::reconcile::schema::overrides::FOREIGN_LEVEL;
use crate::reconcile::schema::report::advice::acknowledges;
use crate::registry::Stored;
use crate::schema::{CanonicalForm, Reading, comment_hides_definitions, is_plainly_another_type};

/// What the registry is assumed to do.
pub struct Defaults {
    pub level: Level,
    pub profile: &'static Profile,
}

/// Returns the notes for the report.
pub fn review(
    catalog: &Catalog,
    checked: &mut Checked,
    baseline: Option<&Baseline>,
    defaults: &Defaults,
) -> Vec<String> {
    let (mut searches, bar) = (Searches::default(), progress(checked.len()));
    for (resource, entry) in bar.wrap_iter(checked.iter_mut()).filter(|it| it.1.action == Action::Valid) {
        let Some(schema) = resource.schema() else { continue };
        match catalog.snapshot(resource, schema) {
            Ok(snapshot) => {
                Case { catalog, schema, snapshot, defaults, base: baseline }.review(baseline, entry, &mut searches)
            }
            Err(error) => entry.reject(error.reason(), &error, of_reason(catalog, resource, error.reason().as_str())),
        }
    }
    let note = match baseline {
        None => "compatibility was not checked; add --registry, --against or --against-git",
        Some(base) if base.latest.resources.is_empty() => {
            "the base has no resources at these paths, so every Schema counts as new"
        }
        Some(_) if checked.iter().any(|it| it.1.action == Action::Rejected && !it.1.summary.is_empty()) => {
            "the base's versions are assumed to be registered; if the operator rejected one, check with --registry"
        }
        Some(_) => return Vec::new(),
    };
    vec![note.to_owned()]
}

/// Whether a Schema with a transitive level differs from the base.
pub fn needs_history(catalog: &Catalog, base: &Baseline, defaults: &Defaults) -> bool {
    let needs = |resource: &Rc<Resource>| {
        let case = Case {
            catalog,
            schema: resource.schema()?,
            base: Some(base),
            snapshot: catalog.snapshot(resource, resource.schema()?).ok()?,
            defaults,
        };
        Some(
            case.levels().iter().any(|it| it.is_transitive())
                && case.versions(base).last().is_none_or(|it| is_new_version(&it.1, &case.snapshot)),
        )
    };
    catalog.resources.iter().any(|it| needs(it) == Some(true))
}

struct Case<'a> {
    catalog: &'a Catalog,
    schema: &'a Schema,
    snapshot: Snapshot,
    base: Option<&'a Baseline>,
    defaults: &'a Defaults,
}

impl Case<'_> {
    fn versions<'a>(&self, base: &'a Baseline) -> &'a [Labelled] {
        base.versions(self.catalog, &self.snapshot.resource, &self.snapshot.stored.subject)
    }

    /// The SubjectConfigs of its registry, or else those that may be of it.
    fn configs(&self) -> Vec<&SubjectConfigSpec> {
        let sharing = |answer| -> Vec<_> {
            let all = self.catalog.of_subject("SubjectConfig", &self.snapshot.stored.subject);
            all.filter(|it| self.catalog.share_registry(&self.snapshot.resource, it) == answer)
                .filter_map(|it| Some(&it.config()?.spec))
                .collect()
        };
        let is_only_schema = self.catalog.of_subject("Schema", &self.snapshot.stored.subject).count() == 1;
        [sharing(Some(true)), if is_only_schema { sharing(None) } else { Vec::new() }].concat()
    }

    /// A change must pass all of them.
    fn levels(&self) -> Vec<Level> {
        let mut declared: Vec<_> =
            self.configs().iter().filter_map(|it| it.compatibility).chain(self.schema.spec.compatibility).collect();
        if declared.is_empty() {
            declared.extend(self.retained_level());
        }
        let global = || self.catalog.registry(&self.snapshot.resource)?.spec.global.as_ref()?.compatibility;
        if declared.is_empty() { vec![global().unwrap_or(self.defaults.level)] } else { declared }
    }

    /// Removing a declaration leaves its level in the registry.
    fn retained_level(&self) -> Option<Level> {
        let (base, subject) = (&self.base?.latest, &self.snapshot.stored.subject);
        let old = |kind| base.of_subject(kind, subject).find(|it| it.registry() == self.snapshot.resource.registry());
        match old("SubjectConfig").and_then(|it| it.config()) {
            Some(it) => it
                .spec
                .compatibility
                .filter(|_| it.spec.deletion_policy != Some(crate::api::ConfigDeletionPolicy::Reset)),
            None => old("Schema")?.schema()?.spec.compatibility,
        }
    }

    fn invalid(&self, is_complete: bool) -> Option<String> {
        let Stored { schema_type, text, .. } = &self.snapshot.stored;
        if *schema_type == SchemaType::Protobuf && comment_hides_definitions(text) {
            return Some(InputError::FoldedComment.to_string());
        }
        let profile = if self.defaults.profile.judges(*schema_type) { self.defaults.profile } else { &CONFLUENT_8_3 };
        let why = match self.snapshot.parse(Reading::New, profile).err()? {
            Unreadable::Undefined(why) if is_complete => format!("{why}; define it, or add the schema that does"),
            Unreadable::Invalid(why) if is_complete => why,
            _ => CanonicalForm::read(*schema_type, text).err()?.to_string(),
        };
        Some(is_plainly_another_type(*schema_type, text).map_or(why, |it| it.to_string()))
    }

    fn review(&self, baseline: Option<&Baseline>, entry: &mut Entry, searches: &mut Searches) {
        let (catalog, resource) = (self.catalog, &*self.snapshot.resource);
        let versions = baseline.map_or(&[][..], |it| self.versions(it));
        if versions.last().is_some_and(|it| !is_new_version(&it.1, &self.snapshot)) {
            entry.action = Action::Unchanged;
            return;
        }
        let external = catalog.external_reference(&self.snapshot);
        if let Some(why) = self.invalid(external.is_none()) {
            return entry.reject(
                Reason::InvalidSchema,
                why,
                of_reason(catalog, resource, Reason::InvalidSchema.as_str()),
            );
        }
        let (work, evaluation) = self.evaluate(versions);
        let (level, is_compared) = (work.level, !versions.is_empty() && work.level != Level::None);
        let mut details = Details { catalog, resource, work: Some(&work), entry, searches };
        details.add_changes();
        let mut undecided = |why: String| {
            details.entry.reject(
                "NotChecked",
                format!("{why}; check it with --registry"),
                in_text(catalog, resource, None),
            );
            (Action::Unknown, format!("not checked at {level}"))
        };
        let (action, summary) = match (evaluation.answer, external) {
            _ if baseline.is_none() => (Action::Valid, String::new()),
            _ if versions.is_empty() => (Action::Create, "new".to_owned()),
            _ if !is_compared => (Action::Update, "changed; the level is NONE".to_owned()),
            (_, Some(name)) => undecided(format!("only the registry has the text of reference {name:?}")),
            (Answer::Compatible, _) => (Action::Update, format!("{level} compatible")),
            (Answer::Incompatible, _) => match self.is_overridden(versions) {
                Some(true)
                    if super::preflight::overrides_foreign_level(catalog, resource, &self.snapshot.stored.subject) =>
                {
                    return details.entry.reject(
                        Reason::AccessDenied,
                        FOREIGN_LEVEL,
                        resource.document.locate("/spec/override"),
                    );
                }
                Some(true) => (Action::Update, format!("not {level} compatible, but permitted by spec.override")),
                Some(false) => {
                    (Action::Rejected, format!("not {level} compatible{}", self.offer(versions).unwrap_or_default()))
                }
                None => undecided("the fingerprints in spec.override depend on referenced version numbers".to_owned()),
            },
            _ => undecided(format!("the rules of {} give no verdict for this change", work.profile.name)),
        };
        (details.entry.action, details.entry.summary) = (action, summary);
        if action == Action::Rejected {
            details.add_violations(evaluation.violations);
        }
        let advice = evaluation.advice.iter().map(crate::reconcile::common::messages::advice_status);
        details.add_advice(
            advice.filter(|it| !self.schema.spec.acknowledge.iter().any(|known| acknowledges(known, it))).collect(),
        );
    }

    /// Stops at the first level that the change does not pass.
    fn evaluate(&self, versions: &[Labelled]) -> (Work, Evaluation) {
        let (Snapshot { stored, references, .. }, configs) = (self.snapshot.clone(), self.configs());
        let policy = configs.iter().find_map(|it| Policy::named(it.compatibility_policy.as_ref()?)).unwrap_or_default();
        let group =
            |of: &Stored| configs.iter().find_map(|it| of.properties.get(it.compatibility_group.as_ref()?)).cloned();
        let compared = versions.iter().filter(|it| group(&stored).is_none() || group(&it.1.stored) == group(&stored));
        let history = History::from_versions(
            policy,
            compared.cloned().map(|(label, it)| (format!("the version in {label}"), it.stored, it.references)),
        );
        let is_key = names_a_key(&stored.subject)
            || self.schema.spec.subject_naming.as_ref().is_some_and(|it| it.role == RecordRole::Key);
        let mut levels = self.levels();
        levels.retain(|it| *it != Level::None);
        let (Stored { schema_type, text, .. }, profile) = (stored, self.defaults.profile);
        let mut work =
            Work { schema_type, text, references, reading: Reading::New, history, level: Level::None, profile, is_key };
        loop {
            work.level = levels.pop().unwrap_or(Level::None);
            let evaluation = work.evaluate();
            if levels.is_empty() || evaluation.answer != Answer::Compatible {
                return (work, evaluation);
            }
        }
    }

    /// None if that cannot be decided without the registry.
    fn is_overridden(&self, versions: &[Labelled]) -> Option<bool> {
        let Some(request) = &self.schema.spec.breaking_change else { return Some(false) };
        Some(
            form(&self.snapshot)?.has_fingerprint(&request.fingerprint)
                && form(&versions.last()?.1)?.has_fingerprint(&request.replaces_fingerprint),
        )
    }

    fn offer(&self, versions: &[Labelled]) -> Option<String> {
        let (new, old) = (
            form(&self.snapshot).filter(|_| !self.snapshot.resource.document.is_plain())?.fingerprint(),
            form(&versions.last()?.1)?.fingerprint(),
        );
        let (new, old) = (new.as_str(), old.as_str());
        Some(format!(
            "; to register it anyway, add to spec: override: {{fingerprint: {new:?}, replacesFingerprint: {old:?}, reason: \"WHY THIS IS SAFE\"}}"
        ))
    }
}

/// None with references, whose version numbers are part of a fingerprint.
fn form(of: &Snapshot) -> Option<CanonicalForm> {
    let contract = crate::reconcile::schema::contract::declared(&of.resource.schema()?.spec);
    let form = CanonicalForm::read(of.stored.schema_type, &of.stored.text).ok()?.with_contract(contract);
    of.references.is_empty().then_some(form)
}
