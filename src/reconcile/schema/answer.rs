//! Says only whether a text passes its level, for the replays of git history, which compare many pairs. No IO.

use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use super::EngineAnswer;
use super::evaluate::ComparisonInput;
use crate::api::SchemaType;
use crate::compat::assess::Versions;
use crate::compat::formats;
use crate::compat::model::levels::compared;
use crate::compat::model::profile::Profile;
use crate::compat::verdicts::{Past, evaluate_level};
use crate::reconcile::history::MAX_PARSED_BYTES;
use crate::reconcile::history::references::{NamedReference, borrowed};
use crate::schema::{Reading, Version};

/// The texts that were parsed last, under one profile.
#[derive(Default)]
pub struct ParsedTexts {
    known: HashMap<Source, Rc<Past>>,
    bytes: usize,
}

#[derive(PartialEq, Eq, Hash)]
struct Source {
    schema_type: SchemaType,
    text: Arc<str>,
    references: Vec<(String, Arc<str>)>,
    is_new: bool,
    version: Version,
}

impl ParsedTexts {
    fn get(
        &mut self,
        (schema_type, text, references): (SchemaType, &Arc<str>, &[NamedReference]),
        version: Version,
        reading: Reading,
        profile: &Profile,
    ) -> Rc<Past> {
        if self.bytes > MAX_PARSED_BYTES {
            *self = ParsedTexts::default();
        }
        let source = Source {
            schema_type,
            text: text.clone(),
            references: references.iter().map(|named| (named.name.clone(), named.stored.text.clone())).collect(),
            is_new: reading == Reading::New,
            version,
        };
        let parse = || {
            self.bytes += text.len() + references.iter().map(|named| named.stored.text.len()).sum::<usize>();
            Rc::new(Past { version, schema: formats::read(schema_type, text, &borrowed(references), reading, profile) })
        };
        self.known.entry(source).or_insert_with(parse).clone()
    }
}

impl ComparisonInput {
    /// The answer of [`evaluate`](Self::evaluate), without the cost of other levels, hints and advice.
    pub(crate) fn answer(&self, parsed: &mut ParsedTexts) -> EngineAnswer {
        let ComparisonInput { history, level, profile, .. } = self;
        let own = (self.schema_type, &self.text, &self.references[..]);
        let candidate = parsed.get(own, Version::FIRST, self.reading, profile);
        let live = history.numbers();
        let newest_first = live.iter().rev().take(compared(*level, &live).len());
        let past = newest_first.filter_map(|&version| match history.stored(version) {
            Some(old) => {
                let source = (old.schema_type, &old.text, history.references(version));
                Some(parsed.get(source, version, Reading::Stored, profile))
            }
            None => history.parse(version, profile).map(Rc::new),
        });
        match EngineAnswer::from(&evaluate_level(&candidate.schema, &live, past, *level, profile, history.policy)) {
            EngineAnswer::Incompatible if self.is_rejection_inexact() => EngineAnswer::Unknown,
            answer => answer,
        }
    }
}
