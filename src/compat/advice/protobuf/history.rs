//! Detects a field number that the previous version lacks, and that an earlier one used for something else.

use std::collections::BTreeMap;

use crate::compat::advice::code::Code;
use crate::compat::advice::messages::advice;
use crate::compat::advice::model::Advice;
use crate::compat::decoding::protobuf::names::is_similar_name;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::compat::formats::Parsed;
use crate::schema::Version;
use crate::schema::protobuf::{Body, Field, Message, Schema, outline};

const MAX_REPORTED: usize = 10;

/// `earlier` has the versions before `previous` with their texts, newest first. `read` gives the name of one, and parses
/// it with its imports.
pub(crate) fn reused_numbers<'a>(
    new: &Parsed,
    previous: &Parsed,
    mut earlier: impl Iterator<Item = (Version, &'a str)>,
    read: impl Fn(Version) -> Option<(String, Parsed)>,
) -> Vec<Advice> {
    let (Parsed::Protobuf(new), Parsed::Protobuf(previous)) = (new, previous) else { return Vec::new() };
    let mut added: BTreeMap<_, _> = fields(new).collect();
    fields(previous).for_each(|(key, _)| _ = added.remove(&key));
    // `ReservedReused` reports those.
    let messages: BTreeMap<_, _> = messages(previous).collect();
    added
        .retain(|(name, number), _| !messages.get(&**name).is_some_and(|message| message.reserved.has_number(*number)));

    let mut all = Vec::new();
    while !added.is_empty()
        && let Some((version, text)) = earlier.next()
    {
        // The imports may be large, and only a version that has one of the numbers needs them.
        if outline(text).is_ok_and(|own| fields(&own).all(|(key, _)| !added.contains_key(&key))) {
            continue;
        }
        let Some((version, Parsed::Protobuf(old))) = read(version) else { continue };
        for ((message, number), before) in fields(&old) {
            let Some(now) = added.remove(&(message.clone(), number)) else { continue };
            let (is, was) = (ResolvedType::of(&now.field_type, new), ResolvedType::of(&before.field_type, &old));
            if is.is_readable_as(&was) && (now.name == before.name || is_similar_name(&now.name, &before.name)) {
                continue;
            }
            let text = format!(
                "number {number} of message \"{message}\" was {} \"{}\" in {version}, and is now {} \"{}\", so data of \
                 that version is misread",
                was.describe(),
                before.name,
                is.describe(),
                now.name
            );
            let remedy = format!("give \"{}\" an unused number, and reserve {number}", now.name);
            all.push(advice(Code::NumberReused, format!("#/{}/{number}", message.replace('.', "/")), text, remedy));
        }
    }
    all.truncate(MAX_REPORTED);
    all
}

/// A file's own messages by name.
fn messages(schema: &Schema) -> impl Iterator<Item = (&str, &Message)> {
    schema.definitions().filter_map(|definition| match &definition.body {
        Body::Message(message) if schema.declares(definition) => Some((&*definition.local_name, message)),
        _ => None,
    })
}

/// Their fields, by message and number.
fn fields(schema: &Schema) -> impl Iterator<Item = ((String, i32), &Field)> {
    messages(schema)
        .flat_map(|(name, message)| message.all_fields().map(move |field| ((name.to_owned(), field.number), field)))
}
