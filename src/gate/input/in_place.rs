//! Compares a changed text that got no verdict with the text that the base has at the same place. No IO.
//!
//! This is the fallback for a schema in a file that the check cannot turn into resources, such as a disabled template.

use crate::api::Level;
use crate::compat::advice::Loss;
use crate::compat::model::profile::Profile;
use crate::compat::verdicts::Answer;
use crate::findings::Warning;
use crate::findings::sentence;
use crate::gate::facts::unchecked::{FoundBreak, UncheckedPart};
use crate::reconcile::interface::{ComparisonInput, Explained, History};
use crate::registry::Stored;
use crate::repository::coverage::texts::UnjudgedText;
use crate::repository::formats::embedded::{EmbeddedText, EnclosingResource};
use crate::repository::formats::level_words::possible_levels;
use crate::repository::formats::outline::{OriginalText, SchemaFile};
use crate::repository::formats::pinpoint::Location;
use crate::repository::paths;
use crate::schema::{Reading, SchemaId, Version};

pub struct InPlaceComparison<'a> {
    /// The way to get a verdict.
    pub advice: &'a str,
    pub default_level: Level,
    pub profile: &'static Profile,
    /// Whether the command has `--render`. Without it, a template is never an error.
    pub renders: bool,
}

enum InPlaceVerdict {
    New,
    Compatible,
    Incompatible(Explained),
    LosesData(Loss),
    NotComparable,
}

/// Says what the comparison has shown.
pub fn compare_text(text: &UnjudgedText, file_content: &str, comparison: &InPlaceComparison<'_>) -> UncheckedPart {
    let (declared_level, break_is_error) = match text.current.owner {
        // Only a text that is known to be in a Schema resource gets an error. Another may be acknowledged.
        EnclosingResource::NestedSchema(level) => (level, true),
        EnclosingResource::TemplatedSchema(level) => (level, comparison.renders),
        EnclosingResource::Unknown => (None, false),
    };
    // Any level in a values file may be the one of this text.
    let passes = |level: &Level| matches!(compare(text, *level, comparison.profile), InPlaceVerdict::Compatible);
    let mut possible = [comparison.default_level].into_iter().chain(possible_levels(file_content));
    let passed_level = || possible.find(passes).filter(|_| !break_is_error);
    let level = declared_level.or_else(passed_level).unwrap_or(comparison.default_level);
    let location = location_of(text, file_content);

    let verdict = compare(text, level, comparison.profile);
    let found_break = match &verdict {
        InPlaceVerdict::Incompatible(violation) => violation.id,
        InPlaceVerdict::LosesData(loss) => Some(loss.id()),
        _ => None,
    };
    let result = match verdict {
        InPlaceVerdict::Incompatible(violation) if break_is_error => {
            return break_of_schema(violation, level, location);
        }
        InPlaceVerdict::Incompatible(violation) => sentence!("it is not {level} compatible: {}", violation.message),
        InPlaceVerdict::LosesData(loss) => {
            sentence!("it loses data: {}", Warning { limit: None, ..loss.warning() }.message())
        }
        InPlaceVerdict::Compatible if level == Level::None => "its level may be NONE".into(),
        InPlaceVerdict::Compatible => {
            sentence!("it is {level} compatible, but its real level and its consumers are not known")
        }
        InPlaceVerdict::New => "the base has no text at this place".into(),
        InPlaceVerdict::NotComparable => "it cannot be compared as it is written".into(),
    };
    let message = sentence!("this schema text changed, but got no verdict; {result}; {}", comparison.advice, result);
    UncheckedPart { location, why: message, found_break: found_break.map(FoundBreak::Possible), has_schema_text: true }
}

fn location_of(text: &UnjudgedText, file_content: &str) -> Location {
    let name = paths::display(&text.file);
    let original = Some(OriginalText::Rendered(file_content.into()));
    let schema_file = SchemaFile { name: name.clone(), text: text.current.text.as_str().into(), original };
    Location { file: name, position: schema_file.start_position() }
}

fn break_of_schema(violation: Explained, level: Level, location: Location) -> UncheckedPart {
    let why =
        sentence!("this Schema is in no rendering, and its text is not {level} compatible: {}", violation.message);
    UncheckedPart { location, why, found_break: Some(FoundBreak::OfSchema(violation)), has_schema_text: true }
}

fn compare(text: &UnjudgedText, level: Level, profile: &'static Profile) -> InPlaceVerdict {
    let Some(earlier) = &text.earlier else { return InPlaceVerdict::New };
    let EmbeddedText { schema_type, text, .. } = &text.current;
    // Present the earlier text as a subject's only version. Its subject and id are placeholders.
    let stored = Stored {
        subject: String::new(),
        version: Version::FIRST,
        id: SchemaId(0),
        schema_type: earlier.schema_type,
        text: earlier.text.as_str().into(),
        references: Vec::new(),
        properties: Default::default(),
    };
    let work = ComparisonInput {
        schema_type: *schema_type,
        text: text.as_str().into(),
        references: Vec::new(),
        reading: Reading::New,
        history: History::from_versions([("the text in the base".to_owned(), stored, Vec::new())].into_iter()),
        level,
        profile,
        is_key: false,
    };
    let evaluation = work.evaluate();
    match (evaluation.answer, evaluation.violations.into_iter().next()) {
        (Answer::Compatible, _) => {
            evaluation.losses.into_iter().next().map_or(InPlaceVerdict::Compatible, InPlaceVerdict::LosesData)
        }
        (Answer::Incompatible, Some(violation)) => InPlaceVerdict::Incompatible(violation),
        _ => InPlaceVerdict::NotComparable,
    }
}
