//! Derives the JSON names of fields, and decides whether two names mean the same field.

use crate::compat::model::units::changed_unit;
use crate::schema::protobuf::Field;

/// Normalizes a name so that `order_id`, `orderId` and `ORDER_ID` are equal.
pub(crate) fn normalize_name(name: &str) -> String {
    name.replace('_', "").to_lowercase()
}

/// Returns a field's explicit or default JSON name.
pub(crate) fn json_name(field: &Field) -> String {
    field.json_name().map_or_else(|| default_json_name(&field.name), str::to_owned)
}

/// Derives the default JSON name as protoc does: `user_id` becomes `userId`.
fn default_json_name(name: &str) -> String {
    let mut json = String::with_capacity(name.len());
    let mut starts_word = false;
    for character in name.chars() {
        match character {
            '_' => starts_word = true,
            _ if starts_word => {
                json.push(character.to_ascii_uppercase());
                starts_word = false;
            }
            _ => json.push(character),
        }
    }
    json
}

/// Whether two names differ only in style or by one typo. In a short name, a suffix, a unit or a digit, one character
/// changes the meaning.
pub(crate) fn is_similar_name(new: &str, old: &str) -> bool {
    if changed_unit(old, new).is_some() {
        return false;
    }
    let (new, old) = (normalize_name(new), normalize_name(old));
    let can_be_typo = |name: &str| (6..=64).contains(&name.len()) && !name.contains(|one: char| one.is_ascii_digit());
    let same_ending = new.chars().last() == old.chars().last();
    new == old || can_be_typo(&new) && can_be_typo(&old) && same_ending && strsim::osa_distance(&new, &old) == 1
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_json_names_match_protoc() {
        for (name, json) in [("id", "id"), ("user_id", "userId"), ("_a_1b", "A1b"), ("aB_c", "aBC"), ("a__b", "aB")] {
            assert_eq!(default_json_name(name), json);
        }
    }
}
