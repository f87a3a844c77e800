//! The names that a Schema's messages use. Each is empty where it is unknown.

use crate::findings::Field;
use crate::findings::Phrase;
use crate::findings::Sentence;
use crate::findings::Term;
use crate::reconcile::schema::Declarer;
use crate::reconcile::schema::Observed;

pub struct MessageNames {
    pub registry: Term,
    /// The subject, in quotes.
    pub subject: String,
    /// The number of the latest version.
    pub latest: String,
    /// The latest version with its id.
    pub version: String,
    /// The level in force, or "the subject's level" if it is unknown.
    pub level: String,
    /// The level that the engine checks.
    pub engine_level: String,
    /// The resource that requires `engine_level`.
    pub declarer: Sentence,
}

impl MessageNames {
    pub fn of(observed: &Observed) -> MessageNames {
        MessageNames {
            registry: Term::registry(&observed.registry_name),
            subject: observed
                .spec
                .subject
                .as_ref()
                .map(|subject| format!("{:?}", subject.as_str()))
                .unwrap_or_default(),
            latest: observed.latest().map(|latest| latest.version.to_string()).unwrap_or_default(),
            version: observed
                .latest()
                .map(|latest| format!("version {} (id {})", latest.version, latest.id))
                .unwrap_or_default(),
            level: observed.known_level().map_or_else(|| "the subject's level".to_owned(), |level| level.to_string()),
            engine_level: observed.judged_level().map(|level| level.to_string()).unwrap_or_default(),
            declarer: match &observed.settings.required_by {
                Some(Declarer::Schema) => Field::Compatibility.to_sentence(),
                other => other.as_ref().map(Phrase::to_sentence).unwrap_or_default(),
            },
        }
    }
}
