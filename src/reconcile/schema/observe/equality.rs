//! Decides whether a stored version is the spec: its resolved schema, its references and its declared contract.
//! Reads only, and never asks the registry's lookup.

use super::spelling;
use crate::api::{Adoption, DriftPolicy};
use crate::reconcile::Result;
use crate::reconcile::history::references::{self, borrowed};
use crate::reconcile::schema::contract::{self, ContractEntry, Difference};
use crate::reconcile::schema::{Applied, Observed, Target, form_in, references_of, with_references};
use crate::registry::Stored;
use crate::registry::contract::Contract;
use crate::registry::products::Contracts;
use crate::registry::settings::Settings;
use crate::schema::{CanonicalForm, Version};

/// The context of one read of a subject: the observation so far, and the corrected last applied version.
pub struct Baseline<'a> {
    pub observed: &'a Observed,
    pub target: &'a Target,
    /// Like `observed.last_applied`, but includes writes that status does not record yet.
    pub applied: Option<Applied>,
}

impl Baseline<'_> {
    /// Whether the spec differs from the last applied schema.
    pub fn is_pending(&self) -> bool {
        self.applied.as_ref().map(|applied| &applied.fingerprint) != self.observed.spec.fingerprint.as_ref().ok()
    }
}

/// How a stored version compares with the spec.
#[derive(Clone, Debug, Default)]
pub struct Equality {
    /// Whether format, resolved text and references are equal.
    pub has_schema: bool,
    pub contract: ContractMatch,
}

/// How the data contract of a stored version compares with the declared one.
#[derive(Clone, Debug, Default)]
pub struct ContractMatch {
    /// The differences that require a new version or a review.
    pub difference: Difference,
    /// Whether the registry is known to drop the missing entries, so that registering again would not add them.
    pub is_dropped: bool,
    /// The stored entries that the spec does not declare. The next version keeps them.
    pub undeclared: Vec<ContractEntry>,
}

impl Equality {
    /// Whether the version equals the spec, apart from entries that the registry cannot store.
    pub fn holds(&self) -> bool {
        self.has_schema && self.contract.holds()
    }
}

impl ContractMatch {
    /// Whether the contracts are equal, apart from entries that the registry cannot store.
    pub fn holds(&self) -> bool {
        self.difference.is_empty() || self.is_dropped
    }

    /// Whether the only difference is that declared rules are missing.
    pub fn lacks_only_rules(&self) -> bool {
        let Difference { missing, changed, extra } = &self.difference;
        !missing.is_empty() && missing.iter().all(ContractEntry::is_rule) && changed.is_empty() && extra.is_empty()
    }
}

/// Compares a stored version with the spec.
pub async fn compare(baseline: &Baseline<'_>, stored: &Stored) -> Result<Equality> {
    let target = baseline.target;
    let has_schema = match form_in(target, stored).await {
        Some(form) => {
            // `spelling` is the spec as the registry rewrites it, if that is known.
            target.spelling.get() == Some(&form)
                || spelling::lacks_only_dropped_attributes(target, &form)
                || is_same_schema(target, &target.form, &form, stored).await?
        }
        None => false,
    };
    let contract = if has_schema { compare_contract(baseline, stored.version).await? } else { Default::default() };
    Ok(Equality { has_schema, contract })
}

/// Whether `ours` is the schema that `stored` holds. `theirs` is the form of `stored`.
pub async fn is_same_schema(
    target: &Target,
    ours: &CanonicalForm,
    theirs: &CanonicalForm,
    stored: &Stored,
) -> Result<bool> {
    // Fetch the references only if resolving imported type names could make the two equal.
    if !ours.may_equal_when_linked(theirs) {
        return Ok(ours == theirs);
    }
    let ours = linked(target, ours.clone(), stored).await?;
    let theirs = linked(target, theirs.clone(), stored).await?;
    Ok(ours == theirs)
}

/// Whether to trust a match from the registry's lookup, which may ignore the format or the references.
pub fn is_lookup_reliable(target: &Target, stored: &Stored) -> bool {
    let registered = with_references((*target.form).clone(), &target.subject, &references_of(stored));
    stored.schema_type == target.candidate.schema_type
        && (target.references.is_empty() || registered.references() == target.form.references())
}

/// A form with its imported names resolved among the references of `stored`. Unreadable references resolve nothing.
pub async fn linked(target: &Target, form: CanonicalForm, stored: &Stored) -> Result<CanonicalForm> {
    if !form.has_imported_names() {
        return Ok(form);
    }
    let referenced = references::resolve(&stored.subject, &stored.references, &target.session.connection, None).await?;
    let referenced = referenced.unwrap_or_default();
    let unlinked = form.clone();
    Ok(target.session.blocking(move || form.linked_with(&borrowed(&referenced))).await.unwrap_or(unlinked))
}

/// Compares a version's contract with the declared one. Makes no request if the Schema declares none.
///
/// An undeclared entry is a difference if an edit removed it, or another client added it after the applied version.
pub async fn compare_contract(baseline: &Baseline<'_>, version: Version) -> Result<ContractMatch> {
    let target = baseline.target;
    let declared = &target.contract;
    let connection = &target.session.connection;
    if declared.is_empty() || connection.contracts() == Contracts::None {
        let difference = Difference::of(declared, &Contract::new(), &Settings::new());
        return Ok(ContractMatch { difference, is_dropped: true, undeclared: Vec::new() });
    }

    let stored = target.stored_contract(version).await?;
    let settings = connection.effective_settings(&target.subject).await?;
    let is_owner_without_status = baseline.applied.is_none() && target.is_assumed_owner;
    let is_new = baseline.applied.is_none() && !is_owner_without_status;
    let undeclared = contract::undeclared(declared, &stored, &settings);
    let kept = match &baseline.applied {
        Some(applied) if !undeclared.is_empty() => inherited(baseline, applied, undeclared).await?,
        // Without a status, the file may just have been edited to remove these entries.
        None if is_owner_without_status && baseline.observed.spec.drift_policy != DriftPolicy::Ignore => Vec::new(),
        _ => undeclared,
    };

    let mut difference = Difference::of(declared, &stored, &settings);
    difference.extra.retain(|entry| !kept.contains(entry));
    ignore_accepted_extras(&mut difference, baseline, version, &settings).await?;

    let is_dropped = !difference.is_empty() && difference.is_unavoidable(connection.contracts());
    let mut found = ContractMatch { difference, is_dropped, undeclared: kept };
    // Only a write would show whether the registry drops rules, and adopting must not write.
    let must_not_write = is_owner_without_status || (is_new && baseline.observed.spec.adoption != Adoption::Update);
    if must_not_write && !is_dropped && found.lacks_only_rules() && !stored.contains_key("ruleSet") {
        let rule_type = found.difference.missing.iter().find_map(ContractEntry::rule_type).unwrap_or_default();
        found.is_dropped = !connection.is_known_to_store_rules(rule_type).await?;
    }
    Ok(found)
}

/// Drops the extra entries of `version` that are no reason for a new version. After an edit, it drops none.
async fn ignore_accepted_extras(
    difference: &mut Difference,
    baseline: &Baseline<'_>,
    version: Version,
    settings: &Settings,
) -> Result<()> {
    let Some(applied) = &baseline.applied else {
        difference.ignore_outdated_settings(settings);
        return Ok(());
    };
    if baseline.is_pending() || difference.extra.is_empty() {
        return Ok(());
    }
    // The spec is unchanged, so the entries of the last applied version were accepted with it.
    if applied.version == version {
        difference.extra.clear();
    } else {
        difference.ignore_extras_of(&baseline.target.stored_contract(applied.version).await?);
    }
    Ok(())
}

/// Keeps the `undeclared` entries that were already in the subject and that this resource never declared.
async fn inherited(
    baseline: &Baseline<'_>,
    applied: &Applied,
    undeclared: Vec<ContractEntry>,
) -> Result<Vec<ContractEntry>> {
    // Without `status.declaredEntries`, any of these entries may be one that the pending edit removes on purpose.
    let record = baseline.observed.contract.recorded.as_deref();
    let can_detect_removals =
        record.is_some() || !baseline.is_pending() || removes_nothing(baseline.target, applied).await?;
    if !can_detect_removals {
        return Ok(Vec::new());
    }
    let applied_contract = baseline.target.stored_contract(applied.version).await?;
    Ok(contract::inherited(undeclared, &applied_contract, record.unwrap_or_default()))
}

/// Whether the applied spec had the same contract as the current one, or none.
async fn removes_nothing(target: &Target, applied: &Applied) -> Result<bool> {
    let Some(stored) = target.version(applied.version).await? else { return Ok(false) };
    let Some(form) = form_in(target, &stored).await else { return Ok(false) };
    let was_applied_with =
        |contract| form.clone().with_contract(contract).has_fingerprint(applied.fingerprint.as_str());
    Ok(was_applied_with(target.contract.clone()) || was_applied_with(Contract::new()))
}
