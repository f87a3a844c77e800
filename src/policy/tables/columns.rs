//! The columns of a table, in one form for all formats.

use std::fmt;

/// Deeper columns would endanger the stack.
const MAX_DEPTH: usize = 64;
/// The limit on the memory of one version's columns. A type is repeated for each use, so a small text can have many.
const MAX_BYTES: usize = 16 << 20;
/// The limit on the work for all versions together, in the same unit.
const MAX_TOTAL_BYTES: usize = 256 << 20;

/// A column with its nested columns. A root has the name of its message, or none.
#[derive(Debug, Default)]
pub struct Column {
    pub name: String,
    pub role: Role,
    pub data_type: DataType,
    pub is_nullable: bool,
    /// JSON Schema: whether a record may lack the property, which has no default.
    pub may_be_absent: bool,
    /// Avro: the earlier names of a field.
    pub aliases: Vec<String>,
    /// Protobuf: the field's number.
    pub number: Option<i32>,
    pub place: Place,
    pub children: Vec<Column>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Role {
    #[default]
    Field,
    /// The element of a list, or the key or value of a map.
    Element,
    /// A branch of an Avro or JSON union.
    Branch,
    Oneof,
}

/// Where a column is declared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Place {
    /// The position of its file among the version's imports.
    pub import: Option<usize>,
    pub offset: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum DataType {
    Boolean,
    Int,
    Long,
    Float,
    Double,
    /// Also an enum or a UUID.
    String,
    Binary,
    Decimal {
        precision: u32,
        scale: u32,
    },
    /// Any other logical type, such as a date.
    Logical(&'static str),
    Struct,
    Union,
    List,
    Map,
    /// A type that contains itself.
    Recursive,
    /// The converter has no column type for it.
    #[default]
    Undeclared,
}

impl DataType {
    /// The precision that converters assume if none is declared.
    pub fn decimal(precision: Option<u32>, scale: Option<u32>) -> DataType {
        DataType::Decimal { precision: precision.unwrap_or(38), scale: scale.unwrap_or(0) }
    }

    /// The type that a connector means by one of its own names for a logical type, other than a decimal.
    pub fn of_connect_name(name: &str) -> Option<DataType> {
        match name.strip_prefix("org.apache.kafka.connect.data.")? {
            "Date" => Some(DataType::Logical("date")),
            "Time" => Some(DataType::Logical("time-millis")),
            "Timestamp" => Some(DataType::Logical("timestamp-millis")),
            _ => None,
        }
    }

    /// Whether a table can have a column of this type.
    pub fn is_storable(&self) -> bool {
        !matches!(self, DataType::Recursive | DataType::Undeclared)
    }

    /// Whether `other` is the same kind of number, with more digits.
    pub fn widens_to(&self, other: &DataType) -> bool {
        match (self, other) {
            (DataType::Int, DataType::Long) | (DataType::Float, DataType::Double) => true,
            (DataType::Decimal { precision, scale }, DataType::Decimal { precision: wider, scale: other_scale }) => {
                scale == other_scale && precision < wider
            }
            _ => false,
        }
    }
}

impl fmt::Display for DataType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            DataType::Boolean => "boolean",
            DataType::Int => "int",
            DataType::Long => "long",
            DataType::Float => "float",
            DataType::Double => "double",
            DataType::String => "string",
            DataType::Binary => "binary",
            DataType::Decimal { precision, scale } => return write!(f, "decimal({precision},{scale})"),
            DataType::Logical(name) => name,
            DataType::Struct | DataType::Recursive => "struct",
            DataType::Union => "union",
            DataType::List => "list",
            DataType::Map => "map",
            DataType::Undeclared => "undeclared",
        })
    }
}

/// Counts the columns before they are built.
#[derive(Default)]
pub struct Budget {
    of_version: usize,
    total: usize,
}

impl Budget {
    pub fn start_version(&mut self) -> Result<(), String> {
        self.of_version = 0;
        self.spend(0)
    }

    /// Returns a column without a type yet, at this depth of nesting.
    pub fn column(&mut self, name: &str, role: Role, place: Place, depth: usize) -> Result<Column, String> {
        if depth > MAX_DEPTH {
            return Err(format!("its columns are nested more than {MAX_DEPTH} deep"));
        }
        self.spend(size_of::<Column>() + name.len())?;
        Ok(Column { name: name.to_owned(), role, place, ..Column::default() })
    }

    pub fn spend(&mut self, bytes: usize) -> Result<(), String> {
        self.of_version += bytes;
        self.total += bytes;
        if self.of_version > MAX_BYTES {
            Err("it has too many columns".to_owned())
        } else if self.total > MAX_TOTAL_BYTES {
            Err("the versions up to it have too many columns".to_owned())
        } else {
            Ok(())
        }
    }
}
