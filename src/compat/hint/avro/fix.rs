//! Builds minimal fixes for Avro findings, preserving the rest of the schema text.

use std::collections::HashSet;
use std::ops::Range;

use super::messages::{hint, nullable_hint, rename_hint};
use crate::compat::explain::avro::locate::{Outline, parts};
use crate::compat::explain::avro::messages::{former_name, lacks_field};
use crate::compat::hint::model::Fix;
use crate::compat::model::direction::Direction;
use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::{Operand, Operands};
use crate::compat::model::rule::avro::Rule;
use crate::compat::source::avro::{Source, field_of};
use crate::schema::avro::Primitive;
use crate::schema::json_text::{Json, Value};

/// Returns unverified fixes for a finding, best first. Empty if the element cannot be located in the texts.
pub fn fixes(text: &str, old: &str, difference: &Finding, direction: Direction) -> Vec<Fix> {
    // If old readers expect a single type, first try restoring that type with a matching default.
    let is_one_type = difference.whole.is_some() && difference.rule == Rule::TypeMismatch.into();
    let part = (is_one_type && direction == Direction::Forward).then(|| Finding { whole: None, ..difference.clone() });
    part.iter().chain([difference]).flat_map(|one| fixes_for_reported(text, old, one, direction)).collect()
}

fn fixes_for_reported(text: &str, old: &str, difference: &Finding, direction: Direction) -> Vec<Fix> {
    let difference = difference.reported();
    // Fix the underlying cause, if there is one.
    let difference = difference.because.as_deref().unwrap_or(difference);
    let (Some(source), Some(before)) = (Source::read(text), Source::read(old)) else { return Vec::new() };
    let editor = SchemaEditor { text, source: &source, old, before: &before };
    let by_name = rename_hint(difference, direction).zip(editor.apply_rename_fix(&difference.facts, direction));
    let (is, was) = (Outline::of(&source), Outline::of(&before));
    let (is, was) = match direction {
        Direction::Backward => parts(&is, &was, difference),
        Direction::Forward => {
            let (was, is) = parts(&was, &is, difference);
            (is, was)
        }
    };
    let both = (is.or_else(|| source.part(difference)), was.or_else(|| before.part(difference)));
    let by_itself = hint(&with_logical_types(difference, direction, both), direction);
    let by_itself = by_itself.zip(editor.apply_fix(difference, direction, both));
    let nullable = || {
        let subject = &difference.facts.subject;
        nullable_hint(difference, direction, editor.is_nullable(subject)).zip(editor.make_nullable(subject))
    };
    let matches_several = difference.rule == Rule::Exception.into() && direction == Direction::Backward;
    let one_alias = || if matches_several { editor.keep_one_alias(&difference.facts) } else { None };
    let all = by_name.into_iter().chain(by_itself.or_else(nullable).or_else(one_alias));
    all.map(|(hint, text)| Fix { hint, text }).collect()
}

/// Adds logical types, which the checker ignores, to the operand that the hint names.
fn with_logical_types(difference: &Finding, direction: Direction, (is, was): NodePair<'_, '_>) -> Finding {
    let mut finding = difference.clone();
    let (description, json) = match (difference.rule.of_avro(), direction) {
        (Some(Rule::TypeMismatch), _) if lacks_field(difference) => return finding,
        (Some(Rule::TypeMismatch | Rule::MissingBranch), Direction::Backward) => (&mut finding.facts.writer, was),
        (Some(Rule::TypeMismatch), Direction::Forward) => (&mut finding.facts.reader, was),
        (Some(Rule::MissingBranch), Direction::Forward) => (&mut finding.facts.writer, is),
        _ => return finding,
    };
    if let Some(full) = json.and_then(describe_unnamed_type) {
        *description = Operand::prose(full);
    }
    finding
}

/// Edits the new schema text, copying from the old text as needed.
pub(crate) struct SchemaEditor<'s, 't> {
    pub(crate) text: &'t str,
    pub(crate) source: &'s Source<'t>,
    pub(crate) old: &'t str,
    pub(crate) before: &'s Source<'t>,
}

/// The JSON nodes of a finding in the new and the old text.
type NodePair<'s, 't> = (Option<&'s Json<'t>>, Option<&'s Json<'t>>);

impl SchemaEditor<'_, '_> {
    /// Applies the edit that [`hint`] describes.
    fn apply_fix(&self, difference: &Finding, direction: Direction, (is, was): NodePair<'_, '_>) -> Option<String> {
        let Finding { rule, facts: operands, .. } = difference;
        let (subject, reader, writer) = (&operands.subject, operands.reader.literal(), operands.writer.literal());
        let old = if direction == Direction::Backward { writer } else { reader };
        match (rule.of_avro()?, direction) {
            (Rule::MissingDefault, Direction::Backward) => self.add_default(subject),
            (Rule::MissingDefault, Direction::Forward) => self.restore_field(subject, was?),
            (Rule::TypeMismatch, Direction::Backward) if lacks_field(difference) => self.add_default(subject),
            (Rule::TypeMismatch, _) => self.restore_type(subject, was?),
            (Rule::NameMismatch, Direction::Backward) => self.add_type_alias(subject, writer),
            (Rule::NameMismatch, Direction::Forward) => self.restore_name(writer, reader),
            (Rule::SizeMismatch, _) => self.restore_size(subject, old),
            (Rule::MissingSymbols, Direction::Backward) => self.restore_symbols(is?, was?),
            (Rule::MissingSymbols, Direction::Forward) => self.remove_symbols(is?, was?),
            (Rule::MissingBranch, Direction::Backward) => self.restore_branch(subject, was?),
            (Rule::MissingBranch, Direction::Forward) => self.remove_branch(subject, is?),
            (Rule::Exception, _) => None,
        }
    }

    /// Applies the edit that [`rename_hint`] describes.
    fn apply_rename_fix(&self, operands: &Operands, direction: Direction) -> Option<String> {
        let (subject, name) = (&operands.subject, former_name(operands)?);
        match direction {
            Direction::Backward => self.add_alias(self.source.field(subject)?, name),
            Direction::Forward => {
                let is = field_of(self.source.record_of(subject)?, name)?;
                self.replaced(is.get("name")?.span(), &format!("\"{}\"", subject.field_name()?))
            }
        }
    }

    fn add_default(&self, subject: &Element) -> Option<String> {
        let field = self.source.field(subject)?;
        let default = self.empty_default(field.get("type")?)?;
        self.add_member(field, &format!("\"default\": {default}"))
    }

    fn is_nullable(&self, subject: &Element) -> bool {
        let branches = self.source.type_of(subject).and_then(Json::as_list).unwrap_or_default();
        branches.iter().any(is_null)
    }

    /// Makes null a field's first branch and its default. Used for types without a natural empty value.
    fn make_nullable(&self, subject: &Element) -> Option<String> {
        let field = self.source.field(subject)?;
        let kind = field.get("type")?;
        let written = |json: &Json| self.text[json.span()].to_owned();
        let branches = match kind.as_list() {
            Some(branches) => branches.iter().filter(|branch| !is_null(branch)).map(written).collect(),
            None => vec![written(kind)],
        };
        let with_default = self.add_member(field, "\"default\": null")?;
        let source = Source::read(&with_default)?;
        let editor = SchemaEditor { text: &with_default, source: &source, ..*self };
        let kind = source.field(subject)?.get("type")?;
        editor.replaced(kind.span(), &format!("[\"null\", {}]", branches.join(", ")))
    }

    /// Returns an empty or zero value of a type. Uses a union's first branch, which every Avro release accepts.
    fn empty_default(&self, json: &Json) -> Option<String> {
        match &json.value {
            Value::List(branches) => self.empty_default(branches.first()?),
            Value::Text(name) => match Primitive::from_word(name) {
                Some(primitive) => Some(empty(primitive).to_owned()),
                None => self.empty_default(self.source.definition(name.rsplit('.').next()?)?),
            },
            _ => match json.get_text("type")? {
                "array" => Some("[]".to_owned()),
                "map" => Some("{}".to_owned()),
                "enum" => json.get("symbols")?.as_list()?.first().map(|symbol| self.text[symbol.span()].to_owned()),
                word => Primitive::from_word(word).map(|primitive| empty(primitive).to_owned()),
            },
        }
    }

    fn restore_field(&self, subject: &Element, was: &Json) -> Option<String> {
        self.add_item(self.source.record_of(subject)?.get("fields")?, &self.old[was.span()])
    }

    /// Restores a type that the hint can describe in full. [`crate::compat::hint::avro::revert`] handles other types.
    fn restore_type(&self, subject: &Element, was: &Json) -> Option<String> {
        let with_type = self
            .replaced(self.source.type_of(subject)?.span(), &self.old[was.span()])
            .filter(|_| describe_unnamed_type(was).is_some())?;
        // The current default may be invalid for the restored type.
        let source = Source::read(&with_type)?;
        let editor = SchemaEditor { text: &with_type, source: &source, ..*self };
        match source.field(subject).and_then(|field| field.get("default")) {
            Some(default) => editor.replaced(default.span(), &editor.empty_default(source.type_of(subject)?)?),
            None => Some(with_type),
        }
    }

    fn add_type_alias(&self, subject: &Element, alias: &str) -> Option<String> {
        self.add_alias(self.source.type_of(subject)?, alias)
    }

    fn add_alias(&self, named: &Json, alias: &str) -> Option<String> {
        let alias = format!("\"{alias}\"");
        match named.get("aliases") {
            Some(aliases) => self.add_item(aliases, &alias),
            None => self.add_member(named, &format!("\"aliases\": [{alias}]")),
        }
    }

    fn restore_name(&self, now: &str, before: &str) -> Option<String> {
        let name = self.source.definition(now)?.get("name")?.span();
        let mut spans: Vec<_> = self.source.uses(now).iter().map(|used| used.span()).chain([name]).collect();
        spans.sort_unstable_by_key(|span| span.start);
        let (mut text, mut at) = (String::new(), 0);
        for span in spans {
            text += &format!("{}\"{before}\"", self.text.get(at..span.start)?);
            at = span.end;
        }
        Some(text + self.text.get(at..)?)
    }

    fn restore_size(&self, subject: &Element, size: &str) -> Option<String> {
        self.replaced(self.source.type_of(subject)?.get("size")?.span(), size)
    }

    fn restore_symbols(&self, is: &Json, was: &Json) -> Option<String> {
        let there = texts(is);
        let symbols = was.as_list()?.iter().filter(|symbol| !there.contains(&symbol.as_text()));
        let quoted: Vec<&str> = symbols.map(|symbol| &self.old[symbol.span()]).collect();
        self.add_item(is, &quoted.join(", "))
    }

    fn remove_symbols(&self, is: &Json, was: &Json) -> Option<String> {
        let known = texts(was);
        self.without_items(is, |symbol| !known.contains(&symbol.as_text()))
    }

    fn restore_branch(&self, subject: &Element, was: &Json) -> Option<String> {
        let (kind, branch) = (self.source.type_of(subject)?, &self.old[was.span()]);
        match kind.as_list() {
            Some(_) => self.add_item(kind, branch),
            None => self.replaced(kind.span(), &format!("[{}, {branch}]", &self.text[kind.span()])),
        }
    }

    fn remove_branch(&self, subject: &Element, is: &Json) -> Option<String> {
        let union = self.source.type_of(subject)?;
        let is_branch = |item: &Json| item.span() == is.span();
        // Do not leave a field that can only be null.
        let is_left = |item: &Json| !is_branch(item) && !is_null(item);
        union.as_list()?.iter().any(is_left).then(|| self.without_items(union, is_branch))?
    }

    /// Removes aliases from a field that matches several old fields. Keeps the match by name, or else the first alias
    /// that is not a current field. Returns the hint and the edited text.
    fn keep_one_alias(&self, Operands { subject, writer, .. }: &Operands) -> Option<(String, String)> {
        let (record, aliases) = (self.source.record_of(subject)?, self.source.field(subject)?.get("aliases")?);
        let (matched, all): (Vec<&str>, _) = (writer.names().iter().map(String::as_str).collect(), aliases.as_list()?);
        let is_matched = |alias: &Json| alias.as_text().is_some_and(|alias| matched.contains(&alias));
        let is_free = |alias: &Json| alias.as_text().is_some_and(|alias| field_of(record, alias).is_none());
        let kept = match matched.contains(&subject.field_name()?) {
            true => None,
            false => all.iter().find(|alias| is_matched(alias) && is_free(alias)).map(Json::span),
        };
        let (removed, left): (Vec<&Json>, Vec<&Json>) =
            all.iter().partition(|alias| is_matched(alias) && Some(alias.span()) != kept);
        let names: Vec<&str> = removed.into_iter().filter_map(Json::as_text).collect();
        let left: Vec<&str> = left.into_iter().map(|alias| &self.text[alias.span()]).collect();
        let word = if names.len() == 1 { "alias" } else { "aliases" };
        let hint = format!("remove {word} \"{}\" from {subject}", names.join("\", \""));
        Some((hint, self.replaced(aliases.span(), &format!("[{}]", left.join(", ")))?))
    }

    pub(crate) fn replaced(&self, range: Range<usize>, with: &str) -> Option<String> {
        Some([self.text.get(..range.start)?, with, self.text.get(range.end..)?].concat())
    }

    fn inserted(&self, at: usize, what: &str) -> Option<String> {
        self.replaced(at..at, what)
    }

    fn add_member(&self, object: &Json, member: &str) -> Option<String> {
        let Value::Object(members) = &object.value else { return None };
        self.inserted(members.last()?.json.span().end, &format!(", {member}"))
    }

    pub(crate) fn add_item(&self, list: &Json, item: &str) -> Option<String> {
        match list.as_list()?.last() {
            Some(last) => self.inserted(last.span().end, &format!(", {item}")),
            None => self.inserted(list.span().end - 1, item),
        }
    }

    /// Removes the matching items from a list. Returns `None` if all or none match.
    pub(crate) fn without_items(&self, list: &Json, should_remove: impl Fn(&Json) -> bool) -> Option<String> {
        let items = list.as_list()?;
        let kept: Vec<&str> =
            items.iter().filter(|item| !should_remove(item)).map(|item| &self.text[item.span()]).collect();
        if kept.is_empty() || kept.len() == items.len() {
            return None;
        }
        self.replaced(list.span(), &format!("[{}]", kept.join(", ")))
    }
}

fn is_null(kind: &Json) -> bool {
    kind.as_text().or_else(|| kind.get_text("type")) == Some("null")
}

fn empty(primitive: Primitive) -> &'static str {
    match primitive {
        Primitive::Null => "null",
        Primitive::Boolean => "false",
        Primitive::Int | Primitive::Long => "0",
        Primitive::Float | Primitive::Double => "0.0",
        Primitive::Bytes | Primitive::String => "\"\"",
    }
}

/// Describes a type made only of primitives, logical types, arrays, maps and unions. Returns `None` for others.
fn describe_unnamed_type(json: &Json) -> Option<String> {
    if let Value::List(branches) = &json.value {
        return Some(branches.iter().map(describe_unnamed_type).collect::<Option<Vec<_>>>()?.join(" or "));
    }
    let part = |key| {
        let part = json.get(key)?;
        let description = describe_unnamed_type(part)?;
        Some(if part.as_list().is_some() { format!("({description})") } else { description })
    };
    let description = match json.as_text().or_else(|| json.get_text("type")) {
        Some("array") => format!("array of {}", part("items")?),
        Some("map") => format!("map of {}", part("values")?),
        Some(word) => Primitive::from_word(word)?.to_string(),
        None => describe_unnamed_type(json.get("type")?)?,
    };
    Some(description + &logical_type(json).unwrap_or_default())
}

/// Formats a logical type as a suffix, such as ` date`.
fn logical_type(was: &Json) -> Option<String> {
    let logical = was.get_text("logicalType")?;
    let digits = ["precision", "scale"].into_iter().filter_map(|key| was.get(key)?.as_whole_number());
    let digits: Vec<String> = digits.map(|number| number.to_string()).collect();
    Some(if digits.is_empty() { format!(" {logical}") } else { format!(" {logical}({})", digits.join(", ")) })
}

fn texts<'j>(list: &'j Json<'_>) -> HashSet<Option<&'j str>> {
    list.as_list().unwrap_or_default().iter().map(Json::as_text).collect()
}
