//! Decides whether a version is the recorded one, if the record lacks the registry's spelling and differs from it.
//!
//! Releases up to 0.9.0 could record a version with only the fingerprint of the text that they had sent. If the registry
//! respelled that text, an intact id looks like a reissued one. [`Mismatch::explain`] judges by the texts, and [`settle`]
//! by the other known ids.

use super::account::{HighestIssuedIds, IdAnswer, Observation};
use super::known::LastSeen;
use super::set::IdSet;
use crate::api::{MissingVersion, SchemaType};
use crate::registry::archive::model::ArchivedVersion;
use crate::registry::contract::Contract;
use crate::schema::spelling::depends_on_normalization;
use crate::schema::{CanonicalForm, Reference, Subject};

/// A record, and the version that has its subject, number and id, but another fingerprint.
pub struct Mismatch {
    pub recorded: MissingVersion,
    pub subject: Subject,
    pub served: ArchivedVersion,
    /// The name and the text of each Protobuf file that `served` imports.
    pub imports: Vec<(String, String)>,
    /// The format, text and contract that the Schema declares now. It may have been edited since the record.
    pub schema_type: SchemaType,
    pub text: Option<String>,
    pub contract: Contract,
}

/// What the texts say about a [`Mismatch`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Explanation {
    SameSchema,
    /// The Schema still has the recorded text, and only the registry knows how it spells that.
    NeedsLookup,
    /// The recorded text is gone, and is of a kind that registries respell.
    MayBeRespelled,
    OtherSchema,
}

impl Mismatch {
    /// Parses the texts.
    pub fn explain(&self) -> Explanation {
        let served = self.form(self.served.schema_type, &self.served.schema);
        let declared = self.text.as_ref().and_then(|text| self.form(self.schema_type, text));
        let is_served = declared.as_ref().zip(served.as_ref()).is_some_and(|(ours, theirs)| self.equal(ours, theirs));

        // A fingerprint covers the declared contract, and that of a stored text does not.
        if served.as_ref().is_some_and(|served| self.is_recorded(served)) {
            return Explanation::SameSchema;
        }
        if declared.as_ref().is_some_and(|declared| self.is_recorded(declared)) {
            return if is_served { Explanation::SameSchema } else { Explanation::NeedsLookup };
        }
        // If the id stands for the edited text, somebody has registered that text after a loss.
        match served {
            Some(served) if !is_served && self.may_be_respelled(&served, declared.as_ref()) => {
                Explanation::MayBeRespelled
            }
            _ => Explanation::OtherSchema,
        }
    }

    /// The contract of the served version.
    pub fn served_contract(&self) -> Contract {
        let parts = [("metadata", &self.served.metadata), ("ruleSet", &self.served.rule_set)];
        parts.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value.clone()?))).collect()
    }

    /// The form of a text with the references of the served version.
    fn form(&self, schema_type: SchemaType, text: &str) -> Option<CanonicalForm> {
        let references =
            self.served.references.iter().map(|own| (own.name.as_str(), own.subject.as_str(), own.version));
        Some(CanonicalForm::read(schema_type, text).ok()?.with_references(&self.subject, references))
    }

    fn is_recorded(&self, form: &CanonicalForm) -> bool {
        let contracts = [Contract::new(), self.contract.clone(), self.served_contract()];
        contracts
            .into_iter()
            .any(|contract| form.clone().with_contract(contract).has_fingerprint(&self.recorded.fingerprint))
    }

    fn equal(&self, declared: &CanonicalForm, served: &CanonicalForm) -> bool {
        let imports: Vec<_> = self.imports.iter().map(|(name, text)| Reference { name, text }).collect();
        let comparable = |form: &CanonicalForm| {
            let form = form.clone().without_dropped_attributes();
            if form.has_imported_names() { form.linked_with(&imports) } else { form }
        };
        comparable(declared) == comparable(served)
    }

    /// Lists what the canonical form does not absorb. No registry changes a version's format or references.
    fn may_be_respelled(&self, served: &CanonicalForm, edited: Option<&CanonicalForm>) -> bool {
        let references =
            self.recorded.references.iter().map(|old| (old.name.as_str(), old.subject.as_str(), old.version));
        let as_recorded = served.clone().with_references(&self.subject, references);
        if served.schema_type() != self.schema_type || as_recorded.references() != served.references() {
            return false;
        }
        match served.schema_type() {
            // The names of imported types, and the values of options.
            SchemaType::Protobuf => served.text().split(' ').any(|token| ["import", "option", "["].contains(&token)),
            // Referenced types may be inlined. What the registry drops shows only in the author's own text.
            SchemaType::Avro => !served.references().is_empty() || edited.is_some_and(is_rewritten_avro),
            SchemaType::Json => false,
        }
    }
}

fn is_rewritten_avro(form: &CanonicalForm) -> bool {
    form.clone().without_dropped_attributes() != *form || depends_on_normalization(form.schema_type(), form.text())
}

/// How many of a registry's known ids the caller has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KnownIds {
    All,
    /// A dry run has only the statuses of its input. That it has no other id is no reason for an alarm.
    OfDryRun,
}

/// Replaces each [`IdAnswer::MayBeRespelled`] with what the other ids show. Returns the ids that pass.
pub fn settle(observations: &mut [Observation<'_>], known: KnownIds) -> IdSet {
    let answer = answer_of_others(observations, known);
    let mut passed = Vec::new();
    for observation in observations.iter_mut().filter(|observation| observation.served == IdAnswer::MayBeRespelled) {
        observation.served = answer;
        if answer == IdAnswer::Same {
            passed.push(observation.known.id);
        }
    }
    passed.into_iter().collect()
}

/// The registry is proved if some id still has its schema, none has another, and none above those is gone. A rollback
/// takes the highest ids, so an id that is gone below an intact one was only deleted.
fn answer_of_others(observations: &[Observation<'_>], known: KnownIds) -> IdAnswer {
    let others = || observations.iter().filter(|other| !other.is_given_up && !other.known.only_warns());
    let mut intact = HighestIssuedIds::default();
    for witness in others().filter(|other| other.served == IdAnswer::Same && other.known.has_schema()) {
        intact.raise(witness.known.id);
    }

    let is_lost = |other: &Observation<'_>| match other.served {
        IdAnswer::OtherSchema => true,
        IdAnswer::Nothing => {
            let may_be_purged =
                other.is_transient || matches!(other.known.last_seen, LastSeen::SoftDeleted | LastSeen::Unlisted);
            !may_be_purged && !intact.covers(other.known.id)
        }
        _ => false,
    };
    if others().any(is_lost) {
        IdAnswer::OtherSchema
    } else if others().any(|other| other.served == IdAnswer::Unreadable && !intact.covers(other.known.id)) {
        IdAnswer::Unreadable
    } else if intact.0.is_empty() && known == KnownIds::All {
        IdAnswer::OtherSchema
    } else {
        IdAnswer::Same
    }
}

#[cfg(test)]
mod tests {
    use rstest::rstest;
    use serde_json::json;

    use super::Explanation::*;
    use super::*;
    use crate::api::ReferenceStatus;
    use crate::ids::test_data::observations;
    use crate::registry::archive::model::ArchivedReference;

    const MONEY: &str = "syntax = \"proto3\"; package common; message Money { int64 units = 1; }";

    /// A Protobuf file that imports `Money` if it uses that, or an Avro or JSON text as it is.
    fn text(short: &str) -> (SchemaType, String) {
        if short.starts_with('{') {
            return (if short.contains("object") { SchemaType::Json } else { SchemaType::Avro }, short.to_owned());
        }
        let import = if short.contains("Money") { "import \"money.proto\";" } else { "" };
        (SchemaType::Protobuf, format!("syntax = \"proto3\"; {import} message Order {{ {short} }}"))
    }

    fn mismatch(sent: &str, served: &str, declared: &str) -> Mismatch {
        let (name, subject) = ("money.proto".to_owned(), "money".to_owned());
        let mut references = Vec::new();
        let mut version = ArchivedVersion { schema_type: text(served).0, schema: text(served).1, ..Default::default() };
        if sent.contains("Money") {
            references.push(ReferenceStatus { name: name.clone(), subject: subject.clone(), version: 1, id: 1 });
        }
        if served.contains("Money") {
            version.references.push(ArchivedReference { name: name.clone(), subject, version: 1, id: None });
        }
        let subject = Subject::parse("orders").unwrap();
        let used = references.iter().map(|own| (own.name.as_str(), own.subject.as_str(), own.version));
        let form = CanonicalForm::read(text(sent).0, &text(sent).1).unwrap().with_references(&subject, used);
        let fingerprint = form.fingerprint().as_str().to_owned();
        Mismatch {
            recorded: MissingVersion { id: 2, version: 1, fingerprint, stored: None, references },
            subject,
            served: version,
            imports: vec![(name, MONEY.to_owned())],
            schema_type: text(declared).0,
            text: Some(text(declared).1),
            contract: Contract::new(),
        }
    }

    const SENT: &str = "common.Money a = 1;";
    const STORED: &str = ".common.Money a = 1;";
    const EDITED: &str = "common.Money a = 1; int32 b = 2;";
    const HEX: &str = "int32 a = 1 [(size) = 0xFF];";
    const DECIMAL: &str = "int32 a = 1 [(size) = 255];";
    const MAP: &str = r#"{"type": "map", "values": "int"}"#;
    const MAP_WITH_DOC: &str = r#"{"type": "map", "values": "int", "doc": "d"}"#;
    const LONG_MAP: &str = r#"{"type": "map", "values": "long"}"#;

    /// The text that was sent, the one that the registry serves, and the one in the spec now.
    #[rstest]
    #[case::imported_name(SENT, STORED, SENT, SameSchema)]
    #[case::dropped_attribute(MAP_WITH_DOC, MAP, MAP_WITH_DOC, SameSchema)]
    #[case::option_value(HEX, DECIMAL, HEX, NeedsLookup)]
    #[case::another_text_while_ours_is_known(SENT, EDITED, SENT, NeedsLookup)]
    #[case::edited_with_an_import(SENT, STORED, EDITED, MayBeRespelled)]
    #[case::edited_with_an_option(HEX, DECIMAL, "int32 b = 1;", MayBeRespelled)]
    #[case::edited_with_a_dropped_attribute(
        MAP_WITH_DOC,
        MAP,
        r#"{"type": "map", "values": "long", "doc": "d"}"#,
        MayBeRespelled
    )]
    #[case::id_stands_for_the_edit(SENT, ".common.Money a = 1; int32 b = 2;", EDITED, OtherSchema)]
    #[case::other_references("int32 a = 1;", STORED, EDITED, OtherSchema)]
    #[case::other_format(MAP, DECIMAL, LONG_MAP, OtherSchema)]
    #[case::plain_protobuf("int32 a = 1;", "int32 c = 1;", "int32 b = 1;", OtherSchema)]
    #[case::plain_avro(MAP, r#"{"type": "map", "values": "string"}"#, LONG_MAP, OtherSchema)]
    #[case::json(
        r#"{"type": "object"}"#,
        r#"{"type": "object", "title": "a"}"#,
        r#"{"type": "object", "title": "b"}"#,
        OtherSchema
    )]
    fn only_a_respelling_explains_a_mismatch(
        #[case] sent: &str,
        #[case] served: &str,
        #[case] declared: &str,
        #[case] expected: Explanation,
    ) {
        assert_eq!(mismatch(sent, served, declared).explain(), expected);
    }

    #[rstest]
    #[case::still_declared("a", "b", SameSchema)]
    #[case::stored_with_the_version("b", "a", SameSchema)]
    #[case::neither("b", "b", OtherSchema)]
    fn a_contract_explains_a_mismatch(#[case] declared: &str, #[case] served: &str, #[case] expected: Explanation) {
        let metadata = |owner| json!({"properties": {"owner": owner}});
        let contract = |owner| Contract::from_iter([("metadata".to_owned(), metadata(owner))]);
        let mut mismatch = Mismatch { contract: contract(declared), ..mismatch(MAP, MAP, LONG_MAP) };
        let sent = CanonicalForm::read(SchemaType::Avro, MAP).unwrap().with_contract(contract("a"));
        mismatch.recorded.fingerprint = sent.fingerprint().as_str().to_owned();
        mismatch.served.metadata = Some(metadata(served));

        assert_eq!(mismatch.explain(), expected);
    }

    #[rstest]
    #[case::no_other_id("respelled", IdAnswer::Same)]
    #[case::another_id_is_reissued("respelled other", IdAnswer::OtherSchema)]
    fn a_dry_run_needs_no_other_id(#[case] ids: &str, #[case] expected: IdAnswer) {
        let mut observations = observations(ids);
        settle(&mut observations, KnownIds::OfDryRun);
        assert_eq!(observations[0].served, expected);
    }

    /// See [`observations`] for the notation.
    #[rstest]
    #[case::another_id_is_intact("same respelled", IdAnswer::Same)]
    #[case::no_other_id("respelled", IdAnswer::OtherSchema)]
    #[case::all_are_in_doubt("respelled respelled", IdAnswer::OtherSchema)]
    #[case::another_id_is_reissued("other same respelled", IdAnswer::OtherSchema)]
    #[case::higher_id_is_gone("same respelled nothing", IdAnswer::OtherSchema)]
    #[case::id_below_an_intact_one_is_gone("nothing same respelled", IdAnswer::Same)]
    #[case::higher_id_is_given_up("same respelled nothing,given-up", IdAnswer::Same)]
    #[case::higher_id_is_purged("same respelled nothing,soft nothing,transient", IdAnswer::Same)]
    #[case::only_other_id_is_unreadable("unreadable respelled", IdAnswer::Unreadable)]
    #[case::higher_id_is_unreadable("same respelled unreadable", IdAnswer::Unreadable)]
    #[case::id_below_an_intact_one_is_unreadable("unreadable same respelled", IdAnswer::Same)]
    fn other_ids_have_to_prove_the_registry(#[case] ids: &str, #[case] expected: IdAnswer) {
        let mut observations = observations(ids);
        let position = observations.iter().position(|found| found.served == IdAnswer::MayBeRespelled).unwrap();

        let passed = settle(&mut observations, KnownIds::All);

        assert_eq!(observations[position].served, expected);
        assert_eq!(passed.contains(observations[position].known.id), expected == IdAnswer::Same);
    }
}
