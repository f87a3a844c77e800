//! The resolved type graph. A name resolves to its defining node, so node identity equals object identity in the
//! registry's checker.

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::sync::OnceLock;

use super::name::Name;

/// A schema with its names resolved.
#[derive(Clone, Debug)]
pub struct Schema {
    pub(super) types: Vec<Type>,
    pub(super) root: TypeId,
    pub(super) has_field_aliases: bool,
    pub(super) has_errors: bool,
    /// The short names shared by several types, computed on demand.
    pub(super) ambiguous: OnceLock<HashSet<Box<str>>>,
}

/// A node of one [`Schema`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct TypeId(pub(super) u32);

/// A node and its extra properties.
#[derive(Clone, Debug)]
pub(super) struct Type {
    pub(super) kind: Kind,
    pub(super) properties: Box<[Property]>,
    /// Whether it is referenced more than once.
    pub(super) shared: bool,
}

/// The kind and content of a type.
#[derive(Clone, Debug)]
pub enum Kind {
    /// A primitive type.
    Primitive(Primitive),
    /// An array, with its item type.
    Array(TypeId),
    /// A map, with its value type.
    Map(TypeId),
    /// A union, with its branches.
    Union(Box<[TypeId]>),
    /// A record or error.
    Record(Box<Record>),
    /// An enum.
    Enum(Box<Enum>),
    /// A fixed number of bytes.
    Fixed(Box<Fixed>),
    /// A forward reference, by full name. It occurs only during parsing, never in the result of
    /// [`crate::schema::avro::parse`].
    #[doc(hidden)]
    Unresolved(Box<str>),
}

/// A primitive type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Primitive {
    /// `null`.
    Null,
    /// `boolean`.
    Boolean,
    /// `int`, a 32-bit integer.
    Int,
    /// `long`, a 64-bit integer.
    Long,
    /// `float`, a 32-bit floating-point number.
    Float,
    /// `double`, a 64-bit floating-point number.
    Double,
    /// `bytes`.
    Bytes,
    /// `string`.
    String,
}

/// A record.
#[derive(Clone, Debug)]
pub struct Record {
    /// Its name.
    pub name: Name,
    /// Its aliases, in the form in which the registry's checker compares them.
    pub aliases: Aliases,
    /// The fields, in source order.
    pub fields: Box<[Field]>,
    /// Whether it is declared with the type `error`, which Java's library treats as a record.
    pub is_error: bool,
    pub(super) index: Index,
}

/// A field of a record.
#[derive(Clone, Debug)]
pub struct Field {
    /// Its name.
    pub name: Box<str>,
    /// Its aliases.
    pub aliases: Box<[Box<str>]>,
    /// Its type.
    pub kind: TypeId,
    /// The default as JSON text. A default of `null` is `Some("null")`.
    pub default: Option<Box<str>>,
    /// A hash of its `doc`, unless that is empty.
    pub(crate) doc: Option<u64>,
    pub(super) order: Order,
    pub(crate) properties: Box<[Property]>,
}

/// A field's sort order. Only affects the equality of definitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Order {
    Ascending,
    Descending,
    Ignore,
}

/// An enum.
#[derive(Clone, Debug)]
pub struct Enum {
    /// Its name.
    pub name: Name,
    /// Its aliases, in the form in which the registry's checker compares them.
    pub aliases: Aliases,
    /// The symbols, in source order.
    pub symbols: Box<[Box<str>]>,
    /// The symbol that replaces unknown ones.
    pub default: Option<Box<str>>,
    pub(super) index: Index,
}

/// A fixed type.
#[derive(Clone, Debug)]
pub struct Fixed {
    /// Its name.
    pub name: Name,
    /// Its aliases, in the form in which the registry's checker compares them.
    pub aliases: Aliases,
    /// The size in bytes. Never negative.
    pub size: i32,
}

/// The aliases of a definition, sorted for fast lookup.
#[derive(Clone, Debug, Default)]
pub struct Aliases(Box<[Box<str>]>);

impl Aliases {
    pub(super) fn of(mut names: Vec<Box<str>>) -> Aliases {
        names.sort_unstable();
        names.dedup();
        Aliases(names.into())
    }

    /// Whether the name is an alias.
    pub fn hold(&self, name: &str) -> bool {
        self.0.binary_search_by(|alias| (**alias).cmp(name)).is_ok()
    }

    /// All names, sorted.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = &str> {
        self.0.iter().map(|alias| &**alias)
    }
}

/// An extra attribute of a type, such as `logicalType`.
#[derive(Clone, Debug)]
pub struct Property {
    /// The key.
    pub key: Box<str>,
    /// The value as JSON text.
    pub value: Box<str>,
}

/// A sorted index into a list of names. Empty for small lists.
#[derive(Clone, Debug)]
pub(super) struct Index(Box<[u32]>);

/// Lists up to this length are searched without an index.
const SMALL: usize = 8;

impl Schema {
    /// The root type.
    pub fn root(&self) -> TypeId {
        self.root
    }

    /// The kind and content of a node.
    pub fn kind(&self, id: TypeId) -> &Kind {
        &self.types[id.0 as usize].kind
    }

    /// Whether the node is referenced more than once, including recursively.
    pub fn is_shared(&self, id: TypeId) -> bool {
        self.types[id.0 as usize].shared
    }

    /// Whether any field has an alias.
    pub fn has_field_aliases(&self) -> bool {
        self.has_field_aliases
    }

    /// Whether any record is declared with the type `error`.
    pub fn has_errors(&self) -> bool {
        self.has_errors
    }

    /// The type of a full name, wherever it is defined.
    pub fn named(&self, full: &str) -> Option<&Kind> {
        let mut kinds = self.types.iter().map(|node| &node.kind);
        kinds.find(|kind| kind.names().is_some_and(|(name, _)| name.full() == full))
    }

    pub(crate) fn enums(&self) -> impl Iterator<Item = &Enum> {
        self.types.iter().filter_map(|node| if let Kind::Enum(of) = &node.kind { Some(&**of) } else { None })
    }

    /// The full names of all types.
    pub fn full_names(&self) -> HashSet<&str> {
        self.types.iter().filter_map(|node| node.kind.names()).map(|(name, _)| name.full()).collect()
    }

    /// A type's name for messages: the short name, unless that is ambiguous.
    pub fn called<'n>(&self, name: &'n Name) -> &'n str {
        let ambiguous = self.ambiguous.get_or_init(|| ambiguous(&self.types));
        if ambiguous.contains(name.short()) { name.full() } else { name.short() }
    }

    /// An extra attribute of a node, as JSON text.
    pub fn property(&self, id: TypeId, key: &str) -> Option<&str> {
        let properties = &self.types[id.0 as usize].properties;
        properties.iter().rev().find(|property| &*property.key == key).map(|property| &*property.value)
    }

    /// All extra attributes of a node.
    pub fn properties(&self, id: TypeId) -> &[Property] {
        &self.types[id.0 as usize].properties
    }
}

/// The short names that several full names have.
fn ambiguous(types: &[Type]) -> HashSet<Box<str>> {
    let mut known = HashMap::new();
    let names = types.iter().filter_map(|node| node.kind.names()).map(|(name, _)| name);
    let others = names.filter(|name| *known.entry(name.short()).or_insert(name.full()) != name.full());
    others.map(|name| name.short().into()).collect()
}

impl TypeId {
    /// The node's index, from 0.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

impl Kind {
    /// The name and aliases, where the kind has them.
    pub fn names(&self) -> Option<(&Name, &Aliases)> {
        match self {
            Kind::Record(record) => Some((&record.name, &record.aliases)),
            Kind::Enum(symbols) => Some((&symbols.name, &symbols.aliases)),
            Kind::Fixed(fixed) => Some((&fixed.name, &fixed.aliases)),
            _ => None,
        }
    }

    /// The keyword of the kind, such as `record`.
    pub fn word(&self) -> &'static str {
        match self {
            Kind::Primitive(primitive) => primitive.word(),
            Kind::Array(_) => "array",
            Kind::Map(_) => "map",
            Kind::Union(_) => "union",
            Kind::Record(_) | Kind::Unresolved(_) => "record",
            Kind::Enum(_) => "enum",
            Kind::Fixed(_) => "fixed",
        }
    }

    /// Whether two union branches have the same kind and full name.
    pub fn is_same_branch(&self, other: &Kind) -> bool {
        self.word() == other.word() && self.branch_name() == other.branch_name()
    }

    /// The name that must be unique within a union.
    pub fn branch_name(&self) -> &str {
        match (self, self.names()) {
            (Kind::Unresolved(full), _) => full,
            (_, Some((name, _))) => name.full(),
            _ => self.word(),
        }
    }
}

impl Primitive {
    /// Parses a primitive's keyword.
    pub fn from_word(word: &str) -> Option<Primitive> {
        Some(match word {
            "null" => Primitive::Null,
            "boolean" => Primitive::Boolean,
            "int" => Primitive::Int,
            "long" => Primitive::Long,
            "float" => Primitive::Float,
            "double" => Primitive::Double,
            "bytes" => Primitive::Bytes,
            "string" => Primitive::String,
            _ => return None,
        })
    }

    /// The primitive's keyword.
    pub fn word(self) -> &'static str {
        match self {
            Primitive::Null => "null",
            Primitive::Boolean => "boolean",
            Primitive::Int => "int",
            Primitive::Long => "long",
            Primitive::Float => "float",
            Primitive::Double => "double",
            Primitive::Bytes => "bytes",
            Primitive::String => "string",
        }
    }
}

impl fmt::Display for Primitive {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.word())
    }
}

impl Record {
    /// The index of the field with this name.
    pub fn position(&self, name: &str) -> Option<usize> {
        self.index.find(name, |at| &self.fields[at].name, self.fields.len())
    }

    /// The field with this name.
    pub fn field(&self, name: &str) -> Option<&Field> {
        self.position(name).map(|at| &self.fields[at])
    }
}

impl Enum {
    /// Whether it has a symbol.
    pub fn has(&self, symbol: &str) -> bool {
        self.index.find(symbol, |at| &self.symbols[at], self.symbols.len()).is_some()
    }
}

impl Index {
    /// Builds the index, or returns the position of a duplicate name.
    pub(super) fn of<'n>(names: impl Fn(usize) -> &'n str, length: usize) -> Result<Index, usize> {
        if length <= SMALL {
            let twice = (1..length).find(|&at| (0..at).any(|before| names(before) == names(at)));
            return twice.map_or_else(|| Ok(Index(Box::default())), Err);
        }
        // The length fits in 32 bits, because the JSON reader rejects texts of 4 GiB or more.
        let mut order: Vec<u32> = (0..length as u32).collect();
        order.sort_unstable_by(|&a, &b| names(a as usize).cmp(names(b as usize)).then(a.cmp(&b)));
        let twice = order.windows(2).filter(|pair| names(pair[0] as usize) == names(pair[1] as usize));
        match twice.map(|pair| pair[1] as usize).min() {
            Some(twice) => Err(twice),
            None => Ok(Index(order.into())),
        }
    }

    fn find<'n>(&self, name: &str, names: impl Fn(usize) -> &'n str, length: usize) -> Option<usize> {
        if self.0.is_empty() {
            return (0..length).find(|&at| names(at) == name);
        }
        let found = self.0.binary_search_by(|&at| names(at as usize).cmp(name)).ok()?;
        Some(self.0[found] as usize)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rstest::rstest;

    #[rstest]
    #[case::small(5)]
    #[case::indexed(50)]
    fn index_finds_the_position_of_each_name(#[case] length: usize) {
        let names: Vec<String> = (0..length).map(|at| format!("n{}", (at * 7) % length)).collect();
        let index = Index::of(|at| &names[at], length).unwrap();
        for at in 0..length {
            assert_eq!(index.find(&names[at], |at| &names[at], length), Some(at));
        }
        assert_eq!(index.find("other", |at| &names[at], length), None);
    }

    #[rstest]
    #[case::small(5)]
    #[case::indexed(50)]
    fn duplicate_name_is_reported_at_its_second_position(#[case] length: usize) {
        let mut names: Vec<String> = (0..length).map(|at| format!("n{at}")).collect();
        names[length - 1] = "n1".to_owned();
        names[3] = "n1".to_owned();
        assert_eq!(Index::of(|at| &names[at], length).unwrap_err(), 3);
    }
}
