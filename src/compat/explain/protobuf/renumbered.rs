//! Recognises oneof members that were renumbered rather than removed.

use std::collections::HashMap;

use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::last_step;

/// Adds the new number to each finding for a renumbered oneof field.
pub(crate) fn note(reported: &mut [Finding]) {
    let is_of = |one: &Finding, rule| one.rule.of_protobuf() == Some(rule);
    let added = reported.iter().filter(|one| is_of(one, Rule::OneofFieldAdded) || is_of(one, Rule::FieldAdded));
    let field = |it: &Element| Some(Element::field(it.field_name()?, it.parent()));
    let added: HashMap<Element, i32> =
        added.filter_map(|one| field(&one.facts.subject).zip(last_step(&one.path).parse().ok())).collect();
    let removed = reported.iter_mut().filter(|one| is_of(one, Rule::OneofFieldRemoved) && one.facts.reader.is_none());
    for difference in removed {
        if let Some(number) = field(&difference.facts.subject).and_then(|it| added.get(&it)) {
            difference.facts.reader = Operand::Renumbered(*number);
        }
    }
}
