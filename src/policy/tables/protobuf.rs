//! The columns of a Protobuf schema. All of them are nullable.

use std::collections::HashSet;

use super::columns::{Budget, Column, DataType, Place, Role};
use crate::policy::outline::protobuf::{full_name, message_of};
use crate::policy::version::Version;
use crate::schema::protobuf::{Definition, Field, FieldType, Label, Scalar, Schema, Target, TypeId, is_well_known};

/// A record may be any message of the file. The likely ones are the first, and those that no other one uses, and
/// those that are roots in the `other` version.
pub fn roots(schema: &Schema, version: &Version, other: &[Column], budget: &mut Budget) -> Result<Vec<Column>, String> {
    let mut used = HashSet::new();
    for id in schema.ids() {
        let fields = message_of(schema.get(id)).into_iter().flat_map(|message| message.all_fields());
        used.extend(fields.filter_map(|field| field.field_type.target()).filter(|used| *used != Target::Declared(id)));
    }
    let messages = schema.main().types.iter().copied().filter(|id| message_of(schema.get(*id)).is_some());
    let other: HashSet<_> = other.iter().map(|root| &*root.name).collect();
    let is_likely = |id: TypeId| !used.contains(&Target::Declared(id)) || other.contains(&*schema.get(id).name);
    let roots = messages.enumerate().filter(|(position, id)| *position == 0 || is_likely(*id));

    let imports = version.imports.iter().enumerate().filter(|(_, import)| import.text.is_some());
    let import_of_file = [None].into_iter().chain(imports.map(|(position, _)| Some(position))).collect();
    let mut flattener = Flattener { main: schema, import_of_file, enclosing: Vec::new(), budget };
    roots.map(|(_, id)| flattener.root(id)).collect()
}

struct Flattener<'a> {
    main: &'a Schema,
    import_of_file: Vec<Option<usize>>,
    /// The full names of the messages around the current column.
    enclosing: Vec<String>,
    budget: &'a mut Budget,
}

/// A field with the schema that declares it, which is another one for a well-known type.
#[derive(Clone, Copy)]
struct DeclaredField<'a> {
    schema: &'a Schema,
    field: &'a Field,
    /// The declaration as written, with its options.
    text: &'a str,
    place: Place,
}

impl<'a> Flattener<'a> {
    fn root(&mut self, id: TypeId) -> Result<Column, String> {
        let definition = self.main.get(id);
        let place = Place { import: None, offset: definition.span.start };
        let column = self.column(&definition.name, Role::Field, place)?;
        Ok(Column { data_type: DataType::Struct, children: self.fields(self.main, definition, place)?, ..column })
    }

    fn column(&mut self, name: &str, role: Role, place: Place) -> Result<Column, String> {
        Ok(Column { is_nullable: true, ..self.budget.column(name, role, place, self.enclosing.len())? })
    }

    fn fields(&mut self, schema: &'a Schema, definition: &'a Definition, around: Place) -> Result<Vec<Column>, String> {
        let Some(message) = message_of(definition) else { return Ok(Vec::new()) };
        let file = schema.file(definition);
        let name = full_name(file, definition);
        // A user cannot edit a well-known type, so its columns are reported at the field that uses it.
        let import = if is_well_known(&name) { None } else { self.import_of_file.get(definition.file).copied() };
        let place_at = |offset| import.map_or(around, |import| Place { import, offset });
        let declared = |field: &'a Field| DeclaredField {
            schema,
            field,
            text: &file.text[field.span.clone()],
            place: place_at(field.span.start),
        };

        self.enclosing.push(name);
        let mut columns = Vec::new();
        for field in &message.fields {
            columns.push(self.field(declared(field))?);
        }
        for oneof in &message.oneofs {
            let column = self.column(&oneof.name, Role::Oneof, place_at(oneof.span.start))?;
            let children = oneof.fields.iter().map(|field| self.field(declared(field))).collect::<Result<_, _>>()?;
            columns.push(Column { data_type: DataType::Union, children, ..column });
        }
        for group in &message.groups {
            columns.push(self.column(&group.field_name, Role::Field, place_at(definition.span.start))?);
        }
        self.enclosing.pop();
        Ok(columns)
    }

    fn field(&mut self, declared: DeclaredField<'a>) -> Result<Column, String> {
        let DeclaredField { schema, field, place, .. } = declared;
        // The registry's normalization writes a map as a list of entries.
        let entry = field.field_type.target().map(|target| schema.target(target)).and_then(|(schema, id)| {
            let message = message_of(schema.get(id)).filter(|message| message.map_entry)?;
            let [key, value] = &message.fields[..] else { return None };
            Some((schema, key, value))
        });
        let column = match (entry, field.label) {
            (Some((schema, key, value)), _) => {
                let column = self.column(&field.name, Role::Field, place)?;
                self.map(column, &key.field_type, &value.field_type, DeclaredField { schema, ..declared })?
            }
            (None, Some(Label::Repeated)) => {
                let children = vec![self.typed("element", Role::Element, &field.field_type, declared)?];
                Column { data_type: DataType::List, children, ..self.column(&field.name, Role::Field, place)? }
            }
            (None, _) => self.typed(&field.name, Role::Field, &field.field_type, declared)?,
        };
        Ok(Column { number: Some(field.number), ..column })
    }

    fn map(
        &mut self,
        column: Column,
        key: &FieldType,
        value: &FieldType,
        declared: DeclaredField<'a>,
    ) -> Result<Column, String> {
        let key = self.typed("key", Role::Element, key, declared)?;
        let value = self.typed("value", Role::Element, value, declared)?;
        Ok(Column { data_type: DataType::Map, children: vec![key, value], ..column })
    }

    fn typed(
        &mut self,
        name: &str,
        role: Role,
        field_type: &FieldType,
        declared: DeclaredField<'a>,
    ) -> Result<Column, String> {
        let column = self.column(name, role, declared.place)?;
        let (schema, id) = match field_type {
            FieldType::Scalar(scalar) => return Ok(Column { data_type: of_scalar(*scalar), ..column }),
            FieldType::Map(entry) => return self.map(column, &entry.0, &entry.1, declared),
            FieldType::Named(named) => {
                let unknown = || format!("type {:?} is not defined", named.written);
                declared.schema.target(named.target.ok_or_else(unknown)?)
            }
        };
        let definition = schema.get(id);
        let type_name = full_name(schema.file(definition), definition);
        self.budget.spend(type_name.len())?;
        let data_type = match type_name.as_str() {
            _ if message_of(definition).is_none() => DataType::String,
            _ if self.enclosing.contains(&type_name) => DataType::Recursive,
            "google.protobuf.Struct" | "google.protobuf.Value" | "google.protobuf.ListValue" => DataType::Recursive,
            "google.protobuf.Timestamp" => DataType::Logical("timestamp-millis"),
            "google.type.Date" => DataType::Logical("date"),
            "google.type.TimeOfDay" => DataType::Logical("time-millis"),
            "confluent.type.Variant" => DataType::Logical("variant"),
            "confluent.type.Decimal" => {
                self.budget.spend(declared.text.len())?;
                DataType::decimal(parameter(declared.text, "precision"), parameter(declared.text, "scale"))
            }
            _ => {
                let children = self.fields(schema, definition, declared.place)?;
                return Ok(Column { data_type: DataType::Struct, children, ..column });
            }
        };
        Ok(Column { data_type, ..column })
    }
}

/// An unsigned 32-bit number does not fit into an int.
fn of_scalar(scalar: Scalar) -> DataType {
    match scalar {
        Scalar::Bool => DataType::Boolean,
        Scalar::Bytes => DataType::Binary,
        Scalar::String => DataType::String,
        Scalar::Float => DataType::Float,
        Scalar::Double => DataType::Double,
        Scalar::Int32 | Scalar::Sint32 | Scalar::Sfixed32 => DataType::Int,
        Scalar::Uint32 | Scalar::Fixed32 => DataType::Long,
        Scalar::Int64 | Scalar::Sint64 | Scalar::Sfixed64 | Scalar::Uint64 | Scalar::Fixed64 => DataType::Long,
    }
}

/// A number in the `params` of `confluent.field_meta`, whose entries are written as `{key: "scale", value: "2"}`.
fn parameter(declaration: &str, key: &str) -> Option<u32> {
    let texts = |entry| str::split(entry, ['"', '\'']).skip(1).step_by(2);
    let entry = declaration.split(['{', '}']).find(|entry| texts(*entry).any(|text| text == key))?;
    texts(entry).find_map(|text| text.parse().ok())
}
