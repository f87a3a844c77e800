//! Says which findings of a change are losses: a reader that the level covers gets wrong values, or none.
//!
//! Registries only check that bytes decode, so they accept these changes.

use super::messages::advice;
use super::model::{ANY_PATH, Advice, Change, Found, MAX_MESSAGE, Misread, short_hash};
use super::{avro, json, protobuf, values};
use crate::api::Level;
use crate::codes::Code;
use crate::compat::consumer::Problem;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::formats::Parsed;
use crate::compat::model::direction::Direction;
use crate::compat::model::finding_id::FindingId;
use crate::findings::Line;
use crate::findings::Remedy;
use crate::findings::Sentence;
use crate::findings::Warning;

/// A finding for which a change is rejected, unless it is acknowledged.
#[derive(Clone, Debug)]
pub struct Loss {
    /// The code of the advice that it comes from.
    pub code: Code,
    /// The field's name and a hash of its new state, or a hash of the whole text. An acknowledgement repeats it.
    pub path: String,
    /// The path in the registry's notation.
    pub position: String,
    /// What readers get instead of their values, in one line.
    pub message: Sentence,
    /// The edit that avoids the loss, if there is one.
    pub remedy: Option<Remedy>,
    /// The path without the hash of a field's state.
    pub(crate) name: String,
    /// Whether a replay of earlier texts ignores it.
    pub(crate) is_only_for_new_changes: bool,
    fields: Vec<String>,
}

impl Loss {
    /// None if the finding is only a warning at this level.
    pub(crate) fn of(advice: &Advice, level: Level) -> Option<Loss> {
        let misread = advice.misread.as_ref().filter(|misread| misread.is_loss_at(level))?;
        let effect = misread.effect.as_ref().map(|effect| format!(": {effect}")).unwrap_or_default();
        Some(Loss {
            code: advice.code,
            path: misread.path(),
            position: advice.path.clone(),
            message: advice.message.clone() + effect,
            remedy: advice.remedy.clone().map(Remedy::without_acceptance),
            name: misread.name(),
            is_only_for_new_changes: misread.is_only_for_new_changes,
            fields: misread.fields.clone(),
        })
    }

    pub(crate) fn of_all(advice: &[Advice], level: Level) -> Vec<Loss> {
        advice.iter().filter_map(|advice| Loss::of(advice, level)).collect()
    }

    /// Whether an acknowledgement passes it. One that names no field would also pass the next loss, so it does not.
    pub fn is_passed_by(&self, code: Option<Code>, path: Option<&str>) -> bool {
        let Some(path) = path.filter(|_| Some(self.code) == code) else { return false };
        path == self.path || path == self.name || (path == ANY_PATH && self.code != Code::LossesUnknown)
    }

    /// Whether a path that passes it would also pass a later loss of the same field, and of no other.
    pub(crate) fn is_named_without_hash(&self, path: Option<&str>) -> bool {
        self.name != self.path && path == Some(&self.name)
    }

    pub(crate) fn fields(&self) -> &[String] {
        &self.fields
    }

    pub(crate) fn id(&self) -> FindingId {
        FindingId::of(&[&self.code, &self.name])
    }

    /// Whether this warning is about the same finding.
    pub(crate) fn is_from(&self, advice: &Advice) -> bool {
        advice.is_named_by(Some(self.code), Some(&self.path))
    }

    /// The acknowledgement that passes it.
    pub(crate) fn acknowledgement(&self) -> Line {
        Line { subject: None, code: self.code, path: Some(self.path.clone()) }
    }

    /// As status lists it among the advice.
    pub(crate) fn warning(&self) -> Warning {
        Warning::new(self.code, &self.message)
            .with_remedy(self.remedy.clone())
            .at(self.path.clone())
            .within(MAX_MESSAGE)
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

/// The loss for a search that a limit has ended. `content` identifies the new text.
pub(crate) fn losses_unknown(content: &str) -> Advice {
    let message = "a limit on size or work has ended the search for lost values, so this change may lose some";
    let misread = Misread::of(format!("text@{}", short_hash(content)), "", Breaks::BOTH).only_for_new_changes();
    advice(Code::LossesUnknown, "", message.to_owned(), "review the change for renamed, moved and retyped fields")
        .misreading(misread)
}

/// The loss of a change that the default rules reject, on a registry that accepts it.
pub(crate) fn unreadable_data(problem: &Problem, direction: Direction, old: &str) -> Advice {
    let (reader, writer) = if direction == Direction::Backward { ("this schema", old) } else { (old, "this schema") };
    let message = format!("the registry may accept this change, but {reader} {}", problem.describe(writer, false));
    let field = format!("$.{}", problem.field).trim_end_matches('.').to_owned();
    let misread = Misread::of(field, problem.state(direction), direction).only_for_new_changes();
    advice(Code::AcceptedThoughUnreadable, "", message, format!("keep that part as it is in {old}")).misreading(misread)
}

/// Adds the losses of a change from a version before the latest, apart from those that `latest` has already. Returns
/// whether a limit has ended the search.
pub(crate) fn add_losses_since(change: &Change<'_>, latest: &Parsed, all: &mut Vec<Loss>) -> bool {
    let Found { advice, is_cut } = misreadings(change);
    let mut found = Loss::of_all(&advice, change.level);
    found.retain(|loss| !loss.is_among(all.iter()));
    if !found.is_empty() {
        let registered = Loss::of_all(&misreadings(&Change { new: latest, ..*change }).advice, change.level);
        all.extend(found.into_iter().filter(|loss| !loss.is_among(registered.iter())));
    }
    is_cut
}

/// Runs only the rules that find losses.
pub(crate) fn misreadings(change: &Change<'_>) -> Found {
    let mut found = match (change.new, change.old) {
        (Parsed::Avro(new), Parsed::Avro(old)) => avro::misreadings(change, new, old),
        (Parsed::Protobuf(new), Parsed::Protobuf(old)) => protobuf::misreadings(change, new, old),
        (Parsed::Json(new), Parsed::Json(old)) => json::misreadings(change, new, old),
        _ => Found::default(),
    };
    found.add(values::of_change(change, &found.advice).found);
    found
}
