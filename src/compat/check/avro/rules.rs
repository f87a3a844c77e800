//! Avro's resolution rules, one function each. None of them descends into nested types.

use crate::schema::avro::{Enum, Field, Fixed, Kind, Primitive, Record};

/// Whether the short names are equal, or the reader has an alias for the writer's full name. The writer's aliases are
/// ignored.
pub(crate) fn names_match(reader: &Kind, writer: &Kind) -> bool {
    let (Some((reader, aliases)), Some((writer, _))) = (reader.names(), writer.names()) else { return true };
    reader.short() == writer.short() || aliases.hold(writer.full())
}

/// Whether two types share no name, field or symbol. Affects messages only.
pub(crate) fn are_unrelated(reader: &Kind, writer: &Kind) -> bool {
    let have_nothing_in_common = || match (reader, writer) {
        (Kind::Record(reader), Kind::Record(writer)) => {
            let is_new = |(at, field): (usize, &Field)| matches!(source(field, writer, at), Source::Missing);
            let have_fields = !reader.fields.is_empty() || !writer.fields.is_empty();
            have_fields && reader.fields.iter().enumerate().all(is_new)
        }
        (Kind::Enum(reader), Kind::Enum(writer)) => !writer.symbols.iter().any(|symbol| reader.has(symbol)),
        _ => false,
    };
    // In a forward check, the writer has the alias.
    !names_match(reader, writer) && !names_match(writer, reader) && have_nothing_in_common()
}

/// Whether two fixed types have the same size.
pub(crate) fn sizes_match(reader: &Fixed, writer: &Fixed) -> bool {
    reader.size == writer.size
}

/// Whether the reader's enum has every symbol of the writer's, or a default. Order and the writer's default are
/// irrelevant.
pub(crate) fn reads_symbols(reader: &Enum, writer: &Enum) -> bool {
    reader.default.is_some() || reader.symbols == writer.symbols || missing_symbols(reader, writer).next().is_none()
}

/// The symbols that the writer has and the reader lacks.
pub(crate) fn missing_symbols<'s>(reader: &'s Enum, writer: &'s Enum) -> impl Iterator<Item = &'s str> {
    writer.symbols.iter().map(|symbol| &**symbol).filter(|symbol| !reader.has(symbol))
}

/// Whether the writer may lack this reader field, which requires a default. `null` is a valid default.
pub(crate) fn can_be_missing(field: &Field) -> bool {
    field.default.is_some()
}

/// Whether a type is an enum with a default. If a missing field has such a type and no default of its own, the library
/// compares the enum with the writer's whole record, and reports a type mismatch.
pub(crate) fn falls_back_on_enum(kind: &Kind) -> bool {
    matches!(kind, Kind::Enum(symbols) if symbols.default.is_some())
}

/// Whether the types are equal, or the writer's can be promoted to the reader's.
pub(crate) fn reads_primitive(reader: Primitive, writer: Primitive) -> bool {
    use Primitive::{Bytes, Double, Float, Int, Long, String};
    reader == writer
        || matches!(
            (writer, reader),
            (Int, Long | Float | Double) | (Long, Float | Double) | (Float, Double) | (String, Bytes) | (Bytes, String)
        )
}

/// Which of the writer's fields a reader's field reads.
pub(crate) enum Source {
    Missing,
    /// The field at this index.
    At(usize),
    /// The first of several matches by name or alias.
    Ambiguous(usize),
}

/// Finds a reader's field in the writer by its name and by its aliases; aliases of the writer do not count.
pub(crate) fn source(reader: &Field, writer: &Record, same_place: usize) -> Source {
    let direct = match writer.fields.get(same_place) {
        Some(field) if field.name == reader.name => Some(same_place),
        _ => writer.position(&reader.name),
    };
    let by_alias = reader.aliases.iter().filter_map(|alias| writer.position(alias));
    let mut found = direct.into_iter().chain(by_alias);
    match (found.next(), found.next()) {
        (None, _) => Source::Missing,
        (Some(at), None) => Source::At(at),
        (Some(first), Some(_)) => Source::Ambiguous(first),
    }
}
