//! Parses groups, extensions and services. They are not compared, but their type names must resolve, and advice uses
//! them.

use super::elements::{Extension, FieldType, Group, Label, Reserved, TypeId};
use super::error::ParseError;
use super::parser::{Declared, Open, Parser, Use};

impl Parser<'_> {
    /// Parses a group, after its keyword.
    pub(super) fn group(&mut self, label: Option<Label>, inside: Option<TypeId>) -> Result<Group, ParseError> {
        let name = self.word()?;
        self.require(b'=')?;
        let number = self.integer()?;
        self.require(b'{')?;
        // The flag rejects nested groups, as the registry does. That also bounds this recursion.
        self.is_in_group = true;
        let mut fields = Vec::new();
        while !self.consume(b'}')? {
            let at = self.scanner.at();
            let word = self.word()?;
            if let Declared::Field(field) = self.field(at, word, inside)? {
                self.note(at, &field.field_type, inside);
                fields.push(field);
            }
        }
        self.is_in_group = false;
        Ok(Group { name: name.into(), field_name: name.to_ascii_lowercase().into(), number, label, fields })
    }

    fn note(&mut self, at: usize, field_type: &FieldType, inside: Option<TypeId>) {
        let value = match field_type {
            FieldType::Map(entry) => &entry.1,
            other => other,
        };
        if let FieldType::Named(named) = value {
            self.other_uses.push(Use { written: named.written.clone(), at, inside });
        }
    }

    pub(super) fn extend(&mut self, open: &[Open]) -> Result<(), ParseError> {
        let inside = open.last().map(|open| open.id);
        self.skip_layout()?;
        let at = self.scanner.at();
        let extended = self.name()?;
        self.other_uses.push(Use { written: extended.into(), at, inside });
        self.require(b'{')?;
        while !self.consume(b'}')? {
            if self.consume(b';')? {
                continue;
            }
            let at = self.scanner.at();
            match self.word()? {
                "option" => drop(self.option_statement()?),
                "reserved" => self.reserved(&mut Reserved::default())?,
                word => {
                    if let Declared::Field(field) = self.field(at, word, inside)? {
                        self.note(at, &field.field_type, inside);
                        self.extensions.push(Extension { extended: extended.into(), field });
                    }
                }
            }
        }
        Ok(())
    }

    pub(super) fn service(&mut self, at: usize) -> Result<(), ParseError> {
        let name = self.name()?;
        self.take_name("service", name, at)?;
        self.require(b'{')?;
        while !self.consume(b'}')? {
            if self.consume(b';')? {
                continue;
            }
            let at = self.scanner.at();
            match self.word()? {
                "option" => drop(self.option_statement()?),
                "reserved" => self.reserved(&mut Reserved::default())?,
                "rpc" => self.rpc()?,
                other => return Err(self.invalid_at(at, format!("unexpected {other:?} in a service"))),
            }
        }
        Ok(())
    }

    fn rpc(&mut self) -> Result<(), ParseError> {
        self.name()?;
        self.rpc_type()?;
        let at = self.scanner.at();
        if self.word()? != "returns" {
            return Err(self.invalid_at(at, "expected returns"));
        }
        self.rpc_type()?;
        if !self.consume(b'{')? {
            return self.require(b';');
        }
        while !self.consume(b'}')? {
            if self.consume(b';')? {
                continue;
            }
            let at = self.scanner.at();
            match self.word()? {
                "option" => drop(self.option_statement()?),
                "reserved" => self.reserved(&mut Reserved::default())?,
                other => return Err(self.invalid_at(at, format!("unexpected {other:?} in an rpc"))),
            }
        }
        Ok(())
    }

    fn rpc_type(&mut self) -> Result<(), ParseError> {
        self.require(b'(')?;
        self.skip_layout()?;
        let at = self.scanner.at();
        let written = match self.word()? {
            "stream" => self.word()?,
            word => word,
        };
        self.other_uses.push(Use { written: written.into(), at, inside: None });
        self.require(b')')
    }
}
