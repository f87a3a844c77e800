//! The columns of an Avro schema.

use std::collections::{HashMap, HashSet};

use super::columns::{Budget, Column, DataType, Place, Role};
use crate::policy::outline::Outline;
use crate::schema::avro::{Kind, Primitive, Record, Schema, TypeId};

/// Readers ignore other names.
const LOGICAL_TYPES: [&str; 11] = [
    "date",
    "duration",
    "time-millis",
    "time-micros",
    "timestamp-millis",
    "timestamp-micros",
    "timestamp-nanos",
    "local-timestamp-millis",
    "local-timestamp-micros",
    "local-timestamp-nanos",
    "variant",
];

/// The type graph has no offsets, so they come from `outline`.
pub fn roots(schema: &Schema, outline: &Outline, budget: &mut Budget) -> Result<Vec<Column>, String> {
    let places = outline.items.iter().map(|item| (&*item.path, Place { import: item.import, offset: item.offset }));
    let mut flattener = Flattener { schema, places: places.collect(), enclosing: Vec::new(), budget };
    Ok(vec![flattener.column("", Role::Field, Place::default(), schema.root())?])
}

struct Flattener<'a> {
    schema: &'a Schema,
    /// By the full name of a field.
    places: HashMap<&'a str, Place>,
    /// The types around the current column.
    enclosing: Vec<TypeId>,
    budget: &'a mut Budget,
}

impl Flattener<'_> {
    fn column(&mut self, name: &str, role: Role, place: Place, mut id: TypeId) -> Result<Column, String> {
        let mut column = self.budget.column(name, role, place, self.enclosing.len())?;
        if let Kind::Union(all) = self.schema.kind(id) {
            let branches = self.without_null(all);
            column.is_nullable = branches.len() < all.len();
            if let ([only], true) = (&branches[..], column.is_nullable) {
                id = *only;
            }
        }
        let is_record = matches!(self.schema.kind(id), Kind::Record(_));
        column.data_type =
            if is_record && self.enclosing.contains(&id) { DataType::Recursive } else { self.data_type(id) };

        self.enclosing.push(id);
        column.children = match (self.schema.kind(id), &column.data_type) {
            (Kind::Record(record), DataType::Struct) => self.fields(record, place)?,
            (Kind::Array(items), _) => vec![self.column("element", Role::Element, place, *items)?],
            (Kind::Map(values), _) => vec![self.column("value", Role::Element, place, *values)?],
            (Kind::Union(all), _) => self.branches(all, place)?,
            _ => Vec::new(),
        };
        self.enclosing.pop();
        Ok(column)
    }

    fn fields(&mut self, record: &Record, around: Place) -> Result<Vec<Column>, String> {
        let mut columns = Vec::new();
        for field in &record.fields {
            let aliases = field.aliases.iter().map(|alias| size_of::<String>() + alias.len());
            self.budget.spend(record.name.full().len() + aliases.sum::<usize>())?;
            let place = self.places.get(&*format!("{}.{}", record.name.full(), field.name)).copied().unwrap_or(around);
            let aliases = field.aliases.iter().map(ToString::to_string).collect();
            columns.push(Column { aliases, ..self.column(&field.name, Role::Field, place, field.kind)? });
        }
        Ok(columns)
    }

    /// Each is named after its type, without the namespace unless an earlier branch has that name.
    fn branches(&mut self, all: &[TypeId], place: Place) -> Result<Vec<Column>, String> {
        let mut columns = Vec::new();
        let mut short_names = HashSet::new();
        for id in self.without_null(all) {
            let kind = self.schema.kind(id);
            let name = match kind.names() {
                Some((name, _)) if short_names.insert(name.short()) => name.short(),
                _ => kind.branch_name(),
            };
            columns.push(Column { is_nullable: true, ..self.column(name, Role::Branch, place, id)? });
        }
        Ok(columns)
    }

    fn without_null(&self, branches: &[TypeId]) -> Vec<TypeId> {
        let is_null = |id: &TypeId| matches!(self.schema.kind(*id), Kind::Primitive(Primitive::Null));
        branches.iter().copied().filter(|id| !is_null(id)).collect()
    }

    fn data_type(&self, id: TypeId) -> DataType {
        let text = |key| self.schema.property(id, key).unwrap_or_default().trim_matches('"');
        if let Some(data_type) = DataType::of_connect_name(text("connect.name")) {
            return data_type;
        }
        let logical = text("logicalType");
        let number = |key| self.schema.property(id, key)?.parse().ok();
        let known = LOGICAL_TYPES.into_iter().find(|known| *known == logical);
        match (self.schema.kind(id), known) {
            (Kind::Primitive(Primitive::Bytes) | Kind::Fixed(_), _) if logical == "decimal" => {
                DataType::decimal(number("precision"), number("scale"))
            }
            (Kind::Primitive(Primitive::Int | Primitive::Long) | Kind::Fixed(_) | Kind::Record(_), Some(name)) => {
                DataType::Logical(name)
            }
            (Kind::Primitive(Primitive::Boolean), _) => DataType::Boolean,
            (Kind::Primitive(Primitive::Int), _) => DataType::Int,
            (Kind::Primitive(Primitive::Long), _) => DataType::Long,
            (Kind::Primitive(Primitive::Float), _) => DataType::Float,
            (Kind::Primitive(Primitive::Double), _) => DataType::Double,
            (Kind::Primitive(Primitive::String) | Kind::Enum(_), _) => DataType::String,
            (Kind::Primitive(Primitive::Bytes) | Kind::Fixed(_), _) => DataType::Binary,
            (Kind::Record(_), _) => DataType::Struct,
            (Kind::Union(_), _) => DataType::Union,
            (Kind::Array(_), _) => DataType::List,
            (Kind::Map(_), _) => DataType::Map,
            (Kind::Primitive(Primitive::Null) | Kind::Unresolved(_), _) => DataType::Undeclared,
        }
    }
}
