//! Parses each distinct text once, however many commits, files and registered versions have it. No IO.
//!
//! The results are kept until the command ends.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::rc::Rc;
use std::sync::Arc;

use crate::api::SchemaType;
use crate::compat::formats::{self, Unreadable};
use crate::compat::model::profile::TOLERANT_PROFILE;
use crate::reconcile::history::references::{NamedReference, borrowed};
use crate::registry::Stored;
use crate::schema::protobuf::Linkage;
use crate::schema::{CanonicalForm, DeclaredNames, Reading};

thread_local! {
    static TEXTS: RefCell<HashMap<TextKey, Rc<ParsedText>>> = RefCell::default();
}

type TextKey = (SchemaType, Arc<str>);

/// The number of each referenced text, with the name of its reference.
type ReferencesKey = Vec<(String, usize)>;

struct ParsedText {
    /// Identifies it among the texts.
    number: usize,
    schema_type: SchemaType,
    text: Arc<str>,
    form: OnceCell<Option<Rc<CanonicalForm>>>,
    /// What a Protobuf file gives to the canonical form and to the validation of those that import it.
    names: OnceCell<DeclaredNames>,
    linkage: OnceCell<Option<Linkage>>,
    linked_forms: RefCell<HashMap<ReferencesKey, Rc<CanonicalForm>>>,
    validities: RefCell<HashMap<ReferencesKey, Validity>>,
}

/// Whether some registry may have accepted a text with its references.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Validity {
    MayBeAccepted,
    /// It uses a type that neither it nor its references define.
    LacksType,
    Rejected,
}

impl ParsedText {
    fn of(schema_type: SchemaType, text: &Arc<str>) -> Rc<ParsedText> {
        TEXTS.with_borrow_mut(|texts| {
            let number = texts.len();
            let known = texts.entry((schema_type, text.clone())).or_insert_with(|| {
                let (form, names, linkage, linked_forms, validities) = Default::default();
                Rc::new(ParsedText {
                    number,
                    schema_type,
                    text: text.clone(),
                    form,
                    names,
                    linkage,
                    linked_forms,
                    validities,
                })
            });
            known.clone()
        })
    }

    fn form(&self) -> Option<Rc<CanonicalForm>> {
        self.form.get_or_init(|| CanonicalForm::read(self.schema_type, &self.text).ok().map(Rc::new)).clone()
    }

    fn names(&self) -> &DeclaredNames {
        self.names.get_or_init(|| DeclaredNames::of_text(&self.text))
    }

    fn linkage(&self) -> Option<&Linkage> {
        self.linkage.get_or_init(|| Linkage::of(&self.text)).as_ref()
    }
}

fn referenced_texts(references: &[NamedReference]) -> (ReferencesKey, Vec<Rc<ParsedText>>) {
    let mut key = ReferencesKey::new();
    let mut texts = Vec::new();
    for NamedReference { name, stored } in references {
        let text = ParsedText::of(stored.schema_type, &stored.text);
        key.push((name.clone(), text.number));
        texts.push(text);
    }
    (key, texts)
}

/// None if the text does not parse.
pub fn canonical_form(schema_type: SchemaType, text: &Arc<str>) -> Option<Rc<CanonicalForm>> {
    ParsedText::of(schema_type, text).form()
}

/// The canonical form, with the names of imported Protobuf types resolved among `references`.
pub fn linked_form(stored: &Stored, references: &[NamedReference]) -> Option<Rc<CanonicalForm>> {
    let own = ParsedText::of(stored.schema_type, &stored.text);
    let form = own.form()?;
    if stored.schema_type != SchemaType::Protobuf {
        return Some(form);
    }
    let (key, imports) = referenced_texts(references);
    let link = || {
        let imported: Vec<_> = imports.iter().map(|import| import.names()).collect();
        Rc::new(Rc::unwrap_or_clone(form).linked_to(&imported))
    };
    Some(own.linked_forms.borrow_mut().entry(key).or_insert_with(link).clone())
}

pub fn validity(stored: &Stored, references: &[NamedReference]) -> Validity {
    let own = ParsedText::of(stored.schema_type, &stored.text);
    let (key, imports) = referenced_texts(references);
    let has_all_types = || {
        let files: Option<Vec<_>> = [&own].into_iter().chain(&imports).map(|file| file.linkage()).collect();
        files.is_some_and(|files| Linkage::are_complete(&files))
    };
    *own.validities.borrow_mut().entry(key).or_insert_with(|| {
        if stored.schema_type == SchemaType::Protobuf && has_all_types() {
            return Validity::MayBeAccepted;
        }
        validate(stored, references)
    })
}

fn validate(stored: &Stored, references: &[NamedReference]) -> Validity {
    let parse =
        |reading| formats::read(stored.schema_type, &stored.text, &borrowed(references), reading, TOLERANT_PROFILE);
    match parse(Reading::New) {
        Ok(_) => Validity::MayBeAccepted,
        Err(Unreadable::Undefined(_)) => Validity::LacksType,
        // An older registry may have accepted it, so parse again with the lenient rules for stored schemas.
        Err(_) => match parse(Reading::Stored) {
            Err(error) if error.is_refusal() => Validity::Rejected,
            // A limit of our own parser does not mean that a registry refuses the text.
            Ok(_) | Err(_) => Validity::MayBeAccepted,
        },
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;

    use super::*;
    use crate::schema::{SchemaId, Version};

    fn protobuf(text: &str) -> Stored {
        Stored {
            subject: String::new(),
            version: Version::FIRST,
            id: SchemaId(0),
            schema_type: SchemaType::Protobuf,
            text: text.into(),
            references: Vec::new(),
            properties: Default::default(),
        }
    }

    const MONEY: &str = "package shop; message Money { optional Unit unit = 1; enum Unit { EUR = 0; } }";

    #[rstest]
    #[case::imported_type("package shop; message A { optional Money.Unit a = 1; }", MONEY, Validity::MayBeAccepted)]
    #[case::map_value("message A { map<string, shop.Money> a = 1; }", MONEY, Validity::MayBeAccepted)]
    #[case::other_package("package bank; message A { optional Money a = 1; }", MONEY, Validity::LacksType)]
    #[case::oneof_member("message A { oneof o { Price a = 1; } }", MONEY, Validity::LacksType)]
    #[case::extended_message("extend Price { optional int32 a = 1; }", MONEY, Validity::LacksType)]
    #[case::import_lacks_a_type("message A {}", "message B { optional C c = 1; }", Validity::LacksType)]
    #[case::import_does_not_parse("message A {}", "message B {", Validity::Rejected)]
    #[case::text_does_not_parse("message A {", MONEY, Validity::Rejected)]
    fn validity_from_parsed_imports_is_that_of_the_parser(
        #[case] text: &str,
        #[case] import: &str,
        #[case] expected: Validity,
    ) {
        let stored = protobuf(&format!("import \"b.proto\"; {text}"));
        let references = [NamedReference { name: "b.proto".to_owned(), stored: protobuf(import) }];
        assert_eq!([validity(&stored, &references), validate(&stored, &references)], [expected; 2]);
    }
}
