//! Recognises oneof members that were renumbered rather than removed.

use std::collections::HashMap;

use crate::compat::model::element::Element;
use crate::compat::model::finding::Finding;
use crate::compat::model::operands::Operand;
use crate::compat::model::rule::protobuf::Rule;
use crate::compat::source::protobuf::last_step;

/// Adds the new number to each finding for a renumbered oneof field.
pub(crate) fn note(told: &mut [Finding]) {
    let is_of = |one: &Finding, rule| one.rule.of_protobuf() == Some(rule);
    let came = told.iter().filter(|one| is_of(one, Rule::OneofFieldAdded) || is_of(one, Rule::FieldAdded));
    let field = |it: &Element| Some(Element::field(it.field_name()?, it.parent()));
    let came: HashMap<Element, i32> =
        came.filter_map(|one| field(&one.facts.subject).zip(last_step(&one.path).parse().ok())).collect();
    let gone = told.iter_mut().filter(|one| is_of(one, Rule::OneofFieldRemoved) && one.facts.reader.is_none());
    for difference in gone {
        if let Some(number) = field(&difference.facts.subject).and_then(|it| came.get(&it)) {
            difference.facts.reader = Operand::Renumbered(*number);
        }
    }
}
