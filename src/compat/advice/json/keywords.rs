//! `Code::IgnoredKeyword`: one function per keyword that the registry ignores.

use super::adviser::{Adviser, BESIDE_REFERENCE, Pair};
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::json::access::key;
use crate::compat::decoding::json::access::list;
use crate::compat::decoding::json::drafts;
use crate::compat::decoding::json::schemas::Side;
use crate::compat::decoding::json::types::{describe_types, families_in, family, type_of};
use crate::compat::decoding::json::vocabulary::constrains;
use crate::compat::model::direction::Direction;
use crate::schema::json::{Dialect, Object, Subschema, Value};

impl<'v> Adviser<'_, 'v> {
    pub(super) fn keywords(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        self.format(pair, new, old);
        self.conditions(pair, new, old);
        self.schema_keyword(pair, new, old, "propertyNames");
        self.contains(pair, new, old);
        self.access(pair, new, old);
        self.type_asked(pair, new, old);
        self.type_of_bytes(pair, new, old);
        self.items_beside_nothing(pair, new, old);
    }

    /// Reports keywords that both schemas have, but that apply under only one of their drafts.
    pub(super) fn drafts(&mut self, pair: &Pair<'v>) {
        let (is, was) = (pair.new.dialect(), pair.old.dialect());
        let (Some(new), Some(old)) = (pair.new.value.as_object(), pair.old.value.as_object()) else { return };
        if is == was {
            return;
        }
        // Siblings of `$ref` are ignored before 2019-09.
        let heeds = |part: Subschema<'v>, object: &Object<'v>, keyword: &str, value: &Value<'v>| {
            drafts::counts(part.dialect(), keyword, value) && (part.dialect() == Dialect::Later || !object.has("$ref"))
        };
        for (keyword, value) in new.iter().filter(|(keyword, _)| constrains(keyword)) {
            let Some(before) = old.get(keyword) else { continue };
            let breaks = match (heeds(pair.new, new, keyword, value), heeds(pair.old, old, keyword, before)) {
                (true, false) => Breaks::ADDED,
                (false, true) => Breaks::REMOVED,
                _ => continue,
            };
            // Reported even if the registry rejects this path, because its message does not show the cause.
            let breaks = self.failing(pair, breaks);
            let Some(direction) = self.promised(breaks) else { continue };
            let what = match value {
                _ if new.has("$ref") => BESIDE_REFERENCE.to_owned(),
                Value::String(format) if keyword == "format" => format!("format {format}"),
                _ => keyword.to_owned(),
            };
            self.of_draft(pair, keyword, direction, &what);
        }
    }

    /// Reports an array with `additionalItems: false` that became a tuple, or the reverse. The keyword applies only to
    /// tuples, but the registry always treats it as closing the array.
    fn items_beside_nothing(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let is_closed = |object: &'v Object<'v>| matches!(object.get("additionalItems"), Some(Value::Bool(false)));
        let (is_listed, was_listed) = (!list(new, "items").is_empty(), !list(old, "items").is_empty());
        let breaks = Breaks {
            backward: is_listed && !was_listed && is_closed(old),
            forward: was_listed && !is_listed && is_closed(new),
        };
        if breaks == Breaks::NOBODY {
            return;
        }
        let (subject, version) = (self.named(pair), &self.version);
        let what = match is_listed {
            true => format!("{subject} is a tuple, but not in {version}"),
            false => format!("{subject} is no longer a tuple, as it was in {version}"),
        };
        self.ignored(pair, "items", "additionalItems without a list of items", breaks, &what);
    }

    fn format(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let text = |object: &'v Object<'v>| object.get("format").and_then(Value::as_str);
        let (is, was) = (text(new), text(old));
        let (breaks, what) = match (is, was) {
            (Some(is), Some(was)) if is != was => (Breaks::BOTH, format!("has format {is}, but had {was}")),
            (Some(is), None) => (Breaks::ADDED, format!("has format {is}, but had none")),
            (None, Some(was)) => (Breaks::REMOVED, format!("has no format, but had {was}")),
            _ => return,
        };
        let what = format!("{} {what} in {}", self.named(pair), self.version);
        self.ignored(pair, "format", "format", breaks, &what);
    }

    /// Reports changes to `if`, `then` and `else`. The registry notices when they are added, but not when they change.
    fn conditions(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let knows = |dialect| dialect >= Dialect::Seven;
        if !knows(pair.new.dialect()) || !knows(pair.old.dialect()) || !new.has("if") || !old.has("if") {
            return;
        }
        for keyword in ["if", "then", "else"] {
            let same = match (new.get(keyword), old.get(keyword)) {
                (Some(after), Some(before)) => self.same_children(pair, after, before),
                (None, None) => true,
                _ => false,
            };
            if !same {
                let subject = self.named(pair);
                let what = format!("\"{keyword}\" of {subject} changed since {}", self.version);
                self.ignored(pair, keyword, "if, then and else", Breaks::BOTH, &what);
                return;
            }
        }
    }

    /// Reports a change to a keyword whose subschema the registry does not compare.
    fn schema_keyword(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>, keyword: &str) {
        let (breaks, what) = match (new.get(keyword), old.get(keyword)) {
            (Some(after), Some(before)) if !self.same_children(pair, after, before) => {
                (self.narrowing(pair, after, before, new.has("maxContains") || old.has("maxContains")), "changed since")
            }
            (Some(_), None) => (Breaks::ADDED, "was added since"),
            (None, Some(_)) => (Breaks::REMOVED, "was removed since"),
            _ => return,
        };
        let what = format!("{keyword} of {} {what} {}", self.named(pair), self.version);
        self.ignored(pair, keyword, keyword, breaks, &what);
    }

    /// Returns the directions that a keyword's changed subschema breaks. `has_most` means that `maxContains` is set, so
    /// that widening the subschema can reject data too.
    fn narrowing(&mut self, pair: &Pair<'v>, new: &'v Value<'v>, old: &'v Value<'v>, has_most: bool) -> Breaks {
        if has_most {
            return Breaks::BOTH;
        }
        let new = (Side::New, self.schemas.written(Side::New).child(pair.new, new));
        let old = (Side::Old, self.schemas.written(Side::Old).child(pair.old, old));
        Breaks { backward: self.may_accept_more(old, new), forward: self.may_accept_more(new, old) }
    }

    /// Reports a changed `contains`, except where the registry notices it: newer releases see it being added or
    /// removed.
    fn contains(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let counts = self.change.profile.json.is_some_and(|rules| rules.compares_unevaluated);
        let is_seen = counts && pair.new.dialect() == Dialect::Later && new.has("contains") != old.has("contains");
        if !is_seen && pair.new.dialect() > Dialect::Four {
            self.schema_keyword(pair, new, old, "contains");
        }
    }

    /// Reports changes to readOnly and writeOnly.
    fn access(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        for keyword in ["readOnly", "writeOnly"] {
            let is = |object: &'v Object<'v>| matches!(object.get(keyword), Some(Value::Bool(true)));
            if is(new) && !is(old) && self.change.promises(Direction::Backward) {
                let message = format!(
                    "{} became {keyword} since {}; the registry and validators ignore {keyword}, but applications \
                     that apply it may reject data",
                    self.named(pair),
                    self.version
                );
                let remedy = format!("agree on {keyword} with the producers and consumers");
                self.add_advice(
                    crate::compat::advice::json::Code::IgnoredKeyword,
                    self.path(pair.place, keyword),
                    message,
                    remedy,
                );
            }
        }
    }

    /// Reports an added `type` that the registry misses. It treats `{"maxLength": 3}` as a string schema, although that
    /// accepts all other types too.
    fn type_asked(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let (is_part, was_part) = ((Side::New, pair.new), (Side::Old, pair.old));
        let is_asked = self.is_like_what_is_untyped(is_part, old);
        let was_asked = self.is_like_what_is_untyped(was_part, new);
        if !is_asked && !was_asked {
            return;
        }
        let (is, was) = (self.schemas.allowed_types(is_part, 0), self.schemas.allowed_types(was_part, 0));
        let breaks = match (is_asked && was & !is != 0, was_asked && is & !was != 0) {
            (true, _) => Breaks::ADDED,
            (_, true) => Breaks::REMOVED,
            _ => return,
        };
        let (subject, version) = (self.named(pair), &self.version);
        let what = match breaks {
            Breaks::ADDED => {
                format!("{subject} must be {}, but could be {} in {version}", describe_types(is), describe_types(was))
            }
            _ => format!("{subject} may be {}, but had to be {} in {version}", describe_types(is), describe_types(was)),
        };
        self.ignored(pair, "type", "the type keyword when other keywords imply that type", breaks, &what);
    }

    /// Whether `one` is about a type for which `other` has keywords, such as `maxLength`, but no matching `type`.
    fn is_like_what_is_untyped(&mut self, one: (Side, Subschema<'v>), other: &Object<'_>) -> bool {
        let asked = other.get("type").map(families_in).unwrap_or_default();
        let of_keywords = other.iter().filter_map(|(keyword, _)| type_of(keyword));
        let untyped: Vec<_> = of_keywords.filter(|family| !asked.contains(family)).collect();
        !untyped.is_empty() && self.families_of(one, 0).iter().any(|family| untyped.contains(family))
    }

    /// Reports changes that the registry ignores because both sides have `connect.type: bytes`.
    fn type_of_bytes(&mut self, pair: &Pair<'v>, new: &'v Object<'v>, old: &'v Object<'v>) {
        let is_bytes = |object: &'v Object<'v>| object.get("connect.type").and_then(Value::as_str) == Some("bytes");
        let types = (new.get("type").and_then(Value::as_str), old.get("type").and_then(Value::as_str));
        if let (Some(is), Some(was)) = types
            && is_bytes(new)
            && is_bytes(old)
            && family(is) != family(was)
        {
            let what = format!("{} changed from {was} to {is} since {}", self.named(pair), self.version);
            self.ignored(pair, "type", "types where connect.type is bytes", Breaks::BOTH, &what);
        }
    }

    /// Reports changed keywords beside a `$ref`. Drafts before 2019-09 ignore them.
    pub(super) fn siblings(&mut self, pair: &Pair<'v>) {
        let (Some(new), Some(old)) = (pair.new.value.as_object(), pair.old.value.as_object()) else { return };
        if pair.new.dialect() == Dialect::Later || !new.has("$ref") || self.schemas.new.behind(pair.new).is_none() {
            return;
        }
        let is_new = |keyword: &str, value: &Value<'_>| {
            let before = old.get(keyword).filter(|_| old.has("$ref"));
            constrains(keyword) && before.is_none_or(|before| key(before) != key(value))
        };
        for (keyword, _) in new.iter().filter(|(keyword, value)| is_new(keyword, value)) {
            if self.spent_at(pair.place) {
                return;
            }
            let message = format!(
                "{keyword} is beside $ref in {}, where the registry and validators before 2019-09 ignore it",
                self.named(pair)
            );
            let remedy = format!("put $ref and {keyword} into an allOf, as two branches");
            self.add_advice(
                crate::compat::advice::json::Code::IgnoredKeyword,
                self.path(pair.place, keyword),
                message,
                remedy,
            );
        }
    }

    /// Whether a keyword's subschemas are equivalent. Draft differences are reported separately.
    pub(super) fn same_children(&mut self, pair: &Pair<'v>, new: &'v Value<'v>, old: &'v Value<'v>) -> bool {
        let new = self.schemas.written(Side::New).child(pair.new, new);
        let old = self.schemas.written(Side::Old).child(pair.old, old);
        self.schemas.say_the_same(new, old)
    }
}
