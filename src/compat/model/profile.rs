//! The rule sets of registry products and releases. Each difference between them is one field.

use crate::api::SchemaType;
use crate::schema::avro::{Checks, Letters, Library, ParsingRules};
use crate::schema::json::Translation;

/// The rules of one registry, by release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Profile {
    /// The profile's name on the command line.
    pub name: &'static str,
    /// The Avro rules. `None` if the registry's checker is not reproduced.
    pub avro: Option<AvroRules>,
    /// The JSON Schema rules. `None` if the registry's checker is not reproduced.
    pub json: Option<JsonRules>,
    /// The Protobuf rules. `None` if the registry's checker is not reproduced.
    pub protobuf: Option<ProtobufRules>,
}

/// The behaviour of a registry's Avro checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AvroRules {
    /// The parser's behaviour.
    pub parsing: ParsingRules,
    /// Paths include the branch of a writer's union (Java 1.12 and later).
    pub paths_tell_branches: bool,
    /// The handling of a reader's field that matches several writer's fields.
    pub ambiguous_field: AmbiguousField,
    /// Whether an Avro `error` type is treated as a record. Python's checker throws if the reader has one.
    pub errors_are_records: bool,
    /// A stored schema is read with the references of the candidate that it is compared with instead of its own.
    pub lends_references: bool,
}

/// The handling of a field whose name and aliases match more than once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AmbiguousField {
    /// Java throws, and the registry reports an incompatibility.
    Breaks,
    /// Java throws, and so the registry fails.
    Fails,
    /// Python uses the first match.
    TakesFirst,
}

/// The behaviour of a release of Confluent's JSON Schema checker.
///
/// Source: <https://github.com/confluentinc/schema-registry/tree/v8.4.2/json-schema-provider/src/main/java/io/confluent/kafka/schemaregistry/json/diff>
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JsonRules {
    /// How the drafts 2019-09 and 2020-12 are loaded.
    pub translation: Translation,
    /// `multipleOf` is compared as whole numbers, and fails below 1 (up to 8.3.1).
    pub multiple_of_as_integers: bool,
    /// Recursion is compared by memo and fixpoint (from 8.3.2); before, without a memo.
    pub memoizes_recursion: bool,
    /// A lowered `exclusiveMaximum` is compared with the new `maximum` (up to 8.4.0).
    pub confuses_maximums: bool,
    /// The checker fails on `const: null` in the writer (up to 8.4.0).
    pub fails_on_null_constant: bool,
    /// The registry fails to report a break whose path has a `%` (up to 8.4.0).
    pub fails_on_percent_sign: bool,
    /// A `const` is compared with an `enum` by their values (from 8.4.1).
    pub constant_is_enum: bool,
    /// A chain of `$ref`s is followed to its end, and a cycle of them is rejected (from 8.4.1); before, for one step.
    pub follows_reference_chains: bool,
    /// `required` is also compared for a property that is undeclared, or is added as `{}` (from 8.4.2).
    pub compares_all_required: bool,
    /// unevaluatedProperties, unevaluatedItems, minContains and maxContains are compared (from 8.0.6, 8.2.2, 8.3.0).
    pub compares_unevaluated: bool,
    /// Added properties have separate rules for required and default (from 8.0.6).
    pub splits_added_properties: bool,
    /// The policy LENIENT exists (from 8.0.3).
    pub has_lenient: bool,
    /// The policy that LOGICAL and LOGICAL_V3 include. A release that lacks them stays strict.
    pub policy_of_logical: Policy,
}

impl JsonRules {
    /// The effective policy for a requested one.
    pub fn policy(&self, asked: Policy) -> Policy {
        if self.has_lenient { asked } else { Policy::Strict }
    }
}

/// The behaviour of a release of Confluent's Protobuf checker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProtobufRules {
    /// How the members of oneofs are matched.
    pub oneof: Oneof,
    /// A file that only re-exports another is compared as that file (from 8.4.1).
    pub follows_public_import: bool,
    /// The parameter `logical.root` of a new file must name one of its messages (from 8.4.1).
    pub validates_root: bool,
}

/// The way in which oneof members are matched.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Oneof {
    /// By the oneof's name: up to 8.3.1.
    ByName,
    /// By where each member came from: from 8.3.2.
    ByOrigin,
}

const JAVA_1_11: AvroRules = AvroRules {
    parsing: ParsingRules {
        library: Library::Java1_11,
        unwraps_names: true,
        needs_finite_value: false,
        new: Checks { aliases: true, ..Checks::FEWEST },
        stored: Checks { aliases: true, ..Checks::FEWEST },
    },
    paths_tell_branches: false,
    ambiguous_field: AmbiguousField::Breaks,
    errors_are_records: true,
    lends_references: false,
};

const JAVA_1_12: AvroRules = AvroRules {
    parsing: ParsingRules { library: Library::Java1_12, new: Checks::ALL, stored: Checks::FEWEST, ..JAVA_1_11.parsing },
    paths_tell_branches: true,
    ..JAVA_1_11
};

/// Apicurio uses Java Avro 1.12.2 with its default validation, for both stored and new schemas.
const APICURIO_AVRO: AvroRules = AvroRules {
    parsing: ParsingRules {
        library: Library::Java1_12,
        unwraps_names: false,
        needs_finite_value: false,
        new: Checks { letters: Letters::Any, ..Checks::ALL },
        stored: Checks { letters: Letters::Any, ..Checks::ALL },
    },
    ambiguous_field: AmbiguousField::Fails,
    lends_references: true,
    ..JAVA_1_12
};

/// Karapace validates names in stored schemas too, and never validates defaults.
const KARAPACE_AVRO: AvroRules = AvroRules {
    parsing: ParsingRules {
        library: Library::Python1_12,
        unwraps_names: false,
        needs_finite_value: false,
        new: Checks { defaults: false, ..Checks::ALL },
        stored: Checks { defaults: false, ..Checks::ALL },
    },
    ambiguous_field: AmbiguousField::TakesFirst,
    errors_are_records: false,
    ..JAVA_1_11
};

const JSON_8_3: JsonRules = JsonRules {
    translation: Translation::OLDER,
    multiple_of_as_integers: true,
    memoizes_recursion: false,
    confuses_maximums: true,
    fails_on_null_constant: true,
    fails_on_percent_sign: true,
    constant_is_enum: false,
    follows_reference_chains: false,
    compares_all_required: false,
    compares_unevaluated: true,
    splits_added_properties: true,
    has_lenient: true,
    policy_of_logical: Policy::Strict,
};

const JSON_8_4: JsonRules = JsonRules {
    translation: Translation::NEWER,
    multiple_of_as_integers: false,
    memoizes_recursion: true,
    confuses_maximums: false,
    fails_on_null_constant: false,
    fails_on_percent_sign: false,
    constant_is_enum: true,
    follows_reference_chains: true,
    compares_all_required: true,
    policy_of_logical: Policy::Lenient,
    ..JSON_8_3
};

const PROTOBUF_8_3: ProtobufRules =
    ProtobufRules { oneof: Oneof::ByName, follows_public_import: false, validates_root: false };

/// The Protobuf rules with the fewest bugs.
pub(crate) const PROTOBUF_8_4: ProtobufRules =
    ProtobufRules { oneof: Oneof::ByOrigin, follows_public_import: true, validates_root: true };

/// Confluent 7.9.9.
pub const CONFLUENT_7_9: Profile = Profile {
    name: "confluent-7.9",
    avro: Some(JAVA_1_11),
    json: Some(JsonRules {
        compares_unevaluated: false,
        splits_added_properties: false,
        has_lenient: false,
        ..JSON_8_3
    }),
    protobuf: Some(PROTOBUF_8_3),
};

/// Confluent 8.3.1.
pub const CONFLUENT_8_3: Profile =
    Profile { name: "confluent-8.3", avro: Some(JAVA_1_12), json: Some(JSON_8_3), protobuf: Some(PROTOBUF_8_3) };

/// Confluent 8.4.2.
pub const CONFLUENT_8_4: Profile = Profile {
    name: "confluent-8.4",
    avro: Some(AvroRules { parsing: ParsingRules { needs_finite_value: true, ..JAVA_1_12.parsing }, ..JAVA_1_12 }),
    json: Some(JSON_8_4),
    protobuf: Some(PROTOBUF_8_4),
};

/// The newest rules of Confluent that the engine has.
pub const CONFLUENT_NEXT: Profile = Profile { name: "confluent-next", ..CONFLUENT_8_4 };

/// Confluent's `compatibilityPolicy`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Policy {
    /// The default.
    #[default]
    Strict,
    /// JSON Schema only: content models may be opened and closed.
    Lenient,
}

impl Policy {
    /// Both policies, the default first.
    pub const ALL: [Policy; 2] = [Policy::Strict, Policy::Lenient];

    /// The policy's name in the registry's API.
    pub fn spelling(self) -> &'static str {
        match self {
            Policy::Strict => "STRICT",
            Policy::Lenient => "LENIENT",
        }
    }

    /// The policy of this name.
    pub fn named(name: &str) -> Option<Policy> {
        Policy::ALL.into_iter().find(|policy| policy.spelling() == name)
    }
}

/// Karapace 6. It uses Python's Avro checker; its JSON Schema and Protobuf checkers are not reproduced.
pub const KARAPACE_6: Profile = Profile { name: "karapace-6", avro: Some(KARAPACE_AVRO), json: None, protobuf: None };

/// Redpanda 25, whose checkers are not reproduced.
pub const REDPANDA_25: Profile = Profile { name: "redpanda-25", avro: None, json: None, protobuf: None };

/// Apicurio Registry 3. It uses Java's Avro checker; its JSON Schema and Protobuf checkers are not reproduced.
pub const APICURIO_3: Profile = Profile { name: "apicurio-3", avro: Some(APICURIO_AVRO), json: None, protobuf: None };

/// The rules to apply where those of the registry are not known.
pub const DEFAULT_PROFILE: &Profile = &CONFLUENT_8_4;

/// Parses a text, and finds its losses, where no verdict is asked for. Confluent 8.4 refuses some texts that every other
/// registry may hold.
pub const TOLERANT_PROFILE: &Profile = &CONFLUENT_8_3;

/// Every profile, the default first.
pub const ALL: [&Profile; 7] =
    [&CONFLUENT_8_4, &CONFLUENT_8_3, &CONFLUENT_7_9, &CONFLUENT_NEXT, &KARAPACE_6, &REDPANDA_25, &APICURIO_3];

impl Profile {
    /// The profile of this name.
    pub fn named(name: &str) -> Option<&'static Profile> {
        ALL.into_iter().find(|profile| profile.name == name)
    }

    /// Whether there are rules for a format.
    pub fn judges(&self, schema_type: SchemaType) -> bool {
        match schema_type {
            SchemaType::Avro => self.avro.is_some(),
            SchemaType::Json => self.json.is_some(),
            SchemaType::Protobuf => self.protobuf.is_some(),
        }
    }
}
