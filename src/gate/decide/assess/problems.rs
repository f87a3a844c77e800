//! Turns the problems of validation into an action and findings.

use crate::api::Reason;
use crate::codes::Code;
use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::sentence;
use crate::gate::decide::diagnostic::Diagnostic;
use crate::gate::decide::verdict::Action;
use crate::gate::facts::resource::ResourceFacts;
use crate::gate::facts::validation::Problem;

/// None if the resource can be compared.
pub fn action(problems: &[Problem]) -> Option<Action> {
    // The last problem decides: an unverifiable resource may only seem invalid, but a refused edit is certain.
    match problems.iter().rfind(|problem| !problem.is_harmless())? {
        Problem::Unverifiable(_) => Some(Action::Unknown),
        _ => Some(Action::Rejected),
    }
}

pub fn findings(facts: &ResourceFacts<'_>) -> Vec<Diagnostic> {
    let at = |pointer: &str| facts.resource.document.locate_field(pointer);
    let finding = |problem: &Problem| match problem {
        Problem::NewerField(pointer) => {
            let why = "unknown field, which this check ignores; if a newer release has it, upgrade schema-registrar";
            Diagnostic::warning(Code::AlreadyInvalid, sentence!("{}: {why}", name_of(pointer)), at(pointer))
        }
        Problem::Field { pointer, why } => {
            Diagnostic::error(Reason::InvalidResource, sentence!("{}: {why}", name_of(pointer)), at(pointer))
        }
        Problem::Invalid { reason, message, field } => Diagnostic::error(*reason, message, at(field)),
        Problem::MissingRegistry(why) => Diagnostic::warning(Reason::RegistryNotFound, why, at("/spec/registryRef")),
        Problem::Unverifiable(why) => Diagnostic::error(Code::NotChecked, why, at("/spec/schema")),
        Problem::UncertainEdit(why) => Diagnostic::warning(Code::RegistryRefChanged, why, at("/spec/registryRef")),
        Problem::RefusedEdit(why) => Diagnostic::error(Reason::InvalidSubject, why, at("/spec/subject")),
        Problem::ReferenceToPart(part) => {
            let message = format!(
                "Schema {:?} is not generated, because {} is only inlined in other files; give that file a subject in \
                 registrar.yaml",
                part.key.name,
                part.document.file_name()
            );
            Diagnostic::error(Reason::ReferenceNotFound, message, at("/spec/references"))
        }
    };
    facts.problems.iter().map(finding).collect()
}

/// "/spec/subject" becomes "spec.subject".
fn name_of(pointer: &str) -> Sentence {
    let keys: Vec<_> = pointer.split('/').skip(1).collect();
    match &keys[..] {
        ["spec", key, inner @ ..] if let Some(field) = Field::with_key(key) => {
            inner.iter().fold(field.to_sentence(), |name, key| name + "." + key)
        }
        _ => keys.join(".").into(),
    }
}
