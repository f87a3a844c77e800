//! Finds name collisions among the fields, oneofs, types and enum values of a message or file. Enum values belong to
//! the scope that encloses their enum.

use std::collections::HashMap;

use crate::schema::protobuf::{Body, Definition, Message, Schema, TypeId};

pub(super) struct Scope<'a>(Vec<Declaration<'a>>);

/// A named declaration.
#[derive(Clone, Copy)]
struct Declaration<'a> {
    name: &'a str,
    kind: &'static str,
    /// The name of the parent or, for a type, its own qualified name.
    of: &'a str,
}

impl<'a> Scope<'a> {
    /// Collects a scope's names. `around` is the message (`None` at file level), and `types` are the types that it
    /// declares.
    pub(super) fn of(schema: &'a Schema, around: Option<(&'a Definition, &'a Message)>, types: &[TypeId]) -> Scope<'a> {
        let mut all = Vec::new();
        if let Some((definition, message)) = around {
            let of = &*definition.local_name;
            let members = message.oneofs.iter().flat_map(|oneof| &oneof.fields);
            let fields = message.fields.iter().chain(members);
            all.extend(fields.map(|field| Declaration { name: &field.name, kind: "field", of }));
            all.extend(message.oneofs.iter().map(|oneof| Declaration { name: &oneof.name, kind: "oneof", of }));
        }
        for definition in types.iter().map(|id| schema.get(*id)) {
            let (name, of) = (&*definition.name, &*definition.local_name);
            match &definition.body {
                Body::Message(_) => all.push(Declaration { name, kind: "message", of }),
                Body::Enum(constants) => {
                    all.push(Declaration { name, kind: "enum", of });
                    let constants = constants.constants.iter();
                    all.extend(constants.map(|constant| Declaration { name: &constant.name, kind: "constant", of }));
                }
            }
        }
        Scope(all)
    }

    /// Returns each duplicate name with descriptions of both declarations. Duplicate fields are reported separately.
    pub(super) fn duplicates(&self) -> impl Iterator<Item = (&'a str, String, String)> {
        let mut first_by_name: HashMap<&str, Declaration<'_>> = HashMap::new();
        self.0.iter().filter_map(move |one| {
            let first = *first_by_name.entry(one.name).or_insert(*one);
            let is_duplicate = !std::ptr::eq(first.name, one.name) && (first.kind, one.kind) != ("field", "field");
            is_duplicate.then(|| (one.name, first.describe(), one.describe()))
        })
    }
}

impl Declaration<'_> {
    fn describe(&self) -> String {
        match self.kind {
            "message" | "enum" => format!("{} \"{}\"", self.kind, self.of),
            "constant" => format!("value \"{}\" of enum \"{}\"", self.name, self.of),
            kind => format!("{kind} \"{}.{}\"", self.of, self.name),
        }
    }
}
