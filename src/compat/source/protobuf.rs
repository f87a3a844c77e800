//! Follows a finding's path through a Protobuf schema.

use std::ops::Range;

use crate::schema::protobuf::{Body, Definition, Field, Message, Oneof, Schema};

/// The innermost existing type on a path, and the remaining steps. One step may name nested types with dots.
pub(crate) struct Place<'a> {
    pub definition: Option<&'a Definition>,
    pub rest: Vec<&'a str>,
}

impl<'a> Place<'a> {
    pub fn find(schema: &'a Schema, path: &'a str) -> Place<'a> {
        let mut place = Place { definition: None, rest: path.split('/').skip(1).collect() };
        let mut siblings = schema.main().types.as_slice();
        while let Some(step) = place.rest.first() {
            let (name, further) = step.split_once('.').unwrap_or((step, ""));
            let mut types = siblings.iter().map(|id| schema.get(*id));
            let Some(definition) = types.rfind(|definition| *definition.name == *name) else { break };
            place.definition = Some(definition);
            siblings = place.message().map(|message| message.nested.as_slice()).unwrap_or_default();
            if further.is_empty() {
                place.rest.remove(0);
            } else {
                place.rest[0] = further;
            }
        }
        place
    }

    /// The innermost type, where it is a message.
    pub fn message(&self) -> Option<&'a Message> {
        match &self.definition?.body {
            Body::Message(message) => Some(message),
            Body::Enum(_) => None,
        }
    }

    /// The number that ends the path.
    pub fn number(&self) -> Option<i32> {
        self.rest.last()?.parse().ok()
    }

    /// The field whose number ends the path.
    pub fn field(&self) -> Option<&'a Field> {
        let number = self.number()?;
        self.message()?.all_fields().find(|field| field.number == number)
    }

    /// The oneof that the path goes through.
    pub fn oneof(&self) -> Option<&'a Oneof> {
        let name = self.rest.first()?;
        self.message()?.oneofs.iter().find(|oneof| *oneof.name == **name)
    }

    /// Returns the insertion point at the end of the message or, if there is no message, of the text.
    pub fn end(&self, schema: &Schema) -> Range<usize> {
        let end = schema.main().text.len();
        self.definition.map_or(end..end, |definition| before_brace(&definition.span))
    }
}

/// Returns the insertion point before a declaration's closing brace.
pub(crate) fn before_brace(span: &Range<usize>) -> Range<usize> {
    let brace = span.end.saturating_sub(1);
    brace..brace
}

/// The named type in a field's type, such as `a.M` in `map<string, a.M>`.
pub(crate) fn type_word(type_name: &str) -> &str {
    type_name.trim_end_matches('>').rsplit(' ').next().unwrap_or_default()
}

/// The unqualified type name, such as `M` in `map<string, a.M>`.
pub(crate) fn last_word(type_name: &str) -> &str {
    type_word(type_name).rsplit('.').next().unwrap_or_default()
}

pub(crate) fn last_step(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or_default()
}
