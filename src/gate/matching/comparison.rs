//! Compares a local schema with registered versions, by their canonical forms or else by the registry's lookup.

use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use super::local::{LocalSchema, with_inlined_types};
use super::outcome::{Likeness, Mismatch};
use crate::api::{Reason, ReferenceStatus, SchemaReference, SchemaType};
use crate::compat::diff::{Changes, Content};
use crate::reconcile::interface::{
    ContractMatch, Difference, NamedReference, Unresolved, contract, pinned_version, record_name, references,
    references_of,
};
use crate::reconcile::{Connection, RegistryFailure, Result};
use crate::registry::contract::Contract;
use crate::registry::products::Contracts;
use crate::registry::settings::Settings;
use crate::registry::{Candidate, Lookup, RegistryError, Stored, Submission};
use crate::repository::resources::parsed;
use crate::schema::order::has_same_order;
use crate::schema::{CanonicalForm, Subject};

pub enum Match {
    Found(Likeness),
    Different(Mismatch),
}

/// The subject, the text and the references of a request to the registry's lookup.
type LookupKey = (Subject, Arc<str>, Vec<(String, String, i64)>);

/// The comparisons of one pass over a subject's versions.
pub struct VersionMatcher<'a> {
    connection: &'a Connection,
    local: &'a LocalSchema,
    /// The versions that the registry's lookup has returned.
    looked_up: HashMap<LookupKey, Option<Stored>>,
    /// An answer to the registry's lookup that decides nothing.
    unknown_answer: Option<RegistryFailure>,
}

impl<'a> VersionMatcher<'a> {
    pub fn new(connection: &'a Connection, local: &'a LocalSchema) -> VersionMatcher<'a> {
        VersionMatcher { connection, local, looked_up: HashMap::new(), unknown_answer: None }
    }

    /// Fails if a version that was found to differ may still be the same schema to the registry.
    pub fn confirm_mismatches(self) -> Result<()> {
        self.unknown_answer.map_or(Ok(()), Err)
    }

    pub async fn compare(&mut self, stored: &Stored) -> Result<Match> {
        let likeness = match self.compare_types(stored).await? {
            Match::Found(likeness) => likeness,
            different => return Ok(different),
        };
        let contract = self.compare_contract(stored).await?;
        if !contract.holds() {
            let Changes { added, removed, changed } = contract.difference.changes();
            let changes = Changes { added: removed, removed: added, changed };
            return Ok(Match::Different(Mismatch::Contract { changes, lacks_only_rules: contract.lacks_only_rules() }));
        }
        Ok(Match::Found(if contract.is_dropped { likeness.max(Likeness::SameToRegistry) } else { likeness }))
    }

    /// Compares the text and its shared types.
    async fn compare_types(&mut self, stored: &Stored) -> Result<Match> {
        let Some(ours) = &self.local.inlined else { return self.compare_with_references(stored).await };
        if stored.references.is_empty() {
            return self.compare_text(ours, stored).await;
        }
        let result = self.compare_with_references(stored).await?;
        if matches!(result, Match::Different(_))
            && let Some(theirs) = self.inline_references(stored).await?
            && let found @ Match::Found(_) = self.compare_text(ours, &theirs).await?
        {
            return Ok(found);
        }
        Ok(result)
    }

    /// None if a reference cannot be read. Another version may still match.
    async fn inline_references(&self, stored: &Stored) -> Result<Option<Stored>> {
        match references::resolve(&stored.subject, &stored.references, self.connection, None).await {
            Ok(Ok(referenced)) => Ok(with_inlined_types(stored, &referenced)),
            Err(failure) if failure.is_transient() => Err(failure),
            Ok(Err(_)) | Err(_) => Ok(None),
        }
    }

    async fn compare_with_references(&mut self, stored: &Stored) -> Result<Match> {
        let local = self.local;
        let mut likeness = match self.compare_text(&local.own, stored).await? {
            Match::Found(likeness) if !local.shared_types.is_empty() || !local.external_references.is_empty() => {
                likeness
            }
            result => return Ok(result),
        };

        let referenced = match references::resolve(&stored.subject, &stored.references, self.connection, None).await? {
            Ok(referenced) => referenced,
            Err(Unresolved::Unreadable { why }) => {
                return Err(RegistryFailure::permanent(
                    Reason::RegistryError,
                    format!("a shared type cannot be compared, because {why}"),
                ));
            }
            Err(_) => return Ok(Match::Different(Mismatch::Unresolved)),
        };
        let other_type = |name: &str| Match::Different(Mismatch::SharedType { name: name.to_owned() });
        let mut external = local.external_references.iter();
        if let Some(reference) = external.find(|reference| !has_reference(&local.subject, &referenced, reference)) {
            return Ok(other_type(&reference.name));
        }
        for shared in &local.shared_types {
            let Some(registered) = counterpart(shared, &referenced) else { return Ok(other_type(&shared.name)) };
            match self.compare_text(&shared.stored, registered).await? {
                Match::Found(of_shared_type) => likeness = likeness.max(of_shared_type),
                Match::Different(_) => return Ok(other_type(&shared.name)),
            }
        }
        Ok(Match::Found(likeness))
    }

    /// Compares two texts, without the content of their references.
    pub async fn compare_text(&mut self, ours: &Stored, theirs: &Stored) -> Result<Match> {
        let unrelated = Match::Different(Mismatch::Text(Changes::default()));
        let (Some(our_form), Some(their_form)) = (self.form(ours), self.form(theirs)) else { return Ok(unrelated) };
        if our_form == their_form {
            return Ok(Match::Found(Likeness::Equal));
        }
        if ours.schema_type != theirs.schema_type {
            return Ok(unrelated);
        }

        let has_same_order = has_same_order(ours.schema_type, &ours.text, &theirs.text);
        // The lookup returns one version. Others with its text, such as a reverted one, are the same schema too.
        if has_same_order
            && let Some(found) = self.look_up(ours, theirs).await?
            && self.form(&found).is_some_and(|form| form == their_form)
        {
            return Ok(Match::Found(Likeness::SameToRegistry));
        }
        if self.local.ignores_java_properties
            && (*our_form).clone().without_java_properties() == (*their_form).clone().without_java_properties()
        {
            return Ok(Match::Found(Likeness::SameButForJava));
        }
        let contents = Content::of(&their_form).zip(Content::of(&our_form));
        let changes = contents.map(|(theirs, ours)| theirs.changes_to(&ours)).unwrap_or_default();
        let is_only_reordered = !has_same_order && changes.added.is_empty() && changes.removed.is_empty();
        Ok(Match::Different(if is_only_reordered { Mismatch::Order } else { Mismatch::Text(changes) }))
    }

    /// Imported names are resolved among the local shared types, which a matching version must have too.
    fn form(&self, stored: &Stored) -> Option<Rc<CanonicalForm>> {
        match &self.local.shared_types[..] {
            [] => parsed::canonical_form(stored.schema_type, &stored.text),
            shared_types => parsed::linked_form(stored, shared_types),
        }
    }

    /// Asks the registry which version has our text, in the subject and with the references of `theirs`.
    async fn look_up(&mut self, ours: &Stored, theirs: &Stored) -> Result<Option<Stored>> {
        let Ok(subject) = Subject::parse(&theirs.subject) else { return Ok(None) };
        let references = references_of(theirs);
        let versions = references.iter().cloned().map(|to| (to.name, to.subject, to.version)).collect();
        let key = (subject.clone(), ours.text.clone(), versions);
        if let Some(found) = self.looked_up.get(&key) {
            return Ok(found.clone());
        }

        let candidate = Candidate { schema_type: ours.schema_type, text: ours.text.clone(), normalize: None };
        let mut found = self.send_lookup(&subject, &candidate, &references, None).await?;
        // Before Confluent 8, the lookup misses a version whose metadata it is not given.
        let mut metadata = contract::accepted(&self.local.contract, self.connection.contracts());
        metadata.remove("ruleSet");
        if found.is_none() && !metadata.is_empty() && ours.text == self.local.own.text {
            found = self.send_lookup(&subject, &candidate, &references, Some(&metadata)).await?;
        }
        self.looked_up.insert(key, found.clone());
        Ok(found)
    }

    async fn send_lookup(
        &mut self,
        subject: &Subject,
        candidate: &Candidate,
        references: &[ReferenceStatus],
        contract: Option<&Contract>,
    ) -> Result<Option<Stored>> {
        // A lookup with one setting can miss a version that was stored with the other.
        for normalize in [false, true] {
            match self.connection.lookup(subject, Submission { candidate, references, contract }, normalize).await {
                Ok(Lookup::Found(version)) => return self.connection.version(subject, version).await,
                Ok(Lookup::Absent) => {}
                Ok(Lookup::Invalid(_)) | Err(RegistryError::CandidateFailed { .. }) => break,
                // A gateway may let a reader send only GET requests.
                Err(error) if error.is_missing_route() || !error.is_transient() => break,
                // Another version may still match.
                Err(error) if error.is_unknown_answer() => {
                    self.unknown_answer = Some(self.connection.describe(&error));
                    break;
                }
                Err(error) => return Err(self.connection.describe(&error)),
            }
        }
        Ok(None)
    }

    /// Makes no request if the schema declares no contract.
    async fn compare_contract(&self, stored: &Stored) -> Result<ContractMatch> {
        let LocalSchema { subject, contract: declared, allows_extra_entries, .. } = self.local;
        let contracts = self.connection.contracts();
        let mut registered = Contract::new();
        if !declared.is_empty() && contracts != Contracts::None {
            registered = self.connection.contract(subject, stored.version).await?;
        }

        let mut difference = Difference::of(declared, &registered, &Settings::new());
        if !difference.is_empty() {
            // The subject's settings may explain the difference, but the account need not be able to read them.
            let settings = match self.connection.settings_if_exposed(subject).await {
                Err(failure) if !failure.is_transient() => Settings::new(),
                result => result?,
            };
            difference = Difference::of(declared, &registered, &settings);
            difference.ignore_outdated_settings(&settings);
        }
        if *allows_extra_entries {
            difference.extra.clear();
        }
        // Unlike the operator, never assume that a registry which may store rules has dropped them: a producer with
        // the id of an earlier version would skip a new rule, such as one that encrypts a field.
        let is_dropped = !difference.is_empty() && difference.is_unavoidable(contracts);
        Ok(ContractMatch { difference, is_dropped, undeclared: Vec::new() })
    }
}

/// The registered version that stands for a shared type. An Avro reference may have any name.
fn counterpart<'a>(shared: &NamedReference, referenced: &'a [NamedReference]) -> Option<&'a Stored> {
    let type_name = |named: &NamedReference| record_name(SchemaType::Avro, &named.stored.text);
    let by_type_name = || {
        let name = type_name(shared).filter(|_| shared.stored.schema_type == SchemaType::Avro)?;
        referenced.iter().find(|named| type_name(named).as_ref() == Some(&name))
    };
    referenced.iter().find(|named| named.name == shared.name).or_else(by_type_name).map(|named| &named.stored)
}

/// Whether a version of `subject` references the declared subject, and its pinned version if there is one.
fn has_reference(subject: &Subject, referenced: &[NamedReference], declared: &SchemaReference) -> bool {
    referenced.iter().any(|NamedReference { name, stored }| {
        *name == declared.name
            && declared.subject.as_ref().is_none_or(|to| subject.qualify(to) == stored.subject)
            && pinned_version(declared).is_none_or(|number| number == stored.version.number())
    })
}
