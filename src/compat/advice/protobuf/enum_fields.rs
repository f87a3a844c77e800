//! Decides whether a field keeps its values if its type is an enum on either side.

use std::collections::{HashMap, HashSet};
use std::rc::Rc;

use super::enums::stems;
use super::fields::FieldPair;
use super::{Adviser, quoted_list};
use crate::codes::Code;
use crate::compat::advice::model::Misread;
use crate::compat::decoding::breaks::Breaks;
use crate::compat::decoding::protobuf::types::{ResolvedType, data_loss};
use crate::compat::model::direction::Direction;
use crate::compat::model::names::{are_alike, are_opposite};
use crate::schema::protobuf::{Enum, FieldType, Label, Scalar, Schema};

/// The names that stand for "no value" at number 0.
const PLACEHOLDERS: [&str; 7] = ["unspecified", "unknown", "undefined", "unset", "none", "invalid", "default"];

/// How a reader's enum treats the values of a writer's.
pub(super) struct EnumReading {
    /// The first value that the reader misreads, or else the first that it lacks or spells differently.
    pub loss: Option<String>,
    /// The writer's values whose numbers the reader lacks, as a list for a message.
    unknown: Option<String>,
    /// Whether one name has different numbers.
    is_renumbered: bool,
    /// Whether one number has names that differ in more than their prefix or style.
    has_other_names: bool,
}

impl EnumReading {
    fn of(reader: (&str, &Enum), writer: (&str, &Enum)) -> EnumReading {
        let numbers: HashMap<_, _> = reader.1.constants.iter().map(|value| (&value.name, value.number)).collect();
        let read = stems(reader.0, reader.1);
        let all_stems: HashSet<&String> = read.iter().map(|(_, stem)| stem).collect();
        let mut by_number: HashMap<i32, Vec<_>> = HashMap::new();
        for (value, stem) in &read {
            by_number.entry(value.number).or_default().push((&value.name, stem));
        }
        let keeps_meaning = |number: i32, stem: &String, read: &String| {
            let is_respelled = !all_stems.contains(stem) && are_alike(stem, read) && !are_opposite(stem, read);
            stem == read || is_respelled || number == 0 && is_placeholder(stem) && is_placeholder(read)
        };
        let misread = stems(writer.0, writer.1).into_iter().find_map(|(value, stem)| {
            let names = by_number.get(&value.number)?;
            let is_kept =
                names.iter().any(|(name, read)| **name == value.name || keeps_meaning(value.number, &stem, read));
            (!is_kept).then(|| format!("\"{}\" is read as \"{}\"", value.name, names[0].0))
        });

        let written = &writer.1.constants;
        let unknown = written.iter().filter(|value| !by_number.contains_key(&value.number));
        let unknown = Vec::from_iter(unknown.map(|value| &*value.name));
        let first_difference =
            || data_loss(&ResolvedType::Enum(writer.0, writer.1), &ResolvedType::Enum(reader.0, reader.1));
        EnumReading {
            has_other_names: misread.is_some(),
            loss: misread.or_else(first_difference),
            unknown: (!unknown.is_empty()).then(|| quoted_list(&unknown)),
            is_renumbered: written.iter().any(|value| numbers.get(&value.name).is_some_and(|at| *at != value.number)),
        }
    }
}

fn is_placeholder(stem: &str) -> bool {
    PLACEHOLDERS.iter().any(|word| stem.starts_with(word) || stem.ends_with(word))
}

impl Adviser<'_> {
    /// None unless both types are enums. The result is cached, because many fields may share them.
    pub(super) fn enum_reading(
        &mut self,
        reader: &ResolvedType<'_>,
        writer: &ResolvedType<'_>,
    ) -> Option<Rc<EnumReading>> {
        let (ResolvedType::Enum(name, read), ResolvedType::Enum(written_name, written)) = (reader, writer) else {
            return None;
        };
        let addresses = [*read, *written].map(|of| std::ptr::from_ref(of) as usize);
        let compare = || Rc::new(EnumReading::of((name, read), (written_name, written)));
        Some(self.enum_cache.entry(addresses).or_insert_with(compare).clone())
    }

    /// The loss of a field with another type. `readers` are those whose type does not describe all values.
    pub(super) fn misread_of_retyped(
        &mut self,
        pair: &FieldPair<'_>,
        (new, old): (&FieldType, &FieldType),
        readers: Breaks,
    ) -> Misread {
        let (new, old) = ((new, self.new), (old, self.old));
        let keeping = Breaks {
            backward: self.enum_keeps_values(new, old, Direction::Backward),
            forward: self.enum_keeps_values(old, new, Direction::Forward),
        };
        let (is, was) = (ResolvedType::of(new.0, new.1), ResolvedType::of(old.0, old.1));
        let has_enum_reader = match readers.backward && self.change.promises(Direction::Backward) {
            true => matches!(is, ResolvedType::Enum(..)),
            false => matches!(was, ResolvedType::Enum(..)),
        };
        let is_renumbered = self.enum_reading(&is, &was).is_some_and(|reading| reading.is_renumbered);
        Misread { is_only_for_new_changes: has_enum_reader && !is_renumbered, ..pair.misread(readers.without(keeping)) }
    }

    /// Whether the reader is an enum that gets each value. An open one keeps the 32-bit numbers that it has no name for.
    fn enum_keeps_values(
        &mut self,
        reader: (&FieldType, &Schema),
        writer: (&FieldType, &Schema),
        direction: Direction,
    ) -> bool {
        let (read, written) = (ResolvedType::of(reader.0, reader.1), ResolvedType::of(writer.0, writer.1));
        if let Some(reading) = self.enum_reading(&read, &written) {
            // An enum that gains a value is only a warning.
            let drops_values = reading.unknown.is_some() && is_closed(reader) && direction == Direction::Backward;
            return !(reading.is_renumbered || reading.has_other_names || drops_values);
        }
        matches!((read, written), (ResolvedType::Enum(..), ResolvedType::Scalar(Scalar::Int32 | Scalar::Bool)))
            && !is_closed(reader)
    }

    /// Reports a value that old readers treat as unset, so that they reject the message which requires it.
    pub(super) fn required_enum(&mut self, pair: &FieldPair<'_>) {
        let (new, old) = (&pair.new.field_type, &pair.old.field_type);
        if pair.old.label != Some(Label::Required)
            || !self.change.promises(Direction::Forward)
            || !is_closed((old, self.old))
        {
            return;
        }
        let (is, was) = (ResolvedType::of(new, self.new), ResolvedType::of(old, self.old));
        let (Some(reading), ResolvedType::Enum(_, values)) = (self.enum_reading(&was, &is), is) else { return };
        let Some(names) = &reading.unknown else { return };
        let (element, version) = (&pair.element, &self.version);
        let message =
            format!("required {element} gained {names}; readers using {version} reject each message with such a value");
        let numbers = Vec::from_iter(values.constants.iter().map(|value| value.number.to_string()));
        let misread = Misread { state: numbers.join(","), ..pair.misread(Direction::Forward) }.only_for_new_changes();
        let remedy = format!("add an optional field for {names}");
        self.report_misread(Code::EnumGrew, pair.path.clone(), message, remedy, Some(misread));
    }
}

/// Whether a type is declared in a proto2 file, whose enums treat an unknown number as unset.
fn is_closed((field_type, schema): (&FieldType, &Schema)) -> bool {
    field_type.target().is_some_and(|target| {
        let (declaring, id) = schema.target(target);
        !declaring.file(declaring.get(id)).proto3
    })
}
