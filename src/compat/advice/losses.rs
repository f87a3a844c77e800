//! Says which findings of a change are losses: a reader that the level covers gets wrong values, or none.
//!
//! Registries only check that bytes decode, so they accept these changes.

use super::code::Code;
use super::messages::ACKNOWLEDGE;
use super::model::{ANY_PATH, Advice, Change};
use super::{avro, json, protobuf};
use crate::api::Level;
use crate::compat::formats::Parsed;
use crate::compat::model::finding_id::FindingId;
use crate::compat::model::levels::directions;

/// A finding for which a change is rejected, unless it is acknowledged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The code of the advice that it comes from.
    pub code: Code,
    /// The name of the field, or the fingerprint of a key's text. An acknowledgement has to repeat it.
    pub path: String,
    /// The path in the registry's notation.
    pub position: String,
    /// What readers get instead of their values, in one line.
    pub message: String,
    /// The edit that avoids the loss, if there is one.
    pub remedy: Option<String>,
    fields: Vec<String>,
}

impl Loss {
    /// None if the finding is only a warning at this level.
    pub(crate) fn of(advice: &Advice, level: Level) -> Option<Loss> {
        let misread = advice.misread.as_ref()?;
        if !directions(level).iter().any(|direction| misread.readers.has(*direction)) {
            return None;
        }
        let effect = misread.effect.as_ref().map(|effect| format!(": {effect}")).unwrap_or_default();
        Some(Loss {
            code: advice.code,
            path: misread.path(),
            position: advice.path.clone(),
            message: format!("{}{effect}", advice.message),
            remedy: advice.remedy.as_deref().map(|remedy| only_the_edit(remedy).to_owned()),
            fields: misread.fields.clone(),
        })
    }

    /// Whether an acknowledgement passes it. One that names no field would also pass the next loss, so it does not.
    pub fn is_passed_by(&self, code: &str, path: Option<&str>) -> bool {
        self.code.as_str() == code && path.is_some_and(|path| path == self.path || path == ANY_PATH)
    }

    pub(crate) fn id(&self) -> FindingId {
        FindingId::of(&[&self.code, &self.path])
    }

    /// Whether this warning is about the same finding.
    pub(crate) fn is_from(&self, advice: &Advice) -> bool {
        advice.is_named_by(self.code.as_str(), Some(&self.path))
    }

    /// The fields of the acknowledgement that passes it, as YAML.
    pub(crate) fn acknowledgement(&self) -> String {
        let path = serde_json::Value::from(&*self.path);
        format!("code: {}, path: {path}, reason: intended", self.code)
    }

    /// The message, and then the remedy.
    pub(crate) fn line(&self) -> String {
        self.remedy.as_ref().map_or_else(|| self.message.clone(), |remedy| format!("{}; {remedy}", self.message))
    }

    /// Whether these losses have all of its fields. A field that was renamed since is known by its position.
    pub(crate) fn is_among<'a>(&self, known: impl Iterator<Item = &'a Loss> + Clone) -> bool {
        let mut alike = known.filter(|known| known.code == self.code);
        let has_old_name = matches!(self.code, Code::RenameWithoutAlias | Code::EnumDefaultHides);
        self.fields.iter().all(|field| alike.clone().any(|known| known.fields.contains(field)))
            || (!has_old_name
                && alike.any(|known| known.position == self.position && known.fields.len() == self.fields.len()))
    }
}

/// A rejection prints the acknowledgement itself.
fn only_the_edit(remedy: &str) -> &str {
    let edit = remedy.split_once(ACKNOWLEDGE).map_or(remedy, |(edit, _)| edit);
    edit.trim_end_matches(", or ").trim_end_matches("; otherwise ")
}

/// Adds the losses of a change from a version before the latest, apart from those that `latest` has already.
pub(crate) fn add_losses_since(change: &Change<'_>, latest: &Parsed, all: &mut Vec<Loss>) {
    let mut found = losses_of(change);
    found.retain(|loss| !loss.is_among(all.iter()));
    if found.is_empty() {
        return;
    }
    let registered = losses_of(&Change { new: latest, ..*change });
    found.retain(|loss| !loss.is_among(registered.iter().chain(&*all)));
    all.extend(found);
}

/// Runs only the rules that find losses.
pub(crate) fn losses_of(change: &Change<'_>) -> Vec<Loss> {
    let found = match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => avro::misreadings(change, new, old),
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::misreadings(change, new, old),
        (Parsed::Json(new), Parsed::Json(old)) => json::misreadings(change, new, old),
        _ => Vec::new(),
    };
    found.iter().filter_map(|advice| Loss::of(advice, change.level)).collect()
}
