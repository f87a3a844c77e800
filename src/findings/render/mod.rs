//! Turns a sentence into the words for one reader. `tests/offline/pure/layers.rs` lists the modules that may do that.

mod remedies;
#[cfg(test)]
mod tests;

use super::remedy::Line;
use super::sentence::{Fitted, Part, Phrase};
use super::term::{Field, Reader, Term};
use super::warning::Warning;
use crate::api::AdviceStatus;
use crate::schema::sanitize::{Limit, one_line};

/// The name of the registry resource that stands for the flags of a command.
pub(crate) const REGISTRY_OF_FLAGS: &str = "--registry";

/// The words of a sentence, a term or a remedy.
pub fn words(phrase: &(impl Phrase + ?Sized), reader: Reader) -> String {
    let part = |part: Part| match part {
        Part::Words(words) => words,
        Part::Term(term) => of_term(&term, reader),
        Part::Remedy(remedy) => words(&remedies::describe(&remedy, reader), reader),
        Part::Fitted(fitted) => {
            let Fitted { start, end, limit, least } = *fitted;
            let end = words(&end, reader);
            one_line(&words(&start, reader), Limit::Bytes(limit.saturating_sub(end.len()).max(least))) + &end
        }
    };
    phrase.to_sentence().parts.into_iter().map(part).collect()
}

/// The words for a status, an event or a log.
pub fn for_resource(phrase: &(impl Phrase + ?Sized)) -> String {
    words(phrase, Reader::Resource)
}

/// The entry of `status.advice`.
pub(crate) fn advice(warning: &Warning) -> AdviceStatus {
    let message = for_resource(&warning.message());
    AdviceStatus { code: warning.code.to_string(), message, path: warning.path.clone() }
}

fn of_term(term: &Term, reader: Reader) -> String {
    let (with_operator, without) = match term {
        Term::Field(field) => return of_field(*field, reader),
        // A command has one registry, and "default" is only the name that a Schema gets without `registryRef`.
        Term::Registry(name) if name == REGISTRY_OF_FLAGS || (name == "default" && reader != Reader::Resource) => {
            return "the registry".to_owned();
        }
        Term::Registry(name) => return format!("registry {name:?}"),
        Term::Checker => ("the operator", "schema-registrar"),
        Term::OwnCheck => ("the operator's check", "schema-registrar's own check"),
        Term::BecomeReady => ("become Ready", "be registered"),
        Term::SeeReady => ("; see Ready", ""),
        Term::Retrying => ("; retrying", ""),
    };
    if reader == Reader::Resource { with_operator } else { without }.to_owned()
}

fn of_field(field: Field, reader: Reader) -> String {
    let Reader::PlainFile { .. } = reader else { return format!("spec.{}", field.key()) };
    let name = match field {
        Field::Override => "the override in registrar.yaml",
        Field::Compatibility => "compatibility in registrar.yaml",
        Field::Acknowledge => "acknowledge in registrar.yaml",
        Field::References => "a rule's references in registrar.yaml",
        Field::Normalize => "normalize",
        Field::SchemaType => "the file's format",
        Field::Schema => "the file",
    };
    name.to_owned()
}

/// An entry of `spec.acknowledge`, as YAML.
pub(crate) fn acknowledgement(line: &Line) -> String {
    remedies::entry_of_spec(line)
}
