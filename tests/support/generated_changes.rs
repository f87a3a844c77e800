//! Changes of several edits to one record, written in any format. Each value has an identity that outlasts the edits,
//! so a test knows where it should arrive.

use fastrand::Rng;
use serde_json::{Map, Value, json};

/// No two of these are alike.
const WORDS: &str = "buyer color depot fee gift height invoice journal kiosk label motto night origin parcel quota route \
    seller title usage vendor warning year zone anchor bridge cargo driver engine ferry gate harbor island";

const UNITS: [(&str, &str, &str); 2] = [("millis", "ms", "Timestamp"), ("micros", "us", "MicroTimestamp")];

#[derive(Clone, Debug)]
pub struct Field {
    pub id: usize,
    pub name: String,
    pub number: usize,
    pub kind: Kind,
}

#[derive(Clone, Debug)]
pub enum Kind {
    Text,
    Int,
    Long,
    Flag,
    /// By its position in [`UNITS`].
    Time(usize),
    /// The symbols in the order of their numbers, and their prefix.
    Choice(Vec<&'static str>, &'static str),
    Record(Vec<Field>),
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Edit {
    Add,
    Drop,
    Widen,
    AddSymbol,
    Respell,
    Rename,
    Nest,
    Lift,
    Split,
    ChangeUnit,
    DropSymbol,
    ShiftSymbols,
    Return,
}

const EDITS: [Edit; 13] = {
    use Edit::*;
    [Add, Drop, Widen, AddSymbol, Respell, Rename, Nest, Lift, Split, ChangeUnit, DropSymbol, ShiftSymbols, Return]
};

/// Three versions. The second only drops a field of the first, which the third may bring back.
#[derive(Debug)]
pub struct Change {
    pub versions: [Vec<Field>; 3],
    /// Those that lead to the third, and that have changed something.
    pub edits: Vec<Edit>,
}

struct Generator {
    rng: Rng,
    names: Vec<&'static str>,
    /// Gives each field its identity and its number.
    count: usize,
}

pub fn change(seed: u64) -> Change {
    let mut generator = Generator { rng: Rng::with_seed(seed), names: WORDS.split(' ').collect(), count: 0 };
    generator.rng.shuffle(&mut generator.names);
    let inner = vec![generator.leaf(), generator.leaf()];
    let mut base = Vec::from_iter((0..4).map(|_| generator.leaf()));
    base.push(generator.field(Kind::Record(inner)));
    let gone = generator.field(Kind::Time(0));

    let (mut fields, mut edits) = (base.clone(), Vec::new());
    for _ in 0..generator.rng.usize(1..=4) {
        // Half of the edits are harmless by themselves, so that many changes pass.
        let choices = if generator.rng.bool() { &EDITS[..4] } else { &EDITS[..] };
        let edit = *generator.rng.choice(choices).expect("an edit");
        edits.extend(generator.apply(edit, &mut fields, &gone).map(|()| edit));
    }
    Change { versions: [[&base[..], &[gone]].concat(), base, fields], edits }
}

impl Generator {
    fn field(&mut self, kind: Kind) -> Field {
        self.count += 1;
        Field { id: self.count, name: self.name(), number: self.count, kind }
    }

    fn name(&mut self) -> String {
        self.names.pop().expect("a word").to_owned()
    }

    fn leaf(&mut self) -> Field {
        let choice = Kind::Choice(vec!["NEW", "OPEN", "PAID"], "");
        let kind = self.rng.choice([Kind::Text, Kind::Text, Kind::Int, Kind::Flag, Kind::Time(0), choice]);
        self.field(kind.expect("a kind"))
    }

    /// Edits a record, or one that it holds. None if the chosen field does not allow the edit.
    fn apply(&mut self, edit: Edit, fields: &mut Vec<Field>, gone: &Field) -> Option<()> {
        if edit == Edit::Return {
            let returned = Field { kind: Kind::Time(self.rng.usize(..2)), ..gone.clone() };
            return leaves(fields).iter().all(|(_, field)| field.id != gone.id).then(|| fields.push(returned));
        }
        let fitting = (0..fields.len()).filter(|at| match &fields[*at].kind {
            Kind::Record(_) => true,
            Kind::Int if edit == Edit::Widen => true,
            Kind::Time(_) if edit == Edit::ChangeUnit => true,
            Kind::Choice(..) if matches!(edit, Edit::AddSymbol | Edit::DropSymbol | Edit::ShiftSymbols) => true,
            _ => matches!(edit, Edit::Add | Edit::Drop | Edit::Respell | Edit::Rename | Edit::Nest | Edit::Split),
        });
        let at = self.rng.choice(Vec::from_iter(fitting))?;
        let has_others = fields.len() > 1;
        match (edit, &mut fields[at].kind) {
            (Edit::Lift, Kind::Record(inner)) if inner.len() > 1 => {
                let lifted = inner.remove(0);
                fields.push(lifted);
            }
            (_, Kind::Record(inner)) => return self.apply(edit, inner, gone),
            (Edit::Widen, kind) => *kind = Kind::Long,
            (Edit::ChangeUnit, kind) => *kind = Kind::Time(1),
            (Edit::AddSymbol, Kind::Choice(symbols, _)) if symbols.last() == Some(&"PAID") => symbols.push("SENT"),
            (Edit::DropSymbol, Kind::Choice(symbols, _)) if symbols.last() == Some(&"PAID") => drop(symbols.pop()),
            (Edit::ShiftSymbols, Kind::Choice(symbols, prefix @ "")) => {
                symbols.insert(0, "UNSPECIFIED");
                *prefix = "ST_";
            }
            (Edit::Add, _) => fields.push(self.leaf()),
            (Edit::Drop, _) if has_others => drop(fields.remove(at)),
            (Edit::Respell, _) => fields[at].name += "_value",
            (Edit::Rename, _) => fields[at].name = self.name(),
            (Edit::Nest, _) => fields[at] = self.field(Kind::Record(vec![fields[at].clone()])),
            (Edit::Split, kind) => {
                let parts = [self.field(kind.clone()), self.field(kind.clone())];
                fields.splice(at..=at, parts);
            }
            _ => return None,
        }
        Some(())
    }
}

/// The fields that hold a value, each with the fields of the records on the way to it.
pub fn leaves(fields: &[Field]) -> Vec<(Vec<&Field>, &Field)> {
    let mut all = Vec::new();
    for field in fields {
        match &field.kind {
            Kind::Record(inner) => {
                all.extend(leaves(inner).into_iter().map(|(way, leaf)| ([vec![field], way].concat(), leaf)))
            }
            _ => all.push((Vec::new(), field)),
        }
    }
    all
}

impl Field {
    /// A Protobuf number has its unit only in its name.
    pub fn proto_name(&self) -> String {
        match self.kind {
            Kind::Time(unit) => format!("{}_{}", self.name, UNITS[unit].1),
            _ => self.name.clone(),
        }
    }
}

fn spelled(symbols: &[&str], prefix: &str) -> Vec<String> {
    symbols.iter().map(|symbol| format!("{prefix}{symbol}")).collect()
}

/// Each field is optional, so that registries accept most edits.
pub fn avro(name: &str, fields: &[Field]) -> Value {
    let field = |field: &Field| {
        let type_name = format!("T{}", field.id);
        let kind = match &field.kind {
            Kind::Text => json!("string"),
            Kind::Int => json!("int"),
            Kind::Long => json!("long"),
            Kind::Flag => json!("boolean"),
            Kind::Time(unit) => json!({"type": "long", "logicalType": format!("timestamp-{}", UNITS[*unit].0)}),
            Kind::Choice(symbols, prefix) => {
                let symbols = spelled(symbols, prefix);
                json!({"type": "enum", "name": type_name, "default": symbols[0], "symbols": symbols})
            }
            Kind::Record(inner) => avro(&type_name, inner),
        };
        json!({"name": field.name, "type": ["null", kind], "default": null})
    };
    json!({"type": "record", "name": name, "fields": Vec::from_iter(fields.iter().map(field))})
}

pub fn json_schema(fields: &[Field]) -> Value {
    let property = |field: &Field| {
        let schema = match &field.kind {
            Kind::Text => json!({"type": "string"}),
            Kind::Int => json!({"type": "integer"}),
            Kind::Long => json!({"type": "number"}),
            Kind::Flag => json!({"type": "boolean"}),
            Kind::Time(unit) => json!({"type": "integer", "title": format!("io.debezium.time.{}", UNITS[*unit].2)}),
            Kind::Choice(symbols, prefix) => json!({"type": "string", "enum": spelled(symbols, prefix)}),
            Kind::Record(inner) => json_schema(inner),
        };
        (field.name.clone(), schema)
    };
    json!({"type": "object", "properties": Map::from_iter(fields.iter().map(property))})
}

/// The body of a message. Each enum stands in a message of its own, which scopes its values.
pub fn protobuf(fields: &[Field]) -> String {
    let field = |field: &Field| {
        let name = format!("T{}", field.id);
        let kind = match &field.kind {
            Kind::Text => "string".to_owned(),
            Kind::Int => "int32".to_owned(),
            Kind::Long | Kind::Time(_) => "int64".to_owned(),
            Kind::Flag => "bool".to_owned(),
            Kind::Choice(symbols, prefix) => {
                let values =
                    spelled(symbols, prefix).into_iter().zip(0..).map(|(symbol, at)| format!("{symbol} = {at}; "));
                format!("message {name} {{ enum E {{ {} }} }} {name}.E", values.collect::<String>())
            }
            Kind::Record(inner) => format!("message {name} {{ {} }} {name}", protobuf(inner)),
        };
        format!("{kind} {} = {};\n", field.proto_name(), field.number)
    };
    fields.iter().map(field).collect()
}
