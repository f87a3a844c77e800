//! Whether `spec.override` applies to what was observed.

use super::{Bypass, Observed, OverrideDenial};
use crate::api::{Level, Override, OverrideStatus};
use crate::reconcile::RegistryFailure;
use crate::reconcile::consumer::impact::AffectedConsumer;
use crate::reconcile::schema::Answer;
use crate::schema::Fingerprint;

impl Observed {
    /// The fingerprints that an override of the pending change must name: the spec's and the latest version's.
    pub(crate) fn override_pair(&self) -> Option<(&str, &str)> {
        let latest = self.latest()?;
        let replaced = match &self.last_applied {
            Some(applied) if applied.version == latest.version && applied.id == latest.id => &applied.fingerprint,
            _ => latest.stored.as_ref()?,
        };
        Some((self.spec.fingerprint.as_ref().ok()?.as_str(), replaced.as_str()))
    }

    /// The subject's logical policy, under which no override passes the level.
    pub(crate) fn logical_policy(&self) -> Option<&'static str> {
        match (self.settings.bypass, &self.answer) {
            (Bypass::Impossible(policy), _) => Some(policy),
            (_, Some(Answer::Incompatible { refusal, .. })) => refusal.logical_policy(),
            _ => None,
        }
    }

    /// Whether an override of this change is sent without a write of the level.
    pub(crate) fn is_override_direct(&self) -> bool {
        matches!(self.settings.bypass, Bypass::Force | Bypass::TryForce | Bypass::OwnCheckOnly)
    }

    /// Whether an override of this change is known to need no write of the level.
    pub(crate) fn is_force_certain(&self) -> bool {
        matches!(self.settings.bypass, Bypass::Force | Bypass::OwnCheckOnly)
    }

    /// The record that must be in status before an override writes.
    pub(crate) fn override_journal(&self) -> Option<OverrideStatus> {
        let request = self.settings.requested_override.clone()?;
        if self.is_override_direct() {
            return Some(OverrideStatus { request, ..OverrideStatus::default() });
        }
        Some(OverrideStatus {
            request,
            version: None,
            restore_level: Some(self.known_level()?),
            inherited: Some(self.reading()?.level.is_inherited()),
            ..OverrideStatus::default()
        })
    }

    /// Whether status has the record from `override_journal`, ignoring its list of consumers.
    pub(crate) fn has_override_journal(&self) -> bool {
        let without_consumers =
            |record: OverrideStatus| OverrideStatus { consumers: Vec::new(), consumer_count: None, ..record };
        self.override_journal() == self.settings.override_record.clone().map(without_consumers)
    }

    /// Whether an override names the spec, by the current algorithm or the former one.
    pub(crate) fn is_override_of_spec(&self, request: &Override) -> bool {
        let is_named = |fingerprint: &Fingerprint| fingerprint.as_str() == request.fingerprint;
        self.spec.fingerprint.as_ref().is_ok_and(is_named) || self.provenance.former.spec.as_ref().is_some_and(is_named)
    }

    /// Why `spec.override` may not be used. A level that it does not lower needs no declaration to return to.
    pub(crate) fn override_denial(&self) -> Option<&RegistryFailure> {
        match self.settings.override_denied.as_ref()? {
            OverrideDenial::UndeclaredLevel(_)
                if self.known_level() == Some(Level::None) || self.is_force_certain() =>
            {
                None
            }
            OverrideDenial::UndeclaredLevel(failure) | OverrideDenial::Always(failure) => Some(failure),
        }
    }

    /// Whether `spec.override` applies to the pending change.
    pub(crate) fn is_overridden(&self) -> bool {
        self.override_names_change() && self.consumer_beyond_override().is_none()
    }

    /// A blocking consumer that `spec.override` did not bypass when it was last used.
    pub(crate) fn consumer_beyond_override(&self) -> Option<&AffectedConsumer> {
        let record = self.settings.override_record.as_ref()?;
        let was_used = record.version.is_some() && Some(&record.request) == self.settings.requested_override.as_ref();
        if !was_used || !self.override_names_change() {
            return None;
        }
        self.consumers.blocking().find(|affected| !record.consumers.contains(&affected.consumer.key.qualified()))
    }

    /// Whether `spec.override` names the pending change. It may identify the latest version by the fingerprint of the
    /// spec that registered it, or by that of the stored text, which is the only one that the `plan` command knows.
    fn override_names_change(&self) -> bool {
        let Some(request) = &self.settings.requested_override else { return false };
        let Some((_, replaced)) = self.override_pair() else { return false };
        if !self.is_override_of_spec(request) {
            return false;
        }

        let former = &self.provenance.former;
        let stored = self.latest().and_then(|latest| latest.stored.as_ref());
        let is_named = |fingerprint: &Fingerprint| fingerprint.has_same_hash(&request.replaces_fingerprint);
        is_named(&Fingerprint::from_status(replaced))
            || stored.is_some_and(is_named)
            || former.latest.as_ref().is_some_and(is_named)
            || former.kept.as_ref().is_some_and(|(current, old)| current.as_str() == replaced && is_named(old))
    }
}
