//! Compares two enums by number.

use std::collections::HashMap;

use crate::compat::consumer::cause::Cause;
use crate::compat::consumer::text::quoted;
use crate::compat::decoding::protobuf::names::normalize_name;
use crate::compat::decoding::protobuf::types::ResolvedType;
use crate::schema::protobuf::Enum;

/// What a reader does with a number that its enum lacks.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum UnknownNumber {
    /// An open enum keeps it.
    Kept,
    /// A closed enum leaves the field unset.
    Unset,
    /// An unset required field fails the whole message.
    Rejected,
}

/// Returns the reader's problems with the writer's enum values. Each enum is given with its name.
pub(super) fn compare(reader: (&str, &Enum), writer: (&str, &Enum), unknown: UnknownNumber) -> Vec<Cause> {
    let (read, written) = (Table::of(reader), Table::of(writer));
    let (mut causes, mut values) = (Vec::new(), Vec::new());
    for constant in &writer.1.constants {
        let number = constant.number;
        // Several names may share a number. Check each number once, at its first name.
        let Some(names) = written.names.get(&number).filter(|names| names[0].0 == &*constant.name) else { continue };
        let is_elsewhere = |names: &[Name<'_>], other: &Table<'_>| {
            names.iter().any(|(_, key)| other.numbers.get(key).is_some_and(|other| *other != number))
        };
        let is_here = |(name, key): &Name<'_>| [*name, key].iter().any(|it| read.numbers.get(*it) == Some(&number));
        match read.names.get(&number) {
            Some(_) if names.iter().any(is_here) => {}
            Some(own) => {
                let is_reuse = is_elsewhere(names, &read) || is_elsewhere(own, &written);
                causes.push(Cause::ValueName {
                    number,
                    reader: quoted(own[0].0),
                    writer: quoted(names[0].0),
                    is_reuse,
                });
            }
            None if unknown != UnknownNumber::Kept || is_elsewhere(names, &read) => {
                values.push(format!("{} = {number}", quoted(&constant.name)));
            }
            None => {}
        }
    }
    if !values.is_empty() {
        causes.push(Cause::Values { values, is_rejected: unknown == UnknownNumber::Rejected });
    }
    causes
}

/// A value's name as written, and normalized without the enum's prefix.
type Name<'s> = (&'s str, String);

struct Table<'s> {
    names: HashMap<i32, Vec<Name<'s>>>,
    /// The number of each value, by its written and its normalized name.
    numbers: HashMap<String, i32>,
}

impl<'s> Table<'s> {
    fn of((name, of): (&str, &'s Enum)) -> Table<'s> {
        let prefix = normalize_name(name.rsplit('.').next().unwrap_or_default());
        let mut table = Table { names: HashMap::new(), numbers: HashMap::new() };
        for constant in &of.constants {
            let key = normalize_name(&constant.name);
            let key = key.strip_prefix(&prefix).unwrap_or(&key).to_owned();
            table.numbers.entry(key.clone()).or_insert(constant.number);
            table.numbers.insert(constant.name.to_string(), constant.number);
            table.names.entry(constant.number).or_default().push((&constant.name, key));
        }
        table
    }
}

/// Whether a value of an enum has the number 0.
pub(super) fn is_zero(of: ResolvedType<'_>, name: &str) -> bool {
    let ResolvedType::Enum(_, of) = of else { return false };
    of.constants.iter().any(|constant| constant.number == 0 && *constant.name == *name)
}
