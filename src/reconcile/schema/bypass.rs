//! Chooses how `spec.override` gets a change past the level.

use serde_json::Value;

use super::observed::Bypass;
use super::{Observed, Target};
use crate::reconcile::Result;
use crate::registry::Comparison;
use crate::registry::admin::{POLICY, Section, SettingsScope};
use crate::registry::products::Merging;
use crate::registry::settings::Settings;

const VALIDATE_FIELDS: &str = "validateFields";

impl Bypass {
    /// `force=true` skips every check, so it needs a read of the subject's settings that shows none but the level.
    fn under(settings: Option<&Settings>) -> Bypass {
        let Some(settings) = settings else { return Bypass::LowerLevel };
        if let Some(policy) = Comparison::of(settings).logical_policy {
            return Bypass::Impossible(policy);
        }
        let policy = settings.get(POLICY).and_then(Value::as_str).unwrap_or_default();
        let validates_fields = settings.get(VALIDATE_FIELDS).is_some_and(|value| *value == true);
        if ["", "STRICT", "LENIENT"].contains(&policy) && !validates_fields {
            Bypass::Force
        } else {
            Bypass::LowerLevel
        }
    }
}

pub async fn observe(observed: &Observed, target: &Target) -> Result<Bypass> {
    let quirks = target.session.quirks();
    if observed.known_level().is_none() {
        return Ok(Bypass::OwnCheckOnly);
    }
    if !quirks.may_force {
        return Ok(Bypass::LowerLevel);
    }
    let scope = SettingsScope::Subject(&target.subject);
    let mut settings = target.session.connection.inherited(Section::Config, scope).await?;
    if let Some(settings) = &mut settings {
        settings.extend(target.planned.clone());
        // No config shows the server's default, which matters only if the subject reserves fields.
        if !settings.contains_key(VALIDATE_FIELDS) {
            let mut assumed = target.planned.clone();
            assumed.insert(VALIDATE_FIELDS.to_owned(), true.into());
            let has_reserved = target.reserved_fields(observed, &assumed).await?.is_some();
            settings.insert(VALIDATE_FIELDS.to_owned(), has_reserved.into());
        }
    }
    Ok(match Bypass::under(settings.as_ref()) {
        Bypass::Force if quirks.merging != Merging::Always => Bypass::TryForce,
        bypass => bypass,
    })
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::{from_value, json};

    use super::*;

    #[rstest]
    #[case::only_a_level(json!({"compatibility": "FULL"}), Bypass::Force)]
    #[case::lenient(json!({"compatibilityPolicy": "LENIENT", "validateFields": false}), Bypass::Force)]
    #[case::unreadable(json!(null), Bypass::LowerLevel)]
    #[case::reserved_fields(json!({"validateFields": true}), Bypass::LowerLevel)]
    #[case::logical(json!({"compatibilityPolicy": "LOGICAL_V3"}), Bypass::Impossible("LOGICAL_V3"))]
    #[case::unknown_policy(json!({"compatibilityPolicy": "FUTURE"}), Bypass::LowerLevel)]
    fn change_is_forced_only_if_that_skips_nothing_but_the_level(#[case] settings: Value, #[case] expected: Bypass) {
        let settings: Option<Settings> = from_value(settings).unwrap();
        assert_eq!(Bypass::under(settings.as_ref()), expected);
    }
}
